"""What is private in a package on disk."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import local_masks, stored_snapshot
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.source import Download
from tests.support.upstream_repo import Repo, config_map, kptfile

KEY = "Qx7Lm2Vb9Tz4Kw8Rn3Hd"


@pytest.mark.quick
def test_only_values_that_neither_git_nor_upstream_has_are_private(tmp_path, processes):
    repo = Repo(tmp_path / "team")
    repo.commit({"Kptfile": kptfile("app"), ".gitignore": "a.yaml\n"})
    assert not local_masks(Checkout(repo.path))
    repo.write({"a.yaml": config_map("site", mode="fast", host="db.corp", licence=KEY)})
    original = MemoryTree({"a.yaml": config_map("site", mode="fast").encode()})
    masks = local_masks(Checkout(repo.path), original)
    assert (masks.texts, masks.secrets, masks.files) == ({"db.corp", KEY}, {KEY}, {"a.yaml"})


def test_a_package_without_a_base_has_no_snapshot():
    assert stored_snapshot(MemoryTree({"Kptfile": kptfile("app").encode()})) is None


@pytest.mark.quick
@pytest.mark.parametrize(("source", "is_hidden"), [("helm", True), ("url", False)])
def test_a_render_hides_the_copy_of_a_secret_that_git_has(tmp_path, processes, source, is_hidden):
    secret = (
        f"apiVersion: v1\nkind: Secret\nmetadata: {{name: a}}\nstringData: {{password: {KEY}}}\n"
    )
    files = {"a.yaml": f"{secret}---\n{config_map('site', login=f'app/{KEY}')}"}
    repo = Repo(tmp_path / "team")
    repo.commit({"Kptfile": kptfile("app")} | files)
    tree, base = MemoryTree({"a.yaml": files["a.yaml"].encode()}), Base("a", "1", "salt", {})
    snapshot = Snapshot(tree, tree, base, base, {"type": source}, [])
    assert (KEY in local_masks(Checkout(repo.path), snapshot=snapshot).texts) is is_hidden


@pytest.mark.quick
def test_a_private_value_of_a_download_is_hidden_without_a_private_file(tmp_path, processes):
    repo = Repo(tmp_path / "team")
    repo.commit({"Kptfile": kptfile("app")})
    tree = MemoryTree({"a.yaml": config_map("site", login=KEY).encode()})
    base = Base("a", "1", "salt", {})
    private = [PrivateText(KEY, ())]
    snapshot = Snapshot(
        tree, tree, base, base, {"type": "url"}, [], download=Download({}, "1"), private=private
    )
    assert KEY in local_masks(Checkout(repo.path), snapshot=snapshot).texts
