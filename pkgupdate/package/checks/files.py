"""Report local copies of a file that the update leaves behind."""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from pkgupdate.matching.scores import Features, similarity
from pkgupdate.matching.thresholds import SIMILAR_CONTENT
from pkgupdate.merge.decisions import Kind, Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.match.paths import are_environment_variants
from pkgupdate.package.match.template_files import may_hold_yaml, resource_names
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import old_path


def stale_copies(ctx: CheckContext) -> Iterator[Finding]:
    """Report local copies of a moved file, since only one copy receives upstream's changes."""
    original, upstream, local = ctx.sources
    if local.paths <= original.paths:
        return
    files = {path for path in local.paths if file_type(path) is Route.RESOURCES}
    new = files - original.paths - upstream.paths
    updated = {d.file for d in ctx.decisions if d.kind is Kind.APPLIED}
    moved = []
    for path in sorted(updated & files):
        if path in new or old_path(path, ctx.renamed_folders) != path:
            moved.append(path)
    if not moved:
        return
    # A team moves `web.yaml` to `prod/web.yaml`, and copies it to `staging/web.yaml`.
    variants: Mapping[tuple[str, str], list[str]] = defaultdict(list)
    for path in sorted(new - updated):
        for key in _path_variants(path):
            variants[key].append(path)
    for path in moved:
        others = [other for key in _path_variants(path) for other in variants.get(key, ())]
        copies = [other for other in others if _is_new_variant_copy(ctx, path, other)]
        if copies:
            note = f"upstream's changes were not applied to a possible copy: {', '.join(copies)}"
            yield Finding(Place(path), note)


def locally_deleted_files(ctx: CheckContext) -> set[str]:
    """Return the files that upstream changed, and that the merge takes for deleted as a whole."""
    return {d.file for d in ctx.decisions if d.is_deleted_locally and not d.resource}


def copies_of_templates(ctx: CheckContext) -> Iterator[Finding]:
    """Report a manifest with a changed resource of a template that counts as deleted locally.

    A team saves `web.yaml.template` as `ours.yaml`, and `all.yaml.template` matches just as well.
    """
    original, upstream, local = ctx.sources
    deleted = locally_deleted_files(ctx)
    changed_in: dict[tuple[str, str], str] = {}
    for template in sorted(filter(may_hold_yaml, deleted)):
        kept = {new.bare_text for new in file_documents(upstream, template)}
        for old in file_documents(original, template):
            if old.identity and old.is_named and old.bare_text not in kept:
                changed_in[old.identity.kind, old.identity.name] = template
    if not changed_in:
        return
    unmatched = local.paths - original.paths - upstream.paths - ctx.results.keys()
    for path in sorted(filter(ctx.finder.holds_resources, unmatched)):
        for kind, name in sorted(resource_names(local, path) & changed_in.keys()):
            other_sources = {old.file for old in ctx.original.find_by_name(kind, name)} - deleted
            if not any(map(ctx.finder.holds_resources, other_sources)):
                source = changed_in[kind, name]
                message = f"this file did not get upstream's change to {kind} `{name}` in {source}"
                yield Finding(Place(path), message)


def _path_variants(path: str) -> Iterator[tuple[str, str]]:
    """Yield the path with each component left out in turn; variants share one of these."""
    names = path.split("/")
    return (("/".join(names[:i]), "/".join(names[i + 1 :])) for i in range(len(names)))


def _is_new_variant_copy(ctx: CheckContext, path: str, other: str) -> bool:
    """Return whether `other` is a new variant with a similar resource of the same name."""
    if not are_environment_variants(path, other):
        return False
    if any(other in paths for paths in ctx.local_successors().successor_files.values()):
        return False  # it has an upstream file of its own
    features = _features_by_name(ctx, path)
    others = _features_by_name(ctx, other)
    return any(
        similarity(features[identity], others[identity]) >= SIMILAR_CONTENT
        for identity in features.keys() & others.keys()
    )


def _features_by_name(ctx: CheckContext, file: str) -> dict[Identity | None, Features]:
    """Environments usually differ in the namespace, so the keys lack it."""
    features = {}
    for resource in file_documents(ctx.sources.local, file):
        if not resource.part.is_empty:
            identity = resource.identity
            features[identity and identity.with_name("", identity.name)] = resource.features
    return features
