"""Resource identity, additions, deletions, moves and renames."""

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.package.assemble import layout
from tests.package.support import Files, collisions, decision_text, merge, resource, texts

A = resource("a", "data:\n  A: a\n  B: b\n  C: c\n  D: d\n")
UP = A.replace("B: b", "B: new")
MINE = A.replace("D: d", "D: mine")
BOTH = UP.replace("D: d", "D: mine")
REST = resource("rest")


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected", "kinds"),
    [
        pytest.param(None, None, A, A, [], id="local-addition"),
        pytest.param(None, UP, None, UP, [Kind.APPLIED], id="added"),
        pytest.param(None, A, A, A, [], id="both-added"),
        pytest.param(A, None, A, None, [Kind.APPLIED], id="deleted"),
        pytest.param(A, None, MINE, MINE, [Kind.COLLISION], id="delete-edit"),
        pytest.param(A, None, A + "# mine\n", None, [Kind.APPLIED], id="delete-comment"),
        pytest.param(A, UP, None, None, [Kind.WITHHELD], id="edit-delete"),
        pytest.param(A, A, None, None, [], id="deleted-locally"),
        pytest.param(A, None, None, None, [], id="gone"),
        pytest.param(A, UP, MINE, BOTH, [Kind.APPLIED], id="merged"),
    ],
)
def test_resource_additions_and_deletions_merge_three_way(
    original: str | None, upstream: str | None, local: str | None, expected: str | None, kinds: list
) -> None:
    rest = resource("rest")

    def files(text: str | None) -> Files:
        return {"x.yaml": rest if text is None else f"{rest}---\n{text}"}

    result = merge(files(original), files(upstream), files(local))
    assert texts(files(local), result) == files(expected)
    told = [d.kind for d in result.decisions if d.kind is not Kind.AGREED]
    assert [kind for kind in told if kind in kinds] == kinds
    assert len(collisions(result)) == kinds.count(Kind.COLLISION)


@pytest.mark.parametrize("nothing", ["", "\n", "# nothing here yet\n"])
def test_files_without_data_hold_no_resource(nothing: str) -> None:
    def merged(*sides: str) -> tuple[str, list[Kind]]:
        files: list[Files] = [{"x.yaml": side} for side in sides]
        result = merge(*files)
        kinds = [d.kind for d in result.decisions if d.path or d.kind is not Kind.APPLIED]
        return texts(files[2], result)["x.yaml"], kinds

    other = UP.replace("C: c", "C: mine")
    text, kinds = merged(nothing, UP, other)
    assert text == UP
    assert kinds.count(Kind.COLLISION) == 1
    assert merged(nothing, UP, nothing)[0] == UP
    assert merged(A, nothing, MINE)[0].endswith(MINE)
    assert merged(A, UP, nothing) == (nothing, [Kind.WITHHELD])
    added_locally, _ = merged(nothing, UP, nothing + "# mine\n")
    assert UP in added_locally
    assert "# mine" in added_locally


def test_a_file_that_upstream_left_empty_stays() -> None:
    local: Files = {"x.yaml": A.replace("metadata:", "metadata: # kpt-merge: /a")}
    assert texts(local, merge({"x.yaml": A}, {"x.yaml": ""}, local)) == {"x.yaml": ""}


def fetched_by_kpt(text: str) -> str:
    name = text.split("name: ")[1].split("\n")[0]
    return text.replace("metadata:\n", f"metadata: # kpt-merge: /{name}\n").replace(
        f"  name: {name}\n",
        f"  name: {name}\n  annotations:\n"
        f"    internal.kpt.dev/upstream-identifier: '|ConfigMap|default|{name}'\n",
    )


def test_fetch_metadata_is_not_an_edit() -> None:
    assert (
        texts(
            {"a.yaml": fetched_by_kpt(A)}, merge({"a.yaml": A}, {}, {"a.yaml": fetched_by_kpt(A)})
        )
        == {}
    )
    local: Files = {"a.yaml": fetched_by_kpt(MINE)}
    assert texts(local, merge({"a.yaml": A}, {}, local)) == local


@pytest.mark.parametrize(
    ("above", "note"),
    [
        ("# L\n", ""),
        ("# L\n# mine\n", "a local comment is removed with it: # mine"),
        ("# L\n\n# mine\n\n", "a local comment is removed with it: # mine"),
    ],
)
def test_comments_above_a_deleted_file_are_reported(above: str, note: str) -> None:
    local: Files = {"a.yaml": above + A}
    result = merge({"a.yaml": f"# L\n{A}"}, {}, local)
    assert texts(local, result) == {}
    assert [decision.note for decision in result.decisions] == [note]


def test_comments_deleted_with_a_resource_are_reported() -> None:
    mine = A.replace("A: a", "A: a # mine").replace("\ndata:", "\n# B\ndata:")
    [decision] = merge({"a.yaml": A}, {}, {"a.yaml": mine}).decisions
    assert decision.kind is Kind.APPLIED
    assert decision.note == "2 local comments are removed with it: # B, # mine"
    secret = mine.replace("ConfigMap", "Secret")
    [decision] = merge(
        {"a.yaml": A.replace("ConfigMap", "Secret")}, {}, {"a.yaml": secret}
    ).decisions
    assert decision.note == "2 local comments are removed with it"


def test_formatting_is_not_an_edit() -> None:
    local: Files = {"a.yaml": A.replace("  A: a\n", '\n  A:   "a"\n')}
    assert texts(local, merge({"a.yaml": A}, {}, local)) == {}


@pytest.mark.parametrize(
    ("policy", "kept", "kind"),
    [
        (Policy(), True, Kind.COLLISION),
        (Policy(on_conflict=OnConflict.UPSTREAM), False, Kind.COLLISION),
        (
            Policy(choices={("a.yaml", "ConfigMap/a", "", "resource"): "upstream"}),
            False,
            Kind.COLLISION,
        ),
        (Policy(protected=(Target("ConfigMap/a"),)), True, Kind.WITHHELD),
        (Policy(protected=(Target("*", parse_pattern("data.D")),)), True, Kind.WITHHELD),
        (
            Policy(
                protected=(Target("ConfigMap/a"),),
                choices={("a.yaml", "ConfigMap/a", "", "resource"): "upstream"},
            ),
            False,
            Kind.COLLISION,
        ),
        (Policy(scope=(Target("Deployment/*"),)), True, Kind.WITHHELD),
    ],
)
def test_policy_decides_a_delete_edit_collision(policy: Policy, kept: bool, kind: Kind) -> None:
    local: Files = {"a.yaml": MINE}
    result = merge({"a.yaml": A}, {}, local, policy)
    assert texts(local, result) == (local if kept else {})
    assert [d.kind for d in result.decisions] == [kind]


def test_deleted_resource_is_restored_if_upstream_wins() -> None:
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    result = merge({"a.yaml": A}, {"a.yaml": UP}, {}, policy)
    assert texts({}, result) == {"a.yaml": UP}
    assert [d.rule for d in collisions(result)] == [Rule.EDIT_DELETE]


def test_protected_fields_stay_in_untouched_files() -> None:
    policy = Policy(protected=(Target("*", parse_pattern("data.B")),))
    upstream: Files = {"a.yaml": UP.replace("C: c", "C: new")}
    result = merge({"a.yaml": A}, upstream, {"a.yaml": A}, policy)
    assert texts({"a.yaml": A}, result) == {"a.yaml": A.replace("C: c", "C: new")}


def test_local_edits_follow_a_resource_that_upstream_moved() -> None:
    local: Files = {"x.yaml": MINE + "---\n" + resource("rest")}
    original: Files = {"x.yaml": A + "---\n" + resource("rest")}
    result = merge(original, {"x.yaml": resource("rest"), "a.yaml": UP}, local)
    assert texts(local, result) == {"x.yaml": resource("rest"), "a.yaml": BOTH}
    assert Rule.MOVED in {d.rule for d in result.decisions}


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param({"x.yaml": A}, {"new/y.yaml": f"{A}\n"}, id="a-resource"),
        pytest.param({"x.yaml": f"{A}---\n{REST}"}, {"x.yaml": REST, "a.yaml": A}, id="one-of-two"),
        pytest.param(
            {"x.yaml": f"---\n{A}---\n{REST}"},
            {"x.yaml": REST, "a.yaml": A},
            id="the-first",
        ),
        pytest.param({"values.yaml": "a: 1\n"}, {"b/values.yaml": "a: 1\n"}, id="data"),
        pytest.param({"a.txt": "a\n"}, {"b.txt": "a\n"}, id="a-string"),
        pytest.param(
            {"a/k.yaml": "apiVersion: x/v1\nkind: Kustomization\nresources: [a]\n"},
            {"b/k.yaml": "apiVersion: x/v1\nkind: Kustomization\nresources: [a]\n"},
            id="unnamed-document",
        ),
    ],
)
def test_move_of_an_unedited_resource_is_one_decision(before: Files, after: Files) -> None:
    result = merge(before, after, before)
    assert texts(before, result) == after
    [decision] = result.decisions
    assert decision.rule in (Rule.MOVED, Rule.FILE_MOVED)
    assert decision.new_path in after


def test_moved_resource_uses_the_line_endings_of_its_new_file() -> None:
    local: Files = {"a.yaml": A.replace("C: c", "C: mine")}
    result = merge({"a.yaml": A}, {"b.yaml": UP.replace("\n", "\r\n")}, local)
    expected = UP.replace("C: c", "C: mine").replace("\n", "\r\n")
    assert texts(local, result) == {"b.yaml": expected}


def test_invalid_json_result_falls_back_to_the_upstream_file(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Whatever puts a comment there by mistake: the last look at the file sees it."""
    monkeypatch.setattr(
        layout,
        "_place_comments",
        lambda _, file, *__: file._replace(text=f"# no JSON\n{file.text}"),
    )
    there = (
        '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"C": "c"}}\n'
    )
    result = merge({"a.yaml": A}, {"a.json": there}, {"a.yaml": A})
    assert texts({"a.yaml": A}, result) == {"a.json": there}


def test_locally_moved_resource_gets_the_upstream_edit() -> None:
    local: Files = {"mine/a.yaml": MINE}
    result = merge({"x.yaml": A}, {"x.yaml": UP}, local)
    assert texts(local, result) == {"mine/a.yaml": BOTH}


def test_locally_moved_and_rewritten_resource_is_matched_in_its_directory() -> None:
    local: Files = {"mine.yaml": resource("a", "data:\n  A: mine\n")}
    original: Files = {"x.yaml": resource("a", "data:\n  A: a\n")}
    upstream: Files = {"x.yaml": resource("a", "data:\n  A: a\n  Z: z\n")}
    result = merge(original, upstream, local)
    assert texts(local, result) == {"mine.yaml": resource("a", "data:\n  A: mine\n  Z: z\n")}


def test_resource_moved_by_both_sides_is_not_duplicated() -> None:
    local: Files = {"mine.yaml": MINE}
    result = merge({"x.yaml": A}, {"theirs.yaml": UP}, local)
    assert texts(local, result) == {"mine.yaml": BOTH}
    [decision] = collisions(result)
    assert decision.rule is Rule.MOVED and "theirs.yaml" in decision.note


def test_variants_in_other_directories_are_not_moves() -> None:
    original: Files = {"base/a.yaml": A}
    local: Files = {"base/a.yaml": MINE}
    patch = resource("a", "data:\n  Z: z\n")
    result = merge(original, {"base/a.yaml": A, "over/a.yaml": patch}, local)
    assert texts(local, result) == {"base/a.yaml": MINE, "over/a.yaml": patch}


@pytest.mark.parametrize("comment", ["metadata: # kpt-merge: /a", "metadata:"])
def test_locally_renamed_resource_gets_upstream_edits(comment: str) -> None:
    mine = f"{A}  E: mine\n".replace("name: a", "name: team-a").replace("metadata:", comment)
    result = merge({"x.yaml": A}, {"x.yaml": UP}, {"x.yaml": mine})
    assert texts({"x.yaml": mine}, result) == {"x.yaml": mine.replace("B: b", "B: new")}


@pytest.mark.parametrize("comment", ["metadata: # kpt-merge: /{}", "metadata:"])
def test_local_edits_follow_a_resource_that_upstream_renamed(comment: str) -> None:
    mine = MINE.replace("metadata:", comment.format("a"))
    renamed = f"{A}  E: e\n".replace("name: a", "name: new-a")
    result = merge({"x.yaml": A}, {"x.yaml": renamed}, {"x.yaml": mine})
    expected = renamed.replace("D: d", "D: mine").replace("metadata:", comment.format("new-a"))
    assert texts({"x.yaml": mine}, result) == {"x.yaml": expected}


def instance(name: str, project: str = "p1", size: str = "10") -> str:
    body = f"spec:\n  project: {project}\n  version: POSTGRES_15\n  size: {size}\n"
    return resource(name, body, kind="SQLInstance", version="sql.example.com/v1")


@pytest.mark.integration
@pytest.mark.parametrize(
    "new",
    [
        pytest.param(instance("billing", "p2"), id="a-different-one"),
        pytest.param(instance("billing"), id="no-word-in-common"),
        pytest.param(instance("billing-db"), id="only-part-of-the-old-name"),
        pytest.param(instance("orders-db2"), id="not-the-same-words"),
        pytest.param(instance("orders-db-test", "p2"), id="different-text-differs"),
        pytest.param(
            instance("orders-db-one") + "---\n" + instance("orders-db-two"), id="two-candidates"
        ),
    ],
)
def test_replacement_resource_does_not_inherit_edits(new: str) -> None:
    """No edit of one side may land on it, whichever side it is on."""
    edited = instance("orders-db", size="500")
    original: Files = {"x.yaml": instance("orders-db")}
    result = merge(original, {"x.yaml": new}, {"x.yaml": edited})
    documents = texts({"x.yaml": edited}, result)["x.yaml"].split("---\n")
    assert sorted(documents) == sorted([edited, *new.split("---\n")])
    [collision] = collisions(result)
    assert collision.rule is Rule.DELETE_EDIT and "may have replaced it" in collision.note
    assert texts({"x.yaml": new}, merge(original, {"x.yaml": edited}, {"x.yaml": new})) == {
        "x.yaml": new
    }


@pytest.mark.parametrize(("image", "follows"), [("shop/web", True), ("shop/web-ui", False)])
def test_rename_is_followed_if_the_content_still_has_the_old_name(
    image: str, *, follows: bool
) -> None:
    def deployment(name: str, replicas: int) -> str:
        body = f"spec:\n  app: {name}\n  replicas: {replicas}\n  image: {image}:1\n"
        return resource(name, body, kind="Deployment", version="apps/v1")

    local = {"x.yaml": deployment("web", 5)}
    # A second arrival, so that the position is no evidence.
    mail = "---\n" + resource(
        "mail", "spec:\n  paused: true\n", kind="Deployment", version="apps/v1"
    )
    upstream = {"x.yaml": deployment("front", 1).replace(":1\n", ":2\n") + mail}
    merged = texts(local, merge({"x.yaml": deployment("web", 1)}, upstream, local))["x.yaml"]
    merged = merged.replace(mail, "")
    assert (merged == deployment("front", 5).replace(":1\n", ":2\n")) is follows
    assert merged.count("kind: Deployment") == (1 if follows else 2)


def test_unparsable_resource_is_not_treated_as_renamed() -> None:
    """Its lines are compared, and some of them begin like texts."""
    broken = A + '  "E": [\n'
    local = {"x.yaml": broken.replace("D: d", "D: mine")}
    result = merge({"x.yaml": broken}, {"x.yaml": broken.replace("name: a", "name: new-a")}, local)
    assert "D: mine" in str(texts(local, result)["x.yaml"])


def test_generated_config_map_is_matched_despite_a_new_hash_suffix() -> None:
    """The last word of its name is kustomize's hash of the data."""
    before, after, mine = (
        text.replace("name: a", f"name: a-{end}")
        for text, end in ((A, "6cf9t7484b"), (UP, "hfkfbf2mhf"), (MINE, "6cf9t7484b"))
    )
    result = merge({"x.yaml": before}, {"x.yaml": after}, {"x.yaml": mine})
    assert texts({"x.yaml": mine}, result) == {"x.yaml": after.replace("D: d", "D: mine")}


@pytest.mark.parametrize(
    ("before", "after", "count"),
    [
        ("policy/v1beta1", "policy/v1", 1),
        ("extensions/v1beta1", "networking.k8s.io/v1", 1),
        ("old.example.com/v1", "new.example.com/v1", 1),
    ],
)
def test_api_version_change_keeps_the_resource_identity(
    before: str, after: str, count: int
) -> None:
    local: Files = {"x.yaml": MINE.replace("v1", before, 1)}
    upstream: Files = {"x.yaml": UP.replace("v1", after, 1)}
    result = merge({"x.yaml": A.replace("v1", before, 1)}, upstream, local)
    assert texts(local, result) == {"x.yaml": BOTH.replace("v1", after, 1)}


def test_same_kind_of_another_group_is_another_resource() -> None:
    original: Files = {"x.yaml": resource("a", "spec:\n  p: 1\n", kind="Service")}
    other = resource("a", "spec:\n  q: 2\n", kind="Service", version="serving.knative.dev/v1")
    local: Files = {"x.yaml": resource("a", "spec:\n  p: 2\n", kind="Service")}
    merged = texts(local, merge(original, {"x.yaml": other}, local))["x.yaml"]
    assert "p: 2" in merged and "q: 2" in merged


def test_duplicates_of_one_identity_match_by_position() -> None:
    def twice(a: str, b: str) -> Files:
        return {
            "x.yaml": resource("t", f"data:\n  A: {a}\n")
            + "---\n"
            + resource("t", f"data:\n  B: {b}\n")
        }

    result = merge(twice("1", "1"), twice("2", "2"), twice("1", "1"))
    assert texts(twice("1", "1"), result) == twice("2", "2")
    local = twice("1", "9")
    result = merge(twice("1", "1"), twice("2", "1"), local)
    assert texts(local, result) == twice("2", "9")
    assert any("ConfigMap/t more than once" in decision_text(d) for d in result.decisions)


def test_edits_to_different_identical_duplicates_stay_separate() -> None:
    def twice(*values: str) -> Files:
        return {"x.yaml": "---\n".join(resource("t", f"data:\n  {x}\n") for x in values)}

    before = "{A: 1, B: 1}"
    upstream, local = twice("{A: 2, B: 1}", before), twice(before, "{A: 1, B: 2}")
    result = merge(twice(before, before), upstream, local)
    assert texts(local, result) == twice("{A: 2, B: 1}", "{A: 1, B: 2}")


def test_different_numbers_of_duplicates_lose_nothing() -> None:
    one, two = resource("t", "data:\n  A: 1\n"), resource("t", "data:\n  B: 1\n")
    local: Files = {"x.yaml": one + "---\n" + two.replace("B: 1", "B: mine")}
    upstream: Files = {"x.yaml": one.replace("A: 1", "A: 2")}
    result = merge({"x.yaml": one + "---\n" + two}, upstream, local)
    assert "B: mine" in texts(local, result)["x.yaml"]
    assert Rule.REPEATED_IDENTITY in {d.rule for d in result.decisions}


def stream(names: str) -> str:
    """A file of these resources; `#` is a document of one comment."""
    return "---\n".join("# note\n" if name == "#" else resource(name) for name in names.split())


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("a b", "a new b last", "a mine b", "a mine new b last", id="after-local-one"),
        pytest.param("a b", "a new b", "a mine too b", "a mine too new b", id="after-local-ones"),
        pytest.param(
            "a", "a new both", "a both", "a new both", id="before-the-additions-of-both-sides"
        ),
        pytest.param("b", "new b", "mine b", "new mine b", id="at-the-top"),
    ],
)
def test_new_documents_follow_their_neighbour(
    original: str, upstream: str, local: str, expected: str
) -> None:
    sides: list[Files] = [{"x.yaml": f"# head\n{stream(s)}"} for s in (original, upstream, local)]
    assert texts(sides[2], merge(*sides)) == {"x.yaml": f"# head\n{stream(expected)}"}


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param({"x": "a"}, {}, {"x": "a #"}, {"x": "#"}, id="a-comment-added-locally-stays"),
        pytest.param({"x": "a #"}, {}, {"x": "a #"}, {}, id="upstream-comment-is-removed"),
        pytest.param({"x": "a"}, {"x": "#"}, {"x": "a"}, {"x": "#"}, id="upstream-left-a-comment"),
        pytest.param({}, {"x": "#"}, {}, {"x": "#"}, id="a-new-file-of-comments"),
        pytest.param(
            {"x": "a"}, {"y": "a #"}, {"z": "a"}, {"z": "a #"}, id="no-file-for-a-comment"
        ),
    ],
)
def test_files_without_resources_are_merged(
    original: dict[str, str],
    upstream: dict[str, str],
    local: dict[str, str],
    expected: dict[str, str],
) -> None:
    def files(names: dict[str, str]) -> Files:
        return {f"{path}.yaml": stream(each) for path, each in names.items()}

    here = files(local)
    assert texts(here, merge(files(original), files(upstream), here)) == files(expected)


def test_resource_added_by_both_sides_in_one_directory_is_matched() -> None:
    local: Files = {"mine.yaml": resource("q", "data:\n  A: a\n  X: x\n")}
    upstream: Files = {"theirs.yaml": resource("q", "data:\n  A: a\n  Y: y\n")}
    merged = texts(local, merge({}, upstream, local))
    assert set(merged) == {"mine.yaml"}
    assert "X: x" in merged["mine.yaml"] and "Y: y" in merged["mine.yaml"]


def test_new_resources_get_a_merge_comment_if_asked() -> None:
    upstream: Files = {"x.yaml": A, "y.yaml": "plain: 1\n"}
    result = merge({}, upstream, {}, merge_comments=True)
    marked = A.replace("metadata:", "metadata: # kpt-merge: /a")
    assert texts({}, result) == {"x.yaml": marked, "y.yaml": "plain: 1\n"}


def test_line_endings_and_byte_order_mark_survive_taking_upstream() -> None:
    def crlf(text: str) -> str:
        return "\ufeff" + text.replace("metadata:", "metadata: # kpt-merge: /a").replace(
            "\n", "\r\n"
        )

    result = merge({"x.yaml": A}, {"x.yaml": UP}, {"x.yaml": crlf(A)})
    assert texts({"x.yaml": crlf(A)}, result) == {"x.yaml": crlf(UP)}


def test_custom_resource_lists_merge_by_the_keys_of_their_crd() -> None:
    crd = """apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.com
spec:
  group: example.com
  names: {kind: Widget}
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        properties:
          spec:
            properties:
              parts:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [id]
"""

    def widget(*parts: tuple[str, int]) -> str:
        items = "".join(f"  - id: {name}\n    n: {n}\n" for name, n in parts)
        version = "example.com/v1"
        return resource("w", f"spec:\n  parts:\n{items}", kind="Widget", version=version)

    local: Files = {"crd.yaml": crd, "w.yaml": widget(("b", 2), ("a", 1))}
    original: Files = {"crd.yaml": crd, "w.yaml": widget(("a", 1), ("b", 1))}
    upstream: Files = {"crd.yaml": crd, "w.yaml": widget(("a", 2), ("b", 1))}
    result = merge(original, upstream, local)
    assert texts(local, result)["w.yaml"] == widget(("b", 2), ("a", 2))


@pytest.mark.parametrize(
    ("before", "after"), [("|+\n    x\n", "|+\n    x\n\n"), ("|\n    x", "|\n    x\n")]
)
def test_document_ending_may_belong_to_a_block_scalar(before: str, after: str) -> None:
    original, upstream = (
        resource("m", f"data:\n  b: '1'\n  a: {text}") for text in (before, after)
    )
    local = {"m.yaml": original.replace("'1'", "'2'")}
    result = merge({"m.yaml": original}, {"m.yaml": upstream}, local)
    assert texts(local, result) == {"m.yaml": upstream.replace("'1'", "'2'")}


def web(kind: str, replicas: int = 1) -> str:
    body = f"spec:\n  replicas: {replicas}\n  template:\n    spec:\n      image: shop/web:1\n"
    return resource("web", body, kind=kind, version="apps/v1")


@pytest.mark.parametrize("who", ["upstream", "local"])
@pytest.mark.parametrize("is_apart", [False, True])
def test_replacement_of_another_kind_is_named_in_the_collision(who: str, is_apart: bool) -> None:
    other = "kind: Service\napiVersion: v1\nmetadata:\n  name: web\nspec:\n  type: None\n"
    original, changed = {"a.yaml": web("Deployment")}, {"a.yaml": web("Deployment", 2)}
    replaced = {"b.yaml" if is_apart else "a.yaml": web("StatefulSet") + "---\n" + other}
    sides = (replaced, changed) if who == "upstream" else (changed, replaced)
    result = merge(original, *sides)
    notes = [d.note for d in result.decisions if d.resource == "apps/Deployment/web"]
    assert len(notes) == 1
    assert "apps/StatefulSet/web may have replaced it" in notes[0]


@pytest.mark.parametrize("who", ["upstream", "local"])
def test_existing_resource_is_not_reported_as_a_replacement(who: str) -> None:
    original = {"a.yaml": web("Deployment"), "b.yaml": web("StatefulSet")}
    changed = {**original, "a.yaml": web("Deployment", 2)}
    moved = {"c.yaml": web("StatefulSet")}
    sides = (moved, changed) if who == "upstream" else (changed, moved)
    result = merge(original, *sides)
    [decision] = [d for d in result.decisions if d.resource == "apps/Deployment/web"]
    assert "replaced it" not in decision.note


def test_unnamed_resource_has_no_successor_in_another_folder() -> None:
    body = "resources:\n- a.yaml\n- b.yaml\n- c.yaml\n- d.yaml\n"
    text = f"apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n{body}"
    component = text.replace("Kustomization", "Component")
    for folder, is_named in (("x", True), ("y", False)):
        result = merge(
            {"x/base.yaml": text},
            {f"{folder}/part.yaml": component},
            {"x/base.yaml": text + "- mine.yaml\n"},
        )
        [collision] = collisions(result)
        assert ("replaced it" in collision.note) == is_named


@pytest.mark.parametrize(("folder", "is_named"), [("b", False), ("a/config", True)])
def test_setters_of_another_package_are_not_a_replacement(folder: str, is_named: bool) -> None:
    kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {}\n"
    packages = {f"{name}/Kptfile": kptfile.format(name) for name in "ab"}
    new = resource("setters", "data:\n  x: '5'\n  y: '6'\n  z: '7'\n")
    result = merge(
        packages | {"a/setters.yaml": resource("setters")},
        packages | {f"{folder}/setters.yaml": new},
        packages | {"a/setters.yaml": resource("setters", "data:\n  A: '2'\n")},
    )
    [collision] = collisions(result)
    assert (f"the new one in {folder}/setters.yaml" in collision.note) == is_named


def test_decisions_are_the_same_without_rendering_text() -> None:
    before, after = ({"a.yaml": resource("a", f"data:\n  A: '{n}'\n  B: x\n")} for n in (1, 2))
    both = [merge(before, after, before, Policy(in_detail=True), writes=w) for w in (True, False)]
    assert both[0].decisions == both[1].decisions != []
    assert both[0].changes and not both[1].changes


def test_decisions_for_each_field_do_not_change_what_is_written() -> None:
    before = resource("a", "data:\n  A: '1'\n  c.json: |\n    {\"a\":1}\nlist:\n- x\n")
    after = resource("a", "data:\n  A: '2'\n  c.json: |\n    { \"a\": 1 }\nlist:\n  - x\n")
    sides = [{"a.yaml": text} for text in (before, after, before)]
    detailed = merge(*sides, Policy(in_detail=True))
    assert ("data", "A") in [decision.path for decision in detailed.decisions]
    assert detailed.changes == merge(*sides).changes


def test_decisions_for_each_field_keep_the_merge_comment_of_invalid_yaml() -> None:
    before, after = (resource("a", f"list:\n  - x: {n}\n  y: 1\n") for n in (1, 2))
    fetched = before.replace("metadata:", "metadata: # kpt-merge: /a")
    sides = [{"a.yaml": text} for text in (before, after, fetched)]
    detailed = merge(*sides, Policy(in_detail=True))
    assert b"# kpt-merge: /a" in detailed.changes[0].after.content
    assert detailed.changes == merge(*sides).changes


def test_a_new_key_order_alone_has_a_decision_in_detail_too() -> None:
    before, after = (resource("a", f"data:\n  {x}: v\n  {y}: v\n") for x, y in ("AB", "BA"))
    sides = [{"a.yaml": text} for text in (before, after, before + "---\n" + REST)]
    detailed, brief = merge(*sides, Policy(in_detail=True)), merge(*sides)
    assert detailed.decisions == brief.decisions != []
    assert detailed.changes == brief.changes
