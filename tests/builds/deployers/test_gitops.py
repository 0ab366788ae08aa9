"""Flux and Argo CD resources, and overlays behind symlinks, are built like other overlays."""

import json
import subprocess
from functools import partial
from pathlib import Path

import pytest
import yaml

from pkgupdate.builds.deployers.gitops import GitOpsOverlays
from pkgupdate.builds.inputs import find_build_inputs
from pkgupdate.builds.kustomize import Builder
from pkgupdate.builds.usage import reader_of_tree
from pkgupdate.package.tree import DiskTree
from tests.support.conda_programs import program
from tests.support.deployers import (
    BASE,
    NEW_TAG,
    PLAIN,
    RENAMED,
    URL,
    WEB,
    argo,
    builds,
    flux,
    resource,
)
from tests.support.example import git
from tests.support.forks import config_map

SCALE = "- {op: replace, path: /spec/replicas, value: 5}"
PATCHES = [{"target": {"kind": "Deployment", "name": "web"}, "patch": SCALE}]


def generator(*copies, folder="prod", source="GitRepository"):
    """An ArtifactGenerator for the artifact `app`. A copy is a pattern and a destination."""
    operations = [{"from": f"@repo/{pattern}", "to": f"@artifact/{to}"} for pattern, to in copies]
    spec = {
        "sources": [{"alias": "repo", "kind": source, "name": "app"}],
        "artifacts": [{"name": "app", "copy": operations}],
    }
    text = resource("source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", spec)
    return {f"{folder}/artifacts.yaml": text}


def lost_overrides(site, build):
    """The fields that a build no longer overrides."""
    warnings = site.warnings()
    return [
        path for check, _, path, text in warnings if check == "stale-override" and build in text
    ]


OVERLAY = {"apps/kustomization.yaml": "resources: [../base]\n"}
NEW_FILE = {"new.yaml": config_map("new", a="b")}


@pytest.mark.parametrize(
    ("package", "upstream", "local"),
    [
        (BASE, RENAMED, flux(patches=PATCHES)),
        (BASE, RENAMED, argo(patches=PATCHES)),
        (PLAIN, RENAMED | NEW_FILE, flux(patches=PATCHES)),
        (BASE, RENAMED, flux("./", patches=PATCHES)),
        (BASE, RENAMED, flux("apps", patches=PATCHES) | OVERLAY),
    ],
    ids=["flux", "argo", "no-kustomization", "folder-above", "through-an-overlay"],
)
def test_patch_that_loses_its_target_is_reported(site, package, upstream, local):
    site.prepare(package, upstream, local)
    assert lost_overrides(site, "prod/app.yaml#app") == ["spec.replicas"]


@pytest.mark.parametrize("deployer", [flux, argo])
@pytest.mark.parametrize(
    ("indent", "start", "newline"),
    [(None, "", "\n"), (2, "", "\n"), ("\t", "\ufeff", "\r\n")],
    ids=["compact", "indented", "with a BOM, tabs and CRLF"],
)
def test_deployer_in_json_is_built(site, deployer, indent, start, newline):
    data = yaml.safe_load(deployer(patches=PATCHES)["prod/app.yaml"])
    text = start + json.dumps(data, indent=indent).replace("\n", newline)
    site.prepare(BASE, RENAMED, {"prod/app.json": text})
    assert lost_overrides(site, "prod/app.json#app") == ["spec.replicas"]


@pytest.mark.parametrize(
    "local",
    [
        flux(images=[{"name": "example.com/web", "newTag": "pinned"}]),
        argo(images=["example.com/web=mirror:5000/web:pinned"]),
    ],
    ids=["flux", "argo"],
)
def test_image_override_names_the_image_before_the_base_renames_it(site, local):
    rename = "images: [{name: example.com/web, newName: cdn.example.com/web}]\n"
    package = BASE | {"kustomization.yaml": BASE["kustomization.yaml"] + rename}
    site.prepare(package, {"web.yaml": WEB.replace("com/web:1", "com/server:2")}, local)
    (path,) = lost_overrides(site, "prod/app.yaml#app")
    assert path.endswith(".image")


@pytest.mark.parametrize(
    ("package", "local"),
    [
        (BASE, flux(patches=PATCHES, targetNamespace="a", namePrefix="a-")),
        (BASE, flux(components=["missing"], ignoreMissingComponents=True)),
        (
            BASE,
            flux(
                patchesJson6902=[
                    PATCHES[0] | {"patch": [{"op": "remove", "path": "/spec/replicas"}]}
                ]
            ),
        ),
        (BASE, argo(replicas=[{"name": "web", "count": "3"}], commonLabels={"a": "b"})),
        (PLAIN | {"values.yaml": "a: 1\n"}, argo(directory={"recurse": True})),
    ],
)
def test_harmless_update_builds_without_a_warning(site, package, local):
    site.prepare(package, NEW_TAG, local)
    report = site.report()
    assert [(b["path"], b["status"]) for b in report["builds"]] == [
        ("prod/app.yaml#app", "changed")
    ]
    assert report["warnings"] == []


def test_path_that_upstream_removes_fails_the_build(site):
    old = {f"old/{name}": text for name, text in BASE.items()}
    new = {f"new/{name}": text for name, text in BASE.items()} | dict.fromkeys(old)
    site.prepare(old, new, flux("base/old"))
    assert [warning[:2] for warning in site.warnings()] == [("build-failed", "../prod/app.yaml")]


def test_resource_counts_as_the_repositorys_own_user(site):
    package = {f"core/{name}": text for name, text in BASE.items()}
    package |= {f"{name}/kustomization.yaml": "resources: [../core]\n" for name in ("aws", "gcp")}
    site.prepare(package, {"core/web.yaml": NEW_TAG["web.yaml"]}, argo("base/gcp"))
    report = site.report()
    assert [build["path"] for build in report["builds"]] == ["prod/app.yaml#app"]
    assert "does not use them: base/aws;" in report["notes"][0]


OTHER = {"url": "https://git.example.com/other/product"}
OTHER_SOURCE = {"source.yaml": resource("source.toolkit.fluxcd.io/v1", "GitRepository", OTHER)}


@pytest.mark.parametrize(
    "local",
    [argo(url=OTHER["url"]), flux() | OTHER_SOURCE, flux(source="OCIRepository"), flux("${DIR}")],
    ids=["argo", "flux", "oci", "variable"],
)
def test_same_path_in_a_different_source_is_not_this_package(site, local):
    site.prepare(BASE, NEW_TAG, local)
    git(Path(), "remote", "add", "origin", "git@git.example.com:fork/config")
    assert builds(site) == {"base": "changed"}


@pytest.mark.parametrize("is_committed", [True, False])
@pytest.mark.parametrize(
    ("link", "target", "listed"),
    [
        ("prod/upstream", "../base", "upstream"),
        ("vendor", "base", "../vendor"),
    ],
)
def test_patch_of_an_overlay_behind_a_symlink_is_checked(site, link, target, listed, is_committed):
    text = json.dumps({"resources": [listed], "patches": PATCHES})
    site.prepare(BASE, RENAMED, {"prod/kustomization.yaml": text})
    Path(link).symlink_to(target)
    if is_committed:
        git(Path(), "add", link)
        git(Path(), "commit", "-m", "link")
    assert lost_overrides(site, "prod") == ["spec.replicas"]


@pytest.mark.parametrize(
    ("path", "generators"),
    [
        ("./", generator(("base/**", ""))),
        ("./all/base", generator(("**", "all/"))),
        ("./web", generator(("other/**", "db/"), ("base/**", "web/"))),
        ("./", generator(("base/**", "")) | generator(("other/**", ""), folder="staging")),
    ],
    ids=["folder", "repository", "two-copies", "two-clusters"],
)
def test_patch_is_followed_through_an_artifact_generator(site, path, generators):
    site.prepare(BASE, RENAMED, flux(path, "ExternalArtifact", patches=PATCHES) | generators)
    assert lost_overrides(site, "prod/app.yaml#app") == ["spec.replicas"]


@pytest.mark.parametrize(
    "generators",
    [
        {},
        generator(("base/*.yaml", "")),
        generator(("base/**", ""), ("other/web.yaml", "web.yaml")),
        generator(("base/**", ""), source="OCIRepository"),
    ],
    ids=["no-generator", "some-files", "overwritten", "oci"],
)
def test_artifact_that_is_not_a_copy_of_one_folder_is_not_built(site, generators):
    site.prepare(BASE, NEW_TAG, flux("./", "ExternalArtifact") | generators)
    assert builds(site) == {"base": "changed"}


def reasons(site):
    return {reason["name"] for reason in site.report()["verdict"]["reasons"]}


IN_SHOP = {"web.yaml": WEB.replace("name: web\n", "name: web\n  namespace: shop\n")}
SHOP_PATCHES = [{"target": PATCHES[0]["target"] | {"namespace": "shop"}, "patch": SCALE}]


@pytest.mark.parametrize("deployer", [flux, argo])
def test_patches_run_before_the_packages_own_namespace(site, deployer):
    upstream = PLAIN | {"kustomization.yaml": "namespace: shop\nresources: [web.yaml]\n"}
    site.prepare(BASE | IN_SHOP, upstream, deployer(patches=SHOP_PATCHES))
    assert lost_overrides(site, "prod/app.yaml#app") == ["spec.replicas"]


OWN_EDITS = """\
namePrefix: own-
commonLabels: {own: label}
images: [{name: example.com/web, newName: cdn.example.com/web, newTag: own}]
replicas: [{name: web, count: 2}]
resources: [web.yaml]
"""


@pytest.mark.parametrize(
    ("options", "command"),
    [
        ({"namePrefix": "a-"}, "set nameprefix a-"),
        ({"images": ["example.com/web:3"]}, "set image example.com/web:3"),
        ({"images": ["example.com/web=*:3"]}, "set image example.com/web=*:3"),
        ({"images": ["example.com/web=m/web:*"]}, "set image example.com/web=m/web:*"),
        ({"replicas": [{"name": "web", "count": "3"}]}, "set replicas web=3"),
        ({"commonLabels": {"a": "b"}}, "add label a:b"),
        (
            {"commonLabels": {"a": "b"}, "labelWithoutSelector": True},
            "add label --without-selector a:b",
        ),
    ],
)
@pytest.mark.usefixtures("processes")
def test_argo_build_is_that_of_kustomize_edit(tmp_path, options, command):
    files = {"base/web.yaml": WEB, "base/kustomization.yaml": OWN_EDITS} | argo(**options)
    for path, text in files.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(text)
    read = GitOpsOverlays("base", ["prod/app.yaml"], files, list).reader(
        reader_of_tree(DiskTree(tmp_path))
    )
    builder = Builder()
    builder.command = (program("kustomize"), "build")
    ours = builder.build(find_build_inputs("prod/app.yaml#app", read), is_unrestricted=False)
    kustomize = partial(subprocess.check_output, cwd=tmp_path / "base", text=True)
    kustomize([program("kustomize"), "edit", *command.split()])
    assert [document.text for document in ours.documents] == [kustomize(builder.command)]


SETTINGS = {"settings.yaml": "logLevel: info\n"}
KUSTOMIZATION = {
    "kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    "resources: [web.yaml]\n"
}
RECURSE = {"recurse": True}


def git_source(ignore):
    spec = {"url": URL, "ignore": ignore}
    return {"source.yaml": resource("source.toolkit.fluxcd.io/v1", "GitRepository", spec)}


@pytest.mark.parametrize(
    ("added", "local", "is_refused"),
    [
        (SETTINGS, flux(), True),
        ({"empty.yaml": "# nothing\n"}, flux(), False),
        ({".github/ci.yaml": "on: push\n"}, flux(), False),
        (SETTINGS, flux() | {".sourceignore": "settings.*\n"}, False),
        (SETTINGS, flux() | {"base/.sourceignore": "/settings.yaml\n"}, False),
        (SETTINGS, flux() | {"prod/.sourceignore": "settings.yaml\n"}, True),
        (SETTINGS, flux() | git_source("/base/settings.yaml"), False),
        (SETTINGS, argo(), False),
        ({"new.yaml": NEW_FILE["new.yaml"] + "---\na: b\n"}, argo(), True),
        (KUSTOMIZATION, argo(directory=RECURSE), False),  # the update leaves it out
        (KUSTOMIZATION, argo(directory={"exclude": "{kustomization,other}.yaml"}), False),
        (KUSTOMIZATION, argo(directory={"recurse": False}), False),
        ({".argocd-source.yaml": "kustomize: [\n"}, argo(), True),
    ],
)
def test_folder_that_the_deployer_would_refuse_fails_the_build(site, added, local, is_refused):
    site.prepare(PLAIN, NEW_TAG | added, local)
    assert builds(site) == {"prod/app.yaml#app": "failed" if is_refused else "changed"}


MOVED_IMAGE = {"web.yaml": WEB.replace("com/web:1", "com/server:2")}
PIN = {"images": ["example.com/web=mirror.example.com/web:1"]}


@pytest.mark.parametrize("name", [".argocd-source.yaml", ".argocd-source-app.yaml"])
def test_override_in_an_argo_source_file_is_checked(site, name):
    site.prepare(BASE, MOVED_IMAGE, argo() | {f"base/{name}": json.dumps({"kustomize": PIN})})
    (path,) = lost_overrides(site, "prod/app.yaml#app")
    assert path.endswith(".image")


def test_pin_is_reported_if_upstream_renames_the_container_and_its_image(site):
    renamed = {"web.yaml": MOVED_IMAGE["web.yaml"].replace("{name: web", "{name: server")}
    pin = json.dumps({"kustomize": {"images": ["example.com/web:1"]}})
    site.prepare(BASE, renamed, argo() | {"base/.argocd-source.yaml": pin})
    ((check, _, path, message),) = site.warnings()
    assert (check, path) == ("stale-override", "images[name=example.com/web]")
    assert message.endswith("which adds example.com/server")


def application_set(generator, path="base", spec=None, **source):
    source = {"repoURL": URL, "path": path, **source}
    template = {"metadata": {"name": "{{name}}"}, "spec": {"source": source}}
    spec = {"generators": [generator], "template": template, **(spec or {})}
    return {"prod/app.yaml": resource("argoproj.io/v1alpha1", "ApplicationSet", spec)}


CLUSTERS = {"clusters": {}}
TEMPLATED_PIN = {"images": ["example.com/web={{ .mirror }}/web:1"]}


@pytest.mark.parametrize(
    "local",
    [
        application_set(CLUSTERS, kustomize=PIN),
        application_set({"git": {"directories": [{"path": "*"}]}}, "{{path}}", kustomize=PIN),
        application_set({"list": {"elements": [{"mirror": "m"}] * 2}}, kustomize=TEMPLATED_PIN),
    ],
    ids=["clusters", "directories", "list"],
)
def test_application_set_with_known_overrides_is_built(site, local):
    site.prepare(BASE, MOVED_IMAGE, local)
    (path,) = lost_overrides(site, "prod/app.yaml#app")
    assert path.endswith(".image")


def each_folder(pattern):
    return application_set({"git": {"directories": [{"path": pattern}]}}, "{{path}}")


def test_application_set_builds_only_the_folders_that_read_the_package(site):
    others = {f"other-{number}/web.yaml": WEB for number in range(100)}
    site.prepare(PLAIN, NEW_TAG, each_folder("*") | others)
    assert list(builds(site).values()) == ["changed"]


def test_application_set_without_overrides_does_not_stop_a_forked_chart(site):
    chart = {"Chart.yaml": "name: web\nversion: 1.0.0\n", "values.yaml": "a: 1\n"}
    site.prepare(chart, {"values.yaml": "a: 2\n"}, each_folder("*"))
    assert reasons(site) == {"major-version"}


@pytest.mark.parametrize(
    ("upstream", "expected"),
    [
        ({"apps/new/new.yaml": NEW_FILE["new.yaml"]}, set()),
        ({"apps/web/web.yaml": None, "other/web.yaml": WEB}, {"undeployed"}),
    ],
    ids=["new", "moved away"],
)
def test_application_set_deploys_a_folder_while_it_exists(site, upstream, expected):
    site.prepare({"apps/web/web.yaml": WEB}, upstream, each_folder("base/apps/*"))
    assert reasons(site) - {"major-version"} == expected


def broken(local):
    return {path: f"{text}\tprune: true\n" for path, text in local.items()}


@pytest.mark.matrix("package", "local")
@pytest.mark.parametrize("package", [BASE, PLAIN], ids=["kustomization", "plain"])
@pytest.mark.parametrize(
    "local",
    [
        application_set(CLUSTERS, kustomize=TEMPLATED_PIN),
        application_set(CLUSTERS, "{{folder}}", kustomize=PIN),
        application_set(CLUSTERS, spec={"templatePatch": "spec: {source: {kustomize: {}}}"}),
        application_set(CLUSTERS, plugin={"name": "envsubst"}),
        flux("./${DIR}", patches=PATCHES),
        flux("./", "ExternalArtifact", patches=PATCHES) | generator(("base/*.yaml", "")),
        broken(flux()),
    ],
    ids=["parameter", "path", "patch", "plugin", "variable", "artifact", "invalid"],
)
def test_deployer_that_may_use_the_package_but_is_not_built_needs_a_review(site, package, local):
    site.prepare(package, NEW_TAG, local)
    assert builds(site)["prod/app.yaml#app"] == "skipped"
    assert "not-checked" in reasons(site)


@pytest.mark.parametrize(
    "local",
    [
        application_set(CLUSTERS, directory={"exclude": "{{files}}"}),
        application_set(CLUSTERS, repoURL="{{url}}"),
        application_set(CLUSTERS, spec={"templatePatch": "spec: {source: {path: {{ .a }} }}"}),
        application_set(CLUSTERS, "{{folder}}"),
        application_set(CLUSTERS, "other/{{folder}}", kustomize=TEMPLATED_PIN),
        application_set({"git": {"directories": [{"path": "x/*"}]}}, "{{path}}", kustomize=PIN),
        broken(flux("./other")),
    ],
    ids=["options", "url", "patch", "any-path", "other-path", "other-directories", "invalid"],
)
def test_deployer_that_cannot_change_the_package_is_no_reason(site, local):
    site.prepare(BASE, NEW_TAG, local)
    assert builds(site) == {"base": "changed"}


def tagged(tag):
    images = [{"name": "example.com/web", "newTag": tag}]
    return {"kustomization.yaml": json.dumps({"resources": ["web.yaml"], "images": images})}


def flux_components(version):
    labels = f"  labels:\n    app.kubernetes.io/version: {version}\n"
    namespace = f"---\napiVersion: v1\nkind: Namespace\nmetadata:\n  name: flux-system\n{labels}"
    return {"prod/flux-system/gotk-components.yaml": f"# Do not edit.\n{namespace}"}


MIRROR = flux(images=[{"name": "example.com/web", "newName": "mirror.example.org/web"}])


@pytest.mark.parametrize(
    ("local", "is_held"),
    [
        (MIRROR, False),
        (MIRROR | flux_components("v2.9.3"), False),
        (MIRROR | flux_components("v2.9.2"), True),
        (argo(images=["example.com/web=mirror.example.org/web"]), True),
    ],
    ids=["unknown Flux", "newer Flux", "older Flux", "Argo CD"],
)
def test_only_newer_flux_keeps_the_kustomizations_tag_beside_a_mirror(site, local, is_held):
    site.prepare(PLAIN | tagged("1.0.0"), tagged("1.0.1"), local)
    assert ("held-image" in reasons(site)) is is_held


def with_pictures(*names):
    generator = [{"name": "pictures", "files": list(names)}]
    listing = json.dumps({"resources": ["web.yaml"], "configMapGenerator": generator})
    return dict.fromkeys(names, "picture") | {"kustomization.yaml": listing}


@pytest.mark.parametrize(
    ("upstream", "status"), [(NEW_TAG, "changed"), (with_pictures("a.png", "b.png"), "failed")]
)
def test_the_defaults_of_a_source_elsewhere_exclude_only_newly_listed_files(site, upstream, status):
    site.prepare(PLAIN | with_pictures("a.png"), upstream, flux())
    assert builds(site) == {"prod/app.yaml#app": status}


@pytest.mark.parametrize("deployer", [flux, argo])
def test_a_component_that_loses_only_its_kustomization_is_not_missing(site, deployer):
    component = {"part/kustomization.yaml": "kind: Component\n", "part/README.md": "Optional\n"}
    component["part/kustomization.yaml"] += "namePrefix: a-\n"
    local = deployer(components=["part"], ignoreMissingComponents=True)
    site.prepare(BASE | component, {"part/kustomization.yaml": None}, local)
    assert builds(site) == {"prod/app.yaml#app": "failed"}


PAIR = {"team": "a"}
WITHOUT_SELECTOR = {"commonLabels": PAIR, "labelWithoutSelector": True}


@pytest.mark.parametrize(
    ("added", "options", "command"),
    [
        ({"commonLabels": PAIR}, {"commonLabels": PAIR}, "label"),
        (
            {"commonLabels": PAIR},
            {"commonLabels": PAIR, "forceCommonLabels": True},
            "label --force",
        ),
        ({"commonLabels": PAIR}, WITHOUT_SELECTOR, "label --without-selector"),
        ({"labels": [{"pairs": PAIR}]}, WITHOUT_SELECTOR, "label --without-selector"),
        (
            {"labels": [{"pairs": PAIR, "includeTemplates": True}]},
            WITHOUT_SELECTOR,
            "label --without-selector",
        ),
        ({"commonAnnotations": PAIR}, {"commonAnnotations": PAIR}, "annotation"),
    ],
)
def test_argo_fails_where_kustomize_edit_refuses_a_repeated_key(site, added, options, command):
    upstream = {"kustomization.yaml": json.dumps({"resources": ["web.yaml"]} | added)}
    site.prepare(BASE, upstream, argo(**options))
    edit = [program("kustomize"), "edit", "add", *command.split(), "team:a"]
    is_refused = subprocess.run(edit, cwd=site.up.path, capture_output=True).returncode != 0
    assert (builds(site)["prod/app.yaml#app"] == "failed") is is_refused


SETTINGS = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}}


@pytest.mark.parametrize(
    ("files", "status"),
    [
        ({"dashboard.json": '{"title": "web"}'}, "failed"),
        ({"ports.json": "[80]"}, "failed"),
        ({"settings.json": json.dumps(SETTINGS)}, "changed"),
        (
            {"all.yaml": json.dumps({"apiVersion": "v1", "kind": "List", "items": [SETTINGS]})},
            "changed",
        ),
        ({"web.yaml": None, "README.md": "Moved.\n"}, "changed"),
    ],
    ids=["other JSON", "a JSON array", "a JSON resource", "a List", "no manifest"],
)
def test_an_argo_directory_source_gets(site, files, status):
    site.prepare(PLAIN, files, argo())
    assert builds(site) == {"prod/app.yaml#app": status}


@pytest.mark.parametrize("target", ["values.txt", "gone.yaml"])
def test_argo_skips_a_symlink_that_leads_to_no_resource(site, target):
    site.prepare(PLAIN | {"values.txt": "a: b\n"}, NEW_TAG, argo())
    (site.use.path / "base/link.yaml").symlink_to(target)
    site.use.commit({})
    assert builds(site) == {"prod/app.yaml#app": "changed"}
