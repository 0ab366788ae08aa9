"""What differs on macOS, simulated."""

import os
import ssl
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from typer.completion import get_completion_script

from pkgupdate.sources.url import _download_hint
from pkgupdate.upstream.gateway import Gateway
from tests.support.example import git
from tests.support.forks import config_map


def test_untracked_desktop_files_are_no_edits_and_stay_out_of_git(fork):
    files = {name: config_map(name, size="small") for name in ("a.yaml", "b.yaml")}
    fork.release(files, "v1.0.0")
    fork.release({"a.yaml": config_map("a.yaml", size="large")}, "v1.0.1")
    fork.edit(files)
    Path("p/a.yaml~").write_text(files["a.yaml"])
    for name in (".DS_Store", "._a.yaml", ".a.yaml.swp"):
        Path("p", name).write_bytes(b"\0\1")
    report = fork.ok("adopt", "p", fork.address)
    assert "Local changes: none" in report and "git add -- p/Kptfile &&" in report
    git(fork.local, "add", "p/Kptfile")
    git(fork.local, "commit", "-qm", "adopt")
    assert "Verdict: clean" in fork.ok("update", "p@v1.0.1", "--commit")
    assert git(fork.local, "status", "--short").count("??") == 4
    git(fork.local, "add", "p/.DS_Store")
    assert "package-dirty" in fork.run("update", "p@v1.0.0").err


@pytest.mark.parametrize(
    ("breaks", "replaced", "completion"),
    [
        pytest.param("@=", "@ma", "@main", id="bash 3.2"),
        pytest.param("=", "shop@ma", "shop@main", id="without hostcomplete"),
    ],
)
def test_bash_gets_only_the_part_that_it_replaces(run, processes, breaks, replaced, completion):
    run("--help")  # builds the command that has the completion options
    script = get_completion_script(prog_name="p", complete_var="V", shell="bash")
    tab = f"""
        env() {{ echo shop@main; }}
        COMP_WORDS=(p update shop@ma) COMP_CWORD=2 COMP_WORDBREAKS={breaks}
        _p_completion p {replaced}; printf %s "$COMPREPLY"
    """
    assert subprocess.check_output(["bash", "-c", script + tab], text=True) == completion


def test_a_certificate_error_mentions_pythons_installer(monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    hint = _download_hint("https://example.com/a.yaml", 0, ssl.SSLCertVerificationError())
    assert "Install Certificates" in hint


def test_stopping_git_survives_a_group_that_just_exited(monkeypatch):
    monkeypatch.setattr(os, "killpg", Mock(side_effect=PermissionError))
    child = Mock(poll=Mock(side_effect=[None, 0]))
    Gateway.stop(Mock(_interactive=False), child)
    child.stdout.close.assert_called_once()
