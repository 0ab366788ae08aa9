"""Which subcharts no longer fit their parent."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.forks.dependencies import satisfies, subchart_notes
from pkgupdate.planning.tracking.package import Package


@pytest.mark.parametrize(
    ("version", "constraint", "fits"),
    [
        ("1.4.1", "~1.4.0", True),
        ("1.5.0", "1.4.x", False),
        ("1.4.1-acme.2", "1.4.0-acme.2", False),
        ("1.4.1-acme.2", ">=1.4.0-0", True),
        ("1.4.1-acme.2", ">=1.4.0", False),
        ("1.4.1", None, True),
    ],
)
def test_a_constraint_is_read_as_helm_does(version, constraint, fits):
    assert satisfies(version, constraint) == fits


def chart(*constraints, archives=("1.0.0",)):
    entries = "".join(f"- {{name: db, version: {constraint}}}\n" for constraint in constraints)
    files = {f"charts/db-{version}.tgz": b"" for version in archives}
    return MemoryTree({"Chart.yaml": f"dependencies:\n{entries}".encode(), **files})


@pytest.mark.parametrize(
    ("before", "after", "problem"),
    [
        pytest.param(chart("1.0.0"), chart("1.0.1"), "asks for db 1.0.1", id="raised"),
        pytest.param(chart("1.0.0"), chart(), "no longer lists db", id="removed"),
        pytest.param(chart("1.0.0"), chart("1.x"), "", id="it still fits"),
        pytest.param(chart("2.0.0"), chart("2.0.0"), "", id="it did not fit before"),
        pytest.param(chart("1.0.0"), chart("1.0.1", archives=["1.0.1"]), "", id="replaced"),
    ],
)
def test_an_archive_that_no_longer_fits_is_named(before, after, problem):
    notes = list(subchart_notes(Package.in_memory(after), before, after, after, ""))
    assert [problem in note for note in notes] == ([True] if problem else [])


@pytest.mark.parametrize(("repository", "is_outdated"), [('""', False), ("oci://mirror", True)])
def test_only_a_changed_entry_outdates_the_lock(repository, is_outdated):
    def locked(fields):
        listing = f"dependencies:\n- {{name: db, {fields}}}\n".encode()
        return MemoryTree({"Chart.yaml": listing, "Chart.lock": b""})

    before, after = (locked(f"version: {v}, repository: {repository}") for v in ("1.0.0", "1.0.1"))
    notes = subchart_notes(Package.in_memory(after), before, after, locked("version: 1.0.1"), "")
    assert any("Chart.lock is outdated" in note for note in notes) == is_outdated
