"""PostgreSQL URLs with several hosts."""

import pytest
from sqlalchemy import make_url, text
from sqlalchemy.exc import ArgumentError

from services.common.database_url import parse_database_url
from services.common.installation.store_address import postgres_address
from services.reporting.engine.database import open_engine
from services.vault.store import Vault
from thidua_server.service.embedded_redis import LOOPBACK, free_port


@pytest.mark.parametrize(
    "address",
    [
        "postgresql://a:5432,b:5432/db?sslmode=require",
        "postgres://a,b/db?sslmode=require",
        "postgresql+psycopg:///db?host=a,b&port=5432,5432&sslmode=require",
        "postgresql:///db?sslmode=require&host=a,b&port=5432",
    ],
)
def test_the_usual_spellings_name_the_same_hosts(address):
    url = parse_database_url(postgres_address(address).url_with_credentials("u", "p,%2F"))
    assert url.drivername == "postgresql+psycopg"
    assert (url.username, url.password, url.host, url.database) == ("u", "p,/", None, "db")
    assert url.query == {"host": "a,b", "port": "5432,5432", "sslmode": "require"}


@pytest.mark.parametrize("url", ["postgresql+psycopg://u:p,/q@a:5/db", "sqlite:///a,b.sqlite3"])
def test_other_urls_keep_their_meaning(url):
    assert parse_database_url(url) == make_url(url)


def test_a_bad_host_is_refused_without_quoting_the_url():
    with pytest.raises(ArgumentError, match="HOST:PORT") as refused:
        parse_database_url("postgresql://u:secret,b/db")
    assert "secret" not in str(refused.value)


@pytest.mark.postgres
@pytest.mark.parametrize(
    "form",
    ["{down}:{closed},{host}:{port}/{db}?", "/{db}?host={down},{host}&port={closed},{port}&"],
)
def test_a_host_that_is_down_is_skipped(postgres_url, form):
    up = make_url(postgres_url)
    hosts = form.format(
        down=LOOPBACK, closed=free_port(), host=up.host, port=up.port, db=up.database
    )
    url = f"{postgres_url.rpartition('@')[0]}@{hosts}target_session_attrs=read-write"
    Vault(url).close()
    engine = open_engine(url)
    with engine.connect() as connection:
        assert connection.scalar(text("SELECT current_database()")) == up.database
    engine.dispose()
