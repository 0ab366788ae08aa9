"""The driver in a merge with two merge bases that conflict."""

import pytest

from tests.git.git_repository import use_driver


def web(image, replicas=1, seconds=5, first="", last=""):
    variables = f"{first}  - {{name: A, value: a}}\n  - {{name: B, value: b}}\n{last}"
    spec = f"  replicas: {replicas}\n  seconds: {seconds}\n  image: {image}\n  env:\n{variables}"
    return {"a.yaml": f"apiVersion: a/v1\nkind: App\nmetadata:\n  name: web\nspec:\n{spec}"}


def merge_criss_cross(repository, ours, theirs):
    """Both branches change the image, merge each other with these results, and merge again."""
    repository.commit("base", web("a"))
    repository.git("checkout", "-qb", "other")
    second = repository.commit("theirs", web("c"))
    repository.git("checkout", "-q", "main")
    first = repository.commit("ours", web("b"))
    for branch, merged, files in (("other", first, theirs), ("main", second, ours)):
        repository.git("checkout", "-q", branch)
        repository.git("merge", merged, ok=False)
        repository.commit("merge", files)
    assert len(repository.git("merge-base", "--all", "main", "other").split()) == 2
    use_driver(repository)
    return repository.run("git", "merge", "other").returncode


def test_neighbouring_edits_merge_as_with_one_base(repository):
    assert merge_criss_cross(repository, web("c", replicas=3), web("c", seconds=9)) == 0
    assert repository.read("a.yaml") == web("c", 3, 9)["a.yaml"]


def test_variable_that_both_added_is_not_committed_twice(repository):
    ours = web("c", first="  - {name: C, value: x}\n")
    assert merge_criss_cross(repository, ours, web("c", last="  - {name: C, value: y}\n")) == 1
    assert "<<<<<<<" in repository.read("a.yaml")


@pytest.mark.parametrize("winner", ["", "ours", "theirs"])
def test_different_resolutions_are_not_decided_by_the_virtual_base(repository, winner):
    repository.git("config", "pkgupdate.onConflict", winner)
    assert merge_criss_cross(repository, web("b"), web("c")) == 1
    assert "image: b" in repository.read("a.yaml") and "image: c" in repository.read("a.yaml")
