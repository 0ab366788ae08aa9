"""Find the values of a forked chart that select the team's own image.

Upstream's tag or digest names no image beside the team's name, so these values come from one side,
by default the team's. Upstream has `example.org/gate:v1.1.0`:

    the fork has                      its own image?
    acme/shield:6.5.0                 yes
    acme/gate:v1.1.0                  no: a rebuild, which gets the new tag and a review
    mirror.example.com/gate:v1.0.9    no: a mirror
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pkgupdate import profiles
from pkgupdate.builds.charts.value_layers import value_at_keys
from pkgupdate.builds.held_images.chart_images import has_value, own_images, read_chart
from pkgupdate.builds.held_images.package import tree_reader
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.image_fields import REGISTRY
from pkgupdate.util.file_names import CHART_FILE, VALUES_FILE

if TYPE_CHECKING:
    from pkgupdate.field_paths import Path
    from pkgupdate.merge.policy import OwnImages
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.tree import Tree


def own_image_fields(sides: Sides[Tree], folders: list[str]) -> OwnImages:
    """Return `Policy.own_images` for the charts in some folders."""
    return {place: fields for folder in folders for place, fields in _of_chart(sides, folder)}


def _of_chart(sides: Sides[Tree], folder: str) -> Iterator[tuple[tuple[str, Path], frozenset[str]]]:
    original, upstream, fork = (read_chart(tree_reader(tree), folder) for tree in sides)
    file = path_in(folder, VALUES_FILE)
    for image in own_images(original, fork):
        if image.is_whole_reference:
            yield (file, image.version_keys), frozenset()
            continue
        if not has_value(fork.values, image.version_keys):
            yield (path_in(folder, CHART_FILE), ("appVersion",)), frozenset()
        *above, tag = image.version_keys
        maps = (value_at_keys(chart.values, above) for chart in (original, upstream, fork))
        keys = {str(key) for fields in maps if isinstance(fields, dict) for key in fields}
        # ingress-nginx has `digestChroot` beside `digest`.
        digests = {
            *profiles.names("images", "digest"),
            *(k for k in keys if k.startswith("digest")),
        }
        names = profiles.names("images", "values_name") if tag == "tag" else ["image"]
        name = next(key for key in names if has_value(fork.values, (*above, key)))
        yield (file, tuple(above)), frozenset({REGISTRY, name, tag, *digests})
