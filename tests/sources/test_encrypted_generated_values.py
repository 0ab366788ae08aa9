"""If the team encrypts a chart's Secret, neither its files nor the base have the old values."""

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.random_values import keep_generated_values
from tests.support.encrypted_secrets import look_encrypted

DIGEST = f"pkgupdate-secret-{'0' * 32}"


def secret(value):
    return f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  key: {value}\n"


def files(text):
    return {"db.yaml": FileState.whole(FileKind.FILE, text.encode())}


@pytest.mark.parametrize("hides_kind", [False, True], ids=["data-only", "default"])
@pytest.mark.parametrize(
    ("first", "second", "is_unknown"),
    [
        pytest.param("x7k2paw1", "9qw4zbn5", False, id="all-generated"),
        pytest.param(f"app:$2a$10${'a' * 53}", f"app:$2a$10${'b' * 53}", False, id="htpasswd"),
        pytest.param("sql://app:x7k2pa@db:81", "sql://app:9qw4zb@db:81", True, id="inside-a-url"),
    ],
)
def test_only_text_around_a_generated_part_needs_a_review(first, second, is_unknown, hides_kind):
    local = files(look_encrypted(secret("mine"), hides_kind=hides_kind))
    renders_and_base = (files(secret(value)) for value in (first, second, DIGEST))
    result = keep_generated_values(*renders_and_base, local)
    assert result.files == files(secret(DIGEST))
    assert ["with sops" in warning.hint for warning in result.warnings] == [True] * is_unknown
