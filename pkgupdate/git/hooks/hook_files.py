"""Install hooks alongside existing ones.

A shell script gets our block below its shebang and keeps its name, because managers such as husky
dispatch on `$0`. Any other program is moved aside, and our hook runs it under its original name.
Uninstalling restores every byte.

Hook files may be committed and shared (`core.hooksPath`), so machine-specific paths go into the Git
config instead.

    hook                  runs for
    pre-merge-commit      a clean merge
    pre-commit            resolved conflicts, merge --squash, cherry-pick -n, revert -n, stash pop;
                          an edited pipeline, since an autostash leaves no trace
    prepare-commit-msg    rebase --continue; a clean cherry-pick
    pre-applypatch        conflicts in am or rebase --apply
    post-rewrite          a finished rebase
"""

import os
import re
import shlex
from collections.abc import Set
from dataclasses import dataclass
from pathlib import Path

from pkgupdate.errors import ApplyError, Location
from pkgupdate.git.repository.merge_commits import HOOKS, NEW_MARKERS, TRACES
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.staged_pipelines import SHELL_TEST
from pkgupdate.util.locks import atomic_replacement
from pkgupdate.util.regex import regex

PROGRAM = "pkgupdate.program"
"""The Git setting with the shell-quoted command that starts pkgupdate."""

CANNOT_START = "warning: pkgupdate cannot be started; merged packages are not checked"

_ASIDE = ".before-pkgupdate"
_OWN_NAMES = "before-pkgupdate"  # holds symlinks to the hooks that were moved aside
_LEGACY = ".legacy"  # pre-commit moves an existing hook here and runs it
_SHEBANG = "#!/bin/sh\n"
_SHELL = regex(r"#! ?\S*/(?:env (?:-\S+ )?)?(?:ba|da|a|k|mk|z)?sh(?: [^\n]*)?\n")

_BEGIN = "# >>> pkgupdate-hook "
_END = "# <<< pkgupdate-hook"
_MADE = ", which made this file"
# The 0.1 form has no end marker, and always moves an existing hook aside.
_OLD_FORM = r"(?ms)^# pkgupdate-hook {name}:.*?^exec [^\n]* hook run {name}\n"
# Skip ordinary commits without starting Python.
_FIND_MERGE = f"""\
  merging=
  for trace in {" ".join(TRACES)}; do
    test -e "$(git rev-parse --git-path "$trace")" && merging=yes
    git rev-parse --quiet --verify "$trace" >/dev/null 2>&1 && merging=yes
  done
  git {shlex.join(NEW_MARKERS)} || merging=yes
"""
# Only the index shows that `git am` had conflicts.
_ALSO_AFTER_CONFLICTS = _FIND_MERGE + '  test "$merging$(git ls-files --resolve-undo)" || exit 0\n'
_ALSO_FOR_PIPELINES = _FIND_MERGE + f'  test "$merging" || {{ {SHELL_TEST}; }} || exit 0\n'
_ONLY_IN_PICKS = """\
  picked=CHERRY_PICK_HEAD
  test -d "$(git rev-parse --git-path rebase-merge)" && picked=REBASE_HEAD
  git rev-parse --quiet --verify $picked >/dev/null || exit 0
"""
_GUARDS = {
    "pre-commit": _ALSO_FOR_PIPELINES,
    "prepare-commit-msg": _ONLY_IN_PICKS,
    "post-rewrite": '  test "$1" = rebase || exit 0\n',
    "pre-applypatch": _ALSO_AFTER_CONFLICTS,
}
_CHECK = """\
(
{guard}  pkgupdate=$(git config {setting} || echo pkgupdate)
  eval "$pkgupdate hook run {name}" && exit
  eval "$pkgupdate --version" >/dev/null 2>&1 && exit 1
  echo "{warning}" >&2
) || {on_failure}
"""
_EARLIER = """\
earlier="$(dirname "$0")/{folder}/{name}"
test ! -x "$earlier" || "$earlier" "$@" || exit
"""


@dataclass(frozen=True, slots=True)
class HookState:
    """A hook's status.

    installed: it runs our check. chained: another hook also runs.
    is_outdated: it is installed, but `install` would rewrite it.
    """

    name: str
    path: Path
    installed: bool
    chained: bool
    is_run_by_lefthook: bool = False
    is_outdated: bool = False


def hook_states(directory: Path, in_lefthook: Set[str] = frozenset()) -> list[HookState]:
    """Return the status of each of our hooks. in_lefthook: those that its configuration has."""
    found = []
    for name in HOOKS:
        hook, place = directory / name, _hook_file(directory, name)
        text = _read_hook_text(place)
        if _is_run_by_lefthook(directory, name, in_lefthook):
            found.append(HookState(name, hook, True, False, is_run_by_lefthook=True))
            continue
        others = (
            place != hook
            or _without_managed_block(text, name)
            or _exists_or_is_symlink(_backup_path(hook, name))
        )
        is_ours = _has_managed_block(text, name)
        is_outdated = is_ours and text != (_in_shell_script(place, name) or _own_file_text(name))
        is_chained = is_ours and bool(others)
        found.append(HookState(name, hook, is_ours, is_chained, is_outdated=is_outdated))
    return found


def install(directory: Path, in_lefthook: Set[str] = frozenset()) -> None:
    """Install our hooks, or bring them up to date.

    Raises ApplyError `hooks-not-writable`, `hook-aside-exists`.
    """
    try:
        directory.mkdir(parents=True, exist_ok=True)
        for name in HOOKS:
            place = _hook_file(directory, name)
            needs_block = not _is_run_by_lefthook(directory, name, in_lefthook)
            for path in _hooks_with_managed_block(directory, name):
                # A hook manager may have moved it to a file that never runs.
                if path != place or not needs_block:
                    _remove_managed_block(path, name)
            if needs_block:
                _install_managed_block(place, name)
    except OSError as error:
        raise _not_writable_error(directory, error) from error


def uninstall(directory: Path) -> None:
    """Remove our hooks and restore earlier ones. Raises ApplyError `hooks-not-writable`."""
    try:
        for name in HOOKS:
            for path in _hooks_with_managed_block(directory, name):
                _remove_managed_block(path, name)
    except OSError as error:
        raise _not_writable_error(directory, error) from error


def _is_run_by_lefthook(directory: Path, name: str, in_lefthook: Set[str]) -> bool:
    """An entry has no effect until `lefthook install` has written the hook."""
    return name in in_lefthook and "lefthook" in _read_hook_text(directory / name)


def _hook_file(directory: Path, name: str) -> Path:
    """Return the file for our block: the hook, or pre-commit's `.legacy` copy if it has it."""
    legacy = directory / (name + _LEGACY)
    return legacy if _has_managed_block(_read_hook_text(legacy), name) else directory / name


def _hooks_with_managed_block(directory: Path, name: str) -> list[Path]:
    return [
        path
        for path in sorted(directory.glob(name + "*"))
        if _has_managed_block(_read_hook_text(path), name)
    ]


def _read_hook_text(path: Path) -> str:
    """Return a hook's text; empty for a symlink or anything but a regular file."""
    if path.is_symlink() or not path.is_file():
        return ""
    return path.read_bytes().decode("utf-8", "surrogateescape")


def _has_managed_block(text: str, name: str) -> bool:
    return f"\n{_BEGIN}{name}:" in text or bool(re.search(_OLD_FORM.format(name=name), text))


def _without_managed_block(text: str, name: str) -> str:
    """Return a hook's text without our block; empty if we created the file."""
    if not _has_managed_block(text, name):
        return text
    text = re.sub(_OLD_FORM.format(name=name), "", text)
    if not _has_managed_block(text, name):
        return "" if text == _SHEBANG else text
    before, _, rest = text.partition(f"{_BEGIN}{name}:")
    end, _, after = rest.partition(f"\n{_END}")[2].partition("\n")
    return "" if end == _MADE and before + after == _SHEBANG else before + after


def _managed_block_text(name: str, *, made: bool) -> str:
    """Return our block. made: we created the file, so it also runs any hook moved aside."""
    # After a rebase there is nothing left to stop, and the rest of the hook must run.
    on_failure = "true" if name == "post-rewrite" else "exit"
    return "".join(
        (
            f"{_BEGIN}{name}: stops a merge that leaves a package half merged;"
            " undo: `pkgupdate git disable`\n",
            _EARLIER.format(folder=_OWN_NAMES, name=name) if made else "",
            _CHECK.format(
                guard=_GUARDS.get(name, ""),
                setting=PROGRAM,
                name=name,
                warning=CANNOT_START,
                on_failure=on_failure,
            ),
            f"{_END}{_MADE if made else ''}\n",
        )
    )


def _install_managed_block(path: Path, name: str) -> None:
    text, aside = _read_hook_text(path), _backup_path(path, name)
    is_new = _exists_or_is_symlink(path) and not _has_managed_block(text, name)
    if is_new and _exists_or_is_symlink(aside) and not _are_hooks_identical(path, aside):
        raise ApplyError(
            "hook-aside-exists",
            f"the hook {name} was replaced, but a backup of an earlier hook still exists",
            where=Location(str(aside)),
            hint=f"move {aside.name} away, or merge it into {name}, and try again",
        )
    if _exists_or_is_symlink(aside):
        _link_backup_under_hook_name(aside, name)
    if script := _in_shell_script(path, name):
        _write_hook_file(path, script, path.stat().st_mode)
        return
    if is_new:
        path.replace(aside)
        _link_backup_under_hook_name(aside, name)
    _write_hook_file(path, _own_file_text(name), 0o755)


def _in_shell_script(path: Path, name: str) -> str | None:
    """Return someone else's hook with our block; None unless it is an executable shell script."""
    others = _without_managed_block(_read_hook_text(path), name)
    shebang = _SHELL.match(others)
    if not (shebang and os.access(path, os.X_OK)):
        return None
    block = _managed_block_text(name, made=_exists_or_is_symlink(_backup_path(path, name)))
    return others[: shebang.end()] + block + others[shebang.end() :]


def _own_file_text(name: str) -> str:
    return _SHEBANG + _managed_block_text(name, made=True)


def _link_backup_under_hook_name(aside: Path, name: str) -> None:
    link = aside.with_name(_OWN_NAMES) / name
    link.parent.mkdir(exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(Path("..") / aside.name)


def _remove_managed_block(path: Path, name: str) -> None:
    rest, aside = _without_managed_block(_read_hook_text(path), name), _backup_path(path, name)
    if rest:
        _write_hook_file(path, rest, path.stat().st_mode)
    elif _exists_or_is_symlink(aside):
        aside.replace(path)
        link = path.with_name(_OWN_NAMES) / name
        link.unlink(missing_ok=True)
        if link.parent.is_dir() and not any(link.parent.iterdir()):
            link.parent.rmdir()
    else:
        path.unlink()


def _backup_path(path: Path, name: str) -> Path:
    return path.with_name(name + _ASIDE)


def _are_hooks_identical(one: Path, other: Path) -> bool:
    """Return whether two hooks are identical, as after a hook manager reinstalls its file."""
    if one.is_symlink() or other.is_symlink():
        return one.is_symlink() and other.is_symlink() and one.readlink() == other.readlink()
    return one.read_bytes() == other.read_bytes()


def _exists_or_is_symlink(path: Path) -> bool:
    return path.exists() or path.is_symlink()


def _write_hook_file(path: Path, text: str, mode: int) -> None:
    with atomic_replacement(path) as new:
        new.write_bytes(text.encode("utf-8", "surrogateescape"))
        new.chmod(mode)


def _not_writable_error(directory: Path, error: OSError) -> ApplyError:
    return ApplyError(
        "hooks-not-writable",
        "the hooks directory cannot be changed",
        where=Location(str(directory)),
        why=error,
        hint="see `git config core.hooksPath`; `pkgupdate git enable --no-hooks` skips the hooks",
    )


def updates_on_merge(git: Git) -> bool:
    """Return whether the user lets the hooks update the packages whose policy asks for it."""
    return git.run("config", "--type=bool", "--get", "pkgupdate.updateOnMerge").text == "true"
