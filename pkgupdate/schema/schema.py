"""`Schema`, a cursor into the type of a resource.

A `Schema` describes the value at one field path of a document. It knows how a
list merges and what a strategic merge patch does there; `field` and `items` lead further down. All
sources (Kubernetes' own types, CRDs, policies) give the same class, and where nothing is known the
walk goes on with `UNKNOWN`, so that callers need no case for it.

Atomic lists: Kubernetes marks most of its own lists without a key as atomic (arguments, RBAC rules,
tolerations). The mark says that one manager of server-side apply owns the whole list; it does not
say that two people's additions cannot be combined. A mark of the built-in types is therefore only
reported as `atomic`, with no `list_rule`, and such a list merges item by item. An explicit mark in
a CRD or a policy was set by the owners of the type for this purpose: there `list_rule.kind` is
`"atomic"` and the list is one value. See docs/decisions/0003-atomic-lists.md.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Any, Final, Literal, NamedTuple

type Shape = Literal["struct", "map", "list", "scalar", "any"]


@dataclass(frozen=True, slots=True)
class ListRule:
    """How the items of a list are matched.

    kind: `map` matches items by `keys`; `set` holds scalars, each once; `atomic` is one value.
    keys: for `map`, the list-map-keys, else the one patch merge key.
    defaults: the value, as text, of a key that an item may leave out.
    """

    kind: Literal["map", "set", "atomic"]
    keys: tuple[str, ...] = ()
    defaults: Mapping[str, str] = field(default_factory=dict, hash=False)


class Children(NamedTuple):
    """The schemas of a value's named fields, additional keys and list items."""

    fields: Mapping[str, Schema] = {}
    values: Schema | None = None
    item: Schema | None = None


class Schema:
    """The type of one value. Immutable; children are built on first use.

    list_rule: None if this is not a list, or has no declared matching rule.
    atomic: the type calls the list atomic, in whatever sense (see the module's text).
    patch_strategies, patch_merge_key: `patchStrategy` and `patchMergeKey` of the field.
    shape: what kind of value belongs here; `any` if everything may.
    type_name: the struct's name as in Kubernetes' messages, of a list or map that of its elements.
    is_known: False where nothing is known; a custom resource without CRD is not known either,
        though its `metadata` is.
    is_resource: the value is a resource of its own, described by its own apiVersion and kind if it
        has them (see `SchemaSet.resolve`).
    """

    __slots__ = (
        "_children",
        "_expand",
        "atomic",
        "is_known",
        "is_resource",
        "list_rule",
        "patch_merge_key",
        "patch_strategies",
        "shape",
        "type_name",
    )

    def __init__(
        self,
        expand: Callable[[], Children] | None = None,
        *,
        shape: Shape = "any",
        type_name: str = "",
        list_rule: ListRule | None = None,
        atomic: bool = False,
        patch_strategies: tuple[str, ...] = (),
        patch_merge_key: str = "",
        is_known: bool = True,
        is_resource: bool = False,
    ) -> None:
        """`expand` gives the children; it is called at most once. Without it there are none."""
        self._expand = expand
        self._children: Children | None = None if expand else _NO_CHILDREN
        self.shape: Shape = shape
        self.type_name = type_name
        self.list_rule = list_rule
        self.atomic = atomic
        self.patch_strategies = patch_strategies
        self.patch_merge_key = patch_merge_key
        self.is_known = is_known
        self.is_resource = is_resource

    def __repr__(self) -> str:
        name = f" {self.type_name}" if self.type_name else ""
        return f"<Schema {self.shape if self.is_known else 'unknown'}{name}>"

    def field(self, key: str) -> Schema:
        """Return the schema of a map's or struct's value at `key`, else `UNKNOWN`."""
        fields, values, _ = self._children or self._load_children()
        return fields.get(key) or values or UNKNOWN

    def items(self) -> Schema:
        """Return the schema of every item of the list, else `UNKNOWN`."""
        return (self._children or self._load_children()).item or UNKNOWN

    def has_field(self, key: str) -> bool:
        """Return whether the type allows `key`; a map allows every key."""
        fields, values, _ = self._children or self._load_children()
        return key in fields or values is not None

    def _load_children(self) -> Children:
        assert self._expand is not None
        self._children = self._expand()
        return self._children


_NO_CHILDREN: Final = Children()

UNKNOWN: Final = Schema(is_known=False)
"""The schema of an unknown value and all its descendants."""


class Deferred(Schema):
    """A lazy schema; descending to a field does not call `find`.

    Only for callers that need list rules alone, because its `shape` is always `any`.
    """

    __slots__ = ("_find",)

    def __init__(self, find: Callable[[], Schema]) -> None:
        self._find = cache(find)
        self.shape = "any"
        self.type_name = ""

    def __getattr__(self, name: str) -> Any:
        """Delegate to the resolved schema."""
        return getattr(self._find(), name)

    def field(self, key: str) -> Schema:
        """Return the schema of a map's or struct's value at `key`."""
        return Deferred(lambda: self._find().field(key))

    def items(self) -> Schema:
        """Return the schema of every item of the list."""
        return self._find().items()

    def has_field(self, key: str) -> bool:
        """Return whether the type allows `key`."""
        return self._find().has_field(key)
