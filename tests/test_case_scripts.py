"""Run the shell scripts in testdata/cases. Each states what it expects; see testdata/README.md."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import conda_programs

CASES = Path(__file__).parents[1] / "testdata" / "cases"
SCRIPTS = sorted(CASES.glob("*/*.sh"))
PRELUDE = '. "$(dirname "$0")/../prelude.sh" || exit 2'
VARIANTS = ("sha256", "autocrlf")
GIT_FOLDERS = {
    "addresses-and-refs",
    "encrypted-files",
    "git-merges",
    "lock-and-files",
    "rendered-updates",
}
# Each takes five to ten times as long as most scripts.
LONG = {
    "background-maintenance-fails-job",
    "clean-label-on-review-commit",
    "followers-times-leaders",
    "render-time-stops-patch",
}


def as_parameter(script):
    marks = [pytest.mark.full] if script.stem in LONG else []
    return pytest.param(script, id=f"{script.parent.name}/{script.stem}", marks=marks)


def git_scripts_in_variants():
    """Each script that depends on how Git stores files; by default, every fortieth."""
    scripts = [script for script in SCRIPTS if script.parent.name in GIT_FOLDERS]
    for variant in VARIANTS:
        suitable = (
            script for script in scripts if f"not_under {variant} " not in script.read_text()
        )
        for number, script in enumerate(suitable):
            marks = [pytest.mark.full] if number % 40 else []
            name = f"{variant}:{script.parent.name}/{script.stem}"
            yield pytest.param(script, variant, id=name, marks=marks)


@pytest.mark.slow
@pytest.mark.parametrize("script", [as_parameter(script) for script in SCRIPTS])
def test_the_user_gets_what_the_script_expects(script, tmp_path, processes):
    run_script(script, tmp_path, os.environ.get("VARIANT", ""))


@pytest.mark.slow
@pytest.mark.parametrize(("script", "variant"), list(git_scripts_in_variants()))
def test_a_git_script_holds_in_other_kinds_of_repository(script, variant, tmp_path, processes):
    run_script(script, tmp_path, variant)


def run_script(script, tmp_path, variant):
    program = tmp_path / "pkgupdate"
    program.write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -m pkgupdate "$@"\n')
    program.chmod(0o755)
    variables = os.environ | {"PKG": str(program), "CONTROL": "", "VARIANT": variant}
    # A version manager's `python3` is a shell script, which starts slowly.
    variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{variables['PATH']}"
    for name in ("age", "gitea", "helm", "kustomize", "sops"):
        variables["PATH"] += f"{os.pathsep}{Path(conda_programs.program(name)).parent}"
    variables["NEW_GIT"] = conda_programs.program("git")
    done = subprocess.run(["bash", script], env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.integration
def test_every_script_reads_the_prelude():
    """Without it, a script would commit to the repository in which it is started."""
    assert SCRIPTS
    assert [script.name for script in SCRIPTS if PRELUDE not in script.read_text()] == []
