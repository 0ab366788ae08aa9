"""Forward a test's start of pkgupdate to the fork server. Python loads this at start-up.

See `server.py` for the reason and the details. Any other Python process runs as usual, but records
the crashes of pkgupdate; see `crash_watch.py`.
"""

import os
import sys

import crash_watch


def shared_with_forks() -> tuple[object, ...]:
    """Return the installation, session, network and limits of this process, which forks keep."""
    from resource import RLIMIT_AS, RLIMIT_CPU, RLIMIT_FSIZE, getrlimit

    limits = [getrlimit(limit) for limit in (RLIMIT_AS, RLIMIT_CPU, RLIMIT_FSIZE)]
    network = os.path.realpath("/proc/self/ns/net").rpartition("/")[2]
    return sys.prefix, os.getsid(0), network, limits


def _forward_to_server(server: str) -> None:  # noqa: C901
    """Run this process's command in the server, and exit with its status."""
    words = sys.orig_argv[1:]
    if words[:1] == ["-P"]:
        del words[0]
    if words[:2] == ["-m", "pkgupdate"]:
        words = words[2:]
    elif words and os.path.realpath(words[0]) == os.path.join(sys.prefix, "bin/pkgupdate"):  # noqa: PTH118
        words = words[1:]
    else:
        return
    if sys.getfilesystemencoding() != "utf-8":
        return

    import _socket
    import marshal
    import signal

    descriptors = []
    for name in os.listdir("/proc/self/fd"):  # noqa: PTH208
        try:
            if os.get_inheritable(int(name)) or int(name) < 3:
                descriptors.append(int(name))
        except OSError:  # that of the listing itself
            continue
    umask = os.umask(0)
    os.umask(umask)
    texts = (sys.stdout.encoding, sys.stdout.errors) if sys.stdout else ("utf-8", "strict")
    process = (dict(os.environ), os.getcwd(), umask, os.getpgrp())  # noqa: PTH109
    request = marshal.dumps((shared_with_forks(), words, *process, texts, descriptors))
    connection = _socket.socket(_socket.AF_UNIX, _socket.SOCK_STREAM)
    try:
        connection.connect(server)
    except OSError:  # the test run is over
        return
    numbers = b"".join(number.to_bytes(4, sys.byteorder) for number in descriptors)
    rights = (_socket.SOL_SOCKET, _socket.SCM_RIGHTS, numbers)
    connection.sendmsg([len(request).to_bytes(4, sys.byteorder)], [rights])
    connection.sendall(request)
    child = int.from_bytes(connection.recv(4), sys.byteorder)
    if not child:
        return
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda number, _: os.kill(child, number))
    # What the command had open is closed when it ends, not when this process does.
    for number in descriptors:
        os.close(number)
    status = int.from_bytes(connection.recv(4), sys.byteorder)
    if os.WIFSIGNALED(status):
        ending = os.WTERMSIG(status)
        if ending in (signal.SIGSEGV, signal.SIGBUS, signal.SIGABRT, signal.SIGILL, signal.SIGFPE):
            crash_watch.record(f"`pkgupdate {' '.join(words)}` died of signal {ending}")
        signal.signal(ending, signal.SIG_DFL)
        os.kill(os.getpid(), ending)
    os._exit(os.waitstatus_to_exitcode(status))


if "TESTS_FORK_SERVER" in os.environ:
    _forward_to_server(os.environ["TESTS_FORK_SERVER"])
crash_watch.watch()
