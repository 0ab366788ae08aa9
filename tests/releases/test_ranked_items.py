"""The quoted items are those that a person must act on, and no guess lets a patch merge itself."""

from itertools import combinations

import pytest

from pkgupdate.releases.documents import FoundNotes, NotesDocument
from pkgupdate.releases.finder import find_excerpts
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.releases.ranked_items import ranked_items

PLAIN = [("a.yaml", b"kind: A\n")]
RELATED = "Remove support for tapes"
CHART_ONLY = "BREAKING: `tapePath` has a new place in the values.yaml of the Helm chart."
UNRELATED = [
    CHART_ONLY,
    "The exporter is now disabled by default in the Helm chart",
    "Remove the `--legacy` flag",
    "[CHANGE] Update go version and dependencies",
    "BREAKING: remove the build container, now unused by the CI",
    "The port now defaults to 81. This was already the default in the manifests.",
    "The dump command now skips printing tables by default. Use --tables to see them.",
]


def ranked(*entries, before=PLAIN, after=None, is_chart=False):
    text = "## v1.0.1\n\n" + "".join(f"- {entry}\n" for entry in entries)
    step = notes_step("v1.0.0", "v1.0.1")
    found = [FoundNotes(find_excerpts([NotesDocument("CHANGELOG.md", None, text)], step))]
    warnings, mentions = ranked_items(found, iter(before), iter(after or before), is_chart=is_chart)
    return [*warnings, *mentions]


@pytest.mark.integration
@pytest.mark.parametrize("entries", [*combinations(UNRELATED, 1), *combinations(UNRELATED, 2)])
def test_an_item_that_seems_unrelated_is_kept_only_if_there_is_no_other(entries):
    assert [item.seems_unrelated for item in ranked(*entries)] == [True] * len(entries)
    assert [item.text for item in ranked(*entries, RELATED)] == [RELATED]


@pytest.mark.parametrize(
    ("entry", "options"),
    [
        (CHART_ONLY, {"is_chart": True}),
        (CHART_ONLY, {"before": [("Chart.yaml", b"name: a\n")]}),
        (CHART_ONLY, {"before": [("a.yaml", b"kind: A\nresources: [helmreleases]\n")]}),
        (CHART_ONLY, {"before": [("a.yaml", b"kind: A\ntapePath: /a\n")]}),
        ("BREAKING: the Helm chart has a new port. So do the manifests.", {}),
        ("BREAKING: the port is now 81. Set it in the Helm chart.", {}),
        ("The default of `--retries` is now 5", {}),
    ],
)
def test_an_item_that_may_concern_the_copy_stays(entry, options):
    assert entry in [item.text for item in ranked(entry, RELATED, **options)]


def test_an_item_on_a_value_that_the_update_changes_comes_first():
    def copy(version):
        config = f'  net: |\n    {{\n      "wireVersion": "{version}",\n      "mtu": __MTU__\n'
        return [("a.yaml", f"kind: ConfigMap\ndata:\n  logLevel: info\n{config}".encode())]

    entries = ["BREAKING: no tapes", "BREAKING: `logLevel` is checked", "BREAKING: wireVersion 2"]
    items = ranked(*entries, before=copy(1), after=copy(2))
    assert [item.used_setting for item in items] == ["wireVersion", "logLevel=info", ""]


def test_a_template_that_is_not_valid_yaml_uses_its_keys():
    template = [("a.yaml", b'kind: A\nb: "{{ default "" .B }}"\n# oldPort: 1\ntapePath: /a\n')]
    items = ranked("BREAKING: no oldPort", "BREAKING: no tapePath", before=template)
    assert [item.used_setting for item in items] == ["tapePath", ""]


def test_a_fact_in_two_wordings_is_quoted_once_in_the_fuller_one():
    short = (
        "BREAKING: tapePath has been moved to the `storage` section [app 1040](https://a.test) (@b)"
    )
    full = (
        "This release has a breaking change that moves the `tapePath` key to the storage section."
    )
    assert [item.text for item in ranked(short, full)] == [full]
    assert [item.text for item in ranked(full, short)] == [full]


def test_facts_that_differ_in_one_word_are_both_quoted():
    entries = [f"BREAKING: the metrics port of the {part} moves to 81" for part in ("agent", "hub")]
    assert [item.text for item in ranked(*entries)] == entries
