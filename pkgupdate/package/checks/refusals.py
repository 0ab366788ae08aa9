"""Report resources that a current cluster refuses, whatever their fields hold."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Final

from pkgupdate import profiles
from pkgupdate.file_names import MANIFEST_SUFFIXES
from pkgupdate.package.checks.context import CheckContext, Finding, place_of, split_manifests
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.regex import regex

MAX_ANNOTATIONS: Final = 262_144
"""The bytes that all annotations may have. Client-side apply stores the whole object in one."""
_LAYOUT: Final = regex(r"\n *(?:#.*)?")
_API_VERSION: Final = regex(r"""(?m)^\W*apiVersion["']?: *["']?([\w./]+beta\d)""")


def removed_apis(ctx: CheckContext) -> Iterator[Finding]:
    """Report resources that are added with, or switched to, an API version that was removed."""
    for old, new in ctx.changed_resources.added_and_edited:
        version = _API_VERSION.search(new.text) if new.is_built_in else None
        if not version or (old and version[1] in _API_VERSION.findall(old.text)):
            continue
        for row in profiles.rows("removed_apis", "removed"):
            kinds = row["versions"].get(version[1], ())
            if new.kind in kinds and not any(
                m.kind == new.kind and version[1] in m.text for m in ctx.changed_resources.removed
            ):
                message = f"Kubernetes {row['release']} removed {new.kind} from {version[1]}"
                yield Finding(place_of(new), message, ("apiVersion",))


def oversized_resources(ctx: CheckContext) -> Iterator[Finding]:
    """Report the first resources that need server-side apply. Later ones are not reported."""
    paths = [c.path for c in ctx.changes if c.path.endswith(MANIFEST_SUFFIXES)]
    large = [
        p for p in paths if _may_exceed_annotation_limit(ctx.full_text(p)) and not ctx.is_ignored(p)
    ]
    before = [(path, ctx.sources.local.text(path) or "") for path in paths if large]
    # The largest CRD is the likeliest to settle this without parsing.
    before.sort(key=lambda file: ("openAPIV3Schema" not in file[1], -len(file[1])))
    if not any(m for path, text in before for m in oversized_in_file(path, text)):
        for resource in (m for path in large for m in oversized_in_file(path, ctx.full_text(path))):
            message = f"exceeds the {MAX_ANNOTATIONS:,} bytes that client-side apply can record"
            yield Finding(place_of(resource), message)


def _may_exceed_annotation_limit(text: str) -> bool:
    return len(text) > MAX_ANNOTATIONS * 0.6  # quotes and escapes make JSON longer than YAML


def oversized_in_file(path: str, text: str) -> Iterator[Manifest]:
    """Yield the resources of a file that are too large for client-side apply."""
    for resource in split_manifests(path, text) if _may_exceed_annotation_limit(text) else ():
        if not resource.name or "ServerSideApply=true" in resource.text:
            continue
        # Parsing is slow, so the text without comments and indentation decides the clear cases.
        words = (
            _LAYOUT.sub(" ", resource.text) if _may_exceed_annotation_limit(resource.text) else ""
        )
        is_certain = len(words) > MAX_ANNOTATIONS * 1.2
        if is_certain or (
            _may_exceed_annotation_limit(words)
            and _applied_annotations_size(resource) > MAX_ANNOTATIONS
        ):
            yield resource


def _applied_annotations_size(resource: Manifest) -> int:
    """Return the size of the annotations after `kubectl apply`. Go escapes `<`, `>` and `&`."""
    text = json.dumps(resource.data, separators=(",", ":"), ensure_ascii=False)
    own = len(str(value_at_path(resource.data, "metadata.annotations") or ""))
    return len(text.encode(errors="replace")) + 5 * sum(map(text.count, "<>&")) + own
