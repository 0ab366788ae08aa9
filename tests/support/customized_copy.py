"""Manifests and repositories for the tests of `customize` rules."""

import json
from pathlib import Path
from typing import Any

from tests.support.program import Run
from tests.support.upstream_repo import Repo

MIRROR = "mirror.example.com"
NAMESPACE_RULE = "namespaces: {lb: platform}"
MIRROR_RULE = f'registries: {{"*": "{MIRROR}/{{registry}}"}}'
LABEL_RULE = "labels: {example.com/team: net}"


def policy(*rules: str) -> str:
    lines = "".join(f"  {rule}\n" for rule in rules)
    return f"apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\ncustomize:\n{lines}"


def deployment(name: str, image: str, namespace: str = "lb", replicas: int = 1) -> str:
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
  namespace: {namespace}
spec:
  replicas: {replicas}
  selector:
    matchLabels: {{app: {name}}}
  template:
    metadata:
      labels: {{app: {name}}}
    spec:
      containers:
      - name: main
        image: {image}
"""


def config_map(name: str, namespace: str = "lb", value: str = "v") -> str:
    metadata = f"metadata:\n  name: {name}\n  namespace: {namespace}\n"
    return f"apiVersion: v1\nkind: ConfigMap\n{metadata}data:\n  k: {value}\n"


def release(number: int, namespace: str = "lb") -> dict[str, str]:
    """Two Deployments with this release's tag, and one ConfigMap that only this release has."""
    return {
        "controller.yaml": deployment("controller", f"quay.io/lb/controller:v{number}", namespace),
        "speaker.yaml": deployment("speaker", f"lb/speaker:v{number}", namespace),
        "config.yaml": config_map("config", namespace),
        f"only-{number}.yaml": config_map(f"only-{number}", namespace, f"value-{number}"),
    }


class Copy:
    """`upstream` has the package in `m`; `local` has its copy in `p`."""

    def __init__(self, folder: Path, run: Run) -> None:
        self.upstream, self.local, self.run = Repo(folder / "up"), Repo(folder / "use"), run
        self.address = f"file://{self.upstream.path}/.git/m"

    def publish(self, tag: str, files: dict[str, str]) -> None:
        """Make a release with exactly these files."""
        for old in self.upstream.path.glob("m/*"):
            old.unlink()
        self.upstream.commit({f"m/{name}": text for name, text in files.items()}, tag)

    def start(self, *rules: str, releases: int = 2) -> None:
        """Publish releases, and fetch the first below a policy with these rules."""
        for number in range(1, releases + 1):
            self.publish(f"v{number}", release(number))
        self.get(*rules)

    def get(self, *rules: str) -> None:
        if rules:
            self.declare(*rules)
        done = self.run("get", f"{self.address}@v1", "p")
        assert done.code == 0, done.err
        self.local.commit({})

    def declare(self, *rules: str) -> None:
        self.local.commit({"pkgupdate.yaml": policy(*rules)})

    def edit(self, files: str, old: str, new: str) -> None:
        """Replace text in the files that match a glob, and commit."""
        paths = [path for path in Path("p").glob(files) if old in path.read_text()]
        assert paths
        self.local.commit({str(path): path.read_text().replace(old, new) for path in paths})

    def update(self, ref: str, *options: str) -> dict[str, Any]:
        """Update and commit; returns the report."""
        done = self.run("update", f"p@{ref}", "--format", "json", *options)
        assert done.code == 0, done.err
        self.local.commit({})
        return json.loads(done.out)

    def read(self, name: str) -> str:
        return Path("p", name).read_text()

    def namespaces(self) -> set[str]:
        """The values of all `namespace` fields."""
        lines = "".join(path.read_text() for path in Path("p").glob("*.yaml")).splitlines()
        return {line.split()[1] for line in lines if line.startswith("  namespace:")}


def stops(report: dict[str, Any]) -> list[str]:
    """The reasons for which an update needs a person."""
    checks = sorted({warning["check"] for warning in report.get("warnings", ())})
    return checks + ["collision"] * bool(report["summary"]["collision"])
