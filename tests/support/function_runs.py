"""Render a small package in memory. A file is given as text, or as the data of one resource."""

import pytest
import yaml

from pkgupdate.errors import PackageError
from pkgupdate.functions.rendering import render
from pkgupdate.package.tree import MemoryTree

LABEL_STEP = {"image": "set-labels:v0.2.0", "configMap": {"team": "web"}}


def krm_resource(name, kind="ConfigMap", version="v1", metadata=(), **fields):
    head = {"apiVersion": version, "kind": kind, "metadata": {"name": name, **dict(metadata)}}
    return head | fields


def kptfile_with(*mutators, validators=(), **fields):
    pipeline = {"mutators": list(mutators), "validators": list(validators)}
    return krm_resource("shop", "Kptfile", "kpt.dev/v1", pipeline=pipeline, **fields)


def tree_of(files):
    texts = {
        p: file if isinstance(file, str) else yaml.safe_dump(file) for p, file in files.items()
    }
    return MemoryTree({path: text.encode() for path, text in texts.items()})


def rendered_files(files, **options):
    """Return the data of each file that rendering changes."""
    changes = render(tree_of(files), **options).changes
    return {change.path: yaml.safe_load(change.after.content) for change in changes}


def render_error(files, **options):
    with pytest.raises(PackageError) as caught:
        render(tree_of(files), **options)
    return caught.value
