"""Encrypted files are atomic, because each side encrypts them for different recipients."""

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import OnConflict, Policy, Target
from tests.package.support import collisions, merge, resource, texts
from tests.support.encrypted_secrets import look_encrypted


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


def secret(name: str = "db", version: str = "1.0.0", **values: str) -> str:
    labels = f"{{helm.sh/chart: app-{version}, version: v{version}, app: db}}"
    head = f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\n  labels: {labels}\n"
    entries = ", ".join(f"{key}: {value}" for key, value in values.items())
    return f"{head}stringData: {{{entries}}}\n"


def merge_into_encrypted(original, upstream, policy=None, *, hides_kind=False):
    """Return the only decision, after checking that the encrypted file stays."""
    local = {"db.yaml": look_encrypted(original, hides_kind=hides_kind)}
    result = merge({"db.yaml": original}, {"db.yaml": upstream}, local, policy or Policy())
    assert (result.changes, result.warnings) == ([], [])
    (decision,) = result.decisions
    return decision


SECOND = f"---\n{secret('api', token='old')}"
USE_SOPS = "; edit your encrypted file with sops"
BOTH_RULES = pytest.mark.parametrize("hides_kind", [False, True], ids=["data-only", "default"])


@BOTH_RULES
@pytest.mark.parametrize("on_conflict", [OnConflict.RULES, OnConflict.UPSTREAM])
@pytest.mark.parametrize("rest", ["", SECOND], ids=["one-document", "two-documents"])
def test_version_labels_alone_leave_the_file(hides_kind, on_conflict, rest) -> None:
    original = secret(password="old") + rest
    upstream, policy = original.replace("1.0.0", "1.0.1"), Policy(on_conflict=on_conflict)
    decision = merge_into_encrypted(original, upstream, policy, hides_kind=hides_kind)
    assert (decision.kind, decision.rule) == (Kind.WITHHELD, Rule.ENCRYPTED)


@BOTH_RULES
@pytest.mark.parametrize(
    ("original", "upstream", "expected"),
    [
        pytest.param(
            secret(password="old", user="app"),
            secret(version="1.0.1", password="new", salt="new"),
            "adds `stringData.salt`; removes `stringData.user`; changes `stringData.password`",
            id="all-three",
        ),
        pytest.param(secret(), secret(salt="new"), "adds `stringData.salt`", id="first-key"),
        pytest.param(secret(a="1"), secret(a="true"), "changes `stringData.a`", id="only-the-type"),
        pytest.param(
            secret(a="b"),
            secret(a="b").replace("app: db", "app: sql"),
            "changes `metadata.labels.app`",
            id="other-label",
        ),
        pytest.param(
            secret(version="1"), secret(version="1", chart="2"), "adds `stringData.chart`", id="key"
        ),
        pytest.param(
            secret(a="b") + SECOND,
            secret(a="b") + SECOND.replace("old", "new"),
            "changes `Secret/api stringData.token`",
            id="second-document",
        ),
    ],
)
def test_collision_names_upstreams_keys(original, upstream, expected, hides_kind) -> None:
    decision = merge_into_encrypted(original, upstream, hides_kind=hides_kind)
    assert (decision.kind, decision.rule) == (Kind.COLLISION, Rule.ENCRYPTED)
    assert decision.note == f"upstream {expected}{USE_SOPS}"
    assert not decision.is_worth_choosing


def test_collision_names_no_keys_of_invalid_yaml() -> None:
    decision = merge_into_encrypted(secret(a="b"), secret(a="[b"))
    assert (decision.kind, decision.note) == (Kind.COLLISION, USE_SOPS.removeprefix("; "))


@pytest.mark.parametrize(
    ("form", "original", "upstream", "key"),
    [
        pytest.param("db.env", "a=1\n", "a=1\nb=2\n", "b", id="env"),
        pytest.param("db.ini", "[db]\na = 1\n", "[db]\na = 1\nb = 2\n", "db.b", id="ini"),
        pytest.param("values.json", '{"a": 1}\n', '{"a": 1, "b": 2}\n', "b", id="json"),
        pytest.param("values.yaml", "a: 1\n", "a: 1\nb: 2\n", "b", id="yaml"),
    ],
)
def test_keys_are_named_in_every_format(form, original, upstream, key) -> None:
    result = merge({form: original}, {form: upstream}, encrypted("l", form))
    assert result.changes == []
    assert [d.note for d in collisions(result)] == [f"upstream adds `{key}`{USE_SOPS}"]


def test_upstreams_own_ciphertext_can_be_chosen() -> None:
    (decision,) = merge(*(encrypted(side) for side in "oul")).decisions
    assert decision.note == "upstream changes or re-encrypts `data.a`, `data.b`"
    assert decision.is_worth_choosing


def test_a_colleagues_version_label_collides() -> None:
    policy = Policy(merges_branches=True)
    decision = merge_into_encrypted(secret(a="b"), secret(version="1.0.1", a="b"), policy)
    assert decision.kind is Kind.COLLISION


def test_upstreams_new_recipients_collide() -> None:
    original = encrypted("o")
    upstream = {"db.yaml": f"{original['db.yaml']}  age: [{{recipient: age1new}}]\n"}
    assert len(collisions(merge(original, upstream, encrypted("l")))) == 1


def test_secret_with_hidden_kind_follows_upstreams_move() -> None:
    own = look_encrypted(secret(a="b"), hides_kind=True)
    local = {"db.yaml": own}
    result = merge({"db.yaml": secret(a="b")}, {"secrets.yaml": secret(a="b")}, local)
    assert texts(local, result) == {"secrets.yaml": own}


def test_secret_with_hidden_kind_collides_with_its_removal() -> None:
    local = {"db.yaml": look_encrypted(secret(a="b"), hides_kind=True)}
    result = merge({"db.yaml": secret(a="b")}, {}, local)
    assert [d.rule for d in collisions(result)] == [Rule.DELETE_EDIT]
    assert result.changes == []
