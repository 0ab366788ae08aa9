from dataclasses import replace

import pytest

from pkgupdate.field_paths import Keyed
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.report.resource_versions import ResourceVersions, manifests_of
from pkgupdate.secrets.masks import Masks
from tests.support.reports import deployment, report_of

ARGS = ("spec", "template", "spec", "containers", Keyed((("name", "main"),)), "args")


def read_args(is_secret=False, **masks):
    report = report_of({"w.yaml": deployment(args="--a")}, {"w.yaml": deployment(args="--wren")})
    versions = ResourceVersions(replace(report, masks=Masks(**masks)))
    return versions.field_versions(report.items[0].decision._replace(is_secret=is_secret), ARGS)


def test_a_field_is_read_from_both_versions_of_its_file():
    assert read_args() == (["--a"], ["--wren"])


@pytest.mark.parametrize(
    "privacy",
    [{"is_secret": True}, {"files": frozenset({"w.yaml"})}, {"texts": frozenset({"--wren"})}],
)
def test_a_private_field_is_not_read(privacy):
    assert read_args(**privacy) is None


@pytest.mark.parametrize("private", ["old.yaml", "new.yaml"])
def test_a_moved_resource_is_not_read_if_either_file_is_private(private):
    report = report_of({"old.yaml": deployment()}, {"new.yaml": deployment(args="--wren")})
    moved = report.items[0].decision._replace(file="old.yaml", path=ARGS)
    assert ResourceVersions(report).field_versions(moved, ARGS) == (["--a"], ["--wren"])
    masked = ResourceVersions(replace(report, masks=Masks(files=frozenset({private}))))
    assert masked.field_versions(moved, ARGS) is None


def test_nothing_is_read_without_the_files():
    report = report_of({"w.yaml": deployment()}, {"w.yaml": deployment(args="--wren")})
    versions = ResourceVersions(replace(report, changes=()))
    assert versions.field_versions(report.items[0].decision, ARGS) is None


@pytest.mark.parametrize(
    ("is_secret", "files", "expected"),
    [(False, [], ["main"]), (True, [], []), (False, ["w.yaml"], [])],
)
def test_the_containers_of_a_private_file_are_not_named(is_secret, files, expected):
    privileged = f"{deployment()}        securityContext: {{privileged: true}}\n"
    report = report_of({"w.yaml": deployment()}, {"w.yaml": privileged})
    versions = ResourceVersions(replace(report, masks=Masks(files=frozenset(files))))
    changed = report.items[0].decision._replace(is_secret=is_secret)
    assert versions.privileged_containers(changed) == expected


def test_an_example_in_a_text_file_is_no_resource():
    file = FileState.whole(FileKind.FILE, deployment().encode())
    assert [len([*manifests_of(path, file)]) for path in ("w.yaml", "notes.txt")] == [1, 0]
