"""In a file that merges by line, each comment stays between the same two lines."""

from collections.abc import Callable
from textwrap import indent

import pytest

from pkgupdate import Policy, merge_yaml
from pkgupdate.document.stream import Stream
from pkgupdate.errors import WriteCheckError
from pkgupdate.merge.comments.reconcile import drop_stale_decisions
from pkgupdate.merge.decisions import Subject

REST = "".join(f"k{number}: 1\n" for number in range(5))
"""Lines between the places of a file that the two sides edit."""
ABOUT = f"# about a\na: 1\n# about b\nb: 1\n{REST}"
SWAPPED = f"# about b\nb: 1\n# about a\na: 1\n{REST}"
OFF = f"m:\n  a: 1\n  # off: 1\n  b: 1\n{REST}"


def config_map(name: str, value: int = 1) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\ndata: {{x: '{value}'}}\n"


def files(*documents: str) -> str:
    return "---\n".join(documents)


ALPHA, BETA = (f"# about {name}\n{config_map(name)}" for name in "ab")

CASES = {
    "commented-out item above a new one": (
        "l:\n- a\n# - off\nz: 1\n",
        "l:\n- a\n# - off\n\n- b\nz: 1\n",
        "l:\n- a\n# - off\nz: 2\n",
        "l:\n- a\n# - off\n\n- b\nz: 2\n",
    ),
    "example below a new key": (
        "a: 1\n\nb: 1\n\nz: 1\n",
        "a: 1\n\ntsc: []\n# - maxSkew: 1\n\nb: 1\n\nz: 1\n",
        "a: 1\n\nb: 1\n\nz: 2\n",
        "a: 1\n\ntsc: []\n# - maxSkew: 1\n\nb: 1\n\nz: 2\n",
    ),
    "new key below one that is commented out": (
        "a: 1\n# off\n\nb: 1\n",
        "a: 1\n# off\n\nn: 1\n\nb: 1\n",
        "a: 1\n# off\n\nb: 2\n",
        "a: 1\n# off\n\nn: 1\n\nb: 2\n",
    ),
    "new key, and the next one is deleted": (
        OFF,
        OFF.replace("off: 1\n", "off: 1\n  n: 1\n"),
        OFF.replace("  b: 1\n", ""),
        OFF.replace("  b: 1\n", "  n: 1\n"),
    ),
    "different comment, and the next key is deleted": (
        OFF,
        OFF.replace("off: 1", "off: 2"),
        OFF.replace("  b: 1\n", ""),
        OFF.replace("  b: 1\n", "").replace("off: 1", "off: 2"),
    ),
    "first keys in a different order": (
        ABOUT,
        SWAPPED,
        ABOUT.replace("k4: 1", "k4: 2"),
        SWAPPED.replace("k4: 1", "k4: 2"),
    ),
    "different first document, and the next one is deleted": (
        files(ALPHA, BETA),
        BETA,
        files("# new\n" + config_map("n"), ALPHA, BETA),
        files("# new\n" + config_map("n"), BETA),
    ),
    "new first key above a comment that was edited": (
        ABOUT,
        f"# is it on?\non: true\n\n{ABOUT}",
        ABOUT.replace("about a", "about our a"),
        f"# is it on?\non: true\n\n{ABOUT}".replace("about a", "about our a"),
    ),
    "a collision elsewhere": (
        f"l:\n- a\n# - off\n{REST}",
        f"l:\n- a\n# - off\n\n- b\n{REST}".replace("k4: 1", "k4: 2"),
        f"l:\n- a\n# - off\n{REST}".replace("k4: 1", "k4: 3"),
        f"l:\n- a\n# - off\n\n- b\n{REST}".replace("k4: 1", "k4: 2"),
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("is_text", [False, True], ids=["file", "text"])
def test_a_comment_stays_between_its_lines(name: str, *, is_text: bool) -> None:
    original, upstream, local, expected = map(as_text if is_text else str, CASES[name])
    assert merge_yaml(original, upstream, local).text == expected


def as_text(content: str) -> str:
    return config_map("holder").replace("{x: '1'}\n", f"\n  x: |\n{indent(content, '    ')}")


UNSURE = {
    "both add a comment at one place": ("a: 1\nb: 1\n", "a: 1\n# u\nb: 1\n", "a: 1\n# l\nb: 1\n"),
    "one adds an entry, the other a comment": (
        "a: 1\nb: 1\n",
        "a: 1\n# about b\nb: 1\n",
        "a: 1\nn: 1\nb: 2\n",
    ),
}


@pytest.mark.parametrize("name", UNSURE)
def test_field_merge_places_comments_where_lines_are_ambiguous(name: str) -> None:
    """What stands above an entry stays there."""
    original, upstream, local = UNSURE[name]
    text = merge_yaml(original, upstream, local).text
    assert text
    comment = upstream.splitlines()[1]
    assert f"{comment}\nb:" in text or "# l\nb:" in text


def test_unchanged_documents_keep_their_bytes() -> None:
    """Here upstream's blank line is not taken, as nothing in the report would tell of it."""
    original, upstream, local, _ = CASES["commented-out item above a new one"]
    other = config_map("other")
    sides = (
        files(text, end)
        for text, end in ((original, other), (upstream, f"{other}\n"), (local, other))
    )
    expected = CASES["commented-out item above a new one"][3]
    assert merge_yaml(*sides).text == files(expected, other)


ENDS = {
    "an item after a blank line below a comment": (
        "l:\n- a\n# - off\n- b: 1\nz: 1\n",
        "l:\n- a\n# - off\n\n- n: 1\n- b: 2\nz: 1\n",
        "l:\n- a\n# - off\n- b: 1\nz: 2\n",
        "l:\n- a\n# - off\n\n- n: 1\n- b: 2\nz: 2\n",
    ),
    "a comment above a blank line": (
        "spec:\n\n  k2: 1\n  k5: 2\n",
        "spec:\n  # u\n\n  k2: 1\n  k5: 2\n",
        "spec:\n\n  k2: 1\n  k5: 27\n",
        "spec:\n  # u\n\n  k2: 1\n  k5: 27\n",
    ),
    "first documents in a different order": (
        files(ALPHA, BETA, config_map("c")),
        files(BETA, ALPHA, config_map("c")),
        files(ALPHA, BETA, config_map("c", 2)),
        files(BETA, ALPHA, config_map("c", 2)),
    ),
    "different first document on each side": (
        files(ALPHA, BETA),
        files("# theirs\n" + config_map("u"), ALPHA, BETA),
        files("# ours\n" + config_map("l"), ALPHA, BETA),
        files("# theirs\n" + config_map("u"), "# ours\n" + config_map("l"), ALPHA, BETA),
    ),
    "both comment out an entry, and add one at the end": (
        "a: 1\nb: 1\n# off: 1\n\nc: 1\nz: 1\n",
        "a: 1\n# b: 1\n# off: 1\n\nc: 1\nz: 1\nu: 1\n",
        "# a: 1\nb: 1\n# off: 1\n\nc: 1\nz: 1\nl: 1\n",
        "# a: 1\n# b: 1\n# off: 1\n\nc: 1\nz: 1\nl: 1\nu: 1\n",
    ),
    "the first document is deleted, and edited locally": (
        files(ALPHA, BETA),
        BETA,
        files(ALPHA.replace("'1'", "'2'"), BETA),
        files(ALPHA.replace("'1'", "'2'"), BETA),
    ),
    "the first document is deleted, and its comment edited locally": (
        files(ALPHA, BETA),
        BETA,
        files(ALPHA.replace("about a", "about our a"), BETA),
        BETA,
    ),
    "an entry below a comment is deleted, and edited locally": (
        "a: 1\n# off: 1\nr: 1\n",
        "a: 1\n# off: 1\n",
        "a: 1\n# off: 1\nr: 2\n",
        "a: 1\n# off: 1\nr: 2\n",
    ),
    "an entry is commented out below a new one": (
        "a: 1\n# off: 2\nb: 2\nc: 3\n",
        "a: 1\n# off: 2\n# b: 2\nc: 3\n",
        "a: 1\n# off: 2\nl: 1\nb: 2\nc: 3\n",
        "a: 1\n# off: 2\nl: 1\n# b: 2\nc: 3\n",
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", ENDS)
def test_edits_of_both_sides_near_a_comment_are_merged(name: str) -> None:
    original, upstream, local, expected = ENDS[name]
    assert merge_yaml(original, upstream, local).text == expected


OPEN = {
    "a new comment above an entry below one that is deleted": (
        "a: 1\nb: 2\nc: 3\n",
        "a: 1\nc: 3\n",
        "a: 1\nb: 2 # about b\n# about c\nc: 3\n",
        "a: 1\n# about c\nc: 3\n",
    ),
    "a new comment above a replaced entry": (
        "env:\n- name: a\n  value: x\n- name: b\n",
        "env:\n- name: c\n  value: z\n- name: b\n",
        "env:\n# the old proxy\n- name: a\n  value: x\n- name: b\n",
        "env:\n- name: c\n  value: z\n- name: b\n",
    ),
    "a new comment above an entry that only moved": (
        "data:\n  t: 1\n  l: 1\n  m: 1\n",
        "data:\n  l: 1\n  m: 1\n  t: 1\n",
        "data:\n  # 40 s\n  t: 1\n  l: 1\n  m: 1\n",
        "data:\n  # 40 s\n  t: 1\n  l: 1\n  m: 1\n",
    ),
    "an example above a new entry, and a collision elsewhere": (
        "tag: 1\n\nvolumes: []\n# - name: tools\n\nlabels: {}\n",
        "tag: 2\n\nvolumes: []\n# - name: tools\n\n# -- of the cache\nsize: 1\n\n"
        "labels: {}\nend: 1\n",
        "tag: 3\n\nvolumes: []\n# - name: tools\n\nlabels:\n  team: blue\n",
        "tag: 2\n\nvolumes: []\n# - name: tools\n\n# -- of the cache\nsize: 1\n\n"
        "labels:\n  team: blue\nend: 1\n",
    ),
    "an example that was edited above a new entry": (
        "m:\n  on: true\n\n  # oidc:\n  #   id: ID\n  #   key: k\n\nlabels: {}\n",
        "m:\n  on: true\n\n  # oidc:\n  #   id: ID\n  #   key: k\n\n  # new\n  n: 1\n\n"
        "labels: {}\nend: 1\n",
        "m:\n  on: true\n\n  # oidc:\n  #   id: web\n  #   key: k\n\nlabels:\n  team: blue\n",
        "m:\n  on: true\n\n  # oidc:\n  #   id: web\n  #   key: k\n\n  # new\n  n: 1\n\n"
        "labels:\n  team: blue\nend: 1\n",
    ),
    "an entry is deleted with its example, and the next one keeps its own": (
        "s:\n  t: 1\n\n  a:\n    x: 1\n  #  x: 2\n\n  ## about b\n  b:\n    x: 1\n"
        "    y: 1\n\nr: 1\n",
        "s:\n  t: 2\n\n  n: 1\n\nr: 1\n",
        "s:\n  t: 1\n\n  a:\n    x: 1\n  #  x: 2\n\n  ## about b\n  b:\n    x: 3\n"
        "    y: 1\n\nr: 1\n",
        "s:\n  t: 2\n\n  n: 1\n\n  ## about b\n  b:\n    x: 3\n    y: 1\n\nr: 1\n",
    ),
    "a comment on an entry that appears twice, as both sides changed it": (
        "s:\n  hook:\n    # -- type\n    type: p\n    hosts: []\n",
        "s:\n  ingress:\n    # -- type\n    type: p\n    host: h\n",
        "s:\n  hook:\n    # -- type\n    type: p\n    hosts: [a]\n",
        "s:\n  ingress:\n    # -- type\n    type: p\n    host: h\n"
        "  hook:\n    # -- type\n    type: p\n    hosts: [a]\n",
    ),
    "entries of both sides below an example that upstream edited": (
        "a: {}\n# x:\n#   y: 1\n",
        "a: {}\n# x:\n#   y: 2\nb: 1\n",
        "a: {}\n# x:\n#   y: 1\nc: 1\n",
        "a: {}\n# x:\n#   y: 2\nc: 1\nb: 1\n",
    ),
    "an example with a new line, above an entry that was added locally": (
        "a: {}\n# h:\n#   - a\n# t: []\n\ns: 80\n",
        "a: {}\n# h:\n#   - a\n#     p: 1\n# t: []\n\ns: 80\n",
        "a: {}\n# h:\n#   - a\n# t: []\n\nown: 1\n\ns: 80\n",
        "a: {}\n# h:\n#   - a\n#     p: 1\n# t: []\n\nown: 1\n\ns: 80\n",
    ),
    "an entry that moved with its edited example, away from one edited locally": (
        "w:\n  l: 1\n\n  n: {}\n\n  # i\n  i: []\n  # - x: 1\n  #   y: 1\nj: 1\n",
        "w:\n  # i\n  i: []\n  # - x: 1\n  #   y: 2\n\n  l: 1\n\n  n: {}\nj: 1\n",
        "w:\n  l: 2\n\n  n: {}\n\n  # i\n  i: []\n  # - x: 1\n  #   y: 1\nj: 1\n",
        "w:\n  l: 2\n\n  n: {}\n\n  # i\n  i: []\n  # - x: 1\n  #   y: 2\nj: 1\n",
    ),
    "comments below two entries": (
        "a: 1\n\nb: 2\n\nc: 3\n",
        "a: 1\n# new\n\nb: 2\n\nc: 3\n",
        "a: 1\n\nb: 2\n# ours\n\nc: 3\n",
        "a: 1\n# new\n\nb: 2\n# ours\n\nc: 3\n",
    ),
    "a comment that both sides reworded": (
        "p: 1\n# one\n# two\nr: 1\n",
        "p: 1\n# new text\n# of them\nr: 1\n",
        "p: 1\n# one\n# two (ours)\nr: 1\n",
        "p: 1\n# one\n# two (ours)\nr: 1\n",
    ),
    "sections with examples, after one that both sides add to": (
        "a: []\n# - n: x\n#   s:\n#     p: 1\n",
        "a: []\n# - n: x\n#   s:\n#     p: 1\n\n"
        "b: []\n# - n: x\n#   s:\n#     q: 1\n\nc: []\n  # - n: y\n",
        "a: []\n# - n: x\n#   s:\n#     p: 1\n\n# ours\nt: 1\n",
        "a: []\n# - n: x\n#   s:\n#     p: 1\n\n# ours\nt: 1\n\n"
        "b: []\n# - n: x\n#   s:\n#     q: 1\n\nc: []\n  # - n: y\n",
    ),
    "an example deleted locally that has a similar one": (
        "a: []\n#   n: {}\n#   s: 1\n\ne: []\n  #   n: {}\n",
        "a: []\n#   n: {}\n#   r: 1\n#   s: 1\n\ne: []\n  #   n: {}\n",
        "a: []\n\ne: []\n  #   n: {}\nt: 1\n",
        "a: []\n\ne: []\n  #   n: {}\nt: 1\n",
    ),
    "an example for the entry above one that was deleted locally": (
        "s:\n  # a\n  a: []\n\n  # m\n  m: []\n\n  # v\n  v: []\n",
        "s:\n  # a\n  a: []\n  # - x\n\n  # m\n  m: []\n\n  # v\n  v: []\n",
        "s:\n  # a\n  a: []\n\n  # v\n  v: []\n",
        "s:\n  # a\n  a: []\n  # - x\n\n  # v\n  v: []\n",
    ),
    "an example below a new list, with the local indentation": (
        "a:\n- b: 1\nr: []\nz: 1\n",
        "a:\n  - b: 1\nr:\n  - m: 1\n    # f: []\n    #   g: 1\nz: 1\n",
        "a:\n- b: 1\nr: []\nz: 2\n",
        "a:\n- b: 1\nr:\n- m: 1\n  # f: []\n  #   g: 1\nz: 2\n",
    ),
    "an example edited locally, above which upstream put an entry": (
        "r: 1\n# - n: a\n#   v: b\n\np: 80\n",
        "r: 1\nq: 1\n# - n: a\n#   v: b\n\np: 80\n",
        "r: 1\n# - n: a\n#   v: ours\n\np: 80\n",
        "r: 1\nq: 1\n# - n: a\n#   v: ours\n\np: 80\n",
    ),
    "a comment edited locally, above which upstream put an entry with an example": (
        "a: []\n# of the pods\nr: {}\n",
        "a: []\ne: []\n  # - n: x\n# of the pods\nr: {}\n",
        "a: []\n# of the pods (ours)\nr: {}\n",
        "a: []\ne: []\n  # - n: x\n# of the pods (ours)\nr: {}\n",
    ),
    "an example edited locally, above which upstream deleted an entry": (
        "x: 1\nt: {}\n# - n: a\n\nb: 1\n",
        "x: 1\n# - n: a\n\nb: 1\n",
        "x: 1\nt: {}\n# - n: ours\n\nb: 1\n",
        "x: 1\n# - n: ours\n\nb: 1\n",
    ),
    "a comment added locally, and upstream comments out the last entry": (
        "i: 1\nr: {}\n\n# e\ne: []\n",
        "i: 1\nr: {}\n\n# e\n# e:\n#   - k: 1\n",
        "i: 1\nr: {}\n# ours\n\n# e\ne: []\n",
        "i: 1\nr: {}\n# ours\n\n# e\n# e:\n#   - k: 1\n",
    ),
    "a line added locally in an example, and upstream deletes the last entry": (
        "v: []\n# - n: a\n\n# p\np: x\n",
        "v: []\n# - n: a\n",
        "v: []\n# ours\n# - n: a\n\n# p\np: x\n",
        "v: []\n# ours\n# - n: a\n",
    ),
    "an example deleted locally, below which upstream put a blank line": (
        "a: 1\n# - n: x\n#   v: y\nb: 1\n",
        "a: 1\n# - n: x\n#   v: y\n\nb: 1\n",
        "a: 1\nb: 1\n",
        "a: 1\nb: 1\n",
    ),
    "an example edited locally, below which upstream put a blank line": (
        "a: 1\n# - n: x\n#   v: y\nb: 1\n",
        "a: 1\n# - n: x\n#   v: y\n\nb: 1\n",
        "a: 1\n# - n: x\n#   v: ours\nb: 1\n",
        "a: 1\n# - n: x\n#   v: ours\nb: 1\n",
    ),
    "a comment alone in brackets": (
        "e: {\n  # none\n}\nz: 1\n",
        "e: {\n  # none yet\n}\nz: 1\n",
        "e: {\n  # none\n}\nz: 2\n",
        "e: {\n  # none yet\n}\nz: 2\n",
    ),
    "a new comment in brackets": (
        "a:\n- e: [\n  ]\nz: 1\n",
        "a:\n- e: [\n    # none\n  ]\nz: 1\n",
        "a:\n- e: [\n  ]\nz: 2\n",
        "a:\n- e: [\n    # none\n  ]\nz: 2\n",
    ),
    "an example above a new entry, and other quotes elsewhere": (
        "r: 1\n# - n: a\n\np: 80\n\ny: 1\n\nx: 'a'\n",
        "r: 1\n# - n: a\n\nf: false\n\np: 80\n\ny: 1\n\nx: a\n",
        "r: 1\n# - n: a\n\np: 80\n\ny: 2\n\nx: 'a'\n",
        "r: 1\n# - n: a\n\nf: false\n\np: 80\n\ny: 2\n\nx: 'a'\n",
    ),
    "an entry that moved, and its example was edited": (
        "m:\n  a: 1\n\n  # -- n\n  n: 1\n\n  # -- i\n  i: []\n  # - x: 1\n  #   y: 1\n\nz: 1\n",
        "m:\n  # -- i\n  i: []\n  # - x: 1\n  #   y: 2\n\n  a: 1\n\n  # -- n\n  n: 1\n\nz: 1\n",
        "m:\n  a: 2\n\n  # -- n\n  n: 1\n\n  # -- i\n  i: []\n  # - x: 1\n  #   y: 1\n\nz: 1\n",
        "m:\n  # -- i\n  i: []\n  # - x: 1\n  #   y: 2\n\n  a: 2\n\n  # -- n\n  n: 1\n\nz: 1\n",
    ),
    "an entry that was commented out, and others moved": (
        "i:\n  tag: 1\n\ns:\n  c: 1\n  ## about n\n  # n:\n\n  a: 1\n",
        "s:\n  c: 1\n  ## about n\n  n: 2\n  a: 1\n\ni:\n  ## about tag\n  tag: 1\n",
        "i:\n  tag: 3\n\ns:\n  c: 1\n  ## about n\n  # n:\n\n  a: 1\n",
        "i:\n  ## about tag\n  tag: 3\n\ns:\n  c: 1\n  ## about n\n  n: 2\n  a: 1\n",
    ),
    "an item uncommented locally, above a new one": (
        "r:\n  - a\n  #- b\n",
        "r:\n  - a\n  #- b\n  - c\n",
        "r:\n  - a\n  - b\n",
        "r:\n  - a\n  - b\n  - c\n",
    ),
    "a comment deleted locally, above a new item": (
        "r:\n  - a\n  #- b\n",
        "r:\n  - a\n  #- b\n  - c\n",
        "r:\n  - a\n",
        "r:\n  - a\n  - c\n",
    ),
    "an example that was edited, and both sides add an entry below": (
        "a: {}\n# x:\n#   y: 1\n",
        "a: {}\n# x:\n#   y: 2\n\nb: 1\n",
        "a: {}\n# x:\n#   y: 1\n\nc: 1\n",
        "a: {}\n# x:\n#   y: 2\n\nc: 1\n\nb: 1\n",
    ),
    "entries that changed places with their examples, and a collision elsewhere": (
        "t: 1\n\na: []\n\nb: []\n# - x: 1\n",
        "t: 2\n\nb: []\n# - x: 2\n\na: []\n# - y: 1\n",
        "t: 3\n\na: []\n\nb: []\n# - x: 1\n",
        "t: 2\n\nb: []\n# - x: 2\n\na: []\n# - y: 1\n",
    ),
    "an item uncommented locally, and both sides add one below": (
        "r:\n- a\n# - b\n",
        "r:\n- a\n# - b\n- d\n",
        "r:\n- a\n- b\n- own\n",
        "r:\n- a\n- b\n- own\n- d\n",
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", OPEN)
def test_field_merge_fills_the_gaps_of_the_line_merge(name: str) -> None:
    """And the comments elsewhere stay between their lines."""
    original, upstream, local, expected = OPEN[name]
    assert merge_yaml(original, upstream, local).text == expected


def test_the_replaced_text_is_verified_first(monkeypatch: pytest.MonkeyPatch) -> None:
    """A fault in joining documents is seen, though the lines of the file merge without it."""
    render = Stream.render
    monkeypatch.setattr(
        Stream, "render", lambda *args, **more: render(*args, **more).replace("---\n", "", 1)
    )
    original = "a: 1\n# x\nb: 1\npem: |\n  -----BEGIN CERTIFICATE-----\n  MII\nz: 1\n"
    upstream = original.replace("# x\n", "# x\n\nn: 1\n")
    with pytest.raises(WriteCheckError):
        merge_yaml(original, f"{upstream}u: 1\n", f"{original}l: 1\n")


def test_an_edit_of_a_locally_deleted_example_is_reported() -> None:
    original = "r: 1\n# a banner\n# at: top\n\nt: 1\n"
    upstream = original.replace("top", "both").replace("t: 1", "t: 2")
    merged = merge_yaml(original, upstream, "r: 1\n\nt: 1\n")
    assert merged.text == "r: 1\n\nt: 2\n"
    told = [d.upstream for d in merged.decisions if d.subject is Subject.COMMENT_FOOT]
    assert told == [["# a banner", "# at: both"]]


def test_an_unchanged_comment_is_never_duplicated() -> None:
    original = "r:\n  # measured in May\n  limits:\n    memory: 3Gi\n    cpu: 1\nx: [a, b]\n"
    upstream = "r: {}\n  # measured in May\nx: [a, c]\n"
    text = merge_yaml(original, upstream, original.replace("3Gi", "4Gi").replace("b]", "d]")).text
    assert text
    assert text.count("# measured in May\n  limits:") == text.count("#") == 1


KEPT = {
    "two keys are added at one place": (
        "a: 1\nargs:\n- a\n# - --debug\nenv: 1\n",
        "a: 1\nargs:\n- a\n# - --debug\n\nnew: 1\nenv: 1\nzu: 1\n",
        "a: 1\nargs:\n- a\n# - --debug\nenv: 1\nzl: 1\n",
        "- a\n# - --debug\n",
    ),
    "the next comment is kept, and a different one is new": (
        "a: 1\n# how long it may take\n# deadline: 6\npaused: 1\n",
        "a: 1\n# how long it may take\ndeadline: 6\npaused: 1\n",
        "a: 1\n# how long it may take\n# deadline: 6\n# ours\npaused: 1\n",
        "a: 1\n# how long it may take\ndeadline: 6\n# ours\n",
    ),
    "it moves to the position of a local comment": (
        "x: 1\nm:\n  # doc\n  a: 1\n",
        "x: 1\n# doc\nm:\n  a: 1\n",
        "x: 1\n# ours\nm:\n  # doc\n  a: 1\n",
        "# ours\nm:\n  # doc\n  a: 1\n",
    ),
}


@pytest.mark.parametrize("name", KEPT)
def test_comment_present_in_all_versions_is_never_lost(name: str) -> None:
    original, upstream, local, expected = KEPT[name]
    text = merge_yaml(original, upstream, local).text
    assert text
    assert expected in text


def test_document_head_comment_is_merged() -> None:
    """The line that parts it from the last one is below the comment."""
    original = "k: 1\n...\n# x\n---\nb: 1\n# - off\nc: 1\nd: 1\n"
    upstream = original.replace("# - off\n", "# - off\n\nn: 1\n")
    merged = merge_yaml(original, upstream, original.replace("d: 1", "d: 2"))
    assert merged.text == upstream.replace("d: 1", "d: 2")


def test_a_decision_on_a_string_includes_its_comments() -> None:
    original = "x: |\n  # start\n  a: 1\n  b: 1\n  c: 1\ny: 1\n"
    upstream = original.replace("c: 1", "c: 2").replace("y: 1", "y: 2")
    local = original.replace("# start", "# ours").replace("a: 1", "a: 3")
    policy = Policy(choices={("file.yaml", "", "x", "value"): "upstream"})
    assert merge_yaml(original, upstream, local, policy=policy).text == upstream


def test_comment_changes_are_reported() -> None:
    original, upstream, local, _ = CASES["commented-out item above a new one"]
    merged = merge_yaml(original, upstream, local)
    assert [d.subject for d in merged.decisions] == ["value", "value"]


def test_commented_out_functions_in_a_kptfile_are_merged() -> None:
    original = (
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: x\npipeline:\n  mutators:\n"
        "    - image: a:v1\n    # - image: off:v1\n    - image: b:v1\n"
    )
    new = "\n    - image: new:v1\n    - image: b"
    merged = merge_yaml(
        original,
        original.replace("\n    - image: b", f"\n{new}"),
        original.replace("b:v1", "b:v2"),
        name="Kptfile",
    )
    assert merged.text == original.replace("\n    - image: b:v1", f"\n{new}:v2")


def test_a_file_may_lose_all_its_entries() -> None:
    merged = merge_yaml("# c\n\na: 1\nb: 1\n", "\nb: 1\n", "# c\n\na: 1\n")
    assert (merged.text or "").endswith("{}\n")


def test_comments_on_document_markers_are_applied() -> None:
    original = "--- # one\na: 1\nb: 1\n... # end\n"
    upstream = original.replace("# one", "# first").replace("# end", "# the end")
    merged = merge_yaml(original, upstream, original.replace("b: 1", "b: 2"))
    assert merged.text == upstream.replace("b: 1", "b: 2")


@pytest.mark.integration
def test_comment_lookup_does_not_scan_all_lines_per_comment(
    calls: Callable[[Callable[[], object]], int],
) -> None:
    def looking(count: int) -> Callable[[], object]:
        texts = ["".join(f"# {x}{i}\nk{i}: 1\n" for i in range(count)) for x in "abc"]
        decisions = merge_yaml(*texts).decisions
        assert len(drop_stale_decisions(decisions, texts[2], texts[2])) == len(decisions) >= count
        return lambda: drop_stale_decisions(decisions, texts[2], texts[2])

    assert calls(looking(200)) < 2.3 * calls(looking(100))


def test_applied_comment_lines_are_reported() -> None:
    original = "a: 1\n\n# Limits\n# b: 2\n# c: 3\n\nd: 4\n"
    upstream = original.replace("Limits", "Limits (soft)").replace("c: 3", "c: 5")
    local = original.replace("# b", "b").replace("# c", "c")
    merged = merge_yaml(original, upstream, local)
    assert merged.text == local.replace("Limits", "Limits (soft)")
    told = [(str(d.kind), d.upstream) for d in merged.decisions if "comment" in str(d.subject)]
    assert told == [("applied", ["# Limits (soft)"]), ("kept", ["# c: 5"])]
