"""The add-on `shop`, as the only entry in the table of well-known upstreams."""

import pytest

from pkgupdate.adoption.well_known import KnownUpstream, known_upstreams
from tests.support.adoption import resource

REPO = "https://github.com/acme/shop"


def manifest(key, image="", labels=""):
    kind, name = key.split("/")
    container = f"spec:\n  containers:\n  - name: main\n    image: {image}\n" if image else ""
    return f"apiVersion: v1\nkind: {kind}\nmetadata:\n  name: {name}\n{labels}{container}"


def shop(version, *extra):
    documents = [manifest("Deployment/shop", f"acme/shop:{version}"), *map(resource, ("a", *extra))]
    return "---\n".join(documents)


@pytest.fixture
def known(fork, monkeypatch):
    """The table has one add-on, with two variants and a decoy in a folder for tests."""
    for version in ("v1.0.0", "v1.1.0"):
        variants = {"one.yaml": shop(version), "ha.yaml": shop(version, "b")}
        fork.release(variants | {"test/one.yaml": shop(version)}, version)
    row = KnownUpstream(
        "shop", REPO, ["Deployment/shop"], ["acme/shop"], ["p/one.yaml", "p/*.yaml"]
    )
    set_table([row])
    monkeypatch.setenv("GIT_CONFIG_COUNT", "2")
    for number, suffix in enumerate(("", ".git")):
        monkeypatch.setenv(f"GIT_CONFIG_KEY_{number}", f"url.file://{fork.upstream}.insteadOf")
        monkeypatch.setenv(f"GIT_CONFIG_VALUE_{number}", REPO + suffix)
    yield row
    known_upstreams.cache_clear()


def set_table(rows):
    """Replace the rows until the fixture `known` ends, for every module that has imported them."""
    known_upstreams()[:] = rows
