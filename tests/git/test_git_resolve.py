"""`pkgupdate resolve`: settling the conflicts of a Git merge."""

import pytest

from pkgupdate.cli.ask import Dialog, prompt_for_decisions
from pkgupdate.errors import PkgUpdateError
from pkgupdate.field_paths import format_path
from pkgupdate.git.repository.merge_commits import merge_in_progress
from pkgupdate.git.repository.merge_state import continue_command
from pkgupdate.git.repository.process import Git
from pkgupdate.git.resolve.open_files import resolve_files, unresolved_files
from pkgupdate.review.git_conflicts import GitConflicts
from tests.git.git_repository import Repository, use_driver
from tests.support.terminal import at_a_terminal

BASE = "a: 1\nb: 1\nc: 1\n"


@pytest.fixture
def conflicted(repository: Repository) -> Repository:
    files = {"x.yaml": BASE, "gone.yaml": BASE, "kept.yaml": BASE, "raw.bin": b"\0base"}
    repository.commit("base", dict(files))
    repository.git("checkout", "-q", "-b", "theirs")
    (repository.path / "kept.yaml").unlink()
    changed = {"x.yaml": "a: 3\nb: 1\nc: 3\n", "gone.yaml": BASE + "d: 1\n", "raw.bin": b"\0theirs"}
    repository.commit("theirs", dict(changed))
    repository.git("checkout", "-q", "main")
    (repository.path / "gone.yaml").unlink()
    changed = {"x.yaml": "a: 2\nb: 1\nc: 2\n", "kept.yaml": BASE + "e: 1\n", "raw.bin": b"\0ours"}
    repository.commit("ours", dict(changed))
    use_driver(repository)
    assert repository.run("git", "merge", "theirs").returncode
    return repository


class Person:
    """A dialog with scripted answers that records its output."""

    def __init__(self, *answers: str, value: str = "") -> None:
        self.answers = list(answers)
        self.value = value
        self.shown: list[str] = []

    def dialog(self) -> Dialog:
        return Dialog(lambda _: self.answers.pop(0), self.shown.append, lambda _: self.value)


def next_command(repository: Repository) -> str:
    git = Git(repository.path)
    return continue_command(git, merge_in_progress(git))


def resolve_with(repository: Repository, person: Person) -> list[str]:
    files = unresolved_files(repository.path)
    collisions = [decision for file in files for decision in file.collisions()]
    return resolve_files(
        files, prompt_for_decisions(collisions, person.dialog(), are_lines=True), repository.path
    )


def test_resolve_handles_conflict_blocks_and_whole_files(conflicted: Repository) -> None:
    files = unresolved_files(conflicted.path)
    assert [(f.path, len(f.collisions())) for f in files] == [
        ("gone.yaml", 1),
        ("kept.yaml", 1),
        ("raw.bin", 1),
        ("x.yaml", 2),
    ]
    person = Person("u", "l", "u", "u", "l")
    assert resolve_with(conflicted, person) == []
    assert conflicted.read("x.yaml") == "a: 3\nb: 1\nc: 2\n"
    assert conflicted.read("gone.yaml") == BASE + "d: 1\n"
    assert conflicted.read("kept.yaml") == BASE + "e: 1\n"
    assert conflicted.read("raw.bin") == "\0theirs"
    assert conflicted.unmerged() == {}
    conflicted.git("commit", "-q", "--no-edit")
    assert any("a: 3" in line for line in person.shown)


def test_resolve_can_choose_a_deletion(conflicted: Repository) -> None:
    assert resolve_with(conflicted, Person("l", "u", "l", "l", "l")) == []
    assert not (conflicted.path / "gone.yaml").exists()
    assert not (conflicted.path / "kept.yaml").exists()
    assert conflicted.unmerged() == {}


def test_custom_value_can_be_entered(conflicted: Repository) -> None:
    assert resolve_with(conflicted, Person("l", "l", "l", "e", "l", value="a: 9")) == []
    assert conflicted.read("x.yaml") == "a: 9\nb: 1\nc: 2\n"


def test_prompt_shows_everything_that_a_side_deletes(repository: Repository) -> None:
    probe = "probe:\n  path: /h\n  period: {}\n"
    for branch, text in (("main", probe.format(5)), ("theirs", ""), ("main", probe.format(50))):
        repository.run("git", "checkout", "-q", "-B" if branch == "theirs" else "-q", branch)
        repository.commit("a change", {"web.yaml": f"a: 1\n{text}"})
    assert repository.run("git", "merge", "theirs").returncode
    person = Person("u")
    assert resolve_with(repository, person) == []
    assert repository.read("web.yaml") == "a: 1\n"
    assert sum("path: /h" in line for line in person.shown) == 2


def test_only_the_values_of_a_secret_are_hidden(repository: Repository) -> None:
    text = "{}---\nkind: Secret\nmetadata:\n  name: s\nstringData:\n  k: secret{}\n  same: x\n"
    for branch, value in (("main", 1), ("theirs", 2), ("main", 3)):
        repository.run("git", "checkout", "-q", "-B" if branch == "theirs" else "-q", branch)
        repository.commit(
            f"{value}", {"web.yaml": text.format(BASE.replace("1", f"{value}"), value)}
        )
    assert repository.run("git", "merge", "theirs").returncode
    person = Person("d", "l", "d", "u")
    assert resolve_with(repository, person) == []
    first, second = "\n".join(person.shown).split("2 of 2")
    assert all(f"a: {value}" in first for value in (1, 2, 3))
    assert "hidden" in second and "Secret values are hidden" in second
    assert "secret1" not in second and "secret2" not in second and "secret3" not in second
    assert repository.read("web.yaml") == text.format(BASE.replace("1", "3"), 2)


def test_quitting_resolve_changes_no_files(conflicted: Repository) -> None:
    before = conflicted.git("status", "--porcelain")
    with pytest.raises(PkgUpdateError):
        resolve_with(conflicted, Person("u", "l", "q"))
    assert conflicted.git("status", "--porcelain") == before


def test_manually_resolved_file_is_left_alone(conflicted: Repository) -> None:
    conflicted.write({"x.yaml": BASE, "raw.bin": b"\0both"})
    assert [file.path for file in unresolved_files(conflicted.path)] == ["gone.yaml", "kept.yaml"]


def test_committed_conflict_markers_can_be_resolved(repository: Repository) -> None:
    repository.write({".git/info/attributes": "*.yaml -diff\n"})
    text = "kind: Secret\ndata:\n<<<<<<< a\n  k: c2VjcmV0\n=======\n  k: b3RoZXI=\n>>>>>>> b\n"
    repository.commit("oops", {"x.yaml": text})
    person = Person("u")
    assert resolve_with(repository, person) == []
    assert repository.read("x.yaml") == "kind: Secret\ndata:\n  k: b3RoZXI=\n"
    assert not any("c2VjcmV0" in line or "b3RoZXI" in line for line in person.shown)


def test_invalid_yaml_result_is_not_staged(repository: Repository) -> None:
    text = "a:\n<<<<<<< a\n  - 1\n=======\n  b: [\n>>>>>>> b\n"
    repository.commit("oops", {"x.yaml": text})
    assert resolve_with(repository, Person("u")) == ["x.yaml"]
    assert repository.git("status", "--porcelain") == " M x.yaml\n"


def test_the_command_needs_a_terminal(conflicted: Repository) -> None:
    done = conflicted.pkgupdate("resolve")
    assert done.returncode == 2 and "not-a-terminal" in done.stderr
    assert "hint: run `pkgupdate resolve` in a terminal" in done.stderr
    assert "--on-conflict" not in done.stderr
    conflicted.git("reset", "-q", "--hard")
    assert "nothing to resolve" in conflicted.pkgupdate("resolve").stderr


def test_whole_file_prompt_shows_the_changes(conflicted: Repository) -> None:
    answers = "d\nl\nd\nl\nd\nl\nL\n"
    _, shown = at_a_terminal(["resolve", str(conflicted.path)], answers)
    told = ["changed in theirs, deleted in main", "[u] theirs, [l] main", "+d: 1", "main: deleted"]
    told += ["theirs: deleted", "+e: 1"]
    told += ["+7 bytes, ", "the same for 1 other", "next: git commit"]
    places = [shown.find(text) for text in told]
    assert -1 not in places and places == sorted(places)


DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
        - name: web
          resources:
            limits:
              memory: {}
"""


@pytest.fixture
def in_a_deployment(repository: Repository) -> Repository:
    repository.commit("a package", {"Kptfile": "kind: Kptfile\n"})
    for branch, value in (("main", "1Gi"), ("theirs", "2Gi"), ("main", "3Gi")):
        repository.run("git", "checkout", "-q", "-B" if branch == "theirs" else "-q", branch)
        repository.commit(value, {"web.yaml": DEPLOYMENT.format(value)})
    use_driver(repository)
    assert repository.run("git", "merge", "theirs").returncode
    return repository


def test_resource_path_and_base_are_named(in_a_deployment: Repository) -> None:
    (file,) = unresolved_files(in_a_deployment.path)
    (decision,) = file.collisions()
    assert decision.resource == "apps/Deployment/web"
    path = "spec.template.spec.containers[name=web].resources.limits.memory"
    assert format_path(decision.path) == path
    assert decision.original == "memory: 1Gi"
    in_a_deployment.git("add", "--all")
    assert unresolved_files(in_a_deployment.path)[0].collisions() == [decision]


def test_suggested_commands_complete_the_merge(in_a_deployment: Repository) -> None:
    """Each says what to type next, whatever was staged already."""
    run = in_a_deployment.pkgupdate
    advice = "next: pkgupdate resolve"
    assert advice in run("hook", "run", "pre-commit", "--fix").stderr
    in_a_deployment.git("add", "--all")
    assert advice in run("hook", "run", "pre-commit", "--fix").stderr
    assert resolve_with(in_a_deployment, Person("l")) == []
    assert next_command(in_a_deployment) == "git commit --no-edit"
    assert run("hook", "run", "pre-commit").returncode == 0


def test_answer_of_the_wrong_type_is_refused(in_a_deployment: Repository) -> None:
    """`3500Mi` would replace `memory: …`, and still be YAML."""
    person = Person("e", "s", value="3500Mi")
    assert resolve_with(in_a_deployment, person) == ["web.yaml"]
    assert any("this is a single value, but the field needs a map" in line for line in person.shown)
    assert "<<<<<<<" in in_a_deployment.read("web.yaml")
    assert resolve_with(in_a_deployment, Person("e", value="memory: 3500Mi # enough\n")) == []
    assert in_a_deployment.read("web.yaml") == DEPLOYMENT.format("3500Mi # enough")


def secret(value: str) -> str:
    return f"kind: Secret\nmetadata:\n  name: s\nstringData:\n  k: {value}\n"


@pytest.fixture
def feature(repository: Repository) -> Repository:
    """`main` and `feature` set the same fields; `main` deleted a Secret that `feature` changed."""
    repository.commit("base", {"web.yaml": BASE, "secret.yaml": secret("before")})
    repository.git("checkout", "-q", "-b", "feature")
    changed = {"web.yaml": BASE.replace("b: 1", "b: 50"), "secret.yaml": secret("mine")}
    repository.commit("my own", dict(changed))
    repository.git("checkout", "-q", "main")
    (repository.path / "secret.yaml").unlink()
    repository.commit("main", {"web.yaml": BASE.replace("b: 1", "b: 60")})
    repository.git("checkout", "-q", "feature")
    return repository


@pytest.mark.parametrize("driver", [False, True])
@pytest.mark.parametrize("command", ["rebase", "rebase --apply", "merge"])
@pytest.mark.slow
def test_local_side_is_the_users_own_commit(
    feature: Repository, command: str, driver: bool
) -> None:
    """Git calls it theirs in a rebase."""
    if driver:
        use_driver(feature)
    assert feature.run("git", *command.split(), "main").returncode
    contents = Git(feature.path).read_blobs(
        sorted({oid for file in unresolved_files(feature.path) for oid in file.stages.values()})
    )
    seen = GitConflicts(unresolved_files(feature.path), contents).versions
    assert seen["local"].read("web.yaml") == BASE.replace("b: 1", "b: 50").encode()
    assert "secret.yaml" not in seen["upstream"].entries
    person = Person("l", "l")
    assert resolve_with(feature, person) == []
    assert any("deleted upstream, changed locally" in line for line in person.shown)
    assert not any("before" in line or "mine" in line for line in person.shown)
    feature.git(*next_command(feature).split()[1:], GIT_EDITOR="true")
    assert feature.read("web.yaml") == BASE.replace("b: 1", "b: 50")
    assert feature.read("secret.yaml") == secret("mine")
    assert not feature.git("status", "--porcelain")


@pytest.mark.parametrize("command", ["cherry-pick feature", "am mail"])
def test_local_side_is_the_branch_that_receives_the_commits(
    feature: Repository, command: str
) -> None:
    feature.write({".git/mail": feature.git("format-patch", "--stdout", "-1", "feature")})
    feature.git("checkout", "-q", "main")
    feature.run("git", *command.replace("am mail", "am -3 .git/mail").split())
    assert resolve_with(feature, Person("l", "u")) == []
    assert not (feature.path / "secret.yaml").exists()
    assert feature.read("web.yaml") == BASE.replace("b: 1", "b: 50")


def test_cherry_pick_during_a_paused_rebase_is_treated_as_a_cherry_pick(
    feature: Repository,
) -> None:
    feature.commit("next", {"more.yaml": BASE})
    feature.git("rebase", "-q", "-i", "HEAD~1", GIT_SEQUENCE_EDITOR="sed -i s/^pick/edit/")
    assert feature.run("git", "cherry-pick", "main").returncode
    assert resolve_with(feature, Person("l", "l")) == []
    assert feature.read("web.yaml") == BASE.replace("b: 1", "b: 50")
    assert feature.read("secret.yaml") == secret("mine")
