"""A change of `args` or `command` is described by the flags that go and come."""

import pytest

from pkgupdate.document.values import MISSING, from_plain
from pkgupdate.report.command_lines import flag_changes, is_clear_by_item
from pkgupdate.report.text import render_text
from tests.support.applied_changes import decision, one_line
from tests.support.reports import deployment, report_of, short_text, unfolded

CASES = {
    "separate-value": ("--port 80 --mode a", "--port 81", ["~--port 80>--port 81", "---mode a>"]),
    "other-flag": ("--tls", "--listen :80", ["---tls>", "+>--listen :80"]),
    "before-a-word": ("serve", "--debug serve", ["+>--debug"]),
    "words": ("cp a b", "copy a b", ["~cp a b>copy a b"]),
    "shell": ("sh -c run", "start now", ["~sh -c run>start now"]),
    "repeated-flag": ("--x=a --x=b", "--x=c --x=b --x=d", ["---x=a>", "+>--x=c", "+>--x=d"]),
    "order": ("--a --b", "--b --a --c", ["+>--c", "~>in a different order"]),
    "only the order": ("--a --b", "--b --a", []),
    "a flag after words": ("serve", "serve --debug", ["+>--debug"]),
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


@pytest.mark.integration
@pytest.mark.parametrize("render", [short_text, render_text, unfolded])
@pytest.mark.parametrize("old", ["", "--a, --password, hunter2x"])
def test_the_value_of_a_password_flag_stays_hidden(render, old):
    text = render(update(old, "--login, nobody, --password, hunter3x"))
    assert "nobody" in text
    assert "hunter" not in text


def test_a_number_is_one_word():
    [change] = flag_changes("args", ["sleep", from_plain(1)], ["sleep", from_plain(2)])
    assert (change.old, change.new) == ("sleep 1", "sleep 2")


@pytest.mark.parametrize(
    ("old", "new", "steps", "expected"),
    [
        pytest.param(["--a=1"], ["--a=2"], [("--a=1", "--a=2")], True, id="a flag's value"),
        pytest.param(["--a=1"], ["--b=2"], [("--a=1", "--b=2")], False, id="a different flag"),
        pytest.param(["--a=1"], ["run"], [("--a=1", "run")], False, id="a flag becomes a word"),
        pytest.param(["--a", "1"], ["--b", "1"], [("--a", MISSING)], False, id="half of a flag"),
        pytest.param(["--a", "1"], ["--a=2"], [("1", "--a=2")], False, id="a separate value"),
        pytest.param(["-c", "a b"], ["-c", "a c"], [("a b", "a c")], True, id="a script"),
        pytest.param(["-c", "a b"], ["-c", "a"], [("a b", "a")], False, id="no longer a script"),
        pytest.param(["-c", "a b"], [], [("a b", MISSING)], False, id="a removed script"),
    ],
)
def test_items_are_listed_singly_only_if_each_is_a_whole_flag(old, new, steps, expected):
    decisions = [decision("spec.args[0]", before, after, "Pod/a") for before, after in steps]
    assert is_clear_by_item(decisions, old, new) is expected
