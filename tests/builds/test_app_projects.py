"""An update needs a review if Argo CD would refuse to sync it."""

import pytest

from pkgupdate.builds.app_projects import Sync, forbidden_resources, refusals
from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.deployers.deployer import Deployer
from pkgupdate.builds.deployers.search import Users
from pkgupdate.builds.findings import BuildReport, Comparisons
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.resources import Layers
from pkgupdate.builds.targets import Target
from pkgupdate.package.checks.deployers import ARGO_CD, FLUX
from pkgupdate.package.model.manifests import split_manifests
from tests.builds.charts import renders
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


def forbidden_parts(local, added, running=MAP):
    files = team_files({"app.yaml": APPLICATION} | local)
    before = split_manifests("a.yaml", running)
    after = [*before, *split_manifests("b.yaml", added)]
    reasons = list(refusals(Sync("app.yaml", "web", before, after), lambda: files))
    assert {reason.file for reason in reasons} <= {"b.yaml"}
    return [reason.message.partition("forbids its ")[2].partition(",")[0] for reason in reasons]


def cluster_kinds(*entries):
    return project(f"clusterResourceWhitelist: [{', '.join(entries)}]")


def destinations(*namespaces):
    entries = ", ".join(f"{{namespace: '{namespace}'}}" for namespace in namespaces)
    return project(f"destinations: [{entries}]")


CRD = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: a}\n"
ISSUER = "apiVersion: example.org/v1\nkind: Issuer\nmetadata: {name: web}\n"
ONLY_MAPS = "namespaceResourceWhitelist: [{kind: ConfigMap}]"
ONLY_MAPS_OR_CLUSTER = project(
    f"{ONLY_MAPS}, clusterResourceWhitelist: [{{group: '*', kind: '*'}}]"
)
WITHOUT_NAMESPACE = QUOTA.replace(", namespace: shop", "")
RULES = {
    "a CRD is cluster-wide": (project(""), CRD, ["kind"]),
    "one of several entries": (
        cluster_kinds("{kind: A}", "{group: 'rbac.*', kind: '*'}"),
        ROLE,
        [],
    ),
    "a different group": (cluster_kinds("{group: apps, kind: '*'}"), ROLE, ["kind"]),
    "no group is the core group": (cluster_kinds("{kind: '*'}"), ROLE, ["kind"]),
    "its name is listed": (cluster_kinds("{group: '*', kind: '*', name: 'w*'}"), ROLE, []),
    "a different name": (cluster_kinds("{group: '*', kind: '*', name: db}"), ROLE, ["kind"]),
    "a custom resource may be cluster-wide": (ONLY_MAPS_OR_CLUSTER, ISSUER, []),
    "not if it has a namespace": (
        ONLY_MAPS_OR_CLUSTER,
        ISSUER.replace("web", "web, namespace: shop"),
        ["kind"],
    ),
    "nor if it is built in": (ONLY_MAPS_OR_CLUSTER, WITHOUT_NAMESPACE, ["kind"]),
    "an unlisted namespace": (destinations("shop", "lab"), ELSEWHERE, ["namespace"]),
    "one of several namespaces": (destinations("shop", "kube-*"), ELSEWHERE, []),
    "a negation is not judged": (destinations("shop", "!lab"), ELSEWHERE, []),
    "nor is a variable": (destinations("shop", "${EXTRA}"), ELSEWHERE, []),
    "no namespace means the destination": (destinations("shop"), WITHOUT_NAMESPACE, []),
}


@pytest.mark.parametrize(("local", "added", "parts"), RULES.values(), ids=RULES)
def test_the_reason_names_what_the_project_forbids(local, added, parts):
    assert forbidden_parts(local, added) == parts


APPLICATION_SET = (
    f"{API}kind: ApplicationSet\nmetadata: {{name: all}}\n"
    "spec: {template: {spec: {project: shop}}}\n"
)
OTHER_APPLICATION = APPLICATION.replace("web", "db").replace("project: shop", "project: data")
SURROUNDINGS = {
    "a set generates it": ({"app.yaml": APPLICATION_SET}, ["kind"]),
    "its file has a second Application": (
        {"app.yaml": f"{OTHER_APPLICATION}---\n{APPLICATION}"},
        ["kind"],
    ),
    "two sets have different projects": (
        {"app.yaml": f"{APPLICATION_SET}---\n{APPLICATION_SET.replace('shop', 'data')}"},
        [],
    ),
    "a global project may permit it": ({"cm.yaml": "data: {globalProjects: x}"}, []),
    "one cluster's project permits it": (
        {"lab/p.yaml": cluster_kinds("{group: '*', kind: '*'}")["p.yaml"]},
        [],
    ),
    "no cluster's project does": ({"lab/p.yaml": project("")["p.yaml"]}, ["kind"]),
    "a file only mentions projects": ({"rbac.yaml": "kinds: [AppProject]"}, ["kind"]),
}


@pytest.mark.parametrize(("local", "parts"), SURROUNDINGS.values(), ids=SURROUNDINGS)
def test_a_project_counts_only_if_it_certainly_applies(local, parts):
    assert forbidden_parts(project("") | local, ROLE) == parts


def test_a_project_that_forbids_one_running_resource_is_not_the_one_in_use():
    assert forbidden_parts(destinations("shop"), ROLE, running=f"{MAP}---\n{ELSEWHERE}") == []


def refused_in(report):
    files = team_files({"app.yaml": APPLICATION} | project(""))
    return [reason.resource for reason in forbidden_resources(report, lambda: files)]


ROLE_ID = "rbac.authorization.k8s.io/ClusterRole/web"


@pytest.mark.parametrize(
    ("tool", "built_folder", "refused"),
    [
        pytest.param(ARGO_CD, "base", [ROLE_ID], id="the build of its path"),
        pytest.param(ARGO_CD, "app.yaml#web", [ROLE_ID], id="its own build"),
        pytest.param(ARGO_CD, "other", [], id="a build that it does not deploy"),
        pytest.param(FLUX, "base", [], id="Flux has no projects"),
    ],
)
def test_a_build_is_judged_by_the_project_of_its_application(tool, built_folder, refused):
    inputs = BuildInputs(built_folder)
    target = Target(inputs, inputs, True)
    before, after = (
        BuildVersion(split_manifests("a.yaml", text), Layers([]), Layers([]))
        for text in (MAP, f"{MAP}---\n{ROLE}")
    )
    deployer = Deployer("app.yaml", "web", "", "base", {}, tool=tool)
    users = Users([built_folder], {}.get, {}.get, lambda: [(deployer, inputs)])
    comparisons = Comparisons(team_files({}).update, [target], [], {target: (before, after)}, None)
    assert refused_in(BuildReport([], users=users, comparisons=comparisons)) == refused


@pytest.mark.parametrize(
    ("user", "refused"), [(renders.ARGO, [ROLE_ID]), (renders.FLUX, [])], ids=["Argo CD", "Flux"]
)
def test_a_render_is_judged_by_the_project_of_its_application(user, refused):
    old = {"templates/a.yaml": MAP}
    render = renders.render_of(old, old | {"templates/b.yaml": ROLE}, user)
    assert refused_in(BuildReport([], renders=[render])) == refused
