"""Report references between resources that resolved before the update and no longer do.

Example: upstream renames a container port that a local Service targets.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cached_property
from re import Pattern
from typing import Final

from pkgupdate import profiles
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.references.index import PortTarget, Reference, ReferenceIndex
from pkgupdate.util.regex import regex

# Text filters that spare most updates from parsing anything.
_RELEVANT: Final = regex(r"[pP]ort|elector|ontainers")
_PORT: Final = regex(r"(?:name|[pP]ort)[\"']?: *[\"']?([\w.-]+)")
_KIND: Final = regex(r"(?m)^kind: *(\w+)")
_LABEL: Final = regex(r"([\w./-]+)[\"']?: *[\"']?([\w.-]+)")
_LABEL_MAP: Final = (
    r"(?m)(?:{names})[\"']?: *\{{[^}}]*\}}"  # flow style
    r"|^( *)[\"']?(?:{names})[\"']?: *(?:#.*)?(?:\n\1 +.*)+"
)
_LABELS: Final = regex(_LABEL_MAP.format(names="labels"))
_SELECTORS: Final = regex(_LABEL_MAP.format(names="selector|matchLabels|podSelector"))


class _ReferenceResolver:
    """Resolves references, assuming that kustomize adds any label that a kustomization contains."""

    def __init__(self, index: ReferenceIndex) -> None:
        self.index = index
        texts = map(index.text, filter(is_kustomization, index.paths))
        self._added = {label for text in texts for label in _LABEL.findall(text)}

    @cached_property
    def labels_by_owner(self) -> dict[str, dict[str, str]]:
        """The labels of each resource's first target."""
        return {
            target.owner.id: dict(target.labels) for target in reversed(self.index.port_targets)
        }

    def find_targets(self, ref: Reference) -> list[PortTarget]:
        return self.index.resolve(ref._replace(labels=ref.labels - self._added))

    def has_target(self, ref: Reference) -> bool:
        return any(not ref.port or ref.port in target.ports for target in self.find_targets(ref))


def dangling_ports_and_selectors(ctx: CheckContext) -> Iterator[Finding]:
    """Report ports and label selectors that lose their target, unless they dangle upstream too."""
    paths = [path for path in ctx.changed_files if _may_affect_references(ctx.local.text(path))]
    if not _removes_ports(ctx, paths) and not _removes_selected_labels(ctx, paths):
        return
    before, after, upstream = map(_ReferenceResolver, (ctx.local, ctx.result, ctx.upstream))
    for ref, owner in ctx.result.references.items():
        if after.has_target(ref) or not before.has_target(ref):
            continue
        if ref in ctx.upstream.references and not upstream.has_target(ref):
            continue
        if not ref.port:
            message = _dangling_selector_message(ref, before.find_targets(ref)[0], after)
            yield Finding(place_of(owner), message, ref.path)
        elif (targets := after.find_targets(ref)) or ref.name:  # otherwise the selector is reported
            yield Finding(place_of(owner), _dangling_port_message(ref, targets), ref.path)


def _may_affect_references(text: str) -> bool:
    if not _RELEVANT.search(text):
        return False
    kinds = _KIND.findall(text)
    return not kinds or any(kind not in profiles.names("references", "opaque") for kind in kinds)


def _removes_ports(ctx: CheckContext, paths: list[str]) -> bool:
    if not ctx.removes_pattern(_PORT, paths):
        return False
    return not _ports(ctx.local.for_files(paths)) <= _ports(ctx.result.for_files(paths))


def _ports(index: ReferenceIndex) -> set[tuple[str, str, str]]:
    ports: set[tuple[str, str, str]] = set()
    for target in index.port_targets:
        ports.update((target.kind, target.owner.id, port) for port in target.ports)
    return ports


def _removes_selected_labels(ctx: CheckContext, paths: list[str]) -> bool:
    before = _count_labels(_LABELS, map(ctx.local.text, paths))
    after = _count_labels(_LABELS, map(ctx.result.text, paths))
    removed = (before - after).keys()
    if not removed:
        return False
    for path in ctx.local.paths:
        text = ctx.result.text(path) or ctx.local.text(path)
        if _may_affect_references(text) and removed & _count_labels(_SELECTORS, [text]).keys():
            return True
    return False


def _count_labels(label_map: Pattern[str], texts: Iterable[str]) -> Counter[tuple[str, str]]:
    labels: Counter[tuple[str, str]] = Counter()
    for text in texts:
        for block in label_map.finditer(text):
            labels.update(_LABEL.findall(block[0]))
    return labels


def _dangling_port_message(ref: Reference, targets: list[PortTarget]) -> str:
    if not targets:
        return f"references {ref.kind} `{ref.name}`, which this update removes"
    owner, ports = targets[0].owner, sorted({port for target in targets for port in target.ports})
    others = f"; it has {', '.join(ports)}" if ports else ""
    return f"{owner.kind} {owner.name} no longer has port {ref.port}{others}"


def _dangling_selector_message(ref: Reference, old: PortTarget, result: _ReferenceResolver) -> str:
    new = result.labels_by_owner.get(old.owner.id)
    if new is None:
        state = "is removed"
    elif labels := [f"{key}: {new[key]}" for key, _ in sorted(ref.labels) if key in new]:
        state = f"has {', '.join(labels)}"
    else:
        state = "has different labels"
    return f"no longer selects any {ref.kind}; {old.owner.kind} {old.owner.name} {state}"
