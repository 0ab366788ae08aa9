"""Render with the user's settings, using `kpt fn render` for functions that are not built in."""

import re
import shutil
import subprocess
from collections.abc import Callable, Hashable, Mapping
from copy import copy
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import PackageError
from pkgupdate.functions.external import Renderer
from pkgupdate.functions.failures import function_failed_error, without_secrets
from pkgupdate.functions.missing_setters import NO_CONTEXT, SetterContext
from pkgupdate.functions.rendering import SKIP_ADVICE, Rendering, render
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.tree import DiskTree, Tree, write_tree
from pkgupdate.secrets.masks import Masks
from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.settings.config import Config
from pkgupdate.util.regex import regex
from pkgupdate.util.scratch import scratch_folder

if TYPE_CHECKING:
    from pkgupdate.functions.enclosing import Enclosing

_SECONDS: Final = 600
_RAN: Final = regex(r"^ *Exit code: (?!125$)\d+$", re.MULTILINE)
"""kpt's output for a function that ran and failed. Exit code 125 means that the container did not
start.
"""
FAILURES: Final = (
    "encrypted-input",
    "function-config",
    "function-failed",
    "function-unknown",
    "render-failed",
)
"""The error codes of rendering."""


@dataclass(frozen=True)
class _KptResults:
    """What kpt returned in one command. A program or an image may change before the next one."""

    by_input: dict[Hashable, Mapping[str, bytes | None] | PackageError] = field(
        default_factory=dict, compare=False, repr=False
    )

    def run_once(self, renderer: Renderer, tree: Tree, name: str) -> Mapping[str, bytes | None]:
        """Call the renderer, unless it has had these files, whose Kptfile holds the step."""
        key = frozenset(tree.entries.items())
        if key not in self.by_input:
            try:
                self.by_input[key] = renderer(tree, name)
            except PackageError as error:
                self.by_input[key] = error
        result = self.by_input[key]
        if isinstance(result, PackageError):
            raise copy(result)  # callers add to its text
        return result


class RenderSettings(NamedTuple):
    """Options of `render`.

    allow_exec: lets kpt start the programs that a pipeline names.
    find_masks: returns the package's private values, which a function's error may quote.
    """

    best_effort: bool = False
    allow_exec: bool = False
    built_in_only: bool = False
    mirrors: tuple[str, ...] = ()
    substitutes_versions: bool = True
    edits_encrypted: bool = False
    kpt_results: _KptResults | None = None
    context: SetterContext = NO_CONTEXT
    enclosing: Enclosing | None = None
    find_masks: Callable[[], Masks] = Masks

    @classmethod
    def from_config(cls, config: Config, *, best_effort: bool) -> RenderSettings:
        """Take the options from the user's settings."""
        mirrors = tuple(config["function_mirrors"])
        return cls(best_effort, config["allow_exec"], mirrors=mirrors, kpt_results=_KptResults())


def run_pipelines(
    tree: Tree, settings: RenderSettings, pipelines: Tree | None = None, *, validates: bool = False
) -> Rendering:
    """Render a package. Raises the errors of `render`."""
    if enclosing := settings.enclosing:
        steps = enclosing.steps(pipelines or tree)
        placed = pipelines and enclosing.placed(pipelines)
        return enclosing.own_part(_run_steps(enclosing.placed(tree), settings, steps, placed))
    steps = steps_in_order(pipelines or tree, with_validators=validates)
    return _run_steps(tree, settings, steps, pipelines)


def run_validators(tree: Tree, settings: RenderSettings) -> Rendering:
    """Validate a package that is rendered already."""
    steps = steps_in_order(tree, with_validators=True)
    return _run_steps(tree, settings, [step for step in steps if step.section == "validators"])


def _run_steps(
    tree: Tree, settings: RenderSettings, steps: list[PipelineStep], pipelines: Tree | None = None
) -> Rendering:
    external = None if settings.built_in_only else _kpt_renderer(allow_exec=settings.allow_exec)
    if external and settings.kpt_results:
        external = partial(settings.kpt_results.run_once, external)
    try:
        return render(
            tree,
            pipelines,
            external=external,
            best_effort=settings.best_effort,
            mirrors=settings.mirrors,
            steps=steps,
            runs_scripts=True,
            substitutes_versions=settings.substitutes_versions and not settings.built_in_only,
            edits_encrypted=settings.edits_encrypted,
            surroundings=settings.enclosing.surroundings if settings.enclosing else None,
            context=settings.context,
        )
    except PackageError as error:
        if error.code in FAILURES and (masks := settings.find_masks()):
            error.why = sanitize_program_output(error.why, private=masks)
        raise


def _kpt_renderer(*, allow_exec: bool) -> Renderer | None:
    """Return a renderer that runs kpt on a temporary copy, or None if kpt is not installed.

    It raises PackageError `render-failed`, or `function-failed` if the function started.
    """
    program = shutil.which("kpt")
    if program is None:
        return None
    options = ["--allow-exec"] if allow_exec else []

    def run_kpt_render(tree: Tree, name: str) -> Mapping[str, bytes | None]:
        with scratch_folder() as folder:
            package = Path(folder) / "package"
            write_tree(tree, package)
            try:
                done = subprocess.run(
                    [program, "fn", "render", str(package), *options],
                    stdin=subprocess.DEVNULL,
                    capture_output=True,
                    text=True,
                    check=False,
                    timeout=_SECONDS,
                )
                failure = without_secrets(done.stderr, tree) if done.returncode else ""
                has_run = bool(_RAN.search(failure))
            except subprocess.TimeoutExpired:
                failure, has_run = f"timed out after {_SECONDS} seconds", True
            if failure and has_run:
                raise function_failed_error(name, failure.replace(folder, ""))
            if failure:
                raise PackageError(
                    "render-failed",
                    f"kpt could not run the function {name}",
                    why=failure.replace(folder, ""),
                    hint="`image` needs a container runtime and `exec` needs --allow-exec; "
                    f"or {SKIP_ADVICE}",
                )
            after = DiskTree(package)
            paths = tree.entries.keys() | after.entries.keys()
            return {
                path: after.read(path) if path in after.entries else None
                for path in paths
                if tree.entries.get(path) != after.entries.get(path)
            }

    return run_kpt_render
