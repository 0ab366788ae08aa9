"""The function as an exec transformer of the real kustomize."""

import subprocess

import pytest
import yaml

from tests.krm.krm_package import FUNCTION, config_map, program, update_config, values, version
from tests.support import conda_programs

pytestmark = pytest.mark.slow
POLICY = """\
apiVersion: pkgupdate.dev/v1alpha1
kind: UpdatePolicy
metadata: {name: policy}
protect: [{resource: Deployment/web, path: spec.replicas}]
"""


def build(root, ref):
    resources = ["Kptfile", *(str(path.relative_to(root)) for path in root.rglob("*.yaml"))]
    config = update_config(ref=ref)
    config["metadata"]["annotations"] = {"config.kubernetes.io/function": "exec: {path: ./fn}"}
    (root / "fn").write_text(f"#!/bin/sh\nexec {FUNCTION}\n")
    (root / "fn").chmod(0o755)
    (root / "update.yaml").write_text(yaml.safe_dump(config))
    kustomization = {"resources": resources, "transformers": ["update.yaml"]}
    (root / "kustomization.yaml").write_text(yaml.safe_dump(kustomization))
    words = ["build", "--enable-alpha-plugins", "--enable-exec", root]
    command = [conda_programs.program("kustomize"), *words]
    return subprocess.run(command, capture_output=True, text=True)


def by_name(resources):
    return {r["metadata"]["name"]: r for r in resources if r["kind"] != "Kptfile"}


def test_the_build_has_the_resources_of_an_update(shop):
    (shop.root / "pkgupdate.yaml").write_text(POLICY)
    expected = shop.copy("by-command")
    program("update", f"{expected}@v2")
    done = build(shop.root, "v2")
    assert done.returncode == 0, done.stderr
    built = by_name(yaml.safe_load_all(done.stdout))
    assert built == by_name(r for file in values(expected).values() for r in file)
    assert built["web"]["spec"]["replicas"] == 5 and "gone" not in built


def test_an_upstream_with_patches_is_refused(shop):
    shop.publish(version(2) | {"patch.yaml": config_map("edited", theirs=7)}, "v3")
    done = build(shop.root, "v3")
    assert done.returncode and "several versions of ConfigMap/edited" in done.stderr


def test_collisions_are_printed_because_kustomize_shows_no_results(shop):
    done = build(shop.root, "v2")
    assert done.returncode == 0
    assert any("warning:" in line and "spec.replicas" in line for line in done.stderr.splitlines())


@pytest.mark.parametrize("is_repaired", [True, False])
def test_a_duplicate_key_upstream_is_merged_or_named(shop, is_repaired):
    twice = {"many.yaml": version(1)["many.yaml"] + '  value: "1"\n'}
    shop.publish(version(1) | twice, "v3")
    program("update", f"{shop.root}@v3")
    (shop.root / "many.yaml").write_text(version(1)["many.yaml"])
    added = {"added.yaml": config_map("added", k=1) + ("" if is_repaired else "  k: again\n")}
    shop.publish(version(1) | twice | added, "v4")
    done = build(shop.root, "v4")
    assert "internal error" not in done.stderr
    assert "name: added" in done.stdout if is_repaired else '"k"' in done.stderr
