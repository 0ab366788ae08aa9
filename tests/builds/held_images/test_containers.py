import pytest

from pkgupdate.builds.held_images.containers import containers_of
from pkgupdate.package.model.manifests import split_manifests


@pytest.mark.parametrize(
    ("kind", "body", "expected"),
    [
        ("Pod", "spec: {containers: [{name: web, image: 'web:1'}]}", [("web", "web:1")]),
        ("Pod", "spec: {containers: [{name: web, image: 'web:${TAG}'}]}", [("web", "web:${TAG}")]),
        ("Prometheus", "spec: {image: 'prometheus:3'}", [("spec.image", "prometheus:3")]),
        ("Pod", "spec: {containers: [{name: web, image: '{{ .Values.image }}'}]}", []),
        ("CustomResourceDefinition", "spec: {default: {image: 'web:1'}}", []),
        ("ConfigMap", "data: {image: 'web:1'}", []),
    ],
)
def test_an_image_field_counts_unless_it_is_data_or_a_template(kind, body, expected):
    text = f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: web}}\n{body}\n"
    (resource,) = split_manifests("web.yaml", text)
    assert [(c.name, "".join(c.image)) for c in containers_of(resource)] == expected
