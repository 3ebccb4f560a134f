"""Classification of Redis and PostgreSQL errors into causes, each with its own fix."""

import ssl
from collections.abc import Iterator
from enum import Enum
from typing import Final

from thidua.errors import StopError
from thidua.language import both


class StoreFault(Enum):
    """The cause of a store's failure, with a message and a remedy in Vietnamese and English."""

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
    CONNECTIONS = (
        both("máy chủ đã hết kết nối trống", "the server has no free connections"),
        both(
            "Hãy tăng max_connections (PostgreSQL) hoặc maxclients (Redis), hoặc đóng bớt kết nối của chương trình khác.",
            "Raise max_connections (PostgreSQL) or maxclients (Redis), or close other programs' connections.",
        ),
    )
    TABLES = (
        both(
            "thiếu bảng số liệu; nếu projector đã chạy, hãy dựng lại theo docs/vi/van-hanh/khoi-phuc.md",
            "tables are missing; if the projector has started, rebuild the read models (docs/operate/recover.md, Rebuilding the read models)",
        ),
        both("Các bảng này được dựng lại từ sổ.", "These tables are rebuilt from the log."),
    )
    ENCODING = (
        both(
            "cơ sở dữ liệu không dùng bảng mã UTF8 nên không lưu được tiếng Việt",
            "the database's encoding is not UTF8, so it cannot hold Vietnamese text",
        ),
        both(
            "Hãy tạo cơ sở dữ liệu mới với TEMPLATE template0 ENCODING 'UTF8', như trong postgres_roles.sql.",
            "Create a new database with TEMPLATE template0 ENCODING 'UTF8', as postgres_roles.sql does.",
        ),
    )
    OTHER = (
        both("máy chủ báo lỗi", "the server reports an error"),
        both("Hãy xem nhật ký của máy chủ.", "Read the server's log."),
    )

    def __init__(self, says: str, remedy: str) -> None:
        self.says = says
        self.remedy = remedy


_SQLSTATES: Final = (
    (("28P01",), StoreFault.PASSWORD),
    (("28", "3D000", "42501"), StoreFault.LOGIN),
    (("3F000", "42P01", "42703"), StoreFault.TABLES),
    (("53300",), StoreFault.CONNECTIONS),
    (("08", "57"), StoreFault.SILENT),
)
"""Prefixes of PostgreSQL's error codes. The first match counts."""
_CERTIFICATE_MARKERS: Final = ("certificate", "ssl error", "tlsv1 alert", "does not support ssl")
_CONNECTIONS_MARKERS: Final = (
    "remaining connection slots",
    "too many clients",
    "too many connections for",
    "max number of clients",
)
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
    """The database server is reachable but cannot be used, so retrying will not help."""

    def __init__(self, store: str, fault: StoreFault) -> None:
        super().__init__(f"{store}: {fault.says}")
        self.fault = fault

    def _advice(self) -> str:
        """Return advice on how to fix the connection."""
        return self.fault.remedy


def fault_of(error: BaseException) -> StoreFault:
    """
    Classify a database driver's error as a :class:`StoreFault`, by its SQLSTATE if it has one.

    Redis has none, and neither has a failure to connect to PostgreSQL. For those, the messages from the server
    or OpenSSL are matched, including those of chained exceptions.
    """
    for cause in _exception_chain(error):
        if state := getattr(cause, "sqlstate", None):
            faults = (fault for prefixes, fault in _SQLSTATES if state.startswith(prefixes))
            return next(faults, StoreFault.OTHER)
    messages = [f"{type(cause).__name__} {cause}".lower() for cause in _exception_chain(error)]
    if any(isinstance(cause, ssl.SSLCertVerificationError) for cause in _exception_chain(error)):
        return StoreFault.AUTHORITY
    for fault, markers in (
        (StoreFault.CONNECTIONS, _CONNECTIONS_MARKERS),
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
