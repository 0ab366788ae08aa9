"""Find the warnings about the packages that a merge or a commit affects."""

from collections.abc import Iterable, Iterator, Sequence, Set
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from pkgupdate.advice import PKG, command
from pkgupdate.builds.held_images.check import once_per_remedy
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.hooks.checks import (
    config_after_merge,
    located_warnings,
    merge_warnings,
    path_for_user,
)
from pkgupdate.git.hooks.filtered_merges import unread_file_warnings
from pkgupdate.git.hooks.held_images import held_by_merge
from pkgupdate.git.hooks.merge_builds import check_merged_builds, has_changed_overlay
from pkgupdate.git.hooks.update_warnings import warnings_as_of_update
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.staged_pipelines import may_change_pipeline
from pkgupdate.git.repository.trees import differing_paths, index_tree, tree_of_commit
from pkgupdate.git.resolve.merge_findings import (
    package_warning,
)
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.findings.rebuilt_images import unknown_tags_of_branches
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import may_have_mutators
from pkgupdate.settings.config import Config
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.util.package_site import site_among, split_own_file
from pkgupdate.verdict.notes import Note


def warnings_of_package(
    root: Path, state: MergeState, package: str, inner: set[str], notes: list[str]
) -> list[MergeWarning]:
    """If only one branch changed the package, its warnings were for that branch to read."""
    config = config_after_merge(root / package)
    policy = config.policy()
    is_new = state.is_changed_on_both_sides(package) or _is_affected_by_ours(root, state, package)
    can_block = policy.fail_on_warning or any(rule.then == "fail" for rule in policy.warning_rules)
    if not (is_new or can_block):
        return []

    def check(merge: MergeState) -> list[MergeWarning]:
        sides = Sides(merge.base, merge.theirs[0], merge.ours)
        own = sides.map(lambda tree: tree.own_files(package, inner))
        merged = merge.index.own_files(package, inner)
        warnings = merge_warnings(root / package, own, merged)
        has_real_sides = merge is state
        if has_real_sides and any(may_have_mutators(tree.entries, tree.read) for tree in own):
            # A pipeline also runs on the subpackages.
            whole = sides.map(lambda tree: tree.own_files(package, ()))
            result = merge.index.own_files(package, ())
            warnings += _pipeline_warnings(whole, result, config, warnings)
        if has_real_sides and state.is_changed_on_both_sides(package):
            unread = apply_warning_rules(unread_file_warnings(own, merged), policy)
            warnings += (warning._replace(is_fatal=False) for warning in unread)  # no edit ends it
            notes.extend(package_warning(package, t) for t in unknown_tags_of_branches(own, merged))
        built = check_merged_builds(root, merge, package, config, warnings)
        held = held_by_merge(merge, package, inner, policy, built)
        if built and has_real_sides and is_new:
            # That a render lacked some values calls for no action, and `update` has said so.
            notes.extend(n for n in built.notes if n.name is not Note.CHART_PARTLY_RENDERED)
        # A merge has no verdict. As in an update, `failOnWarning` does not apply to these.
        reasons = built.review_reasons if built else []
        if (reasons or held) and has_real_sides:
            reported = _review_reasons_of_their_branch(root, state, package, inner, config)
            if reported and built:
                # An old finding in one overlay must not hide a new one in the next.
                reasons = _without(dict.fromkeys(built.all_review_reasons), reported)
            held = _without(held, reported)
        return [*(built.warnings if built else warnings), *reasons, *once_per_remedy(held)]

    warnings = warnings_as_of_update(root, state, package, inner, check)
    shown = (warning for warning in warnings if is_new or warning.is_fatal)
    advised = (_with_outermost_render(warning, root, package) for warning in shown)
    return located_warnings(advised, root / package, package)


def _with_outermost_render(warning: MergeWarning, root: Path, package: str) -> MergeWarning:
    """Rendering a subpackage alone would overwrite what its parents wrote."""
    own_render = f"`{command('render', PKG)}`"
    if own_render not in warning.hint:
        return warning
    from pkgupdate.planning.findings.plan_checks import outermost_pipeline

    parent = outermost_pipeline(LocalPackage(root / package))
    if parent is None:
        return warning
    outer_render = f"`{command('render', path_for_user(root / parent))}`"
    return warning._replace(hint=warning.hint.replace(own_render, outer_render))


def pipeline_warnings_of_parents(
    root: Path, state: MergeState, touched: Set[str]
) -> Iterator[MergeWarning]:
    """Check the packages in which their branch changed only a subpackage."""
    for package in _outermost_packages(state.index, state.touched_paths()):
        if package in touched or not (sides := state.sides_of(package)):
            continue
        merged = state.index.own_files(package, ())
        has_mutators = may_have_mutators(merged.entries, merged.read)
        if has_mutators and state.is_changed_on_both_sides(package):
            whole = Sides(*(tree.own_files(package, ()) for tree in sides))
            warnings = _pipeline_warnings(whole, merged, config_after_merge(root / package), ())
            yield from located_warnings(warnings, root / package, package)


def staged_pipeline_warnings(git: Git, root: Path) -> list[MergeWarning]:
    """A stash or a revert may have carried a pipeline change across an update, or the reverse.

    This never stops the commit, which is no merge: the rest of the output may be in the next one.
    """
    if not may_change_pipeline(git):
        return []
    from pkgupdate.git.hooks.unrendered_files import (
        incomplete_change_warnings,
        unrendered_update_warnings,
    )

    head, index = tree_of_commit(git, "HEAD"), index_tree(git)
    warnings = []
    for package in _outermost_packages(index, differing_paths(head, index)):
        if path_in(package, KPTFILE) not in head.entries:
            continue
        with suppress(PkgUpdateError):  # every other command reports an invalid setting
            old, new = head.own_files(package, ()), index.own_files(package, ())
            config = config_after_merge(root / package)
            pending = incomplete_change_warnings(old, new, config["function_mirrors"])
            pending += unrendered_update_warnings(
                root / package, old, new, config["function_mirrors"]
            )
            pending = apply_warning_rules(pending, config.policy())
            warnings += located_warnings(pending, root / package, package)
    return [warning._replace(is_fatal=False) for warning in warnings]


def _review_reasons_of_their_branch(
    root: Path, state: MergeState, package: str, inner: Set[str], config: Config
) -> Sequence[MergeWarning]:
    """Return what their update reported already, such as an image that an old pin holds back."""
    without_ours = replace(state, ours=state.base, index=state.theirs[0])
    built = check_merged_builds(root, without_ours, package, config, [])
    held = held_by_merge(without_ours, package, inner, config.policy(), built)
    return [*(built.all_review_reasons if built else ()), *held]


def _without(reasons: Iterable[MergeWarning], known: Iterable[MergeWarning]) -> list[MergeWarning]:
    """A hint may name further resources, and so differ for the same finding."""
    bare = {reason._replace(hint="") for reason in known}
    return [reason for reason in reasons if reason._replace(hint="") not in bare]


def _pipeline_warnings(
    sides: Sides[Tree], merged: Tree, config: Config, known: Sequence[MergeWarning]
) -> list[MergeWarning]:
    from pkgupdate.git.hooks.merged_pipelines import pending_render_warnings
    from pkgupdate.planning.update_options import PackageSettings

    settings = PackageSettings.from_config(config)
    reported = {(warning.check, warning.file) for warning in known}
    warnings = pending_render_warnings(sides, merged, settings.function_mirrors)
    new = (warning for warning in warnings if (warning.check, warning.file) not in reported)
    return apply_warning_rules(dict.fromkeys(new), settings.policy)


def _is_affected_by_ours(root: Path, state: MergeState, package: str) -> bool:
    """Return whether the result is new to their branch: by our policy or overlay, or by hand."""
    if state.index.subtree(package).entries != state.theirs[0].subtree(package).entries:
        return True
    changed = differing_paths(state.base, state.ours) & differing_paths(state.theirs[0], state.ours)
    site = site_among(package, state.index.entries)
    for owner, name in filter(None, map(split_own_file, changed)):
        if name in POLICY_FILES and not owner.file and is_below(f"{site.folder}/", owner.folder):
            return True
    return bool(changed) and has_changed_overlay(root, state, package, changed)


def _outermost_packages(tree: Tree, paths: Iterable[str]) -> list[str]:
    """A parent's pipeline runs last, so it is rendered with its subpackages."""
    packages = set()
    for path in paths:
        folders = (*ancestors(path), "")
        if enclosing := [f for f in folders if path_in(f, KPTFILE) in tree.entries]:
            packages.add(enclosing[-1])
    return sorted(packages)
