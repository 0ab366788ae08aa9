"""Report the patches in a HelmRelease's `postRenderers` that stop working.

the update                                    Flux
renames or removes what a `target` selects    silently deploys without the patch
removes the path of a JSON patch              fails to upgrade the release

The other checks judge the render without these patches.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any, Final

from pkgupdate.builds.charts.paths import is_in_crds_folder
from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.charts.users import ChartUser
from pkgupdate.builds.inputs import find_build_inputs
from pkgupdate.builds.kustomize import Builder, BuildSkipped
from pkgupdate.builds.local_patches import selects
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import relative_path
from pkgupdate.references.index import Manifest
from pkgupdate.sources.helm_hooks import hook_events

_FOLDER: Final = "release"
_RESOURCES: Final = "rendered.yaml"


def stale_post_renderers(render: Render) -> Iterator[MergeWarning]:
    """Yield warnings in the files of the HelmReleases."""
    for user in render.users:
        patches = field_values(list(user.post_renderers), "*.kustomize.patches.*")
        if lost := list(_lost_targets(render, user, patches)):
            yield from lost
        elif error := _new_error(render, patches):
            message = f"a patch in `postRenderers` of {user.title} now fails: {error}"
            yield MergeWarning("stale-override", user.file, "", (), message)


def _lost_targets(
    render: Render, user: ChartUser, patches: Sequence[Any]
) -> Iterator[MergeWarning]:
    for patch in patches:
        for target in _targets(patch):
            old = next((old for old in render.before if selects(target, old)), None)
            if old and not any(selects(target, new) for new in render.after):
                message = f"a patch in `postRenderers` of {user.title} no longer finds this target"
                yield MergeWarning("stale-override", user.file, old.id, (), message)


def _targets(patch: Any) -> list[Any]:
    if target := value_at_path(patch, "target"):
        return [target]
    return [{"kind": document.kind, "name": document.name} for document in _documents(patch)]


def _documents(patch: Any) -> Sequence[Manifest]:
    return split_manifests("", str(value_at_path(patch, "patch") or ""))


def _new_error(render: Render, patches: Sequence[Any]) -> str:
    """Return kustomize's error if it could apply the patches before the update."""
    has_json_patch = any(_is_json_patch(patch) for patch in patches)
    if not has_json_patch:
        return ""
    builder = Builder()
    if not builder.command:
        return ""
    try:
        error = _error_of(builder, patches, _patched_resources(render.after, render.chart))
        if error and _error_of(builder, patches, _patched_resources(render.before, render.chart)):
            return ""
    except BuildSkipped:  # the runner has recorded it
        return ""
    return error


def _is_json_patch(patch: Any) -> bool:
    return any(isinstance(document.data, list) for document in _documents(patch))


def _patched_resources(resources: Sequence[Manifest], chart: str) -> str:
    """Helm installs `crds/` as it is, and only some versions pass hooks to a post-renderer."""
    texts = []
    for resource in resources:
        if not (
            is_in_crds_folder(relative_path(resource.file, chart)) or hook_events(resource.text)
        ):
            texts.append(resource.text)
    return "\n---\n".join(texts)


def _error_of(builder: Builder, patches: Sequence[Any], resources: str) -> str:
    # Flux has no other fields, and `path` would name a file.
    entries = [{key: value_at_path(patch, key) for key in ("patch", "target")} for patch in patches]
    kustomization = json.dumps({"resources": [_RESOURCES], "patches": entries}, default=str)
    files = {
        f"{_FOLDER}/kustomization.yaml": RepositoryFile(kustomization.encode()),
        f"{_FOLDER}/{_RESOURCES}": RepositoryFile(resources.encode(errors="replace")),
    }
    return builder.build(find_build_inputs(_FOLDER, files.get), is_unrestricted=False).error
