"""Report changes that break the pipeline, or that take effect only when it next runs."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.rules.setter_patterns import MARK, substitutable_slots
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.checks.context import CheckContext, Finding, place_of, split_manifests
from pkgupdate.package.load.setters import FUNCTION, function_config_values
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.fields import find_fields, value_at_path
from pkgupdate.references.index import ReferenceIndex

_SET_NAMESPACE: Final = "set-namespace"


def unapplied_setters(ctx: CheckContext) -> Iterator[Finding]:
    """Report local values whose setters changed; the merge substitutes only upstream's fields."""
    kptfiles = {folder: path_in(folder, KPTFILE) for folder in parent_folders(ctx.results)}
    folders = [
        folder
        for folder, kptfile in kptfiles.items()
        if FUNCTION in ctx.local.text(kptfile)
        if any(run.merged != run.local for run in ctx.setters().enclosing_setters(kptfile)[:1])
    ]
    paths = (path for folder in folders for path in ctx.local.paths if is_below(path, folder))
    for manifest in ctx.result.for_files(paths).manifests:
        if (
            MARK in manifest.text
            and not manifest.is_list_item
            and (runs := ctx.setters().enclosing_setters(manifest.file))
        ):
            with suppress(DocumentError):
                if count := _count_stale_setter_values(manifest.part.document, runs[0]):
                    what = f"{count} values are" if count > 1 else "a value is"
                    yield Finding(
                        place_of(manifest),
                        f"its setters changed; {what} substituted when the functions run",
                    )


def _count_stale_setter_values(document: Document, setters: Setters) -> int:
    """Count the values that match the old setters but not the new ones."""
    substituted = {
        (id(slot.collection), slot.position)
        for slot, value, _ in substitutable_slots(document, setters.local)
        if value == slot.node.data
    }
    return sum(
        not missing
        and value != slot.node.data
        and (id(slot.collection), slot.position) in substituted
        for slot, value, missing in substitutable_slots(document, setters.merged)
    )


def unapplied_namespace(ctx: CheckContext) -> Iterator[Finding]:
    """Report local namespaces that a new or changed `set-namespace` function will override."""
    for folder in sorted(parent_folders(ctx.results)):
        new = _target_namespace(ctx.result, folder)
        if not new or new == _target_namespace(ctx.local, folder):
            continue
        result, upstream = (
            {
                m.namespace
                for m in side.for_files(p for p in side.paths if is_below(p, folder)).manifests
            }
            for side in (ctx.result, ctx.upstream)
        )
        if own := ", ".join(sorted(result - upstream - {new, ""})):
            message = f"{_SET_NAMESPACE} moves resources from {own} to {new} when the functions run"
            yield Finding(Place(path_in(folder, KPTFILE)), message)


def invalid_pipelines(ctx: CheckContext) -> Iterator[Finding]:
    """Report a pipeline that the merge broke, as by removing a local function's config file."""
    for folder in sorted(parent_folders(ctx.results)):
        if ctx.local.text(path_in(folder, KPTFILE)) and (
            found := _pipeline_problems(ctx.result, folder)
        ):
            known = _pipeline_problems(ctx.local, folder) | _pipeline_problems(ctx.upstream, folder)
            for message in sorted(found - known):
                yield Finding(Place(path_in(folder, KPTFILE)), message)


def dangling_config_refs(ctx: CheckContext) -> Iterator[Finding]:
    """Report a function's `configRef` to a resource that the update removes or renames."""
    for path in sorted(filter(is_kptfile, ctx.result.paths)):
        text = ctx.result.text(path)
        for kptfile in split_manifests(path, text) if "configRef" in text else ():
            for at, ref in find_fields(kptfile.data, "pipeline.*.*.configRef"):
                kind, name = str(value_at_path(ref, "kind")), str(value_at_path(ref, "name"))
                if ctx.before.find_by_name(kind, name) and not ctx.result.find_by_name(kind, name):
                    yield Finding(
                        Place(path), f"references {kind} `{name}`, which this update removes", at
                    )


def _pipeline_problems(index: ReferenceIndex, folder: str) -> set[str]:
    try:
        data = Document(index.text(path_in(folder, KPTFILE))).data
    except DocumentError:
        return set()
    from pkgupdate.kptfile.validation import kptfile_problems

    return {
        p.message for p in kptfile_problems(data, lambda path: path_in(folder, path) in index.paths)
    }


def _target_namespace(index: ReferenceIndex, folder: str) -> str:
    config = function_config_values(
        lambda path: index.text(path_in(folder, path)).encode() or None, _SET_NAMESPACE
    )
    return config.get("namespace") or config.get("name", "")
