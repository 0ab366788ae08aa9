"""Warnings about kustomize `images` entries that stop matching."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, collisions, merge, resource, texts


def package(image: str, tag: str = "", *, name: str = "quay.io/x/web") -> Files:
    """A Deployment, and a kustomization that gives its image a tag, if there is one."""
    pods = f"spec:\n  containers:\n    - name: web\n      image: {image}\n"
    files: Files = {"web.yaml": resource("web", pods, kind="Deployment", version="apps/v1")}
    images = f"images:\n  - name: {name}\n    newTag: {tag}\n"
    return files | ({"kustomization.yaml": f"resources: [web.yaml]\n{images}"} if tag else {})


@pytest.mark.parametrize("tag", ["", "v1"])
@pytest.mark.parametrize(
    ("ours", "is_lost"),
    [("mirror.corp/x/web:v1", True), ("quay.io/x/web:v1", False), ("quay.io/x/job:v1", False)],
)
def test_upstream_tag_for_a_mirrored_image_is_reported(tag: str, ours: str, is_lost: bool) -> None:
    original, upstream = (package("quay.io/x/web:v1", version) for version in (tag, "v2"))
    local = package(ours, tag)
    result = merge(original, upstream, local)
    assert texts(local, result) == package(ours, "v2")
    notes = [d.note for d in result.decisions if d.file == "kustomization.yaml" and d.note]
    lost = "has no effect: the local image is mirror.corp/x/web"
    assert notes == ([lost] if is_lost else [])
    result = merge(original, upstream, local, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)


def test_tag_moved_into_a_kustomization_collides_with_a_mirror() -> None:
    """The image would have none here, as its name is another one."""
    local = package("mirror.corp/x/web:v1")
    result = merge(package("quay.io/x/web:v1"), package("quay.io/x/web", "v2"), local)
    assert [(d.file, d.local) for d in collisions(result)] == [("web.yaml", "mirror.corp/x/web:v1")]


def test_override_renamed_locally_with_all_its_images_is_not_reported() -> None:
    original, upstream = (package("quay.io/x/web", tag) for tag in ("v1", "v2"))
    ours = "mirror.corp/x/web"
    local = package(ours, "v1", name=ours)
    result = merge(original, upstream, local)
    assert texts(local, result) == package(ours, "v2", name=ours)
    assert not any(d.note for d in result.decisions)


def test_note_names_the_intended_image() -> None:
    def files(registry: str, tag: str) -> Files:
        pods = "spec:\n  containers:\n    - name: web\n      image: {}/{}/web\n"
        image = "  - name: quay.io/{}/web\n    newTag: {}\n"
        return {
            "kustomization.yaml": "images:\n" + image.format("x", tag) + image.format("y", tag),
            "x.yaml": resource("x", pods.format(registry, "x"), kind="Pod"),
            "y.yaml": resource("y", pods.format(registry, "y"), kind="Pod"),
        }

    result = merge(files("quay.io", "v1"), files("quay.io", "v2"), files("mirror.corp", "v1"))
    notes = [d.note.rpartition(" ")[2] for d in result.decisions if d.note]
    assert notes == ["mirror.corp/x/web", "mirror.corp/y/web"]


OLD, NEW = "quay.io/x/web", "quay.io/y/web"
PINNED = package(f"{OLD}:v1", "v0", name=OLD)
OWN: dict[str, tuple[Files, Files, Files, bool]] = {
    "upstream renames the image": (package(f"{OLD}:v1"), package(f"{NEW}:v1"), PINNED, True),
    "upstream has a different tag for it": (
        package(f"{OLD}:v1", "v1", name=OLD),
        package(f"{NEW}:v1", "v1", name=OLD),
        PINNED,
        True,
    ),
    "upstream has the same entry": (PINNED, package(f"{NEW}:v1", "v0", name=OLD), PINNED, False),
    "a second container still has it": (
        package(f"{OLD}:v1"),
        package(f"{NEW}:v1"),
        PINNED | {"job.yaml": resource("job", f"image: {OLD}:v1\n", kind="Job")},
        False,
    ),
    "only the tag changes": (package(f"{OLD}:v1"), package(f"{OLD}:v2"), PINNED, False),
    "upstream has a different image": (
        package(f"{OLD}:v1"),
        package("quay.io/x/app:v1"),
        PINNED,
        False,
    ),
    "it matched no image before": (
        package(f"{OLD}:v1"),
        package(f"{NEW}:v1"),
        package(f"{OLD}:v1", "v0", name="quay.io/z/web"),
        False,
    ),
}


@pytest.mark.parametrize("name", OWN)
def test_local_tag_for_an_image_that_upstream_renames_is_reported(name: str) -> None:
    original, upstream, local, is_lost = OWN[name]
    notes = [(d.file, d.note) for d in merge(original, upstream, local).decisions if d.note]
    lost = ("kustomization.yaml", f"has no effect: the image is now {NEW}")
    assert notes == ([lost] if is_lost else [])
