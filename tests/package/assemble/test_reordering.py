"""A file gets upstream's order of documents, and each document keeps its edits and comments."""

import random

import pytest
import yaml

from tests.package.support import merge, resource, texts


def document(name, own="", theirs=""):
    return f"# about {name}\n" + resource(name, f"data:\n  own: v{own}\n  theirs: v{theirs}\n")


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(40))
def test_no_document_loses_an_edit_or_a_comment(seed):
    rng = random.Random(seed)
    names = list("abcde")
    shuffled = rng.sample(names, len(names))
    ours, theirs = (dict.fromkeys(rng.sample(names, 2), mark) for mark in "12")
    header = rng.choice(["", "---\n", "# Copyright\n\n", "# Copyright\n---\n"])
    newline = rng.choice(["\n", "\r\n"])

    def file(names, ours, theirs, newline="\n"):
        documents = (document(n, ours.get(n, ""), theirs.get(n, "")) for n in names)
        return {"a.yaml": (header + "---\n".join(documents)).replace("\n", newline)}

    local = file(names, ours, {}, newline)
    result = merge(file(names, {}, {}), file(shuffled, {}, theirs), local)
    assert texts(local, result) == file(shuffled, ours, theirs, newline)


ENDINGS = ("", "  text: |\n    line\n", "  text: |+\n    line\n\n", "# the end\n", "\n")
SEPARATORS = ("---\n", "--- # next\n", "...\n---\n", "---\n# only a comment\n---\n", "---\n---\n")


def data_of(text):
    return [data for data in yaml.safe_load_all(text.removeprefix("\ufeff")) if data]


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(60))
def test_a_file_is_reordered_however_it_is_saved(seed):
    rng = random.Random(seed)
    endings = {name: rng.choice(ENDINGS) for name in "abcdu"}
    start, separator = rng.choice(["", "\ufeff", "---\n", "\n"]), rng.choice(SEPARATORS)
    newline, end = rng.choice(["\n", "\r\n"]), rng.choice(["", "", "\n", "\n---\n"])

    def file(names, edited=""):
        documents = (document(n, "1" * (n == edited)) + endings[n] for n in names)
        # A block scalar at the very end would lose its newline with the file's.
        last = "\n" if "|" in endings[names[-1]] and not end else end
        text = start + separator.join(documents).removesuffix("\n") + last
        return {"a.yaml": text.replace("\n", newline)}

    upstream = rng.sample("abcdu", rng.randint(3, 5))
    edited = rng.choice([name for name in upstream if name != "u"])
    local = file("abcd", edited)
    merged = texts(local, merge(file("abcd"), file(upstream), local))["a.yaml"]
    assert data_of(merged) == data_of(file(upstream, edited)["a.yaml"])


@pytest.mark.parametrize("upstream", ["bac", "acb"])
def test_your_comment_stays_at_the_top(upstream):
    def file(names, header=""):
        return {"a.yaml": header + "---\n".join(map(resource, names))}

    local = file("abc", "# copied from the catalog\n")
    result = merge(file("abc"), file(upstream), local)
    assert texts(local, result) == file(upstream, "# copied from the catalog\n")
