"""A resource beside or inside a template's tags is described by its fields."""

import pytest

from pkgupdate.bot.description import describe
from tests.support.reports import deployment, report_of, role, unfolded


@pytest.mark.integration
@pytest.mark.parametrize(
    ("path", "start", "end"),
    [
        ("a.yaml", "", ""),
        ("a.yaml", "{{ if .Rbac }}\n", "{{ end }}\n"),
        ("a.yaml.j2", "", ""),
        ("a.yaml.j2", "{% if rbac %}\n", "{% endif %}\n"),
    ],
)
def test_a_plain_resource_in_a_template_is_not_only_counted(path, start, end):
    old = f"{deployment()}---\n{role('get')}"
    new = f"{deployment(args='--b')}---\n{role('get', 'delete')}"
    local = f"{deployment(image='{{ image }}')}---\n{start}{role('get')}{end}"
    text = unfolded(report_of({path: old}, {path: new}, {path: local}))
    assert "delete" in text.partition("**Permissions:**")[2]
    assert "lines" not in text


def test_a_condition_that_upstream_changes_is_not_taken_for_layout():
    old, new = ({"a.yaml": f"{{% if {name} %}}\n{role('get')}{{% endif %}}\n"} for name in "ab")
    text = unfolded(report_of(old, new))
    assert "What changes" in text
    assert "layout" not in text


def test_a_secret_in_a_template_stays_hidden():
    secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n  a: "
    old, new = (f"{deployment()}---\n{secret}{value}\n" for value in ("first-one", "second-one"))
    local = old.replace("example.com/web:1.0", "{{ image }}")
    text = describe([report_of(*({"a.yaml.j2": version} for version in (old, new, local)))])
    assert "Secret s" in text
    assert "-one" not in text
