"""Imports point one way: each layer imports only from lower layers."""

import ast
import re
from collections.abc import Mapping
from functools import cache
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from tests.support.imports import find_imports

PROGRAM = Path(__file__).parents[1] / "pkgupdate"
LAYERS = (
    ("errors",),
    ("util",),
    ("field_paths",),
    ("profiles",),
    # Every layer redacts plain text. Finding a Secret's values needs the YAML parser.
    ("secrets.clients",),
    ("secrets.credentials",),
    ("secrets.printable",),
    ("advice",),
    ("upstream", "schema"),
    ("document",),
    ("secrets",),
    ("matching", "references"),
    ("merge",),
    ("verdict",),
    ("kptfile", "settings"),
    ("package", "releases"),
    ("journal", "patch", "sources"),
    ("functions",),
    ("builds", "customize", "provenance", "adoption"),
    ("planning",),
    # It reads the record of an update, whose parts come from the layers before it.
    ("verdict.decide",),
    ("report",),
    ("inspect",),
    ("git",),
    ("history",),
    ("review",),
    ("krm",),
    ("operations",),
    ("bot",),
    ("fleet", "onboarding"),
    ("api", "cli"),
)
# Modules that are not listed form the data model, which every stage may import.
STAGES = {
    "builds": (
        "deployers",
        "search",
        "charts",
        "findings",
        "app_projects",
        "chart_results",
        "chart_check",
        "check",
        "deployed",
        "held_images",
    ),
    "merge": ("text", "match", "record", "comments", "rules", "walk"),
    "package": (
        "load",
        "match",
        "combine",
        "assemble",
        "checks",
        "package_merge",
        "comparison",
        "difference_index",
    ),
}
RANK = {part: rank for rank, layer in enumerate(LAYERS) for part in layer}
FOLDERS = {path.parent.name for path in PROGRAM.glob("*/__init__.py")}


@cache
def import_statements(file: Path) -> list[ast.Import | ast.ImportFrom]:
    return list(find_imports(file.read_text()))


def imported_parts(file: Path) -> set[str]:
    """The parts of the program that a module imports from, wherever the import stands."""
    names = {
        name
        for node in import_statements(file)
        for name in (
            [node.module or ""]
            if isinstance(node, ast.ImportFrom)
            else [alias.name for alias in node.names]
        )
    }
    return {part_of(name) for name in names if name.startswith("pkgupdate.")}


def part_of(module: str) -> str:
    """Return the entry of `LAYERS` that a module belongs to."""
    names = module.split(".")[1:]
    return ".".join(names[:2]) if ".".join(names[:2]) in RANK else names[0]


def modules() -> dict[str, Path]:
    """Every module of the program by its name."""
    return {
        ".".join(file.relative_to(PROGRAM.parent).with_suffix("").parts).removesuffix(
            ".__init__"
        ): file
        for file in PROGRAM.rglob("*.py")
    }


MODULES = modules()


def imported_modules(file: Path, known: Mapping[str, Path]) -> set[str]:
    """Return the modules that a file imports, including local and type-only imports."""
    found = set()
    for node in import_statements(file):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module:
            names = {f"{node.module}.{alias.name}" for alias in node.names}
            found |= {name if name in known else node.module for name in names}
    return found & known.keys()


@pytest.mark.slow
def test_there_are_no_import_cycles() -> None:
    known = modules()
    assert "pkgupdate.merge.walk" in imported_modules(
        PROGRAM / "package/combine/resources.py", known
    )
    graph = {name: imported_modules(file, known) for name, file in known.items()}
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        pytest.fail(" imports ".join(reversed(error.args[1])))


@pytest.mark.integration
@pytest.mark.parametrize("part", RANK)
def test_layer_imports_only_from_lower_layers(part: str) -> None:
    own_modules = [name for name in MODULES if name != "pkgupdate" and part_of(name) == part]
    assert own_modules
    for file in map(MODULES.get, own_modules):
        for other in imported_parts(file) - {part}:
            assert RANK[other] < RANK[part], f"{file.relative_to(PROGRAM)} imports {other}"


def test_merge_does_not_import_git_code() -> None:
    for file in (PROGRAM / "merge").rglob("*.py"):
        assert "upstream" not in imported_parts(file)


def test_the_engine_uses_only_the_text_parsers_of_upstream() -> None:
    names = ("address", "hosts", "refs", "remote", "versions")
    parsers = {f"pkgupdate.upstream.{name}" for name in names}
    for name, file in MODULES.items():
        if name in parsers or name.startswith(("pkgupdate.kptfile", "pkgupdate.package")):
            imported = imported_modules(file, MODULES)
            assert {m for m in imported if m.startswith("pkgupdate.upstream")} <= parsers, name


def test_document_reader_does_not_import_the_writer() -> None:
    known = modules()
    for file in (PROGRAM / "document").glob("*.py"):
        assert not [name for name in imported_modules(file, known) if ".document.write" in name]


@pytest.mark.integration
@pytest.mark.parametrize("folder", STAGES)
def test_a_stage_imports_only_from_earlier_stages(folder: str) -> None:
    def rank(module: str) -> int:
        stage = module.split(".")[2]
        return STAGES[folder].index(stage) if stage in STAGES[folder] else -1

    known = {
        name: file for name, file in modules().items() if name.startswith(f"pkgupdate.{folder}.")
    }
    backwards = {
        (name, imported)
        for name, file in known.items()
        for imported in imported_modules(file, known)
        if rank(imported) > rank(name)
    }
    assert not backwards


def test_every_module_belongs_to_a_layer() -> None:
    modules = {path.stem for path in PROGRAM.glob("[!_]*.py")}
    assert FOLDERS | modules == {part.partition(".")[0] for part in RANK}


def test_the_page_names_every_entry_once_and_only_files_that_exist() -> None:
    page = (PROGRAM.parent / "docs" / "architecture.md").read_text()
    table = page.partition("## The folders")[2].partition("\n### ")[0]
    listed = re.findall(r"(?m)^\|[^|]*\| `([\w.]+)/?` \|", table)
    assert sorted(listed) == sorted([*FOLDERS, *(file.name for file in PROGRAM.glob("*.py"))])
    for section in page.split("\n### ")[1:]:
        folder = section.partition("`")[2].partition("`")[0]
        for file in re.findall(r"`([\w/]+\.py)`", section.partition("\n## ")[0]):
            assert list(PROGRAM.glob(f"{folder}/{file}")) or (PROGRAM.parent / file).is_file(), file
    chain = page.partition("## Imports point one way")[2].partition(":")[0].split("<")
    ranks = [tuple(part for part in layer if part in FOLDERS) for layer in LAYERS]
    assert [set(re.findall(r"`(\w+)`", names)) for names in chain] == [set(r) for r in ranks if r]


def test_the_main_path_names_functions_that_exist() -> None:
    page = (PROGRAM.parent / "docs" / "architecture.md").read_text()
    rows = re.findall(r"(?m)^\| \d+ \| (`.*?`) \| `([\w/]+\.py)` \|", page)
    assert len(rows) > 8
    for functions, file in rows:
        for name in re.findall(r"\w+", functions):
            assert f"def {name}(" in (PROGRAM / "planning" / file).read_text()


def test_the_rule_table_names_existing_files() -> None:
    page = (PROGRAM.parent / "docs" / "architecture.md").read_text()
    table = page.partition("## What all commands share")[2].partition("\n## ")[0]
    files = re.findall(r"`([\w/]+\.py)`", table)
    assert len(files) > 10
    sources = [file for file in files if not file.startswith("tests/")]
    assert not [file for file in sources if not (PROGRAM / file).is_file()]


def test_every_source_folder_has_a_test_folder() -> None:
    tests = PROGRAM.parent / "tests"
    assert not [folder for folder in FOLDERS if not any(tests.glob(f"{folder}/**/test_*.py"))]
