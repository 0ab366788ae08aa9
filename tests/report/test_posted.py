"""What leaves the terminal has no word that only the team wrote, wherever the team put it."""

import random
import string

import pytest

from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.report.kept_edits import kept_edits
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.posted import posted_report
from pkgupdate.report.report import make_report
from pkgupdate.secrets.masks import Masks
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.seeds import seeds

__all__ = ["fork", "isolated_home", "run"]

WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
      - name: main
        image: example.org/web:1.0.0
"""
PLACES = {
    "app.yaml": [
        WORKLOAD + "        args:\n        - -k\n        - WORD\n        - --mode=MODE\n",
        WORKLOAD + "        args: [-kWORD, MODE]\n",
        WORKLOAD + "        args:\n        - --login=WORD:MODE\n",
        WORKLOAD + "        command: [sh, -c, 'vaultsync admin WORD MODE']\n",
        WORKLOAD + "        env:\n        - {name: DSN, value: 'app/WORD@db MODE'}\n",
        WORKLOAD + "        env:\n        - {name: A, value: WORD}\n        workingDir: /MODE\n",
        WORKLOAD + "        workingDir: /MODE # log in with WORD\n",
        WORKLOAD + "        command:\n        - |\n          set -e\n          go WORD MODE\n",
    ],
    "run.sh": ["#!/bin/sh\nvaultsync -k WORD MODE\n"],
    "app.ini": ["[db]\nlogin = WORD\nmode = MODE\n"],
    "settings.json": ['{"login": "WORD", "mode": "MODE"}\n'],
    "values.yaml": ["logins:\n- WORD\nmode: MODE\n"],
}
CASES = [(name, text) for name, texts in PLACES.items() for text in texts]


def invented_password(chance):
    words = ("quiet", "walrus", "lantern", "mossy", "anvil", "tundra")
    forms = (
        "".join(chance.choices(string.ascii_letters + string.digits, k=12)),
        "-".join(chance.sample(words, 3)),
        str(chance.randrange(10**7, 10**9)),
        f"{chance.choice(words).title()}{chance.randrange(2000, 2030)}",
    )
    return chance.choice(forms)


@pytest.mark.parametrize("seed", seeds(8, default=2))
def test_no_posted_text_has_an_invented_password(fork, seed):
    chance = random.Random(seed)
    passwords = [invented_password(chance) for _ in CASES]

    def version(words, mode):
        files = {}
        for number, ((name, text), word) in enumerate(zip(CASES, words, strict=True)):
            filled = text.replace("WORD", word).replace("MODE", mode)
            files[f"{number}-{name}"] = filled.replace("name: web", f"name: web{number}")
        return files

    fork.release(version(["change-me"] * len(CASES), "push"), "v1.0.0")
    # In odd rounds, upstream changes the same word.
    fork.release(version(["set-me" if seed % 2 else "change-me"] * len(CASES), "mirror"), "v1.0.1")
    fork.get("v1.0.0", version(passwords, "push"))

    texts = [
        fork.ok("blame", "p", "--format=markdown"),
        fork.ok("diff", "p", "--format=markdown"),
        fork.ok("update", "p@v1.0.1", "--commit", "--format=markdown"),
        git(fork.local, "log", "-1", "--format=%B"),
    ]

    assert all("(hidden)" in text for text in texts) and "mirror" in texts[2]
    assert [word for word in passwords if word in "".join(texts)] == []


def test_a_setters_value_is_hidden_in_upstreams_new_resource(fork):
    def job(name, login):
        args = f"        args:\n        - {login} # kpt-set: ${{login}}\n"
        return WORKLOAD.replace("name: web", f"name: {name}") + args

    fork.release({"web.yaml": job("web", "change-me")}, "v1.0.0")
    fork.release({"web.yaml": job("web", "change-me") + "---\n" + job("b", "change-me")}, "v1.0.1")
    fork.get("v1.0.0", {"web.yaml": job("web", "Rk4vNp82XqLs")})
    text = fork.ok("update", "p@v1.0.1", "--format=markdown")
    assert "Deployment b" in text and "Rk4vNp82XqLs" not in text


def test_a_warning_hides_the_edit_that_it_quotes(fork):
    def app(*args):
        return WORKLOAD + "        args:\n" + "".join(f"        - {arg}\n" for arg in args)

    fork.release({"app.yaml": app("--log=info")}, "v1.0.0")
    fork.release({"app.yaml": app("--log=info", "--log=warn")}, "v1.0.1")
    fork.get("v1.0.0", {"app.yaml": app("--log=Rk4vNp82XqLs")})
    text = fork.ok("update", "p@v1.0.1", "--format=markdown")
    assert "warn" in text and "Rk4vNp82XqLs" not in text


@pytest.mark.parametrize("password", ["Rk4vNp82XqLs", "83749261"])
def test_a_near_duplicate_hides_what_differs(fork, password):
    start = "apiVersion: example.org/v1\nkind: Sync\nmetadata: {name: files}\n"
    start += "targets:\n- {host: a.example.org, port: 1, mode: x, auth: none}\n"
    added = start + "- {host: b.example.org, port: 2, mode: z, auth: WORD}\n"
    fork.release({"sync.yaml": start}, "v1.0.0")
    fork.release({"sync.yaml": added.replace("WORD", "none")}, "v1.0.1")
    fork.get("v1.0.0", {"sync.yaml": added.replace("WORD", password)})
    text = fork.ok("update", "p@v1.0.1", "--format=markdown")
    assert "upstream's `targets[+1]` has `auth`" in text and password not in text


def test_a_comparison_with_the_cluster_shows_only_harmless_words(fork):
    for name, word in (("desired.yaml", "Rk4vNp82XqLs"), ("live.yaml", "Blue-Kettle")):
        (fork.local / name).write_text(f"{WORKLOAD}        args: [-k, {word}]\n")
    text = fork.ok("match", "--desired=desired.yaml", "--live=live.yaml", "--format=markdown")
    assert "args" in text and "Rk4vNp82XqLs" not in text and "Blue-Kettle" not in text


def collision(local, **place):
    values = {"original": "a", "upstream": "streaming", "local": local, "result": "streaming"}
    return Decision(Kind.COLLISION, Rule.EDIT_EDIT, file="a.yaml", **place, **values)


def test_a_hidden_value_keeps_its_place_and_our_sentences_stay():
    warning = MergeWarning("stale-copy", "a.yaml", "", (), "upstream changed `upstream`")
    report = make_report("merge", [collision("upstream", path=("mode",))], (), warnings=[warning])
    shown = posted_report(report)
    assert shown.items[0].decision == collision("(hidden)", path=("mode",))
    assert shown.warnings[0].message == "upstream changed `(hidden)`"
    assert posted_report(shown) == shown
    assert report.items[0].decision.local == "upstream"


def test_the_edits_of_a_private_file_are_only_counted():
    kept = Decision(Kind.KEPT, Rule.LOCAL_ONLY, file="a.yaml", path=("northwind",), local="gold")
    decisions = [kept, collision({"contoso": "gold"}, path=("tiers",))]
    report = make_report("merge", decisions, (), masks=Masks(files=frozenset({"a.yaml"})))
    shown = posted_report(report)
    assert shown.counts == report.counts
    assert kept_edits(shown) == ([], ["1 edit of private files"])
    text = render_markdown(report)
    assert "tiers" in text and "northwind" not in text and "contoso" not in text


@pytest.mark.parametrize("strategy", ["resource-merge", "force-delete-replace"])
def test_a_local_file_does_not_count_as_published(fork, strategy):
    # The repeated key makes the file merge by line.
    start = "a: 1\na: 1\nb: 1\nc: 1\nd: 1\n"
    fork.release({"values.yaml": start, "app.yaml": WORKLOAD + "        args: [push]\n"}, "v1.0.0")
    changed = {"values.yaml": f"z: 2\n{start}mode: mirror\n"}
    fork.release(changed | {"app.yaml": WORKLOAD + "        args: [mirror]\n"}, "v1.0.1")
    edited = {"values.yaml": f"{start}login: Rk4vNp82XqLs\n"}
    fork.get("v1.0.0", edited | {"app.yaml": WORKLOAD + "        args: [Rk4vNp82XqLs]\n"})
    text = fork.ok("update", "p@v1.0.1", "--strategy", strategy, "--format=markdown")
    assert "values.yaml" in text and "Rk4vNp82XqLs" not in text
