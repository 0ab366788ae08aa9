"""Every part of the program interprets a Kptfile in the same way."""

import pytest

from pkgupdate.git.driver.branch_merge import merge_file
from pkgupdate.git.hooks.checks import check_package
from pkgupdate.inspect.text_trees import trees_for_text_diff
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.model.subpackages import package_dirs, package_name
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.whole_files import local_changes

HEAD = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
TAIL = "info:\n  site: x\n"


def sections(ref: str, commit: str, repo: str = "https://example.com/c", folder: str = "/w") -> str:
    git = f"  type: git\n  git:\n    repo: {repo}\n    directory: {folder}\n    ref: {ref}\n"
    return f"upstream:\n{git}upstreamLock:\n{git}    commit: {commit * 40}\n"


def tree(text: str, path: str = "Kptfile") -> MemoryTree:
    return MemoryTree({path: text.encode()})


@pytest.mark.parametrize("section", ["upstream: {}\n", "upstream:\n", "upstream: ~\n", ""])
def test_package_without_an_upstream_is_dependent(section: str) -> None:
    assert package_dirs(tree(HEAD + section, "sub/Kptfile")) == {"sub": False}


def test_numeric_package_name_is_accepted() -> None:
    assert package_name("sub", tree("metadata:\n  name: 2024\n", "sub/Kptfile")) == "2024"


@pytest.mark.parametrize(
    "own", ["  namespace: mine\n", "", "  namespace: mine\n" + sections("v1", "a")]
)
def test_package_identity_fields_are_not_local_changes(own: str) -> None:
    original, local = tree(HEAD + TAIL), tree(HEAD.replace("shop", "web") + own + TAIL)
    assert diff_trees(original, local) == []
    assert local_changes(Sides(original, original, local)) == []
    texts = trees_for_text_diff({"original": original, "local": local})
    assert texts["original"].read("Kptfile") == texts["local"].read("Kptfile")


def test_sections_added_by_a_branch_follow_the_field_order_of_kpt() -> None:
    original, theirs = HEAD + TAIL, HEAD + sections("v1", "a") + TAIL
    ours = original.replace("site: x", "site: y")
    merged = merge_file(Sides(original, theirs, ours), "Kptfile", is_ancestor=lambda *_: False)
    assert merged.is_clean
    assert merged.local == theirs.replace("site: x", "site: y")


def test_equivalent_repository_urls_are_the_same_upstream() -> None:
    original = HEAD  # with a lock, the driver would also need its version in the cache
    theirs = HEAD + sections("v3", "c", "https://example.com/c.git", "w/")
    ours = HEAD + sections("v2", "b")
    merged = merge_file(Sides(original, theirs, ours), "Kptfile", is_ancestor=lambda *_: True)
    assert merged.is_clean and merged.local == theirs


def test_lock_may_use_an_equivalent_repository_url() -> None:
    follows = sections("v1", "a", "https://example.com/c.git", "w/").partition("upstreamLock")[0]
    lock = "upstreamLock" + sections("v1", "a").partition("upstreamLock")[2]
    assert check_package(tree(HEAD + follows + lock)) == []
