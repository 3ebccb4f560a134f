"""``thidua event follow``: print the feed of accepted events."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import fail, identity, note
from thidua.client.feed import Feed, FeedFilter
from thidua.errors import ThiduaError
from thidua.tlog.writing import write_whole


def follow_events(
    *,
    after: Annotated[
        str, typer.Option(help="A cursor, a position, or latest. A saved cursor takes precedence.")
    ] = "0",
    types: Annotated[
        list[str] | None, typer.Option("--type", help="Such as chair-elected; repeatable.")
    ] = None,
    clusters: Annotated[
        list[str] | None, typer.Option("--cluster", help="Such as BVHTTDL/BGPB; repeatable.")
    ] = None,
    units: Annotated[
        list[str] | None, typer.Option("--unit", help="A unit concerned, such as LCA; repeatable.")
    ] = None,
    cursor_file: Annotated[
        Path | None,
        typer.Option(help="File that keeps the cursor, so that the next run continues."),
    ] = None,
    once: Annotated[
        bool, typer.Option("--once", help="Stop at the end of the log instead of waiting.")
    ] = False,
    url: Annotated[
        str | None,
        typer.Option(help="URL of the site, as opened in a browser.", envvar="THIDUA_URL"),
    ] = None,
    read_token_file: Annotated[
        Path | None, typer.Option(help="File with a read token, for a members-only installation.")
    ] = None,
) -> None:
    """
    In các sự kiện đã ghi nhận và chờ sự kiện mới. / Print accepted events in log order, and wait for new ones.

    Each line is a CloudEvent in JSON. Exit 1: the cursor's history was lost in a restore; 3: the request was
    refused; 7: the server is unavailable (only with --once).
    """
    if cursor_file is not None and cursor_file.exists():
        after = cursor_file.read_text(encoding="utf-8", errors="replace").strip()
    wanted = FeedFilter(types or (), clusters or (), units or ())
    try:
        settings = identity(url=url, read_token_file=read_token_file)
        with Feed(settings.url, proof=settings.proof()) as feed:
            pages = feed.pages(
                after, wanted=wanted, wait=not once, on_retry=lambda error: note(str(error))
            )
            for page in pages:
                for event in page.events:
                    typer.echo(event.to_json().encode())
                # Saved after printing, so that an interrupted run repeats events instead of losing them.
                if cursor_file is not None and page.cursor != after:
                    write_whole(cursor_file, page.cursor.encode())
                after = page.cursor
    except ThiduaError as error:
        raise typer.Exit(fail(error)) from None
