"""Read the files of a merge as text, and write them back in their own encoding."""

from pkgupdate.document.encoding import decode, detect_encoding, encode
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.util.package_site import plain_name


def text_of(state: FileState | None) -> str:
    """Return a file's text. To a merge, a missing or binary file, or a link, is empty."""
    return (state and state.kind.is_file and decode(state.content)) or ""


def read_text(tree: Tree, path: str) -> str:
    """Return the `text_of` a file in a tree."""
    return text_of(read_file_state(tree, path))


def with_text(state: FileState, text: str) -> FileState:
    """Return a file with a new text."""
    return FileState.whole(state.kind, encode(text, detect_encoding(state.content)))


def replace_text(tree: Tree, path: str, text: str) -> FileState | None:
    """Return a file of a tree with a new text; None if nothing is left of it."""
    state = read_file_state(tree, path)
    return with_text(state, text) if state and text.strip() else None


def is_yaml(path: str) -> bool:
    """Return whether a file is merged by field."""
    return file_type(plain_name(path)) in (Route.KPTFILE, Route.RESOURCES)
