"""Plant every fault in some source files, one at a time, and list those that no test notices.

Usage: .venv/bin/python tools/plant_faults.py pkgupdate/kptfile > survivors.txt
       .venv/bin/python tools/plant_faults.py pkgupdate/kptfile --again survivors.txt

`fault_switches.py` lists the faults. No file is changed. The tests run once without a fault, which
shows the tests that each fault can affect. Only those then run with it, the fastest first.

A fault is planted after the tests are collected, and only in their own process. So a survivor may
be one that only an import, a cached result or a started program would show.

mutmut has neither the fault that drops an operand nor the one that disables a guard.
"""

import argparse
import builtins
import os
import re
import resource
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import redirect_stdout
from functools import partial
from importlib.machinery import SourceFileLoader
from multiprocessing import get_context
from multiprocessing.connection import Connection, wait
from pathlib import Path
from types import CodeType
from typing import NamedTuple, TextIO

import pytest
from fault_switches import SWITCHES, Switches

ROOT = Path(__file__).resolve().parents[1]
MERGE_TESTS = ("tests/kptfile", "tests/merge", "tests/package", "tests/oracle")
MEMORY_LIMIT = 4 << 30
"""A fault can make a loop endless, and that loop can grow a list."""


class Trace(NamedTuple):
    """What a test did without a fault."""

    index: int
    passed: bool
    seconds: float
    reached: set[int]


def in_forks[T](jobs: Iterable[Callable[[], T]], processes: int) -> Iterator[tuple[int, T | None]]:
    """Run each job in its own fork, and yield its index and result, or None if the fork died."""
    context = get_context("fork")
    pending = list(enumerate(jobs))[::-1]
    running = {}
    while pending or running:
        while pending and len(running) < processes:
            index, job = pending.pop()
            receiver, sender = context.Pipe(duplex=False)
            process = context.Process(target=_send_result, args=(job, sender))
            process.start()
            sender.close()
            running[receiver] = index, process
        for receiver in wait(list(running)):
            index, process = running.pop(receiver)
            try:
                result = receiver.recv()
            except EOFError:
                result = None
            process.join()
            yield index, result


def _send_result(job: Callable[[], object], sender: Connection) -> None:
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, 1)
    os.dup2(nowhere, 2)
    sender.send(job())


def passes(test: pytest.Item, following: pytest.Item | None) -> bool:
    """Run a test, and keep the fixtures that the following one shares."""
    failures = test.session.testsfailed
    test.config.hook.pytest_runtest_protocol(item=test, nextitem=following)
    return test.session.testsfailed == failures


class Planter:
    """A pytest plugin that runs the collected tests with each fault."""

    def __init__(self, switches: Switches, chosen: list[int], processes: int, out: TextIO) -> None:
        self._switches = switches
        self._chosen = chosen
        self._processes = processes
        self._out = out
        self._tests: list[pytest.Item] = []
        self.has_finished = False

    @pytest.hookimpl(trylast=True)  # after the tests' own profile is loaded
    def pytest_configure(self) -> None:
        """Stop Hypothesis at the first failure, and let it remember none for another fault."""
        from hypothesis import Phase, settings

        phases = (Phase.explicit, Phase.generate)
        settings.register_profile("faults", settings(), phases=phases, database=None)
        settings.load_profile("faults")

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Replace pytest's own run of the tests."""
        self._tests = session.items
        session.config._tmp_path_factory.getbasetemp()  # or each fork would empty it
        if self._tests and not session.testsfailed:
            self._plant_all(self._trace_all())
            self.has_finished = True
        return True

    def _trace_all(self) -> list[Trace]:
        """Return the traces of the tests that pass, the fastest first."""
        indexes = range(len(self._tests))
        shares = [indexes[first :: self._processes] for first in range(self._processes)]
        traces = []
        jobs = [partial(self._trace, share) for share in shares]
        for _, share in in_forks(jobs, self._processes):
            if share is None:
                pytest.exit("a test ended its process without any fault")
            traces += share
        for trace in traces:
            if not trace.passed:
                name = self._tests[trace.index].nodeid
                print(f"left out, since it fails without a fault: {name}", file=self._out)
        return sorted((trace for trace in traces if trace.passed), key=lambda trace: trace.seconds)

    def _trace(self, indexes: Sequence[int]) -> list[Trace]:
        traces = []
        for index, test, following in self._with_following(indexes):
            self._switches.reached = set()
            start = time.process_time()
            passed = passes(test, following)
            traces.append(Trace(index, passed, time.process_time() - start, self._switches.reached))
        return traces

    def _plant_all(self, traces: list[Trace]) -> None:
        jobs = []
        for fault in self._chosen:
            affected = [trace for trace in traces if fault in trace.reached]
            jobs.append(partial(self._survives, fault, affected))
        noticed = 0
        for position, survives in in_forks(jobs, self._processes):
            if survives:
                print(self._switches.faults[self._chosen[position]], file=self._out, flush=True)
            else:
                noticed += 1
        print(f"{noticed} of {len(self._chosen)} faults noticed", file=self._out)

    def _survives(self, fault: int, affected: list[Trace]) -> bool:
        resource.setrlimit(resource.RLIMIT_DATA, (MEMORY_LIMIT, MEMORY_LIMIT))
        self._switches.active = fault
        tests = self._with_following([trace.index for trace in affected])
        for trace, (_, test, following) in zip(affected, tests, strict=True):
            signal.setitimer(signal.ITIMER_PROF, 10 + 10 * trace.seconds)  # ends an endless loop
            if not passes(test, following):
                return False
        return True

    def _with_following(
        self, indexes: Sequence[int]
    ) -> Iterator[tuple[int, pytest.Item, pytest.Item | None]]:
        tests = [self._tests[index] for index in indexes]
        return zip(indexes, tests, [*tests[1:], None], strict=False)


def load_with_switches(files: list[Path]) -> Switches:
    """Make the imports of these files load them with switches."""
    switches = Switches()
    compiled = {file: switches.compile(file.read_text(), os.path.relpath(file)) for file in files}
    get_code = SourceFileLoader.get_code

    def get_switched_code(loader: SourceFileLoader, name: str) -> CodeType | None:
        return compiled.get(Path(loader.path).resolve()) or get_code(loader, name)

    SourceFileLoader.get_code = get_switched_code
    setattr(builtins, SWITCHES, switches)
    return switches


def source_files(paths: list[Path]) -> list[Path]:
    """List the Python files in or below the paths."""
    files = set()
    for path in paths:
        files.update(path.rglob("*.py") if path.is_dir() else [path])
    return sorted(file.resolve() for file in files)


def default_tests(files: list[Path]) -> list[str]:
    """Return the test folders of these files. The folders of the merge test each other."""
    folders = {f"tests/{file.relative_to(ROOT).parts[1]}" for file in files}
    if not all((ROOT / folder).is_dir() for folder in folders):
        return [str(ROOT / "tests")]
    if folders & set(MERGE_TESTS):
        folders.update(MERGE_TESTS)
    return [str(ROOT / folder) for folder in sorted(folders)]


def chosen_faults(switches: Switches, earlier_output: Path | None) -> list[int]:
    """Return the indexes of all faults, or of those that an earlier run listed."""
    if earlier_output is None:
        return list(range(len(switches.faults)))

    def without_line(text: str) -> str:
        return re.sub(r":\d+:", ":", text, count=1)

    listed = {without_line(line) for line in earlier_output.read_text().splitlines()}
    return [i for i, fault in enumerate(switches.faults) if without_line(str(fault)) in listed]


def parse_arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("paths", nargs="+", type=Path, help="folders or files in pkgupdate/")
    parser.add_argument("--tests", nargs="+", help="default: the tests of these folders")
    parser.add_argument("--all", action="store_true", help="also run the integration tests")
    parser.add_argument("--again", type=Path, help="plant only the survivors in this output")
    parser.add_argument("--processes", type=int, default=os.cpu_count() or 1)
    options = parser.parse_args()
    for path in filter(None, (*options.paths, options.again)):
        if not path.exists():
            parser.error(f"{path} does not exist")
    return options


def main() -> int:
    """Print the survivors and a count. Return 1 if the tests could not run."""
    options = parse_arguments()
    files = source_files(options.paths)
    switches = load_with_switches(files)
    chosen = chosen_faults(switches, options.again)
    planter = Planter(switches, chosen, options.processes, sys.stdout)
    selection = "not slow" if options.all else "not slow and not integration"
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder, "log")
        words = ["-q", "--tb=line", "--capture=sys", "-p", "no:cacheprovider", "-m", selection]
        words += [f"--basetemp={folder}/tests", *(options.tests or default_tests(files))]
        with log.open("w") as stream, redirect_stdout(stream):
            pytest.main(words, plugins=[planter])
        if not planter.has_finished:
            print(log.read_text(), file=sys.stderr)
    return int(not planter.has_finished)


if __name__ == "__main__":
    sys.exit(main())
