"""Word changes in a few words of Markdown, for the section "What changes"."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue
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
from pkgupdate.report.display import count, cut_around_difference
from pkgupdate.report.effects import Entry, Topic, is_crd
from pkgupdate.report.markup import escape, inline_code
from pkgupdate.report.message import COMMENTS
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.util.listing import abbreviate_names

_VALUES_WIDTH: Final = 80
"""The character budget for the two values of a change."""
_MAX_NAMES: Final = 3
_SIGNS: Final = {ADDED: "+ ", DELETED: "\N{MINUS SIGN} ", CHANGED: ""}
_READ_VERBS: Final = frozenset(("get", "list", "watch"))
_WRITE_VERBS: Final = frozenset(("create", "update", "patch", "delete"))


class Phrase(NamedTuple):
    """A change in Markdown. Phrases with the same `head`, such as `+ env`, share it in a list."""

    head: str
    text: str


def join_phrases(phrases: Sequence[Phrase], most: int, separator: str = ", ") -> str:
    """``+ env `A`, `B`; - `--debug` and 3 more``."""
    texts_by_head: dict[str, list[str]] = {}
    for head, text in phrases[:most]:
        texts_by_head.setdefault(head, []).append(text)
    listed = "; ".join(head + separator.join(texts) for head, texts in texts_by_head.items())
    return f"{listed} and {len(phrases) - most} more" if len(phrases) > most else listed


def resource_phrases(entries: Sequence[Entry]) -> Iterator[Phrase]:
    """Yield the phrases for the changes of one topic in one resource."""
    yield from _grant_phrases(entry.change for entry in entries)
    for topic, _, change, decision, _ in entries:
        if notable := [part for part in change.crd_changes if part.is_notable]:
            yield from (Phrase("", _with_first_names(p.headline, p.names)) for p in notable)
        elif change.lines:
            settings = [line for line in change.lines if not _is_comment_or_space(line)]
            yield from map(_line_phrase, settings or change.lines)
        elif decision.function and isinstance(decision.result, dict) and "exec" in decision.result:
            yield Phrase(_SIGNS[change.sign], f"{inline_code(change.what)} (an `exec` step)")
        elif decision.is_whole:
            yield Phrase("", escape(change.what))
        elif topic is Topic.EXPOSURE and (label := _tls_label(decision)):
            port = f"{inline_code(change.what)} (**TLS**, judging by {inline_code(label)})"
            yield Phrase(_SIGNS[change.sign], port)
        elif topic is Topic.SCHEDULING and (rules := list(_affinity_phrases(change, decision))):
            yield from rules
        elif not change.grant:
            yield _field_phrase(change, topic, decision)


def rule_phrases(entries: Sequence[Entry]) -> list[Phrase]:
    """Return the phrases for all changes to Prometheus rules."""
    phrases = []
    for sign, number, noun, names in rule_changes(entry.decision for entry in entries):
        text = _with_first_names(count(number, noun), names if len(names) == number else ())
        phrases.append(Phrase(_SIGNS[sign] or "edits to ", text))
    return phrases or [Phrase("", "edited")]


def routine_category(entry: Entry) -> str:
    """Name what a routine change is about: ``labels``, ``checksums``."""
    decision = entry.decision
    if is_crd(decision):
        return "CRD details"
    if decision.subject in COMMENTS or differs_only_in_comments(decision.local, decision.result):
        return "comments"
    if decision.is_whole or decision.subject is Subject.ORDER:
        return "layout"
    if "annotations" in decision.path:
        return "checksums" if "checksum" in str(decision.path[-1]) else "annotations"
    if "labels" in decision.path:
        return "labels"
    return "descriptions" if "description" in decision.path else "layout"


def _affinity_phrases(change: Change, decision: Decision) -> Iterator[Phrase]:
    if change.sign != CHANGED:
        value = decision.result if change.sign == ADDED else decision.local
        for rule, labels in affinity_labels(decision.path, value).items():
            named = abbreviate_names(list(map(inline_code, labels)), most=_MAX_NAMES)
            yield Phrase(_SIGNS[change.sign], f"{escape(rule)} by {named}")


def _tls_label(decision: Decision) -> str:
    """Heuristic: return the name or `appProtocol` by which an added or removed port serves TLS."""
    if decision.path[-2:-1] != ("ports",) or decision.is_secret:
        return ""
    ports = (side for side in (decision.result, decision.local) if isinstance(side, dict))
    labels = (str(port.get(key, "")) for port in ports for key in ("appProtocol", "name"))
    words = profiles.names("reports", "tls_port")
    return next((printable(label) for label in labels if any(w in label for w in words)), "")


def _grant_phrases(changes: Iterable[Change]) -> list[Phrase]:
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
        start = "narrowed to " if sign == CHANGED else _SIGNS[sign]
        return f"{start}{_name_verbs([*verbs[sign, target]])} on "

    return [Phrase(head(*key), inline_code(key[1])) for key in sorted(verbs, key=rank)]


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
    return escape("/".join(verbs))


def _with_first_names(headline: str, names: Iterable[str]) -> str:
    """``9 fields removed (a, b, c, …)``."""
    distinct = list(dict.fromkeys(names))
    listed = ", ".join(map(inline_code, distinct[:_MAX_NAMES]))
    rest = ", …" if len(distinct) > _MAX_NAMES else ""
    return f"{escape(headline)} ({listed}{rest})" if distinct else escape(headline)


def _is_comment_or_space(line: Change) -> bool:
    is_comment = all(text.startswith("#") for text in (line.old, line.new) if text)
    return is_comment or line.is_layout


def _line_phrase(change: Change) -> Phrase:
    """Put the field in the head, so that the lines of one text name it once."""
    return Phrase(f"{_SIGNS[change.sign]}{escape(change.what)} ", _values(change))


def _values(change: Change) -> str:
    flag, equals, _ = change.old.partition("=")
    if flag.startswith("--") and equals and change.new.startswith(f"{flag}="):
        old, new = (value.removeprefix(f"{flag}=") for value in (change.old, change.new))
        old, new = cut_around_difference(old, new, _VALUES_WIDTH)
        return f"{inline_code(f'{flag}={old}')} → {inline_code(new) if new else 'empty'}"
    cut = cut_around_difference(change.old, change.new, _VALUES_WIDTH)
    return " → ".join(inline_code(value) for value in cut if value)


def _item_names(value: MaybeValue) -> list[str]:
    """Return the names in a list of variables, containers or volumes; none for other values."""
    items = value if isinstance(value, list) else []
    names = [item.get("name") if isinstance(item, dict) else None for item in items]
    return [str(name) for name in names] if all(isinstance(n, str) for n in names) else []


def _field_phrase(change: Change, topic: Topic, decision: Decision) -> Phrase:
    if decision.subject in COMMENTS:
        field = short_field_name(decision)
        return Phrase("the comment on ", inline_code(field)) if field else Phrase("", "a comment")
    is_removed_setting = topic is Topic.REMOVED_SETTINGS
    sign = "" if is_removed_setting else _SIGNS[change.sign]
    if change.is_counted:
        return Phrase("", f"{inline_code(change.what)} changes in many lines")
    if change.sign == DELETED and isinstance(decision.local, dict | list):
        change = change._replace(old=value_text(decision, decision.local))
    values = _values(change)
    if values and (list_name := value_list_name(decision)):
        is_flag = (change.old or change.new).startswith("--")
        return Phrase(sign if is_flag else f"{sign}{escape(list_name)} ", values)
    # The name of a list item, such as a volume, says more than the start of its fields.
    is_named_item = decision.path and not isinstance(decision.path[-1], str)
    item = decision.local if change.sign == DELETED else decision.result
    if is_named_item and isinstance(item, dict) and isinstance(shown_value(decision, item), dict):
        values = ""
    if isinstance(item, list) and len(item) > 1 and change.sign != CHANGED and "…" in values:
        values += f" (all {len(item)})" if change.sign == DELETED else f" ({len(item)} items)"
    if change.sign != CHANGED and (item_names := _item_names(item)):
        values = abbreviate_names(list(map(inline_code, item_names)), most=_MAX_NAMES)
    if decision.path[:-1] == ("data",) and not decision.text:
        return Phrase(sign, f"{inline_code(redact(str(decision.path[-1])))} {values}".rstrip())
    if variable := variable_name(decision):
        return Phrase(f"{sign}env ", f"{inline_code(variable)} {values}".rstrip())
    if values:
        return Phrase(sign, f"{escape(change.what)} {values}")
    return Phrase(sign, inline_code(change.what))
