"""Find the fragments of a chart's or generator's output that are private.

    the fragment                                              is
    differs between two runs                                  a generated secret
    differs if the secret values have stand-ins               a secret, in whatever encoding
    has a private value that fills an entry of a Secret       a secret
    differs if all private values have stand-ins              private

Checksums, restart annotations, generated names, times and certificates are public. With only one
run of a generator, what was generated is unknown, so each credential that looks random counts.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence, Set
from itertools import groupby
from typing import Final

from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.secrets.numbers import is_private_number
from pkgupdate.sources.fragments import (
    Fragment,
    find_credential_fragments,
    find_fragments,
    lines_without,
)
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.private_text import (
    PrivateText,
    is_address,
    is_checksum,
    is_restart_annotation,
    is_time_or_number,
    random_words,
    stand_in,
)
from pkgupdate.sources.scalars import PRIVATE_KEY, decode_base64_text
from pkgupdate.sources.secret_copies import plain_and_base64_forms
from pkgupdate.sources.source import Files, StandInRenders

_IDENTIFYING: Final = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))
_MIN_SHARED: Final = 6
"""Two texts may share a shorter word by chance."""
_MIN_FIXED: Final = 4
"""So may two renders of a random text, such as a key in base64."""


def generated_secrets(files: Files, second: Files, replaced: Files) -> list[PrivateText]:
    """Return the generated passwords and keys, whether they are new or were kept.

    second: another run. replaced: the files with their earlier values, which `--rotate` discards.
    """
    other_run = KnownText.of_files(second.values())
    by_file = _generated_by_file(files, other_run)
    if replaced is files:
        return [text for texts in by_file.values() for text in texts]
    # A new password may go where Git has the one that it replaces.
    earlier = _generated_by_file(replaced, other_run)
    rotated = []
    for path, texts in by_file.items():
        origins = tuple(origin for text in earlier[path] for origin in text.origins)
        is_known = len(earlier[path]) == len(texts)
        rotated += [text._replace(origins=origins if is_known else ()) for text in texts]
    return rotated


def _generated_by_file(files: Files, other_run: KnownText) -> dict[str, list[PrivateText]]:
    differing = {path: _differing(path, files, other_run) for path in files}
    fragments = [fragment for in_file in differing.values() for fragment in in_file]
    names = KnownText(fragment.text for fragment in fragments if _is_name(fragment))
    credentials = [_decoded(fragment.text) for fragment in fragments if fragment.is_credential]
    passwords = [word for text in credentials for word in _unknown_words(text, other_run)]

    def is_secret(fragment: Fragment, words: Sequence[str]) -> bool:
        if names.words >= set(words):  # also if there are none, and only the order varies
            return False
        if fragment.is_credential:
            return True
        if _is_certificate(fragment):
            return False
        if any(_repeats(word, passwords) for word in words):
            return True
        is_numeric = all(map(is_time_or_number, words))
        return not (is_numeric or is_restart_annotation(fragment.steps, fragment.text))

    by_file: dict[str, list[PrivateText]] = {path: [] for path in files}
    for path, in_file in differing.items():
        for fragment in in_file:
            plain = _decoded(fragment.text)
            words = _unknown_words(plain, other_run)
            if is_secret(fragment, words):
                spelled = frozenset(_unknown_words(fragment.text, other_run))
                text = PrivateText(fragment.text, (), origins=_generated_parts(plain, other_run))
                by_file[path].append(text._replace(generated_words=spelled))
    return by_file


def _generated_parts(text: str, other_run: KnownText) -> tuple[str, ...]:
    """Return each generated word. Short ones stay together, as punctuation splits a password."""
    parts = []
    for is_fixed, group in groupby(WORD.finditer(text), lambda word: word[0] in other_run.words):
        if is_fixed:
            continue
        words = list(group)
        if all(len(word[0]) >= _MIN_SHARED for word in words):
            parts += [word[0] for word in words]
        else:
            parts.append(text[words[0].start() : words[-1].end()])
    return tuple(parts)


def likely_generated_secrets(files: Files) -> list[PrivateText]:
    """Return the credentials that look random, in a generator's only output."""
    texts = []
    for path, state in files.items():
        for fragment in find_credential_fragments(path, state):
            is_key = PRIVATE_KEY in _decoded(fragment.value)
            words = random_words(_decoded(fragment.text))
            if is_key or words:
                spelled = frozenset(random_words(fragment.text))
                texts.append(PrivateText(fragment.text, (), generated_words=spelled))
    return texts


def rendered_from_private_values(
    files: Files, second: Files, trials: StandInRenders
) -> list[PrivateText]:
    """Return the fragments that depend on private values. second: another ordinary render."""
    other_run = KnownText.of_files(second.values())

    def dependent(
        trial: Files | None, values: Mapping[str, str]
    ) -> Iterator[tuple[Fragment, PrivateText]]:
        public = KnownText.of_files(trial.values()) if trial else KnownText(trials.chart_texts)
        for fragment, text in _dependent(files, other_run, public, values):
            yield fragment, text._replace(is_certain=bool(trial))

    texts = []
    if trials.secrets:
        texts += [text for _, text in dependent(trials.without_secrets, trials.secrets)]
    if trials.others:
        of_any = list(dependent(trials.without_any, {**trials.others, **trials.secrets}))
        entries = _secret_entries([fragment for fragment, _ in of_any], trials.others)
        for fragment, text in of_any:
            plain = _decoded(fragment.text)
            # A fragment that spells out none of its values has one in another encoding.
            spelled = [origin for origin in text.origins if origin in plain] or text.origins
            texts.append(text._replace(is_secret=not entries.isdisjoint(spelled)))
    return texts


def identifying_values(files: Files, texts: Set[str]) -> set[str]:
    """Return those of the texts that are a resource's type, name or namespace."""
    identifying = set()
    for path, state in files.items():
        for fragment in find_fragments(path, state, lines_without(texts, state)):
            if fragment.steps in _IDENTIFYING:
                identifying.add(fragment.text)
    return identifying & texts


def _secret_entries(fragments: Sequence[Fragment], values: Container[str]) -> set[str]:
    """Return the values that fill an entry of a Secret, as a licence does, and name no place."""
    names = "\n".join(fragment.text for fragment in fragments if _is_name(fragment))
    entries = {_decoded(fragment.text) for fragment in fragments if fragment.is_credential}
    distinctive = (entry for entry in entries if entry in values and plain_and_base64_forms(entry))
    unnamed = (entry for entry in distinctive if entry not in names)
    return {entry for entry in unnamed if not is_address(entry) and not is_private_number(entry)}


def _dependent(
    files: Files, other_run: KnownText, public: KnownText, values: Mapping[str, str]
) -> Iterator[tuple[Fragment, PrivateText]]:
    """Yield what a render without these values lacks. values: the file that each comes from."""
    for path in files:
        for fragment in _differing(path, files, public):
            plain = _decoded(fragment.text)
            if fragment.text not in other_run:  # it has a generated part, which always differs
                fixed = (word for word in _unknown_words(plain, public) if word in other_run.words)
                if not any(len(word) >= _MIN_FIXED or word in values for word in fixed):
                    continue
            if is_checksum(fragment.steps, fragment.text) and not _repeats(fragment.text, values):
                continue
            origins = _origins(plain, values, public)
            sources = tuple(dict.fromkeys(values[origin] for origin in origins))
            yield fragment, PrivateText(fragment.text, sources, origins=origins)


def _origins(text: str, values: Iterable[str], public: KnownText) -> tuple[str, ...]:
    """Return the values in a text; all of them, unless those that it spells out explain it."""
    spelled = sorted((value for value in values if value in text), key=len, reverse=True)
    for value in spelled:
        text = text.replace(value, stand_in(value))
    return tuple(spelled if spelled and text in public else values)


def _differing(path: str, files: Files, known: KnownText) -> list[Fragment]:
    fragments = find_fragments(path, files[path], known.lines)
    return [f for f in fragments if f.text not in known and not PLACEHOLDER.fullmatch(f.text)]


def _unknown_words(text: str, known: KnownText) -> list[str]:
    return [word for word in WORD.findall(text) if word not in known.words]


def _decoded(text: str) -> str:
    return decode_base64_text(text).strip() or text


def _is_name(fragment: Fragment) -> bool:
    is_earlier_name = fragment.is_comment and fragment.text.startswith(MERGE_MARK)
    return is_earlier_name or fragment.steps == ("metadata", "name")


def _repeats(text: str, secrets: Iterable[str]) -> bool:
    """A hexadecimal token in an annotation looks like a checksum, but is the secret itself."""
    lower = text.lower()
    long_secrets = (secret.lower() for secret in secrets if len(secret) >= _MIN_SHARED)
    return len(text) >= _MIN_SHARED and any(lower in s or s in lower for s in long_secrets)


def _is_certificate(fragment: Fragment) -> bool:
    plain = _decoded(fragment.value)
    return plain.startswith("-----BEGIN CERTIFICATE") and PRIVATE_KEY not in plain
