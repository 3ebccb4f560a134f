"""The script for the roles works on an ordinary hosted PostgreSQL, and a fault of the database is called by its name."""

import subprocess
from contextlib import ExitStack, asynccontextmanager, suppress

import httpx
import psycopg
import pytest
from sqlalchemy import make_url

from services.portal.app import create_web
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.live import Projector
from services.reporting.settings import ArchiveReaderSettings
from services.tools.demo.shipped import SEED
from services.tools.installation.provisioning.postgres_roles import create_roles_sql
from tests.support.played import played
from tests.support.servers import own_postgres
from thidua_server.service.store_faults import StoreRefusedError

pytestmark = pytest.mark.postgres
SCRIPT = create_roles_sql({"reporting": "a", "reader": "b"})


@pytest.fixture
def server():
    with own_postgres() as started:
        yield make_url(started.url)


@pytest.fixture
def entries(tmp_path_factory):
    return played(SEED, tmp_path_factory.getbasetemp())[1][:40]


def psql(server, script, **parts):
    url = str(server.set(drivername="postgresql", **parts))
    command = ["psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", url]
    subprocess.run(command, input=script, text=True, check=True)


def refusal_of_script(server, user):
    """Run the script with psql's defaults, which go on after an error, and return its message."""
    url = str(server.set(drivername="postgresql", username=user))
    command = ["psql", "--no-psqlrc", url]
    done = subprocess.run(command, input=SCRIPT, text=True, capture_output=True, check=False)
    assert done.returncode != 0
    return done.stderr


def address(server, user):
    return str(server.set(username=user, database="thidua"))


def project(server, entries, request):
    engine = open_engine(address(server, "reporting"))
    request.addfinalizer(engine.dispose)
    projector = Projector(engine)
    projector.start()
    projector.apply(entries)
    return projector


@asynccontextmanager
async def site(server, folder):
    url = address(server, "reader")
    settings = ArchiveReaderSettings(
        origin="sandbox/thu", database_url=url, archive_dir=folder, access="public"
    )
    app = create_web(settings)
    async with app.router.lifespan_context(app):
        yield httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://site")


@pytest.mark.parametrize("encoding", ["UTF8", "SQL_ASCII", "LATIN1"])
def test_the_script_needs_no_superuser_and_no_default_encoding(server, entries, encoding, request):
    psql(
        server,
        f"UPDATE pg_database SET encoding = pg_char_to_encoding('{encoding}');"
        "CREATE ROLE customer LOGIN CREATEROLE CREATEDB;",
    )

    psql(server, SCRIPT, username="customer")
    project(server, entries, request)
    psql(server, SCRIPT, username="customer")

    reader = open_engine(address(server, "reader"))
    request.addfinalizer(reader.dispose)
    with read_snapshot(reader) as read:
        assert read.position == len(entries)


def roles(server):
    query = (
        "SELECT rolname, rolpassword, rolcanlogin FROM pg_authid WHERE rolname ~ '^re' ORDER BY 1"
    )
    with psycopg.connect(str(server.set(drivername="postgresql"))) as connection:
        return connection.execute(query).fetchall()


@pytest.mark.parametrize(
    "earlier",
    [
        "CREATE ROLE reader NOLOGIN PASSWORD 'of-the-payroll';",
        create_roles_sql({"reporting": "c", "reader": "d"}, "so.example.vn/it's-another"),
    ],
    ids=["another application", "another installation"],
)
def test_the_script_takes_over_a_role_only_when_told_to(server, earlier):
    psql(server, earlier)
    before = roles(server)

    assert "-v adopt=yes" in refusal_of_script(server, server.username)
    assert roles(server) == before

    psql(server, f"\\set adopt yes\n{SCRIPT}")
    psql(server, SCRIPT)
    after = roles(server)
    assert [(name, can_log_in) for name, _, can_log_in in after] == [
        ("reader", True),
        ("reporting", True),
    ]
    assert not set(after) & set(before)


@pytest.mark.parametrize("inherits", ["INHERIT", "NOINHERIT"])
@pytest.mark.parametrize(
    "earlier",
    [
        "",
        "CREATE DATABASE thidua OWNER customer;",
        r"""
        CREATE DATABASE thidua OWNER customer;
        \connect thidua
        CREATE TABLE notes ();
        REVOKE ALL ON DATABASE thidua FROM PUBLIC;
        REVOKE ALL ON SCHEMA public FROM PUBLIC;
        """,
    ],
    ids=["no database", "an empty one", "a locked one"],
)
def test_the_script_makes_the_administrators_database_usable(
    server, entries, inherits, earlier, request
):
    psql(server, f"CREATE ROLE customer LOGIN CREATEROLE CREATEDB {inherits};{earlier}")
    psql(server, SCRIPT, username="customer")
    project(server, entries, request)
    psql(server, SCRIPT, username="customer")

    reader = open_engine(address(server, "reader"))
    request.addfinalizer(reader.dispose)
    with read_snapshot(reader) as read:
        assert read.position == len(entries)


@pytest.mark.parametrize(
    ("earlier", "advice"),
    [
        ("REVOKE CREATE ON SCHEMA public FROM PUBLIC;", "as the owner of that database"),
        ("DROP SCHEMA public;", "as the owner of that database"),
        ("CREATE TABLE generation ();", "Drop or rename the database"),
    ],
)
def test_the_script_fails_with_advice_on_a_database_that_it_cannot_make_usable(
    server, earlier, advice
):
    psql(server, "CREATE ROLE customer LOGIN CREATEROLE CREATEDB; CREATE DATABASE thidua;")
    psql(server, earlier, database="thidua")
    assert advice in refusal_of_script(server, "customer")


@pytest.mark.parametrize("limit", ["ROLE reader", "DATABASE thidua", "the server's"])
async def test_a_server_without_free_connections_is_not_called_silent(server, tmp_path, limit):
    psql(server, SCRIPT)
    with ExitStack() as stack:
        if limit == "the server's":
            url = str(server.set(drivername="postgresql", username="reporting"))
            with suppress(psycopg.OperationalError):
                while True:
                    stack.enter_context(psycopg.connect(url))
        else:
            psql(server, f"ALTER {limit} CONNECTION LIMIT 0;")
        async with site(server, tmp_path) as client:
            assert "no free connections" in (await client.get("/health/ready")).text


@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1", "WIN1258"])
def test_a_database_that_cannot_hold_our_text_is_named_at_the_start(server, encoding, request):
    psql(server, f"CREATE DATABASE thidua TEMPLATE template0 ENCODING {encoding};")
    assert f"encoding {encoding}, not UTF8" in refusal_of_script(server, server.username)

    with pytest.raises(StoreRefusedError, match=f"thidua, {encoding}"):
        project(server, [], request)


async def test_missing_tables_call_for_the_rebuild(server, entries, tmp_path, request):
    psql(server, SCRIPT)
    projector = project(server, entries[:-1], request)
    psql(server, "DROP SCHEMA public CASCADE; CREATE SCHEMA public;", database="thidua")

    with pytest.raises(StoreRefusedError, match="rebuild the read models"):
        projector.apply(entries)
    async with site(server, tmp_path) as client:
        assert "rebuild the read models" in (await client.get("/health/ready")).text


async def test_an_address_with_a_nul_is_not_found(server, entries, tmp_path, request):
    psql(server, SCRIPT)
    project(server, entries, request)

    async with site(server, tmp_path) as client:
        for path in ("/nop-excel/mau/tu-cham/A/B/2020%00", "/v1/timeline?unit=%00", "/en/%00"):
            assert (await client.get(path)).status_code == 404
