"""Measure `adopt` on real histories.

    python benchmarks/adoption.py accuracy REPO.git/PATH... [--copies 50] [--seed 1]
    python benchmarks/adoption.py speed REPO.git/PATH@REF

Repositories are local clones. Simulated copies have no commit date to limit the search.
"""

from __future__ import annotations

import argparse
import os
import random
import re
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from pkgupdate.adoption.releases import Releases, releases_referenced_by_copy
from pkgupdate.adoption.revisions import list_path_revisions
from pkgupdate.adoption.search import BaseSearch
from pkgupdate.operations.adopt.copy import MIN_EXPLAINED
from pkgupdate.upstream.address import parse_address
from pkgupdate.upstream.repository import Upstream


def edited(files, rng):
    """Change some values, and add some fields."""
    for path in rng.choices(sorted(files), k=rng.randint(2, 8)):
        lines = files[path].split("\n")
        fields = [
            (i, m)
            for i, line in enumerate(lines)
            if (m := re.fullmatch(r"( +)(\w+): [\w./:-]+", line))
        ]
        if fields:
            index, match = rng.choice(fields)
            lines[index] = rng.choice(
                [f"{match[1]}{match[2]}: mine", f"{match[0]}\n{match[1]}own{index}: x"]
            )
        files[path] = "\n".join(lines)
    return files


def retagged(files, rng):
    """Replace an image tag in each file, which is often all that distinguishes two releases."""
    return {p: re.sub(r"(image: \S+):\S+", r"\1:v99.0.0", t, count=1) for p, t in files.items()}


def mirrored(files, rng):
    """Pull every image from another registry, keeping its tag."""
    return {
        p: re.sub(r"(image: \W?)(\S*/)?", r"\1mirror.example.com/", t) for p, t in files.items()
    }


def reformatted(files, rng):
    for path, text in files.items():
        with suppress(yaml.YAMLError):
            files[path] = yaml.dump_all(
                yaml.load_all(text, yaml.CSafeLoader), Dumper=yaml.CSafeDumper
            )
    return files


def split(files, rng):
    documents = (part for text in files.values() for part in text.split("\n---\n"))
    return {f"part-{number}.yaml": f"{text}\n" for number, text in enumerate(documents)}


def pruned(files, rng):
    files = split(files, rng) if len(files) == 1 else files
    return dict(rng.sample(sorted(files.items()), len(files) - len(files) // 5))


def moved(files, rng):
    return {f"our-{p}": re.sub(r"namespace: \S+", "namespace: ours", t) for p, t in files.items()}


CHANGES = {each.__name__: each for each in (retagged, mirrored, reformatted, split, pruned, moved)}


def accuracy(address, copies, rng, changes):
    counts, path = Counter(), address.directory
    with Upstream(address.repo) as upstream:

        def manifests(revision):
            upstream.cache_commits([revision.commit], revision.path)
            return {
                p: upstream.read_one(oid).decode()
                for p, oid in revision.blobs.items()
                if p.endswith((".yaml", ".yml"))
            }

        revisions = list_path_revisions(upstream, path)
        for number in range(copies):
            while not (files := manifests(truth := rng.choice(revisions))):
                pass
            change = CHANGES[changes[number % len(changes)]]
            local = {p: text.encode() for p, text in change(edited(dict(files), rng), rng).items()}
            named = releases_referenced_by_copy(upstream, path, local.values())
            releases = Releases(upstream, revisions, named, path)
            found, explained, _ = (
                BaseSearch(upstream, local).rank_revisions(revisions, releases).best[0]
            )
            if explained < MIN_EXPLAINED:
                verdict = "refused"
            elif manifests(found) == files:
                verdict = "exact"
            else:
                verdict = (
                    "too new" if revisions.index(found) > revisions.index(truth) else "too old"
                )
            counts[verdict] += 1
            if verdict != "exact":
                print(f"  {verdict}: {change.__name__} {truth.commit[:8]} {found.commit[:8]}")
    return counts


def speed(address, folder):
    def measure(label, *command):
        start = time.perf_counter()
        _, status, usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL).pid, 0)
        assert status == 0
        wall, cpu = time.perf_counter() - start, usage.ru_utime + usage.ru_stime
        print(f"{label}: {wall:.1f} s, {cpu:.1f} s CPU, {usage.ru_maxrss >> 10} MiB")

    program, copy = (sys.executable, "-m", "pkgupdate"), folder / "copy"
    subprocess.run(
        [
            *program,
            "get",
            "-qq",
            "--no-merge-comments",
            "--cache-dir",
            folder / "get",
            address.redacted(),
            copy,
        ],
        check=True,
    )
    (copy / "Kptfile").unlink()
    for file, text in edited(
        {f: f.read_text() for f in copy.rglob("*.yaml")}, random.Random(1)
    ).items():
        file.write_text(text)
    measure("git log -p", "git", "-C", address.repo, "log", "-p", "--", address.directory[1:])
    for label in ("adopt, empty cache", "adopt, warm cache"):
        measure(label, *program, "adopt", "--dry-run", copy, address._replace(ref="").redacted())


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=["accuracy", "speed"])
    parser.add_argument("addresses", nargs="+", type=parse_address)
    parser.add_argument("--copies", type=int, default=50)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--changes", nargs="+", choices=CHANGES, default=list(CHANGES))
    arguments = parser.parse_args()
    for address in arguments.addresses:
        with TemporaryDirectory() as scratch:
            os.environ["PKGUPDATE_CACHE_DIR"] = f"{scratch}/cache"
            if arguments.mode == "speed":
                speed(address, Path(scratch))
            else:
                print(
                    address.directory,
                    dict(
                        accuracy(
                            address,
                            arguments.copies,
                            random.Random(arguments.seed),
                            arguments.changes,
                        )
                    ),
                    flush=True,
                )
