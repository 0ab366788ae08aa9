"""Read the Git, release and HTTP sources in a `vendir.yml` of Carvel."""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from pkgupdate.adoption.mentions import UNKNOWN_VERSION, Source, source_of_url
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.secrets.printable import redact

VENDIR_FILES: Final = ("vendir.yml", "vendir.yaml")


class VendirEntry(NamedTuple):
    """An item of `contents` that vendir writes. has_neighbours: its directory has further ones."""

    path: str
    content: Any
    has_neighbours: bool

    @property
    def include(self) -> list[str]:
        """The patterns of the files that it takes; empty for all."""
        return list(map(str, field_values(self.content, "includePaths.*")))

    @property
    def exclude(self) -> list[str]:
        """The patterns of those among them that it leaves out."""
        return list(map(str, field_values(self.content, "excludePaths.*")))


def vendir_entries(folder: str, text: str) -> Iterator[VendirEntry]:
    """Yield the entries of the configuration in a folder, except those kept by hand."""
    for document in split_manifests("", text):
        for directory in field_values(document.data, "directories.*"):
            parent = join_path(folder, str(value_at_path(directory, "path") or ""))
            contents = list(field_values(directory, "contents.*"))
            for content in contents:
                if isinstance(content, dict) and "manual" not in content:
                    path = join_path(parent, str(content.get("path") or ""))
                    yield VendirEntry(path, content, len(contents) > 1)


def vendir_sources(folder: str, text: str) -> Iterator[tuple[str, Source]]:
    """Yield each local path of the configuration in a folder, with its source."""
    for entry in vendir_entries(folder, text):
        yield from _content_sources(entry.path, entry.content)


def _content_sources(path: str, content: Any) -> Iterator[tuple[str, Source]]:
    def field(name: str) -> str:
        return redact(str(value_at_path(content, name) or ""))

    if url := field("git.url"):
        inner = f"/{field('newRootPath').strip('/')}".rstrip("/")
        ref = field("git.ref").removeprefix("origin/")
        address = f"{url.rstrip('/').removesuffix('.git')}.git{inner}"
        yield path, Source("git", f"{address}@{ref}" if ref else address)
    elif slug := field("githubRelease.slug"):
        tag = field("githubRelease.tag") or UNKNOWN_VERSION
        for asset in map(str, field_values(content, "githubRelease.assetNames.*")):
            url = f"https://github.com/{slug}/releases/download/{tag}/{asset}"
            if "*" not in asset and (source := source_of_url(url)):
                yield join_path(path, asset), source
    elif (url := field("http.url")) and (source := source_of_url(url)):
        yield join_path(path, url.rpartition("/")[2]), source
