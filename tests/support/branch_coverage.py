"""A pytest plugin that measures branch coverage, and fails below the floor in pyproject.toml.

    scripts/test -p tests.support.branch_coverage

It counts what coverage.py counts: statements, and the ways out of each `if`, loop and `match`.
A module gets one assignment for each statement and branch when it is compiled. That is no function
call, so the tests that count calls see no difference.

Like `--cov`, it does not see other processes. Use `--cov` to find out what is missing.

A part of the tests cannot reach the floor. With `--coverage-parts FOLDER` and pytest-split's
options, a part that passes writes its table there instead. This joins them, and applies the floor:

    python -m tests.support.branch_coverage FOLDER
"""

import ast
import builtins
import sys
import tomllib
from functools import cache
from importlib.machinery import PathFinder, SourceFileLoader
from pathlib import Path

import pytest

from tests.support import coverage_parts

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = "pkgupdate"
TABLE = "__reached__"
_COLLECTED = "tests of all parts"
_HAS_DOCSTRING = ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef


class Table:
    """For each statement and branch, whether it has run.

    A probe writes to a list, which Python does much faster than to a large dictionary.
    """

    def __init__(self):
        self.has_run: list[bool] = []
        self._indexes: dict[str, int] = {}

    def index(self, key):
        if key not in self._indexes:
            self._indexes[key] = len(self.has_run)
            self.has_run.append(False)
        return self._indexes[key]

    def by_key(self):
        return dict(zip(self._indexes, self.has_run, strict=True))


reached = Table()


class Probes(ast.NodeTransformer):
    """Add the assignments to a module, and enter them in a table as not reached."""

    def __init__(self, path, table):
        self._path, self._table = path, table
        self._docstrings = set()

    def _probe(self, node, what="statement"):
        key = f"{self._path}:{node.lineno}: {what}"
        index = ast.Constant(self._table.index(key))
        target = ast.Subscript(ast.Name(TABLE, ast.Load()), index, ast.Store())
        probe = ast.Assign([target], ast.Constant(True))
        for part in (probe, probe.value, target, target.value, index):
            ast.copy_location(part, node)
        return probe

    def visit(self, node):
        if isinstance(node, ast.expr) or _never_runs(node):
            return node
        if isinstance(node, ast.ImportFrom) and node.module == "__future__":
            return [node, self._probe(node)]  # nothing may precede it
        if isinstance(node, _HAS_DOCSTRING) and ast.get_docstring(node) is not None:
            self._docstrings.add(node.body[0])
        self.generic_visit(node)
        self._add_branches(node)
        if not isinstance(node, ast.stmt) or node in self._docstrings:
            return node
        return [*map(self._probe, getattr(node, "decorator_list", ())), self._probe(node), node]

    def _add_branches(self, node):
        if isinstance(node, ast.ExceptHandler):
            node.body.insert(0, self._probe(node))
        elif isinstance(node, ast.match_case):
            node.body[:0] = self._probe(node.pattern), self._probe(node.pattern, "taken")
        elif isinstance(node, ast.Match) and not _is_catch_all(node.cases[-1]):
            node.cases.append(ast.match_case(_wildcard(node), None, [self._probe(node, "passed")]))
        elif _has_two_ways(node):
            node.body.insert(0, self._probe(node, "taken"))
            node.orelse.insert(0, self._probe(node, "passed"))


def _never_runs(node):
    """Return whether a statement is only for the compiler or for a type checker."""
    match node:
        case ast.Global() | ast.Nonlocal() | ast.If(test=ast.Name("TYPE_CHECKING")):
            return True
        case ast.FunctionDef(body=[ast.Expr(ast.Constant(value))]):
            return value is ...
    return False


def _has_two_ways(node):
    if isinstance(node, ast.If | ast.While):
        return not isinstance(node.test, ast.Constant)
    return isinstance(node, ast.For | ast.AsyncFor)


def _is_catch_all(case):
    return isinstance(case.pattern, ast.MatchAs) and not case.pattern.pattern and not case.guard


def _wildcard(place):
    return ast.copy_location(ast.MatchAs(), place)


def compile_with_probes(path, table):
    tree = Probes(path, table).visit(ast.parse(Path(path).read_bytes()))
    return compile(tree, path, "exec", dont_inherit=True)


@cache
def _code(path):
    return compile_with_probes(path, reached)


class _Loader(SourceFileLoader):
    def get_code(self, name):
        return _code(str(Path(self.path).resolve()))


class _Finder:
    @staticmethod
    def find_spec(name, path=None, target=None):
        if name.partition(".")[0] != PACKAGE:
            return None
        spec = PathFinder.find_spec(name, path)
        if spec and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _Loader(name, spec.origin)
        return spec


@pytest.hookimpl(tryfirst=True)  # a conftest.py imports the package
def pytest_load_initial_conftests():
    setattr(builtins, TABLE, reached.has_run)
    sys.meta_path.insert(0, _Finder)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish():
    """Count the modules that no test imports, and let no test that counts work compile one."""
    for path in (ROOT / PACKAGE).rglob("*.py"):
        _code(str(path))


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node):
    for key, has_run in getattr(node, "workeroutput", {}).get(TABLE, {}).items():
        reached.has_run[reached.index(key)] |= has_run


class _PartRecorder:
    """Write the table of one part, with what shows that it belongs to the others."""

    def __init__(self, config, folder):
        self._folder = folder
        self._number, self._count = config.option.group, config.option.splits
        self._sources = coverage_parts.digest_sources(ROOT)
        self._ran = []
        self.collected = []
        coverage_parts.part_file(folder, self._number, self._count).unlink(missing_ok=True)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        self.collected = getattr(node, "workeroutput", {}).get(_COLLECTED, self.collected)

    def pytest_runtest_logfinish(self, nodeid):
        self._ran.append(nodeid)

    def pytest_sessionfinish(self, session):
        if session.exitstatus != pytest.ExitCode.OK:
            return
        table = {key.removeprefix(f"{ROOT}/"): has_run for key, has_run in reached.by_key().items()}
        part = coverage_parts.Part(
            self._number, self._count, self._sources, self.collected, self._ran, table
        )
        coverage_parts.write_part(self._folder, part)


def pytest_addoption(parser):
    parser.addoption(
        "--coverage-parts",
        type=Path,
        metavar="FOLDER",
        help="write this part's coverage there, instead of applying the floor",
    )


def pytest_configure(config):
    folder = config.option.coverage_parts
    if not folder or hasattr(config, "workerinput"):
        return
    if not config.getoption("splits", None):
        raise pytest.UsageError("--coverage-parts needs --splits and --group")
    config.pluginmanager.register(_PartRecorder(config, folder.resolve()), "part-recorder")


@pytest.hookimpl(trylast=True)  # after `-m` selects; pytest-split registers later, so it follows
def pytest_collection_modifyitems(config, items):
    collected = [item.nodeid for item in items]
    if hasattr(config, "workeroutput"):
        config.workeroutput[_COLLECTED] = collected
    elif recorder := config.pluginmanager.get_plugin("part-recorder"):
        recorder.collected = collected


def _judge(has_run):
    """Return whether enough has run, and a sentence with the figures."""
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["coverage"]["report"]
    percent = round(100 * sum(has_run) / max(len(has_run), 1), settings["precision"])
    floor = settings["fail_under"]
    figures = f"{percent}% of {len(has_run)} statements and branches ran; the floor is {floor}%"
    return percent >= floor, figures


def pytest_sessionfinish(session):
    if hasattr(session.config, "workeroutput"):
        session.config.workeroutput[TABLE] = reached.by_key()
        return
    if session.config.option.coverage_parts:
        return
    is_enough, _ = _judge(reached.has_run)
    if not is_enough and session.exitstatus == pytest.ExitCode.OK:
        session.exitstatus = pytest.ExitCode.TESTS_FAILED


def pytest_terminal_summary(terminalreporter, config):
    if config.option.coverage_parts:
        return
    is_enough, figures = _judge(reached.has_run)
    terminalreporter.section("coverage")
    terminalreporter.line(figures, red=not is_enough)


def main(folder):
    try:
        table = coverage_parts.join_parts(Path(folder), coverage_parts.digest_sources(ROOT))
    except coverage_parts.NotOneRunError as error:
        sys.exit(f"error: {folder}: {error}")
    is_enough, figures = _judge(table.values())
    print(figures)
    return 0 if is_enough else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
