"""Insertions at one point collide, as in `git merge-file`, even if a block can slide."""

import random
import subprocess
from pathlib import Path

import pytest

from pkgupdate.merge.text.diff3 import merge_lines


def test_a_block_that_ends_like_its_predecessor_collides() -> None:
    (case,) = (Path(__file__).parents[3] / "testdata/cases/rules").glob("M202-*")
    texts = ((case / f"{side}.yaml").read_text() for side in ("original", "upstream", "local"))
    assert len(merge_lines(*texts).collisions) == 1


@pytest.mark.usefixtures("processes")
def test_inserted_blocks_merge_as_in_git(tmp_path: Path) -> None:
    rng = random.Random(1)

    def block(name: object) -> str:
        start = rng.choice(["", "- kind: file\n"])
        return f"{start}  path: {name}\n" + rng.choice(["", "  mode: 1\n", "  mode: 1\n\n"])

    conflicts = 0
    for _ in range(400):
        blocks = [block(i) for i in range(rng.randint(1, 4))]
        texts, points = {"original": "".join(blocks)}, set()
        for side in ("upstream", "local"):
            points.add(at := rng.randint(0, len(blocks)))
            new = rng.choice(["%s", "%s", "{{- if .on }}\n%s{{- end }}\n"]) % block(side)
            texts[side] = "".join([*blocks[:at], new, *blocks[at:]])
        for side, text in texts.items():
            (tmp_path / side).write_text(text)
        command = ["git", "merge-file", "-p", "local", "original", "upstream"]
        git = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        merged = merge_lines(**texts)
        # Git can avoid a conflict by sliding one block over lines that the other side appended.
        is_stricter = len(points) == 1 and merged.collisions
        assert bool(merged.collisions) == bool(git.returncode) or is_stricter, texts
        assert merged.collisions or merged.text == git.stdout, texts
        conflicts += bool(git.returncode)
    assert 50 < conflicts < 350
