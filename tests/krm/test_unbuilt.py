"""What a function says about the builds that it cannot run."""

from pkgupdate.krm.unbuilt import unbuilt_notes
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.verdict.notes import Note


def test_a_changed_chart_is_said_not_to_be_rendered():
    crd = FileState.whole(FileKind.FILE, b"kind: CustomResourceDefinition\n")
    originals = {"": MemoryTree({"Chart.yaml": b"name: web\n"})}
    notes = unbuilt_notes(MemoryTree({}), [FileChange("crds/a.yaml", None, crd)], originals, ())
    assert [note.name for note in notes] == [Note.CHART_NOT_RENDERED]
