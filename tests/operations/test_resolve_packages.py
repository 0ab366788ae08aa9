"""`resolve` finishes a merge that a hook or the driver stopped, and keeps both branches' work."""

import shutil
from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.merging_user import Follower, try_git

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
OTHERS = "---\n".join(config_map(name, k=name) for name in "abcdefgh")


@pytest.fixture
def user(fork, monkeypatch):
    fork.ok("git", "enable")
    return Follower(fork.run, monkeypatch)


def diverge(fork, base, theirs, ours):
    fork.edit({"Kptfile": KPTFILE, **base})
    git(fork.local, "switch", "-qc", "other")
    fork.edit(theirs)
    git(fork.local, "switch", "-q", "main")
    fork.edit(ours)


def add_twice(fork):
    theirs = {"logging.yaml": config_map(level="debug", theirs=1)}
    diverge(fork, {}, theirs, {"settings.yaml": config_map(level="warn", ours=1)})


def manifests():
    return {file.name: file.read_text() for file in Path("p").glob("*.yaml")}


def test_open_collision_between_two_copies_keeps_git_from_committing(fork, user):
    add_twice(fork)
    assert "next: pkgupdate resolve" in try_git("merge", "other")[1]
    assert fork.run("hook", "run", "pre-commit", "--fix").code == 1
    assert try_git("commit", "--no-edit", "--no-verify")[0]
    user.answer = "u"
    git(fork.local, *user.resolve())
    assert manifests() == {"settings.yaml": config_map(level="debug", ours=1, theirs=1)}
    assert len(user.questions) == 1 and "original" not in user.questions[0]


def test_advice_in_a_different_folder_leads_to_the_package(fork, user, monkeypatch):
    add_twice(fork)
    try_git("merge", "other")
    Path("docs").mkdir()
    monkeypatch.chdir("docs")
    done = fork.run("resolve")
    assert not done.code and done.err == "next: pkgupdate resolve ..\n"


def test_check_fix_stages_nothing_and_resolve_goes_on_from_there(fork, user):
    diverge(fork, {}, {"a.yaml": config_map(k=1)}, {"b.yaml": config_map(k=1)})
    try_git("merge", "other")
    index = git(fork.local, "ls-files", "--stage")
    assert "repaired: p/a.yaml" in fork.run("check", "--fix", "p").err
    assert git(fork.local, "ls-files", "--stage") == index
    git(fork.local, *user.resolve())
    assert manifests() == {"b.yaml": config_map(k=1)} and not git(fork.local, "status", "-s")


def test_kustomization_stops_listing_the_copy_that_is_removed(fork, user):
    def listing(*names):
        return {"kustomization.yaml": "resources:\n" + "".join(f"- {n}.yaml\n" for n in names)}

    theirs = {"a.yaml": config_map(k=1), **listing("all", "a")}
    ours = {"b.yaml": config_map(k=1), **listing("all", "b")}
    for files in (theirs, ours, base := {"all.yaml": OTHERS, **listing("all")}):
        files["kustomization.yaml"] += (
            "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
        )
    diverge(fork, base, theirs, ours)
    user.git("merge", "other")
    assert fork.read("kustomization.yaml") == ours["kustomization.yaml"]


def test_resource_that_both_branches_moved_has_the_edits_of_both(fork, user):
    base = {"all.yaml": f"{OTHERS}---\n{config_map(x=0, y=0)}"}
    theirs = {"all.yaml": OTHERS, "a.yaml": config_map(x=1, y=0)}
    diverge(fork, base, theirs, {"all.yaml": OTHERS, "b.yaml": config_map(x=0, y=2)})
    user.git("merge", "other")
    assert sorted(manifests().values()) == sorted([OTHERS, config_map(x=1, y=2)])
    assert not user.questions


def test_deletion_follows_a_resource_that_the_other_branch_moved(fork, user):
    base = {"all.yaml": f"{OTHERS}---\n{config_map(k=0)}"}
    diverge(fork, base, {"all.yaml": OTHERS, "a.yaml": config_map(k=0)}, {"all.yaml": OTHERS})
    user.git("merge", "other")
    assert manifests() == {"all.yaml": OTHERS} and not user.questions


@pytest.mark.parametrize("deleter", ["ours", "theirs"])
def test_resource_added_to_a_file_that_the_other_branch_deleted_stays(fork, user, deleter):
    added = {"a.yaml": f"{config_map(k=0)}---\n{config_map('new', other=1)}"}
    sides = [added, {"a.yaml": None}]
    diverge(fork, {"a.yaml": config_map(k=0)}, *(sides if deleter == "ours" else sides[::-1]))
    user.git("merge", "other")
    assert manifests() == {"a.yaml": config_map("new", other=1)} and not user.questions


def test_edit_of_a_resource_that_was_renamed_into_a_different_file_is_not_lost(fork, user):
    data = {f"key{number}": "value" for number in range(12)}
    base = {"all.yaml": f"{OTHERS}---\n{config_map('old', k=0, **data)}"}
    theirs = {"all.yaml": OTHERS, "new.yaml": config_map("new", k=0, **data)}
    diverge(fork, base, theirs, {"all.yaml": base["all.yaml"].replace("k: 0", "k: mine")})
    user.git("merge", "other")
    assert "k: mine" in "".join(manifests().values())


def test_edits_by_hand_survive_the_merge_of_two_copies(fork, user):
    theirs = {"all.yaml": f"{config_map('a', k='theirs')}---\n{config_map(x=1)}"}
    ours = {"all.yaml": config_map("a", k="ours"), "b.yaml": config_map(y=1)}
    diverge(fork, {"all.yaml": config_map("a", k=0)}, theirs, ours)
    try_git("merge", "other")
    Path("p/all.yaml").write_text(f"{config_map('a', k='by-hand')}---\n{config_map(x=2)}")
    git(fork.local, *user.resolve())
    assert manifests() == {"all.yaml": config_map("a", k="by-hand"), "b.yaml": config_map(y=1, x=2)}
    assert not user.questions


@pytest.mark.parametrize("removed", ["logging.yaml", "settings.yaml"])
def test_copy_that_the_user_kept_stays_as_it_is(fork, user, removed):
    add_twice(fork)
    try_git("merge", "other")
    Path("p", removed).unlink()
    before = manifests()
    if removed == "settings.yaml":  # Git did not change it, so the deletion may be older
        refused = fork.run("resolve")
        assert refused.code == 3 and "git add -- p/settings.yaml &&" in refused.err
        git(fork.local, "add", "--", "p/settings.yaml")
    git(fork.local, *user.resolve())
    assert manifests() == before and not git(fork.local, "status", "-s")


def test_error_that_no_merge_repairs_is_left_to_the_user(fork, user):
    diverge(fork, {}, {"a.yaml": config_map("a", k=1)}, {"b.yaml": config_map("b", k=1)})
    git(fork.local, "merge", "--no-commit", "other")
    Path("p/a.yaml").write_text("a: [\n")
    git(fork.local, "add", "-A")
    done = fork.run("resolve")
    assert done.code == 1 and "yaml-syntax" in done.out and "correct the files" in done.err
    assert fork.read("a.yaml") == "a: [\n"


def test_package_that_one_branch_deleted_can_be_resolved(fork, user):
    base = {"a.yaml": config_map(k=0)}
    diverge(fork, base, {"a.yaml": config_map(k=1)}, {"a.yaml": None, "Kptfile": None})
    user.git("merge", "other")
    assert len(user.questions) == 1 and not git(fork.local, "ls-files", "p")


def test_conflict_in_the_policy_is_asked_first(fork, user):
    def files(strategy, name):
        return {"pkgupdate.yaml": f"{POLICY}onConflict: {strategy}\n", name: config_map(k=1)}

    base = {"pkgupdate.yaml": f"{POLICY}onConflict: fail\n"}
    diverge(fork, base, files("local", "a.yaml"), files("upstream", "b.yaml"))
    user.git("merge", "other")
    assert len(user.questions) == 1 and sorted(manifests()) == ["b.yaml", "pkgupdate.yaml"]


def test_files_are_written_with_the_line_endings_of_the_work_tree(fork, user):
    add_twice(fork)
    git(fork.local, "config", "core.autocrlf", "true")
    user.git("merge", "other")
    assert b"theirs: 1\r\n" in Path("p/settings.yaml").read_bytes()
    assert "i/lf" in git(fork.local, "ls-files", "--eol", "p/settings.yaml")


@pytest.mark.parametrize("command", ["rebase other", "rebase --apply other", "cherry-pick other"])
def test_clean_rebase_or_cherry_pick_reports_once_and_can_be_repaired(fork, user, command):
    add_twice(fork)
    fork.edit({"later.yaml": config_map("later", k=1)})
    status, output = try_git(*command.split())
    assert not status and output.count("duplicate-resource") == 1 and "pkgupdate resolve" in output
    assert user.resolve() == ["commit"]
    (merged,) = (text for name, text in manifests().items() if name != "later.yaml")
    assert all(line in merged for line in ("level: warn", "ours: 1", "theirs: 1"))


@pytest.mark.parametrize("command", ["cherry-pick main..other", "rebase main other"])
def test_duplicate_from_an_earlier_pick_is_asked_about_after_a_stop(fork, user, command):
    base, ours = {"a.yaml": config_map("a", k=0)}, {"a.yaml": config_map("a", k="ours")}
    diverge(fork, base, {"x.yaml": config_map(k="x")}, {"y.yaml": config_map(k="y"), **ours})
    git(fork.local, "switch", "-q", "other")
    git(fork.local, "commit", "-q", "--amend", "-m", "add x")  # picks are found by their subject
    fork.edit({"a.yaml": config_map("a", k="theirs")})
    fork.edit({"later.yaml": config_map("later", k=1)})
    git(fork.local, "commit", "-q", "--amend", "-m", "add later")
    git(fork.local, "switch", "-q", "main")
    user.git(*command.split())
    assert sorted(manifests()) == ["a.yaml", "later.yaml", "y.yaml"]
    assert sum("k: x" in question and "k: y" in question for question in user.questions) == 1


def commit_picks(fork, *picks):
    """Add commits to `other`. Each has its own subject, by which `resolve` finds its original."""
    git(fork.local, "switch", "-q", "other")
    for number, files in enumerate(picks):
        fork.edit(files)
        git(fork.local, "commit", "-q", "--amend", "-m", f"pick {number}")
    git(fork.local, "switch", "-q", "main")


def duplicate_before_a_collision(fork):
    ours = {"y.yaml": config_map(k="y"), "a.yaml": config_map("a", k="ours")}
    diverge(fork, {"a.yaml": config_map("a", k=0)}, {"x.yaml": config_map(k="x")}, ours)
    others = ({f"{name}.yaml": config_map(name, **{name: 1})} for name in ("b", "c"))
    commit_picks(fork, *others, {"a.yaml": config_map("a", k="theirs")})


def test_duplicate_is_asked_about_if_the_picks_leave_out_a_commit(fork, user):
    duplicate_before_a_collision(fork)
    user.git("cherry-pick", "other~3", "other~1", "other")
    assert sorted(manifests()) == ["a.yaml", "c.yaml", "y.yaml"]
    assert sum("k: x" in question and "k: y" in question for question in user.questions) == 1


@pytest.mark.parametrize("later_picks", [[], [{"x.yaml": config_map(k="x", later=1)}]])
def test_duplicate_is_asked_about_after_a_pick_that_was_resolved_by_hand(fork, user, later_picks):
    duplicate_before_a_collision(fork)
    git(fork.local, "switch", "-q", "other")
    for files in later_picks:
        fork.edit(files)
    git(fork.local, "switch", "-q", "main")
    try_git("cherry-pick", "main..other")
    git(fork.local, "checkout", "other", "p/a.yaml")
    assert not try_git("cherry-pick", "--continue")[0]
    assert user.resolve() == ["commit"] and "x.yaml" not in manifests()
    [question] = user.questions
    assert "k: x" in question and "k: y" in question and "original" not in question


def test_repair_can_be_committed_beside_a_duplicate_that_a_branch_already_had(fork, user):
    theirs = {"x.yaml": config_map(k="x"), "y.yaml": config_map(k="y")}
    diverge(fork, {}, theirs, {"a.yaml": config_map(k="a")})
    user.git("rebase", "other")
    assert sorted(manifests()) == ["x.yaml", "y.yaml"] and not git(fork.local, "status", "-s")


def test_two_moves_keep_both_edits_if_the_last_pick_of_a_rebase_stops(fork, user):
    base = {"all.yaml": f"{OTHERS}---\n{config_map(x=0, old=0)}", "z.yaml": config_map("z", k=0)}
    theirs = {"all.yaml": OTHERS, "x.yaml": config_map(x=0)}
    ours = {"all.yaml": OTHERS, "y.yaml": config_map(x=1, old=0), "z.yaml": config_map("z", k=1)}
    diverge(fork, base, theirs, ours)
    commit_picks(fork, {"z.yaml": config_map("z", k=2)})
    user.git("rebase", "main", "other")
    assert manifests()["y.yaml"] == config_map(x=1) and len(user.questions) == 1


def move_before_a_collision(fork, theirs=()):
    base = {"all.yaml": f"{config_map('a', k=0)}---\n{config_map(k=0)}"}
    moved = {"all.yaml": config_map("a", k=0), "moved.yaml": config_map(k=0), **dict(theirs)}
    diverge(fork, base, {"all.yaml": config_map("a", k="theirs")}, moved)
    fork.edit({"all.yaml": config_map("a", k="ours")})


@pytest.mark.parametrize("command", ["rebase other", "rebase --apply other"])
def test_deletion_follows_a_move_in_a_pick_before_a_stop(fork, user, command):
    move_before_a_collision(fork)
    user.answer = "u"
    user.git(*command.split())
    assert manifests() == {"all.yaml": config_map("a", k="theirs")}
    [question] = user.questions
    assert "moved.yaml" not in question


def test_question_after_an_earlier_pick_shows_the_edit_of_the_moved_resource(fork, user):
    def first(k):
        return config_map("a", k=k, x=1, y=2, z=3)

    def with_web(k, web):
        return f"{first(k)}---\n{config_map('web', k=web)}"

    stays = config_map("b", k=0)
    base = {"a.yaml": first(0), "b.yaml": f"{stays}---\n{config_map('web', k=0)}"}
    diverge(fork, base, {"a.yaml": with_web(0, "edited"), "b.yaml": stays}, {})
    fork.edit({"a.yaml": first("ours"), "b.yaml": stays})
    git(fork.local, "switch", "-q", "other")
    git(fork.local, "commit", "-q", "--amend", "-m", "move web")
    fork.edit({"a.yaml": with_web("theirs", "edited")})
    git(fork.local, "switch", "-q", "main")
    user.git("cherry-pick", "main..other")
    assert "k: edited" in user.questions[-1] and "k: 0" in user.questions[-1]


def test_rebase_with_a_stop_does_not_report_what_the_branch_had_already(fork, user):
    move_before_a_collision(fork, {"x.yaml": config_map("b", k=1), "y.yaml": config_map("b", k=2)})
    user.answer = "u"
    user.git("rebase", "other")
    assert sorted(manifests()) == ["all.yaml", "x.yaml", "y.yaml"]


def test_deletion_follows_a_move_out_of_a_file_that_was_resolved_by_hand(fork, user):
    move_before_a_collision(fork)
    try_git("merge", "other")
    git(fork.local, "checkout", "main", "p/all.yaml")
    user.git("commit", "--no-edit")
    assert manifests() == {"all.yaml": config_map("a", k="ours")} and not user.questions


def test_resource_that_a_stash_moved_to_an_untracked_file_is_no_deletion(fork, user):
    base = {"all.yaml": f"{config_map('a', k=0)}---\n{config_map(k=0)}"}
    diverge(fork, base, {"all.yaml": base["all.yaml"].replace("k: 0", "k: 1", 1)}, {})
    Path("p/all.yaml").write_text(config_map("a", k=0))
    Path("p/moved.yaml").write_text(config_map(k=0))
    git(fork.local, "merge", "--autostash", "other")
    git(fork.local, "add", "-A")
    assert not try_git("commit", "-m", "Move")[0]


@pytest.mark.parametrize("command", ["stash pop", "merge --autostash other", "checkout -m other"])
def test_l_keeps_uncommitted_work(fork, user, command):
    diverge(fork, {"a.yaml": config_map(k="base")}, {"a.yaml": config_map(k="colleague")}, {})
    Path("p/a.yaml").write_text(config_map(k="mine"))
    if command == "stash pop":
        git(fork.local, "stash")
        git(fork.local, "merge", "other")
    user.git(*command.split())
    assert fork.read("a.yaml") == config_map(k="mine") and "your changes" in user.questions[0]


def test_l_is_local_in_the_markers_of_an_update_after_a_rebase(fork, user):
    diverge(fork, {"notes.txt": "old\n"}, {"a.txt": "a\n"}, {"b.txt": "b\n"})
    git(fork.local, "rebase", "other")
    Path("p/notes.txt").write_text("<<<<<<< local\nmine\n=======\nnew\n>>>>>>> upstream\n")
    user.resolve()
    assert fork.read("notes.txt") == "mine\n"


def update_twice(fork, versions, before_ours=(), after_theirs=(), refs=("v2.0.0", "v3.0.0")):
    """`other` takes the first of `refs`, and `main` the second."""
    for ref, files in zip(("v1.0.0", *refs), versions, strict=True):
        fork.release(files, ref)
    fork.get("v1.0.0")
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", f"p@{refs[0]}", "--commit")
    fork.edit(dict(after_theirs))
    git(fork.local, "switch", "-q", "main")
    fork.edit(dict(before_ours))
    fork.ok("update", f"p@{refs[1]}", "--commit")


THREE = [{"a.yaml": config_map(image=n, x=0, y=0)} for n in (1, 2, 3)]


def test_only_the_teams_edits_are_asked_about_and_answers_stay(fork, user):
    ours, theirs = config_map(image=1, x="ours", y=0), config_map(image=2, x="theirs", y="theirs")
    update_twice(fork, THREE, {"a.yaml": ours}, {"a.yaml": theirs})
    try_git("merge", "other")
    user.answer = "s"
    assert fork.run("resolve").err.endswith("next: pkgupdate resolve\n")
    user.answer = "u"
    git(fork.local, *user.resolve())
    assert user.questions[0] == user.questions[1] and len(user.questions) == 2
    fork.ok("check", "--fix")
    assert fork.read("a.yaml").endswith("  image: 3\n  x: theirs\n  y: theirs\n")


def test_blocks_beside_one_that_was_resolved_by_hand_are_still_settled(fork, user):
    def text(image, x):
        return {"a.yaml": config_map(image=image, a=0, b=0, x=x)}

    update_twice(fork, [text(n, 0) for n in (1, 2, 3)], text(1, "ours"), text(2, "theirs"))
    try_git("merge", "other")
    marked = fork.read("a.yaml")
    Path("p/a.yaml").write_text(marked[: marked.rindex("<<<<<<<")] + "  x: by-hand\n")
    git(fork.local, *user.resolve())
    assert fork.read("a.yaml").endswith("image: 3\n  a: 0\n  b: 0\n  x: by-hand\n")
    assert not user.questions


def decide_differently(fork, overwriting, keeping):
    """An earlier edit of `size` is overwritten by the update of `other`, and kept on `main`."""
    for number, size in enumerate(("small", "large", "large"), 1):
        fork.release({"a.yaml": config_map(image=number, a=0, size=size)}, f"v{number}.0.0")
    fork.get("v1.0.0")
    fork.edit({"a.yaml": fork.read("a.yaml").replace("small", "own")})
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", f"p@v{overwriting}.0.0", "--commit", "--on-conflict", "upstream")
    git(fork.local, "switch", "-q", "main")
    fork.ok("update", f"p@v{keeping}.0.0", "--commit", "--on-conflict", "local")


@pytest.mark.parametrize(
    ("command", "versions"),
    [("merge", (2, 3)), ("merge", (3, 2)), ("merge", (3, 3)), ("rebase", (2, 3))],
)
@pytest.mark.parametrize(("answer", "size"), [("l", "own"), ("u", "large")])
@pytest.mark.matrix("command", "versions", "answer")
def test_edit_that_only_one_update_overwrote_is_asked_about(
    fork, user, command, versions, answer, size
):
    decide_differently(fork, *versions)
    try_git(command, "other")
    user.answer = "s"
    fork.run("resolve")
    user.answer = answer
    user.git(*user.resolve())
    assert len(user.questions) == 2
    assert fork.read("a.yaml").endswith(f"image: 3\n  a: 0\n  size: {size}\n")


@pytest.mark.sweep(1)
@pytest.mark.parametrize("answer", ["l", "u"])
@pytest.mark.parametrize("command", ["merge", "rebase"])
@pytest.mark.parametrize(("deleting", "keeping"), [(2, 3), (3, 2)])
def test_question_about_a_file_that_one_update_deleted_shows_the_earlier_edit(
    fork, user, answer, command, deleting, keeping
):
    fork.release({"a.yaml": config_map("a", size="small"), "b.txt": "1\n"}, "v1.0.0")
    fork.release({"a.yaml": None, "b.txt": "2\n"}, "v2.0.0")
    fork.release({"b.txt": "3\n"}, "v3.0.0")
    fork.get("v1.0.0")
    edited = fork.read("a.yaml").replace("small", "own")
    fork.edit({"a.yaml": edited})
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", f"p@v{deleting}.0.0", "--commit", "--on-conflict", "upstream")
    git(fork.local, "switch", "-q", "main")
    fork.ok("update", f"p@v{keeping}.0.0", "--commit", "--on-conflict", "local")
    try_git(command, "other")
    user.answer = "s"
    fork.run("resolve")
    user.answer = answer
    user.git(*user.resolve())
    skipped, answered = user.questions
    assert "+  size: own" in skipped and "+  size: own" in answered
    kept = [file.read_text() for file in Path("p").glob("*.yaml")]
    assert kept == ([edited] if answer == "l" else [])


def test_question_about_a_file_that_one_update_restored_says_what_deletes_it(fork, user):
    for number in (1, 2):
        fork.release({"a.txt": f"{number}\n", "b.yaml": config_map(k=1)}, f"v{number}.0.0")
    fork.get("v1.0.0")
    fork.edit({"a.txt": None})
    git(fork.local, "branch", "other")
    for branch, winner in (("other", "upstream"), ("main", "local")):
        git(fork.local, "switch", "-q", branch)
        fork.ok("update", "p@v2.0.0", "--commit", "--on-conflict", winner)
    user.git("merge", "other")
    assert "l deletes it" in user.questions[0]
    assert not Path("p/a.txt").exists()


def test_rebase_warns_if_the_same_update_overwrites_an_edit_that_was_kept(fork, user):
    decide_differently(fork, 2, 2)
    assert "both branches took the same update" in try_git("rebase", "main", "other")[1]


def test_resource_that_one_branch_declined_does_not_come_back(fork, user):
    versions = [THREE[0], {"new.yaml": config_map("new", k=1)}, {"b.yaml": config_map("b", k=1)}]
    update_twice(fork, versions, after_theirs={"new.yaml": None})
    user.git("merge", "other")
    assert sorted(manifests()) == ["a.yaml", "b.yaml"] and not user.questions


def test_rebase_keeps_a_resource_that_only_the_earlier_version_removed(fork, user):
    rest, web = config_map("a", k=0), config_map("web", k=0)
    versions = [
        {"a.yaml": f"{rest}---\n{web}"},
        {"a.yaml": rest, "web.yaml": web},
        {"web.yaml": None},
    ]
    update_twice(fork, versions, refs=("v3.0.0", "v2.0.0"))
    user.git("rebase", "other")
    assert sorted(manifests()) == ["a.yaml", "web.yaml"] and not user.questions


def edit_what_is_updated_and_deleted(fork):
    for number in (1, 2):
        fork.release({"web.yaml": config_map("web", image=number, x=0)}, f"v{number}.0.0")
    fork.get("v1.0.0")
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", "p@v2.0.0", "--commit")
    fork.edit({"web.yaml": None})
    git(fork.local, "switch", "-q", "main")
    fork.edit({"web.yaml": config_map("web", image=1, x="ours")})


@pytest.mark.parametrize("command", ["merge", "rebase"])
def test_kept_resource_that_the_updated_branch_deleted_gets_the_new_version(fork, user, command):
    edit_what_is_updated_and_deleted(fork)
    user.git(command, "other")
    assert manifests() == {"web.yaml": config_map("web", image=2, x="ours")}
    assert len(user.questions) == 1


def test_resource_kept_by_hand_stops_the_commit_until_it_is_updated(fork, user):
    edit_what_is_updated_and_deleted(fork)
    try_git("merge", "other")
    git(fork.local, "add", "p")
    user.git("commit", "--no-edit")
    assert manifests() == {"web.yaml": config_map("web", image=2, x="ours")}
    assert not user.questions and not git(fork.local, "status", "-s")


def test_resource_that_is_kept_and_edited_by_hand_stays_as_it_is(fork, user):
    edit_what_is_updated_and_deleted(fork)
    try_git("merge", "other")
    Path("p/web.yaml").write_text(config_map("web", image=1, x="by hand"))
    git(fork.local, "add", "p")
    git(fork.local, *user.resolve())
    assert manifests() == {"web.yaml": config_map("web", image=1, x="by hand")}


def test_resource_added_inside_a_conflict_needs_no_upstream(fork, user, monkeypatch, tmp_path):
    for number in (1, 2):
        fork.release({"web.yaml": config_map("web", image=number)}, f"v{number}.0.0")
    fork.get("v1.0.0")
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", "p@v2.0.0", "--commit")
    fork.edit({"own.yaml": config_map("a", k="theirs")})
    git(fork.local, "switch", "-q", "main")
    fork.edit({"own.yaml": f"{config_map('a', k='ours')}---\n{config_map('b', other=1)}"})
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    shutil.rmtree(fork.upstream)
    try_git("-c", "merge.pkgupdate.driver=git merge-file %A %O %B", "merge", "other")
    done = fork.run("resolve")
    assert "warning" not in done.out + done.err


def test_kept_secret_whose_new_value_was_deleted_with_it_gets_a_warning(fork, user, tmp_path):
    def secret(*keys):
        head = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n"
        return head + "".join(f"  {key}: {key}-Zx81kQp7Lm\n" for key in keys)

    output = tmp_path / "all.yaml"
    output.write_text(f"{config_map(k=0)}---\n{secret('old')}")
    fork.ok("get", "--from", str(output), "p@1")
    fork.edit({})
    git(fork.local, "switch", "-qc", "other")
    output.write_text(f"{config_map(k=0)}---\n{secret('old', 'new')}")
    fork.ok("update", "p@2", "--from", str(output), "--commit")
    fork.edit({"all.yaml": fork.read("all.yaml").partition("---\n")[0]})
    git(fork.local, "switch", "-q", "main")
    fork.edit({"all.yaml": fork.read("all.yaml") + "type: Opaque\n"})
    try_git("merge", "other")
    done = fork.run("resolve")
    assert "its new secret is unknown, so it stays at the earlier version" in done.out + done.err


def test_kept_resource_that_cannot_be_updated_gets_a_warning(fork, user, monkeypatch, tmp_path):
    edit_what_is_updated_and_deleted(fork)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    shutil.rmtree(fork.upstream)
    try_git("merge", "other")
    done = fork.run("resolve")
    assert "stays at the earlier version if you keep it" in done.out + done.err


def keep_after_update(fork, old, new):
    """Merge a branch that updated to `new` and then deleted the files, which `main` has edited."""
    fork.release({"rest.yaml": config_map("rest", k=0), **old}, "v1.0.0")
    fork.release(new, "v2.0.0")
    fork.get("v1.0.0")
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", "p@v2.0.0", "--commit")
    fork.edit({name: None for name in old if Path("p", name).exists()})
    git(fork.local, "switch", "-q", "main")
    fork.edit({name: fork.read(name).replace("x: 0", "x: ours") for name in old})
    try_git("merge", "other")


def test_kept_file_and_renamed_resource_get_warnings_and_the_rest_is_updated(fork, user):
    def version(number):
        data = {f"key{key}": "value" for key in range(12)}
        return {
            "app.conf": f"image: {number}\n\n\n\nx: 0\n",
            "db.yaml": config_map(f"db{number}", **data, x=0),
            "web.yaml": config_map("web", image=number, x=0),
        }

    keep_after_update(fork, version(1), version(2))
    git(fork.local, "add", "p")
    resolved = fork.run("resolve").err
    status, committed = try_git("commit", "--no-edit")
    assert not status and "image: 2\n  x: ours" in fork.read("web.yaml")
    for output in (" ".join(resolved.split()), " ".join(committed.split())):
        assert output.count("app.conf, and it is not a resource") == 1
        assert output.count("db1, and upstream renamed") == 1


def test_kept_file_that_upstream_left_alone_or_removed_gets_no_warning(fork, user):
    old = {"same.conf": "x: 0\n", "gone.conf": "a: b\nx: 0\n", "web.yaml": config_map("web", x=0)}
    keep_after_update(fork, old, {"gone.conf": None, "web.yaml": None})
    git(fork.local, "add", "p")
    status, output = try_git("commit", "--no-edit")
    assert not status and "earlier version" not in output


def test_edit_that_equals_the_losing_version_is_no_leftover(fork, user):
    versions = [{"a.yaml": config_map(image=1, x=x)} for x in ("old", "new", "old")]
    update_twice(fork, versions, before_ours=versions[1])
    user.git("merge", "other")
    fork.ok("check")
    assert "x: new" in fork.read("a.yaml") and "v3.0.0" in fork.read("Kptfile")


def test_lock_that_the_user_chose_wins(fork, user):
    update_twice(fork, THREE)
    try_git("merge", "other")
    git(fork.local, "checkout", "other", "p/Kptfile")
    git(fork.local, *user.resolve())
    assert "image: 2" in fork.read("a.yaml") and not user.questions


def test_ref_that_the_user_edited_is_kept_and_reported(fork, user):
    update_twice(fork, THREE)
    try_git("merge", "other")
    git(fork.local, "checkout", "main", "p/Kptfile")
    Path("p/Kptfile").write_text(fork.read("Kptfile").replace("v3.0.0", "v4.0.0", 1))
    git(fork.local, "add", "p/Kptfile")
    done = fork.run("resolve")
    assert done.code == 1 and "lock-mismatch" in done.out
    assert "v4.0.0" in fork.read("Kptfile") and "image: 3" in fork.read("a.yaml")


def test_later_commit_wins_if_the_refs_are_no_versions(fork, user, monkeypatch, tmp_path):
    update_twice(fork, THREE, refs=("spring", "autumn"))
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    user.git("merge", "other")
    assert "image: 3" in fork.read("a.yaml") and not user.questions


def test_lock_is_the_only_question_if_neither_is_later(fork, user):
    fork.release(THREE[0], "v1.0.0")
    fork.get("v1.0.0")
    for branch, files in (("left", THREE[1]), ("right", THREE[2])):
        git(fork.upstream, "switch", "-qc", branch, "v1.0.0")
        fork.release(files)
        git(fork.local, "switch", "-qc", branch, "main")
        fork.ok("update", f"p@{branch}", "--commit")
    user.answer = "u"
    user.git("merge", "left")
    assert len(user.questions) == 1 and "ref: left" in user.questions[0]
    assert "image: 2" in fork.read("a.yaml")


def test_unreachable_upstream_leaves_questions_and_a_warning(fork, user, monkeypatch, tmp_path):
    update_twice(fork, THREE)
    monkeypatch.setenv("PKGUPDATE_CACHE_DIR", str(tmp_path / "empty"))
    shutil.rmtree(fork.upstream)
    try_git("merge", "other")
    assert "one version is unavailable" in fork.run("resolve").err
    status, output = try_git("commit", "--no-edit")
    assert not status and "warning: unchecked-merge" in output


def test_package_that_both_branches_added_at_different_versions_gets_a_warning(fork, user):
    fork.release({"old.yaml": config_map("old", k=1)}, "v1.0.0")
    fork.release({"old.yaml": None, "new.yaml": config_map("new", k=1)}, "v2.0.0")
    fork.edit({})
    git(fork.local, "branch", "other")
    for branch, ref in (("other", "v1.0.0"), ("main", "v2.0.0")):
        git(fork.local, "switch", "-q", branch)
        fork.get(ref)
    assert "both branches added the package" in try_git("merge", "other")[1]


def test_subpackage_without_an_upstream_is_merged_with_its_parent(fork, user):
    versions = [{"db/Kptfile": KPTFILE, "db/a.yaml": files["a.yaml"]} for files in THREE]
    update_twice(fork, versions)
    user.git("merge", "other")
    assert "image: 3" in fork.read("db/a.yaml") and not user.questions


def test_changes_that_were_staged_before_a_stash_pop_stay(fork, user):
    versions = [{**files, "b.yaml": config_map("b", k=0)} for files in THREE]
    update_twice(fork, versions)
    git(fork.local, "switch", "-q", "other")
    git(fork.local, "reset", "--soft", "main~2")
    git(fork.local, "stash")
    git(fork.local, "switch", "-q", "main")
    Path("p/b.yaml").write_text(config_map("b", k="staged"))
    git(fork.local, "add", "-A")
    user.git("stash", "pop")
    assert "image: 3" in fork.read("a.yaml") and "staged" in fork.read("b.yaml")
    assert not user.questions


def test_copy_of_one_file_in_a_shared_folder_is_merged_without_its_neighbours(fork, user):
    for number, files in enumerate(THREE, 1):
        fork.release({**files, "b.yaml": config_map("b", k=number)}, f"v{number}.0.0")
    fork.edit({**THREE[0], "b.yaml": config_map("b", k=1)})
    git(
        fork.local, "clone", "-q", str(fork.upstream), str(second := fork.upstream.with_name("two"))
    )
    for name, address in (("a.yaml", fork.address), ("b.yaml", f"file://{second}/.git/p")):
        fork.ok("adopt", f"p/{name}", f"{address}/{name}@v1.0.0")
        fork.edit({})
    for switch, ref in ((["-qc", "other"], "v3.0.0"), (["-q", "main"], "v2.0.0")):
        git(fork.local, "switch", *switch)
        fork.ok("update", f"p/b.yaml@{ref}", "--commit")
    user.git("merge", "other")
    assert Path("p/Kptfile.b-yaml").exists()
    assert not user.questions and not git(fork.local, "diff", "other")
