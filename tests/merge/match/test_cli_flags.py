"""Flags and their values in `args` and `command`."""

import pytest

from pkgupdate.document.values import from_plain
from pkgupdate.merge.match.cli_flags import flag_setting, may_take_value
from tests.merge.helpers import Merged, merge, parse


def merge_args(*versions: str) -> Merged:
    return merge(*(f"args: [{words}]\n" for words in versions))


# The original, upstream, local and merged words, and the number of collisions.
ARGS = {
    "a renamed flag without a value collides with its deletion": (
        "serve, --enable-leader-election",
        "serve, --leader-elect",
        "serve",
        "serve",
        1,
    ),
    "a renamed variable collides with an edit of its value": (
        "env, LEVEL=info",
        "env, LOG_LEVEL=info",
        "env, LEVEL=debug",
        "env, LOG_LEVEL=info",
        1,
    ),
    "a program whose name extends the old one replaces the list": (
        "/app/shop",
        "/app/shop, --tls",
        "/app/shop-debug",
        "/app/shop, --tls",
        1,
    ),
    "a value with spaces is not a script": (
        "serve, --port=80",
        "serve, --port=81",
        "serve, --port=80, --banner, hello world",
        "serve, --port=81, --banner, hello world",
        0,
    ),
    "one word after `sh -c` is a script": (
        "sh, start.sh",
        "sh, start.sh, --tls",
        "sh, -c, start.sh",
        "sh, start.sh, --tls",
        1,
    ),
    "several words after `-c` are a script without a shell": (
        "-e, start.sh",
        "-e, start.sh, --tls",
        "-e, -c, migrate && start.sh",
        "-e, start.sh, --tls",
        1,
    ),
    "one word after a program's `-c` is a value": (
        "serve",
        "serve, --tls",
        "serve, -c, shop.conf",
        "serve, -c, shop.conf, --tls",
        0,
    ),
    "two new positional arguments both stay": (
        "--v=1",
        "--v=1, orders",
        "--v=1, payments",
        "--v=1, payments, orders",
        0,
    ),
    "a flag that both sides add before a subcommand collides": (
        "serve",
        "--port=80, serve",
        "--port=81, serve",
        "--port=80, serve",
        1,
    ),
    "new flags do not take the argument after them": (
        "run, app.py",
        "run, --verbose, app.py",
        "run, --reload, app.py",
        "run, --reload, --verbose, app.py",
        0,
    ),
    "the first word is not the value of the last flag": (
        "app.py, -v",
        "--tls, app.py, -v",
        "--reload, app.py, -v",
        "--reload, --tls, app.py, -v",
        0,
    ),
    "a value that is also an argument moves with its flag": (
        "shop, -n, shop, --v=1, --port=80, --tls=on",
        "shop, --v=1, --port=80, --tls=on, -n, shop",
        "shop, -n, prod, --v=1, --port=80, --tls=on",
        "shop, --v=1, --port=80, --tls=on, -n, prod",
        0,
    ),
    "a map may stand among flags with values": (
        "--region, eu, {Ref: Queue}",
        "--region, us, {Ref: Queue}",
        "--region, eu, {Ref: Queue}, --tls",
        "--region, us, {Ref: Queue}, --tls",
        0,
    ),
    "both delete a flag, and local also the next word": (
        "run, --verbose, app.py",
        "run, app.py",
        "run",
        "run",
        0,
    ),
    "both delete a value, and local also its flag": (
        "serve, --color, always",
        "serve, --color",
        "serve",
        "serve",
        0,
    ),
    "a deleted flag does not collide with an edit of the argument after it": (
        "run, --verbose, app.py",
        "run, --verbose, main.py",
        "run, app.py",
        "run, main.py",
        0,
    ),
    "of two deleted flags, only the edited one collides": (
        "serve, --port=80, --v=1",
        "serve, --port=80, --v=2",
        "serve",
        "serve",
        1,
    ),
    "quoting the argument after a deleted flag is not an edit of that flag": (
        "wait, --quiet, 80, 443",
        "wait, 80, 443, --quiet",
        "wait, '80'",
        "wait, '80'",
        0,
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", ARGS)
def test_words_of_a_command_line_merge(name: str) -> None:
    *versions, expected, collisions = ARGS[name]
    merged = merge_args(*versions)
    assert merged.data == parse(f"args: [{expected}]\n").data
    assert len(merged.collisions) == collisions


@pytest.mark.parametrize(
    ("flag", "note"),
    [
        pytest.param("-log", "the other side changed its value", id="unchanged"),
        pytest.param("--log", "", id="edited-itself"),
    ],
)
def test_collision_of_a_deleted_flag_is_explained_unless_it_was_edited(
    flag: str, note: str
) -> None:
    merged = merge_args("serve, -log, info", f"serve, {flag}, debug", "serve")
    assert [collision.note for collision in merged.collisions] == [note, ""]


@pytest.mark.parametrize(
    ("flag", "setting"),
    [
        pytest.param("--no-color", ("--color", "--no-color"), id="negated"),
        pytest.param("-Xmx2g", ("--Xmx", "-Xmx2g"), id="heap-size"),
        pytest.param("-v", ("--v", "true"), id="one-dash"),
    ],
)
def test_flag_without_an_equals_sign_has_a_setting(flag: str, setting: tuple[str, str]) -> None:
    assert flag_setting(flag) == setting


@pytest.mark.parametrize(
    ("following", "is_value"), [("orders", True), ({"Ref": "Queue"}, False), (["orders"], False)]
)
def test_only_a_scalar_can_be_the_value_of_a_flag(following: object, is_value: bool) -> None:
    assert may_take_value(["--queue", from_plain(following)], 0) is is_value
