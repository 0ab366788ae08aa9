"""The oracle's cases as packages, through the Python API, `update` and `patch apply`."""

import os
import re
import subprocess
import sys
from pathlib import Path
from random import Random
from typing import Any

import pytest
import yaml

from pkgupdate import merge_package

from .recipe import LOCAL, ORIGINAL, UPSTREAM, Recipe, Seen
from .recipes import random_recipe

COUNT = 200
GIT = {
    "GIT_CONFIG_GLOBAL": os.devnull,
    "GIT_CONFIG_SYSTEM": os.devnull,
    "GIT_AUTHOR_NAME": "tester",
    "GIT_AUTHOR_EMAIL": "tester@example.org",
    "GIT_COMMITTER_NAME": "tester",
    "GIT_COMMITTER_EMAIL": "tester@example.org",
}

Package = dict[str, Recipe]


@pytest.fixture(scope="module")
def package() -> Package:
    """Generate a package of many files with unique resource names."""
    return {
        f"file-{seed}.yaml": random_recipe(Random(seed), f"shop-{seed}") for seed in range(COUNT)
    }


def seen(package: Package, sides: Seen) -> dict[str, bytes]:
    return {path: recipe.view(sides).text.encode() for path, recipe in package.items()}


def check(package: Package, files: dict[str, bytes]) -> None:
    wrong = [path for path in package if not package[path].wanted().allows(files[path].decode())]
    assert not wrong


@pytest.mark.integration
def test_merge_package_gives_the_oracle_result(package: Package) -> None:
    local = seen(package, LOCAL)
    merged = merge_package(seen(package, ORIGINAL), seen(package, UPSTREAM), local)
    changed = {change.path: change.after.content for change in merged.changes if change.after}
    check(package, local | changed)


def run(*command: str, cwd: Path) -> None:
    environment = os.environ | GIT | {"PKGUPDATE_CACHE_DIR": str(cwd / "cache")}
    done = subprocess.run(
        command, cwd=cwd, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr


def write(folder: Path, files: dict[str, bytes]) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for path, content in files.items():
        (folder / path).write_bytes(content)


@pytest.mark.slow
def test_update_gives_the_oracle_result(package: Package, tmp_path: Path) -> None:
    upstream, mine = tmp_path / "up", tmp_path / "mine"
    run("git", "init", "-q", str(upstream), cwd=tmp_path)
    for tag, sides in (("v1", ORIGINAL), ("v2", UPSTREAM)):
        write(upstream / "shop", seen(package, sides))
        for arguments in (["add", "-A"], ["commit", "-qm", tag], ["tag", tag]):
            run("git", "-C", str(upstream), *arguments, cwd=tmp_path)
    program = (sys.executable, "-m", "pkgupdate")
    run(*program, "get", f"{upstream}/.git/shop@v1", str(mine), cwd=tmp_path)
    write(mine, seen(package, LOCAL))
    run(*program, "update", f"{mine}@v2", cwd=tmp_path)
    merged = {path: (mine / path).read_bytes() for path in package}
    comment = re.compile(rb" # kpt-merge: /shop-\d+-\d+(?=\r?$)", re.MULTILINE)  # of new resources
    check(package, {path: comment.sub(b"", content) for path, content in merged.items()})


def difference(old: Any, new: Any) -> Any:
    """Return the JSON merge patch (RFC 7396) from the map `old` to the map `new`."""
    patch: dict[str, Any] = dict.fromkeys(old.keys() - new.keys())
    for key, value in new.items():
        before = old.get(key)
        if isinstance(value, dict) and isinstance(before, dict):
            if inner := difference(before, value):
                patch[key] = inner
        elif key not in old or repr(before) != repr(value):
            patch[key] = value
    return patch


def patched(old: Any, patch: Any) -> Any:
    """Apply a JSON merge patch as RFC 7396 defines it."""
    if not isinstance(patch, dict):
        return patch
    old = old if isinstance(old, dict) else {}
    changed = {key: patched(old.get(key), value) for key, value in patch.items()}
    return {key: value for key, value in (old | changed).items() if patch.get(key, 0) is not None}


@pytest.mark.usefixtures("processes")
def test_patch_apply_gives_the_oracle_result(package: Package, tmp_path: Path) -> None:
    """Compare values as RFC 7396 defines them, not bytes: a patch has no formatting."""
    folder = tmp_path / "shop"
    write(folder, seen(package, LOCAL))
    found, wanted = [], {}
    for path, recipe in package.items():
        wanted[path] = []
        for document in filter(lambda document: document.is_in(LOCAL), recipe.documents):
            old, new, data = (document.root.data(sides) for sides in (ORIGINAL, UPSTREAM, LOCAL))
            is_whole = document.added or document.deleted
            has_anchors = any(entry.anchor for entry in document.root.entries)  # patches have none
            is_named = "metadata" in data
            patch = difference(old, new) if is_named and not is_whole and not has_anchors else {}
            wanted[path].append(patched(data, patch) if patch else data)
            if patch:
                metadata = {"name": data["metadata"]["name"]} | patch.get("metadata", {})
                identity = {"apiVersion": data["apiVersion"], "kind": data["kind"]}
                found.append(patch | identity | {"metadata": metadata})
    (tmp_path / "patches.yaml").write_text(yaml.safe_dump_all(found, allow_unicode=True))
    program = (sys.executable, "-m", "pkgupdate", "patch", "apply", str(folder), "--type=merge")
    run(*program, f"--patch={tmp_path / 'patches.yaml'}", cwd=tmp_path)
    for path, data in wanted.items():
        read = list(yaml.load_all((folder / path).read_bytes(), yaml.CSafeLoader))
        assert read == data, path
