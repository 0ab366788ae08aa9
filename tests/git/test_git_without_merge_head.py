"""The installed hook also checks merges that leave no MERGE_HEAD."""

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.hooks import enable
from pkgupdate.git.hooks.run import run_hook
from tests.git.git_repository import Repository

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
CM = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  a: 1\n"
NEW = CM.replace("settings", "new")


def functions(*names: str) -> str:
    lines = "".join(f"    - name: {name}\n      image: {name}:v1\n" for name in names)
    return f"{KPTFILE}pipeline:\n  mutators:\n{lines}"


@pytest.fixture
def shop(repository: Repository) -> Repository:
    """On `main`, `a` is 2 and the resource `new` is in two.yaml.

    `clash` sets `a` to 3; `twice` has `new` in one.yaml. `clash` and `twice` are one commit each,
    `unclash` and `untwice` take that back.
    """
    repository.commit("base", {"shop/Kptfile": functions("a"), "shop/cm.yaml": CM})
    for branch, path, text in (
        ("clash", "shop/cm.yaml", CM.replace("a: 1", "a: 3")),
        ("twice", "shop/one.yaml", NEW),
    ):
        repository.git("checkout", "-q", "-b", branch, "main")
        repository.commit(branch, {path: text})
        repository.git("checkout", "-q", "-b", f"un{branch}")
        repository.git("revert", "--no-edit", "HEAD")
    repository.git("checkout", "-q", "main")
    repository.commit("ours", {"shop/cm.yaml": CM.replace("a: 1", "a: 2"), "shop/two.yaml": NEW})
    enable.enable("local", repository.path)
    repository.commit("attributes")
    return repository


def stash(repository: Repository, branch: str) -> None:
    """Put the change of a branch into the stash, as work on an older state of main."""
    repository.git("checkout", "-q", "--detach", f"{branch}~1")
    repository.git("checkout", branch, "--", "shop")
    repository.git("stash", "-q")
    repository.git("checkout", "-q", "main")


QUIET = {
    "merge --squash": "merge --squash {0}",
    "cherry-pick -n": "cherry-pick -n {0}",
    "revert -n": "revert -n un{0}",
    "stash pop": "stash pop",
}


@pytest.mark.matrix("command", "branch", "finding")
@pytest.mark.parametrize("command", QUIET.values(), ids=QUIET)
@pytest.mark.parametrize(
    ("branch", "finding"), [("clash", "conflict-markers"), ("twice", "duplicate-resource")]
)
@pytest.mark.slow
def test_partly_merged_packages_are_detected(
    shop: Repository, command: str, branch: str, finding: str
) -> None:
    if "stash" in command:
        stash(shop, branch)
    done = shop.run("git", *command.format(branch).split())
    assert done.returncode == (branch == "clash")
    shop.git("add", "-A")  # as people do in a hurry
    stopped = shop.run("git", "commit", "-q", "-m", "result")
    assert stopped.returncode == 1 and finding in stopped.stdout + stopped.stderr
    shop.write({"shop/cm.yaml": CM})
    (shop.path / "shop" / "one.yaml").unlink(missing_ok=True)
    shop.git("add", "-A")
    shop.git("commit", "-q", "--allow-empty", "-m", "result")


@pytest.mark.parametrize("command", ["rebase clash", "rebase --apply clash"])
def test_rebase_continues_only_without_conflict_markers(shop: Repository, command: str) -> None:
    """Git runs no pre-commit hook for `--continue`."""
    assert shop.run("git", *command.split()).returncode == 1
    shop.git("add", "-A")
    stopped = shop.run("git", "rebase", "--continue")
    assert stopped.returncode == 1 and "conflict-markers" in stopped.stdout + stopped.stderr
    shop.write({"shop/cm.yaml": CM})
    shop.git("add", "-A")
    shop.git("rebase", "--continue")
    assert shop.git("show", "main~1:shop/cm.yaml") == CM


@pytest.mark.parametrize(("size", "diff"), [(5, "diff"), (7, "-diff"), (9, "diff=hidden")])
@pytest.mark.slow
def test_markers_are_found_wherever_they_come_from(shop: Repository, size: int, diff: str) -> None:
    shop.git("config", "diff.hidden.textconv", "echo")
    shop.write({".git/info/attributes": f"*.yaml {diff} conflict-marker-size={size}\n"})
    shop.git("checkout", "-q", "clash")
    shop.write({"shop/cm.yaml": CM.replace("a: 1", "a: 4")})
    shop.git("checkout", "-q", "-m", "main")
    assert f"\n{size * '<'} " in shop.read("shop/cm.yaml")
    shop.git("add", "-A")
    stopped = shop.run("git", "commit", "-q", "-m", "result")
    assert stopped.returncode == 1 and "conflict-markers" in stopped.stdout + stopped.stderr


def test_squash_merge_is_checked_against_both_branches(shop: Repository) -> None:
    shop.git("checkout", "-q", "-b", "functions", "clash~1")
    shop.commit("functions", {"shop/Kptfile": functions("a", "theirs")})
    shop.git("checkout", "-q", "main")
    shop.commit("ours", {"shop/Kptfile": functions("a", "ours")})
    shop.run("git", "merge", "--squash", "functions")
    shop.write({"shop/Kptfile": functions("a", "ours")})
    shop.git("add", "-A")
    (found,) = run_hook(directory=shop.path).findings
    assert found.code.value == "lost-function" and "theirs" in found.message
    assert run_hook(fix=True, directory=shop.path).fixed == ["shop"]
    assert shop.read("shop/Kptfile") == functions("a", "ours", "theirs")


def test_cherry_picked_removal_is_not_reported_as_lost(shop: Repository) -> None:
    shop.commit("add", {"shop/Kptfile": functions("a", "b")})
    shop.git("revert", "-n", "HEAD")
    assert run_hook(directory=shop.path).findings == []
    shop.git("reset", "-q", "--hard")
    shop.git("cherry-pick", "-n", "twice")
    assert run_hook(fix=True, directory=shop.path).fixed == ["shop"]
    shop.write({"shop/cm.yaml": "a: [\n"})
    shop.git("add", "-A")
    with pytest.raises(PkgUpdateError) as caught:
        run_hook(fix=True, directory=shop.path)
    assert caught.value.code == "side-unknown"
