"""Each generated history is combined twice: by plain Git, and by someone who follows our advice.

If Git's result is what the people meant, ours is the same. Uncommitted work stays out of it.
"""

import os
import random
import shutil
from contextlib import chdir
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower, try_git
from tests.support.seeds import seeds

WAYS = ("merge", "drop", "skip", "edit", "criss-cross", "pick of a merge", "ours", "rebase")
NAMES = ("anna", "bert", "carl", "dora", "emil")
FILES = ("one.yaml", "two.yaml", "three.yaml")
KEYS = {"own": "k1", "other": "k2"}
DRAFT = "# draft\n"
CLEAN_PICK = 117  # this seed always runs: it picks a merge commit without a conflict
UNTRACKED = {"p/secret.yaml": config_map("secret", k="hunter2"), "p/notes.txt": "notes\n"}


def read_package():
    """Return {name: (file, data)}; None if a resource is there twice."""
    package = {}
    for file in map(Path, try_git("ls-files", "p/*.yaml")[1].split()):
        for document in filter(None, yaml.safe_load_all(file.read_text())):
            if (name := document["metadata"]["name"]) in package:
                return None
            package[name] = (file.name, document["data"])
    return package


def commit_package(package, subject):
    texts = {}
    for name, (file, data) in sorted(package.items()):
        texts.setdefault(file, []).append(config_map(name, **data))
    for file in Path("p").glob("*.yaml"):
        file.unlink()
    for file, documents in texts.items():
        Path("p", file).write_text("---\n".join(documents))
    git(Path(), "add", "-A")
    git(Path(), "commit", "--allow-empty", "-qm", subject)


def with_step(package, step):
    action, name, key, value = step
    if action == "delete":
        return {other: package[other] for other in package.keys() - {name}}
    if name not in package:
        return package
    file, data = package[name]
    return package | {name: (value, data) if action == "move" else (file, data | {key: value})}


def contents(package):
    return package and {name: data for name, (_, data) in package.items()}


def random_steps(rng, branch, deleter):
    """One branch may delete `bert`, which the other may move but does not edit."""
    edited = rng.sample(["anna", "carl", "dora"], rng.randint(1, 2))
    steps = [("set", name, KEYS[branch], branch) for name in edited]
    if branch == deleter:
        steps.append(("delete", "bert", "", ""))
    else:
        steps += (
            ("move", name, "", f"{name}.yaml") for name in ("bert", "carl") if rng.random() < 0.7
        )
    rng.shuffle(steps)
    return steps


class History:
    """The branches `own` and `other`. meant: the contents that `command` should give."""

    def __init__(self, rng, way):
        self.way, self.deleter = way, rng.choice(["own", "own", "other"])
        padded = lambda name: {"k1": 0, **{f"{name}{n}": name for n in range(5)}, "k2": 0}  # noqa: E731
        base = {name: (rng.choice(FILES), padded(name)) for name in NAMES}
        base["quiet"] = ("quiet.yaml", {"k": 0})
        commit_package(base, "base")
        steps = {branch: random_steps(rng, branch, self.deleter) for branch in KEYS}
        if way == "skip":
            steps["other"].append(("set", "emil", "k1", "other"))
        self.chosen = rng.randrange(len(steps["own"]))
        self._commit_branches(base, steps)
        applied = [*steps["other"], *steps["own"]]
        if way in ("drop", "skip", "edit"):
            del applied[len(steps["other"]) + self.chosen]
        for step in steps["own"] if way == "ours" else applied:
            base = with_step(base, step)
        self.meant = contents(base)

    def _commit_branches(self, base, steps):
        for branch in ("other", "own"):
            git(Path(), "switch", "-qc", branch, "main")
            if self.way == "criss-cross":
                commit_package(with_step(base, ("set", "emil", "k1", branch)), "collide")
                git(Path(), "tag", f"{branch}-1")
        for branch in ("other", "own"):
            git(Path(), "switch", "-q", branch)
            if self.way == "criss-cross":
                git(Path(), "merge", "-s", "ours", "--no-edit", "own-1", "other-1")
            package = base
            for number, step in enumerate(steps[branch]):
                package = with_step(package, step)
                collides = self.way == "skip" and (branch, number) == ("own", self.chosen)
                if collides:
                    package = with_step(package, ("set", "emil", "k1", "own"))
                commit_package(package, f"{branch} {number}")
        if self.way == "pick of a merge":
            git(Path(), "switch", "-qc", "side", "main")
            Path("p/side.txt").write_text("side\n")
            commit_package(base, "side")
            git(Path(), "switch", "-q", "other")
            git(Path(), "merge", "--no-edit", "side")
            git(Path(), "switch", "-q", "own")

    @property
    def command(self):
        rebase = ["rebase", "--autostash", "other"]
        edit_list = ["-c", f"sequence.editor=sed -i {self.chosen + 1}s/^pick/{self.way}/"]
        return {
            "drop": [*edit_list, *rebase, "-i"],
            "edit": [*edit_list, *rebase, "-i"],
            "skip": rebase,
            "rebase": rebase,
            "pick of a merge": ["cherry-pick", "-m", "2", "other"],
            "ours": ["merge", "-s", "ours", "other"],
        }.get(self.way, ["merge", "other"])

    def own_decision(self):
        """Return the commands with which the person leaves out the chosen commit, at its stop."""
        if try_git("log", "-1", "--format=%s", "REBASE_HEAD")[1] != f"own {self.chosen}\n":
            return []
        if self.way == "edit" and Path(".git/rebase-merge/amend").exists():
            amend = ["commit", "--amend", "--allow-empty", "--no-edit"]
            return [["restore", "-s", "HEAD^", "-SW", "p"], amend, ["rebase", "--continue"]]
        return [["rebase", "--skip"]] if self.way in ("skip", "edit") else []


def combine(history, follow_advice):
    """Return whether the command came to its end. follow_advice: returns the next command."""
    commands, is_advised = [history.command], False
    for _ in range(20):
        for command in commands:
            status, output = try_git(*command)
            assert not (status and "--amend" in command), output
        is_advised |= "pkgupdate resolve" in output
        is_stopped = status or Path(".git/rebase-merge").exists()
        if is_stopped and (commands := history.own_decision()):
            is_advised = False
            continue
        if not (is_stopped or is_advised):
            return True
        if (advised := follow_advice()) is None:
            return False
        if not advised:
            return not is_stopped
        commands, is_advised = [[*advised, *["-m", "repair"] * (advised == ["commit"])]], False
    raise AssertionError(f"the advice does not finish the merge: {output}")


def add_uncommitted_work(name):
    with Path("p", name).open("a") as file:
        file.write(DRAFT)
    for path, text in UNTRACKED.items():
        Path(path).write_text(text)


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed",
    [CLEAN_PICK if n == CLEAN_PICK else seed for n, seed in enumerate(seeds(320, default=8))],
)
def test_result_and_uncommitted_work(fork, seed, tmp_path, monkeypatch):
    rng, way = random.Random(seed), WAYS[seed % len(WAYS)]
    if seed // len(WAYS) % 2:
        monkeypatch.setenv("PATH", str(Path(program("git")).parent), prepend=os.pathsep)
    Path(".gitignore").write_text("secret.yaml\n")
    Path(".gitattributes").write_text("*.yaml merge=pkgupdate\n")
    fork.edit({"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"})
    history = History(rng, way)
    # An autostash is merged, so only a file that nobody changed shows what becomes of it.
    files = sorted(file.name for file in Path("p").glob("*.yaml"))
    draft = "quiet.yaml" if "rebase" in history.command else rng.choice(files)
    add_uncommitted_work(draft)
    with chdir(shutil.copytree(fork.local, tmp_path / "plain")):
        plain = read_package() if combine(history, lambda: None) else None
    fork.ok("git", "enable")
    git(fork.local, "restore", ".gitattributes")
    user = Follower(fork.run, monkeypatch, "l" if history.deleter == "own" else "u")
    interruption = rng.choice([None, None, "s", "q", "abort"])

    def follow_advice():
        with monkeypatch.context() as first_try:
            first_try.setattr(
                user, "answer", interruption if interruption in ("s", "q") else user.answer
            )
            done = fork.run("resolve")
        is_refused = "uncommitted-work" in done.err
        assert not is_refused or draft in done.err
        is_merging = not try_git("rev-parse", "-q", "--verify", "MERGE_HEAD")[0]
        if is_refused and try_git("ls-files", "--unmerged", f"p/{draft}")[1]:
            # Git is merging this file, so its own `--abort` resets it. Do as we advise.
            saved = fork.read(draft)
            git(fork.local, "reset", "--merge")
            Path("p", draft).write_text(saved)
            return None
        if is_refused or (interruption == "abort" and is_merging):
            git(fork.local, "reset", "--merge")
            return None
        is_done = done.err.endswith("next: git commit\n")
        return ["commit"] if is_done else user.resolve()

    is_finished = combine(history, follow_advice)

    assert git(fork.local, "status", "-s") == f" M p/{draft}\n?? p/notes.txt\n"
    assert fork.read(draft).endswith(DRAFT) and try_git("grep", "draft", "HEAD")[0]
    assert all(Path(path).read_text() == text for path, text in UNTRACKED.items())
    if contents(plain) == history.meant:
        assert is_finished and read_package() == plain and not user.questions
    elif is_finished and way != "criss-cross":  # whose base is unknown
        assert contents(read_package()) in (history.meant, contents(plain))
