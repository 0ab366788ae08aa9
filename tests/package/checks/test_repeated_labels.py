"""Invariant: if a label that one side changed is built with a different value, the merge stops."""

import json
import random
import subprocess

import pytest

from pkgupdate.merge.decisions import Kind
from tests.package.support import merge
from tests.support.conda_programs import program
from tests.support.seeds import seeds

SETTINGS = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n"


def package(*entries, common=None, folder=""):
    text = "resources:\n- settings.yaml\n"
    if entries:
        text += "labels:\n" + "".join(f"- pairs: {json.dumps(pairs)}\n" for pairs in entries)
    if common:
        text += f"commonLabels: {json.dumps(common)}\n"
    return {f"{folder}kustomization.yaml": text, f"{folder}settings.yaml": SETTINGS}


def duplicates(*sides):
    return [w.text for w in merge(*sides).warnings if w.check == "possible-duplicate"]


THEIRS, OURS, OTHER = {"team": "theirs"}, {"team": "ours"}, {"tier": "web"}


@pytest.mark.parametrize(
    ("original", "upstream", "local", "winner"),
    [
        pytest.param(package(), package(THEIRS), package(OURS | OTHER), "theirs", id="two entries"),
        pytest.param(package(), package(THEIRS), package(common=OURS), "ours", id="commonLabels"),
        pytest.param(
            package(OTHER),
            package(OTHER, THEIRS),
            package(OTHER | OURS),
            "theirs",
            id="an edited entry and a new one",
        ),
        pytest.param(
            package(folder="old/"),
            package(common=THEIRS, folder="new/"),
            package(OURS, folder="old/"),
            "theirs",
            id="a renamed folder",
        ),
    ],
)
def test_the_warning_names_the_value_that_wins(original, upstream, local, winner):
    (warning,) = duplicates(original, upstream, local)
    assert warning.endswith(
        "upstream sets the label `team` to `theirs`, and you set it to `ours`; "
        f"the result has both, and `{winner}` wins"
    )


@pytest.mark.parametrize(
    ("original", "upstream", "local"),
    [
        pytest.param(package(), package(THEIRS), package(OTHER), id="different labels"),
        pytest.param(package(), package(OURS), package(common=OURS), id="equal values"),
        pytest.param(package(THEIRS), package(THEIRS | OTHER), package(THEIRS, OURS), id="yours"),
        pytest.param(package(OURS), package(OURS, THEIRS), package(OURS | OTHER), id="upstream's"),
        pytest.param(package(OTHER), package(OTHER | THEIRS), package(OTHER | OURS), id="collides"),
    ],
)
def test_no_warning_unless_a_change_is_silently_overridden(original, upstream, local):
    assert duplicates(original, upstream, local) == []


def built_labels(files, folder):
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text)
    output = subprocess.run([program("kustomize"), "build", folder], capture_output=True, text=True)
    assert output.returncode == 0, output.stderr
    lines = (line.strip().partition(": ") for line in output.stdout.splitlines())
    return {key: value for key, _, value in lines if key in ("team", "tier")}


def with_label(rng, entries, common, value):
    """Set one label in an existing entry, in a new entry, or in `commonLabels`."""
    entries, common = [dict(pairs) for pairs in entries], dict(common)
    target = rng.choice([*entries, common, None])
    if target is None:
        target = {}
        entries.insert(rng.randint(0, len(entries)), target)
    target[rng.choice(["team", "tier"])] = value
    return entries, common


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(200, default=10))
def test_kustomize_builds_each_changed_label_or_the_merge_stops(seed, tmp_path, processes):
    rng = random.Random(seed)
    start = with_label(rng, *with_label(rng, [], {}, "first"), "second")
    versions = [start, with_label(rng, *start, "theirs"), with_label(rng, *start, "ours")]
    sides = [package(*entries, common=common) for entries, common in versions]
    result = merge(*sides)
    original, upstream, local = (built_labels(s, tmp_path / str(n)) for n, s in enumerate(sides))
    merged = sides[2] | {c.path: c.after.content.decode() for c in result.changes}
    built = built_labels(merged, tmp_path / "merged")
    changes = (upstream.items() | local.items()) - original.items()
    collides = any(decision.kind is Kind.COLLISION for decision in result.decisions)
    assert changes <= built.items() or collides or result.warnings
    if duplicates(*sides):
        assert not changes <= built.items()
