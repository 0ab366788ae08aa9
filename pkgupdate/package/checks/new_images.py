"""Images that arrive from a registry which the team has replaced by its own.

Nobody can tell whether a mirror has a new image, too, or if the team has a program of its own in
the place of a known one. So what arrives whole has the images that upstream names, and the report
says so.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from functools import cache, partial
from typing import Final, NamedTuple, Self

from pkgupdate.document.encoding import decode
from pkgupdate.document.values import Missing
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.judge import Case, remark
from pkgupdate.package.checks.image_overrides import common_end, overrides_in
from pkgupdate.package.load.file_types import Route, is_kustomization, route_of
from pkgupdate.package.load.sources import Source, Sources
from pkgupdate.package.tree import FileState
from pkgupdate.references.image_fields import count_images, referenced_images
from pkgupdate.references.image_ref import full_name, is_official

_ROUTES: Final = (Route.RESOURCES, Route.KPTFILE)
"""Files that name images."""


def images_from_elsewhere(
    results: Mapping[str, FileState | None], sources: Sources, decisions: Iterable[Decision]
) -> Iterator[Decision]:
    """Name the images that are new here, and that the team has, or may have, from its registry.

    results: what the files that the merge touched end as (None: they go).
    decisions: what is said already; a collision shows the image that upstream has there.
    """
    original, _, local = sources
    texts = {path: decode(state.content) or "" for path, state in results.items() if state}
    named = cache(_named)  # most files are the same in several versions
    files = defaultdict(list)
    for path, text in sorted(texts.items()):
        for image in named(path, text) - named(path, local.text(path) or ""):
            files[image].append(path)
    if not files:
        return
    kept = {path: text for path, text in _texts(local).items() if path not in results}
    sides = _texts(original), _texts(local), {**kept, **texts}
    run, functions = ([_images(side, route, named) for side in sides] for route in _ROUTES)
    before, here, after = (a | b for a, b in zip(run, functions, strict=True))
    of_pods, of_functions = (
        _Mirror.between(*(kind[:2] if kind[0] else (before, here))) for kind in (run, functions)
    )
    moved = {*map(_last, (before & here) - after)}
    collided = {*_collided(decisions)}
    for image in sorted(files.keys() & (after - here)):
        paths = [path for path in files[image] if (path, _last(image)) not in collided]
        known = sorted(name for name in here - before if _last(name) == _last(image))
        mirror = of_pods if image in run[-1] else of_functions
        if image in before and known:
            what = f"from upstream; here it was {max(known, key=partial(common_end, image))}"
        elif _last(image) not in moved and mirror.replaces(_registry(image)):
            what = f"new; others come from {', '.join(sorted(mirror.registries))}"
        else:
            continue
        if paths:
            where = f" (in {len(paths)} files)" if len(paths) > 1 else ""
            yield remark(Case(Place(paths[0])), Rule.IMAGE_PARTS, f"{image}{where} is {what}")


class _Mirror(NamedTuple):
    """What the team made of upstream's images.

    registries: where it has them from, and upstream has none.
    own: the registries of all images that are not upstream's.
    replaced, left: the registries of upstream's images, each as often as it has some.
    """

    registries: Set[str]
    own: Set[str]
    replaced: Counter[str]
    left: Counter[str]

    @classmethod
    def between(cls, before: Set[str], here: Set[str]) -> Self:
        """What upstream's images became, by their last names."""
        upstreams, own = {*map(_registry, before)}, here - before
        mirrors = {name for name in own if _registry(name) not in upstreams}
        common = {*map(_last, mirrors)} & {*map(_last, before - here)}
        return cls(
            {_registry(name) for name in mirrors if _last(name) in common},
            {*map(_registry, own)},
            Counter(_registry(name) for name in before - here if _last(name) in common),
            Counter(map(_registry, before & here)),
        )

    def replaces(self, registry: str) -> bool:
        """Does the team avoid a registry: for most images from there, or from all if it is new?"""
        replaced, left = self.replaced[registry], self.left[registry]
        if not replaced and not left:
            replaced, left = self.replaced.total(), self.left.total()
        return registry not in self.own and replaced > left


def _texts(source: Source) -> Mapping[str, str]:
    return {path: source.text(path) or "" for path in source.paths if route_of(path) in _ROUTES}


def _named(path: str, text: str) -> Set[str]:
    """The images that a file names; kpt knows where functions without a folder come from."""
    named = referenced_images(text) if route_of(path) in _ROUTES else set()
    is_kptfile = route_of(path) is Route.KPTFILE
    return {image for image in named if not is_kptfile or not is_official(image)}


def _images(
    texts: Mapping[str, str], route: Route, named_in: Callable[[str, str], Set[str]]
) -> Set[str]:
    """The images that one kind of files names, as its kustomizations name them in the end.

    named_in: see `_named`.
    """
    named: set[str] = set()
    given: dict[str, str] = {}
    for path, text in sorted(texts.items()):
        if route_of(path) is not route:
            continue
        if is_kustomization(path):
            for (_, name), item in overrides_in(path, text).items():
                now = full_name(str(item.get("newName", name)))
                if now != full_name(name) or now not in given:
                    given[full_name(name)] = now
        else:
            named |= named_in(path, text)
    known = {*map(_last, named)}
    of_others = {now for name, now in given.items() if _last(name) not in known}
    return of_others.union(given.get(name, name) for name in named)


def _collided(decisions: Iterable[Decision]) -> Iterator[tuple[str, str]]:
    """The files and last names of the images that stand after a collision as upstream has them."""
    for decision in decisions:
        value, key = decision.upstream, decision.path[-1] if decision.path else ""
        is_upstreams = decision.result == value != decision.local
        if decision.kind is Kind.COLLISION and is_upstreams and not isinstance(value, Missing):
            yield from ((decision.file, image) for image in count_images([value], key))


def _registry(image: str) -> str:
    return image.partition("/")[0]


def _last(image: str) -> str:
    return image.rpartition("/")[2]
