"""A summary does not call access new that only passes to a renamed account."""

import json

import pytest

from tests.support.applied_changes import one_line
from tests.support.releases import account, account_subject, binding, role, rule, workload
from tests.support.reports import report_of, short_text


def app(name, verbs="get", kind="Deployment"):
    resources = [
        role(name, rule(verbs, "secrets"), labels={name: name}),
        binding(name, name, account_subject(name)),
        account(name),
        workload(name, name) | {"kind": kind},
    ]
    return {f"{name}-{n}.yaml": json.dumps(resource) + "\n" for n, resource in enumerate(resources)}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("new", "gain"),
    [
        pytest.param(app("gate", kind="DaemonSet"), "", id="renamed"),
        pytest.param(app("gate", "get patch", "DaemonSet"), "+ patch on secrets", id="wider"),
        pytest.param(app("door") | app("gate"), "+ get on secrets", id="added-beside"),
    ],
)
def test_only_what_no_removed_account_had_is_a_gain(new, gain):
    text = one_line(short_text(report_of(app("door"), new)))
    assert gain in text if gain else "on secrets" not in text
    is_beside = "door-0.yaml" in new
    assert ("takes over the access" in text) is not is_beside
