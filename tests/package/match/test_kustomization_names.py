"""A folder's three kustomization names are one file."""

from itertools import product

import pytest
import yaml

from pkgupdate import merge_package
from pkgupdate.package.model.file_types import KUSTOMIZATIONS
from tests.support.forks import config_map

HEAD = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"


def package(name, head, namespace, *resources):
    files = {f"app/{each}.yaml": config_map(each, k="v") for each in resources}
    listing = "".join(f"- {each}.yaml\n" for each in resources)
    if name:
        files[f"app/{name}"] = f"{head}namespace: {namespace}\nresources:\n{listing}"
    return {path: text.encode() for path, text in files.items()}


def merged_kustomizations(original, upstream, local):
    files = dict(local)
    for change in merge_package(original, upstream, local).changes:
        files[change.path] = change.after and change.after.content
    names = (f"app/{name}" for name in KUSTOMIZATIONS)
    return [yaml.safe_load(files[name]) for name in names if files.get(name)]


@pytest.mark.integration
@pytest.mark.parametrize("head", [HEAD, ""])
@pytest.mark.parametrize("namespace", ["demo", "mine"])
@pytest.mark.parametrize(("upstream", "local"), list(product(KUSTOMIZATIONS, repeat=2)))
def test_a_rename_leaves_one_file_with_both_edits(upstream, local, namespace, head):
    (result,) = merged_kustomizations(
        package("kustomization.yaml", head, "demo", "web"),
        package(upstream, head, "demo", "web", "db"),
        package(local, head, namespace, "web"),
    )
    assert (result["namespace"], result["resources"]) == (namespace, ["web.yaml", "db.yaml"])


def test_both_sides_add_one_under_different_names():
    (result,) = merged_kustomizations(
        package("", HEAD, "", "web"),
        package("kustomization.yaml", HEAD, "demo", "web", "db"),
        package("kustomization.yml", HEAD, "demo", "web"),
    )
    assert "db.yaml" in result["resources"]
