"""Submitting updates for review, and the order of waves."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from synthetic_fleet import inventory

from pkgupdate.fleet.engine import Engine
from pkgupdate.fleet.outcome import PackageOutcome
from pkgupdate.fleet.rollout import Rollout
from pkgupdate.upstream.downstream import Downstream, RefChange
from tests.fleet.small_fleet import BASE, Fleet, validated_json
from tests.support.program import Run

SHOP = "apps/shop-v1.1.0"
ONE = "groups:\n- select: {directory: /shop}\n"
HOOK = """\
#!/bin/sh
env | grep '^GIT_PUSH_OPTION_[0-9]' | sed 's/[^=]*=//' >>options
while read old new ref; do
  case $ref in refs/for/*)
    git update-ref refs/pull/$(($(git for-each-ref refs/pull | wc -l) + 1))/head $new
    git update-ref -d $ref
  esac
done
"""


def hook(fleet: Fleet, repository: str) -> Path:
    """Install a hook that handles `refs/for/…` as Git hosts do, and records push options."""
    folder = fleet.folder / f"{repository}.git"
    (folder / "hooks").mkdir()
    (folder / "hooks" / "post-receive").write_text(HOOK)
    (folder / "hooks" / "post-receive").chmod(0o755)
    return folder / "options"


@pytest.mark.slow
def test_pull_request_command_is_retried_until_it_succeeds(
    fleet: Fleet, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = tmp_path / "open"
    program.write_text(
        '#!/bin/sh\nprintf "%s\\n" "$@" >>asked; echo "401 for Bearer hunter2" >&2\n'
        'test -e ready && echo "made $1/1 with hunter2"\n'
    )
    program.chmod(0o755)
    words = "{repository} {branch} {base} {title} {body}"
    fleet.add_to_inventory(f"{ONE}  handIn:\n    command: {program} {words}\n")
    outcome = run("update")
    assert outcome.code == 3 and "error[hand-in-failed]" in outcome.err
    assert "401 for Bearer ***" in outcome.err
    pushed = fleet.branches("team-0")
    assert set(pushed) == {SHOP}
    monkeypatch.setenv("GIT_COMMITTER_DATE", "1767225600 +0000")  # of other commits, if any
    assert run("update").code == 3
    (tmp_path / "ready").touch()
    Path("asked").unlink()
    outcome = run("update", "--format", "json")
    packages = validated_json(outcome.out)["packages"]
    assert [(p["state"], p["answer"]) for p in packages] == [
        ("handed in", f"{BASE}/team-{n}.git/1") for n in range(3)
    ]
    assert fleet.branches("team-0") == pushed
    asked = Path("asked").read_text()
    assert (
        f"{BASE}/team-2.git\npkgupdate/{SHOP}\nmain\nUpdate apps/shop from shop/v1.0.0 to" in asked
    )
    assert "<summary>1 collision" in asked
    Path("asked").unlink()
    assert "3 in review" in run("update").out
    told = 'a pull request for branch "x" into branch "main" already exists:\nhttps://host/7'
    program.write_text(f"#!/bin/sh\necho '{told}' >&2\nprintf '%s\\n' \"$@\" >>asked; exit 1\n")
    pending = f"refs/pkgupdate/pending/{SHOP}"
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{int(time.time()) + 300} +0000")
    mark = fleet.git("team-2", "commit-tree", "main^{tree}", "-m", "Hand in").strip()
    fleet.git("team-2", "update-ref", pending, mark)  # another run is at it
    outcome = run("update")
    assert "3 packages: 2 in review, 1 waiting.\n" in outcome.out
    assert "if it was killed, run the command again in 5 minutes\n" in outcome.err
    assert not Path("asked").exists() and fleet.git("team-2", "for-each-ref", pending)
    monkeypatch.setenv("GIT_COMMITTER_DATE", "1767225600 +0000")
    fleet.git("team-2", "update-ref", pending, f"refs/heads/pkgupdate/{SHOP}")  # a run was lost
    assert '"answer": "https://host/7"' in run("update", "--format", "json").out
    assert not fleet.git("team-2", "for-each-ref", pending)
    Path("asked").unlink()
    fleet.commit("team-0", "main", "apps/shop/README.md", "so that the update is another one")
    assert "1 handed in, 2 in review" in run("update").out
    assert not Path("asked").exists()  # the request is there already
    fleet.git("team-1", "branch", "merged", f"pkgupdate/{SHOP}")
    fleet.commit("team-1", "merged", "apps/shop/web.yaml", "both: sides")
    before = fleet.git("team-1", "rev-parse", "main^{tree}").strip()
    for tree in ("merged^{tree}", before):  # a squash on top of other changes, and its revert
        commit = fleet.git("team-1", "commit-tree", tree, "-p", "main", "-m", "Another").strip()
        fleet.git("team-1", "update-ref", "refs/heads/main", commit)
    assert "1 handed in, 2 in review" in run("update").out
    assert f"{BASE}/team-1.git\n" in Path("asked").read_text()


@pytest.mark.slow
def test_two_runs_in_the_same_second_open_one_pull_request(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Their commits are the same ones."""
    for role in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{role}_DATE", "1767225600 +0000")
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    fleet.add_to_inventory("groups:\n- handIn:\n    command: sh -c 'echo asked >>asked'\n")
    roll_out = Rollout.update_packages

    def meanwhile(rollout: Rollout, engine: Engine, *, dry_run: bool) -> Iterator[PackageOutcome]:
        monkeypatch.setattr(Rollout, "update_packages", roll_out)
        assert "2 packages: 2 handed in.\n" in run("update").out
        yield from roll_out(rollout, engine, dry_run=dry_run)

    monkeypatch.setattr(Rollout, "update_packages", meanwhile)
    assert "2 packages: 2 in review.\n" in run("update").out
    assert Path("asked").read_text() == "asked\n" * 2


@pytest.mark.parametrize(
    "name, rule",
    [
        ("update", 'case $1 in refs/pkgupdate/*) echo "only branches here"; exit 1; esac'),
        ("pre-receive", 'if grep refs/pkgupdate/; then echo "only branches here"; exit 1; fi'),
    ],
)
@pytest.mark.slow
def test_server_that_accepts_only_branches_loses_no_pull_request(
    fleet: Fleet, run: Run, tmp_path: Path, name: str, rule: str
) -> None:
    hook = fleet.folder / "team-0.git" / "hooks" / name
    hook.parent.mkdir()
    hook.write_text(f"#!/bin/sh\n{rule}\n")
    hook.chmod(0o755)
    command = f"sh -c 'echo asked >>asked; test -e {tmp_path}/ready'"
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    fleet.add_to_inventory(f"groups:\n- handIn:\n    command: {command}\n")
    assert "2 packages: 2 failed.\n" in run("update").out
    Path("ready").touch()
    assert "2 packages: 2 handed in.\n" in run("update").out
    assert "2 packages: 2 in review.\n" in run("update").out
    assert Path("asked").read_text().count("asked") == 4


def test_branches_are_deleted_one_by_one_if_a_batch_is_refused(fleet: Fleet) -> None:
    main = fleet.git("team-0", "rev-parse", "main").strip()
    rule = fleet.folder / "team-0.git" / "hooks" / "pre-receive"
    rule.parent.mkdir()
    rule.write_text("#!/bin/sh\nif grep kept; then exit 1; fi\n")
    rule.chmod(0o755)
    names = [f"refs/heads/{name}" for name in ("one", "kept", "other")]
    for name in names:
        fleet.git("team-0", "update-ref", name, main)
    with Downstream(f"{BASE}/team-0.git") as repository:
        refused = repository.push(RefChange(name, "", main) for name in names)
    assert list(refused) == ["refs/heads/kept"]
    left = fleet.git("team-0", "for-each-ref", "--format=%(refname:short)", "refs/heads/")
    assert left.split() == ["kept", "main"]


@pytest.mark.slow
def test_rejected_update_does_not_lose_others_in_the_same_push(fleet: Fleet, run: Run) -> None:
    """A rule of one server refuses a package; at another one a person pushes at the same time."""
    branch = f"refs/heads/pkgupdate/{SHOP}"
    mine = fleet.git("team-1", "commit-tree", "main^{tree}", "-p", "main", "-m", "Mine").strip()
    for team, line in {
        "team-0": f"if grep {branch}; then echo 'no ticket' >&2; exit 1; fi",
        "team-1": f"unset GIT_QUARANTINE_PATH; git update-ref {branch} {mine}",
    }.items():
        rule = fleet.folder / f"{team}.git" / "hooks" / "pre-receive"
        rule.parent.mkdir()
        rule.write_text(f"#!/bin/sh\n{line}\n")
        rule.chmod(0o755)
    outcome = run("update")
    assert "6 packages: 1 failed, 1 taken over, 4 handed in.\n" in outcome.out
    assert outcome.err.count("error[") == 1 and "no ticket" in outcome.err
    assert fleet.branches("team-1")[SHOP] == mine


def test_push_option_placeholders_are_substituted(fleet: Fleet, run: Run) -> None:
    options = hook(fleet, "team-0")
    fleet.git("team-1", "config", "receive.advertiseAtomic", "false")  # as some hosts have it
    fleet.add_to_inventory(
        f"{ONE}  handIn:\n    pushOptions:\n    - merge_request.create\n"
        '    - "merge_request.target={base}"\n    - "merge_request.description={body}"\n'
    )
    assert "3 handed in" in run("update").out
    create, target, body = options.read_text().splitlines()
    assert (create, target) == ("merge_request.create", "merge_request.target=main")
    assert body.startswith("merge_request.description=**Verdict: clean.**") and "\\n" in body


@pytest.mark.slow
def test_merge_requests_that_gitlab_did_not_open_are_retried(fleet: Fleet, run: Run) -> None:
    """It takes the push, tells the reason in a frame, and opens none for more than ten branches."""
    hook(fleet, "team-0")
    server = fleet.folder / "team-0.git" / "hooks" / "post-receive"
    server.write_text("""#!/bin/sh
number=$(wc -l); echo $number >>pushed
why="Too many branches pushed ($number were pushed, limit is 10)"
if test $number -le 10; then
  test -e ready && exit
  why='Merge requests are not enabled, token: hunter2'
fi
cat <<END

========================================================================

  WARNINGS: Error encountered with push options 'merge_request.create'
  'merge_request.target=main': $why

========================================================================

To create a merge request for it, visit:
END
""")
    kptfile = fleet.git("team-0", "show", "main:apps/shop/Kptfile")
    for number in range(10):
        fleet.add_package("team-0", f"apps/more-{number}", kptfile)
    fleet.file.write_text(inventory([f"{BASE}/team-0.git"]))
    fleet.add_to_inventory(
        "groups:\n- handIn:\n    pushOptions:\n"
        '    - merge_request.create\n    - "merge_request.target={base}"\n'
    )
    for is_kept in (False, True):
        fleet.git("team-0", "config", "receive.denyDeletes", str(is_kept))
        outcome = run("update")
        assert outcome.code == 3 and "12 packages: 12 failed.\n" in outcome.out
        assert outcome.err.count("error[hand-in-failed]") == 1
        assert "Merge requests are not enabled, token: ***\n" in outcome.err
        assert "visit" not in outcome.err and "===" not in outcome.err
        assert ("the server keeps the branch: delete it" in outcome.err) is is_kept
        assert len(fleet.branches("team-0")) == 12 * is_kept
    kept = "".join(f"delete refs/heads/pkgupdate/{name}\n" for name in fleet.branches("team-0"))
    fleet.git("team-0", "update-ref", "--stdin", stdin=kept.encode())
    (fleet.folder / "team-0.git" / "ready").touch()
    assert "12 packages: 12 handed in.\n" in run("update").out
    assert "12 packages: 12 in review.\n" in run("update").out
    pushed = (fleet.folder / "team-0.git" / "pushed").read_text().split()
    assert pushed == ["10", "2", "12", "10", "2", "10", "2"]


@pytest.mark.slow
def test_reviews_are_pushed_once(fleet: Fleet, run: Run) -> None:
    options = [hook(fleet, f"team-{number}") for number in range(3)]
    fleet.add_to_inventory(f"{ONE}  handIn: {{refsFor: true}}\n")
    assert "3 handed in" in run("update").out
    assert fleet.branches("team-0") == {}
    assert options[0].read_text() == f"topic=pkgupdate/{SHOP}\n"
    message = fleet.git("team-0", "log", "-1", "--format=%B", "refs/pull/1/head")
    assert "\nChange-Id: I" in message
    assert "3 in review" in run("update").out
    fleet.commit("team-0", "main", "apps/shop/README.md", "so that the update is another one")
    fleet.git("team-1", "branch", "edited", "refs/pull/1/head")
    fleet.commit("team-1", "edited", "apps/shop/README.md", "by a person")
    fleet.git("team-1", "update-ref", "refs/pull/1/head", "edited")
    assert "1 taken over, 1 handed in, 1 in review" in run("update").out
    assert "force-push=true" in options[0].read_text()


def test_review_is_replaced_only_without_manual_pushes(fleet: Fleet) -> None:
    main = fleet.git("team-0", "rev-parse", "main").strip()
    review = "refs/pull/1/head"
    fleet.git("team-0", "update-ref", review, main)
    change = RefChange("refs/for/main", main, None, beside=(review, main))
    with Downstream(f"{BASE}/team-0.git") as repository:
        repository.fetch_trees([main])
        fleet.commit("team-0", "main", "README.md", "by a person")
        fleet.git("team-0", "update-ref", review, "main")
        assert repository.push([change]) == {"refs/for/main": "stale info"}
        fleet.git("team-0", "update-ref", review, main)
        assert repository.push([change]) == {}
        refuse = fleet.folder / "team-0.git" / "hooks" / "update"
        refuse.parent.mkdir()
        refuse.write_text("#!/bin/sh\necho 'not signed, token: hunter2'\nexit 1\n")
        refuse.chmod(0o755)
        again = RefChange("refs/for/release", main, None)
        why = "hook declined\nnot signed, token: ***"
        assert repository.push([again])["refs/for/release"].startswith(why)
    assert fleet.git("team-0", "rev-parse", "refs/for/main").strip() == main


def test_server_without_push_options_is_reported(fleet: Fleet, run: Run) -> None:
    fleet.git("team-0", "config", "receive.advertisePushOptions", "false")
    fleet.add_to_inventory(f"{ONE}  handIn: {{refsFor: true}}\n")
    outcome = run("update")
    assert "1 failed, 2 handed in" in outcome.out
    assert "error[push-refused]" in outcome.err and "does not support push options" in outcome.err


@pytest.mark.slow
def test_the_next_wave_waits_for_the_first(
    fleet: Fleet, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    fleet.add_to_inventory(f"{ONE}  waves:\n  - size: 33%\n    pause: 1h\n  - size: 1\n")
    monkeypatch.setenv("GIT_COMMITTER_DATE", "1700000000 +0000")  # it was in review for long
    assert "1 to hand in, 2 waiting" in run("update", "--dry-run").out
    assert "1 handed in, 2 waiting" in run("update").out
    outcome = run("update")
    assert "1 in review, 2 waiting" in outcome.out
    assert outcome.err == "note: the rest of group 'all' waits: wave 1 is not merged yet\n"
    fleet.git("team-0", "update-ref", "refs/heads/main", f"refs/heads/pkgupdate/{SHOP}")
    assert "2 waiting, 1 up to date" in run("plan").out
    assert not fleet.git("team-0", "for-each-ref", "refs/pkgupdate/")
    assert "2 waiting, 1 up to date" in run("update").out
    assert fleet.git("team-0", "for-each-ref", "refs/pkgupdate/").count("\n") == 1
    later = time.time() + 3601
    monkeypatch.setattr(time, "time", lambda: later)
    assert "2 handed in, 1 up to date" in run("update").out


def test_a_wave_without_a_pause_says_that_it_holds_nothing(fleet: Fleet, run: Run) -> None:
    fleet.add_to_inventory(f"{ONE}  waves:\n  - size: 1\n")
    assert "does not wait until wave 1 is merged; to wait, give" in run("plan").err
    outcome = run("update")
    assert "3 handed in" in outcome.out and "does not wait until wave 1 is merged" in outcome.err
    assert not run("update").err


def test_no_wave_begins_after_too_many_failures(fleet: Fleet, run: Run) -> None:
    policy = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nonConflict: fail\n"
    Path("careful.yaml").write_text(policy)
    canary = "  waves:\n  - select: {labels: {stage: canary}}\n    maxFailures: 0\n"
    kptfile = fleet.git("team-2", "show", "main:apps/shop/Kptfile")
    labelled = kptfile.replace("  name: shop\n", "  name: shop\n  labels: {stage: canary}\n", 1)
    fleet.commit("team-2", "main", "apps/shop/Kptfile", labelled)
    fleet.add_to_inventory(f"{ONE}  policy: careful.yaml\n{canary}")
    outcome = run("update")
    assert outcome.code == 1 and "hint: update it in a clone" in outcome.err
    assert "3 packages: 1 to be decided, 2 waiting.\n" in outcome.out
    assert "'all' waits: 1 package of wave 1 could not be updated\n" in outcome.err


@pytest.mark.slow
def test_later_waves_wait_if_the_first_wave_is_empty_or_unreadable(fleet: Fleet, run: Run) -> None:
    wave = "{select: {labels: {canary: true}}, pause: 1h}"
    fleet.add_to_inventory(f"{ONE}  waves: [{wave}]\n")
    outcome = run("update")
    assert "3 packages: 3 waiting.\n" in outcome.out
    assert outcome.code == 3 and "error[wave-empty]" in outcome.err
    kptfile = fleet.git("team-2", "show", "main:apps/shop/Kptfile")
    labels = '  name: shop\n  labels: {canary: "true"}\n'
    labelled = kptfile.replace("  name: shop\n", labels, 1)
    fleet.commit("team-2", "main", "apps/shop/Kptfile", f"{labelled}<<<<<<< HEAD\n")
    assert "1 failed, 2 waiting" in run("update").out
    fleet.commit("team-2", "main", "apps/shop/Kptfile", labelled)
    assert "1 handed in, 2 waiting" in run("update").out
    (fleet.folder / "team-2.git").rename(fleet.folder / "away")
    assert "3 packages: 1 failed, 2 waiting.\n" in run("update").out
    assert fleet.branches("team-0") == fleet.branches("team-1") == {}


@pytest.mark.slow
def test_wave_waits_only_for_packages_that_may_be_in_an_earlier_wave(
    fleet: Fleet, run: Run
) -> None:
    kptfile = fleet.git("team-2", "show", "main:apps/shop/Kptfile")
    labelled = kptfile.replace("  name: shop\n", "  name: shop\n  labels: {stage: canary}\n", 1)
    fleet.commit("team-2", "main", "apps/shop/Kptfile", labelled)
    fleet.commit("team-0", "main", "apps/old/Kptfile", kptfile + "<<<<<<< HEAD\n")
    fleet.add_to_inventory(f"{ONE}  waves:\n  - select: {{labels: {{stage: canary}}}}\n")
    assert "4 packages: 1 failed, 3 to hand in.\n" in run("update", "--dry-run").out
    fleet.commit("team-0", "main", "apps/old/Kptfile", labelled + "<<<<<<< HEAD\n")
    outcome = run("update", "--dry-run")
    assert "4 packages: 1 failed, 1 to hand in, 2 waiting.\n" in outcome.out
    assert "'all' waits: wave 1 may have packages that cannot be read\n" in outcome.err
    (fleet.folder / "team-0.git").rename(fleet.folder / "away")
    # One repository that is down stops no other one.
    assert "3 packages: 1 failed, 2 to hand in.\n" in run("update", "--dry-run").out


@pytest.mark.slow
def test_walk_makes_one_commit_per_step(fleet: Fleet, run: Run) -> None:
    """The request has the title of the whole; no token of upstream's messages gets anywhere."""
    policy = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nwalk: true\n"
    Path("walk.yaml").write_text(policy)
    note = fleet.git("catalog", "show", "main:shop/README.md")
    fleet.commit("catalog", "main", "shop/README.md", f"{note}\nMore.\n")
    token = "ghp_0123456789abcdefABCDEF0123456789abcd"
    words = (
        "commit-tree",
        "main^{tree}",
        "-p",
        "main^",
        "-m",
        f"Rotate {token}, AKIAIOSFODNN7EXAMPLE",
    )
    fleet.git("catalog", "update-ref", "refs/heads/main", fleet.git("catalog", *words).strip())
    fleet.git("catalog", "tag", "shop/v1.2.0", "main")
    program = Path("open").resolve()
    program.write_text('#!/bin/sh\nprintf "%s\\n" "$@" >>asked\n')
    program.chmod(0o755)
    command = f"{program} {{title}} {{body}}"
    fleet.add_to_inventory(f"{ONE}  policy: walk.yaml\n  handIn: {{command: '{command}'}}\n")
    assert run("update").code == 0
    asked = Path("asked").read_text()
    assert asked.startswith("Update apps/shop from shop/v1.0.0 to shop/v1.2.0\n")
    assert token not in asked
    branch = "pkgupdate/apps/shop-v1.2.0"
    subjects = fleet.git("team-0", "log", "--format=%s", f"main..{branch}").splitlines()
    assert subjects == ["Rotate ***, ***", "Release v1.1.0"]
    assert "3 in review" in run("update").out


@pytest.mark.slow
def test_markdown_report_hides_the_teams_own_words(fleet: Fleet, run: Run) -> None:
    path = "apps/shop/config.yaml"
    edited = fleet.git("team-0", "show", f"main:{path}").replace("size=20", "size=Rk4vNp82XqLs")
    fleet.commit("team-0", "main", path, edited)
    text = run("report", "--format", "markdown").out
    assert "page.size" in text and "Rk4vNp82XqLs" not in text
    assert "Rk4vNp82XqLs" in run("plan").out


@pytest.mark.slow
def test_report_is_written_as_two_files(fleet: Fleet, run: Run) -> None:
    pytest.importorskip("jinja2")
    lost = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: lost\n"
    fleet.commit("team-0", "main", "lost/Kptfile", lost)
    assert run("report", "--output", "july").code == 0
    text, page = Path("july.md").read_text(), Path("july.html").read_text()
    assert "team-2:apps/shop" in text and "+ readinessProbe" in text
    assert "team-2:apps/shop" in page
    assert "team-0:lost" in text and "team-0:lost" in page
    documents = [part.partition("</section>")[0] for part in page.split('<section id="s')[1:]]
    web = [document for document in documents if "Deployment web" in document]
    assert len(web) == 3 and all("readinessProbe" in document for document in web)  # of six
    assert sum("1Gi" in document for document in web) == 1
    secret = fleet.git("catalog", "show", "shop/v1.1.0:shop/secret.yaml").split()[-1]
    for told in (text, page):
        assert secret not in told and "hidden" in told
    assert run("report", "--format", "html").out == page
    assert run("report", "--format", "markdown").out == text
    assert fleet.branches("team-0") == {}


@pytest.mark.slow
@pytest.mark.parametrize("walk", ["false", "true"])
def test_a_fatal_warning_keeps_the_branch_from_being_pushed(
    fleet: Fleet, run: Run, walk: str
) -> None:
    policy = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nfailOnWarning: true\n"
    policy += f"immutable: [{{kind: Deployment, path: spec.template}}]\nwalk: {walk}\n"
    fleet.commit("team-0", "main", "apps/shop/pkgupdate.yaml", policy)
    fleet.add_to_inventory(ONE)
    outcome = run("update")
    assert outcome.code == 1 and "immutable-field" in outcome.err
    assert SHOP not in fleet.branches("team-0") and SHOP in fleet.branches("team-1")
