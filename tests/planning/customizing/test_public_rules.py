"""No rule takes a private value into Git."""

import shutil
from pathlib import Path

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.forks import POLICY, Fork, config_map
from tests.support.private_team import Team

__all__ = ["isolated_home", "run"]

REGISTRY, MIRROR = "quay.example.com", "harbor.wrenfield.example"
MIRROR_POLICY = f"{POLICY}customize:\n  registries:\n    {REGISTRY}: {MIRROR}\n"
REPOSITORY = "https://github.com/acme/up"
FILTER = "vault"


def pods(*names, registry=REGISTRY, version="1.0.0"):
    return "---\n".join(
        f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: {name}\nspec:\n  containers:\n"
        f"  - name: main\n    image: {registry}/acme/{name}:{version}\n"
        for name in names
    )


@pytest.fixture
def start(tmp_path, run, monkeypatch):
    """Return a team with an uncommitted copy, whose private file uses the mirror."""

    def start(keeps, *, is_tracked=True, plain_pods=()):
        fork = Fork(tmp_path, run)
        monkeypatch.chdir(fork.local)
        settings = tmp_path / "gitconfig"
        settings.write_text(
            "[user]\nname=Team\nemail=team@example.org\n"
            f'[url "file://{fork.upstream}"]\ninsteadOf={REPOSITORY}.git\ninsteadOf={REPOSITORY}\n'
        )
        monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(settings))
        team = Team(fork.local, run, keeps)
        team.keep_out("p/private.yaml")
        team.commit_own_work()
        for version in ("1.0.0", "1.0.1"):
            plain = pods(*plain_pods, version=version) or config_map(version=version, size="small")
            files = {"private.yaml": pods("web", "jobs", version=version), "plain.yaml": plain}
            fork.release(files, f"v{version}")
            if not (is_tracked or Path("p").exists()):
                shutil.copytree(fork.upstream / "p", "p")
        if is_tracked:
            fork.ok("get", f"{REPOSITORY}.git/p@v1.0.0", "p")
        Path("p/private.yaml").write_text(pods("web", "jobs", registry=MIRROR))
        return team

    return start


def is_in_git(team):
    team.record()
    return any("wrenfield" in text for text in team.raw)


def output(done):
    return " ".join((done.out + done.err).split())


COMMANDS = {
    "update": ("update", "p@v1.0.1", "--remember", "--commit"),
    "adopt": ("adopt", "p", f"{REPOSITORY}.git/p", "--remember"),
    "setup": ("setup", "--host=github", "--install-from=git+https://git.example.com/p.git@v1"),
}


@pytest.mark.parametrize("keeps", ["ignored", FILTER])
@pytest.mark.parametrize("command", COMMANDS)
def test_a_private_mirror_reaches_no_git_object(start, command, keeps):
    team = start(keeps, is_tracked=command == "update")
    raw = "https://raw.githubusercontent.com/acme/up/v1.0.0/p"
    downloads = "".join(f"wget {raw}/{n} -O {n}\n" for n in ("plain.yaml", "private.yaml"))
    Path("p/README.md").write_text(f"```\n{downloads}```\n")
    team.commit_own_work()
    done = team.command(*COMMANDS[command])
    assert done.code == 0, output(done)
    team.commit_own_work()
    assert git(team.folder, "log", "--all", "--oneline", "--", "p/Kptfile"), output(done)
    assert not is_in_git(team)
    assert command == "setup" or "a rule for registries is not inferred" in output(done)


def test_an_uncommitted_plain_file_makes_the_value_public(start):
    team = start(FILTER, is_tracked=False, plain_pods=["db"])
    Path("p/plain.yaml").write_text(pods("db", registry=MIRROR))
    done = team.command(*COMMANDS["adopt"])
    assert MIRROR in git(team.folder, "show", ":p/pkgupdate.policy")
    assert "plain text" not in output(done)


def test_a_committed_plain_file_makes_the_value_public(start):
    team = start(FILTER, plain_pods=["db"])
    Path("p/plain.yaml").write_text(pods("db", registry=MIRROR))
    team.commit_own_work()
    assert "Verdict: clean" in output(team.command(*COMMANDS["update"]))
    assert MIRROR in git(team.folder, "show", "HEAD:p/Kptfile")


def test_a_private_file_counts_as_an_exception(start):
    team = start(FILTER, plain_pods=["db", "cache"])
    Path("p/plain.yaml").write_text(pods("db", "cache", registry=MIRROR))
    Path("p/private.yaml").write_text(pods("web", "jobs"))
    team.commit_own_work()
    assert "no further rule" in output(team.command(*COMMANDS["update"]))


@pytest.mark.parametrize("is_encrypted", [True, False], ids=["encrypted", "uncommitted"])
def test_a_written_rule_with_a_private_value_needs_a_review(start, is_encrypted):
    team = start(FILTER, plain_pods=["db"])
    team.commit_own_work()
    Path("p/pkgupdate.yaml").write_text(MIRROR_POLICY)
    if is_encrypted:
        Path("p/private.yaml").write_text(pods("web", "jobs"))
        team.keep_out("p/pkgupdate.yaml")
        team.commit_own_work()
    done = team.run("update", "p@v1.0.1", "--allow-dirty", "--dry-run", "-o", "markdown")
    assert "Kptfile, plain.yaml have a value from" in output(done)
    assert "wrenfield" not in output(done)


@pytest.mark.parametrize("folder", ["p", "."])
def test_a_committed_rule_is_public(start, folder):
    team = start(FILTER, plain_pods=["db"])
    Path(folder, "pkgupdate.yaml").write_text(MIRROR_POLICY)
    team.commit_own_work()
    assert "private-value" not in output(team.command("update", "p@v1.0.1", "--commit"))
    assert MIRROR in git(team.folder, "show", "HEAD:p/plain.yaml")
