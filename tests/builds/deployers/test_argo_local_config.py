"""Local config of an unknown kind stops the sync of a `directory` source."""

import json

import pytest

from pkgupdate.builds.deployers.argo_local_config import applied_resources, unknown_kind_warnings
from pkgupdate.builds.usage import RepositoryFile
from tests.support.deployers import PLAIN, argo, flux, resource


def config(version="fn.kpt.dev/v1", kind="SetLabels", name="config", annotations=None):
    annotations = {"config.kubernetes.io/local-config": "true"} | (annotations or {})
    metadata = json.dumps({"name": name, "annotations": annotations})
    return f"apiVersion: {version}\nkind: {kind}\nmetadata: {metadata}\n"


def applied(texts):
    return applied_resources(["a.yaml"], lambda _: RepositoryFile("---\n".join(texts).encode()))


NAMES = {"names": {"kind": "SetLabels"}}
CRD = resource("apiextensions.k8s.io/v1", "CustomResourceDefinition", NAMES, "sets.fn.kpt.dev")
SKIPPED = config(annotations={"argocd.argoproj.io/hook": "Skip"})
CASES = {
    "a function's config": ([], [config()], 1),
    "setters": ([], [config("v1", "ConfigMap")], 0),
    "applied before": ([config(name="old")], [config()], 0),
    "with its CRD": ([], [config(), CRD], 0),
    "skipped": ([], [SKIPPED], 0),
    "no longer skipped": ([SKIPPED], [config()], 1),
    "meant for the cluster": ([], [resource("example.com/v1", "Widget", {})], 0),
}


@pytest.mark.parametrize(("before", "after", "count"), CASES.values(), ids=CASES)
def test_only_a_new_unknown_kind_is_reported(before, after, count):
    assert len(list(unknown_kind_warnings(applied(before), applied(after)))) == count


@pytest.mark.parametrize(
    ("deployer", "expected"),
    [
        (argo(), [("build-failed", "labels.yaml")]),
        (argo(directory={"exclude": "labels.yaml"}), []),
        (flux(), []),
    ],
    ids=["Argo CD", "excluded", "Flux"],
)
def test_an_update_warns_if_argo_cd_reads_the_file(site, deployer, expected):
    site.prepare(PLAIN, {"labels.yaml": config()}, deployer)
    assert [warning[:2] for warning in site.warnings()] == expected
