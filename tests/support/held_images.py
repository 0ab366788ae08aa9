"""Manifests and overlays for the tests of `held-image`."""

import json

from pkgupdate.builds.held_images.check import ImageUpdate, held_image_reasons
from pkgupdate.builds.held_images.package import MergedPackage, Neighbours
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from tests.package.support import after, merge, tree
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


def held_in_memory(original, upstream, edits, policy=None, neighbours=None, **fields):
    """Merge a package that nothing builds, and return the reasons of the check."""
    local, policy = original | edits, policy or Policy()
    result = merge(original, upstream, local, policy)
    sides = Sides(original, upstream, local).map(tree)
    package = MergedPackage("", sides, neighbours or Neighbours())
    merged = tree(after(local, result))
    update = ImageUpdate([package], sides.local, merged, policy, lambda: result.decisions, **fields)
    return held_image_reasons(update)


def advice(reasons):
    """Return each reason's hint without the part about waivers."""
    return [reason.hint.partition(" To keep")[0] for reason in reasons]
