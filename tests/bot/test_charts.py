"""A chart's date, release notes and secrets, from a Helm repository on loopback."""

import re

import pytest

from tests.support.forks import config_map
from tests.support.helm_repository import helm_repository
from tests.support.registry_fixtures import programs

__all__ = ["programs"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("programs")]
WORDS = ("chart", "--auto-merge=squash", "--minimum-release-age=3d")


def test_a_chart_waits_for_the_date_in_its_index(runner, host, tmp_path):
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", config_map(a=1))
        runner.ok("get", "--chart", f"{charts.url}/app@1.0.0", "chart")
        runner.push({})
        changes = "annotations: {artifacthub.io/changes: '- Warms the pot'}\n"
        index = charts.publish("1.0.1", config_map(a=2), metadata=changes).with_name("index.yaml")
        assert "1.0.1 reaches the minimum release age" in runner.job(*WORDS)

        index.write_text(re.sub("created: .*", "created: 2020-01-02T03:04:05Z", index.read_text()))
        assert "1 merging" in runner.job(*WORDS)
        assert "> - Warms the pot" in host.requests[0].body


def test_a_generated_secret_is_not_pushed(runner, host, tmp_path):
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: app}\n"
    generated = secret + "stringData:\n  key: k{{ randAlphaNum 20 }}\n"
    with helm_repository(tmp_path) as charts:
        charts.publish("1.0.0", config_map(a=1))
        runner.ok("get", "--chart", f"{charts.url}/app@1.0.0", "chart")
        runner.push({})
        charts.publish("1.0.1", generated, name="new.yaml")
        assert "secret-in-commit" in runner.job("chart", code=1)
    assert not host.requests and not runner.pushed("up-*")
