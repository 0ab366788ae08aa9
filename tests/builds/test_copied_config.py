"""A copy of upstream's configuration misses additions, and changes to what it only repeats."""

import random

import pytest

from pkgupdate.builds.copied_config import missed_changes

FILE = "a: 1\nb: 2\nc: 3"
PAIR = {"A": "1", "B": "2"}

KEYS = {
    "an added key": (PAIR | {"C": "3"}, {"A": "9", "B": "2"}, {"C": ["3"]}),
    "an added key that the team has": (PAIR | {"C": "3"}, PAIR | {"C": "7"}, {}),
    "an added key beside unrelated ones": (PAIR | {"C": "3"}, {"X": "1"}, {}),
    "a repeated value": (PAIR | {"B": "3"}, {"A": "9", "B": "2"}, {"B": ["3"]}),
    "a single pinned value": (PAIR | {"B": "3"}, {"B": "2"}, {}),
    "a value that the team chose": (PAIR | {"B": "3"}, {"A": "1", "B": "9"}, {}),
    "a removed key": ({"A": "1"}, PAIR, {}),
}
LINES = {
    "an added line": (f"{FILE}\nd: 4", "a: 9\nb: 2\nc: 3", ["d: 4"]),
    "a renamed setting": ("a: 1\nb: 2\nd: 3", "a: 9\nb: 2\nc: 3", ["d: 3"]),
    "an addition beside the team's line": ("a: 5\nd: 4\nb: 2\nc: 3", "a: 9\nb: 2\nc: 3", ["d: 4"]),
    "a change beside the team's line": ("a: 5\nb: 6\nc: 3", "a: 9\nb: 2\nc: 3", ["b: 6"]),
    "a change of the team's line": ("a: 5\nb: 2\nc: 3", "a: 9\nb: 2\nc: 3", []),
    "ported with another value": (f"{FILE}\nd: 4", f"{FILE}\nd: 8", []),
    "the team's line moves": ("b: 2\nc: 3\na: 1", "a: 9\nb: 2\nc: 3", []),
    "a comment": (f"# new\n{FILE}", FILE, []),
    "a removed line": ("a: 1\nb: 2", FILE, []),
    "a rewritten file": (f"{FILE}\nd: 4", "a: 1\nx: 2\ny: 3", []),
}


def missed(old, new, own):
    return {change.key: change.lines for change in missed_changes(old, new, own, own)}


@pytest.mark.parametrize(("new", "own", "expected"), KEYS.values(), ids=KEYS)
def test_a_copy_of_the_keys(new, own, expected):
    assert missed(PAIR, new, own) == expected


@pytest.mark.parametrize(("new", "own", "expected"), LINES.values(), ids=LINES)
def test_a_copy_of_a_file(new, own, expected):
    assert missed({"f": FILE}, {"f": new}, {"f": own}).get("f", []) == expected


@pytest.mark.parametrize(
    ("own", "expected"),
    [("off", ["enabled: on"]), ("on", []), ("auto", [])],
    ids=["repeated", "ported", "chosen"],
)
def test_a_changed_line_that_another_section_has_too(own, expected):
    text = "cache:\n  enabled: on\ndebug:\n  enabled: off\ntls:\n  enabled: {}"
    versions = ({"f": text.format(value)} for value in ("off", "on", own))
    assert missed(*versions).get("f", []) == expected


def test_the_quotation_leaves_out_a_password():
    new = {"app.yaml": f"{FILE}\nstore: files\npassword: Blue-Kettle-47"}
    (change,) = missed_changes({"app.yaml": FILE}, new, {"app.yaml": FILE}, {"app.yaml"})
    assert change.words == "upstream's `store: files` and more"


@pytest.mark.parametrize("seed", range(30))
def test_the_missed_lines_are_what_a_merge_of_the_settings_would_bring(seed):
    rng = random.Random(seed)
    old = {f"key{number}": "old" for number in range(12)}
    own = old | dict.fromkeys(rng.sample(sorted(old), 4), "ours")
    new = old | dict.fromkeys(rng.sample([*old, "new1", "new2"], 5), "theirs")

    def as_file(settings):
        return {"f": "\n".join(f"{key} = {value}" for key, value in settings.items())}

    brought = {key: value for key, value in new.items() if old.get(key) == own.get(key) != value}
    lines = missed(*map(as_file, (old, new, own))).get("f", [])
    assert lines == as_file(brought)["f"].splitlines()
    assert missed(*map(as_file, (old, new, own | brought))) == {}
