"""A fork server that runs the tests' commands in forks of one warm process.

Starting the program costs several times as much as a typical command, so `tests/conftest.py`
starts this server, which imports it once. When anything below a test (Git, kpt or a shell) starts
`pkgupdate` or `python -m pkgupdate`, `sitecustomize.py` forwards the arguments, environment,
working directory and open files to the server. The fork that runs the command joins the same
process group, gets the same signals and exits with the same status.

A command that needs its own session (a terminal), network or limits, another locale or other Python
settings runs in an ordinary process. `test_fork_server.py` compares the two.
"""

import ctypes
import gc
import marshal
import os
import pkgutil
import re
import runpy
import select
import signal
import socket
import sys
import time
from array import array
from collections.abc import Mapping
from contextlib import redirect_stdout, suppress
from importlib import import_module

from sitecustomize import shared_with_forks

_LATER = ("typer._adapters", "git", "yaml", "ruamel.yaml", "platformdirs", "nodesemver", "mmap")
_SYS_PIDFD_OPEN = 434


def settings_of_python(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the settings that Python reads at start-up, which a fork cannot change."""
    return {name: value for name, value in environment.items() if name.startswith("PYTHON")}


def load() -> None:
    """Import the program, including the modules that commands import lazily."""
    import pkgupdate

    parts = [part.name for part in pkgutil.walk_packages(pkgupdate.__path__, "pkgupdate.")]
    for name in (*parts, *_LATER):
        if name != "pkgupdate.__main__":
            with suppress(ImportError):
                import_module(name)
    for found in gc.get_objects():  # each copy would compile those that it uses
        if type(found) is pkgupdate.util.regex._Regex:
            re.compile(found.pattern, found.flags)
    for command in pkgupdate.cli.registry.COMMANDS:
        with suppress(ImportError), redirect_stdout(None):
            pkgupdate.cli.main([*command.split(), "--help"])


def open_pidfd(pid: int) -> int:
    """Return a descriptor that becomes readable when the process ends.

    conda-forge builds Python for old kernels, and so without `os.pidfd_open`.
    """
    descriptor = ctypes.CDLL(None, use_errno=True).syscall(_SYS_PIDFD_OPEN, pid, 0)
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), "pidfd_open failed")
    return descriptor


def serve(listener: socket.socket) -> None:
    """Serve requests until the test run closes the other end of stdin."""
    own = settings_of_python(os.environ)
    poll = select.poll()
    poll.register(0, select.POLLHUP)
    poll.register(listener, select.POLLIN)
    asking: dict[int, tuple[socket.socket, int, int]] = {}  # by both descriptors
    while True:
        for descriptor, _ in poll.poll():
            if descriptor == 0:
                return
            if descriptor == listener.fileno():
                connection = listener.accept()[0]
                if child := start(connection, own):
                    ended = open_pidfd(child)
                    for number in (connection.fileno(), ended):
                        asking[number] = (connection, child, ended)
                    poll.register(ended, select.POLLIN)
                    poll.register(connection, select.POLLIN)
                else:
                    connection.close()
            elif descriptor in asking:
                connection, child, ended = asking[descriptor]
                if descriptor != ended:  # the process that asked was killed
                    os.kill(child, signal.SIGKILL)
                    poll.unregister(connection)
                    continue
                status = os.waitpid(child, 0)[1]
                with suppress(OSError):
                    connection.sendall(status.to_bytes(4, sys.byteorder))
                with suppress(KeyError):
                    poll.unregister(connection)
                poll.unregister(ended)
                del asking[ended], asking[connection.fileno()]
                os.close(ended)
                connection.close()


def start(connection: socket.socket, own: dict[str, str]) -> int:
    """Start the requested command, and return its process ID, or 0 if it cannot run here."""
    numbers = array("i")
    try:
        head, parts, _, _ = connection.recvmsg(4, socket.CMSG_SPACE(250 * numbers.itemsize))
    except OSError:
        return 0
    for _, _, data in parts:
        numbers.frombytes(data)
    given = list(numbers)
    try:
        request = bytearray()
        with suppress(OSError):
            while len(request) < int.from_bytes(head, sys.byteorder):
                if not (part := connection.recv(1 << 20)):
                    break
                request += part
        if len(head) < 4 or len(request) < int.from_bytes(head, sys.byteorder):
            return 0  # who asked was killed
        asker, words, environment, folder, umask, group, texts, wanted = marshal.loads(request)
        if asker != shared_with_forks() or settings_of_python(environment) != own:
            return 0
        child = os.fork()
        if not child:
            try:
                os.setpgid(0, group)
                restore_descriptors(given, wanted)
                os.chdir(folder)
                os.umask(umask)
                os.environ.clear()
                os.environ.update(environment)
                time.tzset()
                open_streams(wanted, *texts)
                run(words)
            except BaseException:
                sys.excepthook(*sys.exc_info())
            finally:
                os._exit(1)
        with suppress(OSError):  # who asked was killed meanwhile; `serve` will see
            connection.sendall(child.to_bytes(4, sys.byteorder))
        return child
    finally:
        for number in given:
            os.close(number)


def restore_descriptors(given: list[int], wanted: list[int]) -> None:
    """Give the received file descriptors their original numbers, and close all others."""
    high = 1 + max([0, *given, *wanted])
    for index, number in enumerate(given):
        os.dup2(number, high + index)
    for index, number in enumerate(wanted):
        os.dup2(high + index, number)
    for number in set(range(high + len(given))) - set(wanted):
        with suppress(OSError):
            os.close(number)


def open_streams(numbers: list[int], encoding: str, errors: str) -> None:
    for number, name in enumerate(("stdin", "stdout", "stderr")):
        stream = None
        if number in numbers:
            stream = open(  # noqa: SIM115, PTH123
                number,
                "w" if number else "r",
                encoding=encoding,
                errors="backslashreplace" if number == 2 else errors,
            )
            if number == 2:
                stream.reconfigure(line_buffering=True)
        setattr(sys, name, stream)
        setattr(sys, f"__{name}__", stream)


def run(words: list[str]) -> None:
    """Run the command as `python -m pkgupdate` does, and end the process."""
    sys.argv = ["pkgupdate", *words]
    runpy.run_module("pkgupdate", run_name="__main__", alter_sys=True)


if __name__ == "__main__":
    listener = socket.socket(fileno=int(sys.argv[1]))
    if listener in select.select([0, listener], [], [])[0]:  # many a test run starts no command
        load()
        gc.collect()
        gc.freeze()  # so that the copies do not touch, and thereby copy, what they share
        serve(listener)
