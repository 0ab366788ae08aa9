"""Which files on disk count as hidden from the function, if two copies have equal Kptfiles."""

from pathlib import Path

import pytest

from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.krm.packages_on_disk import PackagesOnDisk

KPTFILE = b"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n"


@pytest.fixture(autouse=True)
def two_copies(tmp_path, monkeypatch):
    """Only staging has `apps/web/debug.yaml`."""
    monkeypatch.chdir(tmp_path)
    for stage in ("staging", "production"):
        Path(stage, "apps/web").mkdir(parents=True)
        Path(stage, "Kptfile").write_bytes(KPTFILE)
    Path("staging/apps/web/debug.yaml").touch()


def is_hidden():
    return PackagesOnDisk().hides_file(read_kptfile(KPTFILE), "apps/web/debug.yaml")


@pytest.mark.parametrize(
    "pattern",
    [
        pytest.param("debug.yaml", id="name"),
        pytest.param("web/debug.yaml", id="end-of-path"),
        pytest.param(" debug.yaml", id="leading-space"),
    ],
)
def test_a_file_that_kpt_ignores_is_hidden(pattern):
    Path("staging/.krmignore").write_text(f"{pattern}\n")
    assert is_hidden()


def test_without_a_krmignore_the_items_are_those_of_the_copy_that_lacks_the_file():
    assert not is_hidden()


def test_a_missing_item_that_every_copy_has_is_hidden():
    Path("production/apps/web/debug.yaml").touch()
    assert is_hidden()
