"""With real sops and age: after every command that writes, each encrypted file still decrypts.

Upstream ships some encrypted files, the team encrypts others, and a pipeline reaches them all. A
seed chooses SOPS's rule, what each release changes, and the order of the commands.
"""

import json
import random
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.secrets.encryption import is_encrypted
from tests.support.encrypted_secrets import RECIPIENT, sops
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower
from tests.support.seeds import rounds, seeds

pytestmark = pytest.mark.slow

HIDE_DATA = "--encrypted-regex=^(data|stringData|PASSWORD)$"
RULES = [[HIDE_DATA], [HIDE_DATA, "--mac-only-encrypted"], []]
FORMS = ("yaml", "json", "env", "ini", "many.yaml")
KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: p
pipeline:
  mutators:
  - {image: "apply-setters:v0.2.0", configMap: {tier: gold}}
  - {image: "set-labels:v0.2.0", configMap: {team: blue}}
  - {image: "set-namespace:v0.2.0", configMap: {namespace: shop}}
"""


def secret(name, form, password):
    if form == "env":
        return f"USER={name}\n\n\n\nPASSWORD={password}\n"
    if form == "ini":
        return f"[db]\nUSER = {name}\nPASSWORD = {password}\n"
    if form == "many.yaml":
        return "---\n".join(secret(f"{name}-{part}", "yaml", password) for part in "ab")
    metadata = {"name": f"{name}-{form}", "namespace": "example", "labels": {"tier": "plain"}}
    data = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata}
    data["stringData"] = {"user": name, "password": password}
    if form == "json":
        return json.dumps(data, indent=2)
    text = yaml.safe_dump(data, sort_keys=False)
    return text.replace("tier: plain", "tier: plain # kpt-set: ${tier}")


class History:
    """An upstream and its fork. `plain` files are encrypted only in the fork."""

    def __init__(self, fork, monkeypatch, seed):
        self.fork, self.monkeypatch = fork, monkeypatch
        self.random, self.rule = random.Random(seed), RULES[seed % len(RULES)]
        self.number, self.verified = 0, set()
        files = {"Kptfile": KPTFILE, "cm.yaml": config_map(size=0)}
        files |= {f"theirs.{form}": self.encrypted("theirs", form) for form in FORMS}
        files |= {f"plain.{form}": secret("plain", form, "change-me") for form in FORMS}
        fork.release(files, "v1.0.0")
        self.run("get", f"{fork.address}@v1.0.0", "p")
        self.run("git", "enable")
        fork.edit({f"plain.{form}": self.encrypted("plain", form) for form in FORMS})

    def encrypted(self, name, form):
        file = self.fork.local.parent / f"scratch.{form}"
        file.write_text(secret(name, form, f"pw-{self.random.random()}"))
        text = sops("--encrypt", f"--age={RECIPIENT}", *self.rule, file)
        self.verified.add(text)
        return text

    def release(self):
        """Publish a release that changes some of the secrets, and return it as a target."""
        self.number += 1
        files = {"cm.yaml": config_map(size=self.number)}
        changed, added, plain = self.random.sample(FORMS, 3)
        files[f"theirs.{changed}"] = self.encrypted("theirs", changed)
        files[f"new{self.number}.{added}"] = self.encrypted(f"new{self.number}", added)
        files[f"plain.{plain}"] = secret("plain", plain, f"change-me-{self.number}")
        files["Kptfile"] = KPTFILE.replace("blue", f"blue{self.number}")
        if self.random.random() < 0.3:  # upstream gathers its plain resources in one file
            gathered = files.pop("cm.yaml"), secret("plain", "yaml", "change-me")
            files |= {"cm.yaml": "---\n".join(gathered), "plain.yaml": None}
            (self.fork.upstream / "p/plain.yaml").touch()
        self.fork.release(files, f"v1.0.{self.number}")
        return f"p@v1.0.{self.number}"

    def commit(self, files=()):
        """Spare the hook's start-up. Only the merge of two branches needs it."""
        git(self.fork.local, "config", "core.hooksPath", "/dev/null")
        self.fork.edit(dict(files))
        git(self.fork.local, "config", "--unset", "core.hooksPath")

    def edit_secret(self):
        form = self.random.choice(FORMS)
        self.commit({f"theirs.{form}": self.encrypted("theirs", form)})

    def run(self, *words, refusal="none"):
        done = self.fork.run(*words)
        assert done.code in (0, 1) or f"error[{refusal}]" in done.err, done.out + done.err
        self.verify(words)

    def verify(self, command):
        for file in sorted(self.fork.local.glob("*/*.*")):
            text = file.read_text() if file.is_file() else ""
            if "ENC[" not in text or text in self.verified:
                continue
            assert is_encrypted(text), (command, file.name, text)
            try:
                sops("decrypt", file)
            except subprocess.CalledProcessError as error:
                pytest.fail(f"after {command}, {file.name} is broken: {error.stderr}\n{text}")
            self.verified.add(text)


def update(history):
    history.run("update", history.release())


def update_with_render(history):
    history.run("update", history.release(), "--render")


def update_and_take_upstream(history):
    history.edit_secret()
    history.run("update", history.release(), "--on-conflict=upstream", "--render")


def choose_and_undo(history):
    history.edit_secret()
    history.run("update", history.release(), "--on-conflict=local")
    history.run("choose", "p", "--on-conflict=upstream")
    history.run("undo", "p")


def plan_and_apply(history):
    plan = history.fork.local.parent / "plan.json"
    history.run("plan", history.release(), "--render", f"--output={plan}")
    history.run("apply", plan)


def walk(history):
    history.release()
    history.run("update", history.release(), "--walk", "--render", "--on-conflict=local")


def render(history):
    history.commit({"Kptfile": history.fork.read("Kptfile").replace("gold", "gold1")})
    history.run("render", "p")


def evaluate(history):
    history.run("eval", "p", "--image=set-annotations:v0.1.4", "--", f"run=n{history.number}")


def patch(history):
    file = history.fork.local.parent / "patch.yaml"
    file.write_text(f"metadata: {{labels: {{patched: n{history.number}}}}}")
    history.run("patch", "apply", "p/theirs.yaml", f"--patch={file}", refusal="patch-encrypted")


def get_and_replay(history):
    """Copy the local edit of a secret to a second fork."""
    other = f"q{len(list(Path().glob('q*')))}"
    history.run("get", f"{history.fork.address}@v1.0.0", other, "--for-deployment")
    history.commit()
    history.edit_secret()
    history.run("replay", "HEAD", f"--onto={other}")


def adopt(history):
    """Start to track a copy of the first release, and update it."""
    other = Path(f"q{len(list(Path().glob('q*')))}")
    other.mkdir()
    for name in ("cm.yaml", *(f"theirs.{form}" for form in FORMS)):
        (other / name).write_text(git(history.fork.upstream, "show", f"v1.0.0:p/{name}"))
    history.commit()
    history.run("adopt", other, f"{history.fork.address}@v1.0.0")
    history.commit()
    history.run("update", history.release().replace("p@", f"{other}@"))


def merge_folders(history):
    folders = []
    for version in ("v1.0.0", history.release().removeprefix("p@")):
        folder = history.fork.local.parent / f"{version}-{history.number}"
        git(folder.parent, "clone", "-q", f"--branch={version}", "up", folder.name)
        folders.append(folder / "p")
    words = f"--original={folders[0]}", f"--upstream={folders[1]}", "--local=p"
    history.run("merge", *words, f"--output=merged{history.number}")


def merge_branches(history):
    branch = f"other{history.number}"
    git(history.fork.local, "switch", "-qc", branch)
    update_and_take_upstream(history)
    history.commit()
    git(history.fork.local, "switch", "-q", "main")
    history.commit({f"theirs.{form}": history.encrypted("theirs", form) for form in FORMS})
    user = Follower(history.fork.run, history.monkeypatch, history.random.choice("lu"))
    user.git("merge", branch)
    history.verify("git merge")


COMMANDS = (
    update,
    update_with_render,
    update_and_take_upstream,
    choose_and_undo,
    plan_and_apply,
    walk,
    render,
    evaluate,
    patch,
    get_and_replay,
    adopt,
    merge_folders,
    merge_branches,
)


@pytest.mark.timeout(600)
@pytest.mark.parametrize("seed", seeds(12, default=len(RULES)))
def test_each_encrypted_file_still_decrypts(fork, monkeypatch, seed):
    history = History(fork, monkeypatch, seed)
    # The default seeds share the commands among them.
    step = rounds(1, default=len(RULES))
    commands = COMMANDS[seed % step :: step]
    for command in history.random.sample(commands, len(commands)):
        command(history)
        history.commit()
