"""Send the merge cases through the other routes to an update, and compare with the plain one."""

import pickle

import pytest

from pkgupdate.document.encoding import decode
from pkgupdate.document.merge_comment import strip_merge_comment
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Target
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.report.as_json import report_json
from pkgupdate.report.report import report_plan
from tests.planning.merge_cases import NAMES, Catalog, Copy

pytestmark = pytest.mark.slow

COLLIDE_WITHOUT_EDITS = {
    # Upstream deletes `metadata`, into which `get` wrote the name.
    "merges/kptfiles/k06-selectors-here-exclude-there",
    # Upstream never had the subpackage's files, so the merge cannot know that they are unedited.
    "packages/follower-deleted-upstream",
    "packages/follower-deleted-upstream-edited-here",
}


@pytest.fixture(scope="module")
def catalog(tmp_path_factory):
    folder = tmp_path_factory.mktemp("routes")
    with Repositories(RunOptions(cache_dir=folder / "cache")) as repositories:
        yield Catalog(folder, repositories)


@pytest.mark.sweep(40)
@pytest.mark.parametrize("name", NAMES)
def test_each_route_agrees_with_the_plain_update(name, catalog, tmp_path):
    """One test has all the invariants, because fetching the case takes most of its time."""
    copy = Copy(catalog, name, tmp_path / "app")
    default = copy.plan()
    assert_survives_a_worker(default)
    assert bool(default.collisions) == (name in COLLIDE_WITHOUT_EDITS)
    assert_nothing_more_is_withheld(copy.plan(rules=(KEEP_LOCAL,)), default)
    copy.edit()
    default = copy.plan()
    assert_survives_a_worker(default)
    for route, policy in ways_to_keep_edits(default).items():
        plan = copy.plan(**policy)
        if data_of(plan) == data_of(default):
            assert warnings_of(default) - warnings_of(plan) == set(), route


def assert_survives_a_worker(plan):
    """Pickle directly, since the parent's fallback would hide a plan that does not load."""
    received = pickle.loads(pickle.dumps(plan, pickle.HIGHEST_PROTOCOL))
    assert received.changes == plan.changes
    assert received.decisions == plan.decisions
    report = report_json(report_plan("update", plan))
    assert report["verdict"]
    assert report_json(report_plan("update", received)) == report


def assert_nothing_more_is_withheld(plan, default):
    """Even the default withholds a link that leaves the package."""
    assert withheld_in(plan) == withheld_in(default) | {d.key for d in default.collisions}
    assert data_of(plan) == data_of(default)
    assert warnings_of(plan) == warnings_of(default)


def ways_to_keep_edits(default):
    ways = {"--keep-local": {"rules": (KEEP_LOCAL,)}}
    undone = (d for d in default.decisions if d.kind in (Kind.COLLISION, Kind.WITHHELD))
    if kept := [d for d in undone if d.result == d.local]:
        ways["--on-conflict local"] = {"on_conflict": "local"}
        ways["--protect"] = {"protected": [Target(d.resource or d.file, d.path) for d in kept]}
        ways["answers"] = {"choices": {d.key: "local" for d in kept}}
    return ways


def withheld_in(plan):
    return {p.key for d in plan.decisions for p in d.places if p.kind is Kind.WITHHELD}


def warnings_of(plan):
    return {(w.check, w.file, w.resource, w.path) for w in plan.warnings}


def data_of(plan):
    """A merge by field keeps the local layout, where the default may take upstream's file."""
    changes = (
        (path, file_data(path, old), file_data(path, new)) for path, old, new in plan.changes
    )
    return {path: new for path, old, new in changes if old != new}


def file_data(path, state):
    text = state and decode(state.content)
    if not (text and path.endswith((".yaml", ".yml", ".json", "Kptfile"))):
        return state
    try:
        return state.kind, [part.document.data for part in Stream(text).parts if not part.is_empty]
    except DocumentError:  # a template
        return state.kind, strip_merge_comment(text, count=0)
