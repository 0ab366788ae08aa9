"""Parse and validate a package address: REPO.git/DIRECTORY@REF.

As in kpt, the repository ends at `.git`. Without that suffix, a local path is checked on disk, and
known hosts such as GitHub use two path components. Anything else is an error, because a wrong guess
would fetch a different repository.
"""

from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from pkgupdate.upstream.remote import (
    Remote,
    absolute_path,
    check_address_part,
    is_repository,
    parse_remote,
    raise_bad_address,
    redacted,
    scp_match,
)
from pkgupdate.util.regex import regex

_GIT_END = regex(r"(?<=[^/])\.git(?=/|@|$)|/\.git(?=/|@|$)")
_OWNER_REPO_HOSTS = frozenset(
    {"github.com", "bitbucket.org", "codeberg.org", "gitea.com", "git.sr.ht"}
)
_WEB_PAGE = regex(r"(?:-/)?(?:tree|blob|src)(?:/|$)")
_WEB_URL = regex(
    r"(?P<origin>https?://(?:[^/@]+@)?(?:www\.)?(?P<host>[^/?#]+?)(?::\d+)?)/(?P<path>[^?#]*)"
)
_REF_AND_PATH = regex(r"(?:refs/(?:heads|tags)/)?(?P<ref>[^/@]+)(?P<path>[^@]*)(?:@(?P<other>.+))?")
_AZURE_URL = regex(r"(?P<repo>https?://[^?#]+/_git/[^/?#]+)/?\?(?P<query>[^#]*)(?:#.*)?")
_KUSTOMIZE_URL = regex(
    r"(?:git::)?(?P<start>[a-z+]+://[^/]*/|[\w.-]+@[\w.-]+:|(?P<host>\w[\w-]*(?:\.[\w-]+)+/))"
    r"(?P<repo>[^?@]+?)(?://(?P<path>[^?@]*))?(?:\?(?P<query>\w+=.*))?"
)
_HOST = regex(r"(\w[\w-]*(?:\.[\w-]+)*\.[A-Za-z]{2,})/")
_GITHUB_RAW = regex(r"^https://raw\.githubusercontent\.com/([^/]+/[^/]+)/")
_DIGEST = regex(r"sha256:[0-9a-f]{64}")
_BAD_REF = regex(r"^-|\.\.|@\{|[\\:?\[]|//|/$|^/|\.lock$")


class Address(NamedTuple):
    """A package's upstream address, in the form that kpt stores.

    repo: the repository without `.git`; may hold credentials, use `public_repo` to show or store.
    directory: absolute within the repository, `/` for its root.
    ref: branch, tag, commit or version constraint; empty means the default branch.
    """

    repo: str
    directory: str
    ref: str

    @property
    def public_repo(self) -> str:
        """The repository without credentials."""
        return parse_remote(self.repo).public_url

    def redacted(self) -> str:
        """Return the full address, safe for display."""
        directory = "" if self.directory == "/" else self.directory
        repo = self.public_repo.removesuffix(".git")
        return redacted(f"{repo}.git{directory}" + (f"@{self.ref}" if self.ref else ""))


def parse_address(text: str) -> Address:
    """Split REPO/DIRECTORY@REF. A relative path is taken from the working directory.

    Raises UpstreamError `bad-address`.
    """
    check_address_part(text, text)
    converted = from_web_url(text) or _from_kustomize_url(text)
    if not converted and _starts_with_host(text):
        converted = from_web_url(f"https://{text}") or f"https://{text}"
    repo, rest = _split_repository(converted or text)
    directory, _, ref = rest.partition("@")
    remote = parse_remote(repo).as_stored_by_kpt
    return Address(remote.url, normalize_directory(directory), check_ref(ref))


def _starts_with_host(text: str) -> bool:
    """Like Go, take `github.com/OWNER/REPO` for a host, unless a folder has that name."""
    host = _HOST.match(text)
    return host is not None and not host[1].endswith(".git") and not Path(host[1]).exists()


def from_web_url(text: str) -> str:
    """Convert the URL of a file or folder in a browser to ``REPO.git/PATH@REF``, or return ""."""
    if azure := _AZURE_URL.fullmatch(text):
        return _from_azure_url(azure["repo"], azure["query"])
    url = _WEB_URL.match(_GITHUB_RAW.sub(r"https://github.com/\1/raw/", text))
    if url is None:
        return ""
    repo, rest = _split_at_file_route(url["host"].lower(), url["path"])
    match = _REF_AND_PATH.match(rest)
    if match is None:
        return ""
    from urllib.parse import unquote

    ref = match["other"] or unquote(match["ref"])
    address = f"{url['origin']}/{repo}.git{unquote(match['path'])}"
    return address if ref == "HEAD" else f"{address}@{ref}"


def _split_at_file_route(hostname: str, path: str) -> tuple[str, str]:
    """Split `OWNER/REPO/ROUTE/REF/PATH` around the first route; empty strings if it has none."""
    from pkgupdate.upstream.hosts import file_routes_of

    routes, parts = file_routes_of(hostname), path.split("/")
    for size in range(2, len(parts)):
        repo, rest = "/".join(parts[:size]), "/".join(parts[size:])
        if repo.endswith((".git", "/")):  # what follows is a path in kpt's or kustomize's syntax
            break
        for route in routes:
            # Subgroups, or a server below a path, make it longer. A folder may be named `raw`.
            is_possible = size == 2 or "/" in route
            if is_possible and rest.startswith(f"{route}/"):
                return repo, rest.removeprefix(f"{route}/")
    return "", ""


def _from_azure_url(repo: str, query: str) -> str:
    """Azure DevOps writes `version=GBmain`, `GTv1` or `GCabc123` for a branch, tag or commit."""
    from urllib.parse import unquote

    fields = dict(pair.partition("=")[::2] for pair in query.split("&"))
    version = unquote(fields.get("version", ""))
    if "ref" in fields or (version and not version.startswith(("GB", "GT", "GC"))):
        return ""  # kustomize's syntax
    path = unquote(fields.get("path", "")).strip("/")
    return f"{repo}/{path}" + (f"@{version[2:]}" if version else "")


def _from_kustomize_url(text: str) -> str:
    """Convert kustomize's ``HOST/REPO//PATH?ref=REF`` to ``REPO.git/PATH@REF``, or return ""."""
    match = _KUSTOMIZE_URL.fullmatch(text)
    if match is None:
        return ""
    from urllib.parse import unquote

    query = dict(pair.partition("=")[::2] for pair in (match["query"] or "").split("&"))
    ref = unquote(query.get("ref") or query.get("version", ""))
    scheme = "https://" if match["host"] else ""
    repo = f"{scheme}{match['start']}{match['repo']}"
    if match["path"] is None:
        return f"{repo}@{ref}" if ref else ""
    is_download = repo.endswith((".tgz", ".zip")) or ".tar" in repo.rpartition("/")[2]
    if is_download or (match["host"] and Path(match["host"]).is_dir()):
        return ""
    suffix = "" if _GIT_END.search(repo) or "/_git/" in repo else ".git"
    return f"{repo}{suffix}/{match['path']}" + (f"@{ref}" if ref else "")


def move_path_prefix_into_ref(address: Address, names: Iterable[str]) -> Address:
    """Move leading path components into the ref: a web URL does not show where `release/1` ends."""
    joined = f"{address.ref}{address.directory}/"
    ref = min((name for name in names if joined.startswith(f"{name}/")), key=len, default="")
    return Address(address.repo, normalize_directory(joined[len(ref) :]), ref) if ref else address


def normalize_directory(directory: str) -> str:
    """Return a directory as kpt stores it: `/a/b`, `/` for the root.

    Raises UpstreamError `bad-address` for `..`, a `.git` part and unprintable characters.
    """
    if not directory.isprintable():
        raise_bad_address(directory, "the directory has control or invisible characters")
    parts = [part for part in directory.split("/") if part not in ("", ".")]
    if ".." in parts:
        raise_bad_address(directory, "the directory must not contain '..'")
    if any(part.lower() == ".git" for part in parts):
        raise_bad_address(directory, "the directory is inside '.git'")
    return "/" + "/".join(parts)


def parse_moves(pairs: Iterable[str]) -> dict[str, str]:
    """Parse ``OLD=NEW`` paths; an empty NEW means deleted. Raises UpstreamError `bad-address`."""
    found = {}
    for pair in pairs:
        old, sign, new = pair.partition("=")
        if not (old and sign):
            raise_bad_address(pair, "it is not a pair of upstream paths", "write --moved /OLD=/NEW")
        found[normalize_directory(old)] = new and normalize_directory(new)
    return found


def check_ref(ref: str) -> str:
    """Return `ref` if it can be a ref, a commit, an OCI digest or a constraint, or is empty.

    Raises UpstreamError `bad-address`.
    """
    if ref:
        check_address_part(ref, ref)
        if _BAD_REF.search(ref) and not _DIGEST.fullmatch(ref):
            raise_bad_address(ref, "it is not a valid branch, tag, commit or version constraint")
    return ref


def _split_repository(text: str) -> tuple[str, str]:
    """Return the repository and what follows it (`/DIRECTORY@REF`)."""
    scheme, _, after = text.partition("://")
    if after and scheme.lower() != "file":
        start = len(scheme) + 3 + len(after.split("/", 1)[0])
    elif not after and (match := scp_match(text)):
        start = match.start("path")
    else:
        return _split_local_path(text)
    if end := _GIT_END.search(text, start):
        return text[: end.end()], text[end.end() :]
    return _split_by_host(text, start)


def _split_local_path(text: str) -> tuple[str, str]:
    prefix = "file://" if text.lower().startswith("file://") else ""
    path = text[len(prefix) :]
    ends = [match.end() for match in _GIT_END.finditer(path)]
    for end in ends:
        if is_repository(Path(path[:end])):
            return prefix + path[:end], path[end:]
    if ends:
        return prefix + path[: ends[0]], path[ends[0] :]
    spots = [i for i, char in enumerate(path) if char == "@"]
    for cut in [*spots, len(path)]:
        base = absolute_path(Path(path[:cut]))
        for candidate in (base, *base.parents):
            named = candidate.with_name(candidate.name + ".git") if candidate.name else candidate
            if is_repository(candidate) or is_repository(named):
                directory = base.relative_to(candidate).as_posix()
                return f"{prefix}{candidate}", f"/{directory}{path[cut:]}"
    return raise_bad_address(
        text, "there is no Git repository at that path", _git_suffix_hint(text)
    )


def _split_by_host(text: str, start: int) -> tuple[str, str]:
    """Split an address without `.git` by its host's conventions. The path begins at `start`."""
    base, at, ref = text[start:].partition("@")
    repo_text = text[:start] + base
    remote: Remote = parse_remote(repo_text.replace(" ", "%20"))  # a folder may have spaces
    host = remote.host.partition(":")[0].lower()
    parts = [part for part in base.split("/") if part]
    if "_git" in parts[:-1]:
        size = parts.index("_git") + 2
    elif (host in _OWNER_REPO_HOSTS and len(parts) >= 2) or (
        len(parts) == 2 and host == "gitlab.com"
    ):
        size = 2
    else:
        raise_bad_address(
            text, "cannot determine where the repository path ends", _git_suffix_hint(text)
        )
    directory = "/".join(parts[size:])
    slash = "/" if base.startswith("/") else ""
    repo = text[:start] + slash + "/".join(parts[:size])
    if _WEB_PAGE.match(directory):
        raise_bad_address(
            text, "this is the URL of a web page", f"write {redacted(repo)}.git/DIR@REF"
        )
    return repo, f"/{directory}{at}{ref}"


def _git_suffix_hint(text: str) -> str:
    return f"add '.git' after the repository's name in '{redacted(text)}'"
