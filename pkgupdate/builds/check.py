"""Build the kustomizations that an update affects, and report each finding once."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate.builds.comparison import HIDDEN_CHANGE, BuildComparison, BuildVersion
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.kustomize import Builder, BuildOutput, BuildSkipped
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.resources import (
    Layers,
    built_resources,
    deployable_resources,
    source_resources,
)
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.checks.unlisted import NOT_LISTED, new_files_not_listed
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import Tree
from pkgupdate.printable import printable
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.references.index import Manifest

MAX_BUILDS: Final = 100
_MAX_NAMED: Final = 3
"""How many builds or fields a note names."""
_CONFIRMED_BY: Final = {
    "stale-override": ("stale-override", "build-failed"),
    "immutable-field": ("immutable-field",),
}
"""For checks that also predict kustomize from the files, the findings that replace a prediction."""
_CRD: Final = "CustomResourceDefinition"


class RepositoryUpdate(NamedTuple):
    """A repository around the package in the folder `package`.

    original: with upstream's previous version in place of the package.
    files: the package before the update. changed: the paths in it that the update changes.
    """

    package: str
    original: Reader
    before: Reader
    after: Reader
    files: Tree
    changed: Sequence[str]


@dataclass
class BuildReport:
    """The result of all builds. `warnings` includes those about the files that remain relevant."""

    warnings: list[MergeWarning]
    builds: list[Build] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


@dataclass(eq=False)
class _Target:
    """A kustomization's inputs before and after the update, and its output once it is built."""

    inputs: tuple[BuildInputs, BuildInputs]
    is_outside: bool
    built: list[list[Manifest] | None] = field(default_factory=lambda: [None, None])

    @property
    def folder(self) -> str:
        return self.inputs[1].folder

    @property
    def name(self) -> str:
        return self.folder or "."


def check_builds(
    update: RepositoryUpdate,
    folders: Iterable[str],
    policy: Policy,
    known: Sequence[MergeWarning],
    *,
    is_enabled: bool,
) -> BuildReport:
    """Build the affected kustomizations among `folders`.

    known: the warnings about the package's files. All warnings have paths from the package.
    """
    return _BuildCheck(update, folders, policy, known).check_affected_builds(is_enabled=is_enabled)


class _BuildCheck:
    def __init__(
        self,
        update: RepositoryUpdate,
        folders: Iterable[str],
        policy: Policy,
        known: Sequence[MergeWarning],
    ) -> None:
        self._update, self._policy = update, policy
        self._builder = Builder()
        self._report = BuildReport(list(known))
        self._known = list(known)
        # The builds that have each finding. The list is empty for a finding about the files.
        self._seen: dict[object, list[_Target]] = {warning[:4]: [] for warning in known}
        targets = (
            _Target(
                (find_build_inputs(folder, update.before), find_build_inputs(folder, update.after)),
                is_outside=not self._is_inside_package(folder),
            )
            for folder in folders
        )
        self._targets = [target for target in targets if self._uses_package(target)]

    def check_affected_builds(self, *, is_enabled: bool) -> BuildReport:
        self._add_new_findings(self._report_unlisted_new_files())
        affected = [t for t in self._targets if t.inputs[0].files != t.inputs[1].files]
        if self._targets and self._changed_crds[1]:  # any build may have custom resources
            affected += [target for target in self._targets if target not in affected]
        if affected and not (is_enabled and self._builder.command):
            why = "neither kustomize nor kubectl is on PATH" if is_enabled else "`build` is off"
            self._report.notes.append(f"builds were skipped: {why}")
        elif affected:
            self._build_all_targets(affected)
        self._report.warnings = list(map(self._with_affected_build_names, self._report.warnings))
        return self._report

    def _with_affected_build_names(self, warning: MergeWarning) -> MergeWarning:
        """Name all builds with a finding, since each may need its own fix."""
        others = ", ".join(target.name for target in self._seen.get(warning[:4], [])[1:])
        suffix = f" (this also affects {others})" if others else ""
        return warning._replace(message=warning.message + suffix)

    def _is_inside_package(self, path: str) -> bool:
        return is_below(f"{path}/", self._update.package)

    def _uses_package(self, target: _Target) -> bool:
        before, after = target.inputs
        paths = (target.folder, *before.named, *after.named)
        return (
            bool(after.folders)
            and not after.is_component
            and any(map(self._is_inside_package, paths))
        )

    def _included_bases(self, target: _Target, side: int) -> list[_Target]:
        """Return the kustomizations that one version of a build includes, the nearest first."""
        folders = target.inputs[side].folders - {target.folder}
        bases = (base for base in self._targets if base.folder in folders)
        return sorted(bases, key=lambda base: -len(base.inputs[side].folders))

    def _build_all_targets(self, affected: Sequence[_Target]) -> None:
        # Local overlays have priority under the limit. Each one follows the bases that it needs.
        ordered: dict[_Target, None] = {}
        for target in sorted(affected, key=lambda target: not target.is_outside):
            bases = (
                *reversed(self._included_bases(target, 1)),
                *reversed(self._included_bases(target, 0)),
            )
            ordered |= dict.fromkeys(base for base in bases if base in affected) | {target: None}
        targets, builds = list(ordered), self._report.builds
        pool = ThreadPoolExecutor(min(os.cpu_count() or 1, 8))
        try:
            jobs = [(t, pool.submit(self._build_both_versions, t)) for t in targets[:MAX_BUILDS]]
            for target, job in jobs:
                try:
                    builds.append(self._evaluate_build(target, *job.result()))
                except BuildSkipped as reason:
                    builds.append(Build(target.name, "skipped", str(reason)))
        finally:
            pool.shutdown(cancel_futures=True)
        limit = f"the limit of {MAX_BUILDS} builds is reached"
        builds += (Build(target.name, "skipped", limit) for target in targets[MAX_BUILDS:])
        builds.sort()
        self._report.notes += _skipped_builds_note(builds)

    def _build_both_versions(self, target: _Target) -> tuple[BuildOutput | None, BuildOutput]:
        """Build both versions. There is no earlier output if the kustomization is new."""
        before, after = target.inputs
        # Files outside a kustomization's folder are allowed only if the user already reads some.
        is_unrestricted = (before if before.folders else after).is_unrestricted
        new = self._builder.build(after, is_unrestricted=is_unrestricted)
        if not before.folders:
            return None, new
        return self._builder.build(before, is_unrestricted=is_unrestricted), new

    def _evaluate_build(self, target: _Target, old: BuildOutput | None, new: BuildOutput) -> Build:
        target.built = [
            built_resources(output.text, inputs) if output and not output.error else None
            for output, inputs in zip((old, new), target.inputs, strict=True)
        ]
        before = self._run_build_of_side(target, 0) if old else self._files_outside_builds(target)
        if new.error and before and (old or not new.needs_plugins):
            message = f"the build of {target.name} now fails: {new.error}"
            self._add_new_findings([MergeWarning("build-failed", "", "", (), message)], target)
            return Build(target.name, "failed", new.error)
        if new.needs_plugins:
            raise BuildSkipped("needs Helm or a plugin")
        if new.error:
            return Build(target.name, "broken", new.error)
        if before is None:
            return Build(target.name, "changed", "nothing to compare with")
        count = self._compare_build_outputs(target, before)
        message = f"{count} resource{'s' * (count > 1)} changed" if count else ""
        return Build(target.name, "changed" if count else "unchanged", message)

    def _run_build_of_side(self, target: _Target, side: int) -> BuildVersion | None:
        if (built := target.built[side]) is None:
            return None
        files = source_resources(target.inputs[side])
        bases = (base.built[side] or () for base in self._included_bases(target, side))
        return BuildVersion(built, Layers([*bases, files]), Layers([files]))

    def _files_outside_builds(self, target: _Target) -> BuildVersion | None:
        """Return what was deployed before a new kustomization: the files that no build had."""
        used = {path for other in self._targets for path in other.inputs[0].resources}
        paths = sorted(target.inputs[1].resources - used)
        files = [m for path in paths for m in _read_resources(self._update.before, path)]
        return BuildVersion(files, Layers([files]), Layers([files])) if files else None

    def _compare_build_outputs(self, target: _Target, before: BuildVersion) -> int:
        """Add the findings of a working build, and return the number of changed resources."""
        after, update = self._run_build_of_side(target, 1), self._update
        assert after
        comparison = BuildComparison(
            target.name,
            before,
            after,
            lambda: self._build_with_upstream_overrides(target, before),
            lambda path: _read_resources(update.original, path),
            may_patch_schemas=any(
                "openAPIV3Schema" in decode_lenient(inputs.files[path].content)
                for inputs in target.inputs
                for path in inputs.non_resource_files
            ),
        )
        old, new = (
            {
                path: inputs.files[path]
                for path in inputs.non_resource_files
                if not self._is_inside_package(path)
            }
            for inputs in target.inputs
        )
        # A Git merge can also edit an overlay. The change of an override is then deliberate.
        is_edited = any(old[path] != new[path] for path in old.keys() & new.keys())
        found = [] if is_edited else list(comparison.override_warnings())
        if comparison.changed_resource_count or self._changed_crds[1]:
            base = self._without_local_overlays(target, before)
            found += comparison.resource_warnings(base, self._changed_crds, self._policy)
        self._add_new_findings(found, target)
        return comparison.changed_resource_count

    def _is_customized(self, target: _Target) -> bool:
        """Return whether a kustomization or patch of the build is local, or was edited locally."""
        inputs, original = target.inputs[0], self._update.original
        return target.is_outside or any(
            original(path) != inputs.files[path] for path in inputs.non_resource_files
        )

    def _build_with_upstream_overrides(
        self, target: _Target, before: BuildVersion
    ) -> Sequence[Manifest]:
        """Return a build that has the overrides which came from upstream, and are its to drop."""
        if not self._is_customized(target):
            return before.built
        read = (
            self._reader_with_old_components(target) if target.is_outside else self._update.original
        )
        inputs = find_build_inputs(target.folder, read) if read else None
        if not inputs or inputs.obstacle or not inputs.folders:
            return []
        output = self._builder.build(inputs, is_unrestricted=inputs.is_unrestricted)
        return built_resources(output.text, inputs)

    def _reader_with_old_components(self, target: _Target) -> Reader | None:
        """Undo the update only in the components that an overlay uses; None if none changed.

        Unlike a base, a component has no build of its own that would show its overrides.
        """
        inputs, update = target.inputs[0], self._update
        bases = (base.inputs[0] for base in self._included_bases(target, 0) if not base.is_outside)
        paths = inputs.non_resource_files.difference(*(base.files for base in bases))
        old = {
            p for p in paths if self._is_inside_package(p) and update.after(p) != inputs.files[p]
        }
        return (lambda p: inputs.files[p] if p in old else update.after(p)) if old else None

    def _without_local_overlays(self, target: _Target, before: BuildVersion) -> Iterable[Manifest]:
        """Return the resources as upstream's own kustomizations left them."""
        if not self._is_customized(target):
            return before.built
        bases = (base for base in self._included_bases(target, 0) if not self._is_customized(base))
        return Layers(
            [*(base.built[0] or () for base in bases), before.files.resources_from_nearest_layer]
        ).resources_from_nearest_layer

    @cached_property
    def _changed_crds(self) -> Sequence[Sequence[Manifest]]:
        """The CRDs in the package's changed files, before and after."""
        update = self._update
        paths = [join_path(update.package, path) for path in update.changed]
        paths = [p for p in paths if (f := update.after(p)) and _CRD.encode() in f.content]
        return [
            [m for path in paths for m in _read_resources(read, path) if m.kind == _CRD]
            for read in (update.before, update.after)
        ]

    def _report_unlisted_new_files(self) -> Iterator[MergeWarning]:
        """Report new files that overlays miss because they list the package's files one by one."""
        update, outside = self._update, [t.inputs for t in self._targets if t.is_outside]
        direct = (old for old, _ in outside if not any(map(self._is_inside_package, old.folders)))
        listed = {relative_path(path, update.package) for old in direct for path in old.resources}
        reached = {path for _, new in outside for path in new.named}
        paths = {path: join_path(update.package, path) for path in update.changed if listed}
        added = [
            path
            for path, full in paths.items()
            if full not in reached
            and not update.before(full)
            and _read_resources(update.after, full)
        ]
        for path in new_files_not_listed(added, update.files.entries.keys(), listed):
            yield MergeWarning("unlisted-file", paths[path], "", (), NOT_LISTED.format(path))

    def _add_new_findings(
        self, findings: Iterable[MergeWarning], target: _Target | None = None
    ) -> None:
        """Report the findings that neither the files nor an earlier build had."""
        package, home = self._update.package, target.inputs[1].kustomization if target else ""
        placed = [w._replace(file=relative_path(w.file or home, package)) for w in findings]
        new = [warning for warning in placed if warning[:4] not in self._seen]
        hidden = [warning for warning in new if warning.check == HIDDEN_CHANGE]
        new = [warning for warning in new if warning.check != HIDDEN_CHANGE]
        for key in {warning[:4] for warning in placed if warning.check != HIDDEN_CHANGE}:
            builds = self._seen.get(key)
            if builds is None:
                self._seen[key] = [target] if target else []
            elif (
                builds and target and not any(b.folder in target.inputs[1].folders for b in builds)
            ):
                builds.append(target)
        new = apply_warning_rules(new, self._policy)
        self._report.warnings += new
        if target:
            self._drop_predicted_warnings(target, new)
            self._report.notes += _hidden_changes_note(target.name, hidden)

    def _drop_predicted_warnings(self, target: _Target, shown: Sequence[MergeWarning]) -> None:
        """Drop the warnings about a build's kustomizations and patches that the build confirms."""
        files = {
            relative_path(path, self._update.package)
            for path in target.inputs[1].non_resource_files
        }
        for prediction in self._known:
            checks = _CONFIRMED_BY.get(prediction.check, ()) if prediction.file in files else ()
            if prediction in self._report.warnings and any(
                w.check in checks and w.is_fatal >= prediction.is_fatal for w in shown
            ):
                self._report.warnings.remove(prediction)


def _read_resources(read: Reader, path: str) -> list[Manifest]:
    is_manifest = path.endswith((".yaml", ".yml", ".json"))
    return deployable_resources(path, file.content) if is_manifest and (file := read(path)) else []


def _abbreviate_names(names: Sequence[str]) -> str:
    more = f" and {len(names) - _MAX_NAMED} more" if len(names) > _MAX_NAMED else ""
    return printable(", ".join(names[:_MAX_NAMED]) + more)


def _hidden_changes_note(name: str, hidden: Sequence[MergeWarning]) -> Iterator[str]:
    if fields := [warning.text.removesuffix(f": {warning.message}") for warning in hidden]:
        yield f"{printable(name)} hides upstream's change to {_abbreviate_names(fields)}"


def _skipped_builds_note(builds: Iterable[Build]) -> Iterator[str]:
    by_reason = defaultdict(list)
    for build in builds:
        if build.status == "skipped":
            by_reason[build.message].append(build.path)
    if by_reason:
        reasons = (f"{_abbreviate_names(paths)} ({reason})" for reason, paths in by_reason.items())
        yield f"builds were skipped: {'; '.join(reasons)}"
