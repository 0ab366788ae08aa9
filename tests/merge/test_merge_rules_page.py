"""The examples in docs/merge-rules.md are correct, and every rule has a section."""

import re
from pathlib import Path
from typing import Any

import pytest

from pkgupdate import merge_package
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.rules.setters import Setters
from tests.merge.helpers import PLACE, merge, merge_kptfile, summarize

PAGE = (Path(__file__).parents[2] / "docs" / "merge-rules.md").read_text()
MORE = (Path(__file__).parents[2] / "testdata/cases/rules/examples.md").read_text()
FENCE = re.compile(r'```(?:yaml|text) title="(\w+)"\n(.*?)```', re.DOTALL)
POLICY = re.compile(r"^Policy: `(\w+): (.+)`$", re.MULTILINE)


def examples() -> list[Any]:
    found = []
    for title, body in re.findall(
        r"^##+ (.+?)\n(.*?)(?=^## |^### |\Z)", PAGE + MORE, re.DOTALL | re.M
    ):
        blocks = FENCE.findall(body)
        for number in range(0, len(blocks), 5):
            example = dict(blocks[number : number + 5])
            assert set(example) == {"original", "upstream", "local", "merged", "decisions"}
            name = f"{title.strip('`')}-{number // 5 + 1}"
            found.append(pytest.param(example, body, id=name))
    return found


def policy_of(section: str) -> Policy:
    stated = POLICY.search(section)
    if stated is None:
        return Policy()
    if stated[1] == "choices":
        return Policy(choices={(PLACE.file, PLACE.resource, stated[2], "value"): "local"})
    return Policy(**{stated[1]: (Target("*", parse_pattern(stated[2])),)})


def setters_of(section: str) -> list[Setters]:
    stated = re.search(r"^Setters: `(.+)`$", section, re.MULTILINE)
    found = re.findall(r"(\w+): (\S+) -> ([^,]+)", stated[1]) if stated else []
    local, merged = ({name: pair[i] for name, *pair in found} for i in (0, 1))
    return [Setters(local, merged)]


@pytest.mark.integration
@pytest.mark.parametrize(("example", "section"), examples())
def test_documented_example_gives_the_documented_result(
    example: dict[str, str], section: str
) -> None:
    sides = example["original"], example["upstream"], example["local"]
    if files := re.search(r"^Files: (.+)$", section, re.MULTILINE):
        *paths, path = re.findall(r"`(.+?)`", files[1])
        trees = [{name: text.encode()} for name, text in zip(paths, sides, strict=True)]
        package = merge_package(*trees)
        after = {c.path: c.after.content.decode() for c in package.changes if c.after}
        assert after == {path: example["merged"]}
        told = [summarize(decision) for decision in package.decisions]
    else:
        merge_one = merge_kptfile if "kind: Kptfile" in example["local"] else merge
        options = {} if merge_one is merge_kptfile else {"setters": setters_of(section)}
        merged = merge_one(*sides, policy_of(section), **options)
        assert merged.text == example["merged"]
        told = merged.summaries
    assert told == example["decisions"].splitlines()


def test_every_rule_has_a_section() -> None:
    assert set(re.findall(r"^### `([a-z-]+)`$", PAGE, re.M)) == {rule.value for rule in Rule}
