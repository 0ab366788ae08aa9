"""Under every strategy, an update changes no byte outside what its package owns, and a clean one
drops no change to a resource that the team still has.

The model knows whose each document is, because it made every move. The files do not say so.
"""

import json
import os
import random
import re
import subprocess
from posixpath import dirname

import pytest

from tests.support.conda_programs import program
from tests.support.copies import deployment, documents, settings, stream
from tests.support.upstream_repo import git

STRATEGIES = ("fast-forward", "force-delete-replace", "copy-merge", "resource-merge")
PACKAGES = {"sys": "sys/gate.yaml", "edge": "edge/gate.yaml"}
SEEDS = int(os.environ.get("OWNERSHIP_SEEDS", "9"))


def name_of(document):
    return re.search(r"(?m)^  name: (\S+)", document)[1]


class Model:
    def __init__(self, team, seed):
        self.team, self.random = team, random.Random(seed)
        self.levels, self.patch = {"a": 0, "b": 0, "c": 0}, 0
        self.owners, self.homes = {}, dict(PACKAGES)
        if team.source == "download":  # in Git, a second file would join the first one's package
            self.homes["sys/second.yaml"] = "sys/second.yaml"
        self.has_doubt = False
        team.release("1.0.0", *self.resources())
        for package, file in self.homes.items():
            self.add(file, package, self.resources())
            team.commit({})
            team.adopt(file)
        for file in ("sys/prod.yaml", "sys/far/gate.yaml", "other/gate.yaml"):
            self.add(file, file, self.resources())
        for folder in ("sys", "edge", "access"):
            self.add(f"{folder}/own.yaml", "team", [settings(0, f"own-{folder}") + "  # Ours.\n"])
        team.commit({".gitattributes": "sys/far/** pkgupdate-ignore\n"})

    def resources(self):
        return [deployment(f"1.0.{self.patch}"), *(settings(v, n) for n, v in self.levels.items())]

    def release(self):
        self.patch += 1
        changed = self.random.sample(sorted(self.levels), 2)
        self.levels |= dict.fromkeys(changed, self.patch)
        if self.random.random() < 0.3:
            self.levels[f"new{self.patch}"] = 0
        self.team.release(f"1.0.{self.patch}", *self.resources())
        return dict.fromkeys(changed, f"level: l{self.patch}") | {"gate": f":v1.0.{self.patch}"}

    def files(self):
        paths = (path.relative_to(self.team.path) for path in self.team.path.glob("*/**/*.yaml"))
        return {path.as_posix(): self.team.read(path) for path in sorted(paths)}

    def documents(self):
        files = self.files().items()
        return {(path, name_of(text)): text for path, file in files for text in documents(file)}

    def add(self, path, owner, texts):
        present = documents(self.files().get(path, ""))
        at = self.random.randint(0, len(present))
        self.team.write({path: stream(*present[:at], *texts, *present[at:])})
        self.owners |= {(path, name_of(text)): owner for text in texts}

    def edit(self):
        """Delete or move some of one owner's documents in one file."""
        (path, _), owner = self.random.choice(sorted(self.owners.items()) + self.tracked() * 3)
        present = documents(self.team.read(path))
        own = [text for text in present if self.owners[path, name_of(text)] == owner]
        taken = self.random.sample(own, self.random.choice([1, 1, 1, len(own)]))
        folder = self.random.choice([dirname(path)] * 3 + ["access", "sys/sub", "edge"])
        target = f"{folder}/{self.random.choice(['own', 'x', 'y', 'z'])}.yaml"
        is_foreign_folder = folder.partition("/")[0] in self.homes.keys() - {owner}
        if any((target, name_of(text)) in self.owners for text in taken):
            return
        if self.team.source == "folder" and is_foreign_folder:  # it would be that package's
            return
        self.team.write({path: stream(*(text for text in present if text not in taken)) or None})
        for text in taken:
            del self.owners[path, name_of(text)]
        if self.random.random() < 0.75:
            self.add(target, owner, taken)
        self.team.commit({})

    def tracked(self):
        return sorted(item for item in self.owners.items() if item[1] in self.homes)

    def update(self, package, strategy, expected):
        """Check one update, and return whether it was written."""
        files, before = self.files(), self.documents()
        target = f"{package}@v1.0.{self.patch}"
        done = self.team.run("update", target, "--strategy", strategy, "--format=json")
        if done.code:
            assert re.search("copy-moved|local-changes", done.out + done.err), done.err
            assert self.files() == files
            return False
        after, folder = self.documents(), dirname(self.homes[package])
        own = {place for place, owner in self.owners.items() if owner == package}
        reached = {place for place in own if place[0].startswith(f"{folder}/")}
        if (self.team.source, strategy) == ("folder", "force-delete-replace"):  # as in kpt
            reached |= {p for p in before if p[0].startswith(folder) and "/far/" not in p[0]}
        assert self.team.changed <= {self.homes[package], *(path for path, _ in reached)}
        for place in before.keys() - reached:
            assert after.get(place) == before[place], place
        is_clean = json.loads(done.out)["verdict"]["status"] == "clean"
        # Within reach, a review is no excuse for dropping a change.
        is_merged = strategy == "resource-merge" and not self.has_doubt
        for path, name in own if is_clean else reached if is_merged else ():
            if name in expected:
                assert expected[name] in self.deployed(path, name), (path, name, done.out)
        return True

    def deployed(self, path, name):
        folder = self.team.path.parent / "build"
        folder.mkdir(exist_ok=True)
        (folder / "kustomization.yaml").write_text("resources: [file.yaml]\n")
        (folder / "file.yaml").write_text(self.team.read(path))
        built = subprocess.check_output([program("kustomize"), "build", folder], text=True)
        return next(text for text in documents(built) if name_of(text) == name)


@pytest.mark.parametrize(
    ("seed", "source"),
    [
        pytest.param(n, ("download", "git", "folder")[n % 3], marks=[pytest.mark.slow] * (n > 0))
        for n in range(SEEDS)
    ],
)
@pytest.mark.sweep(1)
def test_an_update_touches_only_its_own_and_drops_nothing_silently(copies, seed):
    model, written = Model(copies, seed), 0
    for round_ in range(3):
        for _ in range(3):
            model.edit()
        if round_ == 2 and seed % 2:
            copies.switch_to_shallow_clone()
            model.has_doubt = True
        expected = model.release()
        for package in model.homes:
            for strategy in STRATEGIES:
                git(copies.path, "reset", "-q", "--hard")
                git(copies.path, "clean", "-qfd")
                written += model.update(package, strategy, expected)
            model.owners = {place: model.owners.get(place, package) for place in model.documents()}
            copies.commit({})
    assert written
