"""A pipeline leaves a SOPS file as it is, and says what that file misses."""

import json
import shutil

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.package.tree import MemoryTree
from tests.support.encrypted_secrets import look_encrypted
from tests.support.forks import config_map

PLAIN = (
    "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n  namespace: shop\ndata:\n  key: YQ==\n"
)
SECRET = look_encrypted(PLAIN)
PARTIAL_MAC = SECRET + "  mac_only_encrypted: true\n  encrypted_regex: ^data$\n"
LABEL = {"image": "set-labels:v0.2.0", "configMap": {"team": "blue"}}
ANNOTATION = {"image": "set-annotations:v0.1.4", "configMap": {"owner": "blue"}}


def namespace(name):
    return {"image": "set-namespace:v0.4.1", "configMap": {"namespace": name}}


def script(statement):
    source = (
        'items = ctx.resource_list["items"]\n'
        'db = [item for item in items if item["kind"] == "Secret"][0]\n'
        'cm = [item for item in items if item["metadata"]["name"] == "cm"][0]\n'
        "def move(item, path):\n"
        '  item["metadata"]["annotations"]["config.kubernetes.io/path"] = path\n'
        '  item["metadata"]["annotations"]["internal.config.kubernetes.io/path"] = path\n'
    )
    return {"image": "starlark:v0.5.0", "configMap": {"source": source + statement}}


def package(*steps, secret=SECRET, section="mutators", **files):
    kptfile = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "p"}}
    texts = {"Kptfile": json.dumps(kptfile | {"pipeline": {section: steps}})}
    texts |= {"db.yaml": secret, "cm.yaml": config_map(a="b")}
    texts |= {f"{name}.yaml": text for name, text in files.items()}
    return MemoryTree({path: text.encode() for path, text in texts.items()})


def render(*steps, **options):
    return run_pipelines(package(*steps, **options), RenderSettings(allow_exec=True))


def messages(rendering):
    return [warning.message for warning in rendering.encryption_warnings]


def test_skipped_labels_and_annotations_are_a_note():
    rendering = render(LABEL, ANNOTATION)
    assert "db.yaml" not in rendering.changed_paths and "cm.yaml" in rendering.changed_paths
    assert messages(rendering) == []
    assert rendering.notes[1:] == [
        "db.yaml is encrypted, so set-labels, set-annotations did not set "
        "`metadata.labels.team`, `metadata.annotations.owner`"
    ]
    (secret,) = (item for item in rendering.outputs if item.path == "db.yaml")
    assert secret.document.text == SECRET


def test_note_does_not_name_a_step_whose_change_was_reverted():
    rendering = render(LABEL, namespace("test"), namespace("shop"))
    assert rendering.notes[1:] == [
        "db.yaml is encrypted, so set-labels did not set `metadata.labels.team`"
    ]


def test_skipped_namespace_is_a_warning_that_names_only_its_step():
    rendering = render(LABEL, namespace("prod"))
    assert "db.yaml" not in rendering.changed_paths
    assert messages(rendering) == [
        "this file is encrypted, so set-namespace did not change `metadata.namespace`"
    ]


@pytest.mark.parametrize(
    "steps",
    [
        pytest.param([namespace("shop")], id="it has the value"),
        pytest.param([namespace("prod"), namespace("shop")], id="a later step reverts it"),
    ],
)
def test_nothing_is_reported_if_the_file_needs_no_change(steps):
    rendering = render(*steps)
    assert rendering.skipped_edits == []


def test_readable_fields_are_edited_if_the_mac_leaves_them_out():
    rendering = render(LABEL, namespace("prod"), secret=PARTIAL_MAC)
    assert "db.yaml" in rendering.changed_paths
    assert rendering.skipped_edits == []


def test_label_that_the_rule_would_encrypt_is_skipped():
    step = {"image": "set-labels:v0.2.0", "configMap": {"data": "sales"}}
    assert "db.yaml" not in render(step, secret=PARTIAL_MAC).changed_paths


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("statement", "what"),
    [
        pytest.param('db["data"]["key"] = "Yg=="', "`data.key`", id="overwrite ciphertext"),
        pytest.param('db["data"]["new"] = "Yg=="', "`data.new`", id="add a key"),
        pytest.param('db.pop("sops")', "its documents", id="remove the metadata"),
        pytest.param("items.remove(db)", "its documents", id="remove the resource"),
        pytest.param('move(db, "new.yaml")', "its documents", id="move the resource"),
    ],
)
def test_script_cannot_break_the_file(statement, what):
    rendering = render(script(statement), secret=PARTIAL_MAC)
    assert rendering.changes == []
    assert messages(rendering)[0].endswith(f"did not change {what}")


@pytest.mark.usefixtures("processes")
def test_resource_that_is_moved_into_the_file_is_not_lost():
    with pytest.raises(PackageError, match="adds a resource to an encrypted file"):
        render(script('move(cm, "db.yaml")'))


@pytest.mark.usefixtures("processes")
def test_function_may_replace_the_whole_file():
    rendering = render(script('db.pop("sops")\ndb["data"] = {"key": "YQ=="}'))
    assert rendering.changed_paths == {"db.yaml"}


@pytest.mark.usefixtures("processes")
def test_validator_sees_the_file_as_it_stays():
    validator = script(
        'def check():\n  if "labels" not in db["metadata"]:\n    fail("no")\ncheck()'
    )
    kptfile = json.loads(package(LABEL).read("Kptfile"))
    kptfile["pipeline"]["validators"] = [validator]
    files = {"Kptfile": json.dumps(kptfile), "db.yaml": SECRET, "cm.yaml": config_map(a="b")}
    tree = MemoryTree({path: text.encode() for path, text in files.items()})
    (warning,) = run_pipelines(tree, RenderSettings(), validates=True).warnings
    assert warning.check == "validator-failed"


@pytest.mark.usefixtures("processes")
@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
def test_function_that_kpt_runs_cannot_edit_the_file(tmp_path):
    program = tmp_path / "move"
    program.write_text("#!/bin/sh\nsed 's/namespace: shop/namespace: prod/; s/a: b/a: c/'\n")
    program.chmod(0o755)
    rendering = render({"exec": str(program)})
    assert rendering.changed_paths == {"cm.yaml"}
    assert messages(rendering) == [
        "this file is encrypted, so move did not change `metadata.namespace`"
    ]


@pytest.mark.usefixtures("processes")
def test_script_with_an_encrypted_config_needs_a_review():
    config = look_encrypted(config_map("run", size="large"))
    config = config.replace("\ndata:\n", "\ndata:\n  source: x = 1\n")
    rendering = render({"image": "starlark:v0.5.0", "configPath": "run.yaml"}, run=config)
    assert messages(rendering) == [
        "starlark got ciphertext instead of the values in this encrypted file"
    ]


def test_config_whose_kind_is_hidden_is_refused():
    config = look_encrypted(config_map("setters", size="large"), hides_kind=True)
    with pytest.raises(PackageError) as caught:
        render({"image": "apply-setters:v0.2.0", "configPath": "setters.yaml"}, setters=config)
    assert (caught.value.code, caught.value.where.file) == ("encrypted-input", "setters.yaml")
