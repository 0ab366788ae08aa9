"""When a walk stops, and what it then advises. The steps are given as plans."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.commit_gate import Checked, CommitGate
from pkgupdate.history import walk_result
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.operations import walk
from pkgupdate.operations.keyword_frontend import KeywordFrontend
from pkgupdate.planning.record import Staging
from pkgupdate.report.report import report_plan
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.rules import VerdictRules
from tests.support.memory_storage import plan_of

BROKEN = MergeWarning("build-failed", "prod", "", (), "it fails")
HARMLESS = MergeWarning("heuristic-match", "web.yaml", "", (), "it may be renamed")
PRIVATE = NamedNote(Note.PRIVATE_VALUES_WRITTEN, "values.yaml has a private value")


@pytest.fixture(autouse=True)
def outside_any_repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def step(*, notes=(), warnings=(), **staging):
    plan = plan_of(warnings=warnings)
    plan.notes, plan.staging = list(notes), Staging(**staging)
    return plan


def refusal(plan, confirm=None, *, dry_run=False):
    ui = KeywordFrontend({})
    ui.commit_gate = lambda _: CommitGate(confirm)
    config = ui.load_config(None)
    decide = walk._make_step_resolver(ui, walk._Configs(config, config), Path(), dry_run=dry_run)
    return decide(lambda _: plan).error


def advice(plan, error):
    steps = [SimpleNamespace(name="v1.0.1", description="")]
    stopped = SimpleNamespace(steps=steps, reports=[report_plan("update", plan)], refusal=error)
    return walk._walk_stopped_error(Path("web"), stopped)


@pytest.mark.parametrize(
    ("plan", "confirm", "code", "next_step"),
    [
        pytest.param(
            step(notes=[PRIVATE]),
            None,
            "private-value-in-commit",
            "then resume",
            id="nobody to ask",
        ),
        pytest.param(
            step(notes=[PRIVATE]), lambda _: False, "walk-stopped", "answer again", id="declined"
        ),
        pytest.param(
            step(problems=("a.yaml",)), None, "secret-in-commit", "then resume", id="a secret"
        ),
        pytest.param(
            step(moves=("a.yaml",)), None, "moved-to-ignored-file", "then resume", id="a move"
        ),
    ],
)
def test_a_step_that_git_must_not_get_stops_only_a_real_walk(plan, confirm, code, next_step):
    error = advice(plan, refusal(plan, confirm))
    assert error.code == code
    assert "before v1.0.1" in error.what
    assert f"{next_step}: pkgupdate update web --continue" in error.hint
    assert refusal(plan, confirm, dry_run=True) is None


def test_a_confirmed_private_value_and_a_broken_step_on_the_way_are_committed():
    assert refusal(step(notes=[PRIVATE]), lambda _: True) is None
    assert refusal(step(warnings=[BROKEN])) is None


def test_a_fatal_warning_stops_the_walk_and_names_the_flag():
    plan = step(warnings=[HARMLESS._replace(is_fatal=True)])
    error = refusal(plan)
    assert error is not None
    assert "--continue --no-fail-on-warning" in advice(plan, error).hint


@pytest.mark.parametrize("error", [None, PkgUpdateError("stopped", "no answer was given")])
def test_any_other_stop_explains_how_to_decide_collisions(error):
    assert "--continue --on-conflict ask" in advice(step(), error).hint


@pytest.mark.parametrize(
    ("on_the_way", "at_the_end", "options", "fails"),
    [
        pytest.param([HARMLESS, BROKEN], [BROKEN], {}, True, id="it stays broken"),
        pytest.param([BROKEN], [], {}, False, id="a later step repairs it"),
        pytest.param([], [BROKEN], {"resume": True}, True, id="an earlier run broke it"),
        pytest.param([BROKEN], [BROKEN], {"accepts_broken": True}, False, id="it is accepted"),
    ],
)
def test_only_the_last_commit_has_to_be_deployable(
    monkeypatch, on_the_way, at_the_end, options, fails
):
    monkeypatch.setattr(walk, "files_before_walk", lambda _: None)
    end = Checked(at_the_end, [], VerdictRules())
    monkeypatch.setattr(walk_result, "check_walked_files", lambda *_: end)
    reports = [report_plan("update", step(warnings=on_the_way))]
    walked = SimpleNamespace(root=Path(), reports=reports, settings=None)
    gate = CommitGate(accepts_broken=options.get("accepts_broken", False))
    error = walk._broken_end_error(walked, step(), gate, resume=options.get("resume", False))
    assert (error is not None and "its commits were kept" in error.what) is fails
