"""A template is renamed, kept or deleted as one file, wherever its `---` lines are."""

from itertools import product

import pytest

from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.policy import OnConflict, Policy
from tests.package.support import collisions, merge, resource, texts

DATA = "data:\n  first: old\n  a: b\n  c: d\n  e: f\n  last: old\n"
WEB = resource("web", DATA)
NAMED = resource("{{ .Release.Name }}", DATA)
IF, END = "{{- if .Values.enabled }}\n", "{{- end }}\n"
TEMPLATES = {
    "one document": f"{IF}{NAMED}{END}",
    "separator after the condition": f"{IF}---\n{NAMED}{END}",
    "valid YAML between the tags": f"{IF}---\n{WEB}---\n{END}",
    "second resource": f"{resource('other')}{IF}---\n{WEB}{END}",
}
each_template = pytest.mark.parametrize("template", TEMPLATES.values(), ids=TEMPLATES)


def edited(text, key):
    return text.replace(f"{key}: old", f"{key}: new")


@pytest.mark.integration
@each_template
@pytest.mark.parametrize(
    ("upstream_path", "local_path"), list(product(["a.yml", "a.yaml"], ["a.yml", "ours.yaml"]))
)
def test_both_edits_reach_a_renamed_template(template, upstream_path, local_path):
    local = {local_path: edited(template, "first")}
    result = merge({"a.yml": template}, {upstream_path: edited(template, "last")}, local)
    path = upstream_path if local_path == "a.yml" else local_path
    assert texts(local, result) == {path: edited(local[local_path], "last")}


@each_template
@pytest.mark.parametrize("winner", ["local", "upstream"])
def test_an_edited_template_that_upstream_deletes_is_whole_or_gone(template, winner):
    local = {"a.yaml": edited(template, "first")}
    result = merge({"a.yaml": template}, {}, local, Policy(OnConflict(winner)))
    assert len(collisions(result)) == 1
    assert texts(local, result) == (local if winner == "local" else {})


@pytest.mark.integration
@each_template
@pytest.mark.parametrize("path", ["ours.yaml", "network/a.yaml"])
@pytest.mark.parametrize("is_edited", [False, True])
@pytest.mark.parametrize("winner", ["local", "upstream"])
def test_a_renamed_template_collides_with_upstreams_deletion(template, path, is_edited, winner):
    kept = {"b.yaml": resource("b")}
    local = kept | {path: edited(template, "first") if is_edited else template}
    result = merge(kept | {"a.yaml": template}, kept, local, Policy(OnConflict(winner)))
    assert [(d.file, d.rule) for d in collisions(result)] == [(path, Rule.DELETE_EDIT)]
    assert texts(local, result) == (local if winner == "local" else kept)


@each_template
def test_exact_matching_does_not_hide_the_deletion_of_a_renamed_template(template):
    local = {"ours.yaml": edited(template, "first")}
    result = merge({"a.yaml": template}, {}, local, Policy(matching="exact"))
    assert texts(local, result) == local and collisions(result)


def test_two_copies_of_a_template_that_upstream_deletes_are_reported():
    template = TEMPLATES["one document"]
    local = {"one.yaml": edited(template, "first"), "two.yaml": edited(template, "last")}
    result = merge({"a.yaml": template}, {}, local)
    assert texts(local, result) == local
    assert [d.file for d in result.decisions if d.rule is Rule.AMBIGUOUS] == ["a.yaml"]


@each_template
def test_a_template_that_both_deleted_does_not_collide_with_a_new_one(template):
    local = {"ours.yaml": f"{{{{- if .Values.mine }}}}\n{resource('mine')}{END}"}
    result = merge({"a.yaml": template}, {}, local)
    assert texts(local, result) == local and not collisions(result)


@each_template
def test_no_part_of_a_deleted_template_returns(template):
    upstream = template.replace(END, f"---\n{resource('added')}{END}")
    assert texts({}, merge({"a.yaml": template}, {"a.yaml": upstream}, {})) == {}


def test_a_renamed_template_may_grow_as_much_as_in_git():
    template = TEMPLATES["separator after the condition"]
    additions = "".join(f"  key{number}: value\n" for number in range(template.count("\n")))
    upstream = template.replace(END, additions + END)
    local = {"a.yml": edited(template, "first")}
    result = merge({"a.yml": template}, {"b.yaml": upstream}, local)
    assert texts(local, result) == {"b.yaml": edited(upstream, "first")}


@pytest.mark.parametrize("name", ["web.yaml.template", "web.yaml.sed", "web.tpl"])
@pytest.mark.parametrize("renaming_side", ["upstream", "local"])
def test_a_template_may_get_the_name_of_a_manifest(name, renaming_side):
    paths = {"upstream": name, "local": name} | {renaming_side: "shop.yaml"}
    local = {paths["local"]: edited(WEB, "first")}
    result = merge({name: WEB}, {paths["upstream"]: edited(WEB, "last")}, local)
    assert texts(local, result) == {"shop.yaml": WEB.replace("old", "new")}


def test_a_renamed_manifest_is_not_the_successor_of_its_deleted_template():
    original = {"web.yaml": WEB, "web.yaml.template": WEB}
    upstream = {"web.yaml": edited(WEB, "first"), "web.yaml.template": edited(WEB, "last")}
    local = {"ours.yaml": WEB}
    assert texts(local, merge(original, upstream, local)) == {"ours.yaml": upstream["web.yaml"]}


def test_the_copy_of_a_template_may_replace_a_word_of_its_name():
    name, local = "nfd-master.yaml.template", {"discovery-master.yaml": edited(WEB, "first")}
    result = merge({name: WEB}, {name: edited(WEB, "last")}, local)
    assert texts(local, result) == {"discovery-master.yaml": WEB.replace("old", "new")}
    assert [warning.check for warning in result.warnings] == ["heuristic-match"]


def test_a_different_resource_is_no_copy_of_an_example():
    name, local = "web.yaml.example", {"billing.yaml": resource("billing", DATA)}
    result = merge({name: WEB}, {name: edited(WEB, "last")}, local)
    assert (texts(local, result), result.warnings) == (local, [])


def test_a_copy_that_several_templates_explain_is_reported():
    original = {"web.yaml.template": WEB, "all.yaml.template": f"{WEB}---\n{resource('db')}"}
    upstream = {path: edited(text, "last") for path, text in original.items()}
    warnings = merge(original, upstream, {"ours.yaml": f"# ours\n{WEB}"}).warnings
    assert [(warning.check, warning.file) for warning in warnings] == [("stale-copy", "ours.yaml")]


def test_a_manifest_that_was_taken_out_of_a_template_is_updated():
    template = f"{WEB}---\n{resource('a')}---\n{resource('b')}---\n{IF}{resource('c')}{END}"
    local = {"web.yaml": WEB}
    result = merge({"all.yaml": template}, {"all.yaml": edited(template, "last")}, local)
    assert texts(local, result) == {"web.yaml": edited(WEB, "last")}
