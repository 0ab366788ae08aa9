"""Which builds speak for a container. `test_outputs.py` has kustomize's real outputs."""

import re

import pytest

from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.findings import Comparisons
from pkgupdate.builds.held_images import outputs as outputs_module
from pkgupdate.builds.held_images.manifests import Manifests
from pkgupdate.builds.held_images.outputs import Outputs
from pkgupdate.builds.held_images.package import MergedPackage, Neighbours, PackageFiles
from pkgupdate.builds.inputs import find_build_inputs
from pkgupdate.builds.resources import Layers, source_resources
from pkgupdate.builds.targets import RepositoryUpdate, Target
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.manifests import split_manifests
from tests.package.support import tree
from tests.support.deployers import BASE, NEW_TAG, WEB
from tests.support.held_images import COPY, UNTAGGED, overlay
from tests.support.team_files import reader_of_files
from tests.support.upstream_repo import config_map


def output_of(inputs):
    """Stand in for kustomize, for a chain of overlays that set at most one tag each."""
    folders = sorted(inputs.folders, key=lambda folder: folder != inputs.folder)
    texts = (inputs.files[f"{folder}/kustomization.yaml"].content.decode() for folder in folders)
    tags = re.findall(r'"newTag": "(.*?)"', "".join(texts))
    sources, built = source_resources(inputs), []
    for source in sources:
        text = re.sub(r"com/web(:\d)?", f"com/web:{tags[0]}", source.text) if tags else source.text
        built += split_manifests(source.file, text)
    return BuildVersion(built, Layers([sources]), Layers([sources]))


@pytest.fixture
def late_builds(monkeypatch):
    """The folders that only the check of images builds."""
    folders = []

    def try_build(_builder, inputs, **_):
        folders.append(inputs.folder)
        return output_of(inputs)

    monkeypatch.setattr(outputs_module, "try_build", try_build)
    return folders


def outputs(others, deployed, original=BASE, release=NEW_TAG, edits=None, unbuilt=()):
    """Update the package `base`. others: the files around it. deployed: some of their folders."""
    local, upstream = original | (edits or {}), original | release
    merged = upstream | (edits or {})
    before, after = (
        others | {f"base/{name}": text for name, text in files.items()} for files in (local, merged)
    )
    package = MergedPackage("", Sides(original, upstream, local).map(tree), Neighbours())
    files = PackageFiles(
        package, "base", reader_of_files(before), reader_of_files(after), tree(merged)
    )
    folders = [path.rpartition("/")[0] for path in after if path.endswith("kustomization.yaml")]
    targets = {}
    for folder in folders:
        inputs = (find_build_inputs(folder, reader_of_files(side)) for side in (before, after))
        targets[folder] = Target(*inputs, is_outside=not folder.startswith("base"))
    built = {
        target: (output_of(target.before), output_of(target.after))
        for folder, target in targets.items()
        if target.has_changed_inputs and folder not in unbuilt
    }
    update = RepositoryUpdate(
        None,
        reader_of_files(before),
        reader_of_files(before),
        reader_of_files(after),
        tree(local),
        [],
    )
    used = [targets[folder] for folder in deployed]
    comparisons = Comparisons(update, list(targets.values()), used, built, None)
    return Outputs(Manifests(files), comparisons, {f"base/{name}" for name in release})


def holders(found):
    return [held.subject.removeprefix("the build of ") for held in found.findings()]


PINNED = overlay("../base", tag="1", folder="team")


def users(**tags):
    return {
        path: text
        for folder, tag in tags.items()
        for path, text in overlay("../team", tag=tag, folder=folder).items()
    }


@pytest.mark.parametrize(
    ("others", "deployed", "unbuilt", "expected"),
    [
        pytest.param(users(a="2"), ["a"], [], [], id="its user raises the pin"),
        pytest.param(users(a=None), ["a"], [], ["team", "a"], id="its user keeps it"),
        pytest.param(users(a="2", b=None), ["a", "b"], [], ["team", "b"], id="one of two keeps it"),
        pytest.param(users(a="2"), ["team", "a"], [], ["team"], id="it is deployed too"),
        pytest.param({}, [], [], ["team"], id="it has no user"),
        pytest.param(users(a="2", b="2"), ["a", "b"], ["b"], ["team"], id="a user is not built"),
    ],
)
def test_the_pin_of_a_base_counts_unless_all_users_raise_it(others, deployed, unbuilt, expected):
    assert holders(outputs(PINNED | others, deployed, unbuilt=unbuilt)) == expected


def test_a_user_keeps_a_pin_if_any_resource_of_that_file_does():
    original = BASE | {"web.yaml": f"{WEB}---\n{COPY.replace('com/web', 'com/other')}"}
    release = {"web.yaml": original["web.yaml"].replace("web:1", "web:2")}
    found = outputs(PINNED | users(a=None), ["a"], original, release)
    assert holders(found) == ["team", "a"]


def test_an_own_copy_in_a_build_is_held_and_that_of_another_package_is_not():
    others = {"prod/copy.yaml": COPY.replace("-eu", "-us")}
    others |= overlay("../base", "../base/eu.yaml", "copy.yaml")
    found = outputs(others, ["prod"], edits={"eu.yaml": COPY})
    assert [held.file for held in found.findings()] == ["eu.yaml"]


def test_a_version_that_upstreams_kustomization_sets_is_held():
    old, new = (overlay("web.yaml", tag=tag, folder="") for tag in "12")
    found = outputs(overlay("../base", tag="1"), ["prod"], {"web.yaml": UNTAGGED} | old, new)
    assert holders(found) == ["prod"]


def test_a_version_of_a_kustomization_that_the_build_does_not_include_is_not_held():
    old, new = (overlay("..", tag=tag, folder="ha") for tag in "12")
    release = new | {"web.yaml": WEB.replace("replicas: 1", "replicas: 2")}
    assert holders(outputs(overlay("../base"), ["prod"], BASE | old, release)) == []


def test_a_build_of_single_files_is_compared_with_the_kustomization_beside_them(late_builds):
    old, new = (overlay("web.yaml", tag=tag, folder="") for tag in "12")
    release = new | {"web.yaml": f"{UNTAGGED}  paused: true\n"}
    others = overlay("../base/web.yaml", tag="1")
    found = outputs(others, ["prod"], {"web.yaml": UNTAGGED} | old, release)
    assert (holders(found), late_builds) == (["prod"], [])


@pytest.mark.parametrize(
    ("listed", "edits", "expected"),
    [
        pytest.param("web.yaml", {"web.yaml": WEB}, ["prod"], id="upstream changed its file"),
        pytest.param("eu.yaml", {"eu.yaml": COPY}, ["prod"], id="its file is a copy"),
        pytest.param("map.yaml", {"map.yaml": config_map("a", x="1")}, [], id="neither"),
    ],
)
def test_an_unchanged_build_is_built_if_it_may_hold_a_version(late_builds, listed, edits, expected):
    found = outputs(overlay(f"../base/{listed}"), ["prod"], edits=edits)
    assert (late_builds, [name for name in holders(found) if name != "base"]) == (expected,) * 2


def test_an_unchanged_build_is_built_if_upstream_changed_a_file_that_has_no_image(late_builds):
    kept = {"map.yaml": config_map("a", x="1")}
    release = NEW_TAG | {"map.yaml": config_map("a", x="2")}
    outputs(overlay("../base/map.yaml"), ["prod"], BASE | kept, release, kept)
    assert late_builds == ["prod"]


def test_a_changed_build_that_failed_is_not_repeated(late_builds):
    outputs(overlay("../base"), ["prod"], unbuilt=["prod"])
    assert late_builds == []


VARIANTS = {"a/web.yaml": WEB, "b/web.yaml": WEB} | overlay("web.yaml", folder="a")
VARIANTS |= overlay("web.yaml", folder="b")


@pytest.mark.parametrize(
    ("others", "deployed", "expected"),
    [({}, ["base/a", "base/b"], {"base/eu.yaml"}), (overlay("../base/a"), ["prod"], set())],
)
def test_a_file_outside_all_kustomizations_may_be_deployed_unless_an_overlay_chooses(
    others, deployed, expected
):
    release = {f"{folder}/web.yaml": NEW_TAG["web.yaml"] for folder in "ab"}
    edits = {"eu.yaml": COPY, "a/unlisted.yaml": COPY}
    found = outputs(others, deployed, VARIANTS, release, edits)
    assert found.files_without_output() == expected
