"""Find the Flux and Argo CD resources that deploy a package, and offer them as overlays."""

import posixpath
from collections.abc import Callable, Iterable, Sequence
from functools import cache, partial

from pkgupdate.builds.deployers.deployer import Deployer, Repository
from pkgupdate.builds.deployers.overlay import inputs_of, may_reach, overlay_of
from pkgupdate.builds.deployers.reading import DeployerReader
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.kustomize import Builder
from pkgupdate.builds.post_build import PostBuild, PostBuildVersions
from pkgupdate.builds.usage import Reader, RepositoryFile
from pkgupdate.package.model.sources import is_below


class GitOpsOverlays:
    """The deployers of one package, in the versions of a repository.

    files: those that mention Flux or Argo CD. paths: every file of any version.
    remotes: the addresses of this repository. users: the kustomizations that may use the package.
    may_build: kustomize may run, to see what an overlay or parent makes of a deployer.
    may_be_example: see `DeployerReader`.
    """

    def __init__(
        self,
        package: str,
        files: Sequence[str],
        paths: Iterable[str],
        remotes: Callable[[], Sequence[str]],
        *,
        users: Sequence[str] = (),
        may_build: bool = False,
        may_be_example: Callable[[str], bool] = lambda _: False,
    ) -> None:
        self._may_be_example = may_be_example
        self._package, self._files, self._users = package, files, users
        self._paths = sorted(set(paths))
        self._is_own_url = partial(is_own_url, remotes=cache(remotes))
        builder = Builder() if may_build else None
        self._builder = builder if builder and builder.command else None
        self._deployer_reader = cache(self._new_deployer_reader)
        self._deployers = cache(self._read_deployers)

    def folders(self, before: Reader, after: Reader) -> list[str]:
        """Return the generated folders of the deployers that need a build of their own."""
        deployers = self._deployers(after).values()
        return [d.folder for d in deployers if not self._is_shown_by_overlay(d, before, after)]

    def _is_shown_by_overlay(self, deployer: Deployer, before: Reader, after: Reader) -> bool:
        """Return whether it deploys exactly what kustomize builds of an overlay at its path."""
        if deployer.edits or deployer.scan or deployer.obstacle or deployer.post_build:
            return False
        if is_below(f"{deployer.path}/", self._package):
            return False
        for read in (before, after):
            inputs = inputs_of(deployer, Repository(self._paths, read))
            if inputs.missing or inputs.doubtful or inputs.deployer.edited_path:
                return False
        return True

    def deployers(self, read: Reader) -> list[tuple[Deployer, BuildInputs]]:
        """Return the deployers with known inputs that may reach the package, even plain ones."""
        known = (deployer for deployer in self._deployers(read).values() if not deployer.obstacle)
        with_overlays = self.reader(read)
        return [(d, find_build_inputs(d.folder, with_overlays)) for d in known]

    def post_builds(
        self, before: Reader, after: Reader, is_wanted: Callable[[PostBuild], bool]
    ) -> list[PostBuildVersions]:
        """Return the wanted `postBuild` of each deployer, even if it does not read the package."""
        new = self._post_builds(after, is_wanted)
        old = self._post_builds(before, is_wanted) if new else {}
        return [PostBuildVersions(folder, old.get(folder), new[folder]) for folder in sorted(new)]

    def _post_builds(
        self, read: Reader, is_wanted: Callable[[PostBuild], bool]
    ) -> dict[str, PostBuild]:
        def has_wanted(deployer: Deployer) -> bool:
            return deployer.post_build is not None and is_wanted(deployer.post_build)

        reader, deployers = self._deployer_reader(read), self._deployers(read)
        if reader.has_written(has_wanted):
            deployers = reader.deployers(has_wanted) | deployers
        return {
            name: d.post_build for name, d in deployers.items() if d.post_build and has_wanted(d)
        }

    def has_deployers(self, read: Reader) -> bool:
        """Return whether any may reach the package, even one that cannot be built."""
        return bool(self._deployers(read))

    def reader(self, read: Reader) -> Reader:
        """Add the generated kustomizations to a version of the repository."""

        @cache
        def read_with_overlays(path: str) -> RepositoryFile | None:
            folder, name = posixpath.split(path)
            if name != "kustomization.yaml" or "#" not in folder:
                return read(path)
            deployer = self._deployers(read).get(folder)
            if not deployer:
                return read(path)
            return overlay_of(deployer, Repository(self._paths, read), self._package)

        return read_with_overlays

    def _new_deployer_reader(self, read: Reader) -> DeployerReader:
        repository = Repository(self._paths, read)
        return DeployerReader(
            repository, self._files, self._is_own_url, self._builder, self._may_be_example
        )

    def _read_deployers(self, read: Reader) -> dict[str, Deployer]:
        reader = self._deployer_reader(read)
        return reader.deployers(lambda d: may_reach(d, self._package, self._users, self._paths))


def is_own_url(url: str, remotes: Callable[[], Sequence[str]]) -> bool:
    """Compare only the repositories' names, since a clone may be of a fork or a mirror."""
    if not url:
        return True
    hosted = [remote for remote in remotes() if ":" in remote.removeprefix("file:")]
    return not hosted or _repository_name(url) in map(_repository_name, hosted)


def _repository_name(url: str) -> str:
    path = url.rstrip("/").removesuffix(".git").replace(":", "/")
    return posixpath.basename(path).lower()
