"""An item that both sides added or changed appears once, whatever form its key has."""

from itertools import product

import pytest
import yaml

from pkgupdate import Policy
from tests.merge.helpers import merge

LEVELS = [f"--level{sign}{value}" for sign in ("=", ", ") for value in ("info", "warn", "debug")]


@pytest.mark.integration
@pytest.mark.parametrize("winner", ["upstream", "local"])
@pytest.mark.parametrize("original", ["", "--level=info", "--level, info"])
def test_a_flag_keeps_one_value_in_either_form(original: str, winner: str) -> None:
    for upstream, local in product(LEVELS, LEVELS):
        lists = f"[run, {original}]", f"[run, {upstream}, --up]", f"[run, {local}, --own]"
        merged = merge(*(f"args: {items}\n" for items in lists), Policy(on_conflict=winner))
        old, theirs, ours = (flag[8:].strip() for flag in (original, upstream, local))
        collides = len({old, theirs, ours}) == 3
        if ("=" in upstream) == ("=" in local) != ("=" in original):  # both rewrote the flag
            collides = theirs != ours
        value = theirs if (winner == "upstream" if collides else ours == old) else ours
        words = " ".join(yaml.safe_load(merged.text)["args"]).replace("=", " ").split()
        assert words[:3] == ["run", "--level", value], lists
        assert sorted(words[3:]) == ["--own", "--up"]
        assert len(merged.collisions) == collides


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "upstream", "local", "is_one"),
    [
        ("A=1", "OPTS=-Da=1", "OPTS=-Da=2", True),
        ("--a", "--v=1", "-v=2", True),
        ("--a", "--tls", "--tls=false", True),
        ("--a", "--color", "--no-color", True),
        ("--a", "--log_dir=a", "--log-dir=b", True),
        ("--a", "--port 80", "--port=81", True),
        ("--a", "--set=b=1", "--set=b=2", True),
        ("--a", "-Xmx1g", "-Xmx2g", True),
        ("--a", "-Xmx1g", "-Xms1g", False),
        ("{a: 1}", "{destination: {host: b}, w: 1}", "{destination: {host: b}, w: 2}", True),
        ("{a: 1}", "{destination: {host: b}}", "{destination: {host: b, subset: x}}", False),
        ("{a: 1}", "{name: b, kind: Service, weight: 1}", "{name: b, weight: 2}", True),
        ("A=1", "B=1", "C=1", False),
        ("--set, a=1", "--set, b=1", "--set, c=1", False),
        ("{name: a}", "{name: b, id: x}", "{name: c, id: x}", True),
        ("{run: a}", "{name: b, run: x}", "{name: b, run: z}", True),
        ("{name: a}", "{name: b, alias: x}", "{name: b}", False),
        ("{name: a, port: 1}", "{name: a, port: 2}", "{name: a, port: 3}", False),
        ("{alert: a}", "{alert: b, for: 1m}", "{alert: b, for: 2m}", True),
        ("{alert: a}", "{alert: b, labels: {s: 1}}", "{alert: b, labels: {s: 2}}", False),
        ("{A: {}}, {B: {}}", "{C: {x: 1}}", "{C: {x: 2}}", True),
        ("{configMapRef: {}}", "{secretRef: {name: a}}", "{secretRef: {name: b}}", False),
        pytest.param(
            "{configMap: {}}, {downwardAPI: {}}",
            "{secret: {name: tls}}",
            "{secret: {name: token}}",
            False,
            id="only-keys-that-are-kubernetes-fields",
        ),
        pytest.param(
            "{lint-yaml: {}}, {service: {}}",
            "{deploy-web: {retries: 1}}",
            "{deploy-web: {retries: 2}}",
            True,
            id="only-keys-of-which-one-is-a-kubernetes-field",
        ),
        pytest.param(
            "{lint-yaml: {}}, {test-web: {}}, [cleanup]",
            "{deploy-web: {retries: 1}}",
            "{deploy-web: {retries: 2}}",
            False,
            id="only-keys-beside-an-item-that-is-not-a-map",
        ),
        pytest.param(
            "{alert: DiskFull, expr: free < 10}",
            "{alert: DiskFull, expr: inodes < 10}",
            "{alert: DiskFull, expr: readonly > 0}",
            False,
            id="key-that-an-old-item-has-too",
        ),
        (
            "{action: x}",
            "{action: drop, source_labels: [a, b]}",
            "{action: drop, source_labels: [a]}",
            True,
        ),
    ],
)
def test_additions_with_one_key_collide(old: str, upstream: str, local: str, is_one: bool) -> None:
    merged = merge(f"[{old}]\n", f"[{old}, {upstream}]\n", f"[{old}, {local}]\n")
    expected = f"[{old}, {upstream}]" if is_one else f"[{old}, {local}, {upstream}]"
    assert yaml.safe_load(merged.text) == yaml.safe_load(expected)
    assert bool(merged.collisions) is is_one


def test_a_moved_and_edited_item_without_a_key_collides_with_its_deletion() -> None:
    rest, item = "{a: 1}, {b: 2}", "{size: 1, zone: 2}"
    merged = merge(f"[{item}, {rest}]", f"[{rest}]", f"[{rest}, {item[:-1]}, more: 3}}]")
    assert [d.rule for d in merged.collisions] == ["delete-edit"]


@pytest.mark.parametrize("tagged", ["!If [a, {b: [c]}]", "!Sub {a: [b]}"])
@pytest.mark.parametrize(
    "form",
    [
        "{%s: {x: %s, url: a/b, n: %d}}",
        "[{name: %s, x: %s, url: a/b, n: %d}]",
        "[{host: %s, x: [%s], url: a/b, n: %d}]",
    ],
)
def test_rename_detection_accepts_tagged_collections(form: str, tagged: str) -> None:
    sides = (form % (name, tagged, n) for name, n in (("Old", 1), ("New", 1), ("Old", 2)))
    assert merge(*sides).text == form % ("New", tagged, 2)


@pytest.mark.parametrize(("item", "count"), [("make all -j1", 1), ("10.0.0.1", 0)])
def test_a_moved_and_edited_command_collides_with_its_deletion(item: str, count: int) -> None:
    assert len(merge(f"[{item}, a, b]", "[a, b]", f"[a, b, {item}6]").collisions) == count
