"""The files whose content a kustomization puts into a Secret."""

import pytest

from pkgupdate.package.model.secret_files import kustomizations_of, secret_files
from tests.package.support import link, tree


@pytest.mark.parametrize(
    ("text", "files"),
    [
        pytest.param("secretGenerator: [{name: a, envs: [a.env]}]", {"prod/a.env"}, id="generator"),
        pytest.param("configMapGenerator: [{name: secret, envs: [a.env]}]", set(), id="ConfigMap"),
        pytest.param(
            "patches: [{path: a.yaml, target: {kind: Secret}}]", {"prod/a.yaml"}, id="patch"
        ),
        pytest.param("patches: [{path: secret.yaml, target: {kind: Job}}]", set(), id="for a Job"),
        pytest.param("patches: [{patch: '[]', target: {kind: Secret}}]", set(), id="inline"),
    ],
)
def test_only_the_inputs_of_secrets_count(text, files):
    assert secret_files([("prod/kustomization.yaml", text.encode())]) == files


def test_symlinks_and_known_kustomizations_are_left_out():
    known = {"a/kustomization.yaml": "a: 1", "b/kustomization.yaml": "b: 1"}
    files = tree(known | {"b/kustomization.yaml": "b: 2", "c/kustomization.yaml": link("../a")})
    assert dict(kustomizations_of(files)).keys() == known.keys()
    assert dict(kustomizations_of(files, tree(known))) == {"b/kustomization.yaml": b"b: 2"}
