"""Find the Flux and Argo CD resources that deploy a file, and give them to `immutable-field`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cached_property

from pkgupdate.builds.gitops_deployer import Deployer
from pkgupdate.builds.gitops_search import Users, files_depending_on_deployer
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.builds.usage import Reader
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules, without_repeated_findings
from pkgupdate.package.checks.deployers import DeployedBy, Deployers
from pkgupdate.package.checks.immutable import IMMUTABLE_FIELD, ImmutableFieldCheck
from pkgupdate.package.model.resource_changes import resource_changes
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.references.index import Manifest


class Deployments:
    """The deployers of a package after an update. They are read when a check first asks."""

    def __init__(self, users: Users) -> None:
        self._users = users

    def of_file(self, path: str) -> Deployers:
        """Return who deploys the resources in a file, given from the top of the repository."""
        own = [(d, inputs) for d, inputs in self._users.deployers() if path in inputs.resources]
        known = (DeployedBy(d.tool, d.is_forced, _may_edit_hooks(inputs)) for d, inputs in own)
        return Deployers(tuple(known), self._reach_every_overlay(own, path))

    def of_build(self, folder: str, source: str) -> Deployers:
        """Return who deploys a resource that the build of `folder` makes from the file `source`."""
        own = [(d, inputs) for d, inputs in self._users.deployers() if folder in inputs.folders]
        known = (DeployedBy(d.tool, d.is_forced, _may_edit_hooks(inputs)) for d, inputs in own)
        return Deployers(tuple(known), self.of_file(source).is_complete)

    def _reach_every_overlay(self, own: Sequence[tuple[Deployer, BuildInputs]], path: str) -> bool:
        """An overlay that no deployer reaches may be applied with kubectl."""
        if not own:
            return False
        reached = {folder for _, inputs in own for folder in inputs.folders}
        return all(
            inputs.folder in reached for inputs in self._overlays if path in inputs.resources
        )

    @cached_property
    def _overlays(self) -> list[BuildInputs]:
        return [find_build_inputs(folder, self._users.after) for folder in self._users.folders]


def _may_edit_hooks(inputs: BuildInputs) -> bool:
    patches = (inputs.files[path].content for path in inputs.non_resource_files)
    return any(b"/hook" in patch or b"~1hook" in patch for patch in patches)


def checked_with_deployers(
    warnings: Iterable[MergeWarning],
    update: RepositoryUpdate,
    deployments: Deployments,
    policy: Policy,
) -> list[MergeWarning]:
    """Run `immutable-field` again on the resources whose deployers the merge could not see.

    warnings: those of the merge. Like the result, they have paths from the package.
    """
    warnings = list(warnings)
    files = files_depending_on_deployer(update.package, update.changed, update.after, warnings)
    deployed = {path for path in files if deployments.of_file(path).known}
    if not deployed:
        return warnings
    check = ImmutableFieldCheck(
        policy,
        has_file=lambda path: update.is_in_package(path) and update.after(path) is not None,
        deployers_of=lambda resource: deployments.of_file(resource.file),
    )
    before, after = (_changed_resources(update, read) for read in (update.before, update.after))
    replaced, repeated = set(), []
    for old, new in resource_changes(before, after).edited:
        # Only the merge can read a local template, so its result stays.
        if new.file not in deployed or not (old.data and new.data):
            continue
        subject = (IMMUTABLE_FIELD, relative_path(new.file, update.package), new.id)
        replaced.add(subject)
        for finding in check.refused_changes(old, new):
            repeated.append(MergeWarning(*subject, finding.path, finding.message, finding.hint))
    others = [w for w in warnings if (w.check, w.file, w.resource) not in replaced]
    return without_repeated_findings(others + apply_warning_rules(repeated, policy))


def _changed_resources(update: RepositoryUpdate, read: Reader) -> list[Manifest]:
    resources = []
    for changed in update.changed:
        path = join_path(update.package, changed)
        if file := read(path):
            resources += deployable_resources(path, file.content)
    return resources
