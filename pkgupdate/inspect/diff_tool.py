"""Compare versions of a package with an external tool, as `kpt pkg diff` does."""

import shlex
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path

from pkgupdate.errors import PackageError, UsageError
from pkgupdate.inspect.compared_versions import ComparedVersions, DiffType, Side
from pkgupdate.inspect.text_trees import trees_for_text_diff
from pkgupdate.package.tree import write_tree
from pkgupdate.util.scratch import scratch_folder

TOOL_VARIABLE = "KPT_EXTERNAL_DIFF"
OPTIONS_VARIABLE = "KPT_EXTERNAL_DIFF_OPTS"

_ORDER: Mapping[DiffType, tuple[Side, ...]] = {
    DiffType.LOCAL: ("local", "original"),
    DiffType.REMOTE: ("original", "upstream"),
    DiffType.COMBINED: ("local", "upstream"),
    DiffType.THREE_WAY: ("local", "original", "upstream"),
}
"""The directories that the tool gets, in kpt's order."""


def run_diff_tool(versions: ComparedVersions, kind: DiffType, tool: str, options: str) -> bool:
    """Run the tool on temporary copies, and return whether it reports a difference.

    Symlinks are preserved. Raises UsageError `diff-tool-missing` or `usage`, and PackageError
    `diff-tool-failed`.
    """
    program = shutil.which(tool)
    if program is None:
        raise UsageError(
            "diff-tool-missing",
            f"cannot find the program '{tool}'",
            hint="check --diff-tool and PATH",
        )
    try:
        arguments = shlex.split(options)
    except ValueError as e:
        raise UsageError("usage", "cannot read --diff-tool-opts", why=str(e)) from e
    trees = trees_for_text_diff(versions.trees)
    with scratch_folder() as folder:
        directories = []
        for side in _ORDER[kind]:
            directory = Path(folder) / _directory_name(side, versions)
            write_tree(trees[side], directory)
            directories.append(str(directory))
        status = _run_diff_tool([program, *arguments, *directories])
    if status not in (0, 1):
        raise PackageError(
            "diff-tool-failed",
            f"{tool} ended with exit code {status}",
            hint=f"it may not support the diff type {kind.value}; try another --diff-tool",
        )
    return status == 1


def _run_diff_tool(command: list[str]) -> int:
    try:
        return subprocess.run(command, check=False).returncode
    except OSError as e:
        raise PackageError("diff-tool-failed", f"cannot run {command[0]}", why=e) from e


def _directory_name(side: Side, versions: ComparedVersions) -> str:
    ref = versions.target.ref if side == "upstream" and versions.target else versions.ref
    name = {"original": "remote", "upstream": "target", "local": "local"}[side]
    return f"{name}-{ref.replace('/', '-')[:100]}"
