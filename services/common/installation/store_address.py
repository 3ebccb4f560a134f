"""The addresses of Redis and PostgreSQL: the deployment's own containers, or external servers set by the operator."""

import re
from dataclasses import dataclass
from typing import Final
from urllib.parse import urlsplit

from thidua.errors import RejectError
from thidua.language import both, concat

_REDIS: Final = re.compile(r"rediss?(\+sentinel)?://[^\s/@?]+(/\S*)?")
_POSTGRES: Final = re.compile(
    r"postgres(ql(\+psycopg)?)?://([^\s/@?]+/\S+|/[^\s?]+\?(\S*&)?host=\S+)"
)
REDIS_EXAMPLE: Final = "rediss://redis.example.vn:6379/0?ssl_ca_certs=/store_authorities.pem"
POSTGRES_EXAMPLE: Final = (
    "postgresql+psycopg://db.example.vn:5432/thidua"
    "?sslmode=verify-full&sslrootcert=/store_authorities.pem"
)


class StoreAddressError(RejectError):
    """A store address in the settings is invalid; the message omits the value, which may contain a password."""

    def __init__(self, name: str, example: str) -> None:
        super().__init__(
            concat(
                f"{name}: ",
                both(
                    "cần địa chỉ không có người dùng và mật khẩu",
                    "expected an address without user and password",
                ),
            )
        )
        self.example = example

    def diagnostics(self) -> str:
        """Return an example of a valid address."""
        return concat(both("Ví dụ", "example"), f": {self.example}")


@dataclass(frozen=True, slots=True)
class StoreAddress:
    """A store's URL without credentials, and whether the operator configured it."""

    address: str
    is_given: bool = False

    def url_with_credentials(self, user: str, password: str) -> str:
        """Return the URL with the given credentials."""
        scheme, _, rest = self.address.partition("://")
        return f"{scheme}://{user}:{password}@{rest}"


def is_bundled(url: str) -> bool:
    """Return whether *url* leads to this host's own container of Redis or PostgreSQL."""
    return urlsplit(url.strip()).hostname in {"redis", "postgres"}


def redis_address(setting: str = "") -> StoreAddress:
    """Parse the ``REDIS_ADDRESS`` setting, where empty means the container; raise :class:`StoreAddressError` if it is invalid."""
    if not setting:
        return StoreAddress("redis://redis:6379/0")
    if not _REDIS.fullmatch(setting):
        raise StoreAddressError("REDIS_ADDRESS", REDIS_EXAMPLE)
    return StoreAddress(setting, is_given=True)


def postgres_address(setting: str = "") -> StoreAddress:
    """Parse ``POSTGRES_ADDRESS``, where empty means the container; raise :class:`StoreAddressError` if it is invalid."""
    if not setting:
        return StoreAddress("postgresql+psycopg://postgres:5432/thidua")
    if not _POSTGRES.fullmatch(setting):
        raise StoreAddressError("POSTGRES_ADDRESS", POSTGRES_EXAMPLE)
    return StoreAddress(setting, is_given=True)
