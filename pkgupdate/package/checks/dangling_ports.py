"""Ports and labels that others in the package still use, although the merge took them away.

A Service finds its pods by their labels, and their port by name or number, as an Ingress does that
of its Service. Where one side changes the port or the labels, and the other one has its own idea of
who uses them, each document is right by itself, and together they reach nothing.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from re import Pattern
from typing import Any, Final, NamedTuple, TypeAlias

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.package.load.file_types import MERE_DATA, Route, is_kustomization, route_of
from pkgupdate.package.load.identity import Identity, identity_of_part
from pkgupdate.package.load.sources import Source, Sources
from pkgupdate.package.tree import FileState
from pkgupdate.paths import Keyed, Path, Segment
from pkgupdate.regex import regex

_POD: Final = "Pod"
_SERVICE: Final = "Service"
_IS_CONCERNED: Final = regex(r"[pP]ort|elector|ontainers")
_NAME: Final = regex(r"(?:name|[pP]ort)[\"']?: *[\"']?([\w.-]+)")
_KIND: Final = regex(r"(?m)^kind: *(\w+)")

_LABELS, _SELECTORS = (
    regex(
        rf"(?m)(?:{names})[\"']?: *\{{[^}}]*\}}"
        rf"|^( *)[\"']?(?:{names})[\"']?: *(?:#.*)?(?:\n\1 +.*)+"
    )
    for names in ("labels", "selector|matchLabels|podSelector")
)
"""Where a text has labels, and where it asks for them."""
_PAIR: Final = regex(r"([\w./-]+)[\"']?: *[\"']?([\w.-]+)")

_BY_LABELS: Final = {
    _SERVICE: ("selector", "ports", _POD),
    "NetworkPolicy": ("podSelector", "ingress", _POD),
    "PodDisruptionBudget": ("selector", "", _POD),
    "PodMonitor": ("selector", "podMetricsEndpoints", _POD),
    "ServiceMonitor": ("selector", "endpoints", _SERVICE),
}
"""Kinds that find others by their labels: the fields with the labels and the ports, and whom."""

_Labels: TypeAlias = frozenset[tuple[str, str]]
_Map: TypeAlias = dict[str, Any]


class _Target(NamedTuple):
    """Pods, or a service, with the names and numbers of their ports."""

    kind: str
    owner: Identity
    labels: _Labels
    ports: frozenset[str]


class _Use(NamedTuple):
    """A place that names a port of what it finds by a name or, without one, by labels.

    port: empty for the labels themselves.
    """

    owner: Identity
    path: Path
    port: str
    kind: str
    name: str = ""
    labels: _Labels = frozenset()

    def finds(self, target: _Target) -> bool:
        """Is it about this target? A monitor looks into other namespaces, too."""
        namespaces = {self.owner.namespace, target.owner.namespace} - {""}
        is_meant = target.owner.name == self.name if self.name else self.labels <= target.labels
        is_near = len(namespaces) < 2 or self.owner.kind.endswith("Monitor")
        return target.kind == self.kind and is_meant and is_near


class _Ports:
    """Who has ports and labels in some files, and who uses them.

    uses: with the file of each.
    added: what kustomizations may add to all labels.
    """

    def __init__(self, files: Iterable[tuple[str, str]]) -> None:
        self.targets: list[_Target] = []
        self.uses: dict[_Use, str] = {}
        self.added: set[tuple[str, str]] = set()
        for path, text in files:
            if is_kustomization(path):
                self.added.update(_PAIR.findall(text))
            if route_of(path) is Route.RESOURCES and _is_concerned(text):
                for part in Stream(text, name=path).parts:
                    identity = identity_of_part(part)
                    if (
                        identity
                        and identity.kind not in MERE_DATA
                        and _IS_CONCERNED.search(part.text)
                    ):
                        self._read(path, identity, part)

    def _read(self, path: str, identity: Identity, part: Part) -> None:
        with suppress(DocumentError):
            data = to_plain(part.document.data)
            self.targets += _targets_in(identity, data)
            self.uses |= dict.fromkeys(_uses_by_labels(identity, data), path)
            self.uses |= dict.fromkeys(_uses_by_name(identity, data), path)

    @property
    def offered(self) -> set[tuple[str, Identity, str]]:
        """All ports, with whom they are of."""
        return {(kind, owner, port) for kind, owner, _, ports in self.targets for port in ports}

    def found_by(self, use: _Use) -> list[_Target]:
        """What the use is about."""
        asked = use._replace(labels=use.labels - self.added)
        return [target for target in self.targets if asked.finds(target)]

    def has(self, use: _Use) -> bool:
        """Is there such a port, or anything with such labels?"""
        return any(not use.port or use.port in target.ports for target in self.found_by(use))


def lost_uses(results: Mapping[str, FileState | None], sources: Sources) -> Iterator[Decision]:
    """Say who names a port, or asks for labels, that were there before the merge and are gone.

    What upstream has so itself is no matter of the merge.

    results: what the files that the merge touched end as (None: they go).
    """
    _, upstream, local = sources
    touched = {path: (decode(s.content) if s else "") or "" for path, s in results.items()}
    had = {path: local.text(path) or "" for path in touched}
    had = {
        path: text for path, text in had.items() if _is_concerned(text) and text != touched[path]
    }
    has = {path: touched[path] for path in had}
    if not _have_lost_ports(had, has) and not _have_lost_labels(had, has, local):
        return
    files = {path: local.text(path) or "" for path in local.paths}
    before, after = _Ports(files.items()), _Ports((files | touched).items())
    lost = [
        use
        for use in after.uses
        if before.has(use) and not after.has(use)
        if use.name or not use.port or after.found_by(use)
    ]
    there = _Ports((path, upstream.text(path) or "") for path in upstream.paths if lost)
    for use in lost:
        if use not in there.uses or there.has(use):
            place = Place(after.uses[use], str(use.owner))
            note = (
                _note(use, after.found_by(use)) if use.port else _note_on_labels(use, before, after)
            )
            yield remark(Case(place, use.path), Rule.DELETE_EDIT, note)


def _is_concerned(text: str) -> bool:
    """May the text have ports or labels of pods? Large ones are mostly data."""
    return _IS_CONCERNED.search(text) is not None and not MERE_DATA.issuperset(
        _KIND.findall(text) or [""]
    )


def _have_lost_ports(before: Mapping[str, str], after: Mapping[str, str]) -> bool:
    """Is a port gone from files that the merge touched?"""
    if not any(_names_in(text) - _names_in(after[path]) for path, text in before.items()):
        return False
    return not _Ports(before.items()).offered <= _Ports(after.items()).offered


def _have_lost_labels(before: Mapping[str, str], after: Mapping[str, str], local: Source) -> bool:
    """Are labels gone from files that the merge touched, for which something here still asks?"""
    had, has = (_pairs_in(_LABELS, side.values()) for side in (before, after))
    lost = (had - has).keys()
    texts = (after.get(path) or local.text(path) or "" for path in (local.paths if lost else ()))
    return any(
        not lost.isdisjoint(_pairs_in(_SELECTORS, [text])) for text in texts if _is_concerned(text)
    )


def _pairs_in(places: Pattern[str], texts: Iterable[str]) -> Counter[tuple[str, str]]:
    """How often there are labels of some name and value."""
    found = (place[0] for text in texts for place in places.finditer(text))
    return Counter(pair for labels in found for pair in _PAIR.findall(labels))


def _names_in(text: str) -> Counter[str]:
    """All that may name a port."""
    return Counter(_NAME.findall(text))


def _note(use: _Use, found: list[_Target]) -> str:
    if not found:
        return f"there is no {use.kind} {use.name} any more"
    ports = sorted({port for target in found for port in target.ports})
    others = f"; it has {', '.join(ports)}" if ports else ""
    return f"{found[0].owner.kind} {found[0].owner.name} has no port {use.port} any more{others}"


def _note_on_labels(use: _Use, before: _Ports, after: _Ports) -> str:
    owner = before.found_by(use)[0].owner
    labels = [dict(target.labels) for target in after.targets if target.owner == owner]
    now = [
        f"{key}: {labels[0][key]}" for key, _ in sorted(use.labels) if labels and key in labels[0]
    ]
    what = f"has {', '.join(now)}" if now else "has other labels" if labels else "is gone"
    return f"finds no {use.kind} any more; {owner.kind} {owner.name} {what}"


def _targets_in(owner: Identity, data: _Map) -> Iterator[_Target]:
    if owner.kind == _SERVICE:
        ports = _texts(_items(data, "spec", "ports"), "name", "port")
        yield _Target(_SERVICE, owner, _labels(data, "metadata", "labels"), ports)
    for _, pod in _maps(data):
        if containers := _items(pod, "spec", "containers"):
            containers += _items(pod, "spec", "initContainers")
            offered = [port for container in containers for port in _items(container, "ports")]
            labels = _labels(pod, "metadata", "labels")
            yield _Target(_POD, owner, labels, _texts(offered, "name", "containerPort"))


def _uses_by_labels(owner: Identity, data: _Map) -> Iterator[_Use]:
    """The ports that a Service, a policy or a monitor names, of all that has some labels."""
    if owner.kind not in _BY_LABELS:
        return
    selector, field, kind = _BY_LABELS[owner.kind]
    labels = _labels(data, "spec", selector, "matchLabels")
    if owner.kind == _SERVICE:
        labels = _labels(data, "spec", selector)
        if not labels:
            return  # it is for something outside of the cluster
    if labels:
        yield _Use(owner, ("spec", selector), "", kind, labels=labels)
    for path, entry in _maps(_at(data, "spec", field), ("spec", field)):
        key = "targetPort" if owner.kind == _SERVICE and "targetPort" in entry else "port"
        if key in entry:
            yield _Use(owner, (*path, key), str(entry[key]), kind, labels=labels)


def _uses_by_name(owner: Identity, data: _Map) -> Iterator[_Use]:
    """The ports of services that an Ingress, a route or a webhook names."""
    for path, entry in _maps(data):
        service = entry.get("service")
        if isinstance(service, dict) and "port" in service:
            path, name, port = (*path, "service"), service.get("name"), service["port"]
        elif path[-2:-1] == ("backendRefs",) and "port" in entry:
            name, port = entry.get("name"), entry["port"]
        elif path == ("spec",) and owner.group == "route.openshift.io":
            name, port = _at(entry, "to", "name"), _at(entry, "port", "targetPort")
        else:
            continue
        port = next(iter(port.values()), "") if isinstance(port, dict) else port
        if isinstance(name, str) and port:
            yield _Use(owner, (*path, "port"), str(port), _SERVICE, name)


def _at(data: Any, *keys: str) -> Any:
    for key in keys:
        data = data.get(key) if isinstance(data, dict) else None
    return data


def _items(data: Any, *keys: str) -> list[_Map]:
    """The maps in a list."""
    found = _at(data, *keys)
    return [item for item in found if isinstance(item, dict)] if isinstance(found, list) else []


def _labels(data: Any, *keys: str) -> _Labels:
    found = _at(data, *keys)
    labels = found if isinstance(found, dict) else {}
    return frozenset((key, str(value)) for key, value in labels.items())


def _texts(items: Iterable[_Map], *keys: str) -> frozenset[str]:
    return frozenset(str(item[key]) for item in items for key in keys if key in item)


def _maps(data: Any, path: Path = ()) -> Iterator[tuple[Path, _Map]]:
    """All maps, with their places."""
    if isinstance(data, dict):
        yield path, data
        for key, value in data.items():
            yield from _maps(value, (*path, key))
    elif isinstance(data, list):
        for i, item in enumerate(data):
            name = item.get("name") if isinstance(item, dict) else None
            segment: Segment = Keyed((("name", name),)) if isinstance(name, str) else i
            yield from _maps(item, (*path, segment))
