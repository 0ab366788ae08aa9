"""Whole sequences of commands, as shell scripts. Each script states what it expects."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import conda_programs

CASES = Path(__file__).parents[1] / "testdata" / "cases"
SCRIPTS = sorted(CASES.glob("*/*.sh"))
# Each takes five to ten times as long as most scripts.
LONG = {
    "background-maintenance-fails-job",
    "clean-label-on-review-commit",
    "followers-times-leaders",
    "render-time-stops-patch",
}


@pytest.mark.slow
@pytest.mark.parametrize(
    "script",
    [pytest.param(s, id=s.stem, marks=[pytest.mark.full] * (s.stem in LONG)) for s in SCRIPTS],
)
def test_the_user_gets_what_the_script_expects(script, tmp_path, processes):
    program = tmp_path / "pkgupdate"
    program.write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -m pkgupdate "$@"\n')
    program.chmod(0o755)
    variables = {k: v for k, v in os.environ.items() if not k.startswith(("PKGUPDATE_", "GIT_"))}
    variables |= {"PKG": str(program), "PKGUPDATE_LOOK_UP_RELEASES": "false"}
    # A version manager's `python3` is a shell script, which starts slowly.
    variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{variables['PATH']}"
    for name in ("gitea", "helm", "kustomize", "sops"):
        variables["PATH"] += f"{os.pathsep}{Path(conda_programs.program(name)).parent}"
    done = subprocess.run(["bash", script], env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
