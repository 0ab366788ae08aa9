"""What is private in a package on disk."""

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.local_masks import local_masks
from tests.support.upstream_repo import Repo, config_map, kptfile

KEY = "Qx7Lm2Vb9Tz4Kw8Rn3Hd"


def test_only_values_that_neither_git_nor_upstream_has_are_private(tmp_path, processes):
    repo = Repo(tmp_path / "team")
    repo.commit({"Kptfile": kptfile("app"), ".gitignore": "a.yaml\n"})
    assert not local_masks(Checkout(repo.path))
    repo.write({"a.yaml": config_map("site", mode="fast", host="db.corp", licence=KEY)})
    original = MemoryTree({"a.yaml": config_map("site", mode="fast").encode()})
    masks = local_masks(Checkout(repo.path), original)
    assert (masks.texts, masks.secrets, masks.files) == ({"db.corp", KEY}, {KEY}, {"a.yaml"})
