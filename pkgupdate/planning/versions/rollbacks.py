"""Find a rollback that left the lock as it was. In an incident, people restore only a manifest."""

from __future__ import annotations

from collections.abc import Iterable

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.team_repository import TeamRepository
from pkgupdate.planning.versions.signs import Sign, manifest_texts, parse_signs, scan_numbers
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


def describe_rollback(repository: TeamRepository, folder: str, update: str, end: str) -> str:
    """Say what of the commit `update` is undone in the commit `end`; empty if nothing is."""
    edited = repository.differing_paths(folder, update, end)
    if not edited:
        return ""
    before = f"{update}^"
    updated = repository.differing_paths(folder, before, update)
    restored = updated - repository.differing_paths(folder, before, end)
    if manifests := sorted(path for path in restored if path.endswith(MANIFEST_SUFFIXES)):
        return f"restored the earlier {manifests[0]}"
    paths = edited | updated
    taken = _images(repository, paths, update)
    for image in sorted(_images(repository, paths, end) - taken):
        raised = taken - _images(repository, paths, before)
        numbers = (other.number for other in raised if other.carrier == image.carrier)
        if any(higher_version(number, image.number) == number for number in numbers):
            return f"set the image {image.carrier} back to {image.number}"
    return ""


def _images(repository: TeamRepository, paths: Iterable[str], commit: str) -> set[Sign]:
    manifests = (path for path in paths if path.endswith(MANIFEST_SUFFIXES))
    files = {path: repository.read(path, commit) or b"" for path in manifests}
    texts = manifest_texts(MemoryTree(files))
    return {sign for sign in parse_signs(texts, scan_numbers(texts)) if sign.is_image}
