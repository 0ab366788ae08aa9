"""Protection, scope, choices and `on_conflict` apply to every kind of package content."""

from typing import NamedTuple

import pytest

from pkgupdate.merge.decisions import Decision, Kind, Subject
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.package.changes import PackageMerge, Stats
from pkgupdate.package.tree import FileKind
from tests.package.support import Files, after, collisions, executable, merge, resource, texts

A = resource("a", "data:\n  a: one\n")
MINE = A + "# mine\n"
KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {}\n"
PROTECT_ALL = Policy(protected=(Target("*"),))
ELSEWHERE = Policy(scope=(Target("Secret/*"),))


class Contest(NamedTuple):
    """Three versions of a package with one collision, and the result for each winner."""

    original: Files
    upstream: Files
    local: Files
    if_upstream: Files
    if_local: Files
    default: str = "local"


def named(*names: str) -> Files:
    """A package `sub` that has these names on its files."""
    return {"sub/Kptfile": KPTFILE.format(names[0])} | {f"sub/{n}.txt": "x\n" for n in names}


CONTESTS = {
    "mode": Contest(
        {},
        {"r.sh": executable("x\n")},
        {"r.sh": b"x\n"},
        {"r.sh": executable("x\n")},
        {"r.sh": b"x\n"},
        "upstream",
    ),
    "mode of a resource file": Contest(
        {},
        {"a.yaml": executable(A)},
        {"a.yaml": A},
        {"a.yaml": executable(A)},
        {"a.yaml": A},
        "upstream",
    ),
    "packages that both added": Contest(
        {}, named("theirs"), named("mine"), named("theirs"), named("mine")
    ),
    "file against folder": Contest(
        {}, {"c/a": "1", "c/b": "1"}, {"c": "x"}, {"c/a": "1", "c/b": "1"}, {"c": "x"}
    ),
    "folder against file": Contest(
        {}, {"c": "x"}, {"c/a": "1", "c/b": "1"}, {"c": "x"}, {"c/a": "1", "c/b": "1"}
    ),
    "comments only": Contest(
        {"a.yaml": "# one\n"},
        {"a.yaml": "# two\n"},
        {"a.yaml": "# mine\n"},
        {"a.yaml": "# two\n"},
        {"a.yaml": "# mine\n"},
    ),
    "Kptfile that cannot be read": Contest(
        {"sub/Kptfile": KPTFILE.format("a")},
        {"sub/Kptfile": KPTFILE.format("b")},
        {"sub/Kptfile": "a: [\n"},
        {"sub/Kptfile": KPTFILE.format("b")},
        {"sub/Kptfile": "a: [\n"},
    ),
    "resource moved to two places": Contest(
        {"a.yaml": A},
        {"up.yaml": A.replace("one", "two")},
        {"here.yaml": MINE},
        {"up.yaml": MINE.replace("one", "two")},
        {"here.yaml": MINE.replace("one", "two")},
    ),
    "deleted resource": Contest(
        {"a.yaml": A},
        {},
        {"a.yaml": A.replace("one", "ours")},
        {},
        {"a.yaml": A.replace("one", "ours")},
    ),
    "deleted file": Contest({"a": "1\n"}, {}, {"a": "2\n"}, {}, {"a": "2\n"}),
    "lines": Contest({"a": "1\n"}, {"a": "2\n"}, {"a": "3\n"}, {"a": "2\n"}, {"a": "3\n"}),
}


def states(files: Files) -> Files:
    return after(files, PackageMerge([], [], Stats()))


@pytest.mark.integration
@pytest.mark.parametrize("name", CONTESTS)
def test_every_collision_can_be_decided(name: str) -> None:
    original, upstream, local, if_upstream, if_local, default = CONTESTS[name]

    def result(policy: Policy) -> Files:
        return after(local, merge(original, upstream, local, policy))

    by_side = {"upstream": states(if_upstream), "local": states(if_local)}
    assert result(Policy()) == by_side[default]
    found = collisions(merge(original, upstream, local))
    assert found
    for side, expected in by_side.items():
        assert result(Policy(on_conflict=OnConflict(side))) == expected
        other = OnConflict.LOCAL if side == "upstream" else OnConflict.UPSTREAM
        choices = {decision.key: side for decision in found}
        assert result(Policy(on_conflict=other, choices=choices)) == expected  # type: ignore[arg-type]
    for policy in (PROTECT_ALL, ELSEWHERE):
        assert result(policy) == states(local)


CHANGES: dict[str, tuple[Files, Files]] = {
    "mode": ({"r.sh": "x\n"}, {"r.sh": executable("x\n")}),
    "mode of a resource file": ({"a.yaml": A}, {"a.yaml": executable(A)}),
    "mode of a Kptfile": ({"Kptfile": KPTFILE}, {"Kptfile": executable(KPTFILE)}),
    "comments only": ({"a.yaml": "# one\n"}, {"a.yaml": "# two\n"}),
    "comments only, new": ({}, {"a.yaml": "# two\n"}),
    "comments only, deleted": ({"a.yaml": "# two\n"}, {}),
    "file": ({"a": "1\n"}, {"a": "2\n"}),
    "new file": ({}, {"a": "2\n"}),
    "resource": ({"a.yaml": A}, {"a.yaml": A.replace("one", "two")}),
    "moved resource": ({"a.yaml": A}, {"b.yaml": A}),
    "renamed package": (
        named("a", "b", "c"),
        {p.replace("sub/", "new/"): t for p, t in named("a", "b", "c").items()},
    ),
    "deleted package": (named("a"), {}),
    "new package": ({}, named("a")),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CHANGES)
def test_protection_and_scope_withhold_every_kind_of_change(name: str) -> None:
    original, upstream = CHANGES[name]
    assert after(original, merge(original, upstream, original)) == states(upstream)
    for policy in (PROTECT_ALL, ELSEWHERE):
        result = merge(original, upstream, original, policy)
        assert after(original, result) == states(original)
        assert result.decisions
        assert {d.kind for d in result.decisions} == {Kind.WITHHELD}


def test_moved_file_stays_where_it_is_protected() -> None:
    text = "".join(f"line {n}\n" for n in range(20))
    local: Files = {"old.txt": text + "mine\n"}
    assert set(texts(local, merge({"old.txt": text}, {"new.txt": text}, local))) == {"new.txt"}
    policy = Policy(protected=(Target("old.txt"),))
    assert texts(local, merge({"old.txt": text}, {"new.txt": text}, local, policy)) == local


@pytest.mark.parametrize("target", ["sub/a.txt", "ConfigMap/a"])
def test_package_with_a_protected_part_is_not_deleted(target: str) -> None:
    files = named("a") | {"sub/x.yaml": A}
    result = merge(files, {}, files, Policy(protected=(Target(target),)))
    assert texts(files, result) == files
    assert [d.kind for d in result.decisions] == [Kind.WITHHELD]
    assert texts(files, merge(files, {}, files, Policy(protected=(Target("sub/b.txt"),)))) == {}


def kinds_and_rules(decisions: list[Decision]) -> set[str]:
    return {f"{d.kind} {d.rule}" for d in decisions if d.subject is not Subject.MODE}


WHOLES: dict[str, tuple[Files, Files]] = {
    "resource": ({"a.yaml": A}, {"a.yaml": A.replace("one", "two")}),
    "file": ({"a.txt": "1\n"}, {"a.txt": "2\n"}),
    "package": (named("a"), named("a") | {"sub/a.txt": "2\n"}),
    "comments only": ({"a.yaml": "# one\n"}, {"a.yaml": "# two\n"}),
}


@pytest.mark.parametrize("name", WHOLES)
def test_locally_deleted_content_stays_deleted_without_a_collision(name: str) -> None:
    original, upstream = WHOLES[name]
    for policy in (Policy(), Policy(on_conflict=OnConflict.LOCAL)):
        result = merge(original, upstream, {}, policy)
        assert texts({}, result) == {}
        assert kinds_and_rules(result.decisions) == {"withheld edit-delete"}
    result = merge(original, upstream, {}, Policy(on_conflict=OnConflict.UPSTREAM))
    assert texts({}, result) == upstream
    assert "collision edit-delete" in kinds_and_rules(result.decisions)


def test_unmergeable_root_kptfile_keeps_its_identity_fields() -> None:
    local = {"Kptfile": KPTFILE.format("mine")}
    upstream = {"Kptfile": KPTFILE.format("theirs") + "info:\n  site: s\n"}
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    result = merge({"Kptfile": "a: [\n"}, upstream, local, policy)
    assert texts(local, result) == {"Kptfile": KPTFILE.format("mine") + "info:\n  site: s\n"}
    broken: Files = {"Kptfile": "a: [\n"}
    assert texts(broken, merge(local, upstream, broken, policy)) == broken


def test_mode_collides_only_if_both_sides_set_it() -> None:
    result = merge({"r": "x\n"}, {"r": executable("x\n")}, {"r": "y\n"})
    assert after({"r": "y\n"}, result)["r"].kind is FileKind.EXEC
    assert not collisions(result)


def test_upstream_wins_when_its_file_replaces_a_locally_edited_folder() -> None:
    """Upstream keeps the resource in a file named as the folder that holds it twice here."""
    local = {"conf/d.yaml": A + "---\n" + A}
    result = merge({"conf/d.yaml": A}, {"conf": A}, local, Policy(on_conflict=OnConflict.UPSTREAM))
    assert after(local, result) == states({"conf": A})


@pytest.mark.parametrize("path", ["old/a.yaml", "old/*.yaml", "mine/a.yaml"])
def test_file_in_a_locally_renamed_folder_is_protected_by_both_paths(path: str) -> None:
    more = A.replace("name: a", "name: b")
    original = {"old/a.yaml": A, "old/b.yaml": more}
    upstream = {"old/a.yaml": A + "  c: new\n", "old/b.yaml": more}
    local = {"mine/a.yaml": A, "mine/b.yaml": more}
    result = merge(original, upstream, local, Policy(protected=(Target(path),)))
    assert result.changes == []


@pytest.mark.integration
@pytest.mark.parametrize("name", ["ConfigMap/a", "ConfigMap/mine", "a.yaml", "mine/a.yaml"])
def test_a_protected_resource_is_known_by_all_its_names(name: str) -> None:
    comment = "metadata: # kpt-merge: /a"
    original = A.replace("metadata:", comment) + "  b: one\n"
    mine = original.replace("name: a", "name: mine")
    upstream = original.replace("one", "two")
    policy = Policy(protected=(Target(name, "data.a"),))
    result = merge({"a.yaml": original}, {"a.yaml": upstream}, {"mine/a.yaml": mine}, policy)
    expected = mine.replace("b: one", "b: two")
    assert texts({"mine/a.yaml": mine}, result) == {"mine/a.yaml": expected}


@pytest.mark.parametrize(
    "upstream", [f"{A}\n\n", f"---\n{A}", A.replace("\n", "\r\n"), f"{A}# b\n"]
)
def test_a_protected_file_keeps_its_bytes(upstream: str) -> None:
    policy = Policy(protected=(Target("a.yaml"),))
    assert merge({"a.yaml": A}, {"a.yaml": upstream}, {"a.yaml": A}, policy).changes == []
