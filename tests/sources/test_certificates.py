"""Kept certificates are reported when they expire or lack a host name."""

import base64
import json
import subprocess
import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from pkgupdate.sources import certificates


def issue(days, hosts="DNS:gate.svc", *, is_authority=False):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "config").write_text("[req]\ndistinguished_name = name\n[name]\n")
        words = f"""req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key
            -subj /CN=gate -days {days} -addext subjectAltName={hosts}
            -addext basicConstraints=CA:{str(is_authority).upper()} -config config""".split()
        done = subprocess.run(["openssl", *words], cwd=folder, capture_output=True, check=True)
    return done.stdout.decode()


def tls_secret(pem):
    encoded = base64.b64encode(pem.encode()).decode()
    return f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: gate\ndata:\n  tls.crt: {encoded}\n"


def two_runs(*arguments):
    for name in "ab":
        Path("..", name).write_text(tls_secret(issue(*arguments)))
    return "--from=../a", "--from=../b"


@pytest.fixture
def wait(monkeypatch):
    def move_clock(days):
        class Later(datetime):
            @staticmethod
            def now(zone):
                return datetime.now(UTC) + timedelta(days)

        monkeypatch.setattr(certificates, "datetime", Later)

    return move_clock


@pytest.mark.parametrize(
    ("lifetime", "age", "hosts", "problem"),
    [
        (365, 300, "DNS:gate.svc", ""),
        (14, 1, "DNS:gate.svc", ""),
        (365, 340, "DNS:gate.svc", "expires on"),
        (365, 366, "DNS:gate.svc", "expired on"),
        (365, 0, "DNS:gate.svc,DNS:new.svc,IP:10.0.0.1", "lacks the host names 10.0.0.1, new.svc"),
    ],
)
def test_update_reports_a_kept_certificate(fork, wait, lifetime, age, hosts, problem):
    fork.ok("get", *two_runs(lifetime), "p@1")
    fork.edit({})
    wait(age)
    runs = two_runs(3650, hosts)
    warnings = json.loads(fork.ok("update", "p@2", *runs, "--dry-run", "-o", "json"))["warnings"]
    assert [problem in warning["message"] for warning in warnings] == [True] * bool(problem)
    fork.ok("update", "p@2", *runs, "--rotate", "--fail-on-warning")


def test_check_reports_a_certificate_close_to_expiry(fork, wait):
    fork.ok("get", *two_runs(365), "p@1")
    fork.ok("check", "p", "--fail-on-warning")
    wait(340)
    done = fork.run("check", "p", "--fail-on-warning")
    assert done.code and "stale-certificate" in done.out and "expires on" in done.out


@pytest.mark.usefixtures("processes")
def test_chain_depends_on_its_leaf_and_a_bundle_on_its_newest_authority():
    def days(text):
        certificate = certificates.deciding_certificate(text)
        return (certificate.expires - certificate.issued).days

    authority = issue(900, is_authority=True)
    assert days(issue(5) + authority) == 5
    assert days(issue(5, is_authority=True) + authority) == 900


@pytest.mark.parametrize("content", ["REPLACE ME", "AAAA", "MIIB", "MAMCAQE=", "ä"])
def test_placeholder_between_pem_markers_is_no_certificate(content):
    text = f"-----BEGIN CERTIFICATE-----\n{content}\n-----END CERTIFICATE-----\n"
    assert certificates.deciding_certificate(text) is None
