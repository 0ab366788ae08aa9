"""Warn if a pipeline takes back what a `customize` rule wrote. The rules run first.

upstream       image: quay.io/web:2 # kpt-set: quay.io/web:${tag}
the rule       image: mirror/web:2  # kpt-set: quay.io/web:${tag}
the pipeline   image: quay.io/web:2
"""

from collections.abc import Hashable, Iterator, Set
from typing import Final

from pkgupdate.customize.trees import customized_tree
from pkgupdate.field_paths import Path
from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.resources import FileResource
from pkgupdate.functions.step_edits import changed_fields, is_same_or_nested
from pkgupdate.functions.steps import read_items
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_paths
from pkgupdate.secrets.encryption import leaves
from pkgupdate.settings.customization import Customization

_HINT: Final = (
    "Make the same change in the function's config, or in the field and its `# kpt-set:` comment."
)


def undone_rule_warnings(
    run: Rendering, before: Tree, after: Tree, rules: Customization
) -> Iterator[MergeWarning]:
    """Report each field that a render writes, if it newly has a value that a rule would change.

    before, after: the local files. An update renders upstream's, and merges the output into those.
    """
    if not run.edits:
        return
    paths = set(changed_paths(before, after))
    known = {_with_value(item, field) for item, field in _against_rules(before, paths, rules)}
    for item, field in _against_rules(after, paths, rules):
        origins = {output.origin for output in run.outputs if output.identity == item.identity}
        edits = (edit for edit in run.edits if edit.after.origin in origins)
        if _with_value(item, field) not in known and any(edit.writes(field) for edit in edits):
            message = "the pipeline writes a value that does not follow your customize rules"
            yield MergeWarning(
                "rule-mismatch", item.path, str(item.identity), field, message, _HINT
            )


def _with_value(item: FileResource, field: Path) -> Hashable:
    values = [value for path, value in leaves(item.read()) if is_same_or_nested(path, field)]
    return item.identity, field, repr(values)


def _against_rules(
    files: Tree, paths: Set[str], rules: Customization
) -> Iterator[tuple[FileResource, Path]]:
    """Yield the fields of some files that the rules would change."""
    customized = customized_tree(files, rules)
    manifests = filter(customized.is_manifest, paths)
    differing = {path for path in manifests if customized.read(path) != files.read(path)}
    for path in sorted(differing):
        versions = (read_items(tree, path) for tree in (files, customized))
        for item, wanted in zip(*versions, strict=False):
            for field in changed_fields(item.read(), wanted.read()):
                yield item, field
