"""Measure what `customize` rules add to an update, and how that grows.

    python benchmarks/customize.py growth [--resources 200] [--runs 3]
    python benchmarks/customize.py real REPOSITORY DIRECTORY OLD NEW NAMESPACE [--runs 3]

`growth` compares a generated package with one of ten times the resources. `real` compares a copy
of DIRECTORY that has a namespace rule and a mirror rule with a plain copy, and with the same
customised copy without its rules. The output has ratios of median CPU times.
"""

from __future__ import annotations

import argparse
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from synthetic import git
from timing import caches, interleaved

PROGRAM = [sys.executable, "-m", "pkgupdate"]
POLICY = """\
apiVersion: pkgupdate.dev/v1alpha1
kind: UpdatePolicy
customize:
  namespaces: {{{namespace}: platform}}
  registries: {{"*": "mirror.example.com/{{registry}}"}}
"""
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web-{number}
  namespace: shop
spec:
  template:
    spec:
      containers:
      - name: web
        image: quay.io/shop/web-{number}:{tag}
"""


def repositories(data: Path) -> tuple[Path, Path]:
    for name in ("up", "use"):
        (data / name).mkdir()
        git(data / name, "init", "-q", "-b", "main")
    return data / "up", data / "use"


def commit(folder: Path, tag: str) -> None:
    git(folder, "add", "-A", "-f")
    git(folder, "commit", "-q", "-m", tag)
    git(folder, "tag", tag)


def fetch(data: Path, upstream: str, folder: str, namespace: str = "") -> None:
    """Fetch v1 into `folder/pkg`, with rules if a namespace is given."""
    parent = data / "use" / folder
    parent.mkdir()
    if namespace:
        (parent / "pkgupdate.yaml").write_text(POLICY.format(namespace=namespace))
    command = [*PROGRAM, "get", f"{data}/up/.git/{upstream}@v1", "pkg"]
    subprocess.run(command, cwd=parent, env=caches(data), check=True, capture_output=True)


def cpu_times(data: Path, runs: int, *folders: str) -> list[float]:
    commit(data / "use", "copies")
    commands = [[*PROGRAM, "update", f"{folder}/pkg@v2"] for folder in folders]
    return [series.median("cpu") for series in interleaved(data, runs, *commands)]


def growth(data: Path, options: argparse.Namespace) -> None:
    up, _ = repositories(data)
    sizes = {"small": options.resources, "large": 10 * options.resources}
    for tag in ("v1", "v2"):
        for name, size in sizes.items():
            (up / name).mkdir(exist_ok=True)
            for start in range(0, size, 10):
                texts = [DEPLOYMENT.format(number=start + n, tag=tag) for n in range(10)]
                (up / name / f"{start}.yaml").write_text("---\n".join(texts))
        commit(up, tag)
    for name in sizes:
        fetch(data, name, name, "shop")
    small, large = cpu_times(data, options.runs, *sizes)
    print(f"{sizes['large']} against {sizes['small']} customised resources: {large / small:.1f}")


def real(data: Path, options: argparse.Namespace) -> None:
    up, use = repositories(data)
    for tag, version in (("v1", options.old), ("v2", options.new)):
        git(up, "rm", "-rq", "--ignore-unmatch", "pkg")
        (up / "pkg").mkdir(exist_ok=True)
        archive = ["git", "-C", options.repository, "archive", f"{version}:{options.directory}"]
        files = subprocess.run(archive, check=True, capture_output=True).stdout
        subprocess.run(["tar", "-x", "-C", up / "pkg"], input=files, check=True)
        commit(up, tag)
    fetch(data, "pkg", "plain")
    for folder in ("rules", "by-hand"):
        fetch(data, "pkg", folder, options.namespace)
    (use / "by-hand/pkgupdate.yaml").unlink()
    kptfile = use / "by-hand/pkg/Kptfile"
    kptfile.write_text(re.sub(r".*pkgupdate.dev/customized.*\n", "", kptfile.read_text()))
    rules, plain, by_hand = cpu_times(data, options.runs, "rules", "plain", "by-hand")
    print(f"with rules: {rules:.2f} s")
    print(f"against a plain copy: {rules / plain:.2f}")
    print(f"against the same copy without its rules: {rules / by_hand:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure the cost of customize rules.")
    commands = parser.add_subparsers(required=True)
    for measure in (growth, real):
        command = commands.add_parser(measure.__name__)
        command.set_defaults(measure=measure)
        command.add_argument("--runs", type=int, default=3)
        if measure is growth:
            command.add_argument("--resources", type=int, default=200)
        else:
            for name in ("repository", "directory", "old", "new", "namespace"):
                command.add_argument(name)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        options.measure(Path(folder), options)


if __name__ == "__main__":
    main()
