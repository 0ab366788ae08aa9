"""The present files in and around a package's folder: what they define, and whose they are.

Paths start at the top of the repository.
"""

import posixpath
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence, Set
from contextlib import suppress
from dataclasses import replace
from functools import cache, cached_property
from typing import NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.document.yaml_events import is_well_formed
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import identity_in_template
from pkgupdate.package.model.kustomization import patch_files
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import ancestors
from pkgupdate.planning.tracking.definitions import Definition, definitions_in, may_define_resources
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.selected_files import upstream_paths
from pkgupdate.sources.addresses import release_repository
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.package_site import PackageSite, site_of_kptfile


class OtherPackage(NamedTuple):
    """The package that owns a file. is_twin: it takes some of the same upstream files."""

    ownership: Ownership
    is_twin: bool = False


class Surroundings:
    """Reads a package's folder as planned so far, and the rest from its repository."""

    def __init__(self, package: Package) -> None:
        self._package = package
        self.definitions = cache(self._read_definitions)
        self._other_package = cache(self._read_other_package)
        self._invalid_documents = cache(self._read_invalid_documents)
        self._kustomization = cache(self._text)
        self.is_patch_file = cache(self._is_patch_file)
        self._patches_of = cache(self._read_patches)
        self._read_errors: dict[str, str] = {}

    def read(self, path: str) -> bytes | None:
        """Return a file's content; None if it does not exist or cannot be read."""
        package = self._package
        try:
            if (name := package.ownership.name_of(path)) is not None:
                return package.folder.read(name) if name in package.folder.entries else None
            return package.repository.read(path) if package.repository else None
        except OSError as error:
            self._read_errors[path] = error.strerror or "it cannot be read"
        except PkgUpdateError as error:
            self._read_errors[path] = error.what
        return None

    @cached_property
    def in_folder(self) -> list[str]:
        """The files in and below the package's folder."""
        return sorted(map(self._package.site.path, self._package.folder.entries))

    @cached_property
    def paths(self) -> Set[str]:
        """All files that Git does not ignore."""
        repository = self._package.repository
        return repository.paths if repository else set(self.in_folder)

    def beside(self, path: str) -> Sequence[str]:
        """Return the files in a file's folder, without those of its subfolders."""
        return self._by_folder.get(posixpath.dirname(path), ())

    @cached_property
    def _by_folder(self) -> Mapping[str, list[str]]:
        folders = defaultdict(list)
        for path in sorted(self.paths):
            folders[posixpath.dirname(path)].append(path)
        return folders

    def namesakes(
        self, resources: Collection[Definition], paths: Iterable[str]
    ) -> dict[Definition, list[Definition]]:
        """Find the definitions of resources in some files, also in those that cannot be read."""
        by_key = defaultdict(list)
        for resource in resources:
            for key in resource.keys:
                by_key[key].append(resource)
        namesakes: dict[Definition, list[Definition]] = {resource: [] for resource in resources}
        for path in filter(may_define_resources, paths):
            text = self._text(path)
            is_mentioned = any(name in text and kind in text for _, kind, name in by_key)
            if not (is_mentioned or path in self._read_errors) or path not in self.paths:
                continue
            for other in self.definitions(path):
                for resource in {r for key in other.keys for r in by_key.get(key, ())}:
                    if not self.is_patch(other):
                        namesakes[resource].append(other)
            for resource in resources:
                if problem := self._why_it_may_hide(path, resource):
                    namesakes[resource].append(replace(resource, file=path, problem=problem))
        return namesakes

    def of_kinds(self, kinds: Collection[str]) -> list[Definition]:
        """Return the repository's resources of some kinds."""
        repository = self._package.repository
        paths = sorted(filter(may_define_resources, repository.search(kinds) if repository else ()))
        return [r for path in paths for r in self.definitions(path) if r.identity.kind in kinds]

    def is_patch(self, resource: Definition) -> bool:
        """A patch has the kind and name of its target, but does not define it."""
        return "$patch:" in resource.text or self.is_patch_file(resource.file)

    def other_package_of(self, path: str) -> OtherPackage | None:
        """Return the package that a file belongs to, unless it is this one."""
        for folder in (*ancestors(path), ""):
            siblings = self._by_folder.get(folder, ())
            # A file as an address takes precedence over its folder.
            for site in sorted(filter(None, map(site_of_kptfile, siblings)), reverse=True):
                other = None if site == self._package.site else self._other_package(site)
                if other and other.ownership.owns_path(path):
                    return other
            if PackageSite(folder) == self._package.site:  # a parent's update leaves it out
                break
        return None

    def _read_other_package(self, site: PackageSite) -> OtherPackage | None:
        content = self.read(site.path(KPTFILE))
        if content is None:
            return None
        with suppress(PkgUpdateError):
            kptfile = read_kptfile(content)
            if kptfile.upstream is None:
                return None
            is_twin = _share_upstream_files(kptfile, self._package.kptfile)
            return OtherPackage(Ownership.of(kptfile, site), is_twin)
        return OtherPackage(Ownership.of(None, site))

    def _why_it_may_hide(self, path: str, resource: Definition) -> str:
        words = {resource.identity.kind, resource.identity.name}
        if any(words <= values for values in self._invalid_documents(path)):
            return "it is not valid YAML"
        return self._read_errors.get(path, "")

    def _read_invalid_documents(self, path: str) -> list[set[str]]:
        """Return the kinds and names in each document whose identity a syntax error hides."""
        identified = {resource.index for resource in self.definitions(path)}
        return [
            set(re.findall(r"""\b(?:kind|name)["']?:\s*["']?([\w.:-]+)""", part.text))
            for index, part in enumerate(Stream(self._text(path)).parts)
            if index not in identified and "{{" not in part.text and "{%" not in part.text
            if identity_in_template(part) is None and not is_well_formed(part.text)
        ]

    def _is_patch_file(self, path: str) -> bool:
        name = posixpath.basename(path)
        users = (file for file in self._kustomizations if name in self._kustomization(file))
        return any(path in self._patches_of(file) for file in users)

    @cached_property
    def _kustomizations(self) -> list[str]:
        repository = self._package.repository
        elsewhere = repository.search(["patches"]) if repository else ()
        return list(filter(is_kustomization, {*self.in_folder, *elsewhere}))

    def _read_patches(self, kustomization: str) -> set[str]:
        return patch_files([kustomization], self._kustomization)

    def _read_definitions(self, path: str) -> Sequence[Definition]:
        return definitions_in(path, self.read(path) or b"")

    def _text(self, path: str) -> str:
        return decode_lenient(self.read(path) or b"").replace("\0", "")


def _share_upstream_files(one: Kptfile, other: Kptfile) -> bool:
    def prefixes(kptfile: Kptfile) -> list[str]:
        return [f"{path.rstrip('/')}/" for path in upstream_paths(kptfile) or ["/"]]

    sources = (kptfile.require_upstream().repo for kptfile in (one, other))
    if not same_repo(*(release_repository(source) or source for source in sources)):
        return False
    return any(a.startswith(b) or b.startswith(a) for a in prefixes(one) for b in prefixes(other))
