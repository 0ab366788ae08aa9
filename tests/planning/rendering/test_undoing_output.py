"""`render_once` takes out what a pipeline generated, moved or removed, and writes it only once."""

import pytest
import yaml

from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.planning.rendering.render_once import render_once, without_output
from pkgupdate.planning.rendering.rendered_version import RenderedVersion
from tests.support.extras import needs_starlark
from tests.support.function_runs import kptfile_with, krm_resource, tree_of

pytestmark = [
    needs_starlark,
    pytest.mark.usefixtures("processes"),
]

RENDER = RenderSettings(built_in_only=True)
EACH = """\
items = ctx.resource_list["items"]
for r in [r for r in items if "size" in r.get("data", {})]:
  meta = r["metadata"]
"""
GROW = EACH + '  r["data"]["size"] += "+"'
MOVE = EACH + '  meta["annotations"]["config.kubernetes.io/path"] = "moved.yaml"'
REMOVE = EACH + '  items.remove(r)\n  items.append(dict(r, metadata={"name": "z"}, data={}))'
COPY = EACH + '  items.append(dict(r, metadata={"name": meta["name"] + "-copy"}))'


def sized(name, size="s"):
    return krm_resource(name, data={"size": size})


def package(source, **resources):
    step = {"image": "starlark:v0.5.0", "configMap": {"source": source}}
    files = {f"{name}.yaml": data for name, data in resources.items()}
    return tree_of(files | {"Kptfile": kptfile_with(step)})


def sizes(tree):
    """Return the size of each resource, by its file and name."""
    return {
        (path, data["metadata"]["name"]): data["data"].get("size")
        for path in tree.entries.keys() - {"Kptfile"}
        for data in yaml.safe_load_all(tree.read(path))
    }


@pytest.mark.parametrize(
    "source", [GROW, MOVE, REMOVE, COPY], ids=["grow", "move", "remove", "copy"]
)
def test_files_get_the_output_once_whether_or_not_they_had_it(source):
    version = RenderedVersion.render(package(source, a=sized("a")), RENDER)
    assert sizes(version.tree) != sizes(version.source)
    for files in (version.source, version.tree):
        once = render_once(files, version, RENDER)
        assert (sizes(once.tree), list(once.unsafe)) == (sizes(version.tree), [])


@pytest.mark.parametrize("source", [REMOVE, COPY], ids=["remove", "copy"])
def test_without_output_gives_the_resources_as_fetched(source):
    version = RenderedVersion.render(package(source, a=sized("a")), RENDER)
    assert sizes(without_output(version.tree, version)) == sizes(version.source)


def test_a_local_resource_is_not_copied_if_each_run_would_copy_the_copy():
    files = package(COPY, own=sized("own"))
    once = render_once(files, RenderedVersion(package(COPY)), RENDER)
    assert sizes(once.tree) == sizes(files)
    assert [(r.resource.identity.name, r.steps) for r in once.unsafe] == [("own-copy", "starlark")]


def test_a_resource_in_a_different_file_matches_only_if_it_is_the_only_one():
    version = RenderedVersion.render(package(GROW, a=sized("a")), RENDER)
    moved = package(GROW, b=sized("a", "s+"))
    assert sizes(without_output(moved, version)) == {("b.yaml", "a"): "s"}
    twice = package(GROW, b=sized("a", "s+"), c=sized("a", "s+"))
    assert sizes(without_output(twice, version)) == sizes(twice)


def test_a_resource_that_was_renamed_by_hand_matches_by_its_merge_comment():
    version = RenderedVersion.render(package(GROW, a=sized("a")), RENDER)
    renamed = yaml.safe_dump(sized("b", "s+")).replace("metadata:", "metadata: # kpt-merge: /a")
    assert sizes(without_output(package(GROW, a=renamed), version)) == {("a.yaml", "b"): "s"}
