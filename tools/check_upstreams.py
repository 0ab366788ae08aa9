#!/usr/bin/env python3
"""Check each row of `profiles/upstreams.toml` against a clone of its repository.

    tools/check_upstreams.py CLONES [NAME...]

CLONES holds a Git directory `OWNER+NAME` or `OWNER+NAME/repo` for each repository. In a sample of
releases, each path must exist, each resource and image must occur in those paths, and the newest
manifests must be recognized as this add-on and as no chart. A clone has no release assets, so for
those rows, and for charts, the repository must only mention the names. Nothing uses the network.
"""

import argparse
import subprocess
from collections.abc import Iterator
from pathlib import Path

from pkgupdate.adoption.features import is_manifest, resource_keys_in
from pkgupdate.adoption.revisions import sample_evenly
from pkgupdate.adoption.well_known import (
    KnownUpstream,
    known_upstreams,
    recognize,
    rendered_chart,
    variant_rank,
)
from pkgupdate.upstream.versions import versions_with_tag_prefix

SAMPLES = 6


def git(clone: Path, *words: str) -> str:
    """Return Git's output; empty if it fails."""
    done = subprocess.run(["git", "-C", clone, *words], capture_output=True, check=False)
    return done.stdout.decode(errors="replace")


def is_mentioned(clone: Path, word: str, tags: list[str]) -> bool:
    """Return whether a file of one of the releases has a word, outside Go code."""
    search = ("grep", "-lIF", "-e", word)
    return any(git(clone, *search, tag, "--", ":!vendor", ":!*.go") for tag in tags)


def was_in_paths(clone: Path, resource: str, row: KnownUpstream) -> bool:
    """Return whether a resource's name occurs in the history of a row's paths."""
    paths = [path.format(version="*") for path in row.paths]
    return bool(git(clone, "log", "-1", f"-Sname: {resource.partition('/')[2]}", "--", *paths))


def manifests(clone: Path, tag: str, patterns: list[str]) -> dict[str, str]:
    """Read the manifests of a release that the patterns cover."""
    names = git(clone, "ls-tree", "-r", "--name-only", tag).splitlines()
    covered = [n for n in names if variant_rank(n, patterns) is not None and is_manifest(n)]
    return {name: git(clone, "show", f"{tag}:{name}") for name in covered}


def problems(row: KnownUpstream, clone: Path) -> Iterator[str]:
    """Yield what the clone contradicts, or does not confirm."""
    names = {tag: tag for tag in git(clone, "tag").split()}
    versions = versions_with_tag_prefix(names, row.tags.removesuffix("v"))
    versions = [v for v in versions if not v.is_candidate and v.tag == row.tags + v.number]
    # Every tag of the MySQL operator has a suffix, as in `9.1.0-2.2.2`.
    releases = [v for v in versions if not v.is_prerelease] or versions
    if not releases:
        yield f"no release is tagged {row.tags}VERSION"
        return
    sample = sample_evenly(releases, SAMPLES)
    tags = [release.tag for release in sample]
    words = [row.chart.rpartition("/")[0]] if row.chart else []
    if row.assets:
        words += [asset.rpartition("}")[2].lstrip("/") for asset in row.assets]
        words += [*row.images, *(resource.partition("/")[2] for resource in row.resources)]
        former = (p for p in row.paths if not git(clone, "rev-list", "-1", "--all", "--", p))
        yield from (f"no {path}" for path in former)
    else:
        files, paths, newest = {}, set(row.paths), {}
        for release in sample:
            patterns = {path: path.format(version=release.number) for path in row.paths}
            texts = manifests(clone, release.tag, list(patterns.values()))
            files |= dict.fromkeys(texts.values())
            newest = newest or texts
            if any(rendered_chart(texts.values(), each) for each in recognize(texts)):
                yield f"the manifests of {release.tag} look rendered from a chart"
            paths -= {p for p in paths if any(variant_rank(n, [patterns[p]]) == 0 for n in texts)}
        # A former path may have existed only between two of the sampled releases.
        yield from (f"no {p}" for p in paths if not git(clone, "rev-list", "-1", "--all", "--", p))
        keys = {"/".join(key) for text in files for key in resource_keys_in(text.encode())}
        absent = [resource for resource in row.resources if resource not in keys]
        yield from (f"no {each}" for each in absent if not was_in_paths(clone, each, row))
        words += [image for image in row.images if not any(image in text for text in files)]
        recognized = [recognition.upstream.name for recognition in recognize(newest)]
        if recognized != [row.name]:
            yield f"its manifests are recognized as {recognized}"
    yield from (f"no file mentions {w}" for w in words if not is_mentioned(clone, w, tags))


def main() -> int:
    """Print the problems of each row."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", type=Path)
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    rows = [row for row in known_upstreams() if row.name in options.names or not options.names]
    failed = 0
    for row in rows:
        folder = options.clones / "+".join(row.source.split("/")[-2:])
        clone = folder / "repo" if (folder / "repo").is_dir() else folder
        found = list(problems(row, clone)) if clone.is_dir() else [f"there is no clone {folder}"]
        failed += bool(found)
        print(f"{row.name}: {'; '.join(found) or 'ok'}", flush=True)
    print(f"{len(rows) - failed} of {len(rows)} rows are confirmed")
    return int(bool(failed))


if __name__ == "__main__":
    raise SystemExit(main())
