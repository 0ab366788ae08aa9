"""Take back what a pipeline wrote into a SOPS file, because sops could no longer decrypt it.

The steps run on every resource, and the files are compared afterwards. So this also covers scripts
and the functions that kpt runs, and a change that a later step reverts does not count.

    the steps                                         the file            the report has
    add a label or an annotation                      stays               a note
    set the namespace                                 stays               a warning
    the same, with `mac_only_encrypted`               gets the namespace  nothing
    overwrite ciphertext, with `mac_only_encrypted`   stays               a warning
    remove, move or copy a document                   stays               a warning
    add a plain resource to it                        stays               an error
    only reformat it                                  stays               nothing
    decrypt it, or encrypt it again                   is replaced         nothing
"""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import Location, PackageError
from pkgupdate.field_paths import format_path
from pkgupdate.functions.resources import FileResource, replace_files
from pkgupdate.functions.step_edits import StepEdit, name_writers
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.secrets.encrypted_edits import edited_fields, still_decrypts
from pkgupdate.secrets.encryption import (
    KeyPath,
    as_sops_document,
    ciphertexts,
    has_hidden_comments,
    is_encrypted,
    plain_documents,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_CHECK: Final = "render-differs"
_LABEL_MAPS: Final = (("metadata", "labels"), ("metadata", "annotations"))


class SkippedEdit(NamedTuple):
    """What a pipeline would have changed in an encrypted file.

    steps: their names; empty if they are unknown.
    fields: empty if documents or SOPS's metadata would have changed.
    """

    path: str
    steps: str
    fields: Sequence[KeyPath]

    @property
    def essential_fields(self) -> list[KeyPath]:
        """The fields other than the resource's own labels and annotations."""
        return [field for field in self.fields if field[:2] not in _LABEL_MAPS]

    @property
    def needs_review(self) -> bool:
        """Whether more than labels and annotations are missing."""
        return not self.fields or bool(self.essential_fields)

    @property
    def note(self) -> NamedNote:
        """The report of an edit that needs no review."""
        text = f"{self.path} is encrypted, so {self._writer} did not set {_listed(self.fields)}"
        return NamedNote(Note.ENCRYPTED_FILE_LACKS_LABELS, printable(text))

    @property
    def warning(self) -> MergeWarning:
        """The report of an edit that needs a review."""
        what = _listed(self.essential_fields) or "its documents"
        message = f"this file is encrypted, so {self._writer} did not change {what}"
        hint = (
            "Make that change with `sops edit`, or exclude the resource from the step. "
            "A step can only confirm a value that the file's `encrypted_regex` leaves readable."
        )
        return MergeWarning(_CHECK, self.path, "", (), message, hint)

    @property
    def _writer(self) -> str:
        return self.steps or "the pipeline"


def keep_encrypted_files(
    before: Tree, after: Tree, edits: Sequence[StepEdit]
) -> tuple[Tree, list[SkippedEdit]]:
    """Return `after` with the SOPS files that must stay as in `before`, and what they miss."""
    if after is before:
        return after, []
    paths = before.entries.keys() | after.entries.keys()
    changed = sorted(path for path in paths if before.entries.get(path) != after.entries.get(path))
    old_texts = {path: _read_text(before, path) for path in changed}
    new_texts = {path: _read_text(after, path) for path in changed}
    if not any(map(is_encrypted, (*old_texts.values(), *new_texts.values()))):
        return after, []

    # A copy of a document has the ciphertext of a file that need not have changed.
    known = set().union(*(ciphertexts(_read_text(before, path)) for path in before.entries))
    restored: dict[str, bytes | None] = {}
    skipped = []
    for path in changed:
        old, new = old_texts[path], new_texts[path]
        is_replaced_whole = bool(new) and known.isdisjoint(ciphertexts(new))
        if is_replaced_whole or not (is_encrypted(old) or is_encrypted(new)):
            continue
        _require_no_added_resource(path, old, new)
        fields = edited_fields(old, new)
        if fields and still_decrypts(old, new):
            continue
        restored[path] = before.read(path) if path in before.entries else None
        is_only_reformatted = fields == []
        if not is_only_reformatted:
            in_file = [edit for edit in edits if edit.after.path == path]
            skipped.append(_skipped_edit(path, fields or [], in_file))
    return replace_files(after, restored), skipped


def hidden_setter_notes(resources: Sequence[FileResource]) -> Iterator[NamedNote]:
    """Name the files in which `apply-setters` cannot see whether a field uses a setter."""
    paths = {item.path for item in resources if has_hidden_comments(item.document.text)}
    if paths:
        text = (
            f"no setter reaches the encrypted values of {abbreviate_names(sorted(paths))}; "
            "if one has a `# kpt-set:` comment, change it with `sops edit`"
        )
        yield NamedNote(Note.ENCRYPTED_COMMENTS, printable(text))


def encrypted_config_warning(step: PipelineStep, config_path: str) -> MergeWarning:
    """Return the warning for a program that got ciphertext, and may have acted on it in any way."""
    message = f"{step.name} got ciphertext instead of the values in this encrypted file"
    hint = "Check what the step wrote, or move the values that it reads to a plain file."
    return MergeWarning(_CHECK, config_path, "", (), message, hint)


def without_sops_metadata(step: PipelineStep, config: Map) -> Map:
    """Return a function config. Raises PackageError `encrypted-input` if its kind is hidden."""
    document = as_sops_document(config)
    if document is None:
        return config
    if document.is_kind_hidden:
        raise PackageError(
            "encrypted-input",
            f"the config of {step.name} is encrypted, including its kind",
            where=Location(step.config_file or step.kptfile),
            why="pkgupdate never decrypts",
            hint="keep the config in a plain file, and its secrets in a Secret of their own",
        )
    return dict(document.content)


def _read_text(tree: Tree, path: str) -> str:
    entry = tree.entries.get(path)
    return decode_lenient(tree.read(path)) if entry and entry.kind.is_file else ""


def _require_no_added_resource(path: str, old: str, new: str) -> None:
    """Skipping this edit would lose the resource, if it was moved here from a different file."""
    stays_encrypted = is_encrypted(old) and is_encrypted(new)
    if stays_encrypted and len(plain_documents(new)) > len(plain_documents(old)):
        raise PackageError(
            "function-failed",
            "the pipeline adds a resource to an encrypted file",
            where=Location(path),
            why="sops could no longer decrypt that file",
            hint="make the step write the resource to a different file",
        )


def _skipped_edit(path: str, fields: Sequence[KeyPath], edits: Sequence[StepEdit]) -> SkippedEdit:
    skipped = SkippedEdit(path, "", fields)
    # A warning or a note names only the steps that it is about.
    reported = skipped.essential_fields or fields
    return skipped._replace(steps=name_writers(_writers(edits, reported)))


def _writers(edits: Sequence[StepEdit], fields: Sequence[KeyPath]) -> Iterator[StepEdit]:
    return (edit for edit in edits if not fields or any(map(edit.writes, fields)))


def _listed(fields: Sequence[KeyPath]) -> str:
    return abbreviate_names([f"`{format_path(field)}`" for field in fields])
