"""Parsing of database URLs, including PostgreSQL's two ways to name several hosts."""

import re
from typing import Final
from urllib.parse import unquote

from sqlalchemy import URL, make_url
from sqlalchemy.exc import ArgumentError

from thidua.language import both

POSTGRES_TIMEOUTS: Final = {
    "connect_timeout": 5,
    "keepalives_idle": 10,
    "keepalives_interval": 5,
    "keepalives_count": 3,
    "tcp_user_timeout": 15_000,
}
"""Connection options that skip a silent host, and detect a dropped connection within half a minute instead of hours."""

_HOST_LIST: Final = re.compile(
    r"(?P<start>postgres[^:/]*://(?:[^@]*@)?)(?P<hosts>[^/?@]*,[^/?@]*)(?P<end>(?:[/?][^@]*)?)"
)
_HOST: Final = re.compile(r"(?:\[(?P<ipv6>[^\]]+)\]|(?P<name>[^:\[\]]+))(?::(?P<port>[0-9]{1,5}))?")


def parse_database_url(text: str) -> URL:
    """
    Parse an SQLite or PostgreSQL URL, or raise SQLAlchemy's ``ArgumentError``.

    Several PostgreSQL hosts may be given as in libpq: ``//a:5432,b:5432/db`` or ``///db?host=a,b&port=5432``.
    """
    if parts := _HOST_LIST.fullmatch(text):
        hosts, ports = zip(*map(_parse_host, parts["hosts"].split(",")), strict=True)
        url = make_url(parts["start"] + parts["end"]).update_query_dict(
            {"host": ",".join(hosts), "port": ",".join(ports)}
        )
    else:
        url = make_url(text)
    if url.get_backend_name() not in ("postgresql", "postgres"):
        return url
    return _repeat_shared_port(url).set(drivername="postgresql+psycopg")


def _parse_host(text: str) -> tuple[str, str]:
    host = _HOST.fullmatch(text)
    if host is None:
        # The text is not quoted, because it may be part of a password.
        raise ArgumentError(
            both(
                "mỗi máy PostgreSQL cần có dạng MÁY:CỔNG",
                "each PostgreSQL host needs the form HOST:PORT",
            )
        )
    return unquote(host["ipv6"] or host["name"]), host["port"] or "5432"


def _repeat_shared_port(url: URL) -> URL:
    """Give each host its own port, because SQLAlchemy does not accept one port for all."""
    hosts, port = url.query.get("host"), url.query.get("port")
    if isinstance(hosts, str) and isinstance(port, str) and "," not in port:
        return url.update_query_dict({"port": ",".join([port] * len(hosts.split(",")))})
    return url
