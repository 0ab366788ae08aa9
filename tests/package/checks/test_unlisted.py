"""A manifest that an update leaves out of the build gets one warning."""

import pytest

from tests.package.support import merge, resource


def listed(files):
    entries = "".join(f"- {path}\n" for path in files)
    return files | {"kustomization.yaml": f"resources:\n{entries}"}


def manifests(*names):
    return "---\n".join(resource(name, f"data:\n  {name}: a\n") for name in names)


def unlisted(*sides):
    return [warning.file for warning in merge(*sides).warnings if warning.check == "unlisted-file"]


SPLIT = listed({f"{name}.yaml": manifests(name) for name in ("web", "api", "db")})
JOINED = {"all.yaml": manifests("web", "api", "db")}


def test_an_addition_to_a_file_that_was_split_is_reported():
    upstream = listed({"all.yaml": manifests("web", "api", "db", "worker")})
    assert unlisted(listed(JOINED), upstream, SPLIT) == ["all.yaml"]


def test_a_new_file_is_listed_beside_the_split_ones():
    upstream = listed(JOINED | {"worker.yaml": manifests("worker")})
    assert unlisted(listed(JOINED), upstream, SPLIT) == []


@pytest.mark.parametrize("upstream_path", ["web.yaml", "theirs.yaml"])
@pytest.mark.parametrize("local_path", ["web.yaml", "ours.yaml"])
def test_upstreams_first_kustomization_misses_a_local_file(upstream_path, local_path):
    web = manifests("web")
    local = {local_path: web, "own.yaml": manifests("own")}
    assert "own.yaml" in unlisted({"web.yaml": web}, listed({upstream_path: web}), local)
