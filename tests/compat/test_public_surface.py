"""Every documented name, option and field of the last release still exists."""

import runpy
from contextlib import suppress
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
TOOL = runpy.run_path(str(ROOT / "tools/public_surface.py"))


@pytest.mark.integration
def test_the_surface_has_not_shrunk():
    released = set((ROOT / "testdata/releases/surface.txt").read_text().splitlines())
    assert "command pkgupdate update" in released
    present = TOOL["surface"](ROOT)
    for name in {line.split()[1] for line in released if line.startswith("python ")}:
        with suppress(ImportError, AttributeError):
            present.update(TOOL["python_facts"](name))
    assert sorted(released - present) == []


def test_limits_keep_their_documented_import_paths():
    from pkgupdate.matching.thresholds import MAX_CANDIDATES, MAX_WORK
    from pkgupdate.package.upstream_paths import MAX_PATH_BYTES

    assert (MAX_CANDIDATES, MAX_WORK, MAX_PATH_BYTES) == (200, 10_000_000, 2048)
