"""The `customize` rules of a policy, and the Kptfile's record of the rules that were applied."""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.errors import Location, PackageError
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.settings.field_reader import FieldReader

ANY_REGISTRY: Final = "*"
REGISTRY_PLACEHOLDER: Final = "{registry}"
DROP: Final = "drop"
EDITION: Final = 2
"""Counts the changes to what a rule does. It is the version of the Kptfile's record."""
_WITH_INFERRED: Final = 3
"""The version of a record that also says which rules are in no policy, since `adopt` found them."""
_SECTIONS: Final = ("namespaces", "registries", "labels", "annotations", "digests")
_NAMESPACE: Final = regex(r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?")
_LABEL_VALUE: Final = regex(r"[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?")
_KEY_PREFIX: Final = regex(r"[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?")


class Customization(NamedTuple):
    """The rules by which a copy differs from upstream. docs/customize.md describes them.

    edition: files follow the rules as the release that recorded them understood them. The next
        update then changes the files as it does for a changed rule.
    """

    namespaces: Mapping[str, str] = {}
    registries: Mapping[str, str] = {}
    labels: Mapping[str, str] = {}
    annotations: Mapping[str, str] = {}
    digests: Mapping[str, str] = {}
    edition: int = EDITION

    def __bool__(self) -> bool:
        return bool(self.sections)

    @property
    def sections(self) -> dict[str, dict[str, str]]:
        """The sections that have rules, as a policy file spells them."""
        return {name: dict(getattr(self, name)) for name in _SECTIONS if getattr(self, name)}

    def overridden_by(self, nearer: Customization) -> Customization:
        """Combine two sets of rules. For a key that both have, `nearer` wins."""
        sections = {name: {**getattr(self, name), **getattr(nearer, name)} for name in _SECTIONS}
        return _with_sections(sections, nearer.edition)

    def without(self, other: Customization) -> Customization:
        """Return the rules that `other` lacks, or has with a different value."""
        sections = {}
        for name, own in self.sections.items():
            others = getattr(other, name)
            sections[name] = {key: value for key, value in own.items() if others.get(key) != value}
        return _with_sections(sections)

    def left_open_by(self, policy: Customization) -> Customization:
        """Return the rules about whose subject a policy says nothing."""

        def is_open(section: str, key: str, _value: str) -> bool:
            keys = getattr(policy, section)
            if section not in ("registries", "digests"):
                return key not in keys
            return not any(k == ANY_REGISTRY or f"{key}/".startswith(f"{k}/") for k in keys)

        return self.where(is_open)

    def where(self, is_wanted: Callable[[str, str, str], bool]) -> Customization:
        """Select rules by their section, key and value."""
        sections = {}
        for name, own in self.sections.items():
            sections[name] = {key: own[key] for key in own if is_wanted(name, key, own[key])}
        return _with_sections(sections)

    def describe(self) -> Iterator[str]:
        """Yield one line for each rule."""
        for old, new in self.namespaces.items():
            yield f"namespace {old} → {new or '(none)'}"
        for old, new in self.registries.items():
            yield f"registry {old} → {new}"
        for key, value in self.labels.items():
            yield f"label {key}: {value}"
        for key, value in self.annotations.items():
            yield f"annotation {key}: {value}"
        for prefix, action in self.digests.items():
            yield f"digests of {prefix}: {action}"


def _with_sections(
    sections: Mapping[str, Mapping[str, str]], edition: int = EDITION
) -> Customization:
    namespaces, registries, labels, annotations, digests = (
        sections.get(name, {}) for name in _SECTIONS
    )
    # Labels and annotations have meant the same in every edition.
    edition = edition if namespaces or registries else EDITION
    return Customization(namespaces, registries, labels, annotations, digests, edition)


NO_CUSTOMIZATION: Final = Customization()


def inherited_rules(nearest_first: Iterable[Customization]) -> Customization:
    """Combine the rules of a folder and its parents."""
    combined = NO_CUSTOMIZATION
    for rules in nearest_first:
        combined = rules.overridden_by(combined)
    return combined


def read_customization(reader: FieldReader, node: nodes.Node) -> Customization:
    """Read the `customize` section of a policy. Raises PolicyError."""
    from pkgupdate.document.nodes import Mapping as MappingNode

    if reader.plain_value(node) is None:
        return NO_CUSTOMIZATION
    sections: dict[str, dict[str, str]] = {}
    for name, section in reader.field_nodes(node, (*_SECTIONS, "inherit")).items():
        if name == "inherit":  # it is no rule, and `SettingsFile` has it
            continue
        rules = reader.plain_value(section)
        path = f"customize.{name}"
        if rules is None:
            continue
        if not isinstance(rules, dict):
            raise reader.error("policy-shape", f"{path} must be a map", section, path=path)
        sections[name] = {}
        for key, value in rules.items():
            rule = _normalized_rule(name, key, value)
            if hint := rule_problem(name, *rule):
                at = section.get(key) if isinstance(section, MappingNode) else None
                what = f"the rule for {key!r} is invalid"
                raise reader.error("policy-shape", what, at or section, path=path, hint=hint)
            sections[name][rule[0]] = rule[1]
    return _with_sections(sections)


def _normalized_rule(section: str, key: Any, value: Any) -> tuple[Any, Any]:
    """Accept a registry as people copy it from a browser: `https://GHCR.io/`."""

    from pkgupdate.references.image_ref import canonical_host

    def normalized(prefix: Any) -> Any:
        if not isinstance(prefix, str):
            return prefix
        host, slash, path = prefix.removeprefix("https://").rstrip("/").partition("/")
        return canonical_host(host) + slash + path

    if section == "registries":
        return normalized(key), normalized(value)
    return normalized(key) if section == "digests" else key, value


def rule_problem(section: str, key: object, value: object) -> str:
    """Return how to correct a rule; empty if it is valid."""
    if not isinstance(key, str) or not isinstance(value, str):
        return 'write a string, in quotes if it is empty or looks like a number or boolean: "1"'
    if section == "namespaces":
        is_valid = _NAMESPACE.fullmatch(key) and (not value or _NAMESPACE.fullmatch(value))
        return "" if is_valid else 'write UPSTREAM-NAMESPACE: YOUR-NAMESPACE, or "" to remove it'
    if section == "registries":
        return _registry_rule_problem(key, value)
    if section == "digests":
        is_known = (key == ANY_REGISTRY or _is_image_prefix(key)) and value in (DROP, "keep")
        return "" if is_known else 'write "*", or the start of a full image name, and drop or keep'
    prefix, slash, name = key.rpartition("/")
    if not _LABEL_VALUE.fullmatch(name) or (slash and not _KEY_PREFIX.fullmatch(prefix)):
        return "write a Kubernetes label or annotation key, such as example.com/team"
    if section == "labels" and value and not _LABEL_VALUE.fullmatch(value):
        return "a label value has at most 63 letters, digits, `-`, `_` and `.`"
    return ""


def _registry_rule_problem(source: str, target: str) -> str:
    if source != ANY_REGISTRY and not _is_image_prefix(source):
        return 'write "*", or the start of a full image name, such as docker.io/library'
    if not _is_image_prefix(target.replace(REGISTRY_PLACEHOLDER, "registry")):
        return f"write a host and an optional path: mirror.example.com/{REGISTRY_PLACEHOLDER}"
    return ""


def _is_image_prefix(prefix: str) -> bool:
    from pkgupdate.references.image_ref import has_registry, parse_image

    name = f"{prefix}/image"
    return has_registry(name) and parse_image(name) is not None


def format_record(rules: Customization, inferred: Customization = NO_CUSTOMIZATION) -> str:
    """Return the Kptfile annotation for the rules that the files follow; empty without rules.

    inferred: those of them that no policy has.
    """
    if not rules:
        return ""
    if inferred:
        declared = rules.without(inferred).sections
        record = {"version": _WITH_INFERRED, **declared, "inferred": inferred.sections}
        return json.dumps(record, sort_keys=True)
    # Earlier releases can go on reading a record that has only labels and annotations.
    version = rules.edition if rules.namespaces or rules.registries or rules.digests else 1
    return json.dumps({"version": version, **rules.sections}, sort_keys=True)


class RuleRecord(NamedTuple):
    """The rules that a package's files follow. inferred: those of them that no policy has."""

    applied: Customization = NO_CUSTOMIZATION
    inferred: Customization = NO_CUSTOMIZATION


def parse_record(text: str, file: str) -> RuleRecord:
    """Read that annotation. Raises PackageError `kptfile-broken`."""
    if not text:
        return RuleRecord()
    try:
        sections = json.loads(text)
    except ValueError, RecursionError:
        sections = None
    version = sections.pop("version", None) if isinstance(sections, dict) else None
    if version in range(1, EDITION + 1) and _are_valid_sections(sections):
        return RuleRecord(_with_sections(sections, int(version or EDITION)))
    if version == _WITH_INFERRED:
        inferred = sections.pop("inferred", None)
        if _are_valid_sections(sections) and _are_valid_sections(inferred):
            own = _with_sections(inferred)
            return RuleRecord(_with_sections(sections).overridden_by(own), own)
    raise PackageError(
        "kptfile-broken",
        "the record of the applied customize rules cannot be read",
        where=Location(file),
        why="the annotation pkgupdate.dev/customized was edited, or a newer release wrote it",
        hint="restore it from Git, or upgrade pkgupdate",
    )


def _are_valid_sections(sections: object) -> bool:
    if not isinstance(sections, dict):
        return False
    return all(_is_valid_section(name, rules) for name, rules in sections.items())


def _is_valid_section(name: str, rules: object) -> bool:
    if name not in _SECTIONS or not isinstance(rules, dict):
        return False
    return not any(rule_problem(name, key, value) for key, value in rules.items())
