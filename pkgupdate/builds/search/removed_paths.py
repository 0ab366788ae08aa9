"""Find the values in the team's YAML and JSON that reference a path which an update removes.

This covers the layouts that no build models, such as a chart that generates Applications.
The update removes `vendor/web/prod`, and the value is in `vendor/apps.yaml`:

    value                                                result
    vendor/web/prod, ./vendor/web/prod/                  a warning: from the repository's root
    web/prod                                             a warning: from the file's folder
    $values/vendor/web/prod, {{.root}}/vendor/web/prod   a warning
    file://web/prod                                      a warning: a chart's dependency
    prod/a.yaml, in `valueFiles` of `path: vendor/web`   a warning: from the source's folder
    prod                                                 none: most such words mean something else
    vendor/web/prod, with another `repoURL`              none
    vendor/web/prod, in a kustomization that was built   none: the build reports it
"""

import posixpath
from collections import defaultdict
from collections.abc import Iterator, Mapping, Set
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.builds.deployers.deployer import (
    Repository,
)
from pkgupdate.builds.deployers.search import may_have_gitops_resources
from pkgupdate.builds.search.named_paths import (
    StringValue,
    may_be_in_repository,
    path_among,
    source_of,
    string_values,
)
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.file_types import KUSTOMIZATIONS, is_kustomization
from pkgupdate.package.model.manifests import kinds_and_names
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.references.fields import value_at_path
from pkgupdate.util.file_names import CHART_FILE, MANIFEST_SUFFIXES

_ENTRY_FILES: Final = (*KUSTOMIZATIONS, CHART_FILE)
"""A folder with one of these is deployed as that file says, wherever its manifests are."""
_HINT: Final = "Change the path, or remove the reference."


class _Removal(NamedTuple):
    """problem: completes "references `PATH`, …". is_nested: what it loses is in its subfolders."""

    problem: str
    is_nested: bool = False


def removed_path_warnings(
    files: TeamFiles, followed: Set[tuple[str, str]]
) -> Iterator[MergeWarning]:
    """followed: each file, with a path in it, that a checked build has read."""
    update = files.update
    changed = [path_in(update.package, name) for name in update.changed]
    in_package = (path_in(update.package, name) for name in update.files.entries)
    after = Repository(sorted({*files.paths, *in_package, *changed}), update.after)
    removals = _Removals(update.package, changed, update.before, after).by_path()
    if not removals:
        return
    for file in _files_to_search(files, removals):
        original = file_text(update.original(file)) if files.is_from_upstream(file) else ""
        for value in string_values(files.documents(file), set()):
            path = _resolve(value, removals, after)
            if path is None or (file, path) in followed or value.text in original:
                continue
            if _is_affected(value, removals[path], files):
                message = f"line {value.text.line} references `{path}`, {removals[path].problem}"
                yield MergeWarning("dangling-reference", file, "", (), message, _HINT)


def _files_to_search(files: TeamFiles, removals: Mapping[str, _Removal]) -> Iterator[str]:
    """Choose by words, since parsing a whole repository takes long."""
    package = files.update.package
    names = {posixpath.basename(path) for path in removals}
    # From outside, a path leads through the package's folder, unless it starts at a source.
    above_package = path_in(posixpath.dirname(package), "")
    endings = {path.removeprefix(above_package) for path in removals}
    for path, text in files.yaml_texts(with_any_json=True):
        if files.update.is_in_package(path):
            # The merge checks the package's own references, but not those of an Application.
            is_wanted = may_have_gitops_resources(text.encode(errors="replace"))
        elif is_below(path, package):
            is_wanted = True
        elif posixpath.basename(package) in text:
            is_wanted = "valueFiles" in text or any(ending in text for ending in endings)
        else:
            is_wanted = False
        if is_wanted and any(name in text for name in names):
            yield path


def _resolve(value: StringValue, removals: Mapping[str, _Removal], after: Repository) -> str | None:
    """Return the removed path that a value means, if there is one."""
    text = value.text.strip()
    is_one_word = "/" not in text and "." not in text
    if not text.strip("./") or (is_one_word and not _is_path_key(value.key)):
        return None
    return path_among(removals, value, after)


def _is_path_key(key: str) -> bool:
    endings = tuple(profiles.names("file_references", "path_key_ending"))
    return key in profiles.names("file_references", "field") or key.lower().endswith(endings)


def _is_affected(value: StringValue, removal: _Removal, files: TeamFiles) -> bool:
    """The fields around a path may show that it is in a different repository, or is recursive."""
    source = source_of(value)
    is_flux = bool(value_at_path(source, "sourceRef"))
    is_recursive = is_flux or value_at_path(source, "directory.recurse") == "true"
    if removal.is_nested and is_recursive:
        return False
    return may_be_in_repository(value, files)


class _Removals:
    """The paths that stop providing what they did."""

    def __init__(self, package: str, changed: list[str], before: Reader, after: Repository) -> None:
        self._package, self._changed, self._before, self._after = package, changed, before, after
        self._moves = self._moved_resources()

    def by_path(self) -> dict[str, _Removal]:
        deleted = [p for p in self._changed if self._before(p) and not self._after.read(p)]
        removals = {path: self._removed(path) for path in deleted}
        for folder in self._folders_around([*deleted, *self._moves]):
            if removal := self._of_folder(folder, deleted):
                removals[folder] = removal
        return removals

    def _folders_around(self, paths: list[str]) -> set[str]:
        folders = {folder for path in paths for folder in ancestors(path)}
        return {folder for folder in folders if is_below(f"{folder}/", self._package)}

    def _moved_resources(self) -> dict[str, list[set[str]]]:
        """Return, by file, the new files of each resource that leaves it."""
        arrivals: dict[tuple[str, str], set[str]] = defaultdict(set)
        departures: list[tuple[str, tuple[str, str]]] = []
        for path in self._changed:
            old = kinds_and_names(path, file_text(self._before(path)))
            new = kinds_and_names(path, file_text(self._after.read(path)))
            departures += ((path, resource) for resource in old - new)
            for resource in new - old:
                arrivals[resource].add(path)
        moves = defaultdict(list)
        for path, resource in departures:
            if resource in arrivals:
                moves[path].append(arrivals[resource])
        return moves

    def _removed(self, path: str) -> _Removal:
        targets: set[str] = set()
        for file, moves in self._moves.items():
            if file == path:
                targets.update(*moves)
            elif is_below(file, path):
                targets.update(posixpath.dirname(new) for files in moves for new in files)
        if len(targets) != 1:
            return _Removal("which the update removes")
        return _Removal(f"which the update removes; resources move to `{min(targets) or '.'}`")

    def _of_folder(self, folder: str, deleted: list[str]) -> _Removal | None:
        remaining = self._after.files_below(folder)
        if not remaining:
            return self._removed(folder)
        entry_files = [path_in(folder, name) for name in _ENTRY_FILES]
        if any(map(self._after.read, entry_files)):
            return None
        if lost := next(filter(self._before, entry_files), None):
            return _Removal(f"which loses its {posixpath.basename(lost)}")
        if moved := self._moved_out_of(folder):
            return moved
        had_manifests = any(is_below(path, folder) for path in filter(_is_manifest, deleted))
        if had_manifests and not any(map(_is_manifest, remaining)):
            return _Removal("which loses all its manifests")
        return None

    def _moved_out_of(self, folder: str) -> _Removal | None:
        nested = None
        for file, moves in sorted(self._moves.items()):
            if not is_below(file, folder):
                continue
            for targets in sorted(moves, key=sorted):
                problem = f"from which the update moves resources to `{min(targets)}`"
                if not any(is_below(target, folder) for target in targets):
                    return _Removal(problem)
                # By default, Argo CD reads no subfolder.
                was_at_top = posixpath.dirname(file) == folder
                if was_at_top and folder not in map(posixpath.dirname, targets):
                    nested = nested or _Removal(problem, is_nested=True)
        return nested


def _is_manifest(path: str) -> bool:
    return path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)
