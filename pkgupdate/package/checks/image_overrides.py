"""Overrides of images that reach nothing here.

A kustomization finds an image by its name, and gives it its tag. Where the team has that image from
a registry of its own, what upstream changes there changes nothing: an old version would stay
without a word. So it is with an entry of the team where upstream gives the image another name.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from contextlib import suppress
from functools import partial
from itertools import takewhile

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.merge.match.inferred_keys import overrides_image
from pkgupdate.package.load.file_types import Route, is_kustomization, route_of
from pkgupdate.package.load.identity import identity_of_part
from pkgupdate.package.load.sources import Sources
from pkgupdate.package.tree import FileState
from pkgupdate.paths import Keyed
from pkgupdate.references.image_fields import container_images


def lost_overrides(results: Mapping[str, FileState | None], sources: Sources) -> Iterator[Decision]:
    """Say which overrides are for an image that has another name here.

    These are upstream's, if they are new or changed, and own ones whose image upstream renamed.
    results: what the files that the merge touched end as (None: they go).
    """
    local, upstream = sources.local, sources.upstream
    kustomizations = sorted(filter(is_kustomization, local.paths | results.keys()))
    if not kustomizations:
        return

    def after(path: str) -> str:
        state = results.get(path, local.state(path))
        return decode(state.content) or "" if state else ""

    gone = _run_by(local.text, results) - _run_by(after, results)
    new: list[tuple[Place, str]] = []
    own: list[tuple[Place, str]] = []
    for path in kustomizations if gone else filter(is_kustomization, results):
        before, there = (overrides_in(path, side.text(path) or "") for side in (local, upstream))
        for key, item in overrides_in(path, after(path)).items():
            if before.get(key) != item:
                new.append(key)
            elif there.get(key) != item and key[1] in gone:
                own.append(key)
    if not new and not own:
        return
    here = _run_by(after, local.paths | results.keys())
    for entries, side, words in (
        (new, upstream, "here, where the image is"),
        (own, local, "any more: the image is now"),
    ):
        known = _run_by(side.text, side.paths) if entries else set()
        for place, name in entries:
            last = name.rpartition("/")[2]
            others = sorted(image for image in here - known if image.rpartition("/")[2] == last)
            if others and name in known - here:
                entry = "images", Keyed((("name", name),))
                nearest = max(others, key=partial(common_end, name))
                yield remark(
                    Case(place, entry), Rule.IMAGE_PARTS, f"changes nothing {words} {nearest}"
                )


def _run_by(text: Callable[[str], str | None], paths: Iterable[str]) -> Set[str]:
    """The images that the containers in some files run."""
    return container_images(text(path) or "" for path in paths if route_of(path) is Route.RESOURCES)


def common_end(one: str, other: str) -> int:
    """How many of the last parts of two names are the same."""
    pairs = zip(reversed(one.split("/")), reversed(other.split("/")), strict=False)
    return len([*takewhile(lambda pair: pair[0] == pair[1], pairs)])


def overrides_in(path: str, text: str) -> Mapping[tuple[Place, str], dict[Value, Value]]:
    """The entries of a kustomization for the images of others, by the names of these."""
    found: dict[tuple[Place, str], dict[Value, Value]] = {}
    with suppress(DocumentError):
        for part in Stream(text, name=path).parts if "images" in text else ():
            place = Place(path, str(identity_of_part(part) or ""))
            data = part.document.data
            images = data.get("images") if isinstance(data, dict) else None
            for item in images if isinstance(images, list) else ():
                if overrides_image(item) and isinstance(name := item.get("name"), str):
                    found[place, name] = item
    return found
