"""Find the files of an update that would give Git a secret that it does not have.

What counts as such a secret depends on where it comes from:

    a values file that Git does not track           a value under a name such as `password`
    an ignored, encrypted or outside values file    that, a value that looks random, or any value
                                                    that ends up in a Secret
    a values file that cannot be read again         any new value in a Secret
    an untracked file of a committed package        any secret in that file
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState
from pkgupdate.planning.checkout import UNTRACKED, Checkout
from pkgupdate.secrets.documents import secret_spans
from pkgupdate.sources.helm import parse_options, secret_values, walk_values
from pkgupdate.sources.helm_effects import values_with_source_file
from pkgupdate.sources.masking import find_secret_values
from pkgupdate.sources.scalars import decode_base64_text
from pkgupdate.sources.secret_copies import plain_and_base64_forms, secret_copy_regex
from pkgupdate.util.regex import regex

_MIN_LENGTH: Final = 4
"""A shorter value occurs in most Secrets by chance."""
_RANDOM: Final = regex(r"(?<![^\W_])(?=[A-Za-z]*+\d)(?=\d*+[A-Za-z])[A-Za-z\d]{12,}")
"""A long run of both letters and digits, which names and hosts rarely have."""
_HOST: Final = regex(r"(?<![\w.-])(?:[a-z\d-]++\.){2,}+[a-z]++(?![\w-])")
"""Cloud providers put such runs into the names of load balancers."""


class _PrivateValues(NamedTuple):
    """anywhere: values that are secret in any field. others: those that are so in a Secret."""

    anywhere: set[str]
    others: set[str]
    has_unread_file: bool

    def found_in(self, files: Mapping[str, FileState]) -> set[str]:
        """Return the private values that these files have."""
        secrets = find_secret_values(dict(files))
        in_secrets = "\n".join((*secrets, *map(decode_base64_text, secrets)))
        found = {value for value in self.anywhere | self.others if value in in_secrets}
        found |= self.found_in_text(*files.values())
        return found | secrets if self.has_unread_file else found

    def found_in_text(self, *files: FileState) -> set[str]:
        """Return the values that are secret in any field, if these files spell them out."""
        text = "\n".join(decode_lenient(state.content) for state in files)
        return {v for v in self.anywhere if secret_copy_regex(plain_and_base64_forms(v), text)}


def files_with_private_secrets(checkout: Checkout, changes: Sequence[FileChange]) -> set[str]:
    """Return the update's files that have such a secret, whether or not Git would store them."""
    written = {c.path: c.after for c in changes if c.after and c.path not in (KPTFILE, BASE_FILE)}
    return {
        *_untracked_with_secrets(checkout, changes, written),
        *_rendered_with_private_values(checkout, changes, written),
        *_untracked_values_with_secrets(checkout, changes),
    }


def _untracked_values_with_secrets(
    checkout: Checkout, changes: Sequence[FileChange]
) -> Iterator[str]:
    """A commit of the update would include these values files, which may be outside the package."""
    for file in filter(Path.is_file, _values_files(checkout, changes)):
        if checkout.would_store_in_plain_text(file) and _private_values(checkout, [file]).anywhere:
            yield Path(os.path.relpath(file, checkout.top / checkout.site.folder)).as_posix()


def _untracked_with_secrets(
    checkout: Checkout, changes: Sequence[FileChange], written: Mapping[str, FileState]
) -> Iterator[str]:
    existing = [c.path for c in changes if c.before and c.path in written]
    codes = checkout.git_status_codes if existing else {}
    if codes.get(KPTFILE) == UNTRACKED:  # nothing was committed yet, so nothing was left out
        return
    for path in existing:
        if codes.get(path) == UNTRACKED and find_secret_values({path: written[path]}):
            yield path


def _rendered_with_private_values(
    checkout: Checkout, changes: Sequence[FileChange], written: Mapping[str, FileState]
) -> Iterator[str]:
    private = _private_values(checkout, _values_files(checkout, changes))
    if not any(private):
        return
    before = {c.path: c.before for c in changes if c.before and c.path != BASE_FILE}
    stored = {
        name: state
        for name, state in before.items()
        if checkout.is_stored_in_plain_text(checkout.path_on_disk(name))
    }
    known = private.found_in(stored)
    yield from (path for path, state in written.items() if private.found_in({path: state}) - known)
    # The stored base masks only what has a secret's name, or is in a Secret.
    for path, old, new in changes:
        if path == BASE_FILE and new:
            earlier = private.found_in_text(old) if old else set()
            if private.found_in_text(new) - earlier - known:
                yield path


def _values_files(checkout: Checkout, changes: Sequence[FileChange]) -> list[Path]:
    """Return the values files of a chart that the update has rendered."""
    after = {change.path: change.after for change in changes}
    kptfile = after.get(KPTFILE) if BASE_FILE in after else None
    if kptfile is None:
        return []
    options = parse_options(read_kptfile(kptfile.content).tracking.get("helm", ""))
    folder = checkout.top / checkout.site.folder
    return [(folder / str(name)).resolve() for name in options.get("valuesFiles", ())]


def _private_values(checkout: Checkout, files: Iterable[Path]) -> _PrivateValues:
    anywhere: set[str] = set()
    others: set[str] = set()
    has_unread_file = False
    for file in (file for file in files if not checkout.is_stored_in_plain_text(file)):
        if not file.is_file():  # such as the pipe of `--values <(sops --decrypt …)`
            has_unread_file = True
            continue
        given = values_with_source_file({file.name: file.read_bytes()})
        anywhere.update(word for value in secret_values(given) for word in _secret_words(value))
        if not checkout.would_store_in_plain_text(file):
            leaves = (leaf for keys, (_, v) in given.items() for _, leaf in walk_values(keys, v))
            strings = {leaf for leaf in leaves if isinstance(leaf, str)}
            anywhere.update(filter(_RANDOM.search, strings))
            # A config text holds its password as one word among others.
            texts = (_HOST.sub("", text) for text in strings)
            anywhere.update(word for text in texts for word in _RANDOM.findall(text))
            others |= strings
    anywhere, others = (
        {v for v in values if len(v) >= _MIN_LENGTH} for values in (anywhere, others)
    )
    return _PrivateValues(anywhere, others, has_unread_file)


def _secret_words(value: str) -> list[str]:
    """Return a secret value, and the credentials inside it, as in `requirepass PASSWORD`."""
    return [value, *(value[start:end] for start, end in secret_spans(value) or ())]
