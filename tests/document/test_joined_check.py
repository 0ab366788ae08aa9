"""The final write check accepts correct files in any layout, and rejects any wrong byte."""

import random

import pytest
import yaml

from pkgupdate.document.stream import Stream
from pkgupdate.document.write.joined_check import check_joined_documents, expected_documents
from pkgupdate.errors import WriteCheckError

DOCUMENTS = [
    "a: 1\n",
    "---\na: 1\n",
    "--- # remark\na: 1\n",
    "--- {a: 1}\n",
    "# 100% ours\n\na: 1\n",
    "# top\n---\na: 1\n",
    "%YAML 1.1\n---\na: 1\n",
    "a: |\n  -----BEGIN-----\n  ---\n  x\n",
    "---\na: |+\n  x\n\n\n",
    "a: 1\n...\n",
    "---\n# nothing\n",
    "---\n",
    "# only a comment\n",
]
ENDS = ["", "a: 1", "---\na: >2+\n   x"]


def random_file(chance: random.Random) -> str:
    documents = chance.choices(DOCUMENTS, k=chance.randrange(1, 5))
    text = "".join(t if i == 0 or "---" in t else "---\n" + t for i, t in enumerate(documents))
    text += chance.choice(ENDS)
    text = text.replace("\n", "\r\n") if chance.random() < 0.2 else text
    return "\ufeff" + text if chance.random() < 0.2 else text


def values_in(text: str) -> list[str] | None:
    """Parse a text with an independent parser, and return its non-empty documents."""
    try:
        documents = yaml.compose_all(text, yaml.CSafeLoader)
        return [yaml.serialize(d) for d in documents if d and not d.tag.endswith(":null")]
    except yaml.YAMLError:
        return None


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(8))
def test_lost_or_added_document_separator_is_detected(seed: int) -> None:
    chance = random.Random(seed)
    count = 0
    for _ in range(50):
        stream = Stream(random_file(chance))
        parts = [part.text for part in stream.parts]
        added = [(chance.randrange(-1, len(parts)), "b: 1\n")]
        lines = stream.render({}, added).splitlines(keepends=True)
        documents = expected_documents(parts, {}, added)
        at = chance.choice([i for i, line in enumerate(lines) if line.strip() == "---"] or [0])
        without, twice = [*lines[:at], *lines[at + 1 :]], [*lines[:at], lines[at], *lines[at:]]
        values = values_in("".join(lines))
        for wrong in ("".join(without), "".join(twice)):
            if values and values_in(wrong) not in (None, values):
                count += 1
                with pytest.raises(WriteCheckError):
                    check_joined_documents("f.yaml", wrong, documents)
    assert count > 5


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(8))
def test_random_files_pass_unless_corrupted(seed: int) -> None:
    chance = random.Random(seed)
    for _ in range(50):
        stream = Stream(random_file(chance))
        parts = [part.text for part in stream.parts]
        new = [None, "a: 2\n", "---\na: 3\n", "a: |\n  cut"]
        changed = {i: chance.choice(new) for i in range(len(parts)) if chance.random() < 0.4}
        changed = {i: new and new.replace("\n", stream.newline) for i, new in changed.items()}
        added = [
            (i, chance.choice(DOCUMENTS)) for i in range(-1, len(parts)) if chance.random() < 0.2
        ]
        text = stream.render(changed, added)
        documents = expected_documents(parts, changed, added)
        check_joined_documents("f.yaml", text, documents)
        if documents and documents[-1]:
            with pytest.raises(WriteCheckError):
                other = text.removesuffix("\n") if text.endswith("\n") else text + "\n"
                check_joined_documents("f.yaml", other, documents)
        at = chance.randrange(len(text) + 1)
        if "a" in text[at:]:
            with pytest.raises(WriteCheckError):
                check_joined_documents(
                    "f.yaml", text[:at] + text[at:].replace("a", "", 1), documents
                )
            with pytest.raises(WriteCheckError):
                check_joined_documents(
                    "f.yaml", text[:at] + text[at:].replace("a", "ab", 1), documents
                )


@pytest.mark.parametrize("text", ["a: 1\nb: 1\r\nc: 1", "a: 1\r\nb: 1\nc: 1", "a: 1\nb: 1\r"])
def test_file_with_mixed_line_endings_and_no_final_newline_passes(text: str) -> None:
    changed = text.replace("a: 1", "a: 2")
    check_joined_documents(
        "f.yaml", Stream(text).render({0: changed}), expected_documents([text], {0: changed}, [])
    )
