"""What the notes say that upstream does not mark as breaking."""

import pytest

from pkgupdate.releases.documents import FoundNotes, NotesDocument
from pkgupdate.releases.finder import find_excerpts
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.releases.ranked_items import ranked_items


def ranked(text, path="CHANGELOG.md", manifest="kind: A\n"):
    excerpts = find_excerpts([NotesDocument(path, None, text)], notes_step("v1.0.0", "v1.1.0"))
    files = [("a.yaml", manifest.encode())]
    return ranked_items([FoundNotes(excerpts)], files, files)


def notable(text, **options):
    return [item.text for item in ranked(text, **options)[1]]


@pytest.mark.parametrize(
    "entry",
    [
        "drop k8s 1.27 support",
        "Support for Kubernetes v1.26 was removed",
        "The minimum supported Kubernetes version is now 1.29.",
        "This release requires Kubernetes 1.30.",
        "Remove support for tape drives",
        "Remove the `--legacy` flag",
        "The plain endpoint is no longer available.",
        "Change the default of `retries` to 5",
        "Compression is now enabled by default.",
    ],
)
def test_an_unmarked_requirement_removal_or_default_is_notable(entry):
    breaking, items = ranked(f"## v1.1.0\n\n- Add a widget\n- {entry}\n")
    assert breaking == ()
    assert [(item.version, item.text) for item in items] == [("1.1.0", entry)]


@pytest.mark.parametrize(
    "section",
    [
        "- Add support for Kubernetes 1.34",
        "- drop Kubernetes 1.26 from tests",
        "- ci: remove support for old runners",
        "- Remove unused debug flag",
        "### Dependencies\n\n#### Removed\n\n- example.com/module: v1.0.4",
        "### Removed\n\nNone",
    ],
)
def test_other_entries_are_not(section):
    assert notable(f"## v1.1.0\n\n{section}\n") == []


def test_only_the_latest_kubernetes_requirement_counts_and_it_comes_first():
    text = (
        "## v1.0.1\n\n- Requires Kubernetes 1.25\n- Remove support for tapes\n\n"
        "## v1.1.0\n\n- Requires Kubernetes 1.28\n"
    )
    assert notable(text) == ["Requires Kubernetes 1.28", "Remove support for tapes"]


def test_a_deprecation_is_notable_only_for_a_copy_that_uses_the_name():
    text = "## v1.1.0\n\n- The flag `--old-mode` is deprecated.\n"
    assert notable(text) == []
    (item,) = ranked(text, manifest="kind: A\nargs: [--old-mode]\n")[1]
    assert (item.used_name, item.used_in) == ("--old-mode", "a.yaml")


def test_a_marked_item_is_not_repeated():
    breaking, items = ranked("## v1.1.0\n\n- feat!: remove support for tapes\n")
    assert (len(breaking), items) == (1, ())


def test_a_guide_is_summarized_by_its_headings():
    text = "# v1.0 to 1.1\n\n## New roles\n\n### Steps\n\nEdit them.\n\n## Redis 7\n\nRestart it.\n"
    items = notable(text, path="docs/upgrading/1.0-1.1.md")
    assert items == ["The upgrade guide covers: New roles; Redis 7."]
    assert notable(text.partition("## Redis")[0], path="docs/upgrading/1.0-1.1.md") == []


def test_a_breaking_item_keeps_its_list_and_a_later_requirement_is_notable():
    text = (
        "## v1.1.0\n\n### Breaking changes\n\n#### A policy\n\n"
        "It now denies one thing:\n\n- Downgrades.\n\n"
        "Its validation requires Kubernetes\n1.31 or higher.\n"
    )
    breaking, items = ranked(text)
    assert [item.text for item in breaking] == ["A policy: It now denies one thing: Downgrades."]
    assert [item.text for item in items] == ["Its validation requires Kubernetes 1.31 or higher."]


def test_a_disclaimer_is_no_breaking_item():
    text = (
        "## v1.1.0\n\nNone of these changes are breaking changes.\n\n"
        "This release candidate may still get breaking changes.\n"
    )
    assert ranked(text) == ((), ())


def breaking(text):
    return [item.text for item in ranked(f"## v1.1.0\n\n### Breaking changes\n\n{text}")[0]]


def test_each_change_of_a_component_is_an_item():
    changes = "- Monitors must be odd in number.\n- The CRDs have their own file.\n"
    assert breaking(f"#### Ceph\n\n{changes}") == [
        "Ceph: Monitors must be odd in number.",
        "Ceph: The CRDs have their own file.",
    ]
    assert len(breaking(f"#### A new layout of files\n\n{changes}")) == 1


def test_the_required_kubernetes_version_comes_before_other_breaking_items():
    required = "The minimum supported version of Kubernetes is v1.26."
    assert breaking(f"- Pools are validated.\n- {required}\n") == [required, "Pools are validated."]


def test_items_that_differ_only_in_a_link_count_once():
    assert len(breaking("- Follow [the guide](a.md).\n- Follow [the guide](../a.md).\n")) == 1
