"""Name a job's branches, and find the earlier pull requests of a package by those names.

    BRANCH                  all packages
    BRANCH-FOLDER[.patch]   one package, or its patch while a minor step waits
    BRANCH-FOLDER.inputs    its locked version with edited inputs, while a newer version waits
    BRANCH-ADDON.NUMBER     the copies of an add-on that take one release

A numbered branch does not depend on its members, so none of them takes the history of the others
along when it leaves. No folder's suffix has a dot.
"""

import re
from collections.abc import Iterator, Sequence
from functools import cache, cached_property
from itertools import count
from typing import Final

from pkgupdate.bot import branches
from pkgupdate.bot.hosts.host import Host, PullRequest
from pkgupdate.bot.summary import Outcome
from pkgupdate.upstream.remote import repository_name

PATCH_SUFFIX: Final = ".patch"
INPUTS_SUFFIX: Final = ".inputs"
_MAX_GAP: Final = 1
"""A number stays unused if its pull request could not be created."""


def is_numbered(branch: str) -> bool:
    """Return whether one of a job's branches is that of a release."""
    return branch.rpartition(".")[2].isdigit()


class BranchNames:
    """prefix: the job's `branch` option. start: the commit that updates start from."""

    def __init__(self, host: Host, prefix: str, start: str) -> None:
        self.prefix, self._start = prefix, start
        self.requests_of = cache(host.find)

    @cached_property
    def package_folders(self) -> Sequence[str]:
        """The addresses of all packages of the repository."""
        return branches.package_folders(self._start)

    def own(self, folder: str, *, is_patch: bool = False) -> str:
        """Return the branch that a package has to itself."""
        suffix = branches.branch_suffix(folder, self.package_folders)
        return f"{self.prefix}-{suffix}{PATCH_SUFFIX if is_patch else ''}"

    def of_inputs(self, folder: str) -> str:
        """Return the branch for a package's edited inputs."""
        return self.own(folder) + INPUTS_SUFFIX

    def numbered(self, outcome: Outcome) -> Iterator[str]:
        """Yield the branches that the releases of a package's add-on can have."""
        if outcome.addon:
            name = re.sub(r"[^a-z0-9_-]+", "-", repository_name(outcome.addon.project))
            yield from (f"{self.prefix}-{name}.{number}" for number in count(1))

    def release_history(self, outcome: Outcome) -> Iterator[PullRequest]:
        """Yield the pull requests of the `numbered` branches."""
        # Only new ids count, so that the search also ends if a server ignores the filter.
        gap, seen = 0, {request.id for request in self.requests_of(self.prefix)}
        for name in self.numbered(outcome):
            requests = [request for request in self.requests_of(name) if request.id not in seen]
            seen.update(request.id for request in requests)
            yield from requests
            gap = 0 if requests else gap + 1
            if gap > _MAX_GAP:
                return

    def history(self, outcome: Outcome) -> list[PullRequest]:
        """Return all pull requests that may have had a package, in any mode and at any address."""
        folders = (outcome.folder, *outcome.former)
        own = (self.own(folder, is_patch=patch) for folder in folders for patch in (False, True))
        names = (*own, *map(self.of_inputs, folders), self.prefix)
        requests = (request for name in names for request in self.requests_of(name))
        return [*requests, *self.release_history(outcome)]
