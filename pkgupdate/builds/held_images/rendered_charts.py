"""Find the images that the team's values keep in a package that is rendered from a chart.

Both upstream sides of that merge have these values, so only the chart's defaults show the raise.
"""

from collections.abc import Iterator
from functools import reduce
from typing import Any

from pkgupdate.builds.charts.value_layers import merged_maps
from pkgupdate.builds.held_images.chart_images import (
    chart_images,
    comes_from,
    has_value,
    is_own_image,
    raised_defaults,
)
from pkgupdate.builds.held_images.containers import kept_containers
from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.package import PackageFiles
from pkgupdate.builds.held_images.remedies import replace_value
from pkgupdate.builds.held_images.versions import has_arrived
from pkgupdate.sources.helm_chart import load_values
from pkgupdate.sources.source import ChartDefaults, Download


def overrides_images(download: Download) -> bool:
    """Return whether the team's values change the version of one of the chart's images."""
    if download.chart is None:
        return False
    defaults, own = chart_images(download.chart), chart_images(download.chart, _values(download))
    return any(
        keys in own and own[keys].image.version != d.image.version for keys, d in defaults.items()
    )


def held_by_values(package: PackageFiles, old: ChartDefaults, new: Download) -> Iterator[HeldImage]:
    """Yield each value that keeps a container of the package at its version."""
    assert new.chart
    images = chart_images(new.chart, _values(new))
    before, after = (
        DeployedFiles(read).with_neighbours(package.own_files)
        for read in (package.before, package.after)
    )
    kept = kept_containers(before, after)
    for keys, raised in raised_defaults(old, new.chart).items():
        pin = images.get(keys)
        if pin is None or has_arrived(pin.image, raised) or is_own_image(pin, raised, new.chart):
            continue
        running = [container for container in kept if comes_from(container.image, pin.image)]
        files = [name for name, text in new.values if has_value(load_values(text), pin.keys)]
        if running and files:
            file, image = files[-1], running[0].image
            remedy = replace_value(f"`{file}`", pin, raised)
            yield HeldImage("the chart", file, "", pin.keys, image, raised.new, remedy)


def _values(download: Download) -> dict[str, Any]:
    return reduce(merged_maps, (load_values(text) for _, text in download.values), {})
