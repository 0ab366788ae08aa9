"""A value that no writer can put into the local text does not block other edits."""

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.report.message import winner_name
from tests.package.support import merge, resource, texts

ORIGINAL = resource("m", "data:\n  a: {{ name }}\n  b: '1'\n  c: '1'\n  d: '1'\n")
UPSTREAM = ORIGINAL.replace("{{ name }}", "{{ title }}").replace("b: '1'", "b: '2'")


def test_unwritable_edit_falls_back_to_a_line_merge() -> None:
    local = {"m.yaml": ORIGINAL.replace("d: '1'", "d: '3'")}
    result = merge({"m.yaml": ORIGINAL}, {"m.yaml": UPSTREAM}, local)
    assert texts(local, result) == {"m.yaml": UPSTREAM.replace("d: '1'", "d: '3'")}
    assert {decision.kind for decision in result.decisions} == {Kind.APPLIED, Kind.KEPT}


def test_edit_that_would_break_yaml_does_not_block_other_edits() -> None:
    local = {"m.yaml": ORIGINAL.replace("{{ name }}", "{{ ours }}")}
    result = merge({"m.yaml": ORIGINAL}, {"m.yaml": UPSTREAM}, local)
    assert texts(local, result) == {"m.yaml": local["m.yaml"].replace("b: '1'", "b: '2'")}
    (left,) = (decision for decision in result.decisions if decision.kind is Kind.COLLISION)
    assert left.rule is Rule.NOT_YAML
    assert left.path[:2] == ("data", "a")
    assert winner_name(left) == "local"


def test_unwritable_secret_value_stays_masked() -> None:
    sides = [
        {"m.yaml": text.replace("kind: ConfigMap", "kind: Secret")}
        for text in (ORIGINAL, UPSTREAM, ORIGINAL.replace("{{ name }}", "{{ ours }}"))
    ]
    (left,) = (d for d in merge(*sides).decisions if d.rule is Rule.NOT_YAML)
    assert left.is_secret


def test_comments_in_an_empty_collection_stay() -> None:
    empty = resource("m", "data: { # none yet\n}\n")
    local = {"m.yaml": empty.replace("yet", "so far")}
    result = merge({"m.yaml": empty}, {"m.yaml": resource("m", "data:\n  a: x\n")}, local)
    assert texts(local, result) == {"m.yaml": resource("m", "data: { # none so far\n  a: x\n}\n")}
