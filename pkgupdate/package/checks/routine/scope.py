"""The conditions of `profiles/routine.toml` that need the rest of the update: a row's `needs`."""

from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import zip_longest
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import to_plain
from pkgupdate.field_paths import Path
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.dangling_names import referenced_key_exists
from pkgupdate.package.checks.routine.change_list import Edit
from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import (
    Manifest,
    Reference,
    ReferenceIndex,
    find_references,
    port_and_label_references,
)
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import VersionStep

_NUMBER: Final = regex(r"(?<!\d)(\d++(?:\.\d++){2,})")
"""Two numbers are too common in other values. An IP address is one match."""
_SELECTOR: Final = regex(r"(?i)selector|affinity|^match[LE]")
_KEY_SOURCES: Final = {"secretKeyRef": "Secret", "configMapKeyRef": "ConfigMap"}


class Scope(NamedTuple):
    """The whole package or build before and after an update.

    steps: those of its packages, and of a chart's program.
    known: the other reasons for a review, including those that are waived.
    renames: old and new names that differ only in a version or a checksum.
    """

    before: ReferenceIndex
    after: ReferenceIndex
    steps: Sequence[VersionStep] = ()
    known: Sequence[MergeWarning] = ()
    renames: Collection[tuple[str, str]] = ()

    def meets(self, edit: Edit, need: str, difference: Difference) -> bool:
        """Evaluate a row's `needs` for one of the differences."""
        return _NEEDS[need](self, edit, difference)


def _moves_only_own_number(scope: Scope, edit: Edit, difference: Difference) -> bool:
    path, old, new = difference[:3]
    # In a kustomization, the number may select a remote base, which nobody has compared.
    if not (isinstance(old, str) and isinstance(new, str)) or is_kustomization(edit.new.file):
        return False
    own = {(*_NUMBER.findall(step.old), *_NUMBER.findall(step.new)) for step in scope.steps}
    pieces = zip_longest(_NUMBER.split(old), _NUMBER.split(new))
    if not all(before == after or (before, after) in own for before, after in pieces):
        return False
    if not any(isinstance(key, str) and _SELECTOR.search(key) for key in path):
        return not _names_object(edit.new, path, new)  # that is a different object
    selected = _selected_objects(edit.old, path, scope.before)
    return bool(selected) and selected == _selected_objects(edit.new, path, scope.after)


def _names_object(owner: Manifest, path: Path, name: str) -> bool:
    rows = profiles.rows("references", "reference")
    references = (reference for row in rows for reference in find_references(owner, row))
    return path == ("metadata", "name") or any(name in (r.name, r.key) for r in references)


def _selected_objects(owner: Manifest, label: Path, index: ReferenceIndex) -> set[str]:
    """Return nothing for a selector whose meaning `profiles/references.toml` does not give."""
    selectors = (r for r in port_and_label_references(owner) if label[: len(r.path)] == r.path)
    with_label = (selector for selector in selectors if label[-1] in dict(selector.labels))
    return {target.owner.id for selector in with_label for target in index.resolve(selector)}


def _has_source_of_variable(scope: Scope, edit: Edit, difference: Difference) -> bool:
    """A pod does not start while a required key is missing."""
    for field, kind in _KEY_SOURCES.items():
        source = value_at_path(to_plain(difference.new), f"valueFrom.{field}")
        if source and value_at_path(source, "optional") is not True:
            name, key = (str(value_at_path(source, part)) for part in ("name", "key"))
            reference = Reference(edit.new.id, (), kind, edit.new.namespace, name, key=key)
            return referenced_key_exists(reference, scope.after)
    return True


_NEEDS: Final[Mapping[str, Callable[[Scope, Edit, Difference], bool]]] = {
    "own-number": _moves_only_own_number,
    "source-of-variable": _has_source_of_variable,
}
