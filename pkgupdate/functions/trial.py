"""Run the built-in functions on a copy, to find upstream's additions that still need them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence, Set

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.rendering import render
from pkgupdate.functions.steps import PipelineStep, mutator_steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import Tree
from pkgupdate.references.files import join_path


def unrendered_additions(before: Tree, after: Tree, changes: Iterable[FileChange]) -> list[str]:
    """Return the new or longer files that rendering would change, if the package was rendered.

    A package counts as rendered if the functions change none of its files before the update.
    Functions that the update adds do not count, nor do setters, which the merge substitutes.
    """
    grown = {
        path
        for path, old, new in changes
        if new and file_type(path) in (Route.RESOURCES, Route.JSON)
        if old is None or new.content.count(b"\n") > old.content.count(b"\n")
    }
    try:
        old = (
            [step for step in mutator_steps_in_order(before) if step.name != "apply-setters"]
            if grown
            else []
        )
        known = {(step.kptfile, step.name) for step in old}
        new = (
            [s for s in mutator_steps_in_order(after) if (s.kptfile, s.name) in known]
            if old
            else []
        )
        pending = grown & files_changed_by_render(new, after, grown) if new else set()
        is_rendered = bool(pending) and not files_changed_by_render(
            old, before, before.entries.keys()
        )
    except PkgUpdateError:  # other checks report a broken pipeline or file
        return []
    return sorted(pending) if is_rendered else []


def files_changed_by_render(steps: Sequence[PipelineStep], tree: Tree, paths: Set[str]) -> set[str]:
    """Render some files, or all if a function reads other resources than its config file."""
    if not any(s.name == "apply-replacements" or {"when", "configRef"} & {*s.entry} for s in steps):
        configs = {join_path(s.directory, str(s.entry.get("configPath"))) for s in steps}
        tree = FilteredTree(
            tree, lambda p: p in paths or p in configs or is_kptfile(p) or p.endswith(".krmignore")
        )
    return {change.path for change in render(tree, best_effort=True, steps=steps).changes}
