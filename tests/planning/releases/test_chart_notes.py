"""The notes of a chart: its own list of changes, and those of a program that it does not name."""

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.releases.update_notes import UpdateNotes
from pkgupdate.sources.chart_projects import chart_releases
from pkgupdate.sources.source import Download

SOURCE = "https://charts.example.com/balancer"
METALLB = """\
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: speaker}
spec: {containers: [{image: "quay.io/metallb/speaker:v0.14.9"}]}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ipaddresspools.metallb.io}
"""


def chart(version, changes="", app_version=""):
    annotations = {"artifacthub.io/changes": changes}
    metadata = {"name": "balancer", "version": version, "appVersion": app_version}
    return chart_releases(SOURCE, metadata | {"annotations": annotations})


def record_of(old, new, lookup=None):
    files = {"a.yaml": FileState.whole(FileKind.FILE, METALLB.encode())}
    notes = UpdateNotes(lookup)
    notes.add_source_step(
        "1.0.0", "1.0.1", Download(files, documents={}, releases=new), lambda: old
    )
    return notes.added_to(PackageRecord("", "p", "", "", ""), (), ())


def test_only_the_changes_that_a_chart_adds_are_quoted():
    kept = "- {kind: changed, description: Enable the beacon by default.}\n"
    record = record_of(chart("1.0.0", kept), chart("1.0.1", f"{kept}- Remove support for tapes.\n"))
    assert [item.text for item in record.notable_items] == ["Remove support for tapes."]
    assert "beacon" not in record.release_notes[0].text


class RecordingLookup:
    def __init__(self):
        self.asked = []

    def find(self, release, unread):
        self.asked += [(repo, release.version) for repo in release.repos]


def test_the_program_of_a_chart_without_sources_is_recognized_by_what_it_runs():
    old, lookup = chart("1.0.0", app_version="v0.14.8"), RecordingLookup()
    record_of(old, chart("1.0.1", app_version="v0.14.9"), lookup)
    assert lookup.asked == [("https://github.com/metallb/metallb", "v0.14.9")]


def test_an_add_on_at_another_version_is_not_the_program():
    old, lookup = chart("1.0.0", app_version="2.0.0"), RecordingLookup()
    record_of(old, chart("1.0.1", app_version="2.0.1"), lookup)
    assert lookup.asked == []


@pytest.mark.parametrize("of_target", ["- Fix a typo", ""])
def test_the_changes_of_skipped_versions_count_too(of_target):
    listed = {
        "0.9.0": "- 'Breaking change: an earlier one'",
        "1.1.0": "- {kind: changed, description: 'Breaking change: migrate the database'}",
        "1.1.1-rc.1": "- 'Breaking change: only in a candidate'",
        "1.1.1": "- Fix a typo",
        "1.2.0": "- 'Breaking change: a later one'",
    }
    download = Download({}, documents={}, releases=chart("1.1.1", of_target))
    notes = UpdateNotes(None)
    notes.add_source_step("1.0.0", "1.1.1", download, lambda: chart("1.0.0"), lambda: listed)
    record = notes.added_to(PackageRecord("", "p", "", "", ""), (), ())
    assert [item.version for item in record.breaking_items] == ["1.1.0"]


def test_a_list_that_two_versions_repeat_is_quoted_once_and_missing_for_neither():
    changes = "- 'Breaking change: migrate the database'"
    listed = {"1.1.0": changes, "1.1.1": changes}
    download = Download({}, documents={}, releases=chart("1.1.1", changes))
    notes = UpdateNotes(None)
    notes.add_source_step("1.0.0", "1.1.1", download, lambda: chart("1.0.0"), lambda: listed)
    record = notes.added_to(PackageRecord("", "p", "", "", ""), (), ())
    assert len(record.breaking_items) == 1
    assert not record.missing_notes
