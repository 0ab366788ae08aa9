"""The policy lines beside a reason: pasted into the policy, they make the same update clean."""

import re

import pytest
import yaml

from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import POLICY, Fork, config_map


def job(name="migrate", image="a:1", extra=""):
    return (
        f"apiVersion: batch/v1\nkind: Job\nmetadata: {{name: '{name}'}}\nspec:\n  template:\n"
        f"    spec:\n      containers: [{{name: c, image: '{image}'{extra}}}]\n"
    )


@pytest.mark.parametrize(
    ("version", "upstream", "local", "expected"),
    [
        ("v2.0.0", {"a.yaml": config_map(a=2)}, {}, "{check: major-version, then: ignore}"),
        ("v1.0.1", {"j.yaml": job(image="a:1.1")}, {}, "check: immutable-field, resource: "),
        (
            "v1.0.1",
            {"n.yaml": job("x[1]", extra=", securityContext: {privileged: true}")},
            {},
            "check: new-privileges, resource: ",
        ),
        ("v1.0.1", {"a.yaml": config_map(a=2)}, {"a.yaml": config_map(a=3)}, "path: data.a}"),
    ],
)
def test_the_printed_lines_accept_the_update(
    tmp_path,
    run,  # noqa: F811
    monkeypatch,
    version,
    upstream,
    local,
    expected,
):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": config_map(a=1), "j.yaml": job()}, "v1.0.0")
    fork.get("v1.0.0", local)
    fork.release(upstream, version)
    words = ("update", f"p@{version}", "--dry-run", "--format=markdown")
    lines = re.findall(r"(?m)^  - always [\w ]+: `(.*)`$", fork.ok(*words))
    assert expected in "".join(lines)

    policy = {}
    for line in lines:
        for key, entries in yaml.safe_load(line).items():
            policy.setdefault(key, []).extend(entries)
    fork.edit({"pkgupdate.yaml": POLICY + yaml.safe_dump(policy)})
    assert "**Verdict: clean.**" in fork.ok(*words)
