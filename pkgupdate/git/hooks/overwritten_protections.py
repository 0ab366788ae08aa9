"""Stop a merge whose update changes a value that only the other branch protects.

Git calls no driver for a file that one branch changed, so only a hook sees this. An update has
obeyed the protections of its own branch, so a change of those values is a colleague's.
"""

from pathlib import Path

from pkgupdate.advice import shell_line
from pkgupdate.git.driver.colleagues import protections_in
from pkgupdate.git.driver.locked_versions import branches_behind_and_updated, merge_versions
from pkgupdate.git.hooks.findings import Code, PackageProblem, how_to_skip_hooks
from pkgupdate.git.repository.git_state import index_stages
from pkgupdate.git.repository.merge_commits import Operation
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import Tree
from pkgupdate.util.package_site import site_among


def overwritten_protections(root: Path, state: MergeState, package: str) -> list[PackageProblem]:
    """Return the staged values that differ from those of the branch that protects them."""
    sides, operation = state.sides_of(package), state.commits.operation
    if not sides or operation not in (Operation.MERGE, Operation.REBASE):
        return []
    result = state.index.subtree(package)
    packages: Sides[Tree] = sides.map(lambda tree: tree.subtree(package))
    if not (branches := branches_behind_and_updated(packages, result)):
        return []
    behind, updated = branches
    is_incoming = updated is packages.upstream
    obeyed = protections_in(sides.upstream if is_incoming else sides.local, package)
    lacked = protections_in(state.index, package) - obeyed
    if not lacked:
        return []
    policy = Policy(protected=tuple(lacked))
    merge = merge_versions(Sides(behind, result, behind), policy, OnConflict.LOCAL)
    git, site = Git(root), site_among(package, state.index.entries)
    # The driver knows only our protections. It made conflicts of them, which the user decided.
    answered = index_stages(git, "--resolve-undo") if is_incoming else {}
    protecting_commit = state.commits.ours if is_incoming else state.commits.theirs[0]
    problems = []
    for decision in merge.decisions:
        for place in decision.places:
            if place.rule is Rule.PROTECTED and site.path(place.file) not in answered:
                text = f"the update changes {_name_of(place)}, which the other branch protects"
                hint = _hint(git, state, protecting_commit, site.path(place.file))
                problem = PackageProblem(Code.PROTECTED, place.file, 0, text, hint, place.resource)
                problems.append(problem)
    return problems


def _hint(git: Git, state: MergeState, protecting_commit: str, path: str) -> str:
    if not state.commits.is_committed:
        return f"restore the value and stage the file, or commit with {how_to_skip_hooks(git)}"
    # After a rebase, no branch may have the value any more.
    show = shell_line("git", "show", f"{protecting_commit[:12]}:{path}")
    return f"unless you want upstream's value, restore yours from `{show}`, and commit the file"


def _name_of(decision: Decision) -> str:
    from pkgupdate.report.brief import short_field_name, short_name

    resource = short_name(decision.resource) if decision.resource else ""
    field = "" if decision.is_whole else short_field_name(decision)
    return f"{resource} {field}".strip() or "this file"
