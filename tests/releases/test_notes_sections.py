"""Each section has the version of the release that it describes."""

import pytest

from pkgupdate.releases.notes_sections import split_sections
from pkgupdate.releases.notes_step import Relation, notes_step


@pytest.mark.parametrize(
    ("of_file", "before", "version"),
    [
        pytest.param((2, 0), "# Release notes for v2.0.0\nText.\n", (2, 0, 0), id="subtitle"),
        pytest.param((2, 0), "", (2, 0), id="only the file's name"),
        pytest.param((), "## Release notes for v2.0.0\n- a\n", (2, 0, 0), id="after changes"),
        pytest.param((), "# Changelog since v2.0.0\n- a\n", (2, 0, 0), id="after its successor"),
        pytest.param((), "", (3, 0, 0), id="no other release"),
    ],
)
def test_changes_since_a_version_belong_to_the_release_named_before(of_file, before, version):
    text = f"{before}\n# Changelog since v1.0.0\n## Breaking Changes\n- b\n"
    around = Relation.IN_STEP if of_file else Relation.NONE
    *_, last = split_sections(text, notes_step("v1.0.0", "v3.0.0"), around, of_file)
    assert (last.heading.version, last.heading.relation) == (version, Relation.IN_STEP)
