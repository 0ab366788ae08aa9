"""`protect` keeps the team's value, also after an update has replaced it."""

import re
import shlex

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import config_map

__all__ = ["fork", "isolated_home", "run"]
PROTECT = ("protect", "p", "ConfigMap", "cm", "data.size")


def files(size, mode):
    return {"a.yaml": config_map(size=size, mode=mode)}


@pytest.fixture
def updated(fork):
    fork.release(files("old", "old"), "v1.0.0")
    fork.get("v1.0.0", files("mine", "mine"))
    fork.release(files("theirs", "theirs"), "v1.0.1")
    fork.ok("update", "p@v1.0.1")
    return fork


def assert_stays(fork, size):
    """The other collision keeps its result, and the protection holds in the next update."""
    assert f"size: {size}\n  mode: theirs\n" in fork.read("a.yaml")
    fork.edit({})
    fork.release(files("later", "later"), "v1.0.2")
    fork.ok("update", "p@v1.0.2")
    assert f"size: {size}\n  mode: later\n" in fork.read("a.yaml")


def test_an_uncommitted_update_gives_the_value_back(updated):
    message = updated.run(*PROTECT).err
    assert "restored your value" in message
    assert "pkgupdate.yaml; commit it with the update" in " ".join(message.split())
    assert_stays(updated, "mine")


@pytest.mark.parametrize("is_committed", [False, True])
def test_an_accepted_value_stays(is_committed, updated):
    updated.ok("choose", "p", "--on-conflict", "upstream")
    if is_committed:
        updated.edit({})
    updated.ok(*PROTECT)
    assert_stays(updated, "theirs")


def test_an_answer_does_not_outlast_its_update(updated):
    updated.ok("choose", "p", "--on-conflict", "upstream")
    updated.ok("undo", "p")
    updated.ok("update", "p@v1.0.1")
    updated.ok(*PROTECT)
    assert_stays(updated, "mine")


def test_a_later_edit_stays(updated):
    updated.edit(files("third", "theirs"))
    updated.ok(*PROTECT)
    assert_stays(updated, "third")


@pytest.mark.parametrize(("advice", "size"), [(0, "mine"), (1, "theirs")])
def test_a_committed_update_is_refused_with_advice_that_works(advice, size, updated):
    updated.edit({})
    refusal = updated.run(*PROTECT)
    assert "error[value-replaced]" in refusal.err
    assert "size: theirs" in updated.read("a.yaml")
    updated.ok(*shlex.split(re.findall(r"(?m): pkgupdate (.*)$", refusal.err)[advice]))
    updated.ok(*PROTECT)
    assert_stays(updated, size)


def test_a_repeated_flag_is_given_back(fork):
    def pod(source):
        container = f"{{name: dns, args: [--source=service, --source={source}]}}"
        head = "apiVersion: v1\nkind: Pod\nmetadata: {name: dns}\n"
        return {"a.yaml": f"{head}spec:\n  containers: [{container}]\n"}

    fork.release(pod("old"), "v1.0.0")
    fork.get("v1.0.0", pod("mine"))
    fork.release(pod("theirs"), "v1.0.1")
    fork.ok("update", "p@v1.0.1")
    fork.ok("protect", "p", "Pod", "dns", "args", "--source")
    assert "--source=service, --source=mine" in fork.read("a.yaml")


def test_a_value_in_a_moved_file_is_given_back(fork):
    fork.release(files("old", "old"), "v1.0.0")
    fork.get("v1.0.0", files("mine", "old"))
    fork.release({"a.yaml": None, "b.yaml": config_map(size="theirs", mode="old")}, "v1.0.1")
    fork.ok("update", "p@v1.0.1")
    fork.ok("protect", "p", "b.yaml")
    assert "size: mine" in fork.read("b.yaml")
