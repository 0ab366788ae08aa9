"""A report quotes no private value, whatever that looks like."""

from dataclasses import replace

import pytest

from pkgupdate.builds.outcome import Build
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.private.hiding import Hiding
from pkgupdate.planning.private.inputs import PrivateInputs
from pkgupdate.sources.private_text import Privacy, PrivateText
from pkgupdate.verdict.notes import NamedNote, Note
from tests.support.memory_storage import MemoryStorage, kptfile, plan_of, work

HOST = "db.internal"
PRIVATE = (
    *(HOST, f"{HOST} and spare", "abc", "pin7", "Blue Kettle", "Plum", "reg.example/team/web:1"),
    "x Zq81x77Xk0Lm4 MixedCase lowercase Capitals ab12 Public123 short1 lower1234",
)
NAMED = ("hosts", Keyed((("name", HOST),)), "port")


def hiding(files=(), *, texts=PRIVATE, derived=(), has_mutators=False):
    before = {"a.txt": "\n".join(texts), "Kptfile": kptfile(name="f") if has_mutators else ""}
    storage = MemoryStorage({"a.txt": Privacy.FILTERED}, head=["team web Public123 cluster-admin"])
    return Hiding(PrivateInputs(storage, work(before, {})), derived, set(files))


@pytest.mark.integration
@pytest.mark.parametrize(
    ("message", "shown"),
    [
        pytest.param(f"uses {HOST}.", "uses (hidden).", id="value"),
        pytest.param(f"uses {HOST} and spare", "uses (hidden)", id="longest-first"),
        pytest.param("is Blue Kettle", "is (hidden)", id="words"),
        pytest.param("is pin7", "is (hidden)", id="shortest"),
        pytest.param("is Plum", "is (hidden)", id="shortest-word"),
        pytest.param("is `abc`, or Plumage", None, id="too-short-or-in-a-word"),
        pytest.param("is `Kettle`", "is `(hidden)`", id="quoted-part"),
        pytest.param("`a` Kettle is a word", None, id="prose"),
        pytest.param("is `Blue…`", "is `(hidden)…`", id="shortened"),
        pytest.param("is `Blu…`", None, id="short-part"),
        pytest.param("from reg.example:", "from (hidden):", id="registry"),
        pytest.param("is reg.example/other:2", "is (hidden)/other:2", id="joined"),
        pytest.param("is team/web:2 or `team`", None, id="public-parts"),
        pytest.param("is `web:1`", "is `(hidden)`", id="partly-public"),
        pytest.param("is a-lower1234", "is a-(hidden)", id="letters-and-digits"),
        pytest.param("is x/Blu or x/nal", None, id="short-joined-part"),
        pytest.param("is MixedCase", "is (hidden)", id="no-prose"),
        pytest.param("is a-Zq81x77Xk0Lm4", "is a-(hidden)", id="random-word"),
        pytest.param("is a-MixedCase", "is a-(hidden)", id="mixed-case"),
        pytest.param("is a-lowercase a-Capitals a-Public123", None, id="common-words"),
    ],
)
def test_a_message_loses_only_private_values_and_their_parts(message, shown):
    assert hiding().text(message) == (shown or message)


def test_what_the_update_derived_is_hidden_too():
    derived = [PrivateText("DERIVED value", ())]
    assert hiding(texts=(), derived=derived).text("is DERIVED value") == "is (hidden)"


def hidden(decision, files=(), directory="", **more):
    plan = plan_of(decision, directory=directory)
    hiding(files, **more).apply_to(plan)
    return plan.packages[0].decisions[0]


def decision(kind=Kind.COLLISION, **fields):
    return Decision(kind, Rule.CHOICE, **{"file": "b.yaml", "local": "own", **fields})


@pytest.mark.integration
@pytest.mark.parametrize("side", ["original", "upstream", "local", "result"])
@pytest.mark.parametrize(
    ("value", "is_secret"),
    [
        (HOST, True),
        ({"a": [("b", f"https://{HOST}/")]}, True),
        ({HOST: 1}, False),
        ("xPlum", False),
        ("db://app:pin7@db", True),
        ("abc", True),
        ("ZGIuaW50ZXJuYWw=", True),
    ],
)
def test_a_decision_hides_its_values_if_one_is_private(side, value, is_secret):
    assert hidden(decision(**{side: value})).is_secret is is_secret


@pytest.mark.parametrize(
    ("given", "more", "is_secret"),
    [
        pytest.param(decision(), {}, True, id="local-edit"),
        pytest.param(decision(), {"texts": ()}, True, id="only-short-values"),
        pytest.param(decision(file="c.yaml", new_path="b.yaml"), {}, True, id="moved-there"),
        pytest.param(decision(), {"directory": "db"}, False, id="other-package"),
        pytest.param(decision(Kind.APPLIED), {}, False, id="upstreams-change"),
        pytest.param(decision(Kind.APPLIED, is_secret=True), {}, True, id="secret-already"),
        pytest.param(decision(Kind.APPLIED, parts=(decision(),)), {}, True, id="merged-text"),
        pytest.param(decision(Kind.APPLIED), {"has_mutators": True}, False, id="written"),
        pytest.param(
            decision(Kind.APPLIED, upstream="a"), {"has_mutators": True}, True, id="rendered"
        ),
        pytest.param(decision(file="c.yaml"), {"has_mutators": True}, False, id="other-file"),
    ],
)
def test_a_decision_hides_the_local_values_of_a_private_file(given, more, is_secret):
    result = hidden(given, {"b.yaml"}, **more)
    assert result.is_secret is is_secret and all(part.is_secret for part in result.parts)


def test_a_path_ends_before_an_item_with_a_private_name_unless_an_answer_needs_it():
    kept = hidden(decision(Kind.KEPT, path=NAMED, names=(HOST,), note=f"was {HOST}"))
    assert (kept.path, kept.names, kept.note) == (("hosts",), ("(hidden)",), "was (hidden)")
    assert kept.is_secret and hidden(decision(path=NAMED)).path == NAMED
    public = ("hosts", Keyed((("name", "web"),)))
    assert hidden(decision(Kind.KEPT, path=public)).path == public


def test_a_name_that_git_has_keeps_a_private_word():
    message = "binds cluster-admin to admin"
    assert hiding(texts=["admin"]).text(message) == "binds cluster-admin to (hidden)"


def test_the_short_name_of_a_private_image_is_hidden():
    assert hiding(texts=["hub.corp/payments/web:1"]).text("adds payments/web") == "adds (hidden)"


def test_every_text_of_a_plan_is_covered():
    warning = MergeWarning("check", "b.yaml", "", NAMED, HOST, HOST, brief=HOST)
    plan = plan_of(warnings=[warning])
    plan.notes.append(NamedNote(Note.COMMITTED, HOST))
    builds = (Build("prod", "failed", HOST),)
    plan.found = replace(
        plan.found, review_reasons=(warning,), builds=builds, undeployed_images=(HOST,)
    )
    hiding().apply_to(plan)
    assert HOST not in repr(plan) and repr(plan).count("(hidden)") == 9


def test_a_replaced_value_of_an_ignored_file_is_a_secret_only_if_it_looks_so_or_moves():
    key = "Qx7Lm2Vb9Tz4Kw8Rn3Hd"
    update = work({"a.txt": f"{HOST}\n{key}\nPlum\n"}, {"a.txt": "new\n", "b.txt": "Plum\n"})
    inputs = PrivateInputs(MemoryStorage({"a.txt": Privacy.IGNORED}), update)
    masks = Hiding(inputs, (), set()).masks
    assert HOST in masks.texts and masks.secrets == {key, "Plum"}
