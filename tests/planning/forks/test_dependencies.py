"""Which subcharts no longer fit their parent."""

import json

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.forks.chart_lock import lock_digest
from pkgupdate.planning.forks.dependencies import satisfies, subchart_notes
from pkgupdate.planning.forks.final_charts import FinalCharts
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


def notes_in_memory(before, after, upstream):
    charts = FinalCharts(Package.in_memory(after), before, after)
    return list(subchart_notes(charts, before, after, upstream, ""))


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
        pytest.param(chart("2.0.0"), chart("2.0.1"), "asks for db 2.0.1", id="nor does it now"),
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
    notes = notes_in_memory(before, after, after)
    assert [problem in note for note in notes] == ([True] if problem else [])


def entries(**versions):
    return [{"name": name, "version": version} for name, version in versions.items()]


def lock(wanted, **versions):
    """wanted: the list that Helm made it for; None for a digest that cannot be reproduced."""
    digest = lock_digest(wanted, entries(**versions)) if wanted else "sha256:00"
    return json.dumps({"dependencies": entries(**versions), "digest": digest})


OLD, NEW = entries(db="1.0.0", mq="2.x"), entries(db="1.0.1", mq="2.x")
WIDER, BOTH = entries(db="1.x", mq="2.x"), entries(db="1.0.1", mq="3.x")
OLD_LOCK, NEW_LOCK = lock(OLD, db="1.0.0", mq="2.0.0"), lock(NEW, db="1.0.1", mq="2.0.0")
FOREIGN_LOCK = lock(None, db="1.0.0", mq="0.1.0")


@pytest.mark.parametrize(
    ("old_lock", "listed", "new_lock", "is_outdated"),
    [
        pytest.param(OLD_LOCK, NEW, NEW_LOCK, False, id="upstream renews it"),
        pytest.param(OLD_LOCK, NEW, OLD_LOCK, True, id="nobody renews it"),
        pytest.param(OLD_LOCK, WIDER, OLD_LOCK, True, id="only its digest is outdated"),
        pytest.param(OLD_LOCK, BOTH, NEW_LOCK, True, id="it fits only upstream's list"),
        pytest.param(FOREIGN_LOCK, OLD, FOREIGN_LOCK, False, id="no dependency changes"),
        pytest.param(FOREIGN_LOCK, WIDER, FOREIGN_LOCK, False, id="a mismatch elsewhere"),
        pytest.param(FOREIGN_LOCK, NEW, FOREIGN_LOCK, True, id="a mismatch of the changed one"),
        pytest.param(FOREIGN_LOCK, OLD[1:], FOREIGN_LOCK, True, id="it has a removed one"),
    ],
)
def test_a_lock_must_fit_the_dependencies_that_change(old_lock, listed, new_lock, is_outdated):
    def locked(wanted, text):
        return tree({"Chart.yaml": json.dumps({"dependencies": wanted}), "Chart.lock": text})

    before, after = locked(OLD, old_lock), locked(listed, new_lock)
    notes = notes_in_memory(before, after, locked(NEW, NEW_LOCK))
    assert ["Chart.lock is outdated" in note for note in notes] == ([True] if is_outdated else [])


def wants(version, name="db", repository=""):
    return f"dependencies: [{{name: {name}, version: '{version}', repository: '{repository}'}}]\n"


DB = "name: db\nversion: 1.0.0\n"
ARCHIVE = {"charts/db-1.0.0.tgz": ""}


def notes_after(listing, files, *, upstream=None, ignored=(), folder="web"):
    """The chart wanted db 1.0.0. files: those beside its `Chart.yaml` after the update."""
    after = files | {"Chart.yaml": listing}
    package = package_at(folder, after, MemoryRepository({}, ignored=ignored))
    before, released = ({"Chart.yaml": text} for text in (wants("1.0.0"), upstream or listing))
    charts = FinalCharts(package, tree(before), tree(after))
    return list(subchart_notes(charts, tree(before), tree(after), tree(released), ""))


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


@pytest.mark.parametrize("is_committed", [True, False])
def test_a_download_that_git_ignores_stops_nothing(is_committed):
    before, after = (tree(ARCHIVE | {"Chart.yaml": wants(v)}) for v in ("1.0.0", "2.0.0"))
    committed = ["Chart.yaml", *ARCHIVE] if is_committed else ["Chart.yaml"]
    package = package_at("", {}, MemoryRepository(dict.fromkeys(committed, "")))
    notes = subchart_notes(FinalCharts(package, before, after), before, after, after, "")
    assert len(list(notes)) == is_committed


def test_no_download_is_advised_beside_an_unpacked_subchart():
    listing = "dependencies: [{name: db, version: 1.x, repository: 'oci://acme'}]\n"
    [note] = notes_after(listing, {"charts/db/Chart.yaml": DB, "Chart.lock": ""})
    assert "dependency update" not in note


@pytest.mark.parametrize("wanted", ["1.0.1", "1.x"])
def test_an_old_unpacked_subchart_competes_with_a_new_archive(wanted):
    files = {"charts/db/Chart.yaml": DB, "charts/db-1.0.1.tgz": ""}
    [note] = notes_after(wants(wanted), files)
    assert note.startswith("charts/db/Chart.yaml") and note.endswith("delete the earlier one")
