"""Compare files by their lines and keys, whatever their order, indentation and version labels.

This also works for env files, and for a config file inside a Secret.
"""

from collections import Counter
from typing import Final

from pkgupdate.document.encoding import file_text
from pkgupdate.package.tree import FileState
from pkgupdate.planning.tracking.version_labels import VERSION_LABEL
from pkgupdate.planning.versions.signs import CHART_LABELS
from pkgupdate.util.lines import plain_lines

_VERSION_LABELS: Final = (VERSION_LABEL, *CHART_LABELS)


def count_lines(state: FileState | None) -> Counter[str]:
    """Count the lines of a file; an absent file has none."""
    return count_lines_of_text(file_text(state))


def count_lines_of_text(text: str) -> Counter[str]:
    """Count the stripped lines, except blank ones and version labels."""
    lines = map(str.strip, plain_lines(text))
    return Counter(line for line in lines if line and _key(line) not in _VERSION_LABELS)


def count_keys(lines: Counter[str]) -> Counter[str]:
    """Count the keys with which these lines start."""
    return Counter(map(_key, lines.elements()))


def _key(line: str) -> str:
    """Secrets embed config files, whose keys end at `=`."""
    return line.partition(":")[0].partition("=")[0].strip()
