"""Prompts for collisions, `choose` and `plan --edit`, with mocks and in a real terminal."""

import json
import re
import shlex
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.cli import ask, console
from pkgupdate.cli.ask import Dialog
from pkgupdate.cli.revise import revise_decisions
from pkgupdate.document.values import Typed
from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey, FreeValue, Kind
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning import on_disk
from tests.support.example import git
from tests.support.program import Run
from tests.support.terminal import at_a_terminal
from tests.support.upstream_repo import plan_folder

CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {}\ndata:\n  a: {}\n  b: {}\n"
FUNCTIONS = (
    "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {{name: p}}\npipeline:\n  mutators:\n"
    "    - {{image: f:1, configMap: {{a: {}}}}}\n    - {{image: f:1}}\n"
)
Files = dict[str, str | None]


def trees(files: dict[str, tuple[str | None, str | None, str | None]]) -> Sides[MemoryTree]:
    def side(number: int) -> MemoryTree:
        texts = {path: versions[number] for path, versions in files.items()}
        return MemoryTree(
            {
                path: FileState.whole(FileKind.FILE, text.encode())
                for path, text in texts.items()
                if text is not None
            }
        )

    return Sides(side(0), side(1), side(2))


class Talk:
    """A dialog with scripted answers that records its output."""

    def __init__(self, *answers: str, edited: str | None = None) -> None:
        self.answers: Iterator[str] = iter(answers)
        self.shown: list[str] = []
        self.dialog = Dialog(self._read, self.shown.append, lambda text: edited)

    def _read(self, prompt: str) -> str:
        self.shown.append(prompt)
        try:
            return next(self.answers)
        except StopIteration:
            raise EOFError from None


def flip(
    files: dict[str, tuple[str | None, str | None, str | None]], talk: Talk
) -> dict[str, str | None]:
    """Revise decisions through a dialog, and return the resulting files."""
    sides = trees(files)

    def merge(choices: Choices) -> PackageMerge:
        return merge_trees(sides, policy=Policy(choices=choices, in_detail=True))

    outcome, _ = revise_decisions(merge, talk.dialog)
    result = {path: versions[2] for path, versions in files.items()}
    for change in outcome.changes:
        result[change.path] = change.after.content.decode() if change.after else None
    return result


A, B = CONFIG.format("a", 1, 1), CONFIG.format("b", 1, 1)
FLIPS = {
    "a resource that upstream added": ((None, A, None), "l", None),
    "a resource that upstream deleted": ((A, None, A), "l", A),
    "a resource that upstream deleted and local changed": (
        (A, None, CONFIG.format("a", 1, 2)),
        "u",
        None,
    ),
    "a resource that local deleted and upstream changed": (
        (A, CONFIG.format("a", 2, 1), None),
        "u",
        CONFIG.format("a", 2, 1),
    ),
    "a field that upstream changed": ((A, CONFIG.format("a", 2, 1), A), "l", A),
    "a field that local changed": ((A, A + "# end\n", CONFIG.format("a", 2, 1)), "u", A),
    "a field that both changed": (
        (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1)),
        "l",
        CONFIG.format("a", 3, 1),
    ),
}


@pytest.mark.parametrize("name", FLIPS)
def test_each_decision_can_be_changed(name: str) -> None:
    versions, answer, expected = FLIPS[name]
    talk = Talk("1", answer, "")
    result = flip({"a.yaml": versions}, talk)["a.yaml"]
    assert (result or "").removesuffix("# end\n") == (expected or "")


FILES = {
    "a file that upstream changed": (("a\n", "b\n", "a\n"), "l", "a\n"),
    "a file that upstream added": ((None, "b\n", None), "l", None),
    "a file that upstream deleted": (("a\n", None, "a\n"), "l", "a\n"),
    "lines that both changed": (("a\n", "b\n", "c\n"), "u", "b\n"),
    "a file that local deleted": (("a\n", "b\n", None), "u", "b\n"),
}


@pytest.mark.parametrize("name", FILES)
def test_decisions_about_files_can_be_changed(name: str) -> None:
    versions, answer, expected = FILES[name]
    talk = Talk("1", "e", answer, "")
    assert flip({"notes.txt": versions}, talk)["notes.txt"] == expected
    assert any("[e]dit" in line for line in talk.shown) == name.startswith("lines")


def test_changed_decision_is_reported_as_chosen() -> None:
    talk = Talk("1", "l", "1", "e", "")
    talk.dialog = Dialog(talk._read, talk.shown.append, lambda text: "7\n")
    flip({"a.yaml": (A, CONFIG.format("a", 2, 1), A)}, talk)
    listed = [line.strip() for line in talk.shown if line.strip().startswith("1  ")]
    assert listed == [
        "1  ConfigMap a  ~ data.a 1 → 2",
        "1  ConfigMap a  data.a: local 1 chosen",
        "1  ConfigMap a  data.a: 7 written by hand",
    ]


def test_only_the_changed_decision_is_listed_again() -> None:
    talk = Talk("2", "l", "x", "?", "")
    versions = {"a.yaml": (A, CONFIG.format("a", 2, 3), A)}
    flip(versions, talk)
    listed = [line for line in talk.shown if " ConfigMap a  " in line and "chosen" not in line]
    assert [line.split()[0] for line in listed if line.split()[0] in "12"] == ["1", "2", "1"]
    assert any("there is no decision 'x'" in line for line in talk.shown)


def test_many_collisions_show_their_values_side_by_side() -> None:
    talk = Talk("")
    sides = (1, 2, 3)
    flip({f"{n}.yaml": tuple(CONFIG.format(n, side, 1) for side in sides) for n in "abcdefg"}, talk)
    legend, *listed = talk.shown
    assert legend == "      (wins) marks the value used"
    assert listed[:2] == [
        "   1  ConfigMap a data.a  original 1 | upstream 2 (wins) | local 3",
        "   2  ConfigMap b data.a  original 1 | upstream 2 (wins) | local 3",
    ]


def test_search_without_matches_prints_a_message() -> None:
    talk = Talk("/data.b", "*data.b", "")
    flip({"a.yaml": (A, CONFIG.format("a", 2, 2), CONFIG.format("a", 3, 1))}, talk)
    _, _, found = "\n".join(talk.shown).partition("no match for 'data.b'; *data.b searches all")
    assert "data.b 1 → 2" in found


def test_lost_function_can_be_restored_or_rewritten() -> None:
    original, upstream, local = (FUNCTIONS.format(n) for n in (1, 2, 3))
    sides = original, upstream + "    - {image: g:1}\n", local  # so that positions cannot decide
    number = "1"  # collisions come first
    kept = flip({"Kptfile": sides}, Talk(number, "l", ""))["Kptfile"]
    assert kept is not None and kept.count("image:") == 3 and "a: 3" in kept
    edited = "{image: mine}\n"
    written = flip({"Kptfile": sides}, Talk(number, "e", "", edited=edited))["Kptfile"]
    assert written is not None and "image: mine" in written and "a: 3" not in written


def collisions(files: dict[str, tuple[str | None, str | None, str | None]]) -> list[Decision]:
    merged = merge_trees(trees(files), policy=Policy())
    return [d for d in merged.decisions if d.kind is Kind.COLLISION]


def test_each_conflicting_hunk_gets_its_own_prompt() -> None:
    """One that is written begins with its own lines."""

    def text(value: str) -> str:
        return f"{value}1\nsame\n{value}2\nsame\n{value}3\n"

    held = CONFIG.format("a", 1, "|\n{}")
    versions = [
        held.format(textwrap.indent(text(value), "    ")) for value in ("original", "up", "here")
    ]
    drafts: list[str] = []

    def edit(draft: str) -> str:
        drafts.append(draft.partition("\n")[0])
        return "mine\n"

    plain = list(map(text, ("original", "up", "here")))
    for file, (original, upstream, local) in {"a.yaml": versions, "a.txt": plain}.items():
        talk = Talk(*"1u2e3l", "")
        talk.dialog = Dialog(talk._read, talk.shown.append, edit)
        result = flip({file: (original, upstream, local)}, talk)[file] or ""
        assert result.split()[-5:] == ["up1", "same", "mine", "same", "here3"]
    assert drafts == ["here2", "here2"]


def test_one_answer_applies_to_all_similar_collisions() -> None:
    versions = (A, CONFIG.format("a", 2, 2), CONFIG.format("a", 3, 3))
    found = collisions({"a.yaml": versions, "x.txt": ("a\n", "b\n", "c\n")})
    talk = Talk("L", "u")
    answers = ask.prompt_for_decisions(found, talk.dialog)
    assert [answers[d.key] for d in found] == ["local", "local", "upstream"]


def test_invalid_value_prompts_again() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    talk = Talk("e", "l", edited="{a: ")
    assert ask.prompt_for_decisions(found, talk.dialog) == {found[0].key: "local"}
    assert any("this is not valid YAML" in line for line in talk.shown)


def test_prompt_supports_back_skip_and_details() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 2), CONFIG.format("a", 3, 3))})
    talk = Talk("b", "u", "b", "d", "l", "s")
    assert ask.prompt_for_decisions(found, talk.dialog) == {found[0].key: "local"}
    assert any("this is the first one" in line for line in talk.shown)
    diff = [line.strip() for line in talk.shown]
    assert (
        diff.index("+++ upstream") < diff.index("+2") < diff.index("+++ local") < diff.index("+3")
    )


def test_custom_value_must_have_the_type_of_one_side() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    talk = Talk("e", "u", edited="{x: 1}\n")
    assert ask.prompt_for_decisions(found, talk.dialog) == {found[0].key: "upstream"}
    assert any("this is a map, but the field needs a single value" in line for line in talk.shown)


@pytest.mark.parametrize(
    ("slip", "fault"),
    [
        ("# mine\n{a: \n", "# this is not valid YAML, line "),
        ("# mine\n{x: 1}\n", "# this is a map, but the field needs a single value"),
    ],
)
def test_editor_reopens_with_the_invalid_draft(slip: str, fault: str) -> None:
    (found,) = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    drafts: list[str] = []

    def answers(*edits: tuple[str, str]) -> dict[DecisionKey, Choice]:
        """What comes of replacing these words one after the other, each time the editor opens."""
        left = iter(edits)

        def edit(text: str) -> str:
            drafts.append(text)
            old, new = next(left)
            return text.replace(old, new, 1)

        talk = Talk("e", "l")
        return ask.prompt_for_decisions([found], Dialog(talk.dialog.read, talk.dialog.write, edit))

    corrected = answers(("3\n", slip), (slip, "# mine\n5\n"))
    assert corrected == {found.key: FreeValue(Typed("int", 5), "# mine\n5\n")}
    first, second, below = drafts[1].split("\n", 2)
    assert first.startswith(fault) and second.startswith("# Correct it")
    assert below.startswith(f"{slip}# ---")
    assert answers(("3\n", slip), ("", "")) == {found.key: "local"}
    assert answers(("3\n", slip), (slip, "")) == {found.key: "local"}
    assert answers(("3\n", slip), (f"{first}\n{second}\n{slip}", "5\n")) == {
        found.key: FreeValue(Typed("int", 5))
    }


def test_unchanged_editor_text_is_not_an_answer() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    talk = Talk("e", "u")
    dialog = Dialog(talk.dialog.read, talk.dialog.write, lambda text: text)
    assert ask.prompt_for_decisions(found, dialog) == {found[0].key: "upstream"}
    assert any("nothing was changed" in line for line in talk.shown)


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(("editor", "is_answer"), [("true", False), ("touch -d 2000-01-01", True)])
def test_unsaved_editor_text_is_not_an_answer(
    monkeypatch: pytest.MonkeyPatch, editor: str, is_answer: bool
) -> None:
    """What one wrote before can be saved as it is."""
    monkeypatch.setenv("VISUAL", editor)
    (found,) = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    talk = Talk("e", "u")
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    edit = ask.terminal_dialog().edit
    dialog = Dialog(talk.dialog.read, talk.dialog.write, edit, drafts={found.key: "4\n"})
    answers = ask.prompt_for_decisions([found], dialog)
    assert answers == {found.key: FreeValue(Typed("int", 4), "4\n") if is_answer else "upstream"}


def test_editing_again_starts_from_the_previous_draft() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 2), CONFIG.format("a", 3, 3))})
    drafts: list[str] = []

    def edit(text: str) -> str:
        drafts.append(text.partition("\n")[0])
        return text.replace("3\n", "4 # mine\n", 1)

    talk = Talk("e", "b", "e", "l")
    ask.prompt_for_decisions(found, Dialog(talk.dialog.read, talk.dialog.write, edit))
    assert drafts == ["3", "4 # mine"]


def test_all_three_versions_can_be_viewed() -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    texts: list[str] = []

    def edit(text: str) -> str:
        texts.append(text)
        return text.replace("3\n", "4\n", 1)

    talk = Talk("e")
    answers = ask.prompt_for_decisions(found, Dialog(talk.dialog.read, talk.dialog.write, edit))
    assert answers == {found[0].key: FreeValue(Typed("int", 4))}
    head, _, rest = texts[0].partition("\n")
    assert head == "3"
    assert "# a.yaml ConfigMap/a data.a\n# original:\n#   1\n# upstream:\n#   2\n" in rest


@pytest.mark.parametrize(
    ("value", "changed", "shown"),
    [
        ("{a: 1}", "\n    # ours\n    a: '3' # why\n  c: 1", "# ours\na: '3' # why"),
        ("1", " '3' # why", "'3' # why"),
    ],
)
def test_editor_shows_the_value_with_its_original_formatting(
    value: str, changed: str, shown: str
) -> None:
    text = "apiVersion: v1\nkind: Odd\nmetadata: {name: a}\nspec:\n  b:"
    mine = f"{text}{changed}\n"
    (found, *_) = collisions({"a.yaml": (f"{text} {value}\n", f"{text} 2\n", mine)})
    texts: list[str] = []
    dialog = Dialog(Talk("e", "l")._read, texts.append, lambda text: texts.append(text))
    ask.prompt_for_decisions([found], dialog, read=lambda file: mine if file == "a.yaml" else "")
    assert any(text.startswith(f"{shown}\n# ---") for text in texts)


def test_field_can_be_protected_permanently(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    talk = Talk("p", "p")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    outcome = run("update", "shop@v2", "--on-conflict", "ask")
    assert outcome.code == 0 and "now protected: apps/Deployment/shop/web" in outcome.out
    assert "1Gi" in (shop / "web.yaml").read_text()
    listed = run("protect", "--list", "-p", "shop").out
    assert "resources.limits.memory" in listed
    policy = (shop / "pkgupdate.yaml").read_text().partition("\n")[0]
    assert policy == "# yaml-language-server: $schema=../.pkgupdate/UpdatePolicy.json"
    assert (shop.parent / ".pkgupdate/UpdatePolicy.json").exists()
    undone = run("undo", "shop")
    assert undone.code == 0 and "still protected:" in undone.err
    assert git(shop, "status", "--porcelain", ".") == "?? shop/pkgupdate.yaml\n"
    assert run("protect", "--list", "-p", "shop").out == listed
    for command in re.findall("to remove it: pkgupdate (.*)", undone.err):
        assert run(*shlex.split(command)).code == 0
    assert git(shop, "status", "--porcelain", ".") == ""


def test_list_item_is_protected_by_its_identifying_field() -> None:
    alerts = "rules:\n- {{alert: X, for: {0}}}\n- {{alert: Y, for: {0}}}\n- {{alert: Y, for: 1}}\n"
    original, upstream, local = map(alerts.format, "234")
    sides = trees({"a.yaml": (original, upstream, local)})
    merged = merge_trees(sides, policy=Policy())
    collisions = [d for d in merged.decisions if d.kind is Kind.COLLISION]
    protected: list[Target] = []
    talk = Talk("p", "p")
    ask.prompt_for_decisions(collisions, talk.dialog, protected)
    assert [str(place) for place in protected] == ["a.yaml rules[alert=X].for", "a.yaml rules"]
    assert "  protects rules, the whole list" in talk.shown


@pytest.mark.parametrize(
    ("versions", "said", "path"),
    [
        (tuple(map("a: |\n  {}\n  2\n".format, "xyz")), "a, the whole text", ("a",)),
        ((A, None, CONFIG.format("a", 1, 2)), "ConfigMap a, all of it", ()),
        ((A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1)), "", ("data", "a")),
    ],
)
def test_protection_wider_than_the_collision_is_announced(
    versions: tuple[str, str | None, str], said: str, path: tuple[str, ...]
) -> None:
    talk = Talk("1", "p", "")
    protected: dict[DecisionKey, Target] = {}
    sides = trees({"a.yaml": versions})
    revise_decisions(
        lambda choices: merge_trees(sides, policy=Policy(choices=choices)), talk.dialog, protected
    )
    told = [line for line in talk.shown if "protects" in line]
    assert told == ([f"  protects {said}"] if said else [])
    assert [place.path for place in protected.values()] == [path]


LINES = "one {0}\ntwo\nthree {0}\nfour\nfive {1}\n"
IN_TEXTS = {
    "a text file": ("a.txt", LINES),
    "a string in a resource": (
        "a.yaml",
        CONFIG.format("a", 1, 1) + "  c: |\n" + textwrap.indent(LINES, "    "),
    ),
    "JSON in a resource": (
        "a.yaml",
        CONFIG.format("a", 1, 1) + """  c: '{{"one": {0}, "three": {0}, "five": {1}}}'\n""",
    ),
    "an image": ("a.yaml", "kind: Pod\nspec:\n  containers:\n  - name: c\n    image: r{1}/c:{0}\n"),
}


@pytest.mark.parametrize("name", IN_TEXTS)
def test_new_protection_applies_to_the_current_update(name: str) -> None:
    file, text = IN_TEXTS[name]
    versions = (text.format(1, 1), text.format(2, 2), text.format(3, 1))
    talk, protected = Talk("p"), list[Target]()
    answers = ask.prompt_for_decisions(collisions({file: versions}), talk.dialog, protected)
    assert len(protected) == 1
    merged = merge_trees(trees({file: versions}), policy=Policy(choices=answers))
    assert merged.changes == []


def test_protecting_a_string_after_the_update_keeps_its_other_changes() -> None:
    file, text = IN_TEXTS["a string in a resource"]
    versions = (text.format(1, 1), text.format(2, 2), text.format(3, 1))
    found = collisions({file: versions})
    answers = ask.prompt_for_decisions(found[:1], Talk("p").dialog, [], is_done=True)
    assert answers == {line.key: "local" for line in found[0].questions}


def test_protecting_a_string_reverts_its_answers_with_a_notice() -> None:
    file, text = IN_TEXTS["a string in a resource"]
    versions = (text.format(1, 1), text.format(2, 2), text.format(3, 1))
    talk = Talk("u", "p")
    answers = ask.prompt_for_decisions(collisions({file: versions}), talk.dialog, [])
    assert [*answers.values()] == ["protect"]
    assert "  discards 1 answer in the same text" in talk.shown


@pytest.mark.parametrize("form", ["text", "json"])
@pytest.mark.slow
def test_option_redecides_collisions_without_a_terminal(run: Run, shop: Path, form: str) -> None:
    web = shop / "web.yaml"
    assert run("update", "shop@v2").code == 0
    updated = web.read_text()
    for side, value in (("local", "1Gi"), ("upstream", "384Mi"), ("local", "1Gi")):
        outcome = run("choose", "shop", "--on-conflict", side, "--format", form)
        assert outcome.code == 0 and value in outcome.out
        assert web.read_text() == updated.replace("384Mi", value)
    assert run("choose", "shop", "--on-conflict", "upstream").code == 0
    place = "Deployment/web:spec.template.spec.containers[name=web].image"
    assert run("choose", "shop", "--protect", place).code == 0
    assert web.read_text() == updated.replace("web:1.17.0", "web:1.15.0")
    assert "these options change no decision" in run("choose", "shop", "--protect", "Job/x").err


def test_without_a_terminal_the_collisions_are_listed_with_options_that_decide_them(
    run: Run, shop: Path
) -> None:
    assert "next: pkgupdate choose shop   #" in run("update", "shop@v2").out
    stands = "upstream"
    for _ in range(2):
        outcome = run("choose", "shop")
        assert outcome.code == 0
        assert re.search(rf"\n  Deployment web .*limits.memory(.*\n)+?  > {stands} ", outcome.out)
        commands = re.findall(r"next: pkgupdate (.*?)   # (?:keeps|local|upstream)", outcome.out)
        assert run(*shlex.split(commands[0])).code == 0
        stands = "local"
    assert "1Gi" not in (shop / "web.yaml").read_text(), "upstream wins everywhere"


def test_prompt_shows_the_current_winner_of_a_delete_edit_collision(
    run: Run, shop: Path, upstream: str
) -> None:
    assert run("get", f"{upstream}@v2", "newer").code == 0
    budget = shop.parent / "newer" / "pdb.yaml"
    budget.write_text(budget.read_text().replace("minAvailable: 1", "minAvailable: 2"))
    git(shop.parent, "add", "-A")
    git(shop.parent, "commit", "-qm", "stricter")
    assert run("update", "newer@v1").code == 0
    for winner, other in (("local", "upstream"), ("upstream", "local")):
        assert budget.exists() == (winner == "local")
        for wins, options in ((winner, ()), (other, ("--on-conflict", other))):
            told = " ".join(run("choose", "newer", *options).out.split())
            assert f"pdb.yaml: deleted upstream, changed locally; {wins} wins" in told


def test_choose_does_not_repeat_applied_moves(run: Run, shop: Path, upstream: str) -> None:
    repo = Path(upstream.removeprefix("file://")).parents[1]
    git(repo, "mv", "shop/cache.yaml", "shop/redis.yaml")
    git(repo, "commit", "-qm", "moved")
    git(repo, "tag", "v3")
    assert "now in redis.yaml" in run("update", "shop@v3").out
    outcome = run("choose", "shop", "--on-conflict", "local")
    assert "collided" in outcome.out and "Applied" not in outcome.out


def test_empty_plan_does_not_prompt(run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ask, "terminal_dialog", lambda: Talk().dialog)  # which answers nothing
    outcome = run("plan", "shop", "--edit", "-o", "p.json")
    assert outcome.code == 0 and "Nothing to do" in outcome.out
    assert "p.json holds a plan that changes nothing" in outcome.err


def test_choose_with_protect_or_on_conflict_restores_a_local_line_in_a_string(
    run: Run, shop: Path
) -> None:
    config = shop / "config.yaml"
    config.write_text(config.read_text().replace("page.size=20", "page.size=7"))
    git(shop, "commit", "-qam", "fewer")
    assert run("update", "shop@v2").code == 0
    assert "page.size=24" in config.read_text()
    for options in (("--protect", "ConfigMap/web-config:data"), ("--on-conflict", "local")):
        outcome = run("choose", "shop", *options)
        assert outcome.code == 0 and "Applied" not in outcome.out
        assert "page.size=7" in config.read_text()
        assert "reviews.enabled=true" in config.read_text()


def test_negative_option_redecides_collisions(run: Run, shop: Path) -> None:
    secret = shop / "secret.yaml"
    secret.write_text(re.sub("key: .*", "key: mine", secret.read_text()))
    git(shop, "commit", "-qam", "own password")
    assert run("update", "shop@v2").code == 0
    assert "key: mine\n" in secret.read_text()
    assert run("choose", "shop", "--no-keep-secrets").code == 0
    assert "key: mine\n" not in secret.read_text()


@pytest.mark.slow
def test_choose_redecides_the_collisions_of_the_last_update(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def choose(answer: str, *, can_undo: bool = True) -> str:
        talk = Talk()
        monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
        monkeypatch.setattr(console, "is_interactive", lambda: True)
        assert run("choose", "shop").code == 3
        listed = [line for line in talk.shown if "limits.memory" in line]
        assert not any("image" in line for line in talk.shown)
        talk.answers = iter([listed[0].split()[0], answer, ""])
        outcome = run("choose", "shop")
        assert outcome.code == 0, outcome.err
        assert ("next: pkgupdate undo shop" in outcome.out) == can_undo
        return (shop / "web.yaml").read_text()

    web = shop / "web.yaml"
    assert run("update", "shop@v2").code == 0
    updated = web.read_text()
    assert choose("l") == updated.replace("384Mi", "1Gi")
    assert choose("u") == updated
    web.write_text(updated.replace("web:1.17.0", "web:1.18.0"))
    edited = updated.replace("384Mi", "1Gi").replace("web:1.17.0", "web:1.18.0")
    assert choose("l", can_undo=False) == edited
    assert run("undo", "shop").code == 3
    web.write_text(updated)
    assert run("undo", "shop").code == 0
    assert git(shop, "status", "--porcelain", ".") == ""


def test_choose_asks_in_turn_and_still_reaches_every_decision(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert run("update", "shop@v2").code == 0
    talk = Talk("*metrics=:9090")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    assert run("choose", "shop").code == 3
    assert any("metrics=:9090" in line for line in talk.shown)
    talk.answers = iter(["p", "p"])
    chosen = run("choose", "shop")
    assert chosen.code == 0 and "`kubectl apply -f` fails on pkgupdate.yaml" in chosen.out
    assert "1Gi" in (shop / "web.yaml").read_text()


def test_choose_shows_and_edits_the_current_value(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert run("update", "shop@v2", "--on-conflict", "local").code == 0
    drafts: list[str] = []
    talk = Talk()
    dialog = Dialog(talk.dialog.read, talk.dialog.write, drafts.append)
    monkeypatch.setattr(ask, "terminal_dialog", lambda: dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    assert run("choose", "shop").code == 3
    number = next(line for line in talk.shown if "limits.memory" in line).split()[0]
    talk.answers = iter([number, "u", ""])
    told = run("choose", "shop").out
    assert "  > upstream  384Mi" in told and "> local" not in told
    assert "384Mi" in (shop / "web.yaml").read_text()
    talk.answers = iter([number, "e", "s", ""])
    run("choose", "shop")
    assert [draft.partition("\n")[0] for draft in drafts] == ["384Mi"]


@pytest.mark.parametrize("staging", ["add -- shop", "add -- shop/web.yaml", "add -N shop"])
@pytest.mark.slow
def test_undo_after_choose_leaves_nothing_in_the_index(
    run: Run, shop: Path, staging: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    top = shop.parent
    (top / "other.txt").write_text("staged before\n")
    git(top, "add", "other.txt")
    before = git(top, "status", "--porcelain")
    assert run("update", "shop@v2").code == 0
    git(top, *staging.split())
    assert run("choose", "shop", "--on-conflict", "local").code == 0
    undone = run("undo", "shop")
    assert undone.code == 0 and "next:" not in undone.err
    assert git(top, "status", "--porcelain") == before


def test_undo_keeps_unrelated_staged_changes(run: Run, shop: Path) -> None:
    assert run("update", "shop@v2").code == 0
    web = shop / "web.yaml"
    updated = web.read_text()
    web.write_text(f"{updated}# mine\n")
    git(shop, "add", "web.yaml")
    web.write_text(updated)
    undone = run("undo", "shop")
    look = undone.err.partition("still staged: git ")[2].strip()
    assert "# mine" in git(shop.parent, *look.split())


def test_choice_can_be_saved_as_a_protection(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert "error[nothing-to-choose]" in run("choose", "shop").err
    assert run("update", "shop@v2").code == 0
    talk = Talk("1", "p", "")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    chosen = run("choose", "shop")
    assert chosen.code == 0 and "note: now protected:" in chosen.out
    assert run("protect", "--list", "-p", "shop").out
    assert run("undo", "shop").code == 0
    assert run("protect", "--list", "-p", "shop").out


@pytest.mark.parametrize("answers", [["q"], []])
def test_quitting_a_prompt_writes_nothing(answers: list[str]) -> None:
    found = collisions({"a.yaml": (A, CONFIG.format("a", 2, 1), CONFIG.format("a", 3, 1))})
    with pytest.raises(PkgUpdateError, match="nothing was written") as caught:
        ask.prompt_for_decisions(found, Talk(*answers).dialog)
    assert caught.value.code == "stopped"


@pytest.mark.slow
def test_custom_value_is_edited_with_its_comments(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    web = shop / "web.yaml"
    talk = Talk()
    edits = iter(
        [("1Gi", "2Gi # for now"), ("2Gi # for now", "3Gi # for good"), (" # for good", "")]
    )
    dialog = Dialog(talk.dialog.read, talk.dialog.write, lambda text: text.replace(*next(edits), 1))
    monkeypatch.setattr(ask, "terminal_dialog", lambda: dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    assert run("update", "shop@v2", "--on-conflict", "local").code == 0
    updated = web.read_text()
    assert run("choose", "shop").code == 3
    number = next(line for line in talk.shown if "limits.memory" in line).split()[0]
    for value in ("2Gi # for now", "3Gi # for good", "3Gi"):
        dialog.drafts.clear()
        talk.answers = iter([number, "e", ""])
        assert run("choose", "shop").code == 0
        assert web.read_text() == updated.replace("1Gi", value)


def strip_colors(text: str) -> str:
    return re.sub(r"\x1b\[[0-9;]*m", "", text)


@pytest.mark.integration
def test_prompts_work_in_a_real_terminal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TERM", "xterm")
    for name, value in (("original", 1), ("upstream", 2), ("local", 3)):
        (tmp_path / f"{name}.yaml").write_text(CONFIG.format("a", value, 1))
    sides = [f"--{n}={tmp_path / n}.yaml" for n in ("original", "upstream", "local")]
    output = tmp_path / "out.yaml"
    arguments = ["merge", *sides, f"--output={output}", "--on-conflict=ask"]
    code, shown = at_a_terminal(arguments, "q\n")
    assert code == 3
    assert "error[stopped]" in strip_colors(shown)
    assert not output.exists()
    monkeypatch.setenv("VISUAL", "no-such-editor")  # no reason to lose the answers
    code, shown = at_a_terminal(arguments, "e\n7\n")
    assert "no-such-editor cannot be started" in strip_colors(shown)
    assert code == 0
    assert "> upstream  2" in strip_colors(shown)
    assert output.read_text() == CONFIG.format("a", 7, 1)
    assert at_a_terminal(arguments, "e\nq\nl\n")[0] == 0
    assert output.read_text() == CONFIG.format("a", 3, 1)


KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {}\n"


@pytest.mark.integration
def test_prompt_shows_no_secret_values(tmp_path: Path) -> None:
    sides = []
    for side, value in (("original", "before"), ("upstream", "theirs"), ("local", "mine")):
        file = tmp_path / f"{side}.yaml"
        file.write_text(f"kind: Secret\nmetadata: {{name: a}}\nstringData: {{k: {value}}}\n")
        sides.append(f"--{side}={file}")
    _, shown = at_a_terminal(["merge", *sides, "--on-conflict=ask"], "e\nq\nq\n")
    assert "value as YAML" in shown
    assert not re.search("before|theirs|mine", shown)


@pytest.fixture
def nested(tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A package with a dependent and an independent subpackage, each with a collision."""
    repo, yours = tmp_path / "up", tmp_path / "yours"
    packages = {"app": "app", "app/part": "part", "db": "db"}

    def fill(root: Path, places: dict[str, str], value: int) -> None:
        for place, name in places.items():
            (root / place).mkdir(parents=True, exist_ok=True)
            (root / place / "c.yaml").write_text(CONFIG.format(name, value, value))
            (root / place / "n.txt").write_text(f"{value}\n")

    def commit(root: Path) -> None:
        git(root, "add", "-A")
        git(root, "commit", "-qm", "next")

    git(tmp_path, "init", "-q", "-b", "main", str(repo))
    fill(repo, packages, 1)
    for place, name in packages.items():
        (repo / place / "Kptfile").write_text(KPTFILE.format(name))
    commit(repo)
    git(tmp_path, "init", "-q", "-b", "main", str(yours))
    monkeypatch.chdir(yours)
    assert run("get", f"file://{repo}/.git/app@main", "app").code == 0
    assert run("get", f"file://{repo}/.git/db@main", "app/db").code == 0
    fill(repo, packages, 2)
    commit(repo)
    fill(yours, {"app": "app", "app/part": "part", "app/db": "db"}, 3)
    commit(yours)
    return yours / "app"


def test_answers_apply_to_subpackages(
    nested: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    # each package has two fields and a line of text that collide
    talk = Talk("l", "u", "l", "e", "u", "u", "u", "l", "u", edited="7\n")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    outcome = run("update", "app", "--on-conflict", "ask", "--format", "json")
    assert outcome.code == 0, outcome.err
    found = {
        place: (nested / place / "c.yaml").read_text().split("\ndata:\n")[1]
        + (nested / place / "n.txt").read_text()
        for place in ("", "part", "db")
    }
    asked = [line for line in talk.shown if line.endswith("c.yaml") or " line " in line]
    assert len(asked) == len(set(asked)) == 9
    chosen = {d["rule"] for d in json.loads(outcome.out)["decisions"] if d["kind"] == "collision"}
    assert chosen <= {"choice", "text"}
    assert found == {
        "": "  a: 3\n  b: 2\n3\n",
        "part": "  a: 7\n  b: 2\n2\n",
        "db": "  a: 2\n  b: 3\n2\n",
    }


@pytest.mark.parametrize("first", ["rules", "upstream", "local"])
@pytest.mark.slow
def test_choose_is_reversible_and_leaves_other_changes_alone(
    run: Run, nested: Path, first: str
) -> None:
    """What was deleted here collides only where the update brings it back."""
    for name in ("c.yaml", "part/n.txt"):
        (nested / name).unlink()
    git(nested, "commit", "-qam", "fewer")

    def files() -> dict[str, str]:
        return {str(p.relative_to(nested)): p.read_text() for p in nested.rglob("*.*")}

    assert run("update", "app", "--on-conflict", first).code == 0
    begin = files()
    assert ("c.yaml" in begin) == ("part/n.txt" in begin) == (first == "upstream")
    ends: dict[str, dict[str, str]] = {}
    for side in ("local", "upstream") * 2:
        told = run("choose", "app", "--on-conflict", side).out
        assert ("deleted locally" in told) == (first == "upstream")
        assert ends.setdefault(side, files()) == files()
    assert ends["local"] != ends["upstream"]
    assert first == "rules" or ends[first] == begin
    assert ends["local"].keys() == {*begin} - {"c.yaml", "part/n.txt"}


@pytest.mark.slow
def test_edited_plan_has_the_same_counts_as_an_unedited_plan(
    shop: Path, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    plan = tmp_path / "plan.json"
    made = run("plan", "shop@v2", "-o", plan).out
    stored = plan.read_text()
    talk = Talk("")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    assert run("plan", "shop@v2", "--edit", "-o", plan).out == made
    assert plan.read_text() == stored
    talk.answers = iter(["*Deployment web args", ""])
    talk.shown.clear()
    assert run("plan", "shop@v2", "--edit", "-o", plan).code == 0
    number = next(line for line in talk.shown if "metrics=:9090" in line).split()[0]
    talk.answers = iter(["*", number, "l", ""])
    assert run("plan", "shop@v2", "--edit", "-o", plan).code == 0
    assert run("apply", plan).code == 0
    web = (shop / "web.yaml").read_text()
    assert "metrics=:9090" not in web and "9090" in web


def test_editing_a_plan_does_not_replan_after_each_answer(
    shop: Path, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A large package takes a while; only the files that an answer concerns are merged again."""
    plans: list[Path] = []
    make = on_disk.plan_update

    def counted(root: Path, *words: object) -> object:
        plans.append(root)
        return make(root, *words)  # type: ignore[arg-type]

    monkeypatch.setattr("pkgupdate.operations.plan.plan_update", counted)
    monkeypatch.setattr(on_disk, "plan_update", counted)
    numbers = []
    for answers in (["*", ""], ["*", "1", "l", "1", "u", "1", "l", "1", "u", ""]):
        talk = Talk(*answers)
        monkeypatch.setattr(ask, "terminal_dialog", lambda talk=talk: talk.dialog)
        plans.clear()
        assert run("plan", "shop@v2", "--edit", "-o", tmp_path / "plan.json").code == 0
        numbers.append(len(plans))
    assert numbers == [2, 3]


def test_decisions_keep_their_numbers_after_an_answer(
    shop: Path, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    talk = Talk("1", "u", "2", "l", "")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    assert run("plan", "shop@v2", "--edit", "-o", tmp_path / "plan.json").code == 0
    assert run("apply", tmp_path / "plan.json").code == 0
    assert "1Gi" in (shop / "web.yaml").read_text()
    assert "correct-horse" not in (shop / "secret.yaml").read_text()


def test_choose_does_not_match_answered_items_again(fork, monkeypatch: pytest.MonkeyPatch) -> None:
    """The update moves the item, and with its fields answered it no longer looks the same."""
    start = "steps:\n- {name: first, run: a}\n"
    step = "- name: {0} name\n  id: same\n  if: {0} condition\n  run: {0} command\n"
    fork.release({"a.yaml": start}, "v1")
    fork.get("v1", {"a.yaml": start + step.format("our")})
    longer = "steps:\n- {name: new, run: b}\n- {name: first, run: a}\n"
    fork.release({"a.yaml": longer + step.format("their")}, "v2")
    fork.ok("update", "p@v2")
    talk = Talk(*"lll", "")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    monkeypatch.setattr(console, "is_interactive", lambda: True)
    fork.ok("choose", "p")
    assert fork.read("a.yaml") == longer + step.format("our")
    fork.ok("choose", "p")
    winners = [line.split()[1] for line in talk.shown if line.startswith("  > ")]
    assert winners == ["upstream"] * 3 + ["local"]


def test_plan_output_path_cannot_be_a_format_name(run: Run, shop: Path) -> None:
    refused = run("plan", "shop@v2", "-o", "markdown")
    assert refused.code != 0 and "--format markdown" in refused.err
    assert not (shop.parent / "markdown").exists()


def test_an_answer_changes_no_other_file(shop: Path) -> None:
    plan = plan_folder(shop, ref="v2")
    key = next(d.key for d in plan.collisions if d.file == "web.yaml")
    for choice in ("upstream", "local"):
        answered = plan_folder(shop, ref="v2", policy=Policy(choices={key: choice}))
        others = ([c for c in p.changes if c.path != "web.yaml"] for p in (plan, answered))
        assert next(others) == next(others)


def test_edited_plan_keeps_upstream_formatting_of_other_changes(
    shop: Path, upstream: str, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    repo = Path(upstream.removeprefix("file://")).parents[1]
    cache = repo / "shop" / "cache.yaml"
    cache.write_text(
        re.sub(r"(?m)name: (.*)$", r"'name':   '\1'", cache.read_text()) + "extra: 1\n"
    )
    git(repo, "commit", "-qam", "another layout")
    git(repo, "tag", "v3")
    plan = tmp_path / "plan.json"
    made = run("plan", "shop@v3", "-o", plan).out
    stored = plan.read_text()
    talk = Talk("")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    assert run("plan", "shop@v3", "--edit", "-o", plan).out == made
    assert plan.read_text() == stored
    talk.answers = iter(["1", "l", ""])
    edited = run("plan", "shop@v3", "--edit", "-o", plan).out
    assert edited.splitlines()[-3] == made.splitlines()[-3]


def test_edited_plan_is_applied_as_stored(
    nested: Path, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    plan = tmp_path / "plan.json"
    talk = Talk("+")
    monkeypatch.setattr(ask, "terminal_dialog", lambda: talk.dialog)
    assert run("plan", "app", "--edit", "-o", plan).code == 3
    assert not plan.exists()
    number = next(line for line in talk.shown if "ConfigMap db data.b" in line).split()[0]
    talk.answers = iter([number, "l", ""])
    assert run("plan", "app", "--edit", "-o", plan).code == 0
    assert run("apply", plan).code == 0
    assert (nested / "db" / "c.yaml").read_text() == CONFIG.format("db", 2, 3)
    assert (nested / "c.yaml").read_text() == CONFIG.format("app", 2, 2)


@pytest.mark.parametrize(
    ("field", "offer"),
    [
        ("args: [--port={}]", "[p]rotect,"),
        ("args: [--set=a={}, --set=b=0]", "[p]rotect the whole list,"),
        ("args:\n    - |\n      a\n      b{}", "[p]rotect the whole list,"),
        ("workingDir: |\n      a\n      b{}", "[p]rotect the whole text,"),
    ],
)
def test_the_offer_to_protect_says_what_it_covers(field, offer):
    pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\nspec:\n  containers:\n  - name: a\n    "
    versions = tuple(f"{pod}{field.format(number)}\n" for number in range(3))
    talk = Talk("u")
    ask.prompt_for_decisions(
        merge_trees(trees({"a.yaml": versions}), policy=Policy()).decisions, talk.dialog, []
    )
    assert offer in "".join(talk.shown)
