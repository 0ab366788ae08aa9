"""Generated values are kept, and never cost an upstream change."""

import base64
import json
import random
import re
import string
from pathlib import Path

import bcrypt
import pytest
import yaml

from tests.support.forks import PLAIN_TEXT_WAIVER, POLICY, config_map
from tests.support.sources import change, documents


class Generator:
    """Feeds two runs of a template, in which `<a>` is a random word and `<!a>` has punctuation."""

    def __init__(self, fork):
        self.fork, self.random = fork, random.Random(1)

    def fill(self, text, words):
        def word(match):
            letters = "".join(self.random.choices(string.ascii_letters, k=16))
            cut = self.random.randrange(1, 15)
            mark = self.random.choice("!*%;~") if "!" in match[0] else ""
            return words.setdefault(match[0], letters[:cut] + mark + letters[cut:])

        text = re.sub(r"<!?\w>", word, text)
        text = re.sub(r"bcrypt\((.*?)\)", lambda m: hashed(m[1]), text)
        return re.sub(r"b64\((.*?)\)", lambda m: base64.b64encode(m[1].encode()).decode(), text)

    def runs(self, text):
        self.words = {}
        Path("../a").write_text(self.fill(text, self.words))
        Path("../b").write_text(self.fill(text, {}))
        return "--from=../a", "--from=../b"

    def get(self, text):
        self.fork.ok("get", *self.runs(text), "p@1")
        self.fork.edit({})
        return dict(self.words)

    def allow_plain_text(self):
        Path("pkgupdate.yaml").write_text(POLICY + PLAIN_TEXT_WAIVER)

    def update(self, text, *words):
        return self.fork.run("update", "p@2", *self.runs(text), "--commit", *words)


@pytest.fixture
def generator(fork):
    return Generator(fork)


def hashed(password):
    return bcrypt.hashpw(password.encode(), bcrypt.gensalt(4)).decode()


def secret(name="app", **data):
    head = f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\nstringData:\n"
    return head + "".join(f"  {key}: {json.dumps(value)}\n" for key, value in data.items())


def pod(*args):
    spec = {"spec": {"containers": [{"name": "c", "args": args}]}}
    return (
        f"apiVersion: v1\nkind: PodTemplate\nmetadata:\n  name: a\ntemplate: {json.dumps(spec)}\n"
    )


def texts(old, new):
    return secret(conf=old), secret(conf=new)


TWO = "port = 80\n[db]\npassword = <a>\n[cache]\npassword = <b>\n"
USERS = "users:\n- name: a\n  password: <a>\n- name: c\n  password: <b>\n"
CHANGES = {
    "inserted flag": (pod("--key=<a>", "--port=80"), pod("-v", "--key=<a>", "--port=80")),
    "separate value": (
        pod("--key", "<a>", "--id", "<b>"),
        pod("-v", "--id", "<b>", "--key", "<a>"),
    ),
    "bare item": (pod("run", "<a>"), pod("-v", "run", "<a>", "now")),
    "replaced flag": (pod("run", "--debugging"), pod("run", "<n>")),
    "two passwords": texts(TWO, TWO.replace("80", "81")),
    "new password": texts(TWO, TWO.replace("80", "81").replace("[c", "[q]\npassword = <n>\n[c")),
    "swapped sections": texts(TWO, "[cache]\npassword = <b>\n[db]\npassword = <a>\n"),
    "supplied neighbour": texts("[a]\nkey = given1\n", "[a]\nkey = given1\n[b]\nkey = <n>\n"),
    "list in text": texts(
        USERS, USERS.replace("- name: c", "- name: b\n  password: <n>\n- name: c")
    ),
    "json": texts(
        '{"a":{"pw":"<a>"},"b":{"pw":"<b>"}}', '{"v":2,"b":{"pw":"<b>"},"a":{"pw":"<a>"}}'
    ),
    "punctuation": texts("key = <!a>\nport = 80\n", "log = on\nkey = <!a>\nport = 81\n"),
    "url path": texts("https://host/<a>/v1", "https://host/<a>/v2"),
    "prefix": texts("web-<a>", "app-<a>"),
    "base64": texts("b64(user:<a>@db/v1)", "b64(user:<a>@db/v2)"),
    "renamed key": (secret(pw="<a>"), secret(adminPw="<a>")),
    "renamed resource": (secret(pw="<a>"), secret("other", pw="<a>")),
}


@pytest.mark.parametrize("case", CHANGES)
def test_generated_parts_are_kept_and_the_rest_is_applied(generator, fork, case):
    old, new = CHANGES[case]
    kept = generator.get(old)
    options = ("--fail-on-warning", "--on-conflict=fail")
    if "<n>" in new:  # Git has the kept passwords, but not this one
        assert "secret-in-commit" in generator.update(new, *options).err
        generator.allow_plain_text()
    done = generator.update(new, *options)
    assert done.code == 0, done.out + done.err
    assert documents(fork) == [yaml.safe_load(generator.fill(new, generator.words | kept))]
    assert "Nothing to do" in generator.update(new).out


@pytest.mark.parametrize(
    ("old", "new"),
    [
        texts("port = 80\npassword = <a>\n", "port = 81\ndb_pass = <a>\n"),
        texts(
            "pw <a>\nuser a\npw <b>\nuser c\n", "pw <a>\nuser a\npw <n>\nuser b\npw <b>\nuser c\n"
        ),
        (secret(a="<a>", b="<b>"), secret(c="<a>", d="<b>")),
    ],
)
def test_replaced_generated_value_is_a_warning(generator, old, new):
    generator.get(old)
    assert "generated-value" in generator.update(new, "--fail-on-warning").err


def test_edited_text_collides_with_upstreams_change(generator, fork):
    kept = generator.get(secret(conf=TWO + "log = off\n"))
    change(fork, "log = off", "log = on")
    assert "Nothing to do" in fork.ok(
        "update", "p@1", *generator.runs(secret(conf=TWO + "log = off\n"))
    )
    new = secret(conf=TWO.replace("80", "81") + "log = off\n")
    assert "collided" in generator.update(new).out
    assert all(word in fork.read("manifests.yaml") for word in kept.values())


def test_encrypted_text_is_a_warning(generator, fork):
    generator.get(secret(conf=TWO))
    fork.edit({"manifests.yaml": secret(conf="ENC[abc]")})
    done = generator.update(secret(conf=TWO.replace("80", "81")), "--fail-on-warning")
    assert "generated-value" in done.err


@pytest.mark.parametrize("password", ["First-Passw0rd", "Second-Passw0rd", "<b>"])
def test_salted_hash_follows_its_password(generator, fork, password):
    def login(password):
        return secret(client=password, server=f"user:bcrypt({password})", cookie="<a>")

    generator.get(login("<b>" if password == "<b>" else "First-Passw0rd"))
    before = documents(fork)[0]["stringData"]
    if password == "Second-Passw0rd":  # its hash is newly generated
        generator.allow_plain_text()
    assert generator.update(login(password), "--fail-on-warning").code == 0
    after = documents(fork)[0]["stringData"]
    assert bcrypt.checkpw(after["client"].encode(), after["server"].removeprefix("user:").encode())
    assert after["cookie"] == before["cookie"]
    assert (after == before) == (password != "Second-Passw0rd")


@pytest.mark.parametrize("version", ["1", "2"])
def test_hash_of_an_unknown_password_is_a_warning(generator, fork, version):
    generator.get(secret(server="bcrypt(First-1)"))
    runs = generator.runs(secret(server="bcrypt(Second-2)"))
    done = fork.run("update", f"p@{version}", *runs, "--fail-on-warning")
    assert done.code and "generated-value" in done.err


def test_withheld_text_is_a_warning_if_nothing_else_changes(generator, fork):
    generator.get(secret(conf=TWO))
    fork.edit({"manifests.yaml": secret(conf="ENC[abc]")})
    runs = generator.runs(secret(conf=TWO.replace("80", "81")))
    assert "generated-value" in fork.run("update", "p@1", *runs, "--fail-on-warning").err


@pytest.mark.parametrize("port", ["80", "81"])
def test_checksum_changes_only_with_the_configuration(generator, fork, port):
    def runs(port):
        words = generator.runs(secret(conf=TWO.replace("80", port)))
        for file in map(Path, ("../a", "../b")):
            checksum = (
                f"  annotations:\n    checksum/secret: f{generator.random.getrandbits(252):063x}"
            )
            with file.open("a") as out:
                out.write("---\n" + pod().replace("  name: a", f"  name: a\n{checksum}"))
        return words

    fork.ok("get", *runs("80"), "p@1")
    before = documents(fork)[1]
    fork.ok("update", "p@2", *runs(port), "--allow-dirty")
    assert (documents(fork)[1] == before) == (port == "80")
    assert "Nothing to do" in fork.ok("update", "p@2", *runs(port), "--allow-dirty")


@pytest.mark.parametrize(("mounted", "is_renewed"), [("settings", True), ("other", False)])
def test_checksum_over_a_secret_also_follows_the_config_map_of_its_pod(fork, mounted, is_renewed):
    def run(number, level):
        checksum = f"name: a\n  annotations: {{checksum/all: {number:a<64}}}\n"
        text = secret(password=f"Generated{number}Word") + "---\n"
        text += pod(f"--config={mounted}").replace("name: a\n", checksum)
        Path(f"../{number}").mkdir()
        Path(f"../{number}/app.yaml").write_text(text)
        Path(f"../{number}/config.yaml").write_text(config_map("settings", level=level))
        return f"--from=../{number}"

    fork.ok("get", run(1, "info"), run(2, "info"), "p@1")
    fork.edit({})
    fork.ok("update", "p@2", run(3, "debug"), run(4, "debug"))
    assert "Generated1Word" in fork.read("app.yaml")
    assert ("3aaa" in fork.read("app.yaml")) == is_renewed
