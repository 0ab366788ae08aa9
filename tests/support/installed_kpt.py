"""The kpt on PATH. Tests pass with 1.0.0-beta.56 and with later versions."""

import shutil
import subprocess
from functools import cache

import pytest

needs_kpt = pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")


@cache
def is_beta_56():
    """A kpt that was built from source calls its version `unknown`."""
    done = subprocess.run(["kpt", "version"], capture_output=True, text=True, check=True)
    return "1.0.0-beta.56" in done.stdout


def by_version(*, beta_56, later):
    """Return the result that the installed kpt gives."""
    return beta_56 if is_beta_56() else later
