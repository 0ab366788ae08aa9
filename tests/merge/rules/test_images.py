"""Images: the parts of a reference merge on their own, and a digest stays with its tag."""

import pytest
import yaml

from pkgupdate import merge_yaml
from pkgupdate.references.image_ref import image_name
from tests.merge.helpers import merge, merge_kptfile

A, B = (f"@sha256:{digit * 64}" for digit in "ab")

CASES = {
    "mirror locally, tag upstream": ("shop:1", "shop:2", "m.io/shop:1", "m.io/shop:2", "applied"),
    "tag locally, registry upstream": ("k/shop:1", "r/shop:1", "k/shop:3", "r/shop:3", "applied"),
    "the registry is only made explicit": (
        "k/shop:1",
        "docker.io/k/shop:2",
        "m.io/k/shop:1",
        "m.io/k/shop:2",
        "applied",
    ),
    "registry and folder are made explicit": (
        "shop:1",
        "docker.io/library/shop:2",
        "m.io/shop:1",
        "m.io/shop:2",
        "applied",
    ),
    "port": ("a:80/x/shop", "a:80/x/shop:2", "b:80/x/shop", "b:80/x/shop:2", "applied"),
    "tag is given elsewhere": ("a/shop:1", "a/shop", "b/shop:1", "a/shop", "collision"),
    "tag is given elsewhere locally": ("a/shop:1", "b/shop:1", "a/shop", "b/shop:1", "collision"),
    "digests alone": (f"a/shop{A}", f"a/shop{B}", f"b/shop{A}", f"b/shop{B}", "applied"),
    "tag with digest": (
        f"a/shop:1{A}",
        f"a/shop:2{B}",
        f"b/shop:1{A}",
        f"b/shop:2{B}",
        "applied",
    ),
    "tag and digest move apart": ("shop:1", "shop:2", f"shop:1{A}", "shop:2", "collision"),
    "the same, with a mirror": (
        "shop:1",
        "shop:2",
        f"m/shop:1{A}",
        "m/shop:2",
        "collision",
    ),
    "digest of the same new tag": ("shop:1", "shop:2", f"shop:2{A}", f"shop:2{A}", "kept"),
    "both tags": ("shop:1", "shop:2", "shop:3", "shop:2", "collision"),
    "both tags, with a mirror": ("shop:1", "shop:2", "m/shop:3", "m/shop:2", "collision"),
    "both names, tag upstream": ("a/shop:1", "b/shop:2", "c/shop:1", "b/shop:2", "collision"),
    "both names": ("a/shop:1", "b/shop:1", "c/shop:1", "b/shop:1", "collision"),
    "both registries": ("a.io/shop:1", "b.io/shop:1", "c.io/shop:1", "c.io/shop:1", "kept"),
    "both, tag locally": ("a.io/shop:1", "b.io/shop:1", "c.io/shop:3", "c.io/shop:3", "kept"),
    "both, tag upstream": ("a.io/shop:1", "b.io/shop:2", "c.io/shop:1", "c.io/shop:2", "applied"),
    "both, the same tag": ("a.io/shop:1", "b.io/shop:2", "c.io/shop:2", "c.io/shop:2", "kept"),
    "different image": ("a/shop:1", "a/shop:2", "a/web:1", "a/web:2", "collision"),
    "no reference": ("a/shop:1", "a/shop:2", "$(REG)/shop:1", "a/shop:2", "collision"),
}


@pytest.mark.parametrize("name", CASES)
def test_image_parts_merge_independently(name: str) -> None:
    *sides, expected, kind = (
        f"image: {text}\n" if "shop" in text or "web" in text else text for text in CASES[name]
    )
    merged = merge(*sides)
    assert (merged.text, [d.kind for d in merged.decisions]) == (expected, [kind])


ELSEWHERE = {
    "different owner": ("a/web", "b/web", "m.io/a/web", "m.io/b/web"),
    "different owner, in a folder": ("a/web", "b/web", "m.io/all/a/web", "m.io/all/b/web"),
    "different owner, no such folder": ("a/web", "b/web", "m.io/web", ""),
    "different owner at the new location": ("a/web", "b/web", "m.io/b/web", "m.io/b/web"),
    "no owner": ("k.io/a/web", "r.io/web", "m.io/a/web", "m.io/web"),
    "no owner, and a different one locally": ("k.io/a/web", "r.io/web", "m.io/c/web", ""),
    "a first owner": ("web", "a/web", "m.io/web", "m.io/a/web"),
    "a first owner, fully qualified": ("web", "a/web", "m.io/library/web", "m.io/a/web"),
    "different registry": ("k.io/a/web", "r.io/a/web", "m.io/a/web", "m.io/a/web"),
    "different registry, all in one folder": ("k.io/a/web", "r.io/a/web", "m.io/web", "m.io/web"),
    "a folder for each": ("k.io/a/web", "r.io/b/web", "m.io/k.io/a/web", "m.io/r.io/b/web"),
    "a folder like a registry": ("quay.io/a/web", "r.io/a/web", "m.io/my-quay/a/web", ""),
}


@pytest.mark.parametrize("tag", [1, 2])
@pytest.mark.parametrize("name", ELSEWHERE)
def test_upstream_relocates_a_mirrored_image(name: str, tag: int) -> None:
    """No tag is for a name that may not have it: another owner's `web` is another program."""
    original, upstream, local, expected = ELSEWHERE[name]
    merged = merge(f"image: {original}:1\n", f"image: {upstream}:{tag}\n", f"image: {local}:1\n")
    assert merged.text == f"image: {expected or upstream}:{tag}\n"
    assert bool(merged.collisions) is not bool(expected)


DELETED = {
    "from a mirror": ("a: {image: k.io/x:1, n: 1}", "a: {image: m.io/k/x:1, n: 1}", True),
    "in a list": ("a: [{image: k/x:1}, {image: w}]", "a: [{image: m/x:1}, {image: m/w}]", True),
    "the image alone": ("image: k/x:1", "image: m/x:1", True),
    "in a string": ("a: 'image: k/x:1'", "a: 'image: m/x:1'", True),
    "in a kustomization": ("a: {newName: k/x, newTag: v1}", "a: {newName: m/x, newTag: v1}", False),
    "in values": ("a: {repository: k/x, tag: v1}", "a: {repository: m/x, tag: v1}", True),
    "different tag": ("a: {image: k.io/x:1, n: 1}", "a: {image: m.io/x:2, n: 1}", False),
    "different image": ("a: {image: k.io/x:1, n: 1}", "a: {image: k.io/y:1, n: 1}", False),
    "an edit beside it": ("a: {image: k.io/x:1, n: 1}", "a: {image: m.io/x:1, n: 2}", False),
    "no image": ("a: {from: k.io/x}", "a: {from: m.io/x}", False),
    "in an argument": ("a: [--x=k.io/x:1, --y=1]", "a: [--x=m.io/k/x:1, --y=1]", True),
    "for a different one": (
        "a: [k.io/x=k.io/x:1, y=k.io/y:1]",
        "a: [k.io/x=m.io/x:1, y=k.io/y:1]",
        False,
    ),
    "registry alone": (
        "a: {registry: k.io, repository: x}",
        "a: {registry: m.io, repository: x}",
        True,
    ),
}


@pytest.mark.parametrize("name", DELETED)
def test_mirroring_does_not_block_an_upstream_deletion(name: str) -> None:
    original, local, is_deleted = DELETED[name]
    merged = merge(f"{original}\nz: 1\n", "z: 1\n", f"{local}\nz: 1\n")
    assert merged.text == ("z: 1\n" if is_deleted else f"{local}\nz: 1\n")
    assert [d.rule for d in merged.decisions] == ["image-parts" if is_deleted else "delete-edit"]


MOVED = {
    "to a different name": ("a: {image: k/x:1}\n", "b: {image: k/x:2}\n"),
    "in a list": ("a:\n- name: p\n  image: k/x:1\n", "a:\n- name: q\n  image: k/x:2\n"),
    "in a kustomization": ("a: {newName: k/x, newTag: v1}\n", "b: {newName: r/x, newTag: v2}\n"),
    "into a string": ("a: {image: k/x:1}\n", "b: |\n  image: k/x:1\n"),
}


@pytest.mark.parametrize("name", MOVED)
def test_image_that_upstream_moved_to_another_field_is_not_deleted(name: str) -> None:
    """It would come from the registry that the package was taken away from, without a word."""
    original, upstream = MOVED[name]
    merged = merge(original, upstream, original.replace("k/x", "m.corp:5000/x"))
    assert "m.corp:5000/x" in merged.text
    assert [d.rule for d in merged.collisions] == ["delete-edit"]


@pytest.mark.parametrize(("new", "is_deleted"), [("busybox", True), ("shop", False)])
def test_a_shared_image_is_not_evidence_of_a_move(new: str, is_deleted: bool) -> None:
    """`busybox` prepares the volumes of many."""
    original = "a:\n- image: k/shop:1\n- image: k/busybox:1\nb:\n  image: k/busybox:1\n"
    upstream = f"b:\n  image: k/busybox:1\nc:\n  image: k/{new}:1\n"
    merged = merge(original, upstream, original.replace("k/", "m.corp:5000/"))
    assert (merged.collisions == []) is is_deleted
    assert ("a:\n" not in merged.text) is is_deleted


def test_image_in_a_resource_of_another_kind_is_not_evidence_of_a_move() -> None:
    original = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: x}\nimage: k/x:1\n"
    upstream = original.replace("Deployment", "StatefulSet")
    merged = merge_yaml(original, upstream, original.replace("k/x", "m.corp:5000/x"))
    assert merged.text and "m.corp:5000/x" in merged.text
    told, collided, arrived = merged.decisions
    assert (collided.rule, arrived.rule) == ("delete-edit", "upstream-only")
    assert told.note == "docker.io/k/x is upstream's image; the local package used m.corp:5000/x"


def test_user_choice_settles_only_the_colliding_part() -> None:
    sides = [f"image: {text}\n" for text in ("shop:1", "shop:2", "m/shop:3")]
    choices = {("file.yaml", "resource", "image", "value"): "local"}
    assert merge(*sides, choices=choices).text == "image: m/shop:3\n"
    assert merge(*sides, on_conflict="local").text == "image: m/shop:3\n"
    assert merge(*sides, on_conflict="upstream").text == "image: m/shop:2\n"


@pytest.mark.parametrize("tags", [("1", "2", "1"), ("1", "2", "3")])
def test_image_name_collision_takes_the_tag_from_the_same_side(tags: tuple[str, ...]) -> None:
    names = ("docker.io/acme/api", "docker.io/acme-inc/api", "mirror.corp.example/api")
    sides = [f"image: {name}:{tag}\n" for name, tag in zip(names, tags, strict=True)]
    _, upstream, local = sides
    choices = {("file.yaml", "resource", "image", "value"): "local"}
    assert merge(*sides, choices=choices).text == local
    assert merge(*sides, on_conflict="local").text == local
    assert merge(*sides, on_conflict="upstream").text == merge(*sides).text == upstream


def test_image_with_a_setter_comment_is_merged() -> None:
    sides = (f"image: {image} # kpt-set: k/x:${{tag}}\n" for image in ("k/x:1", "k/x:2", "m/x:1"))
    merged = merge(*sides)
    assert merged.text == "image: m/x:2 # kpt-set: k/x:${tag}\n"


STATED = {
    "an option": ("--to={}", "k.io/a/x:v1", "k.io/a/x:v2", "m.io/x:v1", "m.io/x:v2"),
    "a digest": ("-image={}", f"k.io/x{A}", f"k.io/x{B}", f"m.io/x{A}", f"m.io/x{B}"),
    "a variable": ("{}", "k.io/x:v1", "k.io/x:v2", "m.io:80/x:v1", "m.io:80/x:v2"),
    "for a different one": ("k.io/x={}", "k.io/x:1", "k.io/x:2", "m.io:80/x:1", "m.io:80/x:2"),
    "no registry": ("--to={}", "a/x:v1", "a/x:v2", "m/x:v1", ""),
    "no version": ("--to={}", "k.io/a/x", "k.io/b/x", "m.io/a/x", ""),
    "an address": ("--to={}", "http://k.io:80/x", "http://k.io:81/x", "http://m.io:80/x", ""),
    "different image": ("--to={}", "k.io/a/x:v1", "k.io/a/y:v2", "m.io/x:v1", ""),
}


@pytest.mark.parametrize("name", STATED)
def test_image_is_recognised_in_a_field_with_another_name(name: str) -> None:
    """An operator has those that it runs in its arguments, or in its environment."""
    form, *images = STATED[name]
    *sides, expected = (f"value: {form.format(image)}\n" for image in images)
    merged = merge(*sides)
    assert merged.text == (expected if images[-1] else sides[1])
    assert bool(merged.collisions) is not bool(images[-1])


def test_ambiguous_field_is_not_assumed_to_be_an_image() -> None:
    assert merge("tag: shop:1\n", "tag: shop:2\n", "tag: m/shop:1\n").collisions


def test_kptfile_function_images_merge_by_part() -> None:
    def kptfile(image: str) -> str:
        return f"kind: Kptfile\npipeline:\n  mutators:\n    - image: {image}\n      name: f\n"

    sides = kptfile("gcr.io/fn/f:v1"), kptfile("ghcr.io/fn/f:v1"), kptfile("gcr.io/fn/f:v2")
    merged = merge_kptfile(*sides)
    assert (merged.text, merged.collisions) == (kptfile("ghcr.io/fn/f:v2"), [])


SPREAD = {
    "mirror locally, tag upstream": ("k/shop 1", "k/shop 2", "m/shop 1", "m/shop 2", ""),
    "registry upstream, tag locally": ("k/shop 1", "r/shop 1", "k/shop 3", "r/shop 3", ""),
    "different image locally, tag upstream": (
        "k/shop 1",
        "k/shop 2",
        "k/web 1",
        "k/web 2",
        "exclusive",
    ),
    "different image upstream, tag locally": (
        "k/shop 1",
        "k/web 1",
        "k/shop 2",
        "k/web 1",
        "exclusive",
    ),
    "both names, tag locally": ("k/shop 1", "r/shop 1", "m/shop 3", "r/shop 1", "exclusive"),
    "both registries": ("k.io/shop 1", "r.io/shop 2", "m.io/shop 1", "m.io/shop 2", ""),
    "owner upstream": ("k.io/a/shop 1", "k.io/b/shop 2", "m.io/a/shop 1", "m.io/b/shop 2", ""),
    "both names, tag upstream": ("k/shop 1", "r/shop 2", "m/shop 1", "r/shop 2", "exclusive"),
    "different image with its tag locally": ("k/shop 1", "k/shop 2", "k/web 2", "k/web 2", ""),
}


@pytest.mark.parametrize("fields", ["newName newTag", "repository tag"])
@pytest.mark.parametrize("name", SPREAD)
def test_image_split_over_several_fields_merges_as_one(name: str, fields: str) -> None:
    """An image gets the tag of a different one only in a collision, as in a field `image`."""

    def images(reference: str) -> str:
        name, version = zip(fields.split(), reference.split(), strict=True)
        return "images:\n- name: shop\n  {}: {}\n  {}: v{}\n".format(*name, *version)

    *sides, expected, rule = SPREAD[name]
    merged = merge(*map(images, sides))
    assert merged.text == images(expected)
    assert [d.rule for d in merged.collisions] == ([rule] if rule else [])


WITH_REGISTRY = {
    "registry upstream": ("k.io a/x 1", "q.io a/x 1", "m.io a/x 1", "m.io a/x 1", ""),
    "folder upstream": ("k.io a/x 1", "q.io b/x 1", "m.io a/x 1", "m.io b/x 1", ""),
    "folder upstream, none locally": (
        "k.io a/x 1",
        "q.io b/x 1",
        "m.io x 1",
        "q.io b/x 1",
        "exclusive",
    ),
    "registry upstream, tag locally": ("k.io a/x 1", "q.io a/x 1", "k.io a/x 2", "q.io a/x 2", ""),
    "registry upstream, both locally": ("k.io a/x 1", "q.io a/x 1", "m.io a/x 2", "m.io a/x 2", ""),
    "tag upstream": ("k.io a/x 1", "k.io a/x 2", "m.io a/x 1", "m.io a/x 2", ""),
    "both upstream": ("k.io a/x 1", "q.io a/x 2", "m.io a/x 1", "m.io a/x 2", ""),
    "different image upstream": ("k.io a/x 1", "k.io a/y 2", "m.io a/x 1", "m.io a/y 2", ""),
    "different image upstream, tag locally": (
        "k.io a/x 1",
        "k.io a/y 2",
        "m.io a/x 3",
        "m.io a/y 2",
        "exclusive",
    ),
    "different image upstream, folder locally": (
        "k.io a/x 1",
        "k.io a/y 2",
        "m.io b/x 1",
        "k.io a/y 2",
        "exclusive",
    ),
    "a field of its own upstream": ("- k.io/a/x 1", "k.io a/x 1", "- m.io/x 1", "m.io x 1", ""),
    "a field of its own and a different folder upstream": (
        "- k.io/a/x 1",
        "k.io b/x 2",
        "- m.io/a/x 1",
        "m.io b/x 2",
        "",
    ),
    "in the name and a different folder upstream": (
        "k.io a/x 1",
        "- k.io/b/x 2",
        "m.io a/x 1",
        "- m.io/b/x 2",
        "",
    ),
    "a field of its own upstream, none locally": (
        "- a/x 1",
        "docker.io a/x 1",
        "- b/x 1",
        "docker.io b/x 1",
        "",
    ),
    "a field of its own locally": ("- k.io/a/x 1", "- k.io/a/x 2", "k.io a/x 1", "k.io a/x 2", ""),
}


@pytest.mark.parametrize("name", WITH_REGISTRY)
def test_registry_in_a_separate_field_belongs_to_the_image(name: str) -> None:
    """As in one field `image`: what upstream only put elsewhere is still where the team has it."""

    def image(reference: str) -> str:
        registry, repository, tag = reference.split()
        first = "" if registry == "-" else f"  registry: {registry}\n"
        return f"image:\n{first}  repository: {repository}\n  tag: v{tag}\n"

    *sides, expected, rule = WITH_REGISTRY[name]
    merged = merge(*map(image, sides))
    assert merged.text == image(expected)
    assert [d.rule for d in merged.collisions] == ([rule] if rule else [])


@pytest.mark.parametrize(("new_name", "collides"), [("m.io/shop", False), ("m.io/web", True)])
def test_kustomize_image_name_is_used_without_new_name(new_name: str, collides: bool) -> None:
    def images(fields: str) -> str:
        return f"images:\n- name: k/shop\n  {fields}\n"

    ours = f"newName: {new_name}\n  newTag: v1"
    merged = merge(images("newTag: v1"), images("newTag: v2"), images(ours))
    assert merged.text == images(ours.replace("v1", "v2"))
    notes = [d.note for d in merged.collisions]
    assert notes == (["newTag and newName"] if collides else [])


IN_KUSTOMIZATION = {
    "tag upstream": ("k/shop 1", "k/shop 2", "m/shop 1", "m/shop m/shop 2", []),
    "registry upstream": ("k.io/x 1", "r.io/x 1", "m.io/x 1", "m.io/x m.io/x 1", []),
    "both upstream": ("k.io/x 1", "r.io/x 2", "m.io/x 1", "m.io/x m.io/x 2", []),
    "owner upstream": ("k/shop 1", "r/shop 1", "m.io/k/shop 1", "m.io/r/shop m.io/r/shop 1", []),
    "no such owner locally": ("k/x 1", "r/x 2", "m/x 1", "r/x r/x 2", ["exclusive", "edit-edit"]),
    "tag locally": ("k/shop 1", "r/shop 1", "k/shop 3", "r/shop r/shop 3", []),
    "different image": ("k/shop 1", "k/shop 2", "m/web 1", "m/web m/web 1", ["edit-delete"]),
}


@pytest.mark.parametrize("name", IN_KUSTOMIZATION)
def test_kustomize_image_name_may_be_mirrored(name: str) -> None:
    """The images in the package have the name of the mirror, too."""

    def images(name: str, new_name: str, tag: str) -> str:
        return f"images:\n- name: {name}\n  newName: {new_name}\n  newTag: v{tag}\n"

    *sides, expected, rules = IN_KUSTOMIZATION[name]
    merged = merge(*(images(side.split()[0], *side.split()) for side in sides))
    assert merged.text == images(*expected.split())
    assert [d.rule for d in merged.collisions] == rules


def test_mirrored_kustomize_image_name_gets_a_new_digest() -> None:
    def images(registry: str, digest: str) -> str:
        entries = (f"- name: {registry}/{x}/web\n  digest: {digest[1:]}\n" for x in "ab")
        return "images:\n" + "".join(entries)

    merged = merge(images("k.io", A), images("k.io", B), images("m.io", A))
    assert (merged.text, merged.collisions) == (images("m.io", B), [])


NEW_NAMES = {
    "both, a new tag upstream": ("", "r.io/web v2", "m.io/web v1", "k.io/web m.io/web v2", False),
    "both": ("", "r.io/web v1", "m.io/web v1", "k.io/web m.io/web v1", False),
    "upstream, the local name differs": ("m.io/web", "r.io/web v1", "v1", "m.io/web v1", False),
    "upstream, with a new tag": ("m.io/web", "r.io/web v2", "v1", "m.io/web v2", False),
    "upstream, to the local location": (
        "m.io/web",
        "m.io/web v2",
        "v1",
        "m.io/web m.io/web v2",
        False,
    ),
    "upstream, without a new name": (
        "k.io/web",
        "r.io/web v2",
        "v1",
        "k.io/web r.io/web v2",
        False,
    ),
}


@pytest.mark.parametrize("name", NEW_NAMES)
def test_kustomize_image_entry_can_gain_a_new_name(name: str) -> None:
    def images(name: str, *fields: str) -> str:
        *new_name, tag = fields
        first = f"  newName: {new_name[0]}\n" if new_name else ""
        return f"images:\n- name: {name}\n{first}  newTag: {tag}\n"

    own_name, upstream, local, expected, collides = NEW_NAMES[name]
    merged = merge(
        images("k.io/web", "v1"),
        images("k.io/web", *upstream.split()),
        images(own_name or "k.io/web", *local.split()),
    )
    assert yaml.safe_load(merged.text) == yaml.safe_load(images(*expected.split()))
    assert bool(merged.collisions) is collides


SEVERAL = {
    "different registry": ("k.io/{}", "k.io/{}", "m.io/{}", "m.io/{}"),
    "different registry on both sides": ("k.io/{}", "r.io/{}", "m.io/{}", "m.io/{}"),
    "a folder for each registry": ("k.io/{}", "k.io/{}", "m.io/k.io/{}", "m.io/k.io/{}"),
    "a registry is added": ("{}", "{}", "m.io/{}", "m.io/{}"),
}


@pytest.mark.parametrize("name", SEVERAL)
def test_images_with_the_same_final_path_component_stay_distinct(name: str) -> None:
    """`x/web` and `y/web` are two images, wherever they come from."""

    def images(name: str, x_tag: int, y_tag: int, new_name: str = "m.io/{}") -> str:
        entry = "- name: {0}\n  newName: {1}\n  newTag: v{2}\n"
        tags = {"x/web": x_tag, "y/web": y_tag}
        return "images:\n" + "".join(
            entry.format(name.format(image), new_name.format(image), tag)
            for image, tag in tags.items()
        )

    original, upstream, local, expected = SEVERAL[name]
    merged = merge(images(original, 1, 1), images(upstream, 2, 3), images(local, 1, 1))
    assert (merged.text, merged.collisions) == (images(expected, 2, 3), [])


@pytest.mark.parametrize("on_conflict", ["rules", "upstream", "local"])
def test_new_tag_collides_if_the_mirrored_image_changed_owner(on_conflict: str) -> None:
    """Nobody knows whether the mirror has it: the name and its tag come from one side."""

    def images(name: str, tag: str) -> str:
        return f"images:\n- name: {name}\n  newTag: {tag}\n"

    sides = images("k.io/a/web", "v1"), images("k.io/b/web", "v2"), images("m.io/web", "v1")
    merged = merge(*sides, on_conflict=on_conflict)
    assert merged.text == sides[2 if on_conflict == "local" else 1]
    assert [(d.rule, d.note) for d in merged.collisions] == [
        ("exclusive", "newTag of k.io/b/web"),
        ("edit-edit", ""),
    ]
    followed = merge(*sides[:2], images("m.io/a/web", "v1"), on_conflict=on_conflict)
    assert (followed.text, followed.collisions) == (images("m.io/b/web", "v2"), [])


def test_mirror_in_a_field_that_upstream_renamed_collides() -> None:
    sides = (f"image:\n  {field}\n  tag: v1\n" for field in ("repository: k/x", "name: k/x"))
    merged = merge(*sides, "image:\n  repository: m/x\n  tag: v1\n")
    assert [(d.rule, d.result) for d in merged.collisions] == [("delete-edit", "m/x")]


def test_tag_and_digest_of_a_kustomization_come_from_one_side() -> None:
    def images(version: str) -> str:
        return f"images:\n- name: shop\n  {version}\n"

    merged = merge(images('newTag: "1"'), images('newTag: "2"'), images("digest: sha256:a"))
    assert merged.text == images('newTag: "2"')
    assert merged.summaries == ["collision exclusive images[name=shop]"]


PINNED = {
    "tag upstream, digest locally": (
        "1 a",
        "2 a",
        "1 b",
        "2 a",
        "collision exclusive images[name=shop]",
    ),
    "both locally, digest upstream": (
        "1 a",
        "1 b",
        "3 c",
        "1 b",
        "collision exclusive images[name=shop]",
    ),
    "both upstream": ("1 a", "2 b", "1 a", "2 b", "applied upstream-only images[name=shop].newTag"),
    "two digests": ("1 a", "1 b", "1 c", "1 b", "collision edit-edit images[name=shop].digest"),
}


def test_kustomize_new_tag_may_be_pinned_locally() -> None:
    head = "images:\n- name: shop\n  newTag: "
    ours = f"{head}v2\n  digest: sha256:a\n"
    merged = merge(f"{head}v1\n", f"{head}v2\n", ours)
    assert merged.text == ours
    assert not merged.collisions


@pytest.mark.parametrize("name", PINNED)
def test_a_digest_of_a_kustomization_stays_with_its_tag(name: str) -> None:
    def images(version: str) -> str:
        return "images:\n- name: shop\n  newTag: v{}\n  digest: sha256:{}\n".format(
            *version.split()
        )

    *sides, expected, told = PINNED[name]
    merged = merge(*map(images, sides))
    assert (merged.text, merged.summaries[0]) == (images(expected), told)


UNPINNED = {
    "new upstream, tag changed locally": ("1", "1 ''", "2", "2 ''", "kept local-only image.tag"),
    "null upstream, tag changed locally": (
        "1",
        "1 null",
        "2",
        "2 null",
        "kept local-only image.tag",
    ),
    "deleted upstream, tag changed locally": (
        "1 ''",
        "1",
        "2 ''",
        "2",
        "kept local-only image.tag",
    ),
    "two tags": ("1", "3 ''", "2", "3 ''", "collision edit-edit image.tag"),
    "pinned locally": ("1", "1 ''", "1 sha256:a", "1 sha256:a", "kept image-parts image"),
    "a different one pinned locally": (
        "1",
        "1 ''",
        "2 sha256:a",
        "2 sha256:a",
        "kept image-parts image",
    ),
    "pinned upstream": ("1", "2 sha256:a", "1 ''", "2 sha256:a", "applied image-parts image"),
    "tag upstream, pinned locally": (
        "1",
        "2 ''",
        "1 sha256:a",
        "2 ''",
        "collision exclusive image",
    ),
}


@pytest.mark.parametrize("field", ["digest", "sha"])
@pytest.mark.parametrize("name", UNPINNED)
def test_an_empty_digest_pins_nothing(name: str, field: str) -> None:
    def image(version: str) -> str:
        tag, _, digest = version.partition(" ")
        pin = f"  {field}: {digest}\n" if digest else ""
        return f"image:\n  repository: shop\n  tag: {tag}\n{pin}"

    *sides, expected, told = UNPINNED[name]
    merged = merge(*map(image, sides))
    assert (merged.text, merged.summaries[0]) == (image(expected), told)


def test_empty_digest_does_not_block_an_image_change() -> None:
    image = "image:\n  repository: {}\n  tag: {}\n"
    merged = merge(
        image.format("k/redis", 1),
        image.format("k/redis", 1) + "  digest: ''\n",
        image.format("m/keydb", 2),
    )
    assert merged.text == image.format("m/keydb", 2) + "  digest: ''\n"
    assert not merged.collisions


@pytest.mark.parametrize(
    ("image", "name"),
    [
        ("f", "f"),
        ("f:v1", "f"),
        ("gcr.io/x/f:v1", "gcr.io/x/f"),
        ("localhost:5000/f", "localhost:5000/f"),
        ("localhost:5000/f:v1", "localhost:5000/f"),
        ("localhost:5000/f@sha256:ab", "localhost:5000/f"),
        ("localhost:5000/f:v1@sha256:ab", "localhost:5000/f"),
    ],
)
def test_image_without_tag_or_digest_is_merged(image: str, name: str) -> None:
    assert image_name(image) == name
