"""Keep generated passwords and certificates stable across renders.

The parts of a value that differ between two renders are generated. They get their previous
content, and the rest of the value follows upstream. Replacement is also by value, so a new webhook
receives the existing CA too. `triggers.py` renews the values that are meant to change.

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

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import groupby
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.secrets.encryption import is_ciphertext, is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.certificates import deciding_certificate
from pkgupdate.sources.generated_value import (
    FROZEN,
    MIN_WORD,
    GeneratedValue,
    substitute_values,
    write_kept_values,
)
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.previous_values import (
    PreviousResources,
    list_resources,
    matching_scalars,
    moved_secret_entries,
    recode_secret_entry,
)
from pkgupdate.sources.random_spans import (
    SALTED_HASH,
    WORD,
    has_fixed_text,
)
from pkgupdate.sources.salted_hashes import hash_of_current_password
from pkgupdate.sources.scalars import (
    Steps,
    decode_base64_text,
    decoded_entries,
    scalar_source,
    split_into_documents,
    walk_scalars,
)
from pkgupdate.sources.source import Files
from pkgupdate.sources.triggers import Triggers

MIN_PART: Final = 4
"""Heuristic: shorter generated parts may be equal by chance, and are kept only in their place."""
_REPLACED: Final = "a generated value was replaced, because its previous place is unclear"
_UNVERIFIED: Final = "this salted hash was kept unverified; if its password changed, it is outdated"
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
    _find_previous_parts(generated, previous, local_values, local)
    triggers = Triggers(generated, previous)
    lasting = [value for value in generated if value not in triggers.values]
    kept_words = _kept_words(generated) | _kept_words(lasting)
    _renew_hashes(generated, kept_words, [*passwords, *_secret_texts(first)])
    for value in lasting:
        value.apply_kept_values(kept_words)
    triggers.keep(kept_words)
    if base is local:  # an adopted copy has edits, so differences prove no change
        files = write_kept_values(first, generated)
    else:
        files = triggers.renew(first, kept_words)
    _flag_regenerated_values(lasting, base, files)

    stabilized = Stabilized(files, kept=[], new=[], warnings=[])
    for value in generated:
        if value.problem:
            place = value.file, str(value.identity), value.steps
            hint = _HINTS.get(value.problem, "")
            stabilized.warnings.append(MergeWarning("generated-value", *place, value.problem, hint))
        if value in triggers.values:  # it is no secret, and needs no rotation
            continue
        name = printable(" ".join((value.identity.kind, value.identity.name, *value.steps[-1:])))
        if value.result == value.scalar.text:
            stabilized.new.append(name)
        else:
            stabilized.kept.append(name)
    stabilized.warnings.extend(_stale_certificates(local_values))
    return stabilized


def _stale_certificates(
    local_values: Mapping[GeneratedValue, tuple[str, str]],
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


def _find_previous_parts(
    generated: Sequence[GeneratedValue],
    base: PreviousResources,
    local_values: Mapping[GeneratedValue, tuple[str, str]],
    local: Files,
) -> None:
    for value, (text, source) in _previous_values(generated, base).items():
        value.old, value.source = text, source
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
                value.problem = FROZEN


def _kept_words(values: Sequence[GeneratedValue]) -> dict[str, str]:
    """Map each generated word to the one to keep. The first value that has a word decides."""
    kept_words: dict[str, str] = {}
    for value in reversed(values):
        kept_words |= value.previous_words
    return {word: part for word, part in kept_words.items() if len(word) >= MIN_PART}


def _is_encrypted_locally(
    value: GeneratedValue, local: Files, local_values: Mapping[GeneratedValue, tuple[str, str]]
) -> bool:
    if value in local_values:
        local_text, _ = local_values[value]
        return is_ciphertext(local_text)
    parts = split_into_documents(local[value.file]) if value.file in local else []
    return any(is_encrypted(part.text) for part in parts)  # SOPS may hide the resource's name


def _find_generated_values(first: Files, second: Files) -> Iterator[GeneratedValue]:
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
                    yield GeneratedValue(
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
    generated: Sequence[GeneratedValue], previous: PreviousResources
) -> dict[GeneratedValue, tuple[str, str]]:
    """Return the text and spelling that each value has in another version."""
    previous_values = {}
    for _, in_document in groupby(generated, lambda value: (value.file, value.part)):
        by_scalar = {value.scalar: value for value in in_document}
        first = next(iter(by_scalar.values()))
        counterpart = previous.find_counterpart(first.file, first.identity)
        if not counterpart:
            continue
        is_secret = first.identity.kind == "Secret"
        moved = moved_secret_entries(first.document, counterpart) if is_secret else {}
        for new, old in matching_scalars(first.document.root, counterpart.root, list(by_scalar)):
            if new not in moved and old not in moved.values():
                previous_values[by_scalar[new]] = old.text, scalar_source(counterpart, old)
        for new, old in moved.items():
            value = by_scalar.get(new)
            if value and (text := recode_secret_entry(old.text, value.steps[0])):
                previous_values[value] = text, json.dumps(text, ensure_ascii=False)
    return previous_values


def _secret_texts(files: Files) -> Iterator[str]:
    for _, identity, part in list_resources(files):
        if identity.kind == "Secret":
            with suppress(DocumentError):
                texts = decoded_entries(part.document).values()
                yield from (text for text in texts if "\n" not in text.strip())


def _renew_hashes(
    generated: Sequence[GeneratedValue], kept_words: dict[str, str], passwords: Sequence[str]
) -> None:
    """Correct the hashes in `kept_words` whose password changed, and flag the unverified ones."""
    words = []
    for value in generated:
        words += [word for word in value.generated_words if len(word) >= MIN_WORD]
    candidates = [*passwords, *words]
    kept_password = partial(substitute_values, values=kept_words)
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


def _flag_regenerated_values(
    generated: Sequence[GeneratedValue], base: Files, files: Files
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
        if not new_shapes:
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
