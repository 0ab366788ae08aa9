"""A resource keeps its identity under any name that a pipeline gives it."""

import pytest

from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.rendering.rendered import renamed_identities, use_upstream_identities
from pkgupdate.planning.rendering.rendered_version import RenderedVersion, with_merge_comments
from tests.support.function_runs import kptfile_with, krm_resource, tree_of

TO_PROD = {"image": "set-namespace:v0.4.1", "configMap": {"namespace": "prod"}}
NAMES = {Identity("", "Service", "", "north"): Identity("", "Service", "", "example")}


def text(name, kind="Service", comment=""):
    return f"apiVersion: v1\nkind: {kind}\nmetadata:{comment}\n  name: {name}\n"


def file(*documents):
    return FileState.whole(FileKind.FILE, "---\n".join(documents).encode())


def test_resources_that_get_the_same_name_have_no_known_origin():
    files = {
        "Kptfile": kptfile_with(TO_PROD),
        "east/web.yaml": krm_resource("web", metadata={"namespace": "east"}),
        "west/web.yaml": krm_resource("web", metadata={"namespace": "west"}),
        "west/db.yaml": krm_resource("db", metadata={"namespace": "west"}),
    }
    renames = RenderedVersion.render(tree_of(files), RenderSettings()).renames
    assert [(new.name, old.namespace) for new, old in renames.items()] == [("db", "west")]


def test_only_a_resource_file_without_a_merge_comment_gets_one():
    files = {
        "a.yaml": text("north"),
        "b.yaml": text("north", comment=" # kpt-merge: /older"),
        "README.md": text("north"),
    }
    tree = with_merge_comments(MemoryTree({p: t.encode() for p, t in files.items()}), NAMES)
    comments = [read_merge_comment(tree.read(path).decode()) for path in files]
    assert comments == [("", "example"), ("", "older"), None]


@pytest.mark.parametrize(
    ("before", "after", "renames"),
    [("ab", "xy", ["ax", "by"]), ("ab", "cab", []), ("ab", "xbc", ["ax"]), ("ab", "ab", [])],
)
def test_documents_are_matched_by_position_unless_they_have_shifted(before, after, renames):
    change = FileChange("a.yaml", file(*map(text, before)), file(*map(text, after)))
    assert [old.name + new.name for new, old in renamed_identities([change])] == renames


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param(None, file(text("a")), id="added file"),
        pytest.param(file(text("a")), None, id="deleted file"),
        pytest.param(file(text("a")), file(text("b", kind="Secret")), id="different kind"),
        pytest.param(file("size: 1\n"), file(text("a")), id="no resource"),
    ],
)
def test_a_rename_needs_two_resources_of_one_kind(before, after):
    assert list(renamed_identities([FileChange("a.yaml", before, after)])) == []


def test_only_a_comment_with_the_rendered_name_gets_upstreams():
    def documents(first):
        names = [("north", first), ("north", "older"), ("south", "south")]
        return file(*(text(name, comment=f" # kpt-merge: /{old}") for name, old in names))

    deletion = FileChange("gone.yaml", file(text("north")), None)
    binary = FileChange("logo.png", None, FileState.whole(FileKind.FILE, b"\x89PNG\xff\0"))
    changes = [FileChange("a.yaml", None, documents("north")), deletion, binary]
    assert list(use_upstream_identities(changes, NAMES)) == [
        FileChange("a.yaml", None, documents("example")),
        deletion,
        binary,
    ]
