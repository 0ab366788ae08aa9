"""A package gets the note exactly if Flux cannot expand its text, which a full run asks Flux."""

import random
import socket
from typing import NamedTuple

import pytest
import yaml

from tests.support.flux_judge import judge
from tests.support.flux_repositories import (
    CLUSTER,
    DISABLED,
    PACKAGE,
    TEXTS,
    Update,
    bootstrap,
    config,
    deployer,
    deployment,
    document,
    listing,
    random_update,
    write,
)

__all__ = ["judge"]

NOTE = "Flux's `postBuild` rejects the build of"
DOMAIN = {"substitute": {"DOMAIN": "example.org"}}
FROM_VARS = {"substituteFrom": [{"kind": "ConfigMap", "name": "vars"}]}
NO_VARIABLES = {f"{CLUSTER}/vars.yaml": document("v1", "ConfigMap", "vars", "flux-system")}


def team(post_build=DOMAIN, path="apps"):
    own = {f"{CLUSTER}/web.yaml": deployer(path=path, postBuild=post_build)}
    return bootstrap() | own | {"apps/db.yaml": config("db")}


def script(text, **options):
    return {"conf.yaml": config(script=text, **options)}


class Case(NamedTuple):
    """words: a part of the note; empty if there is none."""

    package: dict
    words: str
    team: dict = team()


GENERATED = {
    "run.sh": "echo ${DIR}\n",
    "kustomization.yaml": listing(configMapGenerator=[{"name": "run", "files": ["run.sh"]}]),
}
OVERLAY = team(path="overlay") | {"overlay/kustomization.yaml": listing(f"../{PACKAGE}")}
JUDGED = {
    "an undefined name": Case(script("a ${DIR}"), "undefined `${DIR}`. To turn substitution off"),
    "many": Case(script("${A} ${B} ${A} ${C} ${D} ${E}"), "`${A}`, `${B}`, `${C}` and 2 more"),
    "malformed text": Case(script("${__field.name}"), "malformed `${__field.name}`"),
    "one beside a defined name": Case(script("${DOMAIN} ${A}"), "`${A}`. In ConfigMap/conf, where"),
    "a generator's file": Case(GENERATED, "annotate ConfigMap/run with"),
    "an overlay that waits for the package": Case(GENERATED, "`${DIR}`", OVERLAY),
    "a deployer that waits for it": Case(script("${DIR}"), "`${DIR}`", team(path=PACKAGE)),
    "text that Flux accepts": Case(script("${DOMAIN} ${A:-a} $${B} $C $$"), ""),
    "a comment": Case({"conf.yaml": config() + "# kpt-set: ${size}\n"}, ""),
    "a disabled resource": Case(script("${DIR}", annotations=DISABLED), ""),
    "no variables at all": Case(script("${a.b}"), "", team(FROM_VARS) | NO_VARIABLES),
}
CASES = JUDGED | {
    "a name that may be defined elsewhere": Case(script("${DIR}"), "", team(FROM_VARS)),
    "malformed text beside it": Case(script("${DIR} ${a.b}"), "web: malformed", team(FROM_VARS)),
    "a neighbour's name": Case(
        script("${DOMAIN}"), "", team() | {"apps/db.yaml": config("db", a="${DIR}")}
    ),
    "an invalid key": Case(
        {"vars.yaml": config("vars", **{"log.level": "info"})},
        "invalid variable name `log.level` in apps/web/vars.yaml",
        team(FROM_VARS),
    ),
}


def output(site, *words):
    done = site.run(*words)
    assert done.code == 0, done.out + done.err
    return " ".join((done.out + done.err).split())


def get(site, package, local):
    site.up.commit(package, "v1.0.0")
    site.use.commit(local)
    return output(site, "get", f"file://{site.up.path}/.git@v1.0.0", PACKAGE)


@pytest.mark.parametrize("name", CASES)
def test_get_and_check_give_the_same_single_note_for(site, name):
    case = CASES[name]
    fetched = get(site, case.package, case.team)
    site.use.commit({})
    for text in (fetched, output(site, "check", "--build")):
        assert text.count(NOTE) == bool(case.words)
        assert case.words in text


def test_an_update_says_so_and_keeps_its_verdict(site):
    get(site, script("${DIR}") | {"web.yaml": deployment(tag="1.0.0")}, team())
    site.use.commit({})
    site.up.commit({"web.yaml": deployment(tag="1.0.1")}, "v1.0.1")
    report = output(site, "update", f"{PACKAGE}@v1.0.1")
    assert "builds (1 resource changed, but Flux's `postBuild` rejects it)" in report
    assert "undefined `${DIR}`" in report
    assert "Verdict: clean" in report


def test_no_part_of_a_password_is_quoted(site):
    secret = document("v1", "Secret", "login", stringData={"a": "a${Kettle47}${Blue.9}"})
    text = get(site, {"login.yaml": secret, "conf.yaml": config(password="a${Teapot}")}, team())
    assert "undefined text in a secret value" in text
    assert not any(part in text for part in ("Kettle47", "Blue.9", "Teapot"))


def test_no_part_of_an_ignored_file_is_quoted(site):
    package = script("${DIR}") | {"web.yaml": deployment(tag="1.0.0")}
    get(site, package, team() | {".gitignore": "own.yaml\n"})
    site.use.commit({f"{PACKAGE}/kustomization.yaml": listing(*package, "own.yaml")})
    private = config("own", a="Zq8${Kx7p%b}w9", b="ab${9!Tr0u-b4dor")
    write(site.use.path / PACKAGE, {"own.yaml": private})
    site.up.commit({"web.yaml": deployment(tag="1.0.1")}, "v1.0.1")
    update = ("update", f"{PACKAGE}@v1.0.1", "--dry-run")
    for words in (("check", "--build"), update, (*update, "--format=json")):
        text = output(site, *words)
        assert "undefined `${DIR}`" in text
        assert not any(part in text for part in ("Kx7p", "Tr0u"))


def flux_rejects(judge, folder, local):
    answers = judge.reconcile(folder, *Update(local, {}, {}).start())
    return bool(answers["web"]["substitutionError"])


@pytest.mark.full
@pytest.mark.parametrize("name", JUDGED)
def test_flux_does_what_a_case_states(judge, tmp_path, name):
    case = JUDGED[name]
    write(tmp_path, case.team)
    write(tmp_path / PACKAGE, case.package)
    assert flux_rejects(judge, tmp_path, case.team) == bool(case.words)


@pytest.mark.full
@pytest.mark.parametrize("seed", range(60))
def test_get_gives_the_note_exactly_if_flux_rejects_the_package(judge, site, seed):
    update, chance = random_update(seed), random.Random(f"text {seed}")
    text = " ".join(chance.sample(TEXTS, 2))
    has_note = NOTE in get(site, update.package | script(text), update.team)
    assert has_note == flux_rejects(judge, site.use.path, update.team)
    for remedy in (script(text, annotations=DISABLED), script(text.replace("$", "$$"))):
        write(site.use.path / PACKAGE, remedy)
        assert not flux_rejects(judge, site.use.path, update.team)


@pytest.mark.full
def test_the_judge_downloads_nothing(judge, tmp_path):
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))  # it does not listen, so a download would not wait
        url = f"http://127.0.0.1:{server.getsockname()[1]}/a"
        generators = [{"name": "a", "files": [url]}]
        write(tmp_path / PACKAGE, {"kustomization.yaml": listing(configMapGenerator=generators)})
        answer = judge.ask(repository=tmp_path, kustomization=yaml.safe_load(deployer()))
    assert "the judge refuses remote files" in answer["error"]
