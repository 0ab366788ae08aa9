"""Reading and setting the upstream sections of a Kptfile."""

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.kptfile.kptfile import LockSection, UpstreamSection, read_kptfile
from pkgupdate.kptfile.rewrite import set_name, set_upstream

FULL = """\
# licence of the team

apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
    name: shop   # ours
upstreamLock:
    git:
        commit: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa  # do not touch
        ref: "v1"
        directory: /shop
        repo: https://example.org/r
    type: git

upstream:
    updateStrategy: fast-forward
    type: git
    git:
        ref: 'v1'  # pinned
        repo: https://example.org/r
        directory: /shop
x-team: [a,  b]
"""


def test_only_the_values_that_differ_change() -> None:
    kptfile = read_kptfile(FULL.encode())
    assert kptfile.name == "shop"
    assert kptfile.upstream == UpstreamSection(
        "https://example.org/r", "/shop", "v1", "fast-forward"
    )
    assert kptfile.lock is not None and kptfile.lock.commit == "a" * 40
    new = set_upstream(
        kptfile,
        UpstreamSection("https://example.org/r", "/shop", "v2"),
        LockSection("https://example.org/r", "/shop", "v2", "b" * 40),
    ).decode()
    assert new == FULL.replace("a" * 40, "b" * 40).replace('"v1"', '"v2"').replace("'v1'", "'v2'")


def test_setting_no_value_changes_no_byte() -> None:
    for text in (FULL, FULL.replace("\n", "\r\n"), "\ufeff" + FULL, FULL.rstrip("\n")):
        kptfile = read_kptfile(text.encode())
        assert kptfile.upstream is not None and kptfile.lock is not None
        assert set_upstream(kptfile, kptfile.upstream, kptfile.lock) == text.encode()


@pytest.mark.parametrize(
    "text",
    [
        "{apiVersion: kpt.dev/v1, kind: Kptfile, metadata: {name: x}}\n",
        '{"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "x"}}',
        "{apiVersion: kpt.dev/v1, upstream: {type: git, git: {repo: r, directory: /, ref: v0}}}\n",
        "apiVersion: kpt.dev/v1\nkind: Kptfile\n",
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: x\nupstreamLock:\ninfo: {}\n",
        "kind: Kptfile\nupstream: {}\nupstreamLock: {}\n",
        "kind: Kptfile\nupstream: null\nupstreamLock: ~  # none yet\n",
        "kind: Kptfile\nupstream:\n  type: git\n  git: &g {repo: r, directory: /d, ref: v0}\n"
        "upstreamLock:\n  type: git\n  git: *g\n",
    ],
)
def test_sections_are_set_in_any_layout(text: str) -> None:
    follows = UpstreamSection("https://example.org/r", "/d", "v1", "resource-merge")
    lock = LockSection("https://example.org/r", "/d", "1.10", "1234567")
    new = set_upstream(read_kptfile(text.encode()), follows, lock)
    again = read_kptfile(new)
    assert (again.upstream, again.lock) == (follows, lock)
    assert set_upstream(again, follows, lock) == new


def test_new_section_follows_the_field_order_of_kpt() -> None:
    text = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: x\ninfo:\n  description: d\n"
    follows = UpstreamSection("r", "/d", "v1", "resource-merge")
    new = set_upstream(
        read_kptfile(text.encode()), follows, LockSection("r", "/d", "v1", "c0ffee0")
    )
    head, tail = text.split("info:")
    assert new.decode() == (
        f"{head}upstream:\n  type: git\n  git:\n    repo: r\n    directory: /d\n    ref: v1\n"
        "  updateStrategy: resource-merge\nupstreamLock:\n  type: git\n  git:\n    repo: r\n"
        f"    directory: /d\n    ref: v1\n    commit: c0ffee0\ninfo:{tail}"
    )


def test_set_name_changes_the_kptfile_name() -> None:
    text = "kind: Kptfile\nmetadata:\n  name: web # here\n  labels: {a: b}\n"
    assert set_name(read_kptfile(text.encode()), "shop").decode() == text.replace("web", "shop")


def test_refs_are_read_as_written() -> None:
    text = "upstream:\n  git:\n    repo: r\n    ref: 1.10\nupstreamLock:\n  git:\n    repo: r\n"
    kptfile = read_kptfile((text + "    ref: 0x10\n    commit: 1234567\n").encode())
    assert kptfile.upstream == UpstreamSection("r", "/", "1.10")
    assert kptfile.lock == LockSection("r", "/", "0x10", "1234567")


@pytest.mark.parametrize(
    ("text", "line", "why"),
    [
        (b"a: [\n", 2, "did not find"),
        (b"kind: Kptfile\nupstream: git\n", 2, "upstream must be a map"),
        (b"kind: Kptfile\nupstream:\n  type: git\n", 3, "`git`"),
        (b"kind: Kptfile\nupstream:\n  git:\n    ref: v1\n", 4, "upstream.git.repo is missing"),
        (b"kind: Kptfile\nupstream:\n  type: oci\n  git: {repo: r}\n", 3, "'oci'"),
        (b"kind: Kptfile\nupstream:\n  git:\n    repo: [r]\n", 4, "repo must be a string"),
        (b"- a\n", 1, "not a map"),
        (b"", 1, "not a map"),
        (b"a: 1\n# \xfc\n", 2, "UTF-8"),
        (b"a: 1\n---\nb: 2\n", 3, ""),
    ],
)
def test_broken_kptfiles_say_where_and_why(text: bytes, line: int, why: str) -> None:
    with pytest.raises(PackageError) as caught:
        _ = read_kptfile(text, "sub/Kptfile").upstream
    assert caught.value.code == "kptfile-broken"
    assert (caught.value.where.file, caught.value.where.line) == ("sub/Kptfile", line)
    assert why in caught.value.why


def test_missing_upstream_section_is_an_error() -> None:
    with pytest.raises(PackageError, match="has no upstream") as caught:
        read_kptfile(b"kind: Kptfile\n").require_upstream()
    assert caught.value.code == "upstream-missing"


@pytest.mark.parametrize(("written", "ref"), [("null", ""), ("'null'", "null")])
def test_only_an_unquoted_null_is_no_ref(written: str, ref: str) -> None:
    kptfile = read_kptfile(f"upstream: {{git: {{repo: r, ref: {written}}}}}".encode())
    assert kptfile.upstream == UpstreamSection("r", "/", ref)


def test_a_null_section_is_an_absent_one() -> None:
    kptfile = read_kptfile(b"upstream:\nupstreamLock: null\n")
    assert (kptfile.upstream, kptfile.lock) == (None, None)


def test_a_pasted_no_break_space_is_named_instead_of_the_field_that_it_hides() -> None:
    text = "upstream:\n  git:\n    ref: v1\n    \u00a0repo: r\n"
    with pytest.raises(PackageError) as caught:
        read_kptfile(text.encode()).validate()
    assert caught.value.where.line == 4
    assert "no-break space" in caught.value.why.lower()
