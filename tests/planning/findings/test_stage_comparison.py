"""Each case in which an earlier stage has, or has not, tested an update. No Git is involved."""

import json

import pytest

from pkgupdate.builds.deployed import Deployed, Use
from pkgupdate.planning.findings.stage_comparison import LaterStageUpdate
from pkgupdate.planning.findings.stage_images import ImageUpdate
from pkgupdate.planning.versions.answers import StageChange, StageRun

DIGEST, OTHER_DIGEST = "@sha256:" + "a" * 64, "@sha256:" + "b" * 64


def workload(*images, replicas=1):
    containers = [{"name": f"c{number}", "image": image} for number, image in enumerate(images)]
    spec = {"replicas": replicas, "template": {"spec": {"containers": containers}}}
    return Deployed({("Deployment", "web"): [json.dumps({"kind": "Deployment", "spec": spec})]})


def settings(name="app", **data):
    return Deployed({("ConfigMap", name): [json.dumps({"kind": "ConfigMap", "data": data})]})


def together(*parts):
    return Deployed({name: texts for part in parts for name, texts in part.resources.items()})


def staging(deployed, *changes, later=(), has_same_files=True):
    return StageRun("staging/app", deployed, changes, later, has_same_files)


@pytest.mark.parametrize(
    ("old", "new", "running", "is_rollback", "is_missing"),
    [
        ("web:1.1", "web:1.2", "web:1.2", False, False),
        ("web:1.1", "web:1.2", f"web:1.2{DIGEST}", False, False),
        ("web:1.1", "web:1.2", "web:1.0", True, True),
        ("web:1.1", "web:1.2", "web:1.3", False, True),
        ("web:blue", "web:green", "web:blue", True, True),
        (f"web{DIGEST}", f"web{OTHER_DIGEST}", f"web{DIGEST}", True, True),
        ("web:1.1", "web:1.2", f"web{DIGEST}", False, True),
        ("web:1.1", "web:1.2", "shop:1.2", False, False),
        ("web:1.1", "web:1.2", "shop:1.1", True, True),
        ("web:1.1", "web:1.2", "web:1.2 db:1.0", False, False),
        ("web:1.1", "web:1.2", "web:1.3 db:1.2", False, True),
        ("web:1.1", "web:1.2", "shop:1.2 db:9.0", False, False),
        ("web:1.1 web:1.0", "web:1.2 web:1.0", "web:1.2 web:1.0", False, False),
        ("web:1.1 db:1.2", "web:1.2 db:1.2", "db:1.2", False, True),
        ("web:1.1 db:5.0", "web:1.2 db:5.0", "acme-web:1.1 acme-db:5.0", True, True),
    ],
)
def test_images(old, new, running, is_rollback, is_missing):
    update = ImageUpdate(workload(*old.split()), workload(*new.split()))
    assert bool(update.rollback_in(workload(*running.split()))) is is_rollback
    assert bool(update.missing_from(workload(*running.split()))) is is_missing


@pytest.mark.parametrize(("own_replicas", "is_missing"), [(0, False), (1, True)])
def test_zero_replicas_count_only_if_both_stages_have_them(own_replicas, is_missing):
    update = ImageUpdate(workload("web:1.1"), workload("web:1.2", replicas=own_replicas))
    assert bool(update.missing_from(workload("web:1.2", replicas=0))) is is_missing


def test_of_an_indirect_stage_only_a_rollback_matters():
    update = LaterStageUpdate(workload("web:1.1"), workload("web:1.2"))
    assert update.objection_to(staging(None, later=(Deployed(),))) is None
    assert update.own_values(staging(None)) is None
    assert "was set to `web:1.1`" in update.objection_to(
        staging(None, later=(workload("web:1.1"),))
    )


@pytest.mark.parametrize(
    ("missing_use", "own_use", "objects"),
    [
        (Use.NONE, Use.OVERLAY, False),
        (Use.OVERLAY, Use.OVERLAY, True),
        (Use.OVERLAY, Use.NONE, False),
        (Use.DEPLOYER, Use.UNLISTED_DEPLOYER, False),
    ],
)
def test_a_package_that_only_the_earlier_stage_leaves_out(missing_use, own_use, objects):
    update = LaterStageUpdate(settings(a="x"), settings(a="z"), own_use)
    run = staging(settings(a="z")._replace(missing_use=missing_use))
    assert bool(update.objection_to(run)) is objects


def test_new_customize_rules_change_fields_that_no_stage_has():
    update = LaterStageUpdate(settings(a="x"), settings(a="z"), has_new_rules=True)
    assert update.objection_to(staging(settings(a="x"))) is None


@pytest.mark.parametrize("has_new_image", [False, True])
def test_without_an_image_the_fields_show_a_later_rollback(has_new_image):
    image = workload("web:1.2" if has_new_image else "web:1.1")
    new, rolled_back = together(image, settings(a="z")), together(image, settings(a="x"))
    update = LaterStageUpdate(together(workload("web:1.1"), settings(a="x")), new)
    assert bool(update.objection_to(staging(new, later=(rolled_back,)))) is not has_new_image


@pytest.mark.parametrize("has_same_files", [False, True])
@pytest.mark.parametrize("is_added", [False, True])
def test_a_whole_resource_counts_only_with_the_same_upstream_files(has_same_files, is_added):
    old, new = (Deployed(), settings()) if is_added else (settings(), Deployed())
    update = LaterStageUpdate(old, new)
    assert bool(update.objection_to(staging(old, has_same_files=has_same_files))) is has_same_files
    assert update.objection_to(staging(new)) is None


def test_an_added_resource_is_named_without_its_content():
    objection = LaterStageUpdate(Deployed(), settings(a="x")).objection_to(staging(Deployed()))
    assert objection == "this part of the update is not deployed: ConfigMap `app` is added"


def test_a_field_whose_parent_the_earlier_stage_lacks_is_no_objection():
    update = LaterStageUpdate(settings(a="x"), settings(a="x", b="z"))
    without_data = Deployed({("ConfigMap", "app"): ["kind: ConfigMap"]})
    assert update.objection_to(staging(without_data)) is None


@pytest.mark.parametrize(
    ("own", "is_update", "kept", "objects", "is_noted"),
    [
        ("1Gi", False, "2Gi", True, False),
        ("1Gi", True, "2Gi", True, False),
        ("2Gi", False, "2Gi", False, False),
        ("15Gi", False, "2Gi", False, True),
        ("15Gi", True, "2Gi", False, False),  # upstream may have made that change
        ("1Gi", False, "1Gi", False, False),
        ("15Gi", False, "1Gi", False, False),
    ],
)
def test_a_fix_from_1gi_to_2gi(own, is_update, kept, objects, is_noted):
    update = LaterStageUpdate(settings(a="x", memory=own), settings(a="z", memory=own))
    before, after = settings(a="z", memory="1Gi"), settings(a="z", memory="2Gi")
    run = staging(settings(a="z", memory=kept), StageChange(before, after, "c0ffee", is_update))
    assert bool(update.objection_to(run)) is objects
    assert bool(update.own_values(run)) is is_noted


def test_an_update_that_moves_only_the_lock_needs_no_fix():
    old, fixed = settings(memory="1Gi"), settings(memory="2Gi")
    run = staging(fixed, StageChange(old, fixed, "c0ffee", is_update=False))
    assert LaterStageUpdate(old, old).objection_to(run) is None


def test_only_five_changes_are_listed():
    old, new = (together(*(settings(name, a=value) for name in "abcdefg")) for value in "xz")
    objection = LaterStageUpdate(old, new).objection_to(staging(old))
    assert objection.count("ConfigMap") == 5 and objection.endswith("; and 2 more")
