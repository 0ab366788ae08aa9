"""A copy is tied to one upstream folder, and `adopt` says which."""

import json

import pytest

from pkgupdate.upstream.address import parse_address
from tests.support.adoption import resource

SHARED = {f"{name}.yaml": resource(name) for name in "abc"}


def inside(folder, files):
    return {f"{folder}/{name}": text for name, text in files.items()}


def test_shared_files_follow_the_folder_that_has_the_others(fork):
    standard = SHARED | {"deployment.yaml": resource("deployment")}
    sharded = SHARED | {f"{name}.yaml": resource(name) for name in "uvwxyz"}
    fork.release(inside("autosharding", sharded) | inside("standard", standard), "v1")
    fork.edit(inside("own", standard))
    output = fork.ok("adopt", "p", f"file://{fork.upstream}/.git", "--format=json")
    paths = json.loads(output)["upstreamPaths"].values()
    assert paths and all(path.startswith("/p/standard") for path in paths)


def test_equal_folders_are_listed(fork):
    fork.release(inside("one", SHARED) | inside("two", SHARED), "v1")
    fork.edit(SHARED)
    error = fork.run("adopt", "p", f"file://{fork.upstream}/.git").err
    assert "/p/one" in error and "/p/two" in error


def test_a_copy_for_kustomize_without_namespaces_is_adopted(fork):
    role = "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: r\n"
    bare = {name: text.replace("ConfigMap", "Service") for name, text in SHARED.items()}
    placed = {n: t.replace("metadata:\n", "metadata:\n  namespace: x\n") for n, t in bare.items()}
    fork.release(placed | {"role.yaml": role}, "v1")
    fork.release({"a.yaml": placed["a.yaml"].replace("text0", "new")}, "v2")
    fork.edit(inside("namespaced", bare) | {"cluster/role.yaml": role})
    fork.ok("adopt", "p", fork.address)
    fork.ok("update", "p@v2", "--allow-dirty")
    assert fork.read("namespaced/a.yaml") == bare["a.yaml"].replace("text0", "new")


@pytest.mark.parametrize(
    ("query", "directory", "ref"),
    [
        ("?path=/apps/web&version=GTv1.2", "/apps/web", "v1.2"),
        ("?version=GBrelease%2F1&path=%2Fmy%20app&_a=contents#top", "/my app", "release/1"),
        ("?path=/a.yaml", "/a.yaml", ""),
        ("?version=GC0123abc", "/", "0123abc"),
        ("//web?ref=v1", "/web", "v1"),
    ],
)
def test_azure_devops_browser_addresses(query, directory, ref):
    repo = "https://dev.azure.com/org/project/_git/catalog"
    assert parse_address(repo + query) == (repo, directory, ref)
