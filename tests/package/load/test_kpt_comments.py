"""A comment that kpt dropped is no local edit; one that the team removed is."""

import pytest

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import IDENTIFIER
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree

HEAD = "# head\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n"
DATA = "data:\n  size: small\n"
ORIGINAL = f"# licence\n---\n{HEAD}  # foot\n{DATA}"
FETCHED = f"{HEAD}  annotations:\n    {IDENTIFIER}: '|ConfigMap|default|a'\n{DATA}"


@pytest.mark.parametrize(
    ("local", "kept"),
    [
        pytest.param(FETCHED, 0, id="as kpt wrote it"),
        pytest.param(FETCHED.removeprefix("# head\n"), 1, id="a further comment removed"),
        pytest.param(HEAD + DATA, 2, id="not fetched by kpt"),
    ],
)
def test_only_the_teams_removals_are_kept_edits(local, kept):
    texts = Sides(ORIGINAL, ORIGINAL.replace("small", "large"), local)
    trees = texts.map(lambda text: MemoryTree({"a.yaml": text.encode()}))
    decisions = merge_trees(trees, policy=Policy()).decisions
    assert sum(decision.kind is Kind.KEPT for decision in decisions) == kept
