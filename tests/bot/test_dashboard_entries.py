"""The next step that the dashboard names is possible."""

import pytest

from pkgupdate.bot.dashboard_entries import entry_for
from pkgupdate.bot.states import UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.merge.warnings import MergeWarning
from tests.support.reports import deployment, report_of


@pytest.mark.parametrize("state", [UpdateState.IN_REVIEW, UpdateState.PUSHED])
@pytest.mark.parametrize(
    ("check", "verb"),
    [("build-failed", "fix"), ("invalid-combination", "fix"), ("removed-api", "merge")],
)
def test_a_branch_that_does_not_build_is_to_be_fixed_first(state, check, verb):
    old, new = ({"a.yaml": deployment(port=port)} for port in (80, 81))
    report = report_of(old, new, warnings=[MergeWarning(check, "a.yaml", "", (), "it fails")])
    assert entry_for(Outcome(folder="web", state=state, report=report)).next_step.startswith(verb)
