"""A `Function-Eval` trailer is untrusted, so anything unexpected in it is rejected."""

import pytest

from pkgupdate.errors import UsageError
from pkgupdate.functions.invocation import (
    MAX_INVOCATIONS,
    MAX_TRAILER_LENGTH,
    parse_invocation,
    recorded_invocations,
)

IMAGE = "--image set-labels:v0.2"


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("web", "--image needs an image reference"),
        ("web --image 'set labels'", "--image needs an image reference"),
        (f"web {IMAGE} --match-kind=", "--match-kind needs a value"),
        (f"web {IMAGE} --match-labels tier", "--match-labels must have the form key=value"),
        (f"web {IMAGE} -- =web", "an argument must have the form key=value"),
        (f"web {IMAGE} -- token=***", "a masked credential"),
        (f"web db {IMAGE}", "expected one directory"),
        (f"web/../.. {IMAGE}", "expected one directory"),
        (f"/web {IMAGE}", "expected one directory"),
    ],
)
def test_an_invalid_trailer_says_why(text, why):
    with pytest.raises(UsageError, match=why):
        parse_invocation(text)


def test_the_length_of_a_trailer_is_limited():
    longest = f"web {IMAGE} -- team=".ljust(MAX_TRAILER_LENGTH, "a")
    assert parse_invocation(longest).name == "set-labels"
    with pytest.raises(UsageError, match=f"longer than {MAX_TRAILER_LENGTH} characters"):
        parse_invocation(longest + "a")


def test_the_number_of_trailers_in_a_commit_is_limited():
    trailer = f"Function-Eval: web {IMAGE}\n"
    assert len(recorded_invocations(trailer * MAX_INVOCATIONS)) == MAX_INVOCATIONS
    with pytest.raises(UsageError, match=f"at most {MAX_INVOCATIONS} functions"):
        recorded_invocations(trailer * (MAX_INVOCATIONS + 1))
