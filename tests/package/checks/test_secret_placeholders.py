"""A new key is reported if its value resembles the placeholders that the team replaced."""

from base64 import b64encode

import pytest

from tests.package.support import merge, resource

OWN = "Pq72mXv9LtRe"


def lines(values, form):
    return "".join(form.format(key, value) for key, value in values.items())


def plain(values):
    return {
        "s.yaml": resource("login", "stringData:\n" + lines(values, "  {}: '{}'\n"), kind="Secret")
    }


def encoded(values):
    data = {key: b64encode(value.encode()).decode() for key, value in values.items()}
    return {"s.yaml": plain(data)["s.yaml"].replace("stringData", "data")}


GENERATOR = "secretGenerator:\n- name: login\n"


def literals(values):
    return {"kustomization.yaml": f"{GENERATOR}  literals:\n" + lines(values, "  - {}={}\n")}


def env_file(values):
    text = lines(values, "{}={}\n# next\n")
    return {"kustomization.yaml": f"{GENERATOR}  envs: [login.env]\n", "login.env": text}


def files(values):
    return {"kustomization.yaml": f"{GENERATOR}  files:\n" + lines(values, "  - {}\n"), **values}


@pytest.mark.integration
@pytest.mark.parametrize("form", [plain, encoded, literals, env_file, files])
@pytest.mark.parametrize(
    ("placeholder", "own", "added", "is_reported"),
    [
        pytest.param("change-me", OWN, "change-me", True, id="the same"),
        pytest.param("change-me", OWN, "CHANGEME", True, id="another spelling"),
        pytest.param("<your-password>", OWN, "<your-api-key>", True, id="named after its key"),
        pytest.param("change-me", OWN, "require", False, id="a real default"),
        pytest.param("true", "false", "true", False, id="a boolean"),
        pytest.param("password", OWN, "api-key", False, id="only the words of their keys"),
        pytest.param("change-me", "change-me", "change-me", False, id="nothing was replaced"),
    ],
)
def test_a_new_placeholder_is_reported(form, placeholder, own, added, is_reported):
    original = {"password": placeholder, "user": "wiki"}
    sides = original, original | {"apiKey": added}, original | {"password": own}
    warnings = merge(*map(form, sides)).warnings
    assert [warning.check for warning in warnings] == ["secret-placeholder"] * is_reported
    for warning in warnings:
        assert "`apiKey`" in warning.message
        assert OWN not in repr(warning) and added not in repr(warning)


def test_a_secret_that_you_moved_is_followed():
    original = {"password": "change-me", "user": "wiki"}
    local = {"ours.yaml": plain(original | {"password": OWN})["s.yaml"]}
    [warning] = merge(plain(original), plain(original | {"token": "change-me"}), local).warnings
    assert (warning.check, warning.file) == ("secret-placeholder", "ours.yaml")


def test_one_similar_placeholder_among_your_replacements_suffices():
    original = {"password": "change-me", "user": "wiki"}
    sides = original, original | {"token": "change-me"}, {"password": OWN, "user": "shop"}
    assert [warning.check for warning in merge(*map(plain, sides)).warnings] == [
        "secret-placeholder"
    ]


def test_a_file_under_an_explicit_key_is_named_by_that_key():
    def package(values):
        listing = lines(values, "  - {0}={0}.txt\n")
        texts = {f"{key}.txt": value for key, value in values.items()}
        return {"kustomization.yaml": f"{GENERATOR}  files:\n{listing}", **texts}

    original = {"password": "change-me"}
    sides = original, original | {"token": "change-me"}, {"password": OWN}
    [warning] = merge(*map(package, sides)).warnings
    assert "`token`" in warning.message


def test_an_empty_value_can_be_a_placeholder():
    sides = {"password": ""}, {"password": "", "token": ""}, {"password": OWN}
    [warning] = merge(*map(plain, sides)).warnings
    assert "`token`" in warning.message
