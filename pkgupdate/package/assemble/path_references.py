"""Update kustomization and pipeline entries that reference files which the other side moved.

Example: upstream renames a file that a local overlay lists. No file changed on both sides, yet the
build would fail. The entry follows the file; if the new path is unclear, it is reported instead.
"""

import posixpath
from collections.abc import Iterator, Mapping, Sequence, Set
from contextlib import suppress
from itertools import chain
from typing import Final

from pkgupdate import profiles
from pkgupdate.document import nodes
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import MISSING, Missing
from pkgupdate.document.write.edits import DeleteEntry, Edit, FromData, SetValue
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.functions import (
    CONFIG_PATHS,
)
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import Case, note_decision, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.assemble.layout import replace_documents
from pkgupdate.package.combine.apply import apply_decisions
from pkgupdate.package.combine.kustomizations import RenamedEntries, delete_entry
from pkgupdate.package.combine.stage import Draft
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.directories import PathPairing
from pkgupdate.package.match.stage import Matched
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import new_path, old_path, parent_folders
from pkgupdate.package.tree import FileState
from pkgupdate.package.write_check import check_write
from pkgupdate.references.files import NamedFile, find_file_references, relative_path
from pkgupdate.references.patch_entries import PATCH_LISTS

_ANY_FOLDER: Final = "chartHome"
"""The only field that references a directory without a kustomization."""
_RESOURCE_LISTS: Final = profiles.names("file_references", "resource_field")


class Side:
    """One version, whose entries may reference files that the other version moved."""

    def __init__(self, renamed: Mapping[str, str], own: PathPairing, other: PathPairing) -> None:
        """`renamed` maps directories to their merged names; the others locate original files."""
        self.source = own.other
        self.renamed = renamed
        self._own = own
        self._other = other

    def find_entry(self, entry: NamedFile, path: str) -> tuple[str, NamedFile] | None:
        """Find an entry of the merged kustomization in this version, with its file's path."""
        if path not in self.source.paths:
            origins = self._other.candidate_old_paths(path)
            found = (
                p
                for origin in origins
                for places in self._own.candidate_new_paths(origin)
                for p in places
            )
            path = next((p for p in found if p in self.source.paths), path)
        with suppress(DocumentError):
            for part in Stream(self.source.text(path) or "", name=path).parts:
                for each in find_file_references(part.document.root):
                    if (each.path_without_indexes, each.text) == (
                        entry.path_without_indexes,
                        entry.text,
                    ):
                        return path, each
        return None

    def entry_target(self, entry: NamedFile, path: str) -> str | None:
        """Return the path that an entry references in this version, if both exist there."""
        found = self.find_entry(entry, path)
        if found is None:
            return None
        former = old_path(found[0], self.renamed)
        named = new_path(entry.package_relative_path(former), self.renamed)
        return named if self._own.has_path(named) else None

    def candidate_paths(self, path: str, user: str) -> Iterator[Sequence[str]]:
        """Yield the possible new paths, most likely first; several at once for a split file."""
        if self._own.has_path(path):
            yield [path]
            for origin in self._own.candidate_old_paths(path):
                yield from self._other.candidate_new_paths(origin, user)


def follow_path_references(loaded: Loaded, matched: Matched, draft: Draft) -> Iterator[Decision]:
    """Rewrite the kustomizations and Kptfiles in the draft to reference the final paths."""
    folders, subpackages = loaded.options.folders, loaded.options.subpackages
    moved = {old: new_path(new, folders) for old, new in subpackages.upstream.items()}
    local = Side(subpackages.local, matched.in_local, matched.in_upstream)
    upstream = Side({**folders, **moved}, matched.in_upstream, matched.in_local)
    results, ours = draft.files, local.source
    files = {path for path in ours.paths | results.keys() if results.get(path, path)}
    targets = _ReferenceTargets(
        files, local, upstream, draft.renamed_entries, _renamed_but_deleted(loaded, draft) - files
    )
    has_moved = bool(local.renamed) or any(not results.get(path, path) for path in ours.paths)
    for path in sorted(
        p for p in (files if has_moved else results) if is_kustomization(p) or is_kptfile(p)
    ):
        state = results.get(path) or ours.file_state(path)
        if path not in files or state is None:
            continue
        stream = Stream(decode(state.content) or "", name=path)
        texts: dict[int, str] = {}
        for number, part in enumerate(stream.parts):
            with suppress(DocumentError):
                found = [*targets.decide_moved_targets(part, path, loaded.policy)]
                if any(decision.edits for decision in found):
                    documents = Sides(None, None, part.document)
                    texts[number], found = apply_decisions(documents, found)
                yield from found
        if texts:
            check_write(path, state)
            results[path] = FileState.whole(state.kind, replace_documents(stream, texts))


def _renamed_but_deleted(loaded: Loaded, draft: Draft) -> set[str]:
    """Return upstream's new files that have a resource of a locally deleted file."""
    paths = set()
    for merged in draft.resources:
        original, upstream, local = merged.unit
        if original and upstream and not local and original.path not in loaded.sources.local.paths:
            paths.add(upstream.path)
    return paths - loaded.sources.original.paths


class _ReferenceTargets:
    """The paths that kustomizations can reference after the merge.

    deleted: upstream's files that the result lacks, since their former names were deleted locally.
    """

    def __init__(
        self,
        files: Set[str],
        local: Side,
        upstream: Side,
        renamed: RenamedEntries,
        deleted: Set[str],
    ) -> None:
        self._deleted = deleted
        self._files = files
        self._renamed = renamed
        self._local = local
        self._sides = (local, upstream)
        self._folders = parent_folders(files)
        self._built = {posixpath.dirname(path) for path in files if is_kustomization(path)}

    def decide_moved_targets(self, part: Part, path: str, policy: Policy) -> Iterator[Decision]:
        """Decide each entry of a kustomization whose target moved or vanished."""
        entries = [*find_file_references(part.document.root)]
        if is_kptfile(path):
            entries = [e for e in entries if len(e.path) == 4 and e.path[3] in CONFIG_PATHS]
        listed = {(id(entry.collection), entry.normalized_text) for entry in entries}
        for entry in entries:
            if self._shares_deletion(entry, path):
                yield _remove_entry(entry, part, path, policy)
                continue
            text, note = self._new_entry_text(entry, path)
            if text == entry.text and not note:
                continue
            if note and is_kptfile(path):  # `keep_function_configs` restores the file
                continue
            file, ours = self._local.find_entry(entry, path) or (path, entry)
            case = Case(Place(file, str(document_identity(part) or "")), ours.path)
            if text is None or text == entry.text:
                yield note_decision(
                    case, Rule.FILE_MOVED if text else Rule.DELETE_EDIT, note
                )._replace(check="dangling-reference")
                continue
            target = entry._replace(text=text).normalized_text
            is_listed = target != entry.normalized_text and (id(entry.collection), target) in listed
            is_twice = is_listed and isinstance(entry.collection, nodes.Sequence)
            new = MISSING if is_twice else text
            listed.add((id(entry.collection), target))
            case = case._replace(values=Sides(entry.text, new, entry.text))
            verdict = pick_winner(Outcome(Kind.APPLIED, Rule.FILE_MOVED, "upstream"), policy, case)
            edits: tuple[Edit, ...] = ()
            if isinstance(verdict.result, Missing):
                edits = (DeleteEntry(entry.collection, entry.position),)
            elif verdict.result != entry.text:
                edits = (SetValue(entry.collection, entry.position, FromData(verdict.result)),)
            yield verdict.decision(edits=edits, note=note)

    def _shares_deletion(self, entry: NamedFile, path: str) -> bool:
        """Return whether upstream lists a resource or patch whose file stays deleted."""
        is_resource_or_patch = entry.path[0] in (*_RESOURCE_LISTS, *PATCH_LISTS)
        return is_resource_or_patch and entry.package_relative_path(path) in self._deleted

    def _new_entry_text(self, entry: NamedFile, path: str) -> tuple[str | None, str]:
        """Return an entry's new text (None if its target is gone) and a note."""
        if text := self._renamed.get((path, entry.path_without_indexes, entry.text)):
            return text, ""
        target = entry.package_relative_path(path)
        if self._is_valid_target(target, entry):
            note = self._load_restriction_reason(entry.name, target)
            is_known = note and any(side.entry_target(entry, path) for side in self._sides)
            return entry.text, "" if is_known else note
        found = self._new_targets(entry, path)
        if found is None:
            return entry.text, ""
        if len(found) != 1:
            if (
                self._local.find_entry(entry, path)
                and self._local.entry_target(entry, path) is None
            ):
                return entry.text, ""  # it dangled before the update
            parts = f"; its content is in {', '.join(found)} now" if found else ""
            return None, f"references `{entry.name}`, which no longer exists{parts}"
        name = relative_path(found[0], posixpath.dirname(path))
        return entry.with_new_path(name), self._load_restriction_reason(name, found[0])

    def _is_valid_target(self, path: str, entry: NamedFile) -> bool:
        """Return whether a path exists and is a valid target for the entry."""
        folders = self._folders if entry.field == _ANY_FOLDER else self._built
        return path in self._files or path in folders

    def _new_targets(self, entry: NamedFile, path: str) -> Sequence[str] | None:
        """Return the new paths of an entry's target; None if it never had one."""
        named = ((side, side.entry_target(entry, path)) for side in self._sides)
        # An entry in neither version was written by the merge, before a directory moved.
        own = (self._local, entry.package_relative_path(path))
        side, target = next((s, t) for s, t in chain(named, [own]) if t is not None)
        places = [*side.candidate_paths(target, path)]
        found = (p for p in places if any(self._is_valid_target(each, entry) for each in p))
        return next(found, ()) if places else None

    def _load_restriction_reason(self, name: str, path: str) -> str:
        """Explain why kustomize's load restrictions reject a file; empty if they do not."""
        if not name.startswith("../") or path not in self._files:
            return ""
        return f"{name} is outside the directory, which kustomize's load restrictor forbids"


def _remove_entry(entry: NamedFile, part: Part, path: str, policy: Policy) -> Decision:
    """Leave out an entry that the merge took from upstream, since the build would fail."""
    place = Place(path, str(document_identity(part) or ""))
    case = Case(place, entry.path, values=Sides(MISSING, entry.text, MISSING))
    verdict = pick_winner(Outcome(Kind.WITHHELD, Rule.FILE_MOVED, "local"), policy, case)
    edits = (delete_entry(entry, part.document),) if verdict.winner == "local" else ()
    return verdict.decision(edits=edits, note="its file was deleted locally, under its former name")
