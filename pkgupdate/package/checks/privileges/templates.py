"""Search the new lines of templates for sensitive words, because templates cannot be parsed.

the new lines                                              a finding
`hostNetwork: {{ .Values.hostNetwork }}`                   yes
`hostNetwork: false`                                       no
an RBAC rule without tags: `*` on the package's own CRD    no
the same, but a tag may add to its resources               yes
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from textwrap import dedent
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.template_tags import TAG, is_statement
from pkgupdate.package.checks.privileges.versions import Versions
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.index import Manifest
from pkgupdate.references.rbac import Permission, PolicyRule, read_plain_rule
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex

_GRANTS_NOTHING: Final = regex(r"""[\s-]*(?:\w+: +false|scope: +["']\*["'])\s*(?:#.*)?""")
"""A switch that is off, or the default scope of a webhook's rule."""
_RULE_START: Final = regex(r"(?P<indent> *)- (?:apiGroups|resources|verbs):")


def new_template_words(
    before: Iterable[Manifest],
    after: Iterable[Manifest],
    versions: Versions,
    moves: Mapping[str, str],
) -> dict[str, list[str]]:
    """Return the sensitive words in the new lines of each file."""

    @cache
    def is_on_own_crd(permission: Permission) -> bool:
        from pkgupdate.package.checks.privileges.sensitive import Sensitivity

        return Sensitivity(versions.new, set()).is_on_own_crd(permission)

    # Lines are counted, since a second `privileged: true` is new too.
    old_lines: dict[str, Counter[str]] = defaultdict(Counter)
    for document in before:
        file = moves.get(document.file, document.file)
        old_lines[file].update(_searched_lines(document, is_on_own_crd))
    words_by_file: dict[str, list[str]] = defaultdict(list)
    for document in after:
        lines = Counter(_searched_lines(document, is_on_own_crd))
        new_lines = lines - old_lines[document.file]
        old_lines[document.file] -= lines
        if not new_lines or document.data:
            continue
        for word in _words_in(new_lines):
            words_by_file[document.file].append(word)
    return words_by_file


def _words_in(lines: Iterable[str]) -> list[str]:
    text = "\n".join(lines)
    return [word for word in profiles.names("privileges", "template_word") if word in text]


def _searched_lines(document: Manifest, is_on_own_crd: Callable[[Permission], bool]) -> list[str]:
    if "{{" not in document.text or "kind" not in document.text:
        return []
    lines = list(plain_lines(document.text))
    harmless: set[int] = set()
    for span, rule in _literal_rules(lines):
        permissions = list(rule.permissions())
        if permissions and all(map(is_on_own_crd, permissions)):
            harmless.update(span)
    kept = (line for number, line in enumerate(lines) if number not in harmless)
    return [line.strip() for line in kept if not _GRANTS_NOTHING.fullmatch(line)]


def _literal_rules(lines: Sequence[str]) -> Iterator[tuple[range, PolicyRule]]:
    """Yield the RBAC rules that have a sensitive word, and that no value can change."""
    for start, line in enumerate(lines):
        opening = _RULE_START.match(line)
        if opening is None:
            continue
        inside = opening["indent"] + " "
        end = start + 1
        while end < len(lines) and lines[end].startswith(inside) and "{{" not in lines[end]:
            end += 1
        if "{{" in line or not _words_in(lines[start:end]) or _may_continue(lines[end:], inside):
            continue
        fields = [line.replace("-", " ", 1), *lines[start + 1 : end]]
        for parsed in split_manifests("", dedent("\n".join(fields))):
            if rule := read_plain_rule(parsed.data):
                yield range(start, end), rule


def _may_continue(following: Sequence[str], inside: str) -> bool:
    """Return whether the next lines may add to a list item whose fields start with `inside`."""
    for line in following:
        text = TAG.sub(lambda tag: "" if is_statement(tag[0]) else tag[0], line)
        if text.strip() and not text.lstrip().startswith("#"):
            return text.startswith(inside) or text.lstrip().startswith("{{")
    return False
