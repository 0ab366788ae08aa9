"""JSON in common serializer layouts, as a document or embedded in a string."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from random import Random
from typing import Any, Final

import yaml

from .wanted import Wanted

LAYOUTS: Final[list[dict[str, Any]]] = [
    {"separators": (",", ":")},
    {},
    {"indent": 2},
    {"indent": 4},
    {"indent": "\t"},
    {"indent": 2, "separators": (",", " : ")},
]
"""What `json.dumps` is told; those with an indent have a line for each entry."""
HEAD: Final = "apiVersion: v1\nkind: ConfigMap\ndata:\n  shop.json: "
SCALARS: Final = (1, 2.5, True, None, "", "text", "two words", "it's", 'a "b"', "größe", "a: b, c")
KEYS: Final = ("alpha", "beta", "gamma", "delta", "with-dash", "größe", "a b", "10")


@dataclass
class JsonText:
    """An object in which the sides edit different fields. layouts: upstream's and local's.

    is_held: whether it is embedded in a ConfigMap.
    """

    original: dict[str, Any]
    upstream: dict[str, Any]
    local: dict[str, Any]
    layouts: tuple[dict[str, Any], dict[str, Any]]
    is_held: bool

    def sides(self) -> tuple[str, str, str]:
        theirs, ours = self.layouts
        original, upstream = (self._text(x, theirs) for x in (self.original, self.upstream))
        return original, upstream, self._text(self.local, ours)

    def merged(self) -> dict[str, Any]:
        """Take each field from the side that changed it. Local adds and deletes none."""
        return {
            key: self.local[key] if _is_same(self.original.get(key, ...), value) else value
            for key, value in self.upstream.items()
        }

    def wanted(self) -> Wanted:
        return Wanted(self._text(self.merged(), self.layouts[1]).split("\n"))

    def is_read_from(self, text: str) -> bool:
        if self.is_held:
            text = yaml.load(text, yaml.CSafeLoader)["data"]["shop.json"]
        return _is_same(json.loads(text), self.merged())

    def is_sound(self) -> bool:
        return bool(self.original)

    def smaller(self, start: int = 0) -> Iterator[JsonText]:
        for key in [*self.upstream][start:]:
            sides = [
                {k: v for k, v in side.items() if k != key}
                for side in (self.original, self.upstream, self.local)
            ]
            yield replace(self, original=sides[0], upstream=sides[1], local=sides[2])

    def _text(self, data: dict[str, Any], layout: dict[str, Any]) -> str:
        text = json.dumps(data, ensure_ascii=False, **layout)
        if not self.is_held:
            return text + "\n"
        if "\n" not in text:
            quoted = text.replace("'", "''")
            return f"{HEAD}'{quoted}'\n"
        return HEAD + "|\n" + "".join(f"    {line}\n" for line in text.split("\n"))


def random_json(rng: Random) -> JsonText:
    """Generate an object with non-colliding edits on both sides."""
    theirs = ours = rng.choice(LAYOUTS)
    if "indent" in theirs and rng.random() < 0.3:  # what arrives is indented anew, not more
        ours = theirs | {"indent": rng.choice((2, 3, 4, "\t"))}
    keys = rng.sample(KEYS, rng.randint(2, 5))
    original = {key: _value(rng, 0) for key in keys}
    upstream, local = dict(original), dict(original)
    here = rng.choice(keys)
    local[here] = _edited(rng, local[here])
    for key in rng.sample(keys, rng.randint(1, len(keys))):
        if key != here:
            upstream[key] = _edited(rng, upstream[key])
    if rng.random() < 0.5 or upstream == original:
        new = [*upstream.items()]
        key = rng.choice([key for key in KEYS if key not in keys])
        new.insert(rng.randint(0, len(new)), (key, _value(rng, 0)))
        upstream = dict(new)
    elif rng.random() < 0.3:
        del upstream[next(key for key in keys if key != here)]
    return JsonText(original, upstream, local, (theirs, ours), is_held=rng.random() < 0.5)


def _is_same(one: Any, other: Any) -> bool:
    """Return whether two values are equal as JSON. In Python, `1 == True`."""
    return one is not ... and json.dumps(one) == json.dumps(other)


def _value(rng: Random, depth: int) -> Any:
    kind = rng.random() if depth < 3 else 1
    if kind < 0.3:
        return {key: _value(rng, depth + 1) for key in rng.sample(KEYS, rng.randint(0, 3))}
    if kind < 0.6:
        if rng.random() < 0.5:
            return [{"name": f"item-{i}", "x": _value(rng, depth + 1)} for i in range(2)]
        return rng.sample(SCALARS, rng.randint(0, 3))
    return rng.choice(SCALARS)


def _edited(rng: Random, value: Any) -> Any:
    """Add, remove or change an entry, or replace the value."""
    if isinstance(value, dict):
        new = [*value.items()]
        place = rng.randint(0, len(new))
        if place < len(new) and rng.random() < 0.7:
            key, old = new[place]
            new[place : place + 1] = [(key, _edited(rng, old))] * rng.randint(0, 1)
        else:
            key = rng.choice([key for key in KEYS if key not in value])
            new.insert(place, (key, _value(rng, 1)))
        return dict(new)
    if isinstance(value, list):
        if value and rng.random() < 0.3:
            place = rng.randrange(len(value))
            return value[:place] + value[place + 1 :]
        if value and isinstance(value[0], dict):
            return [*value, {"name": f"item-{len(value)}", "x": _value(rng, 1)}]
        value = [*value, next(x for x in SCALARS if not any(_is_same(x, old) for old in value))]
        return value if rng.random() < 0.7 else value[-1:] + value[:-1]
    return next(x for x in rng.sample(SCALARS, len(SCALARS)) if not _is_same(x, value))
