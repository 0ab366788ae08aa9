"""Let work that must clean up after itself react alike to Ctrl-C, `kill` and a closed terminal."""

import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

_STOP_SIGNALS: Final = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class StopSignals:
    """Turns the first signal into KeyboardInterrupt, and only records any later one."""

    def __init__(self) -> None:
        self.is_received = False
        self._interrupts = True

    def hold(self) -> None:
        """From now on, let no signal interrupt."""
        self._interrupts = False

    def receive(self, _number: int, _frame: object) -> None:
        """Handle a signal."""
        self.is_received = True
        if self._interrupts:
            self.hold()
            raise KeyboardInterrupt


@contextmanager
def catching_stop_signals() -> Iterator[StopSignals]:
    """Handle the signals meanwhile, except those that are ignored, as under `nohup`."""
    signals = StopSignals()
    earlier: dict[int, Callable[..., object] | int] = {}
    try:
        if threading.current_thread() is threading.main_thread():  # no other gets a signal
            for number in _STOP_SIGNALS:
                handler = signal.getsignal(number)
                if handler is not None and handler != signal.SIG_IGN:
                    earlier[number] = handler
                    signal.signal(number, signals.receive)
        yield signals
    finally:
        for caught, handler in earlier.items():
            signal.signal(caught, handler)
