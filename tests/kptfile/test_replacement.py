"""A replaced list is edited step by step, so each step keeps its comments."""

import random

import pytest
import yaml

from pkgupdate.merge.policy import OnConflict
from tests.merge.helpers import merge_kptfile
from tests.support.pipelines import HEAD
from tests.support.seeds import seeds


def step(letter):
    """A capital letter is the step of the small one, with another value."""
    name = letter.lower()
    config = f"      by-path: spec.{name} # beside {name}\n      put-value: v{letter}\n"
    return f"  # above {name}\n  - image: search-replace:v1\n    configMap:\n{config}"


def kptfile(letters):
    return HEAD + "".join(map(step, letters))


def letters_of(text):
    steps = yaml.safe_load(text)["pipeline"]["mutators"]
    return "".join(entry["configMap"]["put-value"][1] for entry in steps)


@pytest.mark.parametrize(
    ("local", "if_local"), [("abc", "aBc"), ("Abc", "ABc"), ("b", "B"), ("bac", "Bac")]
)
def test_local_wins_only_what_it_changed(local, if_local):
    texts = [*map(kptfile, ("ab", "aB", local))]
    assert merge_kptfile(*texts).text == kptfile("aB")
    assert merge_kptfile(*texts, on_conflict=OnConflict.LOCAL).text == kptfile(if_local)


def test_the_decisions_name_steps():
    merged = merge_kptfile(*map(kptfile, ("ab", "aB", "abc")))
    values = [d for d in merged.decisions if d.subject == "value"]
    assert [(d.kind, d.function, d.path[2:]) for d in values] == [
        ("applied", "search-replace", (1, "configMap", "put-value")),
        ("collision", "search-replace", (2,)),
    ]


def randomly_edited(chance, new_step):
    letters = list("abcd")
    if chance.random() < 0.5:
        chance.shuffle(letters)
    if chance.random() < 0.3:
        letters.pop(chance.randrange(len(letters)))
    edited = chance.randrange(len(letters))
    letters[edited] = letters[edited].upper()
    if chance.random() < 0.5:
        letters.insert(chance.randint(0, len(letters)), new_step)
    return "".join(letters)


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(1000, default=60))
def test_choosing_local_equals_local_winning_and_no_comment_changes_steps(seed):
    chance = random.Random(seed)
    upstream, local = randomly_edited(chance, "u"), randomly_edited(chance, "l")
    texts = [*map(kptfile, ("abcd", upstream, local))]
    merged = merge_kptfile(*texts)
    chosen = merge_kptfile(*texts, choices={d.key: "local" for d in merged.collisions})
    assert chosen.text == merge_kptfile(*texts, on_conflict=OnConflict.LOCAL).text
    for text in (merged.text, chosen.text):
        assert text == kptfile(letters_of(text))
    if any(decision.pipeline_strategy == "replace" for decision in merged.decisions):
        assert letters_of(merged.text) == upstream
        assert set(local) - set("abcd") <= set(letters_of(chosen.text))
