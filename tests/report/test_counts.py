"""In every format, the counts that a report states equal the entries that it lists."""

import json
import re
import sys
from collections import Counter
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

import pytest
from rich.cells import cell_len

from pkgupdate.api import merge_package
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.report.applied import applied_sections
from pkgupdate.report.as_json import render_json
from pkgupdate.report.detail import expand_to_fields
from pkgupdate.report.effects import classify_changes
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import Report, make_report
from pkgupdate.report.text import render_text
from tests.support.reports import short_text

sys.path.insert(0, str(Path(__file__).parents[2] / "tools"))
from comparison_package import OF_UPSTREAM, edit_locally, upstream_package

Files = dict[str, str]


def reported(old: Files, new: Files, local: Files, policy: Policy | None = None) -> Report:
    sides = ({name: text.encode() for name, text in side.items()} for side in (old, new, local))
    merged = merge_package(*sides, policy=policy or Policy())
    return make_report("update", merged.decisions, merged.changes)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Report:
    folder = tmp_path_factory.mktemp("shop")
    for name, text in upstream_package().items():
        (folder / name).write_text(text)
    edit_locally(folder)
    local = {path.name: path.read_text() for path in folder.iterdir()}
    return reported(upstream_package(), upstream_package(OF_UPSTREAM), local)


RESOURCE = """\
apiVersion: {group}/v1
kind: {kind}
metadata:
  name: {kind}-{number}
  labels: {{release: r{release}}}
spec:
  image: example.org/{kind}:{version}
  ports: [{{port: {port}}}]
  own{number}: {version}
  text: |
    first
    {version}
    middle
    {port}
"""


def large(number: int, version: int) -> Files:
    """Resources of many kinds in which all kinds of things change from one version to the next."""
    files = {}
    for n in range(number):
        kind = f"Kind{n % 9 + (n % 50 == version)}"
        values = {"kind": kind, "number": n, "version": f"{n % 7}.{version}", "port": n + version}
        folder = f"part{n % 4}" if n % 30 else f"moved{version}"
        group = f"group{n % 3}.example.org"
        text = RESOURCE.format(group=group, release=version, **values)
        files[f"{folder}/{n}.yaml"] = text
    return files | {f"{version}-{n}.txt": str(n) for n in range(number // 20)}


@pytest.fixture(scope="module")
def huge() -> Report:
    old = large(400, 1)
    mine = {name: text.replace("- first", "- mine") for name, text in old.items()}
    mine = {name: text for name, text in mine.items() if not name.endswith("7.yaml")}
    return reported(old, large(400, 2), mine)


def section(text: str, title: str) -> tuple[int, list[str]]:
    """Return the count after a section's title, and the section's lines."""
    found = re.search(rf"(?m)^(?:### )?{title} \((\d+)\).*\n((?:.+\n)*)", text)
    assert found
    return int(found[1]), found[2].splitlines()


def counted(lines: list[str]) -> int:
    """Add up the changes as a reader would, from the rows alone."""
    total, resources = 0, 1
    has_topics = re.fullmatch(r"  [\w ]+ \(\d+\)", lines[0])
    margin = "    " if has_topics else "  "
    for line in lines:
        if re.match(rf"{margin}\S", line):
            group = re.match(rf"{margin}(\d+) (?:×|resources|files)", line)
            resources = int(group[1]) if group else 1
        if stated := re.search(r"  (?:… and )?(\d+) (?:more|changes?):", line):
            total += int(stated[1])
        elif change := re.search(r"  [-+~] (?:(\d+) ×)?", line):
            total += resources * int(change[1] or 1)
    return total


@pytest.fixture(scope="module")
def huge_text(huge: Report) -> Callable[[int], str]:
    """The text of the huge report in a width."""
    return cache(lambda width: render_text(huge, width=width))


@pytest.mark.parametrize("width", [60, 80, 100, 200])
@pytest.mark.slow
@pytest.mark.sweep(2)
def test_section_count_equals_the_listed_entries(
    shop: Report, huge: Report, huge_text: Callable[[int], str], width: int
) -> None:
    for report, text in ((shop, render_text(shop, width=width)), (huge, huge_text(width))):
        number, lines = section(text, "Applied")
        assert counted(lines) == number == report.counts[Kind.APPLIED]


@pytest.mark.parametrize("name", ["shop", "huge"])
@pytest.mark.slow
def test_all_formats_have_the_same_counts(name: str, request: pytest.FixtureRequest) -> None:
    report: Report = request.getfixturevalue(name)
    text, markdown, data = (
        render_text(report),
        render_markdown(report),
        json.loads(render_json(report)),
    )
    listed = Counter(decision["kind"] for decision in data["decisions"])
    assert {kind: n for kind, n in data["summary"].items() if n} == listed
    for title, heading, kind, word in (
        ("Applied", "Applied", "applied", "applied"),
        ("Not taken from upstream", "Not taken from upstream", "withheld", "withheld"),
    ):
        if listed[kind]:
            assert section(text, title)[0] == section(markdown, heading)[0] == listed[kind]
            assert f" {listed[kind]} {word}" in text.splitlines()[-1]


@pytest.mark.integration
@pytest.mark.parametrize("limit", [None, 2, 30, 200])
def test_sections_add_up_with_any_limit(huge: Report, limit: int | None) -> None:
    assert (
        sum(part.total for part in applied_sections(classify_changes(huge), limit))
        == huge.counts[Kind.APPLIED]
    )


@pytest.mark.integration
@pytest.mark.parametrize("width", [60, 80, 100, 200])
def test_the_report_of_a_huge_update_is_bounded_and_fits_the_width(
    huge: Report, huge_text: Callable[[int], str], width: int
) -> None:
    lines = huge_text(width).splitlines()
    assert len(huge.changes) > 350 and len(lines) < len(huge.items) // 4
    assert max(map(cell_len, lines)) <= width


@pytest.mark.integration
def test_a_verbose_report_of_a_huge_update_has_all_of_it(huge: Report) -> None:
    assert len(render_text(huge, width=80, verbose=True).splitlines()) > len(huge.items)


KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata: {{name: shop}}
pipeline:
  mutators:
    - image: apply-setters:v0.2
      configMap: {{replicas: "{}"}}
"""
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  paused: {}
  replicas: {} # kpt-set: ${{replicas}}
"""


def with_setter(setter: int, replicas: int, paused: str) -> Files:
    return {"Kptfile": KPTFILE.format(setter), "web.yaml": DEPLOYMENT.format(paused, replicas)}


def reported_in(text: str, *titles: str) -> Iterator[str]:
    for title in titles:
        yield "\n".join(section(text, title)[1])


@pytest.mark.parametrize("rendered", [3, 4])
def test_change_withheld_by_a_setter_is_not_reported_as_applied(rendered: int) -> None:
    """The local setter stays, whether the functions have run since it was changed or not."""
    sides = with_setter(3, 3, "false"), with_setter(5, 5, "true"), with_setter(4, rendered, "false")
    report = reported(*sides, policy=Policy(on_conflict=OnConflict.LOCAL))
    (change,) = report.changes
    assert change.after and change.after.content.decode() == DEPLOYMENT.format("true", rendered)
    there, kept_out = reported_in(render_text(report), "Applied", "Not taken from upstream")
    assert "paused" in there and "replicas" not in there
    assert "replicas" not in "".join(section(short_text(report), "Upstream's changes")[1])
    assert f"replicas: upstream's 5 withheld, local {rendered} kept" in kept_out


def test_change_applied_with_a_setter_is_reported_as_applied() -> None:
    sides = with_setter(3, 3, "false"), with_setter(5, 5, "false"), with_setter(4, 4, "false")
    report = reported(*sides, policy=Policy(on_conflict=OnConflict.UPSTREAM))
    assert "  Deployment web  ~ replicas 4 → 5" in render_text(report)


def test_change_is_reported_once_if_another_document_was_replaced() -> None:
    old, new, local = (
        {"a.yaml": f"a: {a}\nc: {c}\n---\nx: {x}\n"}
        for a, c, x in ((1, 1, 1), (2, 1, 2), (1, 3, 1))
    )
    sides = ({name: text.encode() for name, text in side.items()} for side in (old, new, local))
    merged = merge_package(*sides)
    told = expand_to_fields(merged.decisions, merged.changes)
    arrived_here = [d for d in told if d.kind is Kind.APPLIED]
    assert sorted(d.path for d in arrived_here) == [("a",), ("x",)]
