"""The steps that `setup` leaves to a person are in an order that works."""

import pytest

from pkgupdate.onboarding.hosting import remaining_steps
from pkgupdate.onboarding.jobs import CheckName


@pytest.mark.parametrize(
    ("host", "needed"),
    [
        ("github", ["UPDATE_TOKEN"]),
        ("gitlab", ["PUSH_TOKEN"]),
        ("gitea", ["UPDATE_TOKEN", "enable Actions"]),
    ],
)
def test_what_the_first_job_needs_comes_before_the_push(host, needed):
    steps = remaining_steps(host, "", is_offline=True, check=CheckName())
    for words, step in zip(needed, steps.before_push, strict=True):
        assert words in step
