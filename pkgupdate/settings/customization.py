"""The `customize` rules of a policy, and the Kptfile's record of the rules that were applied."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.errors import Location, PackageError
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.settings.field_reader import FieldReader

ANY_REGISTRY: Final = "*"
REGISTRY_PLACEHOLDER: Final = "{registry}"
_RECORD_VERSION: Final = 1
_NAMESPACE: Final = regex(r"[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?")
_LABEL_VALUE: Final = regex(r"[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?")
_KEY_PREFIX: Final = regex(r"[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?")


class Customization(NamedTuple):
    """The rules by which a copy differs from upstream. docs/customize.md describes them."""

    namespaces: Mapping[str, str] = {}
    registries: Mapping[str, str] = {}
    labels: Mapping[str, str] = {}
    annotations: Mapping[str, str] = {}

    def __bool__(self) -> bool:
        return any(self)

    @property
    def sections(self) -> dict[str, dict[str, str]]:
        """The sections that have rules, as a policy file spells them."""
        return {name: dict(rules) for name, rules in self._asdict().items() if rules}

    def overridden_by(self, nearer: Customization) -> Customization:
        """Combine two sets of rules. For a key that both have, `nearer` wins."""
        return Customization(*({**far, **near} for far, near in zip(self, nearer, strict=True)))

    def without(self, other: Customization) -> Customization:
        """Return the rules that `other` lacks, or has with a different value."""
        sections = []
        for own, others in zip(self, other, strict=True):
            sections.append({key: value for key, value in own.items() if others.get(key) != value})
        return Customization(*sections)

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
    sections = {}
    for name, section in reader.field_nodes(node, Customization._fields).items():
        rules = reader.plain_value(section)
        path = f"customize.{name}"
        if rules is None:
            continue
        if not isinstance(rules, dict):
            raise reader.error("policy-shape", f"{path} must be a map", section, path=path)
        for key, value in rules.items():
            if hint := rule_problem(name, key, value):
                at = section.get(key) if isinstance(section, MappingNode) else None
                what = f"the rule for {key!r} is invalid"
                raise reader.error("policy-shape", what, at or section, path=path, hint=hint)
        sections[name] = rules
    return Customization(**sections)


def rule_problem(section: str, key: object, value: object) -> str:
    """Return how to correct a rule; empty if it is valid."""
    if not isinstance(key, str) or not isinstance(value, str):
        return 'write a string, in quotes if it is empty or looks like a number or boolean: "1"'
    if section == "namespaces":
        is_valid = _NAMESPACE.fullmatch(key) and (not value or _NAMESPACE.fullmatch(value))
        return "" if is_valid else 'write UPSTREAM-NAMESPACE: YOUR-NAMESPACE, or "" to remove it'
    if section == "registries":
        return _registry_rule_problem(key, value)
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


def format_record(rules: Customization) -> str:
    """Return the Kptfile annotation for the rules that the files follow; empty without rules."""
    if not rules:
        return ""
    return json.dumps({"version": _RECORD_VERSION, **rules.sections}, sort_keys=True)


def parse_record(text: str, file: str) -> Customization:
    """Read that annotation. Raises PackageError `kptfile-broken`."""
    if not text:
        return NO_CUSTOMIZATION
    try:
        sections = json.loads(text)
    except (ValueError, RecursionError):
        sections = None
    is_known = isinstance(sections, dict) and sections.pop("version", None) == _RECORD_VERSION
    if is_known and all(_is_valid_section(name, rules) for name, rules in sections.items()):
        return Customization(**sections)
    raise PackageError(
        "kptfile-broken",
        "the record of the applied customize rules cannot be read",
        where=Location(file),
        why="the annotation pkgupdate.dev/customized was edited, or a newer release wrote it",
        hint="restore it from Git, or upgrade pkgupdate",
    )


def _is_valid_section(name: str, rules: object) -> bool:
    if name not in Customization._fields or not isinstance(rules, dict):
        return False
    return not any(rule_problem(name, key, value) for key, value in rules.items())
