"""Which files of an upstream folder a copy was made from."""

import pkgupdate
from tests.support.adoption import resource

OTHERS = {f"{name}.yaml": resource(name) for name in ("one", "two", "three", "four", "five")}


def test_the_plain_file_wins_a_tie_with_its_variant(fork):
    variants = {"app.yaml": resource("app", cpu="amd"), "app-arm.yaml": resource("app", cpu="arm")}
    fork.release(variants | OTHERS, "v1.0.0")
    fork.edit({"ours.yaml": resource("app", cpu="own")})
    (path,) = pkgupdate.adopt("p", fork.address).upstream_paths.values()
    assert path.endswith("/app.yaml")


def test_a_file_that_took_one_more_resource_is_listed_with_its_main_source(fork):
    app, account, role, binding = map(resource, ("app", "account", "role", "binding"))
    rbac = f"{role}---\n{binding}"
    fork.release({"app.yaml": app, "rbac.yaml": f"{account}---\n{rbac}"} | OTHERS, "v1.0.0")
    fork.edit({"app.yaml": f"{account}---\n{app}", "rbac.yaml": rbac})
    paths = pkgupdate.adopt("p", fork.address).upstream_paths
    assert paths["app.yaml"].endswith("/app.yaml")
    assert paths["rbac.yaml"].endswith("/rbac.yaml")
