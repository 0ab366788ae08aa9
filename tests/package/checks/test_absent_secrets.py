"""A new key of a Secret that the copy keeps elsewhere is named, if something reads that Secret."""

import pytest

from tests.package.support import merge

SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: old\n"
POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    envFrom:
    - secretRef: {name: db}
"""
WITH_KEY = f"{SECRET}  user: app\n"
MESSAGE = "upstream adds `user` to the Secret `db`, which this copy lacks"


@pytest.mark.parametrize(
    ("new_secret", "local", "expected"),
    [
        pytest.param(WITH_KEY, {"web.yaml": POD}, [MESSAGE], id="absent-and-used"),
        pytest.param(WITH_KEY, {"web.yaml": POD, "db.yaml": SECRET}, [], id="present"),
        pytest.param(WITH_KEY, {"web.yaml": POD.replace(": db", ": own")}, [], id="unused"),
        pytest.param(SECRET.replace("old", "new"), {"web.yaml": POD}, [], id="no-new-key"),
    ],
)
def test_only_a_new_key_that_no_file_gets_is_reported(new_secret, local, expected):
    original = {"web.yaml": POD, "db.yaml": SECRET}
    result = merge(original, original | {"db.yaml": new_secret}, local)
    assert [warning.message for warning in result.warnings] == expected


def test_a_secret_that_was_removed_from_a_shared_file_counts_too():
    original, upstream = ({"all.yaml": f"{POD}---\n{secret}"} for secret in (SECRET, WITH_KEY))
    result = merge(original, upstream, {"all.yaml": POD})
    assert [warning.message for warning in result.warnings] == [MESSAGE]
