"""Report changes that break the pipeline, or that take effect only when it next runs."""

from collections.abc import Iterator
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.functions import (
    CONFIG_REFERENCES,
    may_use_fields,
    pipeline_functions,
)
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.rules.setter_patterns import MARK, substitutable_slots
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.load.setters import FUNCTION, function_config_values
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.fields import find_fields, value_at_path
from pkgupdate.references.index import ReferenceIndex

_SET_NAMESPACE: Final = "set-namespace"


def unapplied_setters(ctx: CheckContext) -> Iterator[Finding]:
    """Report local values whose setters changed; the merge substitutes only upstream's fields."""
    folders = [folder for folder in parent_folders(ctx.results) if _setters_change(ctx, folder)]
    paths = (path for folder in folders for path in ctx.local.paths if is_below(path, folder))
    for manifest in ctx.result.for_files(paths).manifests:
        if MARK not in manifest.text or manifest.is_list_item:
            continue
        enclosing = ctx.setters().enclosing_setters(manifest.file)
        try:
            count = (
                _count_stale_setter_values(manifest.part.document, enclosing[0]) if enclosing else 0
            )
        except DocumentError:
            continue
        if count:
            what = f"{count} values are" if count > 1 else "a value is"
            message = f"its setters changed; {what} substituted when the functions run"
            yield Finding(place_of(manifest), message)


def _setters_change(ctx: CheckContext, folder: str) -> bool:
    kptfile = path_in(folder, KPTFILE)
    if FUNCTION not in ctx.local.text(kptfile):
        return False
    enclosing = ctx.setters().enclosing_setters(kptfile)
    return bool(enclosing) and enclosing[0].merged != enclosing[0].local


def _count_stale_setter_values(document: Document, setters: Setters) -> int:
    """Count the values that match the old setters but not the new ones."""
    substituted = set()
    for slot, value, _ in substitutable_slots(document, setters.local):
        if value == slot.node.data:  # otherwise it was never rendered, or is edited by hand
            substituted.add((id(slot.collection), slot.position))
    count = 0
    for slot, value, missing in substitutable_slots(document, setters.merged):
        was_substituted = (id(slot.collection), slot.position) in substituted
        if was_substituted and not missing and value != slot.node.data:
            count += 1
    return count


def unapplied_namespace(ctx: CheckContext) -> Iterator[Finding]:
    """Report local namespaces that a new or changed `set-namespace` function will override."""
    for folder in sorted(parent_folders(ctx.results)):
        new = _target_namespace(ctx.result, folder)
        if not new or new == _target_namespace(ctx.local, folder):
            continue
        own = _namespaces(ctx.result, folder) - _namespaces(ctx.upstream, folder) - {new, ""}
        if own:
            names = ", ".join(sorted(own))
            message = (
                f"{_SET_NAMESPACE} moves resources from {names} to {new} when the functions run"
            )
            yield Finding(Place(path_in(folder, KPTFILE)), message)


def _namespaces(index: ReferenceIndex, folder: str) -> set[str]:
    inside = index.for_files(path for path in index.paths if is_below(path, folder))
    return {manifest.namespace for manifest in inside.manifests}


def invalid_pipelines(ctx: CheckContext) -> Iterator[Finding]:
    """Report a pipeline that the merge broke, as by removing a local function's config file."""
    for folder in sorted(parent_folders(ctx.results)):
        kptfile = path_in(folder, KPTFILE)
        if not ctx.local.text(kptfile):
            continue
        if problems := _pipeline_problems(ctx.result, folder):
            known = _pipeline_problems(ctx.local, folder) | _pipeline_problems(ctx.upstream, folder)
            for message in sorted(problems - known):
                yield Finding(Place(kptfile), message)


def dangling_config_refs(ctx: CheckContext) -> Iterator[Finding]:
    """Report a function's `configRef` to a resource that the update removes or renames."""
    for path in sorted(filter(is_kptfile, ctx.result.paths)):
        text = ctx.result.text(path)
        if not may_use_fields(text, CONFIG_REFERENCES):
            continue
        for kptfile in split_manifests(path, text):
            for field in CONFIG_REFERENCES:
                for at, ref in find_fields(kptfile.data, f"pipeline.*.*.{field}"):
                    kind, name = str(value_at_path(ref, "kind")), str(value_at_path(ref, "name"))
                    existed = ctx.before.find_by_name(kind, name)
                    if existed and not ctx.result.find_by_name(kind, name):
                        message = f"references {kind} `{name}`, which this update removes"
                        yield Finding(Place(path), message, at)


def _pipeline_problems(index: ReferenceIndex, folder: str) -> set[str]:
    try:
        data = Document(index.text(path_in(folder, KPTFILE))).data
    except DocumentError:
        return set()
    from pkgupdate.kptfile.validation import kptfile_problems

    problems = kptfile_problems(
        data,
        lambda path: path_in(folder, path) in index.paths,
        read=lambda path: index.text(path_in(folder, path)) or None,
    )
    return {problem.message for problem in problems if not problem.may_be_new}


def _target_namespace(index: ReferenceIndex, folder: str) -> str:
    config = function_config_values(index, folder, _SET_NAMESPACE)
    return config.get("namespace") or config.get("name", "")


def mutator_names(index: ReferenceIndex, kptfile: str) -> set[str]:
    """Return the programs that a Kptfile's mutators run."""
    text = index.text(kptfile)
    mutators: list[Value] = []
    if "mutators" in text:
        for manifest in split_manifests(kptfile, text):
            mutators += pipeline_functions(manifest.value, "mutators")
    from pkgupdate.kptfile.function_identity import program_name

    return {program_name(function) or "" for function in mutators}
