"""Labels and other maps with user-defined keys, for which absent and empty are equivalent."""

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.rules.setters import Setters
from tests.merge.helpers import merge, merge_kptfile

NONE = "apiVersion: example.org/v1\nkind: Shop\n"
ONE = NONE + "labels:\n  x: '1'\n"
TWO = NONE + "labels:\n  x: '1'\n  y: '2'\n"

CASES = {
    "deleted upstream, added locally": (ONE, NONE, TWO, NONE + "labels:\n  y: '2'\n"),
    "cleared upstream, added locally": (ONE, NONE + "labels:\n", TWO, NONE + "labels:\n  y: '2'\n"),
    "deleted locally, added upstream": (ONE, TWO, NONE, NONE + "labels:\n  y: '2'\n"),
    "cleared locally, added upstream": (ONE, TWO, NONE + "labels:\n", NONE + "labels:\n  y: '2'\n"),
    "comments are kept": (
        ONE,
        NONE + "labels:\n  # first\n  x: '1'\n  # second\n  y: '2' # kpt-set: ${y}\n  z: \"3\"\n",
        NONE,
        NONE + "labels:\n  # second\n  y: '2' # kpt-set: ${y}\n  z: \"3\"\n",
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_added_keys_survive_deletion_of_their_map(name: str) -> None:
    *sides, expected = CASES[name]
    merged = merge(*sides)
    assert merged.text == expected
    assert not merged.collisions
    assert "free-keys" in {decision.rule for decision in merged.decisions}


@pytest.mark.parametrize("nothing", [NONE, NONE + "labels: {}\n", NONE + "labels:\n"])
def test_edited_key_survives_deletion_of_its_map(nothing: str) -> None:
    merged = merge(TWO, nothing, TWO.replace("'1'", "'5'"))
    assert merged.text == ONE.replace("'1'", "'5'")
    assert [tell for tell in merged.summaries if "collision" in tell] == [
        "collision delete-edit labels.x"
    ]


def test_deleted_and_emptied_maps_are_equivalent() -> None:
    empty = NONE + "labels: {}\n"
    for sides in ((ONE, NONE, empty), (ONE, empty, NONE)):
        merged = merge(*sides)
        assert merged.text == sides[2]
        assert not merged.collisions


def test_empty_and_absent_are_equivalent() -> None:
    for sides in ((NONE, ONE), (ONE, NONE)):
        merged = merge(NONE + "labels:\n", *sides)
        assert merged.text == ONE
        assert not merged.collisions


def test_an_edited_key_collides_on_its_own() -> None:
    edited = TWO.replace("'1'", "'5'")
    assert merge(ONE, NONE, edited).summaries == [
        "collision delete-edit labels.x",
        "kept local-only labels.y",
    ]
    merged = merge(ONE, edited, NONE)
    assert merged.summaries == ["collision edit-delete labels.x", "applied free-keys labels.y"]
    assert merged.text == NONE + "labels:\n  y: '2'\n"
    assert merge(ONE, edited, NONE, on_conflict="upstream").text == edited


@pytest.mark.parametrize(
    ("versions", "collisions"),
    [
        (("{}", "", "{x: 1}"), ["delete-edit"]),
        (("{y: 1}", "", "{y: 1, x: 1}"), ["delete-edit"]),
        (("{y: 1}", "{y: 1, x: 1}", ""), ["edit-delete"]),
        (("{y: 1}", "", "{}"), []),
    ],
)
def test_a_deleted_helm_value_is_not_an_empty_map(
    versions: tuple[str, ...], collisions: list[str]
) -> None:
    release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n  values:\n    "
    for head in ("", release):
        sides = [f"{head}{{a: 1{value and f', nodeSelector: {value}'}}}\n" for value in versions]
        merged = merge(*sides)
        assert merged.text == sides[2]
        assert [d.rule.value for d in merged.collisions] == collisions


POD = "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - name: web\n    image: shop:1\n"
LOG = "    - name: LOG\n      value: info\n"
MODE = "    # of the shop\n    - name: MODE\n      value: plain # kpt-set: ${mode}\n"
SETTERS = [Setters({"mode": "fast"}, {"mode": "fast"}, {"mode": "plain"})]


@pytest.mark.parametrize("nothing", ["", "    env:\n", "    env: []\n"])
def test_upstream_additions_to_a_deleted_keyed_list_are_applied(nothing: str) -> None:
    merged = merge(f"{POD}    env:\n{LOG}", f"{POD}    env:\n{LOG}{MODE}", POD + nothing)
    assert merged.text == f"{POD}    env:\n{MODE}"
    assert not merged.collisions


def test_additions_have_setters_substituted() -> None:
    sides = f"{POD}    env:\n{LOG}", f"{POD}    env:\n{LOG}{MODE}", POD
    merged = merge(*sides, setters=SETTERS)
    assert merged.text == f"{POD}    env:\n{MODE.replace('plain', 'fast')}"
    assert merged.decisions[-1].result == {"name": "MODE", "value": "fast"}


def test_local_additions_to_a_deleted_keyed_list_are_kept() -> None:
    merged = merge(f"{POD}    env:\n{LOG}", POD, f"{POD}    env:\n{LOG}{MODE}")
    assert merged.text == f"{POD}    env:\n{MODE}"
    assert not merged.collisions


def test_deleted_list_collides_if_nothing_was_added() -> None:
    edited = f"{POD}    env:\n{LOG.replace('info', 'debug')}"
    assert merge(f"{POD}    env:\n{LOG}", edited, POD).summaries == [
        "collision edit-delete spec.containers[name=web].env"
    ]


def test_a_protected_part_of_an_item_is_withheld() -> None:
    pattern = "spec.containers[name=web].env[name=MODE].value"
    policy = Policy(protected=(Target("*", parse_pattern(pattern)),))
    merged = merge(f"{POD}    env:\n{LOG}", f"{POD}    env:\n{LOG}{MODE}", POD, policy)
    assert merged.text == POD


def test_a_readiness_gate_is_added_after_the_others_were_deleted() -> None:
    def kptfile(*gates: str) -> str:
        items = "".join(f"  - conditionType: {gate}\n" for gate in gates)
        head = "kind: Kptfile\ninfo:\n  site: shop\n"
        return f"{head}  readinessGates:\n{items}" if gates else head

    merged = merge_kptfile(kptfile("a"), kptfile("a", "b"), kptfile())
    assert merged.text == kptfile("b")
    assert not merged.collisions


@pytest.mark.parametrize(
    ("original", "upstream", "local"),
    [
        ("m: {x: 1}\n", "{}\n", "m: {x: 1, y: 2}\n"),
        ("data: {x: {a: 1}}\n", "{}\n", "data: {x: {a: 1}, y: {b: 1}}\n"),
    ],
)
def test_other_deleted_maps_collide_as_a_whole(original: str, upstream: str, local: str) -> None:
    merged = merge(original, upstream, local)
    assert [d.rule for d in merged.decisions] == ["delete-edit"]
    assert merged.text == local


SELECTORS = {
    "different label": ("podSelector", "matchLabels: {app: a}", "matchLabels: {app: a, v: b}"),
    "an expression": (
        "namespaceSelector",
        "matchLabels: {app: a}",
        "matchLabels: {app: a}, matchExpressions: [{key: v, operator: Exists}]",
    ),
    "without matchLabels": ("selector", "app: a", "app: a, v: b"),
}


@pytest.mark.parametrize("name", SELECTORS)
def test_empty_selector_does_not_gain_a_single_condition(name: str) -> None:
    """It would select almost nothing."""
    field, original, changed = SELECTORS[name]
    before, grown, empty = (f"{field}: {{{text}}}\n" for text in (original, changed, ""))
    for upstream, local in ((grown, empty), (empty, grown)):
        merged = merge(before, upstream, local)
        assert merged.text == local
        assert merged.summaries == [f"collision edit-edit {field}"]
    assert merge(before, before, empty).text == merge(before, empty, before).text == empty


def test_protected_keys_are_withheld() -> None:
    policy = Policy(protected=(Target("*", parse_pattern("labels")),))
    merged = merge(ONE, TWO, NONE, policy)
    assert merged.text == NONE
    assert "withheld protected labels.y" in merged.summaries


def test_kpt_compat_treats_label_maps_as_ordinary_maps() -> None:
    """There kpt decides: the keys that were added here stay, and the whole map comes back."""
    merged = merge(ONE, NONE, TWO, kpt_compat=True)
    assert merged.summaries == ["applied upstream-only labels.x", "kept local-only labels.y"]
    assert merge(ONE, TWO, NONE, kpt_compat=True).summaries == ["collision edit-delete labels"]


@pytest.mark.parametrize(
    ("original", "shorter", "nothing"),
    [(TWO, ONE, NONE), (f"{POD}    env:\n{LOG}{MODE}", f"{POD}    env:\n{LOG}", POD)],
)
def test_full_and_partial_deletion_leave_nothing(original: str, shorter: str, nothing: str) -> None:
    for sides in ((nothing, shorter), (shorter, nothing)):
        merged = merge(original, *sides)
        assert (merged.text, merged.collisions) == (nothing, [])
