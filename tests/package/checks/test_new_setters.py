"""Which changed setters are questions."""

import pytest

from pkgupdate import merge_package
from tests.support.setter_packages import field, resource, setters


def version(name, value, *, is_used=True):
    files = setters(**{name: value}) | resource("Queue", field(name, value) if is_used else "a: b")
    return {path: text.encode() for path, text in files.items()}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "values", "is_used", "asks"),
    [
        pytest.param(
            "range", ("10.0.0.0/16", "10.1.0.0/16", "10.0.0.0/16"), True, True, id="range"
        ),
        pytest.param("zone", ("east", "west", "north"), True, False, id="the team's own value"),
        pytest.param("zone", ("east", "west", "east"), False, False, id="no field uses it"),
        pytest.param("chart", ("1.0.0", "1.0.1", "1.0.0"), True, False, id="a version"),
        pytest.param("tag", ("4f2c1aa", "9be07d1", "4f2c1aa"), True, False, id="a commit"),
        pytest.param("network-tag", ("web", "example", "web"), True, True, id="no version"),
    ],
)
def test_a_changed_setter_is_a_question(name, values, is_used, asks):
    merged = merge_package(*(version(name, value, is_used=is_used) for value in values))
    assert ("new-setter" in [warning.check for warning in merged.warnings]) is asks
