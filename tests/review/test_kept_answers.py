"""Answers outlive a reload, a tab and the server. Tried in a real browser."""

import signal

import pytest

from tests.support.browser import open_browser, reviewing, watched
from tests.support.example import git
from tests.support.program import run_alone

pytestmark = pytest.mark.slow

for library in ("jinja2", "starlette", "uvicorn"):
    pytest.importorskip(library, reason="the extra `review` is not installed")

PASSWORD = "kT9vQ2xw7LmB4zRd"


@pytest.fixture(scope="module")
def browser():
    with open_browser() as opened:
        yield opened


def files(replicas, password):
    named = "apiVersion: {}\nkind: {}\nmetadata:\n  name: {}\n".format
    return {
        "a.yaml": named("apps/v1", "Deployment", "api") + f"spec:\n  replicas: {replicas}\n",
        "b.yaml": named("apps/v1", "Deployment", "web") + f"spec:\n  replicas: {replicas}\n",
        "c.yaml": named("v1", "Secret", "login") + f"stringData:\n  password: {password}\n",
    }


@pytest.fixture
def collided(fork):
    """An update to v2 has three collisions."""
    fork.release(files(1, "changeme"), "v1")
    fork.release(files(2, "change-me-please"), "v2")
    fork.get("v1", files(5, "filled-in-later # set by the job"))
    return fork


def open_tab(browser, address):
    page, _ = watched(browser)
    page.goto(address)
    return page


def go_to(page, resource):
    page.locator("#list a", has_text=resource).click()
    page.get_by_role("heading", name=resource).wait_for()


def keep_local(page, resource):
    go_to(page, resource)
    page.get_by_role("button", name="Keep local", exact=True).click()
    page.locator("button[value=local][aria-pressed=true]").wait_for()


def type_value(page, resource, value):
    """Use only the keyboard on the resource's page."""
    go_to(page, resource)
    page.keyboard.press("n")
    page.locator("form.ask:focus-within").wait_for()
    page.keyboard.press("e")
    page.keyboard.press("Control+a")
    page.keyboard.type(value)
    page.keyboard.press("Tab")
    with page.expect_response("**/choose"):
        page.keyboard.press("Enter")


def apply(page):
    page.get_by_role("button", name="Apply").click()
    page.get_by_text("The update is written").wait_for()


def test_answers_survive_a_reload_a_closed_tab_and_a_timeout(browser, collided, isolated_home):
    with reviewing("p@v2", "--timeout=0.4", cwd=collided.local) as (process, address):
        page = open_tab(browser, address)
        keep_local(page, "Deployment api")
        page.reload()
        page.get_by_text("2 to review, 1 decided").wait_for()
        page.close(run_before_unload=True)
        assert any("the page was closed" in line for line in process.stderr)
        page = open_tab(browser, address)
        type_value(page, "Deployment web", "7")
        page.get_by_text("1 to review, 2 decided").wait_for()
        type_value(page, "Secret login", PASSWORD)
        page.get_by_text("No collisions to review").wait_for()
        said = "".join(process.communicate(timeout=60))
    assert "kept, but not applied: 2 answers" in said
    assert "typed again: 1 secret value" in said and "run the same command" in said
    assert git(collided.local, "status", "--short") == ""
    on_disk = [*collided.local.rglob("*"), *isolated_home.rglob("*")]
    stored = b"".join(file.read_bytes() for file in on_disk if file.is_file())
    assert b'"written": "7"' in stored and PASSWORD.encode() not in stored

    with reviewing("p@v2", cwd=collided.local) as (_, address):
        page = open_tab(browser, address)
        page.get_by_text("Restored from your last review: 2 answers").wait_for()
        type_value(page, "Secret login", PASSWORD)
        page.get_by_text("No collisions to review").wait_for()
        apply(page)
    assert "replicas: 5" in collided.read("a.yaml") and "replicas: 7" in collided.read("b.yaml")
    assert f"password: {PASSWORD} # set by the job" in collided.read("c.yaml")
    assert [*collided.local.rglob("*-answers"), *isolated_home.rglob("*-answers")] == []


def test_answer_returns_only_to_the_same_values(browser, collided):
    with reviewing("p@v2", cwd=collided.local) as (process, address):
        page = open_tab(browser, address)
        keep_local(page, "Deployment api")
        keep_local(page, "Deployment web")
        process.send_signal(signal.SIGINT)
        assert "kept, but not applied: 2 answers" in "".join(process.communicate(timeout=60))
    collided.edit({"a.yaml": files(6, "")["a.yaml"]})
    with reviewing("p@v2", cwd=collided.local) as (_, address):
        page = open_tab(browser, address)
        page.get_by_text("Left out, since the values differ now: 1 answer").wait_for()
        page.get_by_text("2 to review, 1 decided").wait_for()


def test_answer_returns_to_a_file_that_a_large_update_merges_late(browser, fork):
    def many(replicas):
        text = files(replicas, "")["b.yaml"]
        return {f"web{n:03}.yaml": text.replace("web", f"web{n:03}") for n in range(120)}

    fork.release(many(1), "v1")
    fork.release(many(2), "v2")
    fork.get("v1", dict([*many(5).items()][:12]))
    with reviewing("p@v2", cwd=fork.local) as (process, address):
        page = open_tab(browser, address)
        page.get_by_text("12 to review").wait_for()
        keep_local(page, "Deployment web011")
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=60)
    with reviewing("p@v2", cwd=fork.local) as (_, address):
        page = open_tab(browser, address)
        page.get_by_text("Restored from your last review: 1 answer").wait_for()
        page.get_by_text("11 to review, 1 decided").wait_for()


def test_outdated_tab_applies_nothing_that_it_did_not_show(browser, collided):
    with reviewing("p@v2", cwd=collided.local) as (_, address):
        first, second = open_tab(browser, address), open_tab(browser, address)
        keep_local(second, "Deployment web")
        first.get_by_role("button", name="Apply").click()
        notice = first.locator(".notice").inner_text()
        assert "Deployment web" in notice and "Nothing was done" in notice
        assert git(collided.local, "status", "--short") == ""
        first.get_by_text("2 to review, 1 decided").wait_for()
        apply(first)
    assert "replicas: 5" in collided.read("b.yaml")


@pytest.mark.parametrize("has_scripts", [True, False])
def test_rejected_value_stays_beside_the_reason(browser, collided, has_scripts):
    page, _ = watched(browser, java_script_enabled=has_scripts)
    with reviewing("p@v2", cwd=collided.local) as (_, address):
        page.goto(address)
        go_to(page, "Deployment web")
        page.locator("details.edit summary").click()
        page.locator("textarea").fill("ten")
        page.get_by_text("Take this value").click()
        # Without scripts, the address leads to the form instead.
        page.locator("textarea[aria-invalid=true]" + ":focus" * has_scripts).wait_for()
        assert page.locator("textarea").input_value() == "ten"
        assert page.locator("output.wrong").inner_text() == "this field needs a whole number"
        assert page.get_by_text("3 to review").is_visible()


def test_damaged_answers_are_named_and_left_alone(browser, collided, isolated_home):
    with reviewing("p@v2", cwd=collided.local) as (_, address):
        keep_local(open_tab(browser, address), "Deployment web")
    (file,) = [*collided.local.rglob("*-answers"), *isolated_home.rglob("*-answers")]
    file.write_text("{")
    done = run_alone("review", "p@v2", "--timeout=0.01", cwd=collided.local)
    assert "error[state-unusable]" in done.err and file.name in done.err
    assert file.read_text() == "{"
