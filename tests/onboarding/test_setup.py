"""`setup` commits all of its changes or none, and never touches what a person wrote."""

import json
import shlex
from pathlib import Path

import pytest

from pkgupdate.onboarding.hosting import choose_host
from tests.onboarding.conftest import ADDRESS, SETUP, commit_files
from tests.support.adoption import resource
from tests.support.deployers import argo, flux
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.known_upstreams import REPO, manifest, shop

UPDATES = Path(".github/workflows/package-updates.yml")
CHECK = Path(".github/workflows/package-check.yml")


def state(cluster):
    files = {
        path: path.read_bytes()
        for path in Path().rglob("*")
        if path.is_file() and ".git" not in path.parts
    }
    return files, git(cluster.local, "rev-parse", "HEAD"), git(cluster.local, "status", "-s")


def committed(cluster):
    return git(cluster.local, "show", "--name-only", "--format=").split()


def words(output):
    return " ".join(output.split())


def test_one_commit_tracks_the_copy_and_adds_the_policy_and_jobs(cluster):
    output = words(cluster.ok(*SETUP))
    assert committed(cluster) == [str(CHECK), str(UPDATES), "pkgupdate.policy", "shop/Kptfile"]
    assert git(cluster.local, "status", "-s") == ""
    assert "shop v1.0.0 none yet: v1.1.0" in output and "UPDATE_TOKEN" in output
    settings = words(cluster.ok("config", "show", "shop"))
    assert "verdict strict" in settings and "minimumReleaseAge 3d" in settings
    assert "preferNewer true" in settings
    cluster.ok("check")


@pytest.mark.parametrize("folder", [(), (".",), ("shop",)])
def test_undo_does_not_take_the_commit_apart(cluster, folder):
    cluster.ok(*SETUP)
    before = state(cluster)
    assert cluster.run("undo", *folder).code != 0
    assert state(cluster) == before


def test_a_dry_run_writes_nothing_and_predicts_the_run(cluster):
    before = state(cluster)
    predicted = cluster.ok(*SETUP, "--dry-run")
    assert state(cluster) == before
    assert predicted.split("\n\n")[0].replace("Would track", "Tracking") in cluster.ok(*SETUP)


def test_later_runs_change_nothing_until_there_is_a_new_copy(cluster, tmp_path, monkeypatch):
    cluster.ok(*SETUP)
    git(tmp_path, "clone", "-q", "-c", "core.autocrlf=true", "local", "clone")
    monkeypatch.chdir(tmp_path / "clone")
    cluster.local = tmp_path / "clone"
    before = state(cluster)
    assert "Nothing to commit" in cluster.ok("setup", "--host", "github")
    predicted = cluster.ok("setup", "--host", "github", "--dry-run")
    assert "Nothing to commit" in predicted
    assert "Push" not in predicted and "without --dry-run" not in predicted
    assert state(cluster) == before
    commit_files(cluster, {"two/all.yaml": shop("v1.1.0"), "two/kustomization.yaml": "{}\n"})
    assert "Tracking 2 packages (1 new)" in cluster.ok("setup", "--host", "github")
    assert committed(cluster) == [
        ".github/workflows/package-check.yml",
        str(UPDATES),
        "two/Kptfile",
    ]
    assert "setup-kubectl" in UPDATES.read_text() and ADDRESS in UPDATES.read_text()


@pytest.mark.parametrize("deployer", [argo("shop", url=""), flux("shop")], ids=["argo", "flux"])
def test_the_jobs_get_kustomize_for_a_deployer_of_plain_manifests(cluster, deployer):
    cluster.ok(*SETUP)
    assert "setup-kubectl" not in UPDATES.read_text()
    commit_files(cluster, deployer)
    cluster.ok(*SETUP)
    assert "setup-kubectl" in UPDATES.read_text() and "setup-kubectl" in CHECK.read_text()


def test_a_root_package_under_argo_cd_gets_a_policy_that_is_not_applied(cluster):
    kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: all\n"
    commit_files(cluster, {"Kptfile": kptfile} | argo(".", url=""))
    assert "the KRM function refuses" in words(cluster.ok(*SETUP))
    assert {"Kptfile", "pkgupdate.policy"} <= set(committed(cluster))
    assert "Nothing to commit" in cluster.ok(*SETUP)


def test_an_edited_workflow_is_kept_and_its_gaps_are_named(cluster):
    cluster.ok(*SETUP)
    edited = UPDATES.read_text().replace("17 6", "0 4")
    commit_files(cluster, {str(UPDATES): edited, "kustomization.yaml": "resources: [shop]\n"})
    output = words(cluster.ok("setup", "--install-from", ADDRESS.replace("1.0.0", "1.1.0")))
    assert UPDATES.read_text() == edited and "v1.1.0" in CHECK.read_text()
    assert "make sure that it has kustomize" in output and "it does not install" in output


def test_a_job_from_the_action_gets_no_twin(cluster):
    steps = "jobs:\n  update:\n    steps:\n      - uses: ./tools/pkgupdate\n"
    commit_files(cluster, {".github/workflows/own.yml": steps})
    cluster.ok(*SETUP)
    assert CHECK.exists() and not UPDATES.exists()


def test_an_existing_policy_is_kept_and_a_lax_one_is_pointed_out(cluster):
    commit_files(cluster, {"pkgupdate.yaml": POLICY})
    output = words(cluster.ok(*SETUP))
    assert Path("pkgupdate.yaml").read_text() == POLICY and not Path("pkgupdate.policy").exists()
    assert "add `verdict: strict` to pkgupdate.yaml" in output
    assert "shop v1.0.0 v1.1.0" in output


def test_a_package_with_a_pipeline_gets_a_note_on_rendering(cluster):
    assert "PKGUPDATE_RENDER" not in cluster.ok(*SETUP)
    pipeline = "pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-labels:v0.2.0\n"
    commit_files(cluster, {"shop/Kptfile": Path("shop/Kptfile").read_text() + pipeline})
    output = words(cluster.ok(*SETUP))
    assert "the bot does not run the pipeline of shop" in output
    assert "add PKGUPDATE_RENDER=true" in output
    job = UPDATES.read_text().replace("\njobs:", '\nenv: {PKGUPDATE_RENDER: "true"}\njobs:')
    commit_files(cluster, {str(UPDATES): job})
    assert "PKGUPDATE_RENDER" not in cluster.ok(*SETUP)


def test_a_copy_at_the_root_shares_the_policy_with_its_rules(cluster):
    git(cluster.local, "rm", "-qr", "shop")
    text = f"{shop('v1.2.0')}---\n{manifest('Deployment/cart', 'acme/cart:v1.2.0')}"
    cluster.release({"one.yaml": text}, "v1.2.0")
    cluster.release({"one.yaml": text.replace("v1.2.0", "v1.2.1")}, "v1.2.1")
    commit_files(cluster, {"all.yaml": text.replace("acme/", "mirror.example/acme/")})
    cluster.ok(*SETUP)
    policy = Path("pkgupdate.policy").read_text()
    assert "mirror.example" in policy and "verdict: strict" in policy
    cluster.ok("update", ".@v1.2.1", "--minimum-release-age", "0")
    assert "mirror.example/acme/shop:v1.2.1" in Path("all.yaml").read_text()


def test_an_unreachable_upstream_costs_only_its_copy(cluster):
    header = f"# From {REPO}-gone/blob/v1.0.0/own.yaml\n"
    commit_files(cluster, {"own/own.yaml": header + config_map(a=1)})
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("GIT_ALLOW_PROTOCOL", "file")
        output = cluster.ok(*SETUP)
    assert Path("shop/Kptfile").exists() and "own/own.yaml: error[" in output


def test_the_command_for_a_doubtful_copy_works_as_printed(cluster):
    commit_files(cluster, {"own/a.yaml": shop("v1.0.0").replace("name: shop", "name: my-shop")})
    lines = map(str.strip, cluster.ok(*SETUP).splitlines())
    (command,) = (line for line in lines if line.startswith("pkgupdate adopt"))
    cluster.ok(*shlex.split(command)[1:])
    assert Path("own/Kptfile").exists()
    output = cluster.ok(*SETUP)
    assert "commit own/Kptfile" in output and "is set up" not in output


def test_unfinished_work_stays_out_of_the_commit(cluster):
    commit_files(cluster, {"two/all.yaml": shop("v1.1.0")})
    Path("two/all.yaml").write_text(shop("v1.1.0") + "# mine\n")
    Path("staged.txt").write_text("mine")
    git(cluster.local, "add", "staged.txt")
    assert "two/all.yaml has uncommitted changes" in cluster.ok(*SETUP)
    assert git(cluster.local, "status", "-s").splitlines() == ["A  staged.txt", " M two/all.yaml"]


@pytest.mark.parametrize("cause", ["hook", "unfinished job file"])
def test_a_failure_leaves_nothing_behind(cluster, cause):
    if cause == "hook":
        Path(".git/hooks").mkdir(exist_ok=True)
        Path(".git/hooks/pre-commit").write_text("#!/bin/sh\nexit 1\n")
        Path(".git/hooks/pre-commit").chmod(0o755)
    else:
        Path(".gitlab-ci.yml").write_text("test: {script: [make]}\n")
    before = state(cluster)
    done = cluster.run(*SETUP, "--host", "gitlab")
    assert done.code == 3 and "run setup again" in done.err
    assert state(cluster) == before


def test_a_subfolder_is_refused_with_the_way_to_the_root(cluster, monkeypatch):
    monkeypatch.chdir("shop")
    done = cluster.run(*SETUP)
    assert done.code == 2 and "cd .." in done.err


@pytest.mark.parametrize(
    ("origin", "folder", "written"),
    [
        ("https://gitlab.example/team/cluster", "docs", ".gitlab-ci.yml"),
        ("https://gitea.example/team/cluster", "docs", str(UPDATES)),
        ("git@work-gitlab:team/cluster.git", "docs", ".gitlab-ci.yml"),
        ("https://codeberg.org/t/c", ".forgejo/workflows", f".forgejo/workflows/{UPDATES.name}"),
        ("https://git.example/t/c", ".gitea/workflows", f".gitea/workflows/{UPDATES.name}"),
    ],
)
def test_the_host_comes_from_origin_or_from_its_files(cluster, origin, folder, written):
    git(cluster.local, "remote", "set-url", "origin", origin)
    commit_files(cluster, {f"{folder}/own.yml": "on: push\n"})
    cluster.ok(*SETUP)
    assert written in committed(cluster)


def test_an_unknown_host_is_not_guessed(cluster):
    git(cluster.local, "remote", "set-url", "origin", "https://me:hunter22@git.example/t/c")
    done = cluster.run(*SETUP)
    assert done.code == 2 and "--host" in done.err and "hunter22" not in done.err


def test_renovate_is_told_to_ignore_the_tracked_files(cluster):
    commit_files(cluster, {".github/renovate.json5": "{extends: ['config:recommended']}\n"})
    (line,) = (line for line in cluster.ok(*SETUP).splitlines() if "ignorePaths" in line)
    (pattern,) = json.loads(f"{{{line}}}")["ignorePaths"]
    assert Path("shop/all.yaml").match(pattern)
    commit_files(cluster, {".github/renovate.json5": f"{{ignorePaths: ['{pattern}']}}\n"})
    assert "ignorePaths" not in cluster.ok(*SETUP)


def test_an_existing_list_of_renovate_is_extended_and_not_replaced(cluster):
    commit_files(cluster, {"renovate.json": '{"ignorePaths": ["old/**"]}\n'})
    output = cluster.ok(*SETUP)
    assert "Add to ignorePaths in renovate.json" in output and '\n  "shop/all.yaml"\n' in output


def test_a_check_that_would_block_every_update_is_reported(cluster):
    broken = {"own/Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: own}\n"}
    commit_files(cluster, broken | {"own/a.yaml": manifest("Service/a") + "\tx: [\n"})
    assert "which will block updates own/a.yaml" in words(cluster.ok(*SETUP))


def test_github_with_data_residency_is_recognized(tmp_path):
    assert choose_host(None, "acme@acme.ghe.com:platform/cluster.git", tmp_path) == "github"


def test_a_first_update_that_would_fail_is_not_announced(cluster, monkeypatch):
    cluster.release(dict.fromkeys(("one.yaml", "ha.yaml", "test/one.yaml")) | {"x": ""}, "v1.2.0")
    commit_files(cluster, {"shop/all.yaml": shop("v1.1.0"), "own/a.yaml": resource("own")})
    monkeypatch.setenv("PKGUPDATE_MINIMUM_RELEASE_AGE", "0")
    output = " ".join(cluster.ok(*SETUP).split())
    assert "unknown: v1.2.0 no longer has /p/one.yaml; an update looks" in output
    assert "No copy was recognized in 1 folder" in output


@pytest.mark.parametrize(
    ("subject", "expected"),
    [("feat(shop): add it", "chore(deps): set up pkgupdate"), ("Note: a", "Set up pkgupdate")],
)
def test_the_subject_follows_the_history(cluster, subject, expected):
    for _ in range(8):
        git(cluster.local, "commit", "-q", "--allow-empty", "-m", subject)
    cluster.ok(*SETUP)
    assert git(cluster.local, "log", "-1", "--format=%s").strip() == expected
    cluster.ok("update", "shop@v1.1.0", "--commit", "--minimum-release-age", "0")
    update = git(cluster.local, "log", "-1", "--format=%s")
    assert update.startswith("chore(deps): update shop" if ":" in expected else "Update shop")


def test_only_a_real_run_needs_an_address_to_install_from(cluster):
    assert "--install-from" in cluster.ok("setup", "--host=github", "--dry-run")
    assert "install-source" in cluster.run("setup", "--host=github").err


def test_a_later_run_adds_helm_to_its_own_jobs_once_a_package_has_a_chart(cluster):
    cluster.ok(*SETUP)
    chart = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
    Path("own").mkdir()
    Path("own/Chart.yaml").write_text(chart)
    git(cluster.local, "add", ".")
    git(cluster.local, "commit", "-qm", "Add a chart outside any package")
    cluster.ok(*SETUP)
    assert "setup-helm" not in UPDATES.read_text()
    git(cluster.local, "mv", "own", "shop/chart")
    git(cluster.local, "commit", "-qm", "Move it into the package")
    cluster.ok(*SETUP)
    assert committed(cluster) == [str(CHECK), str(UPDATES)]
    assert "setup-helm" in UPDATES.read_text() and "setup-helm" in CHECK.read_text()
