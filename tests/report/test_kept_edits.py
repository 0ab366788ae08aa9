"""Which kept edits a report names, and which it only counts."""

import json

import pytest

from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.short_text import render_short_text
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map
from tests.support.reports import deployment, report_of, unfolded

__all__ = ["isolated_home", "run"]


def edited(old, new, local):
    return report_of({"a.yaml": old}, {"a.yaml": new}, {"a.yaml": local})


def test_the_terminal_shows_the_value_and_markdown_only_the_field():
    report = edited(config_map(a=1), config_map(a=2), config_map(a=1, hook="example.com/T0/x"))
    assert "data.hook example.com/T0/x\n" in render_short_text(report)
    assert "1 edit of yours is kept: ConfigMap cm `data.hook`." in unfolded(report)
    assert "example.com/T0" not in render_markdown(report)


@pytest.mark.integration
@pytest.mark.parametrize("kind", ["ConfigMap", "Secret"])
@pytest.mark.parametrize("value", ["hunter2x", '"one\\nhunter2x\\n"', "{nested: hunter2x}"])
def test_a_kept_password_is_masked(kind, value):
    key = "password" if kind == "ConfigMap" else "plain"
    value = "hunter2x" if kind == "ConfigMap" else value
    versions = config_map(a=1), config_map(a=2), config_map(a=1) + f"  {key}: {value}\n"
    text = render_short_text(edited(*(version.replace("ConfigMap", kind) for version in versions)))
    assert f"data.{key} " in text
    assert "hunter2x" not in text


def test_five_edits_are_named_and_comments_are_only_counted():
    own = {f"k{number}": "mine" for number in range(8)}
    local = config_map(a=1, **own).replace("kind:", "# ours\nkind:")
    text = render_short_text(edited(config_map(a=1), config_map(a=2), local))
    assert text.count(" mine") == 5
    assert "Your edits, kept (9)" in text and "and 3 more fields, 1 comment\n" in text
    assert "ours" not in text.replace("yours", "")


def test_a_removed_field_is_an_edit():
    text = render_short_text(edited(config_map(a=1, b=1), config_map(a=2, b=1), config_map(a=1)))
    assert "data.b removed\n" in text


def test_a_text_that_both_sides_edited_counts_once():
    lines = "".join(f"line {number}\n" for number in range(9))
    old, new, local = lines, lines.replace("line 0", "new"), lines.replace("line 8", "mine")
    text = render_short_text(report_of({"a.txt": old}, {"a.txt": new}, {"a.txt": local}))
    assert "a.txt  content (merged with upstream's change)" in text
    assert "1 applied, 1 of yours kept." in text


@pytest.mark.integration
@pytest.mark.parametrize("name", ["app.properties", "app.conf"])
@pytest.mark.parametrize(("key", "shown"), [("theme", "theme=mine"), ("password", "")])
def test_an_edit_inside_an_embedded_file_is_named_with_its_masked_line(name, key, shown):
    def version(size, value):
        return config_map(**{name: f"|\n    size={size}\n    a=1\n    b=1\n    {key}={value}"})

    report = edited(version(1, "plain"), version(2, "plain"), version(1, "mine"))
    text = render_short_text(report)
    assert f"ConfigMap cm  data[{name}] {shown}" in text and "1 of yours kept" in text
    assert ("mine" in text) == bool(shown)
    assert f"kept: ConfigMap cm `data[{name}]`." in unfolded(report)


def test_an_edited_neighbour_is_counted_without_a_decision(tmp_path, run, processes, monkeypatch):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)

    def files(image, *documents, far="a"):
        together = "---\n".join([deployment(image=image), *documents])
        return {"all.yaml": together, "far.yaml": config_map("far", k=far)}

    shipped = [config_map(name, k="a") for name in ("edited", "deleted", "respelled", "same")]
    fork.release(files("web:1", *shipped), "v1.0.0")
    fork.release(files("web:2", *shipped), "v1.0.1")
    respelled = shipped[2].replace("\n  ", "\n    ")
    own = config_map("edited", k="b"), respelled, shipped[3], config_map("added", x="y")
    fork.get("v1.0.0", files("web:1", *own, far="b"))
    plan = str(tmp_path / "plan.json")
    fork.ok("plan", "p@v1.0.1", "-o", plan)
    for words in (("update", "p@v1.0.1", "--dry-run"), ("plan", "show", plan)):
        assert "Your edits, kept (3): 3 other resources in these files" in fork.ok(*words)
        assert "1 applied, 3 of yours kept." in fork.ok(*words, "--quiet")
        assert len(json.loads(fork.ok(*words, "--format", "json"))["decisions"]) == 1
