"""A diff has the new content of a binary file only if that can hold no secret of the team."""

import pytest

from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.report.unified import render_diff
from pkgupdate.secrets.masks import NO_MASKS, Masks

OLD, NEW = (FileState.whole(FileKind.FILE, content) for content in (b"\0old", b"\0new"))
SECRET_FILE = Masks(files=frozenset(["a.bin"]), secret_files=frozenset(["a.bin"]))
WITH_SECRET = FileState.whole(FileKind.FILE, b"\0\nkind: Secret\ndata:\n  a: pearl\n")
CASES = {
    "upstream's new content": (NEW, True, NO_MASKS, True),
    "all values are shown": (NEW, True, None, True),
    "a local edit": (NEW, False, NO_MASKS, False),
    "a deletion": (None, True, NO_MASKS, False),
    "a secret file": (NEW, True, SECRET_FILE, False),
    "a Secret in it": (WITH_SECRET, True, NO_MASKS, False),
}


@pytest.mark.parametrize(("after", "is_update", "masks", "has_content"), CASES.values(), ids=CASES)
def test_only_an_update_has_a_binary_patch(after, is_update, masks, has_content):
    diff = render_diff([FileChange("a.bin", OLD, after)], is_update=is_update, masks=masks)
    assert ("GIT binary patch" in diff, "Binary files" in diff) == (has_content, not has_content)
