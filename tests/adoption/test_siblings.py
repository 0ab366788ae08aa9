"""The files beside a recognized copy that are from the same upstream folder do not stay behind."""

from functools import partial
from pathlib import Path

import pytest

from pkgupdate.journal.journal import apply_changes
from pkgupdate.operations.adopt.all_copies import adopt_sure_copies, plan_suggestion
from pkgupdate.operations.adopt.scan import scan_for_copies
from pkgupdate.planning.update_options import PackageSettings, RunOptions
from tests.support.adoption import annotations, resource
from tests.support.forks import config_map

HEADER = "# Copied from https://github.com/acme/shop/blob/v1/p/a.yaml\n"


def files(names, **data):
    return {f"{name}.yaml": resource(name, **data) for name in names}


@pytest.fixture
def copied(fork):
    """Only `a.yaml` names its source. `e.yaml` has the name of an upstream file by chance."""
    fork.release(files("abcde"), "v1")
    fork.release(files("abcde", x="2"), "v2")
    fork.edit(files("bc") | {"a.yaml": HEADER + resource("a"), "e.yaml": resource("own")})
    return fork


def adopt_all(fork):
    report = scan_for_copies(Path())
    local = [s._replace(address=f"{fork.address}/a.yaml") for s in report.suggestions]
    plan = partial(
        plan_suggestion, run=RunOptions.load(), settings=PackageSettings(), remember=False
    )
    _, left = adopt_sure_copies(report._replace(suggestions=local), plan, apply_changes)
    return left.suggestions


def test_they_join_the_package_and_are_updated_with_it(copied):
    assert adopt_all(copied) == []
    assert annotations()["files"].split() == ["a.yaml", "b.yaml", "c.yaml"]
    copied.edit({})
    copied.ok("update", "p@latest")
    assert [name for name in "abce" if "x: 2" in copied.read(f"{name}.yaml")] == ["a", "b", "c"]
    assert not Path("p/d.yaml").exists()


@pytest.mark.parametrize(
    "own",
    [
        {".gitattributes": "c.yaml pkgupdate-ignore\n"},
        {"kustomization.yaml": "resources: [a.yaml, b.yaml]\npatches: [{path: c.yaml}]\n"},
    ],
)
def test_a_dismissed_file_or_a_patch_stays_out(copied, own):
    copied.edit(own)
    assert adopt_all(copied) == []
    assert annotations()["files"].split() == ["a.yaml", "b.yaml"]


def test_those_in_doubt_are_listed_with_a_command(copied):
    rewritten = config_map("c", **{f"own{n}": n for n in range(40)})
    copied.edit({"c.yaml": rewritten})
    left = {suggestion.path: suggestion for suggestion in adopt_all(copied)}
    assert list(left) == ["p/b.yaml", "p/c.yaml"]
    copied.ok(*left["p/b.yaml"].command[1:])
    assert annotations()["files"].split() == ["a.yaml", "b.yaml"]


def test_adopting_one_file_names_them(copied):
    output = " ".join(copied.ok("adopt", "p/a.yaml", f"{copied.address}/a.yaml").split())
    assert "not tracked: b.yaml, c.yaml;" in output
    assert annotations()["files"] == "a.yaml"
