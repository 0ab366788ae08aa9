"""The command line's shared behaviour: help, start-up, streams, exit codes and errors."""

import errno
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from pkgupdate import __version__
from pkgupdate.cli import exit_codes
from pkgupdate.cli.app import build_root_command
from pkgupdate.cli.crashlog import crash_text
from pkgupdate.cli.help_page import EXAMPLES
from pkgupdate.cli.registry import COMMANDS, GROUPS, SECTIONS
from pkgupdate.cli.second_ways import is_in_help
from pkgupdate.errors import Location, PackageError
from tests.support.program import Run, run_alone

HEAVY = {"rich", "yaml", "ruamel", "git", "jsonpatch", "platformdirs", "pathspec"}
COMPLETE = {"_PKGUPDATE_COMPLETE": "complete_bash", "COMP_WORDS": "pkgupdate update --on"}


INTERNAL = {"merge-driver", "hook", "hook run"}


def test_help_groups_user_commands_by_subject(run: Run) -> None:
    out = run("--help").out
    listed = [name for names in SECTIONS.values() for name in names]
    (_, everyday), *others = SECTIONS.items()
    assert tuple(re.findall(r"^  ([a-z]\S*(?: show)?)  ", out, re.MULTILINE)) == everyday
    assert all(re.search(f"\n  {title} +{', '.join(names)}\n", out) for title, names in others)
    missing = (set(COMMANDS) | set(GROUPS)) - set(listed)
    unlisted = {name for name in missing if name.partition(" ")[0] not in listed}
    assert unlisted == {*INTERNAL, "help"}


@pytest.mark.parametrize("name", sorted(set(COMMANDS) - INTERNAL))
def test_every_command_has_help(name: str, run: Run) -> None:
    outcome = run(*name.split(), "--help")
    assert outcome.code == 0
    assert outcome.out.startswith(f"Usage: pkgupdate {name}")
    assert "--verbose" in outcome.out
    assert "PKGUPDATE_PAGER" in outcome.out
    assert not re.search(r"<\w|\b(STR|INT|FLOAT|TEXT RANGE)\b", outcome.out)
    assert run("help", *name.split()).out == outcome.out
    assert len(EXAMPLES[name]) >= 2
    for words, purpose in EXAMPLES[name]:
        assert f"\n  pkgupdate {words}\n      {purpose}\n" in outcome.out


@pytest.mark.parametrize("name", sorted(set(GROUPS) - {"hook"}))
def test_command_group_help_has_examples(name: str, run: Run) -> None:
    assert run(name, "--help").out.count(f"\n  pkgupdate {name} ") == 2


def test_help_starts_with_the_everyday_commands(run: Run) -> None:
    commands = re.findall(r"^  ([a-z]+)  ", run("--help").out, re.MULTILINE)
    assert (
        " ".join(commands[:11])
        == "setup adopt get update outdated status diff choose protect undo bot"
    )


def test_help_shows_each_negated_option_with_its_twin(run: Run) -> None:
    out = run("update", "--help").out
    command = build_root_command().get_command(None, "update")
    listed = [p for p in command.params if is_in_help("update", p.opts[0], is_shared=True)]
    negated = [flag for parameter in listed for flag in parameter.secondary_opts]
    assert "--no-build" in negated
    for flag in negated:
        assert flag.replace("--no-", "\n  --[no-]") in out
        assert flag not in out


def test_help_keeps_the_options_of_a_walk_together(run: Run) -> None:
    [section] = [s for s in run("update", "--help").out.split("\n\n") if s.startswith("Walking")]
    options = re.findall(r"^  (--[a-z]+)", section, re.MULTILINE)
    assert options == ["--walk", "--squash", "--max", "--continue", "--skip", "--abort"]


def test_help_shows_environment_variables_only_for_settings(run: Run) -> None:
    assert "[$PKGUPDATE_ON_CONFLICT]" in run("update", "--help").out
    assert "PKGUPDATE_WALK" not in run("undo", "--help").out


@pytest.mark.integration
@pytest.mark.parametrize("words", [words for pair in EXAMPLES.values() for words, _ in pair])
def test_help_examples_are_valid_command_lines(words: str, tmp_path: Path) -> None:
    """Its options are there, and no argument is missing."""
    command = build_root_command()
    context = command.make_context("pkgupdate", [], resilient_parsing=True)
    left = shlex.split(words.partition(" <")[0])
    while hasattr(command, "resolve_command"):
        name, command, left = command.resolve_command(context, left)
        context = command.context_class(command, info_name=name, parent=context)
    values, rest, _ = command.make_parser(context).parse_args(left)
    assert not rest
    assert all(values.get(p.name) or not p.required for p in command.params)


@pytest.mark.parametrize("option", ["--version", "-V"])
def test_version_option_prints_the_version(option: str, run: Run) -> None:
    assert run(option).out == f"pkgupdate {__version__}\n"


def test_explain_matches_the_documentation(run: Run) -> None:
    assert run("explain", "ref-unknown").out.startswith(
        "ref-unknown\n\nThe upstream repository has no such branch, tag or commit.\n\n"
        "What to do: check the suggested names.\n"
    )
    assert run("explain", "error[ref-unknown]:").out == run("explain", "ref-unknown").out
    colored = run("explain", "secret", "--color", "always").out
    assert "\x1b[" in colored and "\\x1b" not in colored
    rule = run("explain", "edit-edit").out
    assert "upstream wins" in rule
    assert "\n  replicas: 1      replicas: 2      replicas: 5      replicas: 2\n" in rule
    assert "did you mean 'edit-edit'?" in run("explain", "edit-edt").err


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("arguments", "variables"),
    [
        (["--help"], {}),
        (["--version"], {}),
        (["update", "--help"], {}),
        ([], COMPLETE | {"COMP_CWORD": "2"}),
    ],
)
def test_startup_imports_no_heavy_modules(arguments: list[str], variables: dict[str, str]) -> None:
    code = (
        "import atexit, sys; from pkgupdate.cli import main; atexit.register(lambda: print("
        "*sorted({m.partition('.')[0] for m in sys.modules}), file=sys.stderr));"
        "main(sys.argv[1:])"
    )
    done = subprocess.run(
        [sys.executable, "-c", code, *arguments],
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=True,
    )
    assert not HEAVY & set(done.stderr.split())
    assert ("--on-conflict" in done.stdout) is (arguments not in (["--help"], ["--version"]))


USAGE = [
    ([], "Usage: pkgupdate"),
    (["nonsense"], "No such command 'nonsense'"),
    (["updte", "shop"], "did you mean 'update'?"),
    (["git", "enabel"], "did you mean 'enable'?"),
    (["update", "--nonsense"], "No such option: --nonsense"),
    (["get"], "Missing argument"),
    (["bisect", "shop"], "Missing argument"),
    (["update", "--on-conflict", "nobody"], "--on-conflict"),
    (["config"], "Usage: pkgupdate config"),
    (["update", "shop@"], "nothing after '@'"),
    (["merge"], "none of the three versions exists"),
    (["protect"], "the resource to protect is missing"),
    (["update", "--protect", "Deployment/web:spec..x"], "cannot read the path"),
]


@pytest.mark.parametrize(("arguments", "expected"), USAGE)
def test_wrong_usage_exits_2(arguments: list[str], expected: str, run: Run) -> None:
    outcome = run(*arguments)
    assert outcome.code == 2
    assert outcome.out == ""
    assert expected in outcome.err


def test_a_failure_is_one_block_on_stderr(run: Run, tmp_path: Path) -> None:
    outcome = run("update", tmp_path)
    assert outcome.code == 3
    assert outcome.out == ""
    assert outcome.err.startswith("error[kptfile-missing]: ")
    assert "  hint: " in outcome.err
    assert outcome.err.endswith("\n  more: pkgupdate explain kptfile-missing\n")


def raised(error: BaseException) -> int:
    def fail() -> int:
        raise error

    return exit_codes.run_reporting_errors(fail)


def test_error_output_escapes_control_characters(capsys: pytest.CaptureFixture[str]) -> None:
    error = PackageError(
        "some-code",
        "no \x1b[2J",
        where=Location("a\nb", 3),
        why="https://u:pearl@example.com failed\nagain",
        hint="try",
    )
    assert raised(error) == 3
    err = capsys.readouterr().err
    assert "\x1b" not in err
    assert "pearl" not in err
    assert "error[some-code]: no \\x1b[2J" in err


@pytest.mark.parametrize(
    ("variables", "is_coloured"),
    [({}, False), ({"FORCE_COLOR": "1"}, True), ({"FORCE_COLOR": "1", "NO_COLOR": "1"}, False)],
)
def test_environment_variables_control_color(
    variables: dict[str, str],
    is_coloured: bool,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    raised(PackageError("c", "w", hint="h"))
    assert ("\x1b[" in capsys.readouterr().err) is is_coloured


def test_color_option_controls_color(run: Run, tmp_path: Path) -> None:
    assert "\x1b[" in run("update", tmp_path, "--color", "always").err
    assert "\x1b[" not in run("update", tmp_path, "--color", "never").err


def test_interruption_exits_130(capsys: pytest.CaptureFixture[str]) -> None:
    assert raised(KeyboardInterrupt()) == 130
    assert capsys.readouterr().err == "interrupted; nothing more was written\n"
    assert raised(KeyboardInterrupt("run: pkgupdate recover")) == 130
    assert capsys.readouterr().err == "interrupted; run: pkgupdate recover\n"


def test_os_error_is_not_reported_as_a_crash(capsys: pytest.CaptureFixture[str]) -> None:
    assert raised(PermissionError(errno.EACCES, "Permission denied", "web.yaml")) == 3
    err = capsys.readouterr().err
    assert err.startswith("error[system-refused]: ")
    assert "  at: web.yaml\n  why: Permission denied\n" in err


@pytest.mark.expects_crash
def test_crash_writes_a_log_that_is_safe_to_share(capsys: pytest.CaptureFixture[str]) -> None:
    assert raised(ValueError("bad pearl at https://u:pearl@example.com")) == 4
    err = capsys.readouterr().err
    assert "ValueError" in err
    assert "Traceback" not in err
    log = Path(err.split("log: ")[1].split("  (")[0])
    text = log.read_text()
    assert "ValueError" in text
    assert "test_app.py" in text
    assert "pearl" not in text + err
    assert log.stat().st_mode & 0o077 == 0


def test_crash_log_has_no_command_line_values() -> None:
    text = crash_text(ValueError("pearl"), ["update", "pearl", "--protect=pearl", "-v"])
    assert "arguments: … … --protect -v" in text
    assert "pearl" not in text


@pytest.mark.usefixtures("processes")
def test_package_runs_as_a_python_module() -> None:
    outcome = run_alone("--version")
    assert (outcome.code, outcome.out) == (0, f"pkgupdate {__version__}\n")


@pytest.mark.usefixtures("processes")
def test_closed_pipe_is_not_a_crash() -> None:
    assert in_shell("program config show | head -c 1").stderr == ""


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("words", ["--version", "config show", "update --help"])
def test_pipe_closed_before_the_first_byte_is_handled(words: str) -> None:
    until_closed = "(while echo; do :; done) 2>/dev/null"
    done = in_shell(f"{{ {until_closed}; program {words}; }} | true; exit ${{PIPESTATUS[0]}}")
    assert (done.returncode, done.stderr) == (141, "")


@pytest.mark.parametrize("streams", [">&-", "2>&-", "<&-", "<&- >&- 2>&-"])
@pytest.mark.parametrize(
    ("words", "code"), [("config show", 0), ("update nowhere", 3), ("update --nonsense", 2)]
)
@pytest.mark.slow
def test_closed_standard_streams_do_not_change_the_result(
    words: str, code: int, streams: str
) -> None:
    done = in_shell(f"program {words} {streams}")
    assert done.returncode == code
    assert "fault:" not in done.stdout + done.stderr


@pytest.mark.usefixtures("processes")
@pytest.mark.may_skip
@pytest.mark.skipif(not Path("/dev/full").is_char_device(), reason="there is no full device")
@pytest.mark.parametrize("words", ["--version", "update nowhere"])
def test_exit_code_survives_an_unwritable_stderr(words: str) -> None:
    assert in_shell(f"program {words} >/dev/full 2>/dev/full").returncode == 3


def in_shell(script: str) -> subprocess.CompletedProcess[str]:
    """Run a shell script in which `program` starts pkgupdate."""
    program = f'program() {{ "{sys.executable}" -m pkgupdate "$@"; }}'
    return subprocess.run(
        ["bash", "-c", f"{program}; {script}"], capture_output=True, text=True, check=False
    )
