"""Collect what the verdict needs beyond collisions, warnings and notes."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from typing import TYPE_CHECKING

from pkgupdate.builds.usage import outermost_charts
from pkgupdate.document.encoding import decode
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.privileges import privileges_of_changes
from pkgupdate.package.model.sources import path_in
from pkgupdate.secrets.printable import redact
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.versions import Effect, VersionStep, describe_major_step, describe_minor_step

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.package.tree import FileState, Tree
    from pkgupdate.planning.plan import PackagePlan
    from pkgupdate.references.index import Manifest


def judge_changes(
    files: Sequence[FileChange],
    local: Tree,
    result: Callable[[], Tree],
    *,
    is_strict: bool,
    steps: Sequence[VersionStep] = (),
    program_steps: Sequence[VersionStep] = (),
    moves: Mapping[str, str] | None = None,
) -> tuple[list[MergeWarning], Effect]:
    """Return the reasons for a review and the effect, whichever strategy or function made them.

    The effect is only examined if the number of a version would ask for a review.
    moves: the new path of each file that the merge followed.
    """
    findings = privileges_of_changes(files, result, moves)
    findings += _new_exec_functions(files)
    findings += _undeployed_by_changes(files, result)
    needs_effect = any(map(describe_minor_step if is_strict else describe_major_step, steps))
    if not (is_strict or needs_effect):
        return findings, Effect.OTHER
    from pkgupdate.package.checks.routine.change_list import ChangeList
    from pkgupdate.planning.findings.effect import effect_of_changes

    tree = result()
    changes = ChangeList.of_package(files, tree)
    if is_strict:
        from pkgupdate.package.checks.routine.reasons import strict_findings
        from pkgupdate.package.checks.routine.scope import Scope
        from pkgupdate.package.model.manifests import index_of_tree
        from pkgupdate.planning.findings.lagging_images import images_that_catch_up

        findings += images_that_catch_up(*_manifests_before_and_after(files), steps)
        before, after = index_of_tree(local), index_of_tree(tree)
        scope = Scope(before, after, (*steps, *program_steps), tuple(findings))
        findings += strict_findings(changes, scope)
    return findings, effect_of_changes(changes, tree, steps) if needs_effect else Effect.OTHER


def with_findings_of_builds(
    of_files: Iterable[MergeWarning], of_builds: Iterable[MergeWarning], built_files: Set[str]
) -> list[MergeWarning]:
    """Combine the reasons. built_files: those of which the builds show all that is deployed."""
    kept = [r for r in of_files if r.check != ReasonName.NOT_ROUTINE or r.file not in built_files]
    # A build repeats what its files already showed.
    known = {(reason.check, reason.file) for reason in kept}
    return [*kept, *(reason for reason in of_builds if (reason.check, reason.file) not in known)]


def subpackage_steps(
    changes: Iterable[FileChange], planned: Iterable[PackagePlan]
) -> Iterator[VersionStep]:
    """Yield the step of each subpackage whose lock changes."""
    by_directory = {package.directory: package for package in planned}
    for path, before, after in changes:
        directory = path.rpartition("/")[0]
        if not (directory and is_kptfile(path) and before and after):
            continue
        try:
            old, new = (read_kptfile(state.content, path).lock for state in (before, after))
        except PkgUpdateError:  # a parent's merge treats a broken Kptfile as any other file
            continue
        if old and new and old.commit != new.commit:
            plan = by_directory.get(directory)
            is_planned = plan and plan.from_commit == old.commit
            version = (plan.from_version or plan.from_ref) if plan and is_planned else ""
            if not same_repo(old.repo, new.repo):
                version = "a different repository"  # whose versions say nothing about these
            step = VersionStep(directory, version or old.ref, new.ref)
            planned_step = plan.record.version_step if plan and is_planned else None
            if planned_step and (planned_step.old, planned_step.new) == (step.old, step.new):
                step = planned_step  # which may know an earlier release
            yield step


def _new_exec_functions(changes: Sequence[FileChange]) -> Iterator[MergeWarning]:
    """Report pipeline steps that run a command, without a container, wherever someone renders."""
    for path, before, after in changes:
        if is_kptfile(path) and (commands := _exec_commands(path, after)):
            for command in sorted(commands - _exec_commands(path, before)):
                message = redact(f"a pipeline step that runs a command (exec: {command})")
                yield review_finding(ReasonName.NEW_PRIVILEGES, message, path)


def _exec_commands(path: str, kptfile: FileState | None) -> set[str]:
    text = (decode(kptfile.content) or "") if kptfile else ""
    if "exec" not in text:
        return set()
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.fields import field_values

    documents = [document.data for document in split_manifests(path, text)]
    return set(map(str, field_values(documents, "*.pipeline.*.*.exec")))


def _undeployed_by_changes(
    changes: Sequence[FileChange], result: Callable[[], Tree]
) -> Iterator[MergeWarning]:
    """Report an emptied package, and hooks that move to files which kubectl skips."""
    manifests = [change for change in changes if change.path.endswith(MANIFEST_SUFFIXES)]
    if not any(change.before for change in manifests):
        return
    install_files = {
        change.path.removesuffix(".install"): change.after.content
        for change in changes
        if change.after and change.path.endswith(INSTALL_SUFFIX)
    }
    # The smallest file is the quickest proof that a resource remains.
    written = sorted(
        (c for c in manifests if c.after), key=lambda c: len(c.after.content if c.after else b"")
    )
    tree = result()
    has_resources = any(_has_resources(path, tree.read) for path in _readable_first(tree, written))
    # Only its render shows whether a chart is empty.
    is_emptied = not has_resources and not _has_templates(tree)
    if install_files or is_emptied:
        from pkgupdate.package.model.resource_changes import resource_changes

        removed = resource_changes(*_manifests_before_and_after(manifests)).removed
        if removed and is_emptied:
            yield review_finding(
                ReasonName.UNDEPLOYED, "the update removes every resource of the package"
            )
        hooks = {
            hook.cluster_key for hook in _read_manifests(install_files, install_files.__getitem__)
        }
        for old in removed:
            if old.cluster_key in hooks:
                message = f"it moves to a {INSTALL_SUFFIX} file, which is not deployed"
                yield review_finding(ReasonName.UNDEPLOYED, message, old.file, old.id)


def _has_templates(tree: Tree) -> bool:
    folders = tuple(path_in(chart, "templates/") for chart in outermost_charts(tree.entries))
    return any(path.startswith(folders) for path in tree.entries)


def _readable_first(tree: Tree, written: Sequence[FileChange]) -> Iterator[str]:
    """Yield the manifest files, starting with those that are in memory."""
    yield from (change.path for change in written if change.path in tree.entries)
    yield from (
        p
        for p, entry in tree.entries.items()
        if entry.kind.is_file and p.endswith(MANIFEST_SUFFIXES)
    )


def _has_resources(path: str, read: Callable[[str], bytes]) -> bool:
    from pkgupdate.package.model.resource_changes import is_deployed

    documents = _read_manifests([path], read)
    return any(is_deployed(m) and m.group != "pkgupdate.dev" for m in documents)


def _manifests_before_and_after(
    changes: Sequence[FileChange],
) -> tuple[Sequence[Manifest], Sequence[Manifest]]:
    before = {change.path: change.before.content for change in changes if change.before}
    after = {change.path: change.after.content for change in changes if change.after}
    return _read_manifests(before, before.__getitem__), _read_manifests(after, after.__getitem__)


def _read_manifests(paths: Iterable[str], read: Callable[[str], bytes]) -> Sequence[Manifest]:
    from pkgupdate.package.model.manifests import abridged_manifests

    return abridged_manifests(paths, lambda path: decode(read(path)) or "")
