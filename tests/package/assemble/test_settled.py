"""Only the documents that both sides changed take part in a file's line merge."""

import random

import pytest

from pkgupdate import merge_yaml
from pkgupdate.merge.comments import by_line


def document(name, a=0, b=0, inside="inside", above="above", below=""):
    return (
        f"# {above} {name}\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n"
        f"data:\n  a: '{a}'\n\n  # {inside} {name}\n  b: '{b}'\n{below}"
    )


def file(documents):
    return "---\n".join(documents)


def merged_lines(monkeypatch, others):
    counts = []
    merge = by_line.merge_comments_by_line

    def counting(texts, *rest):
        counts.append(sum(text.count("\n") for text in texts))
        return merge(texts, *rest)

    def version(shared, size, value):
        body = "".join(f"  # about {key}\n  k{key}: '{value}'\n" for key in range(size))
        return file([shared, *(document(f"d{n}", below=body) for n in range(10))])

    with monkeypatch.context() as patch:
        patch.setattr(by_line, "merge_comments_by_line", counting)
        result = merge_yaml(
            version(document("web"), others, 1),
            version(document("web", a=1, inside="new"), others, 2),
            version(document("web", b=1), others, 1),
        )
    assert result.text == version(document("web", a=1, b=1, inside="new"), others, 2)
    return counts


@pytest.mark.integration
def test_the_size_of_documents_that_one_side_changed_does_not_matter(monkeypatch):
    small = merged_lines(monkeypatch, 1)
    assert small
    assert merged_lines(monkeypatch, 100) == small


@pytest.mark.integration
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("seed", range(20))
def test_independent_edits_in_and_between_documents_all_arrive(seed, newline):
    choose = random.Random(seed)
    edits = {"a": 1, "b": 2, "inside": "changed", "above": "changed", "below": "# the end\n"}
    versions = {side: [] for side in ("original", "upstream", "local", "result")}
    for name in "abcde":
        owners = {field: choose.choice(["upstream", "local", "", ""]) for field in edits}
        for side, documents in versions.items():
            own = [field for field, owner in owners.items() if owner and side in (owner, "result")]
            documents.append(document(name, **{field: edits[field] for field in own}))
    *sides, expected = (file(documents).replace("\n", newline) for documents in versions.values())
    assert merge_yaml(*sides).text == expected


def test_a_line_that_ends_a_block_scalar_is_no_comment():
    def version(a=0, b=0, inside="inside", last="one"):
        script = document("script", below=f"  run: |+\n    true\n    # {last}\n\n")
        return file([script, document("web", a, b, inside)])

    result = merge_yaml(version(), version(a=1, inside="new", last="two"), version(b=1))
    assert result.text == version(1, 1, "new", "two")


@pytest.mark.integration
@pytest.mark.parametrize("order", ["acdefb", "bcdefa", "abdefc"])
def test_a_moved_document_keeps_the_comment_above_it(order):
    def section(name, value, edited):
        # Markers that repeat invite a diff to align them instead of the documents.
        marker = "ROLE" if name in "ace" else "BINDING"
        text = document(name, a=value, b=int(name == edited), below=f"# END {marker}\n")
        return f"# BEGIN {marker}\n{text}"

    def version(names, value=0, edited=""):
        return file(section(name, value, edited) for name in names)

    original, upstream = (f"---\n{text}---\n" for text in (version("abcdef"), version(order, 1)))
    for edited in order:
        merged = merge_yaml(original, upstream, version("abcdef", 0, edited)).text
        assert all(section(name, 1, edited) in merged for name in order), edited
