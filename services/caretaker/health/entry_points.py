"""Checks that the door is reachable through the public site and, if TLS is enabled, the TLS proxy."""

import ssl
from collections.abc import Mapping
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Final
from urllib.parse import urlsplit

from cryptography.x509 import Certificate, SubjectAlternativeName, load_der_x509_certificate

from services.caretaker.health.assessment import EntryPointStatus
from thidua.clock import WallClock

SITE_NAME: Final = "site"
SITE: Final = {SITE_NAME: "http://site:8080"}
PROXY: Final = {"proxy": "https://proxy:8443"}
DEFAULT_DOMAIN: Final = "localhost"
"""An operator with a certificate of her own need not set the domain, so this name is not compared."""
SECONDS: Final = 5.0
DAY: Final = 86_400.0


def has_proxy(profiles: str) -> bool:
    """Return whether Compose starts the TLS proxy, given the value that it has read for ``COMPOSE_PROFILES``."""
    return not {"tls", "*"}.isdisjoint(name.strip() for name in profiles.split(","))


def entry_point_urls(profiles: str) -> Mapping[str, str]:
    """Return the entry points' URLs inside Compose; the proxy is included only with the ``tls`` profile."""
    return SITE | PROXY if has_proxy(profiles) else SITE


def probe_entry_point(name: str, url: str, domain: str = DEFAULT_DOMAIN) -> EntryPointStatus:
    """Check whether the door responds at a public URL, when its TLS certificate expires, and whether that is for *domain*."""
    address, days, missing_name = urlsplit(url), None, None
    connection = HTTPConnection(address.netloc, timeout=SECONDS)
    if address.scheme == "https":
        # The certificate is not issued for Compose host names, so skip verification; browsers verify the
        # public name.
        tls_context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls_context.check_hostname, tls_context.verify_mode = False, ssl.CERT_NONE
        connection = HTTPSConnection(address.netloc, timeout=SECONDS, context=tls_context)
    try:
        connection.request("GET", "/v1/status")
        if isinstance(connection.sock, ssl.SSLSocket):
            certificate = load_der_x509_certificate(
                connection.sock.getpeercert(binary_form=True) or b""
            )
            days = (certificate.not_valid_after_utc - WallClock().now()).total_seconds() / DAY
            if domain != DEFAULT_DOMAIN and not _is_issued_for(certificate, domain):
                missing_name = domain
        leads = connection.getresponse().status == HTTPStatus.OK
        return EntryPointStatus(name, leads, days, missing_name)
    except OSError, HTTPException:
        return EntryPointStatus(name, leads=False, days=days)
    finally:
        connection.close()


def _is_issued_for(certificate: Certificate, domain: str) -> bool:
    names = {
        str(name.value).lower()
        for extension in certificate.extensions
        if isinstance(extension.value, SubjectAlternativeName)
        for name in extension.value
    }
    return not names.isdisjoint({domain.lower(), f"*.{domain.lower().partition('.')[2]}"})
