"""Report references by name whose resource, data key or variable is missing after the update."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Set
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling import dangling_ports_and_selectors
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.paths import Path
from pkgupdate.references.fields import find_fields, value_at_path
from pkgupdate.references.index import Manifest, Reference, ReferenceIndex, find_references
from pkgupdate.references.mentions import scalar_tokens
from pkgupdate.regex import regex

_KEY: Final = regex(r"(?:\n {1,4}|[{,]\s*)[\"']?([\w.-]+)[\"']?:")
_NAME: Final = regex(r"(?:[nN]ame|secret|configmap|serviceAccount)\W*:.*")
_VARIABLE: Final = regex(r"\$\$|\$\(([\w.-]+)\)")


def _outgoing_references(ctx: CheckContext, owner: Manifest) -> Iterator[Reference]:
    for row in (*profiles.rows("references", "reference"), *ctx.policy_table_rows("references")):
        if "selector" not in row:
            yield from find_references(owner, row)


def _incoming_references(
    ctx: CheckContext, names: Set[str]
) -> Iterator[tuple[Manifest, Reference]]:
    """Yield the result's references to any of the names. Parses only documents that mention one."""
    for owner in ctx.result.restrict_to_files_with_words(names).manifests:
        if not (
            owner.holds_arbitrary_data
            or ctx.is_ignored(owner.file)
            or names.isdisjoint(scalar_tokens(owner.text))
        ):
            yield from (
                (owner, ref) for ref in _outgoing_references(ctx, owner) if ref.name in names
            )


def _target_exists(ref: Reference, index: ReferenceIndex) -> bool:
    return (
        not all(
            is_patch(found, index)
            for found in index.find_by_name(ref.kind, ref.name, ref.namespace)
        )
        or (ref.kind, ref.name) in index.generated_resources
        or index.template_may_define(ref.kind, ref.name)
        or (ref.kind, ref.name) == ("ServiceAccount", "default")  # every namespace has one
    )


def references_to_removed_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report references to resources that the update removes or renames."""
    generated = (
        ctx.before.generated_resources - ctx.result.for_files(ctx.changed_files).generated_resources
    )
    names = {old.name for old in ctx.changed_resources.removed} | {name for _, name in generated}
    for owner, ref in _incoming_references(ctx, names):
        if ref.key or (ref.port and (dangling_ports_and_selectors, owner.file) in ctx.reported):
            continue
        if _target_exists(ref, ctx.before) and not _target_exists(ref, ctx.result):
            yield Finding(
                place_of(owner),
                f"references {ref.kind} `{ref.name}`, which this update removes",
                ref.path,
            )


def references_to_removed_keys(ctx: CheckContext) -> Iterator[Finding]:
    """Report references to keys that the update removes from a ConfigMap or Secret."""
    names = {
        new.name
        for old, new in ctx.changed_resources.edited
        if new.kind in ("ConfigMap", "Secret")
        if set(_KEY.findall(old.text)) - set(_KEY.findall(new.text))
        and _data_keys([old]) - _data_keys([new])
    }
    for owner, ref in _incoming_references(ctx, names):
        if (
            ref.key
            and _referenced_key_exists(ref, ctx.before)
            and not _referenced_key_exists(ref, ctx.result)
        ):
            yield Finding(
                place_of(owner),
                f"this update removes the key `{ref.key}` from {ref.kind} `{ref.name}`",
                ref.path,
            )


def _data_keys(manifests: Iterable[Manifest]) -> set[object]:
    fields = ("data.*", "stringData.*", "binaryData.*")
    return {
        path[-1] for m in manifests for field in fields for path, _ in find_fields(m.data, field)
    }


def _referenced_key_exists(ref: Reference, index: ReferenceIndex) -> bool:
    return ref.key in _data_keys(index.find_by_name(ref.kind, ref.name, ref.namespace))


def new_dangling_references(ctx: CheckContext) -> Iterator[Finding]:
    """Report references that upstream adds to a resource that was removed or renamed locally."""
    added = [
        found
        for pair in ctx.restructured_resources
        if ctx.original.paths
        for found in _added_references(ctx, *pair)
    ]
    if not added:
        return
    names = {ref.name for _, ref in added}
    before, after = (
        s.for_files(ctx.customized_files).restrict_to_files_with_words(names)
        for s in (ctx.original, ctx.local)
    )
    for owner, ref in added:
        # Namespaces are ignored: a fork often moves everything to its own when it renders.
        if (
            len(before.find_by_name(ref.kind, ref.name))
            > len(after.find_by_name(ref.kind, ref.name))
            and not ctx.before.find_by_name(ref.kind, ref.name)
            and not _target_exists(ref._replace(namespace=""), ctx.result)
        ):
            message = f"references {ref.kind} `{ref.name}`, which was removed or renamed locally"
            yield Finding(place_of(owner), message, ref.path)


def _added_references(
    ctx: CheckContext, old: Manifest | None, new: Manifest
) -> Iterator[tuple[Manifest, Reference]]:
    if (
        old
        and not ctx.policy_table_rows("references")
        and _NAME.findall(old.text) == _NAME.findall(new.text)
    ):
        return
    known = {(ref.kind, ref.name) for ref in _outgoing_references(ctx, old)} if old else set()
    yield from (
        (new, r)
        for r in _outgoing_references(ctx, new)
        if not r.key and (r.kind, r.name) not in known
    )


def unexpanded_variables(ctx: CheckContext) -> Iterator[Finding]:
    """Report a `$(VAR)` that expands on every side that has it, but not in the result."""
    for new, sides in ctx.resources_from_both_sides:
        if sides and "$(" in new.text and not new.holds_arbitrary_data:
            for path, name, problem in _unexpanded_references(new):
                if all(
                    name != other for side in sides for _, other, _ in _unexpanded_references(side)
                ):
                    hint = "Define the variable in `env`, above the entries that use it."
                    yield Finding(
                        place_of(new), f"uses $({name}), which {problem}", path, hint=hint
                    )


def _unexpanded_references(manifest: Manifest) -> Iterator[tuple[Path, str, str]]:
    for field in ("**.containers.*", "**.initContainers.*"):
        for at, container in find_fields(manifest.data, field):
            env = list(find_fields(container, "env.*", at))
            names = [value_at_path(entry, "name") for _, entry in env]
            uses = [(path, value_at_path(entry, "value"), n) for n, (path, entry) in enumerate(env)]
            uses += (
                ((*at, key), value_at_path(container, key), len(env)) for key in ("command", "args")
            )
            uses += (
                (*m, len(env)) for m in find_fields(container, "volumeMounts.*.subPathExpr", at)
            )
            for path, text, position in uses:
                for name in filter(None, _VARIABLE.findall(str(text))):
                    if name in names and names.index(name) >= position:
                        yield path, name, "is defined only later"
                    elif name not in names and not value_at_path(container, "envFrom"):
                        yield path, name, "is no longer defined"
