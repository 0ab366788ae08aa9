"""What became of a tracked resource that is not where it was."""

import re
from contextlib import chdir

import pytest

from tests.support.copies import NAMESPACE, deployment, settings, stream
from tests.support.upstream_repo import git

pytestmark = pytest.mark.routes("source")

FILE, BESIDE, OUTSIDE = "sys/gate.yaml", "sys/rules.yaml", "access/rules.yaml"
WORKLOAD = deployment("1.0.0")
COPY = stream(WORKLOAD, settings(1))
OWN = "# Ours.\n" + deployment("9.0.0", name="shop")
both_layouts = pytest.mark.parametrize("source", ["git", "folder"])


@pytest.fixture
def team(copies):
    copies.release("1.0.0", COPY)
    copies.release("1.0.1", deployment("1.0.1"), settings(2))
    copies.commit({FILE: COPY})
    copies.adopt(FILE)
    return copies


@pytest.mark.parametrize("strategy", ["resource-merge", "force-delete-replace", "copy-merge"])
@pytest.mark.parametrize("layout", ["{own}---\n{moved}", "---\n{moved}---\n{own}# The end."])
def test_a_move_claims_the_resource_and_not_its_new_file(team, strategy, layout):
    team.commit({FILE: WORKLOAD, BESIDE: layout.format(own=OWN, moved=settings(1))})
    team.update("sys", "1.0.1", "--strategy", strategy)
    assert team.read(BESIDE) == layout.format(own=OWN, moved=settings(2))
    assert team.read(FILE) == deployment("1.0.1")


@pytest.mark.parametrize(("encoding", "newline"), [("utf-16", "\r\n"), ("utf-8-sig", "\n")])
def test_a_shared_file_keeps_its_encoding_and_line_ends(team, encoding, newline):
    def saved(level):
        return stream(OWN, settings(level)).replace("\n", newline).encode(encoding)

    team.commit({FILE: WORKLOAD, BESIDE: saved(1)})
    assert not team.update("sys", "1.0.1")
    assert (team.path / BESIDE).read_bytes() == saved(2)


def test_upstream_removes_a_moved_resource_but_not_its_file(team):
    team.release("1.0.2", deployment("1.0.2"))
    team.commit({FILE: WORKLOAD, BESIDE: stream(OWN, settings(1))})
    team.update("sys", "1.0.2")
    assert team.read(BESIDE) == OWN


def test_uncommitted_work_beside_a_moved_resource_stops_the_update(team):
    team.commit({FILE: WORKLOAD, BESIDE: settings(1)})
    team.write({BESIDE: stream(settings(1), OWN)})
    assert "error[package-dirty]" in team.output("update", "sys@v1.0.1", "--commit")


def test_a_shared_namespace_is_not_replaced(copies):
    for version in ("1.0.0", "1.0.1"):
        copies.release(version, NAMESPACE, deployment(version))
    copies.commit({FILE: WORKLOAD, BESIDE: stream(NAMESPACE, OWN)})
    copies.adopt(FILE)
    assert not copies.update("sys", "1.0.1", "--dry-run")
    copies.update("sys", "1.0.1", "--strategy=force-delete-replace")
    assert copies.changed == {FILE}


@both_layouts
@pytest.mark.parametrize(
    "others",
    [
        {},
        {"sys/prod.yaml": COPY},
        {"prod/gate.yaml": WORKLOAD, "prod/rules.yaml": settings(1)},
        {BESIDE: settings(1), ".gitattributes": f"{BESIDE} pkgupdate-ignore\n"},
        {OUTSIDE: settings(1), ".gitignore": "access\n"},
        {OUTSIDE: settings(1).replace("infra", "shop")},
        {OUTSIDE: settings(5), "kustomization.yaml": f"patches: [{{path: {OUTSIDE}}}]\n"},
    ],
    ids=["alone", "twin", "split-twin", "ignored", "git-ignored", "namesake", "patch"],
)
def test_a_deletion_neither_changes_nor_waits_for_someone_elses_copy(team, others):
    team.commit(others)
    team.commit({FILE: WORKLOAD})
    assert not team.update("sys", "1.0.1")
    assert team.changed == {FILE}


@both_layouts
def test_a_file_that_had_the_resource_before_is_only_named(team):
    team.commit({"sys/first.yaml": settings(1)})
    team.commit({FILE: WORKLOAD})
    team.commit({"sys/first.yaml": None, BESIDE: settings(1)})
    assert f"which you have in `{BESIDE}`" in team.update("sys", "1.0.1")["not-applied"]
    assert team.changed == {FILE}


def test_a_file_that_became_two_copies_claims_neither(team):
    team.commit({FILE: WORKLOAD, "sys/east.yaml": settings(1), "sys/west.yaml": settings(1)})
    assert "several places" in team.update("sys", "1.0.1")["not-applied"]
    assert team.changed == {FILE}


def test_two_copies_are_split_and_moved_in_the_same_commits(team):
    team.commit({"edge/gate.yaml": COPY})
    team.adopt("edge/gate.yaml")
    split = {"gate.yaml": WORKLOAD, "rules.yaml": settings(1)}
    team.commit({f"{at}/{name}": text for at in ("sys", "edge") for name, text in split.items()})
    (team.path / "all").mkdir()
    git(team.path, "mv", "sys", "edge", "all")
    team.commit({})
    assert not team.update("all/sys", "1.0.1")
    assert team.changed == {f"all/{FILE}", f"all/{BESIDE}"}


def test_a_move_on_a_merged_branch_is_followed(team):
    git(team.path, "switch", "-qc", "split")
    team.commit({FILE: WORKLOAD, BESIDE: settings(1)})
    git(team.path, "switch", "-q", "main")
    team.commit({FILE: COPY.replace("replicas: 1", "replicas: 4")})
    git(team.path, "merge", "-q", "--no-edit", "split")
    assert not team.update("sys", "1.0.1")
    assert team.read(BESIDE) == settings(2)


@both_layouts
def test_a_shallow_clone_writes_nothing_there(team):
    team.commit({FILE: WORKLOAD, BESIDE: settings(1)})
    team.switch_to_shallow_clone()
    assert "git fetch --unshallow" in team.update("sys", "1.0.1")["not-applied"]
    assert team.changed == {FILE}


@both_layouts
def test_the_bot_fetches_the_history_that_it_needs(team):
    team.commit({FILE: None, BESIDE: COPY})
    team.switch_to_shallow_clone()
    team.ok("bot", "--branch=updates", "--requests=none")
    assert "level: l2" in git(team.path, "show", f"updates:{BESIDE}")


def test_a_sparse_checkout_does_not_hide_a_moved_resource(team):
    team.commit({FILE: WORKLOAD, OUTSIDE: settings(1)})
    git(team.path, "sparse-checkout", "set", "sys")
    assert OUTSIDE in team.update("sys", "1.0.1")["not-applied"]


@pytest.mark.matrix("path", "save")
@both_layouts
@pytest.mark.parametrize("path", [FILE, BESIDE, OUTSIDE])
@pytest.mark.parametrize(
    "save",
    [
        lambda text: text.replace("\n", "\r").encode(),
        lambda text: f"# café\n{text}".encode("latin-1"),
        lambda text: text.replace("kind: C", "\tkind: C").replace("l1", "l0").encode(),
    ],
    ids=["cr", "latin-1", "invalid"],
)
def test_a_file_that_cannot_be_read_has_deleted_nothing(team, path, save):
    first = WORKLOAD if path == FILE else OWN
    team.commit({FILE: WORKLOAD} | {path: save(stream(first, settings(1)))})
    assert team.update("sys", "1.0.1")
    assert b"level: l2" not in (team.path / path).read_bytes()


def test_a_change_that_the_team_has_repeated_needs_no_review(team):
    team.commit({FILE: WORKLOAD, OUTSIDE: settings(1)})
    team.commit({OUTSIDE: settings(2)})
    assert not team.update("sys", "1.0.1")


def test_the_printed_waiver_accepts_only_that_place(team):
    team.commit({FILE: WORKLOAD, OUTSIDE: settings(1)})
    request = team.ok("update", "sys@v1.0.1", "--dry-run", "--format=markdown")
    team.commit({"sys/pkgupdate.policy": re.search(r"(?s)```yaml\n(.*?)```", request)[1]})
    assert not team.update("sys", "1.0.1", "--dry-run")
    team.commit({OUTSIDE: None, "other/rules.yaml": settings(1)})
    assert "not-applied" in team.update("sys", "1.0.1")


@pytest.mark.parametrize("source", ["folder"])
def test_an_ignored_file_in_a_whole_folder_is_neither_deleted_nor_replaced(team):
    team.commit({BESIDE: OWN, ".gitattributes": f"{BESIDE} pkgupdate-ignore\n"})
    team.update("sys", "1.0.1", "--strategy=force-delete-replace", "--commit")
    team.upstream.commit({"deploy/rules.yaml": NAMESPACE}, "v1.0.2")
    assert "error[paths-clash]" in team.output("update", "sys@v1.0.2")
    assert team.read(BESIDE) == OWN


def test_a_fleet_follows_a_move_and_notices_edits_there(team, tmp_path):
    def pushed_commit():
        with chdir(tmp_path):
            team.ok("fleet", "update", "--yes", "--workers=1")
        return git(team.path, "for-each-ref", "--format=%(objectname)", "refs/heads/pkgupdate")

    for setting in ("allowFilter", "allowAnySHA1InWant"):
        git(team.path, "config", f"uploadpack.{setting}", "true")
    team.commit({"sys/prod.yaml": settings(1), ".gitattributes": "prod.yaml pkgupdate-ignore\n"})
    team.commit({FILE: WORKLOAD, BESIDE: settings(1)})
    with chdir(tmp_path):
        team.ok("fleet", "discover", f"file://{team.path}/.git")
    first = pushed_commit()
    assert git(team.path, "diff", "--name-only", first).split() == ["sys/Kptfile", FILE, BESIDE]
    team.commit({"sys/shop.yaml": OWN})
    assert pushed_commit() == first
    team.commit({BESIDE: stream(settings(1), NAMESPACE)})
    expected = stream(settings(2), NAMESPACE).strip()
    assert git(team.path, "show", f"{pushed_commit()}:{BESIDE}") == expected


@pytest.mark.parametrize("place", [BESIDE, OUTSIDE])
@pytest.mark.parametrize("first", ["rename", "move", "both"])
def test_a_resource_that_was_renamed_and_moved_is_named(team, place, first):
    renamed = settings(1, "acme-rules")
    steps = {
        "rename": {FILE: stream(WORKLOAD, renamed)},
        "move": {FILE: WORKLOAD, place: settings(1)},
    }
    team.commit(steps.get(first, {}))
    team.commit({FILE: WORKLOAD, place: renamed})
    assert "`acme-rules`" in team.update("sys", "1.0.1")["not-applied"]


def test_a_resource_that_two_copies_now_share_is_named_for_both(team):
    team.commit({"edge/gate.yaml": COPY})
    team.adopt("edge/gate.yaml")
    team.commit({"edge/gate.yaml": WORKLOAD, OUTSIDE: settings(1)})
    team.commit({FILE: WORKLOAD})
    for package in ("sys", "edge"):
        assert OUTSIDE in team.update(package, "1.0.1")["not-applied"]


@pytest.mark.parametrize("is_shallow", [False, True])
@pytest.mark.parametrize(
    "rule", [{".gitattributes": "rules.yaml pkgupdate-ignore\n"}, {".gitignore": "access\n"}]
)
def test_a_move_to_a_committed_file_that_is_ignored_is_named(team, rule, is_shallow):
    team.commit({FILE: WORKLOAD, OUTSIDE: settings(1)})
    team.commit(rule)
    if is_shallow:
        team.switch_to_shallow_clone()
    assert OUTSIDE in team.update("sys", "1.0.1")["not-applied"]


def test_a_move_into_another_package_of_the_same_catalog_is_named(team):
    team.upstream.commit({"shop/shop.yaml": OWN})
    team.ok("get", f"file://{team.upstream.path}/.git/shop@main", "access")
    team.commit({})
    team.commit({FILE: WORKLOAD, OUTSIDE: settings(1)})
    assert OUTSIDE in team.update("sys", "1.0.1")["not-applied"]


def test_a_twin_that_gets_the_name_of_the_deleted_copy_is_not_taken_over(team):
    team.commit({"sys/prod.yaml": COPY})
    team.commit({FILE: None, "sys/prod.yaml": None, "sys/prod/gate.yaml": COPY})
    assert "error[copy-moved]" in team.output("update", "sys@v1.0.1")
    assert not team.changed


def test_the_lock_stays_while_the_entire_copy_is_in_doubt(team):
    team.commit({FILE: None, BESIDE: COPY})
    team.switch_to_shallow_clone()
    assert "hint: fetch the history" in team.output("update", "sys@v1.0.1")
    assert not git(team.path, "status", "--short")


def test_a_new_resource_that_the_rest_of_a_shared_file_has_is_reported(team):
    team.release("1.0.2", COPY, NAMESPACE)
    team.commit({BESIDE: NAMESPACE})
    team.commit({FILE: None, BESIDE: stream(NAMESPACE, COPY)})
    assert "possible-duplicate" in team.update("sys", "1.0.2")["warning"]


@both_layouts
def test_a_function_spares_ignored_files(team):
    team.commit({BESIDE: OWN, ".gitattributes": f"{BESIDE} pkgupdate-ignore\n"})
    team.ok("eval", "sys", "-i", "gcr.io/kpt-fn/set-labels:v0.2.0", "--", "team=blue")
    assert team.changed == {FILE}


def test_what_the_team_adds_to_a_renamed_file_stays_its_own(team):
    team.commit({FILE: None, BESIDE: COPY})
    team.commit({BESIDE: stream(COPY, OWN)})
    assert "shop" not in team.ok("tree", "sys")
    team.update("sys", "1.0.1", "--strategy=force-delete-replace")
    assert team.read(BESIDE) == stream(deployment("1.0.1"), settings(2), OWN)


@pytest.mark.parametrize("is_moved", [True, False])
def test_a_replay_takes_a_moved_resource_but_not_an_untracked_twin(team, is_moved):
    team.commit({"other/gate.yaml": COPY} | ({} if is_moved else {BESIDE: settings(1)}))
    team.adopt("other/gate.yaml")
    team.commit({FILE: WORKLOAD, BESIDE: stream(OWN, settings(1))})
    scaled = deployment("1.0.0", replicas=3)
    team.commit({FILE: scaled, BESIDE: stream(OWN.replace("9.0", "9.1"), settings(7))})
    team.ok("replay", "HEAD", "--onto", "other")
    assert team.changed == {"other/gate.yaml"}
    assert team.read("other/gate.yaml") == stream(scaled, settings(7 if is_moved else 1))


def test_a_broken_kptfile_does_not_give_a_function_the_whole_folder(team):
    team.commit({BESIDE: OWN, "sys/Kptfile": team.read("sys/Kptfile") + "["})
    output = team.output("eval", "sys", "-i", "gcr.io/kpt-fn/set-labels:v0.2.0", "--", "team=blue")
    assert "kptfile-broken" in output and not team.changed
