"""Edits of recipes by two sides, chosen so that the merge rules allow only one result."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from random import Random
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from .recipe import Block, Entry, Flow, Recipe, Scalar, Side, Text, TextLine, Versions

if TYPE_CHECKING:
    from .recipes import Maker

Collection = Block | Flow | Text

ENDS: Final = ((), ("",), ("", ""))
"""Blank lines below a document."""


class Place(NamedTuple):
    """An entry or a line of a string, with its enclosing collections, outermost first."""

    item: Any
    around: tuple[tuple[Collection, Any], ...]


class Editor:
    """Makes successive edits that do not interfere with each other."""

    def __init__(self, rng: Random, recipe: Recipe, makers: list[Maker]) -> None:
        self.rng = rng
        self.recipe = recipe
        self.makers = makers
        self.edited: set[int] = set()
        """Ids of what was edited, and of everything around it."""
        self.by_side: dict[int, list[tuple[Any, Side]]] = defaultdict(list)
        """For each collection: in which of its items a side edited something."""

    def edit(self, side: Side) -> bool:
        """Make one edit on a side; return False if there is no suitable location."""
        if self.rng.random() < 0.05 and self._document(side):
            return True
        number = self.rng.randrange(len(self.makers))
        document = self.recipe.documents[number]
        if document.added or document.deleted:
            return False
        if self.rng.random() < 0.1 and _edit_header(document.header, side):
            return True
        root = document.root
        kinds: list[Callable[[Place, Side, Maker], bool]] = [
            self._value, self._value, self._value, self._edit_line_comment,
            self._above, self._add, self._add,
            self._delete, self._respell,
        ]  # fmt: skip
        places = list(_places(root, ()))
        for _ in range(20):
            place = self.rng.choice(places)
            below = root.entries[_index(root.entries, place.around[0][1]) :]
            self.makers[number].is_above_base = any(entry.anchor for entry in below)
            if self._is_separate(place, side) and self.rng.choice(kinds)(
                place, side, self.makers[number]
            ):
                for collection, item in place.around:
                    self.by_side[id(collection)].append((item, side))
                    self.edited |= {id(collection), id(item)}
                return True
        return False

    def edit_ends(self) -> None:
        """Change local's blank lines after documents, and its final newline.

        Local wins there: upstream's layout is applied only to unedited documents.
        """
        rng, last = self.rng, self.recipe.last_newline
        if not last.first and rng.random() < 0.7:
            last.first = rng.random() < 0.5
            last.edits["local"] = not last.first
        for document in self.recipe.documents if last.first and not last.edits else ():
            is_clear = not document.added and not document.root.entries[-1].added
            if is_clear and rng.random() < 0.1:
                document.end.first, document.end.edits["local"] = rng.sample(ENDS, 2)

    def _document(self, side: Side) -> bool:
        """Add or delete a whole document (not the first one); False if that is not possible."""
        documents = self.recipe.documents
        if not any(entry.key == "kind" for entry in documents[0].root.entries):
            return False  # without a name, it may be any of several
        position = self.rng.randint(1, len(documents))
        after = documents[position:]
        if any("..." in document.markers for document in after[:2]):
            return False  # it ends the document above
        if len(after) < 2 and not self.recipe.last_newline.first:
            return False
        if after and self.rng.random() < 0.5:
            if after[0].deleted or id(after[0].root) in self.edited:
                return False
            if any(document.added for document in documents[position - 1 :][:3]):
                return False
            after[0].deleted = side
            return True
        position = _beside_others(documents, position, side)
        if any(document.deleted for document in documents[position - 1 :][:2]):
            return False
        maker = self.makers[0].another()
        new = maker.document(len(documents))
        new.added, new.markers = side, ("---",)
        documents.insert(position, new)
        self.makers.insert(position, maker)
        return True

    def _is_separate(self, place: Place, side: Side) -> bool:
        """Return whether a location avoids replaced values and nearby edits of unkeyed lists."""
        for collection, item in place.around:
            if item.added or item.deleted:
                return False
            if _has_keys(collection):
                continue
            items = _items(collection)
            position = _index(items, item)
            for other, by in self.by_side[id(collection)]:
                if by != side and abs(_index(items, other) - position) < 3:
                    return False
        return True

    @staticmethod
    def _is_distinguishable(
        collection: Collection, position: int, is_other: Callable[[Any], Any]
    ) -> bool:
        """Return whether a new item can be distinguished from an edited one."""
        if isinstance(collection, Text) or _has_keys(collection):
            return True
        return not any(map(is_other, collection.entries[max(0, position - 1) :][:3]))

    def _value(self, place: Place, side: Side, maker: Maker) -> bool:
        """Change a scalar or a line, or replace the value with one of a different type."""
        item, inside = place.item, place.around[-1][0]
        versions = item.text if isinstance(item, TextLine) else item.value
        old = versions.first
        if versions.edits or id(old) in self.edited:
            return False
        if item.is_fixed and (isinstance(item, TextLine) or not (item.anchor or item.key == "<<")):
            return False
        if not self._is_distinguishable(
            inside, _index(_items(inside), item), lambda item: item.added
        ):
            return False
        if isinstance(inside, Text):
            new = maker.text_line(inside)
        elif item.key == "<<":
            new = self.rng.choice(maker.bases)
        elif item.anchor and not isinstance(old, Scalar):
            return False  # only maps can be merged by `<<`
        elif item.anchor:
            new = Scalar("new for all", "new for all")
        elif isinstance(inside, Flow) or (isinstance(old, Scalar) and self.rng.random() < 0.9):
            new = maker.scalar(in_flow=isinstance(inside, Flow))
        elif not item.key and _has_keys(inside):
            return False  # without a name in every item, the list would have no keys
        else:
            new = maker.value(len(place.around), in_list=not item.key)
            if not item.key:
                new = maker.item(new).value.first
        if not _is_change(old, new):
            return False
        versions.edits[side] = new
        return True

    def _respell(self, place: Place, side: Side, maker: Maker) -> bool:
        """Change a string's ending or local indent. Upstream's style needs a new value too."""
        text = None if isinstance(place.item, TextLine) else place.item.value.first
        if not isinstance(text, Text) or place.item.value.edits:
            return False
        part, new = text.chomping, maker.chomping()
        if side == "local" and self.rng.random() < 0.5:
            part, new = text.indent, self.rng.choice((1, 2, 3, 4))
        if (
            part.edits
            or new == part.first
            or (side == "upstream" and {part.first, new} != {"", "-"})
        ):
            return False
        part.edits[side] = new
        self.edited.add(id(text))
        return True

    def _edit_line_comment(self, place: Place, side: Side, maker: Maker) -> bool:
        item, inside = place.item, place.around[-1][0]
        if not _has_comments(inside) or item.remark.edits:
            return False
        if not item.key and isinstance(item.value.first, Block):
            return False
        old = item.remark.first
        gap = old[: old.index("#")] if old else " "  # the distance is layout, which local keeps
        new = maker.remark().strip()
        if new == old.strip():
            return False
        new = gap + new if new else ""
        item.remark.edits[side] = new
        return True

    def _above(self, place: Place, side: Side, maker: Maker) -> bool:
        item, inside = place.item, place.around[-1][0]
        if not _has_comments(inside) or item.above.edits or item.is_fixed:
            return False
        if any(entry.is_below_comment and entry.added == side for entry in inside.entries):
            return False  # it may have taken the old one over
        new = maker.comment()
        old = item.above.first
        if new == old or (new[:1] != old[:1] and {*new} & {*old}):
            return False  # what comes on top of a comment may be about more
        item.above.edits[side] = new
        return True

    def _add(self, place: Place, side: Side, maker: Maker) -> bool:
        """Add an item after or before the location."""
        collection = place.around[-1][0]
        items = _items(collection)
        if collection is self.recipe.documents[-1].root and not self.recipe.last_newline.first:
            return False
        position = _index(items, place.item) + (place.item.is_fixed or self.rng.random() < 0.8)
        position = _beside_others(items, position, side)
        if any(item.deleted for item in items[max(0, position - 1) :][:2]):
            return False  # whose blank lines part the new one from its neighbours is left open
        if not self._is_distinguishable(collection, position, lambda item: id(item) in self.edited):
            return False
        new = maker.like(collection, len(place.around))
        if any(_is_same_scalar(item, new) for item in items[max(0, position - 1) :][:2]):
            return False  # which of them is new, and whose the blank lines are, is left open
        if any(_shares_comment(item, new) for item in items[max(0, position - 1) :][:2]):
            return False  # it would stand once, above both
        beside = items[max(0, position - 1) : position + 1]
        if any(getattr(item, "is_below_comment", False) for item in beside):
            return False
        if any(_begins_section(side, new, item) for item in beside):
            return False  # the other one comes first, as it goes on with what is above
        if isinstance(collection, Block) and self.rng.random() < 0.3:
            self._put_below_comment(new, side, beside, items[position:])
        new.added = side
        is_first = all(item.added not in (None, side) for item in items[:position])
        if is_first and not isinstance(new, TextLine):
            new.blanks = 0
        items.insert(position, new)
        self.by_side[id(collection)].append((new, side))
        self.edited.add(id(new))
        return True

    def _put_below_comment(
        self, new: Entry, side: Side, beside: list[Entry], following: list[Entry]
    ) -> None:
        """Insert a new entry between the next entry and its head comments, if any."""
        is_settled = not any(item.added or item.deleted for item in beside)
        if not (is_settled and following and following[0].above.first) or following[0].is_fixed:
            return
        if side not in following[0].above.edits:
            new.is_below_comment, new.blanks, new.above = True, 0, Versions(())
            self.edited.add(id(following[0]))  # so it stays

    def _delete(self, place: Place, side: Side, maker: Maker) -> bool:
        items = _items(place.around[-1][0])
        lasting = [item for item in items if not item.added and not item.deleted]
        if place.item.is_fixed or len(lasting) < 2 or id(place.item) in self.edited:
            return False
        position = _index(items, place.item)
        if any(item.added for item in items[max(0, position - 1) :][:3]):
            return False
        place.item.deleted = side
        return True


def _edit_header(header: Versions, side: Side) -> bool:
    """Edit a header line above a blank line; other comments may describe the first entry."""
    if "" not in header.first or header.edits:
        return False
    header.edits[side] = (f"{header.first[0]} of {side}", *header.first[1:])
    return True


def _begins_section(side: Side, new: Any, beside: Any) -> bool:
    """Return whether both sides add a list item here, and only local's has head comments."""
    if not isinstance(new, Entry) or new.key or beside.added in (None, side):
        return False
    upstream, local = (new, beside) if side == "upstream" else (beside, new)
    return bool(local.above.first) and not upstream.above.first


def _beside_others(items: list[Any], position: int, side: Side) -> int:
    """Return a new item's position. Where both sides add items, local's come first."""
    while side == "upstream" and items[position:] and items[position].added == "local":
        position += 1
    while side == "local" and position and items[position - 1].added == "upstream":
        position -= 1
    return position


def _places(collection: Collection, around: tuple[tuple[Collection, Any], ...]) -> Iterator[Place]:
    for item in _items(collection):
        here = (*around, (collection, item))
        yield Place(item, here)
        value = None if isinstance(item, TextLine) or item.value.edits else item.value.first
        if isinstance(value, Collection):
            yield from _places(value, here)


def _items(collection: Collection) -> list[Any]:
    return collection.parts if isinstance(collection, Text) else collection.entries


def _index(items: list[Any], item: Any) -> int:
    return next(i for i, other in enumerate(items) if other is item)


def _is_same_scalar(item: Any, new: Any) -> bool:
    """Return whether two list items are the same scalar."""
    if isinstance(new, TextLine) or new.key:
        return False
    values = [entry.value.first for entry in (item, new)]
    return all(isinstance(x, Scalar) for x in values) and repr(values[0].data) == repr(
        values[1].data
    )


def _shares_comment(item: Any, new: Any) -> bool:
    """Return whether two new entries have the same head comment."""
    if isinstance(new, TextLine) or not item.added:
        return False
    return bool(new.above.first) and item.above.first == new.above.first


def _has_comments(collection: Collection) -> bool:
    """Return whether the items are on separate lines, and so can have comments."""
    return isinstance(collection, Block) or (isinstance(collection, Flow) and collection.indent > 0)


def _has_keys(collection: Collection) -> bool:
    """Return whether the value is a map or a list of named items."""
    if isinstance(collection, Text):
        return False
    first = collection.entries[0]
    return bool(first.key) or (
        isinstance(first.value.first, Block) and first.value.first.entries[0].key == "name"
    )


def _is_change(old: Any, new: Any) -> bool:
    """Return whether a replaced value differs in more than formatting."""
    if isinstance(old, Scalar) and isinstance(new, Scalar):
        same = repr(old.data) == repr(new.data)
        return not same or (old.text != new.text and old.data == 3.1)  # of numbers it is a change
    return isinstance(old, str) or _kind(old) != _kind(new) or _kind(old) == "empty"


def _kind(value: Any) -> str:
    if isinstance(value, Scalar | Text):
        return "scalar"
    if not value.entries:
        return "empty"
    return "map" if value.entries[0].key else "list"
