"""The documents of a merged file follow the rule for lists, under any name of the file."""

import re

import pytest

from pkgupdate.merge.policy import Policy, Target
from tests.package.support import merge, resource, texts


def file(names, value="1"):
    body = f"data:\n  size: {value}\n"
    return "---\n".join(resource(name, body, kind=f"Kind{name}") for name in names)


def order(upstream, local, policy=None, *, paths=("a.yaml", "a.yaml"), value="1"):
    ours = {paths[1]: file(local, value)}
    result = merge({"a.yaml": file("abc")}, {paths[0]: file(upstream)}, ours, policy)
    [text] = texts(ours, result).values()
    return "".join(re.findall(r"(?m)^kind: Kind(.)", text))


NAMES = [
    pytest.param(("a.yaml", "a.yaml"), id="one name"),
    pytest.param(("a.yaml", "b.yaml"), id="renamed locally"),
    pytest.param(("b.yaml", "a.yaml"), id="renamed upstream"),
]


@pytest.mark.integration
@pytest.mark.parametrize("paths", NAMES)
@pytest.mark.parametrize(
    ("upstream", "local", "expected"),
    [
        pytest.param("cab", "abcx", "cabx", id="yours stays last"),
        pytest.param("cab", "xabc", "xcab", id="yours stays at the top"),
        pytest.param("bca", "axbc", "xbca", id="yours stays above what followed it"),
        pytest.param("cuab", "ac", "cua", id="an addition and a deletion"),
        pytest.param("cuab", "abcx", "cuabx", id="an addition does not follow yours to the end"),
        pytest.param("ca", "abcx", "cax", id="upstream also removes one"),
        pytest.param("cab", "bac", "bac", id="both reorder"),
        pytest.param("abcu", "bac", "bacu", id="only you reorder"),
    ],
)
def test_the_side_that_reorders_decides(upstream, local, expected, paths):
    assert order(upstream, local, paths=paths) == expected


@pytest.mark.parametrize(
    "policy",
    [
        pytest.param(Policy(kpt_compat=True), id="as in kpt"),
        pytest.param(Policy(protected=(Target("Kinda/a"),)), id="a protection"),
        pytest.param(Policy(scope=(Target("Kinda/a"),)), id="a scope"),
    ],
)
def test_a_policy_may_keep_the_local_order(policy):
    assert order("cab", "abcx", policy) == "abcx"


@pytest.mark.parametrize("paths", NAMES)
def test_a_template_keeps_its_order(paths):
    assert order("cab", "abc", paths=paths, value="{{ size }}") == "abc"


def files(layout):
    """`abc|de` is a.yaml with three documents, and b.yaml with two."""
    parts = zip(("a.yaml", "b.yaml"), layout.split("|"), strict=False)
    return {path: file(names) for path, names in parts if names}


def layout_after(original, upstream, local, policy=None):
    merged = texts(files(local), merge(*map(files, (original, upstream, local)), policy))
    kinds = (re.findall(r"(?m)^kind: Kind(.)", merged.get(p, "")) for p in ("a.yaml", "b.yaml"))
    return "|".join(map("".join, kinds))


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("abc|d", "ac|db", "axbc|d", "axc|db", id="upstream moves one"),
        pytest.param("abc|d", "abuc|d", "ac|db", "auc|db", id="its predecessor moved locally"),
        pytest.param("abc|d", "abuc|d", "acx|d", "aucx|d", id="its predecessor is deleted"),
        pytest.param("ab|cd", "aub|cvd", "abx|cdy", "aubx|cvdy", id="each file gains one"),
        pytest.param("abc|de", "cab|ed", "abcx|dey", "cabx|edy", id="each file is reordered"),
        pytest.param("abc|d", "ca|bd", "abcx|d", "cax|bd", id="one leaves a reordered file"),
        pytest.param("ab|cd", "ab|dac", "ab|cd", "ab|dac", id="a copy in a second file"),
        pytest.param("abcd", "ba|dc", "abcdx", "bax|dc", id="upstream splits and reorders"),
        pytest.param("abcd", "ab|cd", "abdcx", "abx|dc", id="your order survives a split"),
        pytest.param("abcd", "ab|cd", "abd", "ab|d", id="your deletion survives a split"),
        pytest.param("abc", "cuab", "abcx", "cuabx|", id="yours stays last"),
        pytest.param("abc", "cabu", "axbc", "caxbu|", id="an addition in the new order"),
        pytest.param("abc", "bcau", "abxc", "bxcau|", id="an addition after a moved one"),
        pytest.param("ab", "auvb", "abu", "abuv|", id="both add the same one"),
    ],
)
def test_each_document_is_placed_once_when_several_files_change(
    original, upstream, local, expected
):
    assert layout_after(original, upstream, local) == expected


def test_as_in_kpt_a_renamed_file_has_upstreams_order():
    assert layout_after("abc", "|abc", "bac", Policy(kpt_compat=True)) == "|abc"
