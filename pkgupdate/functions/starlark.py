"""The function starlark: give a script its resources, and put its output back into files."""

import json
import os
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from posixpath import join, normpath
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import map_at_path
from pkgupdate.document.values import from_plain
from pkgupdate.document.write.render import block_lines
from pkgupdate.functions.failures import InvalidConfig, ScriptFailed, Unsupported
from pkgupdate.functions.requirements import missing_starlark
from pkgupdate.functions.resources import FileResource, Resources
from pkgupdate.functions.starlark_process import OUT_OF_TIME
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.functions import owning_package_directory
from pkgupdate.kptfile.selectors import identifying_fields
from pkgupdate.package.model.sources import path_in
from pkgupdate.patch.json_values import Data, Map, json_type
from pkgupdate.patch.kubernetes_data import resource_identity
from pkgupdate.settings.policy_file import is_policy_file

MAX_SECONDS: Final = 30
MAX_BYTES: Final = 1 << 30
_PATHS: Final = ("internal.config.kubernetes.io/path", "config.kubernetes.io/path")
_INDEXES: Final = ("internal.config.kubernetes.io/index", "config.kubernetes.io/index")
_ID: Final = "internal.config.kubernetes.io/id"
_START: Final = (
    "import sys; sys.path[:] = sys.argv[1:]; "
    "from pkgupdate.functions.starlark_process import main; main()"
)
_NEEDED_BY_PYTHON: Final = ("LD_LIBRARY_PATH", "PYTHONHOME")


def run_script(
    config: Map, items: Sequence[FileResource], resources: Resources, directory: str
) -> Resources:
    """Run a script of the package in `directory` on some items, and return all resources.

    Raises InvalidConfig, ScriptFailed, or Unsupported before it changes any item.
    """
    source = config.get("source") or map_at_path(config, "data").get("source")
    if not source or not isinstance(source, str):
        raise InvalidConfig("it has no source")
    if extra := missing_starlark():
        raise Unsupported(f"it needs {extra}")
    items = [item for item in items if not is_policy_file(item.path)]
    inputs = {str(number): item for number, item in enumerate(items)}
    kptfiles = {item.path for item in resources.items if is_kptfile(item.path)}
    # The version of a package that is being rendered need not have the step's Kptfile.
    kptfiles.add(path_in(directory, KPTFILE))
    packages = {n: owning_package_directory(item.path, kptfiles) for n, item in inputs.items()}
    sent = {n: _with_location(item, n, packages[n]) for n, item in inputs.items()}
    resource_list = {
        "apiVersion": "config.kubernetes.io/v1",
        "kind": "ResourceList",
        "items": list(sent.values()),
        "functionConfig": config,
    }
    limits = {"parent": os.getpid(), "max_bytes": MAX_BYTES, "max_seconds": MAX_SECONDS}
    request = {"source": source, "resource_list": resource_list, **limits}
    answer = json.loads(_interpret(json.dumps(request)))
    if "unsupported" in answer:
        raise Unsupported(answer["unsupported"])
    if "failure" in answer:
        raise ScriptFailed(answer["failure"])
    outputs = answer["items"]
    if not isinstance(outputs, list) or not all(resource_identity(map_at_path(o)) for o in outputs):
        raise ScriptFailed("the script must leave `items` a list of resources")
    return _write_outputs(
        outputs, inputs, sent, resources, defaultdict(lambda: directory, packages)
    )


@lru_cache(maxsize=32)  # one update renders the same files several times
def _interpret(request: str) -> bytes:
    """A process of its own can be stopped at any point, and has none of the user's tokens."""
    environment = {name: os.environ[name] for name in _NEEDED_BY_PYTHON if name in os.environ}
    environment["GOMEMLIMIT"] = str(MAX_BYTES * 3 // 4)  # collect garbage before it counts
    try:
        return subprocess.run(
            [sys.executable, "-P", "-c", _START, *sys.path],
            input=request.encode(),
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,  # a crash report may quote Secrets
            env=environment,
            check=True,
        ).stdout
    except subprocess.CalledProcessError as error:
        if error.returncode == OUT_OF_TIME:
            spent = f"{MAX_SECONDS} seconds of CPU time"
            raise ScriptFailed(f"the script needs more than {spent}") from None
        limit = f"{MAX_BYTES >> 20} MiB of memory"
        raise ScriptFailed(
            f"the interpreter crashed, or needs more than {limit} for data or recursion"
        ) from None


def _with_location(item: FileResource, number: str, directory: str) -> Map:
    """Annotate an item as kpt does, with its path in its own package. Scripts count on that."""
    data = item.read()
    location = dict.fromkeys(_PATHS, item.path.removeprefix(f"{directory}/"))
    location |= dict.fromkeys(_INDEXES, str(item.index)) | {_ID: number}
    annotations = map_at_path(data, "metadata", "annotations") | location
    return data | {"metadata": map_at_path(data, "metadata") | {"annotations": annotations}}


def _remove_location(output: Map, old: Map) -> None:
    """Undo `_with_location`. `old` is the resource in the file, which may have such annotations."""
    metadata, old_metadata = map_at_path(output, "metadata"), map_at_path(old, "metadata")
    annotations, stored = (map_at_path(data, "annotations") for data in (metadata, old_metadata))
    for key in (*_PATHS, *_INDEXES, _ID):
        if key in stored:
            annotations[key] = stored[key]
        else:
            annotations.pop(key, None)
    if not annotations:
        metadata.pop("annotations", None)
        if not stored and "annotations" in old_metadata:
            metadata["annotations"] = old_metadata["annotations"]
    if not metadata:
        output.pop("metadata", None)


def _restore_formatting(output: Map, old: Map) -> None:
    """Give unchanged values such as 0644, 1.10 and `off` the formatting back that JSON drops."""
    stored = defaultdict(list)
    for path, parent, key in _scalar_fields(old):
        stored[path, parent[key]].append(parent[key])
    for path, parent, key in _scalar_fields(output):
        value = parent[key]
        if originals := stored[path, value]:
            parent[key] = originals.pop(0)
        elif isinstance(value, float) and value.is_integer():
            parent[key] = int(value)  # as in kpt, so that `6 / 2` is valid for `replicas`


def _scalar_fields(data: Data, path: str = "") -> Iterator[tuple[str, Data, str | int]]:
    """Yield each number's or string's path, parent and key. Items may move, so without indexes."""
    for key, value in data.items() if isinstance(data, dict) else enumerate(data):
        field = f"{path}.{key}" if isinstance(data, dict) else path
        if isinstance(value, dict | list):
            yield from _scalar_fields(value, field)
        elif isinstance(value, str) or json_type(value) in (int, float):
            yield field, data, key


def _output_path(output: Map, old_path: str, directory: str) -> str:
    """Return the file that the script asks for, else the item's own, else kpt's default."""
    annotations = map_at_path(output, "metadata", "annotations")
    paths = [str(annotations[key]) for key in _PATHS if annotations.get(key)]
    if not paths and not old_path:
        own = identifying_fields(output)
        paths = [join(own["namespace"], f"{own['kind'].lower()}_{own['name']}.yaml")]
    in_package = (join(directory, normpath(path)) for path in paths)
    return next((path for path in in_package if path != old_path), old_path)


def _reject_change_to_updates(path: str, old: Map, new: Map) -> None:
    """Upstream's code must not weaken the package's policy, or redirect its next update."""
    if is_policy_file(path):
        raise ScriptFailed(f"a script cannot write the policy file {path}")
    if is_kptfile(path):
        for key in ("upstream", "upstreamLock"):
            if old.get(key) != new.get(key):
                raise ScriptFailed(f"a script cannot change `{key}` in {path}")


def _write_outputs(
    outputs: list[Map],
    inputs: dict[str, FileResource],
    sent: dict[str, Map],
    resources: Resources,
    packages: Mapping[str, str],
) -> Resources:
    """packages: the directory that a path is relative to, by the id that an output has."""
    identities = {number: resource_identity(data) for number, data in sent.items()}
    remaining = set(map(resource_identity, outputs))
    dropped, added = dict(inputs), []
    for output in outputs:
        identity = resource_identity(output)
        number = str(map_at_path(output, "metadata", "annotations").get(_ID))
        if number in dropped and json.dumps(output) == json.dumps(sent[number]):
            del dropped[number]  # a script leaves most resources alone
            continue
        directory = packages[number]
        is_renamed = number in dropped and identities[number] not in remaining
        if not is_renamed and identities.get(number) != identity:
            # A generated resource replaces that of the last run, so rendering twice is safe.
            twins = [key for key in inputs if identities[key] == identity]
            number = max(twins, key=lambda key: key in dropped, default="")
        item = inputs.get(number)
        path = _output_path(output, item.path if item else "", directory)
        old = item.read() if item else {}
        _remove_location(output, old)
        _restore_formatting(output, old)
        _reject_change_to_updates(path, old, output)
        if item and item.path == path:
            dropped.pop(number, None)
        else:
            text = item.document.text if item else "\n".join([*block_lines(from_plain(output)), ""])
            origin = item.origin if item else None
            item = FileResource(path, 0, Document(text, name=path), origin=origin)
            added.append(item)
        item.write(output)
    removed = [item for item in dropped.values() if not is_kptfile(item.path)]
    return resources.with_documents(added, removed) if added or removed else resources
