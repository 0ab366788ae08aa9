"""A collision in a long text shows what each side did to the original."""

from pkgupdate.merge.decisions import Kind
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from tests.support.applied_changes import decision

LINES = [f"    line {number}" for number in range(30)]


def collision(upstream, local):
    old, new, own = ("\n".join(lines) + "\n" for lines in (LINES, upstream, local))
    applied = decision("data.t", old, new, "ConfigMap/c")
    return make_report("update", [applied._replace(kind=Kind.COLLISION, local=own, result=own)], [])


def test_each_side_shows_its_change_with_little_context():
    report = collision([*LINES[:5], "    env:", "      - a", *LINES[5:]], ["    mine", *LINES[20:]])
    assert render_text(report).splitlines()[2:10] == [
        "    upstream    line 4",
        "              + env:",
        "              +   - a",
        "  > local     - line 0",
        "              - line 1",
        "              - line 2",
        "              - … and 17 more lines",
        "              + mine",
    ]
    assert "line 10" not in render_markdown(report).partition("<details>")[2]
    assert "line 10" in render_text(report, verbose=True)


def test_separate_changes_are_set_apart_and_trailing_spaces_are_visible():
    report = collision(["    new ", *LINES[1:-1], "    end"], ["    mine", *LINES[1:]])
    shown = [line[14:] for line in render_text(report).splitlines()[2:7]]
    assert shown == ["- line 0", "+ new␣", "…", "- line 29", "+ end"]
