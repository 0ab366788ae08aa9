"""Find lenient settings that a package's policy has from upstream, as 0.4.0 and `cp` leave them."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from pkgupdate.errors import DocumentError, PolicyError
from pkgupdate.field_paths import covers_path
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.settings.policy_file import POLICY_FILES, parse_policy
from pkgupdate.verdict.reasons import ReasonName, review_finding


class UpstreamSettings(NamedTuple):
    """What a package's policy file `path` has from upstream.

    waives_itself: one of them waives this very reason, so that waiver is not the team's.
    dropped: the waivers that upstream's new version no longer has, unless the file accepts them.
        If they stayed, the next update would take them for the team's own.
    """

    findings: Sequence[MergeWarning] = ()
    waives_itself: bool = False
    path: str = ""
    dropped: Sequence[tuple[str, Any]] = ()


def settings_from_upstream(sides: Sides[Tree], decisions: Iterable[Decision]) -> UpstreamSettings:
    """Compare the local policy with the one in upstream's locked version."""
    settings = _shared_lenient_settings(sides)
    withheld = _withheld_by_upstream_protections(sides.original, decisions)
    return settings._replace(findings=[*settings.findings, *withheld])


def _shared_lenient_settings(sides: Sides[Tree]) -> UpstreamSettings:
    path = _policy_name(sides.local)
    if not (path and _policy_name(sides.original)):
        return UpstreamSettings()
    from pkgupdate.settings.strictness import is_waiver

    shipped, local = _lenient_settings(sides.original), _lenient_settings(sides.local)
    shared = [setting for setting in local if setting in shipped]
    if not shared:
        return UpstreamSettings()
    keys = ", ".join(dict.fromkeys(key for key, _ in shared))
    message = f"these settings came from upstream, and may make updates more lenient: {keys}"
    finding = review_finding(ReasonName.UPSTREAM_POLICY, message, path)
    waives_itself = _waives_upstream_policy(shared)
    if _waives_upstream_policy(local) and not waives_itself:
        return UpstreamSettings([finding])
    remaining = _lenient_settings(sides.upstream)
    dropped = [setting for setting in shared if is_waiver(*setting) and setting not in remaining]
    return UpstreamSettings([finding], waives_itself, path, dropped)


def _lenient_settings(tree: Tree) -> list[tuple[str, Any]]:
    from pkgupdate.settings.strictness import lenient_settings

    name = _policy_name(tree)
    try:
        return lenient_settings(tree.read(name), name) if name else []
    except DocumentError, PolicyError:  # nothing was copied from a file that cannot be read
        return []


def _waives_upstream_policy(settings: Iterable[tuple[str, Any]]) -> bool:
    checks = [entry.get("check") for _, entry in settings if isinstance(entry, dict)]
    return ReasonName.UPSTREAM_POLICY in checks


def _withheld_by_upstream_protections(
    original: Tree, decisions: Iterable[Decision]
) -> Iterator[MergeWarning]:
    """Report changes that a protection withholds which the team did not write."""
    withheld = [decision for decision in decisions if decision.rule is Rule.PROTECTED]
    if not withheld or not (name := _policy_name(original)):
        return
    try:
        targets = parse_policy(original.read(name), name).protected
    except DocumentError, PolicyError:
        return
    for target in targets:
        covered = (d for d in withheld if target.names(d.resource, d.file))
        if decision := next((d for d in covered if covers_path(target.path, d.path)), None):
            message = f"a change is withheld by the protection `{target}`, which came from upstream"
            yield review_finding(
                ReasonName.UPSTREAM_POLICY, message, decision.file, decision.resource
            )


def _policy_name(tree: Tree) -> str:
    names = (name for name in POLICY_FILES if name in tree.entries)
    return next((name for name in names if tree.entries[name].kind.is_file), "")
