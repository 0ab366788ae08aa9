"""A hook says only what is news, and does no work for a merge without packages."""

import sys

import pytest

from pkgupdate.git.hooks.run import run_hook
from tests.git.git_repository import Repository
from tests.support.forks import POLICY, config_map

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    envFrom:
    - configMapRef:
        name: cm
"""
BASE = {
    "shop/Kptfile": KPTFILE,
    "shop/pod.yaml": POD,
    "shop/cm.yaml": config_map(k=1),
    "prod/kustomization.yaml": "resources:\n- ../shop/pod.yaml\npatches:\n- path: patch.yaml\n",
    "prod/patch.yaml": "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n",
}


@pytest.mark.parametrize(
    ("ours", "is_news"),
    [
        ({"README": "text\n"}, False),
        ({"dev/patch.yaml": BASE["prod/patch.yaml"]}, False),
        ({"shop/own.yaml": config_map("own", k=1)}, True),
        ({"prod/patch.yaml": BASE["prod/patch.yaml"] + "  labels: {a: b}\n"}, True),
        ({"pkgupdate.yaml": POLICY}, True),
    ],
)
def test_warnings_need_a_change_of_ours_that_concerns_the_package(
    repository: Repository, ours: dict[str, str], is_news: bool
) -> None:
    warnings = merge_a_dangling_reference(repository, BASE, ours)
    assert ("dangling-reference" in {warning.check for warning in warnings}) == is_news


def test_warning_that_the_policy_makes_fail_always_blocks(repository: Repository) -> None:
    policy = f"{POLICY}warnings:\n- check: dangling-reference\n  then: fail\n"
    base = {**BASE, "shop/pkgupdate.yaml": policy}
    (warning,) = merge_a_dangling_reference(repository, base, {"README": "text\n"})
    assert warning.is_fatal


def merge_a_dangling_reference(repository: Repository, base, ours):
    repository.commit("base", base)
    repository.git("switch", "-qc", "theirs")
    repository.git("rm", "-q", "shop/cm.yaml")
    repository.commit("theirs")
    repository.git("switch", "-q", "main")
    repository.commit("ours", ours)
    repository.git("merge", "--no-commit", "theirs")
    return run_hook(directory=repository.path).warnings


def test_merge_without_packages_loads_neither_the_commands_nor_yaml(repository: Repository) -> None:
    repository.commit("base", dict(BASE))
    repository.git("switch", "-qc", "theirs")
    repository.commit("theirs", {"notes.yaml": "a: 1\n"})
    repository.git("switch", "-q", "main")
    repository.git("merge", "--no-commit", "--no-ff", "theirs")
    script = (
        "import sys; from pkgupdate.cli import main;"
        "print(main(['hook', 'run', 'pre-commit']), {'typer', 'yaml'} & sys.modules.keys())"
    )
    assert repository.run(sys.executable, "-c", script).stdout == "0 set()\n"
