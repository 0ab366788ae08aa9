"""Find the Git repository and folder that the `path` of a Flux Kustomization refers to.

An ArtifactGenerator copies folders of a repository into an ExternalArtifact, as in Flux's own
example repository. Source: `docs/spec/v1beta1/artifactgenerators.md` in fluxcd/source-watcher.
"""

import posixpath
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from pkgupdate.builds.deployers.deployer import nearest_to
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_FOLDER: Final = r"@(?P<alias>[^/]+)/(?P<folder>(?:[^*?\[{]+/)?)"
_FIXED_FOLDER: Final = regex(_FOLDER)
_WHOLE_FOLDER: Final = regex(rf"{_FOLDER}\*\*")


class GitFolder(NamedTuple):
    """A folder of the repository at `url`, which is empty if unknown.

    pause: why it does not fetch the branch's new commits.
    sources: the GitRepositories that it may be; none if that is not in this repository.
    """

    url: str
    path: str
    pause: str = ""
    sources: Sequence[Manifest] = ()


class FluxSources:
    """The GitRepositories and ArtifactGenerators among some resources."""

    def __init__(self, resources: Sequence[Manifest]) -> None:
        self._git_sources: dict[str, list[Manifest]] = {}
        self._generators: list[Manifest] = []
        for resource in resources:
            resource_type = resource.group, resource.kind
            if resource_type == ("source.toolkit.fluxcd.io", "GitRepository"):
                self._git_sources.setdefault(resource.name, []).append(resource)
            elif resource_type == ("source.extensions.fluxcd.io", "ArtifactGenerator"):
                self._generators.append(resource)

    def locate(self, kustomization: Manifest, path: str) -> GitFolder | None:
        """Return None if the files are not those of one folder in Git, as in an OCI artifact."""
        source = value_at_path(kustomization.data, "spec.sourceRef")
        if value_at_path(source, "kind") != "ExternalArtifact":
            return self.in_git(kustomization.file, source, path)
        artifacts = list(self._artifacts(value_at_path(source, "name")))
        if len(artifacts) > 1:  # each cluster's folder defines its own artifact of that name
            cluster = posixpath.dirname(kustomization.file)
            artifacts = [(g, a) for g, a in artifacts if posixpath.dirname(g.file) == cluster]
        if len(artifacts) != 1:
            return None
        ((generator, artifact),) = artifacts
        return self._copied_from(generator, artifact, path)

    def possible_origins(self, kustomization: Manifest) -> Iterator[GitFolder]:
        """Yield each Git folder from which files are copied into a Kustomization's artifact."""
        reference = value_at_path(kustomization.data, "spec.sourceRef")
        if value_at_path(reference, "kind") != "ExternalArtifact":
            return
        for generator, artifact in self._artifacts(value_at_path(reference, "name")):
            for pattern in field_values(artifact, "copy.*.from"):
                if origin := _FIXED_FOLDER.match(str(pattern)):
                    folder = origin["folder"].rstrip("/")
                    yield from filter(None, [self._by_alias(generator, origin["alias"], folder)])

    def in_git(self, user: str, source: Any, path: str) -> GitFolder | None:
        """Locate a path of the source that the file `user` references, if that is in Git."""
        if value_at_path(source, "kind") != "GitRepository":
            return None
        named = self._git_sources.get(str(value_at_path(source, "name")), [])
        nearest = nearest_to(user, named, lambda repository: repository.file)
        if not nearest:
            return GitFolder("", path)
        url = str(value_at_path(nearest[-1].data, "spec.url") or "")
        # If the user may belong to any of several clusters, only production may be pinned.
        pauses = [_pause(repository) for repository in nearest]
        return GitFolder(url, path, pauses[0] if all(pauses) else "", nearest)

    def _artifacts(self, name: object) -> Iterator[tuple[Manifest, Any]]:
        for generator in self._generators:
            for artifact in field_values(generator.data, "spec.artifacts.*"):
                if value_at_path(artifact, "name") == name:
                    yield generator, artifact

    def _copied_from(self, generator: Manifest, artifact: Any, path: str) -> GitFolder | None:
        """Follow a folder of an artifact back, if a single copy of a whole folder fills it."""
        copies = []
        for copy in field_values(artifact, "copy.*"):
            destination = str(value_at_path(copy, "to")).removeprefix("@artifact").strip("/")
            if is_below(f"{path}/", destination) or is_below(destination, path):
                copies.append((str(value_at_path(copy, "from")), destination))
        if len(copies) != 1:
            return None
        ((pattern, destination),) = copies
        origin = _WHOLE_FOLDER.fullmatch(pattern)
        if not origin or not is_below(f"{path}/", destination):
            return None
        folder = origin["folder"] + path.removeprefix(destination).lstrip("/")
        return self._by_alias(generator, origin["alias"], folder)

    def _by_alias(self, generator: Manifest, alias: str, folder: str) -> GitFolder | None:
        for source in field_values(generator.data, "spec.sources.*"):
            if value_at_path(source, "alias") == alias:
                return self.in_git(generator.file, source, folder)
        return None


def _pause(repository: Manifest) -> str:
    subject = f"GitRepository `{repository.name}`"
    if value_at_path(repository.data, "spec.suspend") is True:
        return f"{subject} is suspended"
    # Each of these takes precedence over `branch`.
    for field in ("commit", "name", "semver", "tag"):
        if ref := value_at_path(repository.data, f"spec.ref.{field}"):
            return "" if str(ref).startswith("refs/heads/") else f"{subject} is pinned to `{ref}`"
    return ""
