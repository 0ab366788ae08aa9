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
