"""`--keep-local` needs a review if it withholds what the team did not edit."""

import pytest

from pkgupdate import Policy, merge_yaml
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.planning.findings.kept_local import notes_on_kept_values

LINES = ("one\ntwo\nthree\n", "one\ntwo\n3\n", "1\ntwo\nthree\n")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "form", "values", "count"),
    [
        pytest.param("a.yaml", "image: {}", ("a/x:1", "a/x:2", "m.corp/a/x:1"), 1, id="mirror"),
        pytest.param("a.yaml", "image: {}", ("a/x:1", "a/x:2", "a/x:3"), 0, id="own-version"),
        pytest.param("a.yaml", "image: {}", ("a/x:1", "b.io/a/x:2", "m.io/y:1"), 1, id="renamed"),
        pytest.param("a.yaml", "arg: --i={}", ("a.io/x:1", "b.io/x:2", "m.io/y:1"), 1, id="flag"),
        pytest.param("a.yaml", "address: {}", ("db:80", "db:81", "own:80"), 0, id="port"),
        pytest.param("a.yaml", "size: {}", ("small", "large", "huge"), 0, id="one-word"),
        pytest.param("a.yaml", 'script: "{!r}"', LINES, 1, id="string"),
        pytest.param("a.sh", "{}", LINES, 1, id="file"),
    ],
)
def test_a_value_whose_other_parts_stay_behind_is_named(name, form, values, count):
    texts = [form.format(value) for value in values]
    kept = merge_yaml(*texts, name=name, policy=Policy(rules=(KEEP_LOCAL,)))
    assert kept.text == texts[2]
    assert len([*notes_on_kept_values(kept.decisions)]) == count
    assert not [*notes_on_kept_values(merge_yaml(*texts, name=name).decisions)]
