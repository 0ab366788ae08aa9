"""Redaction rules for single values and texts. `tests/security/` checks whole commands."""

from textwrap import indent

import pytest

from pkgupdate.secrets.documents import HIDDEN, Mask, hide_secrets, secret_locations

SECRET = "kind: Secret\ndata:\n  a: pearl\n"


@pytest.mark.parametrize("depth", range(7))
def test_secret_in_nested_strings_is_hidden_at_any_depth(depth):
    text = SECRET
    for _ in range(depth):
        text = f"embedded: |\n{indent(text, '  ')}"
    masked = Mask().mask_text(text)
    assert "pearl" not in masked
    assert masked.startswith("embedded:" if depth else "kind: Secret")


def test_encrypted_data_of_a_sealed_secret_is_hidden():
    sealed = {"kind": "SealedSecret", "spec": {"encryptedData": {"a": "pearl"}}}
    assert hide_secrets(sealed) == {**sealed, "spec": {"encryptedData": {"a": HIDDEN}}}


@pytest.mark.parametrize("merged", ["*base", "[*base]"])
def test_secret_that_inherits_its_kind_from_an_anchor_is_hidden(merged):
    text = f"base: &base {{kind: Secret}}\nitem:\n  <<: {merged}\n  data: {{a: pearl}}\n"
    masked = Mask().mask_text(text)
    assert "pearl" not in masked
    assert "item:" in masked


@pytest.mark.parametrize("password", [48151623, 4815.1623])
def test_numeric_password_is_hidden(password):
    assert hide_secrets({"password": password, "port": 80}) == {"password": HIDDEN, "port": 80}


def test_json_pointer_index_leads_to_a_secret_in_a_list():
    places = secret_locations([{"kind": "List", "items": [{"kind": "Secret"}]}])
    assert hide_secrets("pearl", ("items", "0", "data", "a"), places) == HIDDEN


@pytest.mark.parametrize(
    "secret",
    [
        "password: pearl",
        "args: [--password, pearl]",
        "run: curl -u me:pearl",
        "header: Bearer pearl1234",
        "key: '-----BEGIN PRIVATE KEY----- pearl -----END PRIVATE KEY-----'",
    ],
)
def test_credential_is_hidden_in_a_long_text(secret):
    filler = "".join(f"line{number}: value\n" for number in range(1000))
    masked = Mask().mask_text(f"{filler}{secret}\n")
    assert masked.startswith(filler) and "pearl" not in masked


@pytest.mark.parametrize("documents", [1, 2])
def test_a_parsed_text_without_secrets_is_returned_itself_each_time(documents):
    for _ in range(2):
        text = "---\n".join([f"kind: Role\nabout: Secret {documents}\n"] * documents)
        assert hide_secrets(text) is text


@pytest.mark.parametrize(
    ("text", "is_hidden"),
    [
        pytest.param("password: '{{ .Values.db | default \"pearl\" }}'", True, id="quoted"),
        pytest.param('password: {{ .Values.db | default "pearl" }}', True, id="unquoted"),
        pytest.param("password: '{{ .Values.pearl }}'", False, id="no default"),
        pytest.param("password: {{ .Values.pearl }}", False, id="unquoted, no default"),
        pytest.param("color: '{{ .Values.db | default \"pearl\" }}'", False, id="no password"),
    ],
)
def test_the_default_of_a_templated_password_is_hidden(text, is_hidden):
    assert ("pearl" not in Mask().mask_text(f"{text}\n")) is is_hidden


def test_only_the_args_of_a_container_continue_its_command():
    container = {"command": ["redis-cli"], "args": ["-a", "pearl"], "tags": ["-a", "pearl"]}
    assert hide_secrets(container) == container | {"args": ["-a", HIDDEN]}
