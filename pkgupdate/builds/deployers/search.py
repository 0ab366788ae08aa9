"""Find the files with Flux or Argo CD resources. `gitops.py` loads only if there are any."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache, partial
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.builds.usage import Reader, RepositoryFile
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.references.files import join_path
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.builds.deployers.deployer import Deployer
    from pkgupdate.builds.deployers.gitops import GitOpsOverlays
    from pkgupdate.builds.inputs import BuildInputs
    from pkgupdate.builds.post_build import FindPostBuilds
    from pkgupdate.merge.warnings import MergeWarning

GITOPS_APIS: Final = (
    "kustomize.toolkit.fluxcd.io/v",
    "source.toolkit.fluxcd.io/v",
    "source.extensions.fluxcd.io/v",
    "argoproj.io/v1alpha1",
)
_DEPLOYER_WORDS: Final = (
    *(b"argocd.argoproj.io/", b"fluxcd.io/force", b"ttlSecondsAfterFinished"),
    b"config.kubernetes.io/local-config",
)
"""What happens to a resource with one of these depends on its deployer."""
_LARGE_FILE: Final = 150_000
"""From this size on, a file may have a resource that is too large for client-side apply."""


class Users(NamedTuple):
    """The folders to build, and the two versions of the repository that have them.

    with_deployers: adds the folders of the deployers to a further version.
    post_builds: None if the repository has no deployers.
    """

    folders: list[str]
    before: Reader
    after: Reader
    deployers: Callable[[], Sequence[tuple[Deployer, BuildInputs]]] = tuple
    with_deployers: Callable[[Reader], Reader] = lambda read: read
    post_builds: FindPostBuilds | None = None

    def need_checking(
        self, package: str, changed: Iterable[str], warnings: Iterable[MergeWarning]
    ) -> bool:
        """Return whether there is something to build, or a deployer that may change a warning."""
        if self.folders:
            return True
        files = files_depending_on_deployer(package, changed, self, warnings)
        return bool(files and self.deployers())


def files_depending_on_deployer(
    package: str, changed: Iterable[str], users: Users, warnings: Iterable[MergeWarning]
) -> list[str]:
    """Return the changed files in which a deployer may decide about a warning.

    The arguments have paths from the package, and the result from the top of the repository.
    """
    warned = {(warning.check, warning.file) for warning in warnings}
    paths = []
    for name in changed:
        path = join_path(package, name)
        file = users.after(path) if name.endswith(MANIFEST_SUFFIXES) else None
        if file is None:
            continue
        is_large = len(file.content) > _LARGE_FILE or ("too-large-to-apply", name) in warned
        has_refused_job = ("immutable-field", name) in warned and b"Job" in file.content
        if is_large or has_refused_job or any(map(_has_deployer_word, (file, users.before(path)))):
            paths.append(path)
    return paths


def _has_deployer_word(file: RepositoryFile | None) -> bool:
    return file is not None and any(word in file.content for word in _DEPLOYER_WORDS)


def may_have_gitops_resources(content: bytes) -> bool:
    """Return whether a file mentions an API of Flux or Argo CD."""
    return any(api.encode() in content for api in GITOPS_APIS)


def with_gitops_files(
    users: Users,
    owner: Ownership,
    paths: list[str],
    matches: Iterable[str],
    remotes: Callable[[], list[str]],
    *,
    may_build: bool,
) -> Users:
    """Add the Flux and Argo CD resources that may deploy the package.

    paths: all files of both versions. matches: those that may have such resources.
    may_build: see `GitOpsOverlays`.
    """
    all_files = tuple(matches)
    if not all_files:
        return users

    def overlays_of(may_be_example: Callable[[str], bool]) -> GitOpsOverlays:
        from pkgupdate.builds.deployers.gitops import GitOpsOverlays

        return GitOpsOverlays(
            owner.site.folder,
            all_files,
            paths,
            remotes,
            users=users.folders,
            may_build=may_build,
            may_be_example=may_be_example,
        )

    @cache
    def deployers() -> list[tuple[Deployer, BuildInputs]]:
        """An Application often lies in the folder that it deploys, so all files count here."""
        return (overlays_of(lambda _: False) if has_own else overlays()).deployers(users.after)

    overlays = cache(partial(overlays_of, owner.owns_path))
    has_own = any(map(owner.owns_path, all_files))
    kustomizations = (join_path(folder, "kustomization.yaml") for folder in users.folders)
    if all(map(owner.owns_path, (*all_files, *kustomizations))):
        return users._replace(deployers=deployers)
    folders = users.folders + overlays().folders(users.before, users.after)
    reader = overlays().reader
    post_builds = partial(overlays().post_builds, users.before, users.after)
    before, after = reader(users.before), reader(users.after)
    return Users(folders, before, after, deployers, reader, post_builds)
