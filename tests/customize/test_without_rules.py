"""A copy that declares no rules: the merge follows its edits, and reports what it guesses."""

import pytest

from tests.support.customized_copy import MIRROR, Copy, config_map, deployment, stops

VALUES = "image:\n  repository: {}\n  tag: {}\n"


def test_a_guessed_path_in_the_mirror_warns(copy: Copy) -> None:
    copy.publish("v1", {"a.yaml": deployment("agent", "docker.io/acme/agent:v1")})
    copy.publish("v2", {"a.yaml": deployment("agent", "ghcr.io/acme-io/agent:v2")})
    copy.get()
    copy.edit("a.yaml", "docker.io", MIRROR)
    report = copy.update("v2")
    assert stops(report) == ["unmirrored-image"]
    assert "--remember" in report["warnings"][0]["hint"]


@pytest.mark.parametrize(
    "text",
    [VALUES, deployment("a", "@:@").replace("{", "{{").replace("}", "}}").replace("@", "{}")],
)
@pytest.mark.parametrize(
    ("winner", "repository", "tag"),
    [
        ("rules", "r.io/hard/scan", "v2"),
        ("upstream", "acme/scan-alpine", "v2"),
        ("local", "r.io/hard/scan", "v1"),
    ],
)
def test_a_local_repository_stays_when_upstream_changes_only_the_tag(
    copy: Copy, text: str, winner: str, repository: str, tag: str
) -> None:
    for version in ("v1", "v2"):
        copy.publish(version, {"a.yaml": text.format("acme/scan-alpine", version)})
    copy.get()
    copy.edit("a.yaml", "acme/scan-alpine", "r.io/hard/scan")
    assert "collision" in stops(copy.update("v2", "--on-conflict", winner))
    assert copy.read("a.yaml").endswith("".join(text.format(repository, tag).splitlines(True)[-2:]))


def test_an_addition_in_the_old_namespace_does_not_hide_the_move(copy: Copy) -> None:
    def workloads(namespace: str, tag: str) -> str:
        return "---\n".join(deployment(name, f"e.com/{name}:{tag}", namespace) for name in "ab")

    other = config_map("other", "default")
    for tag in ("v1", "v2", "v3"):
        extra = [] if tag == "v1" else [config_map("extra")]
        copy.publish(tag, {"all.yaml": "---\n".join([other, *extra, workloads("lb", tag)])})
    copy.get()
    copy.local.commit({"p/all.yaml": other, "p/apps/own.yaml": workloads("sys", "v1")})
    copy.update("v2")
    differences = copy.run("diff", "p").out
    assert "deleted" not in differences
    assert "moved to apps/own.yaml" in differences
    copy.update("v3")
    assert copy.read("apps/own.yaml").count(":v3") == 2
    assert copy.read("apps/own.yaml").count("namespace: sys") == 2
