"""Moves into one file and Helm's comments do not hide the edits of a saved chart."""

from pkgupdate.inspect.differences import difference_lines, summarize_differences
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from tests.support.forks import config_map


def differences(before, after):
    def tree(files):
        return MemoryTree({p: FileState.whole(FileKind.FILE, t.encode()) for p, t in files.items()})

    return diff_trees(tree(before), tree(after))


def test_values_come_first_and_layout_is_only_counted():
    rendered = {f"{name}.yaml": config_map(name, size=name) for name in "abcd"}
    saved = "".join(f"---\n# Source: x/templates/{p}\n{text}" for p, text in rendered.items())
    saved = saved.replace("size: d", "size: large").replace("b.yaml\n", "b.yaml\n# ours\n")
    found = differences(rendered, {"all.yaml": saved})
    heading, value, comment, moves, comments = difference_lines(found)
    assert heading == "all.yaml ConfigMap/d" and "large" in value and "# ours" in comment
    assert moves == "> 4 resources moved to all.yaml" and "`# Source:` comments" in comments
    assert summarize_differences(found).startswith("2 differences in 2 resources, and ")
