"""What tells the items of a list apart: the name of an alert, the role of a binding.

People call an item by it, and an edit of one item must never end on another one. In two versions of
a list, it is a field that every item has, the first of these:

1. one that says what an item is about (`alert`, `resources`), in a list of one item, too;
2. another one by which people call items (`host`);
3. one of 1. that some items lack: a default route has no `matches`, and a command no `uses`;
4. any text, or list of texts or maps, in which no two items are alike, maybe in a map
   (`resource.name`).

Those of 2. and 4. of which no value is left in the other version come last. Items that share such a
value (an alert for two severities) are told apart in the same way among themselves.

Items that differ in it are two. But one that kept all the rest, between the same neighbours, only
got another name or address, if that is no wholly different word beside mere numbers and switches.
That tells nothing where the field says for what the rest holds: a rule
for `secrets` is not the one for `configmaps`, although both let people read. Nor does a script or
an expression tell what stands in the place of an item from that.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from itertools import chain
from operator import itemgetter
from typing import Final, NamedTuple, TypeAlias, TypeGuard, TypeVar

from pkgupdate.document.values import NULL, MaybeValue, Value, key_text
from pkgupdate.merge.slots import freeze
from pkgupdate.paths import Keyed
from pkgupdate.regex import regex

TARGETS: Final = (
    *("role", "member", "key", "resources", "resource.name"),
    *("matchers", "matches", "match", "from", "to"),
)
"""Fields that say for what the rest of an item holds: it may be the same for another item."""
PEERS: Final = ("from", "to")
"""Those of them that need no telling in a list of one item."""
_CONDITIONS: Final = ("matchers", "matches", "match", *PEERS)
"""Those of them of a route or of a rule for access, of which the rest says where it leads."""
_ABOUT: Final = ("alert", "id", "job_name", *TARGETS, "uses")
"""Fields that say what an item is about, the best first."""
NAMING: Final = (
    *("alert", "record", "name", "displayName", "title", "id", "role", "member", "job_name"),
    *("host", "path", "port", "containerPort", "key", "kind", "resources", "chart"),
)
"""Fields by which people call items, the best first."""
_COUNTS_AS: Final = {
    "record": "alert",
    "nonResourceURLs": "resources",
    "resourceNames": "resources",
}
"""Fields that some items of a list have in place of another one, or beside it."""

VERSIONS: Final = frozenset(("version", "newTag", "digest", "tag", "targetRevision"))
"""Fields that state the version of what an item names: an image, a chart."""
_NAMES: Final = regex(r"(?i)(?:name|selector)s?$|^image$")
"""Fields that name something, or select it."""
_ONE_WORD: Final = regex(r"[\w.^~*+<>=-]+")
_WORDS: Final = regex(r"[^\W_]+")
_FILE: Final = regex(r"[\w./-]+\.ya?ml")

K = TypeVar("K", bound=Hashable)
_Mark: TypeAlias = frozenset[Hashable]
_NONE: Final[_Mark] = frozenset()
"""The mark of an item without the field."""
_Fields: TypeAlias = list[dict[str, _Mark]]
Items: TypeAlias = Mapping[int, Value]
"""Items of a list by their position."""


class Marks(NamedTuple):
    """What each item of two versions of a list is told by: one value, or the parts of a list.

    alike: what tells those apart that have one mark.
    """

    items: tuple[Items, Items]
    field: str
    before: dict[int, _Mark]
    after: dict[int, _Mark]
    alike: dict[_Mark, Marks]

    def is_name(self, x: int) -> bool:
        """Do people call the first version of an item by what it is told by? A word such as
        `replace` is no name, though no other item here may have it."""
        is_naming = self.field in _ABOUT or self.field in NAMING
        return is_naming or not all(str(part).isalpha() for part in self.before[x])

    def pairs(self, left: AbstractSet[int], right: AbstractSet[int]) -> dict[int, int]:
        """Which of these items are the same one, wherever they stand; only what is certain."""
        found: dict[int, int] = {}
        for marks in self.alike.values():
            found |= marks.pairs(left & marks.before.keys(), right & marks.after.keys())
        for is_whole in (True, False):
            old, new = (
                _holders((i, (marks[i],) if is_whole else marks[i]) for i in places if marks[i])
                for marks, places in (
                    (self.before, left - found.keys()),
                    (self.after, right - {*found.values()}),
                )
            )
            links = {
                (old[part][0], new[part][0])
                for part in old.keys() & new.keys()
                if len(old[part]) == len(new[part]) == 1
            }
            ends = Counter(x for x, _ in links), Counter(y for _, y in links)
            found |= {
                x: y for x, y in links if ends[0][x] == ends[1][y] == 1 and not self.are_apart(x, y)
            }
        return found

    def are_apart(self, x: int, y: int, *, is_in_place: bool = False) -> bool:
        """Are these two items for certain?

        is_in_place: one stands where the other one stood, and no edit of that will end there.
        """
        one, other = self.before[x], self.after[y]
        if one == other:
            return one in self.alike and self.alike[one].are_apart(x, y, is_in_place=is_in_place)
        is_lone = len(self.before) == len(self.after) == 1
        if one and other and (one <= other or one >= other or (is_lone and one & other)):
            return False  # a list that grew, shrank, or has another part
        if is_in_place and any(map(self._is_known_by, one & other)):
            return False
        if is_in_place and self.field not in _CONDITIONS and any(map(_is_said, one | other)):
            return False
        if self.field == "resources" and 2 * len(one & other) >= max(len(one), len(other)):
            return any(isinstance(part, tuple) for part in one ^ other)  # other objects by name
        is_route = is_in_place and self.field in _CONDITIONS
        if self.field in TARGETS and one and other and not is_route:
            return True
        was, now = (dict(_fields(side[i])) for side, i in zip(self.items, (x, y), strict=True))
        was.pop(self.field, None)
        now.pop(self.field, None)
        rest: dict[Value, Value] = {
            name: [part for part in mark if isinstance(part, str)] for name, mark in was.items()
        }
        if was != now or is_in_place or tells_it(rest):
            return was != now
        words, others = ({*_WORDS.findall(" ".join(map(str, mark)))} for mark in (one, other))
        return words.isdisjoint(others)

    def _is_known_by(self, part: Hashable) -> bool:
        """Does no more than one item of each version have this part of a list?"""
        return all(sum(part in m for m in side.values()) < 2 for side in (self.before, self.after))


def marks_of(before: Items, after: Items) -> Marks | None:
    """What tells the items of two versions of a list apart; None: nothing does for certain."""
    old, new = ({i: _fields(item) for i, item in side.items()} for side in (before, after))
    field = _telling_field([*old.values()], [*new.values()])
    if field is None:
        return None
    marks = [{i: fields.get(field, _NONE) for i, fields in side.items()} for side in (old, new)]
    places = [_holders((i, (mark,)) for i, mark in side.items()) for side in marks]
    alike: dict[_Mark, Marks] = {}
    for mark in places[0].keys() & places[1].keys():
        one, other = (at[mark] for at in places)
        if len(one) + len(other) > 2:
            told = marks_of({i: before[i] for i in one}, {i: after[i] for i in other})
            alike |= {mark: told} if told else {}
    return Marks((before, after), field, marks[0], marks[1], alike)


def _telling_field(old: _Fields, new: _Fields) -> str | None:
    """The first field that all items have and that tells them apart, by the rule of this module."""
    if not old or not new:
        return None
    found: list[tuple[tuple[int, ...], str]] = []
    for field in dict.fromkeys(chain.from_iterable(chain(old, new))):
        is_complete = all(field in item for item in chain(old, new))
        if not is_complete and field not in _ABOUT:
            continue
        marks = [{item.get(field, _NONE) for item in side} for side in (old, new)]
        numbers = [(len(marks[0]), len(old)), (len(marks[1]), len(new))]
        repeats = any(number < of for number, of in numbers)
        may_be_lone = field not in PEERS
        tells = all(
            (may_be_lone and number == 1 == of) or 1 < number >= of / 2 for number, of in numbers
        )
        if field in _ABOUT and tells:
            rank = _ABOUT.index(field)
            found.append(((rank,) if is_complete else (len(_ABOUT), 0, 0, 1, rank), field))
            continue
        is_text = not repeats and all(type(p) in (str, tuple) for p in old[0].get(field, ()))
        if is_complete and max(len(old), len(new)) > 1 and (tells if field in NAMING else is_text):
            order = (marks[0].isdisjoint(marks[1]), field not in NAMING, repeats)
            found.append(((len(_ABOUT), *order), field))
    return min(found, key=itemgetter(0))[1] if found else None


def _fields(item: Value, above: str = "") -> dict[str, _Mark]:
    """The scalars and lists in an item, those in its maps by their path."""
    found: dict[str, _Mark] = {}
    for key, value in item.items() if isinstance(item, dict) else ():
        field = above + key_text(key)
        if isinstance(value, dict) and field != "match":  # of which each item has other keys
            found |= _fields(value, f"{field}.")
        elif value != NULL:
            if field == "uses" and isinstance(value, str):  # an action, in any version
                value = value.partition("@")[0]
            parts = value if isinstance(value, list) else [value]
            marks = (_parts(p) or [freeze(p)] for p in parts)
            if field == "resourceNames":
                marks = ([(field, freeze(p))] for p in parts)
            field = _COUNTS_AS.get(field, field)
            found[field] = found.get(field, frozenset()) | frozenset(chain.from_iterable(marks))
    return found


def _parts(item: Value) -> list[Hashable]:
    """What the fields in an item say, one by one, but for the type of a path or header."""
    fields = _fields(item).items()
    return [(field, part) for field, mark in fields if not field.endswith(".type") for part in mark]


def _is_said(part: Hashable) -> bool:
    """Is it a script or an expression, which may change altogether, rather than a name?"""
    return isinstance(part, str) and len(part.split()) > 1


def is_file(item: Value) -> TypeGuard[str]:
    """Is it the name of a YAML file, as in the `resources` of a kustomization?"""
    return isinstance(item, str) and _FILE.fullmatch(item) is not None


def are_two_files(a: Value, b: Value) -> bool:
    """Do both name files, without a word in common?"""
    if not is_file(a) or not is_file(b):
        return False
    names = (text.rpartition("/")[2].partition(".")[0] for text in (a, b))
    words, others = map(_WORDS.findall, names)
    return not any(x.startswith(y) or y.startswith(x) for x in words for y in others)


def tells_it(rest: dict[Value, Value]) -> bool:
    """Does an item hold, its keys left out, what hardly any other one would have alike?

    No number or switch does, nor a single word: there may be few to choose from (`Memory`,
    `string`), if it is not the name of something. What has a version is the thing of its name.
    """
    texts = [*texts_in(rest)]
    return VERSIONS.isdisjoint(map(key_text, rest)) and (
        len(texts) > 1 or any(is_name or not _ONE_WORD.fullmatch(text) for text, is_name in texts)
    )


def texts_in(value: Value, *, is_name: bool = False) -> Iterator[tuple[str, bool]]:
    """The texts in a value; is each the name of something?"""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from texts_in(item, is_name=is_name or bool(_NAMES.search(key_text(key))))
    elif isinstance(value, list):
        for item in value:
            yield from texts_in(item, is_name=is_name)
    elif isinstance(value, str) and value:
        yield value, is_name


def _holders(marks: Iterable[tuple[int, Iterable[K]]]) -> dict[K, list[int]]:
    """Which items have a mark, or a part of one."""
    holders = defaultdict(list)
    for place, parts in marks:
        for part in parts:
            holders[part].append(place)
    return holders


def image_name(image: str) -> str:
    """The image without tag and digest: `localhost:5000/f:v1` is `localhost:5000/f`."""
    directory, slash, last = image.partition("@")[0].rpartition("/")
    return directory + slash + last.partition(":")[0]


def overrides_image(item: MaybeValue) -> TypeGuard[dict[Value, Value]]:
    """Does it say where an image of others comes from, as the `images` of a kustomization do?"""
    return isinstance(item, dict) and (
        not item.keys().isdisjoint(("newName", "newTag")) or item.keys() == {"name", "digest"}
    )


def item_names(items: Sequence[Value]) -> list[str]:
    """What people call the items that a path has by position; '' for one without a name.

    It is the first of its `NAMING` fields that no other item has alike. If they all are there
    twice, as those of two alerts for one thing, it says which of them it is.
    """
    told = _names_in(items)
    numbers = Counter(chain.from_iterable(told))
    seen: Counter[tuple[str, str]] = Counter()
    names = []
    for names_here in told:
        name = next((name for name in names_here if numbers[name] == 1), None)
        if name or not names_here:
            names.append(name[1] if name else "")
            continue
        seen[names_here[0]] += 1
        names.append(f"{names_here[0][1]} ({seen[names_here[0]]})")
    return names


def item_keys(items: Sequence[Value]) -> list[Keyed | None]:
    """What tells the items that a path has by position for good, as policies name them.

    It is the first of their `NAMING` fields that holds one value, which no other item has. None:
    no field tells the item for certain.
    """
    told = _names_in(items)
    numbers = Counter(chain.from_iterable(told))
    return [
        next((Keyed((n,)) for n in here if numbers[n] == 1 and n in fields_of(item).pairs), None)
        for item, here in zip(items, told, strict=True)
    ]


def fields_of(item: Value) -> Keyed:
    """All that a policy may name an item by: its fields that hold one value."""
    fields = item.items() if isinstance(item, dict) else ()
    return Keyed(
        tuple((key_text(k), key_text(v)) for k, v in fields if not isinstance(v, dict | list))
    )


def _names_in(items: Iterable[Value]) -> list[list[tuple[str, str]]]:
    """The `NAMING` fields of each item, with what they say."""
    return [
        [(key, text) for key in NAMING if isinstance(item, dict) and (text := _word(item, key))]
        for item in items
    ]


def _word(item: Mapping[Value, Value], key: str) -> str:
    """The value of a field if it can be a name; of a list (rules for access have one) the first."""
    value = item.get(key, NULL)
    if isinstance(value, list) and value:
        value = value[0]
    text = "" if value == NULL or isinstance(value, dict | list) else key_text(value)
    return "" if any(map(str.isspace, text)) else text
