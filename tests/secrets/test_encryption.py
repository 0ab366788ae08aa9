"""What can be read of a SOPS file without its key."""

import base64
import json

import pytest

from pkgupdate.secrets.encryption import (
    SopsDocument,
    ciphertexts,
    hidden_type,
    is_ciphertext,
    is_encrypted,
    may_be_equal,
    sops_documents,
)

HIDDEN = "ENC[AES256_GCM,data:c2U=,iv:aXY=,tag:dGFn,type:str]"
YAML = f"a: {HIDDEN}\nb: plain\nsops:\n  mac: {HIDDEN}\n  mac_only_encrypted: true\n"
DATA = {"a": HIDDEN, "b": "plain", "sops": {"mac": HIDDEN, "mac_only_encrypted": True}}
FORMS = {
    "yaml": YAML,
    "yaml with a byte order mark and CRLF": "\ufeff" + YAML.replace("\n", "\r\n"),
    "yaml after a plain document": f"kind: ConfigMap\n---\n{YAML}",
    "json": json.dumps(DATA, indent="\t"),
    "json on one line": json.dumps(DATA),
    "env": f"#a=b\n\na={HIDDEN}\nb=plain\nsops_mac={HIDDEN}\nsops_mac_only_encrypted=true\n",
    "ini": f"[db]\n; a=b\na = {HIDDEN}\nb = plain\n[sops]\nmac = {HIDDEN}\nmac_only_encrypted=true",
}


@pytest.mark.parametrize("form", FORMS)
def test_keys_are_readable_in_each_form(form):
    (document,) = sops_documents(FORMS[form])
    section = ("db",) if form == "ini" else ()
    assert is_encrypted(FORMS[form])
    assert document.hidden_paths == [(*section, "a")]
    assert document.readable_paths == [(*section, "b")]
    assert document.values[(*section, "b")] == "plain"
    assert document.mac_only_encrypted
    assert not document.is_kind_hidden


@pytest.mark.parametrize(
    "text",
    [
        pytest.param("sops:\n  enabled: true\n", id="values of a chart"),
        pytest.param(f"a: {HIDDEN}\nsops:\n  enabled: true\n", id="no MAC"),
        pytest.param(f"a: {HIDDEN}\n", id="copied ciphertext"),
        pytest.param(f"- {HIDDEN}\n", id="list"),
        pytest.param(f"a: [{HIDDEN}\n", id="invalid, without metadata"),
        pytest.param(f'data:\n  a: |\n    {{\n    "sops": {{"mac": "{HIDDEN}"}}}}\n', id="inner"),
    ],
)
def test_text_that_only_resembles_a_sops_file(text):
    assert not is_encrypted(text)
    assert sops_documents(text) == []


@pytest.mark.parametrize("form", ["yaml", "json", "env", "ini"])
def test_file_with_conflict_markers_is_still_encrypted(form):
    assert is_encrypted(f"<<<<<<< ours\n{FORMS[form]}\n=======\n{FORMS[form]}\n>>>>>>> theirs\n")


def test_paths_lead_through_lists():
    document = SopsDocument({"kind": HIDDEN, "a": [{"b": HIDDEN}, []]}, {})
    assert document.is_kind_hidden
    assert document.hidden_paths == [("kind",), ("a", 0, "b")]
    assert document.readable_paths == [("a", 1)]


def test_only_a_whole_value_is_ciphertext():
    assert is_ciphertext(HIDDEN)
    assert not any(map(is_ciphertext, [f"x{HIDDEN}", f"{HIDDEN}x", 1, None]))


@pytest.mark.parametrize(
    ("rule", "path", "expected"),
    [
        pytest.param({}, ("kind",), True, id="default"),
        pytest.param({}, ("a_unencrypted", "b"), False, id="default suffix"),
        pytest.param({"unencrypted_suffix": "_x"}, ("a_x",), False, id="exempt suffix"),
        pytest.param({"encrypted_suffix": "_x"}, ("a_x", 0), True, id="suffix"),
        pytest.param({"encrypted_suffix": "_x"}, ("a",), False, id="other suffix"),
        pytest.param({"encrypted_regex": "^(data|b)$"}, ("labels", "data"), True, id="inner key"),
        pytest.param({"encrypted_regex": "^data$"}, ("metadata",), False, id="other key"),
        pytest.param({"unencrypted_regex": "meta"}, ("metadata", "a"), False, id="exempt key"),
        pytest.param({"unencrypted_regex": "meta"}, ("data",), True, id="key not exempt"),
        pytest.param({"unencrypted_regex": "(a+)+$"}, ("a",), None, id="pattern that could hang"),
        pytest.param({"encrypted_regex": r"\pL"}, ("a",), None, id="pattern only for Go"),
        pytest.param({"encrypted_comment_regex": "enc"}, ("a",), None, id="rule by comment"),
    ],
)
def test_rule_decides_which_paths_are_encrypted(rule, path, expected):
    assert SopsDocument({}, rule).encrypts(path) is expected
    assert not SopsDocument({}, rule).allows_edit(path)
    with_partial_mac = SopsDocument({}, {**rule, "mac_only_encrypted": True})
    assert with_partial_mac.allows_edit(path) == (expected is False)


@pytest.mark.parametrize("before", ["", "a", "a:"])
def test_ciphertext_is_found_in_base64_at_any_offset(before):
    encoded = base64.b64encode(f"{before}{HIDDEN}@db".encode()).decode()
    assert ciphertexts(f"url: {encoded}\nname: {'x' * 21}\n") == {HIDDEN}


def test_type_of_a_hidden_value_is_readable():
    assert hidden_type(HIDDEN.replace("str", "bool")) == "bool"
    assert hidden_type("a,type:bool]") == ""


@pytest.mark.parametrize(
    ("one", "other", "expected"),
    [
        pytest.param({"a": [HIDDEN]}, {"a": ["b"]}, True, id="hidden item"),
        pytest.param({"a": HIDDEN}, {"b": HIDDEN}, False, id="different key"),
        pytest.param([HIDDEN], [HIDDEN, HIDDEN], False, id="different length"),
        pytest.param([HIDDEN, 1], [HIDDEN, 2], False, id="different readable value"),
    ],
)
def test_ciphertext_may_equal_any_value(one, other, expected):
    assert may_be_equal(one, other) is expected
