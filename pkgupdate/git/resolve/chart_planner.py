"""Ask the planner to update any copy of a merged chart to the same render."""

from collections.abc import Iterable
from dataclasses import replace

from pkgupdate.git.resolve.chart_merge import ChartCopy, ChartMerge
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import CUSTOMIZED, INPUTS, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.merge.decisions import Choice, DecisionKey
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.tree import MemoryTree, Overlay, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.current_source import with_recorded_inputs
from pkgupdate.planning.in_memory import draft_plan, masking_function_errors
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.snapshots import fetch_non_git_versions
from pkgupdate.planning.strategies import DEFAULT_STRATEGY
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update_options import PackageSettings, SourceInput, UpdateRequest
from pkgupdate.settings.config import load_config
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.values_files import paths_from_here
from pkgupdate.util.package_site import package_folder


class ChartPlanner:
    """Updates to the winner's version, with the merged values and the options `helm`.

    All updates share one download. Each method raises what an update raises.
    """

    def __init__(self, chart: ChartMerge, helm: str, repositories: Repositories) -> None:
        self._repositories, self._folder = repositories, package_folder(chart.root)
        self._target = chart.winner.kptfile.tracking | {"helm": helm, INPUTS: ""}
        source = SourceInput(chart.read_values)
        self._request = UpdateRequest(root=chart.root, source=source, is_intermediate=True)
        # A person finishes a merge, so nothing has to prove that it is routine.
        config = load_config(chart.root, {"verdict": "standard"})
        settings = PackageSettings.from_config(config)
        settings = masking_function_errors(settings, Checkout(chart.root))
        self._settings = settings._replace(strategy=DEFAULT_STRATEGY, recurse=False)

    def fetch(self, copy: ChartCopy) -> Snapshot:
        """Render the chart with the values that a copy has generated."""
        files = self._following_target(copy)
        kptfile = read_kptfile(files.read(KPTFILE))
        snapshot = fetch_non_git_versions(
            files, kptfile, None, self._settings, self._request, self._repositories
        )
        # A report names a values file from the current directory, but a merge from the package.
        names = snapshot.values_files
        recorded = dict(zip(paths_from_here(names, self._folder), names, strict=True))
        warnings = [w._replace(file=recorded.get(w.file, w.file)) for w in snapshot.warnings]
        return with_recorded_inputs(snapshot._replace(warnings=warnings))

    def update(self, copy: ChartCopy, snapshot: Snapshot) -> CopyUpdate:
        """Plan the update of a copy from `snapshot.original` to `snapshot.upstream`."""
        request = self._request._replace(snapshot=snapshot)
        return CopyUpdate(self._following_target(copy), self._settings, request, self._repositories)

    def _following_target(self, copy: ChartCopy) -> Tree:
        """Return a copy as if someone had entered the new version and options in its Kptfile."""
        rules = copy.kptfile.tracking.get(CUSTOMIZED, "")
        tracking = self._target | {"base": copy.base.content_hash, CUSTOMIZED: rules}
        lock = {KPTFILE: set_tracking(copy.kptfile, tracking), BASE_FILE: copy.base.dump()}
        return Overlay(copy.files, MemoryTree(lock))


class CopyUpdate:
    """The update of one copy, with any answers to its collisions.

    with_edits: the result if the copy's edits win them all.
    """

    def __init__(
        self,
        files: Tree,
        settings: PackageSettings,
        request: UpdateRequest,
        repositories: Repositories,
    ) -> None:
        self._files, self._settings = files, settings
        self._request, self._repositories = request, repositories
        self._keep_edits = replace(
            settings.policy, on_conflict=OnConflict.LOCAL, warning_rules=rules_enabling_only()
        )
        plan = self._plan(self._keep_edits)
        self.with_edits = changed_tree(files, plan.changes)
        self.decisions = plan.decisions
        self.collisions = {
            question.key: question
            for decision in plan.collisions
            for question in decision.questions
            if question.keeps_from_writing(collisions_fail=question.ruling is None)
        }

    def without_edits(self, collisions: Iterable[DecisionKey]) -> Tree:
        """Return the result if upstream wins these collisions."""
        choices: dict[DecisionKey, Choice] = dict.fromkeys(collisions, "upstream")
        if not choices:
            return self.with_edits
        plan = self._plan(replace(self._keep_edits, choices=choices))
        return changed_tree(self._files, plan.changes)

    def shared_collisions(self, other: CopyUpdate) -> set[DecisionKey]:
        """Return the collisions that the same edit causes in another copy too."""
        keys = self.collisions.keys() & other.collisions.keys()
        return {key for key in keys if self.collisions[key].local == other.collisions[key].local}

    def checked_plan(self) -> Plan:
        """Return the plan that `update` would report, with the package's own policy."""
        return self._plan(self._settings.policy)

    def _plan(self, policy: Policy) -> Plan:
        settings = self._settings._replace(policy=policy)
        return draft_plan(self._files, settings, self._request, self._repositories).plan
