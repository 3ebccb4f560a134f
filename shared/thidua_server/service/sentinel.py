"""The URL of a Redis primary that is found through Redis Sentinel."""

import re
from dataclasses import dataclass, field
from typing import Any, Final, Self
from urllib.parse import unquote

from redis.asyncio.connection import parse_url

from thidua.errors import SettingsError
from thidua.language import both, concat

EXAMPLE: Final = "redis+sentinel://USER:PASSWORD@host1:26379,host2:26379,host3:26379/thidua/0"
DEFAULT_PORT: Final = 26379
_MAX_PORT: Final = 65535
_SCHEMES: Final = ("redis+sentinel://", "rediss+sentinel://")
_URL: Final = re.compile(
    r"(?P<scheme>rediss?)\+sentinel://(?:(?P<credentials>[^/?#\s]*)@)?(?P<hosts>[^/?#@\s]+)"
    r"/(?P<name>[\w.-]+)(?:/(?P<database>[0-9]{1,4})?)?(?:\?(?P<query>[^#\s]*))?"
)
_HOST: Final = re.compile(
    r"(?:\[(?P<ipv6>[0-9A-Fa-f:.]+)\]|(?P<name>[\w.-]+))(?::(?P<port>[0-9]{1,5}))?"
)
_SENTINEL_OPTIONS: Final = ("sentinel_username", "sentinel_password")
_PRIMARY_OPTIONS: Final = ("socket_timeout", "socket_connect_timeout", "max_connections")
_TLS_OPTIONS: Final = (
    "ssl_ca_certs",
    "ssl_ca_path",
    "ssl_certfile",
    "ssl_keyfile",
    "ssl_cert_reqs",
    "ssl_check_hostname",
)

Address = tuple[str, int]
"""A server's host and port."""


def is_sentinel_url(url: str) -> bool:
    """Return whether *url* names Sentinels instead of one Redis server."""
    return url.startswith(_SCHEMES)


class SentinelUrlError(SettingsError):
    """A Sentinel URL is invalid. The message quotes no part of it, because any part may be a misplaced password."""

    def __init__(self, fault: str) -> None:
        super().__init__("THIDUA_REDIS_URL", fault)

    def _advice(self) -> str:
        """Return an example of a valid URL."""
        return concat(
            both("Ví dụ", "example"),
            f": {EXAMPLE}\n",
            both(
                "Mã hóa ký tự đặc biệt trong mật khẩu, như %2F cho /.",
                "Percent-encode special characters in a password, such as %2F for /.",
            ),
        )


@dataclass(frozen=True, slots=True)
class SentinelUrl:
    """The Sentinels to ask, the name under which they monitor the primary, and the options for connecting to each."""

    sentinels: tuple[Address, ...]
    master_name: str
    uses_tls: bool
    primary_options: dict[str, Any] = field(repr=False)
    sentinel_options: dict[str, Any] = field(repr=False)

    @classmethod
    def parse(cls, url: str) -> Self:
        """Parse a ``redis+sentinel`` or ``rediss+sentinel`` URL; raise :class:`SentinelUrlError` if it is invalid."""
        parts = _URL.fullmatch(url)
        if parts is None:
            raise SentinelUrlError(
                both(
                    "địa chỉ Sentinel cần có dạng MÁY:CỔNG,MÁY:CỔNG/TÊN/SỐ",
                    "a Sentinel URL needs the form HOST:PORT,HOST:PORT/MASTER_NAME/DATABASE",
                )
            )
        uses_tls = parts["scheme"] == "rediss"
        query = _parse_query(parts["query"] or "", uses_tls=uses_tls)
        sentinel_options: dict[str, Any] = {
            name.removeprefix("sentinel_"): unquote(query.pop(name))
            for name in _SENTINEL_OPTIONS
            if name in query
        }
        options = _convert_options(query)
        sentinel_options |= {name: options[name] for name in _TLS_OPTIONS if name in options}
        username, _, password = (parts["credentials"] or "").partition(":")
        options |= {
            "username": unquote(username) or None,
            "password": unquote(password) or None,
            "db": int(parts["database"] or 0),
        }
        hosts = enumerate(parts["hosts"].split(","), 1)
        sentinels = tuple(dict.fromkeys(_parse_host(number, host) for number, host in hosts))
        return cls(sentinels, parts["name"], uses_tls, options, sentinel_options)


def _parse_host(number: int, text: str) -> Address:
    host = _HOST.fullmatch(text)
    if host is None or not 0 < (port := int(host["port"] or DEFAULT_PORT)) <= _MAX_PORT:
        raise SentinelUrlError(
            both(
                f"Sentinel thứ {number} cần có dạng MÁY:CỔNG",
                f"Sentinel number {number} needs the form HOST:PORT",
            )
        )
    return host["ipv6"] or host["name"], port


def _parse_query(query: str, *, uses_tls: bool) -> dict[str, str]:
    allowed = _SENTINEL_OPTIONS + _PRIMARY_OPTIONS + (_TLS_OPTIONS if uses_tls else ())
    pairs = (pair.partition("=") for pair in query.split("&") if pair)
    options = {name: value for name, _, value in pairs}
    if not options.keys() <= set(allowed):
        raise SentinelUrlError(
            both("có tham số lạ; chỉ dùng được", "unknown option; the options are")
            + f": {', '.join(allowed)}"
        )
    return options


def _convert_options(query: dict[str, str]) -> dict[str, Any]:
    """Convert the options to the types that redis-py gives them in an ordinary URL."""
    try:
        return dict(parse_url("redis://?" + "&".join(map("=".join, query.items()))))
    except ValueError as error:
        raise SentinelUrlError(
            both(
                "giá trị của tham số không hợp lệ",
                f"{error}",
                vi_alone=f"giá trị của tham số không hợp lệ: {error}",
            )
        ) from None
