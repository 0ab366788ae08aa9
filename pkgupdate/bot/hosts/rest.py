"""Call a host's JSON API."""

from __future__ import annotations

import json
import time
import urllib.error
import urllib.request
from collections.abc import Collection, Mapping
from http import HTTPStatus
from http.client import HTTPException
from typing import Any, Final, NamedTuple

from pkgupdate.bot.hosts.host import host_error
from pkgupdate.secrets.printable import environment_secrets, sanitize_lines

_TIMEOUT: Final = 60
_DELAYS: Final = (0.5, 1, 2, 4, 8, 15)
"""The seconds before each retry."""
_MAX_MESSAGE: Final = 300


class Api(NamedTuple):
    """The address of one repository's API, and the header that carries the token."""

    url: str
    header: str
    token: str

    def call(
        self,
        action: str,
        method: str,
        path: str,
        data: Mapping[str, Any] | None = None,
        *,
        retry: Collection[int] = (),
        accept: Collection[int] = (),
    ) -> Any:
        """Return the answer. Raises PkgUpdateError `hand-in-failed`.

        retry: statuses that mean "not yet". accept: statuses that mean "already so", and give None.
        """
        delays = iter(_DELAYS)
        while True:
            try:
                return self._send(method, path, data)
            except urllib.error.HTTPError as error:
                with error:
                    message = error.read().decode("utf-8", "replace")
                if error.code in accept:
                    return None
                is_temporary = error.code in retry or error.code == HTTPStatus.TOO_MANY_REQUESTS
                delay = next(delays, None) if is_temporary else None
                if delay is None:
                    shown = sanitize_lines(message, environment_secrets()).strip()[:_MAX_MESSAGE]
                    raise host_error(action, f"HTTP {error.code}: {shown}") from error
                time.sleep(delay)
            except (OSError, HTTPException) as error:
                raise host_error(action, sanitize_lines(str(error))) from error
            except ValueError as error:  # its text may quote the token
                raise host_error(action, "the address, token or answer is malformed") from error

    def _send(self, method: str, path: str, data: Mapping[str, Any] | None) -> Any:
        content = None if data is None else json.dumps(data).encode()
        headers = {"Content-Type": "application/json"}
        request = urllib.request.Request(self.url + path, content, headers, method=method)
        request.add_unredirected_header(self.header, self.token.strip())
        with urllib.request.urlopen(request, timeout=_TIMEOUT) as answer:
            return json.loads(answer.read() or "null")
