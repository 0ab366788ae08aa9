"""Decisions and reports, for tests of how applied changes are listed."""

from pkgupdate.document.values import MISSING, from_plain
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.report.report import Report, make_report


def decision(path: str, old: object, new: object, resource: str) -> Decision:
    before, after = (MISSING if v is MISSING else from_plain(v) for v in (old, new))
    return Decision(
        Kind.APPLIED,
        Rule.UPSTREAM_ONLY,
        file="a.yaml",
        resource=resource,
        path=parse_pattern(path),  # type: ignore[arg-type]
        original=before,
        local=before,
        upstream=after,
        result=after,
    )


def updated(old: str, new: str) -> Report:
    sides = (
        MemoryTree({"a.yaml": FileState.whole(FileKind.FILE, text.encode())})
        for text in (old, new, old)
    )
    merged = merge_trees(Sides(*sides), policy=Policy())
    return make_report("update", merged.decisions, merged.changes)


def one_line(text: str) -> str:
    return " ".join(text.split())


def filler(number: int) -> list[Decision]:
    return [decision(f"spec.f{n}", "a", "b", f"v1/Other/o{n}") for n in range(number)]
