"""Recognize that downloading a package's source again would change nothing.

A chart is rendered again when its values or options change. The annotation `inputs` holds a hash
of what the stored base was rendered from, so a scheduled run can decide without helm.
"""

from pkgupdate.kptfile.kptfile import HELM, INPUTS, Kptfile
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.source_adapters import chart_source
from pkgupdate.planning.update_options import UpdateRequest
from pkgupdate.sources.base_file import has_recorded_inputs, inputs_hash, read_base
from pkgupdate.sources.masking import Masker
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.verdict.versions import is_exact_version


def snapshot_of_current_source(
    local: Tree, kptfile: Kptfile, version: str, request: UpdateRequest, repositories: Repositories
) -> Snapshot | None:
    """Return the stored base as both sides, if it is known to be that of `version`.

    Only an exact version that the source lists is trusted. Any other name may get new content.
    """
    follows = kptfile.require_upstream()
    if not (version == follows.ref and is_exact_version(version)):
        return None
    base = read_base(local, kptfile)
    if (base.source, base.version) != (follows.repo, version):
        return None
    if version not in repositories.open(follows.repo).refs().tags:
        return None
    if kptfile.source_type == HELM:
        chart = chart_source(kptfile.tracking, request, repositories)
        has_same_inputs = has_recorded_inputs(base, kptfile.tracking, chart.values.values())
        is_replaced = chart.listed_digest(version) not in ("", kptfile.tracking.get("digest"))
        if is_replaced or not has_same_inputs:
            return None
    same = MemoryTree(Masker(base.salt).restore_secrets(base.files, local))
    return Snapshot(same, same, base, base, dict(kptfile.tracking), [])


def with_recorded_inputs(snapshot: Snapshot, before: Kptfile | None = None) -> Snapshot:
    """Record a chart's inputs, unless that would be the only change to the Kptfile `before`."""
    download = snapshot.download
    is_unchanged = before is not None and snapshot.tracking == before.tracking
    if is_unchanged or not (download and download.helm):
        return snapshot
    values = (content for _, content in download.values)
    inputs = inputs_hash(snapshot.new, snapshot.tracking, values)
    return snapshot._replace(tracking=snapshot.tracking | {INPUTS: inputs})
