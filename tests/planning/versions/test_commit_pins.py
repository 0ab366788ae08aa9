"""A package that is pinned to a commit of an upstream without releases."""

from tests.support.forks import config_map
from tests.support.json_output import validated_json


def test_newer_commits_are_reported_but_not_taken(fork):
    fork.get(fork.release({"a.yaml": config_map(size="small")}))
    fork.release({"../other.yaml": config_map()})
    assert "Everything is up to date" in fork.ok("outdated")
    fork.release({"a.yaml": config_map(size="large")})
    assert "pkgupdate update p@main" in fork.ok("outdated", "--exit-code")
    setup = ["setup", "--host=github", "--dry-run"]
    for words in (["status"], ["outdated", "--format=markdown"], ["bot"], setup):
        output = fork.ok(*words)
        assert "1 newer commit on main" in output and "up to date" not in output
    assert validated_json(fork.ok("outdated", "--format=json"))["heldBack"]
    fork.run("update", "p@latest")
    assert "small" in fork.read("a.yaml")
    fork.ok("update", "p@main")
    assert "large" in fork.read("a.yaml")
