"""The planned update of one package."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.policy.upstream_settings import UpstreamSettings
from pkgupdate.settings.customization import NO_CUSTOMIZATION, Customization
from pkgupdate.upstream.release_notes import ReleaseNote

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision


@dataclass(slots=True, eq=False)
class PackagePlan:
    """The planned update of one package.

    directory: relative to the root package, empty for the root itself.
    repo: without credentials. upstream_directory: where the package is in it.
    from_ref, from_commit: the old lock; empty if there was none.
    to_ref, to_commit: the new lock.
    decisions: file paths are relative to this package.
    newer: a newer version to suggest when the package is up to date; None if the
        tags cannot be ordered.
    texts: the original and upstream versions of the changed files, unless the merge read them
        as they are in a Git folder.
    remembered: the `customize` rules to add to its policy file.
    from_version, to_version: the release at each commit, if its ref does not name it.
    release_notes: None if none were searched for.
    has_new_rules: changed `customize` rules edited local files before the merge.
    """

    directory: str
    name: str
    repo: str
    upstream_directory: str
    strategy: str
    from_ref: str
    from_commit: str
    to_ref: str
    to_commit: str
    decisions: list[Decision] = field(default_factory=list)
    newer: str | None = ""
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)
    texts: list[dict[str, bytes]] = field(default_factory=list, repr=False, kw_only=True)
    remembered: Customization = field(default=NO_CUSTOMIZATION, kw_only=True)
    has_new_rules: bool = field(default=False, kw_only=True)
    from_version: str = field(default="", kw_only=True)
    to_version: str = field(default="", kw_only=True)
    release_notes: tuple[ReleaseNote, ...] | None = field(default=None, repr=False, kw_only=True)
    upstream_settings: UpstreamSettings = field(default_factory=UpstreamSettings, kw_only=True)
    has_new_values: bool = field(default=False, kw_only=True)
    """Whether the same chart was rendered by the same Helm, so that only its values can differ."""
