"""A Helm chart, downloaded and rendered by `helm`."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

from pkgupdate.document.stream import Part
from pkgupdate.errors import Location, PackageError, UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.limits import check_size
from pkgupdate.package.model.identity import identity_of_part
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.printable import printable
from pkgupdate.sources.addresses import SourceAddress, parse_oci
from pkgupdate.sources.content import DEFAULT_NAME
from pkgupdate.sources.helm_hooks import is_never_deployed
from pkgupdate.sources.oci import OciSource
from pkgupdate.sources.programs import run_program
from pkgupdate.sources.source import (
    Download,
    Files,
    bad_content,
    check_transport,
    digest_of,
    is_loopback,
)
from pkgupdate.upstream.remote import bad_address

_DOCUMENT = re.compile(r"^---[ \t]*\r?\n", re.MULTILINE)
_SOURCE = re.compile(r"\A\s*# Source: [^/\n]+/(.+)")
_CONTENT = re.compile(r"^[ \t]*[^#\s]", re.MULTILINE)
_HOOK = re.compile(rb"""helm\.sh/hook["']?:""")
_OPTIONS: Final = {
    "releaseName": str,
    "namespace": str,
    "kubeVersion": str,
    "helmVersion": str,
    "valuesFiles": list,
    "apiVersions": list,
}


def parse_chart(text: str) -> SourceAddress:
    """Parse ``URL/CHART@VERSION``, ``oci://…`` or ``ALIAS/CHART``. An alias becomes its URL."""
    if text.startswith("oci://"):
        return parse_oci(text)._replace(type="helm")
    repository, _, last = text.rpartition("/")
    chart, _, version = last.partition("@")
    if "://" not in repository:
        repository = _repositories().get(repository, "")
    if not (repository and chart) or "@" in repository:
        bad_address(
            text,
            "it is not REPOSITORY/CHART@VERSION",
            "add a private repository with `helm repo add`; for a local chart, pipe "
            "`helm template` into --from -",
        )
    return SourceAddress("helm", f"{repository}/{chart}", version)


def parse_options(text: str) -> dict[str, Any]:
    """Read the render options in the Kptfile. Raises PackageError `kptfile-broken`."""
    with suppress(ValueError, AttributeError, KeyError):
        options: dict[str, Any] = json.loads(text or "{}")
        if all(isinstance(value, _OPTIONS[key]) for key, value in options.items()):
            return options
    raise PackageError(
        "kptfile-broken",
        "the annotation pkgupdate.dev/helm is invalid",
        where=Location(KPTFILE),
        hint=f"it is a JSON object with these keys: {', '.join(_OPTIONS)}",
    )


@dataclass
class HelmSource:
    """A chart with its render options. values: the content of each values file."""

    source: str
    timeout: float | None = None
    options: Mapping[str, Any] = field(default_factory=dict)
    values: Sequence[bytes] = ()

    def versions(self) -> list[str]:
        """List the chart's versions. Helm cannot list a registry, so that takes `oras`."""
        if self.source.startswith("oci://"):
            return [
                tag.replace("_", "+") for tag in OciSource(self.source, self.timeout).versions()
            ]
        with TemporaryDirectory(prefix="pkgupdate-") as folder:
            chart, *flags = self._locate(folder)
            found = self._helm("search", "repo", chart, *flags, "--versions", "--devel", "-ojson")
        return [entry["version"] for entry in json.loads(found) if entry["name"] == chart]

    def fetch(self, version: str) -> Download:
        """Download the chart once and render it twice, which reveals its random values."""
        options = {"releaseName": "release", "namespace": "default", **self.options}
        options["helmVersion"] = (
            self._helm("version", "--template={{.Version}}").decode().split(".")[0]
        )
        with TemporaryDirectory(prefix="pkgupdate-") as folder:
            self._helm("pull", *self._locate(folder), f"--version={version}", "-d", folder)
            archive = next(Path(folder).glob("*.tgz"))
            check_size(archive.stat().st_size, self.source)
            options["kubeVersion"] = options.get("kubeVersion") or self._default_kube_version(
                folder
            )
            words = [
                f"--namespace={options['namespace']}",
                f"--kube-version={options['kubeVersion']}",
            ]
            words += (f"--api-versions={name}" for name in options.get("apiVersions", ()))
            for number, content in enumerate(self.values):
                Path(folder, f"values-{number}.yaml").write_bytes(content)
                words.append(f"--values={folder}/values-{number}.yaml")
            words += ("--include-crds", "--skip-tests", "--", options["releaseName"], str(archive))
            (first, omitted), (second, _) = (
                split_render(self._helm("template", *words)) for _ in range(2)
            )
            digest = digest_of(archive.read_bytes())
        if not first:
            raise bad_content(self.source, "renders no resources")
        notes = []
        if hooks := [path for path, state in first.items() if _HOOK.search(state.content)]:
            notes.append(f"Helm hooks become ordinary resources: {printable(', '.join(hooks))}")
        if omitted:
            notes.append(
                "left out hooks that Helm runs only on delete or rollback: "
                + printable(", ".join(omitted))
            )
        if self.options.get("helmVersion") not in (None, options["helmVersion"]):
            notes.append(
                "the base was rendered by another major version of helm; blank lines may differ"
            )
        return Download(
            first, digest, False, second, tuple(notes), json.dumps(options, sort_keys=True)
        )

    def _locate(self, folder: str) -> list[str]:
        """Return the chart's reference and flags, using a configured repository for its login."""
        if self.source.startswith("oci://"):
            return [parse_oci(self.source).source, *["--plain-http"] * is_loopback(self.source)]
        url, _, chart = self.source.rpartition("/")
        check_transport(url)
        flags = [f"--repository-cache={folder}/cache"]
        if alias := next((name for name, known in _repositories().items() if known == url), ""):
            self._helm("repo", "update", alias, *flags)
        else:
            flags.append(f"--repository-config={folder}/repositories.yaml")
            self._helm("repo", "add", alias := "upstream", url, *flags)
        return [f"{alias}/{chart}", *flags]

    def _default_kube_version(self, folder: str) -> str:
        """Ask helm for its default, which is recorded so that upgrading helm changes nothing."""
        chart = Path(folder, "probe")
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text("{apiVersion: v2, name: probe, version: 1.0.0}")
        (chart / "templates/v.yaml").write_text("v: {{ .Capabilities.KubeVersion.Version }}")
        return self._helm("template", str(chart)).split()[-1].decode()

    def _helm(self, *words: str) -> bytes:
        return run_program("helm", *words, timeout=self.timeout)


def split_render(output: bytes) -> tuple[Files, list[str]]:
    """Write each template's documents to one file: `charts/db/templates/a.yaml` to `db/a.yaml`.

    Also return the names of the omitted hooks. `kubectl apply` would start an uninstall Job.
    """
    documents: dict[str, list[str]] = defaultdict(list)
    omitted = []
    path = DEFAULT_NAME
    for text in _DOCUMENT.split(output.decode(errors="surrogateescape")):
        if source := _SOURCE.match(text):
            path = "/".join(
                p for p in source[1].strip().split("/") if p not in ("charts", "templates")
            )
            path += "" if path.endswith((".yaml", ".yml")) else ".yaml"
        if is_never_deployed(text):
            omitted.append(str(identity_of_part(Part(text, path, 1))))
        elif _CONTENT.search(text):
            documents[path].append(text)
    check_upstream_paths(frozenset(documents))
    files = {
        path: FileState.whole(FileKind.FILE, "---\n".join(texts).encode(errors="surrogateescape"))
        for path, texts in documents.items()
    }
    return files, omitted


def _repositories() -> dict[str, str]:
    try:
        listing = json.loads(run_program("helm", "repo", "list", "-ojson", timeout=None) or "[]")
    except UpstreamError as error:
        if error.code == "program-missing":
            raise
        return {}  # helm 3 fails if there are none
    return {entry["name"]: re.sub(r"//[^/]*@", "//", entry["url"]).rstrip("/") for entry in listing}
