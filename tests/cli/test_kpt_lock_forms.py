"""Commands work on every form of Kptfile and lock that a release of kpt has written."""

import json
import re
from pathlib import Path

import pytest

from tests.support.program import Run
from tests.support.upstream_repo import Repo, config_map, git, kptfile

V1ALPHA1 = """\
apiVersion: kpt.dev/v1alpha1
kind: Kptfile
metadata:
  name: p
upstream:
  type: git
  git:
    commit: {commit}
    repo: {repo}
    directory: /p
    ref: {ref}
"""
SETTERS = "openAPI:\n  definitions:\n    replicas: {}\n    size: {}\n"


@pytest.fixture
def up(processes, tmp_path: Path) -> Repo:
    """An upstream with the annotated tags v1 and v2, and a branch at each."""
    repo = Repo(tmp_path / "up.git")
    for number in "12":
        repo.commit({"p/a.yaml": config_map("a", A=number, B="1")})
        git(repo.path, "tag", "-a", f"v{number}", "-m", "release")
        git(repo.path, "branch", f"rel{number}")
    return repo


@pytest.fixture
def use(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Repo:
    """A copy of v1 with a local edit, and without a Kptfile yet."""
    repo = Repo(tmp_path / "use")
    repo.write({"p/a.yaml": config_map("a", A="1", B="mine")})
    monkeypatch.chdir(repo.path)
    return repo


def lock_at(use: Repo, up: Repo, ref: str, commit: str) -> None:
    source = f"{up.path}|/p|{ref}"
    use.commit({"p/Kptfile": kptfile("p", upstream=source, lock=f"{source}|{commit}")})


def commit_of(up: Repo, ref: str) -> str:
    return git(up.path, "rev-parse", f"{ref}^{{commit}}")


def old_kptfile(up: Repo, ref: str) -> str:
    return V1ALPHA1.format(commit=commit_of(up, ref), repo=up.path, ref=ref)


def assert_is_merged(up: Repo) -> None:
    assert Path("p/a.yaml").read_text() == config_map("a", A="2", B="mine")
    assert f"commit: {commit_of(up, 'v2')}" in Path("p/Kptfile").read_text()


@pytest.mark.parametrize("target", ["main", "v2", "latest", "commit"])
def test_a_locked_tag_object_is_its_commit(run: Run, up: Repo, use: Repo, target: str) -> None:
    lock_at(use, up, "v1", git(up.path, "rev-parse", "v1"))
    done = run("update", f"p@{commit_of(up, 'v2') if target == 'commit' else target}")
    assert done.code == 0, done.err
    assert "moved" not in done.out + done.err
    assert_is_merged(up)


def test_a_package_at_its_tag_object_is_up_to_date(run: Run, up: Repo, use: Repo) -> None:
    lock_at(use, up, "v2", git(up.path, "rev-parse", "v2"))
    for command in ("diff", "update", "log", "outdated"):
        assert run(command, "p").code == 0
    assert re.search(r" - +0 commits", run("status", "p").out)
    assert run("diff", "p", "--offline").code == 0
    assert not git(use.path, "status", "--porcelain")


@pytest.mark.parametrize("target", ["rel2", "origin/rel2", "refs/remotes/origin/rel2", "HEAD"])
def test_a_locked_remote_branch_is_the_branch(run: Run, up: Repo, use: Repo, target: str) -> None:
    lock_at(use, up, "origin/rel1", "origin/rel1")
    for command in ("status", "diff", "log", "check"):
        assert run(command, "p").code == 0
    done = run("update", f"p@{target}")
    assert "may have moved" in done.out + done.err
    assert_is_merged(up)


def test_an_update_replaces_a_locked_name_by_a_commit(run: Run, up: Repo, use: Repo) -> None:
    lock_at(use, up, "origin/rel1", "origin/rel1")
    assert run("update", "p").code == 0
    assert f"commit: {commit_of(up, 'v1')}" in Path("p/Kptfile").read_text()


def test_a_locked_branch_that_is_gone_asks_for_the_original(run: Run, up: Repo, use: Repo) -> None:
    lock_at(use, up, "origin/gone", "origin/gone")
    assert "--original" in run("update", "p@v2").err
    assert run("update", "p@v2", "--original", "v1").code == 0
    assert_is_merged(up)


def test_a_v1alpha1_kptfile_keeps_its_format(run: Run, up: Repo, use: Repo) -> None:
    use.commit({"p/Kptfile": old_kptfile(up, "v1")})
    assert run("check", "p").code == 0
    assert "v2" in run("status", "p").out
    assert "v2" in run("outdated", "p").out
    assert "mine" in run("diff", "p").out
    done = run("update", "p@v2", "--strategy", "resource-merge", "--save-strategy")
    assert "not saved" in done.out + done.err
    assert Path("p/Kptfile").read_text() == old_kptfile(up, "v2")
    assert_is_merged(up)


def test_a_v1alpha2_kptfile_keeps_its_version(run: Run, up: Repo, use: Repo) -> None:
    lock_at(use, up, "v1", commit_of(up, "v1"))
    use.commit({"p/Kptfile": Path("p/Kptfile").read_text().replace("dev/v1", "dev/v1alpha2")})
    assert run("update", "p@v2").code == 0
    assert "kpt.dev/v1alpha2" in Path("p/Kptfile").read_text()
    assert_is_merged(up)


def test_setters_of_v1alpha1_kptfiles_are_merged(run: Run, up: Repo, use: Repo) -> None:
    head = kptfile("p").replace("dev/v1", "dev/v1alpha1")
    up.commit({"p/Kptfile": head + SETTERS.format(1, "s")}, "v3")
    up.commit({"p/Kptfile": head + SETTERS.format(1, "m")}, "v4")
    use.commit({"p/Kptfile": old_kptfile(up, "v3") + SETTERS.format(5, "s")})
    assert run("update", "p@v4").code == 0
    assert Path("p/Kptfile").read_text() == old_kptfile(up, "v4") + SETTERS.format(5, "m")


@pytest.mark.parametrize("more", ["", "pipeline:\n  mutators:\n  - image: example.org/fn:v1\n"])
def test_upstreams_migration_converts_nothing(run: Run, up: Repo, use: Repo, more: str) -> None:
    up.commit({"p/Kptfile": kptfile("p", more=more)}, "v3")
    use.commit({"p/Kptfile": old_kptfile(up, "v1")})
    report = json.loads(run("update", "p@v3", "--format", "json").out)
    assert Path("p/Kptfile").read_text() == old_kptfile(up, "v3")
    notes = [d["note"] for d in report["decisions"] if d["kind"] == "collision"]
    assert len(notes) == (1 if more else 0)
    for note in notes:
        assert "v1 and this one is kpt.dev/v1alpha1" in note


@pytest.mark.parametrize("is_single_file", [True, False])
def test_check_finds_a_raised_version(run: Run, up: Repo, use: Repo, is_single_file: bool) -> None:
    if is_single_file:
        use.write({"p/a.yaml": None})
        Path("p").rmdir()
        assert run("get", f"file://{up.path}/p/a.yaml@v1", "p").code == 0
    else:
        use.write({"p/Kptfile": old_kptfile(up, "v1")})
    assert run("check", "p").code == 0
    use.commit({"p/Kptfile": Path("p/Kptfile").read_text().replace(": v1\n", ": v2\n")})
    raised = run("check", "p")
    assert raised.code == 1 and "lock-mismatch" in raised.out
    assert run("update", "p").code == 0
    assert run("check", "p").code == 0


@pytest.mark.parametrize(
    ("rule", "code", "is_shown"),
    [
        ("{check: duplicate-resource, then: ignore}", 0, False),
        ("{check: duplicate-resource, resource: ConfigMap/a, then: warn}", 0, True),
        ("{check: duplicate-resource, resource: Secret/*, then: ignore}", 1, True),
        ("{then: ignore}", 1, True),
    ],
)
def test_policy_decides_findings(run: Run, use: Repo, rule: str, code: int, is_shown: bool) -> None:
    policy = f"apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nwarnings: [{rule}]\n"
    use.commit({"p/Kptfile": kptfile("p"), "p/b.yaml": config_map("a"), "p/pkgupdate.yaml": policy})
    done = run("check", "p")
    assert (done.code, "duplicate-resource" in done.out) == (code, is_shown)
