"""Present the conflicts of a Git merge as a merge that can be reviewed."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pkgupdate.document.stream import Stream
from pkgupdate.git.repository.markers import lines_of_side
from pkgupdate.git.resolve.open_files import OpenFile
from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey, FreeValue, Subject
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Tree


class Resolution(NamedTuple):
    """Decisions and file changes. Unanswered conflicts show the local version."""

    decisions: list[Decision]
    changes: list[FileChange]
    warnings: Sequence[MergeWarning] = ()


class GitConflicts:
    """The unmerged files of a repository; `contents` has their staged blobs by id."""

    def __init__(self, files: Sequence[OpenFile], contents: Mapping[str, bytes]) -> None:
        self._files, self._contents = files, contents
        self._decisions: list[Decision] = []
        self._blocks: dict[DecisionKey, DecisionKey] = {}
        for file in files:
            for decision, line in zip(file.collisions(), _conflict_start_lines(file), strict=True):
                shown = decision._replace(file=file.path)  # which names a line beside the file
                if line:
                    shown = shown._replace(subject=Subject.LINES, path=(line,))
                self._decisions.append(shown)
                self._blocks[shown.key] = decision.key

    @property
    def versions(self) -> Mapping[str, Tree]:
        """Each side's files, including the parts that Git already merged."""
        return {
            name: MemoryTree(
                {
                    f.path: text
                    for f in self._files
                    if (text := self._read_side(f, name)) is not None
                }
            )
            for name in Sides._fields
        }

    def merge(self, choices: Choices) -> Resolution:
        """Return the files with these answers."""
        unasked: dict[DecisionKey, Choice] = {d.key: "local" for d in self._decisions}
        answers = self.answers_by_block({**unasked, **choices})
        decisions = [_apply_choice(d, choices.get(d.key)) for d in self._decisions]
        changes = []
        for file in self._files:
            before = self._read_side(file, "local")
            if file.text is not None:
                after: bytes | None = file.resolved_text(answers).encode()
            else:
                (decision,) = file.collisions()
                is_upstream = answers[decision.key] == "upstream"
                after = self._read_side(file, "upstream") if is_upstream else before
            changes.append(FileChange(file.path, _file_state(before), _file_state(after)))
        return Resolution(decisions, changes)

    def _read_side(self, file: OpenFile, name: str) -> bytes | None:
        """Return one side's version of a file; None if that side lacks it."""
        if file.text is None or name == "original":
            return self._contents.get(getattr(file.version_ids(), name))
        lines, _ = lines_of_side(file.text, getattr(file.names, name))
        return "".join(lines).encode()

    def answers_by_block(self, choices: Choices) -> dict[DecisionKey, Choice]:
        """Return the answers for each block."""
        return {self._blocks[key]: choice for key, choice in choices.items()}


def _conflict_start_lines(file: OpenFile) -> Iterator[int]:
    """Yield where each block begins in the local version of its document, from 1; 0 for a whole
    file.
    """
    if file.text is None:
        yield 0
        return
    lines, spans = lines_of_side(file.text, file.names.local)
    parts = Stream("".join(lines)).parts if file_type(file.path) is not Route.PLAIN else ()
    for decision, (start, _) in zip(file.collisions(), spans, strict=True):
        firsts = [part.first_line for part in parts if part.first_line <= start + 1]
        yield start + 2 - (firsts[-1] if firsts and decision.resource else 1)


def _file_state(content: bytes | None) -> FileState | None:
    return None if content is None else FileState.whole(FileKind.FILE, content)


def _apply_choice(decision: Decision, choice: Choice | None) -> Decision:
    if choice is None:
        return decision
    if isinstance(choice, FreeValue):
        return decision._replace(result=choice.value, ruling=None)
    result = decision.upstream if choice == "upstream" else decision.local
    return decision._replace(result=result, ruling=None)
