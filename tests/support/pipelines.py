"""Kptfile pipelines: write or generate them, merge them, and let kpt validate them."""

import os
import random
import shutil
import subprocess
from copy import deepcopy

import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import OnConflict

HEAD = "kind: Kptfile\npipeline:\n  mutators:\n"


def functions(*texts: str) -> str:
    return HEAD + "".join(f"  - {{{text}}}\n" for text in texts)


KPT = shutil.which("kpt")
VALUES = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: values\ndata:\n  env: {}\n"


def package(*mutators, **files):
    head = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "p"}}
    kptfile = yaml.safe_dump(head | {"pipeline": {"mutators": list(mutators)}})
    return {"Kptfile": kptfile.encode()} | {f"{k}.yaml": v.encode() for k, v in files.items()}


def merge(*sides, on_conflict="rules"):
    """Return the merged mutators, the collisions and all files."""
    merged = merge_package(*sides, policy=Policy(on_conflict=OnConflict(on_conflict)))
    files = sides[2] | {c.path: c.after and c.after.content for c in merged.changes}
    collisions = [d for d in merged.decisions if d.kind is Kind.COLLISION]
    return yaml.safe_load(files["Kptfile"])["pipeline"]["mutators"], collisions, files


CONFIG = VALUES.format("dev")


def kpt_accepts(files, folder):
    """Let kpt validate a pipeline. With only Git on its PATH, it cannot start any function."""
    for path, content in files.items():
        (folder / path).write_bytes(content)
    (folder / "git").symlink_to(shutil.which("git"))
    environment = os.environ | {"PATH": str(folder)}
    done = subprocess.run([KPT, "fn", "render", folder], capture_output=True, env=environment)
    return not any(text in done.stderr for text in (b"Kptfile is invalid", b"can't be read"))


def replace_step(by, put, **more):
    return {"image": "search-replace:v1", "configMap": {"by-path": by, "put-value": put}} | more


def random_function(chance, identifier):
    function = {"image": f"a.io/{chance.choice('ffg')}:v1", "configMap": {"id": identifier}}
    function["configMap"]["value"] = chance.choice("ab")
    return function | ({"name": identifier} if chance.random() < 0.15 else {})


def randomly_edited(chance, original, side):
    """Edit a list. Every added or edited value is unique, and contains the name of the side."""
    edited = deepcopy(original)
    for number in range(chance.randint(1, 3)):
        mark, i = f"{side}{number}", chance.randrange(len(edited))
        match chance.choice(["add", "edit", "edit", "select", "delete", "move", "upgrade"]):
            case "add":
                edited.insert(i, random_function(chance, mark))
            case "edit":
                edited[i]["configMap"][chance.choice(["value", side])] = mark
            case "select":
                edited[i]["selectors"] = [{"name": mark}]
            case "delete" if len(edited) > 1:
                del edited[i]
            case "move":
                edited.insert(chance.randrange(len(edited)), edited.pop(i))
            case "upgrade":
                edited[i]["image"] = f"{edited[i]['image'].partition(':')[0]}:{mark}"
    return edited


def random_versions(seed):
    chance = random.Random(seed)
    original = [random_function(chance, f"step{i}") for i in range(chance.randint(2, 4))]
    return original, *(randomly_edited(chance, original, side) for side in ("upstream", "local"))
