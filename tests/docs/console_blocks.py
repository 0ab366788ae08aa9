"""Runs the ```console blocks of a page and compares what they print with what the page shows.

All blocks of a page run in one shell, in the order of the page, in a sandbox: the home folder of
somebody who has an empty repository `config`, and an upstream repository with the example package,
which has the address https://git.example.com/catalog.git. In a block, a line that begins with
``$ `` is a command, which goes on in lines that begin with ``> ``; the lines below it are its
output; a line of just ``…`` stands for any lines. ``<!-- setup … -->`` holds commands that readers
are not shown.

    python tests/docs/console_blocks.py docs/PAGE.md…

writes the present output into pages where it is another one. `scripts/try --shell docs/PAGE.md`
puts a person into the sandbox, where the command `prepare` does what the page does not show.
"""

import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

ROOT = Path(__file__).parents[2]
UPSTREAM = "https://git.example.com/catalog.git"
ELLIPSIS = "…"
_BLOCK = re.compile(r"^```console\n(.*?)^```$|^<!-- setup\n(.*?)^-->$", re.MULTILINE | re.DOTALL)
_COMMAND = re.compile(r"^\$ (.*(?:\n> .*)*)\n", re.MULTILINE)
_MARK = "=== end of command ==="
_UNSET = "unset ${!GIT_*} ${!HELM_*} ${!KPT_*} ${!PKGUPDATE_*} ${!SOPS_*} ${!XDG_*}\n"
_SHELL = """\
PS1='\\w $ '
prepared=0
prepare() { prepared=$((prepared + 1)); . ~/.hidden-$prepared; }
cd ~/config
"""


@dataclass(frozen=True)
class Step:
    """A command and the output that the page shows, None for a hidden one. span: of the output."""

    command: str
    shown: str | None
    span: tuple[int, int] = (0, 0)


def steps_of(page: str) -> list[Step]:
    """Return the commands of a page. Consecutive hidden commands form one step."""
    steps: list[Step] = []
    for step in _steps(page):
        if step.shown is None and steps and steps[-1].shown is None:
            steps[-1] = Step(f"{steps[-1].command}\n{step.command}", None)
        else:
            steps.append(step)
    return steps


def _steps(page: str) -> Iterator[Step]:
    for block in _BLOCK.finditer(page):
        if block[2] is not None:
            yield Step(block[2], None)
            continue
        commands = list(_COMMAND.finditer(page, block.start(1), block.end(1)))
        ends = [command.start() for command in commands[1:]] + [block.end(1)]
        for command, end in zip(commands, ends, strict=True):
            typed = command[1].replace("\n> ", "\n")
            yield Step(typed, page[command.end() : end], (command.end(), end))


def run(steps: list[Step], home: Path) -> list[str]:
    """Run the commands in a sandbox and give the output of each."""
    write_shell(home, steps)
    commands = (
        "set -e; prepare" if step.shown is None else f"set +e\n{step.command}" for step in steps
    )
    script = ". ~/.bashrc\nexec 2>&1 </dev/null\n"
    script += "".join(f"{command}\necho '{_MARK}'\n" for command in commands)
    environment = os.environ | {"HOME": str(home)}
    done = subprocess.run(["bash", "-c", script], env=environment, capture_output=True, text=True)
    outputs = done.stdout.split(_MARK + "\n")
    if len(outputs) != len(steps) + 1:
        raise AssertionError(f"a setup failed:\n{done.stdout}")
    return [output.replace(str(home), "/home/you") for output in outputs[:-1]]


def output_matches(shown: str, output: str) -> bool:
    """Return whether the output matches the output that the page shows."""
    parts = re.split(rf"^{ELLIPSIS}\n", shown, flags=re.MULTILINE)
    return bool(re.fullmatch(".*".join(map(re.escape, parts)), output, re.DOTALL))


def write_shell(home: Path, steps: list[Step]) -> None:
    """Make the sandbox, and a `.bashrc` by which a shell starts in it."""
    hidden = [step.command for step in steps if step.shown is None]
    for number, command in enumerate(hidden, 1):
        (home / f".hidden-{number}").write_text(command)
    exports = (f"export {k}={shlex.quote(v)}\n" for k, v in make_sandbox(home).items())
    (home / ".bashrc").write_text(_UNSET + "".join(exports) + _SHELL)


def make_sandbox(home: Path) -> dict[str, str]:
    """The upstream repository and the empty one; returns the environment for commands."""
    programs = home / ".local" / "bin"
    programs.mkdir(parents=True)
    (programs / "pkgupdate").symlink_to(Path(sys.executable).with_name("pkgupdate"))
    of_tests = ("PYTHON", "TESTS_")  # by which the fork server is found
    environment = {name: os.environ[name] for name in os.environ if name.startswith(of_tests)} | {
        "HOME": str(home),
        "PATH": os.pathsep.join(
            [str(programs), str(Path(sys.executable).parent), os.environ["PATH"]]
        ),
        "LC_ALL": "C.UTF-8",
        "GIT_CONFIG_SYSTEM": str(Path(__file__).parents[1] / "gitconfig"),
        "GIT_AUTHOR_DATE": "2025-03-01T12:00:00Z",
        "GIT_COMMITTER_DATE": "2025-03-01T12:00:00Z",
        "GIT_PAGER": "cat",
        "PKGUPDATE_LOOK_UP_RELEASES": "false",  # the host of UPSTREAM is only a stand-in
    }

    def git(*words: str) -> None:
        subprocess.run(["git", *words], cwd=home, env=environment, check=True)

    (home / ".gitconfig").write_text(
        "[user]\n\tname = you\n\temail = you@example.org\n[init]\n\tdefaultBranch = main\n"
        f'[url "file://{home}/.upstream/.git"]\n\tinsteadOf = {UPSTREAM}\n'
        f"\tinsteadOf = {UPSTREAM.removesuffix('.git')}\n"
        "[advice]\n\tdetachedHead = false\n"
    )
    git("init", "--quiet", "config")
    git("init", "--quiet", ".upstream")
    example = ROOT / "testdata" / "example"
    versions = (
        ("v1", "1.0.0", "Add the shop"),
        ("v2", "1.1.0", "Measure, limit and spread the shop"),
    )
    for version, number, subject in versions:
        package = home / ".upstream" / "shop"
        package.mkdir(exist_ok=True)
        for file in (example / version).iterdir():
            (package / file.name).write_bytes(file.read_bytes())
        for file in package.iterdir():
            if not (example / version / file.name).exists():
                file.unlink()
        git("-C", ".upstream", "add", "--all")
        git("-C", ".upstream", "commit", "--quiet", f"--message={subject}")
        git("-C", ".upstream", "tag", version)
        git("-C", ".upstream", "tag", f"shop/v{number}")
    return environment


def rewrite(file: Path) -> None:
    """Replace the outdated output in a page with the current output."""
    page = file.read_text()
    steps = steps_of(page)
    with tempfile.TemporaryDirectory() as home:
        outputs = run(steps, Path(home).resolve())
    for step, output in reversed(list(zip(steps, outputs, strict=True))):
        if step.shown is not None and not output_matches(step.shown, output):
            page = page[: step.span[0]] + output + page[step.span[1] :]
    file.write_text(page)


def print_instructions(steps: list[Step]) -> str:
    """Print instructions for a person who enters the sandbox."""
    lines = [
        "You are in a repository of your own. Upstream there is",
        f"  {UPSTREAM}",
        "Type what a page of docs/ shows. `exit` leaves",
        "and removes everything.",
    ]
    for hidden, following in pairwise(steps[1:]):
        if hidden.shown is None:
            command = following.command.partition("\n")[0]
            lines.append(f"Type `prepare` before: $ {command}")
    return "".join(f"{line}\n" for line in lines)


def main(words: list[str]) -> None:
    """Rewrite pages; with `--sandbox HOME [PAGE]`, make one in a folder for a page."""
    if words[:1] != ["--sandbox"]:
        for page in words:
            rewrite(Path(page))
        return
    if missing := [page for page in words[2:] if not Path(page).is_file()]:
        sys.exit(f"there is no page {missing[0]}; name one such as docs/first-minutes.md")
    home = Path(words[1]).resolve()
    steps = [step for page in words[2:] for step in steps_of(Path(page).read_text())]
    write_shell(home, steps)
    if steps and steps[0].shown is None:
        with (home / ".bashrc").open("a") as file:
            file.write("prepare >/dev/null 2>&1\n")
    print(print_instructions(steps), end="")


if __name__ == "__main__":
    main(sys.argv[1:])
