"""The ways by which people reach the door from outside, tried as a browser does: the one site, and with TLS the proxy."""

from __future__ import annotations

import ssl
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import TYPE_CHECKING, Final
from urllib.parse import urlsplit

from cryptography.x509 import load_der_x509_certificate

from services.tools.operations.health import WayIn
from thidua.clock import WallClock

if TYPE_CHECKING:
    from collections.abc import Mapping

SITE: Final = {"site": "http://site:8080"}
PROXY: Final = {"proxy": "https://proxy:8443"}
SECONDS: Final = 5.0
DAY: Final = 86_400.0


def ways_in(profiles: str) -> Mapping[str, str]:
    """Where they are inside compose, by its profiles: the proxy is one of them with ``tls`` alone."""
    return SITE | PROXY if "tls" in profiles.split(",") else SITE


def tried(name: str, url: str) -> WayIn:
    """Whether the door answers by this way, and for how many days its certificate still holds."""
    place, days = urlsplit(url), None
    connection = HTTPConnection(place.netloc, timeout=SECONDS)
    if place.scheme == "https":
        # Under the names of compose no certificate holds; whom it is for is between the proxy and the browsers.
        trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE
        connection = HTTPSConnection(place.netloc, timeout=SECONDS, context=trusting)
    try:
        connection.request("GET", "/v1/status")
        if isinstance(connection.sock, ssl.SSLSocket):
            shown = load_der_x509_certificate(connection.sock.getpeercert(binary_form=True) or b"")
            days = (shown.not_valid_after_utc - WallClock().now()).total_seconds() / DAY
        return WayIn(name, connection.getresponse().status == HTTPStatus.OK, days)
    except (OSError, HTTPException):
        return WayIn(name, leads=False, days=days)
    finally:
        connection.close()
