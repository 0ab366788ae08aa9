"""A target selects a resource in a `List` as it would select the resource in its own document."""

import json
import random

import pytest
import yaml

from pkgupdate.merge.policy import Policy, Target
from pkgupdate.planning.policy.package_places import PackagePlaces
from pkgupdate.schema.lists import expand_list
from tests.package.support import merge, texts, tree


def config_map(name, data):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}


def wrapped(items, kind="List"):
    return {"apiVersion": "v1", "kind": kind, "items": items}


def without_type(item):
    return {key: item[key] for key in ("metadata", "data")}


FORMS = {
    "plain": lambda items: yaml.dump(wrapped(items)),
    "typed": lambda items: yaml.dump(wrapped(items, "ConfigMapList")),
    "kindless": lambda items: yaml.dump(wrapped([*map(without_type, items)], "ConfigMapList")),
    "nested": lambda items: yaml.dump(wrapped([wrapped(items)])),
    "json": lambda items: json.dumps(wrapped(items)) + "\n",
}
TARGETS = [
    Target("ConfigMap/b", ("data", "x")),
    Target("ConfigMap/*", ("data", "y")),
    Target("cm/c"),
]


def merged_data(form, versions, policy):
    sides = [{"all.yaml": form(items)} for items in versions]
    text = texts(sides[2], merge(*sides, policy))["all.yaml"]
    resources = (item for data in yaml.safe_load_all(text) for item in expand_list(data))
    return {item["metadata"]["name"]: item["data"] for item in resources}


def random_versions(chance):
    def version(mark, rate):
        names = [name for name in "abc" if chance.random() >= rate / 3 or name == "b"]
        values = ({key: mark if chance.random() < rate else "0" for key in "xy"} for _ in names)
        return [*map(config_map, names, values)]

    added = [config_map("d", {"x": "1", "y": "1"})] * chance.randrange(2)
    return version("0", 0), version("new", 0.6) + added, version("own", chance.choice([0, 0.3]))


@pytest.mark.matrix("form", "setting")
@pytest.mark.integration
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("setting", ["protected", "scope"])
def test_a_list_merges_like_separate_documents(form, setting):
    changed_by_policy = 0
    for seed in range(9):
        versions = random_versions(random.Random(seed))
        policy = Policy(**{setting: (TARGETS[seed % 3],)})
        expected = merged_data(yaml.dump_all, versions, policy)
        assert merged_data(FORMS[form], versions, policy) == expected, seed
        changed_by_policy += expected != merged_data(yaml.dump_all, versions, Policy())
    assert changed_by_policy >= 3


@pytest.mark.parametrize("form", FORMS)
def test_only_a_target_without_a_match_in_a_list_is_reported(form, tmp_path):
    files = tree({"all.yaml": FORMS[form]([config_map("b", {"x": "1"})])})
    places = PackagePlaces(tmp_path, files)
    assert not places.explain_no_match(Target("ConfigMap/b", ("data", "x")))
    assert places.explain_no_match(Target("ConfigMap/b", ("data", "z")))
    assert places.explain_no_match(Target("ConfigMap/a", ("data", "x")))
