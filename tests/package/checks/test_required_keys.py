"""A Secret's key that a workload newly requires must be found, or the update needs a review."""

import json

import pytest

from pkgupdate.merge.policy import Policy, Target
from tests.package.support import merge
from tests.support.encrypted_secrets import look_encrypted


def secret(*keys, name="db"):
    entries = "".join(f"  {key}: change-me\n" for key in keys)
    return f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\nstringData:\n{entries}"


def workload(*containers, name="web", volumes=()):
    spec = {"containers": [{"name": f"c{n}", **c} for n, c in enumerate(containers)]}
    spec["volumes"] = list(volumes)
    head = f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\n"
    return f"{head}spec:\n  template:\n    spec: {json.dumps(spec)}\n"


def reads(key, name="db", **options):
    source = {"secretKeyRef": {"name": name, "key": key, **options}}
    return {"env": [{"name": "VALUE", "valueFrom": source}]}


def source(kind, spec):
    return f"apiVersion: example.org/v1\nkind: {kind}\nmetadata:\n  name: db\nspec: {spec}\n"


def messages(original, upstream, local, policy=None):
    warnings = merge(original, upstream, local, policy or Policy()).warnings
    return [warning.message for warning in warnings]


PASSWORD, SALT = reads("password"), reads("salt")
ALL_KEYS = {"envFrom": [{"secretRef": {"name": "db"}}]}
MOUNT = {"name": "db", "secret": {"secretName": "db", "items": [{"key": "salt", "path": "salt"}]}}
NEEDS = "now needs the key `salt` of the Secret `db`, which "
NOT_FOUND = [f"{NEEDS}cannot be found in this package"]
NOT_IN_ENCRYPTED = [f"{NEEDS}your encrypted file lacks"]
PROTECTED = Policy(protected=(Target("Secret/db", ()),))
GENERATOR = "secretGenerator:\n- name: db\n  {}\nresources: [web.yaml]\n"


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        pytest.param(workload(PASSWORD), workload(SALT), NOT_FOUND, id="other-key"),
        pytest.param(
            workload(PASSWORD), workload(PASSWORD, volumes=[MOUNT]), NOT_FOUND, id="volume-item"
        ),
        pytest.param(workload(ALL_KEYS), workload(ALL_KEYS, SALT), NOT_FOUND, id="used-as-a-whole"),
        pytest.param(
            workload(reads("salt", optional=True)), workload(SALT), NOT_FOUND, id="was-optional"
        ),
        pytest.param(
            workload(PASSWORD), workload(PASSWORD, reads("salt", optional=True)), [], id="optional"
        ),
        pytest.param(workload(SALT), workload(SALT, SALT), [], id="required-before"),
        pytest.param(
            workload(PASSWORD), workload(PASSWORD, reads("salt", "new")), [], id="new-secret"
        ),
        pytest.param(
            workload(PASSWORD), workload(SALT, name="api"), NOT_FOUND, id="renamed-workload"
        ),
    ],
)
def test_secret_from_outside_the_package(old, new, expected):
    assert messages({"web.yaml": old}, {"web.yaml": new}, {"web.yaml": old}) == expected


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        pytest.param("api.yaml", workload(SALT, name="api"), [], id="another-pod-runs-with-it"),
        pytest.param("db.yaml", look_encrypted(secret("password", "salt")), [], id="sops"),
        pytest.param("db.yaml", look_encrypted(secret("a")), NOT_IN_ENCRYPTED, id="sops-lacks-it"),
        pytest.param(
            "own.yaml",
            look_encrypted(secret("salt"), hides_kind=True),
            NOT_FOUND,
            id="sops-hides-which-secret-it-is",
        ),
        pytest.param("db.yaml", secret("a"), [], id="plain-and-filled-by-the-program"),
        pytest.param(
            "db.yaml", source("SealedSecret", "{encryptedData: {salt: AgA}}"), [], id="sealed"
        ),
        pytest.param(
            "db.yaml",
            source("SealedSecret", "{encryptedData: {a: AgA}}"),
            NOT_FOUND,
            id="sealed-lacks-it",
        ),
        pytest.param(
            "db.yaml", source("ExternalSecret", "{data: [{secretKey: salt}]}"), [], id="external"
        ),
        pytest.param(
            "db.yaml",
            source("ExternalSecret", "{dataFrom: [{extract: {key: salt}}]}"),
            NOT_FOUND,
            id="external-with-unknown-keys",
        ),
        pytest.param(
            "kustomization.yaml", GENERATOR.format("literals: [salt=a]"), [], id="literal"
        ),
        pytest.param("kustomization.yaml", GENERATOR.format("files: [keys/salt]"), [], id="file"),
        pytest.param(
            "kustomization.yaml",
            GENERATOR.format("literals: [password=a]\n- name: cache\n  literals: [salt=a]"),
            NOT_FOUND,
            id="another-generator",
        ),
    ],
)
def test_where_a_key_is_found(file, text, expected):
    original = {"web.yaml": workload(PASSWORD)}
    assert messages(original, {"web.yaml": workload(SALT)}, original | {file: text}) == expected


def test_certificate_has_its_standard_keys():
    certificate = {"tls.yaml": source("Certificate", "{secretName: db}")}
    original, upstream = ({"web.yaml": workload(reads(key))} for key in ("tls.key", "tls.crt"))
    assert messages(original, upstream, original | certificate) == []


@pytest.mark.parametrize(
    ("own", "expected"),
    [
        pytest.param(look_encrypted(secret("password")), NOT_IN_ENCRYPTED, id="sops"),
        pytest.param(
            look_encrypted(secret("password"), hides_kind=True), NOT_IN_ENCRYPTED, id="hidden-kind"
        ),
        pytest.param(
            look_encrypted(secret("password", "salt"), hides_kind=True), [], id="added-beforehand"
        ),
        pytest.param(secret("password"), [f"{NEEDS}this copy lacks"], id="plain"),
    ],
)
def test_protected_secret(own, expected):
    original = {"web.yaml": workload(PASSWORD), "db.yaml": secret("password")}
    upstream = {"web.yaml": workload(PASSWORD, SALT), "db.yaml": secret("password", "salt")}
    assert messages(original, upstream, original | {"db.yaml": own}, PROTECTED) == expected


@pytest.mark.parametrize(
    ("container", "is_reported"),
    [
        pytest.param(ALL_KEYS, True, id="all-keys"),
        pytest.param(PASSWORD, False, id="only-another-key"),
        pytest.param(
            {"envFrom": [{"secretRef": {"name": "db", "optional": True}}]}, False, id="optional"
        ),
    ],
)
def test_new_key_of_a_protected_secret_that_is_read_whole(container, is_reported):
    original = {"web.yaml": workload(container), "db.yaml": secret("password")}
    upstream = original | {"db.yaml": secret("password", "salt")}
    local = original | {"db.yaml": look_encrypted(secret("password"))}
    found = messages(original, upstream, local, PROTECTED)
    assert ["adds the key `salt`" in message for message in found] == [True] * is_reported


def test_key_of_a_deleted_secret_is_reported_once():
    original = {"web.yaml": workload(PASSWORD), "db.yaml": secret("password")}
    upstream = {"web.yaml": workload(PASSWORD, SALT), "db.yaml": secret("password", "salt")}
    assert messages(original, upstream, {"web.yaml": workload(PASSWORD)}) == [
        "upstream adds `salt` to the Secret `db`, which you deleted but still use"
    ]


def test_first_fetch_is_not_checked():
    assert (
        messages({}, {"web.yaml": workload(SALT)}, {"api.yaml": workload(PASSWORD, name="api")})
        == []
    )
