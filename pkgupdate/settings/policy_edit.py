"""Edit the protections or `follows` of a policy file, preserving all other bytes."""

import os
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.nodes import Mapping, Sequence
from pkgupdate.document.values import NULL, Value, parse_plain_scalar
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import (
    DeleteEntry,
    Edit,
    FromData,
    InsertEntry,
    SetComment,
    SetValue,
)
from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.field_paths import format_path
from pkgupdate.merge.policy import Target
from pkgupdate.settings.policy_file import (
    NEW_POLICY,
    POLICY_FILE,
    UNDEPLOYED_POLICY,
    parse_policy,
    policy_name,
    policy_path,
    policy_schema_path,
    read_hidden_policy,
)
from pkgupdate.util.package_site import package_folder

_NEW: Final = f"{NEW_POLICY}protect:\n"


def _new_policy(folder: Path) -> str:
    hidden = None if policy_path(folder).exists() else read_hidden_policy(folder)
    if hidden:  # Git would take the new file for an edit that deletes all other protections
        raise PackageError(
            "sparse-checkout",
            f"a sparse checkout hides {hidden.path}",
            hint="check it out first: git sparse-checkout add FOLDER",
        )
    if policy_name(folder) == UNDEPLOYED_POLICY:
        return _NEW
    place = os.path.relpath(
        policy_schema_path(folder).absolute(), package_folder(folder).absolute()
    )
    return f"# yaml-language-server: $schema={place}\n{_NEW}"


def with_protection(
    text: str, folder: Path, target: Target, *, is_shared: bool = False, comment: str = ""
) -> str:
    """Return a policy file's text with a protection added.

    `text` must be a valid policy. If it is empty or has only comments, a new policy is created.
    is_shared: other packages inherit the file, and must not get this entry.
    comment: marks an entry that the user did not ask for, which `added_protections` then ignores.
    Raises DocumentError `edit-failed`.
    """
    document, root = _parse_policy_text(_with_header(text, lambda: _new_policy(folder)))
    item: dict[Value, Value] = {"resource": target.resource}
    if target.path:
        item["path"] = format_path(target.path)
    if is_shared:
        item["inherit"] = parse_plain_scalar("false")
    index = root.index("protect")
    edit: Edit
    if index < 0:
        edit = InsertEntry(root, len(root.entries) - 1, "protect", FromData([item]))
    else:
        protect = root.entries[index].value
        if isinstance(protect, Sequence) and protect.entries:
            edit = InsertEntry(protect, len(protect.entries) - 1, None, FromData(item))
        else:
            edit = SetValue(root, index, FromData([item]))
    text = apply_edits(document, [edit])
    return _with_comment_on_last_protection(text, comment) if comment else text


def _with_comment_on_last_protection(text: str, comment: str) -> str:
    document, root = _parse_policy_text(text)
    protect = root.get("protect")
    assert isinstance(protect, Sequence)
    if protect.flow:  # a list on one line has no room for it
        return text
    return apply_edits(
        document, [SetComment(protect, len(protect.entries) - 1, "head", (comment,))]
    )


def with_follows(text: str, paths: Iterable[str]) -> str:
    """Add `follows` to a valid policy that has none. Raises DocumentError `edit-failed`."""
    document, root = _parse_policy_text(_with_header(text, lambda: NEW_POLICY))
    listed: list[Value] = [*paths]
    value = FromData(listed[0] if len(listed) == 1 else listed)
    return apply_edits(document, [InsertEntry(root, len(root.entries) - 1, "follows", value)])


def _with_header(text: str, header: Callable[[], str]) -> str:
    if Document(text, name=POLICY_FILE).data == NULL:
        if text and not text.endswith("\n"):
            text += "\n"
        text += header()
    return text


def without_protection(
    text: str, folder: Path | None, protected: tuple[Target, ...], target: Target
) -> str:
    """Return the text without the `protect` entries for `target`, dropping an empty list.

    Returns an empty string if only the header that is generated in `folder` would remain.
    protected: the entries parsed from this text. Raises DocumentError `edit-failed`.
    """
    document, root = _parse_policy_text(text)
    protect = root.get("protect")
    assert isinstance(protect, Sequence)
    edits: list[Edit] = [DeleteEntry(protect, i) for i, t in enumerate(protected) if t == target]
    if len(edits) == len(protected):
        edits = [DeleteEntry(root, root.index("protect"))]
    left = apply_edits(document, edits)
    return "" if folder and f"{left}protect:\n" == _new_policy(folder) else left


def added_protections(before: str, after: str, folder: Path) -> tuple[Target, ...]:
    """Return the protections that `with_protection` added to turn `before` into `after`.

    The result is empty if the texts differ in any other way. An empty text means no file.
    """
    try:
        known = parse_policy(before).protected
        policy = parse_policy(after)
        added = tuple(t for t in policy.protected if t not in known)
        for target in added:
            before = with_protection(
                before, folder, target, is_shared=target in policy.not_inherited
            )
    except PkgUpdateError:
        return ()
    return added if before == after else ()


def _parse_policy_text(text: str) -> tuple[Document, Mapping]:
    document = Document(text, name=POLICY_FILE)
    assert isinstance(document.root, Mapping)
    return document, document.root
