"""Small resources, and the warnings of the checks that follow their merge."""

from tests.package.support import merge, resource


def make_resource(kind, name="web", body=""):
    return resource(name, f"{body}\n", kind=kind)


def pod(spec):
    return make_resource("Pod", "own", f"spec: {{{spec}}}")


def warnings_for(original, upstream, local=None, policy=None):
    sides = (original, upstream, original if local is None else local)
    files = (side if isinstance(side, dict) else {"a.yaml": side} for side in sides)
    return [f"{w.check} {w.text}" for w in merge(*files, policy).warnings]


SELECTOR = make_resource(
    "Deployment", body="spec:\n  selector:\n\n# why\n    matchLabels:\n      app: old"
)
VOLUME = pod("volumes: [{name: v, configMap: {name: web}}]")
