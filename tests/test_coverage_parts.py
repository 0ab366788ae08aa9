"""Only the parts of one whole run are joined."""

import shutil
import subprocess

import pytest

from tests.support.coverage_parts import (
    NotOneRunError,
    Part,
    digest_sources,
    join_parts,
    write_part,
)

TESTS = ["test_a", "test_b"]
FIRST = Part(1, 2, "now", TESTS, ["test_a"], {"a": True, "b": False, "c": False})
SECOND = Part(2, 2, "now", TESTS, ["test_b"], {"a": False, "b": True, "c": False})
NOT_ONE_RUN = {
    "no part": ([], "no part has passed"),
    "missing part": ([SECOND], "part 1/2 failed or has not run"),
    "stale part": ([FIRST, SECOND._replace(sources="old")], "part 2/2 ran on other files"),
    "only stale parts": (
        [FIRST._replace(sources="old"), SECOND._replace(sources="old")],
        "part 1/2 ran on other files",
    ),
    "other number of parts": ([FIRST, SECOND._replace(count=3)], "2 and 3 parts are mixed"),
    "other selection": (
        [FIRST, SECOND._replace(collected=[*TESTS, "test_c"])],
        "only some parts collected test_c",
    ),
    "test in no part": ([FIRST, SECOND._replace(ran=[])], "test_b ran 0 times"),
    "test in two parts": ([FIRST, SECOND._replace(ran=TESTS)], "test_a ran 2 times"),
}


def join(folder, parts):
    for part in parts:
        write_part(folder, part)
    return join_parts(folder, "now")


def test_a_statement_is_reached_if_any_part_reached_it(tmp_path):
    assert join(tmp_path, [FIRST, SECOND]) == {"a": True, "b": True, "c": False}


@pytest.mark.parametrize(("parts", "message"), NOT_ONE_RUN.values(), ids=NOT_ONE_RUN)
def test_parts_that_are_not_one_whole_run_are_refused(tmp_path, parts, message):
    with pytest.raises(NotOneRunError, match=message):
        join(tmp_path, parts)


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("written", "is_stale"),
    [
        ("pkgupdate/table.toml", True),
        ("pkgupdate/untracked.py", True),
        ("tests/test_a.py", True),
        ("testdata/case.yaml", True),
        ("tests/untracked.log", False),
        ("README.md", False),
    ],
)
def test_only_code_tests_and_their_data_make_a_clone_differ(tmp_path, written, is_stale):
    original, clone = tmp_path / "original", tmp_path / "clone"
    for name in ("pkgupdate/table.toml", "tests/test_a.py", "testdata/case.yaml", "README.md"):
        (original / name).parent.mkdir(parents=True, exist_ok=True)
        (original / name).touch()
    subprocess.run("git init -q && git add .", shell=True, cwd=original, check=True)
    shutil.copytree(original, clone)
    (clone / written).write_text("edited")
    assert (digest_sources(clone) != digest_sources(original)) is is_stale
