"""Which fragments of the local files and of a download are private, and which are secrets."""

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.private.inputs import PrivateInputs, Work
from pkgupdate.sources.masking import Masker
from pkgupdate.sources.private_text import Privacy, PrivateText, stand_in
from tests.support.encrypted_secrets import look_encrypted
from tests.support.forks import config_map
from tests.support.memory_storage import (
    SALT,
    MemoryStorage,
    kptfile,
    render_status,
    secret,
    snapshot,
    states,
    tree,
    work,
)

HOST, PASSWORD, KEY = "db.internal", "hunter-two", "Zq81x77Xk0Lm4"
PUBLIC = config_map(host="none", password="none", key="none")
OWN = config_map(host=HOST, password=PASSWORD, key=KEY)
ALL_SECRET = {HOST: True, PASSWORD: True, KEY: True}
BY_LOOKS = {HOST: False, PASSWORD: True, KEY: True}
LOCAL_CONFIG = '\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:'


def inputs(privacy, before, written=(), *, head=(PUBLIC,), **more):
    return PrivateInputs(MemoryStorage(privacy, head=head), work(before, dict(written), **more))


def secrecy(texts):
    return {text.text: text.is_secret for text in texts}


@pytest.mark.parametrize(
    ("privacy", "is_upstreams", "expected"),
    [
        (Privacy.IGNORED, True, BY_LOOKS),
        (Privacy.IGNORED, False, {}),
        (Privacy.FILTERED, False, ALL_SECRET),
        (Privacy.DECRYPTED, False, ALL_SECRET),
        (Privacy.UNTRACKED, True, ALL_SECRET),
        (Privacy.UNTRACKED, False, {PASSWORD: True}),
        (Privacy.EDITED, True, {PASSWORD: True}),
    ],
)
def test_the_secrets_of_a_file_depend_on_how_git_stores_it(privacy, is_upstreams, expected):
    original = {"a.yaml": PUBLIC} if is_upstreams else {}
    found = inputs({"a.yaml": privacy}, {"a.yaml": OWN}, original=original)
    assert secrecy(found.texts) == expected
    assert {text.sources for text in found.texts} <= {("a.yaml",)}


def test_an_ignored_file_that_nothing_uses_is_read_only_on_request():
    found = inputs({"a.yaml": Privacy.IGNORED}, {"a.yaml": OWN})
    assert not found.texts and secrecy(found.texts_of("a.yaml")) == BY_LOOKS


@pytest.mark.parametrize(
    "case",
    [
        pytest.param({"written": {"a.txt": f"{HOST}\nnew\n"}}, id="written"),
        pytest.param({"upstream": {"a.txt": "new\n"}}, id="new-upstream"),
        pytest.param({"snapshot": snapshot(old={"a.txt": "x"}, private=[])}, id="old-render"),
        pytest.param({"snapshot": snapshot(new={"a.txt": "x"}, private=[])}, id="new-render"),
    ],
)
def test_an_ignored_file_is_read_if_the_update_has_it(case):
    assert secrecy(inputs({"a.txt": Privacy.IGNORED}, {"a.txt": HOST}, **case).texts) == {
        HOST: False
    }


def test_a_subpackages_upstream_names_files_below_its_folder():
    sides = Sides(tree({"a.txt": "public-line"}), tree({}), tree({}))
    before = tree({"db/a.txt": f"public-line\n{HOST}"})
    storage = MemoryStorage({"db/a.txt": Privacy.IGNORED})
    assert secrecy(PrivateInputs(storage, Work(before, [], {"db": sides})).texts) == {HOST: False}


def test_the_config_of_a_validator_is_read():
    validating = kptfile(configPath="a.yaml").replace("mutators", "validators")
    found = inputs({"a.yaml": Privacy.IGNORED}, {"a.yaml": OWN, "Kptfile": validating})
    assert secrecy(found.texts) == BY_LOOKS


@pytest.mark.parametrize("is_new", [False, True], ids=["existing", "new"])
def test_a_pipeline_may_use_any_ignored_manifest(is_new):
    before = {"a.yaml": OWN, "Kptfile": kptfile() if is_new else kptfile(name="copy")}
    written = {"Kptfile": kptfile(name="copy"), "gone.yaml": None} if is_new else {}
    found = inputs({"a.yaml": Privacy.IGNORED}, before, written)
    assert found.may_be_rendered and secrecy(found.texts) == BY_LOOKS


@pytest.mark.parametrize(("source", "expected"), [("helm", True), ("url", False), (None, False)])
def test_a_chart_may_render_private_values(source, expected):
    download = snapshot()._replace(tracking={"type": source}) if source else None
    assert inputs({}, {"Kptfile": kptfile()}, snapshot=download).may_be_rendered is expected


@pytest.mark.parametrize("after", [None, config_map(password=PASSWORD)], ids=["deleted", "cut"])
def test_what_leaves_an_ignored_file_is_a_secret(after):
    found = inputs({"a.yaml": Privacy.IGNORED}, {"a.yaml": OWN}, {"a.yaml": after})
    assert secrecy(found.texts) == ALL_SECRET


def test_what_stays_in_an_updated_ignored_file_goes_by_its_looks():
    found = inputs({"a.yaml": Privacy.IGNORED}, {"a.yaml": OWN}, {"a.yaml": OWN + "  b: c\n"})
    assert secrecy(found.texts) == BY_LOOKS


@pytest.mark.parametrize(
    "before",
    [
        pytest.param({"a.yaml": OWN, "Kptfile": kptfile(configPath="a.yaml")}, id="config-path"),
        pytest.param({"a.yaml": OWN.replace("\ndata:", LOCAL_CONFIG)}, id="local-config"),
    ],
)
def test_an_encrypted_function_config_has_values_that_are_no_secrets(before):
    assert secrecy(inputs({"a.yaml": Privacy.FILTERED}, before).texts) == BY_LOOKS


@pytest.mark.parametrize(
    ("privacy", "expected"), [(Privacy.EDITED, {}), (Privacy.UNTRACKED, {PASSWORD: True})]
)
def test_a_password_in_a_tracked_function_config_is_meant_for_git(privacy, expected):
    before = {"a.yaml": OWN, "Kptfile": kptfile(configPath="a.yaml")}
    assert secrecy(inputs({"a.yaml": privacy}, before).texts) == expected


def test_uncommitted_work_is_private_where_it_copies_a_private_value():
    copies = config_map(
        url=f"https://{HOST}/",
        both=f"{HOST} {KEY}",
        token=f"{HOST}:1",
        longer=f"x{HOST}x",
        own="draft",
    )
    privacy = {"a.yaml": Privacy.IGNORED, "b.yaml": Privacy.EDITED}
    found = inputs(privacy, {"a.yaml": OWN, "b.yaml": copies}, original={"a.yaml": PUBLIC})
    expected = {f"https://{HOST}/": False, f"{HOST} {KEY}": True, f"{HOST}:1": True}
    assert secrecy(found.texts_of("b.yaml")) == expected
    assert {text.sources for text in found.texts_of("b.yaml")} == {("a.yaml",)}


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(config_map(a="true", b="-1.5", c="~"), id="ordinary"),
        pytest.param(config_map(password="$DB_PASSWORD"), id="variable"),
        pytest.param(config_map(password="'<path:kv/data/app#password#2>'"), id="vault-plugin"),
        pytest.param(config_map(password="'<path:kv/app#key | base64encode>'"), id="modifier"),
        pytest.param(config_map(password="vault:secret/data/app#password"), id="bank-vaults"),
        pytest.param(config_map(password="${vault:secret/app#password}"), id="inline"),
        pytest.param(config_map(a="none # kpt-set: ${other}"), id="setter-comment"),
        pytest.param("metadata: {annotations: {internal.kpt.dev/id: other}}\n", id="kpt"),
        pytest.param("spec: {encryptedData: {password: AgBy3i4OJSWK}}\n", id="sealed"),
        pytest.param(look_encrypted(secret(password=PASSWORD)), id="sops"),
    ],
)
def test_some_values_are_public_by_their_kind(text):
    assert not inputs({"a.yaml": Privacy.FILTERED}, {"a.yaml": text}).texts


@pytest.mark.parametrize(
    ("text", "private"),
    [
        pytest.param(config_map(password="1234"), "1234", id="numeric-password"),
        pytest.param(config_map(a="none # 42"), "42", id="comment"),
        pytest.param(config_map(password="vault:pass#1"), "vault:pass#1", id="no-reference"),
        pytest.param(config_map(a="none", b=f"[none, {HOST}]"), HOST, id="beside-a-public-one"),
    ],
)
def test_similar_values_are_private(text, private):
    assert secrecy(inputs({"a.yaml": Privacy.FILTERED}, {"a.yaml": text}).texts) == {private: True}


@pytest.mark.parametrize("name", ["Kptfile", "db/Kptfile", ".pkgupdate-base", "pkgupdate.yaml"])
def test_ignoring_a_file_that_every_clone_needs_makes_nothing_private(name):
    assert not inputs({name: Privacy.IGNORED}, {name: OWN}).texts


@pytest.mark.parametrize(
    ("setter", "written", "is_copy"),
    [
        pytest.param(PASSWORD, PASSWORD, True, id="password"),
        pytest.param(PASSWORD, f"db://app:{PASSWORD}@db", True, id="in-a-pattern"),
        pytest.param('pl"um', 'pl"um', True, id="escaped"),
        pytest.param(PASSWORD, "none", False, id="another-value"),
    ],
)
def test_kpts_record_of_a_render_is_private_if_it_repeats_a_private_value(setter, written, is_copy):
    before = {
        "a.yaml": config_map(password=setter),
        "Kptfile": kptfile(configPath="a.yaml") + render_status(written),
    }
    found = inputs({"a.yaml": Privacy.IGNORED, "Kptfile": Privacy.EDITED}, before)
    assert [text.is_secret for text in found.texts_of("Kptfile")] == [True] * is_copy


def test_a_filtered_kptfile_is_a_private_function_config():
    step = f"pipeline: {{mutators: [{{configMap: {{host: {HOST}, password: {PASSWORD}}}}}]}}\n"
    before = {"Kptfile": f"metadata: {{name: app}}\nupstream: {{git: {{ref: v1}}}}\n{step}"}
    found = inputs({"Kptfile": Privacy.FILTERED}, before)
    assert secrecy(found.texts) == {HOST: False, PASSWORD: True}


@pytest.mark.parametrize(
    ("privacy", "added", "is_private"),
    [
        (Privacy.UNTRACKED, (), False),
        (Privacy.UNTRACKED, {"a.yaml"}, True),
        (Privacy.IGNORED, (), True),
    ],
)
def test_before_the_first_commit_nothing_was_left_out_of_one(privacy, added, is_private):
    storage = MemoryStorage({"a.yaml": privacy})
    storage.has_committed_package = False
    assert bool(PrivateInputs(storage, work({"a.yaml": OWN}, {}, added=added)).files) is is_private


def test_the_edits_of_an_adopted_copy_belong_in_git_and_upstream_may_have_them_elsewhere():
    original = {"a.yaml": PUBLIC, "b.yaml": secret(token="change-me")}
    before = {"a.yaml": OWN + "---\n" + secret(token="change-me")}
    more = {"original": original, "upstream": original, "added": {"a.yaml"}}
    assert secrecy(inputs({"a.yaml": Privacy.UNTRACKED}, before, **more).texts) == {PASSWORD: True}


@pytest.mark.parametrize(
    "case",
    [
        pytest.param({"head": [OWN]}, id="head"),
        pytest.param({"earlier": [OWN.encode()]}, id="earlier-commit"),
        pytest.param({"original": {"a.yaml": OWN}, "upstream": {"a.yaml": OWN}}, id="same-file"),
        pytest.param({"original": {"b.yaml": OWN}}, id="deleted-upstream"),
        pytest.param({"upstream": {"b.yaml": OWN}}, id="added-upstream"),
        pytest.param({"snapshot": snapshot(old={"b.yaml": OWN}, private=[])}, id="stored-base"),
        pytest.param({"snapshot": snapshot(new={"b.yaml": OWN}, private=[])}, id="download"),
    ],
)
def test_what_git_or_upstream_has_is_public(case):
    assert not inputs({"a.yaml": Privacy.FILTERED}, {"a.yaml": OWN}, **case).texts


def test_what_a_tracked_values_file_has_is_public():
    storage = MemoryStorage({"a.txt": Privacy.FILTERED})
    storage.values_texts["values.yaml"] = f"host: {HOST}"
    update = work({"a.txt": HOST}, {}, snapshot=snapshot(values=["values.yaml"]))
    assert not PrivateInputs(storage, update).texts


def test_a_subpackage_from_git_makes_values_public_beside_a_chart():
    sides = Sides(tree({}), tree({"b.txt": HOST}), tree({}))
    update = Work(tree({"a.txt": HOST}), [], {"db": sides}, snapshot(private=[]))
    assert not PrivateInputs(MemoryStorage({"a.txt": Privacy.FILTERED}), update).texts


class Unreadable(MemoryTree):
    def read(self, path):
        raise PkgUpdateError("unreadable", "it cannot be read")


def test_files_that_cannot_be_read_make_nothing_public_and_have_nothing_private():
    storage = MemoryStorage({"a.txt": Privacy.IGNORED})
    unreadable = Unreadable(states({"a.txt": HOST}))
    sides = {"": Sides(unreadable, unreadable, tree({}))}
    assert secrecy(PrivateInputs(storage, Work(tree({"a.txt": HOST}), [], sides)).texts)
    assert not PrivateInputs(storage, Work(unreadable, [], sides)).texts


RENDERED = [PrivateText(HOST, ("values.yaml",), False), PrivateText(KEY, ("values.yaml",))]


def masked(files, private=RENDERED):
    return {n: s.content for n, s in Masker(SALT).mask_secrets(states(files), (), private).items()}


def test_a_download_has_private_values_although_the_merge_takes_it_as_upstream():
    render = {"a.yaml": config_map(host=HOST, key=KEY)}
    download = snapshot(new=render, new_base=masked(render), private=RENDERED)
    found = inputs({}, {}, snapshot=download, upstream=render)
    assert found.texts == RENDERED and HOST not in found.public and "cm" in found.public
    assert inputs({}, {}, snapshot=download, head=[HOST]).texts == RENDERED[1:]


def test_without_a_download_the_base_shows_what_is_private_and_what_is_a_secret():
    render = {"a.yaml": config_map(host=HOST, key=KEY, both=f"[none, {HOST}]", b="none")}
    stored = masked(render) | {"gone.yaml": "a: b\n"}
    texts = inputs({}, {}, snapshot=snapshot(new=render, new_base=stored)).texts
    assert secrecy(texts) == {HOST: False, KEY: True}
    assert not any(text.is_certain for text in texts)


@pytest.mark.parametrize(
    ("case", "expected"),
    [
        pytest.param({}, {HOST: False, KEY: True}, id="only-in-the-held-back-file"),
        pytest.param({"head": [HOST]}, {KEY: True}, id="committed-since"),
        pytest.param({"new": {"b.txt": HOST}}, {KEY: True}, id="public-since"),
        pytest.param({"privacy": {}}, {}, id="nothing-held-back"),
    ],
)
def test_the_last_render_stays_private(case, expected):
    render = {"a.yaml": config_map(host=HOST, key=KEY)}
    download = snapshot(render, case.get("new", {}), old_base=masked(render), private=[])
    privacy = case.get("privacy", {"b.yaml": Privacy.EDITED})
    found = inputs(
        privacy, {"b.yaml": PUBLIC}, snapshot=download, head=[PUBLIC, *case.get("head", ())]
    )
    assert secrecy(found.texts) == expected


def test_stand_ins_replace_only_the_given_fragments():
    render = {"r.yaml": config_map(a=HOST, b=KEY)}
    download = snapshot(render, render, old_base=masked(render), private=RENDERED)
    before = {"a.yaml": OWN, "b.txt": "other-text"}
    found = inputs(dict.fromkeys(before, Privacy.FILTERED), before, snapshot=download)
    local, repeated, known = found.without({KEY})
    assert local.read("a.yaml").decode() == OWN.replace(KEY, stand_in(KEY))
    assert local.read("b.txt") == b"other-text"
    for side in (repeated.original, repeated.upstream):
        assert side.read("r.yaml").decode() == config_map(a=HOST, b=stand_in(KEY))
    assert repeated.download is None and HOST in known and KEY not in known
