"""Where the names of `postBuild` are defined, and what a warning about them may show."""

import pytest

from tests.support.deployers import kustomization
from tests.support.flux_repositories import config, deployer, document

CIPHERTEXT = "ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]"
OTHER_APP = {"apps/other.yaml": config("other", url="${REGION}")}
APPS = kustomization("apps", resources=["../base", "other.yaml"]) | OTHER_APP
PACKAGE = kustomization("", resources=["conf.yaml"]) | {"conf.yaml": config()}


def using(kind, path="base"):
    post_build = {"substituteFrom": [{"kind": kind, "name": "vars"}]}
    return {"clusters/prod/web.yaml": deployer(path=path, postBuild=post_build)}


def generated(field, **entry):
    return kustomization("clusters/prod/vars", **{field: [{"name": "vars", **entry}]})


def messages(site, local, text="${REGION}"):
    site.prepare(PACKAGE, {"conf.yaml": config(size="s", added=text)}, local)
    return [message for check, *_, message in site.warnings() if check == "flux-substitution"]


UNDEFINED, SECRET = "does not define it", "a Secret's value"
DEFINITIONS = {
    "a generator's literal": (
        using("ConfigMap") | generated("configMapGenerator", literals=["REGION=a"]),
        None,
    ),
    "a generator's env file": (
        using("Secret")
        | generated("secretGenerator", envs=["a.env"])
        | {"clusters/prod/vars/a.env": f"REGION={CIPHERTEXT}\n"},
        SECRET,
    ),
    "an env file that is encrypted as a whole": (
        using("Secret")
        | generated("secretGenerator", envs=["a.env"])
        | {"clusters/prod/vars/a.env": f'{{"data": "{CIPHERTEXT}"}}\n'},
        "cannot be read here",
    ),
    "a Secret that SOPS encrypted": (
        using("Secret")
        | {"vars.yaml": document("v1", "Secret", "vars", stringData={"REGION": CIPHERTEXT})},
        SECRET,
    ),
    "a SealedSecret": (
        using("Secret")
        | {
            "vars.yaml": document(
                "bitnami.com/v1alpha1",
                "SealedSecret",
                "vars",
                spec={"encryptedData": {"REGION": "a"}},
            )
        },
        SECRET,
    ),
    "a patch of the cluster's overlay": (
        using("ConfigMap")
        | {
            "vars/vars.yaml": config("vars"),
            "clusters/prod/vars/a.yaml": config("vars", REGION="a"),
        }
        | kustomization(
            "clusters/prod/vars",
            resources=["../../../vars/vars.yaml"],
            patches=[{"path": "a.yaml"}],
        ),
        None,
    ),
    "only another cluster's ConfigMap": (
        using("ConfigMap")
        | {
            "clusters/prod/v.yaml": config("vars"),
            "clusters/dev/v.yaml": config("vars", REGION="a"),
        },
        UNDEFINED,
    ),
    "a ConfigMap elsewhere, and no earlier use": (using("ConfigMap"), "cannot be read here"),
    "a ConfigMap elsewhere, and a neighbour's use": (using("ConfigMap", "apps") | APPS, None),
    "a Secret elsewhere, and a neighbour's use": (using("Secret", "apps") | APPS, SECRET),
}


@pytest.mark.parametrize("name", DEFINITIONS)
def test_a_new_use_of_a_name_that_is_in(site, name):
    local, words = DEFINITIONS[name]
    assert [words in message for message in messages(site, local)] == ([True] if words else [])


def test_upstream_removing_a_definition_makes_the_older_uses_undefined(site):
    package = {"conf.yaml": config(url="${REGION}"), "vars.yaml": config("vars", REGION="a")}
    site.prepare(package, {"vars.yaml": config("vars")}, using("ConfigMap"))
    assert [w[:3] for w in site.warnings()] == [("flux-substitution", "conf.yaml", "data.url")]


def test_one_warning_names_the_field_and_all_its_names_and_advises_the_annotation(site):
    site.prepare(PACKAGE, {"conf.yaml": config(size="s", run="${A} ${B}")}, using("ConfigMap"))
    (warning,) = site.report()["warnings"]
    assert (warning["file"], warning["path"]) == ("conf.yaml", "data.run")
    assert "`${A}`" in warning["message"] and "`${B}`" in warning["message"]
    assert "$${NAME}" not in warning["hint"] and "substitute: disabled" in warning["hint"]


def test_the_escape_is_advised_for_a_resource_that_also_uses_a_defined_name(site):
    local = using("ConfigMap") | {"vars.yaml": config("vars", A="a")}
    site.prepare(PACKAGE, {"conf.yaml": config(size="s", run="${A} ${B}")}, local)
    (warning,) = site.report()["warnings"]
    assert "$${NAME}" in warning["hint"] and "substitute: disabled" not in warning["hint"]


def test_no_part_of_a_password_is_quoted(site):
    secret = document("v1", "Secret", "login", stringData={"password": "a${Kettle47}${Blue.9}"})
    site.prepare({"conf.yaml": config()}, {"login.yaml": secret}, using("ConfigMap"))
    report = site.report()
    assert "flux-substitution" in [warning["check"] for warning in report["warnings"]]
    assert "Kettle47" not in str(report) and "Blue.9" not in str(report)


@pytest.mark.parametrize(
    "data",
    [{"password": "Aa${7!Kettle47"}, {"app.ini": "user = x\npassword = Zq${9x!Kettle47\n"}],
    ids=["a field", "a line"],
)
def test_no_part_of_a_password_in_a_config_map_is_quoted(site, data):
    site.prepare({"conf.yaml": config()}, {"conf.yaml": config(**data)}, using("ConfigMap"))
    report = site.report()
    assert [warning["check"] for warning in report["warnings"]] == ["flux-substitution"]
    assert "Kettle47" not in str(report)


def test_each_field_that_gains_a_name_is_reported(site):
    scripts = config(size="s", setup="mkdir ${DIR}", teardown="rm -rf ${DIR}")
    site.prepare(PACKAGE, {"conf.yaml": scripts}, using("ConfigMap"))
    assert [path for _, _, path, _ in site.warnings()] == ["data.setup", "data.teardown"]
