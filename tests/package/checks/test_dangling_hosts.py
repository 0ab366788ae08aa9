"""A Service's name, used as a host, is a reference."""

import random

import pytest

from tests.package.support import merge, texts
from tests.support.service_calls import service, workload

DB = {"db.yaml": service("db")}
WEB = {"web.yaml": workload("web")}
CALLS_DB = {"web.yaml": workload("web", PGHOST="db")}
LOCALLY = "calls the Service `db`, which was removed or renamed locally"
BY_THE_UPDATE = "calls the Service `db`, which this update removes"


def findings(original, upstream, local):
    warnings = merge(original, upstream, local).warnings
    return [(w.file, w.message) for w in warnings if w.check == "dangling-reference"]


def listing(*paths):
    return {"kustomization.yaml": f"resources: [{', '.join(paths)}]\n"}


def settings(host):
    return (
        f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata: {{HOST: {host}}}\n"
    )


@pytest.mark.parametrize(
    ("own", "expected"),
    [
        pytest.param({}, [("web.yaml", LOCALLY)], id="deleted"),
        pytest.param({"db.yaml": service("orders")}, [("web.yaml", LOCALLY)], id="renamed"),
        pytest.param({"own.yaml": service("db", port=1)}, [], id="replaced under its name"),
        pytest.param(DB, [], id="kept"),
    ],
)
def test_upstream_adds_a_call(own, expected):
    assert findings(DB | WEB, DB | CALLS_DB, WEB | own) == expected


def test_the_address_is_not_rewritten_and_its_password_is_not_quoted():
    calls = {"web.yaml": workload("web", URL="postgres://app:hunter2@db/orders")}
    local = WEB | {"db.yaml": service("orders")}
    result = merge(DB | WEB, DB | calls, local)
    assert texts(local, result)["web.yaml"] == calls["web.yaml"]
    (warning,) = (w for w in result.warnings if w.check == "dangling-reference")
    assert "hunter2" not in repr(warning)
    assert warning.text.endswith(f"env[name=URL]: {LOCALLY}")


def test_a_call_that_the_team_left_is_not_reported_again():
    more = {"web.yaml": workload("web", PGHOST="db", CACHE_HOST="cache")}
    assert findings(DB | CALLS_DB, DB | more, CALLS_DB) == []
    renamed = {"web.yaml": workload("shop", PGHOST="db")}
    assert findings(DB | CALLS_DB, DB | renamed, CALLS_DB) == []
    second = {"web.yaml": workload("web", PGHOST="db", REPLICA_HOST="db")}
    assert findings(DB | CALLS_DB, DB | second, CALLS_DB) == [("web.yaml", LOCALLY)]


def test_a_service_that_upstream_lacks_too_is_not_reported():
    assert findings(DB | WEB, CALLS_DB, WEB) == []
    assert findings(DB | CALLS_DB, CALLS_DB, DB | CALLS_DB) == []


@pytest.mark.parametrize(
    ("listed", "expected"), [(["web.yaml"], [("web.yaml", LOCALLY)]), (["other.yaml"], [])]
)
def test_a_folder_that_the_team_took_out_of_the_kustomization_is_removed(listed, expected):
    folder = {"db/kustomization.yaml": "resources: [db.yaml]\n", "db/db.yaml": service("db")}
    rest = folder | listing("db", "web.yaml", "other.yaml") | {"other.yaml": service("other")}
    assert findings(rest | WEB, rest | CALLS_DB, rest | WEB | listing(*listed)) == expected


@pytest.mark.parametrize("is_used", [True, False])
def test_a_config_map_counts_if_a_workload_uses_it(is_used):
    user = workload("web") + "    envFrom: [{configMapRef: {name: settings}}]\n" * is_used
    old, new = ({"web.yaml": user, "settings.yaml": settings(host)} for host in ("none", "db"))
    assert findings(DB | old, DB | new, old) == [("settings.yaml", LOCALLY)] * is_used


@pytest.mark.parametrize(
    "upstream", [{}, {"db.yaml": service("orders")}], ids=["removes", "renames"]
)
@pytest.mark.parametrize(
    ("namespace", "address", "is_reported"),
    [
        ("shop", "db:5432", True),
        ("team", "db.shop:5432", True),
        ("team", "db:5432", False),
        ("shop", "db.shared.svc", False),
        ("shop", "db:16", False),
    ],
)
def test_the_update_takes_the_service_of_an_own_workload(upstream, namespace, address, is_reported):
    original = {"db.yaml": service("db", namespace="shop")} | WEB
    local = original | {"own.yaml": workload("own", namespace=namespace, TARGET=address)}
    assert findings(original, upstream | WEB, local) == [("own.yaml", BY_THE_UPDATE)] * is_reported


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(25))
def test_exactly_the_calls_that_only_the_merge_breaks_are_reported(seed):
    chance = random.Random(seed)
    names = ["db", "cache", "queue", "search"]
    forms = ["http://{}", "{}:5432", "{}.shop.svc", "tcp://app:pw@{}/a"]

    def version(caller):
        """Return one side's files, and the Services that it keeps and calls."""
        kept = chance.sample(names, 3)
        called = chance.sample(kept, 2)
        variables = {name.upper(): chance.choice(forms).format(name) for name in called}
        files = {f"{name}.yaml": service(name) for name in kept}
        return files | {f"{caller}.yaml": workload(caller, **variables)}, {*kept}, {*called}

    upstream, in_upstream, upstream_calls = version("web")
    local, in_local, local_calls = version("own")
    original = {f"{name}.yaml": service(name) for name in names}
    broken = [("web.yaml", name) for name in upstream_calls - in_local]
    broken += [("own.yaml", name) for name in local_calls - in_upstream]
    warnings = merge(original, upstream, local).warnings
    reported = [(w.file, w.related) for w in warnings if w.check == "dangling-reference"]
    assert sorted(reported) == sorted((file, f"Service/{name}") for file, name in broken)
