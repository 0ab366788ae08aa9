"""After a refused commit, the package is as it was, and nobody's work is lost."""

import re
from pathlib import Path

import pytest

from tests.git.git_repository import Repository
from tests.support.forks import config_map


@pytest.fixture
def team(repository, tmp_path):
    upstream = Repository(tmp_path / "catalog.git")
    upstream.commit(
        "one", {"p/cm.yaml": config_map(size="s"), "p/old.yaml": config_map("old", a=1)}
    )
    assert repository.pkgupdate("get", f"file://{upstream.path}/p@main", "p").returncode == 0
    repository.commit("own", {"p/README.md": "small\n", "p/notes.md": "a\n", "other.txt": "a\n"})
    upstream.git("rm", "-q", "p/old.yaml")
    upstream.commit("two", {"p/cm.yaml": config_map(size="l"), "p/new.txt": "new\n"})
    return repository


def install_hook(team, commands, name="pre-commit"):
    hook = team.path / ".git" / "hooks" / name
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(f"#!/bin/sh\n{commands}\n")
    hook.chmod(0o755)


def refused_update(team, commands, *options):
    install_hook(team, f"{commands}\nexit 1")
    done = team.pkgupdate("update", "p", "--commit", *options)
    assert done.returncode == 3 and "commit-failed" in done.stderr, done.stderr
    return done.stderr


@pytest.mark.parametrize("staging", ["", "git add p"])
def test_what_a_hook_changed_in_the_package_is_restored_named_and_kept(team, staging):
    error = refused_update(
        team, f"echo large >p/README.md; echo x >p/x.md; rm p/notes.md\n{staging}"
    )
    assert team.git("status", "--porcelain") == ""
    assert all(name in error for name in ("p/README.md", "p/x.md", "p/notes.md"))
    copies = Path(re.search(r"\S+/refused-\S+", error)[0])
    assert (copies / "p/README.md").read_text() == "large\n"


def test_a_file_with_uncommitted_work_stays_and_is_named(team):
    team.write({"p/README.md": "small\nmine\n"})
    error = refused_update(team, "sed -i s/small/large/ p/README.md", "--allow-dirty")
    assert team.read("p/README.md") == "large\nmine\n"
    assert "uncommitted work: p/README.md" in " ".join(error.split())


def test_what_is_staged_outside_the_package_meanwhile_stays(team):
    refused_update(team, "echo b >other.txt; git add other.txt")
    assert team.git("status", "--porcelain") == "M  other.txt\n"


def test_a_staged_and_an_announced_version_return(team):
    team.write({"p/cm.yaml": team.read("p/cm.yaml") + "# staged\n", "p/new.txt": "mine\nnew\n"})
    team.git("add", "p/cm.yaml")
    team.git("add", "--intent-to-add", "p/new.txt")
    team.write({"p/cm.yaml": team.read("p/cm.yaml") + "# unstaged\n"})
    before = team.git("status", "--porcelain"), team.git("diff"), team.git("diff", "--cached")
    refused_update(team, "", "--allow-dirty", "--on-conflict", "upstream")
    assert (
        team.git("status", "--porcelain"),
        team.git("diff"),
        team.git("diff", "--cached"),
    ) == before


def test_the_bots_hooks_get_no_token_and_may_stage_their_output(team, tmp_path):
    Repository(tmp_path / "origin").git("config", "receive.denyCurrentBranch", "ignore")
    team.git("remote", "add", "origin", str(tmp_path / "origin"))
    team.git("push", "-q", "origin", "main")
    log = tmp_path / "seen"
    record = f'echo "$(basename "$0") [$GH_TOKEN$PUSH_TOKEN$CI_JOB_TOKEN] $OTHER" >>{log}'
    install_hook(team, f"{record}; echo large >p/README.md; git add p/README.md")
    for name in ("post-checkout", "pre-push"):
        install_hook(team, record, name)
    tokens = dict.fromkeys(("GH_TOKEN", "PUSH_TOKEN", "CI_JOB_TOKEN"), "invented")

    done = team.pkgupdate("bot", "--branch", "updates", OTHER="kept", **tokens)

    assert done.returncode == 0, done.stdout + done.stderr
    hooks = ("post-checkout", "pre-commit", "pre-push")
    assert set(log.read_text().splitlines()) == {f"{name} [] kept" for name in hooks}
    assert team.git("show", "origin/updates:p/README.md") == "large\n"
