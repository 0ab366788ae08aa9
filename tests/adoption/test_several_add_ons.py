"""The command for a folder with several add-ons must say which one it adopts."""

import pytest

from pkgupdate.operations.adopt.scan import scan_for_copies


def workload(name, image):
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n  template:\n"
        f"    spec:\n      containers:\n      - name: main\n        image: {image}:v1.7.1\n"
    )


@pytest.mark.parametrize("other", ["shop/db.yaml", "shop/db/db.yaml", "db/db.yaml"])
def test_a_folder_that_holds_another_add_on_needs_an_address(tmp_path, monkeypatch, other):
    files = {
        "shop/core.yaml": workload("activator", "example.com/knative.dev/serving/cmd/activator"),
        "shop/role.yaml": "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\n"
        "metadata:\n  name: knative-serving-core\n",
        other: workload("cnpg-controller-manager", "ghcr.io/cloudnative-pg/cloudnative-pg"),
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.chdir(tmp_path)
    (serving,) = (s for s in scan_for_copies(tmp_path).suggestions if s.path == "shop")
    assert (serving.address in serving.command) == bool(serving.notes) == other.startswith("shop/")
