"""A manifest or archive at an HTTPS URL."""

from __future__ import annotations

import math
import os
import re
import ssl
import string
import time
from base64 import b64encode
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from http.client import HTTPException
from netrc import NetrcParseError, netrc
from typing import Any, Final
from urllib.error import HTTPError
from urllib.parse import quote, unquote, urljoin, urlsplit
from urllib.request import HTTPRedirectHandler, Request, build_opener

from pkgupdate.errors import UpstreamError
from pkgupdate.limits import LIMITS, check_size
from pkgupdate.printable import clean, printable, redact
from pkgupdate.sources.addresses import VERSION, SourceAddress, release_repository, split_folder
from pkgupdate.sources.content import unpack
from pkgupdate.sources.source import (
    Download,
    check_transport,
    digest_of,
    is_loopback,
)

MAX_REDIRECTS: Final = 10


@dataclass
class UrlSource:
    """A URL in which `{version}` is substituted. tags: lists the tags of a Git repository."""

    address: SourceAddress
    tags: Callable[[str], Iterable[str]]
    timeout: float | None = None
    progress: Callable[[str], None] | None = None

    def versions(self) -> list[str]:
        """List the repository's tags for a GitHub asset, as the URL spells them."""
        url = self.address.source
        spelling = re.search(r"/(?:download|archive(?:/refs/tags)?)/(.*?)\{version\}", url)
        if not (spelling and (repository := release_repository(url))):
            return []
        prefix = unquote(spelling[1])
        return [tag.removeprefix(prefix) for tag in self.tags(repository) if tag.startswith(prefix)]

    def fetch(self, version: str) -> Download:
        """Download and unpack one version."""
        url, folder = split_folder(self.address.source.replace(VERSION, quote(version)))
        name = redact(url.partition("?")[0])
        try:
            content = self._download(url, name)
        except (OSError, HTTPException, ValueError) as error:
            status = error.code if isinstance(error, HTTPError) else 0
            cause = getattr(error, "reason", error)
            raise UpstreamError(
                "source-failed",
                f"cannot download {printable(name)}",
                why=f"HTTP status {status}" if status else clean(str(cause).partition("?")[0]),
                hint=_hint(status, cause),
            ) from None
        return unpack(content, name, folder)._replace(digest=digest_of(content))

    def _download(self, url: str, name: str) -> bytes:
        deadline = time.monotonic() + (self.timeout or math.inf)
        content = bytearray()
        with self._open(url) as response:
            while chunk := response.read1(1 << 16):
                content += chunk
                check_size(len(content) + (response.length or 0), name)
                if time.monotonic() > deadline:
                    raise TimeoutError("timed out")
                if self.progress:
                    self.progress(f"downloaded {len(content) >> 10:,} KiB")
            if response.length:
                raise HTTPException(f"truncated: {response.length:,} bytes are missing")
        return bytes(content)

    def _open(self, first: str) -> Any:
        """Follow redirects, sending credentials only to the original scheme, host and port."""
        url, opener = first, build_opener(_NoRedirects)
        for _ in range(MAX_REDIRECTS + 1):
            check_transport(url)
            if is_loopback(url) and not is_loopback(first):
                raise HTTPException("the server redirects to this machine")
            if urlsplit(url).username:
                raise HTTPException("a stored or redirected URL must not contain credentials")
            headers = {"User-Agent": "pkgupdate"}
            if urlsplit(url)[:2] == urlsplit(first)[:2] and (login := self._login(url)):
                headers["Authorization"] = f"Basic {b64encode(login.encode()).decode()}"
            request = Request(quote(url, safe=string.punctuation), headers=headers)
            try:
                return opener.open(
                    request, timeout=min(LIMITS.stall_timeout, self.timeout or math.inf)
                )
            except HTTPError as error:
                error.close()
                if error.code not in (301, 302, 303, 307, 308):
                    raise
                url = urljoin(url, error.headers.get("Location", ""))
        raise HTTPException(f"more than {MAX_REDIRECTS} redirects")

    def _login(self, url: str) -> str:
        if userinfo := self.address.userinfo:
            return unquote(userinfo if ":" in userinfo else f"{userinfo}:")
        # The `default` entry is ignored: a cloned Kptfile may name any host.
        with suppress(OSError, NetrcParseError, KeyError):
            user, _, password = netrc(os.environ.get("NETRC")).hosts[urlsplit(url).hostname or ""]
            return f"{user}:{password}"
        return ""


def _hint(status: int, cause: object) -> str:
    if status in (401, 403):
        return "put the login in ~/.netrc"
    if isinstance(cause, ssl.SSLCertVerificationError):
        return "check the host name; for a private CA, set SSL_CERT_FILE"
    return "check the address, the version and the connection"


class _NoRedirects(HTTPRedirectHandler):
    def redirect_request(self, *_: Any, **__: Any) -> None:
        return None
