"""A rule in the policy of a single-file package reaches no other package without a review."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from tests.support.command_fixtures import fork
from tests.support.forks import POLICY, config_map

__all__ = ["fork"]

RULE = POLICY + "customize:\n  labels:\n    owner: storage\n"


@pytest.fixture
def team(fork):
    fork.release({"a.yaml": config_map(k=1)}, "v1.0.0")
    fork.ok("get", f"{fork.address}@v1.0.0", "infra/dns")
    Path("infra/a.yaml").write_text(config_map(k=1))
    fork.ok("adopt", "infra/a.yaml", f"{fork.address}/a.yaml@v1.0.0")
    return fork


def update(team, policy_file):
    Path(policy_file).write_text(RULE)
    team.edit({})
    report = json.loads(team.ok("update", "infra/dns", "--format=json"))
    assert "owner: storage" in Path("infra/dns/a.yaml").read_text()
    return report["verdict"]["reasons"]


def test_the_rule_needs_a_review_and_the_advice_removes_it(team):
    (reason,) = update(team, "infra/pkgupdate.policy")
    assert "label owner: storage from infra/pkgupdate.policy" in reason["message"]
    subprocess.run(re.search("`(git mv .*)`", reason["message"])[1], shell=True, check=True)
    team.edit({})
    team.ok("update", "infra/dns")
    assert "storage" not in Path("infra/dns/a.yaml").read_text()
    team.ok("update", "infra/a.yaml")
    assert "owner: storage" in Path("infra/a.yaml").read_text()


@pytest.mark.parametrize("policy_file", ["pkgupdate.yaml", "infra/dns/pkgupdate.yaml"])
def test_a_rule_of_the_repository_or_of_the_package_needs_none(team, policy_file):
    assert update(team, policy_file) == []
