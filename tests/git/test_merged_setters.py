"""A merge of two rendered branches has the merged setter values everywhere."""

import subprocess

import pytest

from tests.support.command_fixtures import fork, run
from tests.support.example import git
from tests.support.forks import POLICY
from tests.support.setter_packages import (
    TENANT,
    deploy,
    edit,
    render,
    resource,
    setters,
    spec_of,
    update,
)

__all__ = ["fork", "run"]


def merge_release_into_colleagues_branch(fork, old, new, *, hand_edit=None):
    deploy(fork, old, new)
    git(fork.local, "switch", "-qc", "release")
    update(fork, "--render")
    fork.edit({})
    git(fork.local, "switch", "-q", "main")
    edit(fork, "setters.yaml", "tenant: retail", "tenant: audit")
    render(fork)
    if hand_edit:
        edit(fork, hand_edit, "tenant: audit", "tenant: special")
    subprocess.run(["git", "merge", "--no-commit", "release"], capture_output=True, check=False)


def package(folder):
    files = setters(tenant="example") | resource("Queue", TENANT, folder=folder)
    return files | (setters(folder=folder, size="tiny") if folder else {})


@pytest.mark.parametrize("folder", ["", "db/"], ids=["package", "subpackage"])
def test_the_hook_blocks_the_old_value_and_resolve_writes_the_new_one(fork, folder):
    old = package(folder)
    new = old | resource("Grant", TENANT, folder=folder)
    merge_release_into_colleagues_branch(fork, old, new)
    blocked = fork.run("hook", "run", "pre-commit")
    assert blocked.code
    assert f"p/{folder}grant.yaml: old-setter-value" in blocked.out
    fork.ok("resolve")
    fork.ok("hook", "run", "pre-commit")
    assert "tenant: audit" in git(fork.local, "show", f":p/{folder}grant.yaml")


@pytest.mark.parametrize("folder", ["", "db/"], ids=["package", "subpackage"])
def test_nobody_is_asked_about_output(fork, folder):
    old = package(folder) | resource("Topic", TENANT, folder=folder)
    merge_release_into_colleagues_branch(
        fork, old, package(folder) | resource("Queue", "a: b", folder=folder)
    )
    assert git(fork.local, "ls-files", "--unmerged")
    fork.ok("resolve")
    assert spec_of(fork, f"{folder}queue.yaml") == {"a": "b"}
    assert not git(fork.local, "ls-files", f"p/{folder}topic.yaml")


def test_a_resource_that_a_setter_renamed_is_not_taken_for_a_replaced_one(fork):
    def rule(suffix):
        name = f"name: example-{suffix} # kpt-set: ${{tenant}}-{suffix}"
        return resource("Rule", TENANT, f"scope: {suffix}", name=name)

    merge_release_into_colleagues_branch(fork, package("") | rule("a"), package("") | rule("b"))
    assert "warning" not in fork.run("resolve").err
    assert "warning" not in fork.run("hook", "run", "pre-commit").err
    assert "name: audit-b " in git(fork.local, "show", ":p/rule.yaml")
    assert "-a" not in fork.read("rule.yaml").partition("  name:")[2]


def test_a_hand_edit_of_a_setters_field_stays_a_question(fork):
    old = package("") | resource("Topic", TENANT)
    merge_release_into_colleagues_branch(fork, old, package(""), hand_edit="topic.yaml")
    assert fork.run("resolve").code
    assert spec_of(fork, "topic.yaml") == {"tenant": "special"}


def test_the_finding_can_be_waived(fork):
    old = package("")
    merge_release_into_colleagues_branch(fork, old, old | resource("Grant", TENANT))
    waiver = "warnings:\n- check: old-setter-value\n  then: ignore\n"
    (fork.local / "p/pkgupdate.yaml").write_text(POLICY + waiver)
    fork.ok("hook", "run", "pre-commit")
    fork.ok("resolve")
    assert spec_of(fork, "grant.yaml") == {"tenant": "retail"}


def test_the_hook_never_advises_rendering_a_subpackage_without_its_parent(fork):
    old = package("db/") | setters(folder="db/", tenant="sample")
    deploy(fork, old, old)
    git(fork.local, "switch", "-qc", "other")
    edit(fork, "setters.yaml", "tenant: retail", "tenant: audit")
    render(fork)
    git(fork.local, "switch", "-q", "main")
    edit(fork, "setters.yaml", "tenant: retail", "tenant: legal")
    edit(fork, "db/setters.yaml", "tenant: sample", "tenant: legal")
    render(fork)
    git(fork.local, "merge", "--no-commit", "--strategy-option=theirs", "other")
    done = fork.run("hook", "run", "pre-commit")
    assert "`pkgupdate render p`" in done.out + done.err
    assert "render p/db" not in done.out + done.err
