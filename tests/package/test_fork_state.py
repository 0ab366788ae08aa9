"""State of a fork that an update must not lose or mix: inventory, pins, names and headers."""

from pathlib import Path

import pytest

from pkgupdate import Policy, Target, merge_package

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: pkg\n"


def merge(*sides: dict[str, str], **options):
    trees = [{path: text.encode() for path, text in side.items()} for side in sides]
    merged = merge_package(*trees, policy=Policy(**options))
    files = sides[2] | {c.path: c.after and c.after.content.decode() for c in merged.changes}
    collisions = [d for d in merged.decisions if d.kind == "collision"]
    return {path: text for path, text in files.items() if text}, collisions


def config_map(name: str, value: str = "x") -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n  a: {value}\n"


@pytest.mark.parametrize("path", ["Kptfile", "sub/Kptfile"])
def test_the_inventory_belongs_to_the_fork(path: str) -> None:
    (case,) = (Path(__file__).parents[2] / "testdata/cases/rules").glob("N14-*")
    sides = [{path: (case / s / "Kptfile").read_text()} for s in ("original", "upstream", "local")]
    assert merge(*sides) == (sides[2], [])


def test_a_fork_without_an_inventory_does_not_get_one() -> None:
    fork = {"Kptfile": KPTFILE}
    assert merge(fork, {"Kptfile": KPTFILE + "inventory:\n  name: a\n"}, fork) == (fork, [])


@pytest.mark.parametrize(
    ("options", "winner"),
    [
        ({}, "v5"),
        ({"on_conflict": "upstream"}, "v2"),
        ({"on_conflict": "upstream", "protected": [Target("ConfigMap/db", "data.a")]}, "v5"),
    ],
)
def test_ref_and_contents_of_a_subpackage_come_from_one_side(options: dict, winner: str) -> None:
    def package(ref: str) -> dict[str, str]:
        git = f"{{repo: 'https://example.com/db', directory: /, ref: {ref}}}"
        return {
            "Kptfile": KPTFILE,
            "db/Kptfile": f"{KPTFILE}upstream:\n  type: git\n  git: {git}\n",
            "db/db.yaml": config_map("db", ref),
            f"db/{ref}.txt": ref,
        }

    files, collisions = merge(*map(package, ("v1", "v2", "v5")), **options)
    assert files == package(winner)
    assert len(collisions) == ("protected" not in options)


def test_removing_the_setter_of_a_rendered_name_collides() -> None:
    def package(store: str, comment: str = " # kpt-set: ${store}") -> dict[str, str]:
        function = f"    - image: apply-setters:v0.2\n      configMap:\n        store: {store}\n"
        return {
            "Kptfile": f"{KPTFILE}pipeline:\n  mutators:\n{function}",
            "store.yaml": config_map(store + comment),
        }

    upstream = package("audit", "") | {"user.yaml": config_map("user", "audit")}
    files, (collision,) = merge(package("audit"), upstream, package("audit-123"))
    assert collision.path == ("metadata", "name")
    assert files["store.yaml"] == package("audit-123")["store.yaml"]
    assert not merge(package("audit"), upstream, package("audit"))[1]


@pytest.mark.integration
@pytest.mark.parametrize("top", ["# ours\n", "# ours\n\n", "# ours\n---\n", "---\n# ours\n"])
@pytest.mark.parametrize("licence", ["", "# Copyright\n"])
@pytest.mark.parametrize("target", ["all.yaml", "a.yaml", "b.yaml"])
@pytest.mark.parametrize("edited", ["a", "b"])
def test_a_header_comment_survives_joining_files(
    top: str, licence: str, target: str, edited: str
) -> None:
    original = {f"{name}.yaml": licence + config_map(name) for name in "ab"}
    upstream = {target: f"{licence}{config_map('a')}---\n{config_map('b')}"}
    files, _ = merge(
        original, upstream, original | {f"{edited}.yaml": licence + top + config_map(edited)}
    )
    assert "".join(files.values()).count("# ours") == 1
    assert files[target].count("kind: ConfigMap") == 2


@pytest.mark.parametrize("own", ["", "inventory:\n  name: old\n"])
def test_an_unedited_subpackage_keeps_its_inventory(own: str) -> None:
    fork, upstream = ({"db/Kptfile": KPTFILE + text} for text in (own, "inventory:\n  name: a\n"))
    assert merge(fork, upstream, fork) == (fork, [])
