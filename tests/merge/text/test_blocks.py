"""An edit stays in its block: where `git merge-file` conflicts, a clean line merge is right."""

import random
import subprocess
from pathlib import Path

import pytest

from pkgupdate.merge.text.additions import TextAdditions
from pkgupdate.merge.text.diff3 import merge_lines

STYLES = {
    "default.conf": ("server {\n", "  location /%s {\n", "    %s %s;\n", "  }\n", "}\n"),
    "my.cnf": ("", "[%s]\n", "%s = %s\n", "\n", ""),
    "haproxy.cfg": ("", "backend %s\n", "  %s %s\n", "", ""),
    "template.yaml": ("items:\n", "- name: %s\n", "  %s: %s\n", "", ""),
}
KEYS = ["timeout", "retries", "size", "mode"]


def write(name: str, blocks: dict) -> str:
    head, start, option, end, foot = STYLES[name]
    parts = (
        start % block + "".join(option % pair for pair in options.items()) + end
        for block, options in blocks.items()
    )
    return head + "".join(parts) + foot


def read(name: str, text: str) -> dict:
    """Return the sorted options of each block, including repeated ones."""
    blocks, options = {}, []
    for words in (line.strip("[]{};\n -").split() for line in text.splitlines()):
        if words and words[0].rstrip(":") in KEYS:
            options.append((words[0].rstrip(":"), int(words[-1])))
        elif words and words[0] not in ("server", "items:"):
            options = blocks.setdefault(words[-1].lstrip("/"), [])
    return {block: sorted(options) for block, options in blocks.items()}


def new_block(rng: random.Random) -> dict:
    return {key: rng.randint(1, 2) for key in KEYS[: rng.randint(1, 3)]}


def edited(rng: random.Random, original: dict, side: str) -> dict:
    """Change, add and delete options, and copy or delete blocks. No block is renamed."""
    blocks = [(name, dict(options)) for name, options in original.items()]
    for step in range(rng.randint(1, 3)):
        at = rng.randrange(len(blocks))
        name, options = blocks[at]
        key = rng.choice(KEYS[: len(options) + 1])
        match rng.choice(["set", "set", "set", "delete", "copy", "copy"]):
            case "set" if key in options or key not in original.get(name, ()):
                options[key] = rng.randint(1, 9)
            case "delete":
                options.pop(key, None)
            case "copy":
                copy = dict(original.get(name) or new_block(rng))
                blocks.insert(at + rng.randint(0, 1), (f"{side}{step}", copy))
    if len(blocks) == len(original) > 1 and rng.random() < 0.6:
        del blocks[rng.randrange(len(blocks))]  # beside a new block, this would be a rename
    return dict(blocks)


def expected(original: dict, upstream: dict, local: dict) -> dict | None:
    """Merge by block and key; None if the sides' changes collide."""
    merged = {}
    for block in upstream | local:
        sides = [side.get(block, {}) for side in (original, upstream, local)]
        if block in original and not (block in upstream and block in local):
            if any(side.items() - original[block].items() for side in sides):
                return None
            continue
        merged[block] = []
        for key in sorted(KEYS):
            old, theirs, ours = values = [side.get(key) for side in sides]
            if len(set(values)) == 3:
                return None
            if value := theirs if ours == old else ours:
                merged[block].append((key, value))
    return merged


def wrong_merges(name: str, count: int, folder: Path, seed: int = 1):
    rng = random.Random(f"{name}{seed}")
    for _ in range(count):
        original = {f"old{n}": new_block(rng) for n in range(rng.randint(1, 3))}
        sides = original, edited(rng, original, "up"), edited(rng, original, "own")
        texts = [write(name, side) for side in sides]
        merged = merge_lines(*texts, additions=TextAdditions(name))
        if not merged.collisions and read(name, merged.text) != expected(*sides):
            for file, text in zip("oul", texts, strict=True):
                (folder / file).write_text(text)
            git = subprocess.run(
                ["git", "merge-file", "-p", *"lou"], cwd=folder, capture_output=True
            )
            if git.returncode or git.stdout.decode() != merged.text:
                yield *texts, merged.text


@pytest.mark.integration
@pytest.mark.parametrize("name", STYLES)
def test_clean_merge_is_never_wrong_where_git_conflicts(name: str, tmp_path: Path) -> None:
    assert next(wrong_merges(name, 500, tmp_path), None) is None
