"""Colliding lines show both sides, and mask only secret values."""

import pytest

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.report.report import report_items
from pkgupdate.secrets.documents import HIDDEN, Mask
from pkgupdate.secrets.excerpts import Excerpts
from pkgupdate.secrets.words import secret_words

HELPER = '{{- define "app.pod" }}\nname: {{ .Release.Name }}\nLINES{{- end }}\n'
SECRET = (
    "{{- if .Values.on }}\nkind: Secret\nmetadata:\n  name: {{ .Release.Name }}\n"
    "stringData:\n  user: {{ .Values.user }}\nLINES{{- end }}\n"
)
LOCAL = "  own: {{ .Values.own }}\n"


def shown_collision(template, upstream, local=LOCAL):
    texts = Sides("", upstream, local).map(lambda lines: template.replace("LINES", lines))
    trees = texts.map(lambda text: MemoryTree({"templates/a.yaml": text.encode()}))
    items = report_items(merge_trees(trees, policy=Policy()).decisions)
    (decision,) = (item.decision for item in items if item.decision.kind is Kind.COLLISION)
    return decision


@pytest.mark.parametrize("template", [HELPER, SECRET])
@pytest.mark.parametrize(
    "line",
    [
        "automountServiceAccountToken: true\n",
        "  password: {{ .Values.password | b64enc }}\n",
        'type: {{ include "app.type" . }}\n',
    ],
)
def test_lines_without_a_secret_are_shown(template, line):
    shown = shown_collision(template, line)
    assert (shown.upstream, shown.local, shown.result) == (line, LOCAL, LOCAL)


@pytest.mark.integration
@pytest.mark.parametrize(
    ("template", "lines", "masked"),
    [
        (HELPER, "size: 1\npassword: pearl\n", "size: 1\npassword: (hidden 1)\n"),
        (SECRET, "  seed: pearl\ntype: Opaque\n", "  seed: (hidden 1)\ntype: Opaque\n"),
        (SECRET, '  seed: {{ .Values.seed | default "pearl" }}\n', "  seed: (hidden 1)\n"),
        (SECRET, '{{- $seed := "pearl" }}\n', "(hidden 1)\n"),
        (SECRET, 'type: x\n{{- $seed := "pearl" }}\n', 'type: x\n{{- $seed := "(hidden 1)" }}\n'),
        (SECRET, "type: x # was pearl\n", "type: x # (hidden 1)\n"),
        (SECRET, "type: x\n{{/* pearl */}}\n", "type: x\n(hidden 1)\n"),
        (SECRET, "type: x\n{% set a = 'pearl' %}\n", "type: x\n{% set a = '(hidden 1)' %}\n"),
        (SECRET, "  a: {{ default 87654321 .b }}\n", "  a: {{ default (hidden 1) .b }}\n"),
        (HELPER + SECRET.replace("LINES", ""), "a: pearl\nb: true\n", "a: (hidden 1)\nb: true\n"),
        (SECRET, "  a: |\n    pearl\n    opal\n", "  a: |\n    (hidden 1)\n    (hidden 2)\n"),
    ],
)
def test_only_the_secret_values_are_masked(template, lines, masked):
    shown = shown_collision(template, lines)
    assert (shown.upstream, shown.local) == (masked, LOCAL)


@pytest.mark.parametrize(
    "lines",
    [
        'password: {{ .Values.a | default "pearl" }}\n',
        '- name: DB_PASSWORD\n  value: {{ "pearl" | quote }}\n',
        'a: {{ default "pearl" .Values.adminPassword }}\n',
        '{{- define "db.password" -}}\n{{- default "pearl" .Values.a }}\n{{- end }}\n',
    ],
)
def test_a_default_password_is_masked_outside_a_secret(lines):
    assert shown_collision(HELPER, lines).upstream == lines.replace("pearl", "(hidden 1)")
    template = HELPER.replace("LINES", lines)
    shown = Mask().mask_text(template)  # as in a diff, an HTML report and the review page
    assert shown == template.replace("pearl", "(hidden 1)")


def test_masking_a_masked_template_keeps_its_labels():
    line = 'password: {{ .Values.a | default "(hidden 2)" }}\n'
    assert Mask().mask_text(line) == line


@pytest.mark.parametrize(
    "line",
    [
        'password: {{ required "Set the password" .Values.password }}\n',
        '{{- fail "Set either a password or a token" }}\n',
        "a: token " + "word " * 50 + '{{ default "web" .b }}\n',
    ],
)
def test_messages_and_distant_literals_are_shown(line):
    template = HELPER.replace("LINES", line)
    assert Mask().mask_text(template) == template


def test_a_charts_own_error_message_is_not_masked_in_the_output_of_helm():
    line = '{{- fail (printf "choose either %s or password" .Values.a) }}\n'
    assert secret_words([HELPER.replace("LINES", line).encode()]) == set()


def test_a_secret_template_that_is_valid_yaml_is_masked_too():
    line = '  a: {{ .Values.a | default "pearl" }}\n'
    excerpts = Excerpts.of(f"kind: Secret\ndata:\n{line}")
    assert excerpts.mask(line, Mask().label) == "  a: (hidden 1)\n"


def test_other_defaults_are_shown():
    lines = 'useToken: true\nimage: {{ .Values.image | default "web" }}\n'
    assert shown_collision(HELPER, lines).upstream == lines


def test_a_secret_that_is_neither_yaml_nor_a_template_is_hidden_whole():
    shown = shown_collision("kind: Secret\nx: [\ndata:\nLINES", "  a: pearl\n", "  a: opal\n")
    assert (shown.upstream, shown.local) == (HIDDEN, HIDDEN)


@pytest.mark.parametrize(
    "text",
    ["--use-token=true", "env: [{name: USE_TOKEN, value: 'False'}]\n", "ask_password = false\n"],
)
def test_a_boolean_is_no_secret(text):
    assert Mask().mask_text(text) == text


@pytest.mark.parametrize("value", ["true1", "true-pearl", "false pearl", "true,pearl"])
def test_a_password_may_start_like_a_boolean(value):
    assert "hidden" in Mask().mask_text(f"password = {value}\n")
    assert "hidden" in Mask().mask_text(f"password: {value}\n")


def test_masked_lines_keep_their_text_so_that_choose_finds_them_in_the_file():
    sides = Sides("", "  a: pearl\n", "  a: opal\n")
    texts = sides.map(lambda lines: SECRET.replace("LINES", lines).encode())
    merge = merge_trees(texts.map(lambda text: MemoryTree({"a.yaml": text})), policy=Policy())
    (decision,) = (d for d in merge.decisions if d.kind is Kind.COLLISION)
    assert (decision.upstream, decision.local) == (sides.upstream, sides.local)
