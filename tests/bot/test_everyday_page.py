"""The answers of docs/everyday.md and docs/troubleshooting.md hold for the job."""

import shutil

import pytest

from pkgupdate.bot.branches import JobCheckout
from tests.support.example import git
from tests.support.forks import POLICY, config_map

AUTO = "--auto-merge=squash"


def open_titles(host):
    return [request.title for request in host.open_requests()]


@pytest.mark.parametrize(
    ("versions", "proposed"),
    [("kptfile", []), ("patch", ["v1.0.1"]), ("minor", ["v1.6.0"]), ('"<1.6"', ["v1.5.0"])],
)
def test_a_range_pins_a_package(runner, host, versions, proposed):
    for version in ("v1.0.1", "v1.5.0", "v1.6.0", "v2.0.0"):
        runner.publish(version)
    runner.push({"pkgupdate.yaml": f"{POLICY}range: {versions}\n"})
    runner.job()
    assert open_titles(host) == [f"Update p from v1.0.0 to {version}" for version in proposed]


def test_a_protection_ends_the_reviews_of_a_recurring_collision(runner, host):
    runner.push({"a.yaml": config_map(a="ours")})
    runner.publish("v1.0.1")
    assert "review (collision)" in runner.job(AUTO)
    git(runner.local, "switch", "-q", "main")
    runner.ok("protect", "--package", "p", "a.yaml:data.a")
    runner.push({})
    assert "1 merging" in runner.job(AUTO)


def test_a_folder_that_moves_with_its_kptfile_gets_a_new_pull_request(runner, host):
    runner.publish("v1.0.1")
    runner.job()
    commit_move(runner, "p", "q")
    runner.job()
    assert open_titles(host) == ["Update q from v1.0.0 to v1.0.1"]


def test_deleting_a_kptfile_closes_its_pull_request(runner, host):
    runner.ok("get", f"{runner.address}@v1.0.0", "q")
    runner.push({})
    runner.publish("v1.0.1")
    runner.job()
    git(runner.local, "switch", "-q", "main")
    git(runner.local, "rm", "-q", "p/Kptfile")
    runner.push({})
    runner.job()
    assert open_titles(host) == ["Update q from v1.0.0 to v1.0.1"]


def commit_move(runner, old, new):
    git(runner.local, "switch", "-q", "main")
    git(runner.local, "mv", old, new)
    runner.push({})


@pytest.mark.matrix("requests", "state", "result")
@pytest.mark.parametrize("requests", ["each", "one"])
@pytest.mark.parametrize(("state", "result"), [("closed", "1 declined"), ("merged", "(reverted)")])
def test_a_decline_or_a_revert_outlives_two_moves(runner, host, requests, state, result):
    runner.publish("v1.0.1")
    runner.job(AUTO, f"--requests={requests}")
    host.change(0, state=state)
    commit_move(runner, "p", "q")
    commit_move(runner, "q", "r [1]")
    assert result in runner.job(AUTO, f"--requests={requests}")


def test_a_copied_package_does_not_inherit_a_decline(runner, host):
    runner.publish("v1.0.1")
    runner.job(AUTO)
    host.change(0, state="closed")
    git(runner.local, "switch", "-q", "main")
    shutil.copytree(runner.local / "p", runner.local / "q")
    runner.push({})
    runner.job(AUTO)
    assert open_titles(host) == ["Update q from v1.0.0 to v1.0.1"]


def test_a_shallow_checkout_finds_the_move_too(runner, host):
    runner.publish("v1.0.1")
    runner.job(AUTO)
    host.change(0, state="merged")
    commit_move(runner, "p", "q")
    git(runner.local, "fetch", "-q", "--depth=1", "origin", "main")
    assert git(runner.local, "rev-list", "--count", "main").strip() == "1"
    assert "(reverted)" in runner.job(AUTO)


@pytest.mark.parametrize(("age", "stays_shallow"), [(0, True), (60, False)])
def test_a_shallow_checkout_is_deepened_only_to_where_the_package_began(runner, age, stays_shallow):
    def commit_other_work(number):
        for _ in range(number):
            git(runner.local, "commit", "-q", "--allow-empty", "-m", "Other work")

    commit_other_work(60)
    shutil.copytree(runner.local / "p", runner.local / "q")
    git(runner.local, "add", "q")
    git(runner.local, "commit", "-q", "-m", "Copy")
    git(runner.local, "mv", "q", "r")
    git(runner.local, "commit", "-q", "-m", "Move")
    commit_other_work(age)
    commit_move(runner, "r", "s")
    git(runner.local, "fetch", "-q", "--depth=1", "origin", "main")
    for _ in range(2):  # the second time, nothing is missing
        assert JobCheckout("up").former_addresses("s") == ["r", "q"]
        is_shallow = git(runner.local, "rev-parse", "--is-shallow-repository").strip() == "true"
        assert is_shallow == stays_shallow
