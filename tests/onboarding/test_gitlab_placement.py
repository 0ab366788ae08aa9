"""Our jobs join a GitLab pipeline without changing which of the team's jobs run and decide."""

import pytest
import yaml

from pkgupdate.onboarding.generated import marked
from pkgupdate.onboarding.gitlab.events import Answer, evaluate, events_of
from pkgupdate.onboarding.jobs import plan_jobs
from tests.support.upstream_repo import write_files

MAIN = ".gitlab-ci.yml"
REQUEST = '$CI_PIPELINE_SOURCE == "merge_request_event"'


def job(name="tests", **keys):
    return yaml.safe_dump({name: {"script": ["make"], **keys}})


def plan(folder, main, **others):
    write_files(folder, {MAIN: main, **{f"ci/{name}.yml": text for name, text in others.items()}})
    return plan_jobs(folder, "gitlab", "pkgupdate @ git+https://git.example.com/p.git@v0.7.0", ())


def our_jobs(planned):
    return yaml.safe_load(planned.texts[MAIN].partition("leaves it alone.")[2])


def kind_of_check(planned):
    check = our_jobs(planned)["check-packages"]
    if check["stage"] == ".post":
        return "either"
    return "request" if check["rules"][0]["if"].startswith(REQUEST) else "branch"


SWITCH = [
    {"if": REQUEST},
    {"if": "$CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS", "when": "never"},
    {"if": "$CI_COMMIT_BRANCH"},
]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("main", "kind"),
    [
        (job(), "branch"),
        (job(**{"except": ["merge_requests"]}), "branch"),
        (f"# merge_requests\n{job()}", "branch"),
        (job(rules=[{"if": REQUEST, "when": "never"}, {"when": "on_success"}]), "branch"),
        (job(only={"changes": ["a"]}), "branch"),
        ("workflow: {rules: [{if: $CI_COMMIT_BRANCH}]}\n" + job(only=["main"]), "branch"),
        (job(only=["merge_requests"]), "request"),
        (job(only=["merge_request"]) + job("lint"), "request"),
        ("workflow: {rules: [{when: always}]}\n" + job(**{"except": ["merge_request"]}), "branch"),
        (job(only=["main"]), "request"),
        (yaml.safe_dump({"workflow": {"rules": SWITCH[:1]}}), "request"),
        (job(rules=[{"when": "always"}]), "request"),
        (job(rules=[{"if": "$CI_MERGE_REQUEST_IID", "changes": ["a"]}]), "request"),
        (yaml.safe_dump({"workflow": {"rules": SWITCH}}) + job(), "request"),
        (job(".base", only=["merge_requests"]) + job(extends=".base"), "request"),
        (job(".a", rules=[{"if": REQUEST}]) + "b: {rules: [!reference [.a, rules]]}\n", "request"),
        (".a: &a {only: [merge_requests]}\nb: {<<: *a, script: [make]}\n", "request"),
        (job() + job("docs", rules=[{"if": REQUEST, "changes": ["docs/*"]}]), "either"),
        (job() + job("scan", rules=[{"if": "$SCAN"}]), "either"),
    ],
)
def test_the_check_joins_the_kind_of_pipeline_that_the_team_has(tmp_path, main, kind):
    assert kind_of_check(plan(tmp_path, main)) == kind


@pytest.mark.parametrize(
    ("main", "is_checked"),
    [
        (job(only=["main"]), False),
        (job(only=["main"]) + job("lint", rules=[{"if": "$CI_COMMIT_REF_NAME != 'main'"}]), False),
        (job(only=["main", "merge_requests"]), True),
        (job(only=["tags"]), True),
    ],
)
def test_a_request_from_the_default_branch_keeps_its_pipeline(tmp_path, main, is_checked):
    (rule,) = our_jobs(plan(tmp_path, main))["check-packages"]["rules"]
    request = events_of("main").request_from_default_branch
    variables = {**request.variables, "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME": "main"}
    assert evaluate(rule["if"], request._replace(variables=variables)) is Answer.of(is_checked)


@pytest.mark.integration
@pytest.mark.parametrize("include", ["ci/a.yml", "[{local: /ci/a.yml}]", "ci/*.yml", "'**.yml'"])
def test_jobs_and_stages_come_from_local_includes(tmp_path, include):
    first = "include: ci/b.yml\nstages: [validate, rollout]\n"
    tests = job(stage="validate", only=["merge_requests"])
    planned = plan(tmp_path, f"include: {include}\n", a=first, b=tests)
    assert kind_of_check(planned) == "request"
    assert {each["stage"] for each in our_jobs(planned).values()} == {"rollout"}


@pytest.mark.parametrize(
    ("main", "reason"),
    [
        ("include: {template: Jobs/SAST.gitlab-ci.yml}\n", "includes a template"),
        ("include: {project: a/b, file: c.yml}\n", "includes a project"),
        ("include: https://example.com/ci.yml\n", "includes a file"),
        ("include: ci/absent.yml\n", "ci/absent.yml is missing"),
        ("include: [{local: ci/a.yml, rules: [{if: $A}]}]\n", "`stages` comes from an include"),
        (job(extends=".absent"), ".absent is not a job"),
        (job(extends="tests"), "tests is not a job"),
        ("a: {rules: &a [*a]}\n", "refers to itself"),
        (job(only=["merge_requests"]) + job("notify", stage=".post"), "notify may then run"),
    ],
)
def test_what_is_unclear_changes_nothing_and_says_why(tmp_path, main, reason):
    planned = plan(tmp_path, main, a="stages: [a]\n")
    assert not planned.texts and MAIN in planned.printed
    assert reason in planned.notes[0]


def test_only_our_schedule_starts_the_bot_and_a_note_names_what_else_it_starts(tmp_path):
    planned = plan(tmp_path, job("deploy", only=["main"]) + job(only=["merge_requests"]))
    assert "$PACKAGE_UPDATES" in our_jobs(planned)["update-packages"]["rules"][0]["if"]
    assert any("may also start deploy;" in note for note in planned.notes)


def test_the_jobs_of_an_earlier_release_are_upgraded_in_their_place(tmp_path):
    earlier = marked(job("check-packages", stage="lint") + job("update-packages", stage="lint"))
    planned = plan(tmp_path, f"include: {{project: a/b, file: c.yml}}\n{earlier}")
    check, update = our_jobs(planned).values()
    assert (check["stage"], update["stage"], "rules" in check) == ("lint", "lint", False)
    assert any("PACKAGE_UPDATES=true" in note for note in planned.notes)


def test_a_final_block_scalar_keeps_its_value(tmp_path):
    planned = plan(tmp_path, "a:\n  script: |+\n    make\n")
    assert yaml.safe_load(planned.texts[MAIN])["a"] == {"script": "make\n"}


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH", Answer.NO),
        ("$CI_COMMIT_BRANCH == 'staging'", Answer.MAYBE),
        ("$CI_COMMIT_TAG == null && ${CI_COMMIT_BRANCH} != ''", Answer.YES),
        ("$CI_COMMIT_BRANCH || $CI_COMMIT_TAG && $OWN", Answer.YES),
        ("($CI_COMMIT_BRANCH || $OWN) && $CI_COMMIT_TAG", Answer.NO),
        ("$CI_PIPELINE_SOURCE =~ /^(web|PUSH)$/i", Answer.YES),
        ("$CI_PIPELINE_SOURCE !~ /merge_request/", Answer.YES),
        ("$CI_COMMIT_TAG =~ /^v\\d+/", Answer.MAYBE),
        ("$CI_COMMIT_BRANCH &&", Answer.MAYBE),
        ("(" * 1000, Answer.MAYBE),
    ],
)
def test_an_expression_for_a_push_to_a_branch(expression, expected):
    assert evaluate(expression, events_of("main").branch_push) is expected
