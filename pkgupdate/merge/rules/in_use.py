"""Names that the rest of a document uses: of volumes that are mounted, and of a container's ports.

Where one side takes such a name away, and the other one added a use of it, both changes together
make a pod that never starts, or never becomes ready.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from typing import Final

from pkgupdate.document.values import NULL, MaybeValue, Missing, key_text
from pkgupdate.merge.match.lists import by_name, items_of
from pkgupdate.merge.slots import Slot, SlotSides, data_of
from pkgupdate.paths import Keyed, Path

_PORT: Final = ("name", "containerPort")
"""What others know a container's port by."""


def why_mounted(sides: SlotSides, in_use: Collection[Keyed]) -> str:
    """What still mounts volumes, or one, that one side deleted; empty if nothing does.

    in_use: the volumes that are mounted by what stays, though the same side deleted it.
    """
    original, upstream, local = sides
    if isinstance(original, Missing) or isinstance(upstream, Missing) is isinstance(local, Missing):
        return ""
    other = local if isinstance(upstream, Missing) else upstream
    assert isinstance(other, Slot)
    volumes = items_of(original) or [original.node.data]
    claims = [volume.get("metadata", NULL) for volume in volumes if isinstance(volume, dict)]
    names = {by_name(volume) for volume in (*volumes, *claims)} - {None}
    new = Counter(mounts_in(other.document.data)) - Counter(mounts_in(original.document.data))
    if not names.isdisjoint(new):
        return "the other side added a mount of it"
    return "" if names.isdisjoint(in_use) else "a container that stays mounts it"


def mounts_in(value: MaybeValue) -> Iterator[Keyed]:
    """The names in all mounts of volumes."""
    if isinstance(value, dict):
        if ("mountPath" in value or "devicePath" in value) and (name := by_name(value)):
            yield name
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        yield from mounts_in(item)


def why_port_used(sides: SlotSides, path: Path) -> str:
    """What uses the name or number of a container's port that one side took away; empty: nothing.

    sides: the ports, one of them, or its name or number.
    """
    original, upstream, local = sides
    if isinstance(original, Missing):
        return ""
    field = path[-1] if path else ""
    port = original.collection.data if field in _PORT and original.collection else None
    is_field = isinstance(port, dict) and "containerPort" in port
    before, there, here = (_known_by(data_of(side), is_field=is_field) for side in sides)
    for lost, other in ((before & here - there, local), (before & there - here, upstream)):
        if lost and isinstance(other, Slot):
            had, has = (Counter(_ports_in(side.document.data)) for side in (original, other))
            if not lost.isdisjoint(has - had):
                what = "name" if field == "name" else "number" if is_field else "port"
                return f"the other side added a use of the old {what}"
    return ""


def _known_by(value: MaybeValue, *, is_field: bool) -> set[str]:
    """The name or number itself, or those of the ports."""
    if is_field:
        return set() if isinstance(value, Missing) else {key_text(value)}
    ports = value if isinstance(value, list) else [value]
    return {
        key_text(port[key])
        for port in ports
        if isinstance(port, dict) and "containerPort" in port
        for key in _PORT
        if key in port
    }


def _ports_in(value: MaybeValue) -> Iterator[str]:
    """The names and numbers of ports that probes and the like use."""
    if isinstance(value, dict):
        port = value.get("port", NULL)
        if port != NULL and not isinstance(port, dict | list):
            yield key_text(port)
        value = list(value.values())
    for item in value if isinstance(value, list) else ():
        yield from _ports_in(item)
