"""Report the protected items of a `List` that the merge cannot follow.

The merge protects the items of a List that stays in place. It does not follow an item into another
List or to a new name, and adds a new List whole.
"""

from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import MISSING
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.policy import Policy, Target, short_name
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.identity import parse_identity
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState, MemoryTree
from pkgupdate.planning.policy.package_places import PackagePlaces
from pkgupdate.schema.lists import LIST_KIND
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_NAMED: Final = 3


def broken_protection_notes(
    policy: Policy, changes: Sequence[FileChange], decisions: Sequence[Decision]
) -> Iterator[NamedNote]:
    """Yield a note for each protected item of a List that is changed, or may be deployed twice."""
    # An answer overrides a protection, but only where it was given.
    questions = (question for decision in decisions for question in decision.questions)
    answered = {question.file for question in questions if question.key in policy.choices}
    yield from _doubled_items(changes, (d for d in decisions if d.file not in answered))
    yield from _changed_items(policy.protected, [c for c in changes if c.path not in answered])


def _doubled_items(
    changes: Sequence[FileChange], decisions: Iterable[Decision]
) -> Iterator[NamedNote]:
    """Report the items that a protection keeps while the update adds a possible successor."""
    kept = [
        identity
        for d in decisions
        if d.rule is Rule.PROTECTED and d.path[:1] == ("items",) and d.upstream is MISSING
        if (identity := parse_identity(d.local))
    ]
    if not kept:
        return
    before = {key for change in changes for key in _resource_keys(change.path, change.before)}
    after = {key for change in changes for key in _resource_keys(change.path, change.after)}
    for identity in kept:
        added = (
            f"{kind}/{name} in {file}"
            for file, kind, _, name in sorted(after - before)
            if kind == identity.kind
        )
        if successors := list(added):
            text = (
                f"a protection keeps {identity.kind}/{identity.name}, which upstream removed from "
                f"a List, and the update adds {abbreviate_names(successors, most=_MAX_NAMED)}; "
                "if upstream renamed or moved it, it is now deployed twice"
            )
            yield NamedNote(Note.PROTECTION_NOT_FOLLOWED, printable(text))


def _resource_keys(path: str, file: FileState | None) -> Iterator[tuple[str, str, str, str]]:
    if file and path.endswith(MANIFEST_SUFFIXES):
        for resource in split_manifests(path, decode_lenient(file.content)):
            yield path, resource.kind, resource.namespace, resource.name


def _changed_items(
    protected: Iterable[Target], changes: Sequence[FileChange]
) -> Iterator[NamedNote]:
    """Report the protected items that the changes add, alter or remove."""
    if not any(_may_hold_list(c.before) or _may_hold_list(c.after) for c in changes):
        return
    before = PackagePlaces(Path(), MemoryTree({c.path: c.before for c in changes if c.before}))
    after = PackagePlaces(Path(), MemoryTree({c.path: c.after for c in changes if c.after}))
    for target in dict.fromkeys(protected):
        for name in sorted(before.listed_names(target) | after.listed_names(target)):
            old, new = before.values_of(target, name), after.values_of(target, name)
            # As for a document, protecting a field does not keep a new resource out.
            if old != new and (old or not target.path):
                yield NamedNote(
                    Note.PROTECTION_NOT_FOLLOWED,
                    f"the protection {printable(str(target))} did not hold for "
                    f"{printable(short_name(name))}, because it came into a List or left one; "
                    "check its values, and that it is defined once",
                )


def _may_hold_list(state: FileState | None) -> bool:
    return state is not None and bool(LIST_KIND.search(decode_lenient(state.content)))
