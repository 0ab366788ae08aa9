"""A real kube-apiserver with etcd, on loopback. No controller and no webhook runs."""

import json
import secrets
import shutil
import socket
import ssl
import subprocess
import time
from contextlib import ExitStack, closing, suppress
from http.client import HTTPSConnection

import pytest

from tests.support.conda_programs import program

HOST = "127.0.0.1"
CLUSTER_SCOPED = {"StorageClass", "PriorityClass", "PersistentVolume", "CSIDriver"}
READY_WHEN_CREATED = (
    "/api/v1/namespaces/default",
    "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/rolebindings"
    "/system:controller:bootstrap-signer",
)


class ApiServer:
    """Each method returns the server's reason for a rejection, or an empty string."""

    def __init__(self, port, token, certificate):
        context = ssl.create_default_context(cafile=certificate)
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        self.connection = HTTPSConnection(HOST, port, context=context, timeout=30)
        self._token = token
        self.kubectl_options = [
            "--kubeconfig=/dev/null",
            f"--server=https://{HOST}:{port}",
            f"--token={token}",
            f"--certificate-authority={certificate}",
            f"--cache-dir={certificate.parent}/kubectl",
        ]

    def request(self, method, path, body=None, media="json", user=""):
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": f"application/{media}"}
        headers |= {"Impersonate-User": user} if user else {}
        self.connection.request(method, path, body and json.dumps(body), headers)
        response = self.connection.getresponse()
        self.answer = answer = json.loads(response.read())
        return "" if response.status < 300 else answer["message"]

    def validate(self, resource):
        return self.request("POST", f"{_url(resource)}?dryRun=All&fieldValidation=Strict", resource)

    def apply(self, resource, name, *, dry_run=False):
        url = f"{_url(resource)}/{name}?fieldManager=test&force=true" + "&dryRun=All" * dry_run
        body = resource | {"metadata": resource["metadata"] | {"name": name}}
        return self.request("PATCH", url, body, "apply-patch+yaml")

    def delete(self, resource, name):
        return self.request("DELETE", f"{_url(resource)}/{name}")


def _url(resource):
    version, kind = resource["apiVersion"], resource["kind"]
    plural = kind.lower().replace("policy", "policie") + ("es" if kind.endswith("s") else "s")
    scope = "" if kind in CLUSTER_SCOPED else "/namespaces/default"
    return f"/{'apis' if '/' in version else 'api'}/{version}{scope}/{plural}"


def _free_ports(count):
    with ExitStack() as stack:
        return [
            stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1]
            for _ in range(count)
        ]


@pytest.fixture(scope="module")
def api_server(tmp_path_factory):
    etcd, apiserver = program("etcd"), program("kube-apiserver")
    if not shutil.which("openssl"):
        pytest.skip("openssl is not installed")
    folder, token = tmp_path_factory.mktemp("apiserver"), secrets.token_hex(16)
    subprocess.run(["openssl", "genrsa", "-out", folder / "key", "2048"], check=True)
    (folder / "tokens").write_text(f"{token},admin,1,system:masters\n")
    port, *others = _free_ports(3)
    client, peer = (f"http://{HOST}:{other}" for other in others)
    options = {
        etcd: f"""--data-dir=etcd --unsafe-no-fsync --listen-client-urls={client}
            --advertise-client-urls={client} --listen-peer-urls={peer}
            --initial-advertise-peer-urls={peer} --initial-cluster=default={peer}""",
        apiserver: f"""--etcd-servers={client} --cert-dir=. --token-auth-file=tokens
            --bind-address={HOST} --advertise-address={HOST} --secure-port={port}
            --endpoint-reconciler-type=none --service-cluster-ip-range=127.77.0.0/16
            --service-account-issuer=https://{HOST} --service-account-key-file=key
            --service-account-signing-key-file=key --allow-privileged --anonymous-auth=false
            --authorization-mode=RBAC
            --disable-admission-plugins=ServiceAccount,MutatingAdmissionWebhook
            --disable-admission-plugins=ValidatingAdmissionWebhook""",
    }
    with ExitStack() as stack:
        log = stack.enter_context((folder / "log").open("w"))
        for path, words in options.items():
            process = subprocess.Popen(
                [path, *words.split()], cwd=folder, env={}, stdout=log, stderr=log
            )
            stack.enter_context(process)
            stack.callback(process.kill)
        deadline = time.monotonic() + 90
        while time.monotonic() < deadline and process.poll() is None:
            with suppress(OSError):
                server = ApiServer(port, token, folder / "apiserver.crt")
                stack.enter_context(closing(server.connection))
                if not any(server.request("GET", path) for path in READY_WHEN_CREATED):
                    break
            time.sleep(0.3)
        else:
            pytest.fail((folder / "log").read_text()[-2000:])
        yield server
