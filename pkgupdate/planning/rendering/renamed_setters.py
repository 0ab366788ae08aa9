"""Let a setter that upstream renames collide under `--render`, as it does in a plain update.

The team set `ns: shop`, and upstream calls that setter `namespace` now. Rendered, the original
has `shop`, so the merge would take upstream's placeholder and rename the Namespace:

    original              upstream                     local             result
    shop    # ${ns}       example # ${namespace}       shop # ${ns}      example
    example # ${ns}       example # ${namespace}       shop # ${ns}      shop, and a collision

So such a setter's value does not count as output, and the merge's rules for setters decide.
"""

from posixpath import dirname

from pkgupdate.functions.resources import Resources, as_read_by
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.rules.setters import Setters, substitute_into_upstream
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.setters import function_config_values
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.tree import Overlay, Tree


def without_renamed_setters(rendered: Tree, fetched: Sides[Tree]) -> Tree:
    """Return the rendered original with upstream's old value for each setter that it replaces."""
    for directory in map(dirname, filter(is_kptfile, fetched.local.entries)):
        original, upstream, local = (
            function_config_values(texts_of(tree), directory) for tree in fetched
        )
        removed = (original.keys() & local.keys()) - upstream.keys()
        defaults = {name: original[name] for name in removed if original[name] != local[name]}
        has_new_setter = bool(upstream.keys() - original.keys())
        if not (defaults and has_new_setter):
            continue
        reset = Setters(local, merged={**local, **defaults}, upstream=local)
        readable = as_read_by(fetched.local, rendered)
        resources = Resources(readable)
        for item in resources.in_directory(directory):
            item.set_document(substitute_into_upstream(item.document, reset))
        rendered = Overlay(rendered, resources.edited_tree())
    return rendered
