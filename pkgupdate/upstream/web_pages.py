"""The web pages of a repository on a known Git host."""

from collections.abc import Callable
from typing import NamedTuple
from urllib.parse import quote

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.hosts import PUBLIC_SERVERS, Pages, pages_of
from pkgupdate.upstream.remote import parse_remote
from pkgupdate.util.regex import regex

_PATH = regex(r"[A-Za-z0-9._~-]+(/[A-Za-z0-9._~-]+)+")


class HostedRepository(NamedTuple):
    """A repository on a known host. url: its front page."""

    pages: Pages
    url: str

    def release_url(self, tag: str) -> str:
        """Return the page of a tag's release."""
        safe = "" if self.pages.has_tag_as_one_segment else "/"
        quoted = quote(tag, safe=safe, errors="surrogateescape")
        return f"{self.url}/{self.pages.release.format(new=quoted)}"


def hosted_repository(repo: str) -> HostedRepository | None:
    """Recognize a Git address; None if its host is unknown."""
    try:
        remote = parse_remote(repo)
    except UpstreamError:
        return None
    pages, path = pages_of(remote.hostname), remote.web_path
    is_plain = _PATH.fullmatch(path) and not {".", ".."} & set(path.split("/"))
    if not (pages and is_plain):
        return None
    # A port speaks one protocol. Without one, we link to HTTPS even if Git uses HTTP.
    has_own_port = remote.web_server != remote.hostname and remote.hostname not in PUBLIC_SERVERS
    origin = remote.web_origin if has_own_port else f"https://{remote.hostname}"
    return HostedRepository(pages, f"{origin}/{path}")


def commit_url(repo: str, commit: str) -> str:
    """Return a commit's web URL; empty if the host is unknown."""
    return _page(repo, lambda pages: pages.commit, new=commit)


def file_url(repo: str, commit: str, path: str) -> str:
    """Return a file's web URL; empty if the host is unknown."""
    return _page(repo, lambda pages: pages.file, new=commit, path=path)


def comparison_url(repo: str, old: str, new: str) -> str:
    """Return the web URL that compares two commits or tags; empty if the host is unknown."""
    return _page(repo, lambda pages: pages.comparison, old=old, new=new)


def release_url(repo: str, tag: str = "") -> str:
    """Return the page of a tag's release, or of all releases; empty if the host is unknown."""
    hosted = hosted_repository(repo)
    if hosted is None:
        return ""
    return hosted.release_url(tag) if tag else f"{hosted.url}/{hosted.pages.releases}"


def _page(repo: str, pattern: Callable[[Pages], str], **parts: str) -> str:
    hosted = hosted_repository(repo)
    if hosted is None:
        return ""
    quoted = {name: quote(part, errors="surrogateescape") for name, part in parts.items()}
    return f"{hosted.url}/{pattern(hosted.pages).format(**quoted)}"
