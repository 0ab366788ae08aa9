"""The waivers in a report: pasted into the named file, they make the same update clean."""

import json
import re
from importlib.resources import files

import pytest

from pkgupdate.verdict.reasons import REASONS, WAIVABLE
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import POLICY, Fork, config_map

FOLD = "<summary>Hold, decline, or accept"


def policy_block(markdown):
    (block,) = re.findall(r"(?s)```yaml\n(.*?)```", markdown)
    return block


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
    markdown = fork.ok(*words)
    assert "create `p/pkgupdate.yaml`" in markdown
    assert expected in policy_block(markdown)

    fork.edit({"pkgupdate.yaml": policy_block(markdown)})
    accepted = fork.ok(*words)
    assert "**Verdict: clean.**" in accepted
    assert FOLD not in accepted


def test_all_waivers_are_one_folded_block_for_the_existing_file(tmp_path, run, monkeypatch):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"j.yaml": job(), "a.yaml": config_map(a=1)}, "v1.0.0")
    policy = f"{POLICY}verdict: strict\n"
    fork.get("v1.0.0", {"pkgupdate.yml": policy, "a.yaml": config_map(a=3)})
    privileged = ", securityContext: {privileged: true, capabilities: {add: [SYS_ADMIN]}}"
    fork.release({"j.yaml": job(extra=privileged), "a.yaml": config_map(a=2)}, "v1.1.0")
    words = ("update", "p@v1.1.0", "--dry-run", "--format=markdown")
    unfolded, fold = fork.ok(*words).split(FOLD)
    assert "then: ignore" not in unfolded
    assert "to the lists in `p/pkgupdate.yml`" in fold
    assert all(words in fold for words in ("**Hold:**", "**Decline:**", "a required migration"))
    lines = policy_block(fold).splitlines()
    assert len(lines) == len(set(lines))

    fork.edit({"pkgupdate.yml": policy + policy_block(fold)})
    assert "**Verdict: clean.**" in fork.ok(*words)


def test_every_waivable_reason_says_what_the_team_gives_up():
    assert all(REASONS[name].cost for name in WAIVABLE)


@pytest.mark.parametrize("kind", ["ReportList", "UpdatePlan", "UpdateReport"])
def test_the_published_schemas_have_every_reason(kind):
    schema = json.loads((files("pkgupdate.report.schemas") / f"{kind}.json").read_text())
    verdict = schema.get("$defs", {}).get("verdict") or schema["properties"]["verdict"]
    reason = verdict["properties"]["reasons"]["items"]
    assert set(reason["properties"]["name"]["enum"]) == set(REASONS)
