"""User-facing errors: what failed, where, why, and what to do next.

Every expected failure is a `PkgUpdateError` with a stable `code`. `docs/errors.md` gives the cause
of each code, and a test keeps it complete. The CLI reports any other exception as a bug.
"""

from typing import Any, NamedTuple


class Location(NamedTuple):
    """The location of an error. Every field is optional (empty or 0).

    file: path as the user knows it (relative to the package or the working directory).
    line: 1-based line in that file.
    resource: `group/Kind/namespace/name` as in reports.
    path: field path in the grammar of `pkgupdate.field_paths`.
    """

    file: str = ""
    line: int = 0
    resource: str = ""
    path: str = ""

    def __str__(self) -> str:
        spot = f"{self.file}:{self.line}" if self.line else self.file
        return " ".join(part for part in (spot, self.resource, self.path) if part)


class PkgUpdateError(Exception):
    """A failure that the user can understand and act on; nothing was written.

    code: stable kebab-case name, listed in docs/errors.md.
    what: one sentence that says what failed.
    why: the reason, if it adds anything (a message from Git or a parser, or an OSError).
    hint: the next step, as a sentence or a command.
    exit_code: the exit status of the CLI.
    posted_why: what the bot shows in place of a reason that quotes the team's values.
    """

    exit_code = 3
    posted_why = ""

    def __init__(
        self,
        code: str,
        what: str,
        *,
        where: Location | None = None,
        why: str | OSError = "",
        hint: str = "",
    ) -> None:
        super().__init__(what)
        self.code = code
        self.what = what
        self.where = where or Location()
        self.why = (why.strerror or str(why)) if isinstance(why, OSError) else why
        self.hint = hint

    def as_posted(self) -> PkgUpdateError:
        """Return the error for readers who cannot read the repository."""
        why = self.posted_why or self.why
        return PkgUpdateError(self.code, self.what, where=self.where, why=why, hint=self.hint)

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle all attributes, regardless of the subclass's constructor."""
        return _unpickle_error, (type(self), self.args, self.__dict__)

    def __str__(self) -> str:
        lines = [f"error[{self.code}]: {self.what}"]
        if str(self.where):
            lines.append(f"  at: {self.where}")
        if self.why:
            lines.append("  why: " + self.why.strip().replace("\n", "\n       "))
        if self.hint:
            lines.append("  hint: " + self.hint.replace("\n", "\n        "))
        return "\n".join(lines)


class UsageError(PkgUpdateError):
    """The command line itself is wrong (exit 2)."""

    exit_code = 2


class PackageError(PkgUpdateError):
    """The local package (or its Kptfile) cannot be used as it is."""


class UpstreamError(PkgUpdateError):
    """The upstream repository, ref or directory cannot be used."""


class DocumentError(PkgUpdateError):
    """A YAML text cannot be parsed, or cannot be edited without risk."""


class PolicyError(PkgUpdateError):
    """A policy file or a policy option is wrong."""


class PatchError(PkgUpdateError):
    """A patch cannot be made, read or applied."""


class PatchConflict(PatchError):
    """A three-way patch would overwrite what somebody else changed (`patch-conflict`)."""


class ApplyError(PkgUpdateError):
    """Writing failed; the package is unchanged or was restored."""


class WriteCheckError(ApplyError):
    """A bug in pkgupdate, detected before anything was written (exit 4)."""

    exit_code = 4


def _unpickle_error(
    kind: type[PkgUpdateError], args: tuple[Any, ...], state: dict[str, Any]
) -> PkgUpdateError:
    error = kind.__new__(kind, *args)
    error.__dict__.update(state)
    return error


def newer_format_error(what: str, file: str, version: object) -> ApplyError:
    """Return the error for stored state whose format version this release does not know."""
    return ApplyError(
        "format-too-new",
        f"{what} was written by a newer pkgupdate",
        where=Location(file),
        why=f"this release does not know format {version!r}",
        hint="upgrade pkgupdate and run the command again; do not delete the file",
    )


_PRERELEASES = {"starlark-go": "starlark-go>=1.1.0rc1"}
"""Libraries of which only a prerelease has a build. Installers take one only if it is named."""
_ONLY_FOR_PYTHON_3_14 = frozenset({"cel-expr-python", "starlark-go"})


def install_hint(*libraries: str) -> str:
    """Say how to add optional libraries. Naming an extra would fetch pkgupdate from an index."""
    import sys
    from importlib.util import find_spec
    from pathlib import Path
    from shlex import join, quote

    names = join(_PRERELEASES.get(name, name) for name in libraries)
    if sys.version_info >= (3, 15) and not _ONLY_FOR_PYTHON_3_14.isdisjoint(libraries):
        return f"install pkgupdate with Python 3.14, and add {names}; it has no build for this one"
    environment, python = Path(sys.prefix), quote(sys.executable)
    if (environment / "pipx_metadata.json").exists():
        return f"pipx inject {quote(environment.name)} {names}"
    # uv creates its environments without pip.
    if (environment / "uv-receipt.toml").exists() or not find_spec("pip"):
        return f"uv pip install --python {python} {names}"
    return f"{python} -m pip install {names}"
