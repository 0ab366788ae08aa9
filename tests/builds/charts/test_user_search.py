"""The merged values that each HelmRelease and Application gives to a chart."""

import pytest

from pkgupdate.builds.charts.user_search import find_chart_users
from pkgupdate.builds.charts.users import default_user
from pkgupdate.builds.search.team_files import TeamFiles
from tests.support.deployers import resource
from tests.support.team_files import PACKAGE, helm_application, helm_release, team_files

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: given}\ndata:\n  %s\n"
FROM_MAP = "valuesFrom: [{kind: ConfigMap, name: given}]"
FROM_KEY = "valuesFrom: [{kind: ConfigMap, name: given, valuesKey: k, targetPath: a}]"
PATCH = "resources: [../base]\npatches: [{path: p.yaml}]\n"


def users(local, *, may_build=False):
    files = team_files(local, {"Chart.yaml": "name: web\n"})
    return find_chart_users(files, PACKAGE, may_build=may_build)


def release(spec, **others):
    return {"r.yaml": helm_release(spec)} | {f"{name}.yaml": text for name, text in others.items()}


def application(helm, **others):
    files = {f"{name}.yaml": text for name, text in others.items()}
    return {"app.yaml": helm_application(helm)} | files


GENERATORS = """%s
configMapGenerator:
- {name: given, files: [values.yaml=v.yaml], %s}
- {name: other, files: [values.yaml=w.yaml]}
"""


def in_namespace_a(kustomization):
    local = release(FROM_MAP, kustomization=kustomization, v="a: 1", w="a: 2")
    return local | {"r.yaml": local["r.yaml"].replace("{name: web}", "{name: web, namespace: a}")}


def application_set(helm, path=PACKAGE, **fields):
    template = {"metadata": {"name": "web"}, "spec": {"source": {"path": path, "helm": helm}}}
    spec = {"generators": [{"clusters": {}}], "template": template} | fields
    return {"app.yaml": resource("argoproj.io/v1alpha1", "ApplicationSet", spec)}


CASES = {
    "types": (
        release("values: {a: 1, b: '1', c: yes, d: null, e: '{{ .Release.Name }}'}"),
        {"a": 1, "b": "1", "c": True, "d": None, "e": "{{ .Release.Name }}"},
        (),
    ),
    "values win over valuesFrom": (
        release(f"values: {{a: 1}}\n  {FROM_MAP}", m=MAP % "values.yaml: '{a: 2, b: 2}'"),
        {"a": 1, "b": 2},
        (),
    ),
    "targetPath wins over values": (
        release(f"values: {{a: 1}}\n  {FROM_KEY}", m=MAP % "k: '2'"),
        {"a": 2},
        (),
    ),
    "an absent ConfigMap": (release(FROM_MAP), {}, ("ConfigMap `given`",)),
    "a Secret": (
        release(
            FROM_MAP.replace("ConfigMap", "Secret"),
            s=MAP.replace("ConfigMap", "Secret") % "values.yaml: YTogMQo=",
        ),
        {},
        ("Secret `given`",),
    ),
    "a variable": (
        release("values: {a: {b: '${B}', c: 1}}"),
        {"a": {"c": 1}},
        ("the variables in `a.b`",),
    ),
    "a ConfigMap of a different namespace": (
        {
            "r.yaml": helm_release(FROM_MAP).replace("{name: web}", "{name: web, namespace: a}"),
            "m.yaml": MAP.replace("given", "given, namespace: b") % "values.yaml: 'a: 1'",
        },
        {},
        ("ConfigMap `given`",),
    ),
    "nothing substitutes in Argo CD's files": (
        application("{valueFiles: [/v.yaml]}", v="a: ${HOME} $ARGOCD_APP_NAME"),
        {"a": "${HOME} $ARGOCD_APP_NAME"},
        (),
    ),
    "a variable in a key": (
        release("values: {'${A}': 1, b: 1}"),
        {"b": 1},
        ("the variables in `${A}`",),
    ),
    "ciphertext": (
        release("values: {a: 'ENC[AES256_GCM,data:eA==,iv:eA==,tag:eA==,type:str]', b: 1}"),
        {"b": 1},
        ("encrypted values",),
    ),
    "a variable of Argo CD under Flux": (
        release("values: {a: $ARGOCD_APP_NAME}"),
        {"a": "$ARGOCD_APP_NAME"},
        (),
    ),
    "a variable of Argo CD": (
        application(
            "{parameters: [{name: a, value: $ARGOCD_APP_NAME}, {name: $KUBE_A, value: b}]}"
        ),
        {},
        ("the variables in `a`", "the variables in `$KUBE_A`"),
    ),
    "parameters without a name": (
        application("{parameters: [{value: a}, {name: '[0]', value: b}]}"),
        {},
        ("a parameter without a name",),
    ),
    "a list and braces": (
        application(
            "{parameters: [{name: a, value: '{x,2}'}, {name: b, value: '{x'},"
            " {name: c, value: 'x}'}]}"
        ),
        {"a": ["x", 2], "b": "{x", "c": "x}"},
        (),
    ),
    "a scalar replaces a map": (
        application("{valueFiles: [/v.yaml], values: 'a: 2'}", v="a: {b: 1}"),
        {"a": 2},
        (),
    ),
    "a recursive glob": (
        application("{valueFiles: ['/**.yaml'], ignoreMissingValueFiles: true}"),
        {},
        ("`/**.yaml`",),
    ),
    "a variable in a file that may be missing": (
        application("{valueFiles: [/$ARGOCD_ENV_A.yaml], ignoreMissingValueFiles: true}"),
        {},
        ("`/$ARGOCD_ENV_A.yaml`",),
    ),
    "a ConfigMap without that key": (
        release(FROM_MAP, m=MAP % "other.yaml: 'a: 1'"),
        {},
        ("ConfigMap `given`",),
    ),
    "a ConfigMap that names its namespace": (
        release(FROM_MAP, m=MAP.replace("given", "given, namespace: b") % "values.yaml: 'a: 1'"),
        {"a": 1},
        (),
    ),
    "one of several generators": (
        release(FROM_MAP, kustomization=GENERATORS % ("", ""), v="a: 1", w="a: 2"),
        {"a": 1},
        (),
    ),
    "a generator of the same namespace": (
        in_namespace_a(GENERATORS % ("namespace: a", "")),
        {"a": 1},
        (),
    ),
    "a generator without a namespace": (in_namespace_a(GENERATORS % ("", "")), {"a": 1}, ()),
    "a generator of a different namespace": (
        in_namespace_a(GENERATORS % ("", "namespace: b")),
        {},
        ("ConfigMap `given`",),
    ),
    "a kustomization of a different namespace": (
        in_namespace_a(GENERATORS % ("namespace: b", "")),
        {},
        ("ConfigMap `given`",),
    ),
    "a generated key that is the file's name": (
        release(
            FROM_MAP,
            kustomization="configMapGenerator: [{name: given, files: [values.yaml]}]",
            values="a: 1",
        ),
        {"a": 1},
        (),
    ),
    "postRenderers": (release("postRenderers: [{kustomize: {}}]"), {}, ("`postRenderers`",)),
    "Argo CD's order": (
        application(
            "{valueFiles: [/v.yaml, /w.yaml], values: '{c: 3, d: 3}',"
            " parameters: [{name: d, value: '4'}]}",
            v="{a: 1, b: 1}",
            w="\ufeffb: 2\r\nc: 2\r\n",
        ),
        {"a": 1, "b": 2, "c": 3, "d": 4},
        (),
    ),
    "parameters": (
        application(
            r"{parameters: [{name: 'a[1].b\.c', value: 'true'},"
            " {name: d, value: '1', forceString: true}]}"
        ),
        {"a": [None, {"b.c": True}], "d": "1"},
        (),
    ),
    "a missing file": (application("{valueFiles: [/v.yaml]}"), {}, ("`/v.yaml`",)),
    "a file that may be missing": (
        application("{valueFiles: [/v.yaml], ignoreMissingValueFiles: true}"),
        {},
        (),
    ),
    "an invalid file": (application("{valueFiles: [/v.yaml]}", v="a: ["), {}, ("`v.yaml`",)),
    "an address": (application("{valueFiles: ['https://a/v.yaml?t=1']}"), {}, ("`v.yaml`",)),
    "a set's open parameter": (
        application_set({"valuesObject": {"a": "{{name}}", "b": 1}}),
        {"b": 1},
        ("the variables in `a`",),
    ),
    "a set's open path": (application_set({}, "vendor/{{name}}"), {}, ("what its generator sets",)),
    "a set's patch": (application_set({}, templatePatch="a"), {}, ("what its generator sets",)),
    "a set's open file": (
        application_set({"valueFiles": ["/x/{{name}}.yaml"]}) | {"x/prod.yaml": "a: 1"},
        {},
        ("`/x/{{name}}.yaml`",),
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize(("local", "values", "unknown"), CASES.values(), ids=CASES)
def test_values_are_merged_in_the_order_of_their_tool(local, values, unknown):
    found = users(local)
    [user] = found.known
    assert (user.values, user.unknown, found.are_complete) == (values, unknown, not unknown)


def test_values_files_of_flux_replace_the_defaults():
    local = {"r.yaml": helm_release("", chart_fields="valuesFiles: [./v.yaml]"), "v.yaml": "a: 1"}
    [user] = users(local).known
    assert (user.release.defaults, user.values) == ({"a": 1}, {})
    assert user.inputs == {"r.yaml", "v.yaml"}


def test_an_untracked_file_that_is_left_out_is_no_input():
    generator = "configMapGenerator: [{name: given, files: [values.yaml=v.yaml]}]\n"
    files = team_files(release(FROM_MAP, kustomization=generator, v="a: 1"))
    tracked = TeamFiles(files.update, set(files.paths) - {"v.yaml"}, list)
    [user] = find_chart_users(tracked, PACKAGE, may_build=False).known
    assert user.unknown == ("`v.yaml`",)
    assert "v.yaml" not in user.inputs


def test_a_release_is_named_as_flux_names_it():
    [user] = users(release("targetNamespace: shop")).known
    assert user.release[:2] == ("shop-web", "shop")


def test_other_users_make_the_values_incomplete():
    charts = "helmGlobals: {chartHome: vendor}\nhelmCharts: [{name: web}]\n"
    found = users(release("values: {}", kustomization=charts))
    assert (found.others, found.are_complete) == (["`helmCharts` in `kustomization.yaml`"], False)


def two_clusters():
    local = {
        "base/r.yaml": helm_release("values: {a: 1, b: 1}"),
        "base/kustomization.yaml": "resources: [r.yaml]\n",
    }
    for number, cluster in enumerate(("lab", "prod"), 2):
        local[f"{cluster}/kustomization.yaml"] = f"{PATCH}namespace: {cluster}\n"
        local[f"{cluster}/p.yaml"] = helm_release(f"values: {{b: {number}}}", chart="")
    return local


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize("may_build", [False, True])
def test_each_overlay_is_a_user_and_its_base_is_none(may_build):
    found = users(two_clusters(), may_build=may_build)
    assert {user.build_name: user.values for user in found.known} == {
        "base/r.yaml#web@lab": {"a": 1, "b": 2},
        "base/r.yaml#web@prod": {"a": 1, "b": 3},
    }
    assert found.are_complete == may_build


@pytest.mark.usefixtures("processes")
def test_a_generated_config_map_is_taken_from_the_build_of_its_cluster():
    generator = "configMapGenerator: [{name: given, files: [values.yaml]%s}]\n"
    local = {
        "base/r.yaml": helm_release(FROM_MAP),
        "base/values.yaml": "a: 1\n",
        "base/kustomization.yaml": "resources: [r.yaml]\n"
        + generator % ", options: {disableNameSuffixHash: true}",
        "prod/values.yaml": "a: 2\n",
        "prod/kustomization.yaml": "resources: [../base]\n" + generator % ", behavior: replace",
    }
    [user] = users(local, may_build=True).known
    assert (user.values, user.is_complete) == ({"a": 2}, True)
    assert "prod/values.yaml" in user.inputs


DESTINATION = "{}\n  destination: {namespace: shop}"


@pytest.mark.parametrize(
    ("local", "name", "namespace"),
    [
        (release("releaseName: own"), "own", "default"),
        (release("releaseName: '${NAME}'"), "web", "default"),
        (in_namespace_a(""), "web", "a"),
        (application("{releaseName: own, namespace: own}"), "own", "own"),
        (application(DESTINATION), "web", "shop"),
    ],
)
def test_a_release_has_the_name_and_namespace_that_its_user_gives(local, name, namespace):
    [user] = users(local).known
    assert user.release[:2] == (name, namespace)


@pytest.mark.parametrize("name", ["'{{name}}'", "null"])
def test_an_application_without_a_fixed_name_is_named_after_its_set(name):
    local = {"app.yaml": application_set({})["app.yaml"].replace('"web"', name)}
    [user] = users(local).known
    assert user.title == "Application app"


@pytest.mark.parametrize(("helm", "version"), [("{kubeVersion: '1.30'}", "1.30"), ("{}", "")])
def test_an_application_may_set_the_version_of_kubernetes(helm, version):
    [user] = users(application(helm)).known
    assert user.release.kube_version == version


@pytest.mark.parametrize(
    ("fields", "defaults", "unknown"),
    [
        ("", {"a": 1, "b": 2}, ("`absent.yaml`",)),
        (", ignoreMissingValuesFiles: true", {"a": 1, "b": 2}, ()),
    ],
)
def test_values_files_of_flux_are_merged_and_may_be_optional(fields, defaults, unknown):
    chart_fields = f"valuesFiles: [v.yaml, w.yaml, absent.yaml]{fields}"
    local = {"r.yaml": helm_release("", chart_fields=chart_fields), "v.yaml": "a: 1"}
    [user] = users(local | {"w.yaml": "b: 2"}).known
    assert (user.release.defaults, user.unknown) == (defaults, unknown)


def test_an_encrypted_values_file_is_left_out():
    encrypted = "a: ENC[AES256_GCM,data:eA==,iv:eA==,tag:eA==,type:str]\nb: 1\n"
    encrypted += "sops:\n  mac: ENC[AES256_GCM,data:eA==,iv:eA==,tag:eA==,type:str]\n  version: 3\n"
    [user] = users(application("{valueFiles: [/v.yaml]}", v=encrypted)).known
    assert (user.values, user.unknown, user.inputs) == ({}, ("`v.yaml`",), {"app.yaml"})


def test_upstreams_own_examples_and_other_resources_are_no_users():
    example = {"examples/r.yaml": helm_release(""), "examples/app.yaml": helm_application("{}")}
    namesake = helm_release("").replace("kind: HelmRelease", "kind: NoHelmRelease")
    local = release("", other=namesake, second=helm_release("", "./db").replace("web", "db"))
    found = find_chart_users(team_files(local, example), PACKAGE, may_build=False)
    assert [user.build_name for user in found.known] == ["r.yaml#web"]


def test_values_are_complete_only_with_a_user_and_for_all_users():
    assert not users({}).are_complete
    assert not users(release("") | application("{valueFiles: [/absent.yaml]}")).are_complete
    assert not default_user("").is_complete
    assert default_user("").build_name == "."


def test_an_overlay_that_is_not_built_gives_its_patch_and_an_unknown_rest():
    found = users(two_clusters())
    assert [(user.overlay, user.values["b"]) for user in found.known] == [("lab", 2), ("prod", 3)]
    assert not found.are_complete


@pytest.mark.parametrize(
    ("spec", "policy"),
    [
        ("", "Create"),
        ("upgrade: {crds: CreateReplace}", "CreateReplace"),
        ("install: {crds: Skip}", ""),
        ("install: {skipCRDs: true}", ""),
    ],
)
def test_flux_upgrades_only_the_crds_that_it_installs(spec, policy):
    [user] = users(release(spec)).known
    assert user.crd_upgrade == policy


@pytest.mark.parametrize(("fields", "waits"), [("", True), ("reconcileStrategy: Revision", False)])
def test_flux_waits_for_a_new_version_unless_it_follows_commits(fields, waits):
    [user] = users({"r.yaml": helm_release("", chart_fields=fields)}).known
    assert bool(user.version_wait) is waits
