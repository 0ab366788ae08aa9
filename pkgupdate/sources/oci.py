"""An OCI artifact, fetched by `oras` with the existing registry login."""

import json
from typing import Any, Final

from pkgupdate.advice import command
from pkgupdate.errors import UsageError
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.releases.project import Release
from pkgupdate.sources.addresses import parse_oci, split_folder
from pkgupdate.sources.content import read_archive, select_folder
from pkgupdate.sources.programs import run_program
from pkgupdate.sources.source import Download, Files, bad_content_error, is_loopback, oci_digest
from pkgupdate.util.limits import check_size_limit

_FLUX: Final = "application/vnd.cncf.flux.content.v1.tar+gzip"
_CHART: Final = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
_TITLE: Final = "org.opencontainers.image.title"
_UNPACK: Final = "io.deis.oras.content.unpack"


class OciSource:
    """An artifact that Flux or oras pushed. registry_config: a file of logins, not Docker's."""

    def __init__(
        self, source: str, timeout: float | None = None, *, registry_config: str = ""
    ) -> None:
        self._url, self._folder = split_folder(parse_oci(source).source)
        self._timeout = timeout
        self._flags = ["--plain-http"] if is_loopback(self._url) else []
        self._flags += [f"--registry-config={registry_config}"] if registry_config else []

    def versions(self) -> list[str]:
        """List the repository's tags."""
        return self._run_oras("", "repo", "tags").decode(errors="replace").split()

    def releases(self, version: str) -> tuple[Release, ...]:
        """Return none: an artifact's address names no repository."""
        return ()

    def fetch(self, version: str) -> Download:
        """Download all layers of a tag or digest; of an index, those of its first manifest."""
        manifest = self._fetch_manifest(version)
        files: Files = {}
        try:
            data = json.loads(manifest)
            if data.get("manifests"):
                data = json.loads(self._fetch_manifest(data["manifests"][0]["digest"]))
            layers = data["layers"]
            check_size_limit(sum(layer["size"] for layer in layers), self._url)
            for layer in layers:
                files |= self._read_layer(layer, version)
                check_size_limit(sum(len(state.content) for state in files.values()), self._url)
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise bad_content_error(self._url, "is not a Flux or oras artifact") from error
        check_upstream_paths(frozenset(files))
        # oras packs a folder under its own name, but `.` under none.
        annotations = [layer.get("annotations", {}) for layer in layers]
        is_folder = all(_UNPACK in a and a.get(_TITLE) not in (".", "./") for a in annotations)
        return Download(
            select_folder(files, self._folder, self._url, strip_top=is_folder), oci_digest(manifest)
        )

    def _fetch_manifest(self, version: str) -> bytes:
        separator = "@" if ":" in version else ":"
        return self._run_oras(f"{separator}{version}", "manifest", "fetch", "--output=-")

    def _read_layer(self, layer: dict[str, Any], version: str) -> Files:
        annotations, media_type = layer.get("annotations", {}), layer["mediaType"]
        if media_type == _CHART:
            raise UsageError(
                "usage",
                f"{self._url} is a Helm chart",
                hint=f"render it with: {command('get --chart', None, f'{self._url}@{version}')}",
            )
        title = annotations.get(_TITLE, "")
        is_archive = not title or media_type == _FLUX or annotations.get(_UNPACK) == "true"
        content = self._run_oras(f"@{layer['digest']}", "blob", "fetch", "--output=-")
        if is_archive or title.endswith((".tgz", ".tar.gz", ".tar")):
            return read_archive(content, self._url)
        return {title.removeprefix("./"): FileState.whole(FileKind.FILE, content)}

    def _run_oras(self, suffix: str, *words: str) -> bytes:
        return run_program(
            "oras",
            *words,
            *self._flags,
            "--",
            self._url.removeprefix("oci://") + suffix,
            timeout=self._timeout,
        )
