"""`--format html` writes one self-contained file, in which all package content is escaped."""

import re
import sys
from html.parser import HTMLParser
from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.program import Run

pytest.importorskip("jinja2", reason="the extra `review` is not installed")


class Page(HTMLParser):
    """The elements of a page with their attributes, and its text without styles and scripts."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.elements: list[tuple[str, dict[str, str | None]]] = []
        self.text = ""
        self._open = ""
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs)))
        self._open = tag

    def handle_data(self, data: str) -> None:
        self.text += data if self._open not in ("style", "script") else ""

    def headings(self) -> list[str]:
        return [a["id"] or "" for tag, a in self.elements if tag == "h2" and "id" in a]


def test_a_plan_is_one_file_without_secrets(shop: Path, run: Run) -> None:
    done = run("plan", "shop@v2", "--format", "html")
    assert (done.code, done.err) == (0, "")
    page = Page(done.out)
    for words in (
        "Would update shop v1 → v2",
        "384Mi",
        "1Gi",
        "changed on both sides; upstream wins",
    ):
        assert words in page.text
    assert "edit-edit" in page.text
    assert '"ours"' in page.text  # the commit behind the local value
    assert "correct-horse" not in done.out
    added_locally = re.findall(r'at-\d (\w+)"><code>(?:(?!</code>).)*set-annotations', done.out)
    assert added_locally == ["kept"]  # though upstream added another function at the same place
    assert len(page.headings()) == 8
    outside = [
        a
        for _, a in page.elements
        for n in ("src", "href", "action")
        if not (a.get(n) or "#").startswith("#")
    ]
    assert outside == []


def test_applied_update_uses_the_same_page(shop: Path, run: Run) -> None:
    planned = run("plan", "shop@v2", "--format", "html").out
    (shop.parent / "plan.json").unlink()
    written = run("update", "shop@v2", "--format", "html").out
    assert Page(written).text == Page(planned).text.replace("Would update", "Update").replace(
        "would change", "changed"
    )


def test_page_of_rewritten_files_stays_small_and_shows_collisions(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def version(word: str, end: str) -> str:
        return "".join(f"{word} {number}\n" for number in range(2_000)) + f"\nsame\n\n{end}\n"

    versions = {"original": ("a", "x"), "upstream": ("b", "y"), "local": ("a", "z")}
    for name, words in versions.items():
        folder = tmp_path / name
        folder.mkdir()
        for number in range(5):
            (folder / f"{number}.txt").write_text(version(*words))
    monkeypatch.chdir(tmp_path)
    sides = [f"--{name}={name}" for name in versions]
    done = run("merge", *sides, "--output=merged", "--format=html")
    assert done.code == 0 and done.out.count('class="row') < 7_000
    text = Page(done.out).text
    assert text.count("changed on both sides; local wins") == 5
    assert " more lines" in text


HOSTILE = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>"


@pytest.mark.slow
def test_package_content_is_html_escaped(shop: Path, upstream: str, run: Run) -> None:
    up = shop.parents[1] / "upstream"
    (up / "shop" / "<b onclick=x>.yaml").write_text(
        f"a: '{HOSTILE.replace(chr(39), '')}' # </style>\n"
    )
    config = up / "shop" / "config.yaml"
    config.write_text(
        config.read_text() + f'  long: {"<i>" * 200_000}\n  bell: "\\a{HOSTILE[:25]}"\n'
    )
    git(up, "add", "-A")
    git(up, "commit", "-qm", HOSTILE)
    git(up, "tag", "v3")
    harmless = Page(run("plan", "shop@v2", "--format", "html").out)
    page = Page(run("plan", "shop@v3", "--format", "html").out)
    assert "<script>alert(1)</script>" in page.text
    assert {tag for tag, _ in page.elements} == {tag for tag, _ in harmless.elements}
    assert [a for _, a in page.elements if any(name.startswith("on") for name in a)] == []
    assert sum(tag == "script" for tag, _ in page.elements) == 1
    assert "characters more" in page.text


def test_diff_uses_the_same_page_layout(shop: Path, run: Run) -> None:
    done = run("diff", "shop@v2", "--diff-type", "3way", "--format", "html")
    page = Page(done.out)
    assert "shop: upstream v2" in page.text
    assert len(page.headings()) == 9
    assert "correct-horse" not in done.out


def test_several_packages_are_one_page(shop: Path, upstream: str, run: Run) -> None:
    run("get", f"{upstream}@v1", "second")
    git(shop.parent, "add", "-A")
    git(shop.parent, "commit", "-qm", "second")
    page = Page(run("plan", "shop@v2", "second@v2", "--format", "html").out)
    assert "2 packages: 2 to update" in page.text
    assert len(set(page.headings())) == len(page.headings()) == 16


def test_a_missing_library_is_named_before_anything_is_done(
    shop: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, "jinja2", None)
    done = run("update", "shop@v2", "--format", "html")
    assert done.code == 2
    assert "pip install jinja2 starlette uvicorn" in done.err
    assert git(shop.parent, "status", "--short") == ""
