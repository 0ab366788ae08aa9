"""A small base, and the kustomizations, Flux and Argo CD resources that deploy it."""

import json

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  template:
    spec:
      containers:
      - {name: web, image: "example.com/web:1"}
"""
PLAIN = {"web.yaml": WEB}
BASE = PLAIN | {"kustomization.yaml": "resources: [web.yaml]\n"}
RENAMED = {"web.yaml": WEB.replace("name: web\n", "name: server\n")}
NEW_TAG = {"web.yaml": WEB.replace("web:1", "web:2")}
URL = "https://git.example.com/team/config.git"


def resource(version, kind, spec, name="app"):
    head = f"apiVersion: {version}\nkind: {kind}\nmetadata:\n  name: {name}\n"
    return f"{head}spec: {json.dumps(spec)}\n"


def flux(path="./base", source="GitRepository", **spec):
    spec |= {"path": path, "sourceRef": {"kind": source, "name": "app"}}
    return {"prod/app.yaml": resource("kustomize.toolkit.fluxcd.io/v1", "Kustomization", spec)}


def argo(path="base", url=URL, directory=None, **kustomize):
    source = {"repoURL": url, "path": path, "kustomize": kustomize, "directory": directory}
    return {"prod/app.yaml": resource("argoproj.io/v1alpha1", "Application", {"source": source})}


def builds(site):
    return {build["path"]: build["status"] for build in site.report()["builds"]}


REMOTE = "https://downloads.invalid/queue.yaml"


def kustomization(folder, **fields):
    return {f"{folder}/kustomization.yaml".lstrip("/"): json.dumps(fields)}
