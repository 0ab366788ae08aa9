"""Let Helm decide which containers of a forked chart are held.

Values only suggest it: an empty tag need not mean `appVersion`, and a pin may be in a template or
under any key. So if the output keeps a version that the team wrote, upstream's two charts are
rendered too, with the user's other values.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any

from pkgupdate.builds.charts.copy import ChartCopy
from pkgupdate.builds.charts.render import Render, Renderer, RenderFailure, Version
from pkgupdate.builds.held_images.containers import (
    Container,
    containers_of,
    kept_containers,
    previous_containers,
)
from pkgupdate.builds.held_images.package import PackageFiles
from pkgupdate.builds.held_images.rule import Held, Releases
from pkgupdate.builds.held_images.versions import (
    Raise,
    has_arrived,
    keeps_version,
    version_number,
    version_text,
)
from pkgupdate.builds.release_numbers import ReleaseNumbers
from pkgupdate.document.encoding import file_text
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.files import relative_path
from pkgupdate.references.image_ref import ImageRef
from pkgupdate.references.index import Manifest
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.runner import NoAnswer


class RenderedImages:
    """The containers of one render. kept: those whose version does not change."""

    def __init__(
        self, package: PackageFiles, render: Render, numbers: ReleaseNumbers | None = None
    ) -> None:
        self._package, self._render, self._numbers = package, render, numbers
        self._before, self._after = _containers(render.before), _containers(render.after)
        self.kept = kept_containers(self._before, self._after)

    @cached_property
    def held(self) -> dict[Container, Held]:
        """The containers that keep a version which upstream's own output leaves."""
        if self._releases is None:
            return {}
        found = self._releases.held_containers(self._before, self._after, lambda path: True)
        return {held.container: held for held in found}

    def may_be_held(self, container: Container) -> bool:
        """Return False if upstream's own output has the container, and shows that it is not."""
        return container in self.held or not (self._releases and self._releases.has(container))

    @cached_property
    def _releases(self) -> Releases | None:
        own_text = self._own_text()
        pins = {word for c in self.kept for word in _version_words(c) if word in own_text}
        if not pins:
            return None
        release = self._render.user.release
        release = release._replace(values=_without(release.values, pins))
        if release.defaults is not None:
            release = release._replace(defaults=_without(release.defaults, pins))
        package, folder = self._package, self._render.chart
        paths = package.from_top({n for side in package.merged.sides[:2] for n in side.entries})
        names = [relative_path(path, folder) for path in paths if is_below(path, folder)]
        old = Version(ChartCopy(folder, names, package.original), release)
        new = Version(ChartCopy(folder, names, package.upstream), release)
        try:
            original, upstream, _ = Renderer(old, new).compare()
        except RenderFailure, NoAnswer:
            return None
        return Releases(_containers(original), _containers(upstream), self._numbers)

    def _own_text(self) -> str:
        """Return the user's values, and the lines of the fork that upstream lacks."""
        package, release = self._package, self._render.user.release
        lines = [str(release.values), str(release.defaults)]
        for path in package.from_top(package.merged.sides.local.entries):
            if is_below(path, self._render.chart) and package.after(path) != package.upstream(path):
                released = set(plain_lines(file_text(package.upstream(path))))
                lines += set(plain_lines(file_text(package.after(path)))) - released
        return "\n".join(lines)


def held_after_render(
    render: Render, before: Sequence[Manifest], after: Sequence[Manifest]
) -> Iterator[tuple[ImageRef, Raise]]:
    """Yield the images that a render raises, and that a later step puts back.

    before, after: the output of that step.
    """
    kept = {c.place: c.image for c in kept_containers(_containers(before), _containers(after))}
    previous = previous_containers(_containers(render.before), _containers(render.after))
    for new, old in previous.items():
        running, raised = kept.get(new.place), Raise(old.image, new.image)
        if running and not (keeps_version(*raised) or has_arrived(running, raised)):
            yield running, raised


def _containers(resources: Sequence[Manifest]) -> list[Container]:
    return [container for resource in resources for container in containers_of(resource)]


def _version_words(container: Container) -> Iterable[str]:
    """A template may add a prefix or suffix to a value."""
    version = version_text(container.image)
    return filter(
        None, (version_number(version) or version, container.image.digest.rpartition(":")[2])
    )


def _without(values: dict[str, Any], words: Collection[str]) -> dict[str, Any]:
    remaining = {}
    for key, value in values.items():
        if isinstance(value, dict):
            remaining[key] = _without(value, words)
        elif isinstance(value, list) or not any(word in str(value) for word in words):
            remaining[key] = value
    return remaining
