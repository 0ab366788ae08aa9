"""A scheduled check reports a certificate that expires, unless it never was valid here."""

import base64
from datetime import UTC, datetime, timedelta

import pytest

from pkgupdate.git.hooks.expiring_certificates import expiring_certificates
from pkgupdate.git.repository.process import Git, Result
from pkgupdate.package.tree import MemoryTree
from pkgupdate.sources import certificates

BODY = "TUlJQ2ludmVudGVk"
PEM = f"-----BEGIN CERTIFICATE-----\n{BODY}\n-----END CERTIFICATE-----\n"
ENCODED = base64.b64encode(PEM.encode()).decode()
HEAD = "apiVersion: v1\nkind: Secret\nmetadata: {name: gate}\n"
SECRET = f"{HEAD}data: {{tls.crt: {ENCODED}}}\n"


def in_days(days):
    return datetime.now(UTC) + timedelta(days=days)


@pytest.fixture
def is_reported(monkeypatch, tmp_path):
    """expires, commits: in days from now. The history has the certificate in those commits."""

    def check(expires, commits, text=SECRET, is_shallow=False, elsewhere="", status=0):
        certificate = certificates.Certificate(in_days(-900), in_days(expires), frozenset(), False)

        def git(_, command, *words):
            if command == "rev-parse":
                return Result(0, str(is_shallow).lower().encode(), "")
            if "--follow" not in words:
                return Result(status, elsewhere.encode(), "")
            [search] = (word.removeprefix("-S") for word in words if word.startswith("-S"))
            is_found = search in text and (BODY in search or ENCODED in search)
            times = [str(int(in_days(days).timestamp())) for days in commits if is_found]
            return Result(0, " ".join(times).encode(), "")

        monkeypatch.setattr(certificates, "deciding_certificate", lambda _: certificate)
        monkeypatch.setattr(Git, "run", git)
        return any(expiring_certificates(MemoryTree({"a.yaml": text.encode()}), tmp_path))

    return check


PLAIN = f"{HEAD}stringData:\n  tls.crt: |\n" + "".join(f"    {line}\n" for line in PEM.splitlines())
CASES = {
    "there is time": (400, [-10], {}, False),
    "it expires soon": (5, [-10], {}, True),
    "it has expired since its commit": (-5, [-1, -10], {}, True),
    "it was committed as a placeholder": (-50, [-10], {}, False),
    "the same in plain text": (-50, [-10], {"text": PLAIN}, False),
    "it is not committed": (-50, [], {}, True),
    "a shallow clone cannot show that": (-50, [-10], {"is_shallow": True}, True),
    "it was valid in a different file": (-50, [-10], {"elsewhere": "1 1"}, True),
    "that search fails": (-50, [-10], {"status": 128}, True),
}


@pytest.mark.parametrize(("expires", "commits", "options", "expected"), CASES.values(), ids=CASES)
def test_only_the_history_excuses_an_expired_certificate(
    is_reported, expires, commits, options, expected
):
    assert is_reported(expires, commits, **options) is expected
