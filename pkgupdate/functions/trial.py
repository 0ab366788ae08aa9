"""Run the built-in functions on a copy, to find upstream's additions that still need them."""

from __future__ import annotations

from collections.abc import Iterable, Set

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.rendering import render
from pkgupdate.functions.steps import steps_of
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, route_of
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import Tree
from pkgupdate.references.files import joined


def unrendered_additions(before: Tree, after: Tree, changes: Iterable[FileChange]) -> list[str]:
    """Return the new or longer files that rendering would change, if the package was rendered.

    A package counts as rendered if the functions change none of its files before the update.
    """
    grown = {
        path
        for path, old, new in changes
        if new and route_of(path) in (Route.RESOURCES, Route.JSON)
        if old is None or new.content.count(b"\n") > old.content.count(b"\n")
    }
    try:
        pending = grown & _changed_by_functions(after, grown) if grown else set()
        is_rendered = bool(pending) and not _changed_by_functions(before, before.entries.keys())
    except PkgUpdateError:  # other checks report a broken pipeline or file
        return []
    return sorted(pending) if is_rendered else []


def _changed_by_functions(tree: Tree, paths: Set[str]) -> set[str]:
    """Render some files, or all if a function reads other resources than its config file."""
    steps = steps_of(tree)
    if all(step.name == "apply-setters" for step in steps):  # the merge substitutes setters
        return set()
    if not any(s.name == "apply-replacements" or {"when", "configRef"} & {*s.entry} for s in steps):
        configs = {joined(s.directory, str(s.entry.get("configPath"))) for s in steps}
        tree = FilteredTree(
            tree, lambda p: p in paths or p in configs or is_kptfile(p) or p.endswith(".krmignore")
        )
    return {change.path for change in render(tree, best_effort=True).changes}
