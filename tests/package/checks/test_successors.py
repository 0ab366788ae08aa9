"""Warnings at the resources that replace an edited one."""

import pytest
import yaml

import pkgupdate
from pkgupdate.merge.policy import Policy


def document(kind, name, spec, version="apps/v1"):
    return yaml.dump(
        {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}
    )


def workload(kind, *args, name="web"):
    container = {"name": "main", "image": "shop/web:1", "args": list(args)}
    return document(kind, name, {"template": {"spec": {"containers": [container]}}})


def group(name, wait="5m"):
    alerts = [{"alert": f"{name}{n}", "expr": f"{name}_up == {n}", "for": wait} for n in range(2)]
    return {"name": name, "rules": alerts}


def rules(name, *groups):
    return document("PrometheusRule", name, {"groups": list(groups)}, "monitoring.coreos.com/v1")


def warned(*sides, **policy):
    merged = pkgupdate.merge_package(
        *({"a.yaml": "---\n".join(s).encode()} for s in sides), policy=Policy(**policy)
    )
    return {w.resource: w.message for w in merged.warnings if w.check == "possible-rename"}


@pytest.mark.parametrize("args", [["--old"], ["--a", "--b", "--c", "--d", "--e", "--f"]])
def test_replacing_workload_of_another_kind_is_reported(args):
    original, local = (
        [workload("StatefulSet", "--old")],
        [workload("StatefulSet", "--old", "--mine")],
    )
    assert warned(original, [workload("Deployment", *args)], local) == {
        "apps/Deployment/web": "may replace apps/StatefulSet/web, but lacks local changes to it"
        " (`args`); the old one is kept, so both will be deployed"
    }


def test_nothing_is_deployed_twice_if_upstream_wins():
    sides = ([workload(*each)] for each in (["StatefulSet"], ["Deployment"], ["StatefulSet", "-x"]))
    (message,) = warned(*sides, on_conflict="upstream").values()
    assert message.endswith("lacks local changes to it (`args`)")


def test_local_replacement_is_reported_as_lacking_upstream_changes():
    sides = ([workload(*each)] for each in (["Deployment"], ["Deployment", "-x"], ["StatefulSet"]))
    assert "lacks upstream's changes" in warned(*sides)["apps/StatefulSet/web"]


def test_every_part_of_a_split_resource_is_named():
    names = ["disk", "node", "dns", "api", "etcd"]
    original = [rules("all-rules", *map(group, names))]
    local = [rules("all-rules", group("disk", "1h"), *map(group, names[1:]))]
    upstream = [rules(f"{name}-rules", group(name)) for name in [*names, "unrelated"]]
    assert set(warned(original, upstream, local)) == {
        f"monitoring.coreos.com/PrometheusRule/{name}-rules" for name in names
    }


def test_an_edited_item_that_moves_to_a_new_resource_is_named():
    original = [rules("all", group("disk"), group("node"))]
    local = [rules("all", group("disk", "1h"), group("node"))]
    upstream = [rules("all", group("node")), rules("disks", group("disk")), rules("x", group("x"))]
    ((resource, message),) = warned(original, upstream, local).items()
    assert resource.endswith("/disks") and "both will be deployed" in message


def test_an_unedited_resource_is_replaced_silently():
    other = workload("DaemonSet", name="agent")
    original, upstream = ([workload(kind), other] for kind in ("StatefulSet", "Deployment"))
    assert not warned(original, upstream, [original[0], other.replace(":1", ":2")])


def with_containers(kind, *containers):
    return [document(kind, "web", {"template": {"spec": {"containers": list(containers)}}})]


MAIN = {"name": "main", "image": "shop/web:1"}


@pytest.mark.parametrize(
    ("edit", "named"),
    [
        ({"image": "shop/web:2"}, "`image` (now `shop/web:2`)"),
        ({"args": ["--strict=true"]}, "`args` (+ `--strict=true`)"),
        ({"env": [{"name": "MODE", "value": "fast"}]}, "`env MODE` (now `fast`)"),
        ({"resources": {"limits": {"memory": "1Gi"}}}, "`resources` (`memory: 1Gi`)"),
        ({"env": [{"name": "DB_PASSWORD", "value": "hunter2hunter2"}]}, "`env DB_PASSWORD`"),
        ({"args": ["--password=hunter2hunter2"]}, "`args` (+ `--password`)"),
        ({"args": ["--password", "hunter2hunter2"]}, "`args` (+ `--password`)"),
        ({"command": ["mysql"], "args": ["-phunter2"]}, "`args`, `command`"),
        ({"workingDir": "/x" * 100}, "`workingDir`"),
    ],
)
def test_upstreams_values_are_named_unless_secret_or_long(edit, named):
    original, upstream = (with_containers("Deployment", main) for main in (MAIN, MAIN | edit))
    messages = warned(original, upstream, with_containers("StatefulSet", MAIN))
    assert messages["apps/StatefulSet/web"].endswith(f"changes to it ({named})")


def test_a_removed_item_is_not_described_as_missing_fields():
    sources = [{"configMapRef": {"name": "a"}}, {"secretRef": {"name": "b"}, "prefix": "B_"}]
    old, new = MAIN | {"envFrom": sources}, MAIN | {"envFrom": sources[:1]}
    original, upstream = (with_containers("Deployment", main) for main in (old, new))
    messages = warned(original, upstream, with_containers("StatefulSet", old))
    assert messages["apps/StatefulSet/web"].endswith("changes to it (`envFrom`)")


def test_the_values_of_a_secret_are_not_named():
    def secret(name, **data):
        head = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}}
        return yaml.dump(head | {"stringData": {key: f"plain-{key}" for key in "abcd"} | data})

    local = [secret("web-a", x="1", y="2"), secret("web-b", x="3", y="4")]
    messages = warned([secret("web")], [secret("web", a="changed", e="added")], local)
    assert messages["Secret/web-a"].endswith("changes to it (`stringData a`, `stringData e`)")


MOUNT = {"name": "mount", "image": "docker.io/net/node:1", "command": ["node", "-init"]}


@pytest.mark.parametrize(
    ("change", "is_reported"),
    [({}, True), ({"image": "quay.io/net/other:2"}, False), ({"command": ["serve"]}, False)],
)
def test_the_container_that_replaces_an_edited_one_is_named(change, is_reported):
    # With this many new values, the merge does not take it for a rename.
    grown = {"name": "bootstrap", "image": "quay.io/net/node:2", "tty": True, "stdin": True}
    added = MOUNT | grown | change
    versions = MOUNT, added, MOUNT | {"image": "{{ .Node }}"}
    messages = warned(*(with_containers("DaemonSet", MAIN, one) for one in versions)).values()
    expected = (
        "the added container `bootstrap` may replace `mount`, but lacks your edits to `image`;"
        " both will run"
    )
    assert list(messages) == [expected] * is_reported


@pytest.mark.parametrize(("name", "is_successor"), [("web-next", True), ("backup", False)])
def test_another_kind_needs_a_related_name(name, is_successor):
    args = "--a", "--b", "--c"
    original, local = workload("Deployment", *args), workload("Deployment", *args, "--mine")
    assert bool(warned([original], [workload("Job", *args, name=name)], [local])) is is_successor


def test_too_many_pairs_are_not_compared(monkeypatch):
    sides = [workload("StatefulSet")], [workload("Deployment")], [workload("StatefulSet", "-x")]
    assert warned(*sides)
    monkeypatch.setattr("pkgupdate.package.checks.successors.MAX_PAIRS", 0)
    assert not warned(*sides)


def test_edits_of_a_moved_part_are_named_without_those_of_the_rest():
    original = [rules("all", group("web"), group("db"))]
    upstream = [rules("all", group("web")), rules("db", group("db"))]
    local = [
        rules("all", group("web"), group("db", wait="1h")).replace(
            "name: all", "name: all\n  uid: x"
        )
    ]
    (message,) = warned(original, upstream, local).values()
    assert "(`rules`)" in message


def test_a_container_that_nobody_edited_has_no_successor():
    def pod(name, *args):
        container = {"name": name, "image": "shop/web:1", "args": ["--a", "--b"]}
        other = {"name": "log", "image": "log:1", "args": list(args)}
        return [
            document(
                "Deployment", "web", {"template": {"spec": {"containers": [container, other]}}}
            )
        ]

    merged = pkgupdate.merge_package(
        *({"a.yaml": s[0].encode()} for s in (pod("old"), pod("new"), pod("old", "--mine"))),
        policy=Policy(matching="exact"),
    )
    assert not [warning for warning in merged.warnings if "may replace" in warning.message]


@pytest.mark.parametrize(("original_kind", "keeps"), [("Deployment", True), ("Service", False)])
def test_only_a_workloads_selector_must_stay(original_kind, keeps):
    def with_selector(name, app):
        spec = yaml.safe_load(workload("Deployment", "--a", "--b", "--c"))["spec"]
        if original_kind == "Service":
            spec = {"externalIPs": ["one", "two", "three", "four"]}
        return document(original_kind, name, spec | {"selector": {"app": app}})

    own = with_selector("web-a", "web") + "---\n" + with_selector("web-b", "web")
    sides = with_selector("web", "web"), with_selector("web", "shop"), own
    merged = pkgupdate.merge_package(*({"a.yaml": side.encode()} for side in sides))
    hints = [warning.hint for warning in merged.warnings if "may replace" in warning.message]
    assert hints and all(("selector" in hint) is keeps for hint in hints)
