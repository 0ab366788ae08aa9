"""Mask the secrets in some lines of a text, which may look harmless without the other lines.

kind: Secret                                    an excerpt of the last three lines
stringData:
  user: {{ .Values.user }}                      user: {{ .Values.user }}
  key: {{ .Values.key | default "s3cret" }}     key: (hidden 1)
  seed: abc                                     seed: (hidden 2)

In a template without a Secret, a string in an action is secret only near a credential's name:

- name: DB_PASSWORD                             an excerpt of the last line
  value: {{ .Values.db | default "s3cret" }}    value: {{ .Values.db | default "(hidden 1)" }}
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import accumulate
from typing import Final

from pkgupdate.document.template_tags import TAG
from pkgupdate.secrets.credentials import BOOLEAN
from pkgupdate.secrets.documents import holds_secret, secret_spans
from pkgupdate.secrets.lines import Span, looks_secret
from pkgupdate.secrets.printable import replace_spans
from pkgupdate.secrets.template_literals import literals_in_action, literals_near_credential_names
from pkgupdate.util.regex import regex

_DEFINE: Final = regex(r"\{\{-?\s*define\b")
_BOOLEAN_VALUE: Final = regex(rf"""[ \t]*+['"]?{BOOLEAN}""")
_KEY: Final = regex(r"""[ \t]*+(?:- +)*+['"]?[\w./-]++['"]?:(?!\S)""")
_WORDS: Final = regex(r"\w(?:.*\S)?")


class Excerpts:
    """The secrets of a text, by the content of their line."""

    def __init__(self, text: str, spans: Iterable[Span]) -> None:
        self._spans: dict[str, list[Span]] = defaultdict(list)
        lines = text.split("\n")
        starts = [0, *accumulate(len(line) + 1 for line in lines)]
        for start, end in spans:
            for number in range(bisect_right(starts, start) - 1, bisect_right(starts, end - 1)):
                content = lines[number].strip()
                offset = starts[number] + lines[number].find(content)
                self._spans[content].append(
                    (max(start - offset, 0), min(end - offset, len(content)))
                )

    @classmethod
    def of(cls, text: str) -> Excerpts | None:
        """Find the secrets of a text; None if any part of it may be one."""
        # Not `has_secret_document`: YAML may read `key: {{ default "x" .key }}` as a map's key.
        if looks_secret(text) and TAG.search(text):
            spans = _spans_in_secret_template(text)
        elif has_secret_document(text):
            return None
        elif (spans := secret_spans(text)) is not None:
            spans += literals_near_credential_names(text)
        return None if spans is None else cls(text, spans)

    def mask(self, excerpt: str, label: Callable[[str], str]) -> str:
        """Return whole lines of the text, with a label for each secret."""
        lines = []
        for line in excerpt.split("\n"):
            content = line.strip()
            masked = replace_spans(content, self._spans.get(content, ()), label)
            lines.append(line.replace(content, masked, 1))
        return "\n".join(lines)


def has_secret_document(text: str) -> bool:
    """Return whether a text has a Secret, a private key, or a password that spans lines."""
    return looks_secret(text) and holds_secret(text)


def _spans_in_secret_template(text: str) -> list[Span] | None:
    """A template can also build its data from variables, so only plain fields are shown whole."""
    in_fields = secret_spans(text, is_example=True)
    if in_fields is None:
        return None
    in_actions = (span for tag in TAG.finditer(text) for span in literals_in_action(tag))
    return [*in_fields, *in_actions, *_text_outside_fields(text)]


def _text_outside_fields(text: str) -> Iterator[Span]:
    """Comments may have earlier passwords, and the body of a `define` the present one."""
    without_tags = TAG.sub(lambda tag: " " * len(tag[0]), text)
    define = _DEFINE.search(text)
    start = 0
    for line in without_tags.split("\n"):
        key = _KEY.match(line)
        may_be_included = define is not None and start > define.start()
        if not key:
            rest = 0
        elif may_be_included and not _BOOLEAN_VALUE.match(line, key.end()):
            rest = key.end()
        else:
            rest = line.find(" #")
        if rest >= 0 and (words := _WORDS.search(line, rest)):
            yield start + words.start(), start + words.end()
        start += len(line) + 1
