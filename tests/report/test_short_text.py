"""The default report: short, with the local edits, and with everything named or counted once."""

import random
import re
from dataclasses import replace

import pytest
import yaml

from pkgupdate.builds.outcome import Build
from pkgupdate.merge.decisions import Kind
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.short_text import render_short_text
from pkgupdate.report.text import render_text
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.rules import VerdictRules
from tests.support.applied_changes import one_line
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map
from tests.support.reports import PACKAGE, deployment, report_of
from tests.support.seeds import seeds

__all__ = ["isolated_home", "run"]

PATCH = PACKAGE._replace(to_ref="v1.0.1")
ACTIONS = ("set", "unset", "change", "add", "remove", "grant", "revoke", "label", "edit", "collide")


class GeneratedUpdate:
    """Three versions of a package. Each change has a word of its own, such as `grant7x`."""

    def __init__(self, rng):
        self.sides = [{}, {}, {}]
        self.words = {action: [] for action in ACTIONS}
        resources = rng.randint(1, 12)
        for number in range(rng.choice((3, 12, 40, 120))):
            action = rng.choice(ACTIONS)
            word = f"{action}{number}x"
            self.words[action].append(word)
            self._make(action, word, f"r{rng.randrange(resources)}")

    def _make(self, action, word, name):
        if action in ("add", "remove"):
            present = [self.sides[1]] if action == "add" else self.sides[::2]
            for side in present:
                side[word] = {"kind": "Lease" if action == "add" else "Job", "spec": {word: word}}
        elif action in ("grant", "revoke"):
            base = {"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}
            for number, side in enumerate(self.sides):
                role = side.setdefault(f"role-{name}", {"kind": "Role", "rules": [base]})
                if (number == 1) == (action == "grant"):
                    role["rules"].append(
                        {"apiGroups": [word], "resources": [word], "verbs": ["get"]}
                    )
        elif action == "label":
            for side, version in zip(self.sides, "121", strict=True):
                side[word] = {"kind": "Pod", "labels": {"app.kubernetes.io/version": version}}
        else:
            values = {
                "set": " b ",
                "unset": "a a",
                "change": "aba",
                "edit": "aac",
                "collide": "abc",
            }
            for side, value in zip(self.sides, values[action], strict=True):
                data = side.setdefault(name, {"kind": "ConfigMap", "data": {"same": "a"}})["data"]
                data |= {word: value} if value.strip() else {}

    def report(self):
        files = [{f"{n}.yaml": self._text(n, r) for n, r in side.items()} for side in self.sides]
        return report_of(*files, package=PATCH)

    def _text(self, name, fields):
        version = "rbac.authorization.k8s.io/v1" if fields["kind"] == "Role" else "v1"
        metadata = {"name": name, "labels": fields.get("labels", {"app": "a"})}
        body = {key: value for key, value in fields.items() if key != "labels"}
        return yaml.safe_dump({"apiVersion": version, "metadata": metadata, **body})


def section(text, title):
    """Return the number in a section's heading, and its text on one line."""
    found = re.search(rf"(?m)^{title} \((\d+)\).*\n((?:.+\n)*)", text)
    return (int(found[1]), one_line(found[2])) if found else (0, "")


def named_words(text):
    return re.findall(r"\b[a-z]+\d+x\b", re.sub(r"\(\w+\dx\)", "", text))  # without API groups


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(200, default=16))
def test_every_decision_is_named_or_counted_exactly_once(seed):
    rng = random.Random(seed)
    update = GeneratedUpdate(rng)
    report, width = update.report(), rng.choice((60, 80, 100, 160))
    text = render_short_text(report, width=width)
    assert max(map(len, text.splitlines())) <= width

    total, changes = section(text, "Upstream's changes")
    named = named_words(changes)
    assert len(named) == len(set(named))
    assert set(update.words["grant"]) <= set(named)
    assert total == report.counts[Kind.APPLIED]
    made = sum(len(words) for a, words in update.words.items() if a not in ("edit", "collide"))
    counted = re.findall(r"and (\d+) more|labels in (\d+) resource", changes)
    assert len(named) + sum(int("".join(numbers)) for numbers in counted) == made

    kept, edits = section(text, r"Your edits, kept")
    more = sum(map(int, re.findall(r"(\d+) more field", edits)))
    assert set(named_words(edits)) <= set(update.words["edit"])
    assert len(named_words(edits)) + more == kept == report.counts[Kind.KEPT]
    assert sorted(named_words(section(text, "Collisions")[1])) == sorted(update.words["collide"])

    markdown = render_markdown(report).partition("<details>")[0]
    assert set(update.words["grant"]) <= set(named_words(markdown))


@pytest.mark.integration
@pytest.mark.parametrize("render", [render_short_text, render_text])
@pytest.mark.parametrize("seed", seeds(40, default=6))
def test_each_reason_for_a_review_is_in_the_text(seed, render):
    rng = random.Random(seed)
    with_section = (ReasonName.COLLISION, ReasonName.WARNING)
    names = [name for name in ReasonName if name not in with_section]
    findings = [review_finding(name, f"cause{n}x") for n, name in enumerate(rng.sample(names, 8))]
    to_review = [note for note in Note if note.reason]
    notes = [NamedNote(note, f"note{n}x") for n, note in enumerate(rng.sample(to_review, 4))]
    builds = [Build(f"b{n}x", rng.choice(("skipped", "broken")), "why") for n in range(3)]
    report = replace(
        report_of({"a.yaml": deployment()}, {"a.yaml": deployment(port=81)}, package=PATCH),
        review_reasons=tuple(findings),
        notes=tuple(notes),
        builds=tuple(builds),
        verdict_rules=VerdictRules(is_strict=True),
    )
    words = named_words(render(report))
    reasons = decide_verdict(report).reasons
    assert len(reasons) >= 12
    assert [r.message for r in reasons if named_words(r.message)[0] not in words] == []


def large_update(**facts):
    old, new = ({f"c{n}.yaml": config_map(f"c{n}", k=f"{v}{n}") for n in range(60)} for v in "ab")
    return report_of(
        old | {"z.yaml": config_map("z", gone=1, k=1)},
        new | {"z.yaml": config_map("z", k=1)},
        **facts,
    )


@pytest.mark.integration
def test_a_large_update_fits_and_starts_with_what_it_removes():
    lines = render_short_text(large_update()).splitlines()
    assert len(lines) < 26
    assert one_line(lines[3]) == "Removed settings ConfigMap z: gone 1"


@pytest.mark.integration
@pytest.mark.parametrize(
    ("facts", "hint"),
    [
        ({"dry_run": True}, "--format details lists more"),
        ({"next_steps": ["git diff -- web"]}, "the git command below shows all"),
        ({}, "undo it and update with --format details"),
    ],
)
def test_a_summary_names_what_still_works_to_see_more(facts, hint):
    assert hint in render_short_text(large_update(**facts))


def test_a_short_list_is_whole_and_points_nowhere():
    report = report_of({"a.yaml": deployment()}, {"a.yaml": deployment(args="--b")}, dry_run=True)
    text = render_short_text(report)
    assert "Upstream's changes (1)\n  Settings  Deployment web: - --a; + --b\n" in text
    assert "details" not in text


@pytest.mark.integration
def test_notes_that_are_reasons_and_unchecked_builds_follow_the_verdict():
    notes = [NamedNote(Note.SHARED_BASE, "for your information"), NamedNote(Note.KEPT_WHOLE, "act")]
    builds = (Build("good", "changed"), *(Build(path, "broken", "no certs") for path in "ab"))
    text = render_short_text(replace(large_update(notes=notes, package=PATCH), builds=builds))
    parts = ("Upstream's changes", "build good: builds", "note: for your", "Verdict", ": act\n")
    assert sorted(parts, key=text.index) == list(parts)
    assert text.endswith(
        "\n  not checked: builds a, b: fails, and did not build before the update (no certs)\n"
    )


def test_details_are_a_format_of_update_and_of_a_stored_plan(tmp_path, run, processes, monkeypatch):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    old, new = ({f"c{n}.yaml": config_map(f"c{n}", k=f"{v}{n}") for n in range(30)} for v in "vw")
    fork.release(old, "v1.0.0")
    fork.release(new, "v1.0.1")
    fork.get("v1.0.0", {})
    plan = str(tmp_path / "plan.json")
    for words in (
        ("update", "p@v1.0.1", "--dry-run"),
        ("plan", "p@v1.0.1", "-o", plan),
        ("plan", "show", plan),
    ):
        short, details = fork.ok(*words), fork.ok(*words, "--format", "details")
        assert "--format details lists more" in short and short.count(" → w") < 30
        assert "Would apply (30)" in details and details.count(" → w") == 30
        assert fork.ok(*words, "--format", "details", "-q") == fork.ok(*words, "-q")
    applied = fork.ok("update", "p@v1.0.1")
    assert "the git command below shows all" in applied and "\nnext: git diff" in applied
