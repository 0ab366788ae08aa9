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
    assert f"a.yaml example.org/Render/web charts[name={ARCHIVE}]" in fork.ok(
        *preview, "--format=json"
    )


def test_an_overlong_image_name_is_cut_in_markdown(fork):
    head = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n"
    for version in ("v1.0.0", "v1.0.1"):
        fork.release({"a.yaml": f"{head}  - name: web\n    image: {ARCHIVE}:{version}\n"}, version)
    fork.get("v1.0.0")
    assert ARCHIVE not in fork.ok("update", "p@v1.0.1", "--dry-run", "--format=markdown")
