"""Warn of a new key in a `substituteFrom` object that is not a valid variable name.

Flux then fails each Kustomization that references the object, even one that does not use the key
or reads no file of the package. So this needs no build.
"""

from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from typing import Final

from pkgupdate.builds.deployers.flux_uses import CHECK
from pkgupdate.builds.post_build import FindPostBuilds, InvalidKey, PostBuild
from pkgupdate.builds.targets import RepositoryUpdate, Targets
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.references.files import join_path
from pkgupdate.util.listing import abbreviate_names

_HINT: Final = (
    "Rename or remove the key. A name has only letters, digits and `_`, and no digit comes first."
)


def invalid_key_warnings(
    update: RepositoryUpdate, targets: Targets, find_post_builds: FindPostBuilds
) -> Iterator[MergeWarning]:
    """Yield one warning for each new key, with the builds that it stops."""
    contents = _possible_definitions(update, targets)
    readers = find_post_builds(cache(lambda post_build: post_build.may_read_from(contents)))
    builds_by_key: dict[InvalidKey, list[str]] = defaultdict(list)
    for build, before, after in readers:
        for key in _new_keys(before, after):
            builds_by_key[key].append(build)
    for key, builds in sorted(builds_by_key.items()):
        brief = f"Flux fails, since `{key.name}` is not a valid variable name for `substituteFrom`"
        message = f"in the build of {abbreviate_names(builds)}, {brief}"
        yield MergeWarning(CHECK, key.file, key.resource, key.path, message, _HINT, brief=brief)


def _possible_definitions(update: RepositoryUpdate, targets: Targets) -> list[bytes]:
    """Return the changed files, and the kustomizations whose generators may read them."""
    changed = {join_path(update.package, path) for path in update.changed}
    paths = set(changed)
    for target in targets.all:
        if not changed.isdisjoint(target.after.non_resource_files):
            paths.update(filter(is_kustomization, target.after.files))
    return [file.content for file in map(update.after, paths) if file]


def _new_keys(before: PostBuild | None, after: PostBuild) -> set[InvalidKey]:
    """A key that only moves to another file is not new."""
    new_keys: set[InvalidKey] = set()
    for cluster in after.clusters:
        keys = after.variables(cluster).invalid_keys
        old_keys = before.variables(cluster).invalid_keys if before and keys else ()
        old_names = {key.name for key in old_keys}
        new_keys.update(key for key in keys if key.name not in old_names)
    return new_keys
