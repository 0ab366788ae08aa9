from base64 import b64encode

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.render_masks import masks_of_render

PASSWORD = "Blue-Kettle-47"


def encoded(text):
    return b64encode(text.encode()).decode()


def pod(value, name="LOGIN", image="web:1"):
    return (
        "kind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n"
        f"  - image: {image}\n    env:\n    - name: {name}\n      value: {value}\n"
    )


def secret(field, key, value):
    return f"kind: Secret\nmetadata: {{name: login}}\n{field}:\n  {key}: {value}\n"


def masked_texts(values, *documents):
    render = {"all.yaml": FileState.whole(FileKind.FILE, "---\n".join(documents).encode())}
    masks = masks_of_render([values.encode()], [render])
    assert masks.secrets == masks.texts
    return masks.texts


@pytest.mark.parametrize(
    ("password", "written", "hidden"),
    [
        pytest.param(PASSWORD, f"app/{PASSWORD}", PASSWORD, id="plain"),
        pytest.param(PASSWORD, encoded(PASSWORD), encoded(PASSWORD), id="base64"),
        pytest.param(PASSWORD, *[encoded(f"app:{PASSWORD}")] * 2, id="base64 with a user"),
        pytest.param(PASSWORD, *[encoded(encoded(PASSWORD))] * 2, id="base64 twice"),
        pytest.param("Blue/Kettle+47", *["Blue%2FKettle%2B47"] * 2, id="urlquery"),
        pytest.param('Blue"Kettle', '"Blue\\"Kettle"', 'Blue"Kettle', id="escaped"),
        pytest.param("hunter2", "hunter2", "hunter2", id="short"),
        pytest.param("20481234", '"20481234"', "20481234", id="a number"),
        pytest.param("83749261", *["8.3749261e+07"] * 2, id="a number as a float"),
        pytest.param(PASSWORD, *[PASSWORD.upper()] * 2, id="upper"),
        pytest.param(PASSWORD, *[encoded(PASSWORD.lower())] * 2, id="lower and base64"),
        pytest.param("blue-kettle", *["Blue-Kettle"] * 2, id="title"),
    ],
)
def test_a_copy_of_a_password_in_the_values_is_hidden(password, written, hidden):
    assert masked_texts(f"db:\n  password: {password}\n", pod(written)) == {hidden}


@pytest.mark.parametrize(
    ("document", "value"),
    [
        pytest.param(secret("data", "login", encoded(PASSWORD)), PASSWORD, id="data"),
        pytest.param(secret("stringData", "login", PASSWORD), PASSWORD, id="stringData"),
        pytest.param(secret("data", "password", encoded("hunter2")), "hunter2", id="short"),
        pytest.param(pod("hunter2", name="DB_PASSWORD"), "hunter2", id="a variable"),
    ],
)
def test_a_copy_of_a_rendered_secret_is_hidden_without_values(document, value):
    assert masked_texts("", document, pod(value)) == {value}


def test_a_password_needs_no_mask_where_reports_hide_it_anyway():
    documents = secret("data", "password", encoded(PASSWORD)), pod(PASSWORD, name="DB_PASSWORD")
    assert masked_texts(f"password: {PASSWORD}", *documents) == set()


def test_a_password_that_is_also_the_name_of_an_image_stays_visible():
    assert masked_texts("password: postgres", pod("postgres", image="postgres:17")) == set()


@pytest.mark.parametrize(("key", "hidden"), [("password", set()), (PASSWORD, {PASSWORD})])
def test_a_key_of_config_text_stays_visible_if_it_is_a_plain_word(key, hidden):
    config = f"kind: ConfigMap\ndata:\n  a.yml: |\n    redis:\n      {key}: ''\n"
    assert masked_texts(f"password: {key}", config) == hidden


def test_a_common_value_of_a_secret_stays_visible():
    assert masked_texts("", secret("stringData", "user", "admin"), pod("admin")) == set()


def test_a_default_password_is_hidden_beside_the_one_that_overrides_it():
    values = [b"password: Red-Teapot-12", f"password: {PASSWORD}".encode()]
    states = (FileState.whole(FileKind.FILE, pod(v).encode()) for v in ("Red-Teapot-12", PASSWORD))
    masks = masks_of_render(values, [{"pod.yaml": state} for state in states])
    assert masks.texts == {"Red-Teapot-12", PASSWORD}


@pytest.mark.parametrize(
    ("word", "arguments"),
    [("password", f"[--password, {PASSWORD}]"), ("mysql", f"[mysql, -p{PASSWORD}]")],
)
def test_a_word_that_reveals_another_secret_stays_visible(word, arguments):
    assert masked_texts(f"password: {word}\n", f"{pod('1')}    command: {arguments}\n") == set()


@pytest.mark.parametrize("line", ["connection:", "[connection]"])
def test_a_heading_in_a_secrets_config_text_is_no_secret(line):
    config = f"|\n    {line}\n    retries: 3\n"
    public = f"kind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  config: {config}"
    assert masked_texts("", secret("stringData", "config", config), public) == set()


@pytest.mark.parametrize(
    ("line", "is_hidden"), [("database:", False), ("[database]", False), (PASSWORD, True)]
)
def test_a_heading_in_the_config_text_of_a_secret_is_no_secret(line, is_hidden):
    config = secret("stringData", "config", f"|\n    {line}\n    other")
    assert (line in masked_texts("", config, pod(f"'x {line}'"))) is is_hidden


@pytest.mark.parametrize(("key", "is_hidden"), [("password", True), ("comment", False)])
def test_a_field_outside_the_data_of_a_secret_counts_only_as_a_password(key, is_hidden):
    stray = f"kind: Secret\nmetadata: {{name: login}}\n{key}: {PASSWORD}\n"
    assert (PASSWORD in masked_texts("", stray, pod(PASSWORD))) is is_hidden


def test_a_password_that_looks_like_a_heading_is_hidden():
    written = f"[{PASSWORD}]"
    assert masked_texts(
        "", secret("stringData", "password", f"'{written}'"), pod(f"a{written}")
    ) == {written}


def test_a_short_line_of_config_text_is_no_password():
    config = secret("stringData", "password", "|\n    hunter2\n    other")
    assert masked_texts("", config, pod("hunter2")) == set()


def test_only_the_password_that_is_a_name_stays_visible():
    values = f"a: {{password: postgres}}\nb: {{password: {PASSWORD}}}"
    documents = pod("x", image="postgres:17"), pod(PASSWORD)
    assert masked_texts(values, *documents) == {PASSWORD}


def test_a_word_stays_visible_if_it_reveals_a_secret_in_one_of_several_documents():
    revealing = f"{pod('1')}    command: [mysql, -p{PASSWORD}]\n"
    assert masked_texts("password: mysql\n", revealing, pod("mysql")) == set()
