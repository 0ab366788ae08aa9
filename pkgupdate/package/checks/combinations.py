"""Report fields that are valid on each side but not together. See `profiles/validation.toml`."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import combinations
from typing import Any, Final

from pkgupdate import profiles
from pkgupdate.limits import MIN_PARALLEL_CHARACTERS
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.patches import is_patch
from pkgupdate.paths import Path
from pkgupdate.profiles import Row
from pkgupdate.references.fields import (
    evaluate_condition,
    field_values,
    find_fields,
    rule_field_paths,
    value_at_path,
)
from pkgupdate.references.index import Manifest, labels_at_path
from pkgupdate.schema.quantity import parse_quantity


def invalid_combinations(ctx: CheckContext) -> Iterator[Finding]:
    """Report violations in the result that neither the local nor the upstream version has."""
    custom = ({**row, "unions": [row["fields"]]} for row in ctx.policy_table_rows("unions"))
    rows = [*profiles.rows("validation", "rules"), *custom]

    def violations_of_side(index: int) -> list[tuple[Path, str]]:
        return list(dict.fromkeys(_find_violations(ctx.resources_from_both_sides[index][0], rows)))

    done = {}
    if sum(len(new.text) for new, _ in ctx.resources_from_both_sides) >= MIN_PARALLEL_CHARACTERS:
        from pkgupdate.package.workers import map_in_workers, worker_count

        done = map_in_workers(
            violations_of_side, range(len(ctx.resources_from_both_sides)), worker_count()
        )
    for index, (new, sides) in enumerate(ctx.resources_from_both_sides):
        found = done[index] if index in done else violations_of_side(index)
        if not found or is_patch(new, ctx.result):
            continue
        known: Counter[str] = Counter()
        for side in sides:
            known |= Counter(
                _without_quantities(message) for _, message in set(_find_violations(side, rows))
            )
        introduced = Counter(_without_quantities(message) for _, message in found) - known
        yield from (
            Finding(place_of(new), text, at)
            for at, text in found
            if _without_quantities(text) in introduced
        )


def _without_quantities(message: str) -> str:
    """Drop the quantities from a message: a violation with different amounts is not new."""
    return re.sub(r" \([^()]*\)", "", message)


def _find_violations(manifest: Manifest, rows: Sequence[Row]) -> Iterator[tuple[Path, str]]:
    types: dict[str, list[tuple[Path, Any]]] = {}
    for row in rows:
        if "within" in row:
            parents = types.get(row["within"], ())
            found = [
                x
                for at, data in parents
                for p in rule_field_paths(row)
                for x in find_fields(data, p, at)
            ]
        elif manifest.is_built_in or "group" in row or "table" in row:
            found = list(manifest.values_matching_rule(row))
        else:
            continue
        for path, data in found:
            if isinstance(data, dict) and all(
                evaluate_condition(data, c) for c in row.get("when", ())
            ):
                types.setdefault(row.get("type", ""), []).append((path, data))
                yield from ((path, message) for message in _evaluate_rule(row, data))


def _evaluate_rule(row: Row, data: Any) -> Iterator[str]:
    for group in (*row.get("unions", ()), *row.get("choices", ())):
        present = [field for field in group if evaluate_condition(data, field)]
        if len(present) > 1:
            yield f"{' and '.join(map(_quote_path, present))} exclude each other"
        elif not present and group in row.get("choices", ()):
            yield f"one of {', '.join(map(_quote_path, group))} is required"
    for group in row.get("forbidden", ()):
        if all(evaluate_condition(data, condition) for condition in group):
            context = () if "type" in row else row.get("when", ())
            facts = dict.fromkeys(
                _describe_condition(data, condition) for condition in (*group, *context)
            )
            yield f"not allowed: {' while '.join(facts)}"
    for column, rule in (
        ("ordered", _check_value_order),
        ("unique", _check_unique_items),
        ("members", _check_membership),
    ):
        for entry in row.get(column, ()):
            yield from rule(data, entry)
    for name in row.get("code", ()):
        yield from _CODE[name](data)


def _quote_path(path: str) -> str:
    return f"`{path.strip('*.').replace('.*', '[]')}`"


def _describe_condition(data: Any, condition: str) -> str:
    """Describe the field that a condition is about."""
    path, _, wanted = condition.lstrip("!").partition("=")
    found = [str(v).lower() if isinstance(v, bool) else v for v in field_values(data, path)]
    value = next((v for v in found if v in wanted.split("|")), found[0] if found else "unset")
    return f"{_quote_path(path)} is {'set' if isinstance(value, dict | list) else value}"


def _quantity_exceeds(low: Any, high: Any) -> bool:
    one, other = parse_quantity(low), parse_quantity(high)
    return one is not None and other is not None and one > other


def _field_or_default(data: Any, field: str) -> Any:
    path, has_default, default = field.partition("=")
    return default if (value := value_at_path(data, path)) is None and has_default else value


def _check_value_order(data: Any, fields: Any) -> Iterator[str]:
    high, name = _field_or_default(data, fields[1]), fields[1].partition("=")[0]
    for low in field_values(data, fields[0]):
        if _quantity_exceeds(low, high):
            yield f"{_quote_path(fields[0])} ({low}) exceeds `{name}` ({high})"


def _check_unique_items(data: Any, rule: Any) -> Iterator[str]:
    items = (
        item for item in field_values(data, *rule["items"]) if value_at_path(item, rule["keys"][0])
    )
    counts = Counter(
        tuple(str(_field_or_default(item, key)) for key in rule["keys"]) for item in items
    )
    for key, count in counts.items():
        if count > 1:
            yield f"{count} {_quote_path(rule['items'][0])} have the {rule['keys'][0]} {key[0]}"


def _check_membership(data: Any, rule: Any) -> Iterator[str]:
    used = field_values(data, rule["use"])
    defined = field_values(data, *rule["of"]) if used else []
    for name in used:
        if name not in defined:
            field, allowed = _quote_path(rule["use"]), _quote_path(rule["of"][0])
            yield f"{field} is {name}, which is not in {allowed}"


def _check_requests_within_limits(container: Any) -> Iterator[str]:
    limits = dict(labels_at_path(container, "resources.limits"))
    requests = dict(labels_at_path(container, "resources.requests"))
    names = {name.partition("-")[0] for name in limits | requests}
    if "hugepages" in names and names.isdisjoint(("cpu", "memory")):
        yield "huge pages need a request or limit for cpu or memory"
    for name, request in sorted(requests.items()):
        limit = limits.get(name)
        if _quantity_exceeds(request, limit):
            yield f"the {name} request ({request}) exceeds its limit ({limit})"
        elif ("/" in name or name.startswith("hugepages-")) and (
            not limit or _quantity_exceeds(limit, request)
        ):
            yield f"the {name} request ({request}) needs an equal limit"


def _check_pod_resources(pod: Any) -> Iterator[str]:
    yield from _check_requests_within_limits(pod)
    for name in ("cpu", "memory") if "resources" in pod else ():
        limit, request = f"resources.limits.{name}", f"resources.requests.{name}"
        yield from _check_value_order(pod, (f"containers.*.{limit}", limit))
        total = sum(
            parse_quantity(amount) or 0 for amount in field_values(pod, f"containers.*.{request}")
        )
        if total > (parse_quantity(value_at_path(pod, request)) or total):
            yield f"the containers request more {name} than the pod"


def _check_host_network(pod: Any) -> Iterator[str]:
    if not evaluate_condition(pod, "hostNetwork"):
        return
    for port in field_values(pod, "containers.*.ports.*"):
        if (host := value_at_path(port, "hostPort")) and host != value_at_path(
            port, "containerPort"
        ):
            yield f"with `hostNetwork`, hostPort {host} must equal its containerPort"


def _check_sysctls(pod: Any) -> Iterator[str]:
    for name in field_values(pod, "securityContext.sysctls.*.name"):
        for row in profiles.rows("validation", "sysctls"):
            if str(name).startswith(tuple(row["prefixes"])) and evaluate_condition(
                pod, row["not_with"]
            ):
                yield f"the sysctl {name} is not allowed with `{row['not_with']}`"


def _check_devices(container: Any) -> Iterator[str]:
    mounted = field_values(container, "volumeMounts.*.name", "volumeMounts.*.mountPath")
    for used in field_values(container, "volumeDevices.*.name", "volumeDevices.*.devicePath"):
        if used in mounted:
            yield f"{used} is in both `volumeMounts` and `volumeDevices`"


def _check_block_volumes(pod: Any) -> Iterator[str]:
    devices = field_values(pod, "*.*.volumeDevices.*.name")
    for volume in field_values(pod, "volumes.*"):
        if value_at_path(volume, "name") in devices and not field_values(
            volume, "persistentVolumeClaim", "ephemeral"
        ):
            yield f"`volumeDevices` uses the volume {volume['name']}, which is not a claim"


def _check_selector(spec: Any) -> Iterator[str]:
    labels = dict(labels_at_path(spec, "template.metadata.labels"))
    unmet = [
        key
        for key, value in labels_at_path(spec, "selector.matchLabels")
        if labels.get(key) != value
    ]
    for term in field_values(spec, "selector.matchExpressions.*"):
        key, operator = str(value_at_path(term, "key")), value_at_path(term, "operator")
        found = (
            labels.get(key) in field_values(term, "values.*")
            if value_at_path(term, "values")
            else key in labels
        )
        if found != (operator in ("In", "Exists")):
            unmet.append(key)
    for key in sorted(unmet):
        yield f"`selector` does not match the template's label `{key}`"


def _check_progress_deadline(spec: Any) -> Iterator[str]:
    ready, deadline = (
        value_at_path(spec, "minReadySeconds"),
        _field_or_default(spec, "progressDeadlineSeconds=600"),
    )
    if _quantity_exceeds(ready, deadline) or str(ready) == str(deadline):
        yield f"`progressDeadlineSeconds` ({deadline}) must exceed `minReadySeconds` ({ready})"


def _check_port_names(spec: Any) -> Iterator[str]:
    ports = field_values(spec, "ports.*")
    if len(ports) > 1 and not all(value_at_path(port, "name") for port in ports):
        yield "with several `ports`, each needs a name"


def _check_limit_range(limit: Any) -> Iterator[str]:
    for low, high in combinations(("min", "defaultRequest", "default", "max"), 2):
        bounds = dict(labels_at_path(limit, high))
        for name, amount in sorted(labels_at_path(limit, low)):
            if _quantity_exceeds(amount, bounds.get(name)):
                yield f"`{low}.{name}` ({amount}) exceeds `{high}.{name}` ({bounds[name]})"


def _check_data_keys(config_map: Any) -> Iterator[str]:
    text, binary = (dict(labels_at_path(config_map, field)) for field in ("data", "binaryData"))
    for key in sorted(text.keys() & binary.keys()):
        yield f"the key `{key}` is in both `data` and `binaryData`"


_CODE: Final[Mapping[str, Callable[[Any], Iterator[str]]]] = {
    "requests": _check_requests_within_limits,
    "pod_resources": _check_pod_resources,
    "host_network": _check_host_network,
    "sysctls": _check_sysctls,
    "devices": _check_devices,
    "block_volumes": _check_block_volumes,
    "selector": _check_selector,
    "progress_deadline": _check_progress_deadline,
    "port_names": _check_port_names,
    "limit_range": _check_limit_range,
    "data_keys": _check_data_keys,
}
