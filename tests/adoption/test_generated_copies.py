"""A copy that a tool wrote is updated to what the same tool would write next."""

import shlex
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.adoption.rendered_file import output_of_file
from tests.support.adoption import resource
from tests.support.generated_copies import charts, crd, documents
from tests.support.known_upstreams import known, manifest, set_table, shop  # noqa: F401
from tests.support.scanning import commands, write
from tests.support.web_server import web_server

__all__ = ["charts"]


FLUX = "flux-system"
OLD_FLUX = ("v2.6.0", "v2.6.1", "v2.7.1", "v2.7.2")


def flux(version, components, *, is_export, namespace=FLUX):
    """Each release adds a shared role, and a CRD to each component."""
    labels = {"app.kubernetes.io/instance": namespace, "app.kubernetes.io/part-of": "flux"}
    labels |= {"app.kubernetes.io/version": version} if is_export else {}
    suffix, count = f"-{namespace}" * is_export, int(version[-1]) + 1

    def make(kind, name, labels=labels, **fields):
        metadata = {"labels": {**labels}, "name": name}
        metadata |= {"namespace": namespace} if kind in ("Deployment", "ServiceAccount") else {}
        return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}

    resources = [make("Namespace", namespace)]
    for name in (f"role{number}{suffix}" for number in range(count)):
        binding = make("ClusterRoleBinding", name, roleRef={"kind": "ClusterRole", "name": name})
        resources += [make("ClusterRole", name), binding]
    for name in components:
        own = labels | {"app.kubernetes.io/component": name}
        argument = "--watch-all-namespaces" + "=true" * is_export
        home = "$(RUNTIME_NAMESPACE)" if is_export and version >= "v2.7.2" else FLUX
        events = f"--events-addr=http://notification-controller.{home}.svc.cluster.local./"
        image = f"ghcr.io/fluxcd/{name}:{version}"
        pod = {"containers": [{"args": [events, argument], "image": image, "name": "m"}]}
        pod |= {"nodeSelector": {"kubernetes.io/os": "linux"}} if is_export else {}
        pod_labels = {**labels} if version >= "v2.7.0" else {"app": name}
        template = {"metadata": {"labels": pod_labels}, "spec": pod}
        resources += [make("CustomResourceDefinition", f"{name}{n}.io", own) for n in range(count)]
        resources += [make("ServiceAccount", name, own)]
        resources += [make("Deployment", name, own, spec={"template": template})]
    header = f"---\n# Flux Version: {version}\n# Components: {','.join(components)}\n"
    return header * is_export + yaml.safe_dump_all(resources)


@pytest.fixture
def flux_asset(fork, tmp_path):
    with web_server(tmp_path / "web") as web:
        for version in (*OLD_FLUX, "v2.8.0", "v2.8.1", "v2.8.2", "v2.8.3"):
            asset = flux(version, ["source", "helm", "watcher"], is_export=False)
            (web.folder / f"{version}.yaml").write_text(asset)
        yield f"{web.url}/{{version}}.yaml"


@pytest.mark.matrix("namespace", "line_end")
@pytest.mark.parametrize("namespace", [FLUX, "gitops"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_flux_follows_its_export_over_three_releases(fork, flux_asset, namespace, line_end):
    def export(version, components):
        return flux(version, components, is_export=True, namespace=namespace)

    write(fork, {"f/gotk.yaml": export("v2.8.0", ["source", "helm"]).replace("\n", line_end)})
    fork.ok("adopt", "f", f"{flux_asset}@v2.8.0", "--remember")
    for version in ("v2.8.1", "v2.8.2", "v2.8.3"):
        fork.edit({})
        fork.ok("update", f"f@{version}", "--on-conflict", "fail")
        text = Path("f/gotk.yaml").read_text()
        assert documents(text) == documents(export(version, ["source", "helm"]))
        assert text.count("# Flux Version") == 1 and f"# Flux Version: {version}" in text


def test_flux_follows_the_changes_of_its_export_command(fork, flux_asset):
    write(fork, {"f/gotk.yaml": flux(OLD_FLUX[0], ["source"], is_export=True)})
    fork.ok("adopt", "f", f"{flux_asset}@{OLD_FLUX[0]}")
    for version in OLD_FLUX[1:]:
        fork.edit({})
        fork.ok("update", f"f@{version}", "--on-conflict", "fail")
        expected = flux(version, ["source"], is_export=True)
        assert documents(Path("f/gotk.yaml").read_text()) == documents(expected)


def early_flux(version, *, is_export):
    """Before v0.19, the asset has no labels for Flux or its components, and Docker Hub's images."""
    labels = {"app.kubernetes.io/instance": FLUX}
    if is_export:
        labels |= {"app.kubernetes.io/part-of": "flux", "app.kubernetes.io/version": version}
    image = f"{'ghcr.io/' * is_export}fluxcd/source-controller:{version}"
    pod = {"containers": [{"image": image, "name": "manager"}]}
    pod |= {"nodeSelector": {"kubernetes.io/os": "linux"}} if is_export else {}

    def make(kind, name, **fields):
        metadata = {"labels": {**labels}, "name": name}
        return {"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields}

    resources = [
        make("ClusterRoleBinding", "cluster-reconciler" + f"-{FLUX}" * is_export),
        make("CustomResourceDefinition", f"kind{version[-1]}.source.toolkit.fluxcd.io"),
        make("Deployment", "source-controller", spec={"template": {"spec": pod}}),
    ]
    unchosen = make("CustomResourceDefinition", f"kind{version[-1]}.helm.toolkit.fluxcd.io")
    return yaml.safe_dump_all(resources if is_export else [*resources, unchosen])


@pytest.mark.parametrize(
    "header", ["", "---\n# Flux version: v0.17.0\n# Components: source-controller\n"]
)
def test_an_early_flux_export_follows_the_asset(fork, tmp_path, header):
    versions = ("v0.17.0", "v0.17.1", "v0.17.2", "v0.17.3")
    with web_server(tmp_path / "web") as web:
        for version in versions:
            (web.folder / f"{version}.yaml").write_text(early_flux(version, is_export=False))
        write(fork, {"f/gotk.yaml": header + early_flux(versions[0], is_export=True)})
        fork.ok("adopt", "f", f"{web.url}/{{version}}.yaml@{versions[0]}")
        for version in versions[1:]:
            fork.edit({})
            fork.ok("update", f"f@{version}", "--on-conflict", "fail")
            text = Path("f/gotk.yaml").read_text()
            assert documents(text) == documents(early_flux(version, is_export=True))
            assert versions[0] not in text


def test_a_component_that_the_owner_adds_later_is_updated_too(fork, flux_asset):
    write(fork, {"f/gotk.yaml": flux("v2.8.0", ["source"], is_export=True)})
    fork.ok("adopt", "f", f"{flux_asset}@v2.8.0")
    write(fork, {"f/gotk.yaml": flux("v2.8.0", ["source", "watcher"], is_export=True)})
    fork.ok("update", "f@v2.8.1")
    expected = flux("v2.8.1", ["source", "watcher"], is_export=True)
    assert documents(Path("f/gotk.yaml").read_text()) == documents(expected)


def test_a_base_that_was_stored_as_the_plain_asset_still_merges(fork, flux_asset):
    fork.ok("get", f"{flux_asset}@v2.8.0", "f")
    write(fork, {"f/v2.8.0.yaml": flux("v2.8.0", ["source"], is_export=True)})
    fork.ok("update", "f@v2.8.1", "--on-conflict", "fail")
    expected = flux("v2.8.1", ["source"], is_export=True)
    assert documents(Path("f/v2.8.0.yaml").read_text()) == documents(expected)


@pytest.mark.parametrize(("value", "is_stale"), [("v1.0.0", True), ("7.0.0", False)])
def test_an_own_label_with_the_old_release_asks_for_a_review(fork, value, is_stale):
    fork.release({"a.yaml": manifest("Deployment/a", "a:1.4.0")}, "v1.0.0")
    fork.release({"a.yaml": manifest("Deployment/a", "a:1.4.1")}, "v1.0.1")
    labels = f"  labels: {{app.kubernetes.io/version: {value}}}\n"
    fork.get("v1.0.0", {"a.yaml": manifest("Deployment/a", "a:1.4.0", labels)})
    assert ("review (not-applied)" in fork.ok("update", "p@v1.0.1")) is is_stale


def test_new_resources_join_the_file_that_holds_the_folder(fork):
    fork.release({f"{name}.yaml": resource(name) for name in "abc"}, "v1")
    fork.release({"d.yaml": resource("d")}, "v2")
    joined = "---\n".join(map(resource, "abc"))
    fork.edit({"all.yaml": joined, "kustomization.yaml": "resources: [all.yaml]\n"})
    fork.ok("adopt", "p", fork.address)
    fork.edit({})
    fork.ok("update", "p@v2")
    assert [name for _, name in documents(fork.read("all.yaml"))] == [*"abcd"]


def test_a_variant_at_the_root_of_its_repository_is_a_file(fork, known):  # noqa: F811
    fork.release({"../all-in-one.yaml": shop("v1.2.0", "x", "y")}, "v1.2.0")
    set_table([known._replace(paths=["all-in-one.yaml"])])
    write(fork, {"shop/mine.yaml": shop("v1.2.0", "x", "y")})
    assert ".git/all-in-one.yaml" in fork.ok("adopt", "--scan", "--all")


def test_a_variant_with_a_templates_suffix_is_found(fork, known):  # noqa: F811
    for version in ("v1.2.0", "v1.2.1"):
        fork.release({"../deploy/shop.yaml.sed": shop(version, "x", "y")}, version)
    set_table([known._replace(paths=["deploy/shop.yaml.sed"])])
    write(fork, {"shop/mine.yaml": shop("v1.2.0", "x", "y")})
    assert ".git/deploy/shop.yaml.sed" in fork.ok("adopt", "--scan", "--all")
    fork.edit({})
    fork.ok("update", "shop@v1.2.1", "--on-conflict", "fail")
    assert Path("shop/mine.yaml").read_text() == shop("v1.2.1", "x", "y")


@pytest.mark.parametrize("is_deleted", [False, True])
def test_the_newest_release_is_suggested_only_if_it_has_the_file(fork, is_deleted):
    fork.release({"shop.yaml": shop("v1.0.0"), "other.yaml": resource("other")}, "v1.0.0")
    fork.release({"shop.yaml": None if is_deleted else shop("v1.1.0")}, "v1.1.0")
    fork.edit({"shop.yaml": shop("v1.0.0")})
    output = fork.ok("adopt", "p/shop.yaml", f"{fork.address}/shop.yaml")
    assert ("@latest" in output) != is_deleted
    assert ("no longer has" in output) == is_deleted


def test_a_file_cannot_follow_a_folder_without_manifests(fork):
    fork.release({"shop.yaml.sed": shop("v1.2.0"), "README.md": "Run sed.\n"}, "v1")
    fork.edit({"mine.yaml": shop("v1.2.0")})
    done = fork.run("adopt", "p/mine.yaml", fork.address, "--whole-folder")
    assert done.code == 3 and "named like a manifest" in done.err


def test_an_edit_that_no_variant_has_leaves_no_doubt(fork, known):  # noqa: F811
    twin = shop("v1.2.0").replace("spec:\n", "spec:\n  paused: false\n", 1)
    fork.release({"one.yaml": shop("v1.2.0"), "twin.yaml": twin}, "v1.2.0")
    write(fork, {"shop/all.yaml": shop("v1.2.0").replace("spec:\n", "spec:\n  replicas: 3\n", 1)})
    assert "Adopted shop" in fork.ok("adopt", "--scan", "--all")


def test_a_command_that_was_refused_is_not_offered(fork, known):  # noqa: F811
    edits = "".join(f"  own{number}: true\n" for number in range(60))
    write(fork, {"shop/all.yaml": shop("v1.1.0").replace("spec:\n", f"spec:\n{edits}", 1)})
    output = fork.ok("adopt", "--scan", "--all")
    assert "base-not-found" in output and "next: pkgupdate adopt" not in output


def test_all_commands_work_although_two_copies_share_a_folder(fork, known):  # noqa: F811
    write(fork, {"shop/new.yaml": shop("v1.1.0") + "# larger\n", "shop/old.yaml": shop("v1.0.0")})
    for command in commands(fork):
        fork.ok("adopt", *shlex.split(command))
    assert "new.yaml" in Path("shop/Kptfile").read_text()
    assert "v1.0.0" in Path("shop/Kptfile.old-yaml").read_text()


def test_the_scan_gives_each_copy_in_a_folder_its_own_package(fork, known):  # noqa: F811
    write(fork, {"shop/new.yaml": shop("v1.1.0"), "shop/old.yaml": shop("v1.0.0", "b")})
    fork.ok("adopt", "--scan", "--all")
    kptfiles = sorted(path.name for path in Path("shop").glob("Kptfile*"))
    assert kptfiles == ["Kptfile.new-yaml", "Kptfile.old-yaml"]


def test_each_download_in_a_folder_gets_a_command(fork):
    files = {"small": resource("small"), "large": resource("large", size="large")}
    header = "# https://example.com/v1.0.0/{}.yaml\n"
    write(fork, {f"all/{name}.yaml": header.format(name) + text for name, text in files.items()})
    assert [command.split()[0] for command in commands(fork)] == [
        "all/large.yaml",
        "all/small.yaml",
    ]


@pytest.mark.parametrize(
    ("crd_source", "output"),
    [
        ("app/templates/crds/a.yaml", "templates"),
        ("app/crds/a.yaml", "all"),
        ("app/charts/inner/crds/a.yaml", "all"),
        ("crds/a.yaml", "all"),
    ],
)
def test_helms_comments_show_whether_crds_were_included(crd_source, output):
    template = f"---\n# Source: app/templates/b.yaml\n{resource('b')}"
    assert output_of_file(f"---\n# Source: {crd_source}\n{crd('a')}{template}") == output


@pytest.mark.slow
@pytest.mark.parametrize("doubt", ["", "were not tried", "could not be rendered"])
def test_a_search_for_a_charts_version_that_ends_early_leaves_a_doubt(
    fork, charts, monkeypatch, doubt
):
    is_broken = doubt == "could not be rendered"
    charts.publish("1.0.0", "{{ fail 'old' }}" if is_broken else resource("a", size="s"), "")
    for version in ("1.1.0", "1.2.0"):
        charts.publish(version, resource("a", size="s"), "")
    if doubt == "were not tried":
        monkeypatch.setattr("pkgupdate.operations.adopt.from_snapshot._MAX_CHART_VERSIONS", 2)
    header = f"# helm template web app --repo {charts.url}\n---\n# Source: app/templates/a.yaml\n"
    write(fork, {"web/all.yaml": header + resource("a", size="s")})
    output = " ".join(fork.ok("adopt", "--scan", "--all").split())
    assert doubt in output and Path("web/Kptfile").exists() == (not doubt)


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "template web acme/app --version {} \\\n#   -n prod --values values.yaml",
        "template web acme/app --include-crds --version {}",
        "template web acme/app --version {} --namespace prod",
        "show crds acme/app --version {}",
        "show crds acme/app",
    ],
)
def test_the_scans_command_tracks_helms_output_in_one_file(
    fork, tmp_path, charts, monkeypatch, command
):
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2020-01-02T03:04:05Z")  # before the index's dates
    write(fork, {"values.yaml": "size: large\n"})

    def publish(version, name):
        (tmp_path / "app/crds").mkdir(exist_ok=True)
        (tmp_path / f"app/crds/{name}.yaml").write_text(f"---\n{crd(name)}")
        fields = {"size": "'{{ .Values.size }}'", "home": "'{{ .Release.Namespace }}'"}
        charts.publish(version, resource(name, **fields), "size: small\n", name=f"{name}.yaml")
        words = shlex.split(command.format(version).replace("\\\n#", "").replace("acme/", ""))
        return subprocess.check_output(["helm", *words, "--repo", charts.url], text=True)

    publish("0.9.0", "old")
    header = f"# helm repo add acme {charts.url}\n# helm {command.format('1.0.0')}\n"
    write(fork, {"web/all.yaml": header + publish("1.0.0", "a"), "web/own.yaml": resource("x")})
    expected = publish("1.1.0", "b")
    (proposal,) = commands(fork)
    assert "Would adopt web/all.yaml" in fork.ok("adopt", "--scan", "--all", "--dry-run")
    fork.ok("adopt", *shlex.split(proposal))
    fork.edit({})
    fork.ok("update", "web@1.1.0", "--on-conflict", "fail")
    assert documents(Path("web/all.yaml").read_text()) == documents(expected)
    assert sorted(path.name for path in Path("web").glob("*.yaml")) == ["all.yaml", "own.yaml"]


@pytest.mark.parametrize("package", ["out", "out/app", "out/app/templates"])
def test_a_new_template_joins_the_others_in_helms_output_folder(fork, charts, package):
    charts.publish("1.0.0", resource("a"), "", name="a.yaml")
    if package != "out/app/templates":  # that one has the layout of `get`, without such files
        charts.publish("1.0.0", "# Copyright\n", "", name="disabled.yaml")
    render = ["helm", "template", "app", "app", "--repo", charts.url, "--output-dir", "out"]
    subprocess.run(render, check=True, capture_output=True)
    assert "Local changes: none" in fork.ok("adopt", package, "--chart", f"{charts.url}/app@1.0.0")
    fork.edit({})
    charts.publish("1.0.1", resource("b"), "", name="b.yaml")
    fork.ok("update", f"{package}@1.0.1")
    assert Path("out/app/templates/b.yaml").is_file()
