"""How the cost of a command grows with its input: exponents of CPU time over doublings.

    python benchmarks/growth.py [SHARE [ROW...]]

SHARE scales the full sizes, and is 1 by default. A ROW is a function's name, such as `warnings`.
An exponent of 1 is proportional, and 1.08 is twelve times the cost for ten times the input. The
constant cost of the start makes small inputs look flatter.
"""

from __future__ import annotations

import os
import resource
import subprocess
import sys
import tempfile
from collections.abc import Callable
from itertools import pairwise
from math import log2
from pathlib import Path

PKGUPDATE = Path(sys.executable).with_name("pkgupdate")
CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: c{}\ndata:\n  a: {}\n  b: {}\n"
MERGE = ["merge", "--original=original", "--upstream=upstream", "--local=local", "--output=result"]
WHO = ("-c", "user.name=t", "-c", "user.email=t@example.org")
VALUES = {"original": ("old", "old"), "upstream": ("new", "old"), "local": ("old", "own")}
DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: d{n}
spec:
  selector:
    matchLabels: {{app: {app}{n}}}
  template:
    metadata:
      labels: {{app: {app}{n}}}
    spec:
      containers:
      - name: c
        image: web:1
        envFrom:
        - configMapRef: {{name: c{n}}}
"""
CRD = """apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.example.org
spec:
  group: example.org
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
"""
CRD_FIELD = """              f{n}:
                description: |-
                  A number up to {most}.

                  # Example {n}
                type: integer
                maximum: {most}
"""
WIDGET = "apiVersion: example.org/v1\nkind: Widget\nmetadata:\n  name: w\nspec:\n"


def resources(folder: Path, count: int) -> list[str]:
    """One resource a file, one in a hundred changed on both sides."""
    for side, values in VALUES.items():
        (folder / side).mkdir()
        for n in range(count):
            text = CONFIG_MAP.format(n, *(values if n % 100 == 0 else VALUES["original"]))
            (folder / side / f"c{n}.yaml").write_text(text)
    return MERGE


def documents(folder: Path, count: int) -> list[str]:
    """All in one file."""
    for side, values in VALUES.items():
        (folder / side).mkdir()
        texts = (CONFIG_MAP.format(n, *values) for n in range(count))
        (folder / side / "all.yaml").write_text("---\n".join(texts))
    return MERGE


def megabytes(folder: Path, count: int) -> list[str]:
    """One ConfigMap of that size, with a long text."""
    text = "  text: |\n" + "".join(f"    line {n:050}\n" for n in range(count * 16_666))
    for side, values in VALUES.items():
        (folder / side).mkdir()
        (folder / side / "big.yaml").write_text(CONFIG_MAP.format(0, *values) + text)
    return MERGE


def patterns(folder: Path, count: int) -> list[str]:
    """That many patterns in `.krmignore`, over a hundred files."""
    command = resources(folder, 100)
    for side in VALUES:
        text = "".join(f"other{n}/*.txt\n" for n in range(count))
        (folder / side / ".krmignore").write_text(text)
    return command


def _two_versions(folder: Path, old: str, new: str) -> list[str]:
    """Fetch `old` as the package `pkg` in a repository, and return the update to `new`."""
    (folder / "old.yaml").write_text(old)
    (folder / "new.yaml").write_text(new)
    subprocess.run(["git", "init", "-q"], cwd=folder, check=True)
    subprocess.run([PKGUPDATE, "get", "--from=old.yaml", "pkg@1", "-qq"], cwd=folder, check=True)
    return ["update", "pkg@2", "--from=new.yaml", "--dry-run"]


def warnings(folder: Path, count: int) -> list[str]:
    """Two for each Deployment: its selector changes, and its ConfigMap is removed."""
    half = range(count // 2)
    old = [DEPLOYMENT.format(n=n, app="old") + "---\n" + CONFIG_MAP.format(n, n, n) for n in half]
    new = [DEPLOYMENT.format(n=n, app="new") for n in half]
    return _two_versions(folder, "---\n".join(old), "---\n".join(new))


def collisions(folder: Path, count: int) -> list[str]:
    """One in each document of a file."""
    for side in VALUES:
        (folder / side).mkdir()
        texts = (CONFIG_MAP.format(n, side, "b") for n in range(count))
        (folder / side / "all.yaml").write_text("---\n".join(texts))
    return MERGE


def overlays(folder: Path, count: int) -> list[str]:
    """That many kustomizations that use the package. Needs kustomize."""
    old, new = (CONFIG_MAP.format(0, *VALUES[side]) for side in ("original", "upstream"))
    command = _two_versions(folder, old, new)
    files = [path.name for path in (folder / "pkg").glob("*.yaml")]
    (folder / "pkg/kustomization.yaml").write_text(f"resources: {files}\n")
    for n in range(count):
        (folder / f"site{n}").mkdir()
        (folder / f"site{n}/kustomization.yaml").write_text(
            f"resources: [../pkg]\nnamespace: s{n}\n"
        )
    return command


def crd_fields(folder: Path, count: int) -> list[str]:
    """One CRD whose every field changes, and a custom resource that sets a tenth of them."""
    resource = WIDGET + "".join(f"  f{n}: 1\n" for n in range(0, count, 10))
    old, new = (
        CRD + "".join(CRD_FIELD.format(n=n, most=most) for n in range(count)) + "---\n" + resource
        for most in (9, 8)
    )
    return _two_versions(folder, old, new)


def template_entries(folder: Path, count: int) -> list[str]:
    """That many variables in a local Go template, half of them conditional."""
    head = DEPLOYMENT.format(n=0, app="web") + "        env:\n"
    for side in VALUES:
        text = head
        for n in range(count):
            value = "new" if side == "upstream" and n % 10 == 1 else "old"
            entry = f"        - name: E{n}\n          value: {value}\n"
            if side == "local" and n % 2:
                entry = f"{{{{- if .Values.e{n} }}}}\n{entry}{{{{- end }}}}\n"
            text += entry
        (folder / side).mkdir()
        (folder / side / "web.yaml").write_text(text)
    return MERGE


def outdated(folder: Path, count: int) -> list[str]:
    """That many packages of one upstream, which has a newer version."""
    packages(folder, count)
    for words in ((*WHO, "commit", "-qm", "2", "--allow-empty"), ("tag", "v2")):
        subprocess.run(["git", *words], cwd=folder / "up", check=True)
    return ["outdated", "here"]


def packages(folder: Path, count: int) -> list[str]:
    """That many packages of one upstream, in `status`."""
    upstream = folder / "up"
    (upstream / "pkg").mkdir(parents=True)
    (upstream / "pkg/c.yaml").write_text(CONFIG_MAP.format(0, "a", "b"))
    for words in (("init", "-q"), ("add", "-A"), (*WHO, "commit", "-qm", "1"), ("tag", "v1")):
        subprocess.run(["git", *words], cwd=upstream, check=True)
    here = folder / "here"
    here.mkdir()
    first = here / "p0"
    subprocess.run([PKGUPDATE, "get", f"file://{upstream}/.git/pkg@v1", first, "-qq"], check=True)
    files = {path.name: path.read_bytes() for path in first.iterdir()}
    for n in range(1, count):
        (here / f"p{n}").mkdir()
        for name, content in files.items():
            (here / f"p{n}" / name).write_bytes(content)
    return ["status", "here"]


ROWS: tuple[tuple[str, Callable[[Path, int], list[str]], int], ...] = (
    ("resources in a package, 1 % changed on both sides", resources, 20_000),
    ("documents in a file, all changed on both sides", documents, 5_000),
    ("megabytes of one ConfigMap", megabytes, 20),
    ("packages in `status`", packages, 5_000),
    ("packages in `outdated`", outdated, 5_000),
    ("patterns in `.krmignore`", patterns, 10_000),
    ("warnings", warnings, 8_000),
    ("collisions", collisions, 8_000),
    ("overlays", overlays, 200),
    ("fields in a CRD", crd_fields, 20_000),
    ("entries in a local template", template_entries, 8_000),
)
REPORTED = (warnings, collisions, overlays, crd_fields)
"""The rows that include the text report."""


def seconds(make: Callable[[Path, int], list[str]], count: int) -> float:
    """The CPU time of the command, its Git processes included."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for kind in ("CACHE", "STATE"):
            os.environ[f"PKGUPDATE_{kind}_DIR"] = str(folder / kind)
        command = make(folder, count)
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        quiet = [] if make in REPORTED else ["-qq"]
        subprocess.run(
            [PKGUPDATE, *command, *quiet], cwd=folder, check=True, stdout=subprocess.DEVNULL
        )
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    share = float(sys.argv[1]) if len(sys.argv) > 1 else 1.0
    print("| number of | sizes | CPU, s | exponents |\n|---|---|---|---|")
    for name, make, full in ROWS:
        if sys.argv[2:] and make.__name__ not in sys.argv[2:]:
            continue
        sizes = [max(1, round(full * share / part)) for part in (4, 2, 1)]
        times = [seconds(make, size) for size in sizes]
        steps = [log2(after / before) for before, after in pairwise(times)]
        cells = (
            ", ".join(f"{size:,}" for size in sizes),
            ", ".join(f"{time:.2f}" for time in times),
            ", ".join(f"{step:.2f}" for step in steps),
        )
        print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
