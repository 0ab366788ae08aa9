"""A copy of a well-known add-on is recognized by its content."""

import json
import re
import socket
import subprocess
from importlib.resources import files
from pathlib import Path

import jsonschema
import pytest

import pkgupdate
from pkgupdate.adoption.well_known import known_upstreams, recognize, rendered_chart
from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.repository import Upstream
from tests.support.adoption import resource
from tests.support.known_upstreams import REPO, known, manifest, set_table, shop
from tests.support.scanning import commands, proposed, write

__all__ = ["known"]


METALLB = "https://github.com/metallb/metallb.git"


@pytest.mark.integration
@pytest.mark.parametrize("row", known_upstreams(), ids=lambda row: row.name)
def test_each_row_is_recognized_under_any_mirror(row):
    assert bool(row.paths) != bool(row.assets) or row.assets_since
    assert set(row.includes) <= {other.name for other in known_upstreams()}
    mirrored = [f"mirror.example/{name}" for name in row.images]
    flattened = [f"mirror.example/copy-{name.replace('/', '-')}" for name in row.images]
    for image in [f"{name}:v1.2.3" for name in mirrored + flattened] or [""]:
        keys = row.resources[:1] if image else row.resources
        (found,) = recognize({key: manifest(key, image or "alpine") for key in keys})
        assert (found.upstream, found.is_sure, found.version) == (row, True, image[-5:])


SPEAKER = manifest("DaemonSet/speaker", "quay.io/metallb/speaker:v0.14.9")
METRICS = manifest("Deployment/metrics-server", "m.io/metrics-server:v0.7.1")
OWN = manifest("Deployment/own", "acme/own:v1")
CALICO = manifest("DaemonSet/calico-node", "calico/node:v3.26.0")
POOLS = manifest("CustomResourceDefinition/ipaddresspools.metallb.io")
INSTALLER = "https://raw.githubusercontent.com/metallb/metallb/v0.9.5/manifests/metallb.yaml"
CERT_MANAGER = ("cert-manager", "cert-manager-webhook", "cert-manager-cainjector")
CASES = {
    "copy": ({"lb/a.yaml": SPEAKER}, [f"lb {METALLB}"]),
    "sidecar": ({"a/a.yaml": manifest("Deployment/proxy", "brancz/kube-rbac-proxy:v0.1.0")}, []),
    "own job": ({"a/a.yaml": manifest("CronJob/sync", "quay.io/argoproj/argocd:v2.0.0")}, []),
    "patch": (
        {"lb/a.yaml": SPEAKER, "lb/kustomization.yaml": "patches:\n- path: a.yaml\n"},
        [],
    ),
    "patches that no kustomization lists": (
        {f"a/{name}.yaml": manifest(f"Deployment/{name}") for name in CERT_MANAGER},
        [],
    ),
    "CRD of another program's manifest": (
        {
            "zfs/a.yaml": manifest(
                "CustomResourceDefinition/volumesnapshots.snapshot.storage.k8s.io"
            )
            + f"---\n{manifest('Deployment/zfs', 'sig-storage/snapshot-controller:v6.0.0')}"
        },
        [],
    ),
    "own manifest beside an installed chart": (
        {"shop/README.md": "helm install shop acme/shop\n", "shop/a.yaml": resource("own")},
        [],
    ),
    "written address": (
        {"lb/a.yaml": f"# https://raw.githubusercontent.com/my/fork/v1/a.yaml\n{SPEAKER}"},
        ["lb/a.yaml https://raw.githubusercontent.com/my/fork/v1/a.yaml"],
    ),
    "own file with the name of the linked installer": (
        {
            "lb/README.md": f"kubectl apply -f {INSTALLER}\n",
            "lb/metallb.yaml": manifest("IPAddressPool/own"),
        },
        [],
    ),
    "link to another add-on": (
        {"lb/README.md": "https://h.test/basket.yaml\n", "lb/basket.yaml": SPEAKER},
        [f"lb {METALLB}"],
    ),
    "copy below a README that is about another file": (
        {
            "x/README.md": "curl -O https://h.test/a.yaml\n",
            "x/a.yaml": resource("own"),
            "x/lb/b.yaml": SPEAKER,
        },
        ["x/a.yaml https://h.test/a.yaml", f"x/lb {METALLB}"],
    ),
    "one file among own workloads": (
        {"all/a.yaml": SPEAKER, "all/b.yaml": OWN},
        [f"all/a.yaml {METALLB}"],
    ),
    "workload with its ServiceAccount in another file": (
        {
            "lb/a.yaml": f"{SPEAKER}  serviceAccountName: speaker\n",
            "lb/b.yaml": manifest("ServiceAccount/speaker"),
            "lb/c.yaml": OWN,
        },
        [f"lb {METALLB}"],
    ),
    "parts in sibling folders": (
        {"lb/crds/a.yaml": POOLS, "lb/pods/a.yaml": SPEAKER},
        [f"lb {METALLB}"],
    ),
    "RBAC in a sibling folder": (
        {"lb/rbac/a.yaml": manifest("ClusterRole/metallb"), "lb/pods/a.yaml": SPEAKER},
        [f"lb {METALLB}"],
    ),
    "one copy for each cluster": (
        {"lb/east/a.yaml": SPEAKER, "lb/west/a.yaml": SPEAKER},
        [f"lb/east {METALLB}", f"lb/west {METALLB}"],
    ),
    "two copies in one folder": (
        {f"lb/{name}.yaml": f"{POOLS}---\n{SPEAKER}" for name in "ab"},
        [f"lb/a.yaml {METALLB}", f"lb/b.yaml {METALLB}"],
    ),
    "add-on beside a file that can bundle it": (
        {
            "cni/a.yaml": CALICO,
            "cni/b.yaml": manifest("DaemonSet/kube-flannel-ds", "coreos/flannel"),
        },
        [
            "cni/a.yaml https://github.com/projectcalico/calico.git",
            "cni/b.yaml https://github.com/flannel-io/flannel.git",
        ],
    ),
    "release from before the downloads": (
        {"m/a.yaml": METRICS.replace("0.7.1", "0.3.1")},
        ["m https://github.com/kubernetes-sigs/metrics-server.git"],
    ),
    "test data": ({"testdata/lb/a.yaml": SPEAKER}, []),
    "bundle": (
        {
            "mon/a.yaml": manifest("Prometheus/k8s"),
            "mon/b.yaml": manifest("Alertmanager/main"),
            "mon/setup/c.yaml": manifest("Deployment/kube-state-metrics", "kube-state-metrics:v2"),
        },
        ["mon https://github.com/prometheus-operator/kube-prometheus.git"],
    ),
    "two in one folder": (
        {"all/a.yaml": SPEAKER, "all/b.yaml": METRICS},
        [f"all/a.yaml {METALLB}", "all/b.yaml"],
    ),
    "Helm's comment in upstream's own old manifest": (
        {"lb/a.yaml": f"# Source: metallb/templates/a.yaml\n{SPEAKER.replace('14.9', '5.0')}"},
        [f"lb {METALLB}"],
    ),
    "chart": (
        {
            "m/a.yaml": METRICS.replace(
                "spec:", "  labels:\n    helm.sh/chart: metrics-server-3.1.0\nspec:"
            )
        },
        ["m/a.yaml --chart https://kubernetes-sigs.github.io/metrics-server/metrics-server@3.1.0"],
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_scan_recognizes_copies_without_contacting_a_host(fork, monkeypatch, case):
    contents, expected = CASES[case]
    write(fork, contents)
    monkeypatch.setattr(socket.socket, "connect", None)
    monkeypatch.setenv("GIT_ALLOW_PROTOCOL", "none")
    assert proposed(fork) == expected


def test_output_of_an_unknown_chart_is_named_as_such(fork):
    write(fork, {"m/a.yaml": f"# Source: stack/templates/a.yaml\n{METRICS}"})
    assert "to adopt with --chart: m (stack)" in fork.ok("adopt", "--scan")
    assert "rendered from the chart stack" in fork.run("adopt", "m").err


@pytest.mark.parametrize(("extra", "variant"), [((), "one.yaml"), (("b",), "ha.yaml")])
def test_adopt_without_an_address_takes_the_best_variant(fork, known, extra, variant):
    write(fork, {"shop/all.yaml": shop("v1.0.0", *extra)})
    adoption = pkgupdate.adopt("shop")
    assert (adoption.base.path, adoption.base.tag) == (f"/p/{variant}", "v1.0.0")


@pytest.mark.parametrize(("own_lines", "is_adopted"), [(10, True), (60, False)])
def test_a_heavily_edited_copy_gets_the_release_of_its_image(fork, known, own_lines, is_adopted):
    edits = "".join(f"  own{number}: true\n" for number in range(own_lines))
    copy = shop("v1.1.0").replace("spec:\n", f"spec:\n{edits}", 1)
    write(fork, {"shop/all.yaml": re.sub("text([0-5])\n", r"own\1\n", copy)})
    assert "Adopted" not in fork.ok("adopt", "--scan", "--all")
    output = " ".join(fork.run("adopt", "shop").out.split())
    assert ("the base is v1.1.0, which the copy's image names" in output) is is_adopted
    assert Path("shop/Kptfile").exists() is is_adopted


def test_a_release_with_many_additions_leaves_no_doubt(fork, known):
    additions = "".join(f"  own{number}: true\n" for number in range(20))
    write(fork, {"shop/all.yaml": shop("v1.1.0").replace("spec:\n", f"spec:\n{additions}", 1)})
    assert "Adopted shop" in fork.ok("adopt", "--scan", "--all")
    assert "version: v1.1.0" in Path("shop/Kptfile").read_text()


def test_a_variant_that_needs_more_edits_leaves_no_doubt(fork, known):
    def variant(*fields):
        return shop("v1.2.0").replace("spec:\n", "spec:\n" + "".join(f"  {f}\n" for f in fields), 1)

    variants = {"one.yaml": variant("type: a"), "twin.yaml": variant("type: b", "x: 1", "y: 1")}
    fork.release(variants, "v1.2.0")
    write(fork, {"shop/all.yaml": variant("type: a", "x: 1")})
    assert "Adopted shop" in fork.ok("adopt", "--scan", "--all")
    assert "/p/one.yaml" in Path("shop/Kptfile").read_text()


@pytest.mark.parametrize(("version", "is_rendered"), [("v1.4.4", False), ("v1.5.0", True)])
def test_helms_labels_are_upstreams_own_in_old_releases(version, is_rendered):
    labels = f"  labels:\n    helm.sh/chart: cert-manager-{version}\n"
    text = manifest("Deployment/cert-manager", f"cert-manager-controller:{version}", labels)
    (found,) = recognize({"a.yaml": text})
    assert bool(rendered_chart([text], found)) is is_rendered


def test_a_file_at_the_root_gives_its_name_to_the_package(fork, known):
    write(fork, {"store.yaml": shop("v1.0.0"), "own.yaml": resource("own")})
    assert "No upstream" not in fork.ok("adopt", "--scan", "--all")
    assert "name: store\n" in Path("Kptfile").read_text()


def test_a_copy_of_a_path_that_no_release_has_is_found(fork, known):
    old = shop("0.1.0", "x", "y", "z")
    fork.release({"former.yaml": old})
    fork.release({"former.yaml": None})
    set_table([known._replace(paths=["p/one.yaml", "p/former.yaml"])])
    write(fork, {"shop/all.yaml": old})
    assert pkgupdate.adopt("shop").base.path == "/p/former.yaml"


def test_a_path_that_the_table_lacks_wins_if_it_fits_clearly_better(fork, known):
    edge = shop("v1.2.0", "c", "d", "e")
    fork.release({"extra/edge.yaml": edge}, "v1.2.0")
    write(fork, {"shop/all.yaml": edge})
    assert pkgupdate.adopt("shop").base.path == "/p/extra/edge.yaml"


def test_adopt_without_an_address_takes_the_best_download(fork, known, monkeypatch):
    row = known._replace(paths=(), assets=["ha.yaml", "one.yaml"])
    set_table([row])
    monkeypatch.setattr(
        "pkgupdate.sources.url.UrlSource._download",
        lambda _, url, *rest: shop(url.split("/")[-2], *"b" * url.endswith("ha.yaml")).encode(),
    )
    write(fork, {"shop/all.yaml": shop("v1.0.0")})
    assert "Would adopt shop" in fork.ok("adopt", "--scan", "--all", "--dry-run")
    assert "download/{version}/one.yaml" in fork.ok("adopt", "shop")
    assert "v1.0.0 → v1.1.0" in fork.ok("outdated", "shop")


def test_scan_adopts_what_is_sure_and_lists_the_rest(fork, known):
    own = manifest("Deployment/my-shop", "acme/shop:v1.0.0")
    mirrored = shop("v1.0.0").replace("acme/", "mirror.example/acme/")
    write(fork, {"shop/all.yaml": mirrored, "own/a.yaml": own})
    assert "Would adopt shop" in fork.ok("adopt", "--scan", "--all", "--dry-run")
    assert not Path("shop/Kptfile").exists()
    report = json.loads(fork.ok("adopt", "--scan", "--all", "--remember", "--format=json"))
    schema = files("pkgupdate").joinpath("report/schemas/AdoptionScan.json").read_text()
    jsonschema.validate(report, json.loads(schema))
    assert [each["directory"] for each in report["adopted"]] == ["shop"]
    assert [each["path"] for each in report["proposals"]] == ["own"]
    assert Path("shop/Kptfile").exists() and not Path("own/Kptfile").exists()
    assert commands(fork) == [f"own {REPO}.git"]


def test_scan_skips_a_folder_that_is_tracked(fork, known):
    readme = f"{REPO}/blob/v1.0.0/p/one.yaml\n"
    write(fork, {"shop/all.yaml": shop("v1.0.0"), "shop/own.yaml": resource("own")})
    write(fork, {"shop/README.md": readme})
    fork.ok("adopt", "--scan", "--all")
    assert Path("shop/Kptfile").exists() and commands(fork) == []


@pytest.mark.parametrize(("edit", "is_adopted"), [("", True), ("  paused: true\n", False)])
def test_an_edited_copy_of_twin_variants_is_left_to_a_person(fork, known, edit, is_adopted):
    twin = shop("v1.2.0").replace("spec:\n", "spec:\n  paused: false\n", 1)
    fork.release({"one.yaml": shop("v1.2.0"), "twin.yaml": twin}, "v1.2.0")
    write(fork, {"shop/all.yaml": shop("v1.2.0").replace("spec:\n", f"spec:\n{edit}", 1)})
    output = fork.ok("adopt", "--scan", "--all")
    assert Path("shop/Kptfile").exists() is is_adopted
    assert ("fits about as well" in " ".join(output.split())) is not is_adopted


@pytest.mark.parametrize("is_readable", [True, False])
def test_a_variant_that_the_base_is_known_to_lack_is_no_rival(
    fork, known, monkeypatch, is_readable
):
    untagged = shop("v1.2.0", *"cdefg")
    fork.release({"one.yaml": untagged})
    released = shop("v1.2.0", *"cdefgh")
    fork.release({"one.yaml": released, "twin.yaml": released}, "v1.2.0")
    edited = untagged.replace("spec:\n", "spec:\n  paused: true\n", 1)
    write(fork, {"shop/all.yaml": edited})
    cache_commits = Upstream.cache_commits

    def fail_for_twin(upstream, commits, path):
        if path.endswith("twin.yaml"):
            raise UpstreamError("unreachable", "the connection was lost")
        cache_commits(upstream, commits, path)

    if not is_readable:
        monkeypatch.setattr(Upstream, "cache_commits", fail_for_twin)
    output = fork.ok("adopt", "--scan", "--all")
    assert Path("shop/Kptfile").exists() is is_readable
    assert ("twin.yaml fits about as well" in " ".join(output.split())) is not is_readable


def test_the_repository_is_not_proposed_as_its_own_upstream(fork):
    write(fork, {"own/a.yaml": f"# {REPO}/blob/main/own/a.yaml\n{resource('own')}"})
    assert len(commands(fork)) == 1
    subprocess.run(["git", "remote", "add", "origin", f"{REPO}.git"], check=True)
    assert commands(fork) == []
