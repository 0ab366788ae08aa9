"""Word changes in a few words, for the summary by topic."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue, key_text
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
    short_field_name,
    shown_value,
    value_list_name,
    value_text,
    variable_name,
)
from pkgupdate.report.display import WHOLE, count, cut_around_difference, one_line
from pkgupdate.report.effects import is_crd
from pkgupdate.report.entries import Entry, Topic
from pkgupdate.report.message import COMMENTS
from pkgupdate.report.notation import Notation
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.listing import abbreviate_names

_MAX_NAMES: Final = 3
_READ_VERBS: Final = frozenset(("get", "list", "watch"))
_WRITE_VERBS: Final = frozenset(("create", "update", "patch", "delete"))


class Phrase(NamedTuple):
    """A change in words. Phrases with the same `head`, such as `+ env`, share it in a list.

    is_gain: it may allow more than before, so a summary has to show it.
    """

    head: str
    text: str
    is_gain: bool = False


def join_phrases(phrases: Sequence[Phrase], most: int, separator: str = ", ") -> str:
    """``+ env `A`, `B`; - `--debug` and 3 more``. separator: for phrases without a head."""
    texts_by_head: dict[str, list[str]] = {}
    for head, text, _ in phrases[:most]:
        texts_by_head.setdefault(head, []).append(text)
    listed = "; ".join(
        head + (", " if head else separator).join(texts) for head, texts in texts_by_head.items()
    )
    return f"{listed} and {len(phrases) - most} more" if len(phrases) > most else listed


def resource_phrases(entries: Sequence[Entry], notation: Notation) -> Iterator[Phrase]:
    """Yield the phrases for the changes of one topic in one resource."""
    changes = dict.fromkeys(entry.change for entry in entries)
    grants = [grant for change in changes for grant in change.grants or [change]]
    yield from _grant_phrases(grants, notation)
    bindings = (grant for change in changes for grant in change.grants if not grant.grant)
    yield from (Phrase("+ ", notation.text(binding.what), is_gain=True) for binding in bindings)
    for entry in entries:
        if not (entry.change.grant or entry.change.grants):
            is_gain = entry.topic is Topic.PERMISSIONS and _may_allow_more(entry.decision)
            yield from (p._replace(is_gain=is_gain) for p in _entry_phrases(entry, notation))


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
    sign = _sign(change.sign, notation)
    if notable := [part for part in change.crd_changes if part.is_notable]:
        yield from (Phrase("", _with_first_names(p.headline, p.names, notation)) for p in notable)
    elif change.lines:
        settings = [line for line in change.lines if not _is_comment_or_space(line)]
        yield from (_line_phrase(line, notation) for line in settings or change.lines)
    elif change.is_shared:
        wide = notation._replace(values_width=2 * notation.values_width)
        yield _line_phrase(change, wide)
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
        yield _field_phrase(change, topic, decision, notation)


def _sign(sign: str, notation: Notation) -> str:
    return {ADDED: "+ ", DELETED: f"{notation.minus} ", CHANGED: ""}[sign]


def rule_phrases(entries: Sequence[Entry], notation: Notation) -> list[Phrase]:
    """Return the phrases for all changes to Prometheus rules."""
    phrases = []
    for sign, number, noun, names in rule_changes(entry.decision for entry in entries):
        text = _with_first_names(
            count(number, noun), names if len(names) == number else (), notation
        )
        phrases.append(Phrase(_sign(sign, notation) or "edits to ", text))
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
            yield Phrase(_sign(change.sign, notation), f"{notation.text(rule)} by {named}")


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
        start = "narrowed to " if sign == CHANGED else _sign(sign, notation)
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
    listed = ", ".join(map(notation.code, distinct[:_MAX_NAMES]))
    rest = ", …" if len(distinct) > _MAX_NAMES else ""
    return f"{notation.text(headline)} ({listed}{rest})" if distinct else notation.text(headline)


def _is_comment_or_space(line: Change) -> bool:
    is_comment = all(text.startswith("#") for text in (line.old, line.new) if text)
    return is_comment or line.is_layout


def _line_phrase(change: Change, notation: Notation) -> Phrase:
    """Put the field in the head, so that the lines of one text name it once."""
    return Phrase(
        f"{_sign(change.sign, notation)}{notation.text(change.what)} ", _values(change, notation)
    )


def _values(change: Change, notation: Notation) -> str:
    flag, equals, _ = change.old.partition("=")
    if flag.startswith("--") and equals and change.new.startswith(f"{flag}="):
        old, new = (value.removeprefix(f"{flag}=") for value in (change.old, change.new))
        old, new = cut_around_difference(old, new, notation.values_width)
        return f"{notation.code(f'{flag}={old}')} → {notation.code(new) if new else 'empty'}"
    cut = cut_around_difference(change.old, change.new, notation.values_width)
    return " → ".join(notation.code(value) for value in cut if value)


def _item_names(value: MaybeValue) -> list[str]:
    """Return the names in a list of variables, containers or volumes; none for other values."""
    items = value if isinstance(value, list) else []
    names = [item.get("name") if isinstance(item, dict) else None for item in items]
    return [str(name) for name in names] if all(isinstance(n, str) for n in names) else []


def _field_phrase(change: Change, topic: Topic, decision: Decision, notation: Notation) -> Phrase:
    if decision.subject in COMMENTS:
        field = short_field_name(decision)
        return Phrase("the comment on ", notation.code(field)) if field else Phrase("", "a comment")
    is_removed_setting = topic is Topic.REMOVED_SETTINGS
    sign = "" if is_removed_setting else _sign(change.sign, notation)
    if change.is_counted:
        return Phrase("", f"{notation.code(change.what)} changes in many lines")
    if change.sign == DELETED and isinstance(decision.local, dict | list):
        change = change._replace(old=value_text(decision, decision.local))
    values = _values(change, notation)
    if values and (list_name := value_list_name(decision)):
        is_flag = (change.old or change.new).startswith("--")
        return Phrase(sign if is_flag else f"{sign}{notation.text(list_name)} ", values)
    # The name of a list item, such as a volume, says more than the start of its fields.
    is_named_item = decision.path and not isinstance(decision.path[-1], str)
    item = decision.local if change.sign == DELETED else decision.result
    if is_named_item and isinstance(item, dict) and isinstance(shown_value(decision, item), dict):
        values = ""
    if isinstance(item, list) and len(item) > 1 and change.sign != CHANGED and "…" in values:
        values += f" (all {len(item)})" if change.sign == DELETED else f" ({len(item)} items)"
    if change.sign != CHANGED and (item_names := _item_names(item)):
        values = abbreviate_names(list(map(notation.code, item_names)), most=_MAX_NAMES)
    if decision.path == ("data",) and isinstance(item, dict) and item:
        keys = [notation.code(redact(key_text(key))) for key in item]
        values = abbreviate_names(keys, most=_MAX_NAMES)
    if decision.path[:-1] == ("data",) and not decision.text:
        return Phrase(sign, f"{notation.code(redact(str(decision.path[-1])))} {values}".rstrip())
    if variable := variable_name(decision):
        return Phrase(f"{sign}env ", f"{notation.code(variable)} {values}".rstrip())
    if values:
        return Phrase(sign, f"{notation.text(change.what)} {values}")
    return Phrase(sign, notation.code(change.what))
