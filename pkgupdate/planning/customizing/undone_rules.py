"""Warn if a pipeline takes back what a `customize` rule wrote. The rules run first.

upstream       image: quay.io/web:2 # kpt-set: quay.io/web:${tag}
the rule       image: mirror/web:2  # kpt-set: quay.io/web:${tag}
the pipeline   image: quay.io/web:2
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from pkgupdate.customize.trees import customized_tree
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.difference_index import DifferenceIndex, location_of
from pkgupdate.package.tree import Tree
from pkgupdate.planning.rendering.rendered_merge import RenderedMerge
from pkgupdate.settings.customization import Customization

_HINT: Final = (
    "Make the same change in the function's config, or in the field and its `# kpt-set:` comment."
)


def undone_rule_warnings(
    merge: RenderedMerge, result: Tree, rules: Customization
) -> Iterator[MergeWarning]:
    """Report each field that the pipeline writes, the update changes, and a rule would change."""
    upstream = merge.upstream
    if not upstream.run.changes:
        return
    against_rules = diff_trees(result, customized_tree(result, rules))
    if not against_rules:
        return
    by_pipeline = DifferenceIndex(diff_trees(upstream.named_tree, upstream.source))
    by_update = DifferenceIndex(diff_trees(result, merge.fetched.local))
    for difference in against_rules:
        location, place = location_of(difference), difference.place
        if by_pipeline.touches(location) and by_update.touches(location):
            message = "the pipeline writes a value that does not follow your customize rules"
            yield MergeWarning(
                "rule-mismatch", place.file, place.resource, place.path, message, _HINT
            )
