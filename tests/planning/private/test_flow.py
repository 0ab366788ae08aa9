"""Which written fragments depend on a private input."""

from base64 import b64encode

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.private.filters import StoredForm
from pkgupdate.planning.private.flow import Destination, find_dependencies
from pkgupdate.planning.private.inputs import PrivateInputs
from pkgupdate.sources.private_text import Privacy, PrivateText
from tests.support.forks import config_map
from tests.support.memory_storage import (
    MemoryStorage,
    changes,
    kptfile,
    secret,
    snapshot,
    state,
    work,
)

HOST, KEY = "db.internal", "Zq81x77Xk0Lm4"
BEFORE = {"host.txt": HOST, "key.txt": KEY}
HEAD = [config_map(a="none"), secret(a="none"), kptfile(name="step")]


def follow(write, *, repeats=True, privacy=(), before=BEFORE, stored=None, **more):
    """write: gives the files that the work writes for a host and a key."""
    runs = []

    def repeat(local, _):
        runs.append(local)
        if isinstance(repeats, Exception):
            raise repeats
        return changes({}, write(*(local.read(name).decode() for name in BEFORE)))

    written = more.pop("written", None) or write(HOST, KEY)
    update = work(before, written, original=BEFORE.fromkeys(BEFORE, ""), **more)
    update = update._replace(repeat=repeat if repeats else None)
    storage = MemoryStorage(dict.fromkeys(BEFORE, Privacy.IGNORED) | dict(privacy), head=HEAD)
    files = {name: Destination(state(text), stored) for name, text in written.items() if text}
    found = find_dependencies(PrivateInputs(storage, update), update, files)
    return {text.text: text for texts in found.values() for text in texts}, len(runs)


def expected(text, *sources, is_secret, is_certain=True, field="data.a"):
    return {text: PrivateText(text, sources, is_secret, is_certain=is_certain, field=field)}


def test_a_literal_copy_needs_no_repetition():
    copy = follow(lambda host, _: {"a.yaml": config_map(a=host)}, before={"host.txt": HOST})
    assert copy == (expected(HOST, "host.txt", is_secret=False), 0)
    assert follow(lambda _, key: {"a.yaml": config_map(a=key)}) == (
        expected(KEY, "key.txt", is_secret=True),
        0,
    )


def test_what_git_has_needs_no_repetition():
    assert follow(lambda *_: {"a.yaml": config_map(a="none", b="[none, none]")}) == ({}, 0)


def test_a_new_value_that_the_stand_ins_give_too_is_public():
    assert follow(lambda *_: {"a.yaml": config_map(a="mirror/web:2")}) == ({}, 1)


@pytest.mark.parametrize(
    ("derive", "sources", "is_secret"),
    [
        pytest.param(lambda host, _: f"https://{host}/", ["host.txt"], False, id="around-a-value"),
        pytest.param(lambda _, key: f"app:{key}", ["key.txt"], True, id="around-a-secret"),
        pytest.param(lambda _, key: key.upper(), ["key.txt"], True, id="encoded-secret"),
        pytest.param(lambda host, _: host.upper(), [*BEFORE], False, id="encoded-value"),
    ],
)
def test_a_derived_fragment_is_traced_to_its_sources(derive, sources, is_secret):
    found, _ = follow(lambda *values: {"a.yaml": config_map(a=derive(*values))})
    assert found == expected(derive(HOST, KEY), *sources, is_secret=is_secret)


def test_any_private_value_is_a_secret_in_a_secret():
    found, _ = follow(lambda host, _: {"a.yaml": secret(a=host)})
    assert found == expected(HOST, "host.txt", is_secret=True, field="stringData.a")


@pytest.mark.parametrize("before", [{"key.txt": "none"}, {"host.txt": "none"}], ids=["host", "key"])
def test_one_kind_of_input_needs_one_repetition(before):
    found, runs = follow(
        lambda *v: {"a.yaml": config_map(a="/".join(v))},
        before=BEFORE | before,
        written={"a.yaml": config_map(a="/".join((BEFORE | before).values()))},
    )
    assert runs == 1 and [text.is_secret for text in found.values()] == ["host.txt" in before]


@pytest.mark.parametrize("repeats", [False, PkgUpdateError("failed", "")], ids=["none", "fails"])
def test_without_a_repetition_all_that_is_new_may_be_a_secret(repeats):
    found, _ = follow(lambda host, _: {"a.yaml": config_map(a="new", b=host)}, repeats=repeats)
    assert found["new"] == expected("new", "key.txt", is_secret=True, is_certain=False)["new"]
    found, _ = follow(lambda _, key: {"a.yaml": config_map(a=key, b="new")}, repeats=repeats)
    assert found[KEY].is_certain


def test_without_private_inputs_nothing_depends_on_them():
    public = dict.fromkeys(BEFORE, "none")
    assert follow(lambda *_: {"a.yaml": config_map(a="new")}, before=public, repeats=False)[0] == {}


def test_a_copy_is_only_as_certain_as_its_source():
    download = snapshot(private=[PrivateText("assumed", ("values.yaml",), is_certain=False)])
    found, _ = follow(lambda *_: {"a.yaml": config_map(a="assumed")}, snapshot=download)
    assert found == expected("assumed", "values.yaml", is_secret=True, is_certain=False)


def test_one_certain_source_makes_a_copy_certain():
    download = snapshot(private=[PrivateText(KEY, ("values.yaml",), is_certain=False)])
    found, _ = follow(lambda _, key: {"a.yaml": config_map(a=key)}, snapshot=download)
    assert found == expected(KEY, "values.yaml", "key.txt", is_secret=True)


def test_a_copy_has_only_the_source_with_the_same_text():
    before = {"host.txt": HOST, "key.txt": f"{HOST}/path"}
    written = {"a.yaml": config_map(a=f"{HOST}/path")}
    found, _ = follow(None, before=before, written=written)
    assert found[f"{HOST}/path"].sources == ("key.txt",)


def test_the_field_does_not_repeat_the_value():
    found, _ = follow(lambda host, _: {"a.yaml": f"hosts:\n- name: {host}\n"})
    assert found[HOST].field == "hosts.(hidden).name"


def test_the_stored_base_of_a_repetition_makes_nothing_public():
    def write(_, key):
        return {"a.yaml": config_map(a=key.upper()), "b.yaml": None, ".pkgupdate-base": KEY.upper()}

    assert KEY.upper() in follow(write, written={"a.yaml": write(HOST, KEY)["a.yaml"]})[0]


def test_a_file_that_the_repetition_leaves_alone_is_public_except_for_its_private_values():
    own = config_map(a="draft", b=f"app:{KEY}")
    more = {"before": BEFORE | {"a.yaml": own}, "privacy": {"a.yaml": Privacy.EDITED}}
    found, _ = follow(lambda *_: {}, written={"a.yaml": own}, **more)
    assert [*found] == [f"app:{KEY}"]
    found, _ = follow(lambda *_: {"a.yaml": config_map(a="none")}, written={"a.yaml": own}, **more)
    assert "draft" in found


@pytest.mark.parametrize(
    ("name", "text", "is_followed"),
    [
        ("db/Kptfile", "pipeline: {mutators: [{configMap: {a: VALUE}}]}", True),
        ("Kptfile", "metadata: {labels: {a: VALUE}}", True),
        ("Kptfile", "metadata: {annotations: {a: VALUE}}", True),
        ("Kptfile", "info: {description: VALUE}", True),
        ("Kptfile", "status: {conditions: [{message: VALUE}]}", True),
        ("Kptfile", "metadata: {annotations: {pkgupdate.dev/base: VALUE}}", False),
        ("Kptfile", "metadata: {name: VALUE}", False),
        ("Kptfile", "upstreamLock: {git: {commit: VALUE}}", False),
        ("pkgupdate.yaml", "protect: [VALUE]", False),
    ],
)
def test_all_of_a_kptfile_is_followed_except_its_tracking_data(name, text, is_followed):
    found, _ = follow(lambda _, key: {name: text.replace("VALUE", key)})
    assert (KEY in found) is is_followed


def test_only_what_a_filter_leaves_is_followed():
    text = config_map(a=HOST, b=KEY)
    stored = StoredForm("a.yaml", text.encode(), text.replace(KEY, "none").encode())
    assert [*follow(lambda *_: {"a.yaml": text}, stored=stored)[0]] == [HOST]


ENCODED = b64encode(b"plum-wine-cellar").decode()


@pytest.mark.parametrize(
    ("typed", "is_private"),
    [
        pytest.param("b: draft", False, id="ordinary"),
        pytest.param("password: draft", True, id="password"),
        pytest.param(f"b: x{HOST}", True, id="copy"),
        pytest.param("b: x-plum-wine-cellar", True, id="decoded"),
        pytest.param("b: x-rosy-teapot", True, id="password-of-a-url"),
        pytest.param(f"b: x-{KEY}", True, id="random-word"),
        pytest.param(f"b: [{HOST.upper()}]", True, id="written-by-the-update"),
    ],
)
def test_an_edit_after_the_update_is_private_only_if_it_is_a_password_or_a_copy(typed, is_private):
    before = {"host.txt": HOST, "key.txt": f"{ENCODED}\ndb://app:rosy-teapot@db\nkey {KEY}"}
    by_update = config_map(a=HOST.upper())
    edited = f"{config_map(a='none')}  {typed}\n"
    edits = [
        FileChange("added.yaml", None, state("a: b\n")),
        FileChange("deleted.yaml", state("a: b\n"), None),
        FileChange("a.yaml", state(by_update), state(edited)),
    ]
    found, _ = follow(lambda *_: {}, before=before, written={"a.yaml": edited}, later_edits=edits)
    assert bool(found) is is_private
