"""`pkgupdate check` on packages on disk, and its output formats."""

import json
from pathlib import Path

import pytest
import yaml

from pkgupdate.errors import PackageError
from pkgupdate.git.hooks.checked_package import open_checked_package
from pkgupdate.git.hooks.checks import check_packages, find_packages
from tests.git.git_repository import Repository

ROOT = Path(__file__).parents[2]
CM = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n"
KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"


@pytest.fixture
def broken(repository: Repository, monkeypatch: pytest.MonkeyPatch) -> Repository:
    repository.write(
        {
            "shop/Kptfile": KPTFILE,
            "shop/a, b.yaml": CM + "---\n" + CM,
            "shop/inner/Kptfile": KPTFILE,
            "shop/inner/a.yaml": CM,
            "bank/Kptfile": "a: [\n",
            "notes.yaml": "a: [\n",
        }
    )
    monkeypatch.chdir(repository.path)
    return repository


def found(*paths: str) -> list[tuple[str, str, int]]:
    roots = find_packages(map(Path, paths))
    findings = check_packages([open_checked_package(root, Path()) for root in roots], Path())
    return [(f.code.value, f.file, f.line) for f in findings]


DUPLICATE = ("duplicate-resource", "shop/a, b.yaml", 5)


def test_folder_and_file_arguments_select_their_packages(broken: Repository) -> None:
    syntax = ("yaml-syntax", "bank/Kptfile", 2)
    assert found(".") == [syntax, DUPLICATE]
    assert found("shop") == [DUPLICATE]
    assert found("shop/inner/a.yaml", "notes.yaml") == []
    assert found("shop/a, b.yaml", "shop/Kptfile", "bank/Kptfile") == [DUPLICATE, syntax]
    with pytest.raises(PackageError):
        found("nowhere")


def test_paths_are_relative_to_the_working_directory(
    broken: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(broken.path / "shop")
    assert found() == [] and found(".") == [("duplicate-resource", "a, b.yaml", 5)]
    assert found("../bank")[0][1] == "../bank/Kptfile"


def test_text_output_has_location_and_hint(broken: Repository) -> None:
    done = broken.pkgupdate("check", "shop")
    assert done.returncode == 1
    assert done.stdout == (
        "shop/a, b.yaml:5: duplicate-resource: ConfigMap/settings is also in a, b.yaml\n"
        "  hint: keep one of the two\n"
    )
    assert broken.pkgupdate("check", "shop/inner").returncode == 0


def test_machine_readable_formats_contain_the_finding(broken: Repository) -> None:
    done = broken.pkgupdate("check", "shop", "--format", "json")
    (finding,) = json.loads(done.stdout)["findings"]
    assert (finding["code"], finding["file"], finding["line"]) == DUPLICATE
    done = broken.pkgupdate("check", "shop", "--format", "github")
    assert done.stdout == (
        "::error file=shop/a%2C b.yaml,line=5,title=pkgupdate duplicate-resource"
        "::ConfigMap/settings is also in a, b.yaml\n"
    )
    sarif = json.loads(broken.pkgupdate("check", "shop", "--format", "sarif").stdout)
    (run,) = sarif["runs"]
    (result,) = run["results"]
    assert result["ruleId"] in {rule["id"] for rule in run["tool"]["driver"]["rules"]}
    place = result["locations"][0]["physicalLocation"]
    assert place["artifactLocation"]["uri"] == "shop/a%2C%20b.yaml"
    assert place["region"]["startLine"] == 5


def test_the_pre_commit_hook_is_declared() -> None:
    (hook,) = yaml.safe_load((ROOT / ".pre-commit-hooks.yaml").read_text())
    assert hook["id"] == "pkgupdate-check" and hook["entry"] == "pkgupdate check"


def test_github_action_is_a_composite_action() -> None:
    action = yaml.safe_load((ROOT / "action.yml").read_text())
    assert action["runs"]["using"] == "composite"
    assert all("${{ inputs" not in step.get("run", "") for step in action["runs"]["steps"])
    assert set(action["inputs"]) >= {"packages", "branch"}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("follows", "locked", "fits"),
    [
        ("v1.0.0", "v1.0.0", True),
        ("v1.0.0", "shop/v1.0.0", True),
        ("v1.0.0", "shop/web/v1.0.0", True),
        ("v1.0.0", "bank/v1.0.0", False),
        ("v1.0.0", "shop/v1.1.0", False),
        ("^1.0", "shop/v1.1.0", True),
        ("^1.0", "shop/v2.0.0", False),
        ("latest", "main", False),
        ("^a", "v1.0.0", False),
        ("main", "v1.0.0", False),
    ],
)
def test_lock_may_name_the_resolved_tag(
    follows: str, locked: str, fits: bool, tmp_path: Path
) -> None:
    upstream = "git: {{repo: https://example.com/r, directory: /shop/web, ref: '{}'}}"
    (tmp_path / "Kptfile").write_text(
        KPTFILE
        + f"upstream:\n  {upstream.format(follows)}\nupstreamLock:\n  {upstream.format(locked)}\n"
    )
    findings = check_packages([open_checked_package(tmp_path, tmp_path)], tmp_path)
    codes = [finding.code.value for finding in findings]
    assert codes == ([] if fits else ["lock-mismatch"])


def test_machine_readable_paths_are_relative_to_the_repository_root(
    broken: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    script = "cd shop && exec pkgupdate check --format "
    annotations = broken.run("sh", "-c", script + "github").stdout
    assert annotations.startswith("::error file=shop/a%2C b.yaml,line=5,")
    (result,) = json.loads(broken.run("sh", "-c", script + "sarif").stdout)["runs"][0]["results"]
    location = result["locations"][0]["physicalLocation"]["artifactLocation"]
    assert location["uri"] == "shop/a%2C%20b.yaml"


def test_findings_keep_their_fingerprints(broken: Repository) -> None:
    def fingerprints() -> list[str]:
        log = json.loads(broken.pkgupdate("check", "shop", "--format=sarif").stdout)
        return [r["partialFingerprints"]["pkgupdate/v1"] for r in log["runs"][0]["results"]]

    broken.write({"shop/a, b.yaml": CM + "---\n" + CM + "---\n" + CM})
    before = fingerprints()
    assert len(set(before)) == 2
    broken.write({"shop/a, b.yaml": "# more\n" + CM + "---\n" + CM + "---\n" + CM})
    assert fingerprints() == before


def test_check_reports_how_much_it_checked(broken: Repository) -> None:
    assert "checked 3 packages\n" in broken.pkgupdate("check").stderr
    (broken.path / "empty").mkdir()
    for options, code in (((), 0), (("--exit-code",), 1)):
        done = broken.pkgupdate("check", "empty", *options)
        assert done.returncode == code and "no package found" in done.stderr


POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"


@pytest.mark.parametrize(
    ("policies", "reported"),
    [
        ({"shop/pkgupdate.yaml": POLICY}, []),
        ({"shop/pkgupdate.yaml": POLICY + "verdikt: strict\n"}, ["shop/pkgupdate.yaml"]),
        ({"shop/pkgupdate.yaml": POLICY, "shop/pkgupdate.policy": POLICY}, ["shop/pkgupdate.yaml"]),
        ({"pkgupdate.yaml": POLICY + "verdikt: strict\n"}, ["pkgupdate.yaml"]),
    ],
)
def test_a_policy_that_updates_would_fail_on_is_a_finding(
    repository, monkeypatch, policies, reported
):
    repository.write({"shop/Kptfile": KPTFILE, "bank/Kptfile": KPTFILE} | policies)
    monkeypatch.chdir(repository.path)
    assert [finding[:2] for finding in found(".")] == [("invalid-policy", f) for f in reported]


def test_the_neighbours_of_an_adopted_file_are_checked_only_for_markers(repository, monkeypatch):
    tracking = "  annotations:\n    pkgupdate.dev/files: a.yaml\n"
    markers = "<<<<<<< ours\na: 1\n=======\na: 2\n>>>>>>> theirs\n"
    files = {"Kptfile": KPTFILE + tracking, "a.yaml": CM, "b.yaml": CM, "c.yaml": "a: [\n"}
    repository.write(files | {"d.yaml": markers})
    monkeypatch.chdir(repository.path)
    assert [file for _, file, _ in found(".")] == ["d.yaml"]
