"""`tools/plant_faults.py` plants each fault, and skips only tests that it cannot affect."""

from itertools import product

import pytest

from tools.fault_switches import SWITCHES, Switches

SOURCE = """\
def judge(a, b, c):
    if a and not b:
        return "guard"
    if (d := b) and c:
        return d
    return all([a, c]) or b
"""
INPUTS = list(product([False, True], ["", "b"], [0, 1]))


def load(code, **names):
    exec(code, names)
    return names["judge"]


def with_switches():
    switches = Switches()
    return switches, load(switches.compile(SOURCE, "a.py"), **{SWITCHES: switches})


def outcome(judge, arguments):
    try:
        return judge(*arguments)
    except NameError:
        return "unbound"


def test_each_operand_guard_and_quantifier_is_one_fault():
    assert sorted(map(str, with_switches()[0].faults)) == [
        "a.py:2: judge: a -> True",
        "a.py:2: judge: a and not b -> False",
        "a.py:2: judge: not b -> True",
        "a.py:4: judge: c -> True",
        "a.py:4: judge: d := b -> True",
        "a.py:6: judge: all -> any",
        "a.py:6: judge: all([a, c]) -> False",
        "a.py:6: judge: b -> False",
    ]


@pytest.mark.parametrize("index", range(8))
def test_a_switch_acts_like_the_edit_and_is_reached_wherever_that_matters(index):
    switches, switched = with_switches()
    fault = switches.faults[index]
    lines = SOURCE.splitlines()
    lines[fault.line - 1] = lines[fault.line - 1].replace(fault.old, fault.new, 1)
    original, edited = load(SOURCE), load("\n".join(lines))
    for arguments in INPUTS:
        switches.active, switches.reached = None, set()
        assert switched(*arguments) == original(*arguments)
        if outcome(edited, arguments) != original(*arguments):
            assert index in switches.reached
        switches.active = index
        assert outcome(switched, arguments) == outcome(edited, arguments)
