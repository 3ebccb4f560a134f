"""``thidua log correct-clock``: the founding authority says that the server's clock, far ahead before, is right again."""

from __future__ import annotations

import json
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from services.tools.operations.judge_version import speaker_of
from thidua.client.door_client import DoorClient
from thidua.client.identity import DEFAULT_URL
from thidua.clock import WallClock, format_instant
from thidua.contracts.units import ClockCorrected
from thidua.errors import RejectError

if TYPE_CHECKING:
    from thidua.client.door_client import Reply


class NotCorrectedError(RejectError):
    """The log did not take the right time, and why."""

    def __init__(self, reply: Reply) -> None:
        told = reply.document
        super().__init__(
            f"{told.get('detail_vi') or reply.outcome} / {told.get('detail_en') or reply.outcome}"
        )


def correct_clock(
    reason: Annotated[
        str, typer.Argument(help="What had happened; it stands in the log for ever.")
    ],
    *,
    yes: Annotated[
        bool, typer.Option("--yes", help="The time shown is right: sign and send.")
    ] = False,
    home: Annotated[
        Path,
        typer.Option(
            help="Folder that the log was founded from: founded.json and keys.",
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
    root_key: Annotated[
        Path | None, typer.Option(help="The authority's root key; else HOME/keys/root.pem.")
    ] = None,
    url: Annotated[
        str, typer.Option(help="The door's address.", envvar="THIDUA_URL")
    ] = DEFAULT_URL,
) -> None:
    """
    Báo đồng hồ máy chủ đã đúng lại. / Say that the server's clock is right again after it was days ahead.

    Arrivals then go by it again; without this everything is late until the wrong time has come. It takes back only
    what lies a week or more ahead, where nothing had arrived for a week before.
    """
    now = WallClock().now()
    if not yes:
        typer.echo(
            f"Bây giờ là / it is now {format_instant(now)}. "
            "Chưa gửi gì; đúng giờ thì chạy lại với --yes. / Nothing was sent: if that is right, run this again with --yes.",
            err=True,
        )
        return
    speaker = speaker_of(home, root_key)
    with closing(DoorClient(url)) as door:
        speaker.heads["units"] = door.head(speaker.kid, "units")
        authority = speaker.source.rpartition("/")[2]
        reply = door.send(
            speaker.sign(ClockCorrected.TYPE, authority, {"reason": reason}, time=now)
        )
    if reply.outcome != "recorded":
        raise NotCorrectedError(reply)
    typer.echo(json.dumps({"position": reply.document["position"], "time": format_instant(now)}))
