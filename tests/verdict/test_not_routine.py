"""Under the strict verdict, a patch is clean only if all that it deploys is routine."""

import json

import pytest

from tests.support.forks import POLICY, config_map

STRICT = f"{POLICY}verdict: strict\n"


def reasons(fork, version="v1.0.1"):
    report = json.loads(fork.ok("update", f"p@{version}", "--dry-run", "--format=json"))
    return [reason["name"] for reason in report["verdict"]["reasons"]]


def waiver(check, resource="*"):
    return f"{STRICT}warnings: [{{check: {check}, resource: '{resource}', then: ignore}}]\n"


@pytest.mark.parametrize(
    ("version", "policy", "edits", "expected"),
    [
        ("v1.0.1", POLICY, {}, []),
        ("v1.0.1", STRICT, {}, ["not-routine"]),
        ("v1.0.1", waiver("not-routine", "ConfigMap/cm"), {}, []),
        ("v1.0.1", waiver("not-routine", "ConfigMap/other"), {}, ["not-routine"]),
        ("v1.0.1", f"{STRICT}protect: [{{resource: ConfigMap/cm, path: data.a}}]\n", {}, []),
        ("v1.0.1", STRICT, {"a.yaml": config_map(a="own")}, ["collision"]),
        ("v1.1.0", STRICT, {}, ["minor-version"]),
        ("v1.1.0", waiver("minor-version"), {}, ["not-routine"]),
    ],
)
def test_a_changed_setting(fork, version, policy, edits, expected):
    fork.release({"a.yaml": config_map(a="old")}, "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": policy, **edits})
    fork.release({"a.yaml": config_map(a="new")}, version)
    assert reasons(fork, version) == expected


def test_the_first_screen_names_the_change(fork):
    fork.release({"a.yaml": config_map(a="old")}, "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": STRICT})
    fork.release({"a.yaml": config_map(a="new")}, "v1.0.1")
    text = fork.ok("update", "p@v1.0.1", "--dry-run", "--format=markdown")
    assert (
        "**Not routine:** ConfigMap cm: `data.a` changes from `old` to `new`"
        in text.partition("<details>")[0]
    )


def test_a_waived_file_that_steers_a_tool_gets_no_second_reason(fork):
    fork.release({"a.yaml": config_map(a="old")}, "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": waiver("tool-file")})
    fork.release({".sourceignore": "*.md\n"}, "v1.0.1")
    assert reasons(fork) == []


def test_the_releases_own_number_is_routine_in_a_build(fork):
    files = {"a.yaml": config_map(a="p-1.0.0"), "kustomization.yaml": "resources: [a.yaml]\n"}
    fork.release(files, "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": waiver("not-checked")})
    fork.release({"a.yaml": config_map(a="p-1.0.1")}, "v1.0.1")
    assert reasons(fork) == []


@pytest.mark.parametrize("text", ["- " * 40 + "deep", "<!-- open"], ids=["nesting", "comment"])
def test_notes_that_the_parser_cannot_finish_are_unread(fork, text):
    fork.release({"a.yaml": config_map(a="old")}, "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": STRICT})
    fork.release({"../CHANGELOG.md": f"## v1.0.1\n\n{text}\n\n- A fix.\n"}, "v1.0.1")
    assert reasons(fork) == ["not-checked"]


def test_a_collision_does_not_hide_the_change_of_a_different_variable(fork):
    def pod(first, second):
        env = f"[{{name: A, value: {first}}}, {{name: B, value: {second}}}]"
        spec = f"{{template: {{spec: {{containers: [{{name: web, env: {env}}}]}}}}}}"
        head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}"
        return {"a.yaml": f"{head}\nspec: {spec}\n"}

    fork.release(pod("old", "old"), "v1.0.0")
    fork.get("v1.0.0", {"pkgupdate.yaml": STRICT, **pod("own", "old")})
    fork.release(pod("new", "new"), "v1.0.1")
    lines = fork.ok("update", "p@v1.0.1", "--dry-run", "--format=markdown").splitlines()
    (line,) = (line for line in lines if "**Not routine:**" in line)
    assert "name=B" in line
    assert "name=A" not in line
