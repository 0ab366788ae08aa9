"""Text for people limits the length of names; JSON does not."""

from tests.support.forks import POLICY

ARCHIVE = "ab" * 5000


def chart(size):
    head = "apiVersion: example.org/v1\nkind: Render\nmetadata:\n  name: web\n"
    return {"a.yaml": f"{head}charts:\n- name: {ARCHIVE}\n  size: {size}\n"}


def test_an_archive_that_names_a_list_item_is_cut(fork):
    fork.release(chart("small"), "v1.0.0")
    fork.release(chart("large"), "v1.0.1")
    fork.get("v1.0.0", {"pkgupdate.yaml": f"{POLICY}verdict: strict\n"})
    preview = ("update", "p@v1.0.1", "--dry-run")
    for words in ((*preview, "-v"), (*preview, "--format=markdown"), ("diff", "p@v1.0.1")):
        assert len(fork.ok(*words)) < len(ARCHIVE)
    assert ARCHIVE in fork.ok(*preview, "--format=json")
