"""Encrypted files are atomic, because each side encrypts them for different recipients."""

from __future__ import annotations

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.policy import OnConflict, Policy, Target
from tests.package.support import collisions, merge, resource, texts


def encrypted(value: str, form: str = "db.yaml") -> dict[str, str]:
    """A file of SOPS with two values."""
    a, b, mac = (f"ENC[AES256_GCM,data:{name}{value},type:str]" for name in ("a", "b", "mac"))
    return {
        form: {
            "db.yaml": resource("db", f"data:\n  a: {a}\n  b: {b}\nsops:\n  mac: {mac}\n"),
            "values.yaml": f"a: {a}\nb: {b}\nsops:\n    mac: {mac}\n",
            "values.json": f'{{\n\t"a": "{a}",\n\t"b": "{b}",\n\t"sops": {{"mac": "{mac}"}}\n}}\n',
            "db.env": f"a={a}\n\n\nb={b}\n\n\nsops_mac={mac}\n",
            "db.ini": f"[db]\na = {a}\n\n\nb = {b}\n\n\n[sops]\nmac = {mac}\n",
        }[form]
    }


@pytest.mark.parametrize("form", ["db.yaml", "values.yaml", "values.json", "db.env", "db.ini"])
def test_sops_file_is_atomic(form: str) -> None:
    original, upstream, local = (encrypted(value, form) for value in "oul")
    upstream[form] = upstream[form].replace("data:bu", "data:bo")  # one value is as it was
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert len(result.decisions) == len(collisions(result)) == 1
    assert texts(original, merge(original, upstream, original)) == upstream
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    assert texts(local, merge(original, upstream, local, policy)) == upstream


def test_documents_encrypted_together_are_atomic() -> None:
    original, upstream, local = (encrypted(value)["db.yaml"] for value in "oul")
    new = upstream.replace("name: db", "name: new")
    sides = [{"db.yaml": text} for text in (original, f"{upstream}---\n{new}", local)]
    result = merge(*sides)
    assert result.changes == []
    assert [d.file for d in result.decisions] == [d.file for d in collisions(result)] == ["db.yaml"]


def test_protected_encrypted_file_gets_no_partial_update() -> None:
    original, upstream = encrypted("o"), encrypted("u")
    policy = Policy(protected=(Target("ConfigMap/db", parse_pattern("data.a")),))
    result = merge(original, upstream, original, policy)
    assert result.changes == []
    assert [d.rule for d in result.decisions] == [Rule.PROTECTED]


def test_locally_decrypted_file_stays_decrypted() -> None:
    local = {"db.yaml": resource("db", "data:\n  a: mine\n  b: yours\n")}
    result = merge(encrypted("o"), encrypted("u"), local)
    assert texts(local, result) == local
    assert len(collisions(result)) == 1


def test_values_sealed_for_the_same_cluster_merge_one_by_one() -> None:
    def sealed(**values: str) -> dict[str, str]:
        lines = "".join(f"    {key}: {value}\n" for key, value in values.items())
        body = f"spec:\n  encryptedData:\n{lines}"
        return {"db.yaml": resource("db", body, kind="SealedSecret", version="bitnami.com/v1")}

    local = sealed(a="AgO", b="AgL")
    result = merge(sealed(a="AgO", b="AgO"), sealed(a="AgU", b="AgO"), local)
    assert texts(local, result) == sealed(a="AgU", b="AgL")
    result = merge(sealed(a="AgO", b="AgO"), sealed(a="AgO", b="AgU"), local)
    assert texts(local, result) == local
    assert [d.rule for d in collisions(result)] == [Rule.SECRET]
