"""Running the program at a terminal of its own."""

import fcntl
import os
import pty
import select
import signal
import struct
import sys
import termios
import time
from collections.abc import Mapping


def at_a_terminal(
    arguments: list[str],
    answers: str = "",
    *,
    columns: int = 80,
    is_attended: bool = True,
    folder: os.PathLike[str] | str = ".",
    environment: Mapping[str, str] = os.environ,
) -> tuple[int, str]:
    """Run a command in a terminal, and return its exit code and output.

    is_attended: stdin is the terminal, too.
    """
    pid, terminal = pty.fork()
    if pid == 0:
        fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
        if not is_attended:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.chdir(folder)
        os.execve(sys.executable, [sys.executable, "-m", "pkgupdate", *arguments], environment)
    os.write(terminal, answers.encode())
    shown = b""
    # End a dialog that never finishes. An alarm would take the timer that the progress line uses.
    deadline = time.monotonic() + 300
    while True:
        left = deadline - time.monotonic()
        if left <= 0 or not select.select([terminal], [], [], left)[0]:
            os.kill(pid, signal.SIGKILL)
            break
        try:
            data = os.read(terminal, 65536)
        except OSError:  # the other end is closed
            break
        if not data:
            break
        shown += data
    os.close(terminal)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), shown.decode()
