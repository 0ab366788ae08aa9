"""An edit follows a container that was renamed in place, but not to one that replaces it."""

import pytest
import yaml

from pkgupdate.api import merge_yaml
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.match.containers import (
    are_related_images,
    container_program,
    have_related_containers,
)
from pkgupdate.merge.policy import Policy

BOILERPLATE = {"imagePullPolicy": "Always", "tty": True, "securityContext": {"runAsUser": 1}}
EDIT = {"workingDir": "/mine"}


def container(name, image=None, **fields):
    own = {"name": name, "image": image or name, "args": [f"--log={name}.log"]}
    return own | BOILERPLATE | fields


def pod(containers):
    head = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n"
    return head + yaml.safe_dump({"spec": {"containers": containers}})


def merge(before, after, policy=None):
    """The team edits the second container."""
    local = [before[0], before[1] | EDIT, *before[2:]]
    return merge_yaml(pod(before), pod(after), pod(local), policy=policy or Policy())


def edited_names(merged):
    containers = yaml.safe_load(merged.text)["spec"]["containers"]
    return [item["name"] for item in containers if "workingDir" in item]


def collides(merged):
    return any(decision.kind is Kind.COLLISION for decision in merged.decisions)


MAIN, LAST = container("main"), container("last")
OLD, NEW = container("old", "pool-controller:1"), container("new", "pool-allocator:2")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("after", "is_followed"),
    [
        pytest.param([MAIN, NEW, LAST], True, id="in place"),
        pytest.param([MAIN, NEW, LAST, container("more")], True, id="an addition elsewhere"),
        pytest.param([MAIN, LAST, NEW], False, id="a different place"),
        pytest.param([MAIN, NEW, container("more"), LAST], False, id="two arrive"),
        pytest.param([MAIN, container("new", "doorman:1"), LAST], False, id="unrelated image"),
        pytest.param([MAIN, {"name": "new", "image": "pool:2"}, LAST], False, id="few values stay"),
    ],
)
def test_an_edit_follows_only_a_rename_in_place(after, is_followed):
    merged = merge([MAIN, OLD, LAST], after)
    assert edited_names(merged) == ["new" if is_followed else "old"]
    assert collides(merged) is not is_followed
    assert ("heuristic-match" in {warning.check for warning in merged.warnings}) is is_followed


def test_exact_matching_follows_no_place():
    merged = merge([MAIN, OLD], [MAIN, NEW], Policy(matching="exact"))
    assert edited_names(merged) == ["old"] and collides(merged)


def test_two_containers_pair_in_order_although_the_team_swapped_them():
    before = [container("a", "shop:1"), container("b", "mail:1")]
    after = [container("c", "shop:2"), container("d", "mail:2")]
    merged = merge_yaml(pod(before), pod(after), pod([before[1] | EDIT, before[0]]))
    assert edited_names(merged) == ["d"]


@pytest.mark.integration
@pytest.mark.parametrize(("script", "name"), [("chown 1 /data", "new"), ("sleep 5", "old")])
def test_a_shell_must_keep_its_script(script, name):
    old = container("old", "box:1", command=["sh", "-c"], args=["chown 1 /data"])
    new = container("new", "box:2", command=["sh", "-c"], args=[script], stdin=True)
    assert edited_names(merge([MAIN, old], [MAIN, new])) == [name]


@pytest.mark.parametrize(
    ("one", "other", "are_related"),
    [
        ("example.org/proxy:1", "localhost:5000/team/proxy@sha256:ab", True),
        ("shop-server", "shop_agent", True),
        ("kube-mail-exporter", "kube-shop-exporter", False),
        ("csi-attacher", "csi-resizer", False),
        ("acme/shop:v1", "acme/mail:v1", False),
        ("shop-2", "mail-2", False),
        ("{{ .Values.shop.image }}", "{{ .Values.mail.image }}", False),
        ("", "", False),
    ],
)
def test_related_images(one, other, are_related):
    assert are_related_images(one, other) is are_related


@pytest.mark.parametrize(
    ("before", "after", "are_related"),
    [
        pytest.param("shop", "shop logs", True, id="gains a sidecar"),
        pytest.param("shop logs", "shop", True, id="loses a sidecar"),
        pytest.param("shop logs", "mail logs", False, id="shares only a sidecar"),
        pytest.param("shop", "", False, id="loses its image"),
    ],
)
def test_related_workloads(before, after, are_related):
    olds, news = ([*map(container, side.split())] for side in (before, after))
    assert have_related_containers(olds, news) is are_related


@pytest.mark.integration
@pytest.mark.parametrize(("command", "name"), [("/bin/pool-allocator", "new"), ("wget", "old")])
def test_one_image_must_run_a_related_executable(command, name):
    old = container("old", "box:1", command=["/usr/bin/pool-controller"])
    new = container("new", "box:1", command=[command])
    assert edited_names(merge([MAIN, old], [MAIN, new])) == [name]


def test_workloads_with_different_shell_scripts_are_not_related():
    backup, purge = (container("job", "db:1", command=["sh", "-c", s]) for s in ("dump", "purge"))
    assert have_related_containers([backup], [backup])
    assert not have_related_containers([backup], [purge])


@pytest.mark.parametrize("fields", [{"command": "run"}, {"args": "{{ .Values.args }}"}])
def test_a_container_whose_command_is_no_list_has_no_known_program(fields):
    assert container_program(container("web")) is not None
    assert container_program(container("web", **fields)) is None


@pytest.mark.parametrize("command", [None, [], "wget"])
def test_a_command_is_compared_only_if_both_containers_have_one(command):
    with_command, without = container("a", "tools", command=["sysctl"]), container("b", "tools")
    without["command"] = command
    assert have_related_containers([with_command], [without])
    assert have_related_containers([without], [with_command])


def test_nothing_is_related_to_a_missing_image_or_to_no_containers():
    assert not are_related_images("", "")
    assert not have_related_containers([], [MAIN])
