"""Which new lines of a template count as a privilege."""

import json

import pytest

from tests.support.releases import privilege_findings, resource

CRD = json.dumps(resource("CustomResourceDefinition", "kettles.tea.example.com", None))
ROLE = """\
{{- if .Values.rbac }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}
rules:
"""


def wildcard(group="tea.example.com", plural="kettles"):
    return f'- apiGroups: ["{group}"]\n  verbs: ["*"]\n  resources:\n  - {plural}\n'


def words(old_rules, new_rules):
    old, new = ({"crd.json": CRD, "role.yaml": ROLE + rules} for rules in (old_rules, new_rules))
    return [finding.message for finding in privilege_findings(old, new)]


@pytest.mark.parametrize("rest", ["", "{{- end }}\n---\n", "{{- end }}\n- verbs: [get]\n"])
def test_a_literal_wildcard_on_an_own_crd_is_no_privilege(rest):
    assert not words(rest, wildcard() + rest)


@pytest.mark.parametrize(
    "rules",
    [
        pytest.param(wildcard(plural="cups"), id="a different resource"),
        pytest.param(wildcard(group="apps"), id="a different group"),
        pytest.param(wildcard(group="{{ .Values.group }}"), id="a value gives the group"),
        pytest.param(wildcard() + "  - {{ .Values.more }}\n", id="a value gives a resource"),
        pytest.param(wildcard() + "{{- if .Values.a }}\n  - cups\n", id="a condition adds one"),
        pytest.param(wildcard() + "\n# more\n  - cups\n", id="one follows a comment"),
        pytest.param(wildcard() + "{{ toYaml .Values.more }}\n", id="any text may follow"),
        pytest.param(wildcard() + wildcard(plural="cups"), id="a second rule"),
        pytest.param('- verbs: ["*"\n', id="invalid YAML"),
    ],
)
def test_a_wildcard_that_may_reach_further_is_reported(rules):
    assert words("", rules) == ['a template with new sensitive lines ("*")']


def test_a_wildcard_that_leaves_an_own_crd_is_new():
    assert words(wildcard(), wildcard(group="apps"))
