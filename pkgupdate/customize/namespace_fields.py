"""Find the fields of a resource that name a namespace, and compute their new values."""

import re
from collections.abc import Iterator, Mapping
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.customize.fields import FieldChange
from pkgupdate.customize.shared_namespaces import OwnResources
from pkgupdate.field_paths import Path
from pkgupdate.profiles import Row
from pkgupdate.references.fields import evaluate_condition, find_fields
from pkgupdate.references.index import labels_at_path
from pkgupdate.settings.customization import EDITION
from pkgupdate.util.regex import regex

_IN_PATCH: Final = regex(
    r"""(?m)(\bnamespace["']?: *["']?|/namespace["']?,?\s+["']?value["']?: *["']?)([\w-]+)"""
)
"""A namespace field, or the value of a JSON patch operation on one."""
_PATCH_KEYS: Final = ("patch", "patches", "jsonOp")
_SELECTS_BUILT_RESOURCES: Final = ("Kustomization", "Component")


class NamespaceMoves(NamedTuple):
    """The namespace rules, for one version of a package.

    own: what the package has in the shared namespaces that move.
    """

    moves: Mapping[str, str]
    edition: int = EDITION
    own: OwnResources = OwnResources()

    @property
    def shared(self) -> set[str]:
        """The namespaces that move although the cluster shares them."""
        names = profiles.names("customize", "shared_namespace") if self.edition > 1 else ()
        return self.moves.keys() & names

    def changes(self, resource: Any, kind: str, text: str) -> Iterator[FieldChange]:
        """Yield a change for each field that names a moved namespace.

        text: the resource's document, which shows cheaply that most rows cannot apply.
        """
        for row, path, fields in self._maps_with_namespace(resource, kind, text):
            moves = self.moves
            if self.shared and not self._leaves_shared_namespace(resource, kind, row, path, fields):
                moves = {old: new for old, new in moves.items() if old not in self.shared}
            yield from _moved_values(fields, row["field"], row.get("pattern"), moves)
        if self.edition > 1:
            yield from self._patch_changes(resource, kind)

    def _maps_with_namespace(
        self, resource: Any, kind: str, text: str
    ) -> Iterator[tuple[Row, Path, dict[Any, Any]]]:
        is_opaque = kind in profiles.names("references", "opaque")
        user_keys = profiles.names("customize", "user_keys")
        for row in profiles.rows("customize", "namespace"):
            kinds, field = row.get("kinds"), row["field"]
            applies = (kind in kinds or "*" in kinds) if kinds else not is_opaque
            if not applies or field not in text or row.get("since", 1) > self.edition:
                continue
            for pattern in row["at"]:
                for path, fields in find_fields(resource, pattern):
                    if not isinstance(fields, dict) or field not in fields:
                        continue
                    if pattern == "**" and path and path[-1] in user_keys:
                        continue
                    if all(evaluate_condition(fields, test) for test in row.get("when", ())):
                        yield row, path, fields

    def _leaves_shared_namespace(
        self, resource: Any, kind: str, row: Row, path: Path, fields: dict[Any, Any]
    ) -> bool:
        """Return whether a field is about the package's own resources, and not the cluster's."""
        if "selector" in row:
            return self.own.has_selected(kind, labels_at_path(resource, row["selector"]))
        if row.get("selects"):
            return False
        name = fields.get("name")
        named_kind = kind if path == ("metadata",) else fields.get("kind")
        if (str(named_kind), str(name)) in self.own.staying:
            return False
        if (
            path[:1] == ("metadata",)
            or kind in _SELECTS_BUILT_RESOURCES
            or not isinstance(name, str)
        ):
            return True
        # `system:serviceaccount:NAMESPACE:NAME`
        own_name = name.rpartition(":")[2] if row.get("pattern") else name
        return self.own.has_name(own_name)

    def _patch_changes(self, resource: Any, kind: str) -> Iterator[FieldChange]:
        for row in profiles.rows("customize", "inline_patch"):
            if kind not in row["kinds"]:
                continue
            for pattern in row["at"]:
                for _, holder in find_fields(resource, pattern):
                    for container, key in _patch_strings(holder):
                        yield FieldChange(container, key, self._moved_in_patch(container[key]))

    def _moved_in_patch(self, patch: str) -> str:
        return _IN_PATCH.sub(lambda field: field[1] + (self.moves.get(field[2]) or field[2]), patch)


def _patch_strings(holder: Any) -> Iterator[tuple[Any, Any]]:
    if isinstance(holder, list):
        yield from ((holder, index) for index, item in enumerate(holder) if isinstance(item, str))
    elif isinstance(holder, dict):
        yield from ((holder, key) for key in _PATCH_KEYS if isinstance(holder.get(key), str))


def _moved_values(
    parent: dict[Any, Any], field: str, pattern: str | None, moves: Mapping[str, str]
) -> Iterator[FieldChange]:
    """Yield the changes to one field. Only a field named `namespace` can be removed."""

    def moved(text: str) -> str:
        if pattern:
            return re.sub(pattern, lambda name: moves.get(name[0]) or name[0], text)
        return moves.get(text) or text

    value = parent[field]
    if isinstance(value, list):
        for position, item in enumerate(value):
            if isinstance(item, str):
                yield FieldChange(value, position, moved(item))
    elif isinstance(value, str):
        is_removed = field == "namespace" and moves.get(value) == ""
        yield FieldChange(parent, field, None if is_removed else moved(value))
