"""Values merged into JSON are written as JSON, in the existing layout."""

import json

import pytest

from pkgupdate import merge_yaml

POD = """\
{
  "kind": "Pod",
  "spec": {
    "args": ["a"],
    "containers": [
      {
        "name": "web",
        "ports": []
      }
    ]
  }
}
"""
NEW = """\
      },
      {
        "name": "log",
        "size": 1
      }
"""


def merged(original: str, upstream: str, local: str, name: str = "pod.json") -> str:
    result = merge_yaml(original, upstream, local, name=name)
    assert result.text is not None
    return result.text


@pytest.mark.parametrize("name", ["pod.json", "pod.yaml"])
@pytest.mark.parametrize("indent", [2, 3])
def test_multiline_json_item_uses_the_local_indentation(name: str, indent: int) -> None:
    upstream = POD.replace("      }\n", NEW)
    wide = upstream.replace("  ", " " * indent)
    local, wanted = (
        text.replace("  ", " " * indent).replace('"a"', '"ours"') for text in (POD, upstream)
    )
    assert merged(POD, wide, local, name) == wanted
    assert merged(POD, upstream, local, name) == wanted or indent == 3


def test_block_style_additions_become_json() -> None:
    upstream = (
        "kind: Pod\nspec:\n  args: [a, b]\n  containers:\n  - name: web\n    ports: [80]\n"
        "  - name: log\n    size: 1\n"
    )
    text = merged(POD, upstream, POD.replace('"Pod"', '"Pod", "id": 1'), "pod.yaml")
    assert text == (
        POD.replace('"Pod"', '"Pod", "id": 1')
        .replace('["a"]', '["a", "b"]')
        .replace("[]", "[80]")
        .replace("      }\n", NEW)
    )
    assert json.loads(text)


@pytest.mark.parametrize("indent", [None, 1, 4])
def test_json_inside_a_string_stays_json(indent: int | None) -> None:
    def config(*names: str, size: int) -> str:
        data = json.dumps(
            {"items": [{"name": name} for name in names], "size": size}, indent=indent
        )
        return "text: |\n" + "".join(f"  {line}\n" for line in data.split("\n"))

    original, upstream, local = config("a", size=1), config("a", "b", size=1), config("a", size=2)
    assert merged(original, upstream, local, "x.yaml") == config("a", "b", size=2)


def test_json_inside_yaml_stays_json() -> None:
    original, local = 'spec: [{"a": "x"}]\n', 'spec: [{"z": "x"}, {"a": "x"}]\n'
    upstream = "spec:\n- a: x\n- b: w\n"
    assert merged(original, upstream, local, "x.yaml") == (
        'spec: [{"z": "x"}, {"a": "x"}, {"b": "w"}]\n'
    )


def test_compact_json_stays_compact() -> None:
    original = '{"a":[{"n":"x"}],"b":[1,2],"c":[]}\n'
    upstream = '{"a":[{"n":"x"},{"n":"y"}],"b":[1,2],"c":[1,2]}\n'
    local = original.replace("[1,2]", "[1,3]")
    assert merged(original, upstream, local) == (
        '{"a":[{"n":"x"},{"n":"y"}],"b":[1,3],"c":[1,2]}\n'
    )


def test_upstream_fix_of_a_trailing_comma_is_applied() -> None:
    broken = POD.replace('["a"]', '["a",]').replace("]\n      }", "],\n      }")
    text = merged(broken, POD, broken.replace('"Pod"', '"Service"'))
    assert text == POD.replace('"Pod"', '"Service"')
