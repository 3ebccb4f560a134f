"""Where Redis and PostgreSQL answer: in the containers of this deployment, or at an address that the operator gives."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from thidua.errors import RejectError

_REDIS: Final = re.compile(r"rediss?://[^\s/@?]+(/\S*)?")
_POSTGRES: Final = re.compile(r"postgresql\+psycopg://[^\s/@?]+/\S+")
REDIS_EXAMPLE: Final = "rediss://redis.example.vn:6379/0?ssl_ca_certs=/store_authorities.pem"
POSTGRES_EXAMPLE: Final = (
    "postgresql+psycopg://db.example.vn:5432/thidua"
    "?sslmode=verify-full&sslrootcert=/store_authorities.pem"
)


class StoreAddressError(RejectError):
    """A setting names a store by something that is no address of it; it is not shown, since it may hold a password."""

    def __init__(self, name: str, example: str) -> None:
        super().__init__(
            f"{name}: cần địa chỉ không có người dùng và mật khẩu / expected an address without user and password"
        )
        self.example = example

    def diagnostics(self) -> str:
        """Show one that is."""
        return f"Ví dụ / example: {self.example}"


@dataclass(frozen=True, slots=True)
class StoreAddress:
    """An address without a user, and whether an operator gave it."""

    address: str
    is_given: bool = False

    def of(self, user: str, password: str) -> str:
        """The address as one user opens it."""
        scheme, _, rest = self.address.partition("://")
        return f"{scheme}://{user}:{password}@{rest}"


def redis_address(given: str = "") -> StoreAddress:
    """Where Redis is by the setting ``REDIS_ADDRESS``, empty for the container; raises :class:`StoreAddressError`."""
    if not given:
        return StoreAddress("redis://redis:6379/0")
    if not _REDIS.fullmatch(given):
        raise StoreAddressError("REDIS_ADDRESS", REDIS_EXAMPLE)
    return StoreAddress(given, is_given=True)


def postgres_address(given: str = "") -> StoreAddress:
    """Where PostgreSQL is by the setting ``POSTGRES_ADDRESS``, empty for the container; raises :class:`StoreAddressError`."""
    if not given:
        return StoreAddress("postgresql+psycopg://postgres:5432/thidua")
    if not _POSTGRES.fullmatch(given):
        raise StoreAddressError("POSTGRES_ADDRESS", POSTGRES_EXAMPLE)
    return StoreAddress(given, is_given=True)
