"""Measure `update --render` against one `render` of the same copy.

    python benchmarks/rendering.py [--resources 100] [--runs 3]
    python benchmarks/rendering.py --real REPOSITORY DIRECTORY OLD NEW [--runs 3]

The copy is rendered and committed. The team has a step of its own and has edited a resource, so the
update can reuse no render. Both commands start from a duplicate of that copy, with empty caches:

    pkgupdate render shop                              the old version, rendered again
    pkgupdate update shop@NEW --render --no-build      includes the fetch from a local repository

The output is the ratio of median CPU times, including child processes. It fails above `MAX_RATIO`.
"""

from __future__ import annotations

import argparse
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml
from synthetic import git
from timing import caches, interleaved

MAX_RATIO = 5
PROGRAM = [sys.executable, "-m", "pkgupdate"]
KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: shop
pipeline:
  mutators:
  - {image: "set-namespace:v0.4.1", configMap: {namespace: shop}}
  - image: starlark:v0.5.0
    configMap:
      source: |
        for r in ctx.resource_list["items"]:
          if r["kind"] == "Deployment":
            for c in r["spec"]["template"]["spec"]["containers"]:
              c["image"] = "mirror.example/" + c["image"]
"""
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web-{number}
  namespace: example
spec:
  template:
    spec:
      containers:
      - name: web
        image: shop/web-{number}:{tag}
"""
OWN_STEP = {"image": "set-annotations:v0.1.4", "configMap": {"team": "blue"}}


def generate_upstream(folder: Path, resources: int) -> None:
    """Release two versions, which differ in every tenth image."""
    (folder / "shop").mkdir(parents=True)
    git(folder, "init", "-q", "-b", "main")
    (folder / "shop/Kptfile").write_text(KPTFILE)
    for tag, step in (("v1.0.0", 1), ("v1.0.1", 10)):
        for number in range(0, resources, step):
            text = DEPLOYMENT.format(number=number, tag=tag)
            (folder / f"shop/web-{number}.yaml").write_text(text)
        git(folder, "add", "-A")
        git(folder, "commit", "-qm", tag)
        git(folder, "tag", tag)


def deploy(data: Path, address: str) -> None:
    """Fetch the package, add a step, render it, and edit a Deployment."""
    use = data / "use"
    use.mkdir()
    git(use, "init", "-q", "-b", "main")

    def run(*words: str) -> None:
        command = [*PROGRAM, *words]
        subprocess.run(command, cwd=use, env=caches(data), check=True, stdout=subprocess.DEVNULL)

    run("get", address, "shop", "--for-deployment")
    kptfile = yaml.safe_load((use / "shop/Kptfile").read_text())
    kptfile["pipeline"]["mutators"].append(OWN_STEP)
    (use / "shop/Kptfile").write_text(yaml.safe_dump(kptfile, sort_keys=False))
    run("render", "shop")
    edited = next(f for f in sorted(use.rglob("*.yaml")) if "\nkind: Deployment" in f.read_text())
    edited.write_text(edited.read_text().replace("\nspec:\n", "\nspec:\n  paused: true\n", 1))
    git(use, "add", "-A")
    git(use, "commit", "-qm", "deploy")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--resources", type=int, default=100)
    parser.add_argument("--real", nargs=4, metavar=("REPOSITORY", "DIRECTORY", "OLD", "NEW"))
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        data = Path(scratch)
        repository, directory, old, new = options.real or (data / "up", "shop", "v1.0.0", "v1.0.1")
        if not options.real:
            generate_upstream(data / "up", options.resources)
        (data / "upstream.git").symlink_to(Path(repository).resolve())
        deploy(data, f"file://{data}/upstream.git/{directory}@{old}")
        render = [*PROGRAM, "render", "shop"]
        update = [*PROGRAM, "update", f"shop@{new}", "--render", "--no-build"]
        series = interleaved(data, options.runs, render, update)
    one, other = (statistics.median(runs.cpu) for runs in series)
    print(f"render {one:.2f} s, update --render {other:.2f} s: {other / one:.1f} times")
    if other > MAX_RATIO * one:
        raise SystemExit(f"the update costs more than {MAX_RATIO} renders")


if __name__ == "__main__":
    main()
