"""Find the fragments of a chart's or generator's output that are private.

    the fragment                                              is
    differs between two runs                                  a generated secret
    differs if the secret values have stand-ins               a secret, in whatever encoding
    differs if all private values have, and is in a Secret    a secret
    differs if all private values have, elsewhere             private, but no secret

Checksums, restart annotations, generated names, times and certificates are public. With only one
run of a generator, what was generated is unknown, so each credential that looks random counts.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.sources.fragments import Fragment, find_credential_fragments, find_fragments
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.private_text import PrivateText, random_words, stand_in
from pkgupdate.sources.scalars import PRIVATE_KEY, decode_base64_text
from pkgupdate.sources.source import Files, StandInRenders

_LABELS_OR_ANNOTATIONS: Final = ("labels", "annotations")
_MIN_SHARED: Final = 6
"""Two texts may share a shorter word by chance."""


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
    names = KnownText(f.text for f in fragments if f.steps == ("metadata", "name"))
    in_credentials = KnownText(f.text for f in fragments if f.is_credential)

    def is_secret(fragment: Fragment, words: Sequence[str]) -> bool:
        if names.words >= set(words):  # also if there are none, and only the order varies
            return False
        if fragment.is_credential:
            return True
        if _is_certificate(fragment):
            return False
        if any(len(word) >= _MIN_SHARED and word in in_credentials.words for word in words):
            return True
        is_time_or_number = all(word.isdigit() or _is_timestamp(word) for word in words)
        return not (is_time_or_number or _is_label_or_annotation(fragment))

    by_file: dict[str, list[PrivateText]] = {path: [] for path in files}
    for path, in_file in differing.items():
        for fragment in in_file:
            plain = _decoded(fragment.text)
            words = _unknown_words(plain, other_run)
            if is_secret(fragment, words):
                start, end = plain.index(words[0]), plain.rindex(words[-1]) + len(words[-1])
                spelled = frozenset(_unknown_words(fragment.text, other_run))
                by_file[path].append(
                    PrivateText(fragment.text, (), True, (plain[start:end],), spelled)
                )
    return by_file


def likely_generated_secrets(files: Files) -> list[PrivateText]:
    """Return the credentials that look random, in a generator's only output."""
    texts = []
    for path, state in files.items():
        for fragment in find_credential_fragments(path, state):
            is_key = PRIVATE_KEY in _decoded(fragment.value)
            if is_key or random_words(_decoded(fragment.text)):
                words = frozenset(WORD.findall(fragment.text))
                texts.append(PrivateText(fragment.text, (), words=words))
    return texts


def rendered_from_private_values(
    files: Files, second: Files, trials: StandInRenders
) -> list[PrivateText]:
    """Return the fragments that depend on private values. second: another ordinary render."""
    other_run = KnownText.of_files(second.values())
    texts: dict[str, PrivateText] = {}

    def dependent(
        trial: Files | None, values: Mapping[str, str]
    ) -> Iterator[tuple[Fragment, PrivateText]]:
        public = KnownText.of_files(trial.values()) if trial else KnownText(trials.chart_texts)
        for fragment, text in _dependent(files, other_run, public, values):
            yield fragment, text._replace(is_certain=bool(trial))

    if trials.others:
        private = {**trials.others, **trials.secrets}
        for fragment, text in dependent(trials.without_any, private):
            is_secret = fragment.is_credential or texts.get(text.text, text).is_secret
            texts[text.text] = text._replace(is_secret=is_secret)
    if trials.secrets:
        for _, text in dependent(trials.without_secrets, trials.secrets):
            # A Secret's entry is public only if its other private values are, too.
            earlier = texts.get(text.text)
            if not (earlier and earlier.is_secret and earlier.is_certain):
                texts[text.text] = text._replace(is_secret=True)
    return list(texts.values())


def _dependent(
    files: Files, other_run: KnownText, public: KnownText, values: Mapping[str, str]
) -> Iterator[tuple[Fragment, PrivateText]]:
    """Yield what a render without these values lacks. values: the file that each comes from."""
    for path in files:
        for fragment in _differing(path, files, public):
            plain = _decoded(fragment.text)
            is_generated = fragment.text not in other_run
            fixed_words = [
                word for word in _unknown_words(plain, public) if word in other_run.words
            ]
            if is_generated and not any(len(word) >= _MIN_SHARED for word in fixed_words):
                continue
            if _is_checksum(fragment, values):
                continue
            origins = _origins(plain, values, public)
            sources = tuple(dict.fromkeys(values[origin] for origin in origins))
            words = frozenset(_unknown_words(fragment.text, public))
            yield fragment, PrivateText(fragment.text, sources, False, origins, words)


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


def _is_label_or_annotation(fragment: Fragment) -> bool:
    return len(fragment.steps) > 1 and fragment.steps[-2] in _LABELS_OR_ANNOTATIONS


def _is_checksum(fragment: Fragment, values: Iterable[str]) -> bool:
    """A hexadecimal token in an annotation is no checksum of itself."""
    if not _is_label_or_annotation(fragment):
        return False
    text = fragment.text.lower()
    if any(
        text in value.lower() or value.lower() in text
        for value in values
        if len(value) >= _MIN_SHARED
    ):
        return False
    return any(
        re.search(row["name"], fragment.steps[-1]) and re.fullmatch(row["value"], text)
        for row in profiles.rows("privacy", "checksum")
    )


def _is_certificate(fragment: Fragment) -> bool:
    plain = _decoded(fragment.value)
    return plain.startswith("-----BEGIN CERTIFICATE") and PRIVATE_KEY not in plain


def _is_timestamp(word: str) -> bool:
    """Match the parts of `2026-01-31T08:00:59Z`."""
    return re.fullmatch(r"\d+T\d+Z?|\d+Z", word) is not None
