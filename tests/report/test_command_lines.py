"""A change of `args` or `command` is described by the flags that go and come."""

import pytest

from pkgupdate.report.command_lines import flag_changes
from pkgupdate.report.text import render_text
from tests.support.applied_changes import one_line
from tests.support.reports import deployment, report_of, short_text, unfolded

CASES = {
    "separate-value": ("--port 80 --mode a", "--port 81", ["~--port 80>--port 81", "---mode a>"]),
    "other-flag": ("--tls", "--listen :80", ["---tls>", "+>--listen :80"]),
    "before-a-word": ("serve", "--debug serve", ["+>--debug"]),
    "words": ("cp a b", "copy a b", ["~cp a b>copy a b"]),
    "shell": ("sh -c run", "start now", ["~sh -c run>start now"]),
    "repeated-flag": ("--x=a --x=b", "--x=c --x=b --x=d", ["---x=a>", "+>--x=c", "+>--x=d"]),
    "order": ("--a --b", "--b --a --c", ["+>--c", "~>in a different order"]),
    "same": ("--a --b", "--a --b", []),
}


@pytest.mark.parametrize(("old", "new", "expected"), CASES.values(), ids=CASES)
def test_each_flag_is_one_change(old, new, expected):
    changes = flag_changes("args", old.split(), new.split())
    assert [f"{change.sign}{change.old}>{change.new}" for change in changes] == expected


def update(old, new):
    return report_of({"w.yaml": deployment(args=old)}, {"w.yaml": deployment(args=new)})


@pytest.mark.parametrize("render", [short_text, render_text, unfolded])
def test_every_format_has_a_flag_beside_its_value(render):
    text = one_line(render(update("--port, a80, --strict", "--listen, a90, --login, nobody")))
    assert all(
        flag in text for flag in ("--port a80", "--strict", "--listen a90", "--login nobody")
    )


def test_a_changed_value_names_its_flag():
    assert "--mode a → b" in short_text(update("--x, --y, --mode, a", "--x, --y, --mode, b"))


@pytest.mark.parametrize("render", [short_text, render_text, unfolded])
@pytest.mark.parametrize("old", ["", "--a, --password, hunter2x"])
def test_the_value_of_a_password_flag_stays_hidden(render, old):
    text = render(update(old, "--login, nobody, --password, hunter3x"))
    assert "nobody" in text
    assert "hunter" not in text
