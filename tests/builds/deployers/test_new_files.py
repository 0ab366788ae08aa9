"""`get` says so if its files stop a deployer that reads a whole folder."""

import pytest

from pkgupdate.settings.policy_file import NEW_POLICY
from tests.support.deployers import PLAIN, argo, flux, kustomization
from tests.support.forks import config_map

VALUES = {"values.yaml": "logLevel: info\n"}
WORKING = {"apps/db.yaml": config_map("db", a="b")}


def output_of_get(site, package, local):
    site.up.commit(package, "v1")
    site.use.commit(local)
    done = site.run("get", f"file://{site.up.path}/.git@v1", "apps/web")
    assert done.code == 0, done.err
    return " ".join((done.out + done.err).split())


def test_the_note_names_the_build_and_the_file_to_exclude(site):
    output = output_of_get(site, PLAIN | VALUES, WORKING | flux("apps"))
    assert "Flux can no longer build prod/app.yaml#app" in output
    assert "exclude apps/web/values.yaml in `.sourceignore`" in output


def test_argo_cd_applies_local_config(site):
    output = output_of_get(site, PLAIN | {"pkgupdate.yaml": NEW_POLICY}, argo("apps/web"))
    assert "exclude apps/web/pkgupdate.yaml in `directory.exclude`" in output


def test_argo_cd_refuses_a_kustomization_among_plain_manifests(site):
    own = {
        "kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    }
    output = output_of_get(site, PLAIN | own, WORKING | argo("apps", directory={"recurse": True}))
    assert "Argo CD can no longer build" in output


@pytest.mark.parametrize(
    ("package", "local"),
    [
        (PLAIN, WORKING),
        (PLAIN | VALUES, WORKING | {".sourceignore": "apps/web/values.yaml\n"}),
        (PLAIN | VALUES, WORKING | kustomization("apps", resources=["db.yaml"])),
        (PLAIN | VALUES, {"apps/broken.yaml": "a: b\n"}),
    ],
    ids=[
        "only manifests",
        "the file is excluded",
        "a kustomization lists files",
        "it failed before",
    ],
)
def test_there_is_no_note_if(site, package, local):
    assert "no longer build" not in output_of_get(site, package, local | flux("apps"))


@pytest.mark.parametrize(
    ("rules", "is_named"), [({}, True), ({".sourceignore": ".github/"}, False)]
)
def test_the_note_names_the_files_that_only_the_defaults_exclude(site, rules, is_named):
    local = WORKING | flux("") | rules | {".github/workflows/ci.yaml": "name: ci\n"}
    output = output_of_get(site, PLAIN | VALUES, local)
    assert "exclude apps/web/values.yaml" in output
    assert ("also exclude .github/workflows/ci.yaml" in output) == is_named
