"""Reports, `protect` and `choose` treat template expressions as the user wrote them."""

import json

import pytest

from tests.support.forks import config_map


def files(a, b, c, wrapper="{}"):
    return {"cm.yaml": wrapper.format(config_map(a=a, b=b, c=c))}


def template(a, b, c):
    return files(a, b, c, "{{{{ if .Enabled }}}}\n{}{{{{ end }}}}\n")


@pytest.fixture
def shop(fork):
    fork.release(files("one", "one", "one"), "v1")
    fork.get("v1", template("{{ .A }}", "one", "one"))
    fork.release(files("two", "two", "one"), "v2")
    return fork


def test_protect_and_choose_work_on_a_templated_copy(shop):
    shop.ok("protect", "--package", "p", "ConfigMap/cm", "data.b")
    shop.edit({})
    report = json.loads(shop.ok("update", "p@v2", "--format", "json"))
    assert [d["local"] for d in report["decisions"] if d["kind"] == "collision"] == ["{{ .A }}"]
    assert "> local" in shop.ok("choose", "p")
    for side, value in (("upstream", "two"), ("local", "{{ .A }}")):
        shop.ok("choose", "p", "--on-conflict", side)
        assert shop.read("cm.yaml") == template(value, "one", "one")["cm.yaml"]
        assert f"> {side}" in shop.ok("choose", "p")


def test_choose_keeps_a_later_edit_of_the_next_line(shop):
    shop.ok("update", "p@v2")
    shop.edit(template("{{ .A }}", "later", "one"))
    shop.ok("choose", "p", "--on-conflict", "upstream")
    assert shop.read("cm.yaml") == template("two", "later", "one")["cm.yaml"]
