"""A patch that `patches` would read differently stays in `patchesStrategicMerge`."""

from itertools import pairwise

import pytest
import yaml

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.package.assemble.bound_patches import differences_under_patches
from tests.package.support import collisions, merge, resource, texts

K = "kustomization.yaml"
PLAIN = resource("web")
NUMBER = resource("web", "  labels:\n    cost-center: 4711\n")


def deletions(*names):
    return "---\n".join(resource(name, "$patch: delete\n") for name in names)


def old(*names):
    return "patchesStrategicMerge:\n" + "".join(f"- {name}\n" for name in names)


def new(*names):
    return "patches:\n" + "".join(f"- path: {name}\n" for name in names)


@pytest.mark.parametrize(
    ("patch", "differs"),
    [
        pytest.param(PLAIN, False, id="an ordinary patch"),
        pytest.param(deletions("a"), False, id="one deletion"),
        pytest.param(deletions("a") + "---\n# the end\n", False, id="only a comment follows"),
        pytest.param(deletions("a", "b"), True, id="two deletions"),
        pytest.param(f"{deletions('a')}---\n{PLAIN}", True, id="a deletion first"),
        pytest.param(f"{PLAIN}---\n{deletions('a')}", False, id="a deletion last"),
        pytest.param(NUMBER, True, id="a number as a label"),
        pytest.param(NUMBER.replace("4711", '"4711"'), False, id="a quoted number"),
        pytest.param(NUMBER.replace("labels", "annotations"), False, id="an annotation"),
        pytest.param(resource("web", "  annotations: {a: null}\n"), True, id="a null annotation"),
        pytest.param("a: [", False, id="not valid YAML"),
    ],
)
def test_what_the_lists_read_differently(patch, differs):
    assert bool(differences_under_patches(patch)) is differs


BASE = {K: old("a.yaml"), "a.yaml": deletions("a")}
MOVED = {K: new("a.yaml")}


@pytest.mark.integration
@pytest.mark.parametrize("mover", ["upstream", "local"])
@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        pytest.param({K: old("a.yaml", "b.yaml"), "b.yaml": NUMBER}, None, id="a new file"),
        pytest.param({"a.yaml": deletions("a", "b")}, old("a.yaml"), id="an edited file"),
        pytest.param(
            {K: old("a.yaml") + "- 'metadata: {name: web, labels: {a: 1}}'\n"}, None, id="inline"
        ),
        pytest.param(
            {K: old("a.yaml", "b.yaml", "c.yaml"), "b.yaml": NUMBER, "c.yaml": resource("c")},
            old("a.yaml", "b.yaml") + new("c.yaml"),
            id="later ones still move",
        ),
        pytest.param(
            {K: old("a.yaml", "b.yaml"), "b.yaml": PLAIN}, new("a.yaml", "b.yaml"), id="ordinary"
        ),
    ],
)
def test_it_stays_whichever_side_made_it_so(mover, edits, expected):
    sides = [BASE | MOVED, BASE | edits]
    upstream, local = sides if mover == "upstream" else reversed(sides)
    result = merge(BASE, upstream, local)
    assert yaml.safe_load(texts(local, result)[K]) == yaml.safe_load(expected or edits[K])
    assert not collisions(result) and not result.warnings


def test_two_harmless_edits_may_make_it_so():
    base = BASE | {"a.yaml": PLAIN}
    upstream = MOVED | {"a.yaml": f"{PLAIN}---\n{deletions('a')}"}
    local = base | {"a.yaml": f"{PLAIN}---\n{deletions('b')}"}
    assert texts(local, merge(base, upstream, local))[K] == old("a.yaml")


def test_it_stays_under_upstreams_new_name():
    upstream, local = (
        {K: new("z.yaml"), "z.yaml": PLAIN},
        BASE | {"a.yaml": PLAIN + "---\n" + NUMBER},
    )
    assert texts(local, merge(BASE | {"a.yaml": PLAIN}, upstream, local))[K] == old("z.yaml")


def test_a_side_may_move_its_own_such_patch():
    base = BASE | {"a.yaml": NUMBER}
    local = base | {K: old("a.yaml") + "namespace: shop\n"}
    assert new("a.yaml") in texts(local, merge(base, base | MOVED, local))[K]


def test_the_report_says_why_and_claims_no_move():
    local = BASE | {"a.yaml": deletions("a", "b")}
    result = merge(BASE, BASE | MOVED, local)
    assert not result.changes
    [decision] = result.decisions
    assert (decision.kind, decision.rule) == (Kind.KEPT, Rule.RESPELLED)
    assert decision.note.startswith("a.yaml needs `patchesStrategicMerge`")


def test_later_updates_leave_it_there():
    local = BASE | {K: old("a.yaml", "b.yaml"), "b.yaml": NUMBER}
    versions = [BASE, BASE | MOVED, BASE | {K: new("a.yaml", "c.yaml"), "c.yaml": resource("c")}]
    versions.append(versions[-1] | {K: versions[-1][K] + "namespace: shop\n"})
    for original, upstream in pairwise(versions):
        result = merge(original, upstream, local)
        local = texts(local, result)
        assert old("a.yaml", "b.yaml") in local[K] and not collisions(result)
    assert new("c.yaml") in local[K]


def test_a_target_that_cannot_move_back_is_reported():
    upstream = BASE | {K: new("a.yaml") + "  target: {kind: ConfigMap}\n"}
    local = BASE | {K: old("a.yaml", "b.yaml"), "b.yaml": NUMBER}
    result = merge(BASE, upstream, local)
    assert old("b.yaml") in texts(local, result)[K]
    assert [warning.check for warning in result.warnings] == ["stale-override"]


def test_a_protected_kustomization_is_only_reported():
    upstream, local = BASE | {"a.yaml": deletions("a", "b")}, BASE | MOVED
    result = merge(BASE, upstream, local, Policy(protected=(Target(K),)))
    assert texts(local, result)[K] == MOVED[K]
    assert "a.yaml needs" in result.warnings[0].message


def test_an_inline_patch_stays_when_upstream_edits_it_and_you_moved_it():
    def inline(label):
        return f"'metadata: {{name: web, labels: {{a: {label}}}}}'"

    base, local = {K: old("a.yaml"), "a.yaml": PLAIN}, {K: new("a.yaml"), "a.yaml": PLAIN}
    upstream = base | {K: old("a.yaml", inline(1))}
    assert yaml.safe_load(texts(local, merge(base, upstream, local))[K]) == yaml.safe_load(
        upstream[K]
    )


def test_the_other_changes_of_the_update_are_still_made_and_reported():
    base = BASE | {"web.yaml": PLAIN}
    upstream = base | {K: new("a.yaml") + "namespace: shop\n", "web.yaml": PLAIN + "  B: b\n"}
    local = base | {"a.yaml": deletions("a", "b")}
    result = merge(base, upstream, local)
    assert yaml.safe_load(texts(local, result)[K]) == yaml.safe_load(
        old("a.yaml") + "namespace: shop\n"
    )
    applied = [d for d in result.decisions if d.kind is Kind.APPLIED]
    assert sorted(d.file for d in applied) == [K, "web.yaml"]


def test_an_unchanged_kustomization_hides_no_change_of_a_different_file():
    base = BASE | {"web.yaml": PLAIN}
    upstream = base | MOVED | {"web.yaml": PLAIN + "  B: b\n"}
    result = merge(base, upstream, base | {"a.yaml": deletions("a", "b")})
    assert [d.file for d in result.decisions if d.kind is Kind.APPLIED] == ["web.yaml"]


def test_a_bound_patch_with_a_target_stays_where_it_is():
    upstream = BASE | {K: new("a.yaml") + "  target: {kind: ConfigMap}\n"}
    local = BASE | {"a.yaml": deletions("a", "b")}
    result = merge(BASE, upstream, local)
    assert texts(local, result)[K] == upstream[K]
    assert [warning.check for warning in result.warnings] == ["stale-override"]


def test_an_entry_without_a_patch_is_passed_over():
    upstream = BASE | {K: new("a.yaml") + "- target: {kind: Job}\n"}
    local = BASE | {"a.yaml": deletions("a", "b")}
    assert old("a.yaml") in texts(local, merge(BASE, upstream, local))[K]


def test_the_decision_names_the_kustomization():
    header = resource("shop", "", kind="Kustomization", version="kustomize.config.k8s.io/v1beta1")
    base, upstream = (BASE | {K: header + listing} for listing in (BASE[K], MOVED[K]))
    [decision] = merge(base, upstream, base | {"a.yaml": deletions("a", "b")}).decisions
    assert decision.resource.endswith("Kustomization/shop")
