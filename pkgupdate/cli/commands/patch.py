"""`pkgupdate patch create` and `patch apply`."""

from enum import StrEnum
from pathlib import Path
from typing import Annotated, Any

import typer

from pkgupdate.advice import command
from pkgupdate.cli import console
from pkgupdate.cli.resource_files import list_resources, read_text, readable_files
from pkgupdate.document.encoding import encode_for_file
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Stream
from pkgupdate.errors import Location, PatchError, UsageError
from pkgupdate.journal.journal import apply_changes
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import DiskTree, FileKind, FileState, read_file_state
from pkgupdate.patch import json_merge, json_patch, strategic
from pkgupdate.patch.json_values import Map, to_json
from pkgupdate.patch.local import to_yaml
from pkgupdate.patch.patched_files import apply_patches, read_patches
from pkgupdate.planning.write_file import write_file
from pkgupdate.schema import SchemaSet


class PatchType(StrEnum):
    """The kinds of patches, by kubectl's names."""

    STRATEGIC = "strategic"
    MERGE = "merge"
    JSON = "json"


class PatchFormat(StrEnum):
    """How a patch is printed."""

    YAML = "yaml"
    JSON = "json"


_FILE = "A file with one resource, or `-` for stdin."


def create(
    original: Annotated[str, typer.Option(metavar="FILE", help=f"The original resource. {_FILE}")],
    modified: Annotated[str, typer.Option(metavar="FILE", help=f"The desired resource. {_FILE}")],
    current: Annotated[
        str | None,
        typer.Option(
            metavar="FILE",
            help="The live object: create a three-way patch that keeps live-only fields.",
        ),
    ] = None,
    patch_type: Annotated[
        PatchType, typer.Option("--type", help="The kind of patch.")
    ] = PatchType.STRATEGIC,
    overwrite: Annotated[
        bool,
        typer.Option(help="Overwrite changes to the live object, or fail (--current only)."),
    ] = True,
    form: Annotated[PatchFormat, typer.Option("--format", help="YAML or JSON.")] = PatchFormat.YAML,
) -> None:
    """Print the patch between two versions of a resource.

    The patch is printed in full, a Secret's values included.
    """
    sides = [_read_single_document(original), _read_single_document(modified)]
    if current is not None:
        sides.append(_read_single_document(current))
    patch = _create_patch(sides, patch_type, SchemaSet(), overwrite=overwrite)
    if form is PatchFormat.JSON:
        console.print_data(to_json(patch) + "\n")
    else:
        console.print_data(to_yaml([patch]))


def apply(
    file: Annotated[
        Path, typer.Argument(metavar="FILE", help="The file, or the package's folder, to change.")
    ],
    patch: Annotated[
        str, typer.Option(metavar="FILE", help="The file with the patches, or `-` for stdin.")
    ],
    patch_type: Annotated[
        PatchType | None,
        typer.Option(
            "--type",
            help="The kind of patch. By default strategic for Kubernetes' own kinds, merge for "
            "others, and json for a list of operations.",
        ),
    ] = None,
    output: Annotated[
        str | None,
        typer.Option(
            metavar="-", help="`-` prints the new text of a single file instead of writing it."
        ),
    ] = None,
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Only list the files that would change.")
    ] = False,
) -> None:
    """Apply patches to a file or a package.

    Comments and layout stay as they are. Either all patches are applied, or none.
    """
    if output not in (None, "-") or (output and file.is_dir()):
        raise UsageError("usage", "--output takes `-` only, and prints a single file")
    files, notes = readable_files(file)
    for note in notes:
        console.print_note(note)
    texts = apply_patches(
        files,
        read_patches(read_text(patch), name=patch),
        SchemaSet(crds=_read_crds(files)),
        patch_type=patch_type.value if patch_type else None,
    )
    if output == "-":
        console.print_data(texts.get(str(file), files[str(file)]) or "")
        return
    if not dry_run:
        _write_patched_files(file, texts)
    for name in texts:
        console.print_note(f"{'would patch' if dry_run else 'patched'}: {name}")


def _read_single_document(name: str) -> Map:
    """Read a file's only document. It needs no kind, since JSON patches work on any data."""
    parts = [part for part in Stream(read_text(name), name=name).parts if not part.is_empty]
    data = kubernetes_data(parts[0].document.data) if len(parts) == 1 else None
    if not isinstance(data, dict):
        raise UsageError(
            "one-resource",
            "the file must hold one resource",
            where=Location(name),
            hint="split it; for a package's local changes, run: "
            + command("diff", "DIR", "--format", "patches"),
        )
    return data


def _create_patch(
    sides: list[Map], patch_type: PatchType, schemas: SchemaSet, *, overwrite: bool
) -> Any:
    original, modified, *current = sides
    if patch_type is PatchType.MERGE:
        if current:
            return json_merge.create_three_way(*sides)
        return json_merge.create(original, modified, as_written=True)
    if patch_type is PatchType.JSON:
        if current:
            raise UsageError("usage", "a JSON patch has no three-way form", hint="use --type merge")
        return json_patch.create(original, modified)
    api_version, kind = str(modified.get("apiVersion")), str(modified.get("kind"))
    if not schemas.is_builtin(api_version, kind):
        raise PatchError(
            "patch-kind",
            f"{kind} is not a built-in kind and does not support strategic merge patches",
            hint="use --type merge",
        )
    schema = schemas.for_resource(api_version, kind)
    if current:
        patch = strategic.create_three_way(
            original, modified, current[0], schema, overwrite=overwrite
        )
    else:
        patch = strategic.create_two_way(original, modified, schema)
    strategic.check_result((current or [original])[0], patch, modified, schema)
    return patch


def _read_crds(files: dict[str, str]) -> list[Map]:
    """Return the CRDs, which declare the merge keys of custom resources."""
    return [r for r in list_resources(files) if r.get("kind") == "CustomResourceDefinition"]


def _write_patched_files(file: Path, texts: dict[str, str | None]) -> None:
    """Write a single file, or a package's files atomically."""

    def patched_state(name: str, kind: FileKind) -> FileState | None:
        text = texts[name]
        return (
            FileState.whole(
                kind, encode_for_file(file / name if file.is_dir() else Path(name), text)
            )
            if text is not None
            else None
        )

    if not file.is_dir():
        for name in texts:
            write_file(Path(name), patched_state(name, FileKind.FILE))
        return
    tree = DiskTree(file)
    changes = []
    for name in texts:
        before = read_file_state(tree, name)
        kind = before.kind if before else FileKind.FILE
        changes.append(FileChange(name, before, patched_state(name, kind)))
    apply_changes(file, changes)
