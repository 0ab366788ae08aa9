"""An OCI registry on loopback. `python tests/support/registry_server.py` unpacks Debian's build."""

import json
import re
import shutil
import subprocess
import sys
import time
from contextlib import contextmanager

import pytest
from platformdirs import user_cache_path

CACHE = user_cache_path("pkgupdate-tests") / "registry"


def _program():
    return shutil.which("docker-registry") or shutil.which(CACHE / "usr/bin/docker-registry")


@contextmanager
def registry(folder, **settings):
    """Run a registry that stores its data in `folder`; yield its host and port."""
    if not _program():
        pytest.skip(
            "docker-registry is not installed: run `python tests/support/registry_server.py`"
        )
    storage = {"filesystem": {"rootdirectory": str(folder)}}
    config = {"version": "0.1", "storage": storage, "http": {"addr": "127.0.0.1:0"}, **settings}
    (folder / "config.yml").write_text(json.dumps(config))
    log = folder / "log"
    with (
        log.open("w") as out,
        subprocess.Popen(
            [_program(), "serve", folder / "config.yml"], stdout=out, stderr=out
        ) as server,
    ):
        try:
            while not (match := re.search(r"listening on ([\d.:]+)", log.read_text())):
                assert server.poll() is None, log.read_text()
                time.sleep(0.02)
            yield match[1]
        finally:
            server.kill()


def install():
    """Unpack the package instead of installing it, which would start a public service."""
    if not shutil.which("apt-get"):
        sys.exit("error: the tests need docker-registry on PATH, or apt-get to download it")
    (CACHE / "lists/partial").mkdir(parents=True, exist_ok=True)
    apt = ["apt-get", "-qq", "-o", f"Dir::State::Lists={CACHE}/lists", "-o", f"Dir::Cache={CACHE}"]
    for words in (["update"], ["download", "docker-registry"]):
        subprocess.run([*apt, *words], cwd=CACHE, check=True)
    subprocess.run(["dpkg-deb", "--extract", max(CACHE.glob("*.deb")), CACHE], check=True)


if __name__ == "__main__" and not _program():
    install()
