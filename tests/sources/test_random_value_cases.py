"""Each case in which a value that differs between two renders is kept, renewed or flagged."""

import base64

import pytest
import yaml

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.random_values import keep_generated_values
from pkgupdate.sources.secret_copies import plain_and_base64_forms
from tests.package.support import resource

OLD, FIRST, SECOND = "old555", "x7k2pa", "9qw4zb"


def kept(template, previous=None, words=(OLD, FIRST, SECOND)):
    """Return the result for a template with `{}` in place of the generated word."""
    makers = (previous or template, template, template)
    base, first, second = (
        {"a.yaml": FileState.whole(FileKind.FILE, make(word).encode())}
        for make, word in zip(makers, words, strict=True)
    )
    return keep_generated_values(first, second, base, base)


def secret(key, name="db"):
    return lambda word: resource(name, f"stringData:\n  {key}: {word}\n", kind="Secret")


def text(result):
    return result.files["a.yaml"].content.decode()


def test_a_checksum_is_not_listed_as_a_secret():
    def pod(digit):
        return resource("web", f"  annotations:\n    checksum: a{digit * 63}\n", kind="Pod")

    result = kept(pod, words="123")
    assert (text(result), result.kept, result.new) == (pod("1"), [], [])


def test_values_that_only_change_places_are_not_generated():
    result = kept(
        lambda order: resource("web", f"items: [{order}]\n"), words=("b, a", "a, b", "b, a")
    )
    assert (result.kept, result.new) == ([], [])


def test_a_kept_word_also_reaches_a_new_value_in_base64():
    def with_encoded_copy(word):
        twice = base64.b64encode(base64.b64encode(f"user:{word}".encode())).decode()
        return secret("password")(word) + f"  auth: {twice}\n"

    assert text(kept(with_encoded_copy, secret("password"))) == with_encoded_copy(OLD)


def entries(field, **templates):
    """Return a Secret's template. Its entries have `{}` in place of the generated word."""

    def render(word):
        texts = {key: template.format(word) for key, template in templates.items()}
        if field == "data":
            texts = {key: base64.b64encode(t.encode()).decode() for key, t in texts.items()}
        return resource("db", yaml.safe_dump({field: texts}), kind="Secret")

    return render


@pytest.mark.parametrize(("old", "new"), [("data", "stringData"), ("stringData", "data")])
@pytest.mark.parametrize("word", [OLD, "123456", "a: #b"])
def test_a_password_is_kept_between_data_and_string_data(old, new, word):
    template = entries(new, password="{}", url="app:{}@db:81")
    result = kept(template, entries(old, password="{}"), (word, FIRST, SECOND))
    assert yaml.safe_load(text(result)) == yaml.safe_load(template(word))
    assert (result.new, result.warnings) == ([], [])


def test_a_moved_password_is_not_also_given_to_a_new_entry():
    def template(word):
        token = base64.b64encode(word[::-1].encode()).decode()
        return entries("stringData", password="{}")(word) + f"data:\n  token: {token}\n"

    result = kept(template, entries("data", password="{}"))
    assert (result.kept, result.new) == (["Secret db password"], ["Secret db token"])


def test_the_digest_of_an_edited_password_does_not_move():
    words = "pkgupdate-secret-" + "0" * 32, FIRST, SECOND
    template = entries("data", password="{}")
    assert text(kept(template, entries("stringData", password="{}"), words)) == template(FIRST)


def test_a_kept_block_stays_a_block():
    def block(word):
        return resource("web", f"data:\n  config: |\n    user = app\n    password = {word}\n")

    assert text(kept(block)) == block(OLD)


def test_a_password_under_a_new_key_is_kept():
    assert text(kept(secret("pass"), secret("password"))) == secret("pass")(OLD)


def test_a_word_that_leaves_another_kind_says_nothing():
    def previous(word):
        return resource("web", f"data:\n  name: {word}\n")

    assert kept(secret("pass"), previous).warnings == []


def test_a_key_of_another_length_is_still_a_key():
    def key(name):
        def template(body):
            pem = f'"-----BEGIN RSA PRIVATE KEY-----\\n{body}\\n-----END RSA PRIVATE KEY-----"'
            return secret(name)(pem)

        return template

    assert len(kept(key("new"), key("old"), ("A" * 40, "B" * 44, "C" * 44)).warnings) == 1


def test_a_certificate_is_not_searched_for_as_a_secret():
    certificate = b"-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
    assert plain_and_base64_forms(base64.b64encode(certificate).decode()) == set()


def test_the_digest_of_an_edited_secret_is_written_without_quotes():
    digest = "pkgupdate-secret-" + "0" * 32
    result = kept(secret("password"), words=(digest, f'"{FIRST}"', f'"{SECOND}"'))
    assert text(result) == secret("password")(digest)
