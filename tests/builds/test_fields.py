"""An overlay that replaces a list misses what upstream changes in it."""

import pytest

from pkgupdate.builds.fields import FieldVersions, MissedItem, MissedValue, overridden_fields
from pkgupdate.schema.builtin import builtin_types

CONTAINERS = builtin_types().find_newest("", "Pod").field("spec").field("containers")


def missed(key, *versions):
    """versions: upstream's list before and after, and then the build's."""
    field = FieldVersions(*({key: version} for version in versions))
    inner = (inner for _, inner in overridden_fields(field, CONTAINERS.items()))
    return [(type(f), f.new_source) for f in inner if isinstance(f, MissedItem | MissedValue)]


LOGIN = [(MissedItem, "--login")]
FLAGS = {
    "a copy with an own flag": (
        "--port=80",
        "--port=80 --login",
        "--port=80 --region=north",
        LOGIN,
    ),
    "a copy with an own value": ("--port=80", "--port=80 --login", "--port=90", LOGIN),
    "a copy of a part": ("--port=80 -v", "--port=80 -v --login", "--port=90", LOGIN),
    "upstream had no flags": ("", "--login", "--region=north", LOGIN),
    "a flag takes the place of another": (
        "--port=80 -v",
        "--port=80 --login",
        "--port=90 -v",
        LOGIN,
    ),
    "the team has chosen a value": (
        "--port=80",
        "--port=80 --login",
        "--port=80 --login=false",
        [],
    ),
    "the list replaces examples": ("--port=80", "--port=80 --login", "--region=north", []),
    "the team has dropped the flag": ("--port=80 --log=1", "--port=80 --log=2", "--port=80", []),
    "upstream removes a flag": ("--port=80 -v", "--port=80", "--port=90 -v", []),
    "an edited argument is not new": ("--port=80 old", "--port=80 new", "--port=90 old", []),
    "the copy repeats the old value": (
        "--port=80",
        "--port=90",
        "--port=80 -v",
        [(MissedValue, "--port=90")],
    ),
    "the copy has its own value": ("--port=80", "--port=90", "--port=70 -v", []),
    "the copy has the new value too": ("--to=a", "--to=b", "--to=a --to=b", []),
    "an argument is no flag": ("port=80", "port=90", "port=80 -v", []),
}


@pytest.mark.parametrize(("old", "new", "built", "expected"), FLAGS.values(), ids=FLAGS)
def test_a_patch_that_replaces_the_flags_misses_upstreams_change(old, new, built, expected):
    assert missed("args", old.split(), new.split(), built.split(), built.split()) == expected


def test_a_patch_that_appends_a_flag_misses_nothing():
    old, new = ["--port=80"], ["--port=90", "--login"]
    assert missed("args", old, new, [*old, "-v"], [*new, "-v"]) == []


def variables(**values):
    return [{"name": name, "value": value} for name, value in values.items()]


@pytest.mark.parametrize(
    ("built", "is_missed"),
    [
        pytest.param(variables(A="own"), True, id="a copy with an own value"),
        pytest.param(variables(A="1", B="own"), False, id="the team has it already"),
        pytest.param(variables(C="own"), False, id="no copy"),
    ],
)
def test_an_item_with_a_name_is_recognised_by_it(built, is_missed):
    old, new = variables(A="1"), variables(A="1", B="2")
    assert missed("env", old, new, built, built) == [(MissedItem, new[1])] * is_missed


def test_an_item_without_a_name_is_recognised_by_its_content():
    old, new, built = ["a"], ["a", "b"], ["a", "own"]
    assert missed("command", old, new, built, built) == [(MissedItem, "b")]


def test_a_container_that_only_shares_its_name_with_upstreams_new_one_misses_nothing():
    own = [{"name": "proxy", "args": ["--own"]}]
    new = [{"name": "proxy", "args": ["--login"]}]
    fields = [inner for _, inner in overridden_fields(FieldVersions([], new, own, own), CONTAINERS)]
    assert fields
    assert not any(isinstance(field, MissedItem) for field in fields)


@pytest.mark.parametrize(("own_path", "is_missed"), [("/tmp", False), ("/cache", True)])
def test_a_mount_is_known_by_its_path(own_path, is_missed):
    data, added = {"name": "data", "mountPath": "/data"}, {"name": "tmp", "mountPath": "/tmp"}
    built = [data, {"name": "scratch", "mountPath": own_path}]
    assert bool(missed("volumeMounts", [data], [data, added], built, built)) == is_missed
