"""A clean update runs the new image, whatever lies above the package.

Without a pin, no update stops. Only Helm and kustomize say what is deployed here.
"""

import json
import random
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.command_fixtures import isolated_home, run
from tests.support.conda_programs import program
from tests.support.forks import Fork
from tests.support.seeds import seeds

__all__ = ["isolated_home", "run"]

OLD, NEW = "1.4.0", "1.4.1"
IMAGE = "example.org/relay"
TAG = "{{ .Values.image.tag | default .Chart.AppVersion }}"
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: relay
spec:
  template:
    spec:
      containers:
      - name: main
        image: "IMAGE"
"""


def chart_release(number, is_stamped):
    version = "0.0.0" if is_stamped else number
    return {
        "Chart.yaml": f"apiVersion: v2\nname: relay\nversion: {version}\nappVersion: {version}\n",
        "values.yaml": f"image:\n  repository: {IMAGE}\n  tag: ''\n",
        "templates/relay.yaml": DEPLOYMENT.replace(
            "IMAGE", f"{{{{ .Values.image.repository }}}}:{TAG}"
        ),
        "NEWS": number,
    }


def nested(keys, value):
    return {keys[0]: nested(keys[1:], value)} if keys else value


def output_of(*words):
    command = [program(words[0]), *words[1:]]
    return subprocess.run(command, capture_output=True, check=True, text=True).stdout


class Layers:
    """files: from the top of the repository. has_pin: one of the layers pins the old tag."""

    def __init__(self, chance):
        self.chance, self.files = chance, {}
        self.deployer = chance.choice(["", "HelmRelease", "Application"])
        self.depth, self.overlays = chance.randrange(3), chance.randrange(3)

    def pin_one_of(self, count):
        pinned = self.chance.choice([None, self.chance.randrange(count)]) if count else None
        self.has_pin = pinned is not None
        return (layer == pinned for layer in range(count))

    def values(self, keys, is_pinned):
        image = {"tag": OLD} if is_pinned else {}
        if self.chance.random() < 0.3:
            image["repository"] = f"mirror.example.com/{IMAGE}"
        return nested([*keys, "image"], image)


class ChartLayers(Layers):
    """Parents, then a deployer, then overlays that patch its values."""

    def __init__(self, chance):
        super().__init__(chance)
        self.overlays *= self.deployer == "HelmRelease"
        pins = self.pin_one_of(self.depth + bool(self.deployer) + self.overlays)
        self.folders, self.packing = ["top"], []
        for level in range(self.depth):
            outer = self.folders[0]
            inner = chance.choice([f"{outer}/charts/c{level}", f"c{level}"])
            self.folders.insert(0, inner)
        self.package, keys, name = self.folders[0], [], "relay"
        for inner, outer in zip(self.folders, self.folders[1:], strict=False):
            keys.insert(0, self.add_parent(inner, outer, name))
            self.files[f"{outer}/values.yaml"] = self.values(keys, next(pins))
            name = Path(outer).name
        if self.deployer:
            self.add_deployer(self.values(keys, next(pins)))
        for level in range(self.overlays):
            self.add_overlay(level, self.values(keys, next(pins)))

    def add_parent(self, inner, outer, name):
        entry = {"name": name, "version": "*"}
        if inner.startswith(f"{outer}/charts/"):
            entry["repository"] = ""
        else:
            entry["repository"] = f"file://{'../' * len(Path(outer).parts)}{inner}"
            self.packing.append((inner, f"{outer}/charts"))
        if self.chance.random() < 0.3:
            entry["alias"] = f"{name}-alias"
        chart = {"apiVersion": "v2", "name": Path(outer).name, "version": "0.1.0"}
        self.files[f"{outer}/Chart.yaml"] = chart | {"dependencies": [entry]}
        return entry.get("alias", name)

    def add_deployer(self, values):
        head = {"kind": self.deployer, "metadata": {"name": "relay"}}
        if self.deployer == "HelmRelease":
            source = {"kind": "GitRepository", "name": "team"}
            chart = {"chart": "./top", "reconcileStrategy": "Revision", "sourceRef": source}
            spec = {"chart": {"spec": chart}, "values": values}
            head["apiVersion"] = "helm.toolkit.fluxcd.io/v2"
        else:
            helm = {"valuesObject": values}
            spec = {"source": {"repoURL": "https://example.com/team", "path": "top", "helm": helm}}
            head["apiVersion"] = "argoproj.io/v1alpha1"
        self.files["o0/deployer.yaml"] = head | {"spec": spec}
        self.files["o0/kustomization.yaml"] = {"resources": ["deployer.yaml"]}

    def add_overlay(self, level, values):
        patch = self.files["o0/deployer.yaml"] | {"spec": {"values": values}}
        overlay = {"resources": [f"../o{level}"], "patches": [{"patch": json.dumps(patch)}]}
        self.files[f"o{level + 1}/kustomization.yaml"] = overlay

    def deployed(self):
        values = {}
        if self.deployer:
            spec = yaml.safe_load(output_of("kustomize", "build", f"o{self.overlays}"))["spec"]
            values = spec.get("values") or spec.get("source", {}).get("helm", {}).get(
                "valuesObject"
            )
        Path("given.json").write_text(json.dumps(values or {}))
        for chart, destination in self.packing:
            output_of("helm", "package", chart, "--destination", destination)
        return output_of("helm", "template", "top", "--values", "given.json")


class ManifestLayers(Layers):
    """Overlays, then a deployer with its own `images`."""

    package = "o0"

    def __init__(self, chance):
        super().__init__(chance)
        has_application = self.deployer == "Application"
        pins = self.pin_one_of(self.overlays + has_application)
        for level in range(self.overlays):
            images = [{"name": IMAGE, "newTag": OLD}] if next(pins) else []
            overlay = {"resources": [f"../o{level}"], "images": images, "namePrefix": "a-"}
            self.files[f"o{level + 1}/kustomization.yaml"] = overlay
        self.images = [f"{IMAGE}:{OLD}"] if has_application and next(pins) else []
        if has_application:
            source = {"repoURL": "https://example.com/team", "path": f"o{self.overlays}"}
            head = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"}
            spec = {"source": source | {"kustomize": {"images": self.images}}}
            self.files["apps/app.yaml"] = head | {"metadata": {"name": "relay"}, "spec": spec}

    def deployed(self):
        images = [{"name": IMAGE, "newTag": OLD} for _ in self.images]
        Path("judge").mkdir()
        overlay = {"resources": [f"../o{self.overlays}"], "images": images}
        Path("judge/kustomization.yaml").write_text(json.dumps(overlay))
        return output_of("kustomize", "build", "judge")


def manifest_release(number, has_tag):
    image = f"{IMAGE}:{number if has_tag else 'latest'}"
    manifests = {"relay.yaml": DEPLOYMENT.replace("IMAGE", image), "NEWS": number}
    return manifests | {"kustomization.yaml": "resources: [relay.yaml]\n"}


@pytest.fixture
def fork(tmp_path, run, monkeypatch, processes):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    return fork


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(300, default=7))
def test_an_update_is_clean_just_if_the_new_image_runs(fork, monkeypatch, seed):
    for name in ("helm", "kustomize"):
        monkeypatch.setenv("PATH", str(Path(program(name)).parent), prepend=":")
    chance = random.Random(seed)
    is_chart, has_numbers = chance.random() < 0.7, chance.random() < 0.7
    layers = ChartLayers(chance) if is_chart else ManifestLayers(chance)
    for number in (OLD, NEW):
        files = manifest_release(number, has_numbers)
        fork.release(chart_release(number, not has_numbers) if is_chart else files, f"v{number}")
    fork.ok("get", f"{fork.address}@v{OLD}", layers.package)
    own = {f"../{path}": yaml.safe_dump(data) for path, data in layers.files.items()}
    if is_chart:  # as in the archive
        own[f"../{layers.package}/Chart.yaml"] = chart_release(OLD, False)["Chart.yaml"]
    fork.edit(own)

    report = json.loads(fork.ok("update", f"{layers.package}@v{NEW}", "--build", "--format=json"))

    [tag] = re.findall(rf"{IMAGE}:([\w.]+)", layers.deployed())
    assert (tag == OLD) is layers.has_pin
    assert tag in (OLD, NEW, "latest")
    reasons = {reason["name"] for reason in report["verdict"]["reasons"]}
    assert reasons == ({"held-image"} if layers.has_pin else set()), report["verdict"]


@pytest.mark.parametrize(
    ("fields", "number"),
    [(f"repository: {IMAGE}, digest: 'sha256:{'a' * 64}'", NEW), ("repository: acme/shield", OLD)],
    ids=["a digest", "another name"],
)
def test_what_keeps_the_image_of_a_stamped_chart_is_held(fork, fields, number):
    for release in (OLD, NEW):
        fork.release(chart_release(release, True), f"v{release}")
    stamped = chart_release(OLD, False)["Chart.yaml"]
    fork.get(f"v{OLD}", {"Chart.yaml": stamped, "values.yaml": f"image: {{{fields}, tag: ''}}\n"})
    assert "review (held-image)" in fork.ok("update", f"p@v{NEW}")
    assert f"appVersion: {number}" in fork.read("Chart.yaml")


def test_a_pin_of_a_moving_tag_is_held_in_a_file_that_upstream_leaves_alone(fork):
    for release in (OLD, NEW):
        fork.release(manifest_release(release, False), f"v{release}")
    pinned = manifest_release(OLD, True)["relay.yaml"]
    fork.get(f"v{OLD}", {"relay.yaml": pinned})
    output = " ".join(fork.ok("update", f"p@v{NEW}").split())
    assert "review (held-image)" in output and f"set the image to `{IMAGE}:{NEW}`" in output
    assert fork.read("relay.yaml") == pinned
