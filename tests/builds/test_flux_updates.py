"""An update is `clean` only if Flux deploys it as intended.

Each case states what Flux does, which a full run confirms with Flux's own libraries.
"""

from typing import NamedTuple

import pytest
import yaml

from pkgupdate.builds.deployers.gitops import GitOpsOverlays
from pkgupdate.builds.kustomize import Builder
from pkgupdate.builds.usage import kustomizations_using_package, reader_of_tree
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import DiskTree
from tests.support.flux_judge import judge
from tests.support.flux_repositories import (
    CLUSTER,
    DISABLED,
    PACKAGE,
    SCALE,
    Link,
    Update,
    bootstrap,
    config,
    deployer,
    deployer_patch,
    deployment,
    document,
    for_all_deployers,
    listing,
    random_update,
    write,
)

__all__ = ["judge"]

PLAIN = {"web.yaml": deployment(), "conf.yaml": config()}
LISTED = PLAIN | {"kustomization.yaml": listing("web.yaml", "conf.yaml")}
RENAMED = {"web.yaml": deployment("site")}
NEW_TAG = {"web.yaml": deployment(tag="2")}
PICTURE = {
    "logo.png": "picture",
    "kustomization.yaml": listing(
        "web.yaml", "conf.yaml", configMapGenerator=[{"name": "logo", "files": ["logo.png"]}]
    ),
}
AS_LINK = {"conf.txt": config(), "conf.yaml": Link("conf.txt")}
DOMAIN = {"substitute": {"DOMAIN": "example.org"}}
SOURCES = {
    "substituteFrom": [{"kind": "ConfigMap", "name": "vars"}, {"kind": "Secret", "name": "keys"}]
}
VARIABLES = {
    f"{CLUSTER}/vars.yaml": config("vars", "flux-system", REGION="north"),
    f"{CLUSTER}/keys.yaml": document(
        "v1", "Secret", "keys", "flux-system", data={"PASSWORD": "aW52ZW50ZWQ="}
    ),
}


def team(**spec):
    return bootstrap() | {f"{CLUSTER}/web.yaml": deployer(**spec)}


def under_parent(*patches, **files):
    parent = {f"{CLUSTER}/apps.yaml": deployer("apps", "deployers", patches=list(patches))}
    return bootstrap() | parent | {"deployers/web.yaml": deployer()} | files


def under_overlay(patch, written=None):
    return bootstrap() | {
        "deployers/web.yaml": written or deployer(),
        f"{CLUSTER}/apps/kustomization.yaml": listing(
            "../../../deployers/web.yaml", patches=[patch]
        ),
    }


def text(value, name="conf", **options):
    return {"conf.yaml": config(name, script=value, **options)}


class Case(NamedTuple):
    """flux: `fails`, `loses` the patch or a resource, `rewrites` the text, or is `fine`."""

    team: dict
    package: dict
    changes: dict
    flux: str
    finding: str = ""


ARTIFACTS = {
    "an ignored folder does not hide what a later rule includes": Case(
        team(patches=[SCALE]) | {".sourceignore": "/*\n!/clusters\n!/apps/web\n"},
        PLAIN,
        RENAMED,
        "loses",
        "stale-override",
    ),
    "a newly listed file is ignored": Case(
        team() | {".sourceignore": "tests/\n"},
        LISTED,
        {
            "tests/probe.yaml": config("probe"),
            "kustomization.yaml": listing("web.yaml", "conf.yaml", "tests/probe.yaml"),
        },
        "fails",
        "build-failed",
    ),
    "the defaults ignore a picture": Case(team(), LISTED, PICTURE, "fails", "build-failed"),
    "any rule ends the defaults": Case(team() | bootstrap("*.md"), LISTED, PICTURE, "fine"),
    "an overlay reads the artifact too": Case(
        team(path="overlay") | {"overlay/kustomization.yaml": listing(f"../{PACKAGE}")},
        LISTED,
        PICTURE,
        "fails",
        "build-failed",
    ),
    "a listed manifest becomes a symlink": Case(team(), LISTED, AS_LINK, "fails", "build-failed"),
    "an unlisted manifest becomes a symlink": Case(team(), PLAIN, AS_LINK, "loses", "undeployed"),
    "a manifest moves into an ignored folder": Case(
        team() | {".sourceignore": "tests/\n"},
        PLAIN,
        {"conf.yaml": None, "tests/conf.yaml": config()},
        "loses",
        "undeployed",
    ),
    "a patch gives the source its rules": Case(
        team()
        | {
            f"{CLUSTER}/kustomization.yaml": listing(
                "sync.yaml",
                "web.yaml",
                patches=[
                    {
                        "target": {"kind": "GitRepository"},
                        "patch": "- {op: add, path: /spec/ignore, value: '*.md'}",
                    }
                ],
            )
        },
        LISTED,
        PICTURE,
        "fine",
    ),
    "an unknown key of the kustomization is dropped": Case(
        team(),
        LISTED,
        NEW_TAG | {"kustomization.yaml": listing("web.yaml", "conf.yaml", owner="upstream")},
        "fine",
    ),
    "an unknown key of a base is not": Case(
        team(path="overlay") | {"overlay/kustomization.yaml": listing(f"../{PACKAGE}")},
        LISTED,
        {"kustomization.yaml": listing("web.yaml", "conf.yaml", owner="upstream")},
        "fails",
        "build-failed",
    ),
    "an overlay that Flux deploys may have an unknown key": Case(
        team(path="overlay") | {"overlay/kustomization.yaml": listing(f"../{PACKAGE}", owner="a")},
        LISTED,
        NEW_TAG,
        "fine",
    ),
}
REDIRECT = {
    "target": {"kind": "Kustomization"},
    "patch": f"- {{op: replace, path: /spec/path, value: {PACKAGE}}}",
}
IN_PACKAGE = {
    "ks.yaml": deployer(path=f"{PACKAGE}/app", postBuild=DOMAIN),
    "app/conf.yaml": config(),
    "app/kustomization.yaml": listing("conf.yaml"),
}
PARENTS = {
    "an overlay adds the patch": Case(
        under_overlay({"patch": deployer_patch(patches=[SCALE])}),
        LISTED,
        RENAMED,
        "loses",
        "stale-override",
    ),
    "a parent adds the patch": Case(
        under_parent(for_all_deployers(patches=[SCALE])), PLAIN, RENAMED, "loses", "stale-override"
    ),
    "an overlay sets the path": Case(
        under_overlay(REDIRECT, deployer(path="placeholder", patches=[SCALE])),
        LISTED,
        RENAMED,
        "loses",
        "stale-override",
    ),
    "an overlay removes the patch": Case(
        under_overlay(
            {"target": {"name": "web"}, "patch": "- {op: remove, path: /spec/patches}"},
            deployer(patches=[SCALE]),
        ),
        LISTED,
        RENAMED,
        "fine",
    ),
    "a parent adds postBuild": Case(
        under_parent(for_all_deployers(postBuild=DOMAIN)),
        PLAIN,
        text("${DIR}"),
        "fails",
        "flux-substitution",
    ),
    "the deployer is in the package, and a parent lists it": Case(
        bootstrap()
        | {f"{CLUSTER}/apps/kustomization.yaml": listing(f"../../../{PACKAGE}/ks.yaml")},
        IN_PACKAGE,
        {"app/conf.yaml": config(script="${DIR}")},
        "fails",
        "flux-substitution",
    ),
    "a parent that lists itself adds postBuild": Case(
        team() | bootstrap(patches=[for_all_deployers(postBuild=DOMAIN)]),
        LISTED,
        text("${DIR}"),
        "fails",
        "flux-substitution",
    ),
}


def substitution(before, after, flux, post_build=DOMAIN, *, warns=True):
    files = team(postBuild=post_build) | VARIABLES
    return Case(files, LISTED | before, after, flux, "flux-substitution" if warns else "")


SUBSTITUTIONS = {
    "an undefined name": substitution({}, text('rm -rf "${DIR}/"*'), "fails"),
    "an undefined name with a default": substitution({}, text("${DIR:-/tmp}"), "rewrites"),
    "another use of one": substitution(text("${A:-a}"), text("${A:-a} ${A:-b}"), "rewrites"),
    "a default is dropped": substitution(text("${A:-a}"), text("${A}"), "fails"),
    "text that does not parse": substitution({}, text("${__field.name}"), "fails"),
    "two dollar signs": substitution({}, text("echo $$"), "rewrites"),
    "a first use of a Secret": substitution({}, text("${PASSWORD}"), "rewrites", SOURCES),
    "the annotation is dropped": substitution(
        text("${DIR}", annotations=DISABLED), text("${DIR}"), "fails"
    ),
    "only a strategy": substitution({}, text("${DIR}"), "fails", {"substituteStrategy": "Always"}),
    "a defined name": substitution({}, text("${DOMAIN}"), "rewrites", warns=False),
    "a ConfigMap's name": substitution({}, text("${REGION}"), "rewrites", SOURCES, warns=False),
    "a second use of a Secret": substitution(
        text("${PASSWORD}"), text("${PASSWORD} ${PASSWORD}"), "rewrites", SOURCES, warns=False
    ),
    "an older use in a renamed resource": substitution(
        text("${A:-a}"), text("${A:-a}", "script"), "rewrites", warns=False
    ),
    "an escaped name": substitution({}, text("$${DIR}"), "rewrites", warns=False),
    "a name without braces": substitution({}, text("$DIR"), "fine", warns=False),
    "a disabled resource": substitution(
        {}, text("${DIR}", annotations=DISABLED), "fine", warns=False
    ),
    "no variables": substitution({}, text("${DIR}"), "fine", {"substitute": {}}, warns=False),
}
CASES = ARTIFACTS | PARENTS | SUBSTITUTIONS


def report_of(site, update):
    write(site.up.path, update.package)
    site.up.commit({}, "v1")
    write(site.up.path, update.changes)
    site.up.commit({}, "v2")
    assert site.run("get", f"file://{site.up.path}/.git@v1", PACKAGE).code == 0
    write(site.use.path, update.team)
    site.use.commit({})
    done = site.run("update", f"{PACKAGE}@v2", "--format=json")
    assert done.code == 0, done.err
    return yaml.safe_load(done.out)


def findings(report):
    """A new major version is a reason of every update here."""
    reasons = {reason["name"] for reason in report["verdict"]["reasons"]}
    checks = {warning["check"] for warning in report["warnings"]}
    return (reasons | checks) - {"warning", "major-version"}


@pytest.mark.parametrize("name", CASES)
def test_update_is_reported_if_flux_would_not_deploy_it_as_intended(site, name):
    case = CASES[name]
    assert findings(report_of(site, case)) == {case.finding} - {""}


def flux_answers(judge, folder, update):
    """Return Flux's answer for `web` before and after an update, which is written as it is."""
    write(folder, update.team)
    write(folder / PACKAGE, update.package)
    before = judge.reconcile(folder, *Update(*update[:3]).start())["web"]
    write(folder / PACKAGE, update.changes)
    return before, judge.ask(repository=folder, **before["request"])


def fails(answer):
    return bool(answer["error"] or answer["substitutionError"])


def replicas(answer):
    return [r["spec"]["replicas"] for r in answer["resources"] if r["kind"] == "Deployment"]


def outcome(before, after):
    assert not fails(before)
    if fails(after):
        return "fails"
    if replicas(after) != replicas(before) or len(after["resources"]) < len(before["resources"]):
        return "loses"
    return "fine" if after["deployed"] == after["resources"] else "rewrites"


@pytest.mark.full
@pytest.mark.parametrize("name", CASES)
def test_flux_does_what_a_case_states(judge, tmp_path, name):
    assert outcome(*flux_answers(judge, tmp_path, CASES[name])) == CASES[name].flux


def our_build(folder):
    """Return what we build for `web`; None if that fails."""
    paths = [str(p.relative_to(folder)) for p in folder.rglob("*") if not p.is_dir()]
    read = reader_of_tree(DiskTree(folder))
    users = kustomizations_using_package(PACKAGE, filter(is_kustomization, paths), [read])
    files = [path for path in paths if b"fluxcd.io/v1" in read(path).content]
    overlays = GitOpsOverlays(PACKAGE, files, paths, list, users=users, may_build=True)
    ((_, inputs),) = overlays.deployers(read)
    output = Builder().build(inputs, is_unrestricted=True)
    return None if output.error else [yaml.safe_load(d.text) for d in output.documents]


def by_name(resources):
    return {(r["kind"], r["metadata"]["name"]): r for r in resources or []}


@pytest.mark.full
@pytest.mark.parametrize("seed", range(100))
def test_we_build_what_flux_builds_and_report_what_it_would_break(judge, site, tmp_path, seed):
    update, folder = random_update(seed), tmp_path / "judged"
    before, after = flux_answers(judge, folder, update)
    ours = our_build(folder)
    assert (ours is None) == bool(after["error"])
    assert by_name(ours) == by_name(after["resources"])

    # The generator defines this name nowhere, and only an update brings it.
    is_substituted = "${UNKNOWN" in str(after["resources"]) and "${UNKNOWN" not in str(
        after["deployed"]
    )
    if not fails(before) and (fails(after) or is_substituted):
        assert findings(report_of(site, update))
