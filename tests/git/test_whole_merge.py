"""A merge of the whole package settles Git's conflicts, unless it would have to guess."""

import pytest

from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import GitTree
from pkgupdate.git.resolve.readings import Readings
from pkgupdate.git.resolve.whole_merge import WholeMerge
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import FileKind, FileState


def tree(files):
    states = {
        f"p/{name}": FileState.whole(FileKind.FILE, text.encode()) for name, text in files.items()
    }
    return GitTree(Git(), {}).with_files(states)


@pytest.fixture
def resolve(tmp_path):
    """Git has left a conflict in each file that differs between the branches."""

    def run(base, theirs, ours):
        sides = Sides(base, theirs, ours).map(tree)
        current = Readings(sides.upstream, sides.local)
        merge = WholeMerge(tmp_path / "p", "p", set(), sides, current, Policy())
        return merge.result(set()), [doubt.check for doubt in merge.doubts]

    return run


def settings(name="web", **changes):
    data = dict.fromkeys(("color", "level", "region", "size", "zone"), "old") | changes
    lines = "".join(f"  {key}: {value}-{key}\n" for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n{lines}"


@pytest.mark.parametrize(
    "texts",
    [
        pytest.param([settings(), settings(color="new"), settings(level="new")], id="a resource"),
        pytest.param(["a: old\nb: old\n", "a: new\nb: old\n", "a: old\nb: new\n"], id="non-KRM"),
    ],
)
def test_edits_of_neighbouring_fields_are_settled(resolve, texts):
    readings, doubts = resolve(*({"a.yaml": text} for text in texts))
    assert (readings.open_paths, doubts) == (set(), [])
    assert readings.ours.read("p/a.yaml").count(b"new") == 2


def test_a_collision_stays_open(resolve):
    readings, _ = resolve(*({"a.yaml": settings(color=color)} for color in ("old", "red", "blue")))
    assert readings.open_paths == {"p/a.yaml"}


def test_an_edit_follows_a_resource_to_a_different_file(resolve):
    readings, _ = resolve(
        {"a.yaml": settings()}, {"b.yaml": settings()}, {"a.yaml": settings(level="own")}
    )
    assert (readings.open_paths, list(readings.ours.entries)) == (set(), ["p/b.yaml"])
    assert readings.ours.read("p/b.yaml").decode() == settings(level="own")


def test_gits_conflict_stays_where_a_rename_is_only_a_guess(resolve):
    texts = settings(), settings("shop"), settings(level="own")
    readings, doubts = resolve(*({"a.yaml": text} for text in texts))
    assert (readings.open_paths, doubts) == ({"p/a.yaml"}, ["heuristic-match"])


def test_a_guess_leaves_no_conflict_in_a_different_file(resolve):
    readings, _ = resolve(
        {"a.yaml": settings(), "b.yaml": "a: 1\nb: 1\n"},
        {"a.yaml": settings("shop"), "b.yaml": "a: 2\nb: 1\n"},
        {"a.yaml": settings(level="own"), "b.yaml": "a: 1\nb: 2\n"},
    )
    assert readings.open_paths == {"p/a.yaml"}


def listing(files, *entries):
    lines = "".join(f"- {entry}\n" for entry in ("keep.yaml", *entries))
    return files | {"keep.yaml": "kind: Namespace\n", "kustomization.yaml": f"resources:\n{lines}"}


@pytest.mark.integration
@pytest.mark.parametrize("order", [list, reversed], ids=["theirs renames", "ours renames"])
@pytest.mark.parametrize(("file", "entry"), [("a.yaml", "a.yaml"), ("extra/a.yaml", "extra")])
def test_a_resource_that_one_branch_deletes_and_one_renames_stays_open(resolve, order, file, entry):
    folder = {"extra/kustomization.yaml": "resources: [a.yaml]\n"} if entry != file else {}
    base = listing({file: settings()} | folder, entry)
    branches = listing({"b.yaml": settings("shop", zone="new")}, "b.yaml"), listing({})
    readings, doubts = resolve(base, *order(branches))
    assert "p/kustomization.yaml" in readings.open_paths
    assert doubts


def shop(replicas, variable="DB_URL", config="web"):
    text = (
        "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\n"
        f"spec:\n  replicas: {replicas}\n  template:\n    spec:\n      containers:\n"
        "      - name: main\n        env:\n        - name: MODE\n          value: fast\n"
    )
    if variable:
        text += f"        - name: {variable}\n          value: postgres://db.example/shop\n"
    return f"{text}---\n{settings(config)}" if config else text


@pytest.mark.integration
@pytest.mark.parametrize("is_swapped", [False, True])
@pytest.mark.parametrize(("item", "new_name"), [("variable", "DATABASE_URL"), ("config", "site")])
def test_a_deleted_item_that_seems_renamed_is_asked_beside_a_collision(
    resolve, item, new_name, is_swapped
):
    branches = [shop(2, **{item: new_name}), shop(5, **{item: ""})]
    if is_swapped:
        branches.reverse()
    readings, _ = resolve(*({"a.yaml": text} for text in (shop(1), *branches)))
    assert [tree.read("p/a.yaml").decode() for tree in readings] == branches


def test_a_doubt_hides_no_collision_that_lines_would_merge(resolve):
    theirs = shop(1, variable="DATABASE_URL").replace("kind: Dep", "note: theirs\nkind: Dep")
    ours = shop(1, variable="").replace("\nspec:", "\nnote: ours\nspec:")
    readings, _ = resolve(*({"a.yaml": text} for text in (shop(1), theirs, ours)))
    assert readings.open_paths == {"p/a.yaml"}
    assert [tree.read("p/a.yaml").count(b"note:") for tree in readings] == [1, 1]
