"""The output formats of a command, as its help lists them."""

import re


def format_options(help_text):
    """Return the options for each format, except GitHub's, which emits CI commands."""
    found = re.search(r"--format +([a-z3|]+)", help_text)
    names = found[1].split("|") if found else []
    return [("--format", name) for name in names if name != "github"] or [()]
