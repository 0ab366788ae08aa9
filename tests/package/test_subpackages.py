"""Subpackages that are added, deleted, moved or renamed."""

import pytest

from pkgupdate.merge.decisions import Kind, Subject
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.package.model.subpackages import package_dirs, without_directories
from tests.package.support import Files, collisions, merge, resource, texts, tree


def kptfile(name: str, extra: str = "") -> str:
    return f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {name}\n{extra}"


ROOT: Files = {"Kptfile": kptfile("root"), "a.yaml": resource("a")}
SUB: Files = {"sub/Kptfile": kptfile("sub"), "sub/x.yaml": resource("x"), "sub/t.txt": "t\n"}
DEEP: Files = {"sub/deep/Kptfile": kptfile("deep"), "sub/deep/y.yaml": resource("y")}
EDITED: Files = {"sub/x.yaml": resource("x", 'data:\n  A: "mine"\n')}
CHANGED: Files = {"sub/x.yaml": resource("x", 'data:\n  A: "new"\n')}
TWO = resource("x", 'data:\n  A: "1"\n  B: "2"\n')
OWN = {"sub/mine.yaml": resource("mine")}
FETCHED: Files = {
    "sub/Kptfile": "kind: Kptfile\napiVersion: kpt.dev/v1\nmetadata:\n  name: sub\n",
    "sub/x.yaml": resource("x").replace("metadata:", "metadata: # kpt-merge: /x"),
}
BEFORE: Files = ROOT | SUB | DEEP


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected", "kinds"),
    [
        pytest.param(ROOT, BEFORE, ROOT, BEFORE, [], id="new"),
        pytest.param(BEFORE, ROOT, BEFORE, ROOT, [Kind.APPLIED], id="deleted-unchanged"),
        pytest.param(BEFORE, ROOT, BEFORE | FETCHED, ROOT, [Kind.APPLIED], id="deleted-as-fetched"),
        pytest.param(BEFORE, ROOT, BEFORE | EDITED, BEFORE | EDITED, [Kind.COLLISION], id="edited"),
        pytest.param(BEFORE, ROOT, BEFORE | OWN, BEFORE | OWN, [Kind.COLLISION], id="added-to"),
        pytest.param(BEFORE, BEFORE, ROOT, ROOT, [], id="deleted-locally"),
        pytest.param(BEFORE, BEFORE | CHANGED, ROOT, ROOT, [Kind.WITHHELD], id="changed-upstream"),
        pytest.param(BEFORE, ROOT | SUB, BEFORE, ROOT | SUB, [Kind.APPLIED], id="deep"),
        pytest.param(BEFORE, ROOT, ROOT, ROOT, [], id="both-deleted"),
        pytest.param(ROOT, ROOT | SUB, ROOT | SUB, ROOT | SUB, [], id="both-added"),
        pytest.param(
            ROOT, ROOT | SUB | CHANGED, ROOT | SUB, ROOT | SUB | CHANGED, [], id="added-differently"
        ),
        pytest.param(
            ROOT,
            ROOT | SUB,
            ROOT | {"sub/Kptfile": kptfile("mine")},
            ROOT | {"sub/Kptfile": kptfile("mine")},
            [Kind.COLLISION],
            id="added-under-one-name",
        ),
        pytest.param(
            BEFORE, BEFORE | CHANGED, BEFORE | OWN, BEFORE | OWN | CHANGED, [], id="merged"
        ),
    ],
)
def test_subpackage_additions_and_deletions_merge_three_way(
    original: Files, upstream: Files, local: Files, expected: Files, kinds: list[Kind]
) -> None:
    result = merge(original, upstream, local)
    assert texts(local, result) == expected
    packages = [d for d in result.decisions if d.subject is Subject.PACKAGE]
    assert [d.kind for d in packages] == kinds
    whole = {d.file for d in packages}
    assert not any(d.file.startswith(f"{w}/") for d in result.decisions for w in whole)


@pytest.mark.parametrize("path", ["sub/x.yaml", "sub/Kptfile", "sub/deep/y.yaml"])
def test_comments_deleted_with_a_package_are_reported(path: str) -> None:
    local = BEFORE | {path: f"# ours\n{BEFORE[path]}"}
    result = merge(BEFORE, ROOT, local)
    assert texts(local, result) == ROOT
    [decision] = result.decisions
    assert decision.note == "a local comment is removed with it: # ours"


def test_collision_of_two_packages_names_both() -> None:
    result = merge(ROOT, ROOT | SUB, ROOT | {"sub/Kptfile": kptfile("mine")})
    [decision] = collisions(result)
    assert "'sub'" in decision.note and "'mine'" in decision.note


def test_upstream_can_win_a_subpackage_collision() -> None:
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    local = BEFORE | EDITED
    assert texts(local, merge(BEFORE, ROOT, local, policy)) == ROOT
    assert texts(ROOT, merge(BEFORE, BEFORE | CHANGED, ROOT, policy)) == BEFORE | CHANGED


def test_root_kptfile_keeps_its_own_identity() -> None:
    lock = "upstream:\n  type: git\nupstreamLock:\n  type: git\n"
    local: Files = {"Kptfile": kptfile("mine", lock)}
    upstream: Files = {"Kptfile": kptfile("new", "upstream:\n  type: x\ninfo:\n  site: s\n")}
    result = merge({"Kptfile": kptfile("root")}, upstream, local)
    merged = texts(local, result)["Kptfile"]
    assert "name: mine" in merged and "site: s" in merged and "type: x" not in merged


def test_unreadable_kptfile_is_kept_and_reported() -> None:
    local: Files = {"Kptfile": "a: [\n", "a.yaml": resource("a")}
    upstream: Files = {"Kptfile": kptfile("new"), "a.yaml": resource("a", "")}
    result = merge(ROOT, upstream, local)
    assert texts(local, result) == {"Kptfile": "a: [\n", "a.yaml": resource("a", "")}
    assert [d.file for d in collisions(result)] == ["Kptfile"]


def test_subpackages_are_found_and_excluded() -> None:
    own = "upstream:\n  type: git\n  git:\n    repo: r\n"
    files = BEFORE | {"own/Kptfile": kptfile("own", own), "own/z.yaml": resource("z")}
    assert package_dirs(tree(files)) == {"own": True, "sub": False, "sub/deep": False}
    assert set(without_directories(tree(files), ["own", "sub"]).entries) == set(ROOT)
    upstream = files | {"own/z.yaml": resource("z", ""), "a.yaml": resource("a", "")}
    result = merge(files, upstream, files, exclude_dirs=["own"])
    assert [change.path for change in result.changes] == ["a.yaml"]


@pytest.mark.parametrize("name", ["sub", "moved"])
def test_local_edits_follow_a_renamed_package(name: str) -> None:
    def placed(files: Files) -> Files:
        return {path.replace("sub/", "moved/", 1): text for path, text in files.items()}

    upstream = ROOT | placed(SUB | DEEP) | {"moved/Kptfile": kptfile(name, "info:\n  site: s\n")}
    pipeline = "pipeline:\n  mutators: []\n"
    local = BEFORE | EDITED | OWN | {"sub/Kptfile": kptfile("sub", pipeline)}
    result = merge(BEFORE, upstream, local)
    kpt = kptfile(name, f"{pipeline}info:\n  site: s\n")
    assert texts(local, result) == ROOT | placed(SUB | DEEP | EDITED | OWN) | {"moved/Kptfile": kpt}
    assert not collisions(result)
    moved = [d for d in result.decisions if d.subject is Subject.PACKAGE]
    assert [(d.file, d.new_path) for d in moved] == [("sub", "moved")]


def test_unedited_package_follows_a_rename() -> None:
    upstream = ROOT | {p.replace("sub/", "new/", 1): t for p, t in (SUB | CHANGED).items()}
    assert texts(ROOT | SUB, merge(ROOT | SUB, upstream, ROOT | SUB)) == upstream


def test_identical_packages_are_matched_by_path() -> None:
    def placed(*places: str, **files: str) -> Files:
        new = {path.replace("sub/", ""): text for path, text in (SUB | files).items()}
        return {f"{place}/{path}": text for place in places for path, text in new.items()}

    local = ROOT | placed("dev/db", "prod/db") | placed("dev/db", **EDITED)
    upstream = ROOT | placed("envs/dev/db", "envs/prod/db", **CHANGED | {"sub/x.yaml": TWO})
    result = merge(ROOT | placed("dev/db", "prod/db"), upstream, local)
    mine = placed("envs/dev/db", **{"sub/x.yaml": TWO.replace('A: "1"', 'A: "mine"')})
    assert texts(local, result) == upstream | mine


@pytest.mark.parametrize("is_package", [True, False])
def test_edits_of_shared_data_are_not_applied_to_another_package(is_package: bool) -> None:
    """All packages have the same setters, but each its own objects."""

    def package(name: str, region: str = "eu") -> Files:
        files: Files = {
            f"{name}/setters.yaml": resource("setters", f"data:\n  region: {region}\n  size: s\n"),
            f"{name}/context.yaml": resource("kptfile.kpt.dev"),
            f"{name}/web.yaml": resource(name, kind="Deployment", version="apps/v1"),
        }
        return files | ({f"{name}/Kptfile": kptfile(name)} if is_package else {})

    local = ROOT | package("orders", "mine")
    result = merge(ROOT | package("orders"), ROOT | package("billing"), local)
    kept = local if is_package else {p: t for p, t in local.items() if p.endswith("setters.yaml")}
    assert texts(local, result) == ROOT | package("billing") | kept
    assert len(collisions(result)) == 1


def moved(files: Files, name: str) -> Files:
    return {path.replace("sub/", f"{name}/", 1): text for path, text in files.items()}


@pytest.mark.parametrize(
    ("upstream", "local", "end", "kinds"),
    [("sub", "here", "here", []), ("there", "there", "there", [Kind.AGREED]),
     ("there", "here", "here", [Kind.COLLISION])],
)  # fmt: skip
def test_locally_moved_package_gets_upstream_changes(
    upstream: str, local: str, end: str, kinds: list[Kind]
) -> None:
    here = ROOT | moved(SUB | OWN, local)
    result = merge(ROOT | SUB, ROOT | moved(SUB | CHANGED, upstream), here)
    assert texts(here, result) == ROOT | moved(SUB | CHANGED | OWN, end)
    packages = [d for d in result.decisions if d.subject is Subject.PACKAGE]
    assert [d.kind for d in packages] == kinds
    assert all((d.upstream, d.local) == (upstream, local) for d in packages)
    assert all("there" in d.note and "here" in d.note for d in collisions(result))


def test_package_moved_by_both_sides_uses_the_upstream_path_if_upstream_wins() -> None:
    here = ROOT | moved(SUB | EDITED, "here")
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    result = merge(ROOT | SUB, ROOT | moved(SUB, "there"), here, policy)
    assert texts(here, result) == ROOT | moved(SUB | EDITED, "there")


def test_package_is_not_moved_onto_another_one() -> None:
    other: Files = {"new/Kptfile": kptfile("other"), "new/o.yaml": resource("o")}
    here = ROOT | SUB | EDITED | other
    result = merge(ROOT | SUB, ROOT | moved(SUB, "new"), here)
    assert texts(here, result) == here
    assert {d.file for d in collisions(result)} == {"sub", "new"}


def follows(repo: str, ref: str, lock: str = "") -> str:
    git = f"  type: git\n  git:\n    repo: https://x.example/{repo}\n    directory: /\n"
    text = f"upstream:\n{git}    ref: {ref}\n"
    return text + (f"upstreamLock:\n{git}    ref: {ref}\n    commit: {lock}\n" if lock else "")


def test_two_packages_of_one_name_are_never_mixed() -> None:
    theirs = ROOT | SUB | {"sub/Kptfile": kptfile("sub", follows("theirs", "v2", "2" * 40))}
    ours: Files = {
        **ROOT,
        "sub/Kptfile": kptfile("sub", follows("ours", "v5", "5" * 40)),
        "sub/mine.yaml": resource("mine"),
    }
    result = merge(ROOT, theirs, ours)
    assert texts(ours, result) == ours
    [decision] = collisions(result)
    assert "theirs.git@v2" in decision.note and "ours.git@v5" in decision.note


def test_locks_are_never_mixed() -> None:
    theirs = ROOT | SUB | {"sub/Kptfile": kptfile("sub", follows("theirs", "v2"))}
    ours = ROOT | SUB | {"sub/Kptfile": kptfile("sub", follows("theirs", "v5", "5" * 40))}
    result = merge(ROOT | SUB, theirs, ours)
    assert texts(ours, result) == ours
    assert [d.path for d in collisions(result)] == [("upstream", "git")]


@pytest.mark.integration
@pytest.mark.parametrize("kind", ["Service", "ConfigMap"])
@pytest.mark.parametrize("new", [{}, {"all/Kptfile": kptfile("all")}, {"y/Kptfile": kptfile("y")}])
def test_edits_follow_resources_out_of_a_split_package(kind: str, new: Files) -> None:
    """Whether the others were there before or not."""
    parts = {n: resource(n, f"spec:\n  a: {n}\n  b: 1\n  c: {n}\n", kind=kind) for n in ("x", "y")}
    original: Files = {"sub/Kptfile": kptfile("sub")}
    original |= {f"sub/{name}.yaml": text for name, text in parts.items()}
    local = original | {"sub/x.yaml": parts["x"].replace("b: 1", "b: mine")}
    together = "---\n".join(parts.values())
    path = "/".join([*(package.partition("/")[0] for package in new), "all.yaml"])
    merged = texts(local, merge(original, new | {path: together}, local))
    assert merged == new | {path: together.replace("a: x\n  b: 1", "a: x\n  b: mine")}
