"""Paging of long results in a terminal."""

import re
from pathlib import Path

import pytest

from tests.support.terminal import at_a_terminal

pytestmark = pytest.mark.integration

MANY = "".join(f"line {i}\n" for i in range(200))


@pytest.fixture
def sides(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """A merge with a long diff, and a pager that only reports that it was called."""
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.delenv("PAGER", raising=False)
    monkeypatch.delenv("CI", raising=False)
    (tmp_path / "original.txt").write_text("")
    (tmp_path / "upstream.txt").write_text(MANY)
    pager = tmp_path / "pager"
    pager.write_text("#!/bin/sh\nwc -l\necho paged\n")
    pager.chmod(0o755)
    monkeypatch.setenv("PKGUPDATE_PAGER", str(pager))
    named = [f"--{n}={tmp_path / n}.txt" for n in ("original", "upstream")]
    return ["merge", *named, f"--local={tmp_path}/original.txt", "--format=diff"]


def test_long_results_go_through_the_pager(sides: list[str]) -> None:
    code, shown = at_a_terminal(sides)
    assert (code, "paged" in shown, "line 100" in shown) == (0, True, False)


def test_verdict_and_next_steps_are_printed_after_the_pager_exits(
    sides: list[str], shop: Path
) -> None:
    command = ["update", "shop@v2", "--verbose"]
    shown = at_a_terminal(command)[1].replace("\r", "")
    verdict, _, *steps = shown.partition("paged\n")[2].splitlines()
    assert "Verdict: review" in re.sub(r"\x1b\[[\d;]*m", "", verdict)
    assert steps[0].startswith("next: git ")
    assert all(step.startswith("next: ") for step in steps)


def test_short_results_skip_the_pager(sides: list[str]) -> None:
    assert "paged" not in at_a_terminal([*sides[:-1], "--format=text"])[1]


def test_output_after_a_prompt_skips_the_pager(sides: list[str], tmp_path: Path) -> None:
    """It would hide what was asked and answered."""
    (tmp_path / "original.txt").write_text("a\n")
    (tmp_path / "upstream.txt").write_text(f"b\n{MANY}")
    (tmp_path / "local.txt").write_text("c\n")
    sides[-2] = f"--local={tmp_path}/local.txt"
    shown = at_a_terminal([*sides, "--on-conflict=ask"], "u\n")[1]
    assert "[u]pstream" in shown and "line 100" in shown
    assert "paged" not in shown


def test_no_pager_option_disables_paging(sides: list[str]) -> None:
    shown = at_a_terminal([*sides, "--no-pager"])[1]
    assert "line 100" in shown
    assert "paged" not in shown


@pytest.mark.parametrize("is_job", [True, False])
def test_unattended_terminal_skips_the_pager(
    is_job: bool, sides: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """A job of a CI may have a terminal for its output."""
    if is_job:
        monkeypatch.setenv("CI", "true")
    shown = at_a_terminal(sides, is_attended=is_job)[1]
    assert "line 100" in shown
    assert "paged" not in shown


@pytest.mark.parametrize("pager", ["", "cat", "no-such-pager", "'"])
def test_everything_is_printed_if_there_is_no_pager(
    pager: str, sides: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PKGUPDATE_PAGER", pager)
    code, shown = at_a_terminal(sides)
    assert (code, "line 199" in shown) == (0, True)


def test_quitting_the_pager_early_is_not_an_error(
    sides: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PKGUPDATE_PAGER", "head -c 1")
    code, shown = at_a_terminal(sides)
    assert code == 0
    assert "Traceback" not in shown


def test_system_pager_is_the_fallback(
    sides: list[str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.delenv("PKGUPDATE_PAGER")
    monkeypatch.setenv("PAGER", str(tmp_path / "pager"))
    assert "paged" in at_a_terminal(sides)[1]


def test_a_diff_is_coloured_at_a_terminal(sides: list[str]) -> None:
    assert "\x1b[32m+line 3\x1b[0m" in at_a_terminal([*sides, "--no-pager"])[1]


def test_collisions_are_shown_in_full_within_the_terminal_width(
    tmp_path: Path, sides: list[str]
) -> None:
    for name, letter in (("original", "o"), ("upstream", "u"), ("local", "l")):
        (tmp_path / f"{name}.yaml").write_text(f"a: {letter * 240}\n")
    named = [f"--{n}={tmp_path / n}.yaml" for n in ("original", "upstream", "local")]
    for columns in (40, 120):
        shown = at_a_terminal(["merge", *named, "--no-pager"], columns=columns)[1]
        lines = [line.strip("\r") for line in re.sub(r"\x1b\[[\d;]*m", "", shown).split("\n")]
        assert max(map(len, lines)) == columns
        assert "".join(lines).count("l" * 9) * 9 > 150
