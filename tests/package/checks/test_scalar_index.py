"""A scalar is recognized in any notation, and a resource in any file."""

import pytest

from pkgupdate.package.checks.scalar_index import ScalarIndex
from pkgupdate.package.model.manifests import split_manifests

WEB = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata: {size: small}\n"
RENAMED = WEB.replace("metadata:\n  name: web", "metadata: # kpt-merge: /web\n  name: shop")
EDITED = WEB.replace("small", "large")


def index(**files):
    return ScalarIndex(d for name, text in files.items() for d in split_manifests(name, text))


def last_scalar(scalars):
    return list(scalars.occurrences(scalars.documents[0]))[-1]


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
    [
        ("port: 8080", "listen: '8080'", True),
        ("image: shop/web:v1.4", "tag: 1.4", True),
        ("image: shop/web:1.4", "image: mirror.example.com/web:1.4", True),
        ("image: shop/web:1.4", "image: shop/db:1.4", False),
        ("env: [{name: LOG_ALL, value: 'true'}]", "logAll: true", True),
        ("args: [--log-all=true]", "literals: [LOG_ALL=true]", True),
        ("replicas: 1", "shards: 1", False),
        ("level: info", 'app.ini: "[log]\\r\\nlevel = info\\r\\n"', True),
    ],
)
def test_a_scalar_is_compared_without_its_notation(one, other, is_same):
    first, second = (last_scalar(index(a=text)).scalar for text in (one, other))
    assert first.may_be(second) == is_same


@pytest.mark.parametrize(
    ("files", "has_it"),
    [
        pytest.param({"a": RENAMED}, True, id="renamed"),
        pytest.param({"new": WEB}, True, id="moved"),
        pytest.param({"a": EDITED, "new": WEB}, False, id="edited-beside-a-copy"),
        pytest.param({"variant": WEB}, False, id="deleted-beside-a-variant"),
    ],
)
def test_a_location_follows_its_resource(files, has_it):
    original = index(a=WEB, variant=WEB)
    assert index(**files).has(last_scalar(original), original) == has_it
