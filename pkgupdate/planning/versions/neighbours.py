"""Find the kustomizations that take more of a package's upstream by URL, at another version.

One team copies Rook's operator, and takes its CRDs from `raw.githubusercontent.com`. No update
changes that address.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.model.file_types import KUSTOMIZATIONS
from pkgupdate.package.model.kustomization import Kustomization, path_references
from pkgupdate.package.model.sources import path_in
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.addresses import parse_source, release_repository
from pkgupdate.upstream.address import parse_address
from pkgupdate.upstream.remote import same_repo
from pkgupdate.util.lines import plain_lines
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import version_of

if TYPE_CHECKING:
    from pkgupdate.builds.usage import Reader
    from pkgupdate.planning.record import PackageRecord


def neighbour_notes(
    package: PackageRecord, folder: str, users: Iterable[str], read: Reader
) -> Iterator[NamedNote]:
    """Name each address that stays at another version than the package goes to.

    folder: the package's. users: the folders of the kustomizations that may include it.
    """
    new = version_of(package.to_version or package.to_ref)
    if new is None or package.from_ref == package.to_ref:
        return
    repo = release_repository(package.repo) or package.repo
    for kustomization, text in _deployed_together(folder, users, read):
        for reference in path_references(kustomization.data):
            other_repo, ref = _repo_and_ref(reference.name) if reference.is_remote else ("", "")
            version = version_of(ref)
            if not (version and same_repo(other_repo, repo)):
                continue
            if version.family == new.family and version.text != new.text:
                name = posixpath.basename(reference.name.partition("?")[0].rstrip("/"))
                place = f"{kustomization.path}:{_line_of(reference.name, text)}"
                remedy = f"change it to {new.tag}"
                if version.numbers > new.numbers:  # that advice would downgrade the cluster
                    remedy = f"that is later than {new.tag}, so update the package to {ref} instead"
                message = f"{place} takes {name} from the same upstream at {ref}; {remedy}"
                yield NamedNote(Note.NEIGHBOUR_STAYS_BEHIND, printable(message))


def _deployed_together(
    package: str, users: Iterable[str], read: Reader
) -> Iterator[tuple[Kustomization, str]]:
    """Yield the users' kustomizations and those that they include, except other copies'."""
    pending, seen = list(users), set[str]()
    own = {package, *pending}
    while pending:
        folder = pending.pop(0)
        is_other_package = folder not in own and read(path_in(folder, "Kptfile")) is not None
        if folder in seen or is_other_package:
            continue
        seen.add(folder)
        for path in (path_in(folder, name) for name in sorted(KUSTOMIZATIONS)):
            file = read(path)
            if file is None or file.generated_from:
                continue
            text = decode_lenient(file.content)
            with suppress(PkgUpdateError):  # its build reports that
                kustomization = Kustomization(path, Document(text).data)
                pending += (p for p in kustomization.included_paths() if ":" not in p)
                yield kustomization, text


def _repo_and_ref(url: str) -> tuple[str, str]:
    with suppress(PkgUpdateError):
        if (repo := release_repository(url)) and (asset := parse_source(url)):
            return repo, asset.version
        address = parse_address(url if "://" in url or url.startswith("git@") else f"https://{url}")
        return address.repo, address.ref
    return "", ""


def _line_of(url: str, text: str) -> int:
    """A comment may have the same address."""
    lines = enumerate(plain_lines(text), 1)
    return next((n for n, line in lines if url in line and not line.lstrip().startswith("#")), 1)
