"""Two additions without a merge key both stay, with a warning if they are nearly the same."""

import pytest

from tests.merge.helpers import merge, parse

# An original item, the additions of upstream and local, and whether they are nearly the same.
ADDITIONS = {
    "one address, and half of the fields": (
        "{url: 'http://loki'}",
        "{url: 'http://mimir', timeout: 5s}",
        "{url: 'http://mimir', timeout: 9s}",
        True,
    ),
    "one address, but few other fields": (
        "{url: 'http://loki'}",
        "{url: 'http://mimir', timeout: 5s, retries: 1}",
        "{url: 'http://mimir', timeout: 9s, retries: 3}",
        False,
    ),
    "one title": (
        "{title: CPU}",
        "{title: Memory, unit: bytes}",
        "{title: Memory, unit: percent}",
        True,
    ),
    "one nested address": (
        "{http: {url: 'http://loki'}}",
        "{http: {url: 'http://mimir', timeout: 5s}}",
        "{http: {url: 'http://mimir', timeout: 9s}}",
        True,
    ),
    "one address and category": (
        "{type: logs, url: 'http://loki'}",
        "{type: metrics, url: 'http://mimir', timeout: 5s}",
        "{type: metrics, url: 'http://mimir', timeout: 9s}",
        True,
    ),
    "only one category": (
        "{type: Pods, value: 4}",
        "{type: Percent, value: 10}",
        "{type: Percent, value: 50}",
        False,
    ),
    "no identifying field": (
        "{days: 1, copies: 1}",
        "{days: 7, copies: 2}",
        "{days: 7, copies: 3}",
        False,
    ),
    "different values in a known key": (
        "{key: spot, effect: NoSchedule}",
        "{key: dedicated, effect: NoSchedule, value: db}",
        "{key: dedicated, effect: NoSchedule, value: web}",
        False,
    ),
    "a known key that only one has in full": (
        "{key: spot, operator: Exists}",
        "{key: dedicated, operator: Exists, effect: NoSchedule}",
        "{key: dedicated, operator: Exists}",
        True,
    ),
    "a known key that the original has too": (
        "{alert: DiskFull, expr: free < 10}",
        "{alert: DiskFull, expr: inodes < 10, for: 5m}",
        "{alert: DiskFull, expr: inodes < 10, for: 9m}",
        True,
    ),
    "different empty maps": (
        "{logging: {}}",
        "{podSelector: {}}",
        "{namespaceSelector: {}}",
        False,
    ),
}


@pytest.mark.parametrize("name", ADDITIONS)
def test_nearly_equal_additions_get_a_warning(name: str) -> None:
    old, upstream, local, is_near = ADDITIONS[name]
    merged = merge(
        f"rules: [{old}]\n", f"rules: [{old}, {upstream}]\n", f"rules: [{old}, {local}]\n"
    )
    assert merged.data == parse(f"rules: [{old}, {local}, {upstream}]\n").data
    assert any(d.check == "possible-duplicate" for d in merged.decisions) is is_near
