"""What the team has asked of the verdict."""

from collections.abc import Iterable
from typing import NamedTuple

from pkgupdate.merge.policy import WarningRule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.verdict.reasons import WAIVABLE


class VerdictRules(NamedTuple):
    """is_strict: the setting `verdict` is `strict`. waivers: the policy's `warnings` list."""

    is_strict: bool = False
    waivers: tuple[WarningRule, ...] = ()

    def waives(
        self, name: str, resource: str = "", file: str = "", *, cause: str = "", build: str = ""
    ) -> bool:
        """Return whether the first entry for a reason ignores it. `check: "*"` is no such entry.

        Only an entry for the cause `build` selects by the path of a build.
        """
        if name not in WAIVABLE:
            return False
        for rule in self.waivers:
            is_for_cause = rule.check == f"{name}/{cause}"
            path = build if is_for_cause and build else file
            if (is_for_cause or rule.check == name) and rule.target.names(resource, path):
                return rule.then == "ignore"
        return False

    def without_waived(self, findings: Iterable[MergeWarning]) -> list[MergeWarning]:
        """Drop the findings that are waived for their resource or file."""
        return [f for f in findings if not self.waives(f.check, f.resource, f.file)]

    def without_waivers_of(self, name: str) -> VerdictRules:
        """Return rules that cannot waive this reason."""
        return self._replace(waivers=tuple(rule for rule in self.waivers if rule.check != name))

    def for_subpackages(self) -> VerdictRules:
        """Return the rules without the waivers that have `inherit: false`."""
        return self._replace(waivers=tuple(rule for rule in self.waivers if rule.is_inherited))
