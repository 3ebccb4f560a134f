"""Client credentials: a bearer token, a TLS client certificate, and access to a members-only installation."""

import re
import ssl
from collections.abc import Callable, Generator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import httpx

from thidua.client.access import ACCESS_HEADER, CLIENT_TOKEN_HEADER, is_challenge
from thidua.errors import RejectError
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.text_files import as_utf8

_TOKEN: Final = re.compile(r"[\x21-\x7e]+")
"""The pattern of a bearer token: printable ASCII without spaces, so that it fits in an HTTP header."""


class ProofFileError(RejectError):
    """A token file or client certificate is unusable. The message never quotes the file's content."""

    remedy = both(
        "Lấy lại từ người vận hành cổng tiếp nhận, hoặc sửa đường dẫn; chưa gửi gì.",
        "Get it again from the door's operator, or correct the path; nothing was sent.",
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(
            concat(f"{path}: ", both("không dùng được", "cannot be used"), ": ", fault)
        )


@dataclass(frozen=True, slots=True)
class ClientProof:
    """
    A bearer token and a TLS context with a client certificate, both optional.

    Without either, only the event's signature authenticates the publisher. ``access`` returns a read
    token or a signed session; it is called only if a members-only installation asks for one.
    """

    token: str | None = field(default=None, repr=False)
    tls: ssl.SSLContext | None = None
    access: Callable[[], str] | None = field(default=None, repr=False, compare=False)

    @property
    def auth(self) -> httpx.Auth:
        """The httpx ``auth`` argument, which sends the bearer token and signs in when the server requires it."""
        return _Authentication(self)

    @property
    def headers(self) -> dict[str, str]:
        """The HTTP ``Authorization`` header that carries the token (RFC 6750); empty if there is no token."""
        return {} if self.token is None else {"authorization": f"Bearer {self.token}"}

    @property
    def verify(self) -> ssl.SSLContext | bool:
        """The httpx ``verify`` argument: the TLS context with the client certificate, or ``True`` for the defaults."""
        return self.tls or True


class _Authentication(httpx.Auth):
    """An httpx authentication flow that fetches new credentials whenever the server asks for them, so that sessions are renewed."""

    def __init__(self, proof: ClientProof) -> None:
        self._proof = proof
        self._access: str | None = None

    def auth_flow(self, request: httpx.Request) -> Generator[httpx.Request, httpx.Response]:
        if self._proof.token is not None:
            request.headers[CLIENT_TOKEN_HEADER] = self._proof.token
        if self._access is not None:
            request.headers[ACCESS_HEADER] = self._access
        response = yield request
        if self._proof.access is not None and is_challenge(response.status_code, response.headers):
            request.headers[ACCESS_HEADER] = self._access = self._proof.access()
            yield request


def read_token(path: Path) -> str:
    """Read a one-line bearer token from a file; raise :class:`ProofFileError` on failure."""
    try:
        text = as_utf8(read_file(path)).decode("utf-8", "replace").strip()
    except OSError as error:
        raise ProofFileError(path, error.strerror or str(error)) from None
    if not _TOKEN.fullmatch(text):
        raise ProofFileError(
            path, both("cần một mã trên một dòng", "expected one token on one line")
        )
    return text


def read_certificate(path: Path, key: Path | None) -> ssl.SSLContext:
    """
    Return a TLS context that presents the client certificate in *path*.

    The private key is read from *key*, or from *path* if *key* is ``None``. Raises :class:`ProofFileError`.
    """
    tls = httpx.create_ssl_context()
    try:
        # Without an explicit password, OpenSSL would prompt on the terminal or block forever.
        tls.load_cert_chain(path, key, password="")
    except ssl.SSLError:
        reason = both(
            "cần chứng thư PEM và đúng khóa của nó, không có câu mật khẩu",
            "expected a certificate in PEM with its matching key, without a passphrase",
        )
        raise ProofFileError(path, reason) from None
    except OSError as error:
        missing = key if key is not None and path.exists() else path
        raise ProofFileError(missing, error.strerror or str(error)) from None
    return tls


def trust_authority(tls: ssl.SSLContext | None, path: Path) -> ssl.SSLContext:
    """Return a TLS context that also trusts the certificates in *path*; raise :class:`ProofFileError` on failure."""
    tls = tls or httpx.create_ssl_context()
    try:
        tls.load_verify_locations(cadata=as_utf8(read_file(path)).decode("ascii", "ignore"))
    except ssl.SSLError, ValueError:
        raise ProofFileError(
            path, both("cần chứng thư dạng PEM", "expected a certificate in PEM")
        ) from None
    except OSError as error:
        raise ProofFileError(path, os_reason(error)) from None
    return tls
