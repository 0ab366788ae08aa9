"""Warnings about local files that no kustomization lists."""

from __future__ import annotations

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource


def kustomization(*files: str) -> str:
    return "kind: Kustomization\nresources:\n" + "".join(f"  - {file}\n" for file in files)


FILES: Files = {
    "kustomization.yaml": kustomization("base", "app.yaml"),
    "app.yaml": resource("app"),
    "base/kustomization.yaml": kustomization("one.yaml", "two.yaml"),
    "base/one.yaml": resource("one", "a: 1\n"),
    "base/two.yaml": resource("two", "a: 1\n"),
}
LATER: Files = {"kustomization.yaml": kustomization("app.yaml"), "app.yaml": resource("app")}
EDITED: Files = {"base/one.yaml": resource("one", "a: 2\n")}
OWN: Files = {
    "base/kustomization.yaml": kustomization("one.yaml", "two.yaml", "own.yaml"),
    "base/own.yaml": resource("own"),
}


@pytest.mark.parametrize(
    ("changes", "reported"),
    [({}, []), (EDITED, ["base/one.yaml"]), (OWN, ["base/kustomization.yaml"])],
)
def test_local_files_in_a_folder_that_upstream_deleted_are_reported(
    changes: Files, reported: list[str]
) -> None:
    result = merge(FILES, LATER, FILES | changes)
    assert [d.file for d in result.decisions if "lists this file" in d.note] == reported


def test_no_warning_if_upstream_has_the_same_problem() -> None:
    """A file that it names nowhere, or that is somewhere else."""
    unnamed = FILES | {"base/kustomization.yaml": kustomization("two.yaml")}
    moved = {path.replace("base/", "parts/"): text for path, text in FILES.items()}
    moved["kustomization.yaml"] = kustomization("parts", "app.yaml")
    for upstream in (unnamed, moved):
        assert not any(d.note for d in merge(FILES, upstream, FILES | EDITED).decisions)


def test_kpt_compat_adds_no_decision() -> None:
    result = merge(FILES, LATER, FILES | EDITED, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)
