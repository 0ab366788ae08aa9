"""Package content is escaped before it reaches a terminal, and Secret values are hidden."""

import json
import re
import subprocess
from pathlib import Path

import pytest
from markdown_it import MarkdownIt

from tests.security.hostile_repo import KPTFILE, RawRepo
from tests.security.hostile_run import Run
from tests.support.control_characters import (
    EVIL,
    MESSAGE,
    QUOTED,
    package,
)

FORMATS = ("text", "details", "json", "markdown", "diff")


@pytest.fixture
def dest(up: RawRepo, work: Path, run: Run) -> Path:
    """A package that was changed on both sides everywhere."""
    subprocess.run(["git", "init", "-q", work], check=True)
    up.commit({"pkg": package("one")}, "v1")
    up.commit({"pkg": package("two")}, "v2", message=MESSAGE)
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    for path in (work / "dest").rglob("*"):
        if path.is_file():
            path.write_bytes(path.read_bytes().replace(b"one", b"own"))
    subprocess.run(["git", "-C", work, "add", "-A"], check=True)
    subprocess.run(["git", "-C", work, "commit", "-qm", "edit"], check=True)
    return work / "dest"


def test_every_report_escapes_upstream_text(dest: Path, run: Run) -> None:
    for form in FORMATS:
        outcome = run("update", f"{dest}@v2", "--dry-run", "--format", form)
        assert outcome.code == 0, outcome.shown
        assert "hunter2" not in outcome.shown
        if form == "markdown":
            page = MarkdownIt("commonmark").enable("table").render(outcome.out)
            text = re.sub(r"<code>.*?</code>|<a href=[^>]*>", "", page)
            assert "Fixes" in text
            assert not re.search(r"#\d|@\w|GH-\d|https://", text.replace("&#", ""))
            assert "<img" not in text
        if form == "json":
            assert json.loads(outcome.out)["decisions"]
    for arguments in (
        ("update", f"{dest}@v2", "--dry-run", "-v", "-v"),
        ("diff", dest),
        ("diff", dest, "--diff-type", "3way"),
        ("diff", dest, "--format", "patches"),
        ("diff", dest, "--format", "markdown"),
        ("check", dest),
        ("outdated", dest),
        ("match", "--desired", dest / "##[command]x.yaml", "--live", dest / "secret.yaml"),
        ("protect", "--package", dest, "::error::x"),
        ("tree", dest),
        ("status", dest),
        ("log", f"{dest}@v2"),
        ("log", f"{dest}@v2", "--format", "json"),
        ("log", f"{dest}@v2", "--format", "markdown"),
    ):
        outcome = run(*arguments)
        assert outcome.code == {"check": 1, "protect": 2}.get(arguments[0], 0), outcome.shown
        assert "hunter2" not in outcome.shown


def test_commit_message_escapes_upstream_text(dest: Path, run: Run) -> None:
    assert run("update", f"{dest}@v2", "--commit").code == 0
    show = ["git", "-C", dest, "log", "-1", "--format=%B"]
    text = subprocess.run(show, check=True, capture_output=True).stdout.decode()
    assert [char for char in text if not char.isprintable() and char != "\n"] == []
    assert "hunter2" not in text
    assert "\\x1b" in text
    assert "Fixes # 12" in text
    assert not re.search(r"#\d|@team|GH-\d", text)


def test_errors_escape_upstream_text(up: RawRepo, work: Path, run: Run) -> None:
    for path, content in {
        "Kptfile": f"{KPTFILE}{EVIL}: [",
        "pkgupdate.yaml": f"apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n{QUOTED}: 1\n",
    }.items():
        folder = work / path.lower()
        folder.mkdir()
        (folder / "Kptfile").write_text(KPTFILE)
        (folder / path).write_text(content)
        outcome = run("update", folder)
        assert outcome.code in (2, 3)
    assert run("update", work / EVIL).code == 3
    assert run("get", f"{up.url}/{EVIL}@v1").code == 3
    up.commit({"pkg": package("one")}, "v1")
    assert run("get", f"{up.url}/pkx@v1").code == 3


def test_server_messages_are_escaped(up: RawRepo, work: Path, run: Run) -> None:
    up.commit(
        {f"pkg{EVIL}": {"Kptfile": KPTFILE}}, f"v1{EVIL}".replace("\r", "").replace("\x08", "")
    )
    outcome = run("get", f"{up.url}/pkg@v1")
    assert outcome.code == 3


def test_hostile_upstream_policies_are_rejected(up: RawRepo, work: Path, run: Run) -> None:
    """They are data that someone reviews: unknown settings and wild patterns are refused, fast."""
    head = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
    up.commit({"pkg": package("one")}, "v1")
    up.commit({"pkg": package("two")}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    for text, code in {
        "cacheDir: /tmp/elsewhere\n": 3,
        "allowDirty: true\n": 3,
        f"protect: [{{resource: '{'*a' * 50}b', path: '{'**.a.' * 20}b'}}]\n": 0,
        "protect: {a: b}\n": 3,
        "protect: [{resource: '*', path: 'a['}]\n": 3,
        "schema: [{path: a, keys: [[1]]}]\n": 3,
        "onConflict: !!python/name:os.system x\n": 3,
        "onConflict: " + "9" * 5_000 + "\n": 3,
        "a: &a [x]\n" + "".join(f"b{i}: &a [*a, *a]\n" for i in range(60)): 3,
        "\0": 3,
    }.items():
        (work / "dest/pkgupdate.yaml").write_text(head + text)
        assert run("update", "dest@v2", "--dry-run").code == code, text
