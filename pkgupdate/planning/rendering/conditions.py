"""Treat the status conditions that a pipeline writes into a Kptfile as its output.

A merge keeps the local `status`, since it describes this copy. So each type of condition is decided
here, before the merge. A function keeps one condition for each Link:

    the old render wrote   the new render writes   the Kptfile has   result
    east: False            east: True              east: False       east: True
    west: False            nothing                 west: False       removed
    west: False            nothing                 west: True        stays: a person or Porch set it
    nothing                nothing                 approved: True    stays
"""

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.kubernetes_values import map_at_path, scalar_text
from pkgupdate.document.stream import shared_stream
from pkgupdate.functions.resources import replace_files
from pkgupdate.functions.steps import read_items
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.render_record import is_render_condition
from pkgupdate.package.assemble.layout import replace_documents
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.planning.rendering.rendered_version import RenderedVersion


def with_new_conditions(files: Tree, original: RenderedVersion, upstream: RenderedVersion) -> Tree:
    """Return the files with the new render's conditions in place of the old render's."""
    rendered = original.run.changed_paths | upstream.run.changed_paths
    for path in sorted(filter(is_kptfile, rendered & files.entries.keys())):
        old, new = conditions_of(original.tree, path), conditions_of(upstream.tree, path)
        local = conditions_of(files, path)
        written = _written_types(original, path) | _written_types(upstream, path)
        unedited = {name for name in written if local.get(name) == old.get(name)}
        if replaced := {name for name in unedited if old.get(name) != new.get(name)}:
            files = _with_conditions(files, path, replaced, new)
    return files


def conditions_of(files: Tree, kptfile: str) -> dict[str, Map]:
    """Return a Kptfile's conditions by their type, except kpt's record of its render."""
    items = read_items(files, kptfile)
    conditions = _listed_conditions(items[0].read()) if items else []
    return {_type(c): c for c in conditions if not is_render_condition(c)}


def _written_types(version: RenderedVersion, path: str) -> set[str]:
    before, after = conditions_of(version.source, path), conditions_of(version.tree, path)
    return {name for name in before | after if before.get(name) != after.get(name)}


def _with_conditions(files: Tree, path: str, types: set[str], new: dict[str, Map]) -> Tree:
    """Replace the conditions of some types. A new render lists all its own in their order."""
    item = read_items(files, path)[0]
    kptfile = item.read()
    local = {_type(condition): condition for condition in _listed_conditions(kptfile)}
    kept = {name: condition for name, condition in local.items() if name not in types}
    merged = kept | {name: new[name] for name in types & new.keys()}
    order = [*(name for name in kept if name not in new), *(n for n in new if n in merged)]
    status = map_at_path(kptfile, "status") | {"conditions": [merged[name] for name in order]}
    kptfile["status"] = {key: value for key, value in status.items() if value != []}
    if not kptfile["status"]:
        del kptfile["status"]
    item.write(kptfile)
    stream = shared_stream(decode_lenient(files.read(path)), path)
    return replace_files(files, {path: replace_documents(stream, {item.index: item.document.text})})


def _listed_conditions(kptfile: Map) -> list[Map]:
    conditions = map_at_path(kptfile, "status").get("conditions")
    return conditions if isinstance(conditions, list) else []


def _type(condition: Map) -> str:
    return scalar_text(map_at_path(condition).get("type"))
