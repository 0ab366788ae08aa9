"""After adoption and an update, every upstream change since the true base has arrived."""

import random
from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.support.adoption import annotations
from tests.support.generated_copies import documents
from tests.support.release_assets import RELEASES, assets
from tests.support.scanning import write

__all__ = ["assets"]

pytestmark = pytest.mark.routes("source")


KUSTOMIZATION = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: []\n"
STYLES = {
    "block": yaml.safe_dump,
    "flow": lambda data: yaml.safe_dump(data, default_flow_style=None, width=200),
    "spaced": lambda data: STYLES["flow"](data).replace("[", "[ ").replace("]", " ]"),
    "wrapped": lambda data: yaml.safe_dump(data, default_flow_style=None, width=24),
}


def make(kind, name="app", api="v1", **fields):
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name}, **fields}


def deployment(image, flags=(), api="apps/v1"):
    container = {"name": "main", "image": f"example.com/app:{image}", "args": ["serve", *flags]}
    pod = {"serviceAccountName": "app", "containers": [container]}
    return make("Deployment", api=api, spec={"template": {"spec": pod}})


def release(image, changes):
    """changes: the sort of each change so far, of which each adds something."""

    def names(sort):
        return [f"{sort}{number}" for number, change in enumerate(changes) if change == sort]

    granted = ("pods", "nodes", *names("permission"))
    rules = [{"apiGroups": [""], "resources": [name], "verbs": ["get", "list"]} for name in granted]
    note = {"note": "a sentence that is long enough for a formatter to wrap it twice"}
    return [
        deployment(image, [f"--{name}" for name in names("flag")]),
        make("ClusterRole", rules=rules),
        make("ConfigMap", data=note),
        *(make("ServiceAccount", name) for name in ("app", *names("resource"))),
    ]


def joined(resources, style="block"):
    return "---\n".join(map(STYLES[style], resources))


def split(resources, style="block"):
    return {f"{r['kind']}-{r['metadata']['name']}.yaml": STYLES[style](r) for r in resources}


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize("source", ["file", "folder", "latest download", "named download"])
def test_every_change_since_the_true_base_arrives(fork, assets, source, seed):
    chance = random.Random(f"{source}{seed}")
    changes = chance.choices(["permission", "flag", "resource", "none"], k=5)
    tags = [f"v1.{number}.0" for number in range(6)]
    for number, tag in enumerate(tags):
        resources, style = release(tag, changes[:number]), chance.choice(list(STYLES))
        assets[tag] = joined(resources, style)
        listing = {"kustomization.yaml": KUSTOMIZATION} if number > 1 else {}
        files = split(resources, style) | listing if source == "folder" else {"a.yaml": assets[tag]}
        fork.release(files, tag)
    copied = chance.randrange(4)
    raised = tags[chance.randrange(copied, 5)]
    is_split = source != "folder" and chance.random() < 0.4
    style = chance.choice(list(STYLES))
    for image in chance.choice([(tags[copied], raised), (raised,)]):
        resources = release(image, changes[:copied])
        fork.edit(split(resources, style) if is_split else {"all.yaml": joined(resources, style)})
    address = {
        "file": f"{fork.address}/a.yaml",
        "folder": fork.address,
        "latest download": f"{RELEASES}/latest/download/a.yaml",
        "named download": f"{RELEASES}/download/{raised}/a.yaml",
    }[source]

    fork.ok("adopt", "p", address)
    fork.ok("update", f"p@{tags[-1]}", "--allow-dirty", "--on-conflict", "upstream")

    updated = "---\n".join(path.read_text() for path in Path("p").glob("*.yaml"))
    assert documents(updated) == documents(assets[tags[-1]])


def publish(fork, assets, changes):
    for number in range(len(changes) + 1):
        tag = f"v1.{number}.0"
        assets[tag] = joined(release(tag, changes[:number]))
        fork.release({}, tag)


def test_the_copys_history_leads_past_many_equal_releases(fork, assets):
    publish(fork, assets, ["permission", *["none"] * 15])
    for image in ("v1.0.0", "v1.16.0"):
        fork.edit({"a.yaml": joined(release(image, []))})
    adoption = pkgupdate.adopt("p", f"{RELEASES}/download/v1.16.0/a.yaml")
    assert (adoption.base.tag, adoption.doubts) == ("v1.0.0", [])


@pytest.mark.parametrize(("status", "is_in_doubt"), [(404, False), (503, True)])
def test_an_earlier_release_that_cannot_be_read_leaves_a_doubt(fork, assets, status, is_in_doubt):
    publish(fork, assets, ["permission"])
    assets["v1.0.0"] = status
    fork.edit({"a.yaml": joined(release("v1.1.0", []))})
    assert pkgupdate.adopt("p", f"{RELEASES}/download/v1.1.0/a.yaml").is_in_doubt == is_in_doubt


def test_original_overrides_the_search_for_a_download(fork, assets):
    publish(fork, assets, ["permission"])
    fork.edit({"a.yaml": joined(release("v1.1.0", []))})
    fork.ok("adopt", "p", f"{RELEASES}/download/v1.1.0/a.yaml", "--original", "v1.1.0")
    assert annotations()["version"] == "v1.1.0"


def test_a_kustomization_that_was_not_copied_does_not_favour_an_older_base(fork):
    def labelled(version, image):
        resources = [deployment(image), make("Service", spec={"ports": [{"port": 80}]})]
        for resource in resources:
            resource["metadata"]["labels"] = {"app.kubernetes.io/version": version}
        return resources

    fork.release(split(labelled("1.0.0", "v1.0.0")), "v1.0.0")
    for version in ("1.1.0", "1.2.0"):
        files = split(labelled(version, f"v{version}")) | {"kustomization.yaml": KUSTOMIZATION}
        fork.release(files, f"v{version}")
    fork.edit({"all.yaml": joined(labelled("1.2.0", "v1.4.0"))})
    assert pkgupdate.adopt("p", fork.address).base.tag == "v1.2.0"


def test_a_workload_without_a_counterpart_puts_the_base_in_doubt(fork):
    old, *others = release("v1.0.0", [])
    fork.release({"a.yaml": joined([old | {"apiVersion": "extensions/v1beta1"}, *others])}, "v1")
    old["metadata"]["namespace"] = "addons"
    write(fork, {"p/a.yaml": joined([old, *others])})
    (doubt,) = pkgupdate.adopt("p", f"{fork.address}/a.yaml").doubts
    assert doubt.startswith("apps/Deployment/addons/app has no counterpart")


@pytest.mark.parametrize(("image", "tag"), [("v1.4.0", "v1.0.0"), ("latest", "")])
def test_a_release_wins_over_its_branch_if_the_copy_has_the_image_of_neither(fork, image, tag):
    fork.release({"a.yaml": joined(release("latest", []))})
    fork.release({"a.yaml": joined(release("v1.0.0", []))}, "v1.0.0")
    fork.edit({"a.yaml": joined(release(image, []))})
    assert pkgupdate.adopt("p", f"{fork.address}/a.yaml").base.tag == tag


def test_a_base_is_named_by_a_release_that_renamed_the_file(fork):
    text = joined(release("latest", []))
    fork.release({"next.yaml": text})
    fork.release({"next.yaml": None, "a.yaml": text}, "v1.0.0")
    fork.edit({"a.yaml": text})
    assert pkgupdate.adopt("p", f"{fork.address}/a.yaml").base.tag == "v1.0.0"
