"""Look up a release in its project's repository and on its release page.

Nothing here is needed for an update, so no failure is raised as an error of the package. Only
listings of refs and single commits without their files are fetched, never history.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from functools import cached_property
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import PkgUpdateError
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.releases.project import ProjectStep, Release, UnreadNotes
from pkgupdate.releases.project_tags import find_tag
from pkgupdate.upstream.remote import parse_remote
from pkgupdate.upstream.web_pages import release_url

if TYPE_CHECKING:
    from pkgupdate.planning.releases.own_pages import OwnPages
    from pkgupdate.sources.release_pages import ReleasePage, ReleasePages
    from pkgupdate.upstream.repository import Upstream

GIT_SECONDS: Final = 60.0


class TaggedRelease(NamedTuple):
    """A release whose tag was found."""

    repo: str
    tag: str


class ReleaseLookup:
    """The look-ups of one run.

    open_git: opens a repository, once for the run. open_apart: see `OwnPages`.
    """

    def __init__(
        self,
        run: RunOptions,
        open_git: Callable[[str], Upstream],
        open_apart: Callable[[str], AbstractContextManager[Upstream]],
    ) -> None:
        self._run, self._open_git, self._open_apart = run, open_git, open_apart
        self._unreachable: dict[str, PkgUpdateError] = {}
        self._other: ReleaseLookup | None = None

    def take_answers_of(self, other: ReleaseLookup) -> None:
        """Do not ask again for what another look-up of this run has found, or failed to find."""
        self._unreachable = other._unreachable
        self._other = other

    @property
    def is_allowed(self) -> bool:
        """Whether the user lets a run contact anything besides the source itself."""
        return self._run.look_up_releases is not False and not self._run.offline

    def is_wanted(self, *, is_strict: bool) -> bool:
        """Return whether an update looks for all notes. Otherwise, see `own_pages_of`."""
        return self.is_allowed and (is_strict or bool(self._run.look_up_releases))

    def own_pages_of(self, repo: str, *, is_strict: bool) -> OwnPages | None:
        """Return the reader of an upstream's pages, if no setting decides about the look-up."""
        is_default = self.is_allowed and not self.is_wanted(is_strict=is_strict)
        if not (is_default and self._run.reads_own_pages and repo):
            return None
        hostname = parse_remote(repo).hostname
        if not hostname:  # this spares a local repository the table of hosts
            return None
        from pkgupdate.upstream.hosts import HOSTS

        is_public = any(host.public_server == hostname for host in HOSTS.values())
        return self._own_pages if is_public else None

    def ask_for_own_pages(self, project: ProjectStep, *, is_strict: bool) -> None:
        """Start to read them, if the step leads up to a version."""
        reader = self.own_pages_of(project.repo, is_strict=is_strict)
        if reader and notes_step(project.old, project.new):
            reader.ask_for(project)

    @cached_property
    def _own_pages(self) -> OwnPages:
        from pkgupdate.planning.releases.own_pages import OwnPages

        if self._other:
            return self._other._own_pages
        return OwnPages(self._run.timeout, self._open_apart)

    @cached_property
    def pages(self) -> ReleasePages:
        """The reader of release pages."""
        from pkgupdate.sources.release_pages import ReleasePages

        return self._other.pages if self._other else ReleasePages(self._run.timeout)

    @contextmanager
    def repository(self, repo: str) -> Iterator[Upstream]:
        """Open a repository, with a time limit and without prompts. Raises PkgUpdateError."""
        if repo in self._unreachable:
            raise self._unreachable[repo]
        upstream = self._open_git(repo)
        try:
            with upstream.in_use, upstream.git.unattended(GIT_SECONDS):
                yield upstream
        except PkgUpdateError as error:
            if error.code in ("repo-unreachable", "auth-failed", "timeout"):
                self._unreachable[repo] = error
            raise

    def find(self, release: Release, unread: list[UnreadNotes]) -> TaggedRelease | None:
        """Return the first repository with a release's tag. unread: gets those that failed."""
        failed = []
        for repo in release.repos:
            try:
                with self.repository(repo) as upstream:
                    if tag := find_tag(release, repo, upstream.refs().tags):
                        return TaggedRelease(repo, tag)
            except PkgUpdateError as error:
                failed.append(unread_repository(repo, error))
        unread += failed
        return None

    def may_have_pages(self, repo: str) -> bool:
        """Return whether a repository is on a server whose release pages may be read."""
        is_local = parse_remote(repo).scheme == "file"  # this spares it the HTTP client's imports
        return self.is_allowed and not is_local and self.pages.has_api(repo)

    def publication_time(self, repo: str, tag: str) -> int:
        """Return the Unix time of a tag's release page; 0 if it is unknown."""
        page = self._page_if_readable(repo, tag)
        return page.published if page else 0

    def is_marked_prerelease(self, repo: str, tag: str, is_needed: bool) -> bool:
        """Return whether a tag's page calls it a pre-release.

        is_needed: the package's settings ask for pages, also in a plain update.
        """
        page = self._page_if_readable(repo, tag) if self.is_wanted(is_strict=is_needed) else None
        return bool(page and page.is_prerelease)

    def _page_if_readable(self, repo: str, tag: str) -> ReleasePage | None:
        """A failure is remembered, so the update's notes report it."""
        if not self.may_have_pages(repo):
            return None
        from pkgupdate.sources.release_pages import PagesUnavailable

        with suppress(PagesUnavailable):
            return self.pages.read(repo, tag)
        return None

    def release_time(self, release: Release) -> int:
        """Return the time that a package from the Git repository would get; 0 if it is unknown."""
        if tagged := self.find(release, []):
            with suppress(PkgUpdateError), self.repository(tagged.repo) as upstream:
                return upstream.release_time(upstream.resolve(f"refs/tags/{tagged.tag}", "/"))
        return 0


def unread_repository(repo: str, error: PkgUpdateError) -> UnreadNotes:
    """Describe a failed look-up without the server's words, which would differ between runs."""
    why = f"Git failed with the error {error.code}"
    return UnreadNotes(f"the files of {repo.removeprefix('https://')}", why, release_url(repo))
