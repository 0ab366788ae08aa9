"""Running Git leaves our environment alone, and modules are preloaded only while it works."""

import os
import subprocess

from pkgupdate.upstream.gateway import Gateway, _has_answered


def test_a_command_has_answered_as_soon_as_it_has_output(processes):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as cat:
        assert not _has_answered(cat)
        cat.stdin.write(b"ab")
        assert cat.stdout.read(1) == b"a"
        assert _has_answered(cat)
        assert cat.poll() is None


def test_a_command_for_a_server_hides_no_variable_from_other_threads(
    processes, tmp_path, monkeypatch
):
    subprocess.run(["git", "init", "--quiet", "--bare", tmp_path], check=True)
    monkeypatch.setenv("GIT_AUTHOR_NAME", "Caller")
    seen, start = set(), subprocess.Popen.__init__

    def record(*args, **options):
        seen.add(os.environ.get("GIT_AUTHOR_NAME"))
        start(*args, **options)

    monkeypatch.setattr(subprocess.Popen, "__init__", record)
    config = {"user.name": "Configured", "user.email": "a@example.org"}
    output = Gateway(tmp_path).run_with_user_config("var", "GIT_AUTHOR_IDENT", config=config)
    assert output.stdout.startswith(b"Configured ")
    assert seen == {"Caller"}
