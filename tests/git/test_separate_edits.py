"""Where the driver skips the structural merge, that would give the same bytes and say nothing."""

import random
import re
from pathlib import Path

import pytest

from pkgupdate.git.driver import run as driver
from pkgupdate.git.driver.separate_edits import merge_separate_edits
from pkgupdate.merge.sides import Sides
from tests.support.seeds import rounds

TESTDATA = Path(__file__).parents[2] / "testdata"
SAMPLES = sorted([*TESTDATA.glob("manifests/*.yaml"), *TESTDATA.glob("live/*/*.yaml")])
LAST_WORD = re.compile(rb"(?m)(?:: |- )[^\n#]*?(\w+)\W?$")
BINDING = b"""\
kind: RoleBinding
roleRef:
  name: view
subjects:
- name: anna
"""


def with_edits(content, rng, word):
    spans = [match.span(1) for match in LAST_WORD.finditer(content)]
    for start, end in sorted(rng.sample(spans, min(len(spans), rng.randint(1, 3))), reverse=True):
        content = content[:start] + rng.choice([word, b"7", b"true", b"null"]) + content[end:]
    return content


@pytest.mark.integration
def test_structural_merge_agrees(processes, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(driver, "_needs_no_structural_merge", lambda *_: False)
    rng, compared = random.Random(0), 0
    for _ in range(rounds(3000, default=300)):
        base = rng.choice(SAMPLES).read_bytes()
        sides = Sides(base, with_edits(base, rng, b"theirs"), with_edits(base, rng, b"ours"))
        if (expected := merge_separate_edits(sides)) is None:
            continue
        for name, content in zip("OBA", sides, strict=True):
            Path(name).write_bytes(content)
        arguments = driver.parse_arguments(["O", "A", "B", "web.yaml"])
        if driver._merge_as_git(driver.Git(), arguments) != (expected, driver.CLEAN):
            continue
        compared += 1
        assert driver.main(["O", "A", "B", "web.yaml"]) == 0, sides
        assert (Path("A").read_bytes(), capsys.readouterr().err) == (expected, ""), sides
    assert compared > 20


@pytest.mark.parametrize(
    ("base", "theirs", "ours"),
    [
        pytest.param(BINDING, (b"view", b"admin"), (b"anna", b"bert"), id="permissions"),
        pytest.param(
            b"metadata: {name: a}\nb: {c: 1}\n", (b": a", b": x"), (b"1", b"2"), id="name"
        ),
        pytest.param(b"a: {b: 1, c: 2}\n", (b"1", b"3"), (b"2", b"4"), id="same map"),
        pytest.param(b"a: [{b: 1}, {c: 2}]\n", (b"1", b"3"), (b"2", b"4"), id="same list"),
        pytest.param(b"a: {b: &x 1}\nc: 2\n", (b"1", b"3"), (b"2", b"4"), id="anchor"),
        pytest.param(b"a: {b: 1}\na: 2\n", (b"1", b"3"), (b"2", b"4"), id="repeated key"),
        pytest.param(b"a: {b: 1}\nc: 2\n", (b"b", b"x"), (b"2", b"4"), id="new key"),
        pytest.param(b"a: {b: 1}\nc: 2 # d\n", (b"1", b"3"), (b"# d", b"# e"), id="comment"),
        pytest.param(b"a: {b: 1}\nc: {{ 2 }}\n", (b"1", b"3"), (b"2", b"4"), id="template"),
        pytest.param(b"a: {b: 1}\nc: [2\n", (b"1", b"3"), (b"2", b"4"), id="invalid"),
    ],
)
def test_structural_merge_is_needed(base, theirs, ours):
    assert merge_separate_edits(Sides(base, base.replace(*theirs), base.replace(*ours))) is None
