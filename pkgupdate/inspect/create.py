"""Initialize a package, as `kpt pkg init` does."""

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from pkgupdate.errors import Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.planning.checkout import content_for_checkout
from pkgupdate.util.file_names import YAML_SUFFIXES

_LOCAL_CONFIG = {"config.kubernetes.io/local-config": "true"}
_CONTEXT_FILE = "package-context.yaml"
_README = """\
# {name}

{description}

## Use

Fetch the package, edit it, and merge later versions:

```
pkgupdate get REPO.git/DIRECTORY@VERSION {name}
pkgupdate update {name}@NEW_VERSION
```

List its resources: `pkgupdate tree {name}`
"""


def create_package(
    root: Path, *, description: str, keywords: Sequence[str] = (), site: str = ""
) -> dict[str, bool]:
    """Create the folder (but not its parent) and any missing package files.

    Returns whether each file was written; none is overwritten. Raises PackageError `init-failed`.
    """
    name = root.resolve().name
    info = {"site": site, "description": description, "keywords": list(keywords)}
    try:
        root.mkdir(exist_ok=True)
        return {
            file: _write_new_file(root / file, text)
            for file, text in _initial_files(name, description, info)
        }
    except OSError as e:
        raise PackageError(
            "init-failed",
            f"cannot make {root} a package",
            where=Location(str(e.filename or root)),
            why=e,
        ) from e


def is_repository_with_manifests(folder: Path) -> bool:
    """Return whether a folder is the root of a Git repository with YAML outside hidden folders."""
    if not (folder / ".git").exists():
        return False
    for _, folders, files in os.walk(folder):
        folders[:] = [name for name in folders if not name.startswith(".")]
        if any(name.endswith(YAML_SUFFIXES) and not name.startswith(".") for name in files):
            return True
    return False


def _initial_files(
    name: str, description: str, info: Mapping[str, Any]
) -> Iterator[tuple[str, str]]:
    """Yield the name and content of each file, with the same data that kpt writes."""
    kptfile = {
        "apiVersion": "kpt.dev/v1",
        "kind": "Kptfile",
        "metadata": {"name": name, "annotations": _LOCAL_CONFIG},
        "info": {key: value for key, value in info.items() if value},
    }
    context = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "kptfile.kpt.dev", "annotations": _LOCAL_CONFIG},
        "data": {"name": "example"},
    }
    yield KPTFILE, _dump_yaml(kptfile)
    yield "README.md", _README.format(name=name, description=description)
    yield _CONTEXT_FILE, _dump_yaml(context)


def _dump_yaml(data: Mapping[str, Any]) -> str:
    import yaml

    class Dumper(yaml.SafeDumper):
        """Expands aliases and prefers double quotes, as kpt does."""

        def ignore_aliases(self, data: Any) -> bool:
            return True

        def represent_text(self, text: str) -> yaml.Node:
            node = self.represent_str(text)
            if yaml.safe_load(node.value) != text:
                node.style = '"'
            return node

    Dumper.add_representer(str, Dumper.represent_text)
    return yaml.dump(data, Dumper=Dumper, sort_keys=False, allow_unicode=True, width=1000)


def _write_new_file(path: Path, text: str) -> bool:
    content = content_for_checkout(path, text.encode())
    try:
        with path.open("xb") as file:
            file.write(content)
    except FileExistsError:
        return False
    return True
