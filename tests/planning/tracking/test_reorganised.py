"""A commit that renames many other files does not multiply the work of tracing a resource."""

from pkgupdate.upstream.gateway import Gateway
from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]


def test_the_files_of_a_large_commit_are_read_together(tmp_path, run, monkeypatch):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": config_map("kept"), "b.yaml": config_map("moved", a="old")}, "v1.0.0")
    fork.get("v1.0.0", {f"../apps/{n}.yaml": config_map(f"moved-{n}") for n in range(100)})
    fork.release({"b.yaml": config_map("moved", a="new")}, "v1.0.1")
    git(fork.local, "mv", "apps", "teams")
    git(fork.local, "mv", "p/b.yaml", "teams/ours.yaml")
    fork.edit({})
    commands, run_git = [], Gateway.run

    def counted(self, *words, **options):
        commands.append(words)
        return run_git(self, *words, **options)

    monkeypatch.setattr(Gateway, "run", counted)
    assert "teams/ours.yaml" in fork.ok("update", "p@v1.0.1", "--dry-run")
    assert len(commands) < 50
