"""What apply-replacements copies, what it rejects, and what it leaves to kpt."""

import pytest

from pkgupdate.functions.failures import InvalidConfig, Unsupported
from pkgupdate.functions.replacements import apply_replacements
from tests.support.function_runs import krm_resource

SOURCE = {"name": "from", "fieldPath": "image"}
TARGET = {"select": {"name": "to"}, "fieldPaths": ["text"]}
CREATE = {"options": {"create": True}}


def replace(replacement, *, match_all=True):
    """Return the target resource after one replacement."""
    source = krm_resource("from", image="web:2", count=3, ports=[80], empty=[])
    target = krm_resource(
        "to", text="a/b", number=1, nothing=None, items=["a", "b"], map={"k": "v"}
    )
    apply_replacements([source, target], {"replacements": [replacement]}, match_all=match_all)
    return target


def copy(source=(), target=()):
    return {"source": SOURCE | dict(source), "targets": [TARGET | dict(target)]}


def copy_to(path, **target):
    return copy(target={"fieldPaths": [path], **target})


def part(delimiter, index):
    return {"options": {"delimiter": delimiter, "index": index}}


@pytest.mark.parametrize(
    ("replacement", "field", "value"),
    [
        (copy(), "text", "web:2"),
        (copy(source=part(":", 1)), "text", "2"),
        (copy(target=part("/", 1)), "text", "a/web:2"),
        (copy(source={"fieldPath": "count"}), "text", "3"),
        (copy(part(":", 1), {"fieldPaths": ["number"]}), "number", 2),
        (copy({"fieldPath": "ports"}, {"fieldPaths": ["items"]}), "items", [80]),
        (copy_to("items.*"), "items", ["web:2", "web:2"]),
        (copy_to("items.1"), "items", ["a", "web:2"]),
        (copy_to("items.[=a]", **CREATE), "items", ["web:2", "b"]),
        (
            copy_to("items.[name=c].image", **CREATE),
            "items",
            ["a", "b", {"name": "c", "image": "web:2"}],
        ),
    ],
)
def test_a_value_reaches_the_selected_field_with_that_fields_type(replacement, field, value):
    assert replace(replacement)[field] == value


@pytest.mark.parametrize("path", ["nothing.key", "items.[=c]", "items.2", "map.other"])
def test_the_old_version_skips_a_missing_field(path):
    untouched = replace({"source": SOURCE, "targets": []})
    assert replace(copy_to(path), match_all=False) == untouched


@pytest.mark.parametrize(
    ("replacement", "why"),
    [
        ({"source": SOURCE}, "a replacement needs a source and targets"),
        ({"targets": [TARGET]}, "a replacement needs a source and targets"),
        (copy(source={"name": "absent"}), "matches 0 resources instead of one"),
        (copy(source={"name": None}), "matches 2 resources instead of one"),
        (copy(source={"fieldPath": "absent"}), "the source has no value at absent"),
        (copy(source={"fieldPath": "empty"}), "the source has no value at empty"),
        (copy(source=part(":", 2)), "options.index 2 is out of range for image"),
        (copy(source=part(":", -1)), "options.index -1 is out of range for image"),
        (copy(source=part(":", "1")), "options.index must be an integer"),
        (copy(target={"options": {"create": "yes"}}), "options.create a boolean"),
        (copy(target={"select": None}), "a target needs `select`"),
        (copy_to("items", **part(",", 0)), "options.delimiter applies only to scalars"),
        (copy_to("absent"), "absent of ConfigMap to: there is no such field"),
        (copy_to("items.key"), "the path expects a map at 'key'"),
        (copy_to("map.0"), "the path expects a list at 0"),
        (copy_to("items.2"), "the index 2 is out of range"),
    ],
)
def test_an_invalid_replacement_says_why(replacement, why):
    with pytest.raises(InvalidConfig, match=why):
        replace(replacement)


@pytest.mark.parametrize(
    ("replacement", "why"),
    [
        (copy(source={"fieldPath": "ports"}), "a map or list would replace a scalar"),
        (copy_to("nothing.key", **CREATE), "a field would be created below null"),
    ],
)
def test_a_replacement_with_an_uncertain_result_goes_to_kpt(replacement, why):
    with pytest.raises(Unsupported, match=why):
        replace(replacement)
