"""Ask what the strict verdict finds in a change of files."""

from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import read_file_state
from pkgupdate.planning.findings.review_reasons import findings_of_changes
from tests.package.support import tree


def findings(old, new):
    old, new = ({"a.yaml": side} if isinstance(side, str) else side for side in (old, new))
    before, after = tree(old), tree(new)
    paths = [path for path in sorted({*old, *new}) if old.get(path) != new.get(path)]
    changes = [FileChange(p, read_file_state(before, p), read_file_state(after, p)) for p in paths]
    return findings_of_changes(changes, lambda: after, is_strict=True, needs_proof=True)


def not_routine(old, new):
    return [finding.message for finding in findings(old, new) if finding.check == "not-routine"]
