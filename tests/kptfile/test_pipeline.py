import pytest

from pkgupdate.document.document import Document
from pkgupdate.field_paths import format_path
from pkgupdate.kptfile.function_identity import function_short_name
from pkgupdate.merge.decisions import Kind, Subject
from pkgupdate.merge.policy import OnConflict, Target
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import HEAD, functions


@pytest.mark.parametrize(
    ("function", "name"),
    [
        ({"name": "n", "image": "a/b:1"}, "n"),
        ({"image": "a/b:1"}, "b"),
        ({"exec": "./fn/render --x y"}, "render"),
        ({"configMap": {}}, ""),
        ("odd", ""),
    ],
)
def test_short_name_comes_from_name_image_or_exec(function, name) -> None:
    assert function_short_name(function) == name


CASES = {
    "by name, images repeat": (
        ["name: a, image: f:1, c: 1", "name: b, image: f:1"],
        ["name: a, image: f:1, c: 2", "name: b, image: f:1"],
        ["name: x, image: f:1", "name: a, image: f:1, c: 1", "name: b, image: f:1, d: 1"],
        ["name: x, image: f:1", "name: a, image: f:1, c: 2", "name: b, image: f:1, d: 1"],
        0,
    ),
    "by image, tag and digest do not count": (
        ["image: 'r:5/f:1', c: 1"],
        ["image: 'r:5/f:2', c: 1"],
        ["image: 'r:5/f@sha256:1', c: 2"],
        ["image: 'r:5/f:2', c: 2"],
        1,
    ),
    "by position if only some functions have a name": (
        ["name: a, image: f:1", "image: g:1"],
        ["name: a, image: f:1", "image: g:1, d: 1"],
        ["name: a, image: f:1", "image: g:1, c: 1"],
        ["name: a, image: f:1", "image: g:1, c: 1, d: 1"],
        0,
    ),
    "by command": (
        ["exec: ./a"],
        ["exec: ./a, c: 1"],
        ["exec: ./a", "exec: ./b"],
        ["exec: ./a, c: 1", "exec: ./b"],
        0,
    ),
    "deleted locally, edited upstream": (
        ["image: f:1", "image: g:1"],
        ["image: f:2, c: 1", "image: g:1"],
        ["image: g:1"],
        ["image: g:1"],
        1,
    ),
    "selectors are one value": (
        ["image: f:1, selectors: [{kind: A}]"],
        ["image: f:1, selectors: [{kind: A}, {kind: B}]"],
        ["image: f:1, selectors: [{kind: A}, {kind: C}]"],
        ["image: f:1, selectors: [{kind: A}, {kind: B}]"],
        1,
    ),
    "moved to a different registry": (
        ["image: a/f:1, c: 1"],
        ["image: b/f:2, c: 1"],
        ["image: a/f:1, c: 2"],
        ["image: b/f:2, c: 2"],
        0,
    ),
    "moved on both sides": (
        ["image: a/f:1, c: 1"],
        ["image: b/f:1, c: 1"],
        ["image: b/f:1, c: 1"],
        ["image: b/f:1, c: 1"],
        0,
    ),
    "two candidates for a move": (
        ["image: a/f:1"],
        ["image: b/f:1", "image: c/f:1"],
        ["image: a/f:1"],
        ["image: b/f:1", "image: c/f:1"],
        0,
    ),
    "no key, changed upstream only": (
        ["image: f:1", "image: f:1, c: 1"],
        ["image: f:1", "image: f:1, c: 2"],
        ["image: f:1", "image: f:1, c: 1"],
        ["image: f:1", "image: f:1, c: 2"],
        0,
    ),
    "no key, changed locally only": (
        ["image: f:1", "image: f:1, c: 1"],
        ["image: f:1", "image: f:1, c: 1"],
        ["image: f:1, c: 1"],
        ["image: f:1, c: 1"],
        0,
    ),
    "no key, only versions changed upstream": (
        ["image: a/f:1, c: 1", "image: a/f:1, c: 2", "image: a/g:1"],
        ["image: a/f:2, c: 1", "image: a/f:2, c: 2", "image: a/g:2"],
        ["image: b/f:1, c: 1", "image: b/f:1, c: 3", "image: h:1", "image: b/g:1"],
        ["image: b/f:2, c: 1", "image: b/f:2, c: 3", "image: h:1", "image: b/g:2"],
        0,
    ),
    "no key, only registries changed locally": (
        ["image: a/f:1, c: 1", "image: a/f:1, c: 2", "image: a/g:1"],
        ["image: a/f:2, c: 1", "image: a/h:1", "image: a/f:2, c: 3", "image: a/g:2"],
        ["image: b/f:1, c: 1", "image: b/f:1, c: 2", "image: b/g:1"],
        ["image: b/f:2, c: 1", "image: a/h:1", "image: b/f:2, c: 3", "image: b/g:2"],
        0,
    ),
    "no key, lost functions": (
        ["image: f:1", "image: f:1, c: 1"],
        ["image: f:1", "image: f:1, c: 2"],
        ["image: f:1, c: 3", "image: f:1, c: 1", "image: g:1"],
        ["image: f:1", "image: f:1, c: 2"],
        2,
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_pipeline_merge_gives_the_expected_functions(name: str) -> None:
    original, upstream, local, expected, collisions = CASES[name]
    merged = merge_kptfile(functions(*original), functions(*upstream), functions(*local))
    assert merged.text == functions(*expected)
    assert len(merged.collisions) == collisions


@pytest.mark.parametrize(
    "upstream", ["", "pipeline: {}\n", "pipeline:\n", "pipeline:\n  mutators: []\n"]
)
def test_edited_functions_survive_deletion_of_the_pipeline(upstream: str) -> None:
    original = functions("image: f:1, c: 1", "image: g:1", "image: h:1")
    head = original.partition("pipeline:")[0]
    local = functions("image: f:1, c: 2", "image: g:1", "image: mine:1", "image: h:1")
    merged = merge_kptfile(original, head + upstream, local)
    assert merged.text == functions("image: f:1, c: 2", "image: mine:1")
    [collision] = merged.collisions
    assert collision.function == "f"


NO_KEY = (
    functions("image: f:1", "image: f:1, c: 1"),
    functions("image: f:1", "image: f:1, c: 2"),
    functions("image: f:1, c: 3", "image: f:1, c: 1", "image: g:1"),
)


def test_lost_functions_are_reported_in_full() -> None:
    merged = merge_kptfile(*NO_KEY)
    assert [(d.function, d.local) for d in merged.collisions] == [
        ("f", {"image": "f:1", "c": merged.collisions[0].local["c"]}),
        ("g", {"image": "g:1"}),
    ]


def test_chosen_function_is_not_lost() -> None:
    lost = merge_kptfile(*NO_KEY).collisions[1]
    merged = merge_kptfile(*NO_KEY, choices={lost.key: "local"})
    assert merged.data["pipeline"]["mutators"][2] == {"image": "g:1"}


BACK = "mutators[+1]"


@pytest.mark.parametrize(
    ("here", "told"),
    [
        (["image: f:1", "image: g:1"], [("f", BACK)]),
        (["image: r.io/f:2", "image: g:1"], [("f", "mutators[0]"), ("f", BACK)]),
        (
            ["image: f:1", "image: f:1, c: 3", "image: g:1", "image: g:1"],
            [("f", "mutators[1]"), ("g", "mutators[2]")],
        ),
    ],
)
def test_a_restored_function_is_reported(here: list[str], told: list[tuple[str, str]]) -> None:
    original = functions("image: f:1", "image: f:1, c: 1", "image: g:1")
    upstream = functions("image: f:1, d: 1", "image: f:1, c: 1", "image: g:1")
    merged = merge_kptfile(original, upstream, functions(*here))
    assert merged.text == upstream
    assert [(d.function, format_path(d.path[1:])) for d in merged.collisions] == told


def test_local_order_combines_with_an_upstream_edit() -> None:
    one, edited, two, other = "image: f:1", "image: f:1, d: 1", "image: f:1, c: 1", "image: g:1"
    sides = functions(one, two, other), functions(edited, two, other), functions(other, two, one)
    merged = merge_kptfile(*sides)
    assert (merged.text, merged.collisions) == (functions(other, two, edited), [])


def test_a_locally_deleted_function_can_stay_deleted() -> None:
    original = functions("image: f:1", "image: f:1, c: 1", "image: g:1")
    upstream = functions("image: f:2, d: 1", "image: f:2, c: 1", "image: g:1")
    sides = original, upstream, functions("image: f:1", "image: g:1")
    [back] = merge_kptfile(*sides).collisions
    merged = merge_kptfile(*sides, choices={back.key: "local"})
    expected = Document(functions("image: f:2, d: 1", "image: g:1"))
    assert merged.data == expected.data


@pytest.mark.parametrize("path", ["[0].c", "[2]"])
def test_a_protected_function_is_not_lost(path: str) -> None:
    protected = (Target("Kptfile", f"pipeline.mutators{path}"),)
    merged = merge_kptfile(*NO_KEY, protected=protected)
    assert merged.text == NO_KEY[2].replace("f:1, c: 1", "f:1, c: 2")


def test_local_side_wins_only_the_functions_that_it_changed() -> None:
    merged = merge_kptfile(*NO_KEY, on_conflict=OnConflict.LOCAL)
    assert (merged.text, len(merged.collisions)) == (NO_KEY[2].replace("c: 1", "c: 2"), 2)


@pytest.mark.parametrize("added", [[], ["image: new:1"]])
def test_upstream_reordering_of_repeated_functions_does_not_replace_the_list(
    added: list[str],
) -> None:
    one, two, other, ours = "image: f:1, c: 1", "image: f:1, c: 2", "image: g:1", "image: ours:1"
    sides = functions(one, two, other), functions(other, one, two, *added)
    merged = merge_kptfile(*sides, functions(one, two, other, ours))
    assert merged.text == functions(other, one, two, *added, ours)
    assert not merged.collisions


@pytest.mark.parametrize(
    ("upstream", "expected"), [("k/f:2", "m.io/k/f:2"), ("new.io/x/f:2", "m.io/x/f:2")]
)
def test_mirrored_function_gets_the_new_upstream_version(upstream: str, expected: str) -> None:
    def version(image: str, value: str) -> str:
        return functions(f"image: {image}, configMap: {{k: {value}}}", "image: k/g:1")

    sides = version("k/f:1", "a"), version(upstream, "a"), version("m.io/k/f:1", "b")
    merged = merge_kptfile(*sides)
    assert (merged.text, merged.collisions) == (version(expected, "b"), [])
    assert merge_kptfile(*sides, kpt_compat=True).collisions


def test_align_strategy_loses_no_function() -> None:
    merged = merge_kptfile(*NO_KEY, pipeline_fallback="align")
    assert merged.text == functions("image: f:1, c: 3", "image: f:1, c: 2", "image: g:1")
    assert not merged.collisions


def test_aligned_functions_move_with_their_comments() -> None:
    """Two images are there twice; upstream moved the last function to the front."""
    images = ["if", "dnn", "nad", "dnn", "if"]

    def pipeline(*names: str) -> str:
        lines = (f"  # about {name}\n  - image: x.io/{name}:v1 # {name}\n" for name in names)
        return HEAD + "".join(lines)

    merged = merge_kptfile(
        pipeline(*images, "ns"),
        pipeline("ns", *images),
        pipeline(*images, "ns", "ours"),
        pipeline_fallback="align",
    )
    assert merged.text == pipeline("ns", *images, "ours")
    assert [d.subject for d in merged.decisions if d.kind is Kind.APPLIED] == [Subject.ORDER]
    assert not merged.collisions


def test_appended_function_stays_last_when_others_move_and_get_new_versions() -> None:
    ours = "image: ours:v1"
    before = [f"image: {name}:v1, c: {c}" for name, c in (("a", 1), ("b", 1), ("a", 2), ("b", 2))]
    after = [text.replace("v1", "v2") for text in reversed(before)]
    merged = merge_kptfile(
        functions(*before), functions(*after), functions(*before, ours), pipeline_fallback="align"
    )
    assert merged.text == functions(*after, ours)
    assert not merged.collisions


def test_decisions_about_a_function_carry_its_short_name() -> None:
    sides = [functions(f"image: x.io/set-labels:v1, c: {value}") for value in (1, 2, 3)]
    assert [d.function for d in merge_kptfile(*sides).decisions] == ["set-labels"]


def test_config_map_and_config_path_are_mutually_exclusive() -> None:
    config = ["configMap: {a: 1}", "configPath: p.yaml", "configMap: {a: 2}"]
    sides = [functions(f"image: f:1, {text}") for text in config]
    merged = merge_kptfile(*sides)
    assert merged.text == sides[1]
    assert merged.decisions[0].note == "configMap vs configPath"
    assert merge_kptfile(*sides, on_conflict=OnConflict.LOCAL).text == sides[2]


IDENTITY = "kind: Kptfile\nmetadata:\n  name: {0}\n  namespace: {0}\n  labels: {{l: {1}}}\n"
UPSTREAM = "upstream:\n  git: {{ref: {0}}}\nupstreamLock:\n  git: {{ref: {0}}}\n"


def test_root_package_keeps_its_identity_silently() -> None:
    original, upstream, local = ((IDENTITY + UPSTREAM).format(x, y) for x, y in ("a1", "b2", "c1"))
    merged = merge_kptfile(original, upstream, local)
    assert merged.text == local.replace("l: 1", "l: 2")
    assert merged.summaries == ["applied upstream-only metadata.labels.l"]


def test_root_package_takes_no_upstream_section() -> None:
    merged = merge_kptfile(
        "kind: Kptfile\n", "kind: Kptfile\n" + UPSTREAM.format("a"), "kind: Kptfile\n"
    )
    assert merged.decisions == []


def test_dependent_subpackage_merges_its_name() -> None:
    original, upstream = (IDENTITY.format(x, 1) for x in "ab")
    assert merge_kptfile(original, upstream, original, is_root=False).text == upstream


@pytest.mark.integration
@pytest.mark.parametrize("text", ["pipeline: []", "pipeline: x", "pipeline: {mutators: {a: 1}}"])
@pytest.mark.parametrize("other", ["pipeline: {mutators: [1, x]}", "pipeline:", "x: 1"])
def test_malformed_pipelines_merge_as_ordinary_values(text: str, other: str) -> None:
    texts = [f"kind: Kptfile\n{t}\n" for t in (text, other, "pipeline: {mutators: [{}, []]}")]
    for original in texts:
        for upstream in texts:
            for local in texts:
                merged = merge_kptfile(original, upstream, local)
                assert merged.text


def test_locally_appended_functions_stay_last() -> None:
    a, b, ours = (f"image: {name}, configMap: {{k: v}}" for name in ("a", "b", "ours"))
    merged = merge_kptfile(functions(a, b), functions(b, a), functions(a, b, ours))
    assert merged.text == functions(b, a, ours)


def test_configuration_follows_a_function_with_a_new_name() -> None:
    def named(name: str, value: int) -> str:
        return functions(f"name: {name}, image: a:1, configMap: {{k: {value}}}")

    merged = merge_kptfile(named("old", 1), named("new", 1), named("old", 2))
    assert (merged.text, merged.collisions) == (named("new", 2), [])
