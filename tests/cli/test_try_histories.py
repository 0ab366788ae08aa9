"""The tool that tries every command on a package's history, here on a generated one."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.upstream_repo import Repo, kptfile

TOOL = Path(__file__).parents[2] / "tools" / "try_histories.py"
DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
spec:
  replicas: {version}
  template:
    spec:
      containers:
        - name: main
          image: shop/{name}:1.{version}
          imagePullPolicy: Always
"""
PLANT = """from pkgupdate.cli.registry import COMMANDS, CommandEntry

def crash(package: str, format: str = ""):
    raise KeyError

def do_nothing(plan: str, format: str = ""):
    pass

for command, function in {}.items():
    COMMANDS[command] = CommandEntry(f"sitecustomize:{{function}}", "Planted.")
"""


@pytest.fixture
def history(processes, tmp_path):
    upstream = Repo(tmp_path / "upstream")
    for version in (1, 2, 3):
        files = {
            f"shop/{name}.yaml": DEPLOYMENT.format(name=name, version=version)
            for name in ("web", "api", "db", f"job-{version}")
        }
        upstream.commit({"shop/Kptfile": kptfile("shop"), "shop/NOTES": f"{version}\n", **files})
    return upstream.path


def try_commands(history, *options, planted=None):
    environment = dict(os.environ)
    if planted:
        (history.parent / "sitecustomize.py").write_text(PLANT.format(planted))
        environment["PYTHONPATH"] = f"{history.parent}{os.pathsep}{environment['PYTHONPATH']}"
    command = [sys.executable, TOOL, history, "--count", "1", "--commands", *options]
    return subprocess.run(command, env=environment, capture_output=True, text=True)


@pytest.mark.slow
@pytest.mark.full
@pytest.mark.timeout(400)
def test_every_command_works_and_all_ways_to_update_agree(history):
    done = try_commands(history, "git")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "1 updates" in done.stdout
    assert "on 0 collisions" not in done.stdout


@pytest.mark.slow
@pytest.mark.full
def test_an_internal_error_and_a_different_result_are_found(history):
    planted = {"tree": "crash", "apply": "do_nothing"}
    only = ("--command", "tree", "--command", "apply")
    done = try_commands(history, "archive", *only, planted=planted)
    assert done.returncode == 1
    assert "internal error: tree " in done.stdout
    assert "different files: plan and apply" in done.stdout
    assert "`pkgupdate apply plan.json` changes nothing" in done.stdout
    assert done.stdout.endswith("{'bad advice': 2, 'different files': 1, 'internal error': 1}\n")


def test_a_command_without_a_recipe_fails(history):
    done = try_commands(history, "git", planted={"polish": "do_nothing"})
    assert done.returncode == 1
    assert done.stderr == "no recipe in command_recipes.py: polish\n"
