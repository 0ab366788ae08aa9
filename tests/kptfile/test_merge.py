"""The fields of a Kptfile that describe one copy: a subpackage's ref, and the status."""

import pytest
import yaml

from pkgupdate.document.document import Document
from pkgupdate.kptfile.merge import kptfile_merge_decisions
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from tests.merge.helpers import Merged, merge_kptfile
from tests.support.locked_kptfiles import HEAD, OLD, OURS, TAIL, THEIRS
from tests.support.pipelines import functions

REFS = {
    "only upstream changed it": (THEIRS, OLD, {}, THEIRS),
    "both changed it": (THEIRS, OURS, {}, OURS),
    "both changed it, and upstream wins collisions": (
        THEIRS,
        OURS,
        {"on_conflict": OnConflict.UPSTREAM},
        THEIRS,
    ),
}


@pytest.mark.parametrize("name", REFS)
def test_a_subpackage_takes_its_ref_and_lock_from_one_side(name):
    upstream, local, options, expected = REFS[name]
    assert merge_kptfile(OLD, upstream, local, is_root=False, **options).text == expected


def test_a_subpackage_that_only_local_updated_is_no_decision_about_two_refs():
    merged = merge_kptfile(OLD, OLD, OURS, is_root=False)
    assert "kept local-only upstream.git.ref" in merged.summaries


def test_upstream_dropping_the_source_of_an_updated_subpackage_is_a_deletion():
    merged = merge_kptfile(OLD, HEAD + TAIL, OURS, is_root=False)
    assert merged.summaries == [
        "collision delete-edit upstream",
        "collision delete-edit upstreamLock",
    ]


def status(**conditions):
    items = [{"type": name, "status": value} for name, value in conditions.items()]
    return HEAD + yaml.safe_dump({"status": {"conditions": items}})


RENDER_STATUS = "  renderStatus: {errorSummary: none}\n"
KEPT_STATUS = {
    "local already has upstream's first condition": (HEAD, status(Ready="no"), status(Ready="yes")),
    "local removed the condition that upstream changes": (
        status(Ready="no"),
        status(Ready="yes"),
        HEAD,
    ),
    "upstream rendered its own copy": (HEAD, status(Rendered="yes"), HEAD),
    "upstream has a render status": (HEAD, status() + RENDER_STATUS, HEAD),
}


@pytest.mark.parametrize("name", KEPT_STATUS)
def test_the_status_stays_local_without_a_decision_if(name):
    assert merge_kptfile(*KEPT_STATUS[name]).decisions == []


def test_a_subpackage_takes_upstreams_status_if_local_left_it_alone():
    old, new = status(Ready="no"), status(Ready="yes")
    assert merge_kptfile(old, new, old, is_root=False).text == new


def test_kpt_compat_adds_no_condition_to_a_local_status():
    sides = status(Ready="no"), status(Ready="no", Approved="no"), status(Ready="yes")
    assert "Approved" in merge_kptfile(*sides).text
    assert merge_kptfile(*sides, kpt_compat=True).decisions == []


def test_a_moved_config_is_merged_as_usual_if_its_function_has_no_key():
    inline, other = "image: f:1, configMap: {a: b}", "image: f:1"
    old, new = functions(inline, other), functions("image: f:1, configPath: a.yaml", other)
    documents = Sides(old, new, old).map(Document)
    moved = documents.original.data["pipeline"]["mutators"][0]
    decisions = kptfile_merge_decisions(
        documents, Place("Kptfile"), Policy(), is_root=True, moved=moved
    )
    assert Merged(documents, decisions).data == documents.upstream.data
