"""A template that the team moved into a different file is not taken for deleted."""

import random

import pytest

from tests.package.support import merge, resource, texts

NAMES = ("web", "db", "queue", "cache")


def template(name, value="old"):
    data = f"data:\n  {name}-a: a\n  {name}-b: b\n  {name}-last: {value}\n"
    body = resource(f"{{{{ .Release.Name }}}}-{name}", data)
    return f"{{{{- if .Values.{name} }}}}\n{body}{{{{- end }}}}\n"


def chart(value="old"):
    return {f"templates/{name}.yaml": template(name, value) for name in NAMES}


def stale_copies(result):
    return [(w.file, w.message) for w in result.warnings if w.check == "stale-copy"]


def test_a_template_that_was_appended_to_another_is_named():
    local = chart()
    local["templates/web.yaml"] += "---\n" + local.pop("templates/db.yaml")
    message = "this file contains templates/db.yaml, but did not get upstream's change to it"
    assert stale_copies(merge(chart(), chart("new"), local)) == [("templates/web.yaml", message)]


def test_it_is_named_although_the_update_changes_no_file():
    upstream = chart() | {"templates/db.yaml": template("db", "new")}
    local = {"templates/all.yaml": "---\n".join(chart().values())}
    assert [file for file, _ in stale_copies(merge(chart(), upstream, local))] == list(local)


@pytest.mark.parametrize("seed", range(20))
def test_a_change_is_applied_or_named_unless_its_template_was_deleted(seed):
    choose = random.Random(seed)
    deleted, *joined = choose.sample(NAMES, choose.randint(3, 4))
    local = {f"templates/{n}.yaml": template(n) for n in NAMES if n not in (deleted, *joined)}
    path = f"templates/{choose.choice(['all', *joined])}.yaml"
    local[path] = "---\n".join(map(template, joined))
    result = merge(chart(), chart("new"), local)
    merged = "".join(texts(local, result).values())
    messages = " ".join(message for _, message in stale_copies(result))
    for name in joined:
        assert (f"{name}-last: new" in merged) != (f"templates/{name}.yaml" in messages)
    assert f"templates/{deleted}.yaml" not in messages


def test_a_copy_of_a_similar_template_does_not_contain_the_deleted_one():
    common = "".join(f"  key{number}: value\n" for number in range(20))
    twins = {f"templates/{name}.yaml": template(name) + common for name in ("web", "db")}
    upstream = twins | {"templates/db.yaml": template("db", "new") + common}
    local = {"templates/web.yaml": twins["templates/web.yaml"]}
    local["templates/web.yaml"] += "---\n" + template("own") + common
    assert stale_copies(merge(twins, upstream, local)) == []


def test_a_template_is_named_although_others_have_each_of_its_lines():
    other = {"templates/other.yaml": template("db") + "---\n" + template("cache")}
    local = chart() | other
    local["templates/web.yaml"] += "---\n" + local.pop("templates/db.yaml")
    result = merge(chart() | other, chart("new") | other, local)
    assert [file for file, _ in stale_copies(result)] == ["templates/web.yaml"]


def test_a_file_that_already_has_the_new_template_is_not_named():
    local = chart()
    del local["templates/db.yaml"]
    local["templates/web.yaml"] += "---\n" + template("db", "new")
    assert stale_copies(merge(chart(), chart("new"), local)) == []


def test_values_that_a_deleted_example_has_too_are_no_template():
    example = "web:\n  kind: DaemonSet\n"
    values = "".join(f"key{number}: value\n" for number in range(20))
    original = {"ci/a-values.yaml": example, "values.yaml": values}
    upstream = original | {"ci/a-values.yaml": example + "  port: 80\n"}
    assert stale_copies(merge(original, upstream, {"values.yaml": values + example})) == []


SHORT, LONG = template("db"), template("db") + resource("extra", "data:\n  a: b\n")


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(("old", "new"), [(LONG, SHORT), (SHORT, LONG)], ids=["cut", "extended"])
@pytest.mark.parametrize("has_new", [False, True])
def test_a_change_at_the_end_of_a_template_is_named_unless_it_is_there(old, new, has_new, newline):
    own = "".join(template(f"own{number}") for number in range(4))
    joined = f"{template('web')}---\n{own}---\n{new if has_new else old}".replace("\n", newline)
    original = {"templates/web.yaml": template("web"), "templates/db.yaml": old}
    result = merge(original, original | {"templates/db.yaml": new}, {"templates/web.yaml": joined})
    assert (stale_copies(result) == []) == has_new
