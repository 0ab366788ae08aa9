"""Keys and scalars know their line, in every form that a team writes."""

import pytest

from pkgupdate.builds.search.located_data import embedded_documents, located_documents
from pkgupdate.references.fields import field_values

CASES = {
    "second document": ("a: 1\n---\n# note\npath: web\n", 4),
    "CRLF and a byte order mark": ("\ufeffa: 1\r\npath: web\r\n", 2),
    "merge key": ("a: &a\n  name: x\n  path: web\nb:\n  <<: *a\n", 3),
    "template": ("{{- if .A }}\n{{/* a\nb */}}\nname: {{ .B }}\npath: web\n{{- end }}\n", 5),
    "else branch": ("{{- if .A }}\npath: db\n{{- else }}\npath: web\n{{- end }}\n", 4),
    "invalid YAML": ("a: [\n  - path: 'web' # note\n", 2),
    "invalid YAML with CRLF": ("a: [\r\n  - path: web\r\n", 2),
}


@pytest.mark.parametrize(("text", "line"), CASES.values(), ids=CASES)
def test_a_value_has_its_line(text, line):
    values = field_values(located_documents("a.yaml", text), "**.path")
    assert {(value.file, value.line) for value in values if value == "web"} == {("a.yaml", line)}


def test_false_stays_false():
    assert located_documents("a.yaml", "exclude: false\n") == [{"exclude": False}]


def test_a_map_inherits_only_the_keys_that_it_lacks():
    (data,) = located_documents("a.yaml", "a: &a {x: 1, y: 1}\nb: {x: 2, <<: [*a]}\n")
    assert data["b"] == {"x": "2", "y": "1"}


@pytest.mark.parametrize(("text", "line"), [("|\n  a: 1\n  b: 2\n", 4), ('"a: 1\\nb: 2"\n', 2)])
def test_embedded_yaml_has_the_lines_of_its_file(text, line):
    (data,) = located_documents("a.yaml", f"# note\nvalues: {text}")
    assert embedded_documents(data["values"])[0]["b"].line == line
