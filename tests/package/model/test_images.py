import pytest

from pkgupdate.package.model.images import overridden_image
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.references.image_ref import split_image


@pytest.mark.parametrize(
    ("image", "entry", "expected"),
    [
        ("web:1", {"name": "web", "newTag": "2"}, "web:2"),
        ("web:1", {"name": "web:1", "newName": "own"}, "own:1"),
        ("web:1", {"name": "db", "newTag": "2"}, "web:1"),
        ("web:1", {"name": "web", "digest": "sha256:ab"}, "web@sha256:ab"),
        ("web:1", {"name": "web", "tagSuffix": "-arm64"}, "web:1-arm64"),
        ("web", {"name": "web", "tagSuffix": "arm64"}, "web:arm64"),
    ],
)
def test_an_images_entry_changes_the_image_that_it_names(image, entry, expected):
    kustomization = Kustomization("kustomization.yaml", {"images": [entry]})
    assert "".join(overridden_image(split_image(image), kustomization)) == expected
