"""Read the lifetime and host names of X.509 certificates. Nothing is verified.

pyasn1 loads only when there is a certificate.
"""

import base64
import ipaddress
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import Any, Final, NamedTuple

from pkgupdate.util.regex import regex

RENEWAL_PERIOD: Final = timedelta(days=30)
_PEM: Final = regex(r"-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----")


class Certificate(NamedTuple):
    """hosts: the DNS names and IP addresses among the subject alternative names."""

    issued: datetime
    expires: datetime
    hosts: frozenset[str]
    is_authority: bool

    def expiry_problem(self) -> str:
        """Describe an expiry that is past or near; empty if there is time."""
        now, day = datetime.now(UTC), self.expires.date().isoformat()
        if self.expires <= now:
            return f"expired on {day}"
        # A certificate for two weeks is not due on its first day.
        period = min(RENEWAL_PERIOD, (self.expires - self.issued) / 3)
        return f"expires on {day}" if self.expires - now < period else ""


def deciding_certificate(text: str) -> Certificate | None:
    """Return the certificate on which a PEM text, plain or in base64, depends.

    A chain begins with its leaf. A bundle of authorities may keep an old one during a rotation.
    """
    with suppress(ValueError):
        text = base64.b64decode("".join(text.split()), validate=True).decode()
    certificates = list(filter(None, map(_parse, _PEM.findall(text))))
    if not certificates:
        return None
    if not certificates[0].is_authority:
        return certificates[0]
    return max(certificates, key=lambda certificate: certificate.expires)


def _parse(encoded: str) -> Certificate | None:
    from pyasn1.codec.der.decoder import decode
    from pyasn1.error import PyAsn1Error
    from pyasn1_modules import rfc5280

    hosts: set[str] = set()
    is_authority = False
    try:
        certificate, _ = decode(base64.b64decode(encoded), asn1Spec=rfc5280.Certificate())
        content = certificate["tbsCertificate"]
        for extension in content["extensions"]:
            if extension["extnID"] == rfc5280.id_ce_subjectAltName:
                names, _ = decode(extension["extnValue"], asn1Spec=rfc5280.SubjectAltName())
                hosts.update(_host_names(names))
            elif extension["extnID"] == rfc5280.id_ce_basicConstraints:
                limits, _ = decode(extension["extnValue"], asn1Spec=rfc5280.BasicConstraints())
                is_authority = bool(limits["cA"])
        issued = content["validity"]["notBefore"].getComponent().asDateTime
        expires = content["validity"]["notAfter"].getComponent().asDateTime
    except PyAsn1Error, ValueError:  # a placeholder between PEM markers
        return None
    return Certificate(issued, expires, frozenset(hosts), is_authority)


def _host_names(names: Any) -> Iterator[str]:
    for name in names:
        if name.getName() == "dNSName":
            yield str(name.getComponent()).lower()
        elif name.getName() == "iPAddress":
            yield str(ipaddress.ip_address(bytes(name.getComponent())))
