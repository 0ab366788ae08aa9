"""What is in the repositories of a fleet: packages, what they follow, and what was handed in.

Everything is read from the trees of the branch, in the cache; nothing is checked out.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain
from typing import Any, Final, NamedTuple

from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.fleet.engine import at_work_on
from pkgupdate.fleet.inventory import Member, labels_in
from pkgupdate.fleet.requests import (
    BRANCHES,
    LANDED,
    PENDING,
    REVIEWS,
    Request,
    branches_of,
    by_package,
    read_requests,
)
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.kptfile import Kptfile, LockSection, UpstreamSection, read_kptfile
from pkgupdate.package.load.sources import ancestors, path_in
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.printable import printable
from pkgupdate.regex import regex
from pkgupdate.settings.config import load_config
from pkgupdate.settings.policy_file import is_policy_file
from pkgupdate.upstream.address import normal_directory
from pkgupdate.upstream.downstream import Downstream

_REVIEW: Final = regex(r"refs/(?:pull/(\d+)/head|changes/\d+/(\d+)/(\d+))")

_SEEN: Final = regex(rf"{LANDED}(\d{{1,12}})-")


@dataclass(frozen=True, slots=True)
class Fork:
    """A package in a repository.

    directory: printable, empty for the top. follows: None if it follows nothing. inner: the
    upstream repositories of packages inside of it. content: changes with any of its files, and with
    the policies that count for it. error: what is wrong with its Kptfile; text: of one that cannot
    be read.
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

    @property
    def place(self) -> str:
        """The directory as commits name it: `.` for the top."""
        return self.directory or "."


class Survey(NamedTuple):
    """A repository as it is now.

    branch, tip: to which updates are handed in. requests: those for it, by packages. names: of all
    branches of updates, and of folders that branches need. pending: commits of the refs that say
    that the command of a branch has to be run, with the time until which a run may be at it.
    error: why nothing is known of it. is_default: is that the branch that the repository itself
    names? landed: when commits were first seen on it. orphans: branches of ours whose package is
    not there any more.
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
    def other_branch(self) -> str:
        """The branch, if it is not the default one."""
        return "" if self.is_default else self.branch


def open_member(member: Member, options: UpdateOptions) -> Downstream:
    """The repository of a member, to be used as a context."""
    return Downstream(
        member.url, cache_dir=options.cache_dir, offline=options.offline, timeout=options.timeout
    )


def survey(member: Member, flags: Mapping[str, Any], *, reviews: bool = False) -> Survey:
    """Look at a repository, by one question to its server and one fetch of what is new.

    flags: as `load_config` takes them; all other settings are those of the machine. reviews: look
    for what was pushed to `refs/for/…`, too. What goes wrong is in the result.
    """
    try:
        options = UpdateOptions.of(load_config(None, flags))
        with at_work_on(member.name), open_member(member, options) as repository:
            return _survey(member, repository, reviews)
    except PkgUpdateError as error:
        return Survey(member, member.branch, error=error, is_default=not member.branch)


def _survey(member: Member, repository: Downstream, reviews: bool) -> Survey:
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
            what = f"the default branch of {repository.repo} is not there"
            hint = "name one by `branch:` in the inventory; "
        known = ", ".join(map(printable, names[:5]))
        raise UpstreamError("ref-unknown", what, hint=f"{hint}among its branches: {known}")
    ours = [(ref, refs[ref]) for ref in _requests(refs)]
    pending = {ref: commit for ref, commit in refs.items() if ref.startswith(PENDING)}
    repository.ensure_trees([tip, *(commit for _, commit in ours), *pending.values()])
    forks, is_default = tuple(_forks(member, repository, tip)), branch == default
    starts = {branches_of(fork.directory, fork.name): fork.place for fork in forks}
    branches = {ref.removeprefix("refs/heads/") for ref in refs if ref.startswith("refs/heads/")}
    found = read_requests(repository, ours, tip)
    requests = by_package(found, branch, starts, branches, is_default=is_default)
    names = [request.ref for request in found if request.is_branch]
    gone = requests.keys() - {fork.place for fork in forks}
    files = repository.tree(tip, "/") if gone else {}
    return Survey(
        member,
        branch,
        tip,
        forks,
        requests,
        frozenset(chain(names, *map(ancestors, (*names, *starts)))),
        {
            ref.removeprefix(PENDING): (commit, repository.date(commit))
            for ref, commit in pending.items()
        },
        is_default=is_default,
        landed={oid: int(seen[1]) for ref, oid in refs.items() if (seen := _SEEN.match(ref))},
        orphans=tuple(
            request
            for place in gone
            if f"{normal_directory(place)}/{KPTFILE}".lstrip("/") not in files
            for request in requests[place]
            if request.is_branch and request.is_ours
        ),
    )


def _requests(refs: Collection[str]) -> list[str]:
    """Branches of updates, and reviews by their numbers, each as it was pushed last."""
    last: dict[int, tuple[int, str]] = {}
    for ref in refs:
        if found := _REVIEW.fullmatch(ref):
            pull, change, patch_set = (int(number or 0) for number in found.groups())
            last[pull or change] = max(last.get(pull or change, (0, "")), (patch_set, ref))
    branches = [ref for ref in refs if ref.startswith(BRANCHES)]
    return branches + [last[number][1] for number in sorted(last)]


def _forks(member: Member, repository: Downstream, tip: str) -> Iterator[Fork]:
    """The packages that belong to the fleet.

    One that follows nothing and lies in one that does is a part of that.
    """
    tree = repository.tree(tip, "/")
    files = {path: entry for path, entry in tree.items() if path.isprintable()}
    for path in filter(is_kptfile, tree.keys() - files.keys()):
        yield _in_unusable_folder(path.removesuffix(KPTFILE).rstrip("/"))
    places = {
        path.removesuffix(KPTFILE).rstrip("/"): entry.oid
        for path, entry in files.items()
        if is_kptfile(path) and entry.kind in ("file", "exec")
    }
    places = dict(sorted(places.items()))
    policies = {
        path.rpartition("/")[0]: entry.oid for path, entry in files.items() if is_policy_file(path)
    }
    needed = {"", *policies} if "" in places else {*places, *policies}
    tops = (place for place in needed if needed.isdisjoint(around(place)))
    repository.ensure_all((tip, f"/{place}") for place in tops)
    kptfiles: dict[str, Kptfile | PkgUpdateError] = {}
    inner: dict[str, list[str]] = {}
    for place, (_, content) in zip(places, repository.read(places.values()), strict=True):
        outer = [folder for folder in around(place) if folder in inner]
        is_member = member.has(place or ".")
        if not outer and not is_member:
            continue
        kptfile = _read(content, path_in(place, KPTFILE))
        is_broken = isinstance(kptfile, PkgUpdateError)
        follows = None if isinstance(kptfile, PkgUpdateError) else kptfile.upstream
        if follows:
            for folder in outer:
                inner[folder].append(follows.repo)
        if is_member and (follows or is_broken or not outer):
            kptfiles[place] = kptfile
            if follows or is_broken:
                inner[place] = []
    for place, kptfile in kptfiles.items():
        counting = [policies[folder] for folder in around(place) if folder in policies]
        state = "\n".join((repository.tree_id(tip, f"/{place}"), *counting))
        content_id = hashlib.sha256(state.encode()).hexdigest()
        if isinstance(kptfile, PkgUpdateError):
            text = repository.read_one(places[place]).decode("utf-8", "replace")
            yield Fork(place, content=content_id, error=kptfile, text=text)
            continue
        yield Fork(
            place,
            kptfile.name,
            _labels(kptfile),
            kptfile.upstream,
            kptfile.lock,
            tuple(sorted({*inner.get(place, ())})),
            content_id,
            _lock_error(kptfile),
        )


def _in_unusable_folder(place: str) -> Fork:
    place = printable(place)
    error = UpstreamError(
        "unsafe-path",
        f"the folder '{place}' cannot be named in a commit",
        why="it has control or invisible characters",
        hint="rename it",
    )
    return Fork(place, error=error)


def around(place: str) -> Iterator[str]:
    """The folders around one, from the inside out, the top of the repository last."""
    yield from ancestors(place)
    if place:
        yield ""


def _read(content: bytes, path: str) -> Kptfile | PkgUpdateError:
    try:
        kptfile = read_kptfile(content, path)
        kptfile.check()
    except PkgUpdateError as error:
        return error
    return kptfile


def _lock_error(kptfile: Kptfile) -> PkgUpdateError | None:
    """What keeps a package that follows an upstream from being updated."""
    try:
        if kptfile.upstream:
            kptfile.require_lock()
    except PkgUpdateError as error:
        return error
    return None


def _labels(kptfile: Kptfile) -> Mapping[str, str]:
    root = kptfile.document.root
    metadata = root.get("metadata") if isinstance(root, MappingNode) else None
    return labels_in(metadata.get("labels")) if isinstance(metadata, MappingNode) else {}
