"""Identify update branches and reviews by their commit trailers. See `bot/seal.py`."""

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import count
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.bot.seal import PURPOSE, RequestPurpose, before_branch_updates, read_seal
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.sources import ancestors
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.util.package_site import can_be_address, site_among
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.upstream.downstream import Downstream

BRANCHES: Final = "refs/heads/pkgupdate/"
REVIEWS: Final = ("refs/pull/*/head", "refs/changes/*")
"""The refs in which servers keep pushes to `refs/for/`."""
PENDING: Final = "refs/pkgupdate/pending/"
"""Marks a branch whose command has not succeeded yet. A run holds it until its commit date."""
LANDED: Final = "refs/pkgupdate/landed/"
"""Records, as SECONDS-COMMIT, when a commit was first seen on its target branch."""

_PURPOSE_LINES = regex(f"^{PURPOSE}", re.MULTILINE)
_CHANGE = regex(r"^Change-Id: (I[0-9a-f]{40})$", re.MULTILINE)
_INVALID_IN_REF = regex(r"[^\w.+/-]+|\.{2,}|/(?=/)|(?<=/)\.|\.(?=/)|\.lock(?=/)")


class Request(NamedTuple):
    """A submitted branch or review.

    purpose, change: from the newest commit that has these trailers, if any.
    plan: empty unless the last commit is sealed.
    has_landed: it was merged, squashed or rebased into the target branch.
    has_update: one of its commits has our trailers.
    """

    ref: str
    commit: str
    purpose: RequestPurpose = RequestPurpose()
    plan: str = ""
    change: str = ""
    has_landed: bool = False
    has_update: bool = True

    @property
    def name(self) -> str:
        """The ref without `refs/heads/`."""
        return self.ref.removeprefix("refs/heads/")

    @property
    def is_branch(self) -> bool:
        """Whether it is a branch rather than a review."""
        return self.ref.startswith(BRANCHES)

    @property
    def is_managed(self) -> bool:
        """Whether it is sealed, and so may be replaced or deleted."""
        return bool(self.plan)

    @property
    def has_manual_commits(self) -> bool:
        """Whether it has manual commits that are not merged."""
        return not self.is_managed and not self.has_landed


def gerrit_change_id(*words: str) -> str:
    """Return the ID by which Gerrit groups the versions of a change."""
    text = " ".join(words).encode("utf-8", "surrogateescape")
    return f"I{hashlib.sha1(text, usedforsecurity=False).hexdigest()}"


def read_requests(
    repository: Downstream, refs: Iterable[tuple[str, str]], tip: str
) -> list[Request]:
    """Classify refs, given as name and cached commit. `tip` is the target branch's commit."""
    found = [_parse_managed_request(repository, ref, commit, tip) for ref, commit in refs]
    doubtful = [r.commit for r in found if r.has_landed or not r.is_managed]
    new, messages = set(), defaultdict(list)
    for commit, source, message in repository.commits_ahead_of_base(doubtful, tip):
        new.add(commit)
        messages[source].append(message)
    requests = []
    for request in found:
        if not request.is_managed:
            request = _read_unmanaged_request(request, messages[request.commit])
        if request.has_landed and request.commit in new:
            is_update = request.is_branch or bool(request.purpose.package)
            place = normalize_directory(request.purpose.package).strip("/")
            # Every update changes the Kptfile, and other commits rarely do.
            files = repository.tree(tip, "/") if can_be_address(place) else ()
            path = site_among(place, files).path(KPTFILE) if request.is_managed else ""
            has_landed = is_update and repository.was_squashed_or_rebased(tip, request.commit, path)
            request = request._replace(has_landed=has_landed)
        requests.append(request)
    return requests


def has_valid_checksum(repository: Downstream, commit: str) -> bool:
    """Return whether a cached commit has a valid seal."""
    trailers = read_seal(*repository.read_commit_message(commit))
    return trailers is not None and trailers.is_intact


def _parse_managed_request(repository: Downstream, ref: str, commit: str, tip: str) -> Request:
    """Parse a sealed request. Its `has_landed` is provisional if true."""
    own = before_branch_updates(repository, commit, tip) if ref.startswith(BRANCHES) else commit
    head, message = repository.read_commit_message(own)
    trailers = read_seal(head, message)
    if trailers is None or not trailers.is_intact:
        return Request(ref, commit)
    change = _CHANGE.search(message)
    return Request(
        ref,
        commit,
        trailers.purpose,
        trailers.plan,
        change[1] if change else "",
        has_landed=f"\nparent {tip}\n" not in head,
    )


def _read_unmanaged_request(request: Request, messages: Sequence[str]) -> Request:
    """Complete an unsealed request from its commit messages, newest first."""
    if request.ref.startswith("refs/changes/"):  # each commit is a change of its own
        messages = messages[:1]
    text = "\n".join(messages)
    about, change = _PURPOSE_LINES.search(text), _CHANGE.search(text)
    return request._replace(
        purpose=RequestPurpose.from_trailers(about.groups()) if about else RequestPurpose(),
        change=change[1] if change else "",
        has_landed=True,
        has_update=bool(about),
    )


def group_by_package(
    requests: Iterable[Request],
    base: str,
    places: Mapping[str, str],
    branches: Collection[str],
    *,
    is_default: bool,
) -> dict[str, list[Request]]:
    """Group the requests for a target branch by package.

    places: packages by branch prefix, for requests whose trailers were removed.
    branches: all branch names, to recognize a renamed default branch.
    """
    found = defaultdict(list)
    end = _target_branch_suffix("" if is_default else base)
    for request in requests:
        purpose = request.purpose
        if not purpose.package and request.ref.endswith(end):
            start = max(filter(request.ref.startswith, places), key=len, default="")
            version = request.ref[len(start) :].removesuffix(end)
            purpose = RequestPurpose(places[start], base, version) if start else purpose
        elif (
            is_default
            and purpose.base not in branches
            and _target_branch_suffix(purpose.base) not in request.ref
        ):
            purpose = purpose._replace(base=base)
        if purpose.package and purpose.base == base:
            found[purpose.package].append(request._replace(purpose=purpose))
    return found


def requests_with_purpose(
    purpose: RequestPurpose, requests: Iterable[Request], name: str, *, for_review: bool
) -> list[Request]:
    """Return the requests for a purpose: open and sealed first, then taken over, then merged.

    name: the preferred ref, if a branch was copied.
    for_review: select reviews instead of branches.
    """
    found = [r for r in requests if r.purpose == purpose and r.is_branch != for_review]
    return sorted(found, key=lambda r: (r.has_landed, not r.is_managed, r.ref != name))


def update_branch_ref(start: str, version: str, base: str = "") -> str:
    """Return a name such as `refs/heads/pkgupdate/apps/shop-v7-for-release-1`.

    `start` comes from `branch_prefix`. `base` is empty for the default branch.
    """
    return f"{start}{version}{_target_branch_suffix(base)}".removesuffix(".lock")


def _target_branch_suffix(base: str) -> str:
    return f"-for-{base}" if base else ""


def version_for_branch_name(ref: str) -> str:
    """Return a ref as part of a branch name: `shop/v7` becomes `v7`."""
    return _INVALID_IN_REF.sub("-", ref.removeprefix("refs/tags/").rpartition("/")[2])


def branch_prefix(directory: str, name: str) -> str:
    """Return the prefix of a package's branches. `name` is used for the repository root.

    A directory that needs escaping gets a hash, so that `my shop` and `my-shop` differ.
    """
    place = directory or name or "package"
    text = _INVALID_IN_REF.sub("-", place).strip("/.-")
    if text != place:
        text += f"-{hashlib.sha256(place.encode('utf-8', 'surrogateescape')).hexdigest()[:6]}"
    return f"{BRANCHES}{text}-"


def reserve_branch_name(name: str, taken: set[str]) -> str:
    """Reserve a name in `taken`, adding `-2` or higher if a ref or ref directory has it."""
    names = (f"{name}-{number}" if number > 1 else name for number in count(1))
    free = next(name for name in names if name not in taken)
    taken.update((free, *ancestors(free)))
    return free
