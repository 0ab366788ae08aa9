"""Find the packages and update branches of a fleet's repositories, without a checkout."""

import hashlib
import posixpath
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Any, Final, NamedTuple

from pkgupdate.advice import fill_in
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.fleet.engine import report_task
from pkgupdate.fleet.inventory import Member, labels_as_strings
from pkgupdate.fleet.member_repository import MemberRepository
from pkgupdate.fleet.requests import (
    BRANCHES,
    LANDED,
    PENDING,
    REVIEWS,
    Request,
    branch_prefix,
    group_by_package,
    read_requests,
)
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    GIT_FILES,
    HELM,
    Kptfile,
    LockSection,
    UpstreamSection,
    read_kptfile,
)
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.sources import ancestors
from pkgupdate.package.tree import Tree, translated_tree
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.pending_files import pending_files
from pkgupdate.planning.tracking.selected_files import SelectedFile, selected_files
from pkgupdate.planning.trees import CommitTree
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.planning.versions.choice import Followed
from pkgupdate.planning.versions.signs import NO_SIGNS, ScannedCopy, scan_copy
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.downstream import Downstream
from pkgupdate.util.package_site import PackageSite, site_among, site_of_kptfile, split_own_file
from pkgupdate.util.regex import regex

_REVIEW: Final = regex(r"refs/(?:pull/(\d+)/head|changes/\d+/(\d+)/(\d+))")

_SEEN: Final = regex(rf"{LANDED}(\d{{1,12}})-")


@dataclass(frozen=True, slots=True)
class Fork:
    """A package in a repository.

    directory: printable; empty for the repository root.
    follows: its upstream, if any.
    inner: the upstream repositories of its subpackages.
    inputs: the paths that it owns, and the values of its chart.
    content: a hash of those files and of the policies that apply to it.
    error, text: the Kptfile's error, and its text if it is unreadable.
    selected: its upstream files, if it tracks only some files of a repository.
    policies: the contents of the policy files that apply to it, nearest first.
    pending_files: the files that the KRM function skipped when it advanced the lock.
    followed: the package as the version chooser takes it, if it has an upstream and a lock.
    """

    directory: str
    name: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    follows: UpstreamSection | None = None
    lock: LockSection | None = None
    inner: tuple[str, ...] = ()
    content: str = ""
    error: PkgUpdateError | None = None
    text: str = ""
    selected: tuple[SelectedFile, ...] = ()
    policies: tuple[bytes, ...] = ()
    pending_files: tuple[str, ...] = ()
    followed: Followed | None = None
    scanned: ScannedCopy = NO_SIGNS
    shares_folder: bool = False
    inputs: tuple[str, ...] = ()

    @property
    def site(self) -> PackageSite:
        """Gives the paths of its files in the repository."""
        return PackageSite.at(self.directory, shares_folder=self.shares_folder)

    def package(self, repository: Downstream, commit: str) -> Package:
        """Resolve it in a cached commit."""
        folder = partial(_package_tree, repository, commit, self.site)
        return Package(self.site, folder, partial(MemberRepository, repository, commit))

    @property
    def trailer_directory(self) -> str:
        """The directory as written in trailers: `.` for the root."""
        return self.directory or "."


class Survey(NamedTuple):
    """The current state of a repository.

    branch, tip, is_default: the target branch, its commit, and whether it is the default branch.
    requests: the submitted updates for that branch, by package.
    names: the refs and ref directories that a new branch must avoid.
    pending: the commit and expiry time of each `PENDING` marker, by branch.
    error: why the repository is unreadable.
    landed: when each commit was first seen on the target branch.
    orphans: sealed branches whose package no longer exists.
    """

    member: Member
    branch: str = ""
    tip: str = ""
    forks: tuple[Fork, ...] = ()
    requests: Mapping[str, Sequence[Request]] = {}
    names: frozenset[str] = frozenset()
    pending: Mapping[str, tuple[str, int]] = {}
    error: PkgUpdateError | None = None
    is_default: bool = True
    landed: Mapping[str, int] = {}
    orphans: tuple[Request, ...] = ()

    @property
    def non_default_branch(self) -> str:
        """The branch, if it is not the default one."""
        return "" if self.is_default else self.branch


def open_member_repository(member: Member, run: RunOptions) -> Downstream:
    """Open a member's repository, as a context manager."""
    return Downstream(member.url, cache_dir=run.cache_dir, offline=run.offline, timeout=run.timeout)


def survey_member(member: Member, flags: Mapping[str, Any], *, reviews: bool = False) -> Survey:
    """Inspect a repository. Errors are returned in the result.

    flags: as for `load_config`.
    reviews: also find updates pushed to `refs/for/`.
    """
    try:
        run = RunOptions.load(flags)
        with report_task(member.name), open_member_repository(member, run) as repository:
            return _survey_repository(member, repository, reviews)
    except PkgUpdateError as error:
        return Survey(member, member.branch, error=error, is_default=not member.branch)


def _survey_repository(member: Member, repository: Downstream, reviews: bool) -> Survey:
    patterns = ("refs/heads/*", f"{PENDING}*", f"{LANDED}*", *(REVIEWS if reviews else ()))
    default, refs = repository.all_refs(patterns)
    branch = member.branch or default
    tip = refs.get(f"refs/heads/{branch}", "")
    if not tip:
        names = sorted(name.removeprefix("refs/heads/") for name in refs)
        if not refs:
            raise UpstreamError("repo-empty", f"{repository.repo} is empty")
        what, hint = f"{repository.repo} has no branch '{printable(branch)}'", ""
        if not branch:
            what = f"the default branch of {repository.repo} does not exist"
            hint = "set `branch:` in the inventory; "
        known = ", ".join(map(printable, names[:5]))
        raise UpstreamError("ref-unknown", what, hint=f"{hint}among its branches: {known}")
    ours = [(ref, refs[ref]) for ref in _request_refs(refs)]
    pending = {ref: commit for ref, commit in refs.items() if ref.startswith(PENDING)}
    repository.fetch_trees([tip, *(commit for _, commit in ours), *pending.values()])
    forks, is_default = tuple(_find_forks(member, repository, tip)), branch == default
    starts = {branch_prefix(fork.directory, fork.name): fork.trailer_directory for fork in forks}
    branches = {ref.removeprefix("refs/heads/") for ref in refs if ref.startswith("refs/heads/")}
    found = read_requests(repository, ours, tip)
    found = [_with_stale_plan_cleared(repository, request, forks, tip) for request in found]
    requests = group_by_package(found, branch, starts, branches, is_default=is_default)
    names = [request.ref for request in found if request.is_branch]
    gone = requests.keys() - {fork.trailer_directory for fork in forks}
    files = repository.tree(tip, "/") if gone else {}
    return Survey(
        member,
        branch,
        tip,
        forks,
        requests,
        frozenset(chain(names, *map(ancestors, (*names, *starts)))),
        {
            ref.removeprefix(PENDING): (commit, repository.commit_timestamp(commit))
            for ref, commit in pending.items()
        },
        is_default=is_default,
        landed={oid: int(seen[1]) for ref, oid in refs.items() if (seen := _SEEN.match(ref))},
        orphans=tuple(
            request
            for place in gone
            if site_among(normalize_directory(place).strip("/"), files).path(KPTFILE) not in files
            for request in requests[place]
            if request.is_branch and request.is_managed
        ),
    )


def _request_refs(refs: Collection[str]) -> list[str]:
    """Return the update branches, then the latest ref of each review."""
    last: dict[int, tuple[int, str]] = {}
    for ref in refs:
        if found := _REVIEW.fullmatch(ref):
            pull, change, patch_set = (int(number or 0) for number in found.groups())
            last[pull or change] = max(last.get(pull or change, (0, "")), (patch_set, ref))
    branches = [ref for ref in refs if ref.startswith(BRANCHES)]
    return branches + [last[number][1] for number in sorted(last)]


def _find_forks(member: Member, repository: Downstream, tip: str) -> Iterator[Fork]:
    """Yield the fleet's packages. A subpackage without an upstream is part of its parent fork."""
    tree = repository.tree(tip, "/")
    files = {path: entry for path, entry in tree.items() if path.isprintable()}
    for unprintable in filter(None, map(site_of_kptfile, tree.keys() - files.keys())):
        yield _fork_with_folder_error(unprintable.address)
    places: dict[PackageSite, str] = {}
    policies: dict[str, str] = {}
    folders = set()
    for site, name in sorted(filter(None, map(split_own_file, files))):
        entry = files[site.path(name)]
        if name == KPTFILE and entry.kind in ("file", "exec"):
            places[site] = entry.oid
        elif name in POLICY_FILES:
            policies[site.address] = entry.oid
        folders.add(site.folder)
    repository.ensure_all((tip, f"/{folder}") for folder in _outermost_folders(folders))
    contents = (content for _, content in repository.read(places.values()))
    kptfiles, inner = _member_packages(member, zip(places, contents, strict=True))

    def read_file(site: PackageSite, name: str) -> bytes:
        return repository.read_one(files[site.path(name)].oid)

    for site, kptfile in kptfiles.items():
        place, shares_folder = site.address, bool(site.file)
        inherited = [policies[folder] for folder in parent_directories(place) if folder in policies]
        inputs = _input_paths(site, None if isinstance(kptfile, PkgUpdateError) else kptfile)
        ids = (files[path].oid if path in files else "" for path in inputs)
        folder_id = [repository.tree_id(tip, f"/{site.folder}")] if site.folder in inputs else []
        state = "\n".join((*folder_id, *ids, *inherited))
        content_id = hashlib.sha256(state.encode()).hexdigest()
        if isinstance(kptfile, PkgUpdateError):
            text = repository.read_one(places[site]).decode("utf-8", "replace")
            yield Fork(
                place, content=content_id, error=kptfile, text=text, shares_folder=shares_folder
            )
            continue
        own = [policies[place]] if place in policies else []
        if error := _lock_error(kptfile):  # its hint is for someone in a clone
            fill_in(error, Path(place))
        yield Fork(
            place,
            kptfile.name,
            _kptfile_labels(kptfile),
            kptfile.upstream,
            kptfile.lock,
            tuple(sorted({*inner.get(place, ())})),
            content_id,
            error,
            selected=_selected_files(kptfile),
            policies=tuple(map(repository.read_one, (*own, *inherited))),
            pending_files=() if error else tuple(pending_files(kptfile)),
            followed=None if error else _followed(kptfile, partial(read_file, site)),
            scanned=_scan_fork(kptfile, _package_tree(repository, tip, site)),
            shares_folder=shares_folder,
            inputs=inputs,
        )


def _input_paths(site: PackageSite, kptfile: Kptfile | None) -> tuple[str, ...]:
    paths = Ownership.of(kptfile, site).paths
    if kptfile and kptfile.source_type == HELM:
        from pkgupdate.sources.helm import parse_options

        with suppress(PkgUpdateError):  # the update reports it
            names = parse_options(kptfile.tracking.get("helm", "")).get("valuesFiles", ())
            paths += (posixpath.normpath(site.path(str(name))) for name in names)
    return tuple(path for path in paths if not f"{path}/".startswith(("../", "/")) or not path)


def _with_stale_plan_cleared(
    repository: Downstream, request: Request, forks: Iterable[Fork], tip: str
) -> Request:
    """An update also edits the files that resources were moved to, which no fork's hash covers."""
    own = (fork for fork in forks if fork.trailer_directory == request.purpose.package)
    has_listed_files = any(fork.site.folder not in fork.inputs for fork in own)
    is_open = request.is_managed and not request.has_landed
    if is_open and has_listed_files and repository.change_same_files(tip, request.commit):
        return request._replace(plan="stale")
    return request


def _package_tree(repository: Downstream, commit: str, site: PackageSite) -> Tree:
    return translated_tree(CommitTree(repository, commit, f"/{site.folder}"), site)


def _followed(kptfile: Kptfile, read_file: Callable[[str], bytes]) -> Followed | None:
    return Followed.from_kptfile(kptfile, kptfile.lock, read_file) if kptfile.upstream else None


def _scan_fork(kptfile: Kptfile, tree: Tree) -> ScannedCopy:
    with suppress(PkgUpdateError):  # the update reports it
        return scan_copy(kptfile, tree)
    return NO_SIGNS


def _outermost_folders(folders: set[str]) -> list[str]:
    """Return the folders that are not inside any of the others."""
    return [folder for folder in folders if folders.isdisjoint(parent_directories(folder))]


def _member_packages(
    member: Member, contents: Iterable[tuple[PackageSite, bytes]]
) -> tuple[dict[PackageSite, Kptfile | PkgUpdateError], dict[str, list[str]]]:
    """Return the Kptfile of each fork, and the upstreams of the subpackages inside it.

    contents: every Kptfile of the repository, parents first.
    """
    kptfiles: dict[PackageSite, Kptfile | PkgUpdateError] = {}
    inner: dict[str, list[str]] = {}
    for site, content in contents:
        place = site.address
        parents = () if site.file else parent_directories(place)  # no parent updates such a one
        outer = [folder for folder in parents if folder in inner]
        is_member = member.includes_package(place or ".")
        if not outer and not is_member:
            continue
        kptfile = _read_kptfile_or_error(content, site.path(KPTFILE))
        is_broken = isinstance(kptfile, PkgUpdateError)
        follows = None if isinstance(kptfile, PkgUpdateError) else kptfile.upstream
        if follows:
            for folder in outer:
                inner[folder].append(follows.repo)
        if is_member and (follows or is_broken or not outer):
            kptfiles[site] = kptfile
            if follows or is_broken:
                inner[place] = []
    return kptfiles, inner


def _fork_with_folder_error(place: str) -> Fork:
    place = printable(place)
    error = UpstreamError(
        "unsafe-path",
        f"the folder '{place}' cannot be written in a commit message",
        why="it has control or invisible characters",
        hint="rename it",
    )
    return Fork(place, error=error)


def parent_directories(place: str) -> Iterator[str]:
    """Yield a directory's ancestors, ending with the repository root."""
    yield from ancestors(place)
    if place:
        yield ""


def _read_kptfile_or_error(content: bytes, path: str) -> Kptfile | PkgUpdateError:
    try:
        kptfile = read_kptfile(content, path)
        kptfile.validate()
    except PkgUpdateError as error:
        return error
    return kptfile


def _lock_error(kptfile: Kptfile) -> PkgUpdateError | None:
    """Return the error for a package that has an upstream but no valid lock."""
    try:
        if kptfile.upstream:
            kptfile.require_lock()
        pending_files(kptfile)
        if kptfile.source_type == GIT_FILES:
            selected_files(kptfile.tracking)
    except PkgUpdateError as error:
        return error
    return None


def _selected_files(kptfile: Kptfile) -> tuple[SelectedFile, ...]:
    is_readable = kptfile.source_type == GIT_FILES and not _lock_error(kptfile)
    return tuple(selected_files(kptfile.tracking)) if is_readable else ()


def _kptfile_labels(kptfile: Kptfile) -> Mapping[str, str]:
    root = kptfile.document.root
    metadata = root.get("metadata") if isinstance(root, MappingNode) else None
    return labels_as_strings(metadata.get("labels")) if isinstance(metadata, MappingNode) else {}
