"""Which file a resource ends up in, if both sides moved it or renamed its file."""

import json

import pytest

from tests.package.support import collisions, merge, resource, texts


def package(layout, edited=""):
    """layout: the names of the resources in each file."""
    return {
        f"{file}.yaml": "---\n".join(
            resource(name, f"data:\n  {name}: {'edited' if name == edited else 'x'}\n")
            for name in names
        )
        for file, names in layout.items()
    }


@pytest.mark.parametrize(
    ("upstream", "local", "file", "collides"),
    [
        pytest.param({"all": "ab", "up": "c"}, {"all": "abc"}, "up", False, id="upstream moves"),
        pytest.param({"new": "abc"}, {"all": "ab", "own": "c"}, "own", False, id="local moves"),
        pytest.param({"all": "ab", "up": "c"}, {"ours": "abc"}, "up", False, id="local renames"),
        pytest.param({"all": "ab", "up": "c"}, {"all": "ab", "own": "c"}, "own", True, id="both"),
    ],
)
def test_renaming_a_file_does_not_oppose_a_move_out_of_it(upstream, local, file, collides):
    own = package(local, edited="c")
    result = merge(package({"all": "abc"}), package(upstream), own)
    holders = [path for path, text in texts(own, result).items() if "c: edited" in text]
    assert (holders, bool(collisions(result))) == ([f"{file}.yaml"], collides)


def test_upstreams_addition_does_not_join_a_renamed_file_that_is_encrypted():
    sops = "sops:\n  mac: ENC[AES256_GCM,data:eA==,iv:eA==,tag:eA==,type:str]\n  version: 3.9.0\n"
    own = {"ours.yaml": package({"all": "a"})["all.yaml"] + sops}
    result = texts(own, merge(package({"all": "a"}), package({"all": "ab"}), own))
    assert result["ours.yaml"] == own["ours.yaml"]
    assert "name: b" in result["all.yaml"]


def as_json(name, value="x"):
    data = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}
    return json.dumps(data | {"data": {name: value}}, indent=2) + "\n"


@pytest.mark.parametrize(
    ("own", "stays"),
    [
        pytest.param(package({"a": "a"}), False, id="unedited"),
        pytest.param(package({"a": "a"}, edited="a"), True, id="edited"),
        pytest.param({"a.yaml": as_json("a", "edited")}, False, id="edited, and already JSON"),
        pytest.param(
            {"a.yaml": "# ours\n\n" + package({"a": "a"})["a.yaml"]}, True, id="a comment"
        ),
        pytest.param(package({"a": "a"}) | {"a.json": as_json("z")}, True, id="the name is taken"),
    ],
)
def test_a_resource_moves_into_a_json_file_only_if_nothing_is_lost(own, stays):
    result = texts(own, merge(package({"a": "a"}), {"a.json": as_json("a")}, own))
    assert ("a.yaml" in result) is stays
    assert sum("edited" in text for text in result.values()) == ("edited" in own["a.yaml"])


@pytest.mark.parametrize(("edited", "stays"), [("z", True), ("", False)])
def test_a_json_file_is_taken_while_it_keeps_a_document_that_upstream_removed(edited, stays):
    original = package({"a": "a"}) | {"a.json": as_json("z")}
    own = original | {"a.json": as_json("z", "edited" if edited else "x")}
    assert ("a.yaml" in texts(own, merge(original, {"a.json": as_json("a")}, own))) is stays
