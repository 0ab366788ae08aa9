"""`pkgupdate review` in a real browser, and its access control."""

import html
import http.client
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal
from urllib.parse import urlencode, urlsplit

import pytest

from pkgupdate.merge.decisions import FreeValue
from pkgupdate.planning.last_update import LastUpdate
from pkgupdate.planning.update_options import PackageSettings, RunOptions
from tests.support.browser import PROGRAM, axe, open_browser, reviewing, watched
from tests.support.example import git
from tests.support.program import Run, run_alone

pytestmark = pytest.mark.slow

for library in ("jinja2", "starlette", "uvicorn"):
    pytest.importorskip(library, reason="the extra `review` is not installed")

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Route


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with open_browser() as opened:
        yield opened


def test_an_update_is_decided_by_mouse(browser: Browser, shop: Path) -> None:
    page, faults = watched(browser)
    with reviewing("shop@v2", cwd=shop.parent) as (process, address):
        page.goto(address)
        page.get_by_role("link", name="Go to the collisions").click()
        page.get_by_role("heading", name="Secret web-session").wait_for()
        with page.context.expect_page() as opened:
            page.get_by_role("link", name="Deployment web").click(modifiers=["ControlOrMeta"])
        opened.value.wait_for_load_state()
        opened.value.close(run_before_unload=True)
        page.wait_for_timeout(2_300)  # this one is still open
        assert "correct-horse" not in page.content()
        page.get_by_role("button", name="withheld").click()
        assert page.get_by_role("link", name="Deployment web").is_hidden()
        page.get_by_role("button", name="all").click()
        page.get_by_role("link", name="Deployment web").click()
        page.get_by_role("heading", name="Deployment web").wait_for()
        collision = page.locator(".card:not(.decided)").bounding_box()
        assert page.evaluate("scrollY") > 0 and collision["y"] < page.evaluate("innerHeight")
        page.get_by_text("Side by side").click()
        places = [page.locator(f".changed .at-{side}").first.bounding_box() for side in "1234"]
        assert [place["x"] for place in places if place] == sorted(p["x"] for p in places if p)
        memory = page.locator(".card:not(.decided)")
        page.emulate_media(media="print")
        assert page.locator("#list").is_hidden() and memory.is_visible()
        page.emulate_media(media="screen")
        memory.locator("summary").click()
        memory.get_by_role("textbox").fill("{cpu: 1")
        assert "not valid YAML" in memory.locator(".wrong:not(:empty)").inner_text()
        memory.get_by_role("textbox").fill("[1]")
        page.get_by_text("the field needs a single value").wait_for()
        memory.get_by_role("textbox").fill("512Mi")
        memory.get_by_text("Take this value").click()
        page.get_by_text("1 to review, 1 decided").wait_for()
        page.get_by_role("button", name="Undo").click()
        page.get_by_text("2 to review").wait_for()
        memory.get_by_text("Always keep local").click()
        page.get_by_text("1 to review").wait_for()
        assert page.locator("button[value=protect][aria-pressed=true]").count() == 1
        page.get_by_role("link", name="ConfigMap web-config").click()
        page.get_by_role("heading", name="ConfigMap web-config").wait_for()
        link = page.get_by_text("The file as it will be written").get_attribute("href")
        shown = page.evaluate("async (link) => (await fetch(link)).text()", link)
        held: list[Route] = []
        page.route("**/apply", lambda route: held.append(route))
        with page.expect_request("**/apply"):
            page.get_by_role("button", name="Apply").click()
        assert page.get_by_role("button", name="Applying…").is_disabled()
        held.pop().continue_()
        page.get_by_text("The update is written").wait_for()
        assert page.title().startswith("Update shop v1 → v2")
        assert " files changed: " in page.locator("#heading").inner_text()
        page.goto("about:blank")
        out, _ = process.communicate(timeout=20)
    assert (shop / "config.yaml").read_text() == shown
    assert "memory: 1Gi" in (shop / "web.yaml").read_text()
    assert (
        "spec.template.spec.containers[name=web].resources" in (shop / "pkgupdate.yaml").read_text()
    )
    assert "pkgupdate undo shop" in out
    assert faults == []


def test_an_update_is_decided_by_keyboard(browser: Browser, shop: Path) -> None:
    page, faults = watched(browser, viewport={"width": 1280, "height": 400})
    asked = page.locator("form.ask:focus-within")
    with reviewing("shop@v2", "--show-secrets", cwd=shop.parent) as (process, address):
        page.goto(address)
        page.get_by_role("heading", name="Summary").wait_for()
        page.wait_for_load_state()  # the heading shows before the scripts listen for keys
        page.keyboard.press("j")
        page.get_by_role("heading", name="Secret web-session").wait_for()
        page.get_by_text("correct-horse").first.wait_for()
        for key, name in (("j", "Deployment web"), ("k", "Secret web-session")):
            page.keyboard.press(key)
            page.get_by_role("heading", name=name).wait_for()
            assert name in page.locator("#list a:focus").inner_text()
        page.keyboard.press("u")
        asked.wait_for()
        assert page.get_by_text("2 to review").is_visible()  # nobody decides what is not marked
        page.keyboard.press("u")
        page.get_by_text("1 to review").wait_for()
        page.keyboard.press("n")
        page.get_by_role("heading", name="Deployment web").wait_for()
        asked.wait_for()
        for _ in range(2):  # also if somebody scrolled on: then the first key only goes back
            place = asked.bounding_box()
            assert place and place["y"] > 0 and place["y"] + place["height"] < 400
            page.evaluate("scrollTo(0, 0)")
            page.keyboard.press("l")
        assert page.get_by_text("1 to review").is_visible()
        page.keyboard.press("l")
        page.get_by_text("No collisions to review").wait_for()
        page.keyboard.press("k")
        page.get_by_role("heading", name="Secret web-session").wait_for()
        page.keyboard.press("z")
        page.get_by_role("heading", name="Deployment web").wait_for()  # where that was
        page.get_by_text("1 to review").wait_for()
        page.keyboard.press("e")
        page.keyboard.press("Control+a")
        page.keyboard.type("768Mi")
        with page.expect_event("dialog") as asked:
            page.once("dialog", lambda dialog: dialog.dismiss())
            page.evaluate("document.getElementById('apply').click()")
        assert "unsaved value" in asked.value.message and faults.pop() == asked.value.message
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")
        page.get_by_text("No collisions to review").wait_for()
        assert page.locator("textarea:visible").input_value() == "768Mi\n"
        page.keyboard.press("/")
        page.keyboard.type("web-config")
        assert page.locator("#resources a:visible").count() == 1
        page.keyboard.press("Tab")
        page.keyboard.press("a")
        page.keyboard.press("Enter")
        page.get_by_text("The update is written").wait_for()
        page.close(run_before_unload=True)
        assert process.wait(20) == 0
    assert "memory: 768Mi" in (shop / "web.yaml").read_text()
    assert "correct-horse" not in (shop / "secret.yaml").read_text()
    assert faults == []


def test_page_is_accessible_and_works_without_javascript(browser: Browser, shop: Path) -> None:
    """On a small screen, in the dark; a package of an attacker is shown like any other."""
    upstream = shop.parents[1] / "upstream"
    (upstream / "shop" / "<img src=x onerror=alert(1)>.yaml").write_text(
        "a: <script>alert(2)</script>\n"
    )
    (upstream / "shop" / "long.txt").write_text("<b>" * 1_700_000)
    git(upstream, "add", "-A")
    git(upstream, "commit", "-qm", "v3")
    git(upstream, "tag", "v3")
    with reviewing("shop@v3", cwd=shop.parent) as (_, address):
        plain, _ = watched(browser, java_script_enabled=False)
        plain.goto(address)
        plain.locator("#list a", has_text="Deployment web").click()
        plain.locator(".card:not(.decided)").get_by_role(
            "button", name="Keep local", exact=True
        ).click()
        plain.get_by_text("1 to review").wait_for()
        size = {"width": 390, "height": 800}
        page, faults = watched(browser, bypass_csp=True, viewport=size, reduced_motion="reduce")
        page.goto(address)
        page.locator("#document").wait_for()
        page.evaluate(axe())
        assert page.evaluate("axe.run()")["violations"] == []  # of the summary
        for name in ("onerror", "long.txt", "Deployment web"):
            page.locator("#list a", has_text=name).click()
            page.get_by_role("heading", name=name).wait_for()
        assert page.evaluate("document.documentElement.scrollWidth") <= size["width"]
        page.locator("details.fold").first.click()
        page.locator("details.fold .row").first.wait_for()
        page.set_viewport_size({"width": 800, "height": 800})
        page.get_by_text("Side by side").click()
        lines = "[...document.querySelectorAll('.changed code')].map((line) => line.offsetHeight)"
        assert max(page.evaluate(lines)) < 150  # as long as one is
        page.set_viewport_size(size)
        assert faults == []
        schemes: tuple[Literal["dark", "light"], ...] = ("dark", "light")
        for scheme in schemes:
            page.emulate_media(color_scheme=scheme)
            found = page.evaluate("axe.run()")["violations"]
            assert [(rule["id"], [n["html"] for n in rule["nodes"]]) for rule in found] == []


def test_large_update_shows_its_first_files_before_the_rest_is_merged(
    browser: Browser, shop: Path, upstream: str, run: Run
) -> None:
    source, fork = shop.parents[1] / "upstream", shop.parent / "many"

    def write(folder: Path, value: int) -> None:
        folder.mkdir(exist_ok=True)
        for number in range(120):
            head = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: c{number}}}\n"
            (folder / f"c{number}.yaml").write_text(f"{head}data: {{value: '{value}'}}\n")
        git(folder, "add", "-A")
        git(folder, "commit", "-qm", str(value))

    for value in (3, 4):
        write(source / "many", value)
        git(source, "tag", f"v{value}")
    run("get", f"{upstream.removesuffix('shop')}many@v3", "many")
    write(fork, 5)
    page, faults = watched(browser)
    with reviewing("many@v4", cwd=shop.parent) as (process, address):
        held: list[Route] = []
        page.route("**/whole", held.append)
        with page.expect_request("**/whole"):
            page.goto(address)
        page.get_by_text("110 more files are being merged").wait_for()
        with page.expect_request("**/whole"):  # the new page shows its card before it asks
            page.get_by_role("link", name="Go to the collisions").click()
        page.locator(".card").wait_for()
        assert page.locator(".card").count() == 1
        held.pop().continue_()
        page.get_by_text("120 to review").wait_for()
        assert page.locator("#list a[aria-current]").count() == 1
        page.get_by_text("all 120 collisions of data.value").click()
        page.get_by_role("button", name="Keep local", exact=True).first.click()
        page.get_by_text("No collisions to review").wait_for()
        page.get_by_role("button", name="Undo").click()
        page.get_by_text("120 to review").wait_for()
        assert faults == []
        process.terminate()
        process.wait(20)
        page.get_by_role("button", name="Apply").click()
        page.get_by_text("pkgupdate has exited").wait_for()


class Visitor:
    """Reads pages and sends forms without a browser."""

    def __init__(self, address: str) -> None:
        self._url = urlsplit(address)
        self.here = f"http://127.0.0.1:{self._url.port}"
        self.entered = self.ask(f"{self._url.path}?{self._url.query}")
        self.key = self.entered.headers["Set-Cookie"].partition(";")[0]

    def ask(
        self, path: str, method: str = "GET", body: str = "", **headers: str
    ) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", self._url.port or 0, timeout=60)
        named = {name.title(): value for name, value in headers.items()}
        connection.request(method, path, body if method == "POST" else None, named)
        return connection.getresponse()

    def read(self, path: str = "/") -> str:
        return self.ask(path, cookie=self.key).read().decode()

    def send(self, path: str, **fields: str) -> str:
        """Submit a form and follow to the page that it leads to."""
        answer = self.ask(path, "POST", urlencode(fields), cookie=self.key, origin=self.here)
        return self.read(answer.headers["Location"].partition("#")[0])

    def page_of(self, name: str) -> tuple[str, str]:
        """The number of a resource, and the page that shows it."""
        number = re.search(r'href="/\?r=(\d+)"[^>]*>(?:(?!</a>).)*' + name, self.read(), re.S)
        assert number
        return number[1], self.read(f"/?r={number[1]}")

    def decide(self, answer: str, name: str = "Deployment web", **fields: str) -> str:
        """Answer the first open question about a resource."""
        number, page = self.page_of(name)
        card = page.partition('<div class="card">')[2] or page
        decision = re.search(r'name="d" value="(\w+)"', card)
        assert decision
        return self.send("/choose", r=number, d=decision[1], answer=answer, **fields)


def test_access_requires_the_secret_url(shop: Path) -> None:
    with reviewing("shop@v2", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        ask, key = visitor.ask, visitor.key
        cookie = visitor.entered.headers["Set-Cookie"]
        assert "HttpOnly" in cookie and "SameSite=strict" in cookie
        assert ask("/", cookie=key).status == 200
        assert "default-src 'none'" in ask("/", cookie=key).headers["Content-Security-Policy"]
        assert ask("/").status == 403
        assert ask("/enter?token=x").status == 403
        assert ask("/", cookie=key, host="attacker.example").status == 403
        assert ask("/undo", "POST", cookie=key).status == 403
        assert ask("/undo", "POST", cookie=key, origin="http://attacker.example").status == 403
        assert ask("/undo", "POST", cookie=key, origin=visitor.here).status == 303
        for path in ("/file?r=../../x", "/assets/../page.py", "/assets/..%2fpage.py"):
            assert "import" not in ask(path, cookie=key).read().decode()


def test_huge_texts_can_be_decided_but_are_not_rendered(shop: Path) -> None:
    source = shop.parents[1] / "upstream"
    for folder, end in ((source / "shop", "theirs"), (shop, "ours")):
        lines = "".join(f"  line {number}\n" for number in range(20_000))
        (folder / "big.yaml").write_text(f"a: {'x' * 200_000}{end}\nb: |\n  {end}\n{lines}")
        git(folder, "add", "-A")
        git(folder, "commit", "-qm", "Big")
    git(source, "tag", "v3")
    with reviewing("shop@v3", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        number = re.search(r'href="/\?r=(\d+)"[^>]*>(?:(?!</a>).)*big.yaml', visitor.read(), re.S)
        assert number
        page = visitor.read(f"/?r={number[1]}")
        assert "are too many to be compared here" in page and len(page) < 100_000
        first = page.partition('name="d" value="')[2].partition('"')[0]
        visitor.send("/choose", r=number[1], d=first, answer="local")
        assert "xours\n" in visitor.read(f"/file?r={number[1]}")


def test_ssh_session_prints_access_instructions_and_times_out(
    shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SSH_CONNECTION", "10.0.0.9 50000 10.0.0.2 2222")
    monkeypatch.setenv("USER", "ann")
    monkeypatch.setenv("BROWSER", "sh -c 'touch opened' %s")
    done = run_alone("review", "shop@v2", "--timeout", "0.01", cwd=shop.parent)
    port = re.search(r"127.0.0.1:(\d+)/enter", done.err)
    assert port and f"ssh -p 2222 -N -L {port[1]}:127.0.0.1:{port[1]} ann@10.0.0.2" in done.err
    assert done.code == 0 and "nothing was written" in done.err
    assert git(shop.parent, "status", "--short") == ""


def test_only_changes_that_were_shown_are_written(shop: Path) -> None:
    with reviewing("shop@v2", "--on-conflict", "ask", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        assert "2 collisions are still open" in visitor.send("/apply")
        assert "<strong>1</strong> to review" in visitor.decide("protect", alike="1")
        assert "No collisions to review" in visitor.decide("upstream", "Secret web-session")
        (shop / "cache.yaml").write_text((shop / "cache.yaml").read_text() + "# new\n")
        git(shop.parent, "commit", "-qam", "meanwhile")
        assert "changed since you looked at it" in visitor.send("/apply")
        assert git(shop.parent, "status", "--short") == ""
        assert "The plan is stored" in visitor.send("/save")
    with reviewing("plan.json", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        assert "No collisions to review" in visitor.read()
        assert "The update is written" in visitor.send("/apply")
    assert "memory: 1Gi" in (shop / "web.yaml").read_text()
    assert "resources.limits.memory" in (shop / "pkgupdate.yaml").read_text()


def test_plan_saved_from_the_page_has_the_counts_of_the_plan_command(shop: Path, run: Run) -> None:
    """Fields of a schema are decided one by one on the page, and told as one change elsewhere."""
    source = shop.parents[1] / "upstream"
    head = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
    for tag, kind in (("v3", "string"), ("v4", "integer")):
        fields = "".join(f"    f{n}: {{type: {kind}}}\n" for n in range(9))
        text = f"{head}metadata: {{name: a.example.org}}\nspec:\n  fields:\n{fields}"
        (source / "shop" / "crd.yaml").write_text(text)
        git(source, "add", "-A")
        git(source, "commit", "-qm", tag)
        git(source, "tag", tag)
    assert run("update", "shop@v3", "--commit").code == 0
    planned = run("plan", "shop@v4").out
    with reviewing("shop@v4", cwd=shop.parent) as (_, address):
        assert "The plan is stored" in Visitor(address).send("/save")
    number = re.compile(r"(?m)^\d+ files? would change: .*")
    assert number.findall(run("plan", "show").out) == number.findall(planned) != []


def test_last_update_can_be_redecided(shop: Path, run: Run) -> None:
    run("update", "shop@v2")
    (shop / "web.yaml").write_text("# later\n" + (shop / "web.yaml").read_text())
    with reviewing("shop", "--last", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        assert "&#34;ours&#34;" in visitor.decide("local")
        assert "Revised: 1 file changed" in visitor.send("/apply")
    text = (shop / "web.yaml").read_text()
    assert text.startswith("# later\n") and "memory: 1Gi" in text and "web:1.17.0" in text
    with reviewing("shop", "--last", cwd=shop.parent) as (_, address):
        page = Visitor(address).read()
        assert "changed on both sides; local wins" in page


def test_editing_starts_from_the_current_value(shop: Path, run: Run) -> None:
    assert run("update", "shop@v2").code == 0
    web = shop / "web.yaml"
    updated = web.read_text()

    def drafts() -> list[str]:
        with reviewing("shop", "--last", cwd=shop.parent) as (_, address):
            _, page = Visitor(address).page_of("Deployment web")
            return re.findall(r"(?s)<textarea[^>]*>\n(.*?)\s*</textarea>", page)

    assert "384Mi" in drafts() and "1Gi" not in drafts()
    web.write_text(updated.replace("384Mi", "512Mi # measured"))
    assert "512Mi # measured" in drafts()


def test_lines_edited_after_an_update_are_shown_with_their_current_text(
    shop: Path, run: Run
) -> None:
    source = shop.parents[1] / "upstream"

    def write(folder: Path, name: str, first: str, second: str) -> None:
        text = f"{first}\nsame\n{second}\nsame\n{first}\n"
        (folder / "notes.txt").write_text(text)
        held = {"data": {"notes": text, "a": second}}
        (folder / "notes.yaml").write_text(json.dumps(held))
        git(folder, "add", "-A")
        git(folder, "commit", "-qm", name)

    write(source / "shop", "v3", "one", "two")
    git(source, "tag", "v3")
    assert run("update", "shop@v3").code == 0
    git(shop.parent, "add", "-A")
    write(shop, "ours", "here", "two")
    write(source / "shop", "v4", "there", "2")
    git(source, "tag", "v4")
    assert run("update", "shop@v4").code == 0
    text = (shop / "notes.txt").read_text()
    assert text == "here\nsame\n2\nsame\nhere\n"
    (shop / "notes.txt").write_text(text.replace("same\nhere", "same\nlater"))
    held = (shop / "notes.yaml").read_text()
    (shop / "notes.yaml").write_text(held.replace("same\\nthere", "same\\nlater"))
    standing = LastUpdate(shop, PackageSettings(), RunOptions()).current_answers
    assert standing == {
        ("notes.txt", "", "[5]", "file"): FreeValue("later\n"),
        ("notes.yaml", "", "data.notes[5]", "lines"): FreeValue("later\n"),
    }


def test_review_works_as_a_git_mergetool(shop: Path, run: Run) -> None:
    yours, web, secret = shop.parent, shop / "web.yaml", shop / "secret.yaml"
    notes = shop / "words.txt"
    notes.write_text("1Gi\n" + "same\n" * 9 + "1Gi\n")
    value = secret.read_text().partition("key: ")[2].split()[0]
    assert run("git", "enable", "--no-hooks").code == 0
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "driver")
    git(yours, "branch", "theirs")
    for memory, branch in (("2Gi", "main"), ("3Gi", "theirs")):
        git(yours, "checkout", "-q", branch)
        for file in (web, notes):
            file.write_text(file.read_text().replace("1Gi", memory))
        if branch == "main":
            secret.unlink()
        else:
            secret.write_text(secret.read_text() + "# ours\n")
        git(yours, "commit", "-qam", memory)
    subprocess.run(["git", "merge", "main"], cwd=yours, capture_output=True)
    with reviewing(cwd=yours, program=(*PROGRAM, "git", "mergetool")) as (_, address):
        visitor = Visitor(address)
        page = visitor.read()  # of a file that one side deleted, what would be lost
        assert "stringData" in page and value not in page
        assert "left open by Git" in page and "local wins" not in page
        visitor.decide("upstream", "shop/secret.yaml")
        for answer in ("local", "upstream"):  # each block on its own
            visitor.decide(answer, "shop/words.txt")
        assert "1 conflict left open" in visitor.send("/apply")
    assert not secret.exists() and notes.read_text().split("\n")[::10] == ["3Gi", "2Gi"]
    tool = ("git", "mergetool", "--no-prompt", "--tool=pkgupdate")
    with reviewing(cwd=yours, program=tool) as (process, address):
        visitor = Visitor(address)
        visitor.decide("edit", value="memory: 4Gi")
        assert "all is resolved" in visitor.send("/apply")
        assert process.wait(20) == 0
    assert "              memory: 4Gi\n" in web.read_text()
    assert git(yours, "ls-files", "-u") == ""


def test_page_shows_the_counts_of_a_dry_run(shop: Path, run: Run) -> None:
    summary = run("update", "shop@v2", "--dry-run", "-q").out.strip()
    assert " applied, " in summary
    with reviewing("shop@v2", cwd=shop.parent) as (_, address):
        page = Visitor(address).read()
    assert summary in page
    assert "upstream-only" not in page


def test_page_opens_with_what_the_terminal_reports_before_the_changes(shop: Path, run: Run) -> None:
    before_changes = run("update", "shop@v2", "--dry-run", "-o", "details").out
    before_changes = before_changes.partition("\nWould apply")[0]
    _, *lines = before_changes.splitlines()
    with reviewing("shop@v2", cwd=shop.parent) as (_, address):
        visitor = Visitor(address)
        page = html.unescape(re.sub(r"<[^>]*>", "", visitor.read()))
        protected = visitor.decide("protect")
        assert "the plan protects apps/Deployment/shop/web" in visitor.read()
    assert len(lines) > 5
    assert [line for line in lines if " ".join(line.split()) not in " ".join(page.split())] == []
    assert "<code>kubectl apply -f</code> fails on pkgupdate.yaml" in protected


def test_warnings_follow_the_answers(browser: Browser, fork: Any) -> None:
    text = "apiVersion: v1\nkind: Service\nmetadata:\n  name: a\nspec:\n  clusterIP: 10.0.0.%d\n"
    fork.release({"a.yaml": text % 1}, "v1")
    fork.get("v1", {"a.yaml": text % 2})
    fork.release({"a.yaml": text % 3}, "v2")
    page, faults = watched(browser)
    warning = page.locator(".warnings", has_text="immutable-field")
    with reviewing("p@v2", cwd=fork.local) as (_, address):
        page.goto(address)
        page.get_by_role("link", name="Go to the collisions").click()
        page.locator(".card").wait_for()
        warning.wait_for()
        page.locator(".card button[value=local]").click()
        warning.wait_for(state="detached")
        page.get_by_role("link", name="Summary").click()
        page.locator(".overview.collisions", has_text="> local").wait_for()
        assert warning.count() == 0
        page.get_by_role("button", name="Undo").click()
        assert "Delete the Service" in warning.inner_text()
        assert faults == []
