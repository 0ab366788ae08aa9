"""Recognize the addresses of sources other than Git."""

import re
from typing import Final, NamedTuple
from urllib.parse import quote, unquote

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.address import parse_address
from pkgupdate.upstream.remote import raise_bad_address
from pkgupdate.upstream.versions import LATEST

VERSION: Final = "{version}"
_DOWNLOAD = re.compile(r"\.(?:(?:ya?ml|json)(?:\.gz)?|zip|tgz|tar(?:\.\w+)?)(?:$|//|\?)")
_GITHUB = re.compile(r"(https://github\.com/[^/]+/[^/]+)/(?:releases|archive)/")
_GIT_FOLDER = re.compile(r"\.git/(?!releases/(?:latest/)?download/|archive/.*\.(?:zip|tar\.gz))")
"""CloudNativePG keeps its manifests in a folder `releases` of its repository."""
_RELEASE = re.compile(r"/releases/(?:latest/download|download/(.+?))/(?=[^/]*(?://|$))")
_OCI = re.compile(r"(oci://[\w.:\[\]-]+/[\w./-]+?)(?::([^@/:]+))?(?:@([^@/]+))?")
_CREDENTIAL = re.compile(
    r"[?&][\w-]*(?:token|key|sig|secret|pass|auth|credential|jwt)[\w-]*=", re.I
)


class SourceAddress(NamedTuple):
    """A source as the Kptfile records it. userinfo: credentials for this run only."""

    type: str
    source: str = ""
    version: str = ""
    userinfo: str = ""

    @property
    def name(self) -> str:
        """A default name for the package's folder."""
        last = self.source.partition("?")[0].rstrip("/").rpartition("/")[2]
        return last.replace(VERSION, "").partition(".")[0].strip("-_") or "package"


def parse_source(text: str) -> SourceAddress | None:
    """Parse an OCI reference or a download URL; return None for a Git address."""
    if text.startswith("oci://"):
        return parse_oci(text)
    match = re.fullmatch(r"(https?://)(?:([^/]*)@)?([^/]+/[^#]*?)(?:@([^/@#]+))?(?:#.*)?", text)
    if match is None:
        return None
    url, version = match[1] + match[3], match[4] or ""
    if release_repository(url):
        if VERSION not in url and (release := _RELEASE.search(url)):
            tag, asset = unquote(release[1] or ""), url[release.end() :]
            own = _version_in_asset_name(tag, asset)
            prefix = tag.removesuffix(own)
            version = version.removeprefix(prefix) or own or LATEST
            asset = asset.replace(own or VERSION, VERSION)
            url = f"{url[: release.start()]}/releases/download/{quote(prefix)}{VERSION}/{asset}"
    elif VERSION not in url and (not _DOWNLOAD.search(url) or _is_git_address(text)):
        return None
    if _CREDENTIAL.search(url):
        raise_bad_address(
            url.partition("?")[0],
            "its query holds a credential, which would be stored in the Kptfile",
            "put the login in ~/.netrc, or download the file yourself and use --from",
        )
    return SourceAddress("url", url, version, match[2] or "")


def _version_in_asset_name(tag: str, asset: str) -> str:
    """Return the end of a tag that an asset's name repeats, such as `2.1.0` of `v2.1.0`."""
    last, number = tag.rpartition("/")[2], re.search(r"\d+\.\d.*", tag)
    endings = (last, f"v{number[0]}", number[0]) if number else (last,)
    return next((end for end in endings if tag.endswith(end) and end in asset), last)


def parse_oci(text: str) -> SourceAddress:
    """Parse ``oci://HOST/NAME[//FOLDER][:TAG][@VERSION]``; VERSION may be a digest."""
    match = _OCI.fullmatch(text)
    if match is None or text.startswith("oci://-"):
        raise_bad_address(
            text, "it is not oci://HOST/NAME:TAG", "for credentials, use `oras login`"
        )
    return SourceAddress("oci", match[1].rstrip("/"), match[3] or match[2] or "")


def split_folder(source: str) -> tuple[str, str]:
    """Split ``URL//FOLDER``."""
    scheme, _, rest = source.partition("://")
    path, mark, query = rest.partition("?")
    location, _, folder = path.partition("//")
    return f"{scheme}://{location}{mark}{query}", folder


def release_repository(url: str) -> str:
    """Return the repository of a GitHub release asset or archive; otherwise an empty string."""
    match = _GITHUB.match(url)
    return match[1] if match and not _GIT_FOLDER.search(url) else ""


def _is_git_address(text: str) -> bool:
    try:
        return ".git/" in text or bool(parse_address(text))
    except UpstreamError:
        return False
