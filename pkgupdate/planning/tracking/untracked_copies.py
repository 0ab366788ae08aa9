"""Find the files beside the tracked ones that are copies of the same upstream too.

A team tracks Rook's `operator.yaml`, but not `common.yaml`. The new operator then lacks its RBAC.
Copies are recognized by their resources, since a `crds.yaml` often joins files of another folder.

Upstream changes a resource. An untracked file has one of the same kind and name:

    that file                                          result
    has 60% of its old lines, and lacks the change     a note names the file
    the same, for a CRD, RBAC or a ServiceAccount      the note also asks for a review
    already has the change                             nothing
    has fewer of its lines, or is a kustomize patch    nothing: it is no copy

A copy of a whole file is also named if upstream adds a resource to that file.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from posixpath import basename, commonpath, dirname, join
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.adoption.features import (
    Key,
    is_manifest,
    kind_and_name,
    resource_keys,
    split_documents,
)
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import patch_files
from pkgupdate.package.model.ownership import files_of_neighbours
from pkgupdate.package.tree import Tree
from pkgupdate.planning.tracking.selected_files import AdoptCommand, SelectedFile, selected_tree
from pkgupdate.planning.tracking.split_files import MAX_SIBLINGS
from pkgupdate.releases.vocabulary import says
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.upstream.repository import Upstream

_MAX_NAMED: Final = 5
_ENDS_WITH_VERSION: Final = regex(r"""\d\.\d{1,9}\.\d{1,9}["']?$""")
_MIN_SHARE: Final = 0.6
"""Heuristic: a copy has this share of upstream's lines. A patch or a namesake has fewer."""


class _Definition(NamedTuple):
    """A resource in one file. Lines are counted: a Role may have `- list` many times."""

    file: str
    lines: Counter[str]


def untracked_copy_notes(
    upstream: Upstream,
    old: SelectedFile,
    new: SelectedFile,
    folder: Tree,
    tracked: Tree,
    candidates: Iterable[str],
    adopt: AdoptCommand,
) -> Iterator[NamedNote]:
    """Name the files of the local folder that no package tracks, and that the release changes.

    old, new: upstream's folder that holds the tracked files, before and after.
    candidates: the `untracked_manifests`.
    """

    def is_unchanged_sibling(name: str) -> bool:
        ids = {upstream.content_id(side.commit, join(side.path, name)) for side in (old, new)}
        exists_in_both = all(ids)
        return exists_in_both and len(ids) == 1

    with suppress(UpstreamError):  # such as offline: the update does not need these files
        untracked = [name for name in candidates if not is_unchanged_sibling(name)]
        if not untracked or old.commit == new.commit:
            return
        names = set(map(basename, untracked))
        before = _changed_manifests(upstream, old, new.commit, names)
        after = _changed_manifests(upstream, new, old.commit, names)
        upstream.ensure_all((file.commit, file.path) for file in (*before, *after))
        versions = selected_tree(upstream, before), selected_tree(upstream, after)
        own = resource_keys(tracked, filter(is_manifest, tracked.entries))
        yield from notes_on_changed_files(
            folder, *versions, untracked, own, lambda name: adopt(name, new.path)
        )


def notes_on_changed_files(
    folder: Tree,
    before: Tree,
    after: Tree,
    untracked: Sequence[str],
    own: Set[Key],
    adopt: Callable[[str], str],
) -> Iterator[NamedNote]:
    """Name the copies that stay behind. Those with CRDs, RBAC or accounts ask for a review.

    before, after: upstream's changed files. own: the tracked resources.
    adopt: returns the command that tracks a file.
    """
    old, new = _definitions(before, before.entries), _definitions(after, after.entries)
    local = _definitions(folder, untracked)
    outdated: dict[str, set[Key]] = defaultdict(set)
    for key, copies in local.items():
        for copy in copies:
            if _lacks_changes(copy, old.get(key, ()), new.get(key, ())):
                outdated[copy.file].add(key)
    # A copy of a whole file also lacks the resources that upstream adds to it.
    local_keys, old_keys, new_keys = map(_keys_by_file, (local, old, new))
    for file, keys in local_keys.items():
        if missing := _added_to_source(file, keys, old_keys, new_keys) - local.keys() - own:
            outdated[file] |= missing
    prerequisites: dict[str, list[str]] = {}
    for file, keys in outdated.items():
        # A file that mostly repeats the tracked resources is a variant for another cluster.
        is_variant = 2 * len(local_keys[file] & own) > len(local_keys[file])
        prerequisites[file] = [] if is_variant else _name_prerequisites(keys - own)
    if prerequisites:
        yield _note(prerequisites, adopt)


def _name_prerequisites(keys: Iterable[Key]) -> list[str]:
    """Name what a new program may need in order to run."""
    kinds = {kind for kind, _ in keys}.intersection(profiles.names("verdict", "prerequisite"))
    return sorted({"CRDs" if kind == CRD_KIND else "RBAC" for kind in kinds})


def _note(prerequisites: Mapping[str, Sequence[str]], adopt: Callable[[str], str]) -> NamedNote:
    def describe(file: str) -> str:
        if prerequisites[file]:
            return f"`./{file}` ({', '.join(prerequisites[file])})"
        return f"`./{file}`"

    files = sorted(prerequisites, key=lambda file: (not prerequisites[file], file))
    names = list(map(describe, files))
    them = "it" if len(names) == 1 else "them"
    text = (
        f"upstream also changes {abbreviate_names(names, most=_MAX_NAMED)}, which you copied but do"
        f" not track; update {them} by hand, or add {them} as in `{adopt(files[0])}`"
    )
    if any(prerequisites.values()):
        return NamedNote(Note.UNTRACKED_PREREQUISITE_STAYS_BEHIND, printable(text))
    return NamedNote(Note.UNTRACKED_COPY_STAYS_BEHIND, printable(text))


def untracked_manifests(folder: Tree, tracked: Iterable[str]) -> list[str]:
    """List the files in a folder and one level below it that may be copies, the nearest first.

    A local patch resembles what it patches, but is no copy.
    """
    near = [n for n, entry in folder.entries.items() if entry.kind.is_file and n.count("/") <= 1]
    patches = patch_files(near, lambda name: decode_lenient(folder.read(name)))
    taken = {*tracked, *files_of_neighbours(folder), *patches}
    names = []
    for name in near:
        is_in_package = "/" in name and join(dirname(name), KPTFILE) in folder.entries
        if is_manifest(name) and not (name in taken or is_in_package or is_kustomization(name)):
            names.append(name)
    return sorted(names, key=lambda name: ("/" in name, name))[:MAX_SIBLINGS]


def _changed_manifests(
    upstream: Upstream, folder: SelectedFile, other_commit: str, local_names: Set[str]
) -> list[SelectedFile]:
    """List the likeliest sources among the files that differ at the other commit."""

    def may_enter(path: str) -> bool:
        is_on_the_way = f"{folder.path}/".startswith(f"/{path}/")
        is_template = basename(path) == "templates"
        return is_on_the_way or not (is_template or says("foreign_folder", f"{path}/"))

    def distance(path: str) -> tuple[bool, int]:
        is_likely = basename(path) in local_names or "crd" in path.lower()
        is_beside = dirname(f"/{path}") == folder.path
        return not (is_beside or is_likely), -len(commonpath([f"/{path}", folder.path]))

    changed = upstream.changed_files(other_commit, folder.commit, may_enter)
    paths = sorted((path for path, _, _ in changed if is_manifest(path)), key=distance)
    return [SelectedFile(path, f"/{path}", folder.commit) for path in paths[:MAX_SIBLINGS]]


def _definitions(tree: Tree, files: Iterable[str]) -> dict[Key, list[_Definition]]:
    definitions = defaultdict(list)
    for file in files:
        for text in split_documents(tree.read(file)):
            if all(key := kind_and_name(text)):
                definitions[key].append(_Definition(file, _significant_lines(key[0], text)))
    return definitions


def _significant_lines(kind: str, text: str) -> Counter[str]:
    lines = (line.partition(" #")[0].strip(" \t-") for line in plain_lines(text))
    content = [line for line in lines if line and not line.startswith("#")]
    if kind in profiles.names("verdict", "prerequisite"):  # a version label changes every time
        return Counter(line for line in content if not _ENDS_WITH_VERSION.search(line))
    return Counter(content)


def _lacks_changes(
    copy: _Definition, old: Sequence[_Definition], new: Sequence[_Definition]
) -> bool:
    """Return whether upstream adds or removes lines in a resource, and the copy does not."""
    if not (old and new):  # upstream did not have it, or no longer has it
        return False
    before = _closest(copy, old)
    after = _closest(before, new)
    is_copy = (copy.lines & before.lines).total() >= _MIN_SHARE * before.lines.total()
    if not is_copy:
        return False
    lacks_line = any(copy.lines[line] < after.lines[line] for line in after.lines - before.lines)
    keeps_line = any(line in copy.lines for line in before.lines.keys() - after.lines.keys())
    return lacks_line or keeps_line


def _closest(one: _Definition, others: Sequence[_Definition]) -> _Definition:
    """Choose among the variants of a resource by the file's path, its name, and the content."""

    def distance(other: _Definition) -> tuple[bool, bool, int]:
        differing = (one.lines - other.lines) + (other.lines - one.lines)
        return one.file != other.file, basename(one.file) != basename(other.file), differing.total()

    return min(others, key=distance)


def _keys_by_file(definitions: Mapping[Key, Sequence[_Definition]]) -> dict[str, set[Key]]:
    keys = defaultdict(set)
    for key, variants in definitions.items():
        for variant in variants:
            keys[variant.file].add(key)
    return dict(keys)


def _added_to_source(
    file: str, keys: Set[Key], old: Mapping[str, set[Key]], new: Mapping[str, set[Key]]
) -> set[Key]:
    """Return the resources that upstream adds to the file that a local one is most like."""

    def similarity(path: str) -> float:
        return len(keys & old[path]) / len(keys | old[path])

    def is_source(path: str) -> bool:
        # A name such as `namespace.yaml` is common, so a namesake must share a resource too.
        is_namesake = basename(path) == basename(file) and not keys.isdisjoint(old[path])
        return is_namesake or similarity(path) >= _MIN_SHARE

    source = max(filter(is_source, old), key=similarity, default=None)
    if source is None:
        return set()
    if source in new:
        return new[source] - old[source]
    for path in new:  # upstream may have moved it to another folder
        if path not in old and basename(path) == basename(source):
            return new[path] - old[source]
    return set()
