"""Report local functions that select or replace something that upstream renamed or removed."""

import posixpath
from collections.abc import Iterator
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.functions import (
    SECTIONS,
)
from pkgupdate.kptfile.steps import read_steps
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.model.step_configs import (
    config_paths,
)
from pkgupdate.references.fields import field_values, find_fields, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex, labels_at_path
from pkgupdate.references.mentions import mentions_name
from pkgupdate.util.regex import regex

_ITEM_NAME: Final = regex(r"\[\w+=([\w.-]+)\]")
"""The name of a list item in a field path, such as `containers.[name=web].image`."""


def unmatched_functions(ctx: CheckContext) -> Iterator[Finding]:
    """Report selectors and searched values that matched before the update and no longer do."""
    for kptfile in sorted(filter(is_kptfile, ctx.result.paths)):
        folder = posixpath.dirname(kptfile)
        for file, data in _pipeline_documents(ctx, kptfile):
            for at, selector in _target_fields(data, "selector"):
                had_match = _selects_any_resource(ctx.before, folder, selector)
                if had_match and not _selects_any_resource(ctx.result, folder, selector):
                    what = " ".join(map(str, field_values(selector, "kind", "name"))) or "resource"
                    yield Finding(Place(file), f"matches no {what} after this update", at)
            for at, text in _target_fields(data, "searched"):
                for name in _ITEM_NAME.findall(str(text)) or [str(text)]:
                    if _is_name_dropped_upstream(ctx, folder, name):
                        message = f"looks for `{name}`, which upstream renamed or removed"
                        yield Finding(Place(file), message, at)


def _pipeline_documents(ctx: CheckContext, kptfile: str) -> Iterator[tuple[str, Any]]:
    """Yield a Kptfile and the function configs that it references."""
    for manifest in split_manifests(kptfile, ctx.result.text(kptfile))[:1]:
        yield kptfile, manifest.data
        for path in sorted(config_paths(read_steps(kptfile, manifest.value, SECTIONS), ctx.result)):
            yield from ((path, config.data) for config in ctx.result.documents(path))


def _target_fields(data: Any, field: str) -> Iterator[tuple[Path, Any]]:
    for row in profiles.rows("functions", "target"):
        for at, owner in find_fields(data, row.get("at", "")):
            if row.get("image", "") in str(value_at_path(owner, "image")):
                for pattern in row.get(field, ()):
                    yield from find_fields(owner, pattern, at)


def _selects_any_resource(index: ReferenceIndex, folder: str, selector: Any) -> bool:
    return any(is_below(m.file, folder) and _is_selected(m, selector) for m in index.manifests)


def _is_selected(resource: Manifest, selector: Any) -> bool:
    """Compare identifiers and labels. Earlier functions may set the namespace, so it is ignored."""
    if not resource.kind:
        return False
    for field, value in (
        ("kind", resource.kind),
        ("name", resource.name),
        ("group", resource.group),
    ):
        if value_at_path(selector, field) not in (None, "", value):
            return False
    if wanted := value_at_path(selector, "apiVersion") or value_at_path(selector, "version"):
        version = str(value_at_path(resource.data, "apiVersion"))
        if wanted not in (version, version.rpartition("/")[2]):
            return False
    for field in ("labels", "annotations"):
        required = labels_at_path(selector, field)
        if required and not required <= labels_at_path(resource.data, f"metadata.{field}"):
            return False
    return True


def _is_name_dropped_upstream(ctx: CheckContext, folder: str, name: str) -> bool:
    """Return whether upstream's resources no longer mention a name. Local ones may be rendered."""

    def kinds_mentioning(side: ReferenceIndex) -> Iterator[str]:
        for manifest in side.manifests:
            is_input = is_below(manifest.file, folder) and is_deployed(manifest)
            if is_input and mentions_name(manifest.text, name):
                yield manifest.kind

    if any(kinds_mentioning(ctx.upstream)) or not any(kinds_mentioning(ctx.original)):
        return False
    return set(kinds_mentioning(ctx.result)) <= {"ApplyReplacements"}  # the function's own config
