"""What a command wrote to one package, for the code that stages it or advises how to."""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.package.tree import FileKind
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.policy.policies import creates_policy_file
from pkgupdate.planning.record import Staging
from pkgupdate.settings.policy_file import policy_schema_path
from pkgupdate.util.package_site import package_path

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.plan import Plan


def new_schema_files(written: Mapping[Path, Iterable[FileChange]]) -> list[Path]:
    """Return the schemas that new policy files reference, unless Git ignores them."""
    roots = (root for root, changes in written.items() if creates_policy_file(changes))
    schemas = filter(Path.exists, dict.fromkeys(map(policy_schema_path, roots)))
    return [path for path in schemas if not Checkout(path.parent).ignored_among([path.name])]


class Written(NamedTuple):
    """The changes to the package at `root`, and the decision on what of them may be staged."""

    root: Path
    changes: Sequence[FileChange]
    staging: Staging

    @classmethod
    def by(cls, plan: Plan) -> Written:
        """Describe an applied plan."""
        return cls(plan.root, plan.all_changes, plan.staging)

    @classmethod
    def without_plan(cls, root: Path, changes: Sequence[FileChange]) -> Written:
        """Describe changes that have no private input. Ignored files still stay out."""
        from pkgupdate.planning.private.staging import decide_without_inputs

        return cls(root, changes, decide_without_inputs(root, changes).staging)

    @property
    def staged(self) -> list[FileChange]:
        """The changes that may be staged."""
        return [change for change in self.changes if change.path not in self.staging.left_out]

    @property
    def executable_bits(self) -> dict[Path, bool]:
        """The staged files that become executable, or cease to be."""
        bits = {}
        for path, before, after in self.staged:
            if after is None or after.kind is FileKind.LINK:
                continue
            was_executable = before is not None and before.kind is FileKind.EXEC
            is_executable = after.kind is FileKind.EXEC
            if is_executable != was_executable:
                bits[package_path(self.root.resolve(), path)] = is_executable
        return bits
