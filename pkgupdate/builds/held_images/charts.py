"""Find the images that a forked chart keeps, although upstream raises its tag or `appVersion`.

The values say what upstream raised, and where the team pinned it. If the chart is rendered,
`chart_renders.py` decides whether that image runs, and finds the pins that values do not show.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from pkgupdate.builds.charts.post_renderers import post_rendered
from pkgupdate.builds.charts.render import ChartUse, Render
from pkgupdate.builds.charts.users import Release, default_user
from pkgupdate.builds.held_images.chart_images import (
    ChartImage,
    Keys,
    chart_images,
    comes_from,
    has_value,
    is_own_image,
    raised_defaults,
)
from pkgupdate.builds.held_images.chart_renders import RenderedImages, held_after_render
from pkgupdate.builds.held_images.containers import Container
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.package import PackageFiles
from pkgupdate.builds.held_images.remedies import replace_value, replace_version
from pkgupdate.builds.held_images.rule import Held
from pkgupdate.builds.held_images.versions import (
    Raise,
    has_arrived,
    keeps_version,
    tag_of,
)
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.document.values import to_plain
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.files import relative_path
from pkgupdate.references.image_ref import ImageRef
from pkgupdate.sources.source import ChartDefaults
from pkgupdate.util.file_names import CHART_FILE, VALUES_FILE

if TYPE_CHECKING:
    from pkgupdate.builds.findings import BuildReport

_VERSION_FILES: Final = (CHART_FILE, VALUES_FILE)


def held_in_charts(package: PackageFiles, builds: BuildReport | None) -> Iterator[HeldImage]:
    """Yield what each of the package's charts keeps, for each of its users."""
    changed = package.from_top(package.merged.changed_files())
    folders = {posixpath.dirname(p) for p in changed if posixpath.basename(p) in _VERSION_FILES}
    for folder in sorted(folders):
        path = path_in(folder, CHART_FILE)
        readers = package.original, package.upstream, package.before, package.after
        if all(read(path) for read in readers):
            chart = _Chart(package, folder)
            uses = builds.chart_uses(folder) if builds else ()
            for use in uses or [ChartUse(default_user(folder))]:
                yield from chart.held_images(use)


class _Chart:
    def __init__(self, package: PackageFiles, folder: str) -> None:
        self._package, self._folder = package, folder
        self._upstream = _read_chart(package.upstream, folder)
        self._raises = raised_defaults(_read_chart(package.original, folder), self._upstream)

    @cached_property
    def _local(self) -> list[ChartDefaults]:
        """The fork before and after the update."""
        readers = self._package.before, self._package.after
        return [_read_chart(read, self._folder) for read in readers]

    def held_images(self, use: ChartUse) -> Iterator[HeldImage]:
        if use.render is None:
            for pin, raised in self._pins(use):
                yield self._pinned_value(use, pin, pin.image, raised)
            return
        rendered = RenderedImages(self._package, use.render)
        explained: set[Container] = set()
        for pin, raised in self._pins(use):
            running = [c for c in rendered.kept if comes_from(c.image, pin.image)]
            explained.update(running)
            if held := list(filter(rendered.may_be_held, running)):
                wanted = _as_rendered(raised, pin, rendered.held.get(held[0]))
                finding = self._pinned_value(use, pin, held[0].image, wanted)
                yield finding._replace(containers=tuple(container.place for container in held))
        for container, found in rendered.held.items():
            if container not in explained:
                yield self._pinned_template(use, container, found.missed.images)
        yield from self._pinned_by_post_renderers(use, use.render)

    def _pinned_by_post_renderers(self, use: ChartUse, render: Render) -> Iterator[HeldImage]:
        versions = post_rendered(render, use.user)
        if versions is None:
            return
        before, after = versions
        where = f"`postRenderers` of {use.user.title} (`{use.user.file}`)"
        for image, raised in held_after_render(render, before.resources, after.resources):
            remedy = replace_version(where, image, raised)
            yield self._finding(use, use.user.file, image, raised, remedy)

    def _pins(self, use: ChartUse) -> Iterator[tuple[ChartImage, Raise]]:
        if not self._raises:
            return
        before, after = (_images_of(use.user.release, chart) for chart in self._local)
        for keys, raised in self._raises.items():
            if keys not in before or keys not in after:
                continue
            if is_own_image(after[keys], raised, self._upstream):
                continue
            is_kept = keeps_version(before[keys].image, after[keys].image)
            if is_kept and not has_arrived(before[keys].image, raised):
                yield after[keys], raised

    def _pinned_value(
        self, use: ChartUse, pin: ChartImage, image: ImageRef, raised: Raise
    ) -> HeldImage:
        """Its place is the same with and without Helm, so that one waiver serves both."""
        user, release, keys = use.user, use.user.release, pin.keys
        if has_value(release.values, pin.keys) or has_value(release.defaults, pin.keys):
            file = user.file
            remedy = replace_value(f"the values of {user.title} (`{file}`)", pin, raised)
        elif has_value(self._local[1].values, pin.keys):
            file = path_in(self._folder, VALUES_FILE)
            remedy = replace_value(f"`{file}`", pin, raised)
        else:
            file, keys = path_in(self._folder, CHART_FILE), ("appVersion",)
            remedy = replace_version(f"`{file}`", pin.image, raised, "`appVersion`")
        finding = self._finding(use, file, image, raised, remedy)
        return finding._replace(path=keys, previous=raised.old, pinned_in=finding.file)

    def _pinned_template(self, use: ChartUse, container: Container, raised: Raise) -> HeldImage:
        where = f"`{container.file}`, or in the values that it reads"
        remedy = replace_version(where, container.image, raised)
        return self._finding(use, container.file, container.image, raised, remedy)

    def _finding(
        self, use: ChartUse, file: str, image: ImageRef, raised: Raise, remedy: str
    ) -> HeldImage:
        root, reference = self._package.root, "".join(image)
        has_secret = use.render is not None and use.render.masks.hide(reference) != reference
        return HeldImage(
            subject=use.user.title if use.user.kind else "the chart",
            file=relative_path(file, root),
            resource="",
            path=(),
            image=image,
            wanted=raised.new,
            remedy=remedy,
            is_private=use.is_private or has_secret,
        )


def _as_rendered(raised: Raise, pin: ChartImage, held: Held | None) -> Raise:
    """A template may put `v` before `appVersion`, but use a pinned tag as it is."""
    if held is None or held.container.image.tag != pin.image.tag:
        return raised
    with_prefix = Raise(*(image._replace(tag=f":v{tag_of(image)}") for image in raised))
    return with_prefix if with_prefix.new.tag == held.missed.images.new.tag else raised


def _images_of(release: Release, chart: ChartDefaults) -> dict[Keys, ChartImage]:
    if release.defaults is not None:
        chart = chart._replace(values=release.defaults)
    return chart_images(chart, release.values)


def _read_chart(read: Reader, folder: str) -> ChartDefaults:
    metadata, values = (_read_map(read, path_in(folder, name)) for name in _VERSION_FILES)
    return ChartDefaults(metadata, values)


def _read_map(read: Reader, path: str) -> dict[str, Any]:
    """A tag such as 1.10 must stay as it is written."""
    for document in split_manifests(path, file_text(read(path))):
        if isinstance(data := to_plain(document.value, as_written=True), dict):
            return data
    return {}
