import json
import subprocess

import pytest
import yaml

from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.usage import RepositoryFile
from tests.support.conda_programs import program
from tests.support.deployers import WEB
from tests.support.upstream_repo import write_files

IMAGE = "example.com/web"
DIGEST = f"sha256:{'a' * 64}"


def deployed(files):
    return DeployedFiles(
        lambda path: RepositoryFile(files[path].encode()) if path in files else None
    )


@pytest.mark.parametrize(
    "entries",
    [
        [{"name": IMAGE, "newTag": "2"}],
        [{"name": IMAGE, "digest": DIGEST}],
        [{"name": IMAGE, "newTag": "2", "digest": DIGEST}],
        [{"name": f"{IMAGE}:1", "newName": "own"}],
        [{"name": "web", "newTag": "2"}],
        [{"name": IMAGE, "newName": "own"}, {"name": "own", "newTag": "2"}],
    ],
)
def test_images_entries_apply_as_in_kustomize(entries, tmp_path, processes):
    files = {
        "base/web.yaml": WEB,
        "base/kustomization.yaml": "resources: [web.yaml]\n",
        "part/kustomization.yaml": json.dumps({"kind": "Component", "images": entries}),
        "prod/kustomization.yaml": "components: [../part]\nresources: [../base]\n",
    }
    write_files(tmp_path, files)
    command = [program("kustomize"), "build", tmp_path / "prod"]
    built = yaml.safe_load(subprocess.run(command, capture_output=True, check=True).stdout)
    (container,) = deployed(files).of_kustomization("prod")
    assert "".join(container.image) == built["spec"]["template"]["spec"]["containers"][0]["image"]


def test_only_a_kustomization_that_lists_a_file_is_its_neighbour():
    listing = {"resources": ["a.yaml"], "images": [{"name": IMAGE, "newTag": "2"}]}
    files = {"a.yaml": WEB, "b.yaml": WEB, "kustomization.yaml": json.dumps(listing)}
    containers = deployed(files).with_neighbours(files)
    assert [(c.file, c.image.tag) for c in containers] == [("a.yaml", ":2"), ("b.yaml", ":1")]


def test_kustomizations_that_include_each_other_end():
    files = {"a/kustomization.yaml": "resources: [../b]", "b/kustomization.yaml": "bases: [../a]"}
    assert deployed(files).of_kustomization("a") == []


def test_a_component_acts_on_the_resources_wherever_it_is_listed():
    images = [{"name": IMAGE, "newTag": "2"}]
    files = {
        "part/kustomization.yaml": json.dumps({"kind": "Component", "images": images}),
        "job/kustomization.yaml": json.dumps({"images": [{"name": IMAGE, "newTag": "3"}]}),
        "prod/kustomization.yaml": "components: [../part]\nresources: [web.yaml, absent, ../job]\n",
        "prod/web.yaml": WEB,
    }
    (container,) = deployed(files).of_kustomization("prod")
    assert (container.image.tag, container.set_in) == (":2", "part/kustomization.yaml")


@pytest.mark.parametrize("spec", ["{image: 'X:1'}", "{pools: [{name: a, image: 'X:1'}]}"])
def test_images_entries_reach_only_lists_of_containers(spec):
    text = f"apiVersion: a.test/v1\nkind: Pool\nmetadata: {{name: a}}\nspec: {spec}\n"
    listing = {"resources": ["a.yaml"], "images": [{"name": IMAGE, "newTag": "2"}]}
    files = {"a.yaml": text.replace("X", IMAGE), "kustomization.yaml": json.dumps(listing)}
    assert [c.image.tag for c in deployed(files).of_kustomization("")] == [":1"]
