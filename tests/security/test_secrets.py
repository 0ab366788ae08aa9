"""No command shows a secret, in any output format or input syntax."""

import io
import json
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml

from pkgupdate.cli.ask import Dialog, prompt_for_decisions
from pkgupdate.cli.crashlog import crash_text
from pkgupdate.cli.revise import revise_decisions
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.git.resolve.open_files import OpenFile
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from pkgupdate.secrets.documents import Mask, holds_secret
from pkgupdate.secrets.printable import escape_controls
from tests.security.hostile_repo import RawRepo
from tests.security.hostile_run import Run
from tests.security.secret_spellings import secret_files
from tests.support.secret_package import PEARLS, leaks, package

FORMS = ("text", "json", "markdown", "diff", "mutations")


@pytest.fixture
def dest(up: RawRepo, work: Path, run: Run) -> Path:
    """A package in which both sides changed every value."""
    subprocess.run(["git", "init", "-q", work], check=True)
    up.commit({"pkg": dict(package("original"))}, "v1")
    up.commit({"pkg": dict(package("upstream"))}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    for path in package("local"):
        file = work / "dest" / path
        file.write_bytes(file.read_bytes().replace(b"pearlone", b"pearlown"))
    subprocess.run(["git", "-C", work, "add", "-A"], check=True)
    subprocess.run(["git", "-C", work, "commit", "-qm", "edit"], check=True)
    return work / "dest"


@pytest.mark.integration
@pytest.mark.parametrize("name", secret_files(""))
def test_masking_hides_secrets_in_every_file_format(name: str) -> None:
    before, after = (secret_files(PEARLS[side])[name] for side in ("original", "local"))
    mask = Mask()
    assert not leaks(mask.mask_text(before))
    assert mask.mask_text(before) == mask.mask_text(before) != mask.mask_text(after)
    assert holds_secret(before) or name.startswith(("addresses", "named"))


@pytest.mark.parametrize("empty", ["[]", "{}", "[[], {}]"])
def test_masking_keeps_empty_collections_next_to_a_secret(empty: str) -> None:
    text = f"kind: ConfigMap\nx: {empty}\ny: '{{kind: Secret, data: {{a: pearl}}}}'\n"
    assert Mask().mask_text(text).startswith(f"kind: ConfigMap\nx: {empty}\ny: ")
    assert not leaks(Mask().mask_text(text))


@pytest.mark.slow
def test_masking_handles_expensive_inputs() -> None:
    """A pattern that backtracks quadratically runs into the test timeout."""
    deep = '{"kind": "Secret", "data": "pearl"}'
    for _ in range(4):
        deep = "[" * 100 + json.dumps(deep) + "]" * 100
    assert not leaks(Mask().mask_text(deep))
    many = json.dumps([{"kind": "Secret", "data": {"a": f"pearl{i}"}} for i in range(5_000)])
    assert not leaks(Mask().mask_text(many))
    for piece in (
        "kind:",
        "kind:{{",
        "# kind:\n",
        "kind:!",
        "x://a:",
        "://",
        "a:b@",
        "\\x",
        "::a",
        "##a",
        "password=",
        "password='",
        "token:\n",
        "password: ",
        "password: |\n",
        "-----BEGIN PRIVATE KEY-----  ",
    ):
        text = f"Secret kind: {piece * 50_000} @ ["
        assert escape_controls(Mask().mask_text(text))


def test_update_options_show_no_secrets(dest: Path, run: Run) -> None:
    """Those without are in test_every_command.py."""
    for arguments in (("--on-conflict", "upstream", "--format", "diff"), ("--protect", "*")):
        outcome = run("update", f"{dest}@v2", "--dry-run", *arguments)
        assert outcome.code == 0
        assert len(outcome.shown) > 1000
        assert not leaks(outcome.shown), arguments


@pytest.mark.slow
def test_plans_and_commits_show_no_secrets(dest: Path, run: Run) -> None:
    assert not leaks(run("plan", f"{dest}@v2", "-o", "plan.json").shown)
    path = dest.parent / "plan.json"
    assert path.stat().st_mode & 0o777 == 0o600
    plan = json.loads(path.read_text())
    assert plan.pop("files")
    assert not leaks(json.dumps(plan, indent=1))
    path.unlink()
    assert not leaks(run("update", f"{dest}@v2", "--commit", "-v").shown)
    show = ["git", "-C", dest, "log", "-1", "--format=%B"]
    message = subprocess.run(show, check=True, capture_output=True, text=True).stdout
    assert message.count("(hidden)") > 10
    assert not leaks(message)
    kept = [path for path in (dest.parent / ".git/pkgupdate").rglob("*") if path.is_file()]
    assert any(b"pearl" in path.read_bytes() for path in kept)  # what `undo` needs
    assert not [path for path in kept if path.stat().st_mode & 0o077]
    undone = run("undo", dest)
    assert undone.code == 0
    assert not leaks(undone.shown)


def test_match_shows_no_secrets(dest: Path, run: Run) -> None:
    live = [to_plain(part) for text in package("upstream").values() for part in _documents(text)]
    Path("live.json").write_text(json.dumps({"kind": "List", "apiVersion": "v1", "items": live}))
    for name in (
        "data-anchor.yaml",
        "data-misspelled.yaml",
        "data-list.yaml",
    ):  # no Secrets to a server
        (dest / name).unlink()
    for form in ("text", "json", "markdown"):
        shown = run("match", "--desired", dest, "--live", "live.json", "--format", form).shown
        assert "kind-plain" in shown
        assert not leaks(shown), form


def _documents(text: str) -> list[object]:
    try:
        found = [part.document.data for part in Stream(text).parts]
    except DocumentError:
        return []
    return [data for data in found if isinstance(data, dict) and "metadata" in data]


@pytest.mark.slow
def test_merges_and_prompts_show_no_secrets(run: Run, work: Path) -> None:
    for side in PEARLS:
        (work / side).mkdir()
        for path, text in package(side).items():
            (work / side / path).write_text(text)
    sides = [part for side in PEARLS for part in (f"--{side}", side)]
    for form in FORMS:
        merged = run("merge", *sides, "--format", form)
        assert merged.code == 0, form
        assert len(merged.out) > 1000, form
        assert not leaks(merged.shown), form
    trees = (MemoryTree({p: t.encode() for p, t in package(side).items()}) for side in PEARLS)
    merge = merge_trees(Sides(*trees), policy=Policy())
    shown: list[str] = []
    answers = iter(["1", "u", ""])
    revise_decisions(lambda _: merge, Dialog(lambda _: next(answers), shown.append, lambda _: None))
    prompt_for_decisions(merge.decisions, Dialog(lambda _: "l", shown.append, lambda _: None))
    assert len(shown) > 2 * len(merge.decisions)
    assert not leaks("\n".join(shown))
    for path, content in secret_files("pearlown").items():
        text = content if content.endswith("\n") else f"{content}\n"
        theirs = text.replace("pearlown", "pearltwo")
        marked = f"<<<<<<< ours\n{text}=======\n{theirs}>>>>>>> theirs\n"
        said: list[str] = []
        dialog = Dialog(lambda _: "u", said.append, lambda _: None)
        prompt_for_decisions(OpenFile(path, marked, {}).collisions(), dialog)
        assert said
        assert not leaks("\n".join(said)), path


def test_krm_function_shows_no_secrets(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    items = [
        {**to_plain(data), "metadata": {**metadata, "annotations": annotations}}
        for side in PEARLS
        for path, text in package(side).items()
        for data in _documents(text)
        for metadata in [to_plain(data["metadata"])]  # type: ignore[index]
        if "name" in metadata
        for annotations in [
            {"config.kubernetes.io/path": path, "config.kubernetes.io/index": "0"}
            | ({} if side == "local" else {"pkgupdate.dev/set": side})
        ]
    ]
    config = {
        "apiVersion": "pkgupdate.dev/v1alpha1",
        "kind": "PackageMerge",
        "metadata": {"name": "merge"},
    }
    source = {
        "apiVersion": "config.kubernetes.io/v1",
        "kind": "ResourceList",
        "items": items,
        "functionConfig": config,
    }
    for broken in (False, True):
        if broken:
            source["functionConfig"] = json.loads(secret_files("pearlone")["one-line.json"])
        text = json.dumps(source).encode()
        monkeypatch.setattr("sys.stdin", SimpleNamespace(buffer=io.BytesIO(text)))
        outcome = run("fn")
        results = yaml.safe_load(outcome.out)["results"]
        assert len(results) > (0 if broken else 20), results
        assert not leaks(json.dumps(results, indent=1) + outcome.err)


def test_reports_still_show_non_secret_values() -> None:
    def version(value: str) -> bytes:
        secret = f"kind: Secret, apiVersion: v1, metadata: {{name: s}}, data: {{a: {value}}}"
        config = f"kind: ConfigMap, apiVersion: v1, metadata: {{name: c}}, data: {{a: to{value}}}"
        text = f"apiVersion: v1\nkind: List\nitems:\n- {{{secret}}}\n- {{{config}}}\n---\n"
        block = f"data:\n  t: |\n    kind: Secret\n    data:\n      a: {value}\n"
        return f"{text}apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: x}}\n{block}".encode()

    trees = (MemoryTree({"x.yaml": version(side)}) for side in ("one", "two", "own"))
    merge = merge_trees(Sides(*trees), policy=Policy())
    shown = render_text(make_report("update", merge.decisions, merge.changes))
    assert shown.count("local wins; hidden\n") == 2, shown
    assert [word for word in ("toone", "totwo", "toown") if word not in shown] == []


def test_crash_logs_contain_no_secrets() -> None:
    def fails(secret: str) -> None:
        raise ValueError(f"cannot read {secret}")

    value = PEARLS["local"]
    try:
        fails(value)
    except ValueError as error:
        arguments = ["update", f"https://u:{value}@example.com/x", f"--ref={value}"]
        text = crash_text(error, arguments)
    assert "ValueError" in text
    assert "--ref" in text
    assert not leaks(text)
