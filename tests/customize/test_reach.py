"""A rule changes what it means to change, and nothing else."""

import re
from pathlib import Path

import pytest
import yaml

from pkgupdate import profiles
from pkgupdate.customize.trees import customized_tree
from pkgupdate.package.tree import MemoryTree
from pkgupdate.settings.customization import Customization
from pkgupdate.settings.policy_file import parse_policy
from tests.support.conda_programs import program
from tests.support.customized_copy import (
    MIRROR,
    MIRROR_RULE,
    NAMESPACE_RULE,
    config_map,
    deployment,
    policy,
    release,
    stops,
)

EVERYTHING = Customization(registries={"*": MIRROR + "/{registry}"})
OUT_OF_SYSTEM = "namespaces: {kube-system: gauges}"
DIGEST = "@sha256:" + "a" * 64


def resource(kind, body, namespace="kube-system"):
    metadata = f"metadata:\n  name: gauge\n  namespace: {namespace}\n"
    return f"apiVersion: v1\nkind: {kind}\n{metadata}{body}\n"


def reader(role):
    subjects = [
        f"{{kind: ServiceAccount, name: {name}, namespace: kube-system}}"
        for name in ("gauge", "coredns")
    ]
    return resource(
        "RoleBinding", f"roleRef: {{kind: Role, name: {role}}}\nsubjects: [{', '.join(subjects)}]"
    )


def customized(rules, text, **others):
    files = {f"{name}.yaml": content.encode() for name, content in ({"a": text} | others).items()}
    return customized_tree(MemoryTree(files), rules).read("a.yaml").decode()


@pytest.mark.parametrize(
    ("role", "namespace"), [("gauge", "gauges"), ("the-clusters", "kube-system")]
)
def test_only_the_packages_own_resources_leave_a_shared_namespace(role, namespace):
    rules = Customization({"kube-system": "gauges"})
    binding = yaml.safe_load(customized(rules, reader(role), role=resource("Role", "rules: []")))
    assert binding["metadata"]["namespace"] == namespace
    assert [subject["namespace"] for subject in binding["subjects"]] == ["gauges", "kube-system"]


@pytest.mark.parametrize(("app", "namespace"), [("gauge", "gauges"), ("kube-dns", "kube-system")])
def test_a_monitor_follows_only_the_packages_own_pods(app, namespace):
    where = "namespaceSelector: {matchNames: [kube-system]}"
    monitor = resource(
        "PodMonitor", f"spec: {{{where}, selector: {{matchLabels: {{app: {app}}}}}}}"
    )
    pods = deployment("gauge", "a", "kube-system")
    result = customized(Customization({"kube-system": "gauges"}), monitor, pods=pods)
    assert f"matchNames: [{namespace}]" in result


def test_the_default_account_follows_the_pods_that_use_it():
    binding = reader("gauge").replace("coredns", "default")
    pods = deployment("gauge", "a", "kube-system")
    assert "kube-system" not in customized(
        Customization({"kube-system": "gauges"}), binding, pods=pods, role=resource("Role", "")
    )


def test_a_selector_of_a_shared_namespace_stays():
    selector = "{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}"
    text = resource("NetworkPolicy", f"spec: {{egress: [{{to: [{selector}]}}]}}")
    expected = text.replace("namespace: kube-system", "namespace: gauges")
    assert customized(Customization({"kube-system": "gauges"}), text) == expected


@pytest.mark.parametrize(
    "spec",
    [
        "{targetNamespace: acme, storageNamespace: acme}",
        "{rules: [{from: [{source: {principals: [cluster.local/ns/acme/sa/web]}}]}]}",
        "{rules: [{from: [{source: {notPrincipals: [cluster.local/ns/acme/sa/web]}}]}]}",
        "{match: {namespaces: [web, acme]}}",
    ],
)
def test_certain_references_follow_the_namespace(spec):
    text = resource("Thing", f"spec: {spec}", "acme")
    assert customized(Customization({"acme": "tools"}), text) == text.replace("acme", "tools")


@pytest.mark.parametrize(
    "row", profiles.rows("customize", "namespace_mention"), ids=lambda r: r["example"]
)
def test_a_mention_matches_its_example_but_no_namesake(row):
    pattern = re.compile(row["pattern"].replace("{namespace}", "acme"))
    assert pattern.search(row["example"])
    assert not pattern.search(row["example"].replace("acme", "acme-two"))
    assert not pattern.search(
        "name: acme\nimage: acme/hub:1\nacme/role: a\nurl: https://acme.io/acme"
    )


def test_a_new_mention_that_no_rule_rewrites_warns(copy):
    copy.publish("v1", {"a.yaml": config_map("a")})
    copy.publish("v2", {"a.yaml": config_map("a", value="hub.lb:8080")})
    copy.get(NAMESPACE_RULE)
    assert stops(copy.update("v2")) == ["stale-namespace"]


@pytest.mark.parametrize(
    ("field", "expected"),
    [
        ("containers: [{image: auto}]", "auto"),
        ("source: {image: github.com/acme/hub:v1}", "github.com/acme/hub:v1"),
        ("container: {image: acme/sweeper}", f"{MIRROR}/docker.io/acme/sweeper"),
        ("image: index.docker.io/acme/hub:1", f"{MIRROR}/docker.io/acme/hub:1"),
        ("image: GHCR.io/acme/hub:1", f"{MIRROR}/ghcr.io/acme/hub:1"),
    ],
)
def test_what_is_certainly_an_image_is_mirrored(field, expected):
    result = customized(EVERYTHING, resource("Thing", f"spec: {{{field}}}"))
    assert re.search(r"image: ([^}]+)", result)[1] == expected


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("params.env", "PROXY=quay.io/lb/hidden:v1\n"),
        ("s.yaml", resource("Secret", "stringData: {proxy: 'quay.io/lb/hidden:v1'}", "lb")),
    ],
)
def test_a_probable_image_that_no_rule_reaches_warns(copy, name, text):
    copy.publish("v1", {"a.yaml": config_map("a")})
    copy.publish("v2", {"a.yaml": config_map("a"), name: text})
    copy.get(MIRROR_RULE)
    [warning] = copy.update("v2")["warnings"]
    assert warning["check"] == "unmirrored-image"
    assert ("hidden" in warning["message"]) is (name == "params.env")


def test_dropped_digests_are_remembered(copy):
    for version in ("v1", "v2"):
        images = {name: f"quay.io/lb/{name}:{version}{DIGEST[:-1]}{version[1]}" for name in "ab"}
        copy.publish(
            version, {f"{name}.yaml": deployment(name, image) for name, image in images.items()}
        )
    copy.get()
    copy.edit("*.yaml", f"{DIGEST[:-1]}1", "")
    assert stops(copy.update("v2", "--remember")) == []
    assert "image: quay.io/lb/a:v2\n" in copy.read("a.yaml")


def test_an_image_without_a_tag_keeps_its_digest():
    text = deployment("a", f"quay.io/lb/a{DIGEST}")
    assert customized(Customization(digests={"*": "drop"}), text) == text


def test_a_registry_may_be_written_as_in_a_browser():
    rules = parse_policy(
        policy("registries: {'https://GHCR.io/': 'https://Mirror.example.com/gh/'}")
    )
    assert rules.customize.registries == {"ghcr.io": f"{MIRROR}/gh"}


@pytest.mark.parametrize(
    ("rule", "hint"),
    [
        ("registries: {quai.io: mirror.example.com}", "did you mean 'quay.io'?"),
        ("namespaces: {platform: lb}", "upstream's name comes first"),
    ],
)
def test_an_own_rule_that_matches_nothing_needs_a_review(copy, rule, hint):
    copy.start()
    copy.local.commit({"p/pkgupdate.yaml": policy(rule)})
    [reason] = copy.update("v1")["verdict"]["reasons"]
    assert reason["message"].endswith(f"matches nothing; {hint}")


def test_files_that_follow_the_first_edition_are_corrected_once(copy):
    files = {"account.yaml": resource("ServiceAccount", ""), "reader.yaml": reader("the-clusters")}
    copy.publish("v1", files)
    copy.get(OUT_OF_SYSTEM)
    correct = copy.read("reader.yaml")
    # As 0.4.0 wrote them.
    copy.edit("reader.yaml", "namespace: kube-system", "namespace: gauges")
    copy.edit("Kptfile", ": 2}", ": 1}")
    assert "new-rule" in stops(copy.update("v1"))
    assert yaml.safe_load(copy.read("reader.yaml")) == yaml.safe_load(correct)
    assert copy.update("v1")["files"] == []


@pytest.fixture
def builds(monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=":")
    monkeypatch.delenv("PKGUPDATE_BUILD")


PATCH = deployment("hub", "quay.io/lb/other:v1", replicas=3)
TAGS = (
    "apiVersion: builtin\nkind: ImageTagTransformer\nmetadata: {name: t}\n"
    "imageTag: {name: quay.io/lb/hub, newTag: v9}\n"
)


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"transformers": ["tags.yaml"]}, []),
        ({"patches": [{"patch": PATCH}]}, []),
        ({"patchesStrategicMerge": [PATCH]}, []),
        ({"configMapGenerator": [{"name": "c", "literals": ["PROXY=quay.io/lb/p:v1"]}]}, []),
        ({"patches": [{"patch": PATCH, "target": {"namespace": "l."}}]}, ["rule-mismatch"]),
    ],
)
def test_a_build_follows_the_rules_or_the_update_warns(copy, builds, fields, expected):
    files = {"hub.yaml": deployment("hub", "quay.io/lb/hub"), "tags.yaml": TAGS}
    listed = {"resources": ["hub.yaml"]}
    copy.publish("v1", files | {"kustomization.yaml": yaml.safe_dump(listed)})
    copy.publish("v2", files | {"kustomization.yaml": yaml.safe_dump(listed | fields)})
    copy.get(NAMESPACE_RULE, MIRROR_RULE)
    assert stops(copy.update("v2")) == expected
    copy.local.commit({})
    assert ("rule-mismatch" in copy.run("get", f"{copy.address}@v2", "q").out) is bool(expected)


def test_a_file_that_is_adopted_later_follows_the_rules(copy):
    for number in (1, 2):
        copy.publish(f"v{number}", release(number))
    copy.declare(MIRROR_RULE)
    for name in ("controller.yaml", "speaker.yaml"):
        copy.local.commit({f"p/{name}": release(1)[name]})
        done = copy.run("adopt", f"p/{name}", f"{copy.address}/{name}")
        assert done.code == 0, done.err
        copy.local.commit({})
        copy.update("v1")
    assert "speaker.yaml now follows" in done.out
    assert done.out.partition("git add")[2].partition("&&")[0].count("speaker.yaml") == 1
    assert stops(copy.update("v2")) == []
    assert f"{MIRROR}/docker.io/lb/speaker:v2" in copy.read("speaker.yaml")
