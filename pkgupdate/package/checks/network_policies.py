"""Decide what NetworkPolicies allow, and whether one allows more than its earlier version.

Source: NetworkPolicySpec in the Kubernetes API reference. Only a rule that visibly includes another
covers it, so several narrow rules do not add up to a wide one.
"""

from collections.abc import Mapping, Sequence
from ipaddress import ip_network
from itertools import chain, product
from typing import Any, Final

from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import labels_at_path
from pkgupdate.util.listing import abbreviate_names

_PEER_FIELDS: Final = {"ingress": "from", "egress": "to"}
_MAX_DESCRIBED: Final = 2


def widened_traffic(old: Any, new: Any) -> dict[str, str]:
    """Return the directions in which the new `spec` may allow more: `ingress` and `egress`.

    Each has words for its first new traffic, such as `from any peer on port 5558`, if there is any.
    """
    # Pods that leave the selector lose their isolation, and those that join it gain its rules.
    old_pods, new_pods = _terms(old, "podSelector"), _terms(new, "podSelector")
    widened = {}
    for direction in _PEER_FIELDS:
        before, after = _allowed(old, direction), _allowed(new, direction)
        added = [pair for pair in after or () if not any(_covers(r, pair) for r in before or ())]
        if before is None:
            is_wider = bool(after)  # another policy may have denied this traffic
        elif after is None:
            is_wider = True
        elif old_pods == new_pods:
            is_wider = bool(added)
        else:
            is_wider = bool(after) or not new_pods <= old_pods
        if is_wider:
            widened[direction] = _traffic_words(added, direction) if added else ""
    return widened


def selects_pod(spec: Any, labels: Mapping[str, str]) -> bool:
    """Return whether a policy applies to a pod in its namespace."""
    for expression in field_values(spec, "podSelector.matchExpressions.*"):
        value = labels.get(str(value_at_path(expression, "key")))
        operator = value_at_path(expression, "operator")
        has_value = value in [*map(str, field_values(expression, "values.*"))]
        matches = has_value if operator in ("In", "NotIn") else value is not None
        if matches == (operator in ("NotIn", "DoesNotExist")):
            return False
    return labels_at_path(spec, "podSelector.matchLabels") <= labels.items()


def isolates(specs: Sequence[Any], direction: str) -> bool:
    """Return whether the policies of a pod deny it any traffic in a direction."""
    allowed = _allowed_by_all(specs, direction)
    return allowed is not None and (None, None) not in allowed


def admits_port(specs: Sequence[Any], number: int, name: str, protocol: str) -> bool:
    """Return whether the policies of a pod let any peer reach one of its ports."""
    allowed = _allowed_by_all(specs, "ingress")
    if allowed is None:
        return True
    spellings = [{"port": port, "protocol": protocol} for port in (number, name) if port]
    return any(_covers_port(rule, port) for (_, rule), port in product(allowed, spellings))


def _allowed_by_all(specs: Sequence[Any], direction: str) -> list[tuple[Any, Any]] | None:
    """Policies add up."""
    isolating = [pairs for spec in specs if (pairs := _allowed(spec, direction)) is not None]
    return list(chain.from_iterable(isolating)) if isolating else None


def _traffic_words(pairs: list[tuple[Any, Any]], direction: str) -> str:
    words = (f"{_peer_words(peer)} on {_port_words(port)}" for peer, port in pairs)
    listed = abbreviate_names(list(dict.fromkeys(words)), most=_MAX_DESCRIBED)
    return f"{_PEER_FIELDS[direction]} {listed}"


def _peer_words(peer: Any) -> str:
    if peer is None:
        return "any peer"
    if cidr := value_at_path(peer, "ipBlock.cidr"):
        return str(cidr)
    pods = _selector_words(peer, "podSelector", "pods")
    if value_at_path(peer, "namespaceSelector") is None:
        return f"{pods} in its namespace"
    return f"{pods} in {_selector_words(peer, 'namespaceSelector', 'namespaces')}"


def _selector_words(peer: Any, selector: str, things: str) -> str:
    if not _terms(peer, selector):
        return f"all {things}"
    labels = sorted(labels_at_path(peer, f"{selector}.matchLabels"))
    named = ",".join(f"{key}={value}" for key, value in labels)
    return f"{things} with {named}" if named else f"selected {things}"


def _port_words(port: Any) -> str:
    numbers = field_values(port, "port", "endPort")
    return f"port {'-'.join(map(str, numbers))}" if numbers else "any port"


def _allowed(spec: Any, direction: str) -> list[tuple[Any, Any]] | None:
    """Return the pairs of a peer and a port, where None means all; None without isolation."""
    rules = field_values(spec, f"{direction}.*")
    types = field_values(spec, "policyTypes.*")
    applies = direction.title() in types if types else direction == "ingress" or bool(rules)
    if not applies:
        return None
    pairs: list[tuple[Any, Any]] = []
    for rule in rules:
        peers = field_values(rule, f"{_PEER_FIELDS[direction]}.*")
        pairs += product(peers or [None], field_values(rule, "ports.*") or [None])
    return pairs


def _covers(old: tuple[Any, Any], new: tuple[Any, Any]) -> bool:
    return _covers_peer(old[0], new[0]) and _covers_port(old[1], new[1])


def _covers_peer(old: Any, new: Any) -> bool:
    if old is None or old == new:
        return True
    old_block, new_block = value_at_path(old, "ipBlock"), value_at_path(new, "ipBlock")
    if new is None or old_block or new_block:
        return bool(old_block and new_block) and _covers_block(old_block, new_block)
    selector = "namespaceSelector"
    # Without that selector, a peer means the policy's own namespace. An empty one means all.
    has_old, has_new = (value_at_path(peer, selector) is not None for peer in (old, new))
    covers_namespaces = _terms(old, selector) <= _terms(new, selector) and has_old >= has_new
    return covers_namespaces and _terms(old, "podSelector") <= _terms(new, "podSelector")


def _terms(parent: Any, selector: str) -> set[object]:
    """Return the requirements of a selector. Each further one selects less."""
    expressions = (
        (
            *(str(value_at_path(e, key)) for key in ("key", "operator")),
            *sorted(map(str, field_values(e, "values.*"))),
        )
        for e in field_values(parent, f"{selector}.matchExpressions.*")
    )
    return {*labels_at_path(parent, f"{selector}.matchLabels"), *expressions}


def _covers_block(old: Any, new: Any) -> bool:
    try:
        outer, *old_holes = _networks(old)
        inner, *new_holes = _networks(new)
    except ValueError:
        return False

    def contains(wide: Any, narrow: Any) -> bool:
        return bool(wide.version == narrow.version and wide.supernet_of(narrow))

    return contains(outer, inner) and all(
        not hole.overlaps(inner) or any(contains(kept, hole) for kept in new_holes)
        for hole in old_holes
    )


def _networks(block: Any) -> list[Any]:
    """Return the network of an `ipBlock`, and then its exceptions."""
    return [ip_network(str(cidr), strict=False) for cidr in field_values(block, "cidr", "except.*")]


def _covers_port(old: Any, new: Any) -> bool:
    if old is None or new is None:
        return old is None
    if (value_at_path(old, "protocol") or "TCP") != (value_at_path(new, "protocol") or "TCP"):
        return False
    old_start, new_start = value_at_path(old, "port"), value_at_path(new, "port")
    old_end = value_at_path(old, "endPort") or old_start
    new_end = value_at_path(new, "endPort") or new_start
    if all(isinstance(port, int) for port in (old_start, old_end, new_start, new_end)):
        return bool(old_start <= new_start and new_end <= old_end)
    return old_start is None or (old_start, old_end) == (new_start, new_end)
