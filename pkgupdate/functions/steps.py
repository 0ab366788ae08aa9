"""Read the functions of a package and its subpackages, in the order in which kpt runs them."""

from collections.abc import Iterable, Iterator
from posixpath import basename, dirname
from typing import Final

from pkgupdate.advice import PKG, command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.kubernetes_values import map_at_path, scalar_text
from pkgupdate.document.stream import shared_stream
from pkgupdate.errors import DocumentError, Location, PackageError
from pkgupdate.functions.failures import InvalidConfig, Unsupported
from pkgupdate.functions.resources import FileResource, Resources, file_resources
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.functions import (
    CONFIG_REFERENCES,
    SECTIONS,
    config_strings,
    owning_package_directory,
)
from pkgupdate.kptfile.steps import PipelineStep, read_steps
from pkgupdate.kptfile.validation import kptfile_problems
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import kptfile_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.secrets.locked import UNLOCK, is_locked
from pkgupdate.secrets.printable import printable

_TOP_DOWN: Final = "kpt.dev/bfs-rendering"
_STRING_MAPS: Final = ("data", "labels", "annotations")
"""Config fields whose values are strings, even if they look like numbers."""


def function_config(step: PipelineStep, resources: Resources) -> Map:
    """Return a step's function config, as earlier functions left it. Raises InvalidConfig."""
    item = find_config_resource(step, resources)
    if item is None:
        return {"apiVersion": "v1", "kind": "ConfigMap", "data": step.inline_config}
    root = item.document.data
    if not isinstance(root, dict) or not map_at_path(root, "metadata").get("name"):
        raise InvalidConfig(f"{item.path} is not a resource with a name")
    config = item.read()
    for name in config.keys() & _STRING_MAPS:
        nested = {k: v for k, v in map_at_path(config, name).items() if isinstance(v, dict | list)}
        # Packages keep a script's input among their setters, where no pattern uses it.
        is_used = any(f"${{{key}}}" in i.document.text for key in nested for i in resources.items)
        if nested and (is_used or step.name != "apply-setters"):
            raise Unsupported(f"`{name}` of its config has a value that is not a string")
        config[name] = config_strings(root.get(name))
    return config


def find_config_resource(step: PipelineStep, resources: Resources) -> FileResource | None:
    """Return a config that is outside the Kptfile. Raises InvalidConfig."""
    if not step.has_external_config:
        return None
    tree = resources.edited_tree(only=step.config_file)
    items = resources.items if step.config_reference else read_items(tree, step.config_file)
    configs = [
        item
        for item in items
        if owning_package_directory(item.path, tree.entries) == step.directory
        if step.matches_config(item.document.data)
    ]
    if step.config_reference and not configs:
        raise InvalidConfig(
            f"the package lacks the resource `{step.config_reference.get('name')}`; "
            "if Git ignores its file, copy that from the clone that has it; "
            f"if a Git filter encrypts it, {UNLOCK}"
        )
    if len(configs) != 1:
        name = next(filter(step.entry.get, CONFIG_REFERENCES), step.config_file)
        raise InvalidConfig(f"{name} matches {len(configs)} resources of the package, not one")
    return configs[0]


def is_input(item: FileResource, step: PipelineStep) -> bool:
    """Return whether a step may get a resource, if it runs."""
    return step.may_select(item.path, item.read())


def read_items(tree: Tree, path: str) -> list[FileResource]:
    """Return the documents of a file; none if it is missing. Raises DocumentError."""
    content = tree.read(path) if path in tree.entries else b""
    if is_locked(path, content):
        raise DocumentError(
            "yaml-syntax",
            "the pipeline needs a file that cannot be read",
            where=Location(path),
            why="it is still encrypted",
            hint=UNLOCK,
        )
    return file_resources(shared_stream(decode_lenient(content), path), path)


def steps_in_order(tree: Tree, *, with_validators: bool = False) -> list[PipelineStep]:
    """Return the steps, subpackages first unless the root package asks for the reverse.

    Raises PackageError `function-config` for a pipeline that kpt rejects.
    """
    annotations = (
        map_at_path(k.read(), "metadata", "annotations") for k in read_items(tree, KPTFILE)
    )
    is_top_down = any(scalar_text(given.get(_TOP_DOWN)).lower() == "true" for given in annotations)
    paths = sorted({KPTFILE, *(path_in(d, KPTFILE) for d in kptfile_dirs(tree.entries))})
    paths.sort(key=lambda path: path.count("/"), reverse=not is_top_down)
    kptfiles = [item for path in paths for item in read_items(tree, path)[:1]]
    sections = SECTIONS if with_validators else ("mutators",)
    steps = (step for k in kptfiles for section in sections for step in _steps(k, section, tree))
    return [step for step in steps if not _is_update(step)]


def _is_update(step: PipelineStep) -> bool:
    """Our own KRM function renders nothing. It would start a second update inside this one."""
    words = scalar_text(step.entry.get("exec")).split()
    is_ours = step.name == "pkgupdate" or [*map(basename, words[-2:])] == ["pkgupdate", "fn"]
    return is_ours and step.section == "mutators"


def _steps(kptfile: FileResource, section: str, tree: Tree) -> Iterator[PipelineStep]:
    data, directory = kptfile.document.data, dirname(kptfile.path)
    unknown: dict[int, str] = {}
    unknown_for_all = ""
    for problem in kptfile_problems(data, lambda path: path_in(directory, path) in tree.entries):
        if problem.section not in ("", section) or problem.kind == "outside-pipeline":
            continue
        if problem.may_be_new and not problem.section:  # it may change how every step runs
            unknown_for_all = problem.message
            continue
        if not problem.section or (section == "mutators" and problem.kind != "unknown-field"):
            raise PackageError(
                "function-config",
                "the pipeline is invalid",
                where=Location(kptfile.path),
                why=problem.message,
                hint=_invalid_pipeline_hint(read_steps(kptfile.path, data), tree),
            )
        unknown[problem.position] = problem.message
    for step in read_steps(kptfile.path, data, [section]):
        yield step._replace(unknown=unknown.get(step.position, unknown_for_all))


def _invalid_pipeline_hint(steps: Iterable[PipelineStep], tree: Tree) -> str:
    hint = f"correct the Kptfile; `{command('check', PKG)}` lists all problems"
    configs = dict.fromkeys(step.config_file for step in steps if step.config_file)
    if absent := [printable(name) for name in configs if name not in tree.entries]:
        bring = f"if Git ignores {', '.join(absent)}, copy that from the clone that has it"
        return f"{bring}; otherwise {hint}"
    return hint
