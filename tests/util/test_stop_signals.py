"""The first signal interrupts, and later ones let the clean-up finish."""

import signal

import pytest

from pkgupdate.util.stop_signals import catching_stop_signals


def test_only_the_first_signal_interrupts_and_the_handler_returns():
    before = signal.getsignal(signal.SIGTERM)
    with catching_stop_signals() as signals:
        with pytest.raises(KeyboardInterrupt):
            signal.raise_signal(signal.SIGTERM)
        signal.raise_signal(signal.SIGTERM)
    assert signals.is_received
    assert signal.getsignal(signal.SIGTERM) == before


def test_an_ignored_signal_stays_ignored():
    before = signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        with catching_stop_signals() as signals:
            signal.raise_signal(signal.SIGHUP)
    finally:
        signal.signal(signal.SIGHUP, before)
    assert not signals.is_received
