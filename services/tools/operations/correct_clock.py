"""``thidua log correct-clock``: the command that records that the server's clock was far ahead and has been corrected."""

from __future__ import annotations

import json
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from services.tools.operations.root_key import find_pages_url, publisher_with_root_key
from thidua.client.door_client import DoorClient
from thidua.client.identity import DEFAULT_URL
from thidua.clock import WallClock, format_instant
from thidua.contracts.units import ClockCorrected
from thidua.errors import RejectError

if TYPE_CHECKING:
    from thidua.client.door_client import Reply


class ClockNotCorrectedError(RejectError):
    """The clock correction was refused."""

    def __init__(self, reply: Reply) -> None:
        document = reply.document
        super().__init__(
            f"{document.get('detail_vi') or reply.outcome} / {document.get('detail_en') or reply.outcome}"
        )


def correct_clock(
    reason: Annotated[
        str, typer.Argument(help="What happened; it is recorded in the log permanently.")
    ],
    *,
    yes: Annotated[
        bool, typer.Option("--yes", help="Confirm that the time shown is correct, and submit.")
    ] = False,
    home: Annotated[
        Path,
        typer.Option(
            help="The log's home folder, with founded.json and the keys.",
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
    root_key: Annotated[
        Path | None, typer.Option(help="The authority's root key. Default: HOME/keys/root.pem.")
    ] = None,
    url: Annotated[
        str, typer.Option(help="The door's address.", envvar="THIDUA_URL")
    ] = DEFAULT_URL,
) -> None:
    """
    Báo đồng hồ máy chủ đã đúng lại. / Record that the server's clock is correct again after running days ahead.

    Arrival times in the log never go backwards. After the clock has run ahead, new events therefore keep
    getting the future date and count as late. This command makes arrival times follow the clock again. It
    works only if the clock jumped by a week or more, and no event arrived in the week before the jump.
    """
    now = WallClock().now()
    if not yes:
        typer.echo(
            f"Bây giờ là / it is now {format_instant(now)}. "
            "Chưa gửi gì; đúng giờ thì chạy lại với --yes. / Nothing was sent: if that is right, run this again with --yes.",
            err=True,
        )
        return
    publisher = publisher_with_root_key(home, root_key, find_pages_url(url))
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")
        authority = publisher.source.rpartition("/")[2]
        reply = door.send(
            publisher.sign(ClockCorrected.TYPE, authority, {"reason": reason}, time=now)
        )
    if reply.outcome != "recorded":
        raise ClockNotCorrectedError(reply)
    typer.echo(json.dumps({"position": reply.document["position"], "time": format_instant(now)}))
