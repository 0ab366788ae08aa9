"""What works on the command line, but is left out of the help, which teaches one way to do a thing.

`docs/cli.md` lists the second ways, and `docs/policy.md` the flag of each setting.
"""

from typing import Final

_STANDING_PREFERENCES: Final = (
    "--keep-secrets",
    "--conflict-markers",
    "--merge-comments",
    "--save-strategy",
    "--pipeline-fallback",
    "--prefer-newer",
    "--require-signed",
    "--cache-dir",
    "--timeout",
)
"""Shared options that a team sets once, in a policy or the user's config."""
_OF_UPDATES: Final = ("--keep-local", "--protect", "--scope")
"""`--fail-on-warning` stays, since its `--no-` form is the way to commit a broken result."""
_OPTIONS: Final = {
    "update": (*_OF_UPDATES, "--exit-code"),
    "plan": _OF_UPDATES,
    "review": (*_OF_UPDATES, "--last"),
    "hook run": ("--fix",),
}
"""Other commands, such as `merge`, have no usual way for the same option."""
_VALUES: Final = ("|ask", "|details", "|mutations", ", --prerelease")


def is_in_help(command: str, flag: str, *, is_shared: bool) -> bool:
    """Return whether a command's help lists an option."""
    if is_shared and flag in _STANDING_PREFERENCES:
        return False
    return flag not in _OPTIONS.get(command, ())


def without_second_values(option: str) -> str:
    """Shorten an option's name and values, as the help prints them.

    >>> without_second_values("--on-conflict rules|upstream|local|fail|ask")
    '--on-conflict rules|upstream|local|fail'
    """
    for value in _VALUES:
        option = option.replace(value, "")
    return option
