"""Classification of Redis and PostgreSQL connection errors into four causes, each with its own fix."""

from __future__ import annotations

import ssl
from enum import Enum
from typing import TYPE_CHECKING, Final

from thidua._language import both
from thidua.errors import StopError

if TYPE_CHECKING:
    from collections.abc import Iterator


class StoreFault(Enum):
    """The cause of a connection failure, with a message and a remedy in Vietnamese and English."""

    PASSWORD = (
        both("sai tên người dùng hoặc mật khẩu", "wrong user or password"),
        both(
            "Kiểm tra người dùng và mật khẩu trong địa chỉ.",
            "Check user and password in the address.",
        ),
    )
    AUTHORITY = (
        (
            both(
                "chứng thư của máy chủ không được tin: cơ quan cấp lạ, hết hạn hoặc khác tên",
                "the server's certificate is not trusted: an unknown authority, expired, or of another name",
            )
        ),
        (
            both(
                "Nêu chứng thư của cơ quan cấp trong địa chỉ: ssl_ca_certs (Redis), sslrootcert (PostgreSQL).",
                "Name the authority's certificate in the address: ssl_ca_certs for Redis, sslrootcert for PostgreSQL.",
            )
        ),
    )
    LOGIN = (
        both("máy chủ từ chối người dùng này", "the server refuses this user"),
        both(
            "Người dùng này cần có quyền; chạy lại make up để cấp.",
            "The user needs its rights: make up gives them again.",
        ),
    )
    SILENT = (
        both("không trả lời", "does not answer"),
        both(
            "Xem địa chỉ có đúng và máy chủ có đang chạy không.",
            "See whether the address is right and the server runs.",
        ),
    )

    def __init__(self, says: str, remedy: str) -> None:
        self.says = says
        self.remedy = remedy


_CERTIFICATE_MARKERS: Final = ("certificate", "ssl error", "tlsv1 alert", "does not support ssl")
_LOGIN_MARKERS: Final = (
    "authentication required",
    "already authenticated",
    "noauth",
    "noperm",
    "no permissions",
    "no pg_hba.conf entry",
    "permission denied",
    "does not exist",
    "not permitted to log in",
    "denied",
)
_PASSWORD_MARKERS: Final = ("password", "wrongpass")


class StoreRefusedError(StopError):
    """The database server is reachable but rejects the connection, so retrying will not help."""

    def __init__(self, store: str, fault: StoreFault) -> None:
        super().__init__(f"{store}: {fault.says}")
        self.fault = fault

    def _advice(self) -> str:
        """Return advice on how to fix the connection."""
        return self.fault.remedy


def fault_of(error: BaseException) -> StoreFault:
    """
    Classify a database driver's connection error as a :class:`StoreFault`.

    Neither driver has exception classes for these cases, so the messages from the server or OpenSSL are
    matched, including those of chained exceptions.
    """
    messages = [f"{type(cause).__name__} {cause}".lower() for cause in _exception_chain(error)]
    if any(isinstance(cause, ssl.SSLCertVerificationError) for cause in _exception_chain(error)):
        return StoreFault.AUTHORITY
    for fault, markers in (
        (StoreFault.AUTHORITY, _CERTIFICATE_MARKERS),
        (StoreFault.PASSWORD, _PASSWORD_MARKERS),
        (StoreFault.LOGIN, _LOGIN_MARKERS),
    ):
        if any(marker in text for marker in markers for text in messages):
            return fault
    return StoreFault.SILENT


def _exception_chain(error: BaseException) -> Iterator[BaseException]:
    current: BaseException | None = error
    while current is not None:
        yield current
        current = current.__cause__ or current.__context__
