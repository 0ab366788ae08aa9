"""Say what a step needs besides pkgupdate, without running it."""

from collections import defaultdict
from collections.abc import Sequence
from importlib.util import find_spec

from pkgupdate.errors import PackageError, install_hint
from pkgupdate.functions.catalog import substitute_version, supported_version, with_image_prefix
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.steps import steps_in_order
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.tree import Tree
from pkgupdate.secrets.printable import printable


def missing_starlark() -> str:
    """Name the extra that scripts need; empty if it is installed."""
    if find_spec("starlark_go"):
        return ""
    return f"the `starlark` extra ({install_hint('starlark-go')})"


def requirement_of(step: PipelineStep, mirrors: Sequence[str] = ()) -> str:
    """Return what a step needs; empty if its image is built in."""
    if step.entry.get("exec"):
        return "kpt and `--allow-exec`"
    substitute = substitute_version(step.entry)
    try:
        entry = step.entry | {"tag": substitute} if substitute else step.entry
        version = supported_version(with_image_prefix(entry), mirrors)
    except Unsupported:
        return "kpt and a container runtime"
    return missing_starlark() if version["runs"] == "starlark" else ""


def requirements_sentence(files: Tree, mirrors: Sequence[str] = ()) -> str:
    """Return what follows an advice to render, with a leading space; empty if it needs nothing."""
    try:
        steps = steps_in_order(files)
    except PackageError:  # rendering reports an invalid pipeline
        return ""
    names: dict[str, dict[str, None]] = defaultdict(dict)
    for step in steps:
        if requirement := requirement_of(step, mirrors):
            names[requirement][step.name] = None
    needs = "; and ".join(f"{what}, for {', '.join(steps)}" for what, steps in names.items())
    return printable(f" Rendering needs {needs}.") if needs else ""
