"""Whoever follows our advice commits the locked version of upstream plus both branches' edits."""

import os
import random
import shutil
from copy import deepcopy
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.merging_user import Follower, try_git
from tests.support.seeds import seeds
from tests.support.upstream_repo import write_files

OPERATIONS = ("merge", "rebase", "cherry-pick", "stash")
FILES = ("one.yaml", "two.yaml", "three.yaml")
KEYS = ("k1", "k2", "k3")

# A package is {name: (file, data)}. Every value is unique, and says who wrote it.


def texts_of(package):
    texts: dict[str, list[str]] = {}
    for name, (file, data) in sorted(package.items()):
        texts.setdefault(file, []).append(config_map(name, data))
    return {file: "---\n".join(documents) for file, documents in texts.items()}


def config_map(name, data):
    # The constant lines keep Git and the merge from taking two resources for one that was renamed.
    data = {**data, **{f"{name}-{number}": f"{name}{number}" for number in range(4)}}
    lines = "".join(f"  {key}: {value}\n" for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n{lines}"


def write_package(folder, package):
    folder.mkdir(exist_ok=True)
    for file in folder.glob("*.yaml"):
        file.unlink()
    for file, text in texts_of(package).items():
        (folder / file).write_text(text)


def kustomize_files(version, namespace="default"):
    """Each version has a file that the next one drops. Versions 3 and 4 warn of a new selector."""
    labels = f"{{app: web-{max(version, 2)}}}"
    listed = f"- web.yaml\n- v{version}.yaml\n"
    return {
        "kustomization.yaml": f"namespace: {namespace}\nresources:\n{listed}",
        "web.yaml": (
            "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n"
            f"  selector:\n    matchLabels: {labels}\n  template:\n"
            f"    metadata:\n      labels: {labels}\n"
            "    spec:\n      containers:\n      - {name: web, image: 'web:1'}\n"
        ),
        f"v{version}.yaml": config_map(f"only-{version}", {}),
    }


def write_kustomize_folder(package_folder, files):
    shutil.rmtree(package_folder / "app", ignore_errors=True)
    write_files(package_folder / "app", files)


def read_package(folder=Path("p")):
    package = {}
    for file in folder.glob("*.yaml"):
        for document in filter(None, yaml.safe_load_all(file.read_text())):
            name = document["metadata"]["name"]
            assert name not in package, f"{name} is there twice"
            data = {key: value for key, value in document["data"].items() if key in KEYS}
            package[name] = (file.name, data)
    return package


def values_of(package):
    return {
        (name, key): value for name, (_, data) in package.items() for key, value in data.items()
    }


def random_versions(rng):
    def new_resource(name, number):
        return rng.choice(FILES), {key: f"up{number}-{name}-{key}" for key in KEYS}

    versions = {1: {name: new_resource(name, 1) for name in ("anna", "bert", "carl", "dora")}}
    for number in (2, 3, 4):
        package = versions[number] = deepcopy(versions[number - 1])
        for name in rng.sample(["anna", "bert", "carl", "dora", "emil", "fred"], 3):
            action, key = rng.random(), rng.choice(KEYS)
            if name not in package:
                package[name] = new_resource(name, number)
            elif action < 0.15 and name != "anna":
                del package[name]
            elif action < 0.3:
                package[name] = (rng.choice(FILES), package[name][1])
            elif action < 0.45 and name in versions[1]:  # upstream withdraws its changes
                package[name][1].update(versions[1][name][1])
            else:
                package[name][1][key] = f"up{number}-{name}-{key}"
    return versions


class Team:
    """Edits and updates the package `p`, and remembers what each branch deleted."""

    def __init__(self, fork, rng, kind):
        self.fork, self.rng, self.kind = fork, rng, kind
        self.deleted: set[str] = set()
        self._count = 0

    def edit(self, branch):
        rng, package = self.rng, read_package()
        for _ in range(rng.randint(1, 2)):
            self._count += 1
            value, action = f"team-{branch}{self._count}x", rng.random()
            name = rng.choice(sorted(package))
            if action < 0.25 and "ours" not in package:
                package["ours"] = (rng.choice([*FILES, f"{branch}.yaml"]), {"k1": value})
            elif action < 0.4:
                package[name] = (rng.choice([*FILES, f"{branch}.yaml"]), package[name][1])
            elif action < 0.55 and name not in ("anna", "ours"):
                del package[name]
                self.deleted.add(name)
            else:
                package[name][1][rng.choice(KEYS[:2])] = value
        write_package(Path("p"), package)
        git(self.fork.local, "add", "-A")
        git(self.fork.local, "commit", "--allow-empty", "-qm", f"edit {self._count}")

    def work(self, branch, version):
        """Return the package after some edits around an optional update."""
        steps = self.rng.choice(["eu", "ue", "eue", "u"]) if version > 1 else "e"
        for step in steps:
            if step == "e":
                self.edit(branch)
            else:
                source = [f"--from=../{version}"] if self.kind == "generator" else []
                self.fork.ok(
                    "update", f"p@v{version}.0.0", *source, "--on-conflict=local", "--commit"
                )
        return read_package()


def start_team(fork, rng, versions):
    kind = rng.choice(["git", "git", "generator"])
    for number, package in versions.items():
        for folder in (fork.local.parent / str(number), fork.upstream / "p"):
            write_package(folder, package)
            write_kustomize_folder(folder, kustomize_files(number))
        fork.release({}, f"v{number}.0.0")
    source = [f"{fork.address}@v1.0.0", "p"] if kind == "git" else ["--from=../1", "p@v1.0.0"]
    fork.ok("get", *source)
    fork.ok("git", "enable")
    fork.edit(
        {"app/kustomization.yaml": fork.read("app/kustomization.yaml").replace("default", "shop")}
    )
    return Team(fork, rng, kind)


def combine(user, operation, local):
    """Bring `own` and `other` together, such that `l` stands for `own`."""
    if operation == "stash":
        git(local, "switch", "-q", "--detach", "own")
        git(local, "reset", "-q", "--soft", "main")
        git(local, "stash", "-q")
        git(local, "switch", "-q", "other")
        user.git("stash", "pop")
        git(local, "add", "-A")
        if try_git("commit", "--allow-empty", "-m", "own work")[0]:
            user.resolve()
            git(local, "commit", "--allow-empty", "-m", "own work")
    else:
        git(local, "switch", "-q", "own")
        user.git(operation, "main..other" if operation == "cherry-pick" else "other")


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(200, default=2))
def test_commit_has_the_locked_version_and_the_edits_of_both_branches(
    fork, seed, tmp_path, monkeypatch
):
    rng = random.Random(seed)
    operation = OPERATIONS[seed % 4]
    if seed // 4 % 2:
        monkeypatch.setenv("PATH", str(Path(program("git")).parent), prepend=os.pathsep)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "upstreams"))
    versions = random_versions(rng)
    team = start_team(fork, rng, versions)
    team.edit("base")
    base = read_package()
    targets = dict(
        zip(
            ("own", "other"),
            rng.choice([(1, 1), (1, 3), *[rng.sample([2, 3, 4], 2)] * 4]),
            strict=True,
        )
    )
    tips = {}
    for branch, version in targets.items():
        git(fork.local, "switch", "-qc", branch, "main")
        tips[branch] = team.work(branch, version)
    if rng.random() < 0.5:
        shutil.rmtree(tmp_path / "upstreams", ignore_errors=True)
    user = Follower(fork.run, monkeypatch, rng.choice("lu"))

    combine(user, operation, fork.local)

    assert not git(fork.local, "status", "--porcelain").strip()
    fork.ok("check", "--fail-on-warning")
    version = max(targets.values())
    assert f"v{version}.0.0" in fork.read("Kptfile")
    kustomization = fork.read("app/kustomization.yaml")
    expected = kustomize_files(version, "shop")
    assert yaml.safe_load(kustomization) == yaml.safe_load(expected["kustomization.yaml"])
    assert {file.name for file in Path("p/app").iterdir()} == expected.keys()
    result, asked = read_package(), "\n".join(user.questions)
    values, locked = values_of(result), values_of(versions[version])
    edits = {branch: values_of(tip) for branch, tip in tips.items()}
    edited = {name for side in edits.values() for (name, _), v in side.items() if "team-" in v}
    # A rebase or a pick has committed a resource that the team moved and upstream removed.
    moved = {
        name: f"p/{file}: one branch deleted it"
        for tip in (tips.values() if operation in ("rebase", "cherry-pick") else ())
        for name, (file, _) in tip.items()
        if name in base.keys() - versions[version].keys() and file != base[name][0]
    }
    # Upstream's additions follow that resource into its file, and so into the file's conflict.
    renamed_files = [f"{text.partition(': ')[0]}:" for text in moved.values()]
    for question in user.questions:
        causes = ("team-", *team.deleted, *renamed_files)
        assert any(cause in question for cause in causes), question
    chosen = tips["own" if user.answer == "l" else "other"]
    edited |= {name for name in moved.keys() & chosen.keys() if moved[name] in asked}
    for branch, side in edits.items():
        is_chosen = (branch == "own") == (user.answer == "l")
        for field, value in side.items():
            is_new = value.startswith("team-") and values_of(base).get(field) != value
            is_in_both = value.startswith("team-") and all(
                s.get(field) == value for s in edits.values()
            )
            if (is_new or is_in_both) and values.get(field) != value:
                assert value in asked, f"{value} was lost without a question"
                assert not is_chosen or is_in_both, f"{value} was chosen, but lost"
    for field, value in values.items():
        # An edited resource that upstream removed may stay as a whole.
        is_kept_whole = field[0] in edited and field not in locked
        assert value.startswith("team-") or value == locked.get(field) or is_kept_whole, field
    # An update does not restore a file that the team has deleted.
    updated = tips[max(targets, key=targets.get)]
    assert versions[version].keys() & updated.keys() - result.keys() <= team.deleted
    for branch, tip in tips.items():
        for name in team.deleted & versions[targets[branch]].keys() & result.keys() - tip.keys():
            assert name in asked, f"{name} came back without a question"


def commit_steps(fork, rng, branch, decisive):
    """Commit edits, of which some collide, around the deletion or move of `bert`."""
    steps = [decisive, *rng.sample(["collide", "collide", "own", "own"], rng.randint(0, 2))]
    rng.shuffle(steps)
    for number, step in enumerate(steps):
        package, value = read_package(), f"team-{branch}{number}x"
        if step == "delete":
            del package["bert"]
        elif step.startswith("move"):
            file, data = package["bert"]
            edit = {"k1": "team-moved"} if step == "move and edit" else {}
            package["bert"] = (rng.choice(sorted({*FILES, "new.yaml"} - {file})), data | edit)
        elif step == "collide":
            package["anna"][1]["k1"] = value
        else:
            package[f"{branch}{number}"] = (f"{branch}.yaml", {"k1": value})
        write_package(Path("p"), package)
        git(fork.local, "add", "-A")
        git(fork.local, "commit", "-qm", f"{branch} {number}: {step}")
    return steps


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(120, default=2))
def test_deletion_is_not_undone_by_a_move(fork, seed, monkeypatch):
    rng = random.Random(seed)
    operation = OPERATIONS[seed % 4]
    if seed // 4 % 2:
        monkeypatch.setenv("PATH", str(Path(program("git")).parent), prepend=os.pathsep)
    base = random_versions(rng)[1]
    base["carl"] = (base["bert"][0], base["carl"][1])  # or Git would see a renamed file
    write_package(fork.local / "p", base)
    fork.ok("git", "enable")
    fork.edit({"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"})
    move = rng.choice(["move", "move and edit"])
    decisive = dict(zip(("own", "other"), rng.sample(["delete", move], 2), strict=True))
    steps = {}
    for branch, step in decisive.items():
        git(fork.local, "switch", "-qc", branch, "main")
        steps[branch] = commit_steps(fork, rng, branch, step)
    if operation == "stash" and steps["own"] == ["delete"]:
        # A stash that changes nothing leaves no trace; see docs/git-reference.md.
        git(fork.local, "switch", "-q", "own")
        fork.edit({"notes.txt": "text\n"})
    user = Follower(fork.run, monkeypatch, rng.choice("lu"))

    combine(user, operation, fork.local)

    assert not git(fork.local, "status", "--porcelain").strip()
    questions = [text for text in user.questions if "bert" in text or "deleted it" in text]
    # What a rebase or a pick has committed is asked about, even without an edit.
    may_ask = operation in ("rebase", "cherry-pick")
    assert len(questions) in ({1} if move == "move and edit" else {0, may_ask}), user.questions
    chosen = decisive["own" if user.answer == "l" else "other"]
    assert ("bert" in read_package()) == (bool(questions) and chosen != "delete")
    assert base.keys() - {"bert"} <= read_package().keys()
