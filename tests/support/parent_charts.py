"""The team's chart `mail`, with forks of upstream's charts `cache` and `relay` in `mail/vendor`."""

from pathlib import Path

import pytest
import yaml

from pkgupdate.builds.search.chart_parents import dependencies_in
from pkgupdate.planning.forks.chart_lock import ChartLock, lock_digest
from tests.support.example import git

NAMES = CACHE, RELAY = "mail/vendor/cache", "mail/vendor/relay"
LISTING, LOCK = Path("mail/Chart.yaml"), Path("mail/Chart.lock")
VERSIONS = ("1.4.0", "1.4.1", "1.4.2")


def lock_for(listing, version="1.4.0"):
    wanted = dependencies_in(listing.encode())
    locked = [
        {"name": e["name"], "repository": e["repository"], "version": version} for e in wanted
    ]
    digest = lock_digest(wanted, locked)
    return yaml.safe_dump({"dependencies": locked, "digest": digest, "generated": "2024-05-01"})


def listing_with(cache="1.4.0", relay="1.4.0"):
    entries = (
        f"- name: {name}\n  version: {version} # ours\n  repository: file://vendor/{name}\n"
        for name, version in (("cache", cache), ("relay", relay))
    )
    return "apiVersion: v2\nname: mail\nversion: 0.1.0\ndependencies:\n" + "".join(entries)


@pytest.fixture
def mail(fork):
    for version in VERSIONS:
        charts = {
            f"{name}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: {version}\n"
            for name in ("cache", "relay")
        }
        fork.release(charts, f"v{version}")
    for folder in NAMES:
        fork.ok("get", f"{fork.address}/{Path(folder).name}@v1.4.0", folder)
    commit_parent(listing_with())
    return fork


def commit_parent(listing):
    LISTING.write_text(listing)
    LOCK.write_text(lock_for(listing))
    git(Path(), "add", "-A")
    git(Path(), "commit", "-qm", "parent")


def locked_versions():
    """Those of `cache` and `relay`, after checking that Helm would accept the lock."""
    lock = ChartLock.parse(LOCK.read_bytes())
    assert lock.was_made_for(dependencies_in(LISTING.read_bytes()))
    return tuple(entry["version"] for entry in lock.entries)


def status():
    return git(Path(), "status", "--porcelain")
