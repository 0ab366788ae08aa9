"""Report resources that a current cluster refuses, whatever their fields hold."""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.deployers import (
    SERVER_SIDE,
    SYNC_OPTIONS,
    DeployedBy,
    DeployersOf,
    sync_options,
)
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex

MAX_ANNOTATIONS: Final = 262_144
"""The bytes that all annotations may have. Client-side apply stores the whole object in one."""
TOO_LARGE: Final = "too-large-to-apply"
_ARGO_REMEDY: Final = (
    f"Add `{SERVER_SIDE}` to the Application's `syncOptions`, or to the resource's "
    f"annotation `{SYNC_OPTIONS}`."
)
_LAYOUT: Final = regex(r"(?:\r?\n *+(?:#.*)?)++")


def removed_apis(ctx: CheckContext) -> Iterator[Finding]:
    """Report resources that are added with, or switched to, an API version that was removed."""
    for old, new in ctx.changed_resources.added_and_edited:
        version = _removed_version(new)
        if not version or (old and _removed_version(old) == version):
            continue
        removed = (m for m in ctx.changed_resources.removed if m.kind == new.kind)
        if version in map(_removed_version, removed):  # the package already needed that API
            continue
        for row in profiles.rows("removed_apis", "removed"):
            if new.kind in row["versions"].get(version, ()):
                message = f"Kubernetes {row['release']} removed {new.kind} from {version}"
                yield Finding(place_of(new), message, ("apiVersion",), hint=_hint_for(new.kind))


def _hint_for(kind: str) -> str:
    rows = profiles.rows("removed_apis", "without_successor")
    return next((str(row["hint"]) for row in rows if row["kind"] == kind), "")


@cache
def removed_versions() -> frozenset[str]:
    """Return every `apiVersion` in which some kind is no longer served."""
    rows = profiles.rows("removed_apis", "removed")
    return frozenset(version for row in rows for version in row["versions"])


def _removed_version(resource: Manifest) -> str:
    """Return a built-in resource's own `apiVersion` if its text mentions a removed one."""
    if resource.is_built_in and any(version in resource.text for version in removed_versions()):
        # The mention may be in a comment, or in a reference such as `scaleTargetRef`.
        own = resource.reduced_to(abridge_manifest(resource.text))
        return str(value_at_path(own.data, "apiVersion") or "")
    return ""


def may_add_removed_api(ctx: CheckContext) -> bool:
    """Require a changed file that mentions a removed version."""
    texts = map(ctx.result.text, ctx.changed_files)
    return any(version in text for text in texts for version in removed_versions())


def oversized_resources(ctx: CheckContext) -> Iterable[Finding]:
    """Report resources that outgrow client-side apply."""

    def texts_before() -> dict[str, str]:
        return {path: ctx.sources.local.text(path) or "" for path in _changed_manifests(ctx)}

    return newly_oversized(texts_before, _large_changed_files(ctx), ctx.deployers_of)


def newly_oversized(
    texts_before: Callable[[], Mapping[str, str]],
    texts_after: Mapping[str, str],
    deployers_of: DeployersOf,
) -> list[Finding]:
    """Compare the changed files, or the built resources.

    an oversized resource is applied            it is reported
    server-side, or with `Replace=true`         never
    client-side by Argo CD                      unless it had the same problem before
    in an unknown way                           unless any resource had that problem before
    """
    before = cache(lambda: list(_large_resources(texts_before())))
    hints: dict[Manifest, str] = {}
    undecided = []
    for resource in _large_resources(texts_after):
        deployers = deployers_of(resource)
        modes = {d: d.applies_client_side(resource) for d in deployers.known}
        if client_side := [deployer for deployer in modes if modes[deployer]]:
            if _is_oversized(resource) and not _failed_before(resource, before(), client_side):
                hints[resource] = _ARGO_REMEDY
        elif not (modes and deployers.is_complete) or None in modes.values():
            undecided.append(resource)

    # Measuring a resource near the limit needs a parse, and the first usually settles it alone.
    oversized = filter(_needs_server_side_apply, undecided)
    first = next(oversized, None)
    if first and not any(map(_needs_server_side_apply, before())):
        hints |= dict.fromkeys([first, *oversized], "")
    message = f"exceeds the {MAX_ANNOTATIONS:,} bytes that client-side apply can record"
    ordered = sorted(hints, key=lambda resource: resource.file)
    return [Finding(place_of(resource), message, hint=hints[resource]) for resource in ordered]


def _failed_before(
    resource: Manifest, before: Iterable[Manifest], deployers: Sequence[DeployedBy]
) -> bool:
    """The team then applies it in some other way, as with a manual sync."""
    for old in before:
        if old.cluster_key == resource.cluster_key:
            return all(d.applies_client_side(old) for d in deployers) and _is_oversized(old)
    return False


def _changed_manifests(ctx: CheckContext) -> list[str]:
    return [change.path for change in ctx.changes if change.path.endswith(MANIFEST_SUFFIXES)]


def _large_changed_files(ctx: CheckContext) -> dict[str, str]:
    large = (p for p in _changed_manifests(ctx) if _may_exceed_annotation_limit(ctx.full_text(p)))
    return {path: ctx.full_text(path) for path in large if not ctx.is_ignored(path)}


def _large_resources(texts: Mapping[str, str]) -> Iterator[Manifest]:
    # The largest CRD is the likeliest to settle this without parsing.
    ordered = sorted(texts, key=lambda p: ("openAPIV3Schema" not in texts[p], -len(texts[p])))
    for path in ordered:
        if _may_exceed_annotation_limit(texts[path]):
            resources = split_manifests(path, texts[path])
            yield from (m for m in resources if m.name and _may_exceed_annotation_limit(m.text))


def _may_exceed_annotation_limit(text: str) -> bool:
    # Quotes and escapes make JSON longer than YAML.
    return len(text) + _html_escape_size(text) > MAX_ANNOTATIONS * 0.6


def _html_escape_size(text: str) -> int:
    """Return the bytes that Go adds by writing `<`, `>` and `&` as `\\u003c` and so on."""
    return 5 * sum(map(text.count, "<>&"))


def oversized_in_file(path: str, text: str) -> Iterator[Manifest]:
    """Yield the resources of a file that are too large for client-side apply."""
    return filter(_needs_server_side_apply, _large_resources({path: text}))


def _needs_server_side_apply(resource: Manifest) -> bool:
    return SERVER_SIDE not in sync_options(resource) and _is_oversized(resource)


def _is_oversized(resource: Manifest) -> bool:
    # Parsing is slow, so the text without comments and indentation decides the clear cases.
    words = _LAYOUT.sub(" ", resource.text)
    if len(words) > MAX_ANNOTATIONS * 1.2:
        return True
    # A CRD's indentation is layout. That of a dashboard in a ConfigMap is part of a string.
    if resource.kind == "CustomResourceDefinition" and not _may_exceed_annotation_limit(words):
        return False
    return _applied_annotations_size(resource) > MAX_ANNOTATIONS


def _applied_annotations_size(resource: Manifest) -> int:
    """Return the size of the annotations after `kubectl apply`."""
    text = json.dumps(resource.data, separators=(",", ":"), ensure_ascii=False)
    own = len(str(value_at_path(resource.data, "metadata.annotations") or ""))
    return len(text.encode(errors="replace")) + _html_escape_size(text) + own
