"""An edit does not reach a review that has already seen the file."""

from pkgupdate.package.tree import blob_id
from pkgupdate.review.snapshot import Snapshot


def test_content_and_hash_stay_those_of_the_first_look(tmp_path):
    (tmp_path / "a.yaml").write_text("a: 1\n")
    snapshot = Snapshot(tmp_path)
    entry = snapshot.entries["a.yaml"]
    (tmp_path / "a.yaml").write_text("a: 2\n")
    assert (snapshot.read("a.yaml"), entry.oid) == (b"a: 1\n", blob_id(b"a: 1\n"))
