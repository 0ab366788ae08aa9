"""A repeated variable is reported only if the merge made it. See also `tests/cluster`."""

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import check_result
from tests.package.support import resource, tree


def pod(names):
    env = ", ".join(f"{{name: {name}}}" for name in names)
    body = f"spec:\n  containers: [{{name: web, env: [{env}]}}]\n"
    return tree({"web.yaml": resource("web", body, kind="Pod")} if names else {})


@pytest.mark.parametrize(
    ("versions", "result", "is_reported"),
    [
        pytest.param(("A", "AB", "BA"), "BAB", True, id="each side adds it"),
        pytest.param(("A", "ABB", "CA"), "CABB", False, id="upstream ships it"),
        pytest.param(("A", "AC", "BBA"), "BBAC", False, id="the team had it"),
        pytest.param(("", "", ""), "ABB", False, id="a check without other versions"),
    ],
)
def test_a_repeated_variable_is_reported_if_no_side_has_it(versions, result, is_reported):
    warnings = check_result(Sides(*map(pod, versions)), pod(result), Policy())
    messages = [warning.message for warning in warnings if warning.check == "invalid-combination"]
    assert messages == ["2 `env` have the name B"] * is_reported
