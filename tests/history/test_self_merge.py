"""`replay` with the package's own commits."""

import pytest

from tests.support.example import git
from tests.support.forks import POLICY, config_map


@pytest.fixture
def overwritten(fork):
    """Two local edits (HEAD~2 and HEAD~1), then an update that overwrites both."""
    fork.release({"cm.yaml": config_map(a="old", b="old", c="old")}, "v1")
    fork.release({"cm.yaml": config_map(a="new", b="new", c="new")}, "v2")
    fork.get("v1")
    for key in "ab":
        fork.edit({"cm.yaml": fork.read("cm.yaml").replace(f"{key}: old", f"{key}: mine")})
    fork.ok("update", "p@v2", "--commit")
    return fork


@pytest.mark.parametrize(
    "flags", [(), ("--keep-local",), ("--protect", "ConfigMap/cm"), ("--on-conflict", "fail")]
)
def test_replaying_own_commit_restores_overwritten_local_value(overwritten, flags):
    overwritten.ok("replay", "HEAD~2", "--onto", "p", "--exit-code", *flags)
    assert overwritten.read("cm.yaml").endswith("a: mine\n  b: new\n  c: new\n")
    overwritten.ok("undo", "p")
    assert not git(overwritten.local, "status", "--porcelain")


def test_policy_rules_do_not_apply_but_filters_do(overwritten):
    overwritten.edit({"pkgupdate.yaml": POLICY + "rules:\n- {when: 'true', then: withhold}\n"})
    overwritten.ok("replay", "HEAD~4..HEAD~2", "--onto", "p", "--where", "path == 'data.b'")
    assert overwritten.read("cm.yaml").endswith("a: new\n  b: mine\n  c: new\n")


def test_replaying_a_commit_range_skips_update_commits(overwritten):
    kptfile = overwritten.read("Kptfile")
    assert "skipped" in overwritten.ok("replay", "HEAD~3..HEAD", "--onto", "p")
    assert overwritten.read("cm.yaml").endswith("a: mine\n  b: mine\n  c: new\n")
    assert overwritten.read("Kptfile") == kptfile


def test_replaying_only_an_update_commit_is_refused(overwritten):
    assert "only fetches or updates" in overwritten.run("replay", "HEAD", "--onto", "p").err


def test_self_flag_ignores_other_forks(overwritten):
    overwritten.ok("get", f"{overwritten.address}@v1", "q")
    overwritten.edit({})
    overwritten.ok("replay", "HEAD~4..HEAD", "--onto", "p", "--self")
    assert overwritten.read("cm.yaml").endswith("a: mine\n  b: mine\n  c: new\n")


def test_crlf_checkout_keeps_its_line_endings(overwritten):
    git(overwritten.local, "config", "core.autocrlf", "true")
    file = overwritten.local / "p/cm.yaml"
    file.unlink()
    git(overwritten.local, "checkout", ".")
    before = file.read_bytes()
    overwritten.ok("replay", "HEAD~2", "--onto", "p")
    assert file.read_bytes() == before.replace(b"a: new\r\n", b"a: mine\r\n") != before


@pytest.mark.parametrize("file", ["own.yaml", "cm.yaml"])
def test_an_added_resource_that_changed_its_namespace_is_not_duplicated(overwritten, file):
    head = overwritten.read(file) + "---\n" if file == "cm.yaml" else ""
    overwritten.edit({file: head + config_map("own", k="v")})
    moved = overwritten.read(file).replace("name: own", "name: own\n  namespace: shop")
    overwritten.edit({file: moved})
    overwritten.ok("replay", "HEAD~1", "--onto", "p")
    assert overwritten.read(file) == moved


@pytest.fixture
def encrypted(fork):
    """HEAD~1 and HEAD each change a file that a filter stores as git-crypt would."""
    scramble = "tr a-z n-za-m"
    git(fork.local, "config", "filter.vault.clean", f"printf '\\000GITCRYPT\\000'; {scramble}")
    git(fork.local, "config", "filter.vault.smudge", f"tail -c +11 | {scramble}")
    (fork.local / ".gitattributes").write_text("cm.yaml filter=vault\n")
    fork.release({"cm.yaml": config_map(user="shop", word="initial")}, "v1")
    fork.get("v1")
    for old, new in (("shop", "ours"), ("initial", "rotated")):
        fork.edit({"cm.yaml": fork.read("cm.yaml").replace(old, new)})
    return fork


def test_an_encrypted_file_that_changed_since_collides(encrypted):
    report = encrypted.ok("replay", "HEAD~1", "--onto", "p")
    assert "1 collided" in report and "rotated" not in report
    assert "word: rotated" in encrypted.read("cm.yaml")


def test_an_encrypted_file_is_restored_if_nothing_else_is_lost(encrypted):
    git(encrypted.local, "checkout", "HEAD~2", "--", "p/cm.yaml")
    encrypted.edit({})
    assert "collided" not in encrypted.ok("replay", "HEAD~3..HEAD~1", "--onto", "p")
    assert encrypted.read("cm.yaml").endswith("user: ours\n  word: rotated\n")


def sops_secret(user, password):
    fields = {"user": user, "password": password, "mac": user + password}
    user, password, mac = (
        f"{key}: ENC[AES256_GCM,data:{value},iv:AA==,tag:AA==,type:str]\n"
        for key, value in fields.items()
    )
    start = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n"
    return f"{start}  {user}  {password}sops:\n  {mac}  version: 3.13.0\n"


def plain_secret(user, password):
    start = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n"
    return f"{start}  user: {user}\n  password: {password}\n"


@pytest.mark.parametrize(
    ("earlier_secret", "path_now"),
    [(sops_secret, "moved.yaml"), (plain_secret, "db.yaml"), (plain_secret, "moved.yaml")],
    ids=["renamed", "encrypted", "encrypted and renamed"],
)
def test_a_file_that_was_renamed_or_encrypted_since_collides(fork, earlier_secret, path_now):
    fork.release({"cm.yaml": config_map(a=1)}, "v1")
    fork.get("v1")
    fork.edit({"db.yaml": earlier_secret("shop", "initial")})
    fork.edit({"db.yaml": earlier_secret("ours", "initial")})
    (fork.local / "p/db.yaml").unlink()
    fork.edit({path_now: sops_secret("ours", "rotated")})
    report = fork.ok("replay", "HEAD~1", "--onto", "p")
    assert git(fork.local, "status", "--short") == ""
    assert "1 collided" in report
