"""A kustomization lists the same files after a merge, whichever side writes `./` before them."""

import posixpath
from itertools import product

import pytest
import yaml

from pkgupdate import merge_package
from tests.package.support import resource

# The files of upstream, of local and of the result. The first letter names the file's resource.
CHANGES = {
    "local renames, upstream adds": ("a b c", "a1 b", "a1 b c"),
    "upstream renames, local adds": ("a2 b", "a b c", "a2 b c"),
    "both rename": ("a2 b", "a1 b", "a1 b"),
    "both add the same": ("a b c", "a b c", "a b c"),
    "local deletes": ("a b c", "b", "b c"),
    "upstream deletes": ("b", "a b c", "b c"),
}
KINDS = {"a": "Role", "b": "Service", "c": "ConfigMap"}


def package(names, prefix):
    files = {f"{name}.yaml": resource(name[0], kind=KINDS[name[0]]) for name in names.split()}
    files["kustomization.yaml"] = "resources:\n" + "".join(f"- {prefix}{f}\n" for f in files)
    return {path: text.encode() for path, text in files.items()}


@pytest.mark.integration
@pytest.mark.parametrize("prefixes", list(product(["", "./"], repeat=3)), ids=repr)
@pytest.mark.parametrize("change", CHANGES)
def test_each_file_is_listed_once(change, prefixes):
    upstream, local, wanted = CHANGES[change]
    sides = list(map(package, ("a b", upstream, local), prefixes))
    merged = merge_package(*sides)
    files = sides[2] | {c.path: c.after.content for c in merged.changes if c.after}
    listed = yaml.safe_load(files["kustomization.yaml"])["resources"]
    assert sorted(map(posixpath.normpath, listed)) == [f"{name}.yaml" for name in wanted.split()]
