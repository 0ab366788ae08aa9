"""A rule is inferred only from consistent evidence."""

import pytest

from pkgupdate.customize.inference import infer_rules
from pkgupdate.package.tree import MemoryTree
from pkgupdate.settings.customization import Customization
from tests.support.customized_copy import config_map, deployment


def inferred(original: list[str], local: list[str]) -> dict[str, dict[str, str]]:
    trees = [MemoryTree({"a.yaml": "---\n".join(side).encode()}) for side in (original, local)]
    return infer_rules(*trees, Customization()).sections


@pytest.mark.parametrize(
    ("local", "rules"),
    [
        ("x x x", {"namespaces": {"lb": "x"}}),
        ("x x", {"namespaces": {"lb": "x"}}),
        ("x x lb", {}),
        ("x x y", {}),
        ("x", {}),
        ("'{{ns}}' '{{ns}}' '{{ns}}'", {}),
    ],
)
def test_a_namespace_must_have_moved_as_a_whole(local: str, rules: object) -> None:
    moved = [config_map(name, space) for name, space in zip("abc", local.split(), strict=False)]
    assert inferred([config_map(name) for name in "abc"], moved) == rules


@pytest.mark.parametrize(
    ("local", "rules"),
    [
        ("m.io/q.io/o/a m.io/q.io/o/b m.io/g.io/p/c", {"*": "m.io/{registry}"}),
        ("m.io/o/a m.io/o/b m.io/p/c", {"*": "m.io"}),
        ("m.io/o/a m.io/o/b g.io/p/c", {"q.io": "m.io"}),
        ("m.io/x/a m.io/x/b g.io/p/c", {"q.io/o": "m.io/x"}),
        ("q.io/o/a q.io/o/b m.io/g.io/p/c", {"g.io": "m.io/g.io"}),
        ("m.io/o/a q.io/o/b g.io/p/c", None),
        ("q.io/o/a q.io/o/b m.io/p/c", None),
        ("docker.io/fork/a docker.io/fork/b g.io/p/c", None),
    ],
)
def test_a_mirror_is_the_widest_prefix_that_all_images_follow(local: str, rules: object) -> None:
    def workloads(images: str) -> list[str]:
        return [deployment(image[-1], f"{image}:v1") for image in images.split()]

    assert (
        inferred(workloads("q.io/o/a q.io/o/b g.io/p/c"), workloads(local)).get("registries")
        == rules
    )


@pytest.mark.parametrize(
    ("count", "key", "is_rule"),
    [
        (5, "team", True),
        (4, "team", False),
        (1, "team", False),
        (5, "config.kubernetes.io/index", False),
    ],
)
def test_a_label_must_be_on_every_resource(count: int, key: str, is_rule: bool) -> None:
    original = [config_map(name) for name in "abcde"]
    labelled = [text.replace("  name:", f"  labels: {{{key}: net}}\n  name:") for text in original]
    rules = inferred(original, labelled[:count] + original[count:])
    assert rules == ({"labels": {key: "net"}} if is_rule else {})
