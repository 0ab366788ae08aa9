"""A proxy that plays GitHub and its storage, for `serve_github` in testdata/cases/commits.sh."""

import json
import re
import ssl
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


class Site(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_CONNECT(self):
        self.send_response(200)
        self.end_headers()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("cert.pem", "key.pem")
        with tls.wrap_socket(self.connection, server_side=True) as inner:
            Site(inner, self.client_address, self.server)

    def do_GET(self):
        host, login = self.headers["Host"], self.headers.get("Authorization", "-")
        with Path("requests").open("a") as log:
            print(host, self.path, login, file=log)
        public_file = Path("public", self.path.partition("/releases/download/")[2])
        may_read = login.split()[-1] == Path("reader").read_text().strip()
        if host == "github.com" and public_file.is_file():
            self.answer(200, public_file.read_bytes())
        elif host == "api.github.com" and may_read:
            self.answer_as_api()
        elif host == "storage.example.org":
            self.answer(200, Path(f"private{self.path}").read_bytes())
        else:
            self.answer(404, b"{}")

    def answer_as_api(self):
        tags = sorted(folder.name for folder in Path("private").iterdir())
        release = re.search(r"/releases/tags/(.+)", self.path)
        asset = re.search(r"/releases/assets/(\d+)", self.path)
        if "/former/" in self.path:
            self.answer(301, location=self.path.replace("/former/", "/relay/"))
        elif release and release[1] in tags:
            assets = [{"id": tags.index(release[1]), "name": "install.yaml"}]
            self.answer(200, json.dumps({"assets": assets}).encode())
        elif asset:
            tag = tags[int(asset[1])]
            self.answer(302, location=f"https://storage.example.org/{tag}/install.yaml")
        else:
            self.answer(404, b"{}")

    def answer(self, status, body=b"", location=None):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        if location:
            self.send_header("Location", location)
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    server = ThreadingHTTPServer(("127.0.0.1", 0), Site)
    print(server.server_port, flush=True)
    server.serve_forever()
