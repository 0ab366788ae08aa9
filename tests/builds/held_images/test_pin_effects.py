"""`preferNewer` raises a pin only if the builds show no further effect."""

import json

import pytest

from pkgupdate.builds.charts.render import ChartUse
from pkgupdate.builds.findings import BuildReport, Comparisons
from pkgupdate.builds.held_images.containers import containers_of
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.pin_effects import changes_only_held, is_pinned_elsewhere
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.targets import Target
from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.references.image_ref import split_image
from tests.builds.charts.renders import FLUX, RELEASE, render_of, rendered
from tests.support.chart_renders import MAP, helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.pinned_charts import pin_beside_mirror
from tests.support.team_files import helm_release, team_files

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
LABEL = "  labels:\n    app.kubernetes.io/version: {{ .Values.image.tag | quote }}\n"
RANDOM = "  annotations:\n    restart: {{ randAlphaNum 9 | quote }}\n"
OTHER_USE = "  annotations:\n    schema: {{ .Values.image.tag | quote }}\n"


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(
    ("metadata", "tag"),
    [
        pytest.param(LABEL + RANDOM, "2.1.4", id="a version label and a random value"),
        pytest.param(OTHER_USE, "2.1.0", id="the tag has a further use"),
    ],
)
def test_only_images_and_their_labels_may_change(fork, metadata, tag):
    pin_beside_mirror(fork, metadata)
    fork.ok("update", "p@v1.0.1", "--prefer-newer", "--build")
    assert f"tag: {tag}\n" in fork.read("values.yaml")


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize(("values", "tag"), [("{}", "2.1.4"), ("{image: {tag: 2.0.0}}", "2.1.0")])
def test_a_second_pin_keeps_the_first(fork, values, tag):
    pin_beside_mirror(fork)
    staging, production = (helm_release(f"values: {own}", "./p") for own in ("{}", values))
    fork.edit({"../staging/web.yaml": staging, "../production/web.yaml": production})
    fork.ok("update", "p@v1.0.1", "--prefer-newer", "--build")
    assert f"tag: {tag}\n" in fork.read("values.yaml")


HELD = HeldImage("live", "a.yaml", "Pod/web", (), split_image("web:1"), split_image("web:2"), "")
WEB_PIN, DB_PIN = "{name: web, newTag: '1'}", "{name: db, newTag: '1'}"
OVERLAYS = {
    "a second overlay": ("lab/kustomization.yaml", f"{DB_PIN}, {WEB_PIN}", True),
    "the pin itself": ("p/prod/kustomization.yaml", WEB_PIN, False),
    "a different image": ("lab/kustomization.yaml", DB_PIN, False),
    "only a mirror": ("lab/kustomization.yaml", "{name: web, newName: mirror/web}", False),
    "no kustomization": ("lab/values.yaml", WEB_PIN, False),
}


@pytest.mark.parametrize(("path", "images", "expected"), OVERLAYS.values(), ids=OVERLAYS)
def test_a_further_overlay_may_pin_the_image(path, images, expected):
    text = f"apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nimages: [{images}]"
    inputs = BuildInputs("lab", {path: RepositoryFile(text.encode())})
    comparisons = Comparisons(team_files({}).update, [Target(inputs, inputs, True)], [], {}, None)
    held = HELD._replace(pinned_in="prod/kustomization.yaml")
    assert is_pinned_elsewhere(held, "p", BuildReport([], comparisons=comparisons)) is expected


@pytest.mark.parametrize(("image", "expected"), [({"tag": "1"}, True), ({"name": "own"}, False)])
def test_one_user_of_a_chart_may_pin_the_image(image, expected):
    pinning = FLUX._replace(release=RELEASE._replace(values={"image": image}))
    builds = BuildReport([], chart_uses={"p": [ChartUse(FLUX), ChartUse(pinning)]}.get)
    held = HELD._replace(resource="", path=("image", "tag"), pinned_in="values.yaml")
    assert is_pinned_elsewhere(held, "p", builds) is expected


def pod(tag, proxy="1", args=("-v",), **metadata):
    containers = [
        {"name": "web", "image": f"web:{tag}", "args": args},
        {"name": "proxy", "image": f"proxy:{proxy}"},
    ]
    fields = {"metadata": {"name": "web", **metadata}, "spec": {"containers": containers}}
    return {"templates/a.yaml": json.dumps({"apiVersion": "v1", "kind": "Pod", **fields})}


def may_raise(pinned, raised, status="changed", raised_before=None):
    """Only the container `web` is held, and the update changes nothing while it is."""
    web, _ = containers_of(rendered(pinned)[0])
    builds = [Build("lab", "unchanged"), Build("live", status)]
    return changes_only_held(
        [HELD._replace(containers=(web.place,))],
        BuildReport([], renders=[render_of(pinned, pinned)]),
        BuildReport([], builds, renders=[render_of(raised_before or pinned, raised)]),
    )


def with_tag_in(section, key):
    return [pod(tag, **{section: {key: tag}}) for tag in "12"]


RAISES = {
    "only the image": (pod(1), pod(2), True),
    "its version label too": (*with_tag_in("labels", "app.kubernetes.io/version"), True),
    "a different label": (*with_tag_in("labels", "schema"), False),
    "an annotation": (*with_tag_in("annotations", "app.kubernetes.io/version"), False),
    "a container that is not held": (pod(1), pod(2, proxy=2), False),
    "a further flag": (pod(1), pod(2, args=["-v", "-x"]), False),
    "flags in place of none": (pod(1, args=None), pod(2), False),
    "no more flags": (pod(1), pod(2, args=None), False),
    "new annotations": (pod(1), pod(2, annotations={"a": "b"}), False),
    "lost annotations": (pod(1, annotations={"a": "b"}), pod(2), False),
    "a further resource": (pod(1), pod(2) | {"templates/b.yaml": MAP % "a: b"}, False),
    "nothing": (pod(1), pod(1), False),
}


@pytest.mark.parametrize(("pinned", "raised", "expected"), RAISES.values(), ids=RAISES)
def test_a_raise_may_change_only_the_held_containers(pinned, raised, expected):
    assert may_raise(pinned, raised) is expected


def test_a_random_value_is_no_effect_of_the_raise():
    first, second = (pod(1, annotations={"restart": word}) for word in "ab")
    assert may_raise(first, pod(2, annotations={"restart": "c"}), raised_before=second)


@pytest.mark.parametrize("status", ["failed", "skipped"])
def test_each_build_must_show_the_effect(status):
    assert not may_raise(pod(1), pod(2), status)


def test_a_raise_that_no_build_shows_is_not_proven():
    assert not changes_only_held([HELD], BuildReport([]), BuildReport([]))
