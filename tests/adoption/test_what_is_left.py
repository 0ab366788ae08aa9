"""A copy is tracked, or named with the reason, unless the team has dismissed it."""

import json
from functools import partial
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.journal.journal import apply_changes
from pkgupdate.operations.adopt.all_copies import adopt_sure_copies, plan_suggestion
from pkgupdate.operations.adopt.scan import ScanReport, scan_for_copies
from pkgupdate.planning.update_options import PackageSettings, RunOptions
from tests.support.adoption import resource
from tests.support.example import git
from tests.support.known_upstreams import REPO, known, manifest, set_table, shop  # noqa: F401
from tests.support.scanning import commands, write


@pytest.mark.parametrize(
    ("name", "content", "reason"),
    [
        ("a.yaml", shop("v1.0.0").encode() + b"# ge\xe4ndert\n", "0xE4"),
        ("a.YAML", shop("v1.0.0"), "lower case"),
        ("a.yaml", shop("v1.0.0").replace("\n", "\r"), "CR alone"),
    ],
    ids=["Latin-1", "suffix", "CR"],
)
def test_a_manifest_that_cannot_be_read_is_named(fork, name, content, reason):
    write(fork, {f"shop/{name}": content, "shop/binary.yaml": b"\xff\0"})
    unread = json.loads(fork.ok("adopt", "--scan", "--format=json"))["unread"]
    assert list(unread) == [f"shop/{name}"] and reason in unread[f"shop/{name}"]
    assert f"Not read: shop/{name}" in fork.ok("adopt", "--scan")


@pytest.mark.parametrize("pattern", ["old/**", "old/all.yaml"])
def test_a_dismissed_copy_is_left_alone(fork, known, pattern):  # noqa: F811
    write(fork, {f"{folder}/all.yaml": shop("v1.0.0") for folder in ("old", "shop")})
    write(fork, {".gitattributes": f"{pattern} pkgupdate-ignore\n"})
    assert "old" not in fork.ok("adopt", "--scan", "--all").split()
    assert [str(path) for path in Path().glob("*/Kptfile")] == ["shop/Kptfile"]


def test_a_copy_beside_a_charts_templates_is_found(fork, known):  # noqa: F811
    files = {f"chart/{f}/a.yaml": shop("v1.0.0") for f in ("templates", "crds", "storage")}
    write(fork, files | {"chart/Chart.yaml": "name: chart\n"})
    assert [command.split()[0] for command in commands(fork)] == ["chart/storage"]


def test_files_from_two_upstream_folders_become_one_package(fork, monkeypatch):
    monkeypatch.setattr("pkgupdate.operations.adopt.from_git.MAX_ROOT_FILES", 0)
    sources = {f"../src/{number}.txt": "text" for number in range(5)}
    for step in ("v1.0.0", "v1.1.0"):
        files = {"../api/a.yaml": resource("a", step=step), "b.yaml": resource("b", step=step)}
        fork.release(files | sources, step)
    fork.edit({f"{name}.yaml": resource(name, step="v1.0.0") for name in "ab"})
    fork.ok("adopt", "p", fork.address.removesuffix("/p"))
    fork.ok("update", "p@v1.1.0", "--allow-dirty")
    for name in "ab":
        assert fork.read(f"{name}.yaml") == resource(name, step="v1.1.0")


def test_a_link_to_the_repository_itself_hides_no_copy(fork, known):  # noqa: F811
    git(fork.local, "remote", "add", "origin", "https://github.com/team/cluster.git")
    link = "https://raw.githubusercontent.com/team/cluster/main/shop/all.yaml"
    write(fork, {"shop/all.yaml": shop("v1.0.0"), "get.sh": f"curl {link} > shop/all.yaml\n"})
    assert commands(fork) == [f"shop {REPO}.git"]


@pytest.mark.parametrize("proxy", ["rawgit.com", "cdn.rawgit.com", "raw.githack.com"])
def test_a_link_through_a_proxy_of_github_leads_to_git(fork, proxy):
    path = "acme/shop/v1.0.0/shop.yaml"
    write(fork, {"shop.yaml": f"# from https://{proxy}/{path}\n{shop('v1.0.0')}"})
    assert commands(fork) == [f"shop.yaml https://raw.githubusercontent.com/{path}"]


def test_releases_in_one_folder_are_separate_although_one_has_no_version(fork, known):  # noqa: F811
    write(fork, {f"shop/{tag}.yaml": shop(tag) for tag in ("latest", "v1.0.0", "v1.1.0")})
    paths = [command.split()[0] for command in commands(fork)]
    assert paths == ["shop/latest.yaml", "shop/v1.0.0.yaml", "shop/v1.1.0.yaml"]


def test_a_file_that_another_package_took_is_not_left(fork, known):  # noqa: F811
    dns = manifest("Deployment/dns", "acme/dns:v3.0.0")
    other = known._replace(
        name="dns", source=f"{REPO}-dns", resources=["Deployment/dns"], images=["acme/dns"]
    )
    set_table([known, other._replace(note="check it")])
    rbac = manifest("ClusterRole/shop")
    fork.release({"dns.yaml": dns, "rbac.yaml": rbac, "one.yaml": shop("v1.2.0")}, "v1.2.0")
    write(fork, {"shop/dns.yaml": dns, "shop/one.yaml": shop("v1.2.0"), "shop/rbac.yaml": rbac})
    suggestions = scan_for_copies(Path()).suggestions
    assert [suggestion.path for suggestion in suggestions] == ["shop/dns.yaml", "shop/one.yaml"]
    whole = suggestions[1]._replace(path="shop", address=f"{REPO}.git/p")
    plan = partial(
        plan_suggestion, run=RunOptions.load(), settings=PackageSettings(), remember=False
    )
    report = ScanReport([suggestions[0], whole], [], {})
    ((_, adoption),), left = adopt_sure_copies(report, plan, apply_changes)
    assert "dns.yaml" in adoption.files and left.suggestions == []


@pytest.mark.parametrize(("added", "is_tracked"), [("", True), ("  newer: line\n", False)])
def test_git_is_tried_for_a_download_that_shows_no_release(
    fork,
    known,  # noqa: F811
    monkeypatch,
    added,
    is_tracked,
):
    row = known._replace(assets=["shop.yaml"], assets_since="2.0.0")
    set_table([row])
    write(fork, {"shop/all.yaml": shop("latest") + added})
    output = fork.run("adopt", "--scan", "--all").out
    assert Path("shop/Kptfile").exists() == is_tracked
    assert ("replace VERSION" in output) != is_tracked


@pytest.mark.parametrize(("new_resources", "is_in_doubt"), [("bcd", False), ("", True)])
def test_a_new_path_is_in_doubt_unless_the_former_one_fits_worse(
    fork,
    known,  # noqa: F811
    new_resources,
    is_in_doubt,
):
    fork.release({"new.yaml": shop("v2.0.0", *new_resources)}, "v2.0.0")
    write(fork, {"shop/all.yaml": shop("v2.0.0", *new_resources) + "  own: line\n"})
    doubts = pkgupdate.adopt("shop/all.yaml", f"{REPO}.git/p/new.yaml").doubts
    assert any("no release before the base" in doubt for doubt in doubts) == is_in_doubt
