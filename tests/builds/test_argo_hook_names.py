"""A hook with only `generateName` does not stop the updates of a `directory` source."""

import pytest

from tests.support.deployers import PLAIN, WEB, argo, flux

JOB = """\
apiVersion: batch/v1
kind: Job
metadata:
  generateName: migrate-
  annotations: {argocd.argoproj.io/hook: PreSync}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "migrate:1.0.0"}]
"""
NEW_JOB = JOB.replace("1.0.0", "1.0.1")
UPDATES = {
    "added": (WEB, f"{WEB}---\n{JOB}"),
    "changed": (f"{JOB}---\n{WEB}", f"{NEW_JOB}---\n{WEB}"),
    "removed": (f"# a comment\n---\n{WEB}---\n{JOB}---\n", WEB),
}


@pytest.mark.parametrize(("before", "after"), UPDATES.values(), ids=UPDATES)
def test_the_source_builds_if_the_hook_is(site, before, after):
    site.prepare({"web.yaml": before}, {"web.yaml": after}, argo())
    report = site.report()
    assert [build["message"] for build in report["builds"]] == ["1 resource changed"]
    assert report["warnings"] == []


@pytest.mark.parametrize(
    ("job", "deployer"),
    [(JOB, flux()), (JOB.replace("argocd.argoproj.io/hook", "phase"), argo())],
    ids=["under Flux", "not a hook"],
)
def test_any_other_resource_needs_a_name(site, job, deployer):
    site.prepare(PLAIN, {"job.yaml": job}, deployer)
    assert [warning[0] for warning in site.warnings()] == ["build-failed"]
