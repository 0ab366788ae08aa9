"""Edit a Kptfile, preserving comments and layout. New fields go where kpt writes them.

    >>> from pkgupdate.kptfile.kptfile import read_kptfile
    >>> kptfile = read_kptfile(b"metadata:\\n  name: shop # ours\\ninfo: {}\\n")
    >>> tracked = set_tracking(kptfile, {"version": "v2", "path": ""})
    >>> print(tracked.decode(), end="")
    metadata:
      name: shop # ours
      annotations:
        pkgupdate.dev/version: v2
    info: {}

A map that an edit leaves empty is removed with it:

    >>> set_tracking(read_kptfile(tracked), {})
    b'metadata:\\n  name: shop # ours\\ninfo: {}\\n'
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import TYPE_CHECKING

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.nodes import Alias, Node, Scalar
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.document.nodes import Sequence as SequenceNode
from pkgupdate.document.values import Value
from pkgupdate.field_paths import Path
from pkgupdate.kptfile.kptfile import (
    STATUS,
    TRACKING_KEYS,
    TRACKING_PREFIX,
    Kptfile,
    LockSection,
    UpstreamSection,
    complete_porch_directory,
    git_section_fields,
)
from pkgupdate.profiles.kpt_writes import RENDER_STATUS

if TYPE_CHECKING:
    from pkgupdate.document.write.edits import Edit

type _Fields = Mapping[str, str | _Fields]

_ORDER = (
    "apiVersion",
    "kind",
    "metadata",
    "upstream",
    "upstreamLock",
    "info",
    "pipeline",
    "inventory",
    "status",
)


def set_upstream(kptfile: Kptfile, upstream: UpstreamSection, lock: LockSection) -> bytes:
    """Return the Kptfile with this upstream and lock. An empty strategy keeps the current one.

    Raises DocumentError `edit-failed` if the text cannot be edited safely, and PackageError
    `kptfile-version`.
    """
    kptfile.check_version()
    if kptfile.source_type:  # kpt would reject this source in `upstream`
        locked = {"version": lock.ref, "commit": lock.commit}
        if not kptfile.stores_base:
            locked["path"] = lock.directory
        return set_tracking(kptfile, kptfile.tracking | locked)
    if kptfile.is_v1alpha1:
        # kpt 0.x rejects a Kptfile with an unknown field, so the strategy cannot be saved.
        git = {
            "commit": lock.commit,
            "repo": upstream.repo,
            "directory": upstream.directory,
            "ref": upstream.ref,
        }
        return _set_sections(kptfile.document, {"upstream": {"type": "git", "git": git}})
    strategy = {"updateStrategy": upstream.strategy} if upstream.strategy else {}
    follows = {"repo": upstream.repo, "directory": upstream.directory, "ref": upstream.ref}
    fetched = {
        "repo": lock.repo,
        "directory": lock.directory,
        "ref": lock.ref,
        "commit": lock.commit,
    }
    written = str(git_section_fields(kptfile.document.data, "upstream").get("directory", "/"))
    if complete_porch_directory(written, lock.ref) == upstream.directory == lock.directory:
        follows["directory"] = fetched["directory"] = written  # keep Porch's relative form
    sections: dict[str, _Fields] = {
        "upstream": {"type": "git", "git": follows, **strategy},
        "upstreamLock": {"type": "git", "git": fetched},
    }
    document = kptfile.document
    if git_section_fields(document.data, "upstreamLock").get("commit", lock.commit) != lock.commit:
        document = _without_porch_revision(document)
    return _set_sections(document, sections)


def _without_porch_revision(document: Document) -> Document:
    """Remove `upstream.ref`, from which Porch would take the old revision as its next base."""
    upstream = _mapping_at_path(document, ("upstream",))
    if upstream is None or not isinstance(upstream.get("ref"), MappingNode):
        return document
    from pkgupdate.document.write.edits import DeleteEntry

    text = _apply_document_edits(document, [DeleteEntry(upstream, upstream.index("ref"))])
    return Document(text, name=document.name)


def set_tracking(kptfile: Kptfile, values: Mapping[str, str]) -> bytes:
    """Return the Kptfile with exactly these tracking annotations. Empty values are omitted."""
    document = kptfile.document
    wanted = {TRACKING_PREFIX + key: values[key] for key in TRACKING_KEYS if values.get(key)}
    stale = {TRACKING_PREFIX + key for key in kptfile.tracking} - wanted.keys()
    if not (wanted or stale):
        return _edited_content(document, [])
    metadata = _mapping_at_path(document, ("metadata",))
    if metadata is None:
        return _set_sections(document, {"metadata": {"name": kptfile.name, "annotations": wanted}})
    return _edited_content(document, _annotation_edits(metadata, wanted, stale))


def _annotation_edits(metadata: MappingNode, wanted: dict[str, str], stale: set[str]) -> list[Edit]:
    from pkgupdate.document.write.edits import DeleteEntry, FromData, InsertEntry, SetValue

    index = metadata.index("annotations")
    if index < 0:
        last = len(metadata.entries) - 1
        return [InsertEntry(metadata, last, "annotations", FromData(_to_yaml_value(wanted)))]
    annotations = metadata.entries[index].value
    # It is null, or an alias. An edit at the anchor would reach its other users, so expand it.
    if not isinstance(annotations, MappingNode):
        data = annotations.data if isinstance(annotations.data, dict) else {}
        kept = {key: value for key, value in data.items() if key not in stale}
        kept.update(wanted.items())
        return [SetValue(metadata, index, FromData(kept))]
    if not wanted and len(stale) == len(annotations.entries):
        return [DeleteEntry(metadata, index)]
    deletions = (DeleteEntry(annotations, annotations.index(key)) for key in sorted(stale))
    return [*deletions, *_set_field_edits(annotations, wanted, list(wanted))]


def set_name(kptfile: Kptfile, name: str) -> bytes:
    """Return the Kptfile with this `metadata.name`. Raises DocumentError `edit-failed`."""
    return _set_sections(kptfile.document, {"metadata": {"name": name}})


def without_render_status(kptfile: Kptfile) -> bytes:
    """Return the Kptfile without kpt's record of its last render. Raises DocumentError."""
    from pkgupdate.document.write.edits import DeleteEntry

    document = kptfile.document
    root, status = _mapping_at_path(document, ()), _mapping_at_path(document, STATUS)
    edits: list[Edit] = []
    if root is None or status is None:
        return _edited_content(document, edits)
    stale = []  # the indexes of the fields of `status` that go
    if status.get(RENDER_STATUS.text) is not None:
        stale.append(status.index(RENDER_STATUS.text))
    if isinstance(conditions := status.get("conditions"), SequenceNode):
        from pkgupdate.kptfile.render_record import is_render_condition

        rendered = [
            index
            for index, entry in enumerate(conditions.entries)
            if is_render_condition(entry.value.data)
        ]
        if rendered and len(rendered) == len(conditions.entries):
            stale.append(status.index("conditions"))
        else:
            edits += (DeleteEntry(conditions, index) for index in rendered)
    if stale and len(stale) == len(status.entries):
        edits.append(DeleteEntry(root, root.index("status")))
    else:
        edits += (DeleteEntry(status, index) for index in stale)
    return _edited_content(document, edits)


def copy_fields(
    target: Document, source: Document, fields: Sequence[Path], *, apart: Sequence[str] = ()
) -> str:
    """Copy fields from source to target, with their formatting. Raises DocumentError.

    fields: paths, with those of one map adjacent.
    apart: keys below those paths that are not copied.
    """
    edits: list[Edit] = []
    for parent, paths in groupby(fields, lambda path: path[:-1]):
        in_target, in_source = (_mapping_at_path(document, parent) for document in (target, source))
        if in_target is not None and in_source is not None:
            keys: list[Value] = [str(path[-1]) for path in paths]
            order: Sequence[Value] = keys if parent else _ORDER
            edits += _copy_field_edits(in_target, in_source, source, keys, order, apart)
    return _apply_document_edits(target, edits)


def _set_sections(document: Document, sections: _Fields) -> bytes:
    assert isinstance(document.root, MappingNode)
    return _edited_content(document, list(_set_field_edits(document.root, sections, _ORDER)))


def _edited_content(document: Document, edits: list[Edit]) -> bytes:
    return _apply_document_edits(document, edits).encode()


def _apply_document_edits(document: Document, edits: list[Edit]) -> str:
    if not edits:  # spares the import
        return BOM * document.bom + document.text
    from pkgupdate.document.write.apply import apply_edits

    return apply_edits(document, edits)


def _set_field_edits(node: MappingNode, fields: _Fields, order: Sequence[Value]) -> Iterator[Edit]:
    """Yield the edits that set `fields` in a map. `order` positions new keys."""
    from pkgupdate.document.write.edits import FromData, InsertEntry, SetValue

    for key, value in fields.items():
        index = node.index(key)
        if index < 0:
            yield InsertEntry(
                node, _insertion_index(node, key, order), key, FromData(_to_yaml_value(value))
            )
            continue
        present = node.entries[index].value
        if isinstance(value, str):
            target = _resolve_alias(present)
            if not isinstance(target, Scalar) or target.text != value:
                yield SetValue(node, index, FromData(value))
        elif isinstance(present, MappingNode):
            yield from _set_field_edits(present, value, list(value))
        else:
            yield SetValue(node, index, FromData(_to_yaml_value(value)))


def _copy_field_edits(
    target: MappingNode,
    source: MappingNode,
    document: Document,
    keys: Sequence[Value],
    order: Sequence[Value],
    apart: Sequence[str],
) -> Iterator[Edit]:
    """Yield the edits that copy these keys from `source`, a map in `document`."""
    from pkgupdate.document.write.edits import DeleteEntry, FromEntry, InsertEntry, SetValue

    for key in keys:
        in_target, in_source = target.index(key), source.index(key)
        if in_source < 0:
            if in_target >= 0:
                yield DeleteEntry(target, in_target)
            continue
        if in_target < 0:
            place = _insertion_index(target, key, order)
            yield InsertEntry(target, place, key, FromEntry(document, source, in_source))
            continue
        old, new = target.entries[in_target].value, source.entries[in_source].value
        if old.data == new.data:  # the target keeps its own spelling
            continue
        if isinstance(old, MappingNode) and isinstance(new, MappingNode):
            inner = [k for k in dict.fromkeys((*_map_keys(new), *_map_keys(old))) if k not in apart]
            yield from _copy_field_edits(old, new, document, inner, inner, apart)
        else:
            yield SetValue(target, in_target, FromEntry(document, source, in_source))


def _insertion_index(node: MappingNode, key: Value, order: Sequence[Value]) -> int:
    """Return the index of the entry after which a new key belongs."""
    before = order[: order.index(key)]
    return max((node.index(known) for known in before), default=-1)


def _mapping_at_path(document: Document, path: Path) -> MappingNode | None:
    node: Node | None = document.root
    for key in path:
        node = node.get(str(key)) if isinstance(node, MappingNode) else None
    return node if isinstance(node, MappingNode) else None


def _map_keys(node: MappingNode) -> Iterator[Value]:
    return (entry.key.data for entry in node.entries if entry.key is not None)


def _resolve_alias(node: Node) -> Node:
    return node.target if isinstance(node, Alias) else node


def _to_yaml_value(value: str | _Fields) -> Value:
    if isinstance(value, str):
        return value
    return {key: _to_yaml_value(below) for key, below in value.items()}
