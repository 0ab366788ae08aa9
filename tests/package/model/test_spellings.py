"""Entries move between a kustomization's lists with their comments and scalar styles."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.package.model.spellings import entry_key, move_entries, respellings

FORWARD = {respelling.source: respelling for respelling in respellings() if respelling.is_forward}
STRATEGIC = FORWARD["patchesStrategicMerge"]
INLINE = "kind: Job\nspec: {}"


def moved(text, respelling, *entries):
    return move_entries(Document(text), respelling, {*map(entry_key, entries)}).text


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_whole_list_keeps_its_place_and_returns_unchanged(newline):
    old = (
        "# why\npatchesStrategicMerge: # key\n# head\n- 'a.yaml' # line\n"
        "- |- # block\n  kind: Job\n  spec: {}\nnamespace: shop\n"
    ).replace("\n", newline)
    new = (
        "# why\npatches: # key\n# head\n- path: 'a.yaml' # line\n"
        "- patch: |- # block\n    kind: Job\n    spec: {}\nnamespace: shop\n"
    ).replace("\n", newline)
    assert moved(old, STRATEGIC, "a.yaml", INLINE) == new
    assert moved(new, STRATEGIC.reversed, "a.yaml", INLINE) == old


def test_the_comments_of_a_removed_key_go_above_its_entries():
    old = "resources:\n- a.yaml\n# shared\nbases: # old\n- ../b # b\n"
    new = "resources:\n- a.yaml\n# shared\n# old\n- ../b # b\n"
    assert moved(old, FORWARD["bases"], "../b") == new


def test_strategic_patches_stay_before_the_others():
    old = "patches:\n- path: p.yaml\npatchesStrategicMerge:\n- a.yaml\n- b.yaml\n"
    new = "patches:\n- path: a.yaml\n- path: b.yaml\n- path: p.yaml\n"
    assert moved(old, STRATEGIC, "a.yaml", "b.yaml") == new


@pytest.mark.parametrize("empty", ["", "patches:\n", "patches: []\n"])
def test_a_part_of_a_list_starts_the_new_one(empty):
    old = f"patchesStrategicMerge:\n- a.yaml # a\n- b.yaml\n{empty}"
    new = "patchesStrategicMerge:\n- b.yaml\npatches:\n- path: a.yaml # a\n"
    assert moved(old, STRATEGIC, "a.yaml") == new


def test_a_list_on_one_line_gets_the_comments_above_it():
    old = "bases:\n- ../b # b\nresources: [a.yaml]\n"
    assert moved(old, FORWARD["bases"], "../b") == "# b\nresources: [a.yaml, ../b]\n"
