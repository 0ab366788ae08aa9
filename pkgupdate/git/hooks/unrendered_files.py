"""Warn if a package is committed with its pipeline's output, but some files lack that output.

No hook sees a clean revert, an autostash or a host's merge. Each can combine a pipeline change with
resources that were rendered without it. `check` looks for that, and so does the hook when the
autostashed change is committed.

    a recent change of the pipeline or its config    a render now changes   result
    was committed with its output                    service.yaml           a warning
    was committed with its output                    nothing                none
    was committed with its output                    a SOPS file's labels   none
    was not: the package is rendered on deployment   service.yaml           none
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.output import PipelineOutput
from pkgupdate.functions.pipeline_change import PipelineChange, local_configs
from pkgupdate.functions.resources import Resources
from pkgupdate.functions.stale_output import StaleFields, added_resources
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.git.driver.locked_versions import locked_commit
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import tree_of_commit
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.step_configs import (
    config_paths,
)
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.rendering.unrendered import PENDING_CHECK
from pkgupdate.planning.trees import changed_paths

_MAX_COMMITS: Final = 10
_MESSAGE: Final = "this package is committed with its pipeline's output, which this file lacks"


def unrendered_file_warnings(root: Path, tree: Tree, mirrors: Sequence[str]) -> list[MergeWarning]:
    """Return the warnings. tree: the package's files, with its subpackages."""
    checkout = Checkout(root)
    folders = (checkout.top / checkout.site.folder).parents
    if any((folder / KPTFILE).is_file() for folder in folders):
        return []  # a parent's pipeline has the last word
    with suppress(PkgUpdateError):  # an invalid pipeline has a finding of its own
        warnings = _missing_output(tree, mirrors)
        changes = _pipeline_changes(checkout, tree) if warnings else ()
        if any(PipelineOutput({"": old}, new, mirrors).has_output for old, new in changes):
            return warnings
    return []


def incomplete_change_warnings(old: Tree, new: Tree, mirrors: Sequence[str]) -> list[MergeWarning]:
    """Warn if a local pipeline change has reached some resources, but not all."""
    warnings: list[MergeWarning] = []
    with suppress(PkgUpdateError):  # `check` reports an invalid pipeline
        if _is_local_change(old, new):
            if PipelineOutput({"": old}, new, mirrors).has_output:
                warnings += _missing_output(new, mirrors)
            warnings += _remaining_output(old, new, mirrors)
    return warnings


def unrendered_update_warnings(
    root: Path, old: Tree, new: Tree, mirrors: Sequence[str]
) -> list[MergeWarning]:
    """Warn about the files of an update, which may have been stashed across a pipeline change."""
    if not _is_update(old, new):
        return []
    written = set(changed_paths(old, new))
    hint = f"After the commit, run `{command('update', PKG, '--render')}`."
    warnings = unrendered_file_warnings(root, new, mirrors)
    pending = (w for w in warnings if w.check == PENDING_CHECK and w.file in written)
    return [warning._replace(hint=hint) for warning in pending]


def _is_update(old: Tree, new: Tree) -> bool:
    return locked_commit(find_kptfile(old)) != locked_commit(find_kptfile(new))


def _is_local_change(old: Tree, new: Tree) -> bool:
    """An update has reported what its own change of the pipeline leaves to do."""
    return not _is_update(old, new) and PipelineChange(old, new).has_other_settings


def _remaining_output(old: Tree, new: Tree, mirrors: Sequence[str]) -> list[MergeWarning]:
    """Name a step's old output, if the change has taken it out of other files."""
    resources = added_resources(new, [])
    stale = [s for s in StaleFields(PipelineChange(old, new), mirrors).find(resources) if s.field]
    without_output = {item.path for item in resources} - {field.resource.path for field in stale}
    if without_output.isdisjoint(changed_paths(old, new)):  # the team means to keep it
        return []
    return [field.warning(PENDING_CHECK) for field in stale]


def _missing_output(tree: Tree, mirrors: Sequence[str]) -> list[MergeWarning]:
    output = PipelineOutput({}, tree, mirrors)
    if output.run_on_files.skipped:  # a skipped step may have the last word
        return []
    paths = output.files_without_output()
    pending = [MergeWarning(PENDING_CHECK, path, "", (), _MESSAGE) for path in paths]
    return pending + output.run_on_files.encryption_warnings


def _pipeline_changes(checkout: Checkout, tree: Tree) -> Iterator[tuple[Tree, Tree]]:
    """Yield the package before each recent local change of its pipeline, and as that was left.

    The output may have a commit of its own, so the second tree is the last one with that pipeline.
    """
    configs = config_paths(steps_in_order(tree), texts_of(tree))
    configs |= {item.path for item in local_configs(Resources(tree))}
    git = Git(checkout.top)

    def package_at(commit: str) -> Tree:
        return tree_of_commit(git, commit).subtree(checkout.site.address).only(tree.entries)

    if checkout.committed_content("HEAD", KPTFILE) and _is_local_change(package_at("HEAD"), tree):
        yield package_at("HEAD"), tree
    last = "HEAD"
    for commit in checkout.commits_changing([KPTFILE, *sorted(configs)])[:_MAX_COMMITS]:
        if checkout.committed_content(f"{commit}^", KPTFILE) is None:
            return
        old, new = package_at(f"{commit}^"), package_at(last)
        last = f"{commit}^"
        if _is_local_change(old, new):
            yield old, new
