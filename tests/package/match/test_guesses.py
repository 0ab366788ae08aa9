"""A change that follows a heuristic match is reported, and collides under exact matching."""

import json
from pathlib import Path

import pytest
import yaml

from pkgupdate import PkgUpdateError, Policy
from tests.package.support import CASES, Files, collisions, merge, resource, texts

EXACT = Policy(matching="exact")
BACKUP = "backups:\n- database: scratch\n  schedule: 0 3 * * *\n  bucket: s3://b\n  keep: 1\n"
TASK = "tasks:\n- name: scratch\n  taskRef: {name: make}\n  keep: 1\n"
JOB = "jobs:\n  scratch:\n    run: make all\n    dir: src/app\n    keep: 1\n"
BUILD = resource("scratch", "spec:\n  source: git/shop\n  file: Make\n  keep: 1\n", kind="Build")
NOTES = "keep: 1\n" + "".join(f"line{i}: text {i}\n" for i in range(9)) + "last: scratch\n"
KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: scratch}\n"
WEB = BUILD.replace("scratch", "web")


def embedded(text: str, kind: str = "ConfigMap", field: str = "data") -> str:
    lines = "".join(f"    {line}\n" for line in text.splitlines())
    return resource("config", f"{field}:\n  c.yaml: |\n{lines}", kind=kind)


GUESSES: dict[str, Files] = {
    "unkeyed item": {"a.yaml": BACKUP},
    "keyed item": {"a.yaml": TASK},
    "map key": {"a.yaml": JOB},
    "item in a string": {"a.yaml": embedded(TASK)},
    "resource": {"a.yaml": BUILD},
    "resource among others": {"a.yaml": f"{resource('a')}---\n{BUILD}---\n{resource('b')}"},
    "namespace": {"a.yaml": WEB.replace("spec:", "  namespace: scratch\nspec:")},
    "non-KRM file": {"scratch.yaml": NOTES},
    "text file": {"scratch.txt": NOTES},
}


def replaced(files: Files, old: str, new: str) -> Files:
    return {path.replace(old, new): str(text).replace(old, new) for path, text in files.items()}


def versions(original: Files, side: str = "upstream") -> tuple[Files, Files, Files]:
    """Rename `scratch` on one side and edit it on the other."""
    renamed, edited = (
        replaced(original, "scratch", "payments"),
        replaced(original, "keep: 1", "keep: 9"),
    )
    return (original, renamed, edited) if side == "upstream" else (original, edited, renamed)


def warnings(result) -> list[str]:
    return [w.message for w in result.warnings if w.check == "heuristic-match"]


@pytest.mark.integration
@pytest.mark.parametrize("side", ["upstream", "local"])
@pytest.mark.parametrize("name", GUESSES)
def test_edit_applied_through_a_heuristic_match_is_reported(name: str, side: str) -> None:
    sides = versions(GUESSES[name], side)
    result = merge(*sides)
    assert texts(sides[2], result) == replaced(versions(sides[0])[1], "keep: 1", "keep: 9")
    assert not collisions(result)
    [message] = warnings(result)
    assert "scratch" in message and "payments" in message and f"the {side} " in message
    [match] = {p.matched_by for d in result.decisions for p in d.places} - {None}
    assert match.basis == "heuristic" and 0 < match.score <= 1


@pytest.mark.integration
@pytest.mark.parametrize("side", ["upstream", "local"])
@pytest.mark.parametrize("name", GUESSES)
def test_exact_matching_collides_instead_of_guessing(name: str, side: str) -> None:
    sides = versions(GUESSES[name], side)
    result = merge(*sides, EXACT)
    assert collisions(result) and not warnings(result)
    assert texts(sides[2], result) != texts(sides[2], merge(*sides))
    theirs = merge(*sides, Policy(matching="exact", on_conflict="upstream"))
    assert side == "local" or texts(sides[2], theirs) == sides[1]


@pytest.mark.integration
@pytest.mark.parametrize("policy", [Policy(), EXACT])
@pytest.mark.parametrize("name", GUESSES)
def test_heuristic_match_without_edits_is_silent(name: str, policy: Policy) -> None:
    original, renamed, _ = versions(GUESSES[name])
    for local in (original, renamed):
        result = merge(original, renamed, local, policy)
        assert texts(local, result) == renamed
        assert not warnings(result) and not collisions(result)


@pytest.mark.parametrize("side", ["upstream", "local"])
def test_a_subpackage_matched_by_its_objects_is_reported(side: str) -> None:
    sides = versions({"scratch/Kptfile": KPTFILE, "scratch/web.yaml": WEB}, side)
    assert len(warnings(merge(*sides))) == 1
    exact = merge(*sides, EXACT)  # identity alone finds a resource that upstream moved
    assert bool(collisions(exact)) is (side == "local") and not warnings(exact)


@pytest.mark.parametrize("is_local", [False, True])
def test_an_addition_follows_a_guessed_directory(is_local: bool) -> None:
    original: Files = {f"old/{name}.yaml": resource(name) for name in "abc"}
    renamed: Files = {f"new/{name}.yaml": resource(name) for name in "ab"}
    extended = original | {"old/d.txt": "d\n"}
    sides = (original, extended, renamed) if is_local else (original, renamed, extended)
    followed, exact = merge(*sides), merge(*sides, EXACT)
    assert "new/d.txt" in texts(sides[2], followed) and len(warnings(followed)) == 1
    assert "old/d.txt" in texts(sides[2], exact) and len(collisions(exact)) == 1


def test_a_file_that_both_sides_renamed_and_edited_collides() -> None:
    original, upstream, edited = versions({"scratch.txt": NOTES})
    assert collisions(merge(original, upstream, {"own.txt": edited["scratch.txt"]}, EXACT))


@pytest.mark.integration
@pytest.mark.parametrize(
    "original",
    [
        {"scratch/a.yaml": WEB},
        {"a.yaml": "- {alert: Down, expr: scratch, keep: 1}\n- {alert: Slow}\n"},
        {"a.yaml": "- {name: a, expr: scratch, keep: 1}\n"},
    ],
)
@pytest.mark.parametrize("side", ["upstream", "local"])
def test_exact_and_declared_matches_carry_edits_silently(original: Files, side: str) -> None:
    sides = versions(original, side)
    for result in (merge(*sides), merge(*sides, EXACT)):
        assert texts(sides[2], result) == replaced(versions(original)[1], "keep: 1", "keep: 9")
        assert not warnings(result) and not collisions(result)


def test_deletion_applied_through_a_heuristic_match_is_reported() -> None:
    sides = {"a.yaml": BUILD}, {"a.yaml": BUILD.replace("scratch", "my-scratch")}, {}
    sides = [replaced(side, "git/shop", "git/scratch") for side in sides]
    assert not merge(*sides).changes and warnings(merge(*sides))
    assert collisions(merge(*sides, EXACT))


def test_a_deletion_follows_a_regrouped_entry() -> None:
    rule = "- {host: shop.example, paths: [%s]}\n"
    lists = rule % "/a" + rule % "/b, /c", rule % "/a, /b, /c", rule % "/b, /c"
    sides = [{"a.yaml": text} for text in lists]
    assert warnings(merge(*sides)) and not collisions(merge(*sides))
    assert collisions(merge(*sides, EXACT))


def test_the_same_rename_on_both_sides_collides_without_a_duplicate() -> None:
    original, renamed, _ = versions({"a.yaml": BUILD})
    local = replaced(renamed, "keep: 1", "keep: 9")
    result = merge(original, replaced(renamed, "Make", "Bake"), local, EXACT)
    assert texts(local, result) == local and len(collisions(result)) == 1


def test_a_warning_names_nothing_inside_a_secret() -> None:
    result = merge(*versions({"a.yaml": embedded(TASK, "Secret", "stringData")}))
    assert warnings(result)
    assert "scratch" not in repr(result.warnings) and "payments" not in repr(result.warnings)


@pytest.mark.parametrize(
    "text", [BUILD, BUILD.replace("git/shop", "git/web").replace("scratch", "web")]
)
def test_kpt_compat_does_not_guess_resource_renames(text: str) -> None:
    original: Files = {"a.yaml": text}
    sides = original, replaced(original, "name: ", "name: my-"), versions(original)[2]
    assert not collisions(merge(*sides))
    assert collisions(merge(*sides, Policy(kpt_compat=True)))


@pytest.mark.parametrize(
    "text",
    [
        BACKUP.replace("database", "tenant"),
        TASK.replace("tasks", "users"),
        JOB.replace("jobs", "tenants"),
        BUILD.replace("Build", "ServiceAccount"),
        "subjects:\n- {kind: ServiceAccount, name: scratch, namespace: ops, keep: 1}\n",
    ],
)
def test_an_edit_never_follows_to_a_different_principal(text: str) -> None:
    sides = versions({"a.yaml": text})
    result = merge(*sides)
    merged = texts(sides[2], result)["a.yaml"]
    assert collisions(result)
    assert all(word in merged for word in ("scratch", "keep: 9", "payments", "keep: 1"))


def test_an_unknown_mode_is_refused() -> None:
    with pytest.raises(PkgUpdateError, match="matching"):
        Policy(matching="fuzzy")


def read(path: Path) -> Files:
    return (
        {f.name: f.read_text() for f in path.iterdir()}
        if path.is_dir()
        else {"a.yaml": path.read_text()}
    )


@pytest.mark.integration
@pytest.mark.parametrize("case", sorted((CASES / "matching").iterdir()), ids=lambda p: p.name)
def test_matching_case_gives_the_expected_result(case: Path) -> None:
    settings = json.loads((case / "case.json").read_text())
    sides = [read(next(case.glob(f"{side}*"))) for side in ("original", "upstream", "local")]
    result = merge(*sides)

    def comparable(files: Files) -> object:
        is_exact = settings["compare"] == "bytes"
        return files if is_exact else {p: [*yaml.safe_load_all(t)] for p, t in files.items()}

    assert comparable(texts(sides[2], result)) in [
        comparable(read(p)) for p in case.glob("expected*")
    ]
    assert len(collisions(result)) == settings["expected_conflicts"]
    assert all(word in repr(collisions(result)) for word in settings["must_report"])


@pytest.mark.parametrize("image", ["nginx", "redis"])
def test_labels_may_follow_the_new_name_of_a_workload(image: str) -> None:
    text = (
        "apiVersion: v1\nkind: Pod\nmetadata: {{name: {0}, labels: {{a: {0}, b: {0}}}}}\n"
        "spec: {{priority: {1}, hostname: {0}, containers: [{{name: {0}, image: {2}}}]}}\n"
    ).format
    sides = ("web", 1, "nginx"), ("web", 2, "nginx"), ("shop", 1, image)
    original, upstream, local = ({"a.yaml": text(*side)} for side in sides)
    result, follows = merge(original, upstream, local), image == "nginx"
    assert texts(local, result) == {"a.yaml": text("shop", 2 if follows else 1, image)}
    assert ("heuristic-match" if follows else "possible-rename") in {
        w.check for w in result.warnings
    }


def in_namespaces(keep: int = 1, **namespaces: str) -> Files:
    """Return a file for each kind, whose object is in the given namespace."""
    text = "apiVersion: v1\nkind: {}\nmetadata:\n  name: web\n{}spec: {{keep: {}, a: b, c: d}}\n"
    return {
        f"{kind}.yaml": text.format(kind, f"  namespace: {space}\n" if space else "", keep)
        for kind, space in namespaces.items()
    }


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after", "is_guess"),
    [
        (("a", "a", ""), ("b", "b", ""), False),
        (("", "", ""), ("b", "b", ""), False),
        (("a", "a", "a"), ("a", "a", ""), False),
        (("a", "a", ""), ("b", "a", ""), True),
        (("a", "a", ""), ("b", "c", ""), True),
    ],
)
def test_consistent_namespace_move_is_not_a_guess(before, after, is_guess: bool) -> None:
    old, new = (
        dict(zip(("Service", "Pod", "ClusterRole"), s, strict=True)) for s in (before, after)
    )
    local = in_namespaces(**new)
    result = merge(in_namespaces(**old), in_namespaces(9, **old), local)
    assert texts(local, result) == in_namespaces(9, **new)
    assert bool(warnings(result)) == is_guess


def objects(names: str, keep: int = 1) -> Files:
    """Return one file with a Service for each NAMESPACE/NAME."""
    text = "apiVersion: v1\nkind: Service\nmetadata: {{namespace: {}, name: {}}}\n"
    spec = f"spec: {{keep: {keep}, a: b, c: d}}\n"
    return {"all.yaml": "---\n".join(text.format(*n.split("/")) + spec for n in names.split())}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after", "is_guess"),
    [
        pytest.param("a/x a/y a/z", "b/x b/y", False, id="most-objects-moved"),
        pytest.param("a/x a/y default/z", "default/x default/y default/z", False, id="to-default"),
        pytest.param("a/x a/y a/p a/q a/r", "b/x b/y", True, id="most-objects-removed"),
        pytest.param("a/x a/y b/z", "b/x b/y b/z", True, id="destination-has-an-owner"),
        pytest.param("a/x a/y", "b/x b/y a/z", True, id="namespace-still-used"),
        pytest.param(
            "a/x a/y default/x default/y", "b/x b/y default/x default/y", True, id="tenants"
        ),
    ],
)
def test_shared_names_alone_do_not_confirm_a_namespace_move(before, after, is_guess: bool) -> None:
    result = merge(objects(before), objects(after), objects(before, keep=9))
    assert ("heuristic-match" in {w.check for w in result.warnings}) == is_guess


@pytest.mark.parametrize("adds_file", [False, True])
def test_a_guessed_directory_is_reported_only_for_files_that_depend_on_it(adds_file: bool) -> None:
    def listing(*names: str) -> str:
        return f"kind: Kustomization\nresources: [{', '.join(names)}]\n"

    files = {f"{name}.yaml": resource(name, "data: {keep: 1}\n") for name in "abc"}
    original = {**files, "kustomization.yaml": listing(*files)}
    local = {
        "namespaced/a.yaml": files["a.yaml"],
        "namespaced/b.yaml": files["b.yaml"],
        "namespaced/kustomization.yaml": listing("a.yaml", "b.yaml"),
        "cluster/c.yaml": files["c.yaml"],
    }
    added = {"d.yaml": resource("d")} if adds_file else {}
    result = merge(original, {**replaced(original, "keep: 1", "keep: 2"), **added}, local)
    expected = {**local, **{f"namespaced/{name}": text for name, text in added.items()}}
    assert texts(local, result) == replaced(expected, "keep: 1", "keep: 2")
    assert len(warnings(result)) == adds_file
