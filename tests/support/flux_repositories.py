"""Repositories that Flux deploys: the parts to write one, and a generator of them with an update.

The package is `apps/web`, its Kustomization is `web`, and Flux starts at `clusters/prod`.
"""

import json
import os
import random
from pathlib import Path
from typing import NamedTuple

import yaml

from tests.support.upstream_repo import write_files

PACKAGE = "apps/web"
CLUSTER = "clusters/prod"
SCALE = {
    "target": {"kind": "Deployment", "name": "web"},
    "patch": "- {op: replace, path: /spec/replicas, value: 3}",
}


class Link(str):
    """The target of a symlink."""


def write(root, files):
    """Write files by path. None deletes one, if it exists."""
    for name, content in files.items():
        path = Path(root, name)
        path.unlink(missing_ok=True)
        if isinstance(content, Link):
            path.parent.mkdir(parents=True, exist_ok=True)
            os.symlink(content, path)  # noqa: PTH211
        elif content is not None:
            write_files(Path(root), {name: content})


def document(version, kind, name, namespace=None, annotations=None, **fields):
    metadata = {"name": name, "namespace": namespace, "annotations": annotations}
    head = {"apiVersion": version, "kind": kind}
    data = head | {"metadata": {key: value for key, value in metadata.items() if value}} | fields
    return yaml.safe_dump(data, sort_keys=False)


def deployment(name="web", tag="1"):
    pod = {"spec": {"containers": [{"name": "web", "image": f"example.com/web:{tag}"}]}}
    return document("apps/v1", "Deployment", name, spec={"replicas": 1, "template": pod})


def config(name="conf", namespace=None, annotations=None, **data):
    return document("v1", "ConfigMap", name, namespace, annotations, data=data or {"size": "s"})


def deployer(name="web", path=PACKAGE, **spec):
    source = {"kind": "GitRepository", "name": "flux-system"}
    spec = {"path": f"./{path}", "sourceRef": source} | spec
    return document(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, "flux-system", spec=spec
    )


def deployer_patch(name="web", **spec):
    return document(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, "flux-system", spec=spec
    )


def for_all_deployers(**spec):
    return {"target": {"kind": "Kustomization"}, "patch": deployer_patch("any", **spec)}


def git_source(ignore=""):
    spec = {"url": "https://git.example.com/team/config"} | ({"ignore": ignore} if ignore else {})
    kind = "source.toolkit.fluxcd.io/v1", "GitRepository"
    return document(*kind, "flux-system", "flux-system", spec=spec)


def listing(*resources, **fields):
    return json.dumps({"resources": list(resources)} | fields) + "\n"


def bootstrap(ignore="", **spec):
    """The source, and the Kustomization that deploys the cluster's folder, including itself."""
    text = f"{git_source(ignore)}---\n{deployer('flux-system', CLUSTER, **spec)}"
    return {f"{CLUSTER}/sync.yaml": text}


def large_cluster(package, count):
    """Many apps, each with a Kustomization to which a parent adds `postBuild`.

    The folder `apps` lists those Kustomizations and the package.
    """
    post_build = {"substituteFrom": [{"kind": "ConfigMap", "name": "cluster-vars"}]}
    patches = [for_all_deployers(postBuild=post_build)]
    files = bootstrap(patches=patches) | {
        f"{CLUSTER}/vars.yaml": config("cluster-vars", "flux-system", DOMAIN="example.org"),
        f"{CLUSTER}/apps.yaml": deployer("apps", "apps"),
        "apps/home.yaml": config("home", url="${DOMAIN}"),
    }
    names = [f"service{number}" for number in range(count)]
    for name in names:
        files[f"apps/{name}/kustomization.yaml"] = listing("ks.yaml")
        files[f"apps/{name}/ks.yaml"] = deployer(name, f"apps/{name}/base")
        files[f"apps/{name}/base/kustomization.yaml"] = listing("web.yaml")
        files[f"apps/{name}/base/web.yaml"] = deployment(name)
    overlay = listing(f"../{package}", "home.yaml", *names, patches=patches)
    return files | {"apps/kustomization.yaml": overlay}


class Update(NamedTuple):
    """The team's files, the package before, and what upstream changes in it."""

    team: dict
    package: dict
    changes: dict

    def start(self):
        """Return the Kustomization that Flux starts with, and the source's `ignore`."""
        source, root = yaml.safe_load_all(self.team[f"{CLUSTER}/sync.yaml"])
        return root, source["spec"].get("ignore", "")


IGNORE_RULES = [
    *("*.md", "tests/", "tests", "/apps/web/tests", "**/tests/**", "extra.*", "apps/*/e*.yaml"),
    *("/*\n!/clusters\n!/deployers\n!/overlays\n!/apps/web", "*.yaml\n!/*/", "*.png\n!logo.png"),
    *("tests/\n!probe.yaml", "apps/**/kustomization.yaml", "[^a-d]xtra.yaml", "extra.yaml/"),
]
TEXTS = [
    *("${DOMAIN}", "${REGION}", "${UNKNOWN}", "${UNKNOWN:-a}", "${DOMAIN:-${UNKNOWN}}", "$NAME"),
    *("$${ESCAPED}", "${__field.name}", "${UNKNOWN#a}", "${PASSWORD}", "plain"),
]
DISABLED = {"kustomize.toolkit.fluxcd.io/substitute": "disabled"}


def random_update(seed):
    chance = random.Random(seed)
    package = {"web.yaml": deployment(), "conf.yaml": config(old=chance.choice(["a", "${DOMAIN}"]))}
    has_kustomization = chance.random() < 0.6
    if has_kustomization:
        package["kustomization.yaml"] = _package_listing(chance, "web.yaml", "conf.yaml")
    team = _random_team(chance, has_kustomization)
    if chance.random() < 0.2:
        package[".sourceignore"] = chance.choice(["/tests\n", "extra.yaml\n", "!tests/\n"])
    return Update(team, package, _random_changes(chance, package))


def _package_listing(chance, *resources, **fields):
    if chance.random() < 0.4:
        fields["images"] = [{"name": "example.com/web", "newTag": "1.0"}]
    if chance.random() < 0.15:
        fields["maintainer"] = "upstream"
    return listing(*resources, **fields)


def _random_spec(chance):
    sources = [{"kind": "ConfigMap", "name": "vars"}, {"kind": "Secret", "name": "keys"}]
    choices = {
        "patches": [SCALE],
        "images": [{"name": "example.com/web", chance.choice(["newName", "newTag"]): "other"}],
        "targetNamespace": "shop",
        "namePrefix": "prod-",
    }
    spec = {key: value for key, value in choices.items() if chance.random() < 0.25}
    if chance.random() < 0.5:
        spec["postBuild"] = chance.choice(
            [
                {"substitute": {"DOMAIN": "example.org"}},
                {"substituteFrom": sources},
                {"substituteFrom": sources[:1], "substituteStrategy": "Always"},
                {},
            ]
        )
    return spec


def _random_team(chance, has_kustomization):
    rules = chance.choice(IGNORE_RULES) + "\n"
    place = chance.choice(["file", "file", "source", "nowhere"])
    team = bootstrap(rules if place == "source" else "")
    if place == "file":
        team[".sourceignore"] = rules
    team[f"{CLUSTER}/vars.yaml"] = config("vars", "flux-system", DOMAIN="a", REGION="b")
    team[f"{CLUSTER}/keys.yaml"] = document(
        "v1", "Secret", "keys", "flux-system", data={"PASSWORD": "aW52ZW50ZWQ="}
    )
    path = chance.choice([PACKAGE, PACKAGE, "apps", *["overlays/web"] * has_kustomization])
    if path == "overlays/web":
        team["overlays/web/kustomization.yaml"] = listing(f"../../{PACKAGE}", nameSuffix="-a")
    own, added = deployer(path=path, **_random_spec(chance)), _random_spec(chance)
    match chance.choice(["direct", "overlay", "parent", "grandparent"]):
        case "direct":
            team[f"{CLUSTER}/web.yaml"] = own
        case "overlay":
            team["deployers/web.yaml"] = own
            team[f"{CLUSTER}/apps/prod.yaml"] = deployer_patch(interval="1m", **added)
            patches = [{"path": "prod.yaml"}]
            overlay = listing("../../../deployers/web.yaml", patches=patches)
            team[f"{CLUSTER}/apps/kustomization.yaml"] = overlay
        case "parent":
            team["deployers/web.yaml"] = own
            patches = [for_all_deployers(interval="1m", **added)]
            team[f"{CLUSTER}/apps.yaml"] = deployer("apps", "deployers", patches=patches)
        case "grandparent":
            team["deployers/apps/web.yaml"] = own
            team["deployers/groups/apps.yaml"] = deployer("apps", "deployers/apps")
            patches = [for_all_deployers(patches=[for_all_deployers(interval="1m", **added)])]
            team[f"{CLUSTER}/groups.yaml"] = deployer("groups", "deployers/groups", patches=patches)
    return team


def _random_changes(chance, package):
    changes = {"web.yaml": deployment(tag="2")}
    resources, fields = ["web.yaml", "conf.yaml"], {}
    kinds = ["text", "text", "text", "file", "file", "picture", "link", "move", "rename", "values"]
    for kind in chance.sample(kinds, chance.randint(1, 2)):
        match kind:
            case "text":
                data = yaml.safe_load(package["conf.yaml"])["data"] | {"new": chance.choice(TEXTS)}
                annotations = DISABLED if chance.random() < 0.2 else None
                changes["conf.yaml"] = config(annotations=annotations, **data)
            case "file":
                name = chance.choice(["extra.yaml", "tests/probe.yaml", ".github/ci.yaml"])
                changes[name] = config(Path(name).stem)
                resources = [*dict.fromkeys([*resources, name])]
            case "picture":
                changes["logo.png"] = "picture"
                fields["configMapGenerator"] = [{"name": "logo", "files": ["logo.png"]}]
            case "link":
                changes |= {"conf.txt": package["conf.yaml"], "conf.yaml": Link("conf.txt")}
            case "move" if "conf.yaml" not in changes:
                changes |= {"conf.yaml": None, "tests/conf.yaml": package["conf.yaml"]}
                resources[1] = "tests/conf.yaml"
            case "rename":
                changes["web.yaml"] = deployment("site", "2")
            case "values":
                changes["values.yaml"] = "logLevel: info\n"
    if "kustomization.yaml" in package:
        changes["kustomization.yaml"] = _package_listing(chance, *resources, **fields)
    return changes
