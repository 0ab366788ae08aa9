"""Find the Flux and Argo CD resources that deploy a file, for the checks that depend on them."""

from collections.abc import Iterable, Iterator, Sequence, Set
from functools import cached_property

from pkgupdate.builds.deployers.argo_local_config import applied_resources, unknown_kind_warnings
from pkgupdate.builds.deployers.deployer import Deployer
from pkgupdate.builds.deployers.search import Users, files_depending_on_deployer
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.resources import GENERATED, deployable_resources
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules, without_repeated_findings
from pkgupdate.package.checks.deployers import HOOK_ANNOTATIONS, SYNC_OPTIONS, DeployedBy, Deployers
from pkgupdate.package.checks.immutable import IMMUTABLE_FIELD, ImmutableFieldCheck
from pkgupdate.package.checks.refusals import TOO_LARGE, newly_oversized
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import resource_changes
from pkgupdate.references.files import join_path, relative_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


class Deployments:
    """The deployers of a package after an update. They are read when a check first asks."""

    def __init__(self, users: Users) -> None:
        self.users = users

    def of_file(self, path: str) -> Deployers:
        """Return who deploys the resources in a file, given from the top of the repository."""
        own = [(d, inputs) for d, inputs in self.users.deployers() if path in inputs.resources]
        known = (_deployed_by(deployer, _patch_texts(inputs)) for deployer, inputs in own)
        return Deployers(tuple(known), self._reach_every_overlay(own, path))

    def of_build(self, folder: str, source: str) -> Deployers:
        """Return who deploys a resource that the build of `folder` makes from the file `source`."""
        if not self.users.deployers():
            return Deployers()
        of_file, build = self.of_file(source), self._overlays[folder]
        # A build is also checked with the package's CRDs that only a different one deploys.
        if source != GENERATED and source not in build.resources:
            return of_file
        known = []
        for deployer, inputs in self.users.deployers():
            if folder in inputs.folders:
                known.append(
                    _deployed_by(deployer, _patch_texts(inputs, applied=build.files.keys()))
                )
        is_complete = of_file.is_complete
        if source == GENERATED:
            is_complete = self._reach_every_user(folder)
        return Deployers(tuple(known), is_complete)

    def _reach_every_user(self, folder: str) -> bool:
        reached = {each for _, inputs in self.users.deployers() for each in inputs.folders}
        return all(
            user in reached for user, inputs in self._overlays.items() if folder in inputs.folders
        )

    def _reach_every_overlay(self, own: Sequence[tuple[Deployer, BuildInputs]], path: str) -> bool:
        """An overlay that no deployer reaches may be applied with kubectl."""
        if not own:
            return False
        reached = {folder for _, inputs in own for folder in inputs.folders}
        return all(
            inputs.folder in reached
            for inputs in self._overlays.values()
            if path in inputs.resources
        )

    @cached_property
    def _overlays(self) -> dict[str, BuildInputs]:
        return {
            folder: find_build_inputs(folder, self.users.after) for folder in self.users.folders
        }


def _patch_texts(inputs: BuildInputs, applied: Set[str] = frozenset()) -> list[str]:
    """Return a build's kustomizations and patches, with a JSON patch's `~1` as a slash.

    applied: the files whose effect a built resource already shows.
    """
    paths = inputs.non_resource_files - applied
    return [file_text(inputs.files[path]).replace("~1", "/") for path in paths]


def _deployed_by(deployer: Deployer, patches: Sequence[str]) -> DeployedBy:
    return DeployedBy(
        deployer.tool,
        deployer.is_forced,
        may_edit_hooks=any(_may_edit(annotation, patches) for annotation in HOOK_ANNOTATIONS),
        may_edit_sync_options=_may_edit(SYNC_OPTIONS, patches),
        sync=deployer.sync,
    )


def _may_edit(annotation: str, patches: Iterable[str]) -> bool:
    """Return whether a patch has the annotation outside its comments."""
    for text in patches:
        documents = split_manifests("", text) if annotation in text else ()
        if any(annotation in str(document.data or document.text) for document in documents):
            return True
    return False


def checked_with_deployers(
    warnings: Iterable[MergeWarning],
    update: RepositoryUpdate,
    deployments: Deployments,
    policy: Policy,
) -> list[MergeWarning]:
    """Correct and complete the warnings about the files, whose deployers the merge could not see.

    warnings: those of the merge. Like the result, they have paths from the package.
    """
    warnings = list(warnings)
    files = files_depending_on_deployer(update.package, update.changed, deployments.users, warnings)
    deployed = {path for path in files if deployments.of_file(path).known}
    if not deployed:
        return warnings
    warnings = _with_immutable_fields(warnings, deployed, update, deployments, policy)
    names = {relative_path(path, update.package) for path in deployed}
    kept = [w for w in warnings if w.check != TOO_LARGE or w.file not in names]
    added = [
        *_oversized(deployed, update, deployments),
        *_unknown_kinds(deployed, deployments.users),
    ]
    placed = [w._replace(file=relative_path(w.file, update.package)) for w in dict.fromkeys(added)]
    return without_repeated_findings(kept + apply_warning_rules(placed, policy))


def _oversized(
    deployed: Set[str], update: RepositoryUpdate, deployments: Deployments
) -> Iterator[MergeWarning]:
    def texts_before() -> dict[str, str]:
        paths = (join_path(update.package, name) for name in update.changed)
        return {p: file_text(update.before(p)) for p in paths if p.endswith(MANIFEST_SUFFIXES)}

    texts_after = {path: file_text(update.after(path)) for path in sorted(deployed)}
    for finding in newly_oversized(
        texts_before, texts_after, lambda m: deployments.of_file(m.file)
    ):
        place = finding.place
        yield MergeWarning(TOO_LARGE, place.file, place.resource, (), finding.message, finding.hint)


def _unknown_kinds(deployed: Set[str], users: Users) -> Iterator[MergeWarning]:
    for deployer, inputs in users.deployers():
        if not deployer.is_directory_source or deployed.isdisjoint(inputs.resources):
            continue
        earlier = find_build_inputs(deployer.folder, users.before)
        # An Application inside the package has no build, and so no earlier list of files.
        paths_before = earlier.resources if earlier.folders else inputs.resources
        before = applied_resources(paths_before, users.before)
        yield from unknown_kind_warnings(before, applied_resources(inputs.resources, users.after))


def _with_immutable_fields(
    warnings: Sequence[MergeWarning],
    deployed: Set[str],
    update: RepositoryUpdate,
    deployments: Deployments,
    policy: Policy,
) -> list[MergeWarning]:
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
    return others + apply_warning_rules(repeated, policy)


def _changed_resources(update: RepositoryUpdate, read: Reader) -> list[Manifest]:
    resources = []
    for changed in update.changed:
        path = join_path(update.package, changed)
        if file := read(path):
            resources += deployable_resources(path, file.content)
    return resources
