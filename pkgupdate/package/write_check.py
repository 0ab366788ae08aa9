"""Verify, just before writing, that a file holds exactly what the merge decided."""

from pkgupdate.document.write.joined_check import check_joined_documents, write_check_error
from pkgupdate.package.tree import FileState, blob_id


def check_write(path: str, state: FileState | None) -> None:
    """Compare a file's content with its `origin`. Raises WriteCheckError `write-check`."""
    if state is None:
        return
    if not isinstance(state.origin, str):
        check_joined_documents(path, state.content.decode("utf-8", "replace"), state.origin)
    elif blob_id(state.content) != state.origin:
        raise write_check_error(path, "it is not the file that was to be taken, byte for byte")
