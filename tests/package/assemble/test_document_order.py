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
