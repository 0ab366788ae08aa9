"""A small upstream and a fork of it, for tests of whole commands."""

from pathlib import Path

from tests.support.example import git, last_commit

POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: p\n"
PLAIN_TEXT_WAIVER = "warnings:\n- check: plain-text-secret\n  then: ignore\n"


def config_map(name="cm", **data):
    lines = "".join(f"  {key}: {value}\n" for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n{lines}"


class Fork:
    """The upstream has a folder `p`. The working directory is the fork's repository."""

    def __init__(self, folder, run):
        self.upstream, self.local, self.run = folder / "up", folder / "local", run
        self.address = f"file://{self.upstream}/.git/p"
        for repository in (self.upstream, self.local):
            git(folder, "init", "-q", "-b", "main", str(repository))

    def release(self, files, *tags, message="change"):
        commit = _commit(self.upstream, files, message)
        for tag in tags:
            git(self.upstream, "tag", tag)
        return commit

    def get(self, ref, edits=()):
        self.ok("get", f"{self.address}@{ref}", "p")
        self.edit(dict(edits))

    def edit(self, files):
        _commit(self.local, files, "edit")

    def ok(self, *words):
        done = self.run(*words)
        assert done.code == 0, done.out + done.err
        return done.out

    def read(self, name):
        return Path(self.local, "p", name).read_text()


def _commit(repository, files, message):
    for name, content in files.items():
        file = repository / "p" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        if content is None:
            file.unlink()
        else:
            file.write_bytes(content.encode() if isinstance(content, str) else content)
    git(repository, "add", "-A")
    git(repository, "commit", "--allow-empty", "-qm", message)
    return last_commit(repository)
