"""Keep upstream's CI definitions off the host until a person has read them.

A host runs a branch's workflows with the repository's secrets as soon as it is pushed. `[skip ci]`
does not prevent that: it covers only some events, such as `push` but not `create`.
"""

from pkgupdate.advice import PKG, REF, command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.reasons import ReasonName
from pkgupdate.verdict.tool_files import CI, steered_by


def unreviewed_ci_error(report: Report) -> PkgUpdateError | None:
    """Return why an update must not be pushed. A waiver of `tool-file` allows it."""
    written = (change.path for change in report.changes if change.after)
    definitions = {path for path in written if steered_by(report.site.path(path)) == CI}
    if not definitions:
        return None
    reasons = decide_verdict(report).reasons
    files = [r.file for r in reasons if r.name == ReasonName.TOOL_FILE and r.file in definitions]
    if not files:
        return None
    return PkgUpdateError(
        "unreviewed-ci",
        printable(f"the update writes CI definitions: {abbreviate_names(files, most=3)}"),
        why="on a branch, they would run with your secrets before a review",
        hint=f"run `{command('update', PKG, ref=REF)}` in a clone, and read them before you push; "
        "to never take them, protect them in the policy",
    )
