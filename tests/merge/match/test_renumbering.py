"""An edit stays in its item if a generator reassigns the serial numbers of a list."""

import json
import random

import pytest

from pkgupdate.merge.match.inferred_keys import renumbered_between
from tests.merge.helpers import merge, parse


def panels(text):
    """`1 Sent tx` is a panel with that id, title and query. A title of `-` is none."""
    items = []
    for panel in text.split(", "):
        number, title, query = panel.split()
        item = {"id": int(number) if number.isdigit() else number, "query": query}
        items.append(item if title == "-" else {**item, "title": title})
    return parse(json.dumps(items)).data


CASES = {
    "an insertion": ("1 Memory mem", "1 Cache cache, 2 Memory mem", True),
    "a removal": ("1 Cache cache, 2 Memory mem", "1 Memory mem", True),
    "an insertion and a new query": ("1 Memory mem", "1 Cache cache, 2 Memory rss", True),
    "an insertion and a new title": ("1 Memory mem", "1 Cache cache, 2 RAM mem", True),
    "an insertion without titles": ("1 - mem", "1 - cache, 2 - mem", True),
    "a new title": ("1 Memory mem", "1 RAM mem, 2 Cache cache", False),
    "an unused number": ("1 Memory mem, 2 Cache cache", "7 Memory mem, 2 Cache cache", False),
    "swapped titles": ("1 Sent rx, 2 Received tx", "1 Received rx, 2 Sent tx", False),
    "swapped queries": ("1 Sent rx, 2 Received tx", "1 Sent tx, 2 Received rx", False),
    "a title that passes to a new panel": ("1 CPU cpu", "1 Total cpu, 2 CPU core", False),
    "an editor's numbers, then a generator's": (
        "5 Memory mem, 2 Cache cache",
        "2 Memory mem, 4 Cache cache",
        True,
    ),
    "a copy that takes over the old content": (
        "1 CPU web, 2 Disk io",
        "1 Database db, 3 CPU web, 2 Disk io",
        True,
    ),
    "names": ("a Memory mem", "a Cache cache, b Memory mem", False),
}


@pytest.mark.parametrize(("old", "new", "is_renumbered"), CASES.values(), ids=CASES)
def test_a_number_that_passes_to_another_item_is_no_key(old, new, is_renumbered):
    assert renumbered_between(panels(old), panels(new)) == ({"id"} if is_renumbered else set())


def dashboard(titles, **heights):
    numbered = [
        {"id": number, "title": title, "query": title.lower(), "y": 6 * number, "h": 6}
        for number, title in enumerate(titles, 1)
    ]
    return json.dumps({"panels": [{**p, "h": heights.get(p["title"], 6)} for p in numbered]})


def guessed(merged):
    return {d.matched_by.basis for d in merged.decisions if d.matched_by} == {"heuristic"}


def test_an_edit_that_follows_its_title_to_a_new_number_is_a_guess():
    merged = merge(dashboard(["Disk"]), dashboard(["Cache", "Disk"]), dashboard(["Disk"], Disk=9))
    assert json.loads(merged.text) == json.loads(dashboard(["Cache", "Disk"], Disk=9))
    assert guessed(merged)


def test_a_panel_that_keeps_its_number_and_title_is_no_guess():
    upstream = dashboard(["CPU", "Cache", "Disk"]).replace('"cpu"', '"cores"')
    merged = merge(dashboard(["CPU", "Disk"]), upstream, dashboard(["CPU", "Disk"], CPU=9))
    assert json.loads(merged.text)["panels"][0]["h"] == 9
    assert not guessed(merged)
    assert not merged.collisions


def test_the_edit_of_a_removed_panel_does_not_reach_the_new_one_with_its_number():
    old, new = ["CPU", "Disk", "Swap"], ["Cache", "CPU", "Network", "Disk"]
    assert merge(dashboard(old), dashboard(new), dashboard(old, Swap=9)).collisions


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
