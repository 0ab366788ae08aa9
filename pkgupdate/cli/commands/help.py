"""`pkgupdate help` and `explain`: what a command does, and what an error or a rule means."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated, Final

import typer

from pkgupdate.cli import console
from pkgupdate.errors import UsageError
from pkgupdate.lines import bare_lines
from pkgupdate.regex import regex

if TYPE_CHECKING:
    from rich.console import RenderableType

_PAGES: Final = ("errors.md", "merge-rules.md", "warnings.md")
_FORMER_NAMES: Final = dict.fromkeys(
    ("blob-too-large", "directory-too-large", "yaml-too-deep", "yaml-too-large"), "too-large"
)
_SECTION: Final = regex(r"^### `([a-z-]+)`\n(.*?)(?=^##+ |\Z)", re.MULTILINE | re.DOTALL)
_BLOCK: Final = r'^```\w+(?: title="(\w+)")?\n(.*?)^```\n'
_EXAMPLE: Final = regex(rf"(?:{_BLOCK})+", re.MULTILINE | re.DOTALL)
_PART: Final = regex(_BLOCK, re.MULTILINE | re.DOTALL)
_HIDDEN: Final = regex(r"^<!--.*?^-->\n+", re.MULTILINE | re.DOTALL)
_LINK: Final = regex(r"\[([^\]]+)\]\([^)\s]+\)")


def complete_name(incomplete: str) -> list[str]:
    """The errors and rules whose names begin so."""
    return [name for name in _sections() if name.startswith(incomplete)]


def show_help(
    words: Annotated[
        list[str] | None,
        typer.Argument(metavar="COMMAND", help="The command, of one or two words."),
    ] = None,
) -> None:
    """Show what a command does, with examples and options."""
    from pkgupdate.cli.app import application

    arguments = [*(words or ()), "--help"]
    application().main(args=arguments, prog_name="pkgupdate", standalone_mode=False)


def explain(
    name: Annotated[
        str,
        typer.Argument(
            metavar="NAME",
            help="An error code, a check, or a rule from `update --verbose`.",
            autocompletion=complete_name,
        ),
    ],
) -> None:
    """Explain an error, a warning or a merge rule.

    Rules have examples: the three versions of a file, and what becomes of them.
    """
    from rich.console import Console, Group

    from pkgupdate.settings.table import near_match

    sections = _sections()
    name = name.removeprefix("error").strip("[]:")
    name = _FORMER_NAMES.get(name, name)
    if name not in sections:
        hint = near_match(name, tuple(sections)) or "an error has its name in brackets: error[NAME]"
        raise UsageError("usage", f"no error and no rule is called {name!r}", hint=hint)
    has_color = console.has_color(sys.stdout)
    page = Console(
        width=console.width(sys.stdout),
        color_system="standard" if has_color else None,
        force_terminal=has_color,
        no_color=not has_color,
    )
    with page.capture() as capture:
        page.print(Group(*_rendered(sections[name])))
    lines = (line.rstrip() for line in bare_lines(capture.get()))
    console.result(f"{console.style(name, 'title')}\n\n" + "\n".join(lines) + "\n", paged=True)


def _sections() -> dict[str, str]:
    """The text below the heading of each error and rule on the pages of the documentation."""
    from pkgutil import get_data

    pages = ((get_data("pkgupdate.cli", f"pages/{page}") or b"").decode() for page in _PAGES)
    found = (section for page in pages for section in _SECTION.findall(_HIDDEN.sub("", page)))
    return {name: text.strip() + "\n" for name, text in found}


def _rendered(section: str) -> Iterator[RenderableType]:
    """The text, and the files of each example side by side as far as the width allows."""
    from rich.columns import Columns
    from rich.markdown import Markdown
    from rich.text import Text

    start = 0
    for example in _EXAMPLE.finditer(section):
        yield Markdown(_LINK.sub(r"\1", section[start : example.start()]))
        start = example.end()
        *sides, last = (
            Text.assemble("\n", (f"{title}\n" if title else "", "bold"), body.rstrip("\n"))
            for title, body in _PART.findall(example[0])
        )
        yield Columns(sides, padding=(0, 4))
        yield last
    if section[start:].strip():
        yield Markdown(_LINK.sub(r"\1", section[start:]))
