"""Read a resource before and after an update, for changes that no single decision shows."""

from collections.abc import Iterator
from functools import cache
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.report.brief import resource_location
from pkgupdate.report.report import Report
from pkgupdate.secrets.printable import redact
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.package.tree import FileState
    from pkgupdate.references.index import Manifest


class ResourceVersions:
    """The resources in the changed files of a report. A document is parsed when it is asked for."""

    def __init__(self, report: Report) -> None:
        self._changes = {change.path: change.as_stored for change in report.changes}
        self._masks = report.masks
        decisions = (item.decision for item in report.items)
        self._moves = {(d.file, d.resource): d.new_path for d in decisions if d.new_path}
        self._manifests = cache(_manifests_by_id)

    def field_versions(
        self, decision: Decision, path: Path
    ) -> tuple[MaybeValue, MaybeValue] | None:
        """Return a field of the decision's resource before and after the update.

        None if that is unknown, or if the field has anything that a report must not show.
        """
        from pkgupdate.secrets.documents import hide_secrets

        file, resource, _ = resource_location(decision)
        new_file = self._moves.get((file, resource), file)
        source, target = self._changes.get(file), self._changes.get(new_file)
        is_private = (
            decision.is_secret or file in self._masks.files or new_file in self._masks.files
        )
        if source is None or target is None or is_private:
            return None
        before = self._manifests(file, source.before).get(resource, [])
        after = self._manifests(new_file, target.after).get(resource, [])
        is_added = decision.is_whole and decision.local is MISSING
        if len(after) != 1 or len(before) != (0 if is_added else 1):
            return None
        if any(manifest.data is None for manifest in (*before, *after)):
            return None
        old = MISSING if is_added else _field(before[0].value, path)
        new = _field(after[0].value, path)
        if any(hide_secrets(value, path) is not value for value in (old, new)):
            return None
        if self._masks.texts and self._masks.matcher.are_in([old, new]):
            return None
        return old, new

    def privileged_containers(self, decision: Decision) -> list[str]:
        """Name the privileged containers that the decision's resource has after the update."""
        change = self._changes.get(decision.file)
        if change is None or decision.is_secret or decision.file in self._masks.files:
            return []
        names: set[str] = set()
        for manifest in self._manifests(decision.file, change.after).get(decision.resource, []):
            if "privileged" in manifest.text:  # spares the parse
                from pkgupdate.package.checks.privileges.fields import privileged_containers

                names |= privileged_containers(manifest)
        return [redact(self._masks.matcher.hide(name)) for name in sorted(names)]

    def resources_in(self, file: str) -> list[str]:
        """Return the resources that a changed file has after the update."""
        change = self._changes.get(file)
        return list(self._manifests(file, change.after)) if change else []


def manifests_of(path: str, file: FileState | None) -> Iterator[Manifest]:
    """Yield the documents of one version of a changed file, except CRDs."""
    if file and path.endswith(MANIFEST_SUFFIXES):
        for manifest in split_manifests(path, decode(file.content) or ""):
            if manifest.kind != CRD_KIND and not manifest.is_list:  # a List's items follow it
                yield manifest


def _manifests_by_id(file: str, state: FileState | None) -> dict[str, list[Manifest]]:
    text = decode(state.content) if state else None
    by_id: dict[str, list[Manifest]] = {}
    for manifest in split_manifests(file, text or ""):
        by_id.setdefault(manifest.id, []).append(manifest)
    return by_id


def _field(value: MaybeValue, path: Path) -> MaybeValue:
    """Follow keys and named items. A position may mean a different item in each version."""
    for segment in path:
        if isinstance(value, dict) and isinstance(segment, str):
            value = value.get(segment, MISSING)
        elif isinstance(segment, Keyed):
            value = next(_items_named(value, segment), MISSING)
        else:
            return MISSING
    return value


def _items_named(items: MaybeValue, key: Keyed) -> Iterator[MaybeValue]:
    if not isinstance(items, list):
        return
    for item in items:
        if isinstance(item, dict) and all(item.get(name) == value for name, value in key.pairs):
            yield item
