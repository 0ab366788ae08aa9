"""The values of `customize` rules that private files have."""

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.private.rules import texts_of_rule, values_from_files

SECRET = b"kind: Secret\nmetadata: {name: db, namespace: wren}\nstringData:\n  user: finch\n"


@pytest.mark.parametrize(
    ("rule", "texts"),
    [
        (("registries", "*", "a.example/{registry}/cache"), ["a.example", "cache"]),
        (("namespaces", "default", ""), []),
        (("labels", "a.example/team", "wren"), ["a.example/team", "wren"]),
        (("digests", "*", "drop"), []),
    ],
)
def test_only_the_local_parts_of_a_rule_can_be_private(rule, texts):
    assert texts_of_rule(*rule) == texts


@pytest.mark.parametrize(
    ("value", "section", "are_secrets"),
    [
        ("wren", "labels", [False]),
        ("finch", "annotations", [True]),
        ("finch", "namespaces", [False]),
        ("robin", "labels", []),
    ],
)
def test_only_metadata_that_repeats_a_credential_is_a_secret(value, section, are_secrets):
    files = {"db.yaml": FileState.whole(FileKind.FILE, SECRET)}
    assert [text.is_secret for text in values_from_files({value: section}, files)] == are_secrets
