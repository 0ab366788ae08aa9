"""Set one field of a file, for the edits that follow from an update although no side made them."""

from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.document.encoding import decode, detect_encoding, encode
from pkgupdate.document.nodes import Scalar
from pkgupdate.document.stream import Stream, shared_stream
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import is_kptfile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.load.locate import slot_at_path
from pkgupdate.package.tree import FileState, read_file_state

if TYPE_CHECKING:
    from pkgupdate.planning.plan import FileEdit, Plan
    from pkgupdate.planning.trees import Workspace


def field_text(content: bytes, path: Path, index: int = 0) -> str:
    """Return a scalar of the document at an index as it is written; empty if there is none."""
    parts = shared_stream(decode(content) or "", "").parts
    with suppress(DocumentError):
        slot = slot_at_path(parts[index].document, path) if index < len(parts) else None
        if slot and isinstance(slot.node, Scalar):
            return slot.node.text
    return ""


def with_field(content: bytes, path: Path, text: str, index: int = 0) -> bytes:
    """Replace a scalar. The content stays as it is if it has none there, or cannot be edited."""
    from pkgupdate.document.write.apply import apply_edits
    from pkgupdate.document.write.edits import FromData, SetValue

    if not field_text(content, path, index):
        return content
    stream = Stream(decode(content) or "")
    document = stream.parts[index].document
    slot = slot_at_path(document, path)
    assert slot and slot.collection
    try:
        edited = apply_edits(document, [SetValue(slot.collection, slot.position, FromData(text))])
    except DocumentError:
        return content
    return encode(stream.render({index: edited}), detect_encoding(content))


def apply_file_edit(plan: Plan, workspace: Workspace, edit: FileEdit) -> None:
    """Write an edit into the workspace and the plan, in place of the merge's decision there."""
    path, root = edit.decision.file, plan.packages[0]
    content = edit.rewrite(workspace.read(path))
    if content == workspace.read(path):
        return
    plan.late_edits = (*plan.late_edits, edit)
    after = FileState.whole(workspace.entry(path).kind, content)
    workspace.set_file(path, after)
    changes = [change for change in plan.changes if change.path != path]
    before = read_file_state(workspace.on_disk, path)
    if before != after:
        changes.append(FileChange(path, before, after))
    plan.changes = sorted(changes, key=lambda c: (c.after is not None, is_kptfile(c.path)))
    others = [decision for decision in root.decisions if decision.key != edit.decision.key]
    root.decisions = [*others, edit.decision]
