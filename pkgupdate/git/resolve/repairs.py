"""Repair the findings of a merge in one reading of a package, and keep everything else."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Set
from contextlib import suppress
from typing import NamedTuple

from pkgupdate.document.stream import Stream, strip_start_marker
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import DeleteEntry
from pkgupdate.errors import DocumentError
from pkgupdate.git.driver.branch_merge import NotStructural, TwoWays, merge_file
from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.git.hooks.findings import PackageProblem
from pkgupdate.git.repository.file_texts import read_text, replace_text
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner
from pkgupdate.package.model.file_types import Route, file_type, is_kustomization
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.references.files import find_file_references
from pkgupdate.secrets.encryption import is_encrypted


class Copy(NamedTuple):
    """A resource in a file. number: that of its document."""

    file: str
    number: int
    text: str


def merge_duplicate(
    files: Tree, finding: PackageProblem, base: Tree, ours: Tree, winner: Winner, policy: Policy
) -> dict[str, FileState | None]:
    """Return the changes that merge two copies of a resource into one.

    It stays in our file, unless only the other branch moved it. base: empty if it is unknown.
    """
    names = {finding.file, finding.other_file}
    copies, known, originals = (
        copies_by_resource(tree, names)[finding.resource] for tree in (files, ours, base)
    )
    if len(copies) < 2 or any(is_encrypted(read_text(files, name)) for name in names):
        return {}
    own, other, *_ = sorted(copies, key=lambda copy: _resemblance(copy, known), reverse=True)
    originals = originals or copies_by_resource(base, base.entries)[finding.resource]
    original = originals[0] if len(originals) == 1 else Copy("", 0, "")
    kept, removed = (other, own) if original.file == own.file else (own, other)
    try:
        merged = merge_file(Sides(original.text, other.text, own.text), kept.file, policy=policy)
    except NotStructural:
        return {}
    # Without a base, a field that one copy lacks may have been added or deleted.
    if not base.entries and not has_same_documents(other.text, own.text):
        merged = TwoWays(other.text, own.text)
    replacements: dict[str, dict[int, str | None]] = {kept.file: {}, removed.file: {}}
    replacements[kept.file][kept.number] = getattr(merged, winner)
    replacements[removed.file][removed.number] = None
    return replace_documents(files, replacements, {kept.file})


def replace_documents(
    files: Tree,
    replacements: Mapping[str, dict[int, str | None]],
    successors: Set[str] = frozenset(),
) -> dict[str, FileState | None]:
    """Return the files with these documents replaced, or deleted by None.

    An emptied file is deleted, and so is its entry in each kustomization that lists `successors`.
    """
    texts = {name: Stream(read_text(files, name)).render(new) for name, new in replacements.items()}
    for emptied in [name for name, text in texts.items() if not text.strip()]:
        texts |= _without_entries(files, emptied, successors)
    return {name: replace_text(files, name, text) for name, text in texts.items()}


def restore_functions(files: Tree, sides: Sides[Tree]) -> dict[str, FileState | None]:
    """Return the Kptfile with the changes of both branches that it lacks. Its own values win."""
    base, theirs, ours = (read_text(tree, KPTFILE) for tree in sides)
    text = read_text(files, KPTFILE)
    with suppress(NotStructural):
        for side in (ours, theirs):
            text = merge_file(Sides(base, side, text), KPTFILE, keeps_lock=True).local
    return {KPTFILE: replace_text(files, KPTFILE, text)}


def copies_by_resource(tree: Tree, names: Iterable[str]) -> dict[str, list[Copy]]:
    """Return the documents of each resource in those of the files that are manifests."""
    copies = defaultdict(list)
    for name in sorted(names):
        if file_type(name) is Route.RESOURCES:
            for number, part in enumerate(Stream(read_text(tree, name), name=name).parts):
                if identity := document_identity(part):
                    copies[str(identity)].append(Copy(name, number, strip_start_marker(part.text)))
    return copies


def _resemblance(copy: Copy, known: list[Copy]) -> tuple[bool, bool]:
    return any(copy.file == k.file for k in known), any(copy.text == k.text for k in known)


def _without_entries(files: Tree, removed: str, successors: Set[str]) -> dict[str, str]:
    texts = {}
    for name in filter(is_kustomization, files.entries):
        with suppress(DocumentError):
            stream = Stream(read_text(files, name), name=name)
            for number, part in enumerate(stream.parts):
                references = find_file_references(part.document.root)
                entries = {entry.package_relative_path(name): entry for entry in references}
                if {removed, *successors} <= entries.keys():
                    edit = DeleteEntry(entries[removed].collection, entries[removed].position)
                    texts[name] = stream.render({number: apply_edits(part.document, [edit])})
    return texts
