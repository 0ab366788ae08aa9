"""The quotes that kpt puts around the values of a Kptfile's maps of strings are no edit."""

import pytest

from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.tree import MemoryTree
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import functions


def with_size(value, other="image: g:1"):
    return functions(f"image: f:1, configMap: {{size: {value}, zones: [a]}}", other)


def differences(before, after):
    return diff_trees(*(MemoryTree({"Kptfile": text.encode()}) for text in (before, after)))


@pytest.mark.parametrize(
    ("written", "by_kpt"),
    [("true", '"true"'), ("True", '"True"'), ("1.10", '"1.10"'), ("0x10", '"0x10"'), ("~", '""')],
)
def test_a_value_with_the_same_text_is_no_difference(written, by_kpt):
    before, after = with_size(written), with_size(by_kpt)
    assert differences(before, after) == []
    one, other = (read_kptfile(text.encode()).data_without_own_fields for text in (before, after))
    assert one == other


@pytest.mark.parametrize(("written", "edited"), [("1.10", '"1.1"'), ("~", '"null"')])
def test_a_value_with_another_text_is_an_edit(written, edited):
    assert len(differences(with_size(written), with_size(edited))) == 1


MERGES = {
    "local quotes what upstream changes": ("2", '"1"', "2"),
    "local quotes what upstream leaves": ("1", '"1"', '"1"'),
    "upstream quotes what local changes": ('"1"', "2", "2"),
    "upstream quotes what local leaves": ('"1"', "1", '"1"'),
}


@pytest.mark.parametrize("name", MERGES)
def test_nothing_collides_if(name):
    upstream, local, expected = map(with_size, MERGES[name])
    merged = merge_kptfile(with_size("1"), upstream, local)
    assert (merged.data, merged.collisions) == (read_kptfile(expected.encode()).document.data, [])
    assert len(merged.decisions) == (name != "local quotes what upstream leaves")


def test_a_step_that_kpt_only_quoted_is_removed_with_upstreams():
    merged = merge_kptfile(with_size("1"), functions("image: g:1"), with_size('"1"'))
    assert (merged.text, merged.collisions) == (functions("image: g:1"), [])


@pytest.mark.parametrize(
    "text",
    [
        functions("image: f:1, selectors: [{labels: {tier: VALUE}}]"),
        functions("image: f:1, exclude: [{annotations: {tier: VALUE}}]"),
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: a, annotations: {local: VALUE}}\n",
    ],
    ids=["a selector", "an exclusion", "the metadata"],
)
def test_quotes_are_no_difference_in_the_labels_or_annotations_of(text):
    assert differences(text.replace("VALUE", "true"), text.replace("VALUE", '"true"')) == []
