"""Report generators that upstream adds to a package whose rendered output is committed."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from pkgupdate import profiles
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.render_record import has_render_condition
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.functions import mutator_names
from pkgupdate.package.checks.patches import became_local_config
from pkgupdate.package.load.setters import FUNCTION
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import is_below, parent_folders, path_in
from pkgupdate.references.index import Manifest

_CHECKED_BY_VALUE: Final = frozenset({FUNCTION, "set-namespace"})
"""Other detectors compare what these functions would write, so they warn only if it differs."""


def unapplied_generators(ctx: CheckContext) -> Iterator[Finding]:
    """Report a new mutator or generator input whose output the package lacks until it is rendered.

    A package that is rendered only on its way to the cluster needs no warning. If nothing shows
    which kind this is, only the removal of a resource, which the output may replace, is reported.
    """
    for folder in sorted(parent_folders(ctx.changed_files)):
        kptfile = path_in(folder, KPTFILE)
        mutators = mutator_names(ctx.result, kptfile) - _CHECKED_BY_VALUE
        if not mutators or kptfile not in ctx.local.paths:
            continue
        new_mutators = mutators - mutator_names(ctx.local, kptfile)
        only_edit = (new_mutators or mutators) <= {*profiles.names("pipeline_edits", "in_place")}
        removed = [] if only_edit else _removed_resources(ctx, folder)
        if new_mutators:
            cause = f"the new function {', '.join(sorted(new_mutators))} has not run"
        elif removed and (inputs := _new_generator_inputs(ctx, folder)):
            cause = f"the functions have not run on the new {', '.join(inputs)}"
        else:
            continue
        is_rendered = _is_rendered(ctx, folder)
        if removed and is_rendered is not False:
            first = f"{removed[0].kind} `{removed[0].name}`"
            yield Finding(Place(kptfile), f"{cause}; its output may replace the removed {first}")
        elif is_rendered:
            yield Finding(Place(kptfile), f"{cause}, but the package is committed rendered")


def _removed_resources(ctx: CheckContext, folder: str) -> list[Manifest]:
    """A resource that only became local config is still there, so no output replaces it."""
    undeployed = (old for old in ctx.changed_resources.removed if is_below(old.file, folder))
    return [old for old in undeployed if not became_local_config(old, ctx.result)]


def _new_generator_inputs(ctx: CheckContext, folder: str) -> list[str]:
    """Name the new custom resources that only functions read."""
    files = [path for path in ctx.changed_files if is_below(path, folder)]
    known = {manifest.key for manifest in ctx.local.for_files(files).manifests}
    inputs = []
    for new in ctx.result.for_files(files).manifests:
        if new.name and not new.is_built_in and not is_deployed(new) and new.key not in known:
            inputs.append(f"{new.kind} `{new.name}`")
    return inputs


def _is_rendered(ctx: CheckContext, folder: str) -> bool | None:
    """Return whether the local files hold the pipeline's output; None if nothing shows it."""
    kptfile = path_in(folder, KPTFILE)
    with suppress(DocumentError):
        if (has_values := ctx.setters().has_rendered_values(folder)) is not None:
            return has_values
    for manifest in split_manifests(kptfile, ctx.local.text(kptfile)):
        if has_render_condition(manifest.data):
            return True
    return None
