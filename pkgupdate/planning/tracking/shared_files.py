"""Cut a package's resources out of a file that also has others, and put them back."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Set

from pkgupdate.document.document import BOM
from pkgupdate.document.encoding import decode_lenient, encode_like_previous
from pkgupdate.document.stream import Stream
from pkgupdate.package.model.file_types import why_file_is_template
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.package.write_check import check_write
from pkgupdate.planning.tracking.definitions import (
    Definition,
    definitions_in,
    definitions_in_tree,
    match_definitions,
    may_define_resources,
)
from pkgupdate.secrets.encryption import is_encrypted


class SharedFile:
    """A file into which some of a package's resources were moved.

    indexes: the documents that an update may edit.
    """

    def __init__(self, name: str, state: FileState, own: Collection[Definition]) -> None:
        self._name, self.state = name, state
        self._stream = stream = Stream(decode_lenient(state.content), name=name)
        self._definitions = definitions_in(name, state.content)
        claimed = {(resource.index, resource.identity) for resource in own}
        # A List that also has items of others cannot be divided.
        mixed = {r.index for r in self._definitions if (r.index, r.identity) not in claimed}
        self.indexes: Set[int] = {resource.index for resource in own} - mixed
        documents = {index for index, part in enumerate(stream.parts) if not part.is_empty}
        self.is_whole = documents == self.indexes
        if not self.is_whole and (why_file_is_template(stream.parts) or is_encrypted(stream.text)):
            self.indexes = set()  # its documents depend on each other

    @property
    def own_part(self) -> FileState:
        """The file with only the package's documents."""
        if self.is_whole:
            return self.state
        texts = (self._stream.parts[index].text for index in sorted(self.indexes))
        return FileState.whole(self.state.kind, "".join(texts).encode())

    def with_own_part(self, new: FileState | None) -> FileState | None:
        """Return the entire file after a change to `own_part`. No other document changes."""
        if self.is_whole:
            return new
        check_write(self._name, new)
        content = new.content if new else b""
        olds = [resource for resource in self._definitions if resource.index in self.indexes]
        matches = match_definitions(definitions_in(self._name, content), olds)
        old_index = {resource.index: old.index for resource, old in matches.items()}
        replacements: dict[int, str | None] = dict.fromkeys(self.indexes)
        additions = []
        previous = min(self.indexes)
        for index, part in enumerate(Stream(decode_lenient(content)).parts):
            if index in old_index and replacements[old_index[index]] is None:
                previous = old_index[index]
                replacements[previous] = part.text
            elif not part.is_empty:
                additions.append((previous, part.text))
        return _with_text(self.state, self._stream.render(replacements, additions))


def with_local_layout(upstream: Tree, moves: Mapping[Definition, str]) -> Tree:
    """Move upstream's resources to the files that the team has moved them to.

    A strategy that replaces entire files then updates them there, instead of adding them again.
    """
    resources = definitions_in_tree(upstream, filter(may_define_resources, upstream.entries))
    matches = match_definitions(resources, list(moves))
    targets: dict[tuple[str, int], set[str]] = defaultdict(set)
    for resource in resources:
        target = moves[matches[resource]] if resource in matches else resource.file
        targets[resource.file, resource.index].add(target)
    leaving: dict[str, dict[int, str]] = defaultdict(dict)
    for (file, index), (target, *others) in targets.items():
        if target != file and not others:
            leaving[file][index] = target
    files: dict[str, FileState] = {}
    arriving: dict[str, list[tuple[int, str]]] = defaultdict(list)
    for file, documents in leaving.items():
        state = read_file_state(upstream, file)
        assert state
        stream = Stream(decode_lenient(state.content))
        files[file] = _with_text(state, stream.render(dict.fromkeys(documents)))
        for index, target in documents.items():
            arriving[target].append((-1, stream.parts[index].text.removeprefix(BOM)))
    empty = FileState.whole(FileKind.FILE, b"")
    for file, additions in arriving.items():
        state = files.get(file) or read_file_state(upstream, file) or empty
        files[file] = _with_text(state, Stream(decode_lenient(state.content)).render({}, additions))
    emptied = [file for file, state in files.items() if not state.content]
    return Overlay(upstream, MemoryTree(files), without=emptied)


def _with_text(state: FileState, text: str) -> FileState:
    return FileState.whole(state.kind, encode_like_previous(state.content, text.encode()))
