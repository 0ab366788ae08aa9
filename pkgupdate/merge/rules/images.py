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
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Value
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.rules.embedded import Combined
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner, decide
from pkgupdate.references.image_fields import (
    REGISTRY,
    REPOSITORY,
    count_images,
    field_pattern,
    image_keys,
    joined_name,
    overrides_image,
)
from pkgupdate.references.image_ref import (
    OFFICIAL,
    full_name,
    has_registry,
    parse_image,
    repository_path,
    split_qualified,
)


def combine_images(values: Sides[MaybeValue], on_conflict: OnConflict) -> Combined | None:
    """Merge three references by their parts; a tag that collides is decided alone.

    None if they are no legal references of images whose last names are the same, or if nothing of
    both sides can be combined. So where the names collide: no tag of upstream's may exist under the
    name that the image has here. So where one side gives the version elsewhere.
    """
    original, upstream, local = map(parse_image, values)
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
    stated = [split_qualified(value) for value in values if isinstance(value, str)]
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
    """Return the groups of fields of a split image reference that must come from one side.

    Tag and digest form a group. The name joins it if the two sides' names do not combine.
    """
    for row in profiles.rows("images", "split"):
        name, version = row["name"], row["version"]
        if any(name in side or version[0] in side or overrides_image(side) for side in maps):
            return _field_groups(maps, name, row["fallback"], version)
    return ()


def _field_groups(
    maps: Sides[dict[Value, Value]], name: str, fallback: list[str], version: list[str]
) -> tuple[ImageFields, ...]:
    given = maps.map(lambda side: joined_name(side, (name, *fallback)))
    names = given.map(lambda text: text or next(filter(None, given), ""))
    with_registry = maps.map(lambda side: REGISTRY in side)
    fields = frozenset({name, REGISTRY} if any(with_registry) else {name})
    merged = _merged_name(*names)
    all_differ = len(set(map(full_name, names))) == len(names)
    about = names.upstream if fallback and name not in maps.local and all_differ else ""
    is_split = len(fields) > 1 or (fallback and len({name in side for side in maps}) > 1)
    if not is_split and merged is not None:
        return (_from_one_side(maps, version),)
    if merged and with_registry.original == with_registry.local != with_registry.upstream:
        group = ImageFields(fields, "upstream", about, _spread(merged, name, maps.upstream))
    elif merged in (names.upstream, names.local):
        group = ImageFields(fields, "local" if merged == names.local else "upstream", about)
    elif merged == f"{maps.local.get(REGISTRY)}/{maps.upstream.get(name)}":
        group = ImageFields(frozenset({REGISTRY}), "local")
    else:
        fields -= {REGISTRY} if _has_another_registry(maps, name) else set()
        return (_from_one_side(maps, (*fields, *version), about),)
    return group, _from_one_side(maps, version)


def _spread(image: str, name: str, like: dict[Value, Value]) -> Mapping[Value, Value]:
    """The name of an image in the fields that another map has for it."""
    registry, _, rest = full_name(image).partition("/")
    if REGISTRY not in like:
        return {name: image}
    return {REGISTRY: registry, name: rest} if like[REGISTRY] else {REGISTRY: "", name: image}


def _from_one_side(
    maps: Sides[dict[Value, Value]], names: Iterable[str], about: str = ""
) -> ImageFields:
    """The fields as one unit, in which an empty digest means the same as none: it pins nothing."""
    fields = frozenset(names)
    empty, digest_keys = ("", NULL), profiles.names("images", "digest")
    meant = maps.map(
        lambda side: {
            key: value
            for key, value in side.items()
            if key in fields and not (key in digest_keys and value in empty)
        }
    )
    digests = {key for side in meant for key in side if key in digest_keys}
    if not digests:
        return ImageFields(fields.difference(digest_keys), about=about)
    outcome = decide(*meant)
    is_clear = outcome is not None and outcome.kind is not Kind.COLLISION and not about
    return ImageFields(fields, outcome.winner if outcome and is_clear else None, about)


def _has_another_registry(maps: Sides[dict[Value, Value]], name: str) -> bool:
    """Did local change no more of the place than the registry, which upstream left as it was?"""
    original, upstream, local = maps
    return (
        all(REGISTRY in side for side in maps)
        and original[REGISTRY] == upstream[REGISTRY] != local[REGISTRY]
        and original.get(name) == local.get(name)
    )


def unmirrored(original: MaybeValue, local: Value, key: object = "") -> Value:
    """The local value, but that images from another registry are as the original has them.

    key: under which the value stands.
    """
    if isinstance(original, dict) and isinstance(local, dict):
        if REPOSITORY in local and REGISTRY in original and REGISTRY in local:
            local = {**local, REGISTRY: original[REGISTRY]}
        return {k: unmirrored(original.get(k, MISSING), value, k) for k, value in local.items()}
    if isinstance(original, list) and isinstance(local, list) and len(original) == len(local):
        return [unmirrored(*pair) for pair in zip(original, local, strict=True)]
    if isinstance(original, str) and isinstance(local, str):
        bare = _without_registry if key in image_keys() else _without_registries
        return original if bare(original) == bare(local) else local
    return local


def has_moved(deleted: Value, before: Counter[str], after: Counter[str], key: object = "") -> bool:
    """Does upstream name an image of what it deleted as often as the original does?

    Images that others use, too (`busybox`), count only if it has no other ones.
    before, after: the images around the deleted value, and where it may be now (see `images_in`).
    key: under which it stood.
    """
    images = count_images([deleted], key)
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
    option = split_qualified(deleted)[0] if isinstance(deleted, str) else ""
    is_split = any(key == row["name"] for row in profiles.rows("images", "split"))
    return is_split or option[:1] not in ("", "-")


def _without_registry(image: str) -> str:
    found = parse_image(image)
    return image if found is None else found.name.rpartition("/")[2] + found.tag + found.digest


def _without_registries(text: str) -> str:
    option, image = split_qualified(text)
    if image:
        return option + _without_registry(image)
    for fields in map(field_pattern, image_keys()):
        text = fields.sub(lambda place: place[1] + _without_registry(place[2]), text)
    return text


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
    short = old.removeprefix(OFFICIAL), new.removeprefix(OFFICIAL)
    ends = [(before, after), (old, new), short]
    ends += [(end, end) for _, end in ends]  # where the team followed already
    found = [(end, now) for end, now in ends if _is_mirrored(end, local)]
    if not found and short[0] != short[1]:
        return None
    last = local.rpartition("/")[2]
    end, now = max(found, key=lambda pair: len(pair[0]), default=(last, last))
    folders = repository_path(local).removesuffix(end)
    if registry != new_registry and any(word in folders for word in registry.split(".")[:-1]):
        return None
    return local.removesuffix(end) + now


def _is_mirrored(name: str, local: str) -> bool:
    """Does a name here end with all of another one, its owner too, behind the place of a mirror?"""
    is_whole = repository_path(local) == name and has_registry(local)
    return is_whole or ("/" in name and local.endswith(f"/{name}"))


def _merged(original: str, upstream: str, local: str) -> str | None:
    """One part, None if it collides."""
    outcome = decide(original, upstream, local)
    if outcome is None:
        return local
    if outcome.kind is Kind.COLLISION:
        return None
    return upstream if outcome.winner == "upstream" else local
