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
        "Remove support for tape drives",
        "Remove the `--legacy` flag",
        "The plain endpoint is no longer available.",
        "Change the default of `retries` to 5",
        "Compression is now enabled by default.",
    ],
)
def test_an_unmarked_removal_or_default_is_notable(entry):
    breaking, items = ranked(f"## v1.1.0\n\n- Add a widget\n- {entry}\n")
    assert breaking == ()
    assert [(item.version, item.text) for item in items] == [("1.1.0", entry)]


@pytest.mark.parametrize(
    "entry",
    [
        "drop k8s 1.27 support",
        "Support for Kubernetes v1.26 was removed",
        "The minimum supported Kubernetes version is now 1.29.",
        "This release requires Kubernetes 1.30.",
        "The sidecars are compatible with Kubernetes 1.17+.",
        "The configuration has a new format. Requires containerd v1.6+ or CRI-O v1.24+.",
        "The agent now needs Linux kernel >= 5.10.",
    ],
)
def test_an_unmarked_requirement_on_the_cluster_is_a_warning(entry):
    warnings, mentions = ranked(f"## v1.1.0\n\n- Add a widget\n- {entry}\n")
    assert ([item.text for item in warnings], mentions) == ([entry], ())


def test_a_long_paragraph_is_quoted_from_its_requirement():
    required = "It requires kernel 5.10. Check your nodes."
    (item,) = ranked(f"## v1.1.0\n\n{'The agent is faster now. ' * 6}{required}\n")[0]
    assert item.text == required


@pytest.mark.parametrize(
    "section",
    [
        "- Add a fast path, which requires kernel 6.6",
        "- Fixed a crash on kernel 6.12",
        "- Update to containerd 1.7",
        "### Breaking changes\n\n#### Storage\n\n### Features",
        "- Add support for Kubernetes 1.34",
        "- drop Kubernetes 1.26 from tests",
        "- ci: remove support for old runners",
        "- Remove unused debug flag",
        "### Dependencies\n\n#### Removed\n\n- example.com/module: v1.0.4",
        "### Removed\n\nNone",
    ],
)
def test_other_entries_are_not(section):
    assert ranked(f"## v1.1.0\n\n{section}\n") == ((), ())


def test_only_the_latest_kubernetes_requirement_counts():
    text = (
        "## v1.0.1\n\n- Requires Kubernetes 1.25\n- Remove support for tapes\n\n"
        "## v1.1.0\n\n- Requires Kubernetes 1.28\n"
    )
    assert [item.text for item in ranked(text)[0]] == ["Requires Kubernetes 1.28"]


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


def test_a_breaking_item_keeps_its_list_and_a_later_requirement_is_its_own_item():
    text = (
        "## v1.1.0\n\n### Breaking changes\n\n#### A policy\n\n"
        "It now denies one thing:\n\n- Downgrades.\n\n"
        "Its validation requires Kubernetes\n1.31 or higher.\n"
    )
    assert [item.text for item in ranked(text)[0]] == [
        "Its validation requires Kubernetes 1.31 or higher.",
        "A policy: It now denies one thing: Downgrades.",
    ]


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


FLAG_FIRST = "## v1.1.0\n\n### Breaking changes\n\n- Rename `--allow` to `--permit`\n- Drop tapes\n"


def test_an_item_on_a_flag_that_the_copy_lacks_comes_last():
    items = ranked(FLAG_FIRST)[0]
    assert [item.absent_flag for item in items] == ["", "--allow"]


@pytest.mark.parametrize("manifest", ["args: [-allow]\n", "script: run -allow=1\n", "{allow: ["])
def test_a_flag_that_a_file_may_have_is_not_called_absent(manifest):
    assert not any(item.absent_flag for item in ranked(FLAG_FIRST, manifest=manifest)[0])


@pytest.mark.parametrize(("field", "count"), [("oldName", 1), ("newName", 0)])
def test_using_the_replacement_is_not_using_what_is_deprecated(field, count):
    text = "## v1.1.0\n\n- `oldName` is deprecated in favor of `newName`\n"
    assert len(notable(text, manifest=f"kind: A\n{field}: x\n")) == count


def test_a_marked_requirement_is_quoted_once_unless_it_says_more():
    entries = [
        "Minimum K8s version updated to v1.27",
        "The minimum supported Kubernetes version is v1.27. Upgrade to Kubernetes v1.27 or higher.",
        "The minimum supported Kubernetes version is v1.27, and every node must be drained first.",
    ]
    text = "## v1.1.0\n\n### Breaking changes\n\n" + "".join(f"- {entry}\n" for entry in entries)
    assert [item.text for item in ranked(text)[0]] == [entries[0], entries[2]]


def test_the_notes_of_an_installed_prerelease_are_no_news():
    versions = ["2.0.0", "2.0.0-rc.10", "2.0.0-rc.2", "2.0.0-alpha", "1.9.0"]
    text = "".join(f"## v{v} / 2021-01-01\n\n- [CHANGE] Of {v}\n\n" for v in versions)
    step = notes_step("v2.0.0-rc.2", "v2.0.0")
    (excerpt,) = find_excerpts([NotesDocument("CHANGELOG.md", None, text)], step)
    assert [item.summary.split()[-1] for item in excerpt.items] == versions[:2]
