"""The layout of a file never changes the merged data, whichever shortcut the merge takes."""

import random

import pytest
import yaml

from tests.package.support import collisions, merge, texts
from tests.support.seeds import seeds

FIELDS = [
    ("metadata", "labels", "version"),
    ("metadata", "labels", "team"),
    ("metadata", "annotations", "role"),
    ("spec", "settings", "size"),
    ("spec", "settings", "color"),
]
KPT_ANNOTATION = {("metadata", "annotations", "internal.kpt.dev/upstream-identifier"): "a|W|n|web"}


def resource(values, *, ends_in_metadata=False):
    data = {"apiVersion": "a/v1", "kind": "W", "metadata": {"name": "web", "namespace": "n"}}
    for (top, parent, key), value in values.items():
        if value:
            data.setdefault(top, {}).setdefault(parent, {})[key] = value
    if ends_in_metadata:
        data["metadata"] = data.pop("metadata")
    return data


def write(values, layout):
    """Write a resource in the layout that a seed stands for."""
    rng = random.Random(layout)
    data = resource(values, ends_in_metadata=rng.random() < 0.5)
    text = yaml.safe_dump(data, sort_keys=False)
    for line in ("  labels:\n", "  annotations:\n", "spec:\n"):
        text = text.replace(line, rng.choice(["", "", "\n", "# note\n"]) + line)
    text = text.removesuffix("\n") + rng.choice(["", "", "\n", "\n\n", "\n...\n", "\n# end"])
    return (rng.choice(["", "---\n"]) + text).replace("\n", rng.choice(["\n", "\n", "\r\n"]))


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(20, default=4))
def test_each_sides_edit_is_in_the_result(seed):
    rng = random.Random(seed)
    for _ in range(40):
        original = {field: rng.choice(["old", "old", None]) for field in FIELDS}
        upstream_field, local_field = rng.sample(FIELDS, 2)
        upstream_edits = {upstream_field: "new"}
        local_edits = rng.choice([{}, {local_field: "mine"}]) | rng.choice([{}, KPT_ANNOTATION])
        layout = rng.random()
        upstream = write(original | upstream_edits, rng.choice([layout, rng.random()]))
        local = write(original | local_edits, layout)
        local = local.replace("metadata:", "metadata: # kpt-merge: n/web")
        sides = [{"web.yaml": text} for text in (write(original, layout), upstream, local)]

        result = merge(*sides)

        merged = yaml.safe_load(texts(sides[2], result)["web.yaml"])
        assert merged == resource(original | upstream_edits | local_edits), sides
        assert all(decision.subject == "comment" for decision in collisions(result))
