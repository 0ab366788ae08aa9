"""Run the functions that an upstream commit records again on the fork.

The commit is first merged as a patch, with the usual collisions. Replay then adds what the patch
missed. For a function f and the trees O (original), U (upstream) and L (local):

    patched  = merge(O, U, L)
    replayed = merge(f(O), U, f(L))    f once on the fork, then the rest of the commit

Both ignore the policy, so they differ only where f reached further than the patch. That difference
is merged into the real result under the policy.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from fnmatch import fnmatchcase
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pkgupdate.errors import DocumentError, PackageError, UsageError
from pkgupdate.functions.invocation import (
    EVAL_TRAILER,
    REPLAY_TRAILER,
    Invocation,
    recorded_invocations,
)
from pkgupdate.git.repository.host_markup import has_skip_marker, neutralize_prose
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Choices, Kind
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree
from pkgupdate.planning.ciphertext import refuse_copied_ciphertext
from pkgupdate.planning.resource_merge import MergeSettings, resource_merge
from pkgupdate.planning.strategies import DEFAULT_STRATEGY
from pkgupdate.planning.trees import Workspace, changed_tree
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import is_policy_file

if TYPE_CHECKING:
    from pkgupdate.functions.kpt_render import RenderSettings
    from pkgupdate.history.upstream_steps import UpstreamStep
    from pkgupdate.planning.update_options import PackageSettings


class ReplayOutcome(StrEnum):
    """Whether a step's functions ran on the fork. The values are public."""

    REPLAYED = "Replayed"
    NO_EFFECT = "ReplayedNoEffect"
    NOT_REPLAYABLE = "NotReplayable"
    UNAVAILABLE = "ReplayUnavailable"
    FAILED = "ReplayFailed"
    PATCHED = "Patched"


@dataclass(slots=True)
class StepReplay:
    """The replay of one step. `add_function_effects` performs it and sets the outcome.

    invocations: the functions to run, with directories relative to the package.
    is_recorded: the step records a function, whether or not it can run.
    """

    outcome: ReplayOutcome
    reason: str
    is_recorded: bool = True
    invocations: Sequence[Invocation] = ()
    render: RenderSettings | None = None
    allowed_images: Sequence[str] = ()

    @property
    def all_functions_ran(self) -> bool:
        """Whether all of the functions ran."""
        return self.outcome in (ReplayOutcome.REPLAYED, ReplayOutcome.NO_EFFECT)

    @property
    def _function_names(self) -> str:
        return ", ".join(dict.fromkeys(invocation.name for invocation in self.invocations))

    def trailers(self, directory: str) -> str:
        """Format the trailers for the local commit. directory: the package's, in its repository."""
        return "".join(f"{name}: {value}\n" for name, value in self._build_trailers(directory))

    def _build_trailers(self, directory: str) -> Iterator[tuple[str, str]]:
        yield "Replay-Outcome", self.outcome.value
        yield "Replay-Reason", neutralize_prose(self.reason)
        if not self.all_functions_ran:
            return
        yield REPLAY_TRAILER, self._function_names
        for invocation in self.invocations:  # so that forks of this fork can replay them too
            local = path_in(directory, invocation.directory).rstrip("/")
            value = invocation._replace(directory=local).trailer_value()
            if neutralize_prose(printable(value)) == value and not has_skip_marker(value):
                yield EVAL_TRAILER, value

    def add_function_effects(
        self, sides: Sides[Tree], merged: PackageMerge, settings: MergeSettings, strategy: str
    ) -> PackageMerge:
        """Add the functions' effects to a merge. Return it unchanged if any of them cannot run."""
        if strategy != DEFAULT_STRATEGY or KEEP_LOCAL in settings.policy.rules:
            cause = "--keep-local" if strategy == DEFAULT_STRATEGY else f"the strategy {strategy}"
            self.outcome, self.reason = ReplayOutcome.NOT_REPLAYABLE, f"{cause} rules out a replay"
            return merged
        original, local = Workspace(sides.original), Workspace(sides.local)
        if not all(
            self._run_function(invocation, local, original) for invocation in self.invocations
        ):
            return merged
        if not local.changes():
            self.outcome = ReplayOutcome.NO_EFFECT
            self.reason = f"{self._function_names} changed nothing in the local package"
            return merged
        self.outcome = ReplayOutcome.REPLAYED
        self.reason = f"{self._function_names} ran on the local package"
        evaluated = Sides(original.tree(""), sides.upstream, local.tree(""))
        return _merge_replay_changes(
            sides, evaluated, merged, settings._replace(merge_comments=False)
        )

    def _run_function(self, invocation: Invocation, *workspaces: Workspace) -> bool:
        """Run a function in each workspace. On failure, set the outcome and return False."""
        assert self.render
        is_allowed = any(fnmatchcase(invocation.image, glob) for glob in self.allowed_images)
        settings = self.render._replace(allow_exec=False, built_in_only=not is_allowed)
        try:
            for workspace in workspaces:
                files = workspace.tree(invocation.directory)
                rendering = invocation.render(files, settings)
                changes = rendering.changes
                refuse_copied_ciphertext(changes, rendering.applied_to(files))
                if warnings := rendering.encryption_warnings:
                    self.outcome = ReplayOutcome.FAILED
                    self.reason = f"{invocation.name} cannot edit the encrypted {warnings[0].file}"
                    return False
                # An untrusted function must not redirect the package or weaken its policy.
                changes = [c for c in changes if not (is_kptfile(c.path) or is_policy_file(c.path))]
                workspace.add_changes(invocation.directory, changes)
        except (PackageError, DocumentError) as error:
            # The function's own output is omitted: it may quote Secrets.
            self.outcome, self.reason = ReplayOutcome.FAILED, f"{invocation.name} failed"
            if error.code in ("function-unknown", "render-failed"):
                self.outcome = ReplayOutcome.UNAVAILABLE
                cause = "kpt could not start it" if is_allowed else "replayImages does not allow it"
                self.reason = f"{invocation.image} is not built in, and {cause}"
            else:
                self.reason += f" with error[{error.code}]"
            return False
        return True


def prepare_replay(
    step: UpstreamStep, directory: str, settings: PackageSettings, *, is_skipped: bool
) -> StepReplay:
    """Determine which functions a step can replay. directory: the package's, in upstream."""
    if is_skipped:
        return StepReplay(ReplayOutcome.NOT_REPLAYABLE, "the step was skipped", is_recorded=False)
    if step.replay_obstacle:
        return StepReplay(ReplayOutcome.NOT_REPLAYABLE, step.replay_obstacle)
    try:
        recorded = recorded_invocations(step.commit.body)
    except UsageError as error:
        return StepReplay(ReplayOutcome.NOT_REPLAYABLE, f"invalid {EVAL_TRAILER}: {error.what}")
    invocations = list(_invocations_in_package(recorded, PurePosixPath(directory.strip("/"))))
    if not invocations:
        reason = "no function is recorded for this package"
        return StepReplay(ReplayOutcome.PATCHED, reason, is_recorded=False)
    if not settings.render:
        return StepReplay(ReplayOutcome.PATCHED, "functions are replayed only with --render")
    reason = "no merge took place"  # remains if `add_function_effects` is never called
    return StepReplay(
        ReplayOutcome.PATCHED, reason, True, invocations, settings.render, settings.replay_images
    )


def _invocations_in_package(
    invocations: Sequence[Invocation], package: PurePosixPath
) -> Iterator[Invocation]:
    """Yield the invocations that ran on or inside a package, with directories relative to it."""
    for invocation in invocations:
        directory = PurePosixPath(invocation.directory)
        if package.is_relative_to(directory):
            yield invocation._replace(directory="")
        elif directory.is_relative_to(package):
            yield invocation._replace(directory=str(directory.relative_to(package)))


def _merge_replay_changes(
    sides: Sides[Tree], evaluated: Sides[Tree], merged: PackageMerge, settings: MergeSettings
) -> PackageMerge:
    """Merge the difference between the patched and the replayed package into `merged`."""
    policy, local = settings.policy, sides.local
    neutral = settings._replace(
        policy=replace(
            policy, on_conflict=OnConflict.RULES, protected=(), scope=(), rules=(), choices={}
        )
    )

    def merged_tree(trees: Sides[Tree]) -> Tree:
        return changed_tree(trees.local, resource_merge(trees, neutral).changes)

    patched = merged_tree(sides)
    # Keep what only the patch reaches, such as a renamed resource that a selector now misses.
    replayed = merged_tree(Sides(local, merged_tree(evaluated), patched))
    decided: Choices = {
        d.key: "local" for d in merged.decisions if d.kind in (Kind.COLLISION, Kind.WITHHELD)
    }
    settings = settings._replace(policy=replace(policy, choices={**policy.choices, **decided}))
    before = changed_tree(local, merged.changes)
    extra = resource_merge(Sides(patched, replayed, before), settings)
    workspace = Workspace(local)
    workspace.add_changes("", [*merged.changes, *extra.changes])
    added = [
        d
        for d in extra.decisions
        if d.kind not in (Kind.KEPT, Kind.AGREED) and d.key not in decided
    ]
    # Drop warnings about the intermediate result, such as references that the function repaired.
    stale, current = (
        resource_merge(Sides(local, tree, local), neutral).warnings
        for tree in (before, workspace.tree(""))
    )
    warnings = [w for w in merged.warnings if w in current or w not in stale]
    warnings += (w for w in current if w not in stale and w not in warnings)
    return PackageMerge(workspace.changes(), merged.decisions + added, warnings=warnings)
