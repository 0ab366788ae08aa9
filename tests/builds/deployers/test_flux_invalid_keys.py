"""A new key of a `substituteFrom` object must be a variable's name."""

import pytest
import yaml

from tests.support.flux_judge import judge
from tests.support.flux_repositories import config, deployer, listing, write

__all__ = ["judge"]

FROM_VARS = {"substituteFrom": [{"kind": "ConfigMap", "name": "vars"}]}
OWN = {"clusters/web.yaml": deployer(path="base", postBuild=FROM_VARS)}
VALID, INVALID = ["LOG_LEVEL", "_a1"], ["1st", "log-level", "log.level"]


def variables(*keys):
    return {"vars.yaml": config("vars", "flux-system", **dict.fromkeys(("SIZE", *keys), "a"))}


def places(site):
    return [
        (file, path) for check, file, path, _ in site.warnings() if check == "flux-substitution"
    ]


def test_each_new_invalid_key_warns_and_an_old_one_does_not(site):
    site.prepare(variables("old.key"), variables("old.key", *VALID, *INVALID), OWN)
    assert sorted(message.split("`")[1] for *_, message in site.warnings()) == INVALID


def test_one_warning_names_the_builds_that_read_only_their_variables_from_the_package(site):
    local = {"clusters/base.yaml": deployer("base", "base")}
    for name in "ab":
        local[f"clusters/{name}.yaml"] = deployer(name, name, postBuild=FROM_VARS)
        local[f"{name}/conf.yaml"] = config()
    site.prepare(variables(), variables("log-level"), local)
    ((_, file, path, message),) = site.warnings()
    assert (file, path) == ("vars.yaml", "data.log-level")
    assert "clusters/a.yaml#a" in message and "clusters/b.yaml#b" in message


def test_a_comment_in_an_env_file_is_no_key(site):
    generator = listing(configMapGenerator=[{"name": "vars", "envs": ["a.env"]}])
    package = {"kustomization.yaml": generator, "a.env": "A=1\n"}
    site.prepare(package, {"a.env": "A=1\n\n# a.b=1\nlog.level=info\n"}, OWN)
    assert places(site) == [("a.env", "")]


def test_a_patch_can_remove_the_key(site):
    patch = config("vars", "flux-system", **{"log.level": None})
    own = deployer(path="base", postBuild=FROM_VARS, patches=[{"patch": patch}])
    site.prepare(variables(), variables("log.level"), {"clusters/web.yaml": own})
    assert places(site) == []


@pytest.mark.full
@pytest.mark.parametrize("key", VALID + INVALID)
def test_flux_fails_on_an_invalid_key_that_nothing_uses(judge, tmp_path, key):
    write(tmp_path, {"base/conf.yaml": config()})
    source, own = map(yaml.safe_load, (*variables(key).values(), *OWN.values()))
    answer = judge.ask(repository=tmp_path, kustomization=own, cluster=[source])
    assert ("var name is invalid" in answer["substitutionError"]) == (key in INVALID)
