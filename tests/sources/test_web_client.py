"""Each request has the credential of its own origin, whatever redirects to it."""

import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.error import HTTPError
from urllib.parse import quote, unquote

import pytest

from pkgupdate.sources.web_client import BadRedirect, TooManyRedirects, WebClient


@pytest.fixture
def servers():
    """Two origins. `/to/URL` redirects, and each request is logged."""
    requests = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            body = self.rfile.read(int(self.headers["Content-Length"] or 0))
            requests.append((self.command, self.headers["Authorization"], body))
            _, is_redirect, target = self.path.partition("/to/")
            self.send_response(301 if is_redirect else 200)
            if target != "nowhere":
                self.send_header("Location", unquote(target) or self.path)
            self.end_headers()

        def do_POST(self):
            self.do_GET()

        def log_message(self, *_):
            pass

    started = [HTTPServer(("127.0.0.1", 0), Handler) for _ in range(2)]
    for server in started:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield *(f"http://127.0.0.1:{server.server_port}" for server in started), requests
    for server in started:
        server.shutdown()
        server.server_close()


def via(origin, target):
    return f"{origin}/to/{quote(target, safe='')}"


def test_a_credential_is_dropped_at_another_origin_and_sent_again_at_its_own(servers):
    api, storage, requests = servers
    client = WebClient({api: {"Authorization": "api"}}, lambda first, target: None)
    client.open(via(api, via(storage, f"{api}/file")), {}, 10).close()
    assert [login for _, login, _ in requests] == ["api", None, "api"]


def test_a_write_is_repeated_whole_at_a_renamed_repository(servers):
    api, _, requests = servers
    client = WebClient({api: {"Authorization": "api"}})
    with client.open(via(api, "/renamed"), {}, 10, method="POST", content=b"{}") as answer:
        assert answer.url == f"{api}/renamed"
    assert requests == [("POST", "api", b"{}")] * 2


def test_a_redirect_without_a_target_does_not_repeat_a_write(servers):
    api, _, requests = servers
    with pytest.raises(HTTPError, match="301") as raised:
        WebClient({}).open(via(api, "nowhere"), {}, 10, method="POST", content=b"{}")
    raised.value.close()
    assert len(requests) == 1


def test_an_api_is_not_followed_to_another_origin_or_in_a_circle(servers):
    api, storage, requests = servers
    with pytest.raises(BadRedirect, match=storage):
        WebClient({}).open(via(api, storage), {}, 10)
    assert len(requests) == 1
    with pytest.raises(TooManyRedirects):
        WebClient({}).open(f"{api}/to/", {}, 10)
