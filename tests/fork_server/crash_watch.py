"""Record each crash of pkgupdate in the file that `TESTS_CRASH_LOG` names.

`tests/support/crashes.py` reads the file, and fails the test. Every Python process below a test
loads this module through `sitecustomize.py`. It wraps the functions through which pkgupdate
reports a bug, so it does not matter who started the command, or where its output goes.

The module imports little, because some tests check what a command loads.
"""

import os
import sys
from os import close, write
from os import open as open_descriptor  # bound now, because tests replace the functions of `os`

LOG_VARIABLE = "TESTS_CRASH_LOG"
_EXIT_CODES = (0, 1, 2, 3, 130, 141)  # those in docs/errors.md, except 4 for an internal error
_DRIVER_CONFLICT = 100  # only for the command that `git enable` writes
_DRIVER_FAILED = 129  # what Git expects of a merge driver that cannot work


def record(problem, error=None):
    """Append a crash to the log of the test that started this process."""
    log = os.environ.get(LOG_VARIABLE)
    if not log:
        return
    text = f"{problem}\n"
    if error is not None:
        import traceback

        text += "".join(traceback.format_exception(error))
    try:
        descriptor = open_descriptor(log, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o666)
        write(descriptor, text.encode(errors="backslashreplace"))
        close(descriptor)
    except OSError:  # the test run is over
        return


def check_exit_code(words, code):
    is_driver_status = words[:1] == ["merge-driver"] and code in (_DRIVER_FAILED, _DRIVER_CONFLICT)
    if code not in _EXIT_CODES and not is_driver_status:
        record(f"`pkgupdate {' '.join(words)}` exited with {code}")


def _record_traceback(error):
    """Record an exception that nothing caught, unless it is an interrupt or another program's."""
    if not isinstance(error, Exception):
        return
    step = error.__traceback__
    while step is not None:
        package = step.tb_frame.f_globals.get("__package__") or ""
        if package.partition(".")[0] == "pkgupdate":
            record("pkgupdate printed a traceback", error)
            return
        step = step.tb_next


def _watch_command(original, words):
    try:
        code = original(words)
    except SystemExit as ending:
        check_exit_code(words, ending.code or 0)
        raise
    check_exit_code(words, code)
    return code


def _watch_internal_error(original, error):
    record("pkgupdate reported an internal error", error)
    return original(error)


def _watch_batch_item(original, error):
    """The bot and the fleet report a bug for one package, and continue with the next."""
    reported = original(error)
    if reported is not error:
        record("pkgupdate reported an internal error for one package", error)
    return reported


def _watch_driver(original, error):
    """After a bug, the merge driver falls back to Git's merge, and may exit with 0."""
    from pkgupdate.git.driver.branch_merge import NotStructural

    if not isinstance(error, NotStructural):
        record("the merge driver reported a bug", error)
    return original(error)


def _watch_uncaught(original, kind, error, traceback):
    _record_traceback(error)
    return original(kind, error, traceback)


def _watch_thread(original, failure):
    _record_traceback(failure.exc_value)
    return original(failure)


def _watch_review_page(original, middleware, request, error):
    _record_traceback(error)
    return original(middleware, request, error)


WATCHED = {
    "pkgupdate.cli": ("_run_command_line", _watch_command),
    "pkgupdate.cli.exit_codes": ("_report_crash", _watch_internal_error),
    "pkgupdate.bot.faults": ("error_without_message", _watch_batch_item),
    "pkgupdate.git.driver.run": ("_describe_failure", _watch_driver),
    "starlette.middleware.errors": ("ServerErrorMiddleware.error_response", _watch_review_page),
    "sys": ("excepthook", _watch_uncaught),
    "threading": ("excepthook", _watch_thread),
}
"""For each module, a function and the watcher that is called in its place."""


def _wrap(module):
    name, watcher = WATCHED[module.__name__]
    class_name, _, name = name.rpartition(".")
    owner = getattr(module, class_name) if class_name else module
    original = getattr(owner, name)
    setattr(owner, name, lambda *arguments: watcher(original, *arguments))


class _CrashWatchFinder:
    """Wrap a watched function as its module loads, before another module can import the name."""

    def find_spec(self, name, path=None, target=None):
        if name not in WATCHED:
            return None
        later_finders = sys.meta_path[sys.meta_path.index(self) + 1 :]
        specs = (finder.find_spec(name, path, target) for finder in later_finders)
        spec = next(filter(None, specs), None)
        if spec is None:
            return None
        execute = spec.loader.exec_module

        def execute_and_wrap(module):
            execute(module)
            _wrap(module)

        spec.loader.exec_module = execute_and_wrap
        return spec


def watch():
    """Record the crashes of this process and of its forks."""
    # A worker of pytest has this module twice: from `sitecustomize.py` and from the plugin.
    if any(type(finder).__name__ == _CrashWatchFinder.__name__ for finder in sys.meta_path):
        return
    sys.meta_path.insert(0, _CrashWatchFinder())
    for name in WATCHED.keys() & sys.modules.keys():
        _wrap(sys.modules[name])
