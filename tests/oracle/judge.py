"""Merge the cases and compare the results with the expected ones.

The bytes of every result are compared. PyYAML and ruamel.yaml read the values of one in SAMPLE, and
of every result with wrong bytes: reading them all would take several times as long as the merges.
"""

from collections.abc import Sequence

from pkgupdate import merge_package, merge_yaml

from .wanted import Case

SAMPLE = 50


def faults(cases: Sequence[Case]) -> list[str]:
    """Describe what is wrong with the merge of each case; empty if it is correct.

    The cases are merged as files of one package, which takes half the time. A case that fails
    there is merged again on its own.
    """
    sides = [case.sides() for case in cases]
    files = [
        {f"{number}.yaml": texts[side].encode() for number, texts in enumerate(sides)}
        for side in range(3)
    ]
    try:
        merged = merge_package(*files)
    except Exception:  # it is found again below
        return [fault(case) for case in cases]
    collisions = {d.file for d in merged.decisions if d.kind.value == "collision"}
    content = files[2] | {c.path: c.after.content for c in merged.changes if c.after}
    found = []
    for number, (path, case) in enumerate(zip(files[2], cases, strict=True)):
        text = content[path].decode()
        is_right = path not in collisions and case.wanted().allows(text)
        if is_right and number % SAMPLE == 0:
            is_right = case.is_read_from(text)
        is_right = is_right or not case.is_sound()
        found.append("" if is_right else fault(case) or "wrong in a package")
    return found


def fault(case: Case) -> str:
    """Describe what is wrong with a case that is merged on its own."""
    try:
        result = merge_yaml(*case.sides())
    except Exception as error:  # any at all is a finding
        return f"raises {type(error).__name__}"
    collisions = [d for d in result.decisions if d.kind.value == "collision"]
    if collisions:
        return f"collision {collisions[0].rule.value}"
    text = result.text or ""
    if not case.is_read_from(text):
        return "other values"
    return "" if case.wanted().allows(text) else "other bytes"


def smallest(case: Case) -> Case:
    """Minimize a case while it still fails."""
    what = fault(case)
    start, is_smaller = 0, False
    while True:
        for number, candidate in enumerate(case.smaller(start), start):
            if candidate.is_sound() and fault(candidate) == what:
                case, start, is_smaller = candidate, number, True
                break
        else:
            if not is_smaller:
                return case
            start, is_smaller = 0, False
