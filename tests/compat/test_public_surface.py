"""Every public name, option and field of earlier releases still exists."""

import runpy
from contextlib import suppress
from pathlib import Path

import pytest

from pkgupdate.cli import main

ROOT = Path(__file__).parents[2]
TOOL = runpy.run_path(str(ROOT / "tools/public_surface.py"))
# The two builds of 0.1.0 contradict each other here; see docs/changelog.md.
MERGED_CODES = ("blob-too-large", "directory-too-large", "yaml-too-deep", "yaml-too-large")
SUPERSEDED = {
    *(f"error {code}" for code in MERGED_CODES),
    "python pkgupdate.Policy position 5 conflict_markers",
    "python pkgupdate.Policy position 6 in_detail",
    "python pkgupdate.Policy position 7 choices",
}


@pytest.mark.integration
def test_the_surface_has_not_shrunk():
    files = list(ROOT.glob("testdata/releases/*.surface"))
    assert len(files) >= 2
    released = {line for file in files for line in file.read_text().splitlines()}
    present = TOOL["surface"](ROOT)
    for name in {line.split()[1] for line in released if line.startswith("python ")}:
        with suppress(ImportError, AttributeError):
            present.update(TOOL["python_facts"](name))
    assert sorted(released - present - SUPERSEDED) == []


@pytest.mark.parametrize("code", MERGED_CODES)
def test_explain_knows_former_error_codes(code, capsys):
    assert main(["explain", code]) == 0
    assert capsys.readouterr().out.startswith("too-large")


def test_limits_keep_their_documented_import_paths():
    from pkgupdate.package.similarity import MAX_CANDIDATES, MAX_WORK
    from pkgupdate.package.upstream_paths import MAX_PATH_BYTES

    assert (MAX_CANDIDATES, MAX_WORK, MAX_PATH_BYTES) == (200, 10_000_000, 2048)
