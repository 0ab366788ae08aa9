"""The versions of a source other than Git that an update merges."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.sources.source import ChartDefaults, Download
from pkgupdate.verdict.notes import NamedNote


class Snapshot(NamedTuple):
    """The two upstream sides of a merge, and what to record afterwards.

    private: the fragments of `upstream` that were generated, or come from private values.
    locked_chart: the previous chart, if the team's values override the version of an image.
    """

    original: Tree
    upstream: Tree
    old: Base
    new: Base
    tracking: dict[str, str]
    notes: list[NamedNote]
    warnings: Sequence[MergeWarning] = ()
    download: Download | None = None
    private: Sequence[PrivateText] = ()
    locked_chart: ChartDefaults | None = None

    @property
    def is_generating(self) -> bool:
        """Whether a chart or a generator wrote the files, for this team alone."""
        return self.tracking.get("type") in ("helm", "generator")

    @property
    def values_files(self) -> list[str]:
        """A chart's values files, from the package's folder."""
        if not self.tracking.get("helm"):
            return []
        from pkgupdate.sources.helm import recorded_values_files

        return recorded_values_files(self.tracking)

    @property
    def secret_values(self) -> Mapping[str, str]:
        """The secrets in the private values files, each with its file."""
        trials = self.download.trials if self.download else None
        return trials.secrets if trials else {}
