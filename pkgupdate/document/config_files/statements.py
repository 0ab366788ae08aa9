"""The statements of a config file. Joining their texts gives the file back."""

from typing import NamedTuple

from pkgupdate.document.values import MISSING, MaybeValue

type Name = tuple[str, ...]


class Statement(NamedTuple):
    """An assignment, a section header (no value), or a comment or blank line (no path).

    prefix, raw, suffix: the source text before, of and after the value.
    path: the section followed by the key.
    opens_section: true for a header, and for a TOML array of tables, which is one value.
    """

    prefix: str
    raw: str = ""
    suffix: str = ""
    path: Name = ()
    value: MaybeValue = MISSING
    opens_section: bool = False

    @property
    def text(self) -> str:
        """The source text, including the line ending."""
        return self.prefix + self.raw + self.suffix

    @property
    def is_blank(self) -> bool:
        """Whether it is a blank line."""
        return not self.path and self.prefix.isspace()
