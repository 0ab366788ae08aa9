"""Warn if a package is committed with its pipeline's output, but some files lack that output.

No hook sees a clean revert, an autostash or a host's merge. Each can combine a pipeline change with
resources that were rendered without it.

    a recent change of the pipeline or its config    a render now changes   result
    was committed with its output                    service.yaml           a warning
    was committed with its output                    nothing                none
    was committed with its output                    a SOPS file's labels   none
    was not: the package is rendered on deployment   service.yaml           none
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.functions.output import PipelineOutput
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.git.driver.locked_versions import locked_commit
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import tree_of_commit
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.rendering.unrendered import PENDING_CHECK

_MAX_COMMITS: Final = 10
_MESSAGE: Final = "this package is committed with its pipeline's output, which this file lacks"


def unrendered_file_warnings(root: Path, tree: Tree, mirrors: Sequence[str]) -> list[MergeWarning]:
    """Return the warnings. tree: the package's own files."""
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
    configs = filter(None, (step.config_file for step in steps_in_order(tree)))
    git = Git(checkout.top)

    def package_at(commit: str) -> Tree:
        return tree_of_commit(git, commit).subtree(checkout.site.address).only(tree.entries)

    last = "HEAD"
    for commit in checkout.commits_changing([KPTFILE, *configs])[:_MAX_COMMITS]:
        if checkout.committed_content(f"{commit}^", KPTFILE) is None:
            return
        old, new = package_at(f"{commit}^"), package_at(last)
        last = f"{commit}^"
        is_update = locked_commit(find_kptfile(old)) != locked_commit(find_kptfile(new))
        if not is_update and PipelineChange(old, new):
            yield old, new
