"""Which subcharts no longer fit their parent."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.forks.dependencies import dependent_chart_notes, satisfies, subchart_notes
from pkgupdate.planning.tracking.package import Package
from tests.package.support import link, tree
from tests.planning.stand_ins import MemoryRepository, package_at


@pytest.mark.parametrize(
    ("version", "constraint", "fits"),
    [
        ("1.4.1", "~1.4.0", True),
        ("1.5.0", "1.4.x", False),
        ("1.4.1-acme.2", "1.4.0-acme.2", False),
        ("1.4.1-acme.2", ">=1.4.0-0", True),
        ("1.4.1-acme.2", ">=1.4.0", False),
        ("1.4.1", None, True),
        ("nightly", "1.4.x", True),
        ("1.4.1", "not a constraint", True),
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
        pytest.param(chart(), chart("1.0.1"), "asks for db 1.0.1", id="newly listed"),
        pytest.param(
            chart("1.0.0"),
            chart("1.0.0", "2.0.0", archives=["1.0.0", "2.0.0"]),
            "",
            id="two versions under aliases",
        ),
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


def wants(version, name="db", repository=""):
    return f"dependencies: [{{name: {name}, version: '{version}', repository: '{repository}'}}]\n"


DB = "name: db\nversion: 1.0.0\n"
ARCHIVE = {"charts/db-1.0.0.tgz": ""}


def notes_after(listing, files, *, upstream=None, ignored=(), folder="web"):
    """The chart wanted db 1.0.0. files: those beside its `Chart.yaml` after the update."""
    after = files | {"Chart.yaml": listing}
    package = package_at(folder, after, MemoryRepository({}, ignored=ignored))
    before, released = ({"Chart.yaml": text} for text in (wants("1.0.0"), upstream or listing))
    return list(subchart_notes(package, tree(before), tree(after), tree(released), ""))


@pytest.mark.parametrize(
    ("listing", "files", "remedy"),
    [
        pytest.param(wants("2.0.0"), ARCHIVE, "helm dependency update web", id="an archive"),
        pytest.param(
            wants("2.0.0"), {"charts/db/Chart.yaml": DB}, "one of the two versions", id="a folder"
        ),
        pytest.param("name: web\n", {"charts/db/Chart.yaml": DB}, "", id="an unlisted folder"),
        pytest.param(wants("1.0.0"), {"charts/own-1.0.0.tgz": ""}, "", id="never listed"),
        pytest.param(wants("2.0.0"), {"backup/db-1.0.0.tgz": ""}, "", id="an archive elsewhere"),
        pytest.param(wants("2.0.0"), {"examples/db/Chart.yaml": DB}, "", id="a chart elsewhere"),
        pytest.param(wants("2.0.0"), {"charts/db/values.yaml": DB}, "", id="a subchart's values"),
        pytest.param(wants("2.0.0"), {"charts/README.md": ""}, "", id="no archive"),
    ],
)
def test_only_what_helm_loads_from_charts_has_to_fit(listing, files, remedy):
    assert [remedy in note for note in notes_after(listing, files)] == ([True] if remedy else [])


def test_the_remedy_for_a_chart_at_the_top_names_the_current_folder():
    [note] = notes_after(wants("2.0.0"), ARCHIVE, folder="")
    assert "`helm dependency update .`" in note


def test_ignored_files_are_left_to_the_team():
    files, ours, theirs = ARCHIVE | {"Chart.lock": ""}, wants("3.0.0"), wants("2.0.0")
    assert len(notes_after(ours, files, upstream=theirs)) == 2
    assert notes_after(ours, files, upstream=theirs, ignored=[f"web/{n}" for n in files]) == []


def test_a_linked_list_of_dependencies_is_not_read_as_one():
    assert notes_after(wants("1.0.0"), ARCHIVE | {"requirements.yaml": link("../deps.yaml")}) == []


@pytest.mark.parametrize(
    ("path", "listing", "is_named"),
    [
        pytest.param("shop/Chart.yaml", wants("1.0.0"), True, id="its parent"),
        pytest.param("shop/requirements.yaml", wants("1.0.0"), True, id="a parent for Helm 2"),
        pytest.param("shop/Chart.yaml", wants("1.x"), False, id="a range that still fits"),
        pytest.param("shop/Chart.yaml", wants("0.9.0"), False, id="it did not fit before"),
        pytest.param("shop/Chart.yaml", wants("1.0.0", "cache"), False, id="a different subchart"),
        pytest.param(
            "mail/Chart.yaml",
            wants("1.0.0", repository="file://../shop/charts/db"),
            True,
            id="a path to it",
        ),
        pytest.param(
            "mail/Chart.yaml", wants("1.0.0", repository="file://../db"), False, id="a namesake"
        ),
        pytest.param(
            "mail/Chart.yaml", wants("1.0.0", repository="oci://acme"), False, id="a download"
        ),
    ],
)
def test_a_chart_that_no_longer_accepts_the_fork_is_named(path, listing, is_named):
    package = package_at("shop/charts/db", {}, MemoryRepository({path: listing}))
    notes = dependent_chart_notes(package, "db", "1.0.0", "1.0.1")
    assert [note.split()[0] for note in notes] == ([path] if is_named else [])


def test_outside_a_repository_no_chart_depends_on_the_fork():
    assert list(dependent_chart_notes(package_at("db", {}), "db", "1.0.0", "1.0.1")) == []
