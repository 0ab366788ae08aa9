"""No output, and no stored base, shows a password that only its place in the package reveals."""

import json

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import config_map

__all__ = ["fork", "isolated_home", "run"]

SECRET = "Lw5pDz27MfQh"
GENERATOR = "secretGenerator:\n- name: db\n  files: [login={}]\n"
PATCH = "patches:\n- {path: patch.yaml, target: {kind: Secret}}\n"
CHART = {"Chart.yaml": "apiVersion: v2\nname: p\nversion: 1.0.0\n"}
TEMPLATE = "templates/cm.yaml"
PACKAGES = {
    "a generator's text": ("db.txt", "VALUE\n", {"kustomization.yaml": GENERATOR.format("db.txt")}),
    "a generator's YAML": (
        "db.yaml",
        "login:\n  phrase: VALUE\n",
        {"kustomization.yaml": GENERATOR.format("db.yaml")},
    ),
    "a generator above the package": ("db.txt", "VALUE\n", {"cm.yaml": config_map(a=1)}),
    "a patch of a Secret": (
        "patch.yaml",
        "- op: add\n  path: /data/login\n  value: VALUE\n",
        {"kustomization.yaml": PATCH},
    ),
    "a quoted template": (TEMPLATE, config_map(password="""'{{ .a | default "VALUE" }}'"""), CHART),
    "an unquoted template": (TEMPLATE, config_map(password='{{ .a | default "VALUE" }}'), CHART),
    "a default before its value": (
        TEMPLATE,
        config_map(login='{{ default "VALUE" .Values.password }}'),
        CHART,
    ),
    "a variable's default": ("cm.yaml", config_map(token="${login:=VALUE}"), {}),
}
FORMATS = ("text", "details", "markdown", "json", "diff", "html", "mutations", "sarif")


@pytest.mark.parametrize("case", PACKAGES)
def test_no_command_shows_the_password(fork, case):
    name, text, others = PACKAGES[case]
    fork.release(others | {name: text.replace("VALUE", "change-me")}, "v1.0.0")
    fork.release({name: text.replace("VALUE", "replace-this")}, "v1.0.1")
    fork.get("v1.0.0")
    own = {name: fork.read(name).replace("change-me", SECRET)}
    if "above" in case:
        own["../kustomization.yaml"] = GENERATOR.format("p/db.txt")
    fork.edit(own)

    commands = [("update", "p@v1.0.1", "--dry-run", "--format", form) for form in FORMATS]
    commands += [("diff", "p", "--format", form) for form in ("text", "json", "diff")]
    commands += [("status", "p", "--format", "json"), ("blame", "p"), ("-v", "status", "p")]
    for words in commands:
        done = fork.run(*words)
        assert done.code == 0, done.err
        assert SECRET not in done.out + done.err, words
    assert name in fork.ok("diff", "p")
    assert SECRET in fork.ok("diff", "p", "--format", "diff", "--show-secrets")
    fork.ok("update", "p@v1.0.1", "--commit", "--no-fail-on-warning")
    message = git(fork.local, "log", "-1", "--format=%B")
    assert name in message and SECRET not in message


PHRASE = "amber fjord 62 lantern"
COPIES = {
    "an argument": f"  flags: --unlock={PHRASE}\n",
    "a whole value": f"  unlock: {PHRASE}\n",
    "a folded value": "  flags: --unlock=amber fjord\n    62 lantern\n",
    "config text": f"  app.ini: |\n    [vault]\n    unlock = {PHRASE}\n",
}


@pytest.mark.parametrize("copy", COPIES)
def test_the_base_lacks_a_passphrase_and_still_merges_three_updates(fork, tmp_path, copy):
    def generated(version):
        secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n"
        secret += f"  phrase: {PHRASE}\n  user: postgres\n"
        file = tmp_path / "out.yaml"
        file.write_text(
            f"{secret}---\n{config_map(v=f'v{version}', user='postgres')}{COPIES[copy]}"
        )
        return f"p@v1.0.{version}", "--from", str(file)

    fork.ok("get", *generated(0))
    for version in (1, 2, 3):
        fork.edit({})
        report = json.loads(fork.ok("update", *generated(version), "--format", "json"))
        assert {decision["path"] for decision in report["decisions"]} <= {"data.v"}
        base = fork.read(".pkgupdate-base")
        assert "fjord" not in base and "lantern" not in base and "user: postgres" in base


def test_the_base_lacks_the_file_of_a_generator(fork, tmp_path):
    folder = tmp_path / "out"
    folder.mkdir()
    (folder / "kustomization.yaml").write_text(GENERATOR.format("db.yaml"))
    (folder / "db.yaml").write_text(f"phrase: {SECRET}\nsize: small\nport: a\n")
    fork.ok("get", "--from", str(folder), "p@v1.0.0")
    assert SECRET not in fork.read(".pkgupdate-base")
    fork.edit({"db.yaml": fork.read("db.yaml").replace("small", "own")})
    (folder / "db.yaml").write_text(f"phrase: {SECRET}\nsize: small\nport: b\n")
    fork.ok("update", "p@v1.0.1", "--from", str(folder), "--on-conflict", "fail")
    assert fork.read("db.yaml") == f"phrase: {SECRET}\nsize: own\nport: b\n"
