"""The same notes give the same items in every markup, encoding and place."""

from itertools import product

import pytest

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.releases import blocks
from pkgupdate.releases.documents import CHART_CHANGES, FoundNotes, NotesDocument
from pkgupdate.releases.finder import find_excerpts
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.releases.ranked_items import ranked_items

STEP = notes_step("v1.3.0", "v1.3.1")
ITEMS = ["The flag `--port` is now `--listen`.", "Tokens must be issued again."]
HEADINGS = [
    *("### {}", "**{}**", "__{}__", "*{}*", "_{}_", "**{}:**", "<b>{}</b>", "<h3>{}</h3>", "{}:"),
    "{}\n---",
]
LISTS = [
    *("- {}\n- {}", "* {}\n\n* {}", "1. {}\n2. {}", "  + {}\n  + {}", "{}\n\n{}", "> {}\n>\n> {}"),
    *("<ul>\n<li>{}</li>\n<li><p>{}</p></li>\n</ul>", "<p>{}</p><p>{}</p>"),
]
BOXES = [
    ":::warning\n- {}\n- {}\n:::",
    ":::danger[Read this]\n\n{}\n\n{}\n\n:::",
    ":::warning\n    {}\n\n    {}\n:::",
    "> [!WARNING]\n> - {}\n> - {}",
    "> **Warning**\n> {}\n>\n> {}",
    '!!! warning "Read this"\n\n    {}\n\n    {}',
    '{{{{% alert title="Warning" color="warning" %}}}}\n{}\n\n{}\n{{{{% /alert %}}}}',
    "<details>\n<summary><b>Breaking changes</b></summary>\n\n- {}\n- {}\n\n</details>",
]


def items(*documents, step=STEP, files=(), is_chart=False):
    excerpts = find_excerpts(documents, step)
    marked, unmarked = ranked_items([FoundNotes(excerpts)], files, files, is_chart=is_chart)
    return [item.text for item in (*marked, *unmarked)]


def changelog(body, path="CHANGELOG.md"):
    old = "# 1.3.0\n\n## Breaking changes\n\n- Of the old version.\n"
    return NotesDocument(path, old, f"# 1.3.1\n\n{body}\n\n{old}")


def in_every_place(body):
    yield changelog(body)
    yield changelog(body)._replace(old=None)
    yield NotesDocument("docs/v1.3.1.md", "", body)
    yield NotesDocument("release v1.3.1", None, body, tag="v1.3.1")
    yield NotesDocument(CHART_CHANGES, None, f"# 1.3.1\n\n{body}")


@pytest.mark.integration
@pytest.mark.parametrize("heading", HEADINGS)
def test_every_form_of_a_section_has_the_same_items(heading):
    for form in LISTS:
        section = f"{heading.format('Breaking changes')}\n\n{form.format(*ITEMS)}"
        body = f"- A fix.\n\n{section}\n\n{heading.format('Thanks')}\n\nTo all."
        for document in in_every_place(body):
            assert items(document) == ITEMS, document


@pytest.mark.integration
@pytest.mark.parametrize(("box", "above"), [*product(BOXES, ["", "## Breaking changes\n\n"])])
def test_a_warning_box_has_them_too_and_ends(box, above):
    after = "" if above else "Thanks to all."
    for document in in_every_place(f"{above}{box.format(*ITEMS)}\n\n{after}"):
        assert items(document) == ITEMS, document


@pytest.mark.integration
@pytest.mark.parametrize(
    ("path", "text"),
    [
        (
            "CHANGES.rst",
            "1.3.1\n-----\n\nBreaking changes\n~~~~~~~~~~~~~~~~\n\n* {}\n* {}\n\n"
            "1.3.0\n-----\n\n* Old.\n",
        ),
        ("CHANGES.rst", "=====\n1.3.1\n=====\n\n.. warning:: {}\n\n   {}\n\nThanks.\n"),
        ("CHANGES.adoc", "== 1.3.1\n\n=== Breaking changes\n\n* {}\n* {}\n\n== 1.3.0\n\n* Old.\n"),
        ("CHANGES.adoc", "== 1.3.1\n\n[WARNING]\n====\n{}\n\n{}\n====\n\nThanks.\n"),
        ("CHANGES.md", "## 1.3.1\n### Breaking changes\n- {}\n- {}\n"),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_other_markups_and_encodings(path, text, encoding, newline):
    content = text.format(*ITEMS).replace("\n", newline).encode(encoding)
    assert items(NotesDocument(path, "", decode_lenient(content))) == ITEMS


@pytest.mark.parametrize(
    "body",
    [
        "- ACTION REQUIRED: delete the webhook.",
        "- Webhooks\n  - **Breaking:** delete the webhook.",
        "- A fix.\n\n  ACTION REQUIRED: delete the webhook.",
        "### BREAKING: you must delete the webhook",
        "**Breaking changes**\nDelete the webhook.",
        "## Breaking changes\n\n<details><summary>Delete the webhook</summary></details>",
        "This release has a breaking change:\n\n- You have to delete the webhook before you start.",
        "- Revert the default enablement of the webhook.",
    ],
)
def test_a_warning_is_found_wherever_it_stands(body):
    (item,) = items(changelog(body))
    assert "the webhook" in item


@pytest.mark.parametrize(
    "body",
    [
        "- Prefer idle workers when breaking scheduling ties.",
        "- Avoid a breaking change in the client.",
        "- docs: describe the breaking change of 1.0",
        "> [!NOTE]\n> We have a new logo.",
        "```\n## Breaking changes\n- in code\n```",
        "- [Breaking changes](#breaking-changes)",
    ],
)
def test_an_ordinary_use_of_the_words_is_none(body):
    assert items(changelog(body)) == []


def test_the_generated_list_ends_a_section_of_a_higher_level():
    body = "# BREAKING CHANGE\n\nAll values are refreshed.\n\n## What's Changed\n* Add a theme\n"
    page = NotesDocument("release v1.3.1", None, body, tag="v1.3.1")
    assert items(page) == ["All values are refreshed."]


@pytest.mark.parametrize(
    ("body", "copy", "counts"),
    [
        ("- feat(helm)!: nest the values", {}, False),
        ("- feat(helm)!: nest the values", {"is_chart": True}, True),
        ("## Helm chart\n\n- BREAKING: nest the values", {}, False),
        ("- feat(helm)!: drop `--a-b`", {"files": [("a.yaml", b"args: [--a-b]")]}, True),
        ("- feat(windows)!: use host processes", {"files": [("a.yaml", b"os: linux")]}, False),
        ("- feat(windows)!: use host processes", {"files": [("a.yaml", b"os: windows")]}, True),
        ("- feat(auth)!: issue tokens again", {}, True),
    ],
)
def test_an_item_about_a_part_that_the_copy_lacks_is_left_out(body, copy, counts):
    assert bool(items(changelog(body), **copy)) == counts


def test_what_the_old_version_already_said_is_no_item():
    box = "> [!WARNING]\n> Back up for v1.3.{}.\n\n- Drop support for Kubernetes 1.{}\n"
    page = NotesDocument("release v1.3.1", None, box.format(1, 29), tag="v1.3.1")
    assert len(items(page)) == 2
    assert items(page._replace(previous=box.format(0, 28))) == ["Drop support for Kubernetes 1.29"]


def test_a_required_action_counts_each_time_that_a_release_lists_it():
    text = "## Action required\n\n- Run the migration.\n"
    page = NotesDocument("release v1.3.1", None, text, tag="v1.3.1", previous=text)
    assert items(page) == ["Run the migration."]


def test_a_renumbered_guide_and_a_chart_that_keeps_its_changes_have_no_news():
    guide = "# Upgrading to 1.{}\n\n## Breaking changes\n\n- Tapes are gone.\n"
    renumbered = NotesDocument("docs/upgrade.md", guide.format(3), guide.format(4))
    assert items(renumbered, step=notes_step("v1.3.0", "v1.4.0")) == []
    changes = "- BREAKING: tapes are gone."
    assert items(NotesDocument(CHART_CHANGES, None, f"## 1.3.1\n{changes}", previous=changes)) == []


@pytest.mark.integration
@pytest.mark.parametrize("is_newest_first", [True, False])
@pytest.mark.parametrize("knows_old", [True, False])
def test_only_the_end_of_a_long_changelog_is_parsed(monkeypatch, is_newest_first, knows_old):
    releases = [f"## 0.{n}.0\n\n### Breaking\n\n- Of 0.{n}.\n\n" for n in range(5_000)]
    releases += ["## 1.3.0\n\n- A fix.\n\n", "## 1.3.1\n\n### Breaking\n\n- Tapes are gone.\n\n"]
    order = -1 if is_newest_first else 1
    old, new = ("".join(each[::order]) for each in (releases[:-1], releases))
    parsed, read = [], blocks._Reader.read
    monkeypatch.setattr(
        blocks._Reader, "read", lambda r, text: parsed.append(text) or read(r, text)
    )
    assert items(NotesDocument("CHANGELOG.md", old if knows_old else None, new)) == [
        "Tapes are gone."
    ]
    assert sum(map(len, parsed)) < 1_000


def test_a_subtitle_continues_its_release():
    def notes(version, earlier, text):
        titles = f"# Release notes for {version}\n# Changelog since {earlier}\n"
        return f"{titles}## Urgent Upgrade Notes\n- {text}\n"

    old = notes("1.3.0", "1.2.0", "Of the old version.")
    for earlier in ("1.3.0", "1.2.9"):
        new = notes("1.3.1", earlier, ITEMS[0]) + old
        assert items(NotesDocument("CHANGELOG.md", old, new)) == ITEMS[:1]


def test_a_subtitle_after_urgent_notes_ends_them():
    urgent = f"## Release notes for 1.3.1\n## Urgent Upgrade Notes\n- {ITEMS[0]}\n"
    rest = "# Changelog since 1.3.0\n## Feature\n- A new page.\n"
    assert items(NotesDocument("CHANGELOG.md", "", urgent + rest)) == ITEMS[:1]


@pytest.mark.parametrize(("lowest", "count"), [("1.25", 0), ("1.26", 1)])
def test_a_range_of_kubernetes_versions_is_news_if_its_lower_end_moves(lowest, count):
    old = "## 1.3.0\n\nThis release supports Kubernetes 1.25 to 1.32.\n"
    new = f"## 1.3.1\n\nThis release supports Kubernetes {lowest} to 1.34.\n\n{old}"
    assert len(items(NotesDocument("CHANGELOG.md", old, new))) == count


def test_the_label_of_ordinary_changes_ends_a_bold_warning():
    body = f"**Important**\n\n- {ITEMS[0]}\n\nFeatures:\n- A new page.\n"
    assert items(changelog(body)) == ITEMS[:1]


def test_an_entry_that_only_its_heading_makes_a_removal_is_quoted_with_it():
    assert items(changelog("### Removed\n\n- The webhook.")) == ["Removed: The webhook."]


def test_a_no_break_space_does_not_hide_a_warning():
    assert items(changelog("##\xa0Breaking changes\n\n-\xa0Drain first.")) == ["Drain first."]


@pytest.mark.parametrize(("heading", "count"), [("Changes in behavior", 1), ("Changes", 0)])
def test_a_change_in_behavior_is_an_item(heading, count):
    assert len(items(changelog(f"### {heading}\n\n- A service may move to another node."))) == count


def test_a_list_of_removals_that_says_that_there_are_none_is_no_item():
    assert not items(changelog("### Removed\n\n_Nothing has changed._"))


@pytest.mark.parametrize(
    ("entry", "count"),
    [
        ("No CRD updates required", 0),
        ("No IAM policy changes are needed for this release.", 0),
        ("No CRD updates required. Restart the controller afterwards.", 1),
        ("No new role is required, but allow `queue:Purge` in the existing one.", 1),
        ("No CRD updates required for users of the chart", 1),
        ("No default password anymore - setting one is required", 1),
        ("No default StorageClass is created so setting one is now required", 1),
        ("No support for Kubernetes 1-25 and an upgrade is needed", 1),
        ("No longer works where a proxy is required", 1),
    ],
)
def test_a_required_action_that_asks_for_nothing_is_no_item(entry, count):
    assert len(items(changelog(f"### Action required\n\n- {entry}"))) == count
