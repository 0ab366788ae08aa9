"""A merge puts no further document into a SOPS file, because its checksum covers them all."""

import pytest

from tests.package.support import collisions, merge, resource, texts
from tests.support.encrypted_secrets import look_encrypted


def secret(name: str) -> str:
    return resource(name, "data:\n  password: YQ==\n", kind="Secret")


ENCRYPTED = look_encrypted(secret("db"))
WEB = resource("web", "data:\n  a: b\n")


@pytest.mark.parametrize(
    "original",
    [
        pytest.param({}, id="both sides add the file"),
        pytest.param({"db.yaml": secret("db")}, id="upstream replaces its resource"),
    ],
)
def test_different_resource_in_the_same_file_collides(original) -> None:
    local = {"db.yaml": ENCRYPTED}
    result = merge(original, {"db.yaml": WEB}, local)
    assert texts(local, result) == local
    assert len(collisions(result)) == 1


def test_encrypted_resource_does_not_move_in_with_others() -> None:
    original = {"db.yaml": secret("db"), "web.yaml": WEB}
    local = original | {"db.yaml": ENCRYPTED}
    result = merge(original, {"web.yaml": f"{WEB}---\n{secret('db')}"}, local)
    assert texts(local, result) == local
    assert any("keeps its own file" in decision.note for decision in result.decisions)


def test_encrypted_resource_follows_a_move_to_a_file_of_its_own() -> None:
    local = {"db.yaml": ENCRYPTED}
    result = merge({"db.yaml": secret("db")}, {"new.yaml": secret("db")}, local)
    assert texts(local, result) == {"new.yaml": ENCRYPTED}
