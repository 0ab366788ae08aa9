"""Run one function through another program, on a copy whose pipelines hold only that function."""

from collections.abc import Callable, Mapping
from typing import Any

from pkgupdate.document.kubernetes_values import map_at_path
from pkgupdate.functions.catalog import with_image_prefix
from pkgupdate.functions.resources import Resources, keep_original_formatting, replace_files
from pkgupdate.functions.steps import find_config_resource, read_items
from pkgupdate.kptfile import KPTFILE, PACKAGE_CONTEXT
from pkgupdate.kptfile.render_record import without_render_record
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map

type Renderer = Callable[[Tree, str], Mapping[str, bytes | None]]
"""Takes a package and a function name for errors. Returns the files that rendering changes."""


def run_externally(
    renderer: Renderer, step: PipelineStep, resources: Resources, configs: Resources
) -> Resources:
    """Return the resources after the step. `configs` is the package that defines the step."""
    tree = resources.edited_tree()
    missing = {KPTFILE, step.kptfile} - tree.entries.keys()  # an upstream need not have a Kptfile
    borrowed = {
        path: configs.edited_tree().read(path)
        for path in missing & configs.edited_tree().entries.keys()
    }
    if configs is not resources and (config := find_config_resource(step, configs)):
        borrowed[config.path] = configs.edited_tree().read(config.path)
    context = path_in(step.directory, PACKAGE_CONTEXT)
    if configs is not resources and context in configs.edited_tree().entries:
        borrowed[context] = configs.edited_tree().read(context)
    copy = Resources(replace_files(tree, borrowed))
    kptfiles = {item.path: item for item in copy.items if file_type(item.path) is Route.KPTFILE}
    for path, item in kptfiles.items():
        # Older versions of kpt ignore KPT_IMAGE_PREFIX, and would run the catalog's image.
        functions = [with_image_prefix(step.entry)] if path == step.kptfile else []
        item.write(item.read() | {"pipeline": {step.section: functions}})
    changed = renderer(copy.edited_tree(), step.name)
    files = {
        path: content and keep_original_formatting(tree, path, content)
        for path, content in changed.items()
        if path not in borrowed and (path not in kptfiles or content is None)
    }
    result, output = Resources(replace_files(tree, files)), replace_files(tree, changed)
    for item in result.items:
        if item.path in kptfiles and item.path in changed:
            is_own = item.path == step.kptfile and configs is resources
            new = read_items(output, item.path)[0].read()
            item.write(_restore_pipeline(item.read(), new, step if is_own else None))
    return result.with_origins_of(resources.items)


def _restore_pipeline(old: Map, new: Map, step: PipelineStep | None) -> Map:
    """Give a rendered Kptfile its other functions back, and drop the status of the partial run."""
    returned = map_at_path(new.pop("pipeline", None)).get("mutators") or []
    if "pipeline" in old:
        new["pipeline"] = old["pipeline"]
    if step and returned != [with_image_prefix(step.entry)]:
        mutators = map_at_path(new, "pipeline").get("mutators", [])
        entries = [_without_image_prefix(entry, step.entry) for entry in returned]
        mutators[step.position : step.position + 1] = entries
    before, after = (without_render_record(map_at_path(data, "status")) for data in (old, new))
    new.pop("status", None)
    if before != after:
        new["status"] = after
    elif "status" in old:
        new["status"] = old["status"]
    return new


def _without_image_prefix(returned: Any, written: Map) -> Any:
    """Give a step that its function changed the image as the Kptfile had it."""
    sent = with_image_prefix(written).get("image")
    is_same_image = sent and map_at_path(returned).get("image") == sent
    return returned | {"image": written["image"]} if is_same_image else returned
