"""The Applications that an ApplicationSet generates."""

import pytest

from pkgupdate.builds.deployers.argo_generators import generated_applications

PATHS = ["apps/db/a.yaml", "apps/My_Web/deep/a.yaml", "apps/a.yaml"]


def listed(*elements, **fields):
    return {"list": {"elements": list(elements), **fields}}


def folders(path="apps/*", *others, **fields):
    return {"git": {"directories": [{"path": path}, *others], **fields}}


def matrix(*generators):
    return {"matrix": {"generators": list(generators)}}


CLUSTERS = {"clusters": {}}
ONLY_B = {"selector": {"matchLabels": {"a": "b"}}}
# A question mark follows a guess.
CASES = {
    "elements": (listed({"a": "x"}, {"a": 1}), "{{a}}", ["x", "1"]),
    "no element": (listed(), "x", []),
    "nested values": (listed({"a": {"b": ["x"]}}), "{{ index .a.b 0 }}", ["x"]),
    "elements from a template": (listed(elementsYaml="{{ .all }}"), "{{a}}", ["{{a}}"]),
    "a function": (listed({"a": "x"}), "{{ .a | upper }}", ["{{ .a | upper }}"]),
    "a selector": (listed({"a": "b"}, {"a": "c"}) | ONLY_B, "{{a}}", ["b"]),
    "a selector of unknown values": (CLUSTERS | ONLY_B, "x", ["x?"]),
    "its own template": (listed({"a": "x"}, template={"path": "own/{{a}}"}), "y", ["own/x"]),
    "an empty field there": (listed({"a": "x"}, template={"path": ""}), "y", ["y"]),
    "folders": (folders(), "{{ .path.path }}", ["apps/My_Web", "apps/db"]),
    "exclusion": (folders("*/*", {"path": "*/[^d]*", "exclude": True}), "{{path}}", ["apps/db"]),
    "normalized": (folders(), "{{path.basenameNormalized}}", ["my-web", "db"]),
    "segments": (folders("*/db"), "{{path[0]}}-{{index .path.segments 1}}", ["apps-db"]),
    "a prefix": (folders("*/db", pathParamPrefix="p"), "{{p.path}}", ["apps/db"]),
    "values": (folders("*/db", values={"v": "{{path}}/x"}), "{{values.v}}", ["apps/db/x"]),
    "a matrix": (matrix(listed({"a": "db"}), folders("*/{{a}}")), "{{a}}:{{path}}", ["db:apps/db"]),
    "for each cluster": (matrix(CLUSTERS, folders("*/db")), "{{path}}", ["apps/db"]),
    "an open pattern": (matrix(CLUSTERS, folders("{{name}}/db")), "{{path}}", ["apps/db?"]),
    "a merge": ({"merge": {"generators": [folders("*/db"), CLUSTERS]}}, "{{path}}", ["apps/db?"]),
    "malformed": ({"git": 1, "matrix": {"generators": "x"}}, "{{a}}", ["{{a}}"]),
}


@pytest.mark.parametrize(("generator", "path", "expected"), CASES.values(), ids=CASES)
def test_the_template_gets_the_generators_parameters(generator, path, expected):
    spec = {"generators": [generator], "template": {"path": path}}
    generated = generated_applications(spec, PATHS)
    assert [app["path"] + ("?" if p.is_guess else "") for app, p in generated] == expected
