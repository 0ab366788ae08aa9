"""The secrets that a chart or a generator copied into ordinary fields, even if Git has them."""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from pkgupdate.document.encoding import file_text
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.snapshots import file_states
from pkgupdate.secrets.masks import Masks
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.masking import (
    PLACEHOLDER,
    PRIVATE_PLACEHOLDER_START,
    find_placeholders,
    has_digest,
)
from pkgupdate.sources.render_masks import masks_of_render
from pkgupdate.sources.secret_copies import candidates_for_masked_gaps
from pkgupdate.sources.snapshot import Snapshot


def masks_of_snapshot(snapshot: Snapshot, root: Path | None) -> Masks:
    """Return the masks for both versions. root: the package, if it is on disk."""
    renders = file_states(snapshot.original), file_states(snapshot.upstream)
    values, base = list(values_files(snapshot, root)), snapshot.old
    guesses = set(_words_in_masked_gaps(base, snapshot.original))
    masks = masks_of_render(values, renders, guesses)
    # A digest is slow, so only the guesses that would be hidden are checked.
    placeholders = find_placeholders(base.files) if guesses else set()
    wrong = {
        word for word in guesses & masks.texts if not has_digest(word, base.salt, placeholders)
    }
    return masks_of_render(values, renders, guesses - wrong) if wrong else masks


def values_files(snapshot: Snapshot, root: Path | None) -> Iterator[bytes]:
    """Yield the content of each values file of a rendered chart."""
    if snapshot.download:
        yield from (content for _, content in snapshot.download.values)
    elif root:
        for name in snapshot.values_files:
            with suppress(OSError):  # the base still has digests of most of its secrets
                if (root / name).is_file():
                    yield (root / name).read_bytes()


def _words_in_masked_gaps(base: Base, restored: Tree) -> Iterator[str]:
    """The values files no longer have a password that was changed since the last update."""
    for path, state in base.files.items():
        masked_lines = set(file_text(state).split("\n"))
        plain_lines = file_text(read_file_state(restored, path)).split("\n")
        with_secrets = "\n".join(line for line in plain_lines if line not in masked_lines)
        if not with_secrets:
            continue
        for line in filter(PLACEHOLDER.search, masked_lines):
            if PRIVATE_PLACEHOLDER_START not in line:
                yield from candidates_for_masked_gaps(PLACEHOLDER.split(line.strip()), with_secrets)
