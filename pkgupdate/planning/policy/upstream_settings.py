"""Find lenient settings that a package's policy has from upstream, as 0.4.0 and `cp` leave them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from pkgupdate.errors import DocumentError, PolicyError
from pkgupdate.field_paths import covers_path
from pkgupdate.merge.decisions import Decision, Rule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.settings.policy_file import POLICY_FILES, parse_policy
from pkgupdate.verdict.reasons import ReasonName, review_finding


class UpstreamSettings(NamedTuple):
    """waives_itself: one of them waives this very reason, so that waiver is not the team's."""

    findings: Sequence[MergeWarning] = ()
    waives_itself: bool = False


def settings_from_upstream(
    original: Tree, local: Tree, decisions: Iterable[Decision]
) -> UpstreamSettings:
    """Compare the local policy with the one in upstream's locked version."""
    settings = _shared_lenient_settings(original, local)
    withheld = _withheld_by_upstream_protections(original, decisions)
    return settings._replace(findings=[*settings.findings, *withheld])


def _shared_lenient_settings(original: Tree, local: Tree) -> UpstreamSettings:
    own, upstreams = (_policy_name(tree) for tree in (local, original))
    if not (own and upstreams):
        return UpstreamSettings()
    from pkgupdate.settings.strictness import lenient_settings

    try:
        shipped = lenient_settings(original.read(upstreams), upstreams)
        shared = [entry for entry in lenient_settings(local.read(own), own) if entry in shipped]
    except (DocumentError, PolicyError):  # nothing was copied from a file that cannot be read
        return UpstreamSettings()
    if not shared:
        return UpstreamSettings()
    keys = ", ".join(dict.fromkeys(key for key, _ in shared))
    message = f"these settings came from upstream, and may make updates more lenient: {keys}"
    checks = [entry.get("check") for _, entry in shared if isinstance(entry, dict)]
    finding = review_finding(ReasonName.UPSTREAM_POLICY, message, own)
    return UpstreamSettings([finding], ReasonName.UPSTREAM_POLICY in checks)


def _withheld_by_upstream_protections(
    original: Tree, decisions: Iterable[Decision]
) -> Iterator[MergeWarning]:
    """Report changes that a protection withholds which the team did not write."""
    withheld = [decision for decision in decisions if decision.rule is Rule.PROTECTED]
    if not withheld or not (name := _policy_name(original)):
        return
    try:
        targets = parse_policy(original.read(name), name).protected
    except (DocumentError, PolicyError):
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
