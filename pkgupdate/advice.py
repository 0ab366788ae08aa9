"""Write the commands that messages advise, so that they can be pasted where the user stands.

    >>> command("update", Path("my shop"), "--dry-run", ref="v2")
    "pkgupdate update 'my shop'@v2 --dry-run"

The merge and the planner do not know where their package is: it may be in a commit, in a
ResourceList or in a stored plan. They write `PKG`, and whoever knows the path fills it in:

    >>> readdress(f"Run `{command('render', PKG)}`.", Path("apps/shop"))
    'Run `pkgupdate render apps/shop`.'

A report does that for its notes and warnings, and `about` for errors. A pull request is read in a
clone, so it gets the path from the repository's root. A value that only the reader knows is
another word in capitals, such as `TAG`.
"""

import os
import re
import shlex
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path, PurePath
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.secrets.printable import printable

PKG: Final = "PKG"
"""Stands for the package that is being worked on, until `readdress` names it."""
REF: Final = "REF"
"""In an error, `PKG@REF` stands for the update that was asked for, until `about` names it."""

_PACKAGE_IS_OPTION: Final = ("protect", "unprotect")
_RESERVED: Final = (PKG, "show")
"""Folders with these names need `./`. `plan show` is a command."""


def command(
    name: str, package: PurePath | str | None = None, *words: PurePath | str, ref: str | None = None
) -> str:
    """Return a command line of pkgupdate.

    name: the command, with any flags that go before the package, as in `adopt --scan`.
    package: its path from the working directory, or `PKG`. A plan file goes here too.
    words: further arguments. Give paths as `Path`.
    """
    line = ["pkgupdate", name]
    if package is not None:
        if name in _PACKAGE_IS_OPTION:
            line.append("--package")
        line.append(_target_word(package, ref))
    if words:
        line.append(shell_line(*words))
    return " ".join(line)


def update_of_several(targets: Iterable[tuple[PurePath, str | None]]) -> str:
    """Return the command that updates each of these packages to its ref."""
    return " ".join([command("update"), *(_target_word(*target) for target in targets)])


def shell_line(*words: PurePath | str) -> str:
    """Quote the arguments of any program, such as Git. Give paths as `Path`."""
    return " ".join(_quote(_path_text(w) if isinstance(w, PurePath) else w) for w in words)


def git_prefix_and_paths(roots: Iterable[Path]) -> tuple[str, dict[Path, str]]:
    """Return a `git` prefix and each package's path; both empty without a common repository."""
    from pkgupdate.util.repository import find_repository

    places = {root: str(root) for root in roots}
    repositories = {find_repository(root) for root in places}
    repository = repositories.pop()
    if repository is None or repositories:
        return "", {}
    if repository == find_repository(Path()):
        return "git", places
    top = repository[0]
    places = {root: os.path.relpath(root.resolve(), top) for root in places}
    return shell_line("git", "-C", Path(os.path.relpath(top))), places


def subpackage(directory: str) -> str:
    """Return what stands for a package inside `PKG`; `PKG` itself if the directory is empty."""
    return f"{PKG}/{directory}" if directory else PKG


def readdress(text: str, package: PurePath | str, *, old: PurePath | str = PKG) -> str:
    """Put a package into the commands of a text, in place of `old`. Other words stay."""
    return _replace_package(text, _package_word(old), _package_word(package))


def rebase_git_paths(text: str, folder: Path) -> str:
    """Rewrite the paths of `git mv`, `git rm` and `git add --force` for a reader in another folder.

    >>> rebase_git_paths("Run `git mv 'apps/my shop/Kptfile' web/`.", Path("apps"))
    "Run `git mv 'my shop/Kptfile' ../web/`."
    >>> rebase_git_paths("Run `git add --force -- apps/a`, or `git rm --cached`.", Path("apps"))
    'Run `git add --force -- a`, or `git rm --cached`.'
    """

    def rebase(path: str) -> str:
        if path.startswith("-"):  # an option; `shell_line` writes such a path with `./`
            return path
        slash = "/" if path.endswith("/") else ""
        return _quote(_path_text(Path(os.path.relpath(path, folder))) + slash)

    def rebase_command(match: re.Match[str]) -> str:
        return " ".join([match[1], *map(rebase, shlex.split(match[2]))])

    # Only what `shlex.quote` writes: `shlex` cannot read the `$'…'` of control characters.
    word = r"""(?:[\w@%+=:,./-]|'[^'`]*'|"'")+"""
    start = "`git (?:mv|rm|add --force)|&& git mv"
    return re.sub(rf"({start})((?: {word})+)(?=`| && )", rebase_command, text)


def quote_commands(hint: str) -> str:
    """Put backticks around each command that ends a line, so that Markdown leaves it as it is.

    >>> quote_commands("specify it: pkgupdate update shop@v2 --original TAG")
    'specify it: `pkgupdate update shop@v2 --original TAG`'
    """
    return re.sub(r"(?m)(?<=: )(?:pkgupdate|git) [^`\n]+$", r"`\g<0>`", hint)


def fill_in(error: PkgUpdateError, package: PurePath | str, ref: str | None = None) -> None:
    """Name the package, and the version that was asked for, in the commands of an error."""
    hint = _replace_package(error.hint, f"{PKG}@{REF}", _target_word(package, ref))
    error.hint = readdress(hint, package)


@contextmanager
def about(package: PurePath | str, ref: str | None = None) -> Iterator[None]:
    """Apply `fill_in` to an error that the block raises."""
    try:
        yield
    except PkgUpdateError as error:
        fill_in(error, package, ref)
        raise


def _replace_package(text: str, old: str, new: str) -> str:
    if "pkgupdate " not in text:
        return text
    start = r"\bpkgupdate [a-z]+(?: --[a-z-]+)* "
    end = rf"(?!@{REF}\b)(?=[\s@/`]|[,;:)](?:\s|$)|$)"
    return re.sub(f"({start}){re.escape(old)}{end}", lambda match: match[1] + new, text)


def _target_word(package: PurePath | str, ref: str | None) -> str:
    return f"{_package_word(package)}@{_quote(ref)}" if ref else _package_word(package)


def _package_word(package: PurePath | str) -> str:
    if not isinstance(package, str) or package.partition("/")[0] != PKG:
        return _quote(_path_text(PurePath(package)))
    directory = package.partition("/")[2]
    return f"{PKG}/{_quote(directory)}" if directory else PKG


def _path_text(path: PurePath) -> str:
    """Spell a path so that no command takes it for an option, a ref or a subcommand."""
    if path.is_absolute():
        with suppress(ValueError, FileNotFoundError):  # it is elsewhere, or the folder is gone
            path = path.relative_to(Path.cwd())
    text = os.fspath(path)
    is_ambiguous = text.startswith(("-", "@")) or text.partition("/")[0] in _RESERVED
    return f"./{text}" if is_ambiguous else text


def _quote(word: str) -> str:
    if printable(word) == word and "`" not in word:
        return shlex.quote(word)
    # Output escapes control characters, and a backtick would end the command in a sentence.
    escaped = re.sub(rb"[^\w ./-]", lambda byte: b"\\x%02x" % ord(byte[0]), os.fsencode(word))
    return f"$'{escaped.decode()}'"
