"""Report the upstream and local files that a package does not track, and add needed ones."""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence, Set
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.adoption.features import (
    Key,
    is_manifest,
    kind_and_name,
    resource_keys,
    split_documents,
)
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import find_references
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

MAX_LISTED: Final = 20
_CRD = "CustomResourceDefinition"
_CRD_KIND = re.compile(r"""\n  names:\n(?:    .*\n)*?    kind: ["']?(\w+)""")


class UntrackedFiles(NamedTuple):
    """added: the files to track from now on, by their path in the folder."""

    added: list[str]
    warnings: list[MergeWarning]
    notes: list[NamedNote]


class _Need(NamedTuple):
    """A resource that the package needs. file, resource: where the need arises."""

    key: Key
    file: str
    resource: str
    problem: str

    def warning(self, about_file: str, hint: str) -> MergeWarning:
        message = f"{self.problem}; upstream's {about_file}"
        return MergeWarning("dangling-reference", self.file, self.resource, (), message, hint)


def untracked_files(
    sides: Sides[Tree], old: Tree, new: Tree, tracked: Collection[str], adopt: Callable[[str], str]
) -> UntrackedFiles:
    """Examine two versions of the folder. sides: the tracked files, and the whole local folder.

    A new file is added if it alone defines a needed resource. An older file was left out on
    purpose, so it is only reported. adopt: returns the command that tracks a file.
    """
    others = [name for name in new.entries if is_manifest(name) and name not in tracked]
    fresh = [name for name in others if name not in old.entries]
    found = UntrackedFiles([], [], [])
    needs = list(_needed_resources(sides))
    defined = {name: _defined_resources(new, [name]) for name in others} if needs else {}
    unmet = []
    for need in needs:
        holders = [name for name, keys in defined.items() if need.key in keys]
        if not need.resource:  # a file that always had the resource is a variant, not its new home
            holders = [
                n for n in holders if n in fresh or need.key not in _defined_resources(old, [n])
            ]
        if len(holders) == 1 and holders[0] in fresh and holders[0] not in sides.local.entries:
            found.added.extend(set(holders).difference(found.added))
            hint = "Review the new file, and deploy it with the others."
            found.warnings.append(need.warning(f"{holders[0]} is added for it", hint))
        elif holders:
            unmet.append((need, holders))
    for need, holders in unmet:
        if set(holders).isdisjoint(found.added):  # a file added for another need may meet this one
            hint = f"Copy that file, and run `{adopt(holders[0])}`."
            found.warnings.append(need.warning(f"{' or '.join(holders[:3])} is not tracked", hint))
    if skipped := [name for name in fresh if name not in found.added]:
        names = printable(abbreviate_names(skipped, most=MAX_LISTED))
        text = f"upstream has new files, which were not added: {names}"
        found.notes.append(NamedNote(Note.UNSELECTED_NEW_FILES, text))
    return found


def duplicate_resource_warnings(
    folder: Tree, changes: Sequence[FileChange], *, only_in: Set[str] | None = None
) -> Iterator[MergeWarning]:
    """Warn of added resources that the local folder already defines, even in an untracked file.

    only_in: report only the resources that these files define.
    """
    changed = {each.path for each in changes}
    before = _files_by_resource((n, folder.read(n)) for n in changed & folder.entries.keys())
    after = _files_by_resource((each.path, each.after.content) for each in changes if each.after)
    if added := [key for key, files in after.items() if len(files) > len(before[key])]:
        others = (name for name in folder.entries if is_manifest(name) and name not in changed)
        if only_in is not None:
            others = (name for name in others if name in only_in)
        beside = _files_by_resource((name, folder.read(name)) for name in others)
        for resource in added:
            if only_in is not None and not beside[resource]:
                continue
            *rest, file = beside[resource] + after[resource]
            if rest:
                message = f"is added, although {rest[0]} already defines it"
                hint = "Delete one of the two definitions."
                yield MergeWarning("possible-duplicate", file, resource, (), message, hint)


def _files_by_resource(files: Iterable[tuple[str, bytes]]) -> dict[str, list[str]]:
    """Map the id of each resource to its files, once per definition."""
    found = defaultdict(list)
    for name, content in files:
        for document in split_manifests(name, decode_lenient(content)):
            if document.kind and document.name:
                found[document.id].append(name)
    return found


def _needed_resources(sides: Sides[Tree]) -> Iterator[_Need]:
    """Yield the local resources that left the tracked files, and the targets of new references."""
    before, after = (_defined_resources(tree, tree.entries) for tree in sides[:2])
    own = (name for name in sides.local.entries if is_manifest(name) or name in sides[0].entries)
    local = _defined_resources(sides.local, own)
    for file in sides.original.entries:
        for kind, name in sorted(resource_keys(sides.original, [file]) & local - after):
            yield _Need((kind, name), file, "", f"{kind} `{name}` moved out of this file")
    known = (
        after | local | {need.key for need in _new_references(sides.original, sides.upstream, ())}
    )
    references = _new_references(sides.upstream, sides.original, before - local)
    yield from (need for need in references if need.key not in known)


def _new_references(tree: Tree, other: Tree, deleted: Collection[Key]) -> Iterator[_Need]:
    """Yield the resources and CRDs referenced by the documents that `other` lacks."""
    rows = [row for row in profiles.rows("references", "reference") if "selector" not in row]
    for file in tree.entries:
        other_text = decode_lenient(other.read(file)) if file in other.entries else ""
        unchanged = {document.text for document in split_manifests(file, other_text)}
        for owner in split_manifests(file, decode_lenient(tree.read(file))):
            is_deployed = owner.kind and (owner.kind, owner.name) not in deleted
            if is_deployed and owner.text not in unchanged and not owner.holds_arbitrary_data:
                yield _Need((_CRD, owner.kind), file, owner.id, f"needs the CRD for {owner.kind}")
                for ref in (ref for row in rows for ref in find_references(owner, row)):
                    problem = f"references {ref.kind} `{ref.name}`"
                    yield _Need((ref.kind, ref.name), file, owner.id, problem)


def _defined_resources(tree: Tree, files: Iterable[str]) -> set[Key]:
    """Return the resources of some files. A CRD is also listed under the kind that it defines."""
    found = set()
    for text in (text for file in files for text in split_documents(tree.read(file))):
        found.add(key := kind_and_name(text))
        if key[0] == _CRD and (kind := _CRD_KIND.search(text)):
            found.add((_CRD, kind[1]))
    return found - {("", "")}
