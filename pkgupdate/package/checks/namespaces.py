"""Report upstream additions that use a namespace which the local package has left."""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from typing import Any, Final

from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.functions import mutator_names
from pkgupdate.package.model.excerpts import without_images
from pkgupdate.package.model.kustomization import enclosing_kustomizations
from pkgupdate.package.model.sources import parent_folders, path_in
from pkgupdate.references.fields import nested_values
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.regex import regex

_FLAG: Final = r"--[\w.-]*namespaces?"
_NAMES: Final = regex(r"\w[\w,-]*")
_BARE_FLAG: Final = regex(_FLAG)
_VARIABLE: Final = regex(r"NAMESPACES?$")
_IN_STRING: Final = regex(
    r"namespace[\"']?: *[\"']?([\w-]+)"
    rf"|{_FLAG}[= ] *[\"']?(\w[\w,-]*)"
    r"|NAMESPACES?[\"']?: *[\"']?(\w[\w,-]*)"
    r"|\.(?<=\w\.)([\w-]+)\.svc\b"  # `re` is fast if every branch begins with a literal
)
"""A namespace in an embedded file, a flag or the DNS name of a Service."""


def vacated_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report new resources and new `namespace` fields, such as the subject of a RoleBinding."""
    for finding, is_field in _uses_of_vacated_namespaces(ctx):
        # A transformer rewrites `namespace` fields, but not flags or DNS names.
        if not (is_field and transformer_sets_namespace(finding.place.file, ctx.result)):
            yield finding


def placeholder_namespaces(ctx: CheckContext) -> Iterator[Finding]:
    """Report additions that stay in upstream's namespace until `set-namespace` runs again."""
    if not any("set-namespace" in ctx.result.text(p) for p in filter(is_kptfile, ctx.result.paths)):
        return
    for finding, is_field in _uses_of_vacated_namespaces(ctx):
        if is_field and _pipeline_sets_namespace(finding.place.file, ctx.result):
            yield finding._replace(message=f"{finding.message}, until you render the package")


def _uses_of_vacated_namespaces(ctx: CheckContext) -> Iterator[tuple[Finding, bool]]:
    """Yield each new use of a vacated namespace, and whether it is in a `namespace` field."""
    if not ctx.original.paths:  # a first fetch
        return
    uses: list[tuple[Manifest, tuple[str, bool]]] = []
    for old, new in ctx.changed_resources.added_and_edited:
        if old and without_images(old.text) == without_images(new.text):
            continue
        before = count_namespace_mentions(old) if old else Counter()
        uses += [(new, use) for use in count_namespace_mentions(new) - before]
    moves = _namespace_replacements(ctx) if uses else {}
    for new, (namespace, is_field) in uses:
        if namespace in moves:
            message = (
                f"{_describe_use(new, namespace, is_field)}, which is `{moves[namespace]}` locally"
            )
            yield Finding(place_of(new), message), is_field


def _describe_use(resource: Manifest, namespace: str, is_field: bool) -> str:
    verb = "is added to" if is_field and resource.namespace == namespace else "references"
    return f"{verb} namespace `{namespace}`"


def count_namespace_mentions(resource: Manifest) -> Counter[tuple[str, bool]]:
    """Count the namespaces in a resource, each with whether it is in a `namespace` field."""
    mentions: Counter[tuple[str, bool]] = Counter()
    if resource.data is None:  # a template, which is only a string
        for in_field, *elsewhere in _IN_STRING.findall(resource.text):
            names = (in_field or "".join(elsewhere)).split(",")
            mentions.update((name, bool(in_field)) for name in names)
    for key, value in nested_values(resource.data):
        if key.endswith("namespace") and isinstance(value, str):
            mentions[value, True] += 1
        for listed in _namespaces_in_value(key, value):
            if match := _NAMES.match(str(listed or "")):
                mentions.update((name, False) for name in match[0].split(","))
    return mentions


def _namespaces_in_value(key: str, value: Any) -> Iterator[Any]:
    """Yield what a variable, a flag or a string gives as a namespace, or as a list of them."""
    if isinstance(value, dict) and _VARIABLE.search(str(value.get("name"))):
        yield value.get("value")
    elif isinstance(value, list):
        for flag, argument in pairwise(value):
            if isinstance(flag, str) and _BARE_FLAG.fullmatch(flag):
                yield argument
    elif isinstance(value, str):
        yield from map("".join, _IN_STRING.findall(value))
        if _VARIABLE.search(key):
            yield value


def _namespace_replacements(ctx: CheckContext) -> dict[str, str]:
    """Map each vacated namespace to its local replacement.

    Heuristic: more of its resources moved to one other namespace than stayed.
    """
    before = _namespaced_keys(ctx.original.for_files(ctx.customized_files))
    after = _namespaced_keys(ctx.local.for_files(ctx.customized_files))
    new_namespace = {(kind, name): namespace for _, kind, namespace, name in sorted(after - before)}
    moved: Counter[tuple[str, str]] = Counter()
    for _, kind, namespace, name in sorted(before - after):
        if (kind, name) in new_namespace:
            moved[namespace, new_namespace[kind, name]] += 1
    if not moved:
        return {}
    stayed = Counter(namespace for _, _, namespace, _ in _namespaced_keys(ctx.local))
    replacements: dict[str, str] = {}
    for (old, new), count in moved.most_common():
        if count > stayed[old]:
            replacements.setdefault(old, new)
    return replacements


def _namespaced_keys(index: ReferenceIndex) -> set[tuple[str, str, str, str]]:
    return {manifest.key for manifest in index.manifests if manifest.namespace}


def transformer_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether a pipeline or kustomization replaces the namespaces that a file has."""
    return _pipeline_sets_namespace(file, index) or _kustomization_sets_namespace(file, index)


def _pipeline_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing pipeline sets the namespace."""
    kptfiles = (path_in(folder, KPTFILE) for folder in parent_folders([file]))
    return any("set-namespace" in mutator_names(index, kptfile) for kptfile in kptfiles)


def _kustomization_sets_namespace(file: str, index: ReferenceIndex) -> bool:
    """Return whether an enclosing kustomization sets the namespace."""
    enclosing = enclosing_kustomizations(index, file, "namespace")
    return any(kustomization.namespace for kustomization in enclosing)
