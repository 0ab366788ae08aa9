"""Whatever an unknown key of a selector means, the truth lies between our two answers."""

from random import Random

import pytest

from pkgupdate.kptfile.functions import matches_config_ref
from pkgupdate.kptfile.steps import PipelineStep
from tests.support.function_runs import krm_resource

KEYS = ("kind", "name", "resourceFileRegexp", "group")


def random_selectors(random, keys):
    def selector():
        return {key: random.choice("ab") for key in random.sample(keys, random.randint(1, 2))}

    return [selector() for _ in range(random.randrange(3))]


@pytest.mark.integration
@pytest.mark.parametrize("keys", [KEYS, KEYS[:2]], ids=["unknown keys", "known keys"])
def test_the_real_selection_lies_between_sure_and_possible(keys):
    for seed in range(500):
        random = Random(seed)
        entry = {field: random_selectors(random, keys) for field in ("selectors", "exclude")}
        truth = {key: random.choice("ab") for key in KEYS}
        matches = {f: any(s.items() <= truth.items() for s in entry[f]) for f in entry}
        is_selected = (matches["selectors"] or not entry["selectors"]) and not matches["exclude"]
        step, resource = (
            PipelineStep("Kptfile", 0, entry),
            krm_resource(truth["name"], truth["kind"]),
        )
        sure, possible = (
            step.surely_selects("a.yaml", resource),
            step.may_select("a.yaml", resource),
        )
        assert sure <= is_selected <= possible, seed
        assert sure == possible or keys == KEYS, seed


def test_an_unknown_key_of_a_reference_does_not_hide_the_config():
    reference = {"kind": "ConfigMap", "name": "a", "file": "a.yaml"}
    assert matches_config_ref(krm_resource("a"), reference)
    assert not matches_config_ref(krm_resource("b"), reference)
