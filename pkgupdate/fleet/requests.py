"""What a branch or review of a fleet's repository is, told by its commits: their last lines say it.

    Pkgupdate-Package: apps/shop       the package's directory in its repository
    Pkgupdate-Base: main               the branch that it is to land in
    Pkgupdate-Version: v1.1.0          where the package goes
    Pkgupdate-Plan: 1f0c…              what the update was worked out from
    Pkgupdate-Seal: 93ab…              a hash of all else in the commit: files, parents, people

Who amends or rebases such a commit, or adds one, breaks the seal: the branch is a person's from
then on. Nothing but what is sealed is ever replaced or deleted, whatever it is called. So nothing
has to be remembered anywhere else, and names are for people alone.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import count
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.load.sources import ancestors, path_in
from pkgupdate.regex import regex
from pkgupdate.upstream.address import normal_directory

if TYPE_CHECKING:
    from pkgupdate.upstream.downstream import Downstream

BRANCHES: Final = "refs/heads/pkgupdate/"
REVIEWS: Final = ("refs/pull/*/head", "refs/changes/*")
"""Where servers keep what was pushed to `refs/for/…`."""
PENDING: Final = "refs/pkgupdate/pending/"
"""A ref here: the branch of that name was pushed, but its command has not succeeded yet. A run may
be at it until the date of that commit."""
LANDED: Final = "refs/pkgupdate/landed/"
"""A ref here, SECONDS-COMMIT: when that commit was first seen where it was to land."""

_ABOUT: Final = (
    r"Pkgupdate-Package: (?P<package>.*)\nPkgupdate-Base: (?P<base>.*)\n"
    r"Pkgupdate-Version: (?P<version>.*)\n"
)
_LINES = regex(
    rf"{_ABOUT}Pkgupdate-Plan: (?P<plan>[0-9a-f]+)\n"
    r"(?P<last>Pkgupdate-Seal: (?P<seal>[0-9a-f]+)\n)\Z"
)
_SOMEWHERE = regex(f"^{_ABOUT}", re.MULTILINE)
_CHANGE = regex(r"^Change-Id: (I[0-9a-f]{40})$", re.MULTILINE)
_SEAL_LENGTH = 20
_UNFIT = regex(r"[^\w.+/-]+|\.{2,}|/(?=/)|(?<=/)\.|\.(?=/)|\.lock(?=/)")


class Purpose(NamedTuple):
    """What an update is for. package: its directory, `.` for the top of the repository.

    base: the branch that it is to land in. version: see `version_name`.
    """

    package: str = ""
    base: str = ""
    version: str = ""


class Request(NamedTuple):
    """A ref that was handed in.

    purpose, change (see `change_id`): what the newest of its commits says that says it; a person
    may have rewritten them all. plan: empty if its last commit is a person's. has_landed: is all of
    it in the branch that updates are handed in to, or was it, as one commit or as others?
    """

    ref: str
    commit: str
    purpose: Purpose = Purpose()
    plan: str = ""
    change: str = ""
    has_landed: bool = False

    @property
    def is_branch(self) -> bool:
        """Is it a branch, and no review?"""
        return self.ref.startswith(BRANCHES)

    @property
    def is_ours(self) -> bool:
        """Is it as it was handed in? Only then it may be replaced or deleted."""
        return bool(self.plan)

    @property
    def is_taken_over(self) -> bool:
        """Has a person put something there that has not landed?"""
        return not self.is_ours and not self.has_landed


def described(message: str, purpose: Purpose, plan: str) -> str:
    """The message with the lines that tell what the commit is, but for the seal."""
    # Trailers are one paragraph, and a message that ends in some (Change-Id) goes on with them.
    text = f"{message.rstrip()}\n"
    if not re.search(r"\n\n(?:[\w-]+: .*\n)+\Z", text):
        text += "\n"
    about = "".join(f"Pkgupdate-{name.title()}: {v}\n" for name, v in purpose._asdict().items())
    return f"{text}{about}Pkgupdate-Plan: {plan}\n"


def sealed(repository: Downstream, commit: str) -> str:
    """The message of a commit with its seal, for another commit that is the same in all else."""
    head, text = repository.message(commit)
    return f"{text}Pkgupdate-Seal: {_seal(head, text)}\n"


def change_id(*words: str) -> str:
    """By what Gerrit knows that a later commit is the same change."""
    text = " ".join(words).encode("utf-8", "surrogateescape")
    return f"I{hashlib.sha1(text, usedforsecurity=False).hexdigest()}"


def read_requests(
    repository: Downstream, refs: Iterable[tuple[str, str]], tip: str
) -> list[Request]:
    """What these refs (name and commit) are; their commits have to be in the cache.

    tip: of the branch that updates are handed in to. Its history is fetched only where it matters.
    """
    found = [_read(repository, ref, commit, tip) for ref, commit in refs]
    doubtful = [r.commit for r in found if r.has_landed or not r.is_ours]
    new, messages = set(), defaultdict(list)
    for commit, source, message in repository.beyond(doubtful, tip):
        new.add(commit)
        messages[source].append(message)
    requests = []
    for request in found:
        if not request.is_ours:
            request = _of_person(request, messages[request.commit])
        if request.has_landed and request.commit in new:
            is_update = request.is_branch or bool(request.purpose.package)
            place = normal_directory(request.purpose.package).strip("/")
            # Each update changes the Kptfile, and next to nobody else does.
            path = path_in(place, KPTFILE) if request.is_ours else ""
            has_landed = is_update and repository.took(tip, request.commit, path)
            request = request._replace(has_landed=has_landed)
        requests.append(request)
    return requests


def is_sealed(repository: Downstream, commit: str) -> bool:
    """Is a commit, which has to be in the cache, as it was handed in?"""
    return _read(repository, "", commit, "").is_ours


def _read(repository: Downstream, ref: str, commit: str, tip: str) -> Request:
    """The request; `has_landed` if that is not out of the question."""
    head, message = repository.message(commit)
    found = _LINES.search(message)
    if found and _seal(head, message[: found.start("last")]) == found["seal"]:
        change = _CHANGE.search(message)
        return Request(
            ref,
            commit,
            Purpose(found["package"], found["base"], found["version"]),
            found["plan"],
            change[1] if change else "",
            has_landed=f"\nparent {tip}\n" not in head,
        )
    return Request(ref, commit)


def _of_person(request: Request, messages: Sequence[str]) -> Request:
    """The same with what its messages, the newest first, tell of it."""
    if request.ref.startswith("refs/changes/"):  # each commit is a change of its own
        messages = messages[:1]
    text = "\n".join(messages)
    about, change = _SOMEWHERE.search(text), _CHANGE.search(text)
    return request._replace(
        purpose=Purpose(*about.groups()) if about else Purpose(),
        change=change[1] if change else "",
        has_landed=True,
    )


def _seal(head: str, text: str) -> str:
    digest = hashlib.sha256(f"{head}\n\n{text}".encode("utf-8", "surrogateescape"))
    return digest.hexdigest()[:_SEAL_LENGTH]


def by_package(
    requests: Iterable[Request],
    base: str,
    places: Mapping[str, str],
    branches: Collection[str],
    *,
    is_default: bool,
) -> dict[str, list[Request]]:
    """The requests that are to land in a branch, by their packages.

    places: the packages that are there, by that with which names of their branches begin: only
    these tell of one whose commits a person has written anew. branches: of the repository. What was
    to land in the default branch still is when that has another name.
    """
    found = defaultdict(list)
    end = _for("" if is_default else base)
    for request in requests:
        purpose = request.purpose
        if not purpose.package and request.ref.endswith(end):
            start = max(filter(request.ref.startswith, places), key=len, default="")
            version = request.ref[len(start) :].removesuffix(end)
            purpose = Purpose(places[start], base, version) if start else purpose
        elif is_default and purpose.base not in branches and _for(purpose.base) not in request.ref:
            purpose = purpose._replace(base=base)
        if purpose.package and purpose.base == base:
            found[purpose.package].append(request._replace(purpose=purpose))
    return found


def requests_for(
    purpose: Purpose, requests: Iterable[Request], name: str, *, for_review: bool
) -> list[Request]:
    """Those for one purpose: ours that are open, then what people have taken over, then the rest.

    requests: of the package. name: of the branch that is meant if a person has made another one of
    it. for_review: reviews, else branches.
    """
    found = [r for r in requests if r.purpose == purpose and r.is_branch != for_review]
    return sorted(found, key=lambda r: (r.has_landed, not r.is_ours, r.ref != name))


def branch_of(start: str, version: str, base: str = "") -> str:
    """``refs/heads/pkgupdate/apps/shop-v7``: the package's place, and the version it goes to.

    start: see `branches_of`. base: the branch that it is to land in, if it is not the default one:
    `…-for-release-1`.
    """
    return f"{start}{version}{_for(base)}".removesuffix(".lock")


def _for(base: str) -> str:
    return f"-for-{base}" if base else ""


def version_name(ref: str) -> str:
    """How branches call the version that a ref is: `shop/v7` is `v7` there."""
    return _UNFIT.sub("-", ref.removeprefix("refs/tags/").rpartition("/")[2])


def branches_of(directory: str, name: str) -> str:
    """With what the names of all branches of a package begin.

    name: for a package at the top of its repository. A place that cannot stand in a branch's name
    as it is gets a hash, so that `my shop` and `my-shop` are two.
    """
    place = directory or name or "package"
    text = _UNFIT.sub("-", place).strip("/.-")
    if text != place:
        text += f"-{hashlib.sha256(place.encode('utf-8', 'surrogateescape')).hexdigest()[:6]}"
    return f"{BRANCHES}{text}-"


def new_branch(name: str, taken: set[str]) -> str:
    """This name, or the next free one, `…-2`, which is taken from then on.

    taken: names of branches, and of the folders that they are in: Git has no branch of such a name.
    """
    names = (f"{name}-{number}" if number > 1 else name for number in count(1))
    free = next(name for name in names if name not in taken)
    taken.update((free, *ancestors(free)))
    return free
