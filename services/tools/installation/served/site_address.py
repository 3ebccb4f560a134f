"""The address on which ``thidua serve`` listens, and the public URL that users open."""

import ssl
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from thidua.errors import RejectError
from thidua.language import both, concat
from thidua_server.service.embedded_redis import LOOPBACK

PUBLIC_URL: Final = "THIDUA_PUBLIC_URL"
CERTIFICATE: Final = "THIDUA_TLS_CERTIFICATE"
KEY: Final = "THIDUA_TLS_KEY"
LISTEN: Final = "THIDUA_LISTEN"
_ALL_INTERFACES: Final = "0.0.0.0"  # noqa: S104 - only with a certificate
_DEFAULT_PORT: Final = 8080
_HTTPS_PORT: Final = 443


class SiteAddressError(RejectError):
    """The options for the site's address and certificate do not fit together."""

    remedy = (
        both("Ví dụ", "for example")
        + ": --public-url https://thidua.bnv.gov.vn:8443 --certificate fullchain.pem --key key.pem"
    )


@dataclass(frozen=True, slots=True)
class SiteAddress:
    """The site's network settings: its listening address, its TLS certificate and key files, and its public URL, if any."""

    host: str
    port: int
    tls: tuple[Path, Path] | None
    public_url: str | None


def site_address(settings: Mapping[str, str], port: int | None) -> SiteAddress:
    """Validate the settings of the site's address; raise :class:`SiteAddressError`."""
    public_url = settings.get(PUBLIC_URL, "").rstrip("/") or None
    public_port = None if public_url is None else _parse_port(public_url)
    if CERTIFICATE not in settings and KEY not in settings:
        if settings.get(LISTEN, LOOPBACK) != LOOPBACK:
            message = "--listen: " + both("cần chứng thư TLS", "needs a TLS certificate")
            raise SiteAddressError(message)
        return SiteAddress(LOOPBACK, _DEFAULT_PORT if port is None else port, None, public_url)
    if CERTIFICATE not in settings or KEY not in settings or public_port is None:
        message = both("cần cả ba", "all three are needed") + ": --certificate, --key, --public-url"
        raise SiteAddressError(message)
    tls = Path(settings[CERTIFICATE]).expanduser(), Path(settings[KEY]).expanduser()
    try:
        # The empty password makes an encrypted key fail instead of prompting.
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(*tls, password="")
    except OSError as error:
        message = concat(
            f"{tls[0]}, {tls[1]}: ",
            both(
                "cần chứng thư và khóa PEM khớp nhau, không có mật khẩu",
                "a matching PEM certificate and unencrypted key are needed",
            ),
            f" ({error.strerror})",
        )
        raise SiteAddressError(message) from None
    host = settings.get(LISTEN, _ALL_INTERFACES)
    return SiteAddress(host, public_port if port is None else port, tls, public_url)


def _parse_port(public_url: str) -> int:
    message = concat(
        f"--public-url {public_url!r}: ", both("cần dạng", "must look like"), " https://HOST[:PORT]"
    )
    try:
        parts = urlsplit(public_url)
        port = parts.port
    except ValueError:
        raise SiteAddressError(message) from None
    if not parts.hostname or public_url != f"https://{parts.netloc}":
        raise SiteAddressError(message)
    return port or _HTTPS_PORT
