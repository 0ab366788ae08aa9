"""Each case in which a value that differs between two renders is kept, renewed or flagged."""

import base64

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
