"""Each case in which a changed list item is, or is not, the old one."""

import pytest
import yaml

from pkgupdate.document.values import from_plain
from pkgupdate.merge.match.same_item import (
    is_edit_of_same_value,
    is_still_same_item,
    renamed_namespaces,
)
from tests.merge.helpers import merge

PEER, OTHER_PEER = ({"podSelector": {"matchLabels": {"app": app}}} for app in ("web", "ads"))
ALERT = {"alert": "DiskFull", "expr": "free < 10", "for": "5m"}
PLAIN, REWRITTEN = {"a": "one", "b": "two", "c": "three"}, {"a": "x", "b": "y", "c": "z"}
ENDPOINT = {"scheme": "http", "interval": "30s", "timeout": "5s", "job": "web", "zone": "east"}

SAME_ITEMS = {
    "`from` is not a list of peers": ({"from": "here", "port": 80}, {"from": "there", "port": 80}),
    "a recipient becomes a list": (
        {"to": "ops@example.com", "port": 25},
        {"to": ["dev@example.com"], "port": 25},
    ),
    "a list of recipients becomes one": (
        {"to": ["ops@example.com"], "port": 25},
        {"to": "dev@example.com", "port": 25},
    ),
    "only the label stays": (ALERT, {"alert": "DiskFull", "expr": "up == 0", "for": "1h"}),
    "renamed, with an empty map": (
        {"name": "tmp", "emptyDir": {}},
        {"name": "scratch", "emptyDir": {}},
    ),
    "a new version of an action, with new inputs": (
        {"uses": "actions/setup-go@v4", "with": {"go-version": "1.21"}},
        {"uses": "actions/setup-go@v5", "with": {"go-version": "1.22"}},
    ),
    "most fields stay": (ENDPOINT, ENDPOINT | {"interval": "1m", "timeout": "10s"}),
    "a program moves": ({"run": "/usr/bin/server"}, {"run": "/bin/server"}),
    "most words of a list stay": ({"items": ["a", "b", "c"]}, {"items": ["a", "b", "d"]}),
    "most fields in a list stay": ({"items": [PLAIN]}, {"items": [PLAIN | {"c": "z"}]}),
    "an empty list is filled": ({"args": []}, {"args": ["--tls"]}),
    "a list shrinks to one word": ({"verbs": ["get", "list", "watch"]}, {"verbs": ["get"]}),
    "a list grows from one field": ({"ports": [{"port": 80}]}, {"ports": [{"port": 80}, PLAIN]}),
    "a map becomes a scalar": ({"path": "patch.yaml"}, "patch.yaml"),
    "a scalar becomes a map": ("patch.yaml", {"path": "patch.yaml"}),
}
DIFFERENT_ITEMS = {
    "a different peer": ({"from": [PEER], "port": 80}, {"from": [OTHER_PEER], "port": 80}),
    "no value stays": (PLAIN, REWRITTEN),
    "one of three values stays": (PLAIN, REWRITTEN | {"a": "one"}),
    "the only field changes": ({"run": "make all"}, {"run": "go install"}),
    "the label and a second field change": (ALERT, ALERT | {"alert": "NodeDown", "for": "1h"}),
    "the label changes, and there is nothing else": ({"name": "web"}, {"name": "db"}),
    "only half of a list with maps stays": (
        {"steps": ["checkout", {"run": "make"}, "lint", "test"]},
        {"steps": ["checkout", {"run": "make"}, "sign", "push"]},
    ),
}


@pytest.mark.parametrize("name", SAME_ITEMS)
def test_edits_follow_an_item_that_is_still_the_same(name):
    assert is_still_same_item(*map(from_plain, SAME_ITEMS[name]))


@pytest.mark.parametrize("name", DIFFERENT_ITEMS)
def test_edits_do_not_follow_to_a_different_item(name):
    assert not is_still_same_item(*map(from_plain, DIFFERENT_ITEMS[name]))


def test_a_lone_or_keyed_item_may_change_every_value():
    assert is_still_same_item(PLAIN, REWRITTEN, is_lone=True)
    assert is_still_same_item(PLAIN, REWRITTEN, has_key=True)


def test_a_lone_item_must_keep_its_peers():
    assert not is_still_same_item({"from": [PEER]}, {"from": [OTHER_PEER]}, is_lone=True)


def block(cidr, *excepted):
    return {"ipBlock": {"cidr": cidr} | ({"except": [*excepted]} if excepted else {})}


PEERS = {
    "narrowed to a part of one network": (
        [block("10.0.0.0/8"), block("192.168.0.0/16")],
        [block("10.1.0.0/16")],
        True,
    ),
    "narrowed, but with a new peer": ([block("10.0.0.0/8")], [block("10.1.0.0/16"), PEER], False),
    "a different network": ([block("10.0.0.0/8")], [block("192.168.0.0/16")], False),
    "narrowed, but without the exception": (
        [block("10.0.0.0/8", "10.1.0.0/16")],
        [block("10.0.0.0/9")],
        False,
    ),
}


@pytest.mark.parametrize("name", PEERS)
def test_a_port_that_local_opened_is_not_opened_for_new_peers(name):
    def policy(peers, *ports):
        return yaml.safe_dump({"ingress": [{"from": peers, "ports": [{"port": p} for p in ports]}]})

    old, new, follows = PEERS[name]
    merged = merge(policy(old, 80), policy(new, 80), policy(old, 80, 22))
    assert (yaml.safe_load(merged.text) == yaml.safe_load(policy(new, 80, 22))) is follows
    assert bool(merged.collisions) is not follows


def test_urls_with_only_the_same_file_name_are_different_values():
    assert not is_edit_of_same_value("https://a.io/one/two/x.tgz", "ftp://b.org/six/ten/x.tgz")
    assert is_edit_of_same_value("https://a.io/one/two/x.tgz", "ftp://b.org/six/two/x.tgz")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param("/var/log/", "/etc/ssl/", id="folders that end in a slash"),
        pytest.param("10.1.0.0/16", "192.168.0.0/16", id="networks of one size"),
        pytest.param("8080", "http", id="a number and a word"),
    ],
)
def test_an_unrelated_value_replaces_a_list_of_one_item(old, new):
    merged = merge(f"watch: [{old}]\n", f"watch: [{new}]\n", f"watch: [{old}, extra]\n")
    assert merged.summaries == ["collision list-replaced watch"]


def test_an_item_is_renamed_if_its_value_is_the_same_list():
    original = "params:\n- name: paths\n  value: [src/app, src/lib]\n"
    local = original.replace("src/lib", "src/lib, src/ours")
    merged = merge(original, original.replace("paths", "folders"), local)
    assert merged.text == local.replace("paths", "folders")


REPOSITORY = "repo: 'https://charts.example.com'"


@pytest.mark.parametrize(
    ("fields", "follows"),
    [
        pytest.param(f"{REPOSITORY}, version: 1.2.0", False, id="its own version"),
        pytest.param(f"chart: {{{REPOSITORY}, version: 1.2.0}}", True, id="a nested version"),
        pytest.param(f"{REPOSITORY}, image: null", True, id="an image that is not set"),
        pytest.param(f"{REPOSITORY}, script: !reference [setup]", True, id="a tagged list"),
    ],
)
def test_equal_content_shows_a_renamed_key_unless_it_has_its_own_version(fields, follows):
    def releases(key, more=""):
        return f"releases:\n  {key}: {{{fields}{more}}}\n"

    merged = merge(releases("redis"), releases("valkey"), releases("redis", ", wait: true"))
    assert (merged.text == releases("valkey", ", wait: true")) is follows
    assert bool(merged.collisions) is not follows


def pod_rule(verbs):
    return f"{{resources: [pods], verbs: [{verbs}]}}"


ADDED_MAPS = {
    "one list has more words": (pod_rule("get"), pod_rule("get, list"), 1),
    "each list has its own word": (pod_rule("get, watch"), pod_rule("get, list"), 2),
    "one list is empty": (pod_rule(""), pod_rule("get"), 2),
    "the list is the only field": ("{targets: [web]}", "{targets: [web, api]}", 2),
    "the extra entry is no string": (
        "{app: web, ports: [http]}",
        "{app: web, ports: [http, 22]}",
        2,
    ),
}


@pytest.mark.parametrize("name", ADDED_MAPS)
def test_two_added_maps_are_one_item_only_if_one_extends_a_list_of_strings(name):
    one, other, count = ADDED_MAPS[name]
    for upstream, local in ((one, other), (other, one)):
        merged = merge("rules: []\n", f"rules: [{upstream}]\n", f"rules: [{local}]\n")
        assert len(merged.data["rules"]) == count


@pytest.mark.parametrize(("old", "new"), [("dev", "team-dev"), ("team-dev", "dev")])
def test_a_namespace_is_renamed_to_the_candidate_that_shares_its_words(old, new):
    assert renamed_namespaces({(old, "web")}, {new, "monitoring"}) == {old: new}
