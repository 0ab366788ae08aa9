"""Below a kustomization that sets the namespace, kind and name identify a resource."""

import pytest

from tests.package.support import collisions, merge, resource, texts

OLD = resource("web", "  namespace: shop\nspec:\n  replicas: 1\n  a: 1\n  b: 2\n", kind="Thing")
NEW = resource("web", "spec:\n  replicas: 1\n  c: 3\n  d: 4\n  e: 5\n  f: 6\n", kind="Thing")


def package(file, text, top, inner):
    return {
        "default/kustomization.yaml": f"{top}\nresources: [../app]\n",
        "app/kustomization.yaml": f"{inner}\nresources: [account.yaml, {file}]\n",
        "app/account.yaml": resource("account"),
        f"app/{file}": text,
    }


@pytest.mark.integration
@pytest.mark.parametrize(
    ("top", "inner", "is_certain"),
    [
        pytest.param("", "namespace: shop", True, id="its own kustomization"),
        pytest.param("namespace: shop\nnamePrefix: a-", "", True, id="one that includes it"),
        pytest.param("namespace: shop", "namePrefix: a-", False, id="a prefix in between"),
        pytest.param("", "", False, id="none"),
    ],
)
def test_an_edit_follows_a_resource_that_leaves_its_namespace_to_kustomize(top, inner, is_certain):
    local = package("web.yaml", OLD.replace("replicas: 1", "replicas: 5"), top, inner)
    result = merge(
        package("web.yaml", OLD, top, inner), package("new.yaml", NEW, top, inner), local
    )
    is_followed = "replicas: 5" in texts(local, result)["app/new.yaml"]
    is_guessed = any(decision.matched_by for decision in result.decisions)
    assert (is_followed and not is_guessed and not collisions(result)) == is_certain
