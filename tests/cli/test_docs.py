"""The examples and settings in the manual match the program."""

import re
from pathlib import Path

from pkgupdate.settings.policy_file import read_policy_file
from pkgupdate.settings.table import SETTINGS
from tests.support.extras import needs_cel

ROOT = Path(__file__).parents[2]


def blocks(document: str, language: str) -> list[str]:
    return re.findall(rf"```{language}\n(.*?)```", (ROOT / document).read_text(), re.DOTALL)


@needs_cel
def test_documented_policy_example_is_valid(tmp_path: Path) -> None:
    text, rules = blocks("docs/policy.md", "yaml")
    (tmp_path / "pkgupdate.yaml").write_text(text + rules)
    policy = read_policy_file(tmp_path)
    assert policy is not None
    assert policy.values == {"on_conflict": "fail"}
    assert len(policy.protected) == 2
    assert len(policy.schema) == 2
    assert len(policy.rules) == 4


def test_every_setting_is_documented() -> None:
    text = (ROOT / "docs" / "policy.md").read_text()
    for setting in SETTINGS:
        flag = "--" + setting.name.replace("_", "-")
        row = next(line for line in text.splitlines() if line.startswith(f"| {setting.key} |"))
        assert (f"`{flag}`" in row) is setting.has_flag
        assert f"`{setting.env_variable}`" in row
        assert all(choice in row for choice in setting.choices)
        assert row.endswith(("| both |",) if setting.where == "policy" else ("| user's file |",))
