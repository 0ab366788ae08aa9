import pytest

from pkgupdate.builds.held_images.scan import ImageScan


def scan_of(path, old, new):
    scan = ImageScan()
    scan.add_change(path, old, new)
    return scan


@pytest.mark.parametrize(
    "template",
    [
        "image: web:V\n",
        "image: web:V\r\n",
        '{"image":"web:V"}',
        "{name: web, image: 'web:V'}",
        "image: # the server\n  web:V\n",
        "image: >-\n  web:V\n",
        "image: &server !!str web:V\n",
        "x: &server web:V\nimage: *server\n",
        r'patch: "image: \"web:V\"\n"',
        '[{"op":"replace","path":"/spec/image","value":"web:V"}]',
        "- op: replace\n  path: /spec/containers/0/image\n  value: web:V\n",
    ],
)
def test_a_raise_is_noticed_in_any_style(template):
    assert scan_of("web.yaml", template.replace("V", "1"), template.replace("V", "2")).may_raise


@pytest.mark.parametrize(
    ("path", "old", "new", "expected"),
    [
        ("web.yaml", "image: web:1\nreplicas: 1", "image: web:1\nreplicas: 2", False),
        ("web.yaml", "image: web:1", "image: web:1\nimage: proxy:1", False),
        ("web.yaml", "image: web:1\nimage: proxy:1", "image: web:1", False),
        ("crd.yaml", "image:\n  type: string", "image:\n  description: x", False),
        ("web.yaml", "image: web:1\nimage: web:2", "image: web:2\nimage: web:1", True),
        ("kustomization.yaml", "newTag: 1", "newTag: 2", True),
        ("kustomization.yaml", "resources: [a]", "resources: [a, b]", False),
        ("kustomization.yaml", "path: /image\nvalue: web:1", "path: /image\nvalue: web:2", True),
        ("kustomization.yaml", "x: &t 1\nnewTag: *t", "x: &t 2\nnewTag: *t", True),
        ("values.yaml", "version: 1", "version: 2", True),
        ("Chart.yaml", "appVersion: 1", "appVersion: 2", True),
        ("Chart.yaml", "version: 1", "version: 2", False),
    ],
)
def test_only_a_changed_version_may_be_a_raise(path, old, new, expected):
    assert scan_of(path, old, new).may_raise is expected


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        ("web.yaml", "image: mirror.example.net/web:2\nimage: proxy:1", False),
        ("kustomization.yaml", "resources: [web.yaml]", False),
        ("copy.yaml", "image: web:1", True),
        ("web.yaml", "image: web:0.9", True),
        ("kustomization.yaml", "images: [{name: web, newTag: '1'}]", True),
    ],
)
def test_files_with_only_upstreams_new_images_hold_nothing(path, text, expected):
    scan = scan_of("web.yaml", "image: web:1\nimage: proxy:1", "image: web:2\nimage: proxy:1")
    assert scan.may_hold([(path, text)]) is expected
