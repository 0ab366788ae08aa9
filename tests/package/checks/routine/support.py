"""Ask what the strict verdict finds in a change of files."""

from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.routine import change_list
from pkgupdate.package.checks.routine.reasons import strict_findings
from pkgupdate.package.checks.routine.scope import Scope
from pkgupdate.package.tree import read_file_state
from pkgupdate.planning.findings.review_reasons import judge_changes
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.verdict.versions import VersionStep
from tests.package.support import tree


def judged(old, new, to="v1.0.1"):
    old, new = ({"a.yaml": side} if isinstance(side, str) else side for side in (old, new))
    before, after = tree(old), tree(new)
    paths = [path for path in sorted({*old, *new}) if old.get(path) != new.get(path)]
    changes = [FileChange(p, read_file_state(before, p), read_file_state(after, p)) for p in paths]
    steps = [VersionStep("", "v1.0.0", to)]
    return judge_changes(changes, before, lambda: after, is_strict=True, steps=steps)


def findings(old, new):
    return judged(old, new)[0]


def structural_changes(before, after):
    changes = change_list.resource_changes(before, after)
    scope = Scope(ReferenceIndex.of(before), ReferenceIndex.of(after))
    reasons = strict_findings(change_list.ChangeList(changes), scope)
    return [reason for reason in reasons if reason.check == "structural-change"]


def not_routine(old, new):
    return [finding.message for finding in findings(old, new) if finding.check == "not-routine"]
