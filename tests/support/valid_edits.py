"""Resources and their edits, from testdata/valid-edits.yaml."""

import json
from pathlib import Path

import yaml

EDITS = Path(__file__).parents[2] / "testdata" / "valid-edits.yaml"


def edited(topic, edit):
    """Apply `{path: value}` to a topic's resource. Null deletes; the step `+` appends."""
    resource = json.loads(json.dumps({"metadata": {"name": "web"}} | topic["base"]))
    for path, value in json.loads(json.dumps([*topic.get("with", {}).items(), *edit.items()])):
        *steps, last = f"{topic.get('at', '')}.{path}".strip(".").split(".")
        node = resource
        for step in steps:
            node = node[int(step)] if isinstance(node, list) else node.setdefault(step, {})
        key = int(last) if last.isdigit() else last
        if key == "+":
            node.append(value)
        elif value is None:
            del node[key]
        else:
            node[key] = value
    return resource


def dump(resource):
    return yaml.dump(resource, Dumper=getattr(yaml, "CSafeDumper", yaml.SafeDumper))
