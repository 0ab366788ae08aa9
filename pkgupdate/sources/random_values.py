"""Keep generated passwords and certificates stable across renders.

The parts of a value that differ between two renders are generated. They get their previous
content, and the rest of the value follows upstream. Replacement is also by value, so a new webhook
receives the existing CA too.
"""

from __future__ import annotations

import base64
import json
import re
import textwrap
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.printable import printable
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.previous_values import PreviousResources, list_resources, matching_scalars
from pkgupdate.sources.random_spans import (
    SALTED_HASH,
    WORD,
    RandomSpan,
    find_generated_spans,
    has_fixed_text,
    previous_generated_parts,
    replace_spans,
)
from pkgupdate.sources.salted_hashes import hash_of_current_password
from pkgupdate.sources.scalars import (
    Steps,
    decode_base64_text,
    replace_scalars,
    scalar_source,
    split_into_documents,
    walk_scalars,
    with_document_texts,
)
from pkgupdate.sources.source import Files

MIN_WORD: Final = 6
"""Heuristic: shorter generated parts are not replaced inside other generated parts."""
MIN_PART: Final = 4
"""Heuristic: shorter generated parts may be equal by chance, and are kept only in their place."""
_CHECKSUM = re.compile(r"[0-9a-f]{40}|[0-9a-f]{64}")
_DATA: Final = ("data", "stringData")
_REPLACED: Final = "a generated value was replaced, because its previous place is unclear"
_UNVERIFIED: Final = "this salted hash was kept unverified; if its password changed, it is outdated"
_FROZEN: Final = "upstream's changes to this text are not applied: its generated part was not found"


class Stabilized(NamedTuple):
    """The files, and the locations of generated values that were kept or are new."""

    files: Files
    kept: list[str]
    new: list[str]
    warnings: list[MergeWarning]


@dataclass(eq=False)
class _GeneratedValue:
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
    problem: str = ""

    @property
    def generated_words(self) -> list[str]:
        return [self.text[span.start : span.end] for span in self.spans]

    @property
    def is_checksum(self) -> bool:
        return self.steps[-2:-1] == ("annotations",) and bool(_CHECKSUM.fullmatch(self.text))

    def find_previous_parts(self, previous: str) -> None:
        """Split the scalar into fixed and generated parts, and look those up in `previous`."""
        texts = [self.scalar.text, self.other, previous]
        if all(decoded := [decode_base64_text(text) for text in texts[:2]]):
            texts = [*decoded, decode_base64_text(previous)]
        self.text, other, before = texts
        self.spans = list(find_generated_spans(self.text, other))
        if sorted(WORD.findall(self.text)) == sorted(WORD.findall(other)):  # only the order varies
            is_same = sorted(WORD.findall(self.text)) == sorted(WORD.findall(before))
            self.spans, self.parts = (
                [RandomSpan(0, len(self.text))],
                [before if is_same else self.text],
            )
        elif has_fixed_text(self.text, self.spans):
            spans, self.parts = map(
                list, zip(*previous_generated_parts(self.text, self.spans, before), strict=True)
            )
            if spans != self.spans and not PLACEHOLDER.search(before):
                self.problem = _FROZEN
            self.spans = spans
            for number, word in enumerate(self.generated_words):
                # Between two parts with punctuation, the span may cover fixed words.
                fixed = set(re.findall(r"\w{4,}", word)) & set(re.findall(r"\w{4,}", other))
                if not self.spans[number].is_word and any(
                    w not in self.parts[number] for w in fixed
                ):
                    self.parts[number] = ""
        else:
            self.text = self.text if before or not previous else self.scalar.text
            self.spans, self.parts = [RandomSpan(0, len(self.text))], [before or previous]

    def apply_kept_values(self, values: Mapping[str, str]) -> None:
        """Compute `result` from the kept values."""
        parts = [
            values.get(word) or part or _substitute_values(word, values)
            for word, part in zip(self.generated_words, self.parts, strict=True)
        ]
        self.result = replace_spans(self.text, self.spans, parts)
        if self.text != self.scalar.text:
            self.result = _encode_base64(self.result)
        is_unknown = any(a == b for a, b in zip(parts, self.generated_words, strict=True))
        if is_unknown and PLACEHOLDER.fullmatch(self.old):  # changed or removed locally
            self.result = self.old


def keep_generated_values(
    first: Files, second: Files, base: Files, local: Files, passwords: Iterable[str] = ()
) -> Stabilized:
    """Replace the generated values of `first` by those of the base.

    local: supplies the generated parts of an edited secret, of which the base has only a digest.
    passwords: inputs of the render, which a salted hash may be made from.
    """
    found = list(_find_generated_values(first, second))
    previous = PreviousResources(base, first)
    edited = _previous_values(found, PreviousResources(local, first))
    values: dict[str, str] = {}
    for each, (text, source) in _previous_values(found, previous).items():
        each.old, each.source = text, source
    for each in found:
        is_masked = PLACEHOLDER.fullmatch(each.old)
        each.find_previous_parts("" if is_masked else each.old)
        if is_masked and each in edited and has_fixed_text(each.text, each.spans):
            each.find_previous_parts(edited[each][0])
            each.problem = each.problem if all(each.parts) else _FROZEN
        pairs = zip(each.generated_words, each.parts, strict=True)
        values = {a: b for a, b in pairs if b and len(a) >= MIN_PART} | values
    _renew_hashes(found, values, [*passwords, *_secret_texts(first)])
    for each in found:
        each.apply_kept_values(values)
    if base is not local:  # an adopted copy has edits, so differences prove no change
        _renew_checksums(found, previous, _write_kept_values(first, found))
    files = _write_kept_values(first, found)
    _flag_regenerated_values(found, base, files)
    names: dict[bool, list[str]] = defaultdict(list)
    for each in found:
        name = " ".join((each.identity.kind, each.identity.name, *each.steps[-1:]))
        names[each.result == each.scalar.text].append(printable(name))
    warnings = [
        MergeWarning("generated-value", each.file, str(each.identity), each.steps, each.problem)
        for each in found
        if each.problem
    ]
    return Stabilized(files, names[False], names[True], warnings)


def _find_generated_values(first: Files, second: Files) -> Iterator[_GeneratedValue]:
    for file in sorted(first.keys() & second.keys()):
        if first[file] == second[file]:
            continue
        for number, (one, other) in enumerate(
            zip(split_into_documents(first[file]), split_into_documents(second[file]), strict=False)
        ):
            if one.text == other.text:
                continue
            with suppress(DocumentError):
                ours, theirs = (list(walk_scalars(part.document.root)) for part in (one, other))
                if sorted(s.text for _, s in ours) == sorted(s.text for _, s in theirs):
                    continue  # only the order varies
                twins = dict(theirs)
                place = file, number, document_identity(one) or Identity("", ""), one.document
                for steps, scalar in dict(ours).items():
                    if steps in twins and twins[steps].text != scalar.text:
                        yield _GeneratedValue(*place, steps, scalar, twins[steps].text)


def _previous_values(
    found: Sequence[_GeneratedValue], previous: PreviousResources
) -> dict[_GeneratedValue, tuple[str, str]]:
    """Return the text and spelling that each value has in another version."""
    result = {}
    for _, group in groupby(found, lambda each: (each.file, each.part)):
        wanted = {each.scalar: each for each in group}
        some = next(iter(wanted.values()))
        if document := previous.find_counterpart(some.file, some.identity):
            for new, old in matching_scalars(some.document.root, document.root, list(wanted)):
                result[wanted[new]] = old.text, scalar_source(document, old)
    return result


def _secret_texts(files: Files) -> Iterator[str]:
    for _, identity, part in list_resources(files):
        if identity.kind == "Secret":
            with suppress(DocumentError):
                texts = _decoded_entries(part.document).values()
                yield from (text for text in texts if "\n" not in text.strip())


def _decoded_entries(document: Document) -> dict[str, str]:
    """Return the decoded entries of a Secret or ConfigMap."""
    return {
        steps[-1]: decode_base64_text(scalar.text) or scalar.text
        for steps, scalar in walk_scalars(document.root)
        if steps and steps[0] in _DATA
    }


def _renew_hashes(
    found: Sequence[_GeneratedValue], values: dict[str, str], passwords: Sequence[str]
) -> None:
    """Correct the hashes in `values` whose password changed, and flag the unverified ones."""
    generated = [word for each in found for word in each.generated_words if len(word) >= MIN_WORD]
    for word in dict.fromkeys(generated):
        if word in values and re.fullmatch(SALTED_HASH, word):
            candidates = [*passwords, *generated]
            if now := hash_of_current_password(
                word, values[word], candidates, lambda p: _substitute_values(p, values)
            ):
                values[word] = now
            else:
                for each in found:
                    each.problem = each.problem or _UNVERIFIED * (word in each.generated_words)


def _renew_checksums(
    found: Sequence[_GeneratedValue], previous: PreviousResources, files: Files
) -> None:
    """Renew checksums if the data that they may cover has changed."""
    has_generated = {(each.file, each.identity.kind) for each in found}
    for file, identity, part in list_resources(files):
        if identity.kind not in ("Secret", "ConfigMap") or not (
            old := previous.find_counterpart(file, identity)
        ):
            continue
        with suppress(DocumentError):
            before, after = _decoded_entries(old), _decoded_entries(part.document)
            changed = {
                key
                for key in before.keys() | after.keys()
                if before.get(key) != after.get(key) and not PLACEHOLDER.search(before.get(key, ""))
            }
            for each in found if changed and (file, identity.kind) in has_generated else ():
                each.result = each.scalar.text if each.is_checksum else each.result


def _flag_regenerated_values(found: Sequence[_GeneratedValue], base: Files, files: Files) -> None:
    """Flag new generated words if a word of the same shape vanished from that kind of resource."""

    def value_format_key(word: str) -> object:
        return word[:30] if word.startswith("-----") else (len(word), word == word.lower())

    def generated_words_of_kind(side: Files, kind: str) -> set[str]:
        words = set()
        for _, identity, part in list_resources(side):
            with suppress(DocumentError):
                for steps, scalar in (
                    walk_scalars(part.document.root) if identity.kind == kind else ()
                ):
                    if steps[:1] != ("metadata",):
                        text = decode_base64_text(scalar.text) or scalar.text
                        words |= {*WORD.findall(text), *re.split(r"[\s\"']+", text), text}
        return words

    gone: dict[str, set[object]] = {}
    for each in found:
        result, kind = decode_base64_text(each.result) or each.result, each.identity.kind
        pairs = zip(each.generated_words, each.parts, strict=True)
        new = [w for w, part in pairs if not part and w in result and len(w) >= MIN_WORD]
        if new and not each.is_checksum:
            if kind not in gone:
                gone[kind] = set(
                    map(
                        value_format_key,
                        generated_words_of_kind(base, kind) - generated_words_of_kind(files, kind),
                    )
                )
            each.problem = (
                each.problem if gone[kind].isdisjoint(map(value_format_key, new)) else _REPLACED
            )


def _write_kept_values(first: Files, found: Sequence[_GeneratedValue]) -> Files:
    files, spellings = dict(first), {each.old: each.source for each in found if each.old}
    for file, in_file in groupby(found, lambda each: each.file):
        texts = [part.text for part in split_into_documents(first[file])]
        for part, in_part in groupby(in_file, lambda each: each.part):
            edited = [each for each in in_part if each.result != each.scalar.text]
            if edits := {
                each.scalar: _format_like_render(each, each.result, spellings) for each in edited
            }:
                texts[part] = replace_scalars(edited[0].document, edits)
        files[file] = with_document_texts(first[file], texts)
    return files


def _encode_base64(text: str) -> str:
    """Encode as base64, except a placeholder, which `store_new_merge_base` must see."""
    masked = PLACEHOLDER.search(text)
    return masked[0] if masked else base64.b64encode(text.encode()).decode()


def _substitute_values(text: str, values: Mapping[str, str]) -> str:
    if text in values:
        return values[text]
    if (plain := decode_base64_text(text)) and (kept := _substitute_values(plain, values)) != plain:
        return _encode_base64(kept)
    for new in sorted(values, key=len, reverse=True):
        if len(new) >= MIN_WORD:
            text = text.replace(new, values[new])
    return text


def _format_like_render(value: _GeneratedValue, text: str, spellings: Mapping[str, str]) -> str:
    """Write a kept value in the style of the render, so that repeating it changes nothing."""
    source = value.document.text[value.scalar.start : value.scalar.end].rstrip()
    if PLACEHOLDER.fullmatch(text):
        return text
    endings = [len(each) - len(each.rstrip("\n")) for each in (text, value.scalar.text)]
    if (
        (block := re.match(r"(\|[+-]?\n)( +)\S", source))
        and endings[0] == endings[1]
        and text == text.lstrip()
    ):
        return block[1] + textwrap.indent(text.rstrip("\n"), block[2], lambda line: line != "\n")
    if value.scalar.style in ("", "'") and re.fullmatch(r"[A-Za-z][\w+/=.:@-]{5,}[\w+/=]", text):
        return f"{value.scalar.style}{text}{value.scalar.style}"
    quoted = json.dumps(text, ensure_ascii=False)
    return quoted if value.scalar.style == '"' else spellings.get(text, quoted)
