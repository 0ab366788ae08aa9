"""Find local config that stops the sync of an Argo CD `directory` source.

Unlike kustomize, such a source applies resources with the local-config annotation. If the cluster
does not know one's kind, Argo CD applies nothing at all.

    the source starts to read local config of                 result
    a built-in kind, such as a ConfigMap of setters           nothing
    a kind that it applied before, or whose CRD it has        nothing
    any other kind, such as UpdatePolicy or SetLabels         a warning
    the same, as a hook of the type `Skip`                    nothing
"""

from collections.abc import Iterable, Iterator, Sequence

from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.local_config import is_local_config
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest

_HINT = (
    "Exclude the file in the Application's `directory.exclude`, or give the folder a kustomization."
)


def applied_resources(paths: Iterable[str], read: Reader) -> list[Manifest]:
    """Return what a `directory` source applies of its files."""
    resources = []
    for path in sorted(paths):
        documents = split_manifests(path, file_text(read(path)))
        resources += [m for m in documents if m.kind and not _is_skipped(m)]
    return resources


def unknown_kind_warnings(
    before: Sequence[Manifest], after: Sequence[Manifest]
) -> Iterator[MergeWarning]:
    """Report the new local config among a source's `applied_resources` that no cluster knows."""
    known_kinds = {(old.group, old.kind) for old in before}
    for resource in after:
        if resource.is_built_in or (resource.group, resource.kind) in known_kinds:
            continue
        if is_local_config(resource.data or {}) and not _has_crd(resource, after):
            message = (
                "Argo CD applies this local config, and syncs nothing "
                f"if the cluster lacks the kind {resource.kind}"
            )
            yield MergeWarning("build-failed", resource.file, resource.id, (), message, _HINT)


def _is_skipped(resource: Manifest) -> bool:
    hook = "argocd.argoproj.io/hook"
    if hook not in resource.text:
        return False
    return bool(value_at_path(resource.data, f'metadata.annotations["{hook}"]') == "Skip")


def _has_crd(resource: Manifest, resources: Iterable[Manifest]) -> bool:
    crds = (
        m for m in resources if m.kind == CRD_KIND and m.name.partition(".")[2] == resource.group
    )
    return any(value_at_path(crd.data, "spec.names.kind") == resource.kind for crd in crds)
