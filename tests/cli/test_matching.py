"""Heuristic matches in the JSON report and in the merge driver."""

import json
from pathlib import Path

import pytest

from pkgupdate.git.driver.run import main

BACKUP = "- database: scratch\n  schedule: 0 3 * * *\n  bucket: s3://backups\n"
TEXTS = {
    "original": BACKUP,
    "upstream": BACKUP.replace("scratch", "payments"),
    "local": f"{BACKUP}  encrypt: false\n",
}
SIDES = [f"--{side}={side}" for side in TEXTS]


@pytest.fixture(autouse=True)
def sides(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for side, text in TEXTS.items():
        Path(side).mkdir()
        Path(side, "a.yaml").write_text(text)


def test_the_report_names_the_pass_and_both_items(run) -> None:
    report = json.loads(run("merge", *SIDES, "--format", "json").out)
    assert [d["matchedBy"]["pass"] for d in report["decisions"]] == ["item-similar"] * 2
    [warning] = report["warnings"]
    assert "database=scratch" in warning["message"] and "database=payments" in warning["message"]


def test_exact_matching_fails_the_merge(run) -> None:
    command = "merge", *SIDES, "--on-conflict", "fail"
    assert (run(*command).code, run(*command, "--matching", "exact").code) == (0, 3)


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(("mode", "status"), [("heuristic", 0), ("exact", 1)])
def test_merge_driver_honours_the_matching_mode(
    mode: str, status: int, monkeypatch: pytest.MonkeyPatch, capsys
) -> None:
    monkeypatch.setenv("PKGUPDATE_MATCHING", mode)
    assert main(["original/a.yaml", "local/a.yaml", "upstream/a.yaml", "a.yaml"]) == status
    assert ("heuristic-match" in capsys.readouterr().err) is (status == 0)
