"""Run a package's pipelines on what it owns, and not on the rest of its folder."""

from __future__ import annotations

from dataclasses import replace

from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.planning.ciphertext import refuse_copied_ciphertext
from pkgupdate.planning.tracking.own_view import OwnView


def render_own_files(view: OwnView, settings: RenderSettings) -> Rendering:
    """Render a package, and return the changes to its folder."""
    files = view.with_function_configs(view.tree)
    rendering = run_pipelines(files, settings, validates=True)
    refuse_copied_ciphertext(rendering.changes, rendering.applied_to(files))
    return replace(
        rendering,
        changes=view.changes_in_folder(rendering.changes),
        warnings=rendering.warnings + rendering.encryption_warnings,
    )
