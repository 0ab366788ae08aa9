"""Every command in a message or a guide parses, and one function builds those about a package."""

import ast
import re
import shlex
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest

from pkgupdate.advice import command
from pkgupdate.cli.help_page import EXAMPLES
from pkgupdate.cli.registry import COMMANDS, GROUPS
from tests.support.advice import parse_error

ROOT = Path(__file__).parents[1]
ABOUT_THE_PAST = ("changelog.md", "upgrading-from-0.md")
GUIDES = [ROOT / "README.md", *(p for p in ROOT.glob("docs/*.md") if p.name not in ABOUT_THE_PAST)]
NAMES = "|".join(sorted({name.split()[0] for name in COMMANDS}, key=len, reverse=True))
START = rf"pkgupdate (?:{NAMES})(?![\w-])"
ABOUT_A_PACKAGE = re.compile(
    r"(?:^|`|: |\| |&& )pkgupdate (?:update|plan|apply|choose|undo|recover|render|diff|tree|log"
    r"|blame|outdated|protect|unprotect)\b(?! --help)"
)
INCOMPLETE = re.compile(r"Missing (argument|option)|requires an argument|'VALUE' is not")
FOR_ANY_PACKAGE = ("cli/help_page.py", "krm/function_config.py", "inspect/create.py")
"""They write help and a package's README."""


@cache
def modules() -> dict[str, ast.Module]:
    program = ROOT / "pkgupdate"
    texts = {str(file.relative_to(program)): file.read_text() for file in program.rglob("*.py")}
    may_advise = re.compile(rf"{START}|\bcommand\(").search
    return {name: ast.parse(text) for name, text in texts.items() if may_advise(text)}


def messages(module: ast.Module) -> Iterator[str]:
    """Yield the strings that are not docstrings. An inserted value reads `VALUE`."""
    skipped: set[ast.AST] = set()
    for node in ast.walk(module):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            skipped.add(node.value)
        elif isinstance(node, ast.JoinedStr):
            skipped.update(node.values)
            yield "".join(_text(part) for part in node.values)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in skipped:
            yield node.value


def _text(node: ast.expr) -> str:
    return str(node.value) if isinstance(node, ast.Constant) else "VALUE"


def built_commands(module: ast.Module) -> Iterator[str]:
    """Yield what each call of `command` returns, with `VALUE` for each variable."""
    for node in ast.walk(module):
        is_call = isinstance(node, ast.Call) and getattr(node.func, "id", "") == "command"
        if is_call and node.args and isinstance(node.args[0], ast.Constant):
            name, *words = (None if _text(word) == "None" else _text(word) for word in node.args)
            yield command(name, *words)


def commands_in_sentences(text: str) -> list[str]:
    quoted = re.findall(rf"`({START}[^`]*)`", text)
    return quoted + re.findall(rf"(?m)(?:\A|: )({START}[^`,\n]*)", text)


def commands_in_guide(text: str) -> Iterator[str]:
    prose = re.sub(r"(?ms)^```.*?^```", "", text)
    yield from re.findall(rf"`({START}[^`]*)`", prose.replace("\n", " "))
    for block in re.findall(r"(?ms)^```.*?^```", text):
        joined = re.sub(r"\\\n\s*", "", block)
        yield from re.findall(rf"(?m)(?:^\s*|\$ |- |run: |next: |&& |\| )({START}.*)", joined)


def arguments_of(line: str) -> list[str]:
    """Return the words after `pkgupdate`, up to a comment, a pipe or a redirection."""
    line = re.sub(r"\$\{\{.*?\}\}|[$<]\(.*?\)", "VALUE", line.replace(r"\|", "|"))
    line = re.sub(r"(?<= )\[([^]]*)\]", r"\1", line)  # optional in a synopsis
    line = re.sub(r"(?<=\w)(?:\|\w+)+", "", line)  # further choices in a synopsis
    line = re.sub(r'"}+$', "", line)  # the end of a script in package.json
    words = shlex.split(line, comments=True)
    ends = (n for n, word in enumerate(words) if re.match(r"[|&;]|\d?[<>]($|[\w/&.])", word))
    return [word.rstrip(";") for word in words[1 : next(ends, None)] if word != "…"]


def refusals(lines: dict[str, str]) -> dict[str, str]:
    """Parse command lines. A sentence may name a command or an option without its arguments."""
    errors = {}
    for line, file in lines.items():
        words = arguments_of(line)
        error = None if " ".join(words) in GROUPS else parse_error(words)
        if error and not INCOMPLETE.search(error):
            errors[f"{file}: {line}"] = error
    return errors


@pytest.mark.integration
def test_every_command_in_a_message_parses():
    lines = {}
    for name, module in modules().items():
        written = (line for text in messages(module) for line in commands_in_sentences(text))
        lines |= dict.fromkeys((*written, *built_commands(module)), name)
    assert len(lines) > 60
    assert refusals(lines) == {}


@pytest.mark.integration
def test_every_command_in_a_guide_parses():
    lines = {line: page.name for page in GUIDES for line in commands_in_guide(page.read_text())}
    assert len(lines) > 100
    assert refusals(lines) == {}


@pytest.mark.integration
def test_every_example_in_the_help_parses():
    lines = {f"pkgupdate {words}": name for name in EXAMPLES for words, _ in EXAMPLES[name]}
    assert refusals(lines) == {}


@pytest.mark.parametrize(
    "line",
    [
        "pkgupdate update shop --no-such-flag",
        "pkgupdate update shop --on-conflict mine",
        "pkgupdate render shop another",
        "pkgupdate fleet polish",
    ],
)
def test_a_wrong_command_is_found(line):
    assert refusals({line: "page.md"})


@pytest.mark.integration
def test_no_message_spells_out_a_command_about_a_package():
    spelled = [
        f"{name}: {text}"
        for name, module in modules().items()
        if not name.startswith(FOR_ANY_PACKAGE)
        for text in messages(module)
        if ABOUT_A_PACKAGE.search(text)
    ]
    assert spelled == [], "use pkgupdate.advice.command"
