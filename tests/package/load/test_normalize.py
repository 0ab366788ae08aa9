"""The metadata that `kpt pkg get` adds is not a local change, and is not reported as one."""

import pytest

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.report.detail import expand_to_fields
from tests.package.support import collisions, merge, texts

RESOURCE = """\
apiVersion: v1
kind: ConfigMap
metadata:{comment}
  name: web
{annotations}data:
  a: "{a}"
"""
MARK = "    internal.kpt.dev/upstream-identifier: '|ConfigMap|default|web'\n"
OWN = "    example.com/owner: shop\n"


def _tree(text: str) -> MemoryTree:
    return MemoryTree({"web.yaml": FileState.whole(FileKind.FILE, text.encode())})


@pytest.mark.parametrize(
    ("fetched", "local", "kept"),
    [
        ("", "  annotations:\n" + MARK, 0),
        ("  annotations:\n" + OWN, "  annotations:\n" + OWN + MARK, 0),
        ("", "  annotations:\n" + MARK + OWN, 1),
        ("", "  annotations:\n" + OWN, 1),
    ],
)
def test_fetch_metadata_is_not_reported_as_a_kept_change(
    fetched: str, local: str, kept: int
) -> None:
    sides = Sides(
        _tree(RESOURCE.format(comment="", annotations=fetched, a=1)),
        _tree(RESOURCE.format(comment="", annotations=fetched, a=2)),
        _tree(RESOURCE.format(comment=" # kpt-merge: /web", annotations=local, a=1)),
    )
    result = merge_trees(sides, policy=Policy(in_detail=True))
    assert [d.kind for d in result.decisions].count(Kind.KEPT) == kept
    [change] = result.changes
    assert change.after is not None
    assert change.after.content.decode() == RESOURCE.format(
        comment=" # kpt-merge: /web", annotations=local, a=2
    )


@pytest.mark.parametrize(
    "fetched",
    [
        pytest.param(RESOURCE.format(comment="", annotations="  annotations:\n", a=1), id="null"),
        pytest.param(RESOURCE.format(comment="", annotations="  annotations: {}\n", a=1), id="{}"),
        pytest.param(RESOURCE.format(comment=" # this", annotations="", a=1), id="beside-metadata"),
        pytest.param(
            RESOURCE.format(comment="", annotations="  annotations: {} # none\n", a=1),
            id="beside-{}",
        ),
        pytest.param(
            "# Licence\n---\n" + RESOURCE.format(comment="", annotations="", a=1), id="above-marker"
        ),
        pytest.param(
            RESOURCE.format(comment="", annotations="", a=1) + "---\n# note\n", id="comments-only"
        ),
    ],
)
def test_formatting_dropped_by_kpt_is_not_a_local_change(fetched: str) -> None:
    marked = RESOURCE.format(
        comment=" # kpt-merge: /web", annotations="  annotations:\n" + MARK, a=1
    )
    assert diff_trees(_tree(fetched), _tree(marked)) == []
    edited = marked.replace('a: "1"', 'a: "2"')
    assert [d.place.path for d in diff_trees(_tree(fetched), _tree(edited))] == [("data", "a")]
    upstream = RESOURCE.format(comment="", annotations="", a=3)
    local = {"web.yaml": marked}
    result = merge({"web.yaml": fetched}, {"web.yaml": upstream}, local)
    assert not collisions(result)
    assert texts(local, result) == {"web.yaml": marked.replace('a: "1"', 'a: "3"')}


def test_deleted_comment_is_a_local_change_if_kpt_did_not_fetch() -> None:
    plain, marked = (
        RESOURCE.format(comment=c, annotations="", a=1) for c in ("", " # kpt-merge: /web")
    )
    [difference] = diff_trees(_tree(f"# Licence\n---\n{plain}"), _tree(marked))
    assert difference.before == ["# Licence"]


BUCKET = """\
apiVersion: storage.cnrm.cloud.google.com/v1beta1
kind: StorageBucket
metadata:{comment}
  name: {name}
{annotations}spec:
  size: 1
"""
PRINT = "cnrm.cloud.google.com/blueprint"
KPT = "internal.kpt.dev/upstream-identifier"
GROUP = "storage.cnrm.cloud.google.com"


def _bucket(name: str = "b", comment: str = "", **annotations: str) -> str:
    known = {"blueprint": PRINT, "identifier": KPT}
    lines = "".join(f"    {known.get(k, k)}: {value}\n" for k, value in annotations.items())
    annotated = f"  annotations:\n{lines}" if lines else ""
    return BUCKET.format(name=name, comment=comment, annotations=annotated)


def _mark(name: str) -> str:
    return f"{GROUP}|StorageBucket|default|{name}"


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param(
            {"note": "x"},
            {},
            {"note": "x", "identifier": "K"},
            {"identifier": "K"},
            id="last-is-removed",
        ),
        pytest.param(
            {"blueprint": "a"},
            {"blueprint": "b"},
            {"blueprint": "a,kpt-pkg", "identifier": "K"},
            {"blueprint": "b", "identifier": "K"},
            id="blueprint-changes",
        ),
        pytest.param(
            {"blueprint": "a"},
            {"blueprint": "a", "note": "x"},
            {"blueprint": "a,kpt-pkg"},
            {"blueprint": "a,kpt-pkg", "note": "x"},
            id="suffix-stays",
        ),
        pytest.param(
            {"blueprint": "a"},
            {"blueprint": "b"},
            {"blueprint": "a,kpt-pkg-fn", "identifier": "K"},
            {"blueprint": "b", "identifier": "K"},
            id="fetched-and-rendered",
        ),
        pytest.param(
            {"blueprint": "kpt-fn-live"},
            {"blueprint": "kpt-fn-live", "note": "x"},
            {"blueprint": "kpt-pkg-fn-live"},
            {"blueprint": "kpt-pkg-fn-live", "note": "x"},
            id="in-the-middle-of-the-suffix",
        ),
        pytest.param(
            {"identifier": "a"},
            {"identifier": "b"},
            {"identifier": "K"},
            {"identifier": "K"},
            id="upstream-has-an-identifier-too",
        ),
        pytest.param(
            {"identifier": "a"}, {}, {"identifier": "K"}, {"identifier": "K"}, id="removed-upstream"
        ),
    ],
)
@pytest.mark.parametrize("is_ignored", [False, True])
def test_kpt_metadata_never_collides(
    original: dict, upstream: dict, local: dict, expected: dict, is_ignored: bool
) -> None:
    """Files that `.krmignore` names merge as text: there an unedited one is upstream's."""
    ignore = {".krmignore": "a.yaml\n"} if is_ignored else {}
    mine = {"a.yaml": _bucket(comment=" # kpt-merge: /b", **local), **ignore}
    theirs = _bucket(**upstream).replace("size: 1", "size: 2")
    result = merge({"a.yaml": _bucket(**original), **ignore}, {"a.yaml": theirs, **ignore}, mine)
    assert not collisions(result)
    merged = _bucket(comment=" # kpt-merge: /b", **expected).replace("size: 1", "size: 2")
    assert texts(mine, result)["a.yaml"] == (theirs if is_ignored else merged)


def test_edit_of_the_blueprint_annotation_is_a_local_change() -> None:
    mine = {"a.yaml": _bucket(blueprint="mine")}
    result = merge({"a.yaml": _bucket(blueprint="a")}, {}, mine)
    assert texts(mine, result) == mine
    result = merge({"a.yaml": _bucket(blueprint="a")}, {"a.yaml": _bucket(blueprint="b")}, mine)
    assert texts(mine, result) == mine
    assert [d.path for d in result.decisions] == [("metadata", "annotations", PRINT)]


@pytest.mark.parametrize("quote", ["", "'", '"'])
def test_kpt_metadata_follows_an_upstream_rename(quote: str) -> None:
    def marked(name: str, size: str) -> str:
        text = _bucket(name, f" # kpt-merge: /{name}", identifier=f"{quote}{_mark(name)}{quote}")
        return text.replace("size: 1", f"size: 1\n  class: {size}\n  at: eu\n  for: logs/b")

    def plain(name: str) -> str:
        return _bucket(name).replace("size: 1", "size: 1\n  class: a\n  at: eu\n  for: logs/b")

    mine = {"a.yaml": marked("b", "mine")}
    result = merge({"a.yaml": plain("b")}, {"a.yaml": plain("b-c")}, mine)
    assert texts(mine, result) == {"a.yaml": marked("b-c", "mine")}


def test_merge_comments_match_the_format_of_kpt() -> None:
    job = "apiVersion: batch/v1\nkind: Job\nmetadata:{}\n  generateName: run-\n"
    new = {"a.yaml": job.format(""), "b.yaml": job.format("") + "  namespace: shop\n"}
    assert texts({}, merge({}, new, {}, merge_comments=True)) == {
        "a.yaml": job.format(""),
        "b.yaml": job.format(" # kpt-merge: shop/") + "  namespace: shop\n",
    }


@pytest.mark.parametrize(
    ("old", "mine", "kinds"),
    [
        pytest.param("", "", set(), id="no-edit"),
        pytest.param("size: 1", "size: 7", {Kind.COLLISION}, id="below-the-metadata"),
        pytest.param("name: b\n", "name: b\n  labels: {x: y}\n", {Kind.KEPT}, id="in-them"),
        pytest.param("name: b\n", "name: b # ours\n", {Kind.KEPT}, id="a-comment-in-them"),
    ],
)
def test_edits_next_to_kpt_metadata_are_detected(old: str, mine: str, kinds: set[Kind]) -> None:
    marked = _bucket(comment=" # kpt-merge: /b", note="x", identifier=f"'{_mark('b')}'")
    upstream = _bucket(note="y").replace("size: 1", "size: 2\n  class: a")
    local = {"a.yaml": marked.replace(old, mine)}
    result = merge({"a.yaml": _bucket(note="x")}, {"a.yaml": upstream}, local)
    wanted = marked.replace("note: x", "note: y").replace("size: 1", "size: 2\n  class: a")
    own = old.replace("size: 1", "size: 2")  # upstream wins the collision
    assert texts(local, result) == {"a.yaml": wanted if own != old else wanted.replace(old, mine)}
    assert {d.kind for d in result.decisions} - {Kind.APPLIED} == kinds


def test_rename_is_reported_without_its_metadata_changes() -> None:
    more = "  class: cold\n"
    mine = {"a.yaml": _bucket("old", " # kpt-merge: /old", identifier=_mark("old")) + more}
    before, after = ({"a.yaml": _bucket(name) + more} for name in ("old", "new-old"))
    result = merge(before, after, mine)
    new = {
        "a.yaml": _bucket("new-old", " # kpt-merge: /new-old", identifier=_mark("new-old")) + more
    }
    assert texts(mine, result) == new
    told = expand_to_fields(result.decisions, result.changes)
    assert [(d.path, d.upstream) for d in told] == [(("metadata", "name"), "new-old")]


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("n: null\na: 1\n", "n: 1\na: 1\n", "a: 1\n", "n: 1\na: 1\n", id="value"),
        pytest.param("s: {n: ~, a: 1}\n", "", "s: {a: 1}\n", "", id="deleted-map"),
        pytest.param(
            "s: [{name: x, n: ~}]\n", None, "s: [{name: x}]\n", None, id="deleted-resource"
        ),
    ],
)
def test_nulls_dropped_by_kpt_are_not_deletions(
    original: str, upstream: str | None, local: str, expected: str | None
) -> None:
    head = RESOURCE.format(comment="", annotations="", a=1)
    marked = RESOURCE.format(comment="", annotations="  annotations:\n" + MARK, a=1)
    assert diff_trees(_tree(head + original), _tree(marked + local)) == []
    here = {"web.yaml": marked + local}
    result = merge(
        {"web.yaml": head + original},
        {} if upstream is None else {"web.yaml": head + upstream},
        here,
    )
    assert texts(here, result) == ({} if expected is None else {"web.yaml": marked + expected})
    assert not collisions(result)
