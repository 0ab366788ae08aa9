"""Merge the name and the version of a container image separately.

A local registry mirror therefore combines with a new upstream tag. Tag and digest always come from
the same side. The rules also cover references split over several fields, as in Helm values.

Mirroring an image does not prevent upstream from deleting its container. It does if upstream only
moved the image, because the new location would bypass the mirror.

`keeps_mirror` says that only the local side can be a mirror. It is false in a merge of two
branches, where either can be, so names that both changed collide there.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Value
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.rules.embedded import Combined
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Winner, decide_three_way
from pkgupdate.references.image_fields import (
    REGISTRY,
    REPOSITORY,
    count_images,
    field_pattern,
    image_keys,
    image_name_with_registry,
    is_kustomize_images_entry,
)
from pkgupdate.references.image_ref import (
    OFFICIAL,
    ImageRef,
    full_name,
    has_registry,
    parse_image,
    repository_path,
    split_prefixed_image,
)

_OTHER_REPOSITORY: Final = "check that the local repository has this version"
_OTHER_ARCHITECTURE: Final = "check that this version exists for your architecture"


def combine_images(
    values: Sides[MaybeValue], on_conflict: OnConflict, *, keeps_mirror: bool
) -> Combined | None:
    """Merge three references to one image by their parts; None if they do not combine.

    Colliding names never combine: upstream's tag may not exist under the local name. If only local
    chose a different image, it stays and gets upstream's tag, as a collision.
    """
    original, upstream, local = map(parse_image, values)
    if original is None or upstream is None or local is None:
        return None
    for one, other in ((upstream, local), (local, upstream)):
        drops_version = any(original.version) and not any(one.version)
        if drops_version and other.name != original.name:
            return None  # a kustomization may set the version, keyed by the old name
    names = Sides(original.name, upstream.name, local.name)
    name = _merge_image_name(names, keeps_mirror=keeps_mirror)
    if name is None:
        is_one_part_each = original.name == upstream.name and original.version == local.version
        if is_one_part_each and on_conflict is OnConflict.RULES:
            merged = local.name + "".join(upstream.version)
            return Combined(merged, Rule.IMAGE_PARTS, True, _OTHER_REPOSITORY)
        return None
    is_same_release = upstream.tag.removeprefix(":v") == local.tag.removeprefix(":")
    if is_same_release and local.tag != original.tag and not upstream.digest:
        # A rebuilt image may be tagged `1.2.3` for upstream's `v1.2.3`, and lack the other tag.
        upstream = upstream._replace(tag=local.tag)
    for_own_nodes = _with_local_architecture(Sides(original, upstream, local))
    if for_own_nodes and on_conflict is OnConflict.RULES:
        return Combined(name + for_own_nodes, Rule.IMAGE_PARTS, True, _OTHER_ARCHITECTURE)
    tag = _merge_image_part(original.tag, upstream.tag, local.tag)
    digest = _merge_image_part(original.digest, upstream.digest, local.digest)
    fits = (tag, digest) in (upstream.version, local.version)
    winner = local if on_conflict is OnConflict.LOCAL else upstream
    version = (tag or "", digest or "") if fits else winner.version
    merged = name + "".join(version)
    if not fits and merged == "".join(winner):
        return None
    return Combined(
        merged, Rule.IMAGE_PARTS, not fits, "" if fits else "both sides changed the tag"
    )


def _with_local_architecture(images: Sides[ImageRef]) -> str:
    """Return upstream's tag for the architecture that local chose; empty if it changed more.

    A team runs flannel's `v0.7.1-arm` for `v0.7.1-amd64`, and `v0.8.0-amd64` would not start.
    """

    def split(tag: str) -> tuple[str, str]:
        version, dash, suffix = tag.rpartition("-")
        is_architecture = dash and suffix in profiles.names("images", "architecture")
        return (version, dash + suffix) if is_architecture else (tag, "")

    if any(image.digest or not image.tag for image in images):
        return ""
    (old, old_suffix), (new, new_suffix), (own, own_suffix) = (split(image.tag) for image in images)
    is_one_part_each = old == own and old_suffix == new_suffix
    return new + own_suffix if is_one_part_each and old != new and old_suffix != own_suffix else ""


def combine_qualified_images(
    values: Sides[MaybeValue], on_conflict: OnConflict, *, keeps_mirror: bool
) -> Combined | None:
    """Merge strings such as `--image=…` that have the same prefix, a registry and a version."""
    qualified = [split_prefixed_image(value) for value in values if isinstance(value, str)]
    options = {option for option, _ in qualified}
    if len(options) > 1 or not all(image for _, image in qualified) or len(qualified) < len(values):
        return None
    images: Sides[MaybeValue] = Sides(*(image for _, image in qualified))
    combined = combine_images(images, on_conflict, keeps_mirror=keeps_mirror)
    return combined and combined._replace(value=f"{options.pop()}{combined.value}")


class ImageFields(NamedTuple):
    """Fields of a split image reference that must come from one side.

    winner: that side, if the fields do not collide.
    about: upstream's image, if local selects a different one through a field outside the group.
    result: the local image name, rewritten into upstream's new field layout.
    proposal: the local name with upstream's version, for a collision that nobody decides.
    """

    names: frozenset[str] = frozenset()
    winner: Winner | None = None
    about: str = ""
    result: Mapping[Value, Value] | None = None
    proposal: Mapping[Value, Value] | None = None


def image_field_groups(
    maps: Sides[dict[Value, Value]], *, keeps_mirror: bool
) -> tuple[ImageFields, ...]:
    """Return the groups of fields of a split image reference that must come from one side.

    Tag and digest form a group. The name joins it if the two sides' names do not combine.
    """
    row = _split_image_row(maps)
    return _field_groups(maps, row, keeps_mirror=keeps_mirror) if row else ()


def _split_image_row(maps: Sides[dict[Value, Value]]) -> Mapping[str, Any] | None:
    """Return the profile's row for the fields over which these maps split an image, if any."""
    for row in profiles.rows("images", "split"):
        name, version = row["name"], row["version"]
        if any(
            name in side or version[0] in side or is_kustomize_images_entry(side) for side in maps
        ):
            return row
    return None


class WholeImage(NamedTuple):
    """All fields of a split image whose sides have different names.

    result: what upstream's side writes, if that keeps a local mirror.
    """

    names: Sides[str]
    name_fields: frozenset[str]
    version_fields: frozenset[str]
    result: Mapping[Value, Value] | None


def whole_image(maps: Sides[dict[Value, Value]], *, keeps_mirror: bool) -> WholeImage | None:
    """Return the image, if deciding its version alone could put a tag under a foreign name.

    keeps_mirror: upstream's tag belongs under the local name, if only local changed that.
    """
    if not (row := _split_image_row(maps)):
        return None
    name, version = row["name"], row["version"]
    names = _image_names(maps, name, row["fallback"])
    if full_name(names.upstream) == full_name(names.local):
        return None
    merged = _merge_image_name(names, keeps_mirror=keeps_mirror)
    if keeps_mirror and merged in (None, names.local):
        return None
    result: dict[Value, Value] | None = None
    if keeps_mirror and merged and merged != names.upstream:
        result = {**_split_image_into_fields(merged, name, maps.upstream)}
        result |= {key: value for key, value in maps.upstream.items() if key in version}
    return WholeImage(names, frozenset({name, REGISTRY}), frozenset(version), result)


def _image_names(maps: Sides[dict[Value, Value]], name: str, fallback: list[str]) -> Sides[str]:
    given = maps.map(lambda side: image_name_with_registry(side, (name, *fallback)))
    return given.map(lambda text: text or next(filter(None, given), ""))


def merge_function_image(
    functions: Sides[dict[Value, Value]], *, keeps_mirror: bool
) -> ImageFields:
    """Merge the name and the version of a pipeline function, whose version may be in `tag`."""
    original, upstream, local = (parse_image(f.get("image")) for f in functions)
    if original is None or upstream is None or local is None:
        return ImageFields()
    names = Sides(original.name, upstream.name, local.name)
    if (name := _merge_image_name(names, keeps_mirror=keeps_mirror)) is None:
        return ImageFields()
    versions: Sides[dict[Value, Value]]
    versions = functions.map(lambda f: {key: f[key] for key in f if key == "tag"})
    for version, image in zip(versions, (original, upstream, local), strict=True):
        version["image"] = name + "".join(image.version)
    outcome = decide_three_way(*versions)
    if outcome is None or outcome.kind is Kind.COLLISION:
        return ImageFields(result=versions.upstream)
    result = versions.upstream if outcome.winner == "upstream" else versions.local
    return ImageFields(winner="upstream", result=result)


def _field_groups(
    maps: Sides[dict[Value, Value]], row: Mapping[str, Any], *, keeps_mirror: bool
) -> tuple[ImageFields, ...]:
    name, fallback, version = row["name"], row["fallback"], row["version"]
    names = _image_names(maps, name, fallback)
    with_registry = maps.map(lambda side: REGISTRY in side)
    fields = frozenset({name, REGISTRY} if any(with_registry) else {name})
    merged = _merge_image_name(names, keeps_mirror=keeps_mirror)
    all_differ = len(set(map(full_name, names))) == len(names)
    about = names.upstream if fallback and name not in maps.local and all_differ else ""
    is_split = len(fields) > 1 or (fallback and len({name in side for side in maps}) > 1)
    if not is_split and merged is not None:
        return (_image_field_group(maps, version),)
    if merged and with_registry.only_upstream_changed:
        group = ImageFields(
            fields, "upstream", about, _split_image_into_fields(merged, name, maps.upstream)
        )
    elif merged in (names.upstream, names.local):
        group = ImageFields(fields, "local" if merged == names.local else "upstream", about)
    elif merged == f"{maps.local.get(REGISTRY)}/{maps.upstream.get(name)}":
        group = ImageFields(frozenset({REGISTRY}), "local")
    else:
        fields -= {REGISTRY} if _only_registry_changed(maps, name) else set()
        group = _image_field_group(maps, (*fields, *version), about)
        versions: Sides[dict[Value, Value]]
        versions = maps.map(lambda side: {key: side[key] for key in version if key in side})
        is_one_part_each = names.original == names.upstream and versions.original == versions.local
        if is_one_part_each and not about:
            local_name: dict[Value, Value]
            local_name = {key: value for key, value in maps.local.items() if key in fields}
            group = group._replace(proposal={**local_name, **versions.upstream})
        return (group,)
    return group, _image_field_group(maps, version)


def _split_image_into_fields(
    image: str, name: str, like: dict[Value, Value]
) -> Mapping[Value, Value]:
    """Split an image name into the fields that `like` uses."""
    registry, _, rest = full_name(image).partition("/")
    if REGISTRY not in like:
        return {name: image}
    return {REGISTRY: registry, name: rest} if like[REGISTRY] else {REGISTRY: "", name: image}


def _image_field_group(
    maps: Sides[dict[Value, Value]], names: Iterable[str], about: str = ""
) -> ImageFields:
    """Group the fields, treating an empty digest as absent."""
    fields = frozenset(names)
    empty, digest_keys = ("", NULL), profiles.names("images", "digest")
    effective = maps.map(
        lambda side: {
            key: value
            for key, value in side.items()
            if key in fields and not (key in digest_keys and value in empty)
        }
    )
    digests = {key for side in effective for key in side if key in digest_keys}
    if not digests:
        return ImageFields(fields.difference(digest_keys), about=about)
    outcome = decide_three_way(*effective)
    is_clear = outcome is not None and outcome.kind is not Kind.COLLISION and not about
    return ImageFields(fields, outcome.winner if outcome and is_clear else None, about)


def _only_registry_changed(maps: Sides[dict[Value, Value]], name: str) -> bool:
    """Return whether only local changed the registry, and it kept the name."""
    original, upstream, local = maps
    return (
        all(REGISTRY in side for side in maps)
        and upstream[REGISTRY] == original[REGISTRY]
        and local[REGISTRY] != original[REGISTRY]
        and original.get(name) == local.get(name)
    )


def revert_registry_changes(original: MaybeValue, local: Value, key: object = "") -> Value:
    """Revert registry-only changes in the local value, which is stored under `key`."""
    if isinstance(original, dict) and isinstance(local, dict):
        if REPOSITORY in local and REGISTRY in original and REGISTRY in local:
            local = {**local, REGISTRY: original[REGISTRY]}
        return {
            k: revert_registry_changes(original.get(k, MISSING), value, k)
            for k, value in local.items()
        }
    if isinstance(original, list) and isinstance(local, list) and len(original) == len(local):
        return [revert_registry_changes(*pair) for pair in zip(original, local, strict=True)]
    if isinstance(original, str) and isinstance(local, str):
        bare = _without_registry if key in image_keys() else _without_registries
        return original if bare(original) == bare(local) else local
    return local


def image_moved_elsewhere(
    deleted: Value, before: Counter[str], after: Counter[str], key: object = ""
) -> bool:
    """Heuristic: return whether upstream still uses an image of a deleted value equally often.

    Shared images such as `busybox` count only if the value has no others. `before` and `after` come
    from `count_images`.
    """
    images = count_images([deleted], key)
    own = [image for image, number in images.items() if number == before[image]]
    return any(after[image] >= before[image] for image in own or images)


def only_overrides_image_name(deleted: Value, key: object = "") -> bool:
    """Return whether a deleted value only overrides the name of an image that may still be used."""
    if isinstance(deleted, dict):
        return is_kustomize_images_entry(deleted) or any(
            map(only_overrides_image_name, deleted.values())
        )
    if isinstance(deleted, list):
        return any(map(only_overrides_image_name, deleted))
    option = split_prefixed_image(deleted)[0] if isinstance(deleted, str) else ""
    is_split = any(key == row["name"] for row in profiles.rows("images", "split"))
    return is_split or option[:1] not in ("", "-")


def _without_registry(image: str) -> str:
    found = parse_image(image)
    return image if found is None else found.name.rpartition("/")[2] + found.tag + found.digest


def _without_registries(text: str) -> str:
    option, image = split_prefixed_image(text)
    if image:
        return option + _without_registry(image)
    for fields in map(field_pattern, image_keys()):
        text = fields.sub(lambda place: place[1] + _without_registry(place[2]), text)
    return text


def _merge_image_name(names: Sides[str], *, keeps_mirror: bool) -> str | None:
    """Merge three names of one image; None for different images or a collision."""
    if len({name.rpartition("/")[2] for name in names}) > 1:
        return None
    spellings = {full_name(name): name for name in names}
    merged = _merge_image_part(*map(full_name, names))
    if merged is not None:
        return spellings[merged]
    return _mirrored_name(*names) if keeps_mirror else None


def _mirrored_name(original: str, upstream: str, local: str) -> str | None:
    """Heuristic: return the mirror's name for an image that upstream relocated, or None.

    A new upstream registry changes nothing, unless the mirror has a folder per registry. A new
    owner is applied to the mirror if the local name ends with the old upstream path.
    """
    before, after = full_name(original), full_name(upstream)
    (registry, _, old), (new_registry, _, new) = before.partition("/"), after.partition("/")
    short = old.removeprefix(OFFICIAL), new.removeprefix(OFFICIAL)
    ends = [(before, after), (old, new), short]
    ends += [(end, end) for _, end in ends]  # local may already use the new path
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
    """Return whether the local name is a mirror prefix followed by all of `name`."""
    is_whole = repository_path(local) == name and has_registry(local)
    return is_whole or ("/" in name and local.endswith(f"/{name}"))


def _merge_image_part(original: str, upstream: str, local: str) -> str | None:
    """Merge one part of a reference; None if it collides."""
    outcome = decide_three_way(original, upstream, local)
    if outcome is None:
        return local
    if outcome.kind is Kind.COLLISION:
        return None
    return upstream if outcome.winner == "upstream" else local
