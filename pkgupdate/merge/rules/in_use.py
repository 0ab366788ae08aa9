"""Detect a volume or container port that one side removed while the other added a use of it.

Applying both edits would give a pod that never starts or never becomes ready, so they collide.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.values import NULL, MaybeValue, Missing, key_text
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.match.item_names import key_by_name
from pkgupdate.merge.match.rows import list_items
from pkgupdate.merge.slots import Slot, SlotSides, slot_value
from pkgupdate.references.items import nested_maps, scalar_field

_PORT: Final = ("name", "containerPort")
"""The fields by which a container port is referenced."""


def why_volume_needed(sides: SlotSides, in_use: Collection[Keyed]) -> str:
    """Explain why a deleted volume, or list of volumes, is still needed; empty if it is not.

    in_use: volumes mounted by containers that survive their deletion by the same side.
    """
    original, upstream, local = sides
    if isinstance(original, Missing) or isinstance(upstream, Missing) is isinstance(local, Missing):
        return ""
    other = local if isinstance(upstream, Missing) else upstream
    assert isinstance(other, Slot)
    volumes = list_items(original) or [original.node.data]
    claims = [volume.get("metadata", NULL) for volume in volumes if isinstance(volume, dict)]
    names = {key_by_name(volume) for volume in (*volumes, *claims)} - {None}
    new = Counter(mounted_volumes(other.document.data)) - Counter(
        mounted_volumes(original.document.data)
    )
    if not names.isdisjoint(new):
        return "the other side added a mount of it"
    return "" if names.isdisjoint(in_use) else "a retained container mounts it"


def mounted_volumes(value: MaybeValue) -> Iterator[Keyed]:
    """Yield the volume name of every mount."""
    keys = profiles.names("item_references", "mount_path")
    return filter(
        None, (key_by_name(fields) for fields in nested_maps(value) if fields.keys() & keys)
    )


def why_port_needed(sides: SlotSides, path: Path) -> str:
    """Explain why a removed port name or number is still needed; empty if it is not.

    sides: a list of ports, one port, or a port's name or number.
    """
    original, upstream, local = sides
    if isinstance(original, Missing):
        return ""
    field = path[-1] if path else ""
    port = original.collection.data if field in _PORT and original.collection else None
    is_field = isinstance(port, dict) and "containerPort" in port
    before, theirs, ours = (_defined_ports(slot_value(side), is_field=is_field) for side in sides)
    for removed, other in ((before & ours - theirs, local), (before & theirs - ours, upstream)):
        if removed and isinstance(other, Slot):
            had, has = (Counter(_used_ports(side.document.data)) for side in (original, other))
            if not removed.isdisjoint(has - had):
                if field == "name":
                    what = "name"
                else:
                    what = "number" if is_field else "port"
                return f"the other side added a use of the old {what}"
    return ""


def _defined_ports(value: MaybeValue, *, is_field: bool) -> set[str]:
    """Return the port names and numbers in a value."""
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


def _used_ports(value: MaybeValue) -> Iterator[str]:
    """Yield the ports that probes and lifecycle hooks reference."""
    return filter(None, (scalar_field(fields, "port") for fields in nested_maps(value)))
