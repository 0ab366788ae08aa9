"""A pytest plugin that repeats each test's checks in every style, and without preconditions."""

from unittest import mock

import pytest

from pkgupdate.document.encoding import decode
from pkgupdate.package import package_merge
from pkgupdate.package.checks import context, preconditions, stage, structure
from pkgupdate.package.checks.privileges import comparison, new_privileges, rows
from pkgupdate.package.checks.routine import change_list
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.trees import changed_tree
from tests.support.styles import WRITERS, restyled

MAX_CHARACTERS = 100_000
"""A larger case is about a size, which a List changes."""
COUNTING_WORK = (
    "test_a_package_without_edits_is_not_checked",
    "test_unchanged_files_are_not_parsed",
    "test_an_addition_parses_no_unchanged_file",
    "test_rest_of_the_package_is_read_only_if_access_changes",
)
WITHOUT_PRECONDITIONS = {
    check: [probe._replace(when=preconditions.no_precondition) for probe in probes]
    for check, probes in stage.CHECKS.items()
}


def subjects(warnings):
    return sorted({(w.check, w.file, w.resource, str(w.path), w.message) for w in warnings})


def restyled_trees(trees, style):
    """Restyle the files that allow it in all versions."""
    versions = [{path: tree.read(path) for path in tree.entries} for tree in trees]
    for path in {path for files in versions for path in files}:
        is_kptfile = path.endswith("Kptfile")
        if not path.endswith((".yaml", ".yml")) and not (is_kptfile and style != "list"):
            continue
        having = [files for files in versions if path in files]
        decoded = [decode(files[path]) for files in having]
        texts = [text and restyled(text, style) for text in decoded]
        if None not in texts and max(map(len, texts)) < MAX_CHARACTERS:
            for files, text in zip(having, texts, strict=True):
                files[path] = text.encode()
    return list(map(MemoryTree, versions))


def restyled_documents(documents, style):
    return [
        restyled_document
        for document in documents
        if not document.is_list_item
        for restyled_document in split_manifests(
            document.file, restyled(document.text, style) or document.text
        )
    ]


def repeating_merge(run_stages):
    def check(trees, policy):
        *sides, result = trees
        return subjects(package_merge.check_result(package_merge.Sides(*sides), result, policy))

    def run(sides, policy, options):
        merged = run_stages(sides, policy, options)
        with (
            mock.patch.object(stage, "CHECKS", WITHOUT_PRECONDITIONS),
            mock.patch.object(context, "without_images", str),
        ):
            unfiltered = run_stages(sides, policy, options)
        assert subjects(unfiltered.warnings) == subjects(merged.warnings), "without preconditions"
        trees = [*sides, changed_tree(sides.local, merged.changes)]
        expected = check(trees, policy)
        for style in WRITERS:
            assert check(restyled_trees(trees, style), policy) == expected, style
            if style != "list":  # the merge takes a List as one resource
                again = run_stages(
                    package_merge.Sides(*restyled_trees(sides, style)), policy, options
                )
                assert subjects(again.warnings) == subjects(merged.warnings), f"merged in {style}"
        return merged

    return run


def repeating_privileges(compare):
    def run(before, after, all_resources, moves):
        findings = list(compare(before, after, all_resources, moves))
        with mock.patch.object(comparison, "compare_privileges", compare):
            with mock.patch.object(rows, "_may_apply", lambda row, text: True):
                unfiltered = new_privileges(before, after, all_resources, moves)
            assert subjects(unfiltered) == subjects(findings), "without preconditions"
            for style in WRITERS:
                old, new, whole = (
                    restyled_documents(side, style) for side in (before, after, all_resources())
                )
                again = new_privileges(old, new, whole.copy, moves)
                assert subjects(again) == subjects(findings), style
        return findings

    return run


def repeating_structure(match):
    def run(before, after):
        before, after = list(before), list(after)
        expected = subjects(structure.structural_findings(match(before, after)))
        for style in WRITERS:
            changes = match(restyled_documents(before, style), restyled_documents(after, style))
            assert subjects(structure.structural_findings(changes)) == expected, style
        return match(before, after)

    return run


def pytest_addoption(parser):
    parser.addoption("--every", type=int, default=1, metavar="N", help="run only every Nth test")


@pytest.hookimpl(trylast=True)  # after `-m` selects
def pytest_collection_modifyitems(config, items):
    items[:] = items[:: config.getoption("--every")]


@pytest.fixture(autouse=True)
def in_every_style(monkeypatch, request):
    if request.node.originalname in COUNTING_WORK:
        return
    for module, name, repeating in (
        (package_merge, "_run_stages", repeating_merge),
        (comparison, "compare_privileges", repeating_privileges),
        (change_list, "resource_changes", repeating_structure),
    ):
        # These tests are about single fields, and try the styles themselves.
        if module is change_list and request.path.parent.name == "routine":
            continue
        monkeypatch.setattr(module, name, repeating(getattr(module, name)))
