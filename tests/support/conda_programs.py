"""Third-party programs from conda-forge that tests run.

`python tests/support/conda_programs.py` installs them into the user's cache with micromamba.
With a program's name, it installs only that program, and prints its path.
Tests never install them: they skip if a program is missing.
"""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from platformdirs import user_cache_path

from pkgupdate.util.locks import locked_file

PACKAGES = {
    "etcd": "etcd=3.4",
    "gh": "gh=2.102",
    "gitea": "gitea=1.25",
    "sshd": "openssh=10",
    "helm": "kubernetes-helm=4",
    "sops": "go-sops=3.13",
    "age": "age=1",
    "oras": "oras=1",
    "git": "git=2.56",
    "git2.31": "git=2.31",
    "kustomize": "kustomize=5.8",
    "kube-apiserver": "kubernetes-server=1.34",
    "kubectl": "kubernetes-client=1.34",
    "python3.14": "python=3.14",
    "python3.15": "python=3.15",
}
"""The conda-forge package of each program."""
_FILE_NAMES = {"git2.31": "git"}
CACHE = user_cache_path("pkgupdate-tests") / "conda"


def _prefix(name: str) -> Path:
    return CACHE / PACKAGES[name].replace("=", "-")


def program(name: str) -> str:
    """Return the path of an installed program, or skip the test."""
    if not (_prefix(name) / ".complete").exists():
        pytest.skip(f"{name} is not installed: run `python tests/support/conda_programs.py`")
    return str(_prefix(name) / "bin" / _FILE_NAMES.get(name, name))


def install(names: list[str]) -> None:
    """Install those of the programs that are missing."""
    if not shutil.which("micromamba"):
        sys.exit(f"error: micromamba is needed to install {', '.join(names)}")
    CACHE.mkdir(parents=True, exist_ok=True)
    with locked_file(CACHE / "lock", seconds=600):
        for name in names:
            prefix = _prefix(name)
            if not (prefix / ".complete").exists():
                shutil.rmtree(prefix, ignore_errors=True)
                options = ["--quiet", "--yes", "--override-channels", "--channel=conda-forge"]
                command = ["micromamba", "create", *options, f"--prefix={prefix}", PACKAGES[name]]
                subprocess.run(command, stdout=sys.stderr, check=True)
                (prefix / ".complete").touch()


if __name__ == "__main__":
    if sys.argv[1:]:
        install([sys.argv[1]])
        print(program(sys.argv[1]))
    else:
        install(list(PACKAGES))
