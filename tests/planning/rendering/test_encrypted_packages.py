"""Commands on a rendered package that has SOPS files."""

import json
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.encrypted_secrets import look_encrypted
from tests.support.forks import config_map
from tests.support.merging_user import try_git

__all__ = ["fork", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("processes")

LABEL = {"image": "set-labels:v0.2.0", "configMap": {"team": "blue"}}
SETTERS = {"image": "apply-setters:v0.2.0", "configPath": "setters.yaml"}
LOCAL = "  annotations:\n    config.kubernetes.io/local-config: 'true'\n"
PLAIN_SETTERS = config_map("setters", password="mine").replace("\ndata:", f"\n{LOCAL}data:")
USES_SETTER = "change-me # kpt-set: ${password}"


def kptfile(*steps):
    head = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\npipeline:\n  mutators:\n"
    return head + "".join(f"  - {json.dumps(step)}\n" for step in steps)


def namespace(name):
    return {"image": "set-namespace:v0.4.1", "configMap": {"namespace": name}}


def in_namespace(text, name="example"):
    return text.replace("metadata:\n", f"metadata:\n  namespace: {name}\n", 1)


def secret(password="change-me"):
    return config_map("db", password=password).replace("ConfigMap", "Secret")


def start(fork, files, *, size="large"):
    """Fetch and render a release. The next one changes a ConfigMap."""
    fork.release({"cm.yaml": in_namespace(config_map(size="small")), **files}, "v1.0.0")
    fork.release({"cm.yaml": in_namespace(config_map(size=size))}, "v1.0.1")
    fork.get("v1.0.0")
    fork.ok("render", "p")
    fork.edit({})


def encrypt(fork, name):
    fork.edit({name: look_encrypted(fork.read(name))})
    return fork.read(name)


def update(fork, *words, version="v1.0.1"):
    return json.loads(fork.ok("update", f"p@{version}", "--format=json", *words))


def refusal(fork, *words):
    done = fork.run(*words)
    assert done.code == 3 and "error[encrypted-input]" in done.err, done.out + done.err
    assert "ENC[" not in done.err
    return done.err


def test_missing_label_is_a_note_that_check_and_the_hook_accept(fork):
    start(fork, {"Kptfile": kptfile(LABEL)})
    fork.ok("git", "enable")
    fork.edit({"db.yaml": look_encrypted(secret())})
    report = update(fork, "--render", "--commit")
    assert report["verdict"]["status"] == "clean"
    assert (
        "db.yaml is encrypted, so set-labels did not set `metadata.labels.team`" in report["notes"]
    )
    fork.edit({"Kptfile": fork.read("Kptfile").replace("blue", "green")})
    fork.ok("render", "p", "--fail-on-warning")
    status, hook_output = try_git("commit", "--all", "--message=Render")
    assert status == 0 and "db.yaml" not in hook_output
    fork.ok("check", "p", "--fail-on-warning")
    assert fork.read("db.yaml") == look_encrypted(secret())


def test_missing_namespace_needs_a_review_until_it_is_set(fork):
    start(fork, {"Kptfile": kptfile(namespace("prod"))})
    fork.edit({"db.yaml": look_encrypted(in_namespace(secret(), "prod"))})
    fork.edit({"Kptfile": fork.read("Kptfile").replace("prod", "shop")})
    assert "set-namespace did not change `metadata.namespace`" in fork.ok("render", "p")
    fork.edit({})
    checked = fork.run("check", "p", "--fail-on-warning")
    assert checked.code and "render-differs" in checked.out + checked.err
    (warning,) = update(fork, "--render", "--dry-run")["warnings"]
    assert (warning["check"], warning["file"]) == ("render-differs", "db.yaml")
    fork.edit({"db.yaml": fork.read("db.yaml").replace("prod", "shop")})
    assert update(fork, "--render")["verdict"]["status"] == "clean"


def test_secret_that_was_encrypted_with_the_output_lacks_nothing(fork):
    start(fork, {"Kptfile": kptfile(LABEL, namespace("prod")), "db.yaml": in_namespace(secret())})
    encrypted = encrypt(fork, "db.yaml")
    report = update(fork, "--render")
    assert report["verdict"]["status"] == "clean"
    assert not any("encrypted" in note for note in report["notes"])
    assert fork.read("db.yaml") == encrypted


@pytest.mark.parametrize("options", [(), ("--render",)])
@pytest.mark.parametrize(
    ("step", "status"),
    [pytest.param(LABEL, "clean", id="label"), pytest.param(namespace("prod"), "review", id="ns")],
)
def test_upstream_adds_an_encrypted_file(fork, options, step, status):
    start(fork, {"Kptfile": kptfile(step)})
    added = look_encrypted(in_namespace(secret()))
    fork.release({"db.yaml": added}, "v1.0.2")
    report = update(fork, *options, version="v1.0.2")
    assert fork.read("db.yaml") == added
    assert report["verdict"]["status"] == status
    assert "is encrypted, so set-" in json.dumps(report)


def test_copy_that_is_rendered_on_deployment_needs_no_review(fork):
    files = {"Kptfile": kptfile(namespace("prod")), "cm.yaml": in_namespace(config_map(a="b"))}
    fork.release(files | {"db.yaml": in_namespace(secret())}, "v1.0.0")
    fork.release({"new.yaml": look_encrypted(in_namespace(secret().replace("db", "b")))}, "v1.0.1")
    fork.get("v1.0.0")
    encrypt(fork, "db.yaml")
    assert update(fork)["verdict"]["status"] == "clean"


def test_eval_names_what_it_skips(fork):
    start(fork, {"db.yaml": look_encrypted(in_namespace(secret()))})
    output = fork.ok("eval", "p", "--image=set-namespace:v0.4.1", "--", "namespace=prod")
    assert "set-namespace did not change `metadata.namespace`" in output
    assert "prod" in fork.read("cm.yaml") and "prod" not in fork.read("db.yaml")


def test_walk_does_not_replay_a_function_on_a_part_of_the_package(fork):
    fork.release({"cm.yaml": in_namespace(config_map(a="b"))}, "v1.0.0")
    fork.get("v1.0.0", {"db.yaml": look_encrypted(in_namespace(secret()))})
    words = "--image=set-namespace:v0.4.1", "--", "namespace=prod"
    fork.ok("eval", fork.upstream / "p", "--commit", *words)
    (step,) = update(fork, "--walk", "--render", version="main")["steps"]
    assert step["replay"]["reason"] == "set-namespace cannot edit the encrypted db.yaml"


@pytest.fixture
def encrypted_setters(fork):
    files = {"Kptfile": kptfile(SETTERS), "setters.yaml": PLAIN_SETTERS}
    start(fork, files | {"db.yaml": secret(USES_SETTER)})
    encrypt(fork, "setters.yaml")
    return fork


@pytest.mark.parametrize("words", [("render", "p"), ("update", "p@v1.0.1", "--render")])
def test_encrypted_setter_is_not_rendered(encrypted_setters, words):
    error = refusal(encrypted_setters, *words)
    assert "at: db.yaml" in error and "SOPS encrypted setters.yaml" in error
    assert "password: mine" in encrypted_setters.read("db.yaml")


def test_merge_does_not_substitute_an_encrypted_setter(encrypted_setters):
    fork = encrypted_setters
    fork.release({"cm.yaml": in_namespace(config_map(size=USES_SETTER))}, "v1.0.2")
    assert "at: cm.yaml" in refusal(fork, "update", "p@v1.0.2")


@pytest.mark.parametrize("options", [(), ("--render",)])
@pytest.mark.parametrize("is_deleted", [True, False], ids=["deleted", "encrypted"])
def test_setter_of_a_deleted_or_encrypted_secret_does_not_count(
    encrypted_setters, is_deleted, options
):
    fork = encrypted_setters
    fork.edit({"db.yaml": None if is_deleted else look_encrypted(fork.read("db.yaml"))})
    update(fork, *options)
    assert "large" in fork.read("cm.yaml")


@pytest.mark.parametrize("options", [{}, {"delimiter": ":", "index": 1}], ids=["whole", "part"])
def test_encrypted_replacement_source_is_not_copied(fork, options):
    source = {"kind": "Secret", "fieldPath": "data.password", "options": options}
    target = {"select": {"name": "cm"}, "fieldPaths": ["data.size"]}
    config = {"apiVersion": "fn.kpt.dev/v1alpha1", "kind": "ApplyReplacements"}
    config |= {
        "metadata": {"name": "copy"},
        "replacements": [{"source": source, "targets": [target]}],
    }
    step = {"image": "apply-replacements:v0.1.1", "configPath": "copy.yaml"}
    files = {"Kptfile": kptfile(step), "copy.yaml": json.dumps(config), "db.yaml": secret("a:b")}
    start(fork, files)
    encrypt(fork, "db.yaml")
    assert "SOPS encrypted db.yaml" in refusal(fork, "render", "p")


def test_script_cannot_copy_ciphertext(fork):
    start(fork, {"db.yaml": look_encrypted(secret())})
    source = (
        'cm, db = [item for item in ctx.resource_list["items"] if "data" in item]\n'
        'cm["data"]["url"] = "db:" + db["data"]["password"]'
    )
    refusal(fork, "eval", "p", "--image=starlark:v0.5.0", "--", f"source={source}")


def test_ciphertext_that_upstream_ships_is_no_copy(fork):
    start(fork, {})
    fork.release({"README.md": "It looks like ENC[AES256_GCM,data:YQ==,type:str].\n"}, "v1.0.2")
    assert update(fork, version="v1.0.2")["verdict"]["status"] == "clean"


def test_patch_is_refused_for_an_encrypted_file(fork):
    start(fork, {"db.yaml": look_encrypted(secret())})
    Path("patch.yaml").write_text("metadata: {labels: {team: blue}}")
    words = "patch", "apply", "p/db.yaml", "--patch=patch.yaml"
    assert "error[patch-encrypted]" in fork.run(*words).err
    rules = "  mac_only_encrypted: true\n  encrypted_regex: ^data$\n"
    fork.edit({"db.yaml": fork.read("db.yaml") + rules})
    fork.ok(*words)


def test_filter_keeps_all_documents_of_an_encrypted_file(fork):
    both = look_encrypted(f"{secret()}---\n{config_map(a='b')}")
    fork.release({"both.yaml": both, "other.yaml": look_encrypted(config_map("b", a="b"))}, "v1")
    fork.ok("get", f"{fork.address}@v1", "p", '--where=resource.kind == "Secret"')
    assert fork.read("both.yaml") == both
    assert not Path("p/other.yaml").exists()
