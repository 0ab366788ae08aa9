"""The CI and Renovate recipes in docs/ci.md work with pkgupdate's files and options."""

import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml
from jsonata import Jsonata

from pkgupdate.onboarding.job_templates import render_template
from tests.docs.console_blocks import ROOT, UPSTREAM, make_sandbox

PAGE = "".join((ROOT / "docs" / name).read_text() for name in ("ci.md", "unattended.md"))


def blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)


MANAGERS, TASK = map(json.loads, blocks("json"))
MANAGER, SOURCE_MANAGER = MANAGERS["customManagers"]
ANY_TAG = "^(?<version>.+)"


def compiled(pattern: str) -> re.Pattern[str]:
    return re.compile(pattern.replace("(?<", "(?P<"))


def found_by_renovate(kptfile: str) -> dict[str, str]:
    query = MANAGER["matchStrings"][0]
    found: dict[str, str] = Jsonata(query).evaluate([yaml.safe_load(kptfile)])
    return found


KPT = """\
apiVersion: kpt.dev/v1
kind: Kptfile
upstream:
  type: git
  git:
    repo: https://example.com/catalog.git
    directory: /shop
    ref: v1.0.0
upstreamLock:
  type: git
  git:
    repo: https://example.com/catalog.git
    directory: /locked
    ref: v1.0.0
    commit: 1111111
"""
LAYOUTS = {
    "of kpt": KPT,
    "of kpt 0.39": KPT.replace("    repo:", "    commit: 1111111\n    repo:", 1),
    "JSON": json.dumps(yaml.safe_load(KPT)),
    "flow maps, comments": KPT.replace("upstream:\n", "upstream: # v1.0.0, {ref: b}\n"),
    "anchor and alias": KPT.replace(": v1", ": &ref v1", 1).replace(": v1.0.0", ": *ref"),
    "CRLF": KPT.replace("\n", "\r\n\r\n"),
    "no directory": KPT.replace("    directory: /shop\n", ""),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_renovate_reads_every_layout(layout: str) -> None:
    found = found_by_renovate(LAYOUTS[layout])
    directory = "" if layout == "no directory" else "/shop"
    expected = {"packageName": "https://example.com/catalog.git", "currentValue": "v1.0.0"}
    name = expected["packageName"] + directory
    assert found == expected | {"depName": name, "extractVersion": ANY_TAG}


@pytest.mark.parametrize(
    ("ref", "prefix"),
    [("v1.2.0", "api/"), ("v1.4.0", "api/"), ("api/v1.2.0", "")],
    ids=["short", "already raised", "with the prefix"],
)
def test_renovate_takes_the_prefix_of_a_short_ref_from_the_lock(ref: str, prefix: str) -> None:
    kptfile = KPT.replace("v1.0.0", ref, 1).replace("v1.0.0", "api/v1.2.0")
    assert found_by_renovate(kptfile)["extractVersion"] == f"^{prefix}(?<version>.+)"


def test_renovate_gives_a_single_file_the_versioning_that_knows_tag_prefixes() -> None:
    tracking = {"source": "https://h/r", "path": "/a.yaml", "version": "app-v1.0.0", "commit": "1"}
    annotations = {f"pkgupdate.dev/{key}": value for key, value in tracking.items()}
    kptfile = [{"metadata": {"annotations": annotations}}]
    assert Jsonata(MANAGER["matchStrings"][1]).evaluate(kptfile) == {
        "packageName": "https://h/r",
        "depName": "https://h/r/a.yaml",
        "currentValue": "app-v1.0.0",
    }


@pytest.mark.parametrize(
    ("kind", "source", "expected"),
    [
        ("helm", "https://example.com/a/app", ["helm", "https://example.com/a", "app"]),
        ("helm", "oci://example.com/a/app", ["docker", "example.com/a/app"]),
        ("oci", "oci://example.com/app//deploy", ["docker", "example.com/app"]),
        (
            "url",
            "https://github.com/o/r/releases/download/v{version}/a.yaml",
            ["github-tags", "o/r", "^v(?<version>.+)"],
        ),
        ("url", "https://example.com/{version}/a.yaml", None),
        ("git-file", "https://example.com/r", None),
        ("generator", None, None),
    ],
)
def test_renovate_reads_every_source_with_versions(kind, source, expected):
    tracking = {"type": kind, "version": "1.0.0"} | ({"source": source} if source else {})
    tracking |= {"commit": "1111111"} if kind == "git-file" else {}
    annotations = {f"pkgupdate.dev/{key}": value for key, value in tracking.items()}
    kptfile = [{"metadata": {"annotations": annotations}}]
    found = (Jsonata(query).evaluate(kptfile) for query in SOURCE_MANAGER["matchStrings"])
    assert [[*each.values()] for each in found if each] == (
        [[*expected, "1.0.0"]] if expected else []
    )


@pytest.mark.usefixtures("processes")
@pytest.mark.may_skip
@pytest.mark.skipif(
    shutil.which("renovate") is None,
    reason="renovate is not installed (npm install --global renovate; Node 24, 650 MB)",
)
def test_renovate_itself_offers_the_next_version(tmp_path: Path) -> None:
    def commit(name: str, files: dict[str, str], *tags: str) -> Path:
        for path, text in files.items():
            (tmp_path / name / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name / path).write_text(text)
        commands = [["init"], ["add", "-A"], ["commit", "-m", "1"], *(["tag", tag] for tag in tags)]
        for command in commands:
            subprocess.run(["git", *command], cwd=tmp_path / name, check=True, capture_output=True)
        return tmp_path / name

    tags = ("v0.9.0", "v1.0.0", "v1.10.0", "v1.2.0", "shop/v3.0.0", "2026-01-01")
    upstream = commit("catalog", {"shop/a.yaml": "a: 1\n"}, *tags)
    kptfiles = {
        f"{name}/Kptfile": text.replace("https://example.com/catalog.git", upstream.as_uri())
        for name, text in LAYOUTS.items()
    }
    settings = {"renovate.json": json.dumps({"customManagers": [MANAGER]})}
    package = commit("config", kptfiles | settings)
    report = tmp_path / "report.json"
    options = ("--platform=local", "--dry-run=lookup", "--report-type=file")
    command = ("renovate", *options, f"--report-path={report}")
    subprocess.run(command, cwd=package, check=True, capture_output=True)
    files = json.loads(report.read_text())["repositories"]["local"]["packageFiles"]["jsonata"]
    assert {
        file["packageFile"]: [
            update["newValue"] for dep in file["deps"] for update in dep["updates"]
        ]
        for file in files
    } == {name: ["v1.10.0"] for name in kptfiles}


@pytest.mark.parametrize(
    ("before", "version", "numbers"),
    [
        ("v", "1.2.3", ["1", "2", "3"]),
        ("", "1.2", ["1", "2"]),
        ("shop/v", "4", ["4"]),
        ("app2-v", "1.2.3", ["1", "2", "3"]),
        ("s3-v", "0.4.0", ["0", "4", "0"]),
        ("s3-blueprint-v", "0.4.0-rc.1", ["0", "4", "0", "rc.1"]),
        ("http2@", "1.0.0", ["1", "0", "0"]),
        ("", "2026-01-31", ["2026", "01", "31"]),
    ],
)
def test_renovate_stays_within_a_tag_family(before: str, version: str, numbers: list[str]) -> None:
    pattern = compiled(MANAGER["versioningTemplate"].removeprefix("regex:"))
    match = pattern.search(before + version)
    assert match and match["compatibility"] == before
    names = ("major", "minor", "patch", "build", "revision", "prerelease")
    assert [match[name] for name in names if match[name]] == numbers


@pytest.mark.usefixtures("processes")
def test_renovate_moves_the_ref_and_an_update_follows(tmp_path: Path) -> None:
    environment = make_sandbox(tmp_path)

    def run(*command: str) -> None:
        place = tmp_path / "config"
        subprocess.run(command, cwd=place, env=environment, check=True, capture_output=True)

    run("pkgupdate", "get", f"{UPSTREAM}/shop@v1", "shop")
    kptfile = tmp_path / "config" / "shop" / "Kptfile"
    assert re.search(MANAGER["managerFilePatterns"][0].strip("/"), "shop/Kptfile")
    assert found_by_renovate(kptfile.read_text()) == {
        "packageName": UPSTREAM.removesuffix(".git"),
        "depName": f"{UPSTREAM.removesuffix('.git')}/shop",
        "currentValue": "v1",
        "extractVersion": ANY_TAG,
    }
    kptfile.write_text(kptfile.read_text().replace("ref: v1", "ref: v2", 1))
    (task,) = TASK["packageRules"][0]["postUpgradeTasks"]["commands"]
    command = shlex.split(task.replace("{{{packageFile}}}", "shop/Kptfile"))
    for refused in (command, ["pkgupdate", "check"]):  # a major step needs a review
        with pytest.raises(subprocess.CalledProcessError):
            run(*refused)
    run(*command, "--no-fail-on-review")
    run("pkgupdate", "check")
    data = yaml.safe_load(kptfile.read_text())
    assert data["upstream"]["git"]["ref"] == data["upstreamLock"]["git"]["ref"] == "v2"
    assert "--metrics=:9090" in (tmp_path / "config" / "shop" / "web.yaml").read_text()


@pytest.mark.parametrize("recipe", blocks("yaml"))
def test_ci_recipes_are_valid_yaml_and_use_existing_options(recipe: str) -> None:
    data = yaml.load(recipe, yaml.BaseLoader)
    action = yaml.safe_load((ROOT / "action.yml").read_text())
    jobs = data.get("jobs", {}).values()
    for step in (step for job in jobs for step in job["steps"]):
        if step.get("uses") == "./tools/pkgupdate":
            assert set(step["with"]) <= set(action["inputs"])
    for output in re.findall(r"outputs\.(\w+)", recipe):
        assert output in action["outputs"]


@pytest.mark.parametrize("template", ["actions-updates.yml", "actions-check.yml", "gitlab.yml"])
def test_the_recipes_are_those_that_setup_writes(template: str) -> None:
    requirement = "pkgupdate[rules,locked] @ git+https://git.example.com/tools/pkgupdate.git@v1.3.0"
    assert render_template(template, requirement, ["kustomize"]) in blocks("yaml")
