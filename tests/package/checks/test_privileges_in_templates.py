"""Which new lines of a template may grant a privilege."""

import pytest

from pkgupdate.package.checks.privileges.templates import new_template_words
from pkgupdate.package.checks.privileges.versions import Versions
from pkgupdate.package.model.manifests import split_manifests
from tests.package.support import resource

CRD = resource(
    "widgets.example.org",
    "spec:\n  group: example.org\n  names: {kind: Widget, plural: widgets}\n",
    kind="CustomResourceDefinition",
    version="apiextensions.k8s.io/v1",
)
HEAD = "{{- if .Values.enabled }}\n" + resource("web", "rules:\n", kind="ClusterRole")
OWN_RULE = "- apiGroups: [example.org]\n  verbs: ['*']\n  resources:\n  - widgets\n"
END = "{{- end }}\n"


def words(old, new):
    before, after = (split_manifests("templates/a.yaml", text) for text in (old, new))
    versions = Versions(before, after, lambda: split_manifests("crds/a.yaml", CRD))
    return new_template_words(before, after, versions, {}).get("templates/a.yaml", [])


@pytest.mark.parametrize(
    ("lines", "is_reported"),
    [
        pytest.param(OWN_RULE, False, id="on the package's own CRD"),
        pytest.param(OWN_RULE + END, False, id="before the end of a condition"),
        pytest.param(OWN_RULE + "  {{- end }}\n", False, id="before an indented statement"),
        pytest.param(OWN_RULE + "- apiGroups: [apps]\n", False, id="before a further rule"),
        pytest.param(OWN_RULE.replace("example.org", "apps"), True, id="on a different group"),
        pytest.param(OWN_RULE + "  - gadgets\n", True, id="also on a different resource"),
        pytest.param(OWN_RULE + "  - {{ .Values.more }}\n", True, id="a value adds a resource"),
        pytest.param(
            OWN_RULE + "{{- if .Values.more }}\n  - gadgets\n" + END,
            True,
            id="a condition adds a resource",
        ),
        pytest.param(
            OWN_RULE + "# more\n{{ toYaml .Values.more | indent 2 }}\n",
            True,
            id="a tag may continue it after a comment",
        ),
        pytest.param(
            "- verbs: ['*', '{{ .verb }}']\n  apiGroups: [example.org]\n  resources: [widgets]\n",
            True,
            id="a tag in its first line",
        ),
        pytest.param("- verbs: ['*']\n", True, id="its resources are unknown"),
    ],
)
def test_a_wildcard_is_harmless_only_in_a_literal_rule_for_an_own_crd(lines, is_reported):
    assert words(HEAD, HEAD + lines) == (["'*'"] if is_reported else [])


@pytest.mark.parametrize(
    ("old", "new", "reported"),
    [
        pytest.param("", "hostPID: {{ .Values.pid }}\n", ["hostPID:"], id="a value decides"),
        pytest.param("", "hostPID: false # never\n", [], id="switched off"),
        pytest.param("hostPID: true\n", "  hostPID: true\n", [], id="only indented"),
        pytest.param("hostPID: true\n", "hostPID: true\n" * 2, ["hostPID:"], id="a second one"),
    ],
)
def test_only_a_new_line_that_may_switch_it_on_counts(old, new, reported):
    assert words(HEAD + old, HEAD + new) == reported


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(resource("web", "data:\n  hostPID: '{{ a }}'\n"), id="valid YAML"),
        pytest.param("{{- if .Values.a }}\nSet hostPID: true\n" + END, id="no resource"),
        pytest.param("kind: [\nhostPID: true\n", id="no template"),
    ],
)
def test_other_files_are_not_searched(text):
    assert words("", text) == []
