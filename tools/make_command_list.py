"""Write the list of commands into the manual, as `pkgupdate --help` has it.

python tools/make_command_list.py docs/cli.md
"""

import sys
from pathlib import Path

from pkgupdate.cli.registry import COMMANDS, GROUPS, SECTIONS

MARKER = "<!-- commands -->\n"


def command_list() -> str:
    """Return the commands as Markdown, in the sections of the help."""
    lines = []
    for title, names in SECTIONS.items():
        lines += [f"**{title}**", ""]
        lines += (f"- `{name}`: {GROUPS.get(name) or COMMANDS[name].help}" for name in names)
        lines.append("")
    return "\n".join(lines) + "\n"


def with_command_list(page: str) -> str:
    """Replace the text between a page's two markers."""
    before, _, after = page.split(MARKER)
    return MARKER.join([before, command_list(), after])


if __name__ == "__main__":
    file = Path(sys.argv[1])
    file.write_text(with_command_list(file.read_text()))
