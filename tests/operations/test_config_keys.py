"""Reports, `protect` and `choose` work on single keys of config files."""

import json
from textwrap import indent

import pytest

from pkgupdate import merge_package
from pkgupdate.merge.protection_targets import protection_target
from pkgupdate.review.answers import read_value
from pkgupdate.review.places import table_rows_by_path
from tests.support.forks import config_map


def files(size, mode, password, other=1):
    text = f"page.size={size}\nmode={mode}\ndb.password={password}\nother={other}\n"
    value = {"app.properties": "|\n" + indent(text, "    ").rstrip()}
    return {"app.properties": text, "cm.yaml": config_map(**value)}


@pytest.fixture
def shop(fork):
    fork.release(files(10, "a", "hunter-one"), "v1")
    fork.get("v1", files(30, "a", "hunter-three"))
    fork.release(files(20, "b", "hunter-two", 2), "v2")
    return fork


@pytest.mark.parametrize("format", ["text", "details", "json", "markdown", "html"])
def test_reports_name_keys_and_mask_passwords(shop, format):
    out = shop.ok("update", "p@v2", "--dry-run", "--format", format)
    assert "page.size" in out
    assert "hunter" not in out


def test_protect_and_choose_work_on_single_keys(shop):
    shop.ok("protect", "--package", "p", "app.properties", "mode")
    shop.ok("protect", "--package", "p", "ConfigMap/cm", 'data["app.properties"].mode')
    shop.edit({})
    shop.ok("update", "p@v2")
    for side, size, password in (("upstream", 20, "hunter-two"), ("local", 30, "hunter-three")):
        shop.ok("choose", "p", "--on-conflict", side)
        expected = files(size, "a", password, 2)["app.properties"]
        assert shop.read("app.properties") == expected
        assert indent(expected, "    ") in shop.read("cm.yaml")


def test_a_password_does_not_mask_the_other_keys(shop):
    report = json.loads(shop.ok("update", "p@v2", "--dry-run", "--format", "json"))
    assert [d["local"] for d in report["decisions"] if "page.size" in d["path"]] == ["30", "30"]


@pytest.mark.parametrize(("file", "first"), [("app.properties", 0), ("cm.yaml", 6)])
def test_the_review_page_locates_each_key(file, first):
    texts = [files(n, "a", "x", n)[file] for n in (1, 2, 3)]
    merged = merge_package(*({file: text.encode()} for text in texts))
    places = [place for decision in merged.decisions for place in decision.places]
    lines = texts[2].splitlines()
    table = [{"local": n} for n in range(len(lines))]
    rows = table_rows_by_path(places, {"local": lines}, table, is_yaml=bool(first))
    assert [[*rows[place.path]] for place in places] == [[first], [first + 3]]
    assert protection_target(places[0]).path[-1] == "page.size"
    assert read_value("40", places[0]).value == "40"


def test_choose_protects_one_key(shop):
    shop.ok("update", "p@v2")
    shop.ok("choose", "p", "--protect", 'ConfigMap/cm:data["app.properties"]["page.size"]')
    assert "page.size=30\n    mode=b\n" in shop.read("cm.yaml")
