from pathlib import Path

from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.private.masked_plan import hide_in_plan, hide_in_warning
from pkgupdate.secrets.masks import Masks
from pkgupdate.verdict.notes import NamedNote, Note


def test_a_plan_keeps_the_masks_of_each_call():
    plan = Plan(Path(), notes=[NamedNote(Note.DOWNGRADE, "from Red-Teapot to Blue-Kettle")])
    hide_in_plan(plan, Masks(frozenset({"Red-Teapot"})))
    hide_in_plan(plan, Masks(frozenset({"Blue-Kettle"})))
    assert plan.notes == ["from (hidden) to (hidden)"]
    assert plan.found.masks.texts == {"Red-Teapot", "Blue-Kettle"}


def test_a_warning_keeps_its_other_words():
    warning = MergeWarning("stale-override", "a.yaml", "", (), "now gets `URL=Blue-Kettle`")
    hidden = hide_in_warning(warning, Masks(frozenset({"Blue-Kettle"})))
    assert hidden.message == "now gets `URL=(hidden)`"
