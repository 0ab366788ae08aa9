"""`stale-copy` names each copy of a resource that misses upstream's change, and nothing else."""

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import check_result
from tests.package.support import merge, tree


def worker(name="worker", level="info", more=""):
    metadata = f"metadata: # kpt-merge: /worker\n  name: {name}\n"
    data = f"data:\n  level: {level}\n  queue: jobs\n  zone: east\n{more}"
    return f"apiVersion: v1\nkind: ConfigMap\n{metadata}{data}"


ORIGINAL = {"worker.yaml": worker()}
CHANGED = {"worker.yaml": worker(level="warn")}
OWN = "  threads: many\n  codec: av1\n"
MAIL, VIDEO = worker("worker-mail"), worker("worker-video", more=OWN)
COPIES = {"mail.yaml": MAIL, "video.yaml": VIDEO}


def stale(warnings):
    return [(w.file, w.resource.rpartition("/")[2]) for w in warnings if w.check == "stale-copy"]


@pytest.mark.parametrize(
    "upstream",
    [
        pytest.param(CHANGED, id="a value"),
        pytest.param({"worker.yaml": worker(more="  retries: few\n")}, id="a new key"),
        pytest.param({"worker.yaml": worker().replace("  zone: east\n", "")}, id="a removed key"),
        pytest.param({"jobs.yaml": worker(level="warn")}, id="a value and the file"),
    ],
)
def test_the_unmatched_copy_is_named_whatever_changed(upstream):
    assert stale(merge(ORIGINAL, upstream, COPIES).warnings) == [("video.yaml", "worker-video")]


def test_the_matched_copy_may_be_in_the_original_file():
    local = {"worker.yaml": MAIL, "video.yaml": VIDEO}
    assert stale(merge(ORIGINAL, CHANGED, local).warnings) == [("video.yaml", "worker-video")]


PATCH = {
    "base.yaml": worker(),
    "patch.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: worker\ndata: {a: b}\n",
    "kustomization.yaml": "resources: [base.yaml]\npatches:\n- path: patch.yaml\n",
}
REPEATED = COPIES | {"video.yaml": worker("worker-video", "warn", OWN + "  a: b\n  c: d\n")}


@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        pytest.param(CHANGED, {"mail.yaml": MAIL}, id="one copy"),
        pytest.param(CHANGED, ORIGINAL | {"video.yaml": VIDEO}, id="the original stays"),
        pytest.param(CHANGED, PATCH, id="a patch"),
        pytest.param(CHANGED, REPEATED, id="the copy has the change"),
        pytest.param({"worker.yaml": worker(level="info # or warn")}, COPIES, id="a comment"),
        pytest.param({"jobs.yaml": worker()}, COPIES, id="only the file's name"),
    ],
)
def test_no_copy_misses_a_change(upstream, local):
    assert stale(merge(ORIGINAL, upstream, local).warnings) == []


def test_a_renamed_variant_of_upstream_is_no_copy():
    original = {"small.yaml": worker(), "large.yaml": worker(more=OWN)}
    upstream = original | {"small.yaml": worker(level="warn")}
    local = {"our-small.yaml": worker(), "our-large.yaml": worker(more=OWN)}
    assert stale(merge(original, upstream, local).warnings) == []


def test_a_merge_by_git_is_checked_by_its_result():
    result = COPIES | {"mail.yaml": worker("worker-mail", "warn")}
    sides = Sides(ORIGINAL, CHANGED, COPIES).map(tree)
    warnings = check_result(sides, tree(result), Policy(merges_branches=True))
    assert stale(warnings) == [("video.yaml", "worker-video")]


def test_a_copy_that_has_only_a_part_of_the_change_is_named():
    upstream = {"worker.yaml": worker(level="warn", more="  retries: few\n")}
    local = COPIES | {"video.yaml": worker("worker-video", level="warn", more=OWN)}
    assert stale(merge(ORIGINAL, upstream, local).warnings) == [("video.yaml", "worker-video")]


def test_a_change_of_only_a_comment_is_missing_from_no_copy():
    upstream = {"worker.yaml": worker(level="info # the default")}
    assert stale(merge(ORIGINAL, upstream, COPIES).warnings) == []


def test_each_copy_of_a_removed_resource_is_named_unless_it_collides():
    original = ORIGINAL | {"other.yaml": worker("other").replace("/worker", "/other")}
    upstream = {"other.yaml": original["other.yaml"]}
    warnings = merge(original, upstream, upstream | COPIES).warnings
    assert stale(warnings) == [("video.yaml", "worker-video")]
    assert "upstream removed it in worker.yaml" in warnings[-1].message


def test_one_copy_beside_a_patch_is_not_several_copies():
    patch = {"p.yaml": PATCH["patch.yaml"], "kustomization.yaml": "patches: [{path: p.yaml}]\n"}
    local = {"video.yaml": worker("x", more=OWN).replace("jobs", "video")} | patch
    assert stale(merge(ORIGINAL, CHANGED, local).warnings) == []
