"""The builds refute a warning about the files only if all that is deployed does."""

import pytest

from pkgupdate.builds.findings import Findings
from pkgupdate.builds.inputs import find_build_inputs
from pkgupdate.builds.outcome import Build
from pkgupdate.builds.targets import Target
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.warnings import MergeWarning
from tests.support.deployers import BASE, kustomization
from tests.support.team_files import reader_of_files

FILES = {f"base/{name}": text for name, text in BASE.items()} | {"base/eu.yaml": BASE["web.yaml"]}
FILES |= kustomization("plain", resources=["../base"])
FILES |= kustomization("placed", resources=["../base", "../base/eu.yaml"], namespace="ours")
FILES |= kustomization("partly", resources=["../base", "../eu"])
FILES |= kustomization("eu", resources=["../base/eu.yaml"], namespace="ours")
LEFT_BEHIND = MergeWarning("dangling-reference", "web.yaml", "apps/Deployment/web", (), "it stays")
LEFT_BEHIND = LEFT_BEHIND._replace(related="ConfigMap/old/site")
JOB = MergeWarning("immutable-field", "web.yaml", "batch/Job/web", (), "it cannot change")


def stays(warning, folders, *, confirmed_by=(), skipped=()):
    findings = Findings("base", Policy(), [warning])
    for folder in folders:
        inputs = find_build_inputs(folder, reader_of_files(FILES))
        target = Target(inputs, inputs, is_outside=folder != "base")
        findings.add_review_reasons([], target)
        if folder in confirmed_by:
            findings.add_about_build([warning._replace(file=f"base/{warning.file}")], target)
    builds = [Build(folder, "changed") for folder in folders]
    builds += (Build(folder, "skipped", message="it is remote") for folder in skipped)
    return bool(findings.report(builds).warnings)


@pytest.mark.parametrize(
    ("folders", "expected"),
    [
        (["placed"], False),
        (["base", "placed"], False),
        (["plain"], True),
        (["placed", "plain"], True),
        (["partly"], True),
        (["eu"], True),
    ],
)
def test_a_namespace_that_every_overlay_sets_leaves_nothing_behind(folders, expected):
    assert stays(LEFT_BEHIND, folders) is expected


@pytest.mark.parametrize("options", [{"confirmed_by": ["placed"]}, {"skipped": ["plain"]}])
def test_a_build_that_confirms_the_warning_or_is_skipped_keeps_it(options):
    assert stays(LEFT_BEHIND, ["placed"], **options)


@pytest.mark.parametrize("change", [{"related": "ConfigMap/site"}, {"check": "stale-namespace"}])
def test_a_namespace_excuses_no_other_warning(change):
    assert stays(LEFT_BEHIND._replace(**change), ["placed"])


@pytest.mark.parametrize(
    ("folder", "confirmed_by", "expected"),
    [("plain", [], False), ("plain", ["plain"], True), ("eu", [], True)],
)
def test_a_changed_job_is_reported_unless_its_build_replaces_it(folder, confirmed_by, expected):
    assert stays(JOB, [folder], confirmed_by=confirmed_by) is expected
