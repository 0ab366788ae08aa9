"""Collect the gains of all kinds, and report each once."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.checks.privileges.accounts import may_change_access
from pkgupdate.package.checks.privileges.fields import field_gains
from pkgupdate.package.checks.privileges.guards import lost_guards
from pkgupdate.package.checks.privileges.versions import Gain, Versions
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import redact
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.regex import regex
from pkgupdate.verdict.reasons import ReasonName, review_finding

_MAX_NAMED: Final = 4
_NEW_WORDS: Final = "a template with new sensitive lines"
_IS_OFF: Final = regex(r"[\s-]*\w+: +false\s*(?:#.*)?")


def compare_privileges(
    before: Sequence[Manifest],
    after: Sequence[Manifest],
    all_resources: Callable[[], Iterable[Manifest]],
    moves: Mapping[str, str],
) -> Iterator[MergeWarning]:
    """See `new_privileges`."""
    versions = Versions(before, after, all_resources)
    gains = [*field_gains(versions), *lost_guards(versions)]
    if may_change_access(versions):
        from pkgupdate.package.checks.privileges.access import access_gains

        gains += access_gains(versions)
    by_finding = defaultdict(list)
    for gain in gains:
        by_finding[gain.resource.file, gain.resource.id, gain.what].append(gain)
    for (file, resource, what), instances in by_finding.items():
        message = _message(what, map(_with_holders, instances))
        # The package's own account is the usual answer, so only other holders need a name.
        details = (g.detail if g.is_for_own_accounts else _with_holders(g) for g in instances)
        brief = _message(what, details)
        finding = review_finding(ReasonName.NEW_PRIVILEGES, message, file, resource)
        yield finding if brief == message else finding._replace(brief=brief)
    yield from _template_privileges(before, after, moves)


def is_word_in_template(finding: MergeWarning) -> bool:
    """Return whether a finding comes from the search of a template's text."""
    return finding.check == ReasonName.NEW_PRIVILEGES and finding.message.startswith(_NEW_WORDS)


def _with_holders(gain: Gain) -> str:
    return f"{gain.detail} for {abbreviate_names(gain.holders)}" if gain.holders else gain.detail


def _message(what: str, details: Iterable[str]) -> str:
    unique = list(dict.fromkeys(details))
    # An RBAC rule has commas of its own.
    named = "; ".join(unique[:_MAX_NAMED])
    if len(unique) > _MAX_NAMED:
        named += f"; and {len(unique) - _MAX_NAMED} more"
    return redact(f"{what} ({named})")


def _template_privileges(
    before: Iterable[Manifest], after: Iterable[Manifest], moves: Mapping[str, str]
) -> Iterator[MergeWarning]:
    """Search the new lines of templates for words, because they cannot be parsed."""
    # Lines are counted, since a second `privileged: true` is new too.
    old_lines: dict[str, Counter[str]] = defaultdict(Counter)
    for document in before:
        old_lines[moves.get(document.file, document.file)].update(_template_lines(document))
    words_by_file: dict[str, list[str]] = defaultdict(list)
    for document in after:
        lines = Counter(_template_lines(document))
        new_lines = lines - old_lines[document.file]
        old_lines[document.file] -= lines
        if not new_lines or document.data:
            continue
        for word in profiles.names("privileges", "template_word"):
            if any(word in line for line in new_lines):
                words_by_file[document.file].append(word)
    for file, words in words_by_file.items():
        message = _message(_NEW_WORDS, words)
        yield review_finding(ReasonName.NEW_PRIVILEGES, message, file)


def _template_lines(document: Manifest) -> list[str]:
    if "{{" not in document.text or "kind" not in document.text:
        return []
    return [line.strip() for line in plain_lines(document.text) if not _IS_OFF.fullmatch(line)]
