"""Redis and PostgreSQL that an operator runs elsewhere: named by a setting, over TLS, each user with its password."""

import gc
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import psycopg
import pytest
from cryptography import x509
from sqlalchemy import create_engine, make_url, text
from sqlalchemy.exc import OperationalError

from services.common.installation.store_address import (
    POSTGRES_EXAMPLE,
    REDIS_EXAMPLE,
    StoreAddressError,
    postgres_address,
    redis_address,
)
from services.tools.installation.provisioning.secrets_folder import ACCESS_LIST, SecretsFolder
from tests.deploy.rights import known_rights
from tests.support.certificates import AUTHORITY, PRIVATE, issued
from tests.support.servers import own_redis
from tests.support.waiting import until, wait_until
from thidua_server.service.embedded_redis import LOOPBACK, free_port
from thidua_server.service.store_faults import StoreFault, fault_of
from thidua_server.service.stream_reader import Follower, new_broker, new_client

pytestmark = pytest.mark.real_clock

URLS = ("redis_url_door", "redis_url_operator", "database_url", "database_url_reader")
SERVER = x509.Name.from_rfc4514_string("CN=localhost")


def moved(folder: Path, **addresses: str) -> dict[str, str]:
    """The addresses in the secrets once the stores are where the settings say."""
    stores: dict[str, Any] = {
        "redis": redis_address(addresses.get("redis", "")),
        "postgres": postgres_address(addresses.get("postgres", "")),
    }
    SecretsFolder(folder, owned=False, **stores).create_missing_secrets()
    return {name: (folder / name).read_text() for name in URLS}


def test_a_store_moves_and_its_users_keep_their_passwords(tmp_path: Path) -> None:
    here = moved(tmp_path)
    users = (tmp_path / ACCESS_LIST).read_text()
    there = moved(tmp_path, redis=REDIS_EXAMPLE, postgres=POSTGRES_EXAMPLE)

    for name in URLS:
        before, after = urlsplit(here[name]), urlsplit(there[name])
        assert (after.username, after.password) == (before.username, before.password)
        assert after.hostname in ("redis.example.vn", "db.example.vn")
        assert after.query
    assert (tmp_path / ACCESS_LIST).read_text() == users
    assert moved(tmp_path) == there, "what was set by hand is kept, too"


@pytest.mark.parametrize(
    "given",
    ["redis.example.vn", "rediss://user:secret@host/0", "rediss://", "http://host", "redis://a b"],
)
def test_what_is_no_address_is_named_and_not_quoted(given: str) -> None:
    for read in (redis_address, postgres_address):
        with pytest.raises(StoreAddressError) as refused:
            read(given)
        assert "_ADDRESS" in str(refused.value)
        assert "secret" not in str(refused.value) + refused.value.diagnostics()


async def test_a_redis_with_tls_and_passwords_is_followed_and_no_other_authority_trusted(
    tmp_path: Path,
) -> None:
    (tmp_path / "server.pem").write_bytes(issued(SERVER))
    (tmp_path / "key.pem").write_bytes(PRIVATE)
    (tmp_path / "authority.pem").write_bytes(issued(AUTHORITY))
    (tmp_path / "secrets").mkdir()
    port = free_port()
    address = f"rediss://localhost:{port}/0?ssl_ca_certs={tmp_path / 'authority.pem'}"
    secrets = moved(tmp_path / "secrets", redis=address)
    tls = {"tls-port": str(port), "tls-auth-clients": "no"}
    tls |= {
        "tls-cert-file": str(tmp_path / "server.pem"),
        "tls-key-file": str(tmp_path / "key.pem"),
    }
    taken: list[str] = []

    async def take(entries: list[Any]) -> None:
        taken.extend(name for name, _ in entries)

    with own_redis(**tls) as server:
        admin = new_client(server.url)
        for line in (tmp_path / "secrets" / ACCESS_LIST).read_text().splitlines():
            if not line.startswith("user default"):
                await admin.execute_command("ACL", "SETUSER", *known_rights(line))
        await admin.xadd("{p0}:log", {"e": b"entry"}, id="1-0")
        await admin.aclose()
        broker = new_broker(secrets["redis_url_door"], "test")
        Follower(broker, "{p0}:log", take, lambda: taken[-1] if taken else "0-0")
        await broker.start()
        await until(lambda: taken == ["1-0"], "the follower follows over TLS")
        await broker.stop()
        with warnings.catch_warnings():
            # FastStream leaves the connection of a cancelled read to the garbage collector.
            warnings.simplefilter("ignore", ResourceWarning)
            gc.collect()

        unknown = new_client(secrets["redis_url_door"].partition("?")[0])
        with pytest.raises(Exception, match="certificate") as refused:
            await unknown.ping()
        await unknown.aclose()
    assert fault_of(refused.value) is StoreFault.AUTHORITY


@pytest.mark.postgres
def test_a_postgresql_is_verified_in_full(postgres_url: str, tmp_path: Path) -> None:
    (tmp_path / "authority.pem").write_bytes(issued(AUTHORITY))
    server = make_url(postgres_url).set(drivername="postgresql")
    files = {"ssl_cert_file": issued(SERVER), "ssl_key_file": PRIVATE}
    with psycopg.connect(server.render_as_string(hide_password=False), autocommit=True) as admin:
        for setting, pem in files.items():
            # The server writes its own files: nobody else may own its key.
            rows = " UNION ALL ".join(f"SELECT '{line}'" for line in pem.decode().splitlines())
            admin.execute(f"COPY ({rows}) TO PROGRAM 'umask 077; cat > {setting}.pem'")
            admin.execute(f"ALTER SYSTEM SET {setting} = '{setting}.pem'")
        admin.execute("ALTER SYSTEM SET ssl = on")
        admin.execute("SELECT pg_reload_conf()")
    verified = {"sslmode": "verify-full", "sslrootcert": str(tmp_path / "authority.pem")}

    def asked(host: str) -> str:
        engine = create_engine(make_url(postgres_url).set(host=host, query=verified))
        try:
            with engine.connect() as connection:
                return str(
                    connection.scalar(
                        text("SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
                    )
                )
        finally:
            engine.dispose()

    assert wait_until(lambda: _answer(asked, "localhost"), "TLS is on").startswith("TLS")
    with pytest.raises(Exception, match="does not match host name") as refused:
        asked(LOOPBACK)
    assert fault_of(refused.value) is StoreFault.AUTHORITY


def _answer(asked: Callable[[str], str], host: str) -> str:
    """What a server answers; nothing while it still reads its settings anew."""
    try:
        return asked(host)
    except OperationalError:
        return ""
