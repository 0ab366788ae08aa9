"""Verbosity (`-q`, `-qq`, `-v`, `-vv`), colour and progress."""

import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from pkgupdate.cli import console
from tests.support.program import Run
from tests.support.terminal import at_a_terminal

UPDATE = ("update", "shop@v2", "--dry-run")


def _report_without_next_command(report: str) -> str:
    """Return the report without the suggested next command, which repeats the options."""
    return report.partition("next: ")[0]


@pytest.mark.parametrize("options", [["-q"], ["-o", "sarif"], ["-o", "diff"]])
def test_output_without_decisions_redacts_none(options, run: Run, shop: Path, monkeypatch) -> None:
    monkeypatch.delattr("pkgupdate.report.report.redact_decision")
    outcome = run(*UPDATE, *options)
    assert outcome.out and "NameError" not in outcome.err


def test_quiet_prints_a_one_line_result(run: Run, shop: Path) -> None:
    outcome = run(*UPDATE, "-q")
    assert re.fullmatch(r"6 files would change: [^\n]*\.\n", outcome.out)
    assert outcome.err == ""
    summary = outcome.out.replace(" Verdict", "\nVerdict")  # it is too long for one line
    reasons = r"(  .*\n)*"
    assert re.search(rf"\n{re.escape(summary)}{reasons}\nnext: ", run(*UPDATE).out)
    refused = run("update", "shop@nowhere", "-q")
    assert "error[ref-unknown]" in refused.err


@pytest.mark.parametrize(
    ("words", "line"),
    [
        (["status"], "1 package: 1 behind, 1 changed locally."),
        (["diff", "shop"], r"\d+ differences in \d+ resources.*"),
        (["log", "shop@v2"], r"shop v1\.\.v2: \d+ commits?"),
    ],
)
def test_quiet_prints_a_one_line_status(words: list[str], line: str, run: Run, shop: Path) -> None:
    assert re.fullmatch(f"{line}\n", run("-q", *words).out), run("-q", *words).out


def test_very_quiet_prints_nothing(run: Run, shop: Path) -> None:
    outcome = run(*UPDATE, "-qq", "--exit-code")
    assert (outcome.code, outcome.out, outcome.err) == (1, "", "")
    for words in (("-qq", "update", "--nonsense"), ("update", "--nonsense", "-qq")):
        wrong = run(*words)  # who calls it so has to hear of that
        assert (wrong.code, "No such option" in wrong.err) == (2, True)
    refused = run("-qq", "update", "shop@nowhere")
    assert (refused.code, refused.out, refused.err) == (3, "", "")


def test_verbose_explains_and_very_verbose_logs_git_commands(run: Run, shop: Path) -> None:
    once, twice = run(*UPDATE, "-v"), run("-v", *UPDATE, "-v")
    place = "spec.template.spec.containers[name=web].resources.limits.memory"
    assert place in once.out and "[edit-edit]" in once.out
    assert "  M web.yaml\n" in once.out
    assert once.err == ""
    assert _report_without_next_command(once.out) == _report_without_next_command(twice.out)
    assert re.search(r"^git ls-remote file:\S+ \(\d+\.\d\d s\)$", twice.err, re.MULTILINE)


def test_output_options_work_before_and_after_the_command(run: Run, shop: Path) -> None:
    painted = run("--color", "always", *UPDATE).out
    assert "\x1b[" in painted
    assert _report_without_next_command(painted) == _report_without_next_command(
        run(*UPDATE, "--color=always").out
    )
    assert "\x1b[" not in run("--color", "always", *UPDATE, "--color", "never").out
    assert "\x1b[" not in run(*UPDATE).out


def test_a_report_into_a_pipe_does_not_load_the_console_of_rich(shop: Path) -> None:
    code = "import sys; from pkgupdate.cli import main; main(sys.argv[1:])"
    code += "; print('rich.console' in sys.modules)"
    for ref in ("v1", "v2"):
        command = [sys.executable, "-c", code, "update", f"shop@{ref}", "--dry-run"]
        done = subprocess.run(command, capture_output=True, text=True, check=True)
        assert done.stdout.split()[-1] == "False", done.stdout + done.stderr


@pytest.mark.integration
def test_long_errors_wrap_without_splitting_commands(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("NO_COLOR", "1")
    _, shown = at_a_terminal(["update"], columns=50)
    assert shown.splitlines() == [
        "error[kptfile-missing]: . is not a package: it has",
        "    no Kptfile",
        "  hint: find copied manifests with:",
        "      pkgupdate adopt --scan .",
        "        track them with:",
        "            pkgupdate adopt . REPO.git/PATH",
        "        or fetch a package with:",
        "            pkgupdate get REPO.git/DIRECTORY@VERSION",
        "  more: pkgupdate explain kptfile-missing",
    ]


@pytest.mark.slow
def test_progress_names_the_slow_step(
    shop: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    slow = tmp_path / "bin" / "git"
    slow.parent.mkdir()
    slow.write_text(
        f'#!/bin/sh\ncase "$*" in *fetch*) sleep 1;; esac\nexec {shutil.which("git")} "$@"\n'
    )
    slow.chmod(0o755)
    monkeypatch.setenv("PATH", f"{slow.parent}{os.pathsep}{os.environ['PATH']}")
    monkeypatch.setenv("TERM", "xterm")
    code, shown = at_a_terminal([*UPDATE, "--no-pager"], columns=50)
    assert code == 0
    lines = re.findall(r"\r\x1b\[K(fetching file://\S*…\S*/upstream)", shown)
    assert lines and len(lines[0]) < 50  # the end is there, where the numbers will be
    assert "fetching" not in at_a_terminal([*UPDATE, "--no-pager", "-q"])[1]


def test_background_thread_draws_no_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    """As the rest of a large update is worked out while its first files are reviewed."""
    monkeypatch.setattr(console, "_supports_escape_codes", lambda stream: True)
    with ThreadPoolExecutor(1) as pool:
        pool.submit(console.show_task, "planning the update").result()
        assert pool.submit(console.progress_callback).result() is None


def test_a_narrow_line_of_progress_keeps_its_numbers() -> None:
    text = "fetching https://example.com/a-long-way/to/charts: 6968 of 20493 objects, 1.96 MiB"
    for columns in (40, 59):
        line = console.truncate_progress_line(text, columns)
        assert len(line) == columns and line.endswith("…: 6968 of 20493 objects, 1.96 MiB")
    assert len(console.truncate_progress_line(text, 20)) == 20


@pytest.mark.usefixtures("processes")
def test_fetch_progress_shows_objects_and_bytes(tmp_path: Path) -> None:
    from pkgupdate.upstream.gateway import Gateway

    told: list[str] = []
    source, target = tmp_path / "source", tmp_path / "target"
    for repository in (source, target):
        subprocess.run(["git", "init", "-q", repository], check=True)
    for number in range(120):
        (source / f"f{number}").write_text(f"{number}\n" * 50)
    subprocess.run(["git", "add", "-A"], cwd=source, check=True)
    subprocess.run(["git", "commit", "-qm", "all"], cwd=source, check=True)
    gateway = Gateway(target / ".git", name="shop", progress=told.append)
    output = gateway.run_with_user_config("fetch", str(source), "HEAD")
    assert told[0] == "fetching shop"
    assert re.fullmatch(r"fetching shop: 122 of 122 objects(, [\d.]+ \w+)?", told[-2])
    assert told[-1] == ""
    assert "objects" not in output.stderr
