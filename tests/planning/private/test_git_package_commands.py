"""No command, and no advised command, stages an ignored file that existed, or unrelated work."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from pkgupdate.planning.fetch_and_merge import Planner
from tests.support.encrypted_secrets import look_encrypted
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.private_upstreams import KPTFILE


def secret(label, password="change-me"):
    head = f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n  labels:\n    v: {label}\n"
    return f"{head}stringData:\n  password: {password}\n"


@pytest.fixture
def team(fork):
    """`secret.yaml` is ignored, and has the team's password."""
    fork.release({"a.yaml": config_map(k=1), "secret.yaml": secret("one")}, "v1.0.0")
    Path(".gitignore").write_text("secret.yaml\n")
    fork.get("v1.0.0", {"secret.yaml": secret("one", "hunter2")})
    return fork


def run_advised_add(report):
    line = next(line for line in report.splitlines() if "git add" in line)
    subprocess.run(line[line.index("git ") :], shell=True, check=True, capture_output=True)


def test_it_is_updated_but_neither_committed_nor_staged_by_undo(team):
    team.release({"secret.yaml": secret("two")}, "v1.0.1")
    assert "left out of Git" in team.ok("update", "p@v1.0.1", "--commit")
    assert team.read("secret.yaml") == secret("two", "hunter2")
    assert "ref: v1.0.1" in git(team.local, "show", "HEAD:p/Kptfile")
    assert "hunter2" not in git(team.local, "log", "--patch")
    team.ok("undo", "p")
    assert team.read("secret.yaml") == secret("one", "hunter2")
    assert not git(team.local, "ls-files", "p/secret.yaml")


def test_undo_does_not_stage_it_after_upstream_deleted_it(team):
    Path("p/secret.yaml").write_text(secret("one"))
    team.release({"secret.yaml": None}, "v1.0.1")
    Path("staged.txt").touch()
    git(team.local, "add", "staged.txt")
    team.ok("update", "p@v1.0.1", "--commit")
    team.ok("undo", "p")
    assert team.read("secret.yaml") and not git(team.local, "ls-files", "p/secret.yaml")


def test_its_local_values_are_not_in_the_commit_message(fork):
    fork.release({"own.yaml": config_map(dsn="one")}, "v1.0.0")
    fork.release({"own.yaml": config_map(dsn="two")}, "v1.0.1")
    Path(".gitignore").write_text("own.yaml\n")
    fork.get("v1.0.0", {"own.yaml": config_map(dsn="hunter2")})
    fork.ok("update", "p@v1.0.1", "--commit", "--on-conflict=local")
    assert "hunter2" in fork.read("own.yaml") and "hunter2" not in git(fork.local, "log")


def test_password_does_not_follow_a_resource_into_git(team):
    others = "".join(f"---\n{config_map(name, k=1)}" for name in "xyz")
    team.release({"secret.yaml": None, "db.yaml": secret("one") + others}, "v1.0.1")
    assert "secret-in-commit" in team.run("update", "p@v1.0.1", "--commit").err
    done = team.run("update", "p@v1.0.1")
    assert "plain-text-secret" in done.out and ".gitignore" in done.out
    run_advised_add(done.out + done.err)
    git(team.local, "commit", "-qm", "Update")
    assert "hunter2" in team.read("db.yaml") and "hunter2" not in git(team.local, "log", "--patch")

    team.release({"db.yaml": secret("two") + others}, "v1.0.2")
    assert "secret-in-commit" in team.run("update", "p@v1.0.2", "--commit", "--allow-dirty").err


def test_password_does_not_follow_a_renamed_file_into_git(fork):
    text = "A=1\nB=2\nC=3\nD=4\nDSN={}\n"
    fork.release({"db.env": text.format("change-me")}, "v1.0.0")
    fork.release({"db.env": None, "database.env": text.format("change-me")}, "v1.0.1")
    Path(".gitignore").write_text("*.env\n")
    fork.get("v1.0.0", {"db.env": text.format("hunter2")})
    fork.ok("update", "p@v1.0.1", "--commit")
    assert "hunter2" in fork.read("database.env")
    assert "hunter2" not in git(fork.local, "log", "--patch")


def test_advised_add_takes_nothing_else_along(team):
    team.release({"secret.yaml": secret("two"), "new.yaml": config_map("new", k=1)}, "v1.0.1")
    Path("p/draft.txt").write_text("draft\n")
    Path("p/a.yaml").write_text(config_map(k="draft"))
    done = team.run("update", "p@v1.0.1", "--allow-dirty")
    run_advised_add(done.out + done.err)
    assert git(team.local, "diff", "--cached", "--name-only") == "p/Kptfile\np/new.yaml\n"


def test_update_on_merge_does_not_stage_an_uncommitted_edit(team):
    team.ok("git", "enable")
    git(team.local, "config", "branch.main.pkgupdate", "p")
    team.edit({})
    git(team.local, "switch", "-qc", "other")
    team.edit({"own.txt": "text\n"})
    git(team.local, "switch", "-q", "main")
    team.release({"a.yaml": config_map(k=2)})
    git(team.upstream, "tag", "--force", "v1.0.0")
    Path("p/a.yaml").write_text(config_map(k=1, draft=1))
    git(team.local, "merge", "--no-ff", "--no-commit", "other")
    assert "uncommitted-work" in team.run("hook", "run", "pre-commit").err
    assert team.read("a.yaml") == config_map(k=1, draft=1)


@pytest.mark.parametrize("rules", [".gitignore", ".gitattributes"])
def test_an_update_that_uncovers_a_file_is_not_committed(fork, rules):
    entry = "secret.yaml\n" if rules == ".gitignore" else "secret.yaml filter=git-crypt\n"
    git(fork.local, "config", "filter.git-crypt.clean", "base64")
    fork.release({rules: f"# ours\n{entry}", "secret.yaml": secret("one")}, "v1.0.0")
    git(fork.upstream, "add", "--force", "p/secret.yaml")
    fork.release({}, "v1.0.1")
    fork.release({rules: "# ours\n", "new.yaml": config_map("new", k=1)}, "v1.0.2")
    fork.get("v1.0.1", {"secret.yaml": secret("one", "hunter2")})
    refused = " ".join(fork.run("update", "p@v1.0.2", "--commit").err.split())
    assert "Git no longer ignores or encrypts secret.yaml" in refused
    run_advised_add(fork.ok("update", "p@v1.0.2"))
    assert git(fork.local, "diff", "--cached", "--name-only") == "p/Kptfile\np/new.yaml\n"


def test_a_warning_does_not_quote_its_value(fork):
    web = (
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n"
        "  - name: web\n    image: web:1\n    envFrom:\n    - configMapRef: {name: site}\n"
    )
    fork.release({"web.yaml": web, "site.yaml": config_map("site", URL="none")}, "v1.0.0")
    fork.release({"web.yaml": web + "    env:\n    - {name: URL, value: none}\n"}, "v1.0.1")
    Path(".gitignore").write_text("site.yaml\n")
    url = "https://ping.example.com/blue-kettle-47/" + "long/" * 40
    fork.get("v1.0.0", {"site.yaml": config_map("site", URL=url)})
    fork.ok("update", "p@v1.0.1", "--commit")
    message = " ".join(git(fork.local, "log", "-1").split())
    assert "instead of your `URL=(hidden)" in message and "kettle" not in message


def test_undo_does_not_stage_an_untracked_file_that_the_update_moved(team):
    Path(".gitignore").write_text("")
    git(team.local, "commit", "--all", "--message=Ignore nothing")
    team.release({"secret.yaml": None, "db.yaml": secret("one")}, "v1.0.1")
    team.ok("update", "p@v1.0.1", "--allow-dirty")
    team.ok("undo", "p")
    assert "hunter2" in team.read("secret.yaml")
    assert not git(team.local, "diff", "--cached")


def test_choose_after_a_commit_advises_no_file_with_a_secret(team):
    team.edit({"a.yaml": config_map(k="ours")})
    team.release(
        {"secret.yaml": None, "db.yaml": secret("one"), "a.yaml": config_map(k=2)}, "v1.0.1"
    )
    run_advised_add(team.ok("update", "p@v1.0.1", "--on-conflict=local"))
    git(team.local, "commit", "-qm", "Update")
    run_advised_add(team.ok("choose", "p", "--on-conflict=upstream"))
    assert git(team.local, "diff", "--cached", "--name-only") == "p/a.yaml\n"


def test_an_update_that_writes_only_upstreams_text_to_git_is_planned_once(team, monkeypatch):
    merges = []
    merge = Planner.fetch_and_merge
    monkeypatch.setattr(
        Planner, "fetch_and_merge", lambda *a, **k: merges.append(a) or merge(*a, **k)
    )
    team.release({"a.yaml": config_map(k=2), "secret.yaml": secret("two")}, "v1.0.1")
    team.ok("update", "p@v1.0.1", "--commit")
    assert len(merges) == 1


@pytest.mark.parametrize("is_moved", [False, True], ids=["updated", "moved"])
def test_a_plan_of_an_earlier_release_commits_no_secret(team, tmp_path, is_moved):
    moved = {"secret.yaml": None, "db.yaml": secret("one")}
    team.release(moved if is_moved else {"secret.yaml": secret("two")}, "v1.0.1")
    file = tmp_path / "plan.json"
    team.ok("plan", "p@v1.0.1", "--output", str(file))
    plan = json.loads(file.read_text())
    del plan["facts"]["staging"]
    file.write_text(json.dumps(plan))
    assert ("secret-in-commit" in team.run("apply", str(file), "--commit").err) is is_moved
    if is_moved:
        run_advised_add(team.ok("apply", str(file)))
    assert "v1.0.1" in git(team.local, "show", ":p/Kptfile")
    assert "hunter2" not in git(team.local, "diff", "--cached") + git(team.local, "log", "--patch")


def test_a_password_that_moved_into_a_tracked_file_stays_out_of_the_next_commit(team):
    team.release(
        {"secret.yaml": None, "a.yaml": config_map(k=1) + "---\n" + secret("one")}, "v1.0.1"
    )
    team.release({"a.yaml": config_map(k=2) + "---\n" + secret("one")}, "v1.0.2")
    team.ok("update", "p@v1.0.1")
    git(team.local, "commit", "--message=Update", "p/Kptfile")
    assert "a.yaml has secrets" in team.run("update", "p@v1.0.2").err
    assert "secret-in-commit" in team.run("update", "p@v1.0.2", "--allow-dirty", "--commit").err


def test_a_locked_clone_is_told_to_unlock(fork):
    fork.release({"secret.yaml": secret("one")}, "v1.0.0")
    fork.release({"secret.yaml": secret("two")}, "v1.0.1")
    fork.get("v1.0.0", {"secret.yaml": b"\0GITCRYPT\0\xf3\x9a"})
    shown = " ".join(fork.ok("update", "p@v1.0.1").split())
    assert "secret.yaml is still encrypted in this clone" in shown and "git-crypt unlock" in shown


def test_a_file_that_a_step_decrypts_is_not_committed(fork):
    script = (
        "for r in ctx.resource_list['items']: "
        "r.pop('sops', None) and r.update(stringData={'password': 'hunter' + str(1 + 1)})"
    )
    kptfile = (
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\npipeline:\n  mutators:\n"
        "  - image: gcr.io/kpt-fn/starlark:v0.4.3\n"
        f"    configMap:\n      source: {json.dumps(script)}\n"
    )
    fork.release({"a.yaml": config_map(k=1), "Kptfile": kptfile}, "v1.0.0")
    fork.release({"a.yaml": config_map(k=2)}, "v1.0.1")
    fork.get("v1.0.0", {"own.yaml": look_encrypted(secret("one"))})
    refused = " ".join(fork.run("update", "p@v1.0.1", "--render", "--commit").err.split())
    assert "HEAD has own.yaml encrypted" in refused


def advised_force_add(report):
    return re.search(r"`(git add --force [^`]*)`", " ".join(report.split()))[1]


@pytest.mark.parametrize("how", ["update", "apply", "apply-earlier-plan"])
def test_a_new_ignored_file_is_written_and_only_a_note_says_how_to_add_it(team, how, tmp_path):
    team.release({"db/secret.yaml": config_map("new", k=1)}, "v1.0.1")
    words = ["update", "p@v1.0.1"]
    if how != "update":
        words = ["apply", file := tmp_path / "plan.json"]
        team.ok("plan", "p@v1.0.1", "--output", file)
    if how == "apply-earlier-plan":
        plan = json.loads(file.read_text())
        plan["facts"] |= {"staging": {"leftOut": [], "problems": []}, "note_names": []}
        del plan["facts"]["note_outputs"]
        file.write_text(json.dumps(plan | {"notes": []}))
    shown = team.ok(*words, "--commit")
    assert "review (not-applied)" in shown and "secrets" not in shown
    assert not git(team.local, "ls-files", "p/db")
    subprocess.run(advised_force_add(shown), shell=True, check=True)
    assert git(team.local, "status", "--porcelain") == "A  p/db/secret.yaml\n"


@pytest.mark.parametrize(
    "moved",
    [
        pytest.param({"a.yaml": None, "db/secret.yaml": config_map(k=1)}, id="renamed"),
        pytest.param(
            {"a.yaml": None, "secret.yaml": f"{secret('one')}---\n{config_map(k=1)}"}, id="joined"
        ),
    ],
)
def test_no_commit_deletes_a_resource_that_moves_into_an_ignored_file(team, moved):
    team.release(moved, "v1.0.1")
    refused = team.run("update", "p@v1.0.1", "--commit")
    assert refused.code == 3 and "moved-to-ignored-file" in refused.err and team.read("a.yaml")
    shown = team.ok("update", "p@v1.0.1")
    run_advised_add(shown[shown.index("next:") :])
    assert git(team.local, "status", "--porcelain") == "M  p/Kptfile\n D p/a.yaml\n"


def test_a_filter_that_only_redacts_loses_no_password_and_commits_none(fork):
    git(fork.local, "config", "filter.tidy.clean", "sed 's/password: .*/password: change-me/'")
    Path(".gitattributes").write_text("secret.yaml filter=tidy\n")
    fork.release({"secret.yaml": secret("one")}, "v1.0.0")
    fork.release({"secret.yaml": secret("two")}, "v1.0.1")
    fork.release({"secret.yaml": None, "db.yaml": secret("two")}, "v1.0.2")
    fork.get("v1.0.0", {"secret.yaml": secret("one", "hunter2")})
    fork.ok("update", "p@v1.0.1", "--commit")
    assert fork.read("secret.yaml") == secret("two", "hunter2")
    assert "secret-in-commit" in fork.run("update", "p@v1.0.2", "--commit").err
    assert "hunter2" not in git(fork.local, "log", "--patch")


@pytest.mark.parametrize(
    ("config", "name"),
    [
        ("configPath: setters.yaml", "setters.yaml"),
        ("configRef: {kind: ConfigMap, name: setters}", "`setters`"),
    ],
)
def test_a_clone_without_the_setters_asks_for_a_review_of_a_new_field(fork, config, name):
    pipeline = f"{KPTFILE}  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    {config}\n"
    field = "none # kpt-set: ${host}"
    files = {"Kptfile": pipeline, "setters.yaml": config_map("setters", host="none")}
    fork.release(files | {"a.yaml": config_map(a=field)}, "v1.0.0")
    fork.release({"a.yaml": config_map(a=field, b=1)}, "v1.0.1")
    fork.release(
        {"a.yaml": config_map(a=field, b=1, c=field.replace("none", "none-c", 1) + "-c")}, "v1.0.2"
    )
    Path(".gitignore").write_text("setters.yaml\n")
    fork.get("v1.0.0", {"setters.yaml": None})
    assert "lacks" not in fork.ok("update", "p@v1.0.1", "--commit")
    refused = " ".join(fork.run("update", "p@v1.0.2", "--render").err.split())
    assert name in refused and "copy that from the clone that has it" in refused
    shown = " ".join(fork.ok("update", "p@v1.0.2").split())
    assert f"{name}, so new fields do not get its setter values" in shown and "not-applied" in shown


def test_a_file_is_merged_in_plain_text_even_if_its_ciphertext_is_as_similar(fork, tmp_path):
    own = secret("one", "hunter2")
    (stored := tmp_path / "stored").write_text(look_encrypted(own))
    (plain := tmp_path / "plain").write_text(own)
    git(fork.local, "config", "filter.any.clean", f"cat {stored}")
    git(fork.local, "config", "filter.any.smudge", f"cat {plain}")
    Path(".gitattributes").write_text("secret.yaml filter=any\n")
    fork.release({"secret.yaml": secret("one")}, "v1.0.0")
    fork.release({"secret.yaml": secret("one") + "  salt: none\n"}, "v1.0.1")
    fork.get("v1.0.0", {"secret.yaml": own})
    fork.ok("update", "p@v1.0.1", "--on-conflict=fail")
    assert fork.read("secret.yaml") == own + "  salt: none\n"
