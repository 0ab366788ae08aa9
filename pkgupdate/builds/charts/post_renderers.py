"""Report the patches in a HelmRelease's `postRenderers` that lose their target.

They are not applied here. But a `target` that selects nothing fails silently, as in an overlay.
"""

from __future__ import annotations

from collections.abc import Iterator

from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.local_patches import selects
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path


def lost_patch_targets(render: Render) -> Iterator[MergeWarning]:
    """Yield a warning about the resource that each such patch used to change."""
    for user in render.users:
        patches = field_values(list(user.post_renderers), "*.kustomize.patches.*")
        for target in (target for patch in patches for target in _targets(patch)):
            old = next((old for old in render.before if selects(target, old)), None)
            if old and not any(selects(target, new) for new in render.after):
                message = f"a patch in `postRenderers` of {user.title} no longer finds this target"
                yield MergeWarning("stale-override", user.file, old.id, (), message)


def _targets(patch: object) -> list[object]:
    if target := value_at_path(patch, "target"):
        return [target]
    documents = split_manifests("", str(value_at_path(patch, "patch") or ""))
    return [{"kind": document.kind, "name": document.name} for document in documents]
