"""A new key of a deleted ConfigMap or Secret is named, if something reads it or its replacement."""

import json
from itertools import product

import pytest
import yaml

from pkgupdate.merge.policy import Policy, Target
from tests.package.support import after, merge, resource

SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: old\n"
POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    envFrom:
    - secretRef: {name: db}
"""
WITH_KEY = f"{SECRET}  user: app\n"
MESSAGE = "upstream adds `user` to the Secret `db`, which you deleted but still use"


@pytest.mark.parametrize(
    ("new_secret", "local", "expected"),
    [
        pytest.param(WITH_KEY, {"web.yaml": POD}, [MESSAGE], id="absent-and-used"),
        pytest.param(WITH_KEY, {"web.yaml": POD, "db.yaml": SECRET}, [], id="present"),
        pytest.param(WITH_KEY, {"web.yaml": POD.partition("    envFrom")[0]}, [], id="unused"),
        pytest.param(SECRET.replace("old", "new"), {"web.yaml": POD}, [], id="no-new-key"),
    ],
)
def test_only_a_new_key_that_no_file_gets_is_reported(new_secret, local, expected):
    original = {"web.yaml": POD, "db.yaml": SECRET}
    result = merge(original, original | {"db.yaml": new_secret}, local)
    assert [warning.message for warning in result.warnings] == expected


def test_a_secret_that_was_removed_from_a_shared_file_counts_too():
    original, upstream = ({"all.yaml": f"{POD}---\n{secret}"} for secret in (SECRET, WITH_KEY))
    result = merge(original, upstream, {"all.yaml": POD})
    assert [warning.message for warning in result.warnings] == [MESSAGE]


SETTINGS = {"LEVEL": "verbose", "HOST": "database"}
OWN_SETTINGS = {"LEVEL": "quiet", "HOST": "orders", "REGION": "north"}


def config(kind, name, settings):
    field = "stringData" if kind == "Secret" else "data"
    return resource(name, yaml.safe_dump({field: settings}), kind=kind)


def pod(*configs, through="envFrom", name="web"):
    container, volumes = {"name": "app", "image": "web:1"}, []
    for kind, config_name in configs:
        is_secret = kind == "Secret"
        if through == "envFrom":
            source = {"secretRef" if is_secret else "configMapRef": {"name": config_name}}
            container.setdefault("envFrom", []).append(source)
        elif is_secret:
            volumes.append({"name": through, "secret": {"secretName": config_name}})
        else:
            volumes.append({"name": through, "configMap": {"name": config_name}})
    spec = {"containers": [container], "volumes": volumes}
    return resource(name, yaml.safe_dump({"spec": spec}), kind="Pod")


def provided(how, kind, name, settings):
    if how == "manifest":
        return {"own.yaml": config(kind, name, settings)}
    if how == "generator":
        field = "secretGenerator" if kind == "Secret" else "configMapGenerator"
        literals = [f"{key}={value}" for key, value in settings.items()]
        generators = {field: [{"name": name, "literals": literals}]}
        return {"kustomization.yaml": f"resources: [web.yaml]\n{yaml.safe_dump(generators)}"}
    return {}


def update(local, kind="ConfigMap", through="envFrom", others=(), policy=None):
    original = {"web.yaml": pod((kind, "web-config"), through=through), **dict(others)}
    original["config.yaml"] = config(kind, "web-config", SETTINGS)
    new_config = config(kind, "web-config", SETTINGS | {"TLS": "strict"})
    return merge(original, original | {"config.yaml": new_config}, local, policy)


KINDS = ["ConfigMap", "Secret"]
REPLACEMENTS = list(
    product(KINDS, KINDS, ["web-config", "shop"], ["manifest", "generator", "outside"])
)


@pytest.mark.parametrize("through", ["envFrom", "settings"])
@pytest.mark.parametrize(("old_kind", "kind", "name", "how"), REPLACEMENTS)
def test_a_new_key_is_applied_or_named_once(old_kind, kind, name, how, through):
    for settings, pod_name in product([SETTINGS, OWN_SETTINGS], ["web", "storefront"]):
        local = provided(how, kind, name, settings)
        local["web.yaml"] = pod((kind, name), through=through, name=pod_name)
        result = update(local, old_kind, through)
        is_applied = any(b"TLS" in file.content for file in after(local, result).values())
        naming = [warning for warning in result.warnings if "TLS" in warning.message]
        assert is_applied or len(naming) == 1, json.dumps(local)


@pytest.mark.parametrize(
    ("kind", "name", "how"),
    [
        pytest.param("ConfigMap", "web-config", "generator", id="generator-of-that-name"),
        pytest.param("Secret", "shop", "generator", id="generated-secret"),
        pytest.param("Secret", "shop", "manifest", id="own-secret"),
    ],
)
def test_a_key_that_the_team_has_added_is_not_named(kind, name, how):
    local = provided(how, kind, name, OWN_SETTINGS | {"TLS": "relaxed"})
    assert not update(local | {"web.yaml": pod((kind, name))}).warnings


def test_the_warning_names_the_replacement_at_its_definition():
    local = provided("manifest", "Secret", "shop", OWN_SETTINGS)
    (warning,) = update(local | {"web.yaml": pod(("Secret", "shop"))}).warnings
    assert (warning.check, warning.file) == ("moved-value", "own.yaml")
    assert warning.message == (
        "upstream adds `TLS` to the ConfigMap `web-config`, "
        "which you may have replaced with the Secret `shop`"
    )


@pytest.mark.parametrize(
    "local",
    [
        pytest.param({}, id="user-deleted-too"),
        pytest.param({"web.yaml": pod(through="settings")}, id="volume-deleted"),
        pytest.param(
            {"web.yaml": f"{pod()}  imagePullSecrets: [{{name: registry}}]\n"}, id="pull-secret"
        ),
        pytest.param(
            {"job.yaml": pod(("Secret", "tls"), through="settings", name="backup")},
            id="another-workload",
        ),
    ],
)
def test_a_config_that_nothing_replaces_needs_no_review(local):
    assert not update(local, through="settings").warnings


def test_upstreams_other_workload_in_the_file_is_no_renamed_user():
    backup = pod(("Secret", "tls"), through="settings", name="backup")
    both = f"{pod(('ConfigMap', 'web-config'), through='settings')}---\n{backup}"
    result = update({"web.yaml": backup}, through="settings", others={"web.yaml": both})
    assert not result.warnings


def files_and_checks(result):
    return sorted((warning.file, warning.check) for warning in result.warnings)


def test_a_generator_needs_no_reference_since_a_program_may_read_it_through_the_api():
    local = provided("generator", "ConfigMap", "web-config", OWN_SETTINGS) | {"web.yaml": pod()}
    result = update(local, others={"web.yaml": pod()})
    assert files_and_checks(result) == [("kustomization.yaml", "dangling-reference")]


def test_each_generator_needs_the_key_and_may_have_it_in_a_file():
    generator = "configMapGenerator:\n- name: web-config\n  envs: [web.env]\n"
    local = {"web.yaml": pod(("ConfigMap", "web-config"))}
    local |= {"dev/kustomization.yaml": generator, "dev/web.env": "LEVEL=all\nTLS=off\n"}
    local |= {"prod/kustomization.yaml": generator, "prod/web.env": "LEVEL=quiet\n"}
    assert files_and_checks(update(local)) == [("prod/kustomization.yaml", "dangling-reference")]


def test_upstreams_own_generator_is_not_reported():
    example = {"example/kustomization.yaml": "configMapGenerator:\n- name: web-config\n"}
    assert not update(example, others=example).warnings


def test_each_workloads_replacement_needs_the_key():
    local = {
        "web.yaml": pod(("Secret", "shop")),
        "shop.yaml": config("Secret", "shop", OWN_SETTINGS | {"TLS": "off"}),
        "worker.yaml": pod(("Secret", "jobs"), name="worker"),
        "jobs.yaml": config("Secret", "jobs", OWN_SETTINGS),
    }
    others = {"worker.yaml": pod(("ConfigMap", "web-config"), name="worker")}
    assert files_and_checks(update(local, others=others)) == [("jobs.yaml", "moved-value")]


@pytest.mark.parametrize(
    "local",
    [
        pytest.param({"web.yaml": pod(("Secret", "shop"), through="shop")}, id="renamed-volume"),
        pytest.param(
            {"web.yaml": pod(("Secret", "shop")).replace("kind: Pod", "kind: Sandbox")},
            id="another-kind",
        ),
        pytest.param(
            {
                "web.yaml": pod(("Secret", "shop")),
                "config.yaml": config("ConfigMap", "web-config", SETTINGS),
            },
            id="kept-but-unused",
        ),
    ],
)
def test_a_replacement_is_found_among_other_edits(local):
    assert ("web.yaml", "moved-value") in files_and_checks(update(local, through="settings"))


def test_a_key_that_nothing_reads_needs_no_review():
    variable = "    env:\n    - name: LEVEL\n      valueFrom:\n"
    variable += "        configMapKeyRef: {name: web-config, key: LEVEL}\n"
    workload = {"web.yaml": POD.partition("    envFrom")[0] + variable}
    assert not update(workload, others=workload).warnings


EXAMPLE = {"example/kustomization.yaml": "secretGenerator:\n- name: db\n  literals: [password=a]\n"}
ONE_KEY = POD.partition("    envFrom")[0]
ONE_KEY += "    env:\n    - {name: A, valueFrom: {secretKeyRef: {name: db, key: password}}}\n"
ACCOUNT = {"account.yaml": resource("robot", "", kind="ServiceAccount")}


@pytest.mark.parametrize(
    ("kept", "deleted", "changed"),
    [
        pytest.param({"web.yaml": POD} | EXAMPLE, {}, {}, id="upstream-also-has-a-generator"),
        pytest.param({"web.yaml": ONE_KEY}, {}, {}, id="only-another-key-is-required"),
        pytest.param(
            {"web.yaml": POD},
            ACCOUNT,
            {"web.yaml": f"{POD}  serviceAccountName: robot\n"},
            id="another-reference-dangles",
        ),
    ],
)
def test_a_new_key_of_an_outside_secret_is_still_named(kept, deleted, changed):
    original = kept | deleted | {"db.yaml": SECRET}
    result = merge(original, original | changed | {"db.yaml": WITH_KEY}, kept)
    assert MESSAGE in [warning.message for warning in result.warnings]


def test_a_new_reference_to_a_deleted_config_is_reported_once():
    original = {"db.yaml": SECRET}
    (warning,) = merge(original, {"db.yaml": WITH_KEY, "web.yaml": POD}, {}).warnings
    assert warning.message == "references Secret `db`, which was removed or renamed locally"


def test_a_key_that_the_policy_withholds_from_a_renamed_config_needs_no_review():
    renamed = config("ConfigMap", "shop", SETTINGS)
    renamed = renamed.replace("metadata:", "metadata: # kpt-merge: /web-config")
    local = {"config.yaml": renamed, "web.yaml": pod(("ConfigMap", "shop"))}
    policy = Policy(protected=(Target("ConfigMap/shop", ()),))
    result = update(local, policy=policy)
    assert b"TLS" not in after(local, result)["config.yaml"].content
    assert not result.warnings


def test_a_warning_about_the_replaced_workload_does_not_hide_the_new_key():
    old = POD + "    image: web:1\n"
    original = {"web.yaml": old, "db.yaml": SECRET}
    upstream = {"web.yaml": old.replace("web:1", "web:2"), "db.yaml": WITH_KEY}
    result = merge(original, upstream, {"web.yaml": old.replace("kind: Pod", "kind: Job")})
    assert {warning.check for warning in result.warnings} >= {"possible-rename"}
    assert MESSAGE in [warning.message for warning in result.warnings]
