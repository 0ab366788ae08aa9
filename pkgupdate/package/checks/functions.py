"""How the result of a merge fits the rest of the package: what each file alone cannot tell.

A merge may be right in every file, and leave an image that no node can fetch, a port that a Service
asks for in vain, or a file that nothing builds any more. Nothing is changed for that: it is said.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Place, Rule, Subject
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.policy import Refinements
from pkgupdate.merge.rules.setter_patterns import MARK, fillable
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.checks.dangling_containers import lost_containers
from pkgupdate.package.checks.dangling_items import lost_items
from pkgupdate.package.checks.dangling_ports import lost_uses
from pkgupdate.package.checks.image_overrides import lost_overrides
from pkgupdate.package.checks.new_images import images_from_elsewhere
from pkgupdate.package.load.file_types import Route, is_kustomization, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.load.setters import FUNCTION, PackageSetters, setters_given
from pkgupdate.package.load.sources import Source, Sources, below, folders_of, path_in
from pkgupdate.package.tree import FileState
from pkgupdate.references.files import files_named_in

_SET_NAMESPACE: Final = "set-namespace"


def remarks_on_fit(
    results: Mapping[str, FileState | None],
    sources: Sources,
    setters: PackageSetters,
    refinements: Refinements,
    decisions: Sequence[Decision],
) -> Iterator[Decision]:
    """What is to be said of how the result fits the rest of the package.

    results: what the files that the merge touched end as (None: they go).
    decisions: what is said already.
    """
    if refinements.splits_images:
        lost = [*lost_overrides(results, sources)]
        yield from lost
        told = {decision.file for decision in lost}
        others = {path: state for path, state in results.items() if path not in told}
        yield from images_from_elsewhere(others, sources, decisions)
    if refinements.follows_contents:
        yield from lost_uses(results, sources)
        yield from lost_items(results, sources)
        yield from lost_containers(results, sources)
    if refinements.follows_files and any(map(is_kustomization, results)):
        yield from _unlisted(results, sources)
    if refinements.fills_setters:
        yield from _waiting_values(results, sources.local, setters)
        yield from _left_namespaces(results, sources)


def _unlisted(results: Mapping[str, FileState | None], sources: Sources) -> Iterator[Decision]:
    """Name the files that upstream deleted, and that were built here until now.

    They were edited here, so they stay. Of a folder that still has a kustomization, this is named.
    """
    _, upstream, local = sources
    if not any(is_kustomization(path) and path in local.paths for path in results):
        return
    before = {path: local.text(path) or "" for path in local.paths if is_kustomization(path)}
    changed = {path: state for path, state in results.items() if is_kustomization(path)}
    after = {path: decode(state.content) or "" for path, state in changed.items() if state}
    after |= {path: text for path, text in before.items() if path not in results}
    lost = _named(before) - _named(after)
    gone = {path for path, state in results.items() if state is None}
    for path in sorted(local.paths - upstream.paths - gone) if lost else ():
        folder = path.rpartition("/")[0] if is_kustomization(path) else None
        if path in lost or folder in lost:
            note = "no kustomization names it any more, so that it is not built"
            yield remark(Case(Place(path), subject=Subject.FILE), Rule.DELETE_EDIT, note)


def _named(kustomizations: Mapping[str, str]) -> set[str]:
    """All files and folders that some kustomizations name."""
    return {name for path, text in kustomizations.items() for name in files_named_in(path, text)}


def _waiting_values(
    results: Mapping[str, FileState | None], local: Source, setters: PackageSetters
) -> Iterator[Decision]:
    """Say which resources have values that the functions will change, as their setters changed.

    What upstream has is filled in by the merge; files and fields that it has not stay as they are.
    """
    folders = [
        folder
        for folder in folders_of(results)
        if FUNCTION in (local.text(path_in(folder, KPTFILE)) or "")
        if any(run.merged != run.local for run in setters.around(path_in(folder, KPTFILE))[:1])
    ]
    for path in sorted(local.paths) if folders else ():
        if route_of(path) is not Route.RESOURCES or not any(below(path, f) for f in folders):
            continue
        state = results.get(path, local.state(path))
        text = decode(state.content) if state else None
        runs = setters.around(path)
        for part in Stream(text, name=path).parts if runs and text and MARK in text else ():
            with suppress(DocumentError):
                if number := _number_waiting(part.document, runs[0]):
                    what = f"{number} values are" if number > 1 else "a value is"
                    note = f"its setters changed; {what} filled in when the functions run"
                    place = Place(path, str(identity_of_part(part) or ""))
                    yield remark(Case(place, subject=Subject.RESOURCE), Rule.DERIVED, note)


def _number_waiting(document: Document, setters: Setters) -> int:
    """How many values are as the old setters give them, and not as the new ones do."""
    filled = {
        (id(slot.collection), slot.position)
        for slot, value, _ in fillable(document, setters.local)
        if value == slot.node.data
    }
    return sum(
        not lacking and value != slot.node.data and (id(slot.collection), slot.position) in filled
        for slot, value, lacking in fillable(document, setters.merged)
    )


def _left_namespaces(
    results: Mapping[str, FileState | None], sources: Sources
) -> Iterator[Decision]:
    """Say which namespaces only the team has that a new function of upstream's will empty.

    It puts all resources into one, and may have come in place of setters that name another here.
    """
    _, upstream, local = sources

    def after(path: str) -> FileState | None:
        return results.get(path, local.state(path))

    for folder in sorted(folders_of(results)):
        new = _namespace_given(after, folder)
        if not new or new == _namespace_given(local.state, folder):
            continue
        there = _namespaces(upstream.state, upstream.paths, folder)
        here = _namespaces(after, local.paths | results.keys(), folder)
        if others := ", ".join(sorted(here - there - {new})):
            note = (
                f"{_SET_NAMESPACE} moves what is in {others} here to {new} when the functions run"
            )
            yield remark(Case(Place(path_in(folder, KPTFILE))), Rule.DERIVED, note)


def _namespace_given(state: Callable[[str], FileState | None], folder: str) -> str:
    """Where the functions of a package put all its resources; empty if they do not."""

    def read(path: str) -> bytes | None:
        found = state(path_in(folder, path))
        return found.content if found else None

    given = setters_given(read, _SET_NAMESPACE)
    return given.get("namespace") or given.get("name", "")


def _namespaces(
    state: Callable[[str], FileState | None], paths: Iterable[str], folder: str
) -> Set[str]:
    """The namespaces of all resources in a folder."""
    found = set()
    for path in paths:
        if route_of(path) is Route.RESOURCES and below(path, folder) and (file := state(path)):
            for part in Stream(decode(file.content) or "", name=path).parts:
                if identity := identity_of_part(part):
                    found.add(identity.namespace)
    return found - {""}
