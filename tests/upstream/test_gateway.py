"""Modules are preloaded only while Git works, not while it waits for us."""

import subprocess

from pkgupdate.upstream.gateway import _has_answered


def test_a_command_has_answered_as_soon_as_it_has_output(processes):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as cat:
        assert not _has_answered(cat)
        cat.stdin.write(b"ab")
        assert cat.stdout.read(1) == b"a"
        assert _has_answered(cat)
        assert cat.poll() is None
