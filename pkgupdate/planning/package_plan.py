"""The planned update of one package."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Generic, TypeVar, cast

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.policy.upstream_settings import UpstreamSettings
from pkgupdate.planning.record import PackageRecord, ReleaseNotes
from pkgupdate.settings.customization import NO_CUSTOMIZATION, Customization
from pkgupdate.verdict.versions import VersionStep

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision

T = TypeVar("T")


class _Recorded(Generic[T]):
    """A field of the plan's record, under the name that the API has always offered."""

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = name

    def __get__(self, plan: PackagePlan, owner: type) -> T:
        return cast("T", getattr(plan.record, self._name))

    def __set__(self, plan: PackagePlan, value: T) -> None:
        plan.record = plan.record._replace(**{self._name: value})  # type: ignore[arg-type]


@dataclass(slots=True, eq=False)
class PackagePlan:
    """The planned update of one package.

    record: the facts so far. To add one, assign `record._replace(name=value)`.
    decisions, warnings: file paths are relative to this package.
    texts: the original and upstream versions of the changed files, unless the merge read them
        as they are in a Git folder.
    remembered: the `customize` rules to add to its policy file.
    has_new_rules: changed `customize` rules edited local files before the merge.
    program_steps: that of a chart's `appVersion`, if the verdict is strict.
    """

    record: PackageRecord
    decisions: list[Decision] = field(default_factory=list)
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)
    texts: list[dict[str, bytes]] = field(default_factory=list, repr=False, kw_only=True)
    remembered: Customization = field(default=NO_CUSTOMIZATION, kw_only=True)
    has_new_rules: bool = field(default=False, kw_only=True)
    upstream_settings: UpstreamSettings = field(default_factory=UpstreamSettings, kw_only=True)
    program_steps: tuple[VersionStep, ...] = field(default=(), kw_only=True)

    # A new fact needs no line here.
    directory = _Recorded[str]()
    name = _Recorded[str]()
    repo = _Recorded[str]()
    upstream_directory = _Recorded[str]()
    strategy = _Recorded[str]()
    from_ref = _Recorded[str]()
    from_commit = _Recorded[str]()
    to_ref = _Recorded[str]()
    to_commit = _Recorded[str]()
    from_version = _Recorded[str]()
    to_version = _Recorded[str]()
    newer = _Recorded[str | None]()
    has_new_values = _Recorded[bool]()
    release_notes = _Recorded[ReleaseNotes]()
