"""An update needs a review if Argo CD would refuse to sync it."""

import pytest

from pkgupdate.builds.app_projects import Sync, refusals
from pkgupdate.package.model.manifests import split_manifests
from tests.support.team_files import team_files

API = "apiVersion: argoproj.io/v1alpha1\n"
APPLICATION = (
    f"{API}kind: Application\nmetadata: {{name: web}}\n"
    "spec: {project: shop, source: {path: base}, destination: {namespace: shop}}\n"
)
MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n"
ROLE = "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: web}\n"
QUOTA = MAP.replace("ConfigMap", "ResourceQuota")
ELSEWHERE = MAP.replace("shop", "kube-system")
PATCH = {"argo/kustomization.yaml": "patches: [{target: {kind: AppProject}, path: p.yaml}]"}


def project(spec, name="shop"):
    return {"p.yaml": f"{API}kind: AppProject\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n"}


CASES = {
    "no cluster resource by default": (project(""), ROLE, True),
    "all of them": (project("clusterResourceWhitelist: [{group: '*', kind: '*'}]"), ROLE, False),
    "any other by default": (project(""), QUOTA, False),
    "a denied kind": (project("namespaceResourceBlacklist: [{kind: ResourceQuota}]"), QUOTA, True),
    "an unlisted kind": (project("namespaceResourceWhitelist: [{kind: ConfigMap}]"), QUOTA, True),
    "another namespace": (project("destinations: [{namespace: 'sh*'}]"), ELSEWHERE, True),
    "any namespace": (project("destinations: [{namespace: '*'}]"), ELSEWHERE, False),
    "the project is elsewhere": (project("", "other"), ROLE, False),
    "the project is patched": (project("") | PATCH, ROLE, False),
    "it forbids what runs": (project("destinations: [{namespace: lab}]"), ROLE, False),
}


@pytest.mark.parametrize(("local", "added", "is_refused"), CASES.values(), ids=CASES)
def test_a_new_resource_must_be_permitted(local, added, is_refused):
    files = team_files({"app.yaml": APPLICATION} | local)
    before, after = split_manifests("a.yaml", MAP), split_manifests("a.yaml", f"{MAP}---\n{added}")
    reasons = refusals(Sync("app.yaml", "web", before, after), lambda: files)
    assert [reason.check for reason in reasons] == ["undeployed"] * is_refused


def test_an_update_names_the_project(site):
    local = {"app.yaml": APPLICATION} | project("")
    site.prepare({"a.yaml": MAP}, {"b.yaml": ROLE}, local)
    assert "the AppProject `shop` forbids its kind" in str(site._report()["verdict"])
