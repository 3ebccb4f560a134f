"""
A service that keeps each year's pledge, ballots and reports in its own table.

    REDIS_URL=redis://subscriber-NAME:PASSWORD@HOST:PORT THIDUA_URL=https://SITE python examples/fifth_service.py

To rebuild the table, start the service on an empty database. See docs/integrate/receive.md.
"""

import asyncio
import os
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import sqlalchemy as sa
from faststream import FastStream
from faststream.redis import RedisBroker

import thidua
from thidua.client.feed import FeedEvent
from thidua.subscriber import subscribe

tables = sa.MetaData()
answers = sa.Table(
    "answers",
    tables,
    sa.Column("year", sa.String, primary_key=True),
    sa.Column("route", sa.String, primary_key=True),
    sa.Column("data", sa.JSON),
)
progress = sa.Table("progress", tables, sa.Column("cursor", sa.String))
engine = sa.create_engine(os.environ.get("DATABASE_URL", "sqlite:///answers.sqlite3"))
site_url = os.environ["THIDUA_URL"]
site = thidua.connect(url=site_url)
copied_at: dict[str, int] = {}  # With these positions, catching up copies each year only once.
expected: dict[str, str] = {}  # The row of the progress table that this instance saw last.


def read(path: str, position: int) -> thidua.Reading:
    """Fetch a route. Raising makes ``subscribe`` repeat the event, until the site shows it."""
    reading = site.read(path)
    if reading.document["position"] < position:
        message = f"{path} has not reached position {position}"
        raise thidua.RetryError(message)
    return reading


def copy_year(database: sa.Connection, year: str, position: int) -> None:
    """Replace a year's rows with the site's answers, which reflect every correction."""
    path = f"/v1/cycles/{year}"
    routes = ["pledge"]
    routes += [f"ballots/{one['ballot']}" for one in read(f"{path}/ballots", position).data]
    routes += [
        f"units/{row['unit']}/reports" for row in read(f"{path}/board", position).data["rows"]
    ]
    database.execute(answers.delete().filter_by(year=year))
    for route in routes:
        data = read(f"{path}/{route}", position).data
        database.execute(answers.insert().values(year=year, route=route, data=data))


def handle(event: FeedEvent[Any]) -> None:
    """Copy the event's year. An authority's event, such as ``text-withheld``, can change all of its years."""
    cycles = read("/v1/cycles", event.position)
    years = [one["cycle"] for one in cycles.data]
    changed = [
        year
        for year in years
        if f"{year}/".startswith(f"{event.subject}/") and copied_at.get(year, 0) < event.position
    ]
    with engine.begin() as database:
        # If the cursor is not the expected one, a second instance has handled this event.
        moving = progress.update().filter_by(**expected).values(cursor=event.cursor)
        if database.execute(moving).rowcount:
            for year in changed:
                copy_year(database, year, cycles.document["position"])
            database.execute(answers.delete().where(answers.c.year.not_in(years)))
        else:
            changed = []
    copied_at.update(dict.fromkeys(changed, cycles.document["position"]))
    expected["cursor"] = event.cursor


if __name__ == "__main__":
    tables.create_all(engine)
    with engine.begin() as connection:
        start = sa.select(sa.literal("0")).where(~progress.select().exists())
        connection.execute(progress.insert().from_select(["cursor"], start))
        cursor = expected["cursor"] = connection.execute(progress.select()).scalars().one()
    token = None
    if token_file := os.environ.get("THIDUA_READ_TOKEN_FILE"):
        token = Path(token_file).read_text(encoding="utf-8").strip()
    name = (urlsplit(os.environ["REDIS_URL"]).username or "").removeprefix("subscriber-")
    app = FastStream(RedisBroker(os.environ["REDIS_URL"]))
    subscribe(app, name, handle, site_url=site_url, read_token=token, after=cursor)
    asyncio.run(app.run())
