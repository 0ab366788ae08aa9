"""Which folders and files are read for release notes, and which of their entries are items."""

import pytest

from pkgupdate.releases.items import Cause, items_in
from pkgupdate.releases.notes_files import NotesScope, is_notes_file
from pkgupdate.releases.notes_sections import split_sections
from pkgupdate.releases.notes_step import Relation, notes_step

STEP = notes_step("v3.2.0", "v3.3.0")
WEB = NotesScope("apps/web")


@pytest.mark.parametrize(
    ("path", "scope", "counts"),
    [
        ("CHANGELOG.md", NotesScope(), True),
        ("apps/web/CHANGELOG.md", NotesScope(), False),
        ("CHANGELOG.md", WEB._replace(is_only_inside=True), False),
        ("apps/web/vendor/x/CHANGELOG.md", WEB, False),
        ("apps/web/changelog.go", WEB, False),
        ("docs/migrate/v3.md", WEB, True),
        ("docs/migrate/v2.md", WEB, False),
    ],
)
def test_only_the_packages_own_notes_count(path, scope, counts):
    assert is_notes_file(path, scope, STEP) is counts


def test_vendored_folders_are_not_entered():
    assert WEB.may_enter("apps/web/lib")
    assert not WEB.may_enter("apps/web/vendor")


@pytest.mark.parametrize(
    ("text", "items"),
    [
        ("## Removed\n### The old API\nUse v2.\n\nIt is faster.", [Cause.REMOVAL]),
        ("## Breaking changes\n- Removed the flag `--a`.", [Cause.BREAKING_SECTION]),
        ("## Breaking changes\n### New ports\nNone.", []),
    ],
)
def test_a_change_is_one_item(text, items):
    sections = list(split_sections(text, STEP, Relation.IN_STEP))
    assert [item.cause for item in items_in(sections)] == items
