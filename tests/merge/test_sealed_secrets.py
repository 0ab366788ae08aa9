"""Entries of a SealedSecret are valid for only one name, namespace and scope."""

import pytest
import yaml

import pkgupdate
from pkgupdate.git.driver.run import merge_contents
from pkgupdate.git.repository.markers import MarkerForm
from pkgupdate.merge.sides import Sides


def sealed(name="db", namespace="shop", scope="", **entries):
    metadata = {"name": name, "namespace": namespace}
    if scope:
        metadata["annotations"] = {f"sealedsecrets.bitnami.com/{scope}": "true"}
    spec = {"encryptedData": {"password": "AgA1", "user": "AgA2", **entries}}
    header = {"apiVersion": "bitnami.com/v1alpha1", "kind": "SealedSecret"}
    return yaml.safe_dump(header | {"metadata": metadata, "spec": spec})


RESEALED = {"password": "AgB1", "user": "AgB2"}


@pytest.mark.integration
@pytest.mark.parametrize("moved_side", ["upstream", "local"])
@pytest.mark.parametrize(
    ("scope", "change", "collides"),
    [
        ("", {"namespace": "store", **RESEALED}, True),
        ("", {"name": "database", **RESEALED}, True),
        ("", {"scope": "cluster-wide", **RESEALED}, True),
        ("", {"namespace": "store"}, True),
        ("namespace-wide", {"namespace": "store", **RESEALED}, True),
        ("namespace-wide", {"name": "database"}, False),
        ("cluster-wide", {"namespace": "store"}, False),
        ("", {"user": "AgA3"}, False),
    ],
)
def test_entry_sealed_for_the_old_target_collides(moved_side, scope, change, collides):
    moved, extended = sealed(**{"scope": scope, **change}), sealed(scope=scope, token="AgA9")
    upstream, local = (moved, extended) if moved_side == "upstream" else (extended, moved)
    texts = Sides(sealed(scope=scope), upstream, local)
    merge = pkgupdate.merge_package(*({"a.yaml": text.encode()} for text in texts))
    # If nothing but the kind is left to match it by, upstream's edit of the resource is withheld.
    assert any(d.kind in ("collision", "withheld") for d in merge.decisions) is collides
    result, _ = merge_contents(texts.map(str.encode), "a.yaml", MarkerForm())
    assert (b"<<<<<<<" in result) is collides
    assert b"AgA9" in result
