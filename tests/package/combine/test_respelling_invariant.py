"""Respelling one side's kustomization changes nothing in the result's build.

That holds if it changes nothing in that side's own build, and no two patches set one field. Here
each entry adds its own object or annotation, and kustomize says which of them are deployed.
"""

import json
import random
import subprocess

import pytest
import yaml

from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from tests.package.support import collisions, merge, resource, texts
from tests.support.conda_programs import program
from tests.support.seeds import seeds

LISTS = {
    "base": ("bases", "resources"),
    "file": ("patchesStrategicMerge", "patches"),
    "inline": ("patchesStrategicMerge", "patches"),
    "json": ("patchesJson6902", "patches"),
}
# Two inline patches would resemble each other, and count as edits of each other.
ROLES = {"crd": "base", "monitoring": "base", "webhook": "base", "inline": "inline"}
ROLES |= {f"{role}-{number}": role for role in ("file", "json") for number in range(3)}
NAMES = list(ROLES)
APP = resource("app", "  annotations: {app: set}\n")


def entry_text(name, is_new):
    patch = resource("app", f"  annotations: {{{name}: set}}\n")
    role = ROLES[name]
    if role == "base":
        return name
    if role == "json":
        return f"{{path: {name}.yaml, target: {{version: v1, kind: ConfigMap, name: app}}}}"
    if role == "inline":
        text = f"'{json.dumps(yaml.safe_load(patch))}'"
        return f"patch: {text}" if is_new else text
    return f"path: {name}.yaml" if is_new else f"{name}.yaml"


def entry_files(name):
    role = ROLES[name]
    if role == "base":
        listing = "resources:\n- map.yaml\n"
        return {f"{name}/kustomization.yaml": listing, f"{name}/map.yaml": resource(name)}
    if role == "json":
        return {f"{name}.yaml": f"- op: add\n  path: /metadata/annotations/{name}\n  value: set\n"}
    if role == "file":
        return {f"{name}.yaml": resource("app", f"  annotations: {{{name}: set}}\n")}
    return {}


def package(listed, in_new_list, empty, commented=()):
    """empty: how to write a list without entries; None leaves it out."""
    lists = {field: [] for pair in LISTS.values() for field in pair}
    lists["resources"].append("app.yaml")
    for name in listed:
        is_new = name in in_new_list
        text = entry_text(name, is_new)
        lists[LISTS[ROLES[name]][is_new]].append(text + f" # on {name}" * (name in commented))
    text = ""
    for field, entries in lists.items():
        if entries:
            text += f"{field}:\n" + "".join(f"- {entry}\n" for entry in entries)
        elif empty is not None:
            text += f"{field}:{empty}\n"
    files = {"kustomization.yaml": text, "app.yaml": APP}
    for name in NAMES:
        files |= entry_files(name)
    return files


def deployed(files, folder):
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    done = subprocess.run([program("kustomize"), "build", folder], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr + files["kustomization.yaml"]
    names = set()
    for built in yaml.safe_load_all(done.stdout):
        names |= {built["metadata"]["name"], *built["metadata"].get("annotations", ())}
    return names - {"app"}


def some(chance, names, share):
    return [name for name in names if chance.random() < share]


def generate(seed):
    """Return the three packages, the entries that must be deployed, and the team's comments."""
    chance = random.Random(seed)
    original = some(chance, NAMES, 0.5)
    in_new_list = set(some(chance, NAMES, chance.choice([0, 0, 0.3, 1])))
    listings, packages = [], []
    respelling_sides = chance.choice([["upstream"], ["upstream"], ["local"], ["upstream", "local"]])
    own = [name for name in NAMES if name not in original]
    for side in ("upstream", "local"):
        # A base in the place of another is an edit, so a side either adds or removes them.
        adds_bases = chance.random() < 0.5
        open_names = [n for n in NAMES if ROLES[n] != "base" or adds_bases != (n in original)]
        flipped = some(chance, open_names, 0.3)
        listed = [name for name in NAMES if (name in original) != (name in flipped)]
        spelling = in_new_list
        if side in respelling_sides:
            moved = set(some(chance, NAMES, chance.choice([0.5, 1, 1])))
            spelling = in_new_list | moved if chance.random() < 0.8 else in_new_list - moved
        empty = chance.choice([None, None, "", " []"])
        listings.append(set(listed))
        packages.append(package(listed, spelling, empty, own if side == "local" else ()))
    upstream, local = listings
    expected = (upstream & local) | ((upstream | local) - set(original))
    comments = [f"# on {name}" for name in local.intersection(own)]
    return [package(original, in_new_list, None), *packages], expected, comments


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(400, default=13))
def test_the_result_deploys_the_entries_of_both_sides_in_any_spelling(seed, tmp_path):
    sides, expected, comments = generate(seed)

    result = merge(*sides)

    files = texts(sides[2], result)
    assert deployed(files, tmp_path) == expected
    assert {decision.rule for decision in collisions(result)} <= {"order"}
    assert [comment for comment in comments if comment not in files["kustomization.yaml"]] == []


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(200, default=10))
def test_keep_local_deploys_the_same_entries(seed, tmp_path):
    sides, expected, _ = generate(seed)

    result = merge(*sides, Policy(rules=(KEEP_LOCAL,)))

    assert deployed(texts(sides[2], result), tmp_path) == expected


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(200, default=10))
def test_a_protected_list_stays_and_no_entry_is_deployed_twice(seed, tmp_path):
    sides, _, _ = generate(seed)

    result = merge(*sides, Policy(protected=[Target("kustomization.yaml", "bases")]))

    files = texts(sides[2], result)
    before, after = (yaml.safe_load(f["kustomization.yaml"]) for f in (sides[2], files))
    assert after.get("bases") == before.get("bases")
    assert deployed(files, tmp_path).issuperset(before.get("bases") or ())
