"""Which files a function reads, and how its output gets back into them."""

import pytest

from pkgupdate.functions.rendering import render
from pkgupdate.functions.resources import keep_original_formatting, replace_files
from pkgupdate.package.tree import MemoryTree
from tests.support.function_runs import (
    LABEL_STEP,
    kptfile_with,
    krm_resource,
    rendered_files,
    tree_of,
)

OLD = b"kind:   Pod # ours\napiVersion: v1\nmetadata: {name: a}\nsize: 1\n"
REFORMATTED = b"apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\nsize: 2\n"


def test_a_function_skips_plain_and_ignored_files():
    files = {path: krm_resource(path) for path in ("a.yaml", "notes.txt", "ignored.yaml")}
    files |= {"Kptfile": kptfile_with(LABEL_STEP), ".krmignore": "ignored.yaml\n"}
    assert rendered_files(files).keys() - {"Kptfile"} == {"a.yaml"}


def test_a_package_without_functions_has_no_inputs():
    assert render(tree_of({"Kptfile": kptfile_with(), "a.yaml": krm_resource("a")})).inputs == []


def test_replacing_no_files_adds_no_layer_to_the_tree():
    tree = MemoryTree({"a.yaml": OLD})
    assert replace_files(tree, {}) is tree


def test_new_values_are_written_into_the_old_text():
    written = keep_original_formatting(MemoryTree({"a.yaml": OLD}), "a.yaml", REFORMATTED)
    assert written == OLD.replace(b"size: 1", b"size: 2")


@pytest.mark.parametrize(
    ("path", "output"),
    [
        pytest.param("new.yaml", REFORMATTED, id="new file"),
        pytest.param("a.txt", REFORMATTED, id="plain file"),
        pytest.param("a.yaml", b"\x80\x00", id="binary output"),
        pytest.param("a.yaml", REFORMATTED.replace(b"name: a", b"name: b"), id="renamed resource"),
        pytest.param("a.yaml", REFORMATTED + b"---\n" + REFORMATTED, id="added resource"),
    ],
)
def test_output_without_the_same_resources_is_written_as_it_is(path, output):
    tree = MemoryTree({"a.yaml": OLD, "a.txt": OLD})
    assert keep_original_formatting(tree, path, output) == output
