"""Which of upstream's documents, and which parts of them, are about a step."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pkgupdate.releases.documents import NotesDocument
from pkgupdate.releases.excerpts import quote_excerpts
from pkgupdate.releases.finder import find_excerpts
from pkgupdate.releases.items import Cause
from pkgupdate.releases.notes_files import NotesScope, is_notes_file
from pkgupdate.releases.notes_step import notes_step

MINOR, PATCH = notes_step("v1.2.3", "v1.3.1"), notes_step("v1.3.0", "v1.3.1")


def select_notes(files, step):
    return quote_excerpts(find_excerpts([NotesDocument(*file) for file in files], step))


def excerpt(new, step=MINOR, old="", path="CHANGELOG.md"):
    return "".join(note.text for note in select_notes([(path, old, new)], step))


@pytest.mark.parametrize(
    ("path", "counts"),
    [
        ("CHANGELOG.md", True),
        ("apps/web/CHANGELOG.md", True),
        ("apps/other/CHANGELOG.md", False),
        ("changelog/controller-1.3.0.md", True),
        ("changelog/controller-1.2.3.md", False),
        ("changelog/controller-1.4.0.md", False),
        ("docs/upgrading/1.2-1.3.md", True),
        ("website/content/release-notes/_index.md", True),
        ("vendor/x/CHANGELOG.md", False),
        (".github/release-notes.md", False),
        ("hack/upgrade.sh", False),
        ("README.md", False),
        ("ginkgo_upgrade.md", False),
        ("docs/web-upgrade.md", True),
        ("docs/migrate/v0-to-v1.md", False),
        ("docs/upgrading/1.3-1.4.md", False),
        ("changelogs/CHANGELOG-1.2.md", False),
        ("docs/release-notes-template.md", False),
        ("RELEASES.md", True),
        ("docs/releases.md", True),
        ("RELEASE.md", False),
        ("Release Notes.md", True),
        ("docs/v1.3.1.md", True),
        ("docs/v1.2.0.md", False),
        ("docs/envoy-1.3.1.md", False),
        ("examples/v1.3.1.md", False),
    ],
)
def test_files_are_chosen_by_name_place_and_version(path, counts):
    assert is_notes_file(path, NotesScope("/apps/web", ("web",)), MINOR) is counts


@pytest.mark.parametrize(
    "heading",
    ["## V", "# vV", "## V / 2026-01-02", "### [V](https://h/compare/v1.3.0...v1.3.1)", "V\n====="],
)
def test_only_the_versions_of_the_step_are_quoted(heading):
    versions = ("1.3.1", "1.3.0", "1.2.3", "1.2.0")
    text = "".join(f"{heading.replace('V', v)}\n\n- change in <{v}>\n\n" for v in versions)
    assert [v for v in versions if f"<{v}>" in excerpt(text)] == ["1.3.1", "1.3.0"]


def test_breaking_changes_of_a_release_candidate_come_first_with_their_version():
    text = "## 1.3.0\n- fix\n## 1.3.0-rc.1\n### Added\n- more\n### Breaking\n- flag removed\n"
    assert excerpt(text).startswith("## 1.3.0-rc.1\n\n### Breaking\n\n- flag removed\n")


def test_a_guide_counts_only_if_more_than_its_versions_changed():
    guide = "# Upgrade\nRun `install v1.3.0`.\n## From 1.2 to 1.3\nDrain first.\n\n"
    same = guide.replace("1.3.0", "1.3.1")
    assert not excerpt(same, PATCH, guide, "docs/upgrade.md")
    assert "Back up." in excerpt(f"{same}Back up.\n", PATCH, guide, "docs/upgrade.md")


def test_a_comment_in_code_is_no_heading():
    assert "after" in excerpt("## 1.3.0\n```\n# 1.0.0\nafter\n```\n")


@pytest.mark.integration
def test_long_notes_are_cut_after_the_breaking_changes():
    text = excerpt("## 1.3.0\n" + "- fix\n" * 10_000 + "### Breaking\n- gone\n")
    assert "- gone" in text and text.endswith("[…]") and len(text) < 6_100


@pytest.mark.parametrize("refs", [("v2.0.0", "v1.0.0"), ("main", "main"), ("v1", "v1")])
def test_only_a_step_up_to_a_version_has_notes(refs):
    assert notes_step(*refs) is None


def test_a_long_step_quotes_the_minor_releases_and_the_newest_patches():
    versions = [f"1.{minor}.{patch}" for minor in (9, 10) for patch in range(5)]
    files = [(f"changelog/{version}.md", None, "# Changes\n- more\n") for version in versions]
    notes = select_notes(files, notes_step("v1.8.0", "v1.10.4"))
    quoted = [note.path.removeprefix("changelog/").removesuffix(".md") for note in notes]
    assert quoted == ["1.10.0", "1.9.0", "1.10.4", "1.10.3", "1.10.2"]


def found(text, step=PATCH, old="", path="CHANGELOG.md", tag=""):
    (only,) = find_excerpts([NotesDocument(path, old, text, tag=tag)], step)
    return only


def summaries(text, **options):
    return [item.summary for item in found(text, **options).items]


def has_breaking_section(excerpt):
    return any(item.cause is Cause.BREAKING_SECTION for item in excerpt.items)


@pytest.mark.parametrize(
    "heading",
    [
        "### Breaking changes",
        "## :warning: Breaking changes",
        "### Actions required",
        "### ACTION REQUIRED",
        "**Breaking Changes**",
        "BREAKING CHANGES:",
        "<h3>Backward incompatible changes</h3>",
    ],
)
def test_a_section_of_breaking_changes_is_recognized(heading):
    only = found(f"## 1.3.1\n\n- fix\n\n{heading}\n\n  * one\n  * two\n\n## 1.3.0\n\n- old\n")
    assert has_breaking_section(only)
    assert [(item.summary, item.version) for item in only.items] == [
        ("one", (1, 3, 1)),
        ("two", (1, 3, 1)),
    ]


@pytest.mark.parametrize(
    "section",
    [
        "### Breaking changes\n",
        "### Breaking changes\nNone.",
        "### Breaking changes\n\n- \n",
        "### Breaking changes\n- N/A",
        "### Breaking changes\n_No breaking changes in v1.3.1._",
        "### Breaking changes\n<!-- list them here -->",
        "### Breaking changes\n#### API\nNone",
        "### Breaking changes\n- **General**: TODO ([#XXX](https://example.com/issues/XXX))",
        "### Urgent upgrade notes\n*(No, really, you MUST read this before you upgrade)*",
        "### Actions required\n- **Patches:** Review the earlier release notes; see `v1.3.0`.",
        "### Non-breaking changes\n- more",
        "### No action required\n- more",
        "### Fixes\n- Bump the github-actions-breaking group\n- Fix circuit breaking",
    ],
)
def test_an_empty_or_negated_section_has_no_breaking_changes(section):
    only = found(f"## 1.3.1\n- fix\n\n{section}\n\n## 1.3.0\n### Breaking\n- old\n")
    assert not only.items


@pytest.mark.parametrize(
    "sentence",
    [
        "None of the old flags work. Remove them.",
        "No action is required unless you use tapes.",
        "No breaking changes except that tapes are gone.",
        "Review the release notes of Envoy 1.30.0 before you upgrade.",
        "Read the release notes on our website.",
    ],
)
def test_a_sentence_that_only_starts_like_none_is_an_item(sentence):
    assert has_breaking_section(found(f"## 1.3.1\n### Breaking\n{sentence}\n"))


def test_subheadings_inherit_urgency_and_are_the_items():
    text = (
        "## 1.3.1\n### Fixes\n- fix\n### Breaking changes\n#### Tapes are gone\nUse disks.\n"
        "##### Why\nThey tore.\n#### Port 80 is closed\n### Thanks\n- all\n"
    )
    assert summaries(text) == ["Tapes are gone: Use disks.", "Port 80 is closed"]
    assert excerpt(text, PATCH).startswith("## 1.3.1\n\n### Breaking changes\n\n#### Tapes")


def test_marked_entries_and_upgrade_notes_are_items_but_no_breaking_section():
    text = "## 1.3.1\n* feat(ports)!: nest\n* fix: typo\n\n**Upgrade Notes**\n\nApply the CRDs.\n"
    assert summaries(text) == ["feat(ports)!: nest", "Apply the CRDs."]
    assert not has_breaking_section(found(text))


def test_the_mark_of_prometheus_makes_an_item():
    text = "## 1.3.1\n* [CHANGE] Drop tapes\n* [FEATURE] Add disks\n"
    assert summaries(text) == ["[CHANGE] Drop tapes"]


def test_a_heading_for_all_changes_since_a_release_warns_of_nothing():
    assert summaries("## 1.3.1\n### Major Changes Since 1.3.0\n#### Tests\n- add one\n") == []


def test_each_item_of_an_indented_list_is_judged_alone():
    text = "## 1.3.1\nHello.\n\n  * Add tapes\n  * Breaking change: no disks\n    * at all\n"
    text += "  * Add a Breaking change note to the changelog\n\nThanks.\n"
    assert summaries(text) == ["Breaking change: no disks at all"]


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (
            "CHANGELOG.md",
            "## 2.0.0\n- fix\n### Major changes, deprecations, and removals\n- Tapes: gone",
        ),
        ("docs/migrate.md", "<h1>Migrate from v1 to v2</h1>\n\n## Tapes\n\ngone\n"),
    ],
)
def test_removals_and_a_guide_to_a_new_major_version_are_items(path, text):
    (only,) = find_excerpts([NotesDocument(path, "", text)], notes_step("v1.9.0", "v2.0.0"))
    assert [item.summary for item in only.items] == ["Tapes: gone"]
    assert not has_breaking_section(only)


def test_a_preface_comes_after_the_subheadings_that_it_introduces():
    text = "## 1.3.1\n### Breaking changes\nPlease read on.\n#### Tapes\nGone.\n"
    assert summaries(text) == ["Tapes: Gone.", "Please read on."]


@pytest.mark.parametrize(
    ("last", "heading", "counts"),
    [("1.2.0", "Changes", False), ("1.3.0", "Changes", True), ("1.2.0", "Unreleased", True)],
)
def test_text_without_a_version_is_no_news_in_a_changelog_that_is_behind(last, heading, counts):
    old = f"## {last}\n- old\n"
    assert ("tapes" in excerpt(f"## {heading}\n- tapes\n\n{old}", PATCH, old)) == counts


def test_a_retitled_section_of_a_guide_is_no_news():
    old, new = (f"## Upgrading to {version}\n\nBack up first.\n" for version in ("1.3.0", "1.3"))
    assert not excerpt(new, PATCH, old, "docs/upgrade.md")


def test_a_page_without_a_heading_is_quoted():
    (note,) = quote_excerpts([found("One fix.", path="release v1.3.1", tag="v1.3.1")])
    assert note.text == "One fix."


def test_a_page_that_repeats_the_changelog_is_quoted_once():
    page = NotesDocument("release v1.3.1", None, "- fix", tag="v1.3.1")
    file = NotesDocument("CHANGELOG.md", "", "## 1.3.1\n- fix\n")
    assert len(find_excerpts([page, file], PATCH)) == 1


@pytest.mark.parametrize(
    "text",
    [
        "<!-- draft\n## 1.3.1\n- wrong\n-->\n",
        "## 1.4.0\n- wrong\n",
        "## Upgrading from v0 to v1\n- wrong\n",
        "## Upgrading from 1.3 to 1.4\n- wrong\n",
        "### 1.2.9\n### Bug Fixes\n- wrong\n",
    ],
)
def test_a_new_text_about_another_version_is_not_quoted(text):
    assert not excerpt(text, PATCH)


def test_a_reworded_breaking_change_of_the_minor_version_is_no_news():
    old = "# 1.3\n## Breaking\n- The flag that kept all tapes in the drive for a day is remvoed.\n"
    assert not excerpt(old.replace("remvoed", "removed"), PATCH, old)
    assert summaries(f"{old}- Port 80 is closed.\n", old=old) == ["Port 80 is closed."]


@pytest.mark.integration
@given(st.data())
def test_exactly_the_releases_of_the_step_are_quoted_in_any_layout(data):
    numbers = st.tuples(st.integers(0, 2), st.integers(0, 11), st.integers(0, 2))
    versions = sorted(data.draw(st.sets(numbers, min_size=2, max_size=8)))
    old, new = sorted(data.draw(st.permutations(versions))[:2])
    titles = ["## {}", "# v{}", "### [{}](https://h/v9.9)", "## Version {} (2026)", "{}\n---"]
    parts = ["", "### Breaking", "#### Go 1.1", "**Fixes**", "Changes:", "```\n# 0.0.1\n```"]
    title = data.draw(st.sampled_from(titles))
    name = {version: ".".join(map(str, version)) for version in versions}
    text = "".join(
        f"{title.format(name[version])}\n\n{data.draw(st.sampled_from(parts))}\n\n"
        f"- in <{name[version]}>\n\n"
        for version in reversed(versions)
    )
    quoted = excerpt(text, notes_step(name[old], name[new]))
    assert [v for v in versions if f"<{name[v]}>" in quoted] == [
        v for v in versions if old < v <= new
    ]
