"""The prompt, `choose` and the review page write what they offered, and so the same bytes."""

import json
import random
import shutil
import textwrap

import pytest
import yaml

from pkgupdate.cli import ask, console
from pkgupdate.document.values import MISSING, to_plain
from pkgupdate.report.report import ItemCache
from pkgupdate.review.content import element_id
from pkgupdate.review.questions import KEYS, questions_about
from tests.support.browser import open_browser, reviewing
from tests.support.upstream_repo import plan_folder

pytestmark = pytest.mark.slow

SECRET = "hunter2"


def words(rng):
    return [f"w{rng.randrange(10**6)}" for _ in range(3)]


def short(rng):
    return "value", words(rng)


def long_line(rng):
    return "value", [" ".join([word] * 120) for word in words(rng)]


def deleted(rng):
    original, edited, _ = words(rng)
    lines = "".join(f"line {number}\n" for number in range(rng.choice([0, 40])))
    sides = rng.sample([MISSING, f"{lines}{edited}"], 2)
    return "value", [f"{lines}{original}", *sides]


def added(rng):
    return "value", [MISSING, *words(rng)[1:]]


def edited_lines(rng):
    size = rng.choice([1, 40])
    return "script", [f"first\n{f'{word} runs{chr(10)}' * size}last\n" for word in words(rng)]


def added_lines(rng):
    _, theirs, ours = words(rng)
    return "script", [f"first\n{line}last\n" for line in ("", f"{theirs}\n", f"{ours}\n")]


def added_flags(rng):
    return "args", [MISSING, *([f"--{word}"] for word in words(rng)[1:])]


def image(rng):
    names = ["quay.io", rng.choice(["quay.io", "ghcr.io"]), rng.choice(["quay.io", "mirror.corp"])]
    return "image", [f"{name}/shop/web:v1.{n}.0" for n, name in enumerate(names)]


def split_image(rng):
    pairs = (reference.split(":") for reference in image(rng)[1])
    return "chart", [{"repository": name, "tag": tag, "other": "same"} for name, tag in pairs]


def password(rng):
    return "password", [f"{SECRET}{word}A9!" for word in words(rng)]


KINDS = [short, long_line, deleted, added, edited_lines, added_lines, added_flags, image]
KINDS += [split_image, password]


def entry(key, value):
    if value is MISSING:
        return ""
    if isinstance(value, str) and value.endswith("\n"):
        return f"  {key}: |\n{textwrap.indent(value, '    ')}"
    return textwrap.indent(yaml.safe_dump({key: value}, width=10**6), "  ")


def generate(rng):
    """Return the files of three versions, in which each resource has one collision."""
    versions = [{}, {}, {}]
    for number, kind in enumerate(rng.sample(KINDS, len(KINDS))):
        key, values = kind(rng)
        head = (
            f"apiVersion: example.org/v1\nkind: App\nmetadata:\n  name: r{number}\nspec:\n  a: b\n"
        )
        for files, value in zip(versions, values, strict=True):
            files[f"r{number}.yaml"] = head + entry(key, value)
    for files, word in zip(versions, words(rng), strict=True):
        head = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n"
        files["s.yaml"] = f"{head}  key: {SECRET}{word}\n"
    for files, text in zip(versions, added_lines(rng)[1], strict=True):
        files["notes.txt"] = text
    return versions


def contents(package):
    return {path.name: path.read_text() for path in package.iterdir()}


def assert_written(question, answer, files):
    """Check the files against an offer, with a parser that is not ours."""
    decision = question.decision
    (unmasked,) = questions_about([question.whole], ItemCache(shows_secrets=True))
    offered = unmasked.offers[answer].value
    if decision.file.endswith(".txt"):
        assert files[decision.file] == f"first\n{offered}last\n"
        return
    section, key = decision.path[:2]
    written = yaml.safe_load(files[decision.file])[section].get(key, MISSING)
    if decision.is_about_lines:
        assert written == f"first\n{offered}last\n"
    elif key == "chart":
        fields = offered if isinstance(offered, dict) else {decision.path[-1]: offered}
        assert fields.items() <= written.items()
    else:
        assert written == (offered if offered is MISSING else to_plain(offered))


def answer_in_terminal(fork, monkeypatch, answers, *command):
    """Answer each question in turn, and return the screens."""
    screens, typed = [[]], iter(answers.values())

    def read(_prompt):
        screens.append([])
        return KEYS[next(typed)]

    dialog = ask.Dialog(read, lambda line: screens[-1].append(line), lambda _: None)
    monkeypatch.setattr(ask, "terminal_dialog", lambda: dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    fork.ok(*command)
    return screens[:-1]


def answer_in_browser(browser, folder, answers):
    """Press the button of each answer, and return the text that was offered beside it."""
    page, offered = browser.new_page(), {}
    with reviewing("p@v2", cwd=folder) as (_, address):
        page.goto(address)
        for key, answer in answers.items():
            page.locator("#resources a", has_text=key[0]).click()
            form = page.locator(f"#d{element_id(key)}")
            form.wait_for()
            assert SECRET not in page.content()
            offered[key] = form.locator(f"dd[data-answer={answer}]").all_text_contents()
            form.locator(f"button[value={answer}]").click()
            form.locator(f"button[value={answer}][aria-pressed=true]").wait_for()
        page.get_by_role("button", name="Apply").click()
        page.get_by_text("The update is written").wait_for()
    page.close()
    return offered


@pytest.fixture(scope="module")
def browser():
    with open_browser() as opened:
        yield opened


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.sweep(1)
def test_every_front_end_writes_what_it_offered(seed, fork, browser, monkeypatch, tmp_path):
    rng = random.Random(seed)
    original, upstream, local = generate(rng)
    fork.release(original, "v1")
    fork.get("v1", local)
    fork.release(upstream, "v2")
    package = fork.local / "p"
    questions = questions_about(plan_folder(package, ref="v2").collisions, ItemCache())
    assert len(questions) == len(original)

    def random_answers():
        return {q.decision.key: rng.choice([*q.offers]) for q in questions}

    answers = random_answers()
    shutil.copytree(fork.local, tmp_path / "reviewed")
    offered = answer_in_browser(browser, tmp_path / "reviewed", answers)
    screens = answer_in_terminal(fork, monkeypatch, answers, "update", "p@v2", "--on-conflict=ask")
    asked = contents(package)
    for question, screen in zip(questions, screens, strict=True):
        key = question.decision.key
        assert_written(question, answers[key], asked)
        assert len(screen) < 23 and SECRET not in json.dumps(screen)
        first_words = [word for text in offered[key] for word in text.split()[:2]]
        assert all(word in "\n".join(screen) for word in first_words)
    assert contents(tmp_path / "reviewed" / "p") == asked
    fork.ok("undo", "p")
    fork.ok("update", "p@v2")
    for revised in (answers, random_answers(), answers):
        answer_in_terminal(fork, monkeypatch, revised, "choose", "p")
        for question in questions:
            assert_written(question, revised[question.decision.key], contents(package))
        assert revised is not answers or contents(package) == asked


def deployment(replicas, tag):
    return {
        "web.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n"
        f"  namespace: shop\nspec:\n  replicas: {replicas}\n  template:\n    spec:\n"
        f"      containers:\n      - name: web\n        image: quay.io/shop/web:{tag}\n"
    }


NEW_RULES = """\
apiVersion: pkgupdate.dev/v1alpha1
kind: UpdatePolicy
customize:
  namespaces: {shop: platform}
  registries: {quay.io: mirror.corp}
"""
NEW_PIPELINE = """\
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/set-namespace:v0.4.1
    configMap: {namespace: platform}
"""


def collide_and_move_namespace(fork, file, addition):
    fork.release(deployment(1, "v1.0.0"), "v1")
    fork.get("v1", deployment(5, "v1.0.5"))
    fork.release(deployment(2, "v1.1.0"), "v2")
    with (fork.local / "p" / file).open("a") as settings:
        settings.write(addition)
    return fork.local / "p"


def assert_deploys(package, replicas, image):
    web = yaml.safe_load((package / "web.yaml").read_text())
    assert (web["metadata"]["namespace"], web["spec"]["replicas"]) == ("platform", replicas)
    assert web["spec"]["template"]["spec"]["containers"][0]["image"] == image


def test_answers_reach_a_resource_that_the_pipeline_renames(fork, monkeypatch):
    package = collide_and_move_namespace(fork, "Kptfile", NEW_PIPELINE)
    answers = {"replicas": "local", "image": "upstream"}
    options = ("--on-conflict=ask", "--render", "--allow-dirty")
    answer_in_terminal(fork, monkeypatch, answers, "update", "p@v2", *options)
    assert_deploys(package, 5, "quay.io/shop/web:v1.1.0")


def test_answers_reach_a_resource_that_new_rules_rename(fork, monkeypatch):
    package = collide_and_move_namespace(fork, "pkgupdate.yaml", NEW_RULES)
    answers = {"replicas": "upstream", "image": "local"}
    screens = answer_in_terminal(fork, monkeypatch, answers, "update", "p@v2", "--on-conflict=ask")
    assert "    l writes  mirror.corp/shop/web:v1.0.5" in screens[1]
    assert_deploys(package, 2, "mirror.corp/shop/web:v1.0.5")
    answers = {"replicas": "local", "image": "upstream"}
    screens = answer_in_terminal(fork, monkeypatch, answers, "choose", "p")
    assert "  > l writes  mirror.corp/shop/web:v1.0.5" in screens[1]
    assert_deploys(package, 5, "mirror.corp/shop/web:v1.1.0")


def test_a_stored_plan_keeps_its_answers_about_a_renamed_resource(fork, browser, monkeypatch):
    package = collide_and_move_namespace(fork, "pkgupdate.yaml", NEW_RULES)
    answers = {"replicas": "local", "image": "upstream"}
    answer_in_terminal(fork, monkeypatch, answers, "plan", "p@v2", "--on-conflict=ask")
    page = browser.new_page()
    with reviewing("plan.json", cwd=fork.local) as (_, address):
        page.goto(address)
        page.get_by_role("button", name="Apply").click()
        page.get_by_text("The update is written").wait_for()
    page.close()
    assert_deploys(package, 5, "mirror.corp/shop/web:v1.1.0")
