"""Map keys that one side renamed while the other edited the value."""

import pytest

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.policy_rules import PolicyRule, Then
from tests.merge.helpers import merge

OLD = """\
jobs:
  build:
    image: corp/make:1
    script: make all
    retry: 1
  test:
    image: corp/make:1
    script: make check
"""
EDITED = OLD.replace("retry: 1", "retry: 3 # flaky").replace("  build", "  # ours\n  build")
NAMED = OLD.replace("  build:", "  compile:")


@pytest.mark.parametrize(
    "theirs",
    [
        pytest.param(NAMED, id="renamed"),
        pytest.param(NAMED.replace("corp/make:1", "corp/make:2", 1), id="with-a-different-tag"),
        pytest.param(NAMED.replace("    retry", "    needs: lint\n    retry"), id="grown"),
        pytest.param(NAMED.replace("  compile:", "  'compile':"), id="in-quotes"),
    ],
)
def test_edits_follow_a_map_to_its_new_key(theirs: str) -> None:
    expected = theirs.replace("retry: 1", "retry: 3 # flaky").replace("'compile'", "compile")
    for upstream, local in ((theirs, EDITED), (EDITED, theirs)):
        merged = merge(OLD, upstream, local)
        assert not merged.collisions
        assert merged.text.replace("'compile'", "compile") == expected.replace(
            "  compile", "  # ours\n  compile"
        )
        assert Rule.ITEM_RENAMED in {decision.rule for decision in merged.decisions}
        assert merge(upstream, upstream, merged.text).text == merged.text


def test_comments_alone_follow_a_map_to_its_new_key() -> None:
    noted = OLD.replace("make all", "make all # kpt-set: ${all}")
    for upstream, local in ((NAMED, noted), (noted, NAMED)):
        merged = merge(OLD, upstream, local)
        assert merged.text == noted.replace("build", "compile")


def test_renamed_job_is_matched_despite_newer_action_versions() -> None:
    before = "jobs:\n  build:\n    steps:\n    - uses: actions/checkout@v4\n    - run: make all\n"
    after = before.replace("build", "compile").replace("v4", "v5")
    assert merge(before, after, f"{before}    - run: ours\n").text == f"{after}    - run: ours\n"


def test_a_key_keeps_its_local_style() -> None:
    local = '{"jobs": {"build": {"run": "make all", "on": "push to main", "retry": 3}}}\n'
    original = local.replace("3", "1")
    merged = merge(original, original.replace("build", "compile"), local)
    assert merged.text == local.replace("build", "compile")


def test_nested_keys_can_be_renamed_too() -> None:
    before = "main:\n  reload: 'true'\n  parts:\n    main: {image: shop/web:1, zone: UTC}\n"
    after = before.replace("\n    main", "\n    app").replace("main:\n  r", "web:\n  r")
    local = before.replace("UTC", "CET")
    assert merge(before, after, local).text == after.replace("UTC", "CET")


@pytest.mark.parametrize(
    ("local", "expected"),
    [
        pytest.param(EDITED.replace("  build:", "  compile:"), "kept", id="the-same"),
        pytest.param(OLD.replace("  build:", "  assemble:"), "collision", id="a-different-one"),
    ],
)
def test_key_renamed_by_both_sides_appears_once(local: str, expected: str) -> None:
    merged = merge(OLD, NAMED, local)
    assert merged.text == local.replace("assemble", "compile")
    assert {decision.kind for decision in merged.decisions} - {"agreed"} == {expected}


OTHERS = {
    "different value": (
        "web: {host: dev.io, run: make all}",
        "db: {host: stage.io, run: make all}",
    ),
    "different value of one field": (
        "web: {host: dev.io, run: make all, as: nobody}",
        "db: {host: stage.io, run: make all, as: nobody}",
    ),
    "only numbers": ("web: {port: 80, size: 3}", "db: {port: 80, size: 3}"),
    "a single word": ("web: {log: info, size: 3}", "db: {log: info, size: 3}"),
    "a map around it": (
        "webImage: {repository: corp/web, pull: if not there}",
        "web: {image: {repository: corp/web, pull: if not there}}",
    ),
    "different tag of an image alone": (
        "web: {image: k/x:1, size: 3}",
        "db: {image: k/x:2, size: 3}",
    ),
    "mostly deleted": ("web: {run: make all, a: 1, b: 2, c: 3}", "db: {run: make all}"),
    "fields of a type": (
        "livenessProbe: {path: /health, by: http}",
        "readinessProbe: {path: /health, by: http}",
    ),
    "two added keys": ("web: {run: make all}", "db: {run: make all}\nqueue: {run: make all}"),
    "content that other keys share": (
        "web: {run: make all, size: 3}\nold: {run: make all}",
        "db: {run: make all, size: 3}\nold: {run: make all}",
    ),
    "a scalar": ("web: make all of it", "db: make all of it"),
}


@pytest.mark.parametrize("name", OTHERS)
def test_ambiguous_key_rename_is_not_guessed(name: str) -> None:
    before, after = OTHERS[name]
    local = before.replace("}", ", own: 1}", 1) if "{" in before else before + " and more"
    merged = merge(before, after, local)
    assert [str(decision.rule) for decision in merged.collisions] == ["delete-edit"]
    assert local.partition("\n")[0] in merged.text


@pytest.mark.parametrize(
    ("more", "is_reference"),
    [
        ("needs: build", True),
        ("needs: [lint, build]", True),
        ("needs: [{job: build, artifacts: true}]", True),
        ("if: needs.build.result == 'success'", True),
        ("run: echo ${{ needs.build.outputs.tag }}", True),
        ("run: echo ${{ needs['build'].outputs.tag }}", True),
        ("run: npm run build", False),
        ("environment: build", False),
        ("needs: build-docs", False),
    ],
)
def test_a_locally_referenced_job_is_kept(more: str, *, is_reference: bool) -> None:
    merged = merge(OLD, NAMED, f"{EDITED}  deploy:\n    {more}\n")
    rules = [str(decision.rule) for decision in merged.collisions]
    assert rules == (["delete-edit"] if is_reference else [])


@pytest.mark.parametrize(
    ("more", "is_reference"),
    [
        ("controller: main", True),
        ("mounts: {main: [{path: /data}]}", True),
        ("url: 'http://main:8080/'", True),
        ("url: 'https://main.corp'", False),
        ("args: [$(main)]", True),
        ("text: the main thing", False),
    ],
)
def test_any_value_may_reference_an_item_of_an_unknown_kind(
    more: str, *, is_reference: bool
) -> None:
    before = "controllers:\n  main: {run: make all, size: 3}\nrest:\n  a: b\n"
    after = before.replace("main", "web")
    merged = merge(before, after, f"{before.replace('3', '4')}  {more}\n")
    rules = [str(decision.rule) for decision in merged.collisions]
    assert rules == (["delete-edit"] if is_reference else [])


@pytest.mark.parametrize("pattern", ["jobs.build", "jobs.build.retry"])
def test_protected_key_is_not_renamed(pattern: str) -> None:
    policy = Policy(protected=(Target("*", parse_pattern(pattern)),))
    merged = merge(OLD, NAMED, EDITED, policy)
    assert merged.text == EDITED
    assert "withheld protected jobs.build" in merged.summaries


def test_kpt_compat_does_not_detect_key_renames() -> None:
    merged = merge(OLD, NAMED, EDITED, Policy(kpt_compat=True))
    assert "retry: 1\n" in merged.text
    assert "retry: 3" not in merged.text


@pytest.mark.parametrize("reads_path", [False, True])
def test_a_rename_waits_if_any_policy_rule_may_read_the_path(*, reads_path: bool) -> None:
    never = PolicyRule("never", lambda _: False, Then.WITHHOLD, may_read_path=False)
    rules = (never, never._replace(may_read_path=reads_path))
    assert ("build:" in merge(OLD, NAMED, EDITED, Policy(rules=rules)).text) is reads_path
