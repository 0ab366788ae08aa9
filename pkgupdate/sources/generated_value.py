"""A scalar that differs between two renders, and how its kept parts are written back."""

import base64
import json
import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.package.model.identity import Identity
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.random_spans import (
    WORD,
    RandomSpan,
    find_generated_spans,
    has_fixed_text,
    previous_generated_parts,
    replace_spans,
)
from pkgupdate.sources.scalars import (
    Steps,
    decode_base64_text,
    replace_scalars,
    split_into_documents,
    with_document_texts,
)
from pkgupdate.sources.source import Files

MIN_WORD: Final = 6
"""Heuristic: shorter generated parts are not replaced inside other generated parts."""
FROZEN: Final = "upstream's changes to this text are not applied: its generated part was not found"
_LONG_WORD = re.compile(r"\w{4,}")


@dataclass(eq=False)
class GeneratedValue:
    """A scalar with generated parts.

    text: decoded, if the scalar is base64. parts: the previous content of each span, if known.
    old, source: the previous scalar's text and spelling. result: the text to write.
    """

    file: str
    part: int
    identity: Identity
    document: Document
    steps: Steps
    scalar: nodes.Scalar
    other: str
    text: str = ""
    spans: list[RandomSpan] = field(default_factory=list)
    parts: list[str] = field(default_factory=list)
    old: str = ""
    source: str = ""
    result: str = ""
    problem: str | None = None

    @property
    def generated_words(self) -> list[str]:
        """The text of each span in the first render."""
        return [self.text[span.start : span.end] for span in self.spans]

    @property
    def previous_words(self) -> dict[str, str]:
        """What the previous scalar had in place of each generated word, as far as it is known."""
        pairs = zip(self.generated_words, self.parts, strict=True)
        return {word: part for word, part in pairs if part}

    def find_previous_parts(self, previous: str) -> None:
        """Split the scalar into fixed and generated parts, and look those up in `previous`."""
        self.text, other, before = self.scalar.text, self.other, previous
        decoded, decoded_other = decode_base64_text(self.text), decode_base64_text(other)
        if decoded and decoded_other:
            self.text, other, before = decoded, decoded_other, decode_base64_text(previous)
        self.spans = list(find_generated_spans(self.text, other))
        if _has_same_words(self.text, other):
            self._keep_previous_order(before)
        elif has_fixed_text(self.text, self.spans):
            self._find_parts_between_fixed_text(other, before)
        else:  # all of it is generated
            if previous and not before:  # the previous value is not base64, so keep it as it is
                self.text = self.scalar.text
            self.spans = [RandomSpan(0, len(self.text))]
            self.parts = [before or previous]

    def _keep_previous_order(self, before: str) -> None:
        """Only the order of the words varies, as in `keys .Values.map | join ","`."""
        self.spans = [RandomSpan(0, len(self.text))]
        self.parts = [before if _has_same_words(self.text, before) else self.text]

    def _find_parts_between_fixed_text(self, other: str, before: str) -> None:
        located = previous_generated_parts(self.text, self.spans, before)
        spans = [span for span, _ in located]
        self.parts = [part for _, part in located]
        has_grown = spans != self.spans  # a whole word is kept, with its fixed text
        if has_grown and not PLACEHOLDER.search(before):
            self.problem = FROZEN
        self.spans = spans
        other_words = set(_LONG_WORD.findall(other))
        for number, generated in enumerate(self.generated_words):
            if self.spans[number].is_word:
                continue
            # Between two parts with punctuation, the span may cover fixed words. The previous
            # part would drop those that upstream has added.
            fixed_words = other_words.intersection(_LONG_WORD.findall(generated))
            if any(word not in self.parts[number] for word in fixed_words):
                self.parts[number] = ""

    def apply_kept_values(self, values: Mapping[str, str]) -> None:
        """Compute `result` from the kept values."""
        parts = []
        has_unknown_part = False
        for word, previous_part in zip(self.generated_words, self.parts, strict=True):
            part = values.get(word) or previous_part or substitute_values(word, values)
            parts.append(part)
            if part == word:
                has_unknown_part = True
        self.result = replace_spans(self.text, self.spans, parts)
        was_decoded = self.text != self.scalar.text
        if was_decoded:
            self.result = _encode_base64(self.result)
        if has_unknown_part and PLACEHOLDER.fullmatch(self.old):  # changed or removed locally
            self.result = self.old


def _has_same_words(text: str, other: str) -> bool:
    return sorted(WORD.findall(text)) == sorted(WORD.findall(other))


def write_kept_values(first: Files, generated: Sequence[GeneratedValue]) -> Files:
    """Return the first render with the `result` of each value."""
    files = dict(first)
    spellings = {value.old: value.source for value in generated if value.old}
    for file, in_file in groupby(generated, lambda value: value.file):
        texts = [part.text for part in split_into_documents(first[file])]
        for number, in_document in groupby(in_file, lambda value: value.part):
            kept = [value for value in in_document if value.result != value.scalar.text]
            if not kept:
                continue
            edits = {}
            for value in kept:
                edits[value.scalar] = _format_like_render(value, value.result, spellings)
            texts[number] = replace_scalars(kept[0].document, edits)
        files[file] = with_document_texts(first[file], texts)
    return files


def _encode_base64(text: str) -> str:
    """Encode as base64, except a placeholder, which `store_new_merge_base` must see."""
    masked = PLACEHOLDER.search(text)
    return masked[0] if masked else base64.b64encode(text.encode()).decode()


def substitute_values(text: str, values: Mapping[str, str]) -> str:
    """Replace generated words by the kept ones, also inside base64."""
    if text in values:
        return values[text]
    if plain := decode_base64_text(text):
        kept = substitute_values(plain, values)
        if kept != plain:
            return _encode_base64(kept)
    for new in sorted(values, key=len, reverse=True):
        if len(new) >= MIN_WORD:
            text = text.replace(new, values[new])
    return text


def _format_like_render(value: GeneratedValue, text: str, spellings: Mapping[str, str]) -> str:
    """Write a kept value in the style of the render, so that repeating it changes nothing."""
    source = value.document.text[value.scalar.start : value.scalar.end].rstrip()
    if PLACEHOLDER.fullmatch(text):
        return text
    block = re.match(r"(\|[+-]?\n)( +)\S", source)
    # The block's header states how the text ends, and cannot express leading whitespace.
    ends_alike = _count_final_newlines(text) == _count_final_newlines(value.scalar.text)
    if block and ends_alike and text == text.lstrip():
        header, indent = block.groups()
        return header + textwrap.indent(text.rstrip("\n"), indent, lambda line: line != "\n")
    needs_no_escapes = re.fullmatch(r"[A-Za-z][\w+/=.:@-]{5,}[\w+/=]", text)
    if value.scalar.style in ("", "'") and needs_no_escapes:
        return f"{value.scalar.style}{text}{value.scalar.style}"
    quoted = json.dumps(text, ensure_ascii=False)
    return quoted if value.scalar.style == '"' else spellings.get(text, quoted)


def _count_final_newlines(text: str) -> int:
    return len(text) - len(text.rstrip("\n"))
