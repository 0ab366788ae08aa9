"""What the repository's deployer accepts does not stop an update."""

import pytest

from pkgupdate.builds.deployers.gitops import GitOpsOverlays
from tests.support.deployers import BASE, NEW_TAG, RENAMED, WEB, argo, builds, flux
from tests.support.upstream_repo import git

OLD = {"prod/kustomization.yaml": "bases: [../base]\npatches: [p.yaml]\n", "prod/p.yaml": WEB}
HOOK = "helm.sh/hook: pre-upgrade"
ARGO_HOOK = "argocd.argoproj.io/hook: PreSync"
ARGO_FORCE = "argocd.argoproj.io/sync-options: 'Force=true,Replace=true'"
FLUX_FORCE = "kustomize.toolkit.fluxcd.io/force: enabled"
BOTH = flux() | {"prod/argo.yaml": argo()["prod/app.yaml"]}


@pytest.mark.parametrize(("upstream", "status"), [(NEW_TAG, "unchanged"), (RENAMED, "failed")])
def test_overlay_in_old_syntax_is_built(site, upstream, status):
    site.prepare(BASE, upstream, OLD)
    assert builds(site)["prod"] == status


def test_old_syntax_that_the_update_brings_fails(site):
    old = {"kustomization.yaml": "resources: [web.yaml]\npatches: [p.yaml]\n", "p.yaml": WEB}
    site.prepare(BASE, old, {"README.md": ""})
    assert builds(site) == {"base": "failed"}


def job(version, marks):
    head = f"apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: j\n  annotations: {{{marks}}}"
    return {"job.yaml": f"{head}\nspec:\n  template:\n    metadata: {{labels: {{v: {version}}}}}\n"}


@pytest.mark.parametrize(
    ("annotations", "deployer", "remedy"),
    [
        (HOOK, argo(), ""),
        (HOOK, flux(force=True), ""),
        (HOOK, flux(), "fluxcd.io/force"),
        (f"{HOOK}, helm.sh/hook-delete-policy: hook-failed", argo(), "Force=true"),
        (ARGO_FORCE, argo(), ""),
        (ARGO_HOOK, argo(), ""),
        (FLUX_FORCE, flux(), ""),
        (ARGO_FORCE, flux(), "fluxcd.io/force"),
        (ARGO_HOOK, flux(), "fluxcd.io/force"),
        (ARGO_HOOK, flux(force=True), ""),
        (FLUX_FORCE, argo(), "Force=true"),
        (FLUX_FORCE, BOTH, "Force=true"),
        (f"{FLUX_FORCE}, {ARGO_HOOK}", BOTH, ""),
        (ARGO_HOOK, flux("./other"), ""),
        (FLUX_FORCE, {"README.md": ""}, ""),
        (HOOK, argo("other"), "ttlSecondsAfterFinished"),
        (HOOK, argo() | {"x/kustomization.yaml": "resources: [../base/job.yaml]\n"}, "ttlSeconds"),
    ],
)
def test_job_is_reported_unless_its_deployer_recreates_it(site, annotations, deployer, remedy):
    site.prepare(job("a", annotations), job("b", annotations), deployer)
    hints = [warning["hint"] for warning in site.report()["warnings"]]
    assert [remedy in hint for hint in hints] == ([True] if remedy else [])


@pytest.mark.parametrize(
    ("annotations", "deployer", "is_reported"),
    [(HOOK, flux(force=True), False), (HOOK, argo(), False), (ARGO_HOOK, flux(), True)],
)
def test_git_hook_knows_the_deployer(site, annotations, deployer, is_reported):
    site.prepare(job("a", annotations), job("b", annotations), {})
    git(site.use.path, "switch", "-qc", "update")
    assert site.run("update", "base@v2", "--commit").code == 0
    git(site.use.path, "switch", "-q", "main")
    site.use.commit(deployer)
    git(site.use.path, "merge", "-q", "--no-commit", "update")
    done = site.run("hook", "run", "pre-merge-commit")
    assert done.code == 0, done.err
    assert ("immutable field" in done.out) == is_reported


def test_deployers_are_not_looked_up_without_a_job_or_an_annotation(site, monkeypatch):
    lookups = []
    monkeypatch.setattr(GitOpsOverlays, "deployers", lambda *call: lookups.append(call))
    site.prepare(BASE, NEW_TAG, flux())
    assert builds(site)
    assert not lookups


@pytest.mark.parametrize(
    ("annotations", "deployer", "checks"),
    [
        (ARGO_HOOK, flux(), ["immutable-field"]),
        (ARGO_HOOK, argo(), []),
        (HOOK, flux(force=True), []),
    ],
)
def test_job_that_a_kustomization_changes_needs_its_deployer(site, annotations, deployer, checks):
    def package(tag):
        text = job("a", annotations)["job.yaml"]
        text += "    spec: {containers: [{name: c, image: app}]}\n"
        images = f"images: [{{name: app, newTag: {tag}}}]\n"
        return {"job.yaml": text, "kustomization.yaml": f"resources: [job.yaml]\n{images}"}

    site.prepare(package("v1"), package("v2"), deployer)
    assert [warning["check"] for warning in site.report()["warnings"]] == checks


def test_flux_builds_the_folder_of_its_own_kustomization(site):
    own = {"prod/kustomization.yaml": "resources: [app.yaml]\n"}
    site.prepare(BASE, NEW_TAG, flux("./") | own)
    assert builds(site)["prod/app.yaml#app"] == "changed"
