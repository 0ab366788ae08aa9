"""The protection that keeps the local side of a decision."""

from pkgupdate.field_paths import positional_segments
from pkgupdate.merge.decisions import Decision, Subject
from pkgupdate.merge.policy import Target


def decision_to_protect(decision: Decision) -> Decision:
    """Return the decision that `protect` applies to; multi-line strings are protected whole."""
    if decision.text is None or decision.config_format:
        return decision
    subject = Subject.VALUE if decision.text else Subject.FILE
    return decision._replace(subject=subject, path=decision.text, text=None)


def protection_target(decision: Decision) -> Target:
    """Return the target for a `protect` answer, addressing list items by key if possible."""
    path = list(decision_to_protect(decision).path)
    for position, key in zip(positional_segments(tuple(path)), decision.keys, strict=False):
        path[position] = key or path[position]
    return Target(decision.as_merged.resource or decision.file, tuple(path))
