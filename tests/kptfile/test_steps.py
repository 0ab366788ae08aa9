"""Everything reads a pipeline's step through `PipelineStep`, which knows fields by their rows."""

import ast
from pathlib import Path

import pytest

from pkgupdate import profiles
from pkgupdate.functions.rendering import render
from pkgupdate.kptfile.functions import (
    CONFIG_FIELDS,
    CONFIG_LOCATION,
    CONFIG_PATHS,
    STEP_FIELDS,
    StepField,
)
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.setters import function_config_values
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.subpackages import all_function_config_paths
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree

PROGRAM = Path(__file__).parents[2] / "pkgupdate"
SETTERS = b"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\ndata:\n  port: 080\n"
WEB = b"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a: b # kpt-set: ${port}\n"
LOCKED = b"\0GITCRYPT\0..."
BY_REFERENCE = "configRef: {kind: ConfigMap, name: setters}"


def kptfile(image: str, fields: str) -> bytes:
    step = f"{{image: 'gcr.io/kpt-fn/{image}', {fields}}}"
    head = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n"
    return f"{head}pipeline:\n  mutators:\n  - {step}\n".encode()


def package(config: str, setters: bytes = SETTERS) -> MemoryTree:
    pipeline = kptfile("apply-setters:v0.2.0", config)
    return MemoryTree({"db/Kptfile": pipeline, "db/setters.yaml": setters, "db/web.yaml": WEB})


@pytest.mark.parametrize(
    ("config", "paths"),
    [
        ("configMap: {port: 080}", set()),
        ("configPath: ./setters.yaml", {"db/setters.yaml"}),
        (BY_REFERENCE, {"db/setters.yaml"}),
    ],
)
def test_each_way_to_give_a_config_has_the_same_values(config, paths):
    assert function_config_values(texts_of(package(config)), "db") == {"port": "080"}
    assert all_function_config_paths(package(config)) == paths


def test_an_unreadable_file_may_hold_a_referenced_config():
    assert all_function_config_paths(package(BY_REFERENCE, LOCKED)) == {"db/setters.yaml"}


def test_a_reference_does_not_reach_into_a_subpackage():
    root = kptfile("apply-setters:v0.2.0", BY_REFERENCE)
    inner = kptfile("apply-setters:v0.2.0", "configMap: {}")
    files = MemoryTree({"Kptfile": root, "db/Kptfile": inner, "db/setters.yaml": SETTERS})
    assert function_config_values(texts_of(files)) == {}


@pytest.mark.parametrize(
    ("role", "field", "config"),
    [
        ("config", "configMap", "values: {port: 080}"),
        ("config-path", "configPath", "values: setters.yaml"),
        ("config-reference", "configRef", "values: {kind: ConfigMap, name: setters}"),
    ],
)
def test_a_new_source_of_a_config_needs_only_a_row(monkeypatch, role, field, config):
    shape = STEP_FIELDS[field].shape
    monkeypatch.setitem(STEP_FIELDS, "values", StepField(role, shape, is_built_in=True))
    monkeypatch.setattr("pkgupdate.functions.steps.kptfile_problems", lambda *_: [])
    files = package(config)
    assert function_config_values(texts_of(files), "db") == {"port": "080"}
    assert b"080" in render(files).applied_to(files).read("db/web.yaml")


@pytest.mark.integration
def test_only_the_table_names_the_fields_of_a_config():
    writers = {"functions/invocation.py", "profiles/kpt_writes.py"}  # they imitate kpt's output
    fields = {"configMap", *CONFIG_LOCATION}
    readers = set()
    for file in PROGRAM.rglob("*.py"):
        text = file.read_text()
        if any(f'{field}"' in text for field in fields):
            constants = (n.value for n in ast.walk(ast.parse(text)) if isinstance(n, ast.Constant))
            if any(str(value).rpartition(".")[2] in fields for value in constants):
                readers.add(file.relative_to(PROGRAM).as_posix())
    assert readers - writers == {"kptfile/functions.py"}


def test_the_profiles_of_the_generic_merge_agree_with_the_table():
    groups = (row.get("fields", ()) for row in profiles.rows("merge_rules", "union"))
    assert set(CONFIG_FIELDS) - {"config"} in map(set, groups)
    assert set(CONFIG_PATHS) <= set(profiles.names("file_references", "field"))


@pytest.mark.parametrize("folder", ["", "db/"], ids=["resource", "subpackage"])
@pytest.mark.parametrize(
    ("fields", "is_output"),
    [
        ("configMap: {backup: daily}", True),
        ("configRef: {kind: ConfigMap, name: labels}", True),
        ("configMap: {backup: daily}, selectors: [{name: web}]", True),
        ("configMap: {backup: daily}, exclude: [{name: other}]", True),
        ("configMap: {backup: daily}, selectors: [{kind: Service}]", False),
        ("configMap: {backup: daily}, exclude: [{name: web}]", False),
        ("configMap: {backup: daily}, when: 'false'", False),
        ("configMap: {backup: daily}, onlyOnTuesdays: 'true'", False),
    ],
)
def test_a_label_is_output_only_where_its_step_selects_the_resource(folder, fields, is_output):
    labels = SETTERS.replace(b"setters", b"labels").replace(b"port: 080", b"backup: daily")
    kept = {"Kptfile": kptfile("set-labels:v0.2.0", fields), "labels.yaml": labels}
    deleted = {f"{folder}web.yaml": WEB}
    if folder:
        deleted["db/Kptfile"] = b"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: db\n"
    labelled = WEB.replace(b"name: web\n", b"name: web\n  labels:\n    backup: daily\n")
    versions = Sides(kept | deleted, kept, kept | deleted | {f"{folder}web.yaml": labelled})
    merge = merge_trees(versions.map(MemoryTree), policy=Policy())
    assert any(decision.kind is Kind.COLLISION for decision in merge.decisions) != is_output
    assert any(change.after is None for change in merge.changes) == is_output
