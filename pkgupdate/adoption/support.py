"""Heuristic: decide whether the content of some manifests supports a written address.

READMEs link to prerequisites, examples and further reading. Beside a link to MetalLB's
installation, a folder mostly holds the team's own IPAddressPool.

    beside a link to MetalLB's installation, a file with    supports the link
    an IPAddressPool                                        no
    a ClusterRole, and a workload with a `metallb` image    yes
    a ClusterRole, and a workload with another image        no
"""

import posixpath
import re
from collections.abc import Mapping
from typing import Final
from urllib.parse import urlsplit

from pkgupdate import profiles
from pkgupdate.adoption.features import is_manifest, resource_keys_in_text
from pkgupdate.adoption.mentions import Source
from pkgupdate.adoption.origins import bare_file_name
from pkgupdate.adoption.well_known import (
    KnownUpstream,
    known_upstreams,
    recognize,
    rendered_chart,
    variant_rank,
)
from pkgupdate.references.image_fields import container_images
from pkgupdate.sources.addresses import VERSION, release_repository

_CRD: Final = "CustomResourceDefinition"
_INSTALLED_KINDS: Final = frozenset((_CRD, "ClusterRole", "ClusterRoleBinding"))
"""An add-on has one of these. The manifests that a team writes for an application rarely do."""


def supporting_files(source: Source, texts: Mapping[str, str]) -> frozenset[str]:
    """Return the files that install the project of an address, or that its chart rendered."""
    if source.kind == "chart":
        return _rendered_by_chart(source, texts)
    project = _project_words(source)
    if not project:
        return frozenset()
    files, kinds = set(), set()
    for path, text in texts.items():
        keys = resource_keys_in_text(text)
        kinds |= {kind for kind, _ in keys}
        names = [*container_images([text]), *(name for kind, name in keys if kind == _CRD)]
        if any(project <= _words(name) for name in names):
            files.add(path)
    is_installation = not kinds.isdisjoint(_INSTALLED_KINDS)
    return frozenset(files if is_installation else ())


def _rendered_by_chart(source: Source, texts: Mapping[str, str]) -> frozenset[str]:
    name = posixpath.basename(source.address.rpartition("@")[0])
    charts = {path: rendered_chart([text], None) for path, text in texts.items()}
    return frozenset(path for path, chart in charts.items() if chart and chart.name == name)


def is_contradicted(source: Source, text: str) -> bool:
    """Return whether a file cannot be a copy of the address that it is tied to."""
    if bare_file_name(file_name(source)) in profiles.names("upstreams", "not_a_manifest"):
        return True
    # CRDs and RBAC are published in files of their own, which show too little to be recognized.
    keys = resource_keys_in_text(text)
    if not _INSTALLED_KINDS.isdisjoint(kind for kind, _ in keys):
        return False
    is_installer = any(_is_installer_of(row, source) for row in known_upstreams())
    return is_installer and not recognize({"": text})


def is_supported_namesake(source: Source, path: str, text: str) -> bool:
    """Return whether a file with the name of a linked one can be taken for its copy."""
    if recognitions := recognize({path: text}):
        return any(_names_project_of(known.upstream, source) for known in recognitions)
    # A README often gives the address at which the team's own file is published.
    is_own_address = "/" in path and _without_suffixes(source).endswith(f"/{path}")
    has_distinctive_name = bool(_distinctive_words(bare_file_name(path))) and not is_own_address
    return has_distinctive_name or bool(supporting_files(source, {path: text}))


def names_file(source: Source) -> bool:
    """Return whether an address is that of one YAML file."""
    return source.kind != "chart" and bool(re.search(r"\.ya?ml", file_name(source)))


def _is_installer_of(row: KnownUpstream, source: Source) -> bool:
    """Return whether an address is a file that installs the whole of a well-known add-on."""
    if not _names_project_of(row, source):
        return False
    variants = [path for path in (*row.paths, *row.assets) if is_manifest(path) and "*" not in path]
    names = [posixpath.basename(path).replace(VERSION, "*") for path in variants]
    return variant_rank(file_name(source), names) is not None


def _names_project_of(row: KnownUpstream, source: Source) -> bool:
    """The owner is not compared, since projects move: `jetstack/cert-manager` still works."""
    words = _words(source.address)
    return _words(row.name) <= words or _words(posixpath.basename(row.source)) <= words


def _project_words(source: Source) -> set[str]:
    """Return the words of a project's name; for a name such as `operator`, with its owner's."""
    repository = source.git.repo if source.git else release_repository(source.address)
    if repository:
        *_, owner, name = ("", *repository.removesuffix(".git").split("/"))
    else:
        *_, owner, _ = ("", "", *(urlsplit(source.address).hostname or "").split("."))
        name = bare_file_name(file_name(source))
    words = _words(name) - {"k8s", "kubernetes"}
    if _distinctive_words(name):
        return words
    owner_words = _distinctive_words(owner)
    if not owner_words:  # common words alone would match any project
        return set()
    return words | owner_words


def _without_suffixes(source: Source) -> str:
    """Return an address without its query, fragment and version."""
    return re.sub(r"[?#].*|@[^/]*$", "", source.address)


def file_name(source: Source) -> str:
    """Return the last component of an address."""
    return posixpath.basename(_without_suffixes(source))


def _words(text: str) -> set[str]:
    return set(re.findall(r"[a-z][a-z0-9]+", text.lower()))


def _distinctive_words(text: str) -> set[str]:
    return _words(text).difference(profiles.names("upstreams", "common_word"))
