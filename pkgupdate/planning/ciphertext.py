"""Refuse to write anything into a package that was derived from ciphertext instead of its value.

A chart or a step reads an encrypted password, and puts it into the Secret `db`:

    in the package, that Secret is   result
    as it was rendered, or new       the error `encrypted-input`
    deleted                          nothing is written, so the update goes on
    protected                        the same
    encrypted                        the same

A chart's trial renders show what depends on its values (`sources/encrypted_values.py`). Setters
and replacements only copy, so their ciphertext is searched for, also in base64.
"""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from pkgupdate.document.encoding import decode_lenient, file_text
from pkgupdate.errors import Location, PackageError
from pkgupdate.field_paths import format_path
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import HELM
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.secrets.encryption import ciphertexts, is_encrypted, plain_documents
from pkgupdate.sources.source import DerivedField, Files, FromCiphertext
from pkgupdate.sources.values_files import ValuesFiles, never_decrypted, paths_from_here
from pkgupdate.util.package_site import package_folder


def refuse_derived_fields(derived: FromCiphertext, before: Tree, after: Tree) -> None:
    """Raise `encrypted-input` if a package follows its chart's render in one of the fields."""
    from pkgupdate.sources.encrypted_values import readable_resources

    kinds = {field.resource[0] for field in derived.fields}
    old, new = (readable_resources(_files_with_kinds(tree, kinds)) for tree in (before, after))
    for field in derived.fields:
        is_deleted_or_encrypted = field.is_resource_rendered and field.resource not in new
        if is_deleted_or_encrypted:
            continue
        old_values = old.get(field.resource, {}).get(field.keys, ())
        new_values = new.get(field.resource, {}).get(field.keys, ())
        if _follows_render(field, {*old_values}, {*new_values}):
            where = Location(field.file, 0, "/".join(field.resource), format_path(field.keys))
            raise derived.files.ciphertext_error(where)


def refuse_copied_ciphertext(
    changes: Iterable[FileChange], after: Tree, root: Path | None = None
) -> None:
    """Raise `encrypted-input` if a plain document gains the ciphertext of an encrypted file.

    after: the package with the changes. root: the package on disk, which may have values files.
    """
    for path, old, new in changes:
        if path == BASE_FILE:  # it holds the render before the merge
            continue
        copied = _in_plain_documents(new)
        if copied:
            copied -= _in_plain_documents(old)
        if not copied:
            continue
        files, contents = _values_files(after, root)
        if any(_is_source(content, copied) for content in contents):
            raise files.ciphertext_error(Location(path))
        for source, entry in after.entries.items():
            if entry.kind.is_file and _is_source(after.read(source), copied):
                raise _encrypted_setting_error(source, path)


def _encrypted_setting_error(source: str, target: str) -> PackageError:
    return PackageError(
        "encrypted-input",
        "the pipeline would copy ciphertext instead of its value",
        where=Location(target),
        why=never_decrypted(source),
        hint="let the workload read the value from an existing Secret, as with `secretKeyRef`, "
        "and remove the setter's comment or the replacement\n"
        "if the value is no secret, move it to a plain file",
    )


def _follows_render(field: DerivedField, before: set[str], after: set[str]) -> bool:
    derived = field.rendered - field.with_stand_ins
    if not derived:  # the ciphertext leaves something out
        return not field.with_stand_ins - field.rendered <= after
    # The merge may have combined a config text with local edits, or a rule may have changed it.
    is_blended = bool(after - before - field.rendered)
    return is_blended or not derived.isdisjoint(after)


def _files_with_kinds(tree: Tree, kinds: Iterable[str]) -> Files:
    files = {}
    for path, entry in tree.entries.items():
        if not entry.kind.is_file or path == BASE_FILE:
            continue
        content = tree.read(path)
        text = decode_lenient(content)
        if any(kind in text for kind in kinds):
            files[path] = FileState.whole(entry.kind, content)
    return files


def _in_plain_documents(file: FileState | None) -> set[str]:
    text = file_text(file)
    if not ciphertexts(text):
        return set()
    return set().union(*map(ciphertexts, plain_documents(text)))


def _is_source(content: bytes, copied: set[str]) -> bool:
    text = decode_lenient(content)
    return is_encrypted(text) and not copied.isdisjoint(ciphertexts(text))


def _values_files(package: Tree, root: Path | None) -> tuple[ValuesFiles, list[bytes]]:
    """Return a chart's recorded values files, and the content of those that can be read."""
    kptfile = find_kptfile(package)
    if kptfile is None or kptfile.source_type != HELM:
        return ValuesFiles(), []
    from pkgupdate.planning.source_adapters import read_recorded_values
    from pkgupdate.sources.encrypted_values import encrypted_file_names
    from pkgupdate.sources.helm import recorded_values_files

    folder = root and package_folder(root)
    names = recorded_values_files(kptfile.tracking)
    paths = paths_from_here(names, folder)
    contents = {}
    for path, name in zip(paths, names, strict=True):
        with suppress(PackageError):
            contents[path] = read_recorded_values(folder, name)
    return ValuesFiles(paths, encrypted_file_names(contents)), [*contents.values()]
