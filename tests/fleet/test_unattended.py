"""Verdicts, builds, release ages and hosts in a fleet."""

from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from pkgupdate.bot.checks import Checks
from pkgupdate.bot.hosts.host import Description
from pkgupdate.fleet import engine, hosted
from tests.fleet.small_fleet import BASE, validated_json
from tests.support.forks import POLICY
from tests.support.memory_host import MemoryHost

GROUP = "groups:\n- select: {directory: /shop}\n"


def packages(run, command="update"):
    return validated_json(run(command, "--format=json").out)["packages"]


def test_a_young_release_is_held_back_and_named(fleet, run):
    fleet.add_to_inventory(f"{GROUP}  minimumReleaseAge: 99999d\n")
    output = run("update").out
    assert "3 packages: 3 held back.\n" in output
    assert "shop/v1.1.0 reaches the minimum release age on" in output
    assert not fleet.branches("team-0")
    assert "0 behind" not in run("status").out


def test_overlays_outside_the_package_are_built(fleet, run):
    fleet.add_to_inventory(GROUP)
    overlay = (
        "resources: [../../apps/shop/web.yaml]\npatches:\n- target: {kind: Deployment}\n"
        "  patch: |\n    - {op: test, path: /spec/template/spec/containers/0/image, value: IMAGE}\n"
    )
    web = fleet.git("team-0", "show", "main:apps/shop/web.yaml")
    image = web.partition("image: ")[2].split()[0]
    fleet.commit("team-0", "main", "envs/prod/kustomization.yaml", overlay.replace("IMAGE", image))
    broken, untouched, _ = (package["verdict"] for package in packages(run, "plan"))
    assert "build-failed" in [reason["message"] for reason in broken["reasons"]]
    assert untouched["status"] == "clean"


def test_a_host_merges_clean_updates_and_remembers_declined_ones(fleet, run, monkeypatch):
    def open_host(batch, _settings):
        host = MemoryHost()
        if "team-1" in batch.member.name:
            host.create(batch.orders[0].branch_name, closed)
            host.change(0, state="closed")
        return host

    closed = Description("main", "Update shop from shop/v1.0.0 to shop/v1.1.0", "")
    monkeypatch.setattr(hosted, "_open_host", open_host)
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    fleet.add_to_inventory(f"{GROUP}  handIn: {{host: gitlab, autoMerge: true}}\n")
    assert [p["state"] for p in packages(run)] == ["merging", "declined", "handed in"]
    assert not fleet.branches("team-1")


def test_a_failed_check_is_not_called_merging(fleet, run, monkeypatch):
    hosts = defaultdict(MemoryHost)
    monkeypatch.setattr(hosted, "_open_host", lambda batch, _: hosts[batch.member.name])
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    fleet.add_to_inventory(f"{GROUP}  handIn: {{host: gitlab, autoMerge: true}}\n")
    run("update")
    hosts[min(hosts)].checks = Checks(failed=["unit"])
    output = run("update").out
    assert "\nblocked " in output and "`unit` failed" in output
    assert "1 blocked, 1 merging" in output


def test_a_manual_commit_withdraws_auto_merge(fleet, run, monkeypatch):
    hosts = defaultdict(MemoryHost)
    monkeypatch.setattr(hosted, "_open_host", lambda batch, _: hosts[batch.member.name])
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    fleet.add_to_inventory(f"{GROUP}  handIn: {{host: gitlab, autoMerge: true}}\n")
    run("update")
    (host,) = (host for name, host in hosts.items() if "team-0" in name)
    fleet.commit("team-0", host.requests[0].branch, "notes.txt", "mine")
    run("plan")
    assert host.requests[0].may_auto_merge
    assert packages(run)[0]["state"] == "taken over"
    assert not host.requests[0].may_auto_merge


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ("{autoMerge: true}", "autoMerge requires host"),
        ("{host: bitbucket}", "host must be one of"),
        ("{host: gitea, command: x}", "command cannot be used with host"),
        ("{host: gitea, autoMerge: always}", "use true, false, merge"),
        ("{host: gitlab}", "GITLAB_TOKEN is not set"),
    ],
)
def test_bad_host_settings_push_nothing(fleet, run, monkeypatch, settings, message):
    monkeypatch.delenv("GITLAB_TOKEN", raising=False)
    fleet.add_to_inventory(f"{GROUP}  handIn: {settings}\n")
    assert message in run("update").err
    assert not fleet.branches("team-0")


def test_a_release_age_needs_a_unit(fleet, run):
    fleet.add_to_inventory(f"{GROUP}  minimumReleaseAge: 3\n")
    assert "such as 3d" in run("plan").err


def test_a_later_version_needs_a_review_after_a_revert(fleet, run, monkeypatch):
    hosts = defaultdict(MemoryHost)
    monkeypatch.setattr(hosted, "_open_host", lambda batch, _: hosts[batch.member.name])
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    fleet.add_to_inventory(f"{GROUP}  handIn: {{host: gitlab, autoMerge: true}}\n")
    run("update")
    (host,) = (host for name, host in hosts.items() if "team-0" in name)
    # The host says that an update to another version was merged, but the package is where it was.
    body = host.requests[0].body.rpartition("<!-- pkgupdate-versions")[0]
    host.change(0, state="merged", branch="pkgupdate/apps/shop-v1.0.5", title="Old", body=body)
    assert [reason["name"] for reason in packages(run)[0]["verdict"]["reasons"]] == ["reverted"]


@pytest.mark.parametrize(("version", "is_merging"), [("v1.1.0", False), ("mine", True)])
def test_a_strangers_pull_request_is_named_and_not_touched(
    fleet, run, monkeypatch, version, is_merging
):
    host, branch = MemoryHost(), f"pkgupdate/apps/shop-{version}"
    strangers = host.create(branch, Description("main", "Mine", "My text"))
    hosts = defaultdict(MemoryHost, {f"{BASE}/team-0.git": host})
    monkeypatch.setattr(hosted, "_open_host", lambda batch, _: hosts[batch.member.name])
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    fleet.add_to_inventory(f"{GROUP}  handIn: {{host: gitlab, autoMerge: true}}\n")
    fleet.git("team-0", "branch", branch, "main")
    fleet.commit("team-0", branch, "notes.txt", "mine")
    assert f"{branch} has manual commits; left alone" in run("update").out
    assert host.requests[0] == strangers
    assert any(request.may_auto_merge for request in host.requests) is is_merging


def test_a_refused_collision_holds_the_next_wave_although_it_has_a_pull_request(
    fleet, run, monkeypatch
):
    hosts = defaultdict(MemoryHost)
    monkeypatch.setattr(hosted, "_open_host", lambda batch, _: hosts[batch.member.name])
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    web = fleet.git("team-0", "show", "main:apps/shop/web.yaml")
    fleet.commit("team-0", "main", "apps/shop/web.yaml", web.replace("256Mi", "3Gi"))
    Path("careful.yaml").write_text(f"{POLICY}onConflict: fail\n")
    settings = "policy: careful.yaml\n  handIn: {host: gitlab}\n  waves: [{size: 1}]"
    fleet.add_to_inventory(f"{GROUP}  {settings}\n")
    assert [p["state"] for p in packages(run)] == ["handed in", "waiting", "waiting"]
    assert [p["state"] for p in packages(run)] == ["in review", "waiting", "waiting"]
    (commit,) = fleet.branches("team-0").values()
    fleet.git("team-0", "update-ref", "refs/heads/main", commit)
    assert [p["state"] for p in packages(run)] == ["up to date", "handed in", "handed in"]
