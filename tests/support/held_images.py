"""Manifests and overlays for the tests of `held-image`."""

import json

from tests.support.deployers import WEB, kustomization
from tests.support.forks import POLICY

IMAGE = "example.com/web"


COPY = WEB.replace("name: web\n", "name: web-eu\n")


UNTAGGED = WEB.replace("web:1", "web")


def held(site, *options):
    reasons = site.report(*options)["verdict"]["reasons"]
    return [(r["file"], r["resource"]) for r in reasons if r["name"] == "held-image"]


def overlay(*resources, tag=None, folder="prod"):
    images = [{"name": IMAGE, "newTag": tag}] if tag else []
    return kustomization(folder, resources=resources, images=images)


def protecting(resource, path):
    entry = json.dumps({"resource": resource, "path": path})
    return {"pkgupdate.policy": f"{POLICY}protect: [{entry}]\n"}
