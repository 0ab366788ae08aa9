"""A file's header comment is never lost or duplicated."""

import pytest

from tests.package.support import Files, collisions, merge, resource, texts

LICENCE = "# Copyright 2020\n#\n# All rights reserved\n"
NEWER = LICENCE.replace("2020", "2024")
A, NEW = resource("a", "data:\n  A: a\n  B: b\n"), resource("new")
MINE = A.replace("A: a", "A: mine")


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param(
            f"{LICENCE}\n{A}", LICENCE + A, f"{LICENCE}\n{MINE}", f"{LICENCE}\n{MINE}", id="joined"
        ),
        pytest.param(LICENCE + A, f"{LICENCE}\n{A}", LICENCE + MINE, LICENCE + MINE, id="parted"),
        pytest.param(
            f"{LICENCE}\n{A}",
            f"{LICENCE}\n{NEW}---\n{A}",
            f"{LICENCE}\n{MINE}",
            f"{LICENCE}\n{NEW}---\n{MINE}",
            id="new-first-document",
        ),
        pytest.param(
            LICENCE + A,
            f"{LICENCE}{NEW}---\n{LICENCE}{A}",
            LICENCE + MINE,
            f"{LICENCE}{NEW}---\n{LICENCE}{MINE}",
            id="above-every-document",
        ),
        pytest.param(
            f"{LICENCE}\n{NEW}---\n{A}",
            f"{LICENCE}\n{A}",
            f"{LICENCE}\n{NEW}---\n{MINE}",
            f"{LICENCE}\n{MINE}",
            id="first-document-deleted",
        ),
        pytest.param(
            LICENCE + A,
            f"{NEWER}---\n{A}",
            f"{LICENCE}# ours\n{MINE}",
            f"{NEWER}# ours\n{MINE}",
            id="both-changed",
        ),
        pytest.param(
            f"{LICENCE}\n{A}",
            f"{NEWER}\n{A}",
            f"{LICENCE}# ours\n\n{MINE}",
            f"{NEWER}# ours\n\n{MINE}",
            id="both-changed-above-a-blank-line",
        ),
        pytest.param(A, f"{LICENCE}\n{A}", MINE, f"{LICENCE}\n{MINE}", id="new"),
        pytest.param(f"{LICENCE}\n{A}", A, f"{LICENCE}\n{MINE}", MINE, id="removed"),
        pytest.param(
            f"{NEW}---\n{LICENCE}\n{A}",
            f"{NEW}---\n{LICENCE}{A}",
            f"{NEW}---\n{LICENCE}\n{MINE}",
            f"{NEW}---\n{LICENCE}\n{MINE}",
            id="of-a-later-document",
        ),
        pytest.param(
            f"---\n{LICENCE}{A}",
            f"---\n{LICENCE}{NEW}---\n{A}",
            f"---\n{NEWER}{A}",
            f"---\n{NEWER}{NEW}---\n{A}",
            id="below-a-marker-with-a-new-first-document",
        ),
        pytest.param(
            f"---\n{LICENCE}{A}",
            f"---\n{NEWER}\n{NEW}---\n{A}",
            f"---\n{LICENCE}# ours\n{MINE}",
            f"---\n{NEWER}# ours\n\n{NEW}---\n{MINE}",
            id="below-a-marker-both-changed",
        ),
        pytest.param(
            f"---\n{LICENCE}{NEW}---\n{A}",
            f"---\n{LICENCE}{A}",
            f"---\n{NEWER}{NEW}---\n{MINE}",
            f"---\n{NEWER}{MINE}",
            id="below-a-marker-first-document-deleted",
        ),
        pytest.param(
            f"{LICENCE}---\n{A}",
            f"---\n{NEWER}{A}",
            f"{LICENCE}---\n{MINE}",
            f"{NEWER}---\n{MINE}",
            id="moves-below-the-marker",
        ),
        pytest.param(
            LICENCE + A, f"---\n{NEWER}{A}", LICENCE + MINE, NEWER + MINE, id="gets-a-marker"
        ),
        pytest.param(
            f"---\n{LICENCE}{A}",
            NEWER + A,
            f"---\n{LICENCE}{MINE}",
            f"---\n{NEWER}{MINE}",
            id="loses-its-marker",
        ),
    ],
)
def test_file_header_comment_appears_exactly_once(
    original: str, upstream: str, local: str, expected: str
) -> None:
    files: Files = {"a.yaml": local}
    result = merge({"a.yaml": original}, {"a.yaml": upstream}, files)
    assert texts(files, result) == {"a.yaml": expected}
    assert not collisions(result)


def test_header_follows_a_file_that_upstream_moves() -> None:
    local: Files = {"a.yaml": f"{LICENCE}# ours\n{MINE}"}
    result = merge({"a.yaml": LICENCE + A}, {"b/a.yaml": NEWER + A}, local)
    assert texts(local, result) == {"b/a.yaml": f"{NEWER}# ours\n{MINE}"}


def test_header_stays_when_upstream_moves_a_later_document() -> None:
    original: Files = {"a.yaml": f"{LICENCE}{NEW}---\n{A}"}
    upstream: Files = {"a.yaml": LICENCE + NEW, "b.yaml": A}
    local: Files = {"a.yaml": f"{LICENCE}# ours\n{NEW}---\n{MINE}"}
    result = merge(original, upstream, local)
    assert texts(local, result) == {"a.yaml": f"{LICENCE}# ours\n{NEW}", "b.yaml": MINE}


def test_byte_order_mark_and_line_endings_are_kept() -> None:
    local: Files = {"a.yaml": "\ufeff" + (LICENCE + MINE).replace("\n", "\r\n")}
    result = merge({"a.yaml": LICENCE + A}, {"a.yaml": NEWER + A}, local)
    assert texts(local, result) == {"a.yaml": "\ufeff" + (NEWER + MINE).replace("\n", "\r\n")}


REMARK = "# what a is for\n"
OTHER = resource("other")


@pytest.mark.parametrize(
    ("remark", "stays"),
    [
        pytest.param(REMARK, "", id="remark"),
        pytest.param(LICENCE, LICENCE, id="licence"),
        pytest.param(f"{LICENCE}\n{REMARK}", f"{LICENCE}\n", id="both"),
        pytest.param(f"{REMARK}\n", f"{REMARK}\n", id="set apart"),
    ],
)
@pytest.mark.parametrize("side", ["upstream", "local"])
def test_header_comment_is_removed_with_the_only_document(
    remark: str, stays: str, side: str
) -> None:
    """The other side added one there, which the remark is not about."""
    original: Files = {"a.yaml": remark + A, "b.yaml": OTHER}
    without: Files = {"b.yaml": OTHER}
    grown: Files = {"a.yaml": f"{remark}{A}---\n{NEW}", "b.yaml": OTHER}
    upstream, local = (without, grown) if side == "upstream" else (grown, without)
    result = merge(original, upstream, local)
    assert texts(local, result) == {"a.yaml": stays + NEW, "b.yaml": OTHER}


def test_header_comment_follows_a_locally_moved_document() -> None:
    original: Files = {"a.yaml": REMARK + A, "b.yaml": OTHER}
    local: Files = {"c.yaml": REMARK + MINE, "b.yaml": OTHER}
    result = merge(original, {**original, "a.yaml": f"{REMARK}{A}---\n{NEW}"}, local)
    assert texts(local, result) == {**local, "c.yaml": f"{REMARK}{MINE}---\n{NEW}"}


def test_header_shared_by_several_files_stays_with_the_file() -> None:
    original: Files = {"a.yaml": REMARK + A, "b.yaml": REMARK + OTHER}
    local: Files = {**original, "a.yaml": f"{REMARK}{A}---\n{NEW}"}
    result = merge(original, {"b.yaml": REMARK + OTHER}, local)
    assert texts(local, result) == {**original, "a.yaml": REMARK + NEW}


def test_merged_header_uses_the_line_endings_of_the_file() -> None:
    original = f"{LICENCE}\n# old\n{A}".replace("\n", "\r\n")
    local: Files = {"a.yaml": original.replace("Copyright", "Copyright of ours,")}
    result = merge({"a.yaml": original}, {"a.yaml": original.replace("# old\r\n", "")}, local)
    wanted = original.replace("Copyright", "Copyright of ours,").replace("# old\r\n", "")
    assert texts(local, result) == {"a.yaml": wanted}
