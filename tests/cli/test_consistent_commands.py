"""Options and arguments that work the same way in every command."""

import json
import shutil

import pytest

from pkgupdate.cli.app import _build_command
from pkgupdate.cli.registry import COMMANDS
from tests.support.example import git
from tests.support.forks import config_map


@pytest.fixture
def edited(fork):
    other = config_map("system:other", k="old")
    fork.release({"cm.yaml": config_map(a="old", b="old"), "o.yaml": other, "gone": "x"}, "v1")
    changes = {"cm.yaml": config_map(a="old", b="new"), "o.yaml": other.replace("old", "new")}
    fork.release(changes | {"new.yaml": config_map("new", k="v"), "gone": None}, "v2")
    fork.get("v1")
    fork.edit({"cm.yaml": config_map(a="mine", b="old", c="mine")})
    return fork


def test_short_format_option_exists_unless_the_letter_is_taken():
    for name in COMMANDS:
        options = [parameter.opts for parameter in _build_command(name).params]
        if any("--format" in flags for flags in options):
            (owner,) = (flags for flags in options if "-o" in flags)
            assert owner[0] in ("--format", "--output"), name


@pytest.mark.parametrize("command", ["diff", "status", "tree"])
def test_short_format_option_equals_the_long_one(edited, command):
    assert edited.ok(command, "p", "-o", "json") == edited.ok(command, "p", "--format", "json")


@pytest.mark.parametrize(
    "location",
    ["ConfigMap/cm:data.a", "ConfigMap/system:other", "ConfigMap/system:other:data.k"],
)
def test_blame_and_protect_accept_the_same_locations(edited, location):
    value = json.loads(edited.ok("blame", "p", location, "-o", "json"))["values"][-1]
    assert f"{value['resource']}:{value['path']}".startswith(location)
    edited.ok("protect", "-p", "p", location)
    assert edited.ok("protect", "-p", "p", "--list").strip().replace(" ", ":") == location


def test_diff_stat_counts_changes_per_file(edited):
    done = edited.run("diff", "p", "--stat", "--exit-code")
    assert done.code == 1
    assert "  cm.yaml | 1 added, 1 changed\n" in done.out
    both = edited.ok("diff", "p@v2", "--stat", "--diff-type", "3way")
    assert "upstream\n  cm.yaml  | 1 changed\n  gone     | 1 deleted\n" in both
    assert edited.run("diff", "p", "--stat", "-o", "json").code == 2


def test_bisect_starts_at_the_lock(edited):
    culprit = edited.release({"broken": "x"})
    edited.release({"later": "x"}, "v3")
    assert culprit in edited.ok("bisect", "p", "--bad", "v3", "--", "test", "!", "-e", "broken")


@pytest.mark.parametrize("autocrlf", ["false", "true"])
def test_blame_does_not_count_an_uncommitted_update_as_local(edited, autocrlf):
    git(edited.local, "config", "core.autocrlf", autocrlf)
    shutil.rmtree(edited.local / "p")
    git(edited.local, "checkout", ".")
    edited.ok("update", "p@v2")
    assert edited.ok("blame", "p").startswith("p: 1 file changed locally since v2\n")
    (edited.local / "p/new.yaml").write_text(config_map("new", k="edited"))
    assert edited.ok("blame", "p").startswith("p: 2 files changed")
    values = json.loads(edited.ok("blame", "p", "*:data", "-o", "json"))["values"]
    sources = {value["value"]: value["source"] for value in values}
    assert sources == {"mine": "local", "new": "upstream", "edited": "uncommitted"}
