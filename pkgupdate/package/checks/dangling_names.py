"""Report references by name whose resource, data key or variable is missing after the update."""

from collections.abc import Iterable, Iterator, Set
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling import dangling_ports_and_selectors
from pkgupdate.package.model.patches import is_patch
from pkgupdate.references.fields import find_fields, value_at_path
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex, find_references
from pkgupdate.references.mentions import expanded_variables, scalar_tokens


def outgoing_references(ctx: CheckContext, owner: Manifest) -> Iterator[Reference]:
    """Yield a resource's references by name."""
    for row in (*profiles.rows("references", "reference"), *ctx.policy_table_rows("references")):
        if "selector" not in row:
            yield from find_references(owner, row)


def _incoming_references(
    ctx: CheckContext, names: Set[str]
) -> Iterator[tuple[Manifest, Reference]]:
    """Yield the result's references to any of the names. Parses only documents that mention one."""
    for owner in ctx.result.restrict_to_files_with_words(names).manifests:
        if owner.holds_arbitrary_data or ctx.is_ignored(owner.file):
            continue
        if names.isdisjoint(scalar_tokens(owner.text)):
            continue
        for ref in outgoing_references(ctx, owner):
            if ref.name in names:
                yield owner, ref


def target_exists(ref: Reference, index: ReferenceIndex) -> bool:
    """Return whether a resource, generator or template of the index may define the target."""
    namesakes = index.find_by_name(ref.kind, ref.name, ref.namespace)
    return (
        any(not is_patch(manifest, index) for manifest in namesakes)
        or (ref.kind, ref.name) in index.generated_resources
        or index.template_may_define(ref.kind, ref.name)
        or (ref.kind, ref.name) == ("ServiceAccount", "default")  # every namespace has one
    )


def references_to_removed_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report references to resources that the update removes or renames."""
    still_generated = ctx.result.for_files(ctx.changed_files).generated_resources
    names = {old.name for old in ctx.changed_resources.removed}
    names |= {name for _, name in ctx.before.generated_resources - still_generated}
    for owner, ref in _incoming_references(ctx, names):
        is_reported_as_port = (
            ref.port and (dangling_ports_and_selectors, owner.file) in ctx.reported
        )
        if ref.key or is_reported_as_port:
            continue
        if target_exists(ref, ctx.before) and not target_exists(ref, ctx.result):
            message = f"references {ref.kind} `{ref.name}`, which this update removes"
            yield Finding(place_of(owner), message, ref.path, related=f"{ref.kind}/{ref.name}")


def references_to_removed_keys(ctx: CheckContext) -> Iterator[Finding]:
    """Report references to keys that the update removes from a ConfigMap or Secret."""
    names = {new.name for old, new in ctx.changed_resources.edited if _loses_data_key(old, new)}
    for owner, ref in _incoming_references(ctx, names):
        if not ref.key or not referenced_key_exists(ref, ctx.before):
            continue
        if not referenced_key_exists(ref, ctx.result):
            message = f"this update removes the key `{ref.key}` from {ref.kind} `{ref.name}`"
            yield Finding(place_of(owner), message, ref.path)


def _loses_data_key(old: Manifest, new: Manifest) -> bool:
    if new.kind not in ("ConfigMap", "Secret"):
        return False
    return bool(data_keys([old]) - data_keys([new]))


def data_keys(manifests: Iterable[Manifest]) -> set[str]:
    """Return the keys that some ConfigMaps or Secrets have."""
    keys: set[str] = set()
    for manifest in manifests:
        for field in ("data.*", "stringData.*", "binaryData.*"):
            keys.update(str(path[-1]) for path, _ in find_fields(manifest.data, field))
    return keys


def referenced_key_exists(ref: Reference, index: ReferenceIndex) -> bool:
    """Return whether a ConfigMap or Secret of the index has the key."""
    return ref.key in data_keys(index.find_by_name(ref.kind, ref.name, ref.namespace))


def new_dangling_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report references that upstream adds to a resource that was removed or renamed locally."""
    if not ctx.original.paths:  # a first fetch
        return
    added: list[tuple[Manifest, Reference]] = []
    for old, new in ctx.restructured_resources:
        added += [(new, ref) for ref in _added_references(ctx, old, new)]
    if not added:
        return
    names = {ref.name for _, ref in added}
    original = ctx.original.for_files(ctx.customized_files).restrict_to_files_with_words(names)
    local = ctx.local.for_files(ctx.customized_files).restrict_to_files_with_words(names)
    for owner, ref in added:
        # Namespaces are ignored: a fork often moves everything to its own when it renders.
        fetched = original.find_by_name(ref.kind, ref.name)
        kept = local.find_by_name(ref.kind, ref.name)
        if len(kept) >= len(fetched) or ctx.before.find_by_name(ref.kind, ref.name):
            continue
        if not target_exists(ref._replace(namespace=""), ctx.result):
            message = f"references {ref.kind} `{ref.name}`, which was removed or renamed locally"
            yield Finding(place_of(owner), message, ref.path)


def _added_references(
    ctx: CheckContext, old: Manifest | None, new: Manifest
) -> Iterator[Reference]:
    known = {(ref.kind, ref.name) for ref in outgoing_references(ctx, old)} if old else set()
    for ref in outgoing_references(ctx, new):
        if not ref.key and (ref.kind, ref.name) not in known:
            yield ref


class _Unexpanded(NamedTuple):
    path: Path
    variable: str
    problem: str


def unexpanded_variables(ctx: CheckContext) -> Iterator[Finding]:
    """Report a `$(VAR)` that expands on every side that has it, but not in the result."""
    hint = "Define the variable in `env`, above the entries that use it."
    for new, sides in ctx.resources_from_both_sides:
        if not sides or "$(" not in new.text or new.holds_arbitrary_data:
            continue
        for path, variable, problem in _unexpanded_references(new):
            on_sides = {use.variable for side in sides for use in _unexpanded_references(side)}
            if variable not in on_sides:
                yield Finding(
                    place_of(new), f"uses $({variable}), which {problem}", path, hint=hint
                )


def _unexpanded_references(manifest: Manifest) -> Iterator[_Unexpanded]:
    for field in ("**.containers.*", "**.initContainers.*"):
        for at, container in find_fields(manifest.data, field):
            yield from _unexpanded_in_container(container, at)


def _unexpanded_in_container(container: Any, at: Path) -> Iterator[_Unexpanded]:
    env = list(find_fields(container, "env.*", at))
    names = [value_at_path(entry, "name") for _, entry in env]
    # An entry of `env` sees only the entries above it. The other fields see all.
    uses = []
    for position, (path, entry) in enumerate(env):
        uses.append((path, value_at_path(entry, "value"), names[:position]))
    for key in ("command", "args"):
        uses.append(((*at, key), value_at_path(container, key), names))
    for path, expression in find_fields(container, "volumeMounts.*.subPathExpr", at):
        uses.append((path, expression, names))
    for path, text, visible in uses:
        for variable in expanded_variables(str(text)):
            if variable in visible:
                continue
            if variable in names:
                yield _Unexpanded(path, variable, "is defined only later")
            elif not value_at_path(container, "envFrom"):  # which may define anything
                yield _Unexpanded(path, variable, "is not defined")
