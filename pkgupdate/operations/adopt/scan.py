"""`adopt --scan`: give the scan a repository's files, and turn its proposals into commands."""

import os
import posixpath
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple

from pkgupdate.adoption.features import resource_keys_in_text
from pkgupdate.adoption.mentions import UNKNOWN_VERSION
from pkgupdate.adoption.probable import Traits, probable_copies
from pkgupdate.adoption.proposals import Evidence, Proposal
from pkgupdate.adoption.scan import Scan
from pkgupdate.document.encoding import decode, decoding_problem
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.operations.adopt.owner import Sharing
from pkgupdate.package.model.file_types import CR_LINE_ENDS, has_cr_line_ends
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import is_below
from pkgupdate.package.tree import DiskTree
from pkgupdate.planning.tracking.team_repository import WorkTree
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.package_site import PackageSite, site_of_kptfile
from pkgupdate.util.repository import find_repository


class Suggestion(NamedTuple):
    """An `adopt` command for a path. Paths start at the working directory.

    options: those of a chart, as the command has them.
    has_variants: the command has no address, since `adopt` chooses among an add-on's variants.
    is_refused: the command cannot work as it is, and is not offered.
    repository, is_guess: see `Proposal`.
    unclaimed: the names of the manifests beside a file that no suggestion has.
    siblings: those of them to adopt with it.
    files: the text of each manifest that the evidence is about. original: the base, if known.
    """

    path: str
    address: str
    command: list[str]
    evidence: list[Evidence]
    notes: list[str]
    options: Sequence[tuple[str, str]] = ()
    is_chart: bool = False
    has_variants: bool = False
    is_refused: bool = False
    sharing: Sharing = Sharing.DETECT
    repository: str = ""
    unclaimed: Set[str] = frozenset()
    siblings: Sequence[str] = ()
    is_guess: bool = False
    files: Mapping[str, str] = {}
    original: str | None = None

    def covers(self, file: str) -> bool:
        """Return whether a reader would take a file for a part of this copy."""
        is_near = not self.files or posixpath.dirname(file) in map(posixpath.dirname, self.files)
        return is_near and Path(file).is_relative_to(self.path)


class ScanReport(NamedTuple):
    """The suggestions, and the folders of manifests without one. charts: see `ScanResult`.

    unread: why each manifest could not be scanned.
    whole_folders: the packages in which no copy was looked for, since they have a whole folder.
    untracked: the deployed manifests that get no updates. tracked: those that a package owns.
    """

    suggestions: list[Suggestion]
    unknown: list[str]
    charts: dict[str, str]
    unread: Mapping[str, str] = {}
    whole_folders: Sequence[str] = ()
    untracked: Mapping[str, Traits] = {}
    tracked: Mapping[str, Traits] = {}

    def probable_copies(self) -> dict[str, str]:
        """Return the files that look copied and are in no suggestion, each with the reason."""
        offered = {path for s in self.suggestions for path in filter(s.covers, self.untracked)}
        return probable_copies({**self.tracked, **self.untracked}, self.untracked.keys() - offered)


def scan_for_copies(folder: Path) -> ScanReport:
    """Scan a folder. Evidence may be anywhere in its repository. Raises `package-missing`."""
    if not folder.is_dir():
        raise PackageError(
            "package-missing",
            f"{folder} is not a folder",
            hint="give a folder, or none for this one",
        )
    repository = find_repository(folder)
    work_tree = WorkTree(*repository) if repository else None
    top = repository[0] if repository else folder.resolve()
    disk = DiskTree(top)
    paths = set(work_tree.paths if work_tree else disk.entries)
    hidden = work_tree.absent_paths if work_tree else frozenset()

    @cache
    def read(path: str) -> str:
        # A partial clone gets its hidden manifests at once, but any other file by itself.
        is_stored = path in hidden and (path.endswith(YAML_SUFFIXES) or is_kptfile(path))
        try:  # the "content" of a link is its target, so none is followed
            content = work_tree.read(path) if work_tree and is_stored else disk.read(path)
        except OSError, PkgUpdateError:
            return ""
        return (decode(content or b"") or "").removeprefix("\ufeff")

    def first_commits(files: Set[str]) -> Mapping[str, tuple[str, str]]:
        return dict(_commits_adding(top, files)) if work_tree and files else {}

    inside = "/".join(folder.resolve().relative_to(top.resolve()).parts)
    candidates = {path for path in paths - hidden if is_below(path, inside)}
    owned: set[str] = set()
    followed, whole_folders = set(), []
    for site in filter(None, map(site_of_kptfile, paths)):
        text = read(site.path(KPTFILE))
        owned |= _files_of_package(site, text, candidates)
        with suppress(PkgUpdateError):
            kptfile = read_kptfile(text.encode())
            if kptfile.upstream:
                followed.add(site.address)
                if not kptfile.listed_files and is_below(site.path(KPTFILE), inside):
                    whole_folders.append(_from_here(top, site.address))
    candidates -= owned
    if work_tree:
        candidates -= work_tree.ignored(candidates)
    own_addresses = _origin_addresses(top) if work_tree else []
    scan = Scan(
        paths, candidates, read, first_commits, followed, own_addresses=own_addresses, tracked=owned
    )
    result = scan.run()
    proposals = result.proposals
    suggestions = []
    for proposal in proposals:
        suggestion = _suggest(proposal, top, _sharing(proposal, proposals, paths))
        beside = _names_beside(proposal.path, result.unclaimed) if proposal.path in paths else ()
        files = {_from_here(top, path): read(path) for path in proposal.files}
        suggestions.append(suggestion._replace(unclaimed=frozenset(beside), files=files))
    charts = {_from_here(top, path): chart for path, chart in result.charts.items()}
    unknown = [_from_here(top, path) for path in result.unknown]
    reasons = ((path, _why_unread(disk, path, read)) for path in sorted(_yaml_files(candidates)))
    unread = {_from_here(top, path): reason for path, reason in reasons if reason}
    untracked = {_from_here(top, path): traits for path, traits in result.traits.items()}
    tracked = {
        _from_here(top, path): Traits(resource_keys_in_text(read(path)), "")
        for path in _yaml_files(owned)
    }
    return ScanReport(
        suggestions, unknown, charts, unread, sorted(whole_folders), untracked, tracked
    )


def _names_beside(file: str, paths: Iterable[str]) -> Iterator[str]:
    places = map(posixpath.split, paths)
    return (name for folder, name in places if folder == posixpath.dirname(file))


def _yaml_files(paths: Iterable[str]) -> list[str]:
    return [path for path in paths if path.lower().endswith(YAML_SUFFIXES)]


def _why_unread(disk: DiskTree, path: str, read: Callable[[str], str]) -> str:
    """Return why a file that may hold resources was not scanned; empty if it was, or has none."""
    if text := read(path):
        if "apiVersion" not in text:
            return ""
        if has_cr_line_ends(text):
            return CR_LINE_ENDS
        if not path.endswith(YAML_SUFFIXES):
            return "its suffix is not in lower case, so it is not merged as YAML"
        return ""
    try:
        content = disk.read(path)
    except FileNotFoundError:  # deleted, or outside a sparse checkout
        return ""
    except OSError as error:
        return error.strerror or "it cannot be read"
    except PkgUpdateError as error:
        return error.what
    return decoding_problem(content)[1] if b"apiVersion" in content else ""


def _sharing(proposal: Proposal, proposals: Iterable[Proposal], files: Set[str]) -> Sharing:
    """Decide whether a copy needs a package that shares its folder with those of other copies."""

    def folder_of(copy: Proposal) -> str:
        return posixpath.dirname(copy.path) if copy.path in files else copy.path

    others = [p for p in proposals if p.files != proposal.files or p.path != proposal.path]
    neighbours = [other for other in others if folder_of(other) == folder_of(proposal)]
    repositories = [proposal.source.git.repo] if proposal.source.git else []
    if proposal.competes and any(other.competes for other in neighbours):
        return Sharing.SEPARATE
    is_one_package = all(other.source.is_in(repositories) for other in neighbours)
    return Sharing.DETECT if is_one_package else Sharing.SHARED


def _origin_addresses(top: Path) -> list[str]:
    """Only `origin` is the repository itself: another remote may well be an upstream."""
    return plain_lines(Git(top).run("config", "--get-all", "remote.origin.url").text)


def _files_of_package(site: PackageSite, text: str, candidates: Set[str]) -> set[str]:
    whole = {name for name in candidates if name == site.address or is_below(name, site.address)}
    try:
        kptfile = read_kptfile(text.encode())
        if kptfile.upstream is None:
            return set()
    except PkgUpdateError:  # `check` reports it; it is no copy that waits for adoption
        return whole
    return set(filter(Ownership.of(kptfile, site).owns_path, candidates))


def _commits_adding(top: Path, files: Set[str]) -> Iterator[tuple[str, tuple[str, str]]]:
    """Yield files with the id and message of the commit that added them, if that has an address."""
    log = Git(top).run(
        "log",
        "--reverse",
        "--root",  # `log.showRoot` may be off
        "--no-renames",  # detecting them would download files in a partial clone
        "--no-show-signature",
        "--diff-filter=A",
        "--extended-regexp",
        "--grep=https?://|github[.]com/|helm ",
        "--name-only",
        "-z",
        "--format=%x01%H%x01%B",
    )
    fields = log.text.split("\x01")[1:]
    for commit, rest in zip(fields[::2], fields[1::2], strict=False):
        message, *names = rest.split("\0")
        for name in (name.lstrip("\n") for name in names):
            if name in files:
                yield name, (commit, message)


def adopt_command(path: str, *words: str) -> list[str]:
    """Return the command that adopts a path, even one that looks like an option."""
    return ["pkgupdate", "adopt", f"./{path}" if path.startswith("-") else path, *words]


def _suggest(proposal: Proposal, top: Path, sharing: Sharing) -> Suggestion:
    source, path = proposal.source, _from_here(top, proposal.path)
    command = adopt_command(path)
    is_chart = source.kind == "chart"
    if is_chart:  # `adopt` searches for a version that is not given
        source = source._replace(address=source.address.removesuffix(f"@{UNKNOWN_VERSION}"))
    if not proposal.has_variants:
        command += ["--chart", source.address] if is_chart else [source.address]
    options = [(n, _from_here(top, v) if n == "--values" else v) for n, v in source.options]
    command += (word for option in options for word in option)
    notes = list(proposal.caveats)
    if UNKNOWN_VERSION in source.address:
        notes.append(f"replace {UNKNOWN_VERSION} with the version that was copied")
    if source.has_inline_values:
        notes.append("write the values of --set into a file, and add it with --values")
    evidence = []
    for place, text in proposal.evidence:
        is_commit = place.startswith("commit ")
        evidence.append(Evidence(place if is_commit else _from_here(top, place), text))
    return Suggestion(
        path,
        source.address,
        command,
        evidence,
        notes,
        options,
        is_chart,
        proposal.has_variants,
        sharing=sharing,
        repository=proposal.repository,
        is_guess=proposal.is_guess,
    )


def _from_here(top: Path, path: str) -> str:
    return os.path.relpath(top / path)
