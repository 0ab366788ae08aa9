"""Two teams with different secrets give Git and their host the same data.

Both take the same generated releases with the same commands, and follow the advice. Apart from
ciphertext, commit ids, checksums and salted digests, every blob, message and pull request is equal.

If no password is recognized by its looks, the team may commit one in a manifest. The base, the
messages and the pull requests are still equal. A colleague who pulls keeps their ignored file.
"""

import os
import re
import shutil
import subprocess
from contextlib import ExitStack, contextmanager
from difflib import unified_diff
from pathlib import Path
from random import Random

import pytest

from pkgupdate.bot import job
from tests.support import private_upstreams as upstreams
from tests.support.bot_command import run_bot
from tests.support.example import git
from tests.support.forks import Fork
from tests.support.helm_repository import helm_repository
from tests.support.memory_host import MemoryHost
from tests.support.memory_storage import render_status
from tests.support.password_patterns import without_password_patterns
from tests.support.private_team import Team
from tests.support.private_upstreams import IGNORED, VERSIONS
from tests.support.registry_fixtures import programs
from tests.support.seeds import full_only, seeds

__all__ = ["programs"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("programs")]

SECRETS = {
    "words": ("Blue@Kettle/47", "Rosy+Teapot&9"),
    "hexadecimal": ("5f1c09ab" * 5, "d41d8cd9" * 5),
    "phrase": ("plum wine cellar", "oaken barrel lid"),
}
EVERYDAY = ("update", "commit", "apply", "apply-commit", "choose", "undo")
COMMITTING = ("commit", "apply-commit")
HISTORIES = {
    # name: (where the secret is, how the team keeps files out of Git, further commands)
    "ignored-manifest": ("manifest", "ignored", ("bot",)),
    "secret-ignored-in-advance": ("secret", "ignored", ()),
    "git-crypt-manifest": ("manifest", "git-crypt", ("bot",)),
    "filtered-manifest": ("manifest", "any-filter", ()),
    "decrypted-manifest": ("manifest", "sops", ()),
    "ignored-setters": ("setters", "ignored", ("bot",)),
    "ignored-setters-and-kpt": ("setters", "ignored", ("kpt",)),
    "git-crypt-setters-and-kpt": ("setters", "git-crypt", ("kpt",)),
    "filtered-replacement-source": ("replacement", "any-filter", ()),
    "ignored-replacement-source": ("replacement", "ignored", ()),
    "ignored-values": ("values", "ignored", ("resolve",)),
    "git-crypt-values": ("values", "git-crypt", ("bot",)),
    "decrypted-values": ("values", "sops", ()),
    "piped-values": ("pipe", "ignored", ()),
    "generated": ("generated", "ignored", ("fleet", "bot")),
    "generator": ("generator", "ignored", ()),
}
FILTER_NAMES = ("age", "tidy", "x")
# Each repeats a source and a way to keep files out of Git that other histories have.
REPEATING = (
    "filtered-manifest",
    "decrypted-manifest",
    "ignored-setters-and-kpt",
    "ignored-replacement-source",
    "git-crypt-manifest",
    "git-crypt-values",
)
WITHOUT_PATTERNS = ("ignored-setters", "git-crypt-values")


class History:
    """One upstream, and the commands with which a team takes its releases."""

    def __init__(self, name, seed, folder, run, stack, *, commits_blindly):
        self.source, self.keeps, further = HISTORIES[name]
        self.folder, self.run, random = folder, run, Random(f"{name} {seed}")
        if self.keeps == "any-filter":
            self.keeps = random.choice(FILTER_NAMES)
        self.secrets = SECRETS[random.choice([*SECRETS])]
        # Each further command comes once, and the others differ from seed to seed.
        everyday = COMMITTING if commits_blindly else EVERYDAY
        self.commands = [*further, *random.sample(everyday, len(VERSIONS) - 1 - len(further))]
        random.shuffle(self.commands)
        self.adopts = self.source in ("values", "generated") and random.random() < 0.5
        self.has_chart = self.source not in ("manifest", "secret", "setters", "replacement")
        if self.has_chart:
            # A value that fills an entry of a Secret would be a secret without any pattern.
            has_secret = not commits_blindly
            generates = self.source in ("generated", "generator")
            self.charts = stack.enter_context(helm_repository(folder))
            self._publish(
                upstreams.chart_releases(random, generates=generates, has_secret=has_secret)
            )
        elif self.source in ("manifest", "secret"):
            self._release(upstreams.manifest_releases(random, is_secret=self.source == "secret"))
        else:
            uses_setters = self.source == "setters"
            self._release(upstreams.pipeline_releases(random, uses_setters=uses_setters))

    def _publish(self, releases):
        for version, files in zip(VERSIONS, releases, strict=True):
            for name, text in files.items():
                (self.folder / "app/templates" / name).write_text(text)
            self.charts.publish(version, files["web.yaml"], name="web.yaml")

    def _release(self, releases):
        self.fork, earlier = Fork(self.folder, self.run), {}
        for version, files in zip(VERSIONS, releases, strict=True):
            self.fork.release(dict.fromkeys(earlier.keys() - files.keys()) | files, version)
            earlier = files

    def play(self, team, secret):
        self.team, self.secret = team, secret
        Path(".gitignore").write_text("".join(f"/{name}\n" for name in IGNORED))
        team.commit_own_work()
        self._start()
        colleague = self.folder / "colleague"
        shutil.rmtree(colleague, ignore_errors=True)
        git(self.folder, "clone", "-q", str(team.folder), str(colleague))
        (colleague / IGNORED[0]).write_text("PASSWORD=theirs\n")
        if self.source in ("manifest", "secret"):
            team.deployed.append("name: shared")
        for version, command in zip(VERSIONS[1:], self.commands, strict=True):
            getattr(self, f"_with_{command.replace('-', '_')}")(version)
            assert f": {version}" in git(team.folder, "show", "HEAD:p/Kptfile").replace("'", "")
        git(colleague, "pull", "-q", "--ff-only")
        assert (colleague / IGNORED[0]).read_text() == "PASSWORD=theirs\n"

    def _start(self):
        team = self.team
        if self.source == "secret":  # the advised `git add` runs after the password is set
            team.keep_out("p/private.yaml")
            done = team.run("get", f"{self.fork.address}@{VERSIONS[0]}", "p")
            _replace("p/private.yaml", "change-me", self.secret)
            team.follow_advice(done)
        elif not self.has_chart:
            assert team.run("get", f"{self.fork.address}@{VERSIONS[0]}", "p").code == 0
            _replace("p/private.yaml", "change-me", self.secret)
            if self.source == "manifest":  # upstream's .gitignore covers it
                Path("p/notes.local").write_text(f"{self.secret}\n")
            team.keep_out("p/private.yaml")
            done = team.run("render", "p")
        else:
            Path("public.yaml").write_text("extra: false\n")
            if self.source == "values":
                values = f"password: {self.secret}\n"
                if self.keeps != "sops":  # which cannot cover a file before it exists
                    values += f"login: app/{'-'.join(self.secret[:4])}\n"
                if self.keeps != "sops" and not team.commits_blindly:
                    team.keep_out("p/login.yaml")
                Path("private.yaml").write_text(values)
                team.keep_out("private.yaml")
            team.commit_own_work()
            done = self._fetch_chart()
        assert done.code == 0, done.err
        _replace("p/web.yaml", "replicas: 1", "replicas: 9")
        team.finish(done)

    def _fetch_chart(self):
        with self._inputs(VERSIONS[0]) as inputs:
            if self.source == "generator":
                return self.team.command("get", *inputs, f"p@{VERSIONS[0]}")
            chart = f"--chart={self.charts.url}/app@{VERSIONS[0]}"
            if self.source == "values":
                inputs = ["--values=private.yaml"]
            inputs = list(dict.fromkeys(["--values=public.yaml", *inputs]))
            if not self.adopts:
                return self.team.command("get", chart, "p", *inputs)
            self._template(VERSIONS[0], "live", *inputs)
            Path(self.folder, "live/app/templates").rename("p")
            return self.team.command("adopt", "p", chart, *inputs)

    def _template(self, version, name, *options):
        output = self.folder / name
        shutil.rmtree(output, ignore_errors=True)
        chart = self.folder / f"web/app-{version}.tgz"
        command = ["helm", "template", "app", chart, *options, "--output-dir", output]
        subprocess.run(command, check=True, capture_output=True)
        return output / "app/templates"

    @contextmanager
    def _inputs(self, version):
        """Yield the options that every fetch of this source needs."""
        if self.source == "generator":
            yield [f"--from={self._template(version, name)}" for name in ("first", "second")]
        elif self.source == "pipe":
            reading, writing = os.pipe()
            os.write(writing, f"password: {self.secret}\n".encode())
            os.close(writing)
            yield ["--values=public.yaml", f"--values=/dev/fd/{reading}"]
            os.close(reading)
        else:
            yield ["--render"] if self.source in ("setters", "replacement") else []

    def _update(self, version, *options, command="update", may_be_refused=False):
        with self._inputs(version) as inputs:
            dirty = ["--allow-dirty"] if self.keeps == "sops" else []
            done = self.team.command(command, f"p@{version}", *inputs, *dirty, *options)
        is_refused = may_be_refused and _is_refused(done)
        assert done.code == 0 or is_refused, done.out + done.err
        return done

    def _with_update(self, version):
        self.team.finish(self._update(version, "--on-conflict=local"))

    def _with_commit(self, version):
        done = self._update(version, "--commit", "--on-conflict=local", may_be_refused=True)
        if done.code:
            self._with_update(version)
        elif self.team.commits_blindly:
            self.team.finish(done)

    def _with_apply(self, version, *options):
        plan = str(self.folder / "plan.json")
        self._update(version, "--on-conflict=local", "--output", plan, command="plan")
        done = self.team.command("apply", plan, *options)
        if _is_refused(done):
            done = self.team.command("apply", plan)
        assert done.code == 0, done.err
        self.team.finish(done)

    def _with_apply_commit(self, version):
        self._with_apply(version, "--commit")

    def _with_choose(self, version):
        done = self._update(version, "--on-conflict=local")
        chosen = self.team.command("choose", "p", "--on-conflict=upstream")
        assert chosen.code == 0, chosen.err
        _replace("p/web.yaml", r"replicas: \d", "replicas: 9")
        self.team.finish(done)

    def _with_undo(self, version):
        self._update(version, "--on-conflict=local")
        assert self.team.command("undo", "p").code == 0
        git(self.team.folder, "reset", "-q")
        self._with_update(version)

    def _with_kpt(self, version):
        """Later kpt has rendered the package, and repeated the password in the Kptfile."""
        kptfile = Path("p/Kptfile")
        kptfile.write_text(kptfile.read_text() + render_status(self.secret))
        assert "Kptfile has secrets" in self.team.command("update", f"p@{version}").err
        options = ("--allow-dirty", "--on-conflict=local")
        assert _is_refused(self._update(version, *options, "--commit", may_be_refused=True))
        done = self._update(version, *options)
        _replace("p/Kptfile", r"(?m)^status:\n(?: .*\n)*", "")
        self.team.finish(done)

    def _with_bot(self, version):
        team, host = self.team, MemoryHost()
        with pytest.MonkeyPatch.context() as patch, self._copy_with_origin():
            patch.setattr(job, "host_of_job", lambda: host)
            patch.setenv("PKGUPDATE_RENDER", "false" if self.has_chart else "true")
            run_bot(["--branch=up", "--requests=each", f"p@{version}"])
            team.record(*(f"{request.title}\n{request.body}" for request in host.requests))
        self._with_update(version)

    def _with_fleet(self, version):
        with self._copy_with_origin() as origin:
            self.team.run("fleet", "discover", str(origin), "--workers=1")
            self.team.run("fleet", "update", "--workers=1")
            git(self.team.folder, "fetch", "-q", "origin")
            self.team.record()
        self._with_update(version)

    @contextmanager
    def _copy_with_origin(self):
        """Let a job work in the team's clone, and restore that afterwards."""
        folder = self.team.folder
        saved, origin = self.folder / "saved", self.folder / "origin.git"
        shutil.copytree(folder, saved)
        git(folder, "clone", "-q", "--bare", ".", str(origin))
        git(folder, "remote", "add", "origin", str(origin))
        yield origin
        os.chdir(self.folder)
        shutil.rmtree(folder)
        shutil.rmtree(origin)
        saved.rename(folder)
        os.chdir(folder)

    def _with_resolve(self, version):
        """Only the merged values make the new chart render a further copy of the password."""
        team = self.team
        git(team.folder, "switch", "-q", "--create", "values")
        Path("public.yaml").write_text("extra: true\n")
        team.finish(team.command("update", "p"))
        git(team.folder, "switch", "-q", "main")
        # Git leaves the branch's ignored files in the work tree, so `main` needs its rules too.
        git(team.folder, "restore", "--source=values", ".gitignore")
        team.commit_own_work()
        self._with_update(version)
        rules = Path(".gitignore").read_text()
        subprocess.run(["git", "merge", "--no-commit", "values"], capture_output=True)
        Path(".gitignore").write_text(rules)
        git(team.folder, "add", ".gitignore")
        done = team.command("resolve")
        assert "rendered" in done.out + done.err, done.out + done.err
        team.finish(done)


def _is_refused(done):
    codes = "secret-in-commit", "private-value-in-commit", "moved-to-ignored-file"
    return any(code in done.err for code in codes)


def _replace(name, pattern, text):
    Path(name).write_text(re.sub(pattern, text, Path(name).read_text()))


@pytest.mark.parametrize("seed", seeds(8, default=1))
@pytest.mark.parametrize(
    "name", [*(n for n in HISTORIES if n not in REPEATING), *full_only(*REPEATING)]
)
def test_what_reaches_git_does_not_depend_on_a_secret(name, seed, tmp_path, run, monkeypatch):
    compare_two_teams(name, seed, tmp_path, run, monkeypatch)


@pytest.mark.parametrize("seed", seeds(8, default=1))
@pytest.mark.parametrize("name", WITHOUT_PATTERNS)
def test_the_base_and_the_prose_need_no_password_patterns(name, seed, tmp_path, run, monkeypatch):
    with without_password_patterns():
        team = compare_two_teams(name, seed, tmp_path, run, monkeypatch, commits_blindly=True)
    assert team.taken_back


def compare_two_teams(name, seed, tmp_path, run, monkeypatch, *, commits_blindly=False):
    for variable in list(os.environ):
        if variable.startswith(("GITHUB_", "GITLAB_", "GITEA_", "FORGEJO_", "CI_")):
            monkeypatch.delenv(variable)
    monkeypatch.setenv("COLUMNS", "10000")
    transcripts = []
    with ExitStack() as stack:
        history = History(name, seed, tmp_path, run, stack, commits_blindly=commits_blindly)
        for secret in history.secrets:
            folder = tmp_path / "team"
            monkeypatch.chdir(tmp_path)
            shutil.rmtree(folder, ignore_errors=True)
            team = Team(folder, run, history.keeps, commits_blindly=commits_blindly)
            monkeypatch.chdir(folder)
            history.play(team, secret)
            assert not [text for text in team.raw if secret in text], history.commands
            transcripts.append(team.transcript)
    for one, other in zip(*transcripts, strict=True):
        assert one == other, "\n".join([*history.commands, *unified_diff(one, other, n=2)])
    return team
