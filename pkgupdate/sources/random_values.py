"""Keep generated passwords and certificates stable across renders.

The parts of a value that differ between two renders are generated. They get their previous
content, and the rest of the value follows upstream. Replacement is also by value, so a new webhook
receives the existing CA too.

    >>> from pkgupdate.package.tree import FileKind, FileState
    >>> def secret(url):
    ...     text = f"apiVersion: v1\\nkind: Secret\\nmetadata: {{name: db}}\\nstringData:\\n  {url}"
    ...     return {"db.yaml": FileState.whole(FileKind.FILE, text.encode())}
    >>> def keep(previous, first, second):
    ...     base = secret(previous)
    ...     result = keep_generated_values(secret(first), secret(second), base, base)
    ...     print(result.files["db.yaml"].content.decode().split("  ")[-1], result.kept, result.new)

The password stays, and the port follows upstream:

    >>> keep("url: app:old555@db:80", "url: app:x7k2pa@db:81", "url: app:9qw4zb@db:81")
    url: app:old555@db:81 ['Secret db url'] []

A value that the previous version lacks is taken from the first render:

    >>> keep("user: app", "token: x7k2pa", "token: 9qw4zb")
    token: x7k2pa [] ['Secret db token']
"""

from __future__ import annotations

import base64
import json
import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import groupby
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.secrets.encryption import is_ciphertext, is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.certificates import deciding_certificate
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
_LONG_WORD = re.compile(r"\w{4,}")
_DATA: Final = ("data", "stringData")
_REPLACED: Final = "a generated value was replaced, because its previous place is unclear"
_UNVERIFIED: Final = "this salted hash was kept unverified; if its password changed, it is outdated"
_FROZEN: Final = "upstream's changes to this text are not applied: its generated part was not found"
_UNCOMPARED: Final = (
    "you encrypted this text, so upstream's changes around its generated part are unknown"
)
_HINTS: Final = {
    _UNCOMPARED: "Compare the chart's template with your value, and edit it with sops."
}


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
    problem: str | None = None

    @property
    def generated_words(self) -> list[str]:
        return [self.text[span.start : span.end] for span in self.spans]

    @property
    def is_checksum(self) -> bool:
        return self.steps[-2:-1] == ("annotations",) and bool(_CHECKSUM.fullmatch(self.text))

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
            self.problem = _FROZEN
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
            part = values.get(word) or previous_part or _substitute_values(word, values)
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


def keep_generated_values(
    first: Files, second: Files, base: Files, local: Files, passwords: Iterable[str] = ()
) -> Stabilized:
    """Replace the generated values of `first` by those of the base.

    local: supplies the generated parts of an edited secret, of which the base has only a digest.
    passwords: inputs of the render, which a salted hash may be made from.
    """
    generated = list(_find_generated_values(first, second))
    previous = PreviousResources(base, first)
    local_values = _previous_values(generated, PreviousResources(local, first))
    kept_words = _find_kept_words(generated, previous, local_values, local)
    _renew_hashes(generated, kept_words, [*passwords, *_secret_texts(first)])
    for value in generated:
        value.apply_kept_values(kept_words)
    if base is not local:  # an adopted copy has edits, so differences prove no change
        _renew_checksums(generated, previous, _write_kept_values(first, generated))
    files = _write_kept_values(first, generated)
    _flag_regenerated_values(generated, base, files)

    stabilized = Stabilized(files, kept=[], new=[], warnings=[])
    for value in generated:
        if value.problem:
            place = value.file, str(value.identity), value.steps
            hint = _HINTS.get(value.problem, "")
            stabilized.warnings.append(MergeWarning("generated-value", *place, value.problem, hint))
        if value.is_checksum:  # it is no secret, and follows the data that it covers
            continue
        name = printable(" ".join((value.identity.kind, value.identity.name, *value.steps[-1:])))
        if value.result == value.scalar.text:
            stabilized.new.append(name)
        else:
            stabilized.kept.append(name)
    stabilized.warnings.extend(_stale_certificates(local_values))
    return stabilized


def _stale_certificates(
    local_values: Mapping[_GeneratedValue, tuple[str, str]],
) -> Iterator[MergeWarning]:
    """Compare the certificates that stay with those that `helm upgrade` would have issued."""
    seen = set()  # an authority appears in the Secret and in each webhook
    for value, (local_text, _) in local_values.items():
        rendered = deciding_certificate(value.scalar.text)
        if not rendered:
            continue
        kept = deciding_certificate(local_text)
        if not kept or kept in seen:
            continue
        seen.add(kept)
        problems = [kept.expiry_problem()]
        # A host name with a generated part differs between the two renders.
        other = deciding_certificate(value.other) or rendered
        if missing := sorted((rendered.hosts & other.hosts) - kept.hosts):
            problems.append(f"lacks the host names {', '.join(missing)}")
        if any(problems):
            message = f"the kept certificate {' and '.join(filter(None, problems))}"
            place = value.file, str(value.identity), value.steps
            yield MergeWarning("stale-certificate", *place, message)


def _find_kept_words(
    generated: Sequence[_GeneratedValue],
    base: PreviousResources,
    local_values: Mapping[_GeneratedValue, tuple[str, str]],
    local: Files,
) -> dict[str, str]:
    """Look up the previous parts of each value, and map each generated word to the one to keep."""
    for value, (text, source) in _previous_values(generated, base).items():
        value.old, value.source = text, source
    kept_words: dict[str, str] = {}
    for value in generated:
        # The base has only a digest of a secret that the team edited; the local file has its text.
        is_masked = PLACEHOLDER.fullmatch(value.old)
        value.find_previous_parts("" if is_masked else value.old)
        if is_masked and _is_encrypted_locally(value, local, local_values):
            # Beside its hash, an htpasswd entry has only the user, which the chart's values set.
            is_hash = re.search(SALTED_HASH, value.text) and len(value.text.split()) == 1
            has_unknown_text = has_fixed_text(value.text, value.spans) and not is_hash
            value.problem = _UNCOMPARED if has_unknown_text else None
        elif is_masked and value in local_values and has_fixed_text(value.text, value.spans):
            local_text, _ = local_values[value]
            value.find_previous_parts(local_text)
            if not all(value.parts):
                value.problem = _FROZEN
        own_words = {}
        for word, part in zip(value.generated_words, value.parts, strict=True):
            if part and len(word) >= MIN_PART:
                own_words[word] = part
        kept_words = own_words | kept_words  # the first value that has a word decides
    return kept_words


def _is_encrypted_locally(
    value: _GeneratedValue, local: Files, local_values: Mapping[_GeneratedValue, tuple[str, str]]
) -> bool:
    if value in local_values:
        local_text, _ = local_values[value]
        return is_ciphertext(local_text)
    parts = split_into_documents(local[value.file]) if value.file in local else []
    return any(is_encrypted(part.text) for part in parts)  # SOPS may hide the resource's name


def _find_generated_values(first: Files, second: Files) -> Iterator[_GeneratedValue]:
    for file in sorted(first.keys() & second.keys()):
        if first[file] == second[file]:
            continue
        parts, other_parts = split_into_documents(first[file]), split_into_documents(second[file])
        for number, (part, other_part) in enumerate(zip(parts, other_parts, strict=False)):
            if part.text == other_part.text:
                continue
            with suppress(DocumentError):
                identity = document_identity(part) or Identity("", "")
                for steps, scalar, other in _differing_scalars(part.document, other_part.document):
                    yield _GeneratedValue(
                        file, number, identity, part.document, steps, scalar, other
                    )


def _differing_scalars(
    document: Document, other: Document
) -> Iterator[tuple[Steps, nodes.Scalar, str]]:
    """Yield each scalar that the other render has with a different text, and that text."""
    scalars = list(walk_scalars(document.root))
    other_scalars = list(walk_scalars(other.root))
    texts = sorted(scalar.text for _, scalar in scalars)
    other_texts = sorted(scalar.text for _, scalar in other_scalars)
    if texts == other_texts:
        return  # only the order varies
    twins = dict(other_scalars)
    for steps, scalar in dict(scalars).items():
        if steps in twins and twins[steps].text != scalar.text:
            yield steps, scalar, twins[steps].text


def _previous_values(
    generated: Sequence[_GeneratedValue], previous: PreviousResources
) -> dict[_GeneratedValue, tuple[str, str]]:
    """Return the text and spelling that each value has in another version."""
    previous_values = {}
    for _, in_document in groupby(generated, lambda value: (value.file, value.part)):
        by_scalar = {value.scalar: value for value in in_document}
        first = next(iter(by_scalar.values()))
        counterpart = previous.find_counterpart(first.file, first.identity)
        if not counterpart:
            continue
        for new, old in matching_scalars(first.document.root, counterpart.root, list(by_scalar)):
            previous_values[by_scalar[new]] = old.text, scalar_source(counterpart, old)
    return previous_values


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
    generated: Sequence[_GeneratedValue], kept_words: dict[str, str], passwords: Sequence[str]
) -> None:
    """Correct the hashes in `kept_words` whose password changed, and flag the unverified ones."""
    words = []
    for value in generated:
        words += [word for word in value.generated_words if len(word) >= MIN_WORD]
    candidates = [*passwords, *words]
    kept_password = partial(_substitute_values, values=kept_words)
    for word in dict.fromkeys(words):
        if word not in kept_words or not re.fullmatch(SALTED_HASH, word):
            continue
        current_hash = hash_of_current_password(word, kept_words[word], candidates, kept_password)
        if current_hash:
            kept_words[word] = current_hash
            continue
        for value in generated:
            if word in value.generated_words and not value.problem:
                value.problem = _UNVERIFIED


def _renew_checksums(
    generated: Sequence[_GeneratedValue], previous: PreviousResources, files: Files
) -> None:
    """Renew checksums if the data that they may cover has changed.

    A checksum annotation restarts pods. One that differs between renders covers a generated
    value, and may also cover any ConfigMap or Secret that its workload mentions.
    """
    checksums = [value for value in generated if value.is_checksum]
    has_generated = {(value.file, value.identity.kind) for value in generated}
    for file, identity, part in list_resources(files):
        if not checksums or identity.kind not in ("Secret", "ConfigMap"):
            continue
        old = previous.find_counterpart(file, identity)
        if not old or not _has_changed_data(old, part):
            continue
        for value in checksums:
            if (file, identity.kind) in has_generated or _mentions(value.document, identity.name):
                value.result = value.scalar.text


def _mentions(workload: Document, name: str) -> bool:
    """Return whether a pod refers to a name, as in a volume or `--configmap=shop/web`."""
    word = re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])")
    for steps, scalar in walk_scalars(workload.root):
        is_label = "metadata" in steps or "selector" in steps
        if not is_label and word.search(scalar.text):
            return True
    return False


def _has_changed_data(old: Document, new: Part) -> bool:
    try:
        before, after = _decoded_entries(old), _decoded_entries(new.document)
    except DocumentError:
        return False
    for key in before.keys() | after.keys():
        is_masked = PLACEHOLDER.search(before.get(key, ""))
        if before.get(key) != after.get(key) and not is_masked:
            return True
    return False


def _flag_regenerated_values(
    generated: Sequence[_GeneratedValue], base: Files, files: Files
) -> None:
    """Flag new generated words if a word of the same shape vanished from that kind of resource.

    Heuristic: a password whose key was renamed looks like this, and was replaced by mistake.
    """
    vanished_shapes: dict[str, set[object]] = {}
    for value in generated:
        result = decode_base64_text(value.result) or value.result
        new_shapes = set()
        for word, previous_part in zip(value.generated_words, value.parts, strict=True):
            if not previous_part and word in result and len(word) >= MIN_WORD:
                new_shapes.add(_word_shape(word))
        if not new_shapes or value.is_checksum:
            continue
        kind = value.identity.kind
        if kind not in vanished_shapes:
            vanished = _words_of_kind(base, kind) - _words_of_kind(files, kind)
            vanished_shapes[kind] = set(map(_word_shape, vanished))
        if new_shapes & vanished_shapes[kind]:
            value.problem = _REPLACED


def _word_shape(word: str) -> object:
    """Return what two results of one generator share: a PEM label, or the length and case."""
    if word.startswith("-----"):
        return word[:30]
    return len(word), word == word.lower()


def _words_of_kind(files: Files, kind: str) -> set[str]:
    words: set[str] = set()
    for _, identity, part in list_resources(files):
        if identity.kind != kind:
            continue
        with suppress(DocumentError):
            for steps, scalar in walk_scalars(part.document.root):
                if steps[:1] != ("metadata",):
                    text = decode_base64_text(scalar.text) or scalar.text
                    words.update(WORD.findall(text), re.split(r"[\s\"']+", text), [text])
    return words


def _write_kept_values(first: Files, generated: Sequence[_GeneratedValue]) -> Files:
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


def _substitute_values(text: str, values: Mapping[str, str]) -> str:
    if text in values:
        return values[text]
    if plain := decode_base64_text(text):
        kept = _substitute_values(plain, values)
        if kept != plain:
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
