"""What the server does with a form. `test_review_page.py` has the page in a browser."""

import asyncio
from urllib.parse import urlencode, urlsplit

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.review.content import element_id
from pkgupdate.review.deciding import Review
from pkgupdate.review.kept_answers import KeptAnswers
from pkgupdate.review.serving import ReviewServer

WEB = (
    "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n"
    "spec:\n  replicas: {0}\n  minReadySeconds: {0}\n"
)


class Visit:
    """A review with two collisions. Requests go straight to its application."""

    def __init__(self, root):
        sides = Sides(*(MemoryTree({"a.yaml": WEB.format(n).encode()}) for n in (1, 2, 3)))
        versions = {"original": sides.original, "upstream": sides.upstream}
        self.review = Review(
            sides.local,
            versions,
            lambda choices: merge_trees(sides, policy=Policy(choices=choices)),
        )
        self.forms = [element_id(item.decision.key) for item in self.review.sections[0].items]
        self.server = ReviewServer(
            self.review,
            "web",
            lambda: "applied",
            None,
            kept=KeptAnswers(root, "review"),
            on_left=lambda: None,
            timeout=60,
        )
        self.server._socket.close()
        url = urlsplit(self.server.address)
        self._headers = {"host": url.netloc, "origin": f"http://{url.netloc}", "x-parts": "1"}
        start, _ = self._ask("GET", url.path, query=url.query)
        self._headers["cookie"] = dict(start["headers"])[b"set-cookie"].decode().partition(";")[0]

    def post(self, path, **form):
        _, body = self._ask("POST", path, body=urlencode({"r": 0, **form}))
        return body["body"].decode()

    def _ask(self, method, path, query="", body=""):
        headers = [(name.encode(), value.encode()) for name, value in self._headers.items()]
        scope = {"type": "http", "method": method, "path": path, "headers": headers}
        scope["query_string"] = query.encode()
        messages = []

        async def receive():
            return {"type": "http.request", "body": body.encode()}

        async def send(message):
            messages.append(message)

        asyncio.run(self.server.asgi_application()(scope, receive, send))
        return messages


@pytest.fixture
def visit(tmp_path):
    return Visit(tmp_path)


@pytest.mark.integration
def test_a_refused_value_stays_in_its_own_form(visit):
    page = visit.post("/choose", d=visit.forms[0], answer="edit", value="plenty")
    assert (page.count("plenty"), page.count("this field needs a whole number")) == (1, 1)
    assert not visit.review.given_answers


def test_an_answer_that_is_not_offered_is_an_error(visit):
    page = visit.post("/choose", d=visit.forms[0], answer="both", value="plenty")
    assert "there is no such answer" in page
    assert "plenty" not in page


@pytest.mark.integration
@pytest.mark.parametrize(("revision", "is_applied"), [(0, False), (1, True)])
def test_a_tab_that_missed_an_answer_cannot_apply(visit, revision, is_applied):
    visit.post("/choose", d=visit.forms[0], answer="local", v=0)
    page = visit.post("/apply", v=revision)
    assert visit.server.is_done is is_applied
    assert ("Nothing was done" in page) is not is_applied


@pytest.mark.integration
@pytest.mark.parametrize(("alike", "answers"), [("", 2), ("on", 1)])
def test_such_a_tab_can_still_give_a_single_answer(visit, alike, answers):
    visit.post("/choose", d=visit.forms[0], answer="local", v=0)
    visit.post("/choose", d=visit.forms[1], answer="upstream", alike=alike, v=0)
    assert len(visit.review.given_answers) == answers
