"""References to container images: `registry/path`, tag and digest are units of their own.

So a registry that mirrors images here and a new tag from upstream combine. Where upstream has an
image from another registry, the mirror stays; another owner or folder is followed there, or it
collides. A digest belongs to its tag: the two always come from one side.

What upstream deleted goes if nothing but the registry of its images changed here, unless upstream
only put the images into another place: there they would come from the registry that nobody can
reach here.

A reference may be spread over the fields of a map: an item of `images` in a kustomization, the
`image` in a chart's values. The same holds for these.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import chain
from typing import Final, NamedTuple

from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Value
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.match.inferred_keys import image_name, overrides_image
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.rules.embedded import Combined
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner, decide
from pkgupdate.regex import regex

_PART: Final = r"[a-z0-9]+(?:(?:\.|_{1,2}|-+)[a-z0-9]+)*"
_REFERENCE: Final = regex(
    rf"(?P<name>(?:[A-Za-z0-9.-]+(?::[0-9]+)?/)?(?:{_PART}/)*{_PART})"
    r"(?P<tag>:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?"
    r"(?P<digest>@[A-Za-z][A-Za-z0-9+._-]*:[0-9a-fA-F]{32,})?"
)
"""As registries define references; tag and digest with the sign before them."""
_OFFICIAL: Final = "library/"
"""The folder of images that have none in their name."""
_OPTION: Final = regex(r"[\w.:/-]+=|")
"""What may stand before a reference in a text.

An option of a program, or the image that it is for, as Argo CD has it: `shop/web=mirror/web:1`.
"""


class _Image(NamedTuple):
    name: str
    tag: str
    digest: str

    @property
    def version(self) -> tuple[str, str]:
        return self.tag, self.digest


_DIGESTS: Final = ("digest", "sha")
"""Fields that hold a digest; the values of some charts have the second one."""
_SPREAD: Final = (
    (("newName", "name"), ("newTag", "digest")),
    (("repository",), ("tag", *_DIGESTS)),
)
"""Fields that hold a reference: the name (with what counts in its place), and the version."""
_SPREAD_NAMES: Final = tuple(name for (name, *_), _ in _SPREAD)

_REGISTRY: Final = "registry"
"""A field that holds the beginning of the name, in the values of some charts."""
_REPOSITORY: Final = "repository"
_BESIDE: Final = (_REGISTRY, "tag", *_DIGESTS)
"""What tells that a `repository` is one of images."""
_HAS_REPOSITORY: Final = regex(rf"{_REPOSITORY}[\"']?: *[\"']?\w")
NAMES: Final = ("image", *_SPREAD_NAMES)
"""Fields that name an image."""
_IN_TEXT: Final = tuple(regex(rf"({name}[\"']?: *[\"']?)([^\s\"',}}]+)") for name in NAMES)
"""Where texts name images, as the functions in annotations do.

One for each field, since an expression that begins with a word is far quicker to find.
"""
_PROSE: Final = regex(
    r"(?m)^([ \t]*)(?:#.*|description:[ \t]+\S.*(?:\n(?:\1[ \t]+\S.*|[ \t\r]*$))*)"
)
"""Comments, and descriptions as the schemas of a CRD have them; nothing runs what they name."""


def combine_images(values: Sides[MaybeValue], on_conflict: OnConflict) -> Combined | None:
    """Merge three references by their parts; a tag that collides is decided alone.

    None if they are no legal references of images whose last names are the same, or if nothing of
    both sides can be combined. So where the names collide: no tag of upstream's may exist under the
    name that the image has here. So where one side gives the version elsewhere.
    """
    original, upstream, local = map(_read, values)
    if original is None or upstream is None or local is None:
        return None
    for one, other in ((upstream, local), (local, upstream)):
        if one.version == ("", "") != original.version and other.name != original.name:
            return None  # a kustomization may give it, to the image that has the one's name
    name = _merged_name(original.name, upstream.name, local.name)
    if name is None:
        return None
    tag = _merged(original.tag, upstream.tag, local.tag)
    digest = _merged(original.digest, upstream.digest, local.digest)
    fits = (tag, digest) in (upstream.version, local.version)
    winner = local if on_conflict is OnConflict.LOCAL else upstream
    version = (tag or "", digest or "") if fits else winner.version
    merged = name + "".join(version)
    if not fits and merged == "".join(winner):
        return None
    return Combined(merged, Rule.IMAGE_PARTS, not fits, "" if fits else "collides in the tag")


def combine_stated_images(values: Sides[MaybeValue], on_conflict: OnConflict) -> Combined | None:
    """The same for texts whose field does not say that they are images, as arguments of programs.

    None also if they do not state a registry and a version, as nothing but an image does, or if
    they are for different options.
    """
    stated = [_read_stated(value) for value in values if isinstance(value, str)]
    options = {option for option, _ in stated}
    if len(options) > 1 or not all(image for _, image in stated) or len(stated) < len(values):
        return None
    combined = combine_images(Sides(*(image for _, image in stated)), on_conflict)
    return combined and combined._replace(value=f"{options.pop()}{combined.value}")


class ImageFields(NamedTuple):
    """The fields of a map that hold parts of a reference which have to come from one side.

    winner: that side, if it is known.
    about: the image that upstream has there, if it is another one here by a field that is none of
        these.
    result: what stands, if it is the name that the image has here in the fields that upstream has
        for it now.
    """

    names: frozenset[str] = frozenset()
    winner: Winner | None = None
    about: str = ""
    result: Mapping[Value, Value] | None = None


def fields_of_one_image(maps: Sides[dict[Value, Value]]) -> tuple[ImageFields, ...]:
    """The fields that have to come from one side.

    These are tag and digest, and the name, too, where those of the sides do not combine. A name
    that has its registry in a field of its own comes from the side that is given. But where that
    field alone is another one here, whatever image upstream has comes from there.
    """
    for (name, *others), version in _SPREAD:
        if any(name in side or version[0] in side or overrides_image(side) for side in maps):
            given = [_name_in(side, (name, *others)) for side in maps]
            known = next(filter(None, given), "")
            names = Sides(*(text or known for text in given))
            place = {name, *(_REGISTRY for side in maps if _REGISTRY in side)}
            merged = _merged_name(*names)
            are_three = len(set(map(full_name, names))) == len(names)
            about = names.upstream if others and name not in maps.local and are_three else ""
            is_spread = len(place) > 1 or (others and len({name in side for side in maps}) > 1)
            if not is_spread and merged is not None:
                return (_from_one_side(maps, version),)
            has_registry = maps.map(lambda side: _REGISTRY in side)
            if merged and has_registry.original == has_registry.local != has_registry.upstream:
                result = _spread(merged, name, maps.upstream)
                parts = ImageFields(frozenset(place), "upstream", about, result)
                return parts, _from_one_side(maps, version)
            if merged in (names.upstream, names.local):
                winner: Winner = "local" if merged == names.local else "upstream"
                parts = ImageFields(frozenset(place), winner, about)
                return parts, _from_one_side(maps, version)
            if merged == f"{maps.local.get(_REGISTRY)}/{maps.upstream.get(name)}":
                registry = ImageFields(frozenset({_REGISTRY}), "local")
                return registry, _from_one_side(maps, version)
            place -= {_REGISTRY} if _has_another_registry(maps, name) else set()
            return (_from_one_side(maps, (*place, *version), about),)
    return ()


def _spread(image: str, name: str, like: dict[Value, Value]) -> Mapping[Value, Value]:
    """The name of an image in the fields that another map has for it."""
    registry, _, rest = full_name(image).partition("/")
    if _REGISTRY not in like:
        return {name: image}
    return {_REGISTRY: registry, name: rest} if like[_REGISTRY] else {_REGISTRY: "", name: image}


def _from_one_side(
    maps: Sides[dict[Value, Value]], names: Iterable[str], about: str = ""
) -> ImageFields:
    """The fields as one unit, in which an empty digest means the same as none: it pins nothing."""
    fields = frozenset(names)
    empty = ("", NULL)
    meant = maps.map(
        lambda side: {
            key: value
            for key, value in side.items()
            if key in fields and not (key in _DIGESTS and value in empty)
        }
    )
    digests = {key for side in meant for key in side if key in _DIGESTS}
    if not digests:
        return ImageFields(fields.difference(_DIGESTS), about=about)
    outcome = decide(*meant)
    is_clear = outcome is not None and outcome.kind is not Kind.COLLISION and not about
    return ImageFields(fields, outcome.winner if outcome and is_clear else None, about)


def _has_another_registry(maps: Sides[dict[Value, Value]], name: str) -> bool:
    """Did local change no more of the place than the registry, which upstream left as it was?"""
    original, upstream, local = maps
    return (
        all(_REGISTRY in side for side in maps)
        and original[_REGISTRY] == upstream[_REGISTRY] != local[_REGISTRY]
        and original.get(name) == local.get(name)
    )


def _name_in(fields: dict[Value, Value], keys: Iterable[str]) -> str:
    """The name that a map gives by the first of the keys, with the registry; empty without one."""
    name = next((fields[key] for key in keys if key in fields), "")
    registry = fields.get(_REGISTRY, "")
    if not name or not isinstance(name, str) or not isinstance(registry, str):
        return ""
    return f"{registry.rstrip('/')}/{name}" if registry else name


def unmirrored(original: MaybeValue, local: Value, key: object = "") -> Value:
    """The local value, but that images from another registry are as the original has them.

    key: under which the value stands.
    """
    if isinstance(original, dict) and isinstance(local, dict):
        if _REPOSITORY in local and _REGISTRY in original and _REGISTRY in local:
            local = {**local, _REGISTRY: original[_REGISTRY]}
        return {k: unmirrored(original.get(k, MISSING), value, k) for k, value in local.items()}
    if isinstance(original, list) and isinstance(local, list) and len(original) == len(local):
        return [unmirrored(*pair) for pair in zip(original, local, strict=True)]
    if isinstance(original, str) and isinstance(local, str):
        bare = _without_registry if key in NAMES else _without_registries
        return original if bare(original) == bare(local) else local
    return local


def images_in(values: Iterable[Value], key: object = "") -> Counter[str]:
    """How often data, or texts, name each image, by its last name.

    key: under which they stand.
    """
    return Counter(chain.from_iterable(_images_in(value, key) for value in values))


def images_run_by(texts: Iterable[str]) -> set[str]:
    """The images that containers in these texts run, by their names as they are written."""
    fields = _IN_TEXT[NAMES.index("image")]
    found = (fields.findall(_PROSE.sub("", text)) for text in texts)
    return {image_name(image) for _, image in chain.from_iterable(found)}


def images_named(text: str) -> set[str]:
    """The images that a text of YAML names, with the registry that is meant; without versions.

    A name that has neither a registry nor a version may be any word, and does not count.
    """
    images = map(_read, _named_in(_PROSE.sub("", text)))
    named = {i.name for i in images if i and (_has_registry(i.name) or any(i.version))}
    return {*map(full_name, named.union(_named_apart_in(text)))}


def has_moved(deleted: Value, before: Counter[str], after: Counter[str], key: object = "") -> bool:
    """Does upstream name an image of what it deleted as often as the original does?

    Images that others use, too (`busybox`), count only if it has no other ones.
    before, after: the images around the deleted value, and where it may be now (see `images_in`).
    key: under which it stood.
    """
    images = Counter(_images_in(deleted, key))
    own = [image for image, number in images.items() if number == before[image]]
    return any(after[image] >= before[image] for image in own or images)


def is_name_alone(deleted: Value, key: object = "") -> bool:
    """Did what upstream deleted name an image that may still be used, from wherever it comes now?

    So do overrides of a kustomization, of which Argo CD has a form of its own, and one field of a
    map of which the others stay.
    key: under which it stood.
    """
    if isinstance(deleted, dict):
        return overrides_image(deleted) or any(map(is_name_alone, deleted.values()))
    if isinstance(deleted, list):
        return any(map(is_name_alone, deleted))
    option = _read_stated(deleted)[0] if isinstance(deleted, str) else ""
    return key in _SPREAD_NAMES or option[:1] not in ("", "-")


def _images_in(value: Value, key: object = "") -> Iterator[str]:
    """The last names of the images in a value."""
    if isinstance(value, dict | list):
        for name, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _images_in(part, name)
    elif isinstance(value, str):
        stated = value if key in NAMES else _read_stated(value)[1]
        images = [stated] if stated else _named_in(value)
        yield from (image_name(image).rpartition("/")[2] for image in images)


def _without_registry(image: str) -> str:
    found = _read(image)
    return image if found is None else found.name.rpartition("/")[2] + found.tag + found.digest


def _without_registries(text: str) -> str:
    option, image = _read_stated(text)
    if image:
        return option + _without_registry(image)
    for fields in _IN_TEXT:
        text = fields.sub(lambda place: place[1] + _without_registry(place[2]), text)
    return text


def _named_in(text: str) -> list[str]:
    """The images under the `NAMES` in a text."""
    return [image for fields in _IN_TEXT for _, image in fields.findall(text)]


def _named_apart_in(text: str) -> Iterator[str]:
    """The images in a text of YAML whose name has its registry or version in fields beside it."""
    for part in Stream(text).parts if _HAS_REPOSITORY.search(text) else ():
        if _HAS_REPOSITORY.search(part.text):
            with suppress(DocumentError):
                yield from _names_apart(part.document.data)


def _names_apart(value: MaybeValue) -> Iterator[str]:
    """The images; one whose registry is empty gets it elsewhere, from a value for all of them."""
    if isinstance(value, dict) and _REPOSITORY in value and not value.keys().isdisjoint(_BESIDE):
        name = _read(_name_in(value, (_REPOSITORY,)))
        yield from (name.name,) if name and value.get(_REGISTRY, name) else ()
    if isinstance(value, dict | list):
        yield from chain.from_iterable(
            map(_names_apart, value.values() if isinstance(value, dict) else value)
        )


def _read(value: MaybeValue) -> _Image | None:
    found = _REFERENCE.fullmatch(value) if isinstance(value, str) else None
    return _Image(found["name"], found["tag"] or "", found["digest"] or "") if found else None


def _read_stated(text: str) -> tuple[str, str]:
    """An option, if there is one, and the image that a text states with registry and version."""
    found = _OPTION.match(text)
    option = found[0] if found else ""
    image = _read(text[len(option) :])
    is_clear = image is not None and any(image.version) and _has_registry(image.name)
    return (option, text[len(option) :]) if is_clear else ("", "")


def _has_registry(name: str) -> bool:
    host, slash, _ = name.partition("/")
    return bool(slash) and ("." in host or ":" in host or host == "localhost")


def full_name(name: str) -> str:
    """The name with the registry and the folder that are meant where it has none."""
    host, _, rest = name.partition("/")
    is_named = _has_registry(name)
    if is_named and host != "docker.io":
        return name
    rest = rest if is_named else name
    return f"docker.io/{rest}" if "/" in rest else f"docker.io/{_OFFICIAL}{rest}"


def is_official(name: str) -> bool:
    """Is it the full name of an image that may be written without a registry and a folder?"""
    return name.startswith(f"docker.io/{_OFFICIAL}")


def _merged_name(original: str, upstream: str, local: str) -> str | None:
    """The name, as a side writes it; None for several images, or if it collides."""
    names = (original, upstream, local)
    if len({name.rpartition("/")[2] for name in names}) > 1:
        return None
    spellings = {full_name(name): name for name in names}
    merged = _merged(*map(full_name, names))
    return _followed(*names) if merged is None else spellings[merged]


def _followed(original: str, upstream: str, local: str) -> str | None:
    """The name here of an image that upstream put elsewhere; None if nobody can tell.

    A mirror stands for the registry, so that another one changes nothing, unless the mirror may
    have a folder for each. Another owner may have another program, or other tags: the name changes
    at the mirror, too, if it ends there as upstream's did.
    """
    before, after = full_name(original), full_name(upstream)
    (registry, _, old), (new_registry, _, new) = before.partition("/"), after.partition("/")
    short = old.removeprefix(_OFFICIAL), new.removeprefix(_OFFICIAL)
    ends = [(before, after), (old, new), short]
    ends += [(end, end) for _, end in ends]  # where the team followed already
    found = [(end, now) for end, now in ends if _is_mirrored(end, local)]
    if not found and short[0] != short[1]:
        return None
    last = local.rpartition("/")[2]
    end, now = max(found, key=lambda pair: len(pair[0]), default=(last, last))
    folders = _path(local).removesuffix(end)
    if registry != new_registry and any(word in folders for word in registry.split(".")[:-1]):
        return None
    return local.removesuffix(end) + now


def _is_mirrored(name: str, local: str) -> bool:
    """Does a name here end with all of another one, its owner too, behind the place of a mirror?"""
    is_whole = _path(local) == name and _has_registry(local)
    return is_whole or ("/" in name and local.endswith(f"/{name}"))


def _path(name: str) -> str:
    return name.partition("/")[2] if _has_registry(name) else name


def _merged(original: str, upstream: str, local: str) -> str | None:
    """One part, None if it collides."""
    outcome = decide(original, upstream, local)
    if outcome is None:
        return local
    if outcome.kind is Kind.COLLISION:
        return None
    return upstream if outcome.winner == "upstream" else local
