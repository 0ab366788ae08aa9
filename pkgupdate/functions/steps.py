"""Read the functions of a package and its subpackages, in the order in which kpt runs them."""

from __future__ import annotations

from collections.abc import Iterator
from posixpath import basename, dirname, normpath
from typing import Final, NamedTuple

from pkgupdate.advice import PKG, command
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.values import to_plain
from pkgupdate.errors import Location, PackageError
from pkgupdate.functions.failures import InvalidConfig, Unsupported
from pkgupdate.functions.resources import FileResource, Resources, file_resources, shared_stream
from pkgupdate.functions.selection import is_selected, map_at_path, scalar_text
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.function_identity import function_short_name
from pkgupdate.kptfile.functions import (
    SECTIONS,
    matches_config_ref,
    owning_package_directory,
    pipeline_functions,
)
from pkgupdate.kptfile.validation import kptfile_problems
from pkgupdate.package.load.setters import config_strings
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.package.model.subpackages import kptfile_dirs
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map

_TOP_DOWN: Final = "kpt.dev/bfs-rendering"
_STRING_MAPS: Final = ("data", "labels", "annotations")
"""Config fields whose values are strings, even if they look like numbers."""


class PipelineStep(NamedTuple):
    """A function. `unknown` describes a part of its entry that only a newer kpt may understand."""

    kptfile: str
    position: int
    entry: Map
    unknown: str
    section: str

    @property
    def directory(self) -> str:
        """The directory of its package."""
        return dirname(self.kptfile)

    @property
    def name(self) -> str:
        """The final path component of its image or program."""
        return function_short_name({key: self.entry.get(key, "") for key in ("image", "exec")})

    @property
    def label(self) -> str:
        """Its function, with what distinguishes it from other steps of that function."""
        detail = self.entry.get("name") or self.config_file
        return f"{self.name} ({detail})" if detail else self.name

    @property
    def config_file(self) -> str:
        """The file that `configPath` references; empty if there is none."""
        path = self.entry.get("configPath")
        return normpath(path_in(self.directory, str(path))) if path else ""

    def selects(self, item: FileResource) -> bool:
        """Return whether it gets a resource as input."""
        return is_below(item.path, self.directory) and is_selected(item.read(), self.entry)

    def function_config(self, resources: Resources) -> Map:
        """Return its function config, as earlier functions left it. Raises InvalidConfig."""
        item = self.find_config_resource(resources)
        if item is None:
            return {"apiVersion": "v1", "kind": "ConfigMap", "data": self.entry.get("configMap")}
        root = item.document.data
        if not isinstance(root, dict) or not map_at_path(root, "metadata").get("name"):
            raise InvalidConfig(f"{item.path} is not a resource with a name")
        config = item.read()
        for name in config.keys() & _STRING_MAPS:
            nested = {
                k: v for k, v in map_at_path(config, name).items() if isinstance(v, dict | list)
            }
            # Packages keep a script's input among their setters, where no pattern uses it.
            is_used = any(
                f"${{{key}}}" in i.document.text for key in nested for i in resources.items
            )
            if nested and (is_used or self.name != "apply-setters"):
                raise Unsupported(f"`{name}` of its config has a value that is not a string")
            config[name] = config_strings(root.get(name))
        return config

    def find_config_resource(self, resources: Resources) -> FileResource | None:
        """Resolve `configPath` or `configRef`. Raises InvalidConfig."""
        reference, path = self.entry.get("configRef"), self.entry.get("configPath")
        if not reference and not path:
            return None
        tree = resources.edited_tree(only=self.config_file)
        if reference:
            found = [i for i in resources.items if matches_config_ref(i.document.data, reference)]
        else:
            found = read_items(tree, self.config_file)
        found = [
            item
            for item in found
            if owning_package_directory(item.path, tree.entries) == self.directory
        ]
        if len(found) != 1:
            name = path or "configRef"
            raise InvalidConfig(f"{name} matches {len(found)} resources of the package, not one")
        return found[0]


def read_items(tree: Tree, path: str) -> list[FileResource]:
    """Return the documents of a file; none if it is missing."""
    text = decode_lenient(tree.read(path)) if path in tree.entries else ""
    return file_resources(shared_stream(text, path), path)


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
                hint=f"correct the Kptfile; `{command('check', PKG)}` lists all problems",
            )
        unknown[problem.position] = problem.message
    for position, function in enumerate(pipeline_functions(data, section)):
        entry = function if isinstance(function, dict) else {}
        strings = {k: config_strings(entry[k]) for k in ("configMap", "configRef") if k in entry}
        obstacle = unknown.get(position, unknown_for_all)
        yield PipelineStep(kptfile.path, position, to_plain(entry) | strings, obstacle, section)
