"""Merging files that are not KRM resources."""

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.merge.decisions import Kind, Rule, Subject
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.package.tree import FileKind, FileState
from tests.package.support import (
    Files,
    after,
    collisions,
    decision_text,
    executable,
    link,
    merge,
    resource,
    texts,
)

LINES = "a\nb\nc\nd\ne\n"
UP = LINES.replace("b", "B")
MINE = LINES.replace("d", "mine")
BOTH = UP.replace("d", "mine")
CLASH = LINES.replace("b", "mine")


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected", "rules"),
    [
        pytest.param(LINES, UP, LINES, UP, {Rule.UPSTREAM_ONLY}, id="upstream"),
        pytest.param(LINES, LINES, MINE, MINE, set(), id="local"),
        pytest.param(LINES, UP, UP, UP, {Rule.SAME_CHANGE}, id="same"),
        pytest.param(LINES, UP, MINE, BOTH, {Rule.TEXT}, id="lines"),
        pytest.param(LINES, None, LINES, None, {Rule.UPSTREAM_ONLY}, id="deleted"),
        pytest.param(LINES, None, MINE, MINE, {Rule.DELETE_EDIT}, id="delete-edit"),
        pytest.param(LINES, UP, None, None, {Rule.EDIT_DELETE}, id="edit-delete"),
        pytest.param(LINES, LINES, None, None, set(), id="deleted-locally"),
        pytest.param(LINES, None, None, None, set(), id="both-deleted"),
        pytest.param(None, UP, None, UP, {Rule.UPSTREAM_ONLY}, id="added"),
        pytest.param(None, UP, UP, UP, {Rule.SAME_CHANGE}, id="both-added"),
        pytest.param(
            LINES,
            UP,
            MINE.replace("\n", "\r\n"),
            BOTH.replace("\n", "\r\n"),
            {Rule.TEXT},
            id="crlf",
        ),
    ],
)
def test_text_file_merges_three_way(
    original: str | None, upstream: str | None, local: str | None, expected: str | None, rules: set
) -> None:
    sides = [{} if text is None else {"t.txt": text} for text in (original, upstream, local)]
    result = merge(*sides)
    assert texts(sides[2], result) == ({} if expected is None else {"t.txt": expected})
    assert {d.rule for d in result.decisions} - {Rule.SAME_CHANGE} == rules - {Rule.SAME_CHANGE}
    assert len(collisions(result)) == (Rule.DELETE_EDIT in rules)


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        (Policy(), CLASH),
        (Policy(on_conflict=OnConflict.LOCAL), CLASH),
        (Policy(on_conflict=OnConflict.UPSTREAM), UP),
        (Policy(choices={("t.txt", "", "[2]", "file"): "upstream"}), UP),
        (
            Policy(conflict_markers=True),
            "a\n<<<<<<< local\nmine\n=======\nB\n>>>>>>> upstream\nc\nd\ne\n",
        ),
        (Policy(protected=(Target("t.txt"),)), CLASH),
    ],
)
def test_colliding_lines_keep_the_local_text_by_default(policy: Policy, expected: str) -> None:
    files: Files = {"t.txt": CLASH}
    result = merge({"t.txt": LINES}, {"t.txt": UP}, files, policy)
    assert texts(files, result)["t.txt"] == expected
    kind = Kind.WITHHELD if policy.protected else Kind.COLLISION
    assert [d.kind for d in result.decisions] == [kind]


@pytest.mark.parametrize("odd", ["\f", "\v", "\x1c", "\x85", "\u2028"])
def test_only_line_feeds_split_lines(odd: str) -> None:
    """Upstream's line takes the place of the local one, whatever stands in the lines above."""
    top = f"one{odd}two{odd}three\n"
    files: Files = {"t.txt": top + CLASH.replace("mine", f"mi{odd}ne")}
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    result = merge({"t.txt": top + LINES}, {"t.txt": top + UP}, files, policy)
    assert texts(files, result)["t.txt"] == top + UP


def test_decisions_contain_no_secret_values() -> None:
    def broken(value: str) -> Files:
        return {"s.yaml": f"kind: Secret\ndata:\n  a: [{value}\n"}

    values = ("alpha", "beta", "gamma")
    result = merge(*map(broken, values))
    assert collisions(result)
    assert not any(value in str(result.decisions) for value in values)


def test_binary_files_are_not_mixed() -> None:
    sides: list[Files] = [{"x.bin": b"\0" + word} for word in (b"a", b"b", b"c")]
    assert after(sides[2], merge(*sides))["x.bin"].content == b"\0c"
    [decision] = collisions(merge(*sides))
    assert decision.rule is Rule.BINARY
    assert "--on-conflict upstream" in decision.note
    upstream = merge(*sides, Policy(on_conflict=OnConflict.UPSTREAM))
    assert after(sides[2], upstream)["x.bin"].content == b"\0b"


def test_lfs_pointers_stay_pointers() -> None:
    def pointer(oid: str) -> str:
        return f"version https://git-lfs.github.com/spec/v1\noid sha256:{oid}\nsize 3\n"

    sides: list[Files] = [{"x.bin": pointer(oid * 64)} for oid in "abc"]
    [decision] = collisions(merge(*sides))
    assert "Git LFS pointer" in decision.note
    arrived = merge(sides[0], sides[1], sides[0])
    assert texts(sides[0], arrived)["x.bin"] == pointer("b" * 64)
    assert "LFS" in arrived.decisions[0].note


def test_modes_and_contents_merge_independently() -> None:
    local: Files = {"run.sh": MINE}
    result = merge({"run.sh": LINES}, {"run.sh": executable(UP)}, local)
    assert after(local, result)["run.sh"] == FileState.whole(FileKind.EXEC, BOTH.encode())
    assert Subject.MODE in {d.subject for d in result.decisions}


def test_mode_of_a_resource_file_is_merged() -> None:
    before = resource("web", "data:\n  A: a\n  B: b\n")
    local: Files = {"web.yaml": before.replace("A: a", "A: mine")}
    upstream: Files = {"web.yaml": executable(before.replace("B: b", "B: new"))}
    result = merge({"web.yaml": before}, upstream, local)
    expected = before.replace("A: a", "A: mine").replace("B: b", "B: new")
    assert after(local, result)["web.yaml"] == FileState.whole(FileKind.EXEC, expected.encode())


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected", "collides"),
    [
        (link("a"), link("b"), link("a"), link("b"), False),
        (link("a"), link("a"), link("c"), link("c"), False),
        (link("a"), link("b"), link("c"), link("b"), True),
        (link("a"), b"text\n", link("a"), b"text\n", False),
        (b"text\n", link("a"), b"text\n", link("a"), False),
        (b"text\n", link("a"), b"mine\n", b"mine\n", True),
        (link("a"), b"text\n", link("c"), link("c"), True),
    ],
)
def test_symlinks_merge_by_target(
    original: object, upstream: object, local: object, expected: object, collides: bool
):  # type: ignore[no-untyped-def]
    files: Files = {"l.yaml": local}  # type: ignore[dict-item]
    result = merge({"l.yaml": original}, {"l.yaml": upstream}, files)  # type: ignore[dict-item]
    assert after(files, result) == after({"l.yaml": expected}, merge({}, {}, {}))  # type: ignore[dict-item]
    assert bool(collisions(result)) is collides


@pytest.mark.parametrize(
    ("path", "target", "is_outside"),
    [("l", "../x", True), ("l", "/etc", True), ("d/l", "../x", False), ("d/l", "../../x", True)],
)
def test_symlinks_that_leave_the_package_are_reported(
    path: str, target: str, is_outside: bool
) -> None:
    result = merge({}, {path: link(target)}, {})
    assert after({}, result)[path] == link(target)
    notes = [d for d in result.decisions if d.kind is Kind.KEPT]
    assert bool(notes) is is_outside


def test_submodules_are_reported_and_skipped() -> None:
    upstream: Files = {"vendor": FileState.whole(FileKind.SUBMODULE, b""), "t.txt": "x\n"}
    result = merge({}, upstream, {})
    assert set(after({}, result)) == {"t.txt"}
    assert [d.file for d in result.decisions if d.rule is Rule.SUBMODULE] == ["vendor"]


def test_unsafe_names_stop_the_merge() -> None:
    with pytest.raises(PackageError):
        merge({}, {"a/../../x": "x"}, {})


@pytest.mark.parametrize("path", ["values.yaml", "data.json"])
def test_non_krm_yaml_merges_by_field(path: str) -> None:
    def data(a: int, b: int) -> str:
        return f'{{"a": {a}, "b": {b}}}\n' if path.endswith("json") else f"a: {a}\nb: {b}\n"

    local: Files = {path: data(1, 3)}
    result = merge({path: data(1, 1)}, {path: data(2, 1)}, local)
    assert texts(local, result)[path] == data(2, 3)
    assert not collisions(result)


def test_json_stays_json() -> None:
    def data(flag: str, last: str) -> Files:
        return {"x.json": f'{{\n  "a": "{flag}",\n  "list": [1, 2],\n  "z": "{last}"\n}}\n'}

    local = data("1", "mine")
    result = merge(data("1", "1"), data("2", "1"), local)
    assert texts(local, result) == data("2", "mine")


@pytest.mark.parametrize("header", ["", "{{/*\nCopyright (c) A, Inc.\nLicense: MIT\n*/}}\n"])
def test_templates_merge_by_lines(header) -> None:
    template = header + "{{ if .x }}\nkind: A\n{{ end }}\nreplicas: 1\nx: 1\nimage: a\n"
    local: Files = {"t.yaml": template.replace("image: a", "image: mine")}
    upstream: Files = {"t.yaml": template.replace("replicas: 1", "replicas: 2")}
    result = merge({"t.yaml": template}, upstream, local)
    expected = template.replace("image: a", "image: mine").replace("replicas: 1", "replicas: 2")
    assert texts(local, result) == {"t.yaml": expected}
    [decision] = result.decisions
    assert (decision.kind, decision.rule) == (Kind.APPLIED, Rule.TEXT)
    assert decision.note == "it is a template"


def test_repeated_keys_are_named_with_their_line() -> None:
    text = resource("bad", "data:\n  A: a\n  B: b\n  X: x\n  Y: y\n  A: again\n")
    local: Files = {"bad.yaml": text.replace("X: x", "X: mine"), "ok.yaml": resource("ok")}
    upstream: Files = {"bad.yaml": text.replace("B: b", "B: new"), "ok.yaml": resource("ok", "")}
    original: Files = {"bad.yaml": text, "ok.yaml": resource("ok")}
    result = merge(original, upstream, local)
    merged = text.replace("X: x", "X: mine").replace("B: b", "B: new")
    assert texts(local, result) == {"bad.yaml": merged, "ok.yaml": resource("ok", "")}
    assert any(
        "'A'" in decision_text(d) and "line 10" in decision_text(d) for d in result.decisions
    )


LONG = "".join(f"line {i}\n" for i in range(20))


def test_local_edits_follow_a_file_that_upstream_moved() -> None:
    local: Files = {"old.txt": LONG.replace("line 3\n", "mine\n")}
    result = merge({"old.txt": LONG}, {"docs/new.txt": LONG.replace("line 9", "new")}, local)
    expected = LONG.replace("line 3\n", "mine\n").replace("line 9", "new")
    assert texts(local, result) == {"docs/new.txt": expected}
    [moved] = [d for d in result.decisions if d.rule is Rule.FILE_MOVED]
    assert moved.new_path == "docs/new.txt"


def test_locally_moved_file_gets_upstream_edits() -> None:
    local: Files = {"mine.txt": LONG}
    result = merge({"old.txt": LONG}, {"old.txt": LONG.replace("line 9", "new")}, local)
    assert texts(local, result) == {"mine.txt": LONG.replace("line 9", "new")}


def chart_values(name: str, replicas: int = 1, *, ingress: bool = False) -> str:
    image = f"image:\n  repository: shop/{name}\n  tag: v1\n"
    rest = f"service:\n  type: ClusterIP\n  port: 80\ningress: {ingress}\n"
    return f"replicas: {replicas}\n{image}{rest}"


@pytest.mark.parametrize("is_here", [True, False])
def test_similar_moved_yaml_files_are_matched_by_name(
    is_here: bool,
) -> None:
    names = "api", "web"
    old: Files = {f"{name}.yaml": chart_values(name) for name in names}
    moved: Files = {f"values/{name}.yaml": chart_values(name) for name in names}
    edited = old | {"web.yaml": chart_values("web", 3)}
    moved |= {"values/web.yaml": chart_values("web", ingress=True)}
    upstream, local = (edited, moved) if is_here else (moved, edited)
    result = merge(old, upstream, local)
    expected = moved | {"values/web.yaml": chart_values("web", 3, ingress=True)}
    assert texts(local, result) == expected
    assert not collisions(result)


def test_file_name_shared_with_other_files_does_not_identify_a_move() -> None:
    kept: Files = {"b/values.yaml": chart_values("b")}
    local: Files = kept | {"a/values.yaml": chart_values("a", 3)}
    new: Files = {"more/c/values.yaml": chart_values("c", ingress=True)}
    result = merge(kept | {"a/values.yaml": chart_values("a")}, kept | new, local)
    assert texts(local, result) == local | new
    assert len(collisions(result)) == 1


@pytest.mark.parametrize("theirs", ["mine.txt", "theirs.txt"])
def test_file_moved_by_both_sides_is_not_duplicated(theirs: str) -> None:
    local: Files = {"mine.txt": LONG.replace("line 3\n", "mine\n")}
    result = merge({"old.txt": LONG}, {theirs: LONG.replace("line 9", "new")}, local)
    expected = LONG.replace("line 3\n", "mine\n").replace("line 9", "new")
    assert texts(local, result) == {"mine.txt": expected}
    assert [d.rule for d in collisions(result)] == [Rule.FILE_MOVED] * (theirs != "mine.txt")


def test_ambiguous_file_move_is_not_followed() -> None:
    local: Files = {"old.txt": LONG + "mine\n"}
    result = merge({"old.txt": LONG}, {"a.txt": LONG, "b.txt": LONG}, local)
    assert texts(local, result) == {"old.txt": LONG + "mine\n", "a.txt": LONG, "b.txt": LONG}
    assert Rule.AMBIGUOUS in {d.rule for d in result.decisions}


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param({"c": "x"}, {"c/a": "1"}, {"c": "x"}, {"c/a"}, id="file-to-directory"),
        pytest.param({"c/a": "1"}, {"c": "x"}, {"c/a": "1"}, {"c"}, id="directory-to-file"),
        pytest.param(
            {"c": "x"}, {"c/a": "1", "d": "new"}, {"c": "y"}, {"c", "d"}, id="edited-file"
        ),
        pytest.param(
            {"c/a": "1"}, {"c": "x", "d": "new"}, {"c/a": "2"}, {"c/a", "d"}, id="edited-directory"
        ),
        pytest.param({}, {"c": "x"}, {"c/mine": "1"}, {"c/mine"}, id="directory-locally"),
        pytest.param({}, {"c/a.yaml": "a: 1\n"}, {"c": link("/")}, {"c"}, id="link-locally"),
        pytest.param(
            {},
            {"c/a": "1", "d/a": "1", "e": "x"},
            {"c": "", "d": "", "e/a": ""},
            {"c", "d", "e/a"},
            id="several-locally",
        ),
    ],
)
def test_file_and_directory_with_one_name_are_never_both_written(
    original: Files, upstream: Files, local: Files, expected: set[str]
) -> None:
    result = merge(original, upstream, local)
    assert set(after(local, result)) == expected
    left_out = not set(upstream) <= expected
    assert any("left out" in d.note for d in collisions(result)) is left_out
    removals = [change.after is None for change in result.changes]
    assert removals == sorted(removals, reverse=True)


def folder(name: str, *resources: str) -> dict[str, str]:
    return {f"{name}/{r}.yaml": resource(r, f"data:\n  A: {r}\n  B: {r}\n") for r in resources}


TWO = folder("old", "a", "b")
SETTERS: Files = {"x/setters.yaml": resource("setters"), "y/setters.yaml": resource("setters")}


@pytest.mark.parametrize(
    ("original", "upstream", "is_followed"),
    [
        pytest.param(TWO, folder("new", "a", "b"), True, id="renamed"),
        pytest.param(TWO, folder("new/deep", "a", "b", "c"), True, id="moved-down"),
        pytest.param(TWO, folder("new", "a", "b") | folder("old", "c"), False, id="still-present"),
        pytest.param(TWO, folder("new", "a") | folder("more", "b"), False, id="split"),
        pytest.param(TWO, folder("new", "a"), False, id="half-of-it"),
        pytest.param(TWO, folder("new", "c", "d"), False, id="other-resources"),
        pytest.param(
            SETTERS | {"old/setters.yaml": resource("setters")},
            SETTERS | {"new/setters.yaml": resource("setters")},
            False,
            id="file-that-every-folder-has",
        ),
        pytest.param({"old/a.txt": "a\n"}, {"new/a.txt": "a\n"}, True, id="texts"),
        pytest.param(
            TWO,
            folder("new", "a", "b") | {"new/in/mine.txt": "u\n", "new/mine.yaml": resource("u")},
            False,
            id="place-is-taken",
        ),
    ],
)
def test_added_files_follow_a_folder_that_upstream_renamed(
    original: Files, upstream: Files, is_followed: bool
) -> None:
    own: Files = {"old/in/mine.txt": "mine\n", "old/mine.yaml": resource("mine")}
    local = original | own
    result = merge(original, upstream, local)
    merged = texts(local, result)
    assert ("old/in/mine.txt" not in merged) == is_followed
    told = {d.file for d in result.decisions if d.rule is Rule.MOVED and d.new_path}
    assert (own.keys() <= told) == is_followed
    assert upstream.items() <= merged.items()


@pytest.mark.parametrize("edit", ["namespace: ours", "namespace: prod\nnamePrefix: x-"])
@pytest.mark.parametrize("is_alone", [True, False])
def test_a_resource_without_name_follows_its_folder(edit: str, is_alone: bool) -> None:
    def overlay(name: str) -> str:
        head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
        return f"{head}namespace: {name}\nresources:\n- ../base\n"

    others: Files = {} if is_alone else {"dev/kustomization.yaml": overlay("dev")}
    old, new = "prod/kustomization.yaml", "live/kustomization.yaml"
    mine = overlay("prod").replace("namespace: prod", edit)
    local = {old: mine, **others}
    result = merge({old: overlay("prod"), **others}, {new: overlay("prod"), **others}, local)
    assert texts(local, result) == {new: mine, **others}
    assert [d.new_path for d in result.decisions if d.rule is Rule.MOVED] == [new]


def test_policy_keeps_added_files_in_their_folder() -> None:
    local = TWO | {"old/mine.txt": "mine\n"}
    policy = Policy(protected=(Target("old/mine.txt"),))
    result = merge(TWO, folder("new", "a", "b"), local, policy)
    assert texts(local, result) == folder("new", "a", "b") | {"old/mine.txt": "mine\n"}
    assert [d.kind for d in result.decisions if d.file == "old/mine.txt"] == [Kind.WITHHELD]


def moved(files: Files, old: str, new: str) -> Files:
    return {path.replace(old, new, 1): text for path, text in files.items()}


def joined(*names: str) -> str:
    return "---\n".join(resource(name, f"data:\n  A: {name}\n  B: {name}\n") for name in names)


@pytest.mark.parametrize(
    "new",
    [
        pytest.param({"old/ab.yaml": joined("a", "n", "b")}, id="document"),
        pytest.param({"old/in/n.yaml": joined("n")}, id="file"),
        pytest.param({"old/n.txt": "n\n"}, id="text"),
    ],
)
def test_upstream_additions_follow_a_locally_moved_folder(new: Files) -> None:
    original: Files = {"old/ab.yaml": joined("a", "b"), "old/c.yaml": joined("c")}
    local = moved(original, "old/", "mine/")
    result = merge(original, original | new, local)
    assert texts(local, result) == moved(original | new, "old/", "mine/")
    kept = merge(original, original | new, local, Policy(kpt_compat=True))
    assert any(path.startswith("old/") for path in texts(local, kept))


ROOT: Files = {"Kptfile": "kind: Kptfile\n", "README.md": "about it\n", ".gitignore": "*.tmp\n"}


@pytest.mark.parametrize(
    ("local", "place"),
    [
        pytest.param(folder("base", "a", "b"), "base/", id="moved"),
        pytest.param(
            folder("base", "a", "b") | {"dev/own.yaml": "x: 1\n"}, "base/", id="beside-own"
        ),
        pytest.param(folder("one", "a") | folder("two", "b"), "", id="sorted"),
        pytest.param(folder("base", "a") | moved(folder("x", "b"), "x/", ""), "", id="one-stays"),
    ],
)
def test_upstream_additions_follow_a_locally_moved_root(local: Files, place: str) -> None:
    original = moved(folder("base", "a", "b"), "base/", "") | ROOT
    new: Files = {"c.yaml": resource("c"), "in/d.yaml": resource("d"), "app.conf": "d\n"}
    result = merge(original, original | new | {".krmignore": "x\n"}, local | ROOT)
    arrived = {place + path: text for path, text in new.items()} | {".krmignore": "x\n"}
    assert texts(local | ROOT, result) == local | ROOT | arrived


def test_files_referenced_from_the_root_follow_an_upstream_move() -> None:
    def listing(*names: str) -> str:
        return "kind: Kustomization\nresources:\n" + "".join(f"- {name}\n" for name in names)

    two = moved(folder("base", "a", "b"), "base/", "")
    own: Files = {"own.yaml": resource("own"), "more/d.yaml": resource("d")}
    beside: Files = {"Makefile": "all:\n", "ci/e.yaml": "x: 1\n"} | ROOT
    local = two | own | beside | {"kustomization.yaml": listing("a.yaml", "./own.yaml", "more")}
    original = two | ROOT | {"kustomization.yaml": listing("a.yaml")}
    upstream = {"base/" + path: text for path, text in original.items() if path not in ROOT} | ROOT
    result = merge(original, upstream, local)
    kept = {"base/" + path: text for path, text in local.items() if path not in beside}
    assert texts(local, result) == kept | beside


def test_what_a_chart_reads_follows_it_out_of_the_root() -> None:
    chart = {"Chart.yaml": "apiVersion: v2\nname: web\n", "templates/a.yaml": resource("a")}
    own = {
        "templates/own.yaml": '{{ (.Files.Glob "files/*.conf").AsConfig }}\n',
        "templates/_stage.tpl": '{{ eq .Values.stage "prod" }}\n',
        "files/own.conf": "own\n",
        "crds/own.yaml": resource("own"),
    }
    beside = {"prod/values.yaml": "x: 1\n"}
    local = chart | own | beside
    result = merge(chart, {f"web/{path}": text for path, text in chart.items()}, local)
    assert texts(local, result).keys() == {f"web/{path}" for path in chart | own} | beside.keys()


def test_a_folder_that_upstream_deletes_does_not_follow_the_root() -> None:
    upstream = folder("base", "a", "b")
    original = moved(upstream, "base/", "") | folder("extras", "c")
    own = {"extras/prod/own.yaml": resource("own")}
    assert texts(original | own, merge(original, upstream, original | own)) == upstream | own


@pytest.mark.integration
@pytest.mark.parametrize("kind", ["List", "RoleList", "Policy", "KubeletConfiguration"])
@pytest.mark.parametrize("is_edited", [True, False])
def test_unnamed_resource_is_followed_to_its_local_folder(kind: str, is_edited: bool) -> None:
    """Its file is in no folder that moved, and upstream has nothing in the new one."""

    def version(tag: str, own: str) -> str:
        rest = "a: one\nb: two\nc: three\nd: four\ne: five\nf: six\ng: seven\n"
        return f"apiVersion: x.io/v1\nkind: {kind}\ntag: {tag}\n{rest}own: {own}\n"

    own = "ours" if is_edited else "theirs"
    beside: Files = {name: resource(name) for name in ("1.yaml", "2.yaml", "3.yaml")}
    local = beside | {"sorted/all.yaml": version("v1", own)}
    original, upstream = (beside | {"all.yaml": version(tag, "theirs")} for tag in ("v1", "v2"))
    result = merge(original, upstream, local)
    assert texts(local, result) == beside | {"sorted/all.yaml": version("v2", own)}


def test_folder_renamed_differently_by_both_sides_keeps_the_local_name() -> None:
    local, upstream = folder("mine", "a", "b"), folder("new", "a", "b")
    result = merge(TWO, upstream, local)
    assert texts(local, result) == local
    assert [d.rule for d in collisions(result)] == [Rule.MOVED, Rule.MOVED]


def test_additions_to_a_renamed_folder_do_not_overwrite_other_files() -> None:
    local = folder("mine", "a", "b")
    upstream = TWO | {"old/c.txt": "old\n", "mine/c.txt": "mine\n"}
    assert texts(local, merge(TWO, upstream, local)) == local | {
        "old/c.txt": "old\n",
        "mine/c.txt": "mine\n",
    }


def test_partly_moved_folder_keeps_its_identity() -> None:
    local = folder("mine", "a", "b") | folder("old", "own")
    upstream = TWO | folder("old", "c")
    assert texts(local, merge(TWO, upstream, local)) == local | folder("old", "c")


@pytest.mark.parametrize("policy", [Policy(), Policy(protected=(Target("old.yaml"),))])
def test_documents_that_were_added_to_a_file_follow_its_new_name(policy: Policy) -> None:
    original: Files = {"old.yaml": joined("a", "b")}
    local: Files = {"old.yaml": joined("a", "mine", "b")}
    result = merge(original, moved(original, "old", "in/new"), local, policy)
    is_free = not policy.protected
    assert texts(local, result) == (moved(local, "old", "in/new") if is_free else local)
    kind = Kind.APPLIED if is_free else Kind.WITHHELD
    assert [d.kind for d in result.decisions if d.resource == "ConfigMap/mine"] == [kind] * is_free


PORTS = "".join(
    f"---\nkind: A\nmetadata:\n  name: {name}\nport: 80\n{{{{- if .x }}}}\nx: 1\n{{{{- end }}}}\n"
    for name in ("web", "db")
)
GUARDED = "{{- if .x }}\n---\nkind: A\nmetadata:\n  name: web\n{{- end }}\n"


@pytest.mark.parametrize(
    ("original", "change", "edit"),
    [
        pytest.param(PORTS, ("port: 80", "port: 81"), ("name: ", "name: {{ .x }}-"), id="renamed"),
        pytest.param(GUARDED, ("---\n", ""), ("{{- if", "{{/* ours */}}\n{{- if"), id="joined"),
    ],
)
@pytest.mark.parametrize("is_swapped", [False, True])
def test_template_merges_as_one_text(
    original: str, change: tuple[str, str], edit: tuple[str, str], is_swapped: bool
) -> None:
    sides = [{"a.yaml": original.replace(*step)} for step in (change, edit)]
    upstream, local = reversed(sides) if is_swapped else sides
    result = merge({"a.yaml": original}, upstream, local)
    assert texts(local, result) == {"a.yaml": original.replace(*change).replace(*edit)}
