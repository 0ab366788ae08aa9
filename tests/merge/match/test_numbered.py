"""An edit stays in its item if a generator reassigns the serial numbers of a list."""

import json
import random

import pytest

from tests.merge.helpers import merge


def dashboard(titles, **heights):
    numbered = [
        {"id": number, "title": title, "query": title.lower(), "y": 6 * number, "h": 6}
        for number, title in enumerate(titles, 1)
    ]
    return json.dumps({"panels": [{**p, "h": heights.get(p["title"], 6)} for p in numbered]})


def guessed(merged):
    return {d.matched_by.basis for d in merged.decisions if d.matched_by} == {"heuristic"}


def test_an_edit_follows_its_title_and_query_to_a_new_number():
    merged = merge(dashboard(["Disk"]), dashboard(["Cache", "Disk"]), dashboard(["Disk"], Disk=9))
    assert json.loads(merged.text) == json.loads(dashboard(["Cache", "Disk"], Disk=9))
    assert not guessed(merged)


def test_a_panel_that_keeps_its_number_and_title_is_no_guess():
    upstream = dashboard(["CPU", "Cache", "Disk"]).replace('"cpu"', '"cores"')
    merged = merge(dashboard(["CPU", "Disk"]), upstream, dashboard(["CPU", "Disk"], CPU=9))
    assert json.loads(merged.text)["panels"][0]["h"] == 9
    assert not guessed(merged)
    assert not merged.collisions


def test_the_edit_of_a_removed_panel_does_not_reach_the_new_one_with_its_number():
    old, new = ["CPU", "Disk", "Swap"], ["Cache", "CPU", "Network", "Disk"]
    assert merge(dashboard(old), dashboard(new), dashboard(old, Swap=9)).collisions


@pytest.mark.integration
@pytest.mark.parametrize("renumbers", ["upstream", "local"])
@pytest.mark.parametrize("seed", range(40))
def test_an_edit_never_changes_panels(seed, renumbers):
    rng = random.Random(seed)
    old = ["CPU", "Disk", "Swap", "Load", "Errors"]
    new = rng.sample(old, 4) + ["Cache", "Network"][: rng.randrange(3)]
    rng.shuffle(new)
    edited = rng.choice([title for title in old if title in new])
    sides = [dashboard(new), dashboard(old, **{edited: 9})]
    merged = merge(dashboard(old), *(sides if renumbers == "upstream" else reversed(sides)))
    assert json.loads(merged.text) == json.loads(dashboard(new, **{edited: 9}))


def panels(text, **edit):
    """`1 Sent tx` is a panel with that id, title and query. The first one gets the edit."""
    items = []
    for panel in text.split(", "):
        number, title, query = panel.split()
        items.append({"id": int(number), "title": title, "query": query, "type": "graph"})
    items[0] |= edit
    return json.dumps({"panels": items})


OLD = "1 Memory memory_bytes, 2 Disk disk_bytes"
WITNESSES = {
    "label and wording": ("3 Disk disk_bytes, 2 Memory memory_bytes", 1),
    "number and wording": ("1 RAM memory_bytes, 2 Disk disk_bytes", 0),
    "number and label": ("1 Memory resident_size, 2 Disk disk_bytes", 0),
    "only the number": ("1 Cache cache_entries, 2 Disk disk_bytes", None),
    "only the label": ("2 Disk disk_bytes, 3 Memory resident_size", None),
    "a tie": ("1 Memory heap_size, 2 Disk disk_bytes, 1 Memory stack_size", None),
}


@pytest.mark.parametrize(("new", "position"), WITNESSES.values(), ids=WITNESSES)
def test_two_witnesses_must_agree(new, position):
    merged = merge(panels(OLD), panels(new), panels(OLD, unit="bytes"))
    is_in_doubt = bool(merged.collisions) or guessed(merged)
    assert is_in_doubt == (position is None)
    if position is not None:
        assert json.loads(merged.text)["panels"][position]["unit"] == "bytes"
