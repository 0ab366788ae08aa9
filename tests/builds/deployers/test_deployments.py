"""A deployer's sync policy decides about expiring Jobs and large resources."""

import json

import pytest

from tests.support.deployers import PLAIN, URL, flux, kustomization, resource

OPTIONS = "argocd.argoproj.io/sync-options"
HOOK = {"helm.sh/hook": "pre-upgrade"}


def application(*options, path="base", file="prod/app.yaml", **automated):
    policy = {"automated": automated, "syncOptions": options}
    spec = {"source": {"repoURL": URL, "path": path}, "syncPolicy": policy}
    return {file: resource("argoproj.io/v1alpha1", "Application", spec)}


def annotated(text, annotations):
    return text.replace("metadata:\n", f"metadata:\n  annotations: {json.dumps(annotations)}\n")


def job(version, ttl, annotations):
    spec = {"ttlSecondsAfterFinished": ttl, "template": {"metadata": {"labels": {"v": version}}}}
    return {"hook-job.yaml": annotated(resource("batch/v1", "Job", spec), annotations)}


def patched(name, key, value):
    """An overlay of one file, which sets an annotation."""
    path = f"/metadata/annotations/{key.replace('/', '~1')}"
    patch = json.dumps([{"op": "add", "path": path, "value": value}])
    patches = [{"target": {"name": ".*"}, "patch": patch}]
    overlay = kustomization("apps", resources=[f"../base/{name}"], patches=patches)
    return overlay | application(path="apps")


HEALING = application(selfHeal=True)
KEPT = {"helm.sh/hook-delete-policy": "hook-failed"}
JOBS = {
    "self-heal": (61, {}, HEALING, True),
    "a minute": (60, {}, HEALING, False),
    "no self-heal": (600, {}, application(), False),
    "not automated": (600, {}, application(selfHeal=True, enabled=False), False),
    "Flux": (600, {}, flux(), False),
    "replaced": (600, {OPTIONS: "Force=true,Replace=true"}, HEALING, False),
    "a hook that only expires": (600, HOOK | KEPT, HEALING, False),
    "a patch keeps the hook": (None, HOOK, patched("hook-job.yaml", *KEPT, "hook-failed"), True),
    "a patch orders it": (None, HOOK, patched("hook-job.yaml", "helm.sh/hook-weight", "1"), False),
    "in the package": (600, {}, application(file="base/app.yaml", selfHeal=True) | PLAIN, True),
}


@pytest.mark.parametrize(("ttl", "annotations", "local", "is_reported"), JOBS.values(), ids=JOBS)
def test_a_job_is_reported_if_the_old_one_is_there(site, ttl, annotations, local, is_reported):
    site.prepare(job("a", ttl, annotations), job("b", ttl, annotations), local)
    assert [w[0] for w in site.warnings()] == (["immutable-field"] if is_reported else [])


def crd(name, kilobytes, option="Prune=true"):
    spec = {"description": "word " * 200 * kilobytes}
    text = resource("apiextensions.k8s.io/v1", "CustomResourceDefinition", spec, name)
    return {f"{name}.yaml": annotated(text, {OPTIONS: option})}


SERVER_SIDE = "ServerSideApply=true"
SMALL, LARGE = crd("a", 1), crd("a", 330)
BY_HAND = kustomization("lab", resources=["../base/a.yaml"])
WITHOUT_CRD = kustomization("web", resources=["../base/web.yaml"])
WITHOUT_CRD |= application(path="web", file="prod/web.yaml")
SIZES = {
    "client-side": (SMALL, LARGE, application(), "syncOptions"),
    "replaced": (SMALL, LARGE, application("Replace=true"), ""),
    "Flux": (SMALL, LARGE, flux(), ""),
    "also by hand": (SMALL, LARGE, flux() | BY_HAND, "kubectl"),
    "another build": (SMALL, LARGE, application(SERVER_SIDE) | WITHOUT_CRD, ""),
    "opted out": (SMALL, crd("a", 330, "ServerSideApply=false"), application(SERVER_SIDE), "Add"),
    "large before": (crd("a", 331), LARGE, application(), ""),
    "loses its option": (crd("a", 330, "Replace=true"), LARGE, application(), "syncOptions"),
    "patched": (
        SMALL | crd("b", 330),
        LARGE | crd("b", 331),
        patched("a.yaml", OPTIONS, SERVER_SIDE),
        "",
    ),
}


@pytest.mark.parametrize(("old", "new", "local", "remedy"), SIZES.values(), ids=SIZES)
def test_a_large_resource_is_reported_if_it_is_applied_client_side(site, old, new, local, remedy):
    site.prepare(PLAIN | old, new, local)
    warnings = [(w["check"], remedy in w["hint"]) for w in site.report()["warnings"]]
    assert warnings == ([("too-large-to-apply", True)] if remedy else [])
