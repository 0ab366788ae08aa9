"""The merge key that is inferred for a list without a schema, and what it says about two items.

Other passes often reach the same match, so a merge hides most of these answers.
"""

import pytest

from pkgupdate.merge.match.inferred_keys import InferredKey, infer_key
from tests.merge.helpers import parse


def key_of(old: str, new: str) -> InferredKey | None:
    return infer_key(parse(f"[{old}]").data, parse(f"[{new}]").data)


# The items of both versions, and the key's field.
FIELDS = {
    "a subject that the default route lacks": (
        "{matchers: [team=db], continue: true}, {continue: true}",
        "matchers",
    ),
    "a label that all items have, before a subject that some lack": (
        "{title: CPU, id: cpu}, {title: Memory}",
        "title",
    ),
    "a map of labels to match": ("{match: {team: db}}, {match: {severity: info}}", "match"),
    "any string that differs": ("{weight: 1, zone: east}, {weight: 2, zone: west}", "zone"),
    "not a list with a number": ("{to_ports: [http, 81]}, {to_ports: [https, 444]}", None),
    "not just any string of a lone item": ("{zone: east}", None),
}


@pytest.mark.parametrize("name", FIELDS)
def test_key_is_the_best_distinguishing_field(name: str) -> None:
    items, field = FIELDS[name]
    key = key_of(items, items)
    assert (key and key.field) == field


def test_peers_of_a_lone_rule_are_no_key_beside_a_rule_without_peers() -> None:
    rule = "{from: [{podSelector: {app: web}}]}"
    assert key_of(rule, f"{rule}, {{ports: [{{port: 53}}]}}") is None


@pytest.mark.parametrize(
    ("items", "is_name"),
    [
        pytest.param("{resource: {name: cpu}}, {resource: {name: memory}}", True, id="subject"),
        pytest.param("{title: Latency}, {title: Errors}", True, id="label"),
        pytest.param("{zone: eu-west}, {zone: eu-north}", True, id="not-a-plain-word"),
        pytest.param("{zones: [east, eu-west]}, {zones: [north]}", True, id="list-with-a-name"),
        pytest.param("{action: replace}, {action: drop}", False, id="plain-word"),
    ],
)
def test_plain_word_is_a_name_only_in_a_known_field(items: str, is_name: bool) -> None:
    assert key_of(items, items).is_name_like(0) is is_name


def alerts(*severities: str) -> str:
    repeated = (f"{{alert: DiskFull, severity: {severity}}}" for severity in severities)
    return ", ".join((*repeated, "{alert: NodeDown, severity: page}"))


# The old and the new items, and whether the first of each share a key that the profile lists.
DECLARED = {
    "the same alert and severity": (alerts("warning", "page"), alerts("warning", "page"), True),
    "the same alert, a different severity": (
        alerts("warning", "page"),
        alerts("page", "warning"),
        False,
    ),
    "one more resource": ("{resources: [pods]}", "{resources: [pods, services]}", False),
    "an unknown field": ("{zone: east}, {zone: west}", "{zone: east}, {zone: west}", False),
}


@pytest.mark.parametrize("name", DECLARED)
def test_only_an_equal_value_of_a_known_field_declares_a_match(name: str) -> None:
    old, new, is_declared = DECLARED[name]
    assert key_of(old, new).shares_profile_field(0, 0) is is_declared


JOBS = "{resources: [jobs]}"
WEB = "{matchers: [team=web], receiver: web}"
DATABASE = "{matchers: [team=db, severity=page], receiver: dba}"
CANARY = "{matches: [{path: {value: /canary}}], backend: shop/web}"

# The old and the new items, and whether the first of each are different things: anywhere in the
# list, and if one took the other's place.
ITEMS = {
    "a repeated alert keeps its severity": (
        alerts("warning", "page"),
        alerts("warning", "page"),
        (False, False),
    ),
    "the only route keeps one matcher": (
        DATABASE,
        "{matchers: [team=db, severity=info], receiver: chat}",
        (False, False),
    ),
    "one of several routes keeps a unique matcher": (
        f"{DATABASE}, {WEB}",
        f"{{matchers: [team=db, severity=info], receiver: chat}}, {WEB}",
        (True, False),
    ),
    "two new routes have the kept matcher": (
        f"{DATABASE}, {WEB}",
        "{matchers: [team=db, severity=info], receiver: chat}, {matchers: [team=db, env=dev]}",
        (True, True),
    ),
    "a route changes nothing but its condition": (
        CANARY,
        CANARY.replace("/canary", "/beta"),
        (True, False),
    ),
    "a route changes its condition and its backend": (
        CANARY,
        "{matches: [{path: {value: /beta}}], backend: shop/api}",
        (True, True),
    ),
    "a route changes only how its path is matched": (
        "{matches: [{path: {type: Exact, value: /api}}], backend: web}",
        "{matches: [{path: {type: PathPrefix, value: /api}}], backend: api}",
        (False, False),
    ),
    "a matcher with spaces is not a script": (
        "{matchers: [team = db], receiver: dba}",
        "{matchers: [team = web], receiver: web}",
        (True, True),
    ),
    "a route becomes the default": (CANARY, "{backend: shop/web}", (False, False)),
    "the default route gets a condition": ("{backend: shop/web}", CANARY, (False, False)),
    "a default route to a different backend": (CANARY, "{backend: shop/api}", (True, True)),
    "a route instead of a different default": ("{backend: shop/api}", CANARY, (True, True)),
    "a rule gains many resources": (
        f"{{resources: [pods]}}, {JOBS}",
        f"{{resources: [pods, services, secrets]}}, {JOBS}",
        (False, False),
    ),
    "a rule gains a resource, and names a different object": (
        f"{{resources: [pods, services], resourceNames: [web]}}, {JOBS}",
        f"{{resources: [pods, services, secrets], resourceNames: [db]}}, {JOBS}",
        (True, False),
    ),
    "a script becomes one word": (
        "{run: make all, retries: 1}, {run: lint, retries: 1}",
        "{run: build, retries: 2}, {run: lint, retries: 1}",
        (True, False),
    ),
    "a renamed alert keeps its expression": (
        "{alert: DiskFull, expr: free < 10}",
        "{alert: NoSpace, expr: free < 10}",
        (False, False),
    ),
    "a shared word does not link items whose other fields differ": (
        "{id: build-web, timeout: 60}",
        "{id: build-api, timeout: 90}",
        (True, True),
    ),
    "an action gets a new version": (
        "{uses: actions/checkout@v3, timeout: 60}",
        "{uses: actions/checkout@v4, timeout: 90}",
        (False, False),
    ),
    "a list under `uses` is not an action": (
        "{uses: [db]}",
        "{uses: [db, cache]}",
        (False, False),
    ),
    "the domain of a member is not a version": (
        "{member: 'user:alice@shop.io'}",
        "{member: 'user:alice@corp.io'}",
        (True, True),
    ),
}


@pytest.mark.parametrize("name", ITEMS)
def test_key_distinguishes_an_edit_from_a_different_item(name: str) -> None:
    old, new, (anywhere, in_place) = ITEMS[name]
    key = key_of(old, new)
    assert key.are_different_items(0, 0) is anywhere
    assert key.are_different_items(0, 0, in_place=True) is in_place
