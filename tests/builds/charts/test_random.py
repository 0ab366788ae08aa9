"""Which random values are a change."""

import pytest

from pkgupdate.builds.charts.random import TwoRenders, without_random_changes
from pkgupdate.package.tree import FileKind, FileState
from tests.support.chart_renders import MAP

RANDOM = ("x7k2pa81", "9qw4zb02")
CASES = {
    "random in both": (("m3nd8s1c", "t5vv0e6r"), RANDOM, "m3nd8s1c", set()),
    "fixed before": (("cluster1", "cluster1"), RANDOM, "x7k2pa81", {"x7k2pa81"}),
    "only the order varies": (("a,b,c", "a,b,c"), ("b,c,a", "c,a,b"), "a,b,c", set()),
}


def render(value, token):
    text = MAP % f"id: {value}\n  token: {token}"
    return {"a.yaml": FileState.whole(FileKind.FILE, text.encode())}


@pytest.mark.parametrize(("old", "new", "shown", "masked"), CASES.values(), ids=CASES)
def test_the_earlier_text_is_kept_only_if_it_was_random(old, new, shown, masked):
    before = TwoRenders(*map(render, old, ("Hq81LmZx40Ty", "Pw27NcVb93Ka")))
    after = TwoRenders(*map(render, new, ("Ue55RdGs16Jo", "Yi09FtBn72Xl")))
    assert without_random_changes(before, after) == (render(shown, "Hq81LmZx40Ty"), masked)
