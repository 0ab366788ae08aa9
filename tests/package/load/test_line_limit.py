"""Long runs of lines cost no backtracking memory, and too many lines are refused."""

import tracemalloc

import pytest

from pkgupdate import merge_package
from pkgupdate.document.stream import Stream, split_header
from pkgupdate.errors import PkgUpdateError
from pkgupdate.util.limits import LIMITS
from tests.support.forks import config_map


def versions(name, gap):
    texts = (config_map(a=f"{a}{gap}", b=b) for a, b in ((1, 1), (2, 1), (1, 2)))
    return [{name: text.encode()} for text in texts]


@pytest.mark.integration
@pytest.mark.parametrize("name", ["a.yaml", "a.txt"])
def test_too_many_lines_are_refused(name):
    with pytest.raises(PkgUpdateError, match="too many lines") as error:
        merge_package(*versions(name, "\n" * 8_000_000))
    assert (error.value.code, error.value.where.file) == ("too-large", name)


def test_unedited_text_file_is_copied_whatever_its_length():
    original, upstream, _ = versions("a.txt", "\n" * (LIMITS.max_lines + 1))
    [change] = merge_package(original, upstream, original).changes
    assert change.after.content == upstream["a.txt"]


def test_blank_lines_are_read_in_proportional_memory():
    text = "\n" * 200_000 + config_map(a=1)
    tracemalloc.start()
    try:
        split_header(text)
        assert Stream(text).parts
        assert tracemalloc.get_traced_memory()[1] < 10 * len(text)
    finally:
        tracemalloc.stop()
