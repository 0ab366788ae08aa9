"""Run the hooks from lefthook's configuration, since it rewrites its hook files by itself."""

import tomllib
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.git.hooks.hook_files import CANNOT_START
from pkgupdate.git.repository.merge_commits import HOOKS

_NAMES: Final = ("lefthook", ".lefthook", ".config/lefthook")
_EXTENSIONS: Final = ("yml", "yaml", "json", "jsonc", "toml")
# The file is shared with colleagues who may not have pkgupdate.
_WARN_IF_MISSING: Final = f'(! pkgupdate --version >/dev/null 2>&1 && echo "{CANNOT_START}" >&2)'
# Without a name, lefthook would print the command, and so the warning, at every commit.
_ENTRY: Final = """\
{hook}:
  jobs:
    - run: 'pkgupdate hook run {hook} || {on_failure}'
      name: pkgupdate
"""


def config_files(top: Path) -> list[Path]:
    """Return lefthook's files in a work tree, the shared ones first."""
    names = (f"{n}{local}.{e}" for local in ("", "-local") for n in _NAMES for e in _EXTENSIONS)
    return [top / name for name in names if (top / name).is_file()]


def configured_hooks(top: Path) -> set[str]:
    """Return the hooks for which lefthook's configuration runs pkgupdate."""
    configs = [_read_config(file) for file in config_files(top)]
    return {
        hook
        for hook in HOOKS
        if any(f"hook run {hook}" in line for c in configs for line in _commands(c.get(hook)))
    }


def entries_text(hooks: Iterable[str]) -> str:
    """Return the YAML that makes lefthook run these hooks."""
    return "".join(_ENTRY.format(hook=hook, on_failure=_WARN_IF_MISSING) for hook in hooks)


def _read_config(file: Path) -> dict[Any, Any]:
    with suppress(OSError, ValueError, DocumentError):  # lefthook reports an invalid file
        text = file.read_text("utf-8")
        data = tomllib.loads(text) if file.suffix == ".toml" else Document(text).data
        return data if isinstance(data, dict) else {}
    return {}


def _commands(value: object) -> Iterable[str]:
    """Yield each `run` of a hook's commands, jobs and groups, unless it is skipped."""
    if isinstance(value, list):
        for item in value:
            yield from _commands(item)
    elif isinstance(value, dict) and value.get("skip") is not True:
        if isinstance(line := value.get("run"), str):
            yield line
        yield from _commands(list(value.values()))
