"""Report a new setter whose placeholder reaches a resource.

Upstream's setter values are examples. A team that has filled in others must fill in this one too:

    upstream's new version                                      warning
    adds a resource with `dns-12345 # kpt-set: ${dns}`          yes
    changes `north-prod` to `dns-12345 # kpt-set: ${dns}`       yes
    changes `us-east1` to `us-east1 # kpt-set: ${region}`       no: the value stays
    adds a setter that no field uses                            no
"""

from collections.abc import Iterator

from pkgupdate.document.values import MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.rules.setter_patterns import (
    MARK,
    setter_names,
    setter_pattern,
    substitutable_slots,
)
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.load.setters import FUNCTION
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.index import Manifest


def unfilled_setters(ctx: CheckContext) -> Iterator[Finding]:
    """Report each new setter once, at the first resource that gets its value."""
    reported = set()
    for old, new in _candidates(ctx):
        if MARK not in new.text or new.is_list_item:
            continue
        enclosing = ctx.setters().enclosing_setters(new.file)
        unfilled = _unfilled_values(enclosing[0]) if enclosing else {}
        try:
            names = list(_setters_with_effect(old, new, unfilled)) if unfilled else []
        except DocumentError:
            continue
        for name in names:
            config = ctx.setters().config_file_of(name, new.file)
            if (config, name) not in reported:
                reported.add((config, name))
                message = f"the new setter {name} in {config} still has upstream's value"
                yield Finding(place_of(new), message)


def _candidates(ctx: CheckContext) -> Iterator[tuple[Manifest | None, Manifest]]:
    """A field may have named a setter before upstream defined it. Its file then stays as it is."""
    yield from ctx.changed_resources.added_and_edited
    for folder in sorted(parent_folders(ctx.results)):
        kptfile = path_in(folder, KPTFILE)
        has_setters = FUNCTION in ctx.result.text(kptfile)
        enclosing = ctx.setters().enclosing_setters(kptfile) if has_setters else []
        if enclosing and _unfilled_values(enclosing[0]):
            paths = (path for path in sorted(ctx.result.paths) if is_below(path, folder))
            manifests = filter(is_deployed, ctx.result.for_files(paths).manifests)
            yield from ((manifest, manifest) for manifest in manifests)


def _unfilled_values(setters: Setters) -> dict[str, str]:
    """Return the new setters that have upstream's value, if the team has filled in any other."""
    local, merged, upstream, original, _ = setters
    if all(original.get(name, value) == value for name, value in local.items()):
        return {}
    new_names = merged.keys() - original.keys() - local.keys()
    return {name: merged[name] for name in new_names if merged[name] == upstream.get(name)}


def _setters_with_effect(
    old: Manifest | None, new: Manifest, values: dict[str, str]
) -> Iterator[str]:
    """Yield the setters that give a resource a value which it did not have, or not as often."""
    before = list(_all_values(old.part.document.data)) if old else []
    after = list(_all_values(new.part.document.data))
    for slot, value, _ in substitutable_slots(new.part.document, values):
        written = slot.node.data
        is_same = value == written and before.count(written) >= after.count(written)
        if not is_same:
            yield from (name for name in setter_names(setter_pattern(slot)) if name in values)


def _all_values(data: MaybeValue) -> Iterator[MaybeValue]:
    yield data
    if isinstance(data, dict | list):
        for inner in data.values() if isinstance(data, dict) else data:
            yield from _all_values(inner)
