"""A visitor of the page of `pkgupdate review`, without a browser."""

import http.client
from urllib.parse import urlencode, urlsplit


class ReviewClient:
    """Logs in with the printed address. `statuses` has the last status of each path."""

    def __init__(self, address):
        url = urlsplit(address)
        self._host, self._headers, self.statuses = url.netloc, {}, {}
        headers, _ = self._ask("GET", f"{url.path}?{url.query}")
        cookie = headers["Set-Cookie"].partition(";")[0]
        self._headers = {"Cookie": cookie, "Origin": f"http://{self._host}"}

    def get(self, path):
        return self._ask("GET", path)[1]

    def post(self, path, **form):
        return self._ask("POST", path, urlencode(form))[1]

    def _ask(self, method, path, body=None):
        connection = http.client.HTTPConnection(self._host, timeout=300)
        try:
            connection.request(method, path, body, self._headers)
            response = connection.getresponse()
            self.statuses[path] = response.status
            return response.headers, response.read().decode(errors="replace")
        finally:
            connection.close()
