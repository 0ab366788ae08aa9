"""Each case in which a changed list item is, or is not, the old one."""

import pytest

from pkgupdate.merge.match.same_item import is_edit_of_same_value, is_still_same_item

PEER, OTHER_PEER = ({"podSelector": {"matchLabels": {"app": app}}} for app in ("web", "ads"))
ALERT = {"alert": "DiskFull", "expr": "free < 10", "for": "5m"}
PLAIN, REWRITTEN = {"a": "one", "b": "two", "c": "three"}, {"a": "x", "b": "y", "c": "z"}


@pytest.mark.parametrize(
    ("old", "new", "options", "is_same"),
    [
        ({"from": [PEER], "port": 80}, {"from": [OTHER_PEER], "port": 80}, {}, False),
        ({"from": [PEER]}, {"from": [OTHER_PEER]}, {"is_lone": True}, False),
        ({"from": "here", "port": 80}, {"from": "elsewhere", "port": 80}, {}, True),
        (PLAIN, REWRITTEN, {}, False),
        (PLAIN, REWRITTEN, {"is_lone": True}, True),
        (PLAIN, REWRITTEN, {"has_key": True}, True),
        (ALERT, {"alert": "DiskFull", "expr": "up == 0", "for": "1h"}, {}, True),
        (ALERT, ALERT | {"alert": "NodeDown", "for": "1h"}, {}, False),
        ({"run": "/usr/bin/server"}, {"run": "/bin/server"}, {}, True),
        ({"items": ["a", "b", "c"]}, {"items": ["a", "b", "d"]}, {}, True),
        ({"items": [PLAIN]}, {"items": [PLAIN | {"c": "z"}]}, {}, True),
    ],
)
def test_edits_follow_only_an_item_that_is_still_the_same(old, new, options, is_same):
    assert is_still_same_item(old, new, **options) is is_same


def test_urls_with_only_the_same_file_name_are_different_values():
    assert not is_edit_of_same_value("https://a.io/one/two/x.tgz", "ftp://b.org/six/ten/x.tgz")
    assert is_edit_of_same_value("https://a.io/one/two/x.tgz", "ftp://b.org/six/two/x.tgz")
