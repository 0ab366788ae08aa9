"""Recognize the tags of Go and Jinja templates. Nothing is evaluated."""

from collections import Counter
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.util.regex import regex

JINJA_SUFFIXES: Final = (".j2", ".jinja", ".jinja2")
_SUFFIXES: Final = (*JINJA_SUFFIXES, ".tmpl", ".template", ".tpl", ".gotmpl")
TAG: Final = regex(
    r"""(?s)\{\{(?:"[^"\n]*+"|`[^`\n]*+`|(?!\{\{|\}\}).)*+\}\}"""
    r"|\{%(?:(?!\{%|%\}).)*+%\}|(?<!\$)\{#(?:(?!\{#|#\}).)*+#\}"
)
"""An expression, statement or comment. A nested opening ends the search, which keeps it linear."""
_OPENS: Final = regex(
    r"\{\{-?\s*(?:if|range|with|block|else)(?=[\s(])(?!\s*\|)|\{\{-?\s*else-?\}"
    r"|\{%[-+]?\s*(?:if|for|with|block|raw|else|elif)\b"
)
_CLOSES: Final = regex(r"\{\{-?\s*(?:end\s*-?\}|else\b)|\{%[-+]?\s*(?:end|else\b|elif\b)")
_SILENT: Final = regex(r"\{#|\{\{-?\s*(?:/\*|\$\w+\s*:?=)|\{%[-+]?\s*(?:set|import|from|do)\b")


def without_template_suffix(path: str) -> str:
    """Return the name of the file that a template renders: `web.yaml` for `web.yaml.j2`."""
    return path.rpartition(".")[0] if path.endswith(_SUFFIXES) else path


def count_closed_and_open_blocks(text: str) -> tuple[int, int]:
    """Return how many earlier blocks the tags close, and how many they leave open.

    An `else` does both.
    """
    closed = opened = 0
    for tag in TAG.findall(text):
        if _CLOSES.match(tag):
            closed, opened = (closed, opened - 1) if opened else (closed + 1, 0)
        opened += bool(_OPENS.match(tag))
    return closed, opened


def is_statement(tag: str) -> bool:
    """Return whether a tag renders no text of its own."""
    return any(pattern.match(tag) for pattern in (_OPENS, _CLOSES, _SILENT))


def count_tags(value: MaybeValue) -> Counter[str]:
    """Count the tags in a string, or in all strings of a collection."""
    if isinstance(value, str):
        return Counter(TAG.findall(value) if "{" in value else ())
    found: Counter[str] = Counter()
    if isinstance(value, dict | list):
        for item in [*value, *value.values()] if isinstance(value, dict) else value:
            found.update(count_tags(item))
    return found


def has_local_template_tag(original: MaybeValue, upstream: MaybeValue, local: MaybeValue) -> bool:
    """Return whether local put an expression where both upstream versions have a literal."""
    return bool(count_tags(local)) and not count_tags(original) and not count_tags(upstream)
