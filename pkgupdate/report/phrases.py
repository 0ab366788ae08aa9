"""Word changes in a few words, for the summary by topic."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue, to_plain
from pkgupdate.merge.decisions import Decision, Subject
from pkgupdate.references.rbac import format_rule_items
from pkgupdate.report.affinity import affinity_labels
from pkgupdate.report.alerts import rule_changes
from pkgupdate.report.brief import (
    ADDED,
    CHANGED,
    DELETED,
    Change,
    differs_only_in_comments,
)
from pkgupdate.report.content_summary import CrdAspect
from pkgupdate.report.display import WHOLE, count, one_line
from pkgupdate.report.effects import is_crd
from pkgupdate.report.entries import Entry, Topic
from pkgupdate.report.essentials import is_essential, is_minor
from pkgupdate.report.message import COMMENTS
from pkgupdate.report.notation import Notation, Phrase
from pkgupdate.report.value_phrases import (
    field_phrase,
    flag_phrase,
    line_phrase,
    sign_text,
    variable_phrases,
)
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.listing import abbreviate_names

_MAX_NAMES: Final = 3
_READ_VERBS: Final = frozenset(("get", "list", "watch"))
_WRITE_VERBS: Final = frozenset(("create", "update", "patch", "delete"))


def join_phrases(phrases: Sequence[Phrase], most: int, separator: str = ", ") -> str:
    """``+ env `A`, `B`; - `--debug` and 3 more``. separator: for phrases without a head."""
    texts_by_head: dict[str, list[str]] = {}
    for phrase in phrases[:most]:
        texts_by_head.setdefault(phrase.head, []).append(phrase.text)
    listed = "; ".join(
        head + (", " if head else separator).join(texts) for head, texts in texts_by_head.items()
    )
    return f"{listed} and {len(phrases) - most} more" if len(phrases) > most else listed


def resource_phrases(entries: Sequence[Entry], notation: Notation) -> Iterator[Phrase]:
    """Yield the phrases for the changes of one topic in one resource."""
    changes = dict.fromkeys(entry.change for entry in entries)
    grants = [grant for change in changes for grant in change.grants or [change]]
    yield from (phrase._replace(is_essential=True) for phrase in _grant_phrases(grants, notation))
    for other in (grant for change in changes for grant in change.grants if not grant.grant):
        sign = sign_text(other.sign, notation)
        yield Phrase(sign, notation.text(other.what), other.sign == ADDED, is_essential=True)
    for entry in entries:
        if entry.change.grant or entry.change.grants:
            continue
        is_gain = entry.topic is Topic.PERMISSIONS and _may_allow_more(entry.decision)
        is_gain = is_gain or bool(_added_privileged_containers(entry))
        must_show, can_wait = is_essential(entry), is_minor(entry)
        for phrase in _entry_phrases(entry, notation):
            yield Phrase(phrase.head, phrase.text, is_gain, must_show, can_wait or phrase.is_minor)


def _added_privileged_containers(entry: Entry) -> list[str]:
    """Name the privileged ones among the containers that an entry adds."""
    if entry.topic is not Topic.CONTAINERS:
        return []
    from pkgupdate.package.checks.privileges.fields import is_privileged

    added = to_plain(entry.decision.result) if entry.change.sign == ADDED else []
    containers = added if isinstance(added, list) else [added]
    return [str(container.get("name")) for container in filter(is_privileged, containers)]


def _may_allow_more(decision: Decision) -> bool:
    """Even a removed field, such as `runAsNonRoot`, can allow more."""
    if decision.subject is Subject.ORDER:
        return False
    return not (decision.path and _only_restricts(decision.path[-1], decision.result))


def _only_restricts(field: object, value: MaybeValue) -> bool:
    if field == "securityContext" and isinstance(value, dict):
        return bool(value) and all(_only_restricts(*entry) for entry in value.items())
    text = one_line(value, WHOLE).replace('"', "")
    if field in profiles.names("reports", "unprivileged_id"):
        return text.isdecimal() and bool(text.strip("0"))
    return f"{field}: {text}" in profiles.names("reports", "restriction")


def _entry_phrases(entry: Entry, notation: Notation) -> Iterator[Phrase]:
    topic, _, change, decision, _ = entry
    sign = sign_text(change.sign, notation)
    if crd_phrases := list(_crd_phrases(entry, notation)):
        yield from crd_phrases
    elif change.lines and change.is_shared:
        yield from (flag_phrase(flag, flag.what, topic, notation) for flag in change.lines)
    elif change.lines:
        settings = [line for line in change.lines if not _is_comment_or_space(line)]
        yield from (line_phrase(line, notation) for line in settings or change.lines)
    elif privileged := _added_privileged_containers(entry):
        phrase = field_phrase(entry, notation)
        names = "" if isinstance(decision.result, dict) else f": {', '.join(privileged)}"
        remark = f"{notation.strong('privileged')}{notation.text(redact(names))}"
        yield phrase._replace(text=f"{phrase.text} ({remark})")
    elif notation.shows_what_runs and (variables := list(variable_phrases(entry, notation))):
        yield from variables
    elif decision.function and isinstance(decision.result, dict) and "exec" in decision.result:
        yield Phrase(sign, f"{notation.code(change.what)} (an `exec` step)")
    elif decision.is_whole:
        yield Phrase("", notation.text(change.what))
    elif topic is Topic.EXPOSURE and (label := _tls_label(decision)):
        remark = f"{notation.strong('TLS')}, judging by {notation.code(label)}"
        yield Phrase(sign, f"{notation.code(change.what)} ({remark})")
    elif topic is Topic.SCHEDULING and (rules := [*_affinity_phrases(change, decision, notation)]):
        yield from rules
    else:
        yield field_phrase(entry, notation)


def _crd_phrases(entry: Entry, notation: Notation) -> Iterator[Phrase]:
    """Only the entry's summary has the names of several new fields."""
    changes = entry.change.crd_changes
    if changes and entry.summary:
        changes = entry.summary.crd_changes
    for change in changes:
        is_new = change.aspect == CrdAspect.NEW_FIELDS
        if change.is_notable or (is_new and notation.shows_what_runs):
            text = _with_first_names(change.headline, change.names, notation)
            yield Phrase("", text, is_minor=is_new)


def rule_phrases(entries: Sequence[Entry], notation: Notation) -> list[Phrase]:
    """Return the phrases for all changes to Prometheus rules."""
    phrases = []
    for sign, number, noun, names in rule_changes(entry.decision for entry in entries):
        text = _with_first_names(
            count(number, noun), names if len(names) == number else (), notation
        )
        phrases.append(Phrase(sign_text(sign, notation) or "edits to ", text))
    return phrases or [Phrase("", "edited")]


def routine_category(entry: Entry) -> str:
    """Name what a routine change is about: ``labels``, ``checksums``."""
    decision = entry.decision
    if is_crd(decision):
        return "CRD details"
    if decision.subject in COMMENTS or differs_only_in_comments(decision.local, decision.result):
        return "comments"
    if entry.change.is_shared:
        return "regrouped rules"
    if decision.is_whole or decision.subject is Subject.ORDER:
        return "layout"
    if "annotations" in decision.path:
        return "checksums" if "checksum" in str(decision.path[-1]) else "annotations"
    if "labels" in decision.path:
        return "labels"
    return "descriptions" if "description" in decision.path else "layout"


def _affinity_phrases(change: Change, decision: Decision, notation: Notation) -> Iterator[Phrase]:
    if change.sign != CHANGED:
        value = decision.result if change.sign == ADDED else decision.local
        for rule, labels in affinity_labels(decision.path, value).items():
            named = abbreviate_names(list(map(notation.code, labels)), most=_MAX_NAMES)
            yield Phrase(sign_text(change.sign, notation), f"{notation.text(rule)} by {named}")


def _tls_label(decision: Decision) -> str:
    """Heuristic: return the name or `appProtocol` by which an added or removed port serves TLS."""
    if decision.path[-2:-1] != ("ports",) or decision.is_secret:
        return ""
    ports = (side for side in (decision.result, decision.local) if isinstance(side, dict))
    labels = (str(port.get(key, "")) for port in ports for key in ("appProtocol", "name"))
    words = profiles.names("reports", "tls_port")
    return next((printable(label) for label in labels if any(w in label for w in words)), "")


def _grant_phrases(changes: Sequence[Change], notation: Notation) -> list[Phrase]:
    """Word the verbs that are added and removed for each target. New write access comes first."""
    verbs: dict[tuple[str, str], dict[str, None]] = defaultdict(dict)
    sensitive = set()
    grants = _net_grants(changes)
    # `ingresses` may move from `extensions` to `networking.k8s.io`, and is then on both sides.
    added = {resource for sign, resource, _ in grants if sign == ADDED}
    kept = {(resource, groups) for sign, resource, groups in grants if sign == ADDED}
    old_groups = {
        groups
        for sign, resource, groups in grants
        if sign == DELETED and resource in added and (resource, groups) not in kept
    }
    old_groups |= {format_rule_items(c.grant.groups) for c in changes if c.grant and c.needs_groups}
    for (sign, resource, groups), net in grants.items():
        # A bare `*` would read as everything in the cluster.
        is_limited = resource == "*" and groups not in ("", "*")
        is_old_group = sign == DELETED and groups and groups in old_groups
        target = f"{resource} ({groups})" if is_limited or is_old_group else resource
        verbs[sign, target] |= dict.fromkeys(net)
        if resource in ("*", "secrets"):
            sensitive.add(target)

    def rank(key: tuple[str, str]) -> tuple[bool, bool, bool]:
        sign, target = key
        return sign != ADDED, target not in sensitive, verbs[key].keys() <= _READ_VERBS

    def head(sign: str, target: str) -> str:
        start = "narrowed to " if sign == CHANGED else sign_text(sign, notation)
        return f"{start}{notation.text(_name_verbs([*verbs[sign, target]]))} on "

    ranked = sorted(verbs, key=rank)
    return [Phrase(head(sign, t), notation.code(t), is_gain=sign == ADDED) for sign, t in ranked]


def _net_grants(changes: Iterable[Change]) -> dict[tuple[str, str, str], list[str]]:
    """Return the verbs by sign, resource and API groups, without those that only change rules.

    Verbs that replace `*` get the sign CHANGED: they are no new access.
    """
    verbs: dict[tuple[str, str], dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for change in changes:
        if grant := change.grant:
            groups, names = map(format_rule_items, (grant.groups, grant.names))
            for resource in grant.resources or grant.urls:
                named = f"{resource} named {names}" if names else resource
                verbs[named, groups][change.sign] += grant.verbs
    net = {}
    for target, by_sign in verbs.items():
        added, removed = by_sign[ADDED], by_sign[DELETED]
        if remaining := by_sign[CHANGED]:
            net[CHANGED, *target] = remaining
            removed = [verb for verb in removed if verb != "*"]
        if added and "*" in removed and "*" not in added:
            net[CHANGED, *target] = added
        else:
            net[ADDED, *target] = [verb for verb in added if verb not in removed]
            net[DELETED, *target] = [] if "*" in added else [v for v in removed if v not in added]
    return {key: remaining for key, remaining in net.items() if remaining}


def _name_verbs(verbs: Sequence[str]) -> str:
    if "*" in verbs:
        return "all verbs"
    if _WRITE_VERBS.issubset(verbs):
        verbs = ["write", *(v for v in verbs if v not in {*_WRITE_VERBS, "deletecollection"})]
    if _READ_VERBS.issubset(verbs):
        verbs = ["read", *(verb for verb in verbs if verb not in _READ_VERBS)]
    return "/".join(verbs)


def _with_first_names(headline: str, names: Iterable[str], notation: Notation) -> str:
    """``9 fields removed (a, b, c, …)``."""
    distinct = list(dict.fromkeys(names))
    listed = ", ".join(map(notation.code, distinct[: notation.names]))
    rest = ", …" if len(distinct) > notation.names else ""
    return f"{notation.text(headline)} ({listed}{rest})" if distinct else notation.text(headline)


def _is_comment_or_space(line: Change) -> bool:
    is_comment = all(text.startswith("#") for text in (line.old, line.new) if text)
    return is_comment or line.is_layout
