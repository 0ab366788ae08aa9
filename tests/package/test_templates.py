"""Local copies that became Go or Jinja templates are merged by resource and field."""

import itertools
import json
import random
import re
import subprocess

import jinja2
import pytest
import yaml

from pkgupdate.api import merge_package, merge_yaml
from pkgupdate.merge.decisions import Kind, Subject
from pkgupdate.merge.policy import Policy, Target
from tests.support.conda_programs import program

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  labels:
    app: web
spec:
  replicas: 1
  template:
    spec:
      nodeSelector:
        os: linux
      containers:
      - name: web
        image: example.com/web:v1
        args:
        - --port=80
        env:
        - name: A
          value: a
        - name: B
          value: b
"""
B = "        - name: B\n          value: b\n"
C = B.replace("B", "C")
SCALED = WEB.replace("replicas: 1", "replicas: 2")
BUMPED = WEB.replace("web:v1", "web:v2")


def account(name):
    return f"apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {name}\n"


def edit(text, *pairs):
    for old, new in zip(pairs[::2], pairs[1::2], strict=True):
        assert old in text
        text = text.replace(old, new)
    return text


def within(text, condition="x"):
    return f"{{% if {condition} %}}\n{text}{{% endif %}}\n"


def render(text, **values):
    rendered = jinja2.Template(text, trim_blocks=True, keep_trailing_newline=True).render(values)
    return [document for document in yaml.safe_load_all(rendered) if document]


def names(text, **values):
    return [document["metadata"]["name"] for document in render(text, **values)]


def collisions(result):
    return [d for d in result.decisions if d.kind is Kind.COLLISION]


def is_by_line(result):
    return any(d.subject is Subject.FILE and not d.check for d in result.decisions)


@pytest.mark.integration
@pytest.mark.parametrize("name", ["web.yaml", "web.yml.j2", "web.tmpl", "web.yaml.template"])
@pytest.mark.parametrize(
    "expression",
    [
        "{{ .Image }}",
        "{{image}}",
        '{{ .Images.Get "a: b # c" }}',
        '"{{ .Images.Get "web" }}"',
        "'{{ image | default('web') }}'",
        "'{{ image }}'",
        "{{ repo }}:{{ tag }}",
        "example.com/web:{{ tag }}",
        "{% if a %}one{% else %}two{% endif %}",
    ],
)
def test_local_expression_wins_a_collision(name, expression):
    local = edit(WEB, "example.com/web:v1", expression)
    result = merge_yaml(WEB, edit(BUMPED, "replicas: 1", "replicas: 2"), local, name=name)
    assert result.text == edit(local, "replicas: 1", "replicas: 2")
    (collision,) = collisions(result)
    assert collision.local == collision.result
    assert collision.local in (expression, expression[1:-1])


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("example.com/web", "{{ registry | default('a') }}/web"),
        ("example.com/web:v1", '"{{ Registry "example.com" }}/web:v1"'),
        ("- --port=80", "- --port={{ port }}\n        - {{ extra }}"),
        ("os: linux", "{{ key }}: {{ value }}"),
        ("  labels:\n    app: web", "  labels: {app: web, a: {{ a }}, b: {{ b }}}"),
        ("        os: linux", "{{ toYaml .Values.selector | indent 8 }}"),
        ("    app: web\n", '    app: web\n    {{- include "labels" . | nindent 4 }}\n'),
        (B, "{{- range .Env }}\n        - name: {{ .Name }}\n{{- end }}\n"),
        (B, "{# two\nlines #}\n{% set a = 1 %}\n" + B),
        (B, "# {{ if .B }}\n" + edit(B, ": b", ": {{ b }}") + "# {{ end }}\n"),
        ("  replicas: 1\n", within("  replicas: 3\n{% else %}\n  replicas: 1\n")),
        ("value: b\n", "value: |\n            a\n" + within("            b\n")),
        ("name: web\n  namespace: shop", "name: {{ name }}\n  namespace: {{ namespace }}"),
        ("apps/v1", "{{ api }}"),
    ],
)
@pytest.mark.parametrize("variant", [str, lambda t: "\ufeff" + t.replace("\n", "\r\n"), str.strip])
def test_new_tag_is_applied_and_template_is_kept(before, after, variant):
    local = variant(edit(WEB, before, after))
    result = merge_yaml(WEB, BUMPED, local)
    assert result.text == edit(local, "web:v1", "web:v2")
    assert not collisions(result) and not is_by_line(result)
    assert {warning.check for warning in result.warnings} <= {"heuristic-match"}


def test_expression_line_is_the_value_of_its_key():
    local = edit(WEB, "        os: linux", "{{ toYaml .Values.selector | indent 8 }}")
    result = merge_yaml(WEB, edit(WEB, "os: linux", "os: any"), local)
    assert result.text == local
    assert [d.local for d in collisions(result)] == ["{{ toYaml .Values.selector | indent 8 }}"]


def test_changed_type_of_an_expression_collides():
    local = edit(WEB, "replicas: 1", "replicas: {{ n }}")
    result = merge_yaml(WEB, edit(WEB, "replicas: 1", 'replicas: "1"'), local)
    assert result.text == local and collisions(result)


def test_expression_wins_inside_a_multiline_string():
    original = edit(WEB, "value: b", "value: |\n            a=1\n            b=1\n            c=1")
    local = edit(original, "a=1", "a={{ a }}")
    result = merge_yaml(original, edit(original, "a=1", "a=2", "c=1", "c=2"), local)
    assert result.text == edit(local, "c=1", "c=2")


def test_user_can_choose_upstream_over_an_expression():
    local = edit(WEB, "replicas: 1", "replicas: {{ n }}", B, within(B))
    (collision,) = collisions(merge_yaml(WEB, SCALED, local))
    for policy in (Policy(on_conflict="upstream"), Policy(choices={collision.key: "upstream"})):
        assert merge_yaml(WEB, SCALED, local, policy=policy).text == edit(SCALED, B, within(B))


@pytest.mark.parametrize("name", ["web.yaml", "web.yaml.j2"])
def test_protection_applies_to_one_field_of_a_template(name):
    local = edit(WEB, B, within(B))
    policy = Policy(protected=[Target("Deployment/web", "spec.replicas")])
    upstream = edit(SCALED, "web:v1", "web:v2")
    result = merge_yaml(WEB, upstream, local, name=name, policy=policy)
    assert result.text == edit(local, "web:v1", "web:v2")
    unreadable = local + "{% endif %}\n"
    assert merge_yaml(WEB, upstream, unreadable, name=name, policy=policy).text == unreadable


def test_secret_values_in_a_template_are_marked():
    original = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n  key: a\n"
    local = within(edit(original, "key: a", 'key: {{ default "hunter2" .Key }}'))
    (collision,) = collisions(merge_yaml(original, edit(original, "key: a", "key: b"), local))
    assert collision.is_secret


@pytest.mark.integration
@pytest.mark.parametrize(
    "local",
    [
        within(account("a")) + "---\n" + account("b"),
        within("---\n" + account("a")) + "---\n" + account("b"),
        within(account("a") + "---\n") + account("b"),
        account("a") + within("---\n" + account("b")),
        within(account("a") + "---\n" + account("b")),
        "# header\n---\n" + within(account("a")) + "---\n" + within(account("b")).strip(),
    ],
)
@pytest.mark.parametrize("order", ["nab", "anb", "abn", "nb", "an", "b"])
def test_new_resource_goes_outside_conditions(local, order):
    upstream = "---\n".join(
        account(name) if name != "n" else edit(account("new"), "ServiceAccount", "ConfigMap")
        for name in order
    )
    result = merge_yaml(account("a") + "---\n" + account("b"), upstream, local)
    assert not is_by_line(result)
    for x in (True, False):
        kept = [name for name in names(local, x=x) if name in order]
        assert sorted(names(result.text, x=x)) == kept + ["new"] * ("n" in order)


def test_new_fields_follow_their_parent_into_a_condition():
    upstream = edit(WEB, B, B + "          extra: 1\n" + C)
    result = merge_yaml(WEB, upstream, edit(WEB, B, within(B)))
    assert result.text == edit(WEB, B, within(B + "          extra: 1\n") + C)
    assert not result.warnings


def test_new_item_between_conditional_items_is_reported():
    result = merge_yaml(WEB + C, WEB + edit(B, "B", "N") + C, edit(WEB, B, within(B + C)))
    (warning,) = result.warnings
    assert warning.check == "local-template" and "(line 25)" in warning.message


def test_change_to_one_of_two_branches_is_reported():
    local = within("---\n" + WEB + "{% else %}\n---\n" + SCALED)
    result = merge_yaml(WEB, BUMPED, local)
    assert result.text == local.replace("web:v1", "web:v2", 1)
    assert ["one branch" in warning.message for warning in result.warnings] == [True]


def test_checks_cover_resources_in_a_templated_namespace():
    original = account("a") + "  namespace: shop\n---\n" + WEB
    original = edit(original, "spec:\n  r", "spec:\n  selector: {matchLabels: {a: b}}\n  r")
    result = merge_yaml(original, edit(original, "a: b", "a: c"), edit(original, "shop", "{{ n }}"))
    assert "immutable-field" in [warning.check for warning in result.warnings]


def test_upstream_braces_are_reported():
    upstream = edit(WEB, "value: a", "value: '{{ $labels.pod }}'")
    (warning,) = merge_yaml(WEB, upstream, within(WEB)).warnings
    assert warning.check == "local-template" and "evaluate" in warning.message


@pytest.mark.parametrize("name", ["web.yaml", "web.yaml.j2", "web.tmpl"])
def test_checks_run_on_templates(name):
    used = edit(WEB, "      containers:", "      serviceAccountName: a\n      containers:")
    local = within(account("a")) + "---\n" + used
    result = merge_yaml(account("a") + "---\n" + WEB, WEB, local, name=name)
    assert [warning.check for warning in result.warnings] == ["dangling-reference"]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        (
            SCALED,
            edit(WEB, "  replicas: 1\n", within("  replicas: 1\n{% else %}\n  replicas: 3\n")),
        ),
        (WEB + "---\n" + account("a"), "{{- if .X }}\n" + WEB + "{{- end -}}\n"),
        (edit(WEB, B, "", "env:\n", "env:\n" + B), edit(WEB, B, within(B))),
        (
            edit(WEB, "  labels:\n    app: web\n", ""),
            edit(WEB, "app: web\n", "app: web\n    {{ a }}\n"),
        ),
        (SCALED, WEB + "{% if x %}\n"),
        (SCALED, edit(WEB, "os: linux", "{% if x %}os: linux{% endif %}")),
        (edit(SCALED, "value: a", "value: {{ a }}"), edit(WEB, B, within(B))),
    ],
    ids=[
        "alternative",
        "trimmed",
        "reordered",
        "orphan",
        "unbalanced",
        "inline",
        "templated upstream",
    ],
)
def test_unverifiable_template_is_merged_by_line(upstream, local):
    result = merge_yaml(WEB, upstream, local)
    assert is_by_line(result)
    assert result.text == merge_yaml(WEB, upstream, local, name="web.txt").text


def test_template_of_a_different_format_is_merged_by_line():
    result = merge_yaml("a: 1\n\nb: 1\n", "a: 2\n\nb: 1\n", "a: 1\n\nb: {{ b }}\n", name="notes.j2")
    assert result.text == "a: 2\n\nb: {{ b }}\n" and is_by_line(result)


def files_after(original, upstream, local):
    sides = ({p: text.encode() for p, text in s.items()} for s in (original, upstream, local))
    changes = merge_package(*sides).changes
    files = local | {c.path: c.after and c.after.content.decode() for c in changes}
    return {path: text for path, text in files.items() if text}


def test_template_follows_a_renamed_file():
    files = files_after({"a.yaml": WEB}, {"b.yaml": SCALED}, {"a.yaml": within(WEB)})
    assert files == {"b.yaml": within(SCALED)}


def test_file_that_gained_a_template_suffix_receives_new_resources():
    upstream = SCALED + "---\n" + account("a")
    files = files_after({"a.yaml": WEB}, {"a.yaml": upstream}, {"a.yaml.j2": within(WEB)})
    assert files == {"a.yaml.j2": within(SCALED) + "---\n" + account("a")}


def test_resource_does_not_move_out_of_its_condition():
    original = {"a.yaml": account("a") + "---\n" + WEB}
    local = {"a.yaml": within(account("a")) + "---\n" + WEB}
    files = files_after(original, {"a.yaml": WEB, "b.yaml": account("a")}, local)
    assert within(account("a")) in files["a.yaml"]


def random_items(rng, prefix):
    return {f"{prefix}{n}": rng.randrange(10**6) for n in range(rng.randint(2, 4))}


def random_edit(rng, entries, create):
    """Keep the first entry, so that no collection becomes empty."""
    edited = {}
    for number, (key, value) in enumerate(entries.items()):
        if rng.random() < 0.2:
            edited[f"new{rng.randrange(10**6)}"] = create()
        if not number or rng.random() < 0.9:
            edited[key] = value
    return edited


def write_package(resources, conditions=(), expressions=()):
    """Write ConfigMap-like resources, templating the entries with the given keys."""

    def entry(key, text, value):
        text = text.format(f"{{{{ v.{key} | default('a: b') }}}}" if key in expressions else value)
        return within(text, conditions[key]) if key in conditions else text

    documents = []
    for name, (fields, items) in resources.items():
        text = f"apiVersion: v1\nkind: K{name}\nmetadata:\n  name: {name}\nspec:\n  fixed: 1\n"
        text += "".join(entry(k, f"  # {k}\n  {k}: {{}}\n", v) for k, v in fields.items())
        text += "  items:\n  - name: fixed\n"
        text += "".join(entry(k, f"  - name: {k}\n    value: {{}}\n", v) for k, v in items.items())
        documents.append(within(text, conditions[name]) if name in conditions else text)
    return "---\n".join(documents)


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(60))
@pytest.mark.sweep(15)
def test_random_templates_keep_every_tag_and_render_as_intended(seed):
    rng = random.Random(seed)
    original = {f"r{n}": (random_items(rng, f"f{n}"), random_items(rng, f"i{n}")) for n in range(3)}

    def changed(entries):
        entries = random_edit(rng, entries, lambda: rng.randrange(10**6))
        return {key: value + (rng.random() < 0.3) for key, value in entries.items()}

    upstream = {name: tuple(map(changed, parts)) for name, parts in original.items()}
    upstream = random_edit(rng, upstream, lambda: ({}, {}))
    keys = [key for parts in original.values() for entries in parts for key in entries]
    conditions = {key: rng.choice("xy") for key in [*original, *keys] if rng.random() < 0.3}
    expressions = {key for key in keys if rng.random() < 0.15}
    local = write_package(original, conditions, expressions)
    result = merge_yaml(write_package(original), write_package(upstream), local, name="a.yaml.j2")
    tags = re.compile(r"\{[{%].*[}%]\}").findall
    assert tags(result.text) == tags(local)
    if is_by_line(result) or any(d.rule != "edit-edit" for d in collisions(result)):
        return  # the two texts differ by design: local won more than its expressions
    intended = write_package(upstream, conditions, expressions)
    for x, y in itertools.product((True, False), repeat=2):
        values = {"x": x, "y": y, "v": dict.fromkeys(keys, "local")}
        actual, expected = (
            sorted(json.dumps(d, sort_keys=True) for d in render(text, **values))
            for text in (result.text, intended)
        )
        assert actual == expected


@pytest.mark.integration
@pytest.mark.parametrize("name", ["web.yaml", "web.yaml.j2"])
@pytest.mark.parametrize(
    ("upstream", "local", "warns"),
    [
        (BUMPED, within(WEB) + within(SCALED, "y"), ["local-template"]),
        (BUMPED, within(WEB) + "---\n" + within(SCALED, "y"), ["local-template"]),
        (BUMPED, within(WEB) + "---\n" + within(account("web"), "y"), []),
        (
            edit(WEB, "value: b", "value: c"),
            edit(WEB, B, within(B) + within(B, "y")),
            ["possible-duplicate", "local-template"],
        ),
        (edit(WEB, "value: b", "value: c"), edit(WEB, B, within(B) + within(C, "y")), []),
    ],
    ids=["resource", "document", "other-resource", "item", "other-item"],
)
def test_change_that_reaches_one_of_two_conditional_copies_warns(name, upstream, local, warns):
    original, new = ({"web.yaml": text.encode()} for text in (WEB, upstream))
    result = merge_package(original, new, {name: local.encode()})
    assert [change.path for change in result.changes] == [name]
    assert [warning.check for warning in result.warnings] == warns


def test_change_to_a_map_that_two_conditions_set_warns():
    ports = "ports:\n  a: 1\n  b: 1\n  c: 1\n"
    local = within(ports) + within(edit(ports, "c: 1", "c: 3"), "y")
    (warning,) = merge_yaml(ports, edit(ports, "b: 1", "b: 2"), local).warnings
    assert warning.check == "local-template" and "unchanged at line 7" in warning.message


def test_elif_branch_is_hidden_like_an_else_branch():
    branches = within("  replicas: 1\n{% elif y %}\n  replicas: 3\n")
    local = edit(WEB, "  replicas: 1\n", branches)
    result = merge_yaml(WEB, BUMPED + "---\n" + account("new"), local)
    assert not is_by_line(result) and not collisions(result)
    web, new = render(result.text, x=False, y=True)
    assert (web["spec"]["replicas"], new["metadata"]["name"]) == (3, "new")


@pytest.mark.parametrize("replacement", ["        - name: Z\n          valueFrom: {}\n", C])
def test_conditional_item_that_upstream_rewrote_is_not_silently_unconditional(replacement):
    local = edit(WEB, B, within(B))
    result = merge_yaml(WEB, edit(WEB, B, replacement), local)
    (web,) = render(result.text, x=False)
    assert web["spec"]["template"]["spec"]["containers"][0]["env"] == [{"name": "A", "value": "a"}]


@pytest.mark.integration
@pytest.mark.parametrize("trim_blocks", [True, False])
@pytest.mark.parametrize(
    "local",
    [
        "{%- if x -%}\n" + WEB + "{%- endif %}\n",
        "{%- if x %}\n" + WEB + "{% endif %}\n",
        "{#- ours -#}\n" + WEB,
        edit(WEB, "value: b", "value: {% if x %}b{% else %}c{% endif %}"),
    ],
    ids=["both-dashes", "left-dash", "comment", "inline"],
)
def test_whitespace_control_joins_no_merged_lines(local, trim_blocks):
    upstream = "# Copyright\n" + BUMPED + "---\n" + account("new")
    result = merge_yaml(WEB, upstream, local, name="web.yaml.j2")
    rendered = jinja2.Template(result.text, trim_blocks=trim_blocks).render(x=True)
    assert list(yaml.safe_load_all(rendered)) == list(yaml.safe_load_all(upstream))
    assert "# Copyright\n" in rendered and not result.warnings


@pytest.mark.slow
@pytest.mark.parametrize("opening", ["{{- if true -}}", "{{- if true }}", "{{ if true -}}"])
@pytest.mark.parametrize("header", ["# Copyright\n", "# Copyright\n\n", "# Copyright\n---\n"])
def test_helm_renders_a_new_header_apart_from_the_resource(tmp_path, opening, header):
    result = merge_yaml(WEB, header + BUMPED, f"{opening}\n{WEB}{{{{- end }}}}\n")
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/web.yaml").write_text(result.text)
    (tmp_path / "Chart.yaml").write_text("{apiVersion: v2, name: c, version: 1.0.0}")
    rendered = subprocess.check_output([program("helm"), "template", tmp_path])
    assert list(filter(None, yaml.safe_load_all(rendered))) == [yaml.safe_load(BUMPED)]


COUNTING = edit(WEB, "value: a", "value: echo ${#items[@]}")


@pytest.mark.parametrize(
    ("name", "local"),
    [
        ("web.yaml", within(WEB)),
        ("web.yaml", edit(WEB, "replicas: 1", "replicas: {{ n }}")),
        ("web.yaml.j2", edit(WEB, "replicas: 1", 'replicas: "{{ n }}"')),
    ],
)
def test_shell_length_from_upstream_is_reported_in_a_jinja_template(name, local):
    result = merge_package(
        {"web.yaml": WEB.encode()}, {"web.yaml": COUNTING.encode()}, {name: local.encode()}
    )
    with pytest.raises(jinja2.TemplateSyntaxError):
        render(result.changes[0].after.content.decode())
    (warning,) = result.warnings
    assert warning.check == "local-template" and "{% raw %}" in warning.hint


@pytest.mark.parametrize(
    "local",
    [edit(WEB, "replicas: 1", "replicas: {{ .Values.n }}"), f"{{% raw %}}\n{WEB}{{% endraw %}}\n"],
    ids=["go", "raw"],
)
def test_shell_length_is_harmless_where_it_opens_no_tag(local):
    result = merge_yaml(WEB, COUNTING, local)
    assert "${#items[@]}" in result.text and not result.warnings


@pytest.mark.integration
def test_work_is_linear_in_the_number_of_conditional_items(calls):
    def merging(count):
        items = [f"        - name: E{n}\n          value: v{n % 10}\n" for n in range(count)]
        original = WEB + "".join(items)
        upstream = original.replace("value: v1\n", "value: new\n")
        local = within(WEB + "".join(within(item) for item in items))
        return lambda: merge_yaml(original, upstream, local)

    assert not is_by_line(merging(20)())
    assert calls(merging(500)) < 12 * calls(merging(50))
