"""What a command wrote to one package, for the code that stages it or advises how to."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.record import Staging

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.package_plan import Plan


class Written(NamedTuple):
    """The changes to the package at `root`, and the decision on what of them may be staged."""

    root: Path
    changes: Sequence[FileChange]
    staging: Staging

    @classmethod
    def by(cls, plan: Plan) -> Written:
        """Describe an applied plan."""
        return cls(plan.root, plan.changes, plan.staging)

    @classmethod
    def without_plan(cls, root: Path, changes: Sequence[FileChange]) -> Written:
        """Describe changes that have no private input. An existing ignored file still stays out."""
        ignored = Checkout(root).ignored_among(change.path for change in changes if change.before)
        return cls(root, changes, Staging(tuple(sorted(ignored))))

    @property
    def staged(self) -> list[FileChange]:
        """The changes that may be staged."""
        return [change for change in self.changes if change.path not in self.staging.left_out]
