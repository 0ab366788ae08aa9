"""The JSON output of each command matches its published schema."""

from pathlib import Path

import jsonschema
import pytest

from pkgupdate.report.as_json import API_VERSION
from tests.support.example import git
from tests.support.json_output import SCHEMAS, validated_json
from tests.support.program import Run

PAGE = Path(__file__).parents[2] / "docs" / "cli.md"


@pytest.mark.integration
@pytest.mark.parametrize("kind", SCHEMAS)
def test_schemas_are_valid_and_listed(kind: str) -> None:
    schema = SCHEMAS[kind]
    jsonschema.Draft202012Validator.check_schema(schema)
    assert schema["title"] == schema["properties"]["kind"]["const"] == kind
    assert schema["properties"]["apiVersion"]["const"] == API_VERSION
    assert schema["$id"] == f"urn:pkgupdate:{API_VERSION.partition('/')[2]}:{kind}"
    assert f"\n| `{kind}` |" in PAGE.read_text()


FORMS = [
    ("UpdateReport", "update shop@v2 --dry-run"),
    ("UpdateReport", "update shop@v2 --dry-run --on-conflict local --scope web.yaml"),
    ("UpdateReport", "plan shop@v2 -o ../plan.json"),
    ("UpdateReport", "update shop@v1"),
    ("PackageDiff", "diff shop"),
    ("PackageDiff", "diff shop@v2"),
    ("PackageDiff", "diff shop@v2 --diff-type 3way"),
    ("PackageDiff", "diff shop@v2 --diff-type remote"),
    ("PackageStatusList", "status shop"),
    ("PackageStatusList", "outdated shop"),
    ("PackageLog", "log shop@v2"),
    ("PackageBlame", "blame shop --deep"),
    ("ResourceTree", "tree shop"),
    ("SettingList", "config show shop"),
    ("GitStatus", "git status"),
    ("CheckReport", "check shop"),
]


@pytest.mark.parametrize(("kind", "command"), FORMS)
@pytest.mark.slow
def test_command_json_matches_its_schema(kind: str, command: str, run: Run, shop: Path) -> None:
    (shop / "broken.yaml").write_text("a: [\n<<<<<<< x\n")
    git(shop, "add", "-A")
    git(shop, "commit", "-qm", "broken")
    outcome = run(*command.split(), "--format", "json")
    assert outcome.code in (0, 1), outcome.err
    assert validated_json(outcome.out)["kind"] == kind


def test_get_json_matches_its_schema(run: Run, upstream: str, tmp_path: Path) -> None:
    report = validated_json(run("get", f"{upstream}@v1", tmp_path / "new", "--format=json").out)
    assert report["command"] == "get"
    assert report["packages"][0]["from"] is None


def test_json_of_an_unknown_status_matches_its_schema(run: Run, shop: Path, tmp_path: Path) -> None:
    (shop.parents[1] / "upstream").rename(tmp_path / "elsewhere")
    outcome = run("status", "shop", "--format=json")
    assert outcome.code == 3
    assert validated_json(outcome.out)["packages"][0]["error"]["code"]


def test_stored_plan_matches_its_schema(run: Run, shop: Path, tmp_path: Path) -> None:
    (shop / "logo.png").write_bytes(b"\x89PNG\0")
    git(shop, "add", "-A")
    git(shop, "commit", "-qm", "binary")
    plan = tmp_path / "plan.json"
    assert run("plan", "shop@v2", "-o", plan).code == 0
    assert validated_json(plan.read_text())["kind"] == "UpdatePlan"
    assert validated_json(run("apply", plan, "--format=json").out)["command"] == "apply"


def test_merge_json_matches_its_schema(run: Run, tmp_path: Path) -> None:
    for name, value in (("original", 1), ("upstream", 2), ("local", 3)):
        (tmp_path / f"{name}.yaml").write_text(f"a: {value}\nb: [1, {value}]\n")
    sides = [f"--{n}={tmp_path / n}.yaml" for n in ("original", "upstream", "local")]
    report = validated_json(run("merge", *sides, "--output=-", "--format=json").out)
    assert report["output"] == "a: 2\nb: [1, 2]\n"
    assert report["decisions"][0]["changedBy"] == ["upstream", "local"]


def test_match_json_matches_its_schema(run: Run, tmp_path: Path) -> None:
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: n}\ndata: {k: v}\n"
    (tmp_path / "a.yaml").write_text(text)
    live = tmp_path / "live"
    live.write_text(text.replace("k: v", "k: w, l: x"))
    report = validated_json(
        run("match", "--desired", tmp_path, "--live", live, "--format=json").out
    )
    assert report["kind"] == "MatchReport"
