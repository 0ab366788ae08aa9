"""If `kustomize build` keeps an image that upstream's own build raised, the update is not clean.

The reverse holds too: without such an image, there is no `held-image`. Only kustomize says what is
deployed here.
"""

import json
import random
import subprocess

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.seeds import seeds
from tests.support.upstream_repo import git

NAMES = ("api", "queue", "web")
OLD, NEW = "1.2.0", "1.3.0"
ARRIVED = (NEW, f"{NEW}-arm64", "1.4.0")
PINS = (OLD, OLD, "1.1.0", "2024.5.1", *ARRIVED)
MIRROR = "mirror.example.net/"


def deployment(name, app, tag):
    container = {"name": app, "image": f"example.com/{app}" + (f":{tag}" if tag else "")}
    spec = {"template": {"spec": {"containers": [container]}}}
    head = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}}
    return yaml.safe_dump(head | {"spec": spec})


def release(places, tags):
    """places: where upstream sets the tag of each image."""
    base = {"resources": [f"{name}.yaml" for name in NAMES], "images": []}
    prod = {"resources": ["../base"], "images": [], "patches": []}
    files = {}
    for name, place in places.items():
        in_file = {"file": tags[name], "base": ""}.get(place, OLD)
        files[f"base/{name}.yaml"] = deployment(name, name, in_file)
        entry = {"name": f"example.com/{name}", "newTag": tags[name]}
        if place == "base":
            base["images"].append(entry)
        elif place == "prod":
            prod["images"].append(entry)
        elif place == "patch":
            files[f"prod/{name}.yaml"] = deployment(name, name, tags[name])
            prod["patches"].append({"path": f"{name}.yaml"})
    lists = {"base/kustomization.yaml": base, "prod/kustomization.yaml": prod}
    return files | {path: yaml.safe_dump(data) for path, data in lists.items()}


def customize(chance, original, used):
    """Return the team's files, from the top of its repository."""
    base = yaml.safe_load(original["base/kustomization.yaml"])
    live = {
        "resources": [f"../base/{used}"],
        "images": [],
        "namePrefix": chance.choice(["", "eu-"]),
    }
    files = {}
    for name in NAMES:
        image = f"example.com/{name}"
        edit = chance.choice(["none", "none", "pin", "digest", "mirror", "base mirror", "copy"])
        if edit == "pin":
            live["images"].append({"name": image, "newTag": chance.choice(PINS)})
        elif edit == "digest":
            live["images"].append({"name": image, "digest": f"sha256:{'a' * 64}"})
        elif edit == "mirror":
            live["images"].append({"name": image, "newName": MIRROR + image})
        elif edit == "base mirror":
            base["images"].append({"name": image, "newName": MIRROR + image})
        elif edit == "copy":
            copy = original[f"base/{name}.yaml"].replace(f"\n  name: {name}", f"\n  name: {name}-2")
            files[f"base/base/{name}-2.yaml"] = copy
            base["resources"].append(f"{name}-2.yaml")
    files["base/base/kustomization.yaml"] = yaml.safe_dump(base)
    return files | {"live/kustomization.yaml": json.dumps(live)}


def built_versions(folder):
    """Return the container and the version of each Deployment."""
    command = [program("kustomize"), "build", str(folder)]
    output = subprocess.run(command, capture_output=True, check=True).stdout
    versions = {}
    for resource in yaml.safe_load_all(output):
        (container,) = resource["spec"]["template"]["spec"]["containers"]
        version = container["image"].partition(":")[2]
        versions[resource["metadata"]["name"].removeprefix("eu-")] = container["name"], version
    return versions


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(300, default=6))
def test_held_image_is_reported_just_if_kustomize_keeps_a_raised_image(site, seed):
    chance = random.Random(seed)
    places = {name: chance.choice(["file", "base", "prod", "patch"]) for name in NAMES}
    original = release(places, dict.fromkeys(NAMES, OLD))
    upstream = release(places, {name: chance.choice([OLD, NEW, NEW]) for name in NAMES})
    used = chance.choice(["base", "prod"])
    site.prepare(original, upstream | {"NEWS": "2\n"}, customize(chance, original, used))
    released = built_versions(site.up.path / used)
    git(site.up.path, "checkout", "-q", "v1")
    raised = {
        name for name, v in built_versions(site.up.path / used).items() if v != released[name]
    }

    before = built_versions("live")
    done = site.run("update", "base@v2", "--format=json")
    after = built_versions("live")

    held = {
        name
        for name, (container, version) in after.items()
        if container in raised and before[name] == after[name] and version not in ARRIVED
    }
    reasons = json.loads(done.out)["verdict"]["reasons"]
    reported = {r["resource"].rpartition("/")[2] for r in reasons if r["name"] == "held-image"}
    assert reported == held
