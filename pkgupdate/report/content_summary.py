"""What a report knows about a file or resource that it does not break down into fields."""

from collections import Counter
from collections.abc import Iterable
from enum import StrEnum
from typing import Final, NamedTuple

from pkgupdate.report.display import count


class CrdAspect(StrEnum):
    """What changes in a CRD. Stored plans contain the values."""

    REMOVED_VERSIONS = "removed-versions"
    DEPRECATED_VERSIONS = "deprecated-versions"
    REMOVED_FIELDS = "removed-fields"
    NARROWED_FIELDS = "narrowed-fields"
    DEPRECATED_FIELDS = "deprecated-fields"
    NEW_VERSIONS = "new-versions"
    NEW_FIELDS = "new-fields"
    STORAGE_VERSION = "storage-version"
    BREAKING_SETTING = "breaking-setting"
    DETAIL = "detail"


_COUNTED: Final[dict[str, tuple[str, str]]] = {
    CrdAspect.REMOVED_VERSIONS: ("served version", " removed"),
    CrdAspect.DEPRECATED_VERSIONS: ("deprecated version", ""),
    CrdAspect.REMOVED_FIELDS: ("field", " removed"),
    CrdAspect.NARROWED_FIELDS: ("field", " narrowed"),
    CrdAspect.DEPRECATED_FIELDS: ("field", " deprecated"),
    CrdAspect.NEW_VERSIONS: ("new version", ""),
    CrdAspect.NEW_FIELDS: ("new field", ""),
}
"""The noun and the participle for each aspect that lists names."""
_BREAKING: Final = (CrdAspect.REMOVED_VERSIONS, CrdAspect.REMOVED_FIELDS, CrdAspect.NARROWED_FIELDS)


class CrdChange(NamedTuple):
    """One aspect of a CRD's change. names: the fields or versions, which may repeat."""

    aspect: str
    headline: str
    names: tuple[str, ...] = ()

    @classmethod
    def of_names(cls, aspect: CrdAspect, names: Iterable[str]) -> CrdChange:
        """Count the fields or versions of one aspect."""
        noun, participle = _COUNTED[aspect]
        listed = tuple(names)
        return cls(aspect.value, count(len(listed), noun) + participle, listed)

    @property
    def text(self) -> str:
        """``4 fields removed: size, 3 × proxy``."""
        counted = (f"{n} × {name}" if n > 1 else name for name, n in Counter(self.names).items())
        return f"{self.headline}: {', '.join(counted)}" if self.names else self.headline

    @property
    def is_breaking(self) -> bool:
        """Whether the CRD may now reject existing resources."""
        return self.aspect in _BREAKING

    @property
    def is_notable(self) -> bool:
        """Whether it may call for action."""
        return self.aspect not in (CrdAspect.NEW_FIELDS, CrdAspect.DETAIL)


class ContentSummary(NamedTuple):
    """line_counts: such as `+2 -1 lines`; empty if they are unknown."""

    line_counts: str = ""
    crd_changes: tuple[CrdChange, ...] = ()

    @property
    def text(self) -> str:
        """The note of its decision."""
        parts = (*(change.text for change in self.crd_changes), self.line_counts)
        return "; ".join(filter(None, parts))

    @property
    def brief_crd_changes(self) -> tuple[CrdChange, ...]:
        """The changes without the names of several new fields, which only `-v` and JSON show."""
        return tuple(
            change._replace(names=())
            if change.aspect == CrdAspect.NEW_FIELDS and len(change.names) > 1
            else change
            for change in self.crd_changes
        )
