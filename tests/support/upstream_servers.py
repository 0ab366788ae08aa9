"""Servers that behave badly, on the loopback address."""

import base64
import contextlib
import http.server
import os
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from tests.support.conda_programs import program


class _Quiet(http.server.BaseHTTPRequestHandler):
    def log_message(self, *args: object) -> None:
        pass


@contextlib.contextmanager
def _serving(handler: type[_Quiet]) -> Iterator[int]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


@contextlib.contextmanager
def http_status(status: int) -> Iterator[int]:
    """Answer every request with `status`; yields the port."""

    class Handler(_Quiet):
        def do_GET(self) -> None:
            self.send_response(status)
            self.send_header("WWW-Authenticate", 'Basic realm="git"')
            self.end_headers()

        do_POST = do_GET

    with _serving(Handler) as port:
        yield port


@contextlib.contextmanager
def lying_http(kind: str) -> Iterator[int]:
    """Answer every request with one kind of invalid response; yields the port."""
    listing = b"001e# service=git-upload-pack\n0000"

    class Handler(_Quiet):
        def do_GET(self) -> None:
            self.send_response(302 if kind == "redirects in a circle" else 200)
            self.send_header("Location", f"http://127.0.0.1:{port}{self.path}")
            self.send_header("Content-Type", "application/x-git-upload-pack-advertisement")
            if kind == "says more than it sends":
                self.send_header("Content-Length", "1000000000000")
            self.end_headers()
            if kind == "sends without end":
                with contextlib.suppress(OSError):
                    while True:
                        self.wfile.write(b"003f" + b"1" * 40 + b" refs/heads/aaaaaa\n")
            elif kind == "sends garbage":
                self.wfile.write(b"\0\xff" * 1000)
            else:
                self.wfile.write(listing)

        do_POST = do_GET

    with _serving(Handler) as port:
        yield port


@contextlib.contextmanager
def smart_http(
    root: Path, login: str = "", change: Callable[[bytes], bytes] = bytes
) -> Iterator[int]:
    """Serve the repositories below `root` by git's own HTTP program; yields the port.

    login: `user:password` that every request must bring. change: what becomes of each answer, whose
    length is that of the whole one.
    """
    token = base64.b64encode(login.encode()).decode()

    class Handler(_Quiet):
        protocol_version = "HTTP/1.1"  # keeps the connection for the next request

        def do_GET(self) -> None:
            given = self.headers.get_all("Authorization") or []
            if login and [header.partition(" ")[2] for header in given] != [token]:
                self.send_response(401)
                self.send_header("WWW-Authenticate", 'Basic realm="git"')
                self.send_header("Content-Length", "0")
                self.end_headers()
                return
            path, _, query = self.path.partition("?")
            env = {
                **os.environ,
                "GIT_PROJECT_ROOT": str(root),
                "GIT_HTTP_EXPORT_ALL": "1",
                "PATH_INFO": path,
                "QUERY_STRING": query,
                "REQUEST_METHOD": self.command,
                "CONTENT_TYPE": self.headers.get("Content-Type", ""),
                "GIT_PROTOCOL": self.headers.get("Git-Protocol", ""),
                "HTTP_CONTENT_ENCODING": self.headers.get("Content-Encoding", ""),
            }
            body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
            program = ["git", "http-backend"]
            done = subprocess.run(program, env=env, input=body, capture_output=True)
            head, _, content = done.stdout.partition(b"\r\n\r\n")
            fields = dict(line.split(": ", 1) for line in head.decode().split("\r\n"))
            self.send_response(int(fields.pop("Status", "200").split()[0]))
            for name, value in fields.items():
                self.send_header(name, value)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            answer = change(content)
            self.wfile.write(answer)
            self.close_connection |= len(answer) < len(content)  # nobody waits for the rest

        do_POST = do_GET

    with _serving(Handler) as port:
        yield port


@contextlib.contextmanager
def git_daemon(root: Path) -> Iterator[int]:
    """Serve the repositories below `root` by git://; yields the port."""
    port = free_port()
    command = ["git", "daemon", "--export-all", f"--base-path={root}", "--reuseaddr"]
    command += ["--listen=127.0.0.1", f"--port={port}", str(root)]
    daemon = subprocess.Popen(command, env={**os.environ}, stderr=subprocess.DEVNULL)
    try:
        wait_for_port(port)
        yield port
    finally:
        daemon.terminate()
        daemon.wait()


@contextlib.contextmanager
def ssh_server(folder: Path) -> Iterator[tuple[int, str]]:
    """A real sshd for the user who runs the tests; yields its port and how Git calls ssh for it.

    folder: an empty one, for keys. The test is skipped where there is no sshd.
    """
    sshd = program("sshd")
    if os.geteuid() == 0:
        Path("/var/empty").mkdir(exist_ok=True)  # root's sshd confines its children to it
    for name in ("host", "user"):
        make = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name]
        subprocess.run(make, check=True)
    port = free_port()
    (folder / "config").write_text(
        f"ListenAddress 127.0.0.1:{port}\nHostKey {folder}/host\nPidFile none\nUsePAM no\n"
        f"AuthorizedKeysFile {folder}/user.pub\nStrictModes no\nPasswordAuthentication no\n"
    )
    (folder / "known").write_text(f"* {(folder / 'host.pub').read_text()}")
    command = [sshd, "-D", "-E", folder / "log", "-f", folder / "config"]
    server = subprocess.Popen(command)
    try:
        wait_for_port(port)
        yield port, f"ssh -F none -i {folder}/user -o UserKnownHostsFile={folder}/known"
    finally:
        server.terminate()
        server.wait()


def wait_for_port(port: int) -> None:
    """Wait until the port accepts connections."""
    for _ in range(200):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return
        time.sleep(0.05)


class Proxy:
    """Passes bytes on to a port; cuts an answer after `limit` bytes, or keeps silent after them.

    pause: seconds before each piece of up to 4 KiB. connections: so many were made.
    """

    def __init__(self, target: int) -> None:
        self.target = target
        self.limit: int | None = None
        self.silent = False
        self.pause = 0.0
        self.connections = 0
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)  # wakes the thread that waits in `accept`
        self._listener.close()

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return
            self.connections += 1
            server = socket.create_connection(("127.0.0.1", self.target))
            threading.Thread(target=self._pump, args=(client, server, None), daemon=True).start()
            back = (server, client, self.limit)
            threading.Thread(target=self._pump, args=back, daemon=True).start()

    def _pump(self, source: socket.socket, sink: socket.socket, limit: int | None) -> None:
        passed = 0
        with contextlib.suppress(OSError):
            while data := source.recv(4096):
                passed += len(data)
                if limit is not None and passed > limit:
                    if self.silent:
                        time.sleep(30)
                    break
                time.sleep(self.pause)
                sink.sendall(data)
        for end in (source, sink):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])
