"""The elements of GitHub-flavoured Markdown. Text from a package or upstream stays text."""

from collections.abc import Iterable, Iterator, Sequence

from pkgupdate.secrets.printable import printable
from pkgupdate.util.regex import regex

_MARKUP = regex(r"[\\`*_~\[\]<>|#&$]")
_QUOTED = regex(r"(?<!`)`([^`]+)`(?!`)")
_FOLD = regex(r"(?s)<details>.*?</details>")
_LINKS = regex(r"[@#]|!(?=\d)|\bGH-|\b(?i:GH)-(?=\d)|:(?=//)|\bwww(?=\.)")
"""Text that would become a mention, a link or an issue reference (which may close the issue)."""


def join_blocks(blocks: Iterable[str]) -> str:
    """Separate the blocks that are not empty by blank lines."""
    return "\n\n".join(filter(None, blocks))


def fold(summary: str, blocks: Iterable[str]) -> str:
    """Return a collapsed block, or nothing if it would be empty. summary: plain text."""
    content = join_blocks(blocks)
    head = f"<details>\n<summary>{escape_html(summary)}</summary>"
    return content and join_blocks([head, content, "</details>"])


def count_words(markdown: str) -> int:
    """Count the words that a host shows before any click."""
    shown = _FOLD.sub("", markdown).replace("<br>", " ")
    return sum(any(map(str.isalnum, word)) for word in shown.split())


def omitted_count_line(number: int) -> Iterator[str]:
    """Yield the last item of a list that leaves some out."""
    if number > 0:
        yield f"- … and {number} more"


def as_sentence(text: str) -> str:
    """Add a full stop, and a capital unless the text starts with a name such as a path."""
    starts_with_word = text.partition(" ")[0].isalpha()
    return (text[0].upper() + text[1:] if starts_with_word else text).rstrip(".") + "."


def inline_code(text: str) -> str:
    """Format arbitrary text as inline code that is also safe in a table cell."""
    text = printable(text)
    if "`" not in text and "|" not in text:
        return f"`{text}`"
    marks = (char if char.isalnum() or char in " .-/" else f"&#{ord(char)};" for char in text)
    return f"<code>{''.join(marks)}</code>"


def table_lines(head: Sequence[str], rows: Iterable[Sequence[str]]) -> Iterator[str]:
    """Yield the lines of a table; cells are Markdown already."""
    yield f"| {' | '.join(head)} |"
    yield "|---" * len(head) + "|"
    for row in rows:
        yield f"| {' | '.join(row)} |"


def escape(text: str) -> str:
    """Escape Markdown, HTML, automatic links and mentions."""
    return _LINKS.sub(r"\g<0>&#8203;", _MARKUP.sub(r"\\\g<0>", printable(text)))


def escape_name(text: str) -> str:
    """Escape a name that a colon follows. Hosts show the end of `metallb:speaker:` as an emoji."""
    return escape(text).replace(":", ":&#8203;")


def escape_prose(text: str) -> str:
    """Escape a sentence, formatting the parts that it quotes in backticks as code."""
    parts = enumerate(_QUOTED.split(text))
    return "".join(inline_code(part) if number % 2 else escape(part) for number, part in parts)


def escape_html(text: str) -> str:
    """Escape text for an HTML element such as `<summary>`, where Markdown escapes do not work."""
    import html

    return _LINKS.sub(r"\g<0>&#8203;", html.escape(printable(text), quote=False))
