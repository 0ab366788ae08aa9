"""What a render cannot show."""

import pytest

from pkgupdate.builds.charts.gaps import (
    fully_rendered_templates,
    missing_parts,
    needs_download,
    outdated_parts,
    skipped_checks,
)
from pkgupdate.builds.charts.render import RenderFailure, Version
from pkgupdate.builds.charts.users import Release
from tests.support.chart_renders import chart_copy

LISTING = "dependencies: [{name: db, condition: 'db.enabled,global.db'}]"
ASKS = "{{ .Capabilities.KubeVersion }}"
DEPENDENCIES = {
    "off by default": ("db: {enabled: false}", {"db": {"size": 1}}, False),
    "switched off": ("db: {enabled: true}", {"db": {"enabled": False}}, False),
    "switched on": ("db: {enabled: false}", {"db": {"enabled": True}}, True),
    "the default is removed": ("db: {enabled: false}", {"db": None}, True),
    "its own values may decide": ("global: {db: false}", {}, True),
}
TEMPLATES = {
    "another template asks": ({"templates/b.yaml": ASKS}, True),
    "it stores the answer": ({"templates/b.yaml": '{{ set .Values "a" .Capabilities }}'}, False),
    "a value asks, but stays text": ({"values.yaml": f"a: '{ASKS}'"}, True),
    "a value asks through tpl": (
        {"values.yaml": f"a: '{ASKS}'", "templates/a.yaml": "{{ tpl .Values.a . }}"},
        False,
    ),
}


def version(files, values=None, links=(), **options):
    return Version(chart_copy(files, links), Release("web", "shop", values or {}, **options))


@pytest.mark.parametrize(
    ("defaults", "given", "is_missing"), DEPENDENCIES.values(), ids=DEPENDENCIES
)
def test_an_absent_dependency_is_missing_unless_it_is_switched_off(defaults, given, is_missing):
    parts = missing_parts(version({"Chart.yaml": LISTING, "values.yaml": defaults}, given))
    assert parts == (["the dependency `db`"] if is_missing else [])


def test_a_symlink_is_missing_unless_it_is_documentation():
    links = {"values.yaml": "../values.yaml", "README.md": "../README.md"}
    assert missing_parts(version(links, links=links)) == ["the symlink `values.yaml`"]


def test_a_skipped_schema_matters_only_if_the_deployer_checks_it():
    files = {"values.schema.json": '{"$ref": "other.json"}'}
    [check] = skipped_checks(version(files))
    assert "`values.schema.json` refers to another file" in check
    assert skipped_checks(version(files, checks_schema=False)) == []


@pytest.mark.parametrize(("files", "is_seen"), TEMPLATES.values(), ids=TEMPLATES)
def test_a_template_may_ask_the_cluster_indirectly(files, is_seen):
    chart = version({"templates/a.yaml": "{{ .Values.a }}"} | files)
    assert ("templates/a.yaml" in fully_rendered_templates(chart, lacks_upgrade=False)) == is_seen


SUBCHART = {"charts/db/Chart.yaml": "name: db"}


@pytest.mark.parametrize(
    ("old_files", "new_files", "new_version", "is_outdated"),
    [
        pytest.param(SUBCHART, SUBCHART, "2", True, id="only the list changes"),
        pytest.param(SUBCHART, SUBCHART, "1", False, id="nothing changes"),
        pytest.param(SUBCHART, SUBCHART | {"charts/db/a": ""}, "2", False, id="both change"),
        pytest.param({}, {}, "2", False, id="nothing is downloaded"),
    ],
)
def test_downloads_are_outdated_if_only_their_list_changes(
    old_files, new_files, new_version, is_outdated
):
    old, new = (
        chart_copy(files | {"Chart.yaml": f"dependencies: [{{name: db, version: '{number}'}}]"})
        for files, number in ((old_files, "1"), (new_files, new_version))
    )
    assert bool(outdated_parts(old, new)) is is_outdated


def test_a_dependency_with_two_aliases_is_missing_if_either_is_on():
    listing = "dependencies: [{name: db, condition: a}, {name: db, condition: b}]"
    chart = version({"Chart.yaml": listing, "values.yaml": "{a: false, b: true}"})
    assert missing_parts(chart) == ["the dependency `db`"]


def test_the_dependency_of_a_subchart_is_never_switched_off():
    subchart = {"charts/db/Chart.yaml": "name: db\ndependencies: [{name: common}]"}
    assert missing_parts(version(subchart)) == ["the dependency `common`"]


def test_linked_documentation_is_missing_if_a_template_reads_files():
    files = {"README.md": "../README.md", "templates/a.yaml": "{{ .Files }}"}
    assert missing_parts(version(files, links=["README.md"])) == ["the symlink `README.md`"]


def test_a_given_value_may_ask_the_cluster_through_tpl():
    files = {"values.yaml": "a: b", "templates/a.yaml": "{{ tpl .Values.a . }}"}
    assert fully_rendered_templates(version(files, {"a": ASKS}), lacks_upgrade=False) == set()


NEEDS_DB = {"Chart.yaml": "dependencies: [{name: db, version: '2'}]"}
NO_HELPER = 'no template "db.name" associated with template "gotpl"'
NIL_VALUE = "executing at <.Values.db.port>: nil pointer evaluating interface {}.port"
FAILURES = {
    "a helper of the dependency": ({}, NEEDS_DB, NO_HELPER, True),
    "a value of the dependency": ({}, NEEDS_DB, NIL_VALUE, True),
    "a value of the chart": ({}, NEEDS_DB, NIL_VALUE.replace("db", "web"), False),
    "a syntax error": ({}, NEEDS_DB, 'parse error at (a.yaml:1): function "db" not defined', False),
    "a helper that the chart had": (
        {"templates/_a.tpl": '{{ define "db.name" }}'},
        NEEDS_DB,
        NO_HELPER,
        False,
    ),
    "nothing is missing": ({}, NEEDS_DB | SUBCHART, NO_HELPER, False),
}


@pytest.mark.parametrize(("old", "new", "error", "expected"), FAILURES.values(), ids=FAILURES)
def test_a_download_explains_only_what_the_dependency_supplies(old, new, error, expected):
    failure = RenderFailure(error)
    assert needs_download(failure, chart_copy(old), version(new), lambda _: False) is expected


@pytest.mark.parametrize(
    ("committed", "expected"), [([], True), (["web/charts/db/Chart.yaml"], False)]
)
def test_an_outdated_dependency_is_downloaded_again_unless_it_is_committed(committed, expected):
    files = SUBCHART | {"charts/db/values.yaml": ""}
    old = chart_copy(files | {"Chart.yaml": "dependencies: [{name: db, version: '1'}]"})
    failure, new = RenderFailure(NO_HELPER), version(files | NEEDS_DB)
    assert needs_download(failure, old, new, committed.__contains__) is expected
