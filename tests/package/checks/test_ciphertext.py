"""The checks neither compare nor validate ciphertext."""

import pytest

from tests.support.crds import OLD, crd, database
from tests.support.merge_warnings import warnings_for

METADATA = "sops:\n  mac: ENC[AES256_GCM,data:bWFj,type:str]\n"


def hidden(data):
    return f"ENC[AES256_GCM,data:{data},type:str]"


def secret(body):
    return {"db.yaml": f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n{body}\n{METADATA}"}


def immutable(field, key, data):
    return secret(f"immutable: true\n{field}:\n  {key}: {hidden(data)}")


@pytest.mark.parametrize(
    ("old", "new", "warns"),
    [
        pytest.param(secret(f"type: {hidden(1)}"), secret(f"type: {hidden(2)}"), False, id="type"),
        pytest.param(secret("type: Opaque"), secret(f"type: {hidden(2)}"), False, id="now hidden"),
        pytest.param(secret("type: Opaque"), secret("type: other"), True, id="readable type"),
        pytest.param(immutable("data", "a", 1), immutable("stringData", "a", 2), False, id="data"),
        pytest.param(immutable("data", "a", 1), immutable("data", "b", 2), True, id="other key"),
    ],
)
def test_only_a_readable_change_counts_as_immutable(old, new, warns):
    assert bool(warnings_for(old, new, old)) is warns


def test_schema_is_checked_only_for_readable_values():
    old = {"crd.yaml": OLD}
    definition = {"crd.yaml": crd("{size: {type: integer}, tls: {type: boolean}}")}
    text = database(f"\n  size: {hidden(1)}\n  tls: maybe") + METADATA
    (warning,) = warnings_for(old, definition | {"a.yaml": text}, old)
    assert "spec.tls" in warning
