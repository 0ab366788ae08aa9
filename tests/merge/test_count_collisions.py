"""The tool that counts collisions, on a repository with two versions of one package."""

import subprocess
import sys
from pathlib import Path

import pytest

TOOL = Path(__file__).parents[2] / "tools" / "count_collisions.py"
KPTFILE = """apiVersion: kpt.dev/v1
kind: Kptfile
pipeline:
  mutators:
    - image: gcr.io/kpt-fn/apply-setters:v0.2
      configMap:
        team: web
"""


@pytest.mark.usefixtures("processes")
def test_collisions_are_counted_with_and_without_each_rule(tmp_path: Path) -> None:
    def git(*words: str) -> None:
        who = ("-c", "user.name=a", "-c", "user.email=a@example.com")
        subprocess.run(["git", *who, *words], cwd=tmp_path, check=True, capture_output=True)

    git("init")
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/Kptfile").write_text(KPTFILE)
    for version in ("1", "2"):
        text = (
            "apiVersion: x.io/v1\nkind: Web\n"
            f"image: docker.io/shop:{version}\nteam: web-{version} # kpt-set: ${{team}}-{version}\n"
        )
        (tmp_path / "shop/web.yaml").write_text(text)
        git("add", ".")
        git("commit", "--message", version)
    command = [sys.executable, str(TOOL), str(tmp_path)]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    assert "1 updates, 0 collisions with all rules, 2 with none" in done.stdout
    assert "| `image-parts` | 1 | 1 |" in done.stdout
    assert "| `derived` | 1 | 1 |" in done.stdout
    assert "| `order` | 0 | 0 |" in done.stdout
