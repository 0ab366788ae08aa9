"""The team's YAML around a package, for the searches that need no build."""

import os
import posixpath
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, cached_property
from typing import TYPE_CHECKING, Any, Final

from pkgupdate.builds.deployers.deployer import known_url
from pkgupdate.builds.deployers.flux_sources import FluxSources
from pkgupdate.builds.deployers.gitops import is_own_url
from pkgupdate.builds.search.located_data import located_documents
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.document.encoding import file_text
from pkgupdate.document.stream import Stream
from pkgupdate.package.model.excerpts import SCHEMA_KEY, replace_block_schemas
from pkgupdate.package.model.file_types import is_json_without_resources, is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import split_own_file
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.builds.search.chart_parents import RepositoryCharts

_CRD: Final = regex(r"""(?m)^kind: *["']?CustomResourceDefinition\b""")
"""A chart's CRD is no valid YAML before it is rendered."""
_CONTROL_ACTION: Final = regex(r"\{\{-?\s*(?:(?:if|else|end|range|with|define|block)\b|/\*)")


class TeamFiles:
    """The files as they are after an update. remotes: the addresses of the repository.

    paths: all files, except the untracked ones that Git ignores.
    """

    def __init__(
        self, update: RepositoryUpdate, paths: Iterable[str], remotes: Callable[[], list[str]]
    ) -> None:
        self.update, self.paths = update, sorted(set(paths))
        self._listed, self._remotes = set(self.paths), cache(remotes)
        self.documents = cache(self._read_documents)

    @cached_property
    def charts(self) -> RepositoryCharts:
        """Its Helm charts, and which contains which."""
        from pkgupdate.builds.search.chart_parents import RepositoryCharts

        return RepositoryCharts(self.paths, self.update.after)

    def is_from_upstream(self, path: str) -> bool:
        """Return whether upstream ships a file. It may then be only an example."""
        return self.update.is_in_package(path) and self.update.original(path) is not None

    def is_in_either_release(self, path: str) -> bool:
        """Like `is_from_upstream`, but also for a file that the update adds."""
        upstream = self.update.upstream
        is_added = bool(upstream and self.update.is_in_package(path) and upstream(path))
        return is_added or self.is_from_upstream(path)

    def text(self, path: str) -> str:
        """Return a file's text; empty if it is missing."""
        return file_text(self.update.after(path))

    def yaml_texts(self, *, with_any_json: bool = False) -> Iterator[tuple[str, str]]:
        """Yield each YAML file, and each JSON file of resources, with its text.

        A symlink is found under its target's name.
        """
        for path in self.paths:
            is_yaml = path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)
            file = self.update.after(path) if is_yaml and not split_own_file(path) else None
            if file is None or file.is_link:
                continue
            if with_any_json or not is_json_without_resources(path, file.content):
                yield path, file_text(file)

    def documents_with(self, *words: str) -> Iterator[tuple[str, Any]]:
        """Yield the documents of the team's own files that have all of some words."""
        for path, text in self.yaml_texts():
            if all(word in text for word in words) and not self.is_from_upstream(path):
                yield from ((path, data) for data in self.documents(path))

    def manifests(self, path: str) -> Sequence[Manifest]:
        """Return the documents of a file. Like `documents`, they lack the schemas of CRDs."""
        return split_manifests(path, _without_crd_schemas(self.text(path)))

    def followed(self, path: str) -> str:
        """Return a listed file's path, or that of its target if it is a symlink; else nothing."""
        file = self.update.after(path) if path in self._listed else None
        if file and file.is_link:
            path = join_path(posixpath.dirname(path), os.fsdecode(file.content))
            file = self.update.after(path) if path in self._listed else None
        return path if file else ""

    def before_update(self) -> TeamFiles:
        """Return the files as they were."""
        return TeamFiles(self.update._replace(after=self.update.before), self.paths, self._remotes)

    def _read_documents(self, path: str) -> list[Any]:
        path = self.followed(path)
        return located_documents(path, _without_crd_schemas(self.text(path))) if path else []

    def is_own_url(self, url: object) -> bool:
        """Return whether an address may mean this repository, as a missing one does."""
        return is_own_url(known_url(url), self._remotes)

    def is_own_flux_source(self, user: str, reference: Any) -> bool:
        """Return whether a `sourceRef` in the file `user` may mean this repository."""
        source = self._flux_sources.in_git(user, reference, "")
        return source is not None and self.is_own_url(source.url)

    @cached_property
    def _flux_sources(self) -> FluxSources:
        paths = (path for path, text in self.yaml_texts() if "GitRepository" in text)
        return FluxSources([manifest for path in paths for manifest in self.manifests(path)])


def _without_crd_schemas(text: str) -> str:
    """Blank the schemas of CRDs. They are long, and have the words of every search as fields."""
    if SCHEMA_KEY not in text:
        return text
    documents = (part.text for part in Stream(text).parts)
    return "".join(
        replace_block_schemas(document, _blank_lines) if _CRD.search(document) else document
        for document in documents
    )


def _blank_lines(schema: str) -> str:
    if _CONTROL_ACTION.search(schema):  # the rest of the template may need its `end`
        return schema
    return "\n" * schema.count("\n")
