"""``thidua log judge-version``: the founding authority lets a running log be judged by a newer version."""

from __future__ import annotations

import json
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, Final

import typer

from services.tools.operations.founding_record import FoundingRecord
from thidua.cli.answers import Exit
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.identity import DEFAULT_URL, read_key
from thidua.contracts import SERVICES
from thidua.contracts.units import JudgeActivatedV2
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.errors import RejectError
from thidua.refusals import Code

if TYPE_CHECKING:
    from thidua.client.door_client import Reply

UNITS: Final = "units"


class NotActivatedError(RejectError):
    """The log did not take the new version, and why."""

    def __init__(self, service: str, version: int, reply: Reply) -> None:
        told = reply.document
        super().__init__(
            f"{service}/{version}: {told.get('detail_vi') or reply.outcome} / "
            f"{told.get('detail_en') or reply.outcome}"
        )


def judge_version(
    version: Annotated[
        int,
        typer.Argument(min=1, max=NEWEST, help="The version to judge by; the newest if left out."),
    ] = NEWEST,
    *,
    yes: Annotated[
        bool,
        typer.Option("--yes", help="Auditors were told to update: sign and send."),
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
    Chuyển sổ sang phiên bản xét mới. / Have a running log judged by a newer version.

    Without --yes it only says what would change. Tell auditors first: an older release cannot judge again what
    comes after it. There is no way back to an earlier version.
    """
    speaker = speaker_of(home, root_key)
    with closing(DoorClient(url)) as door:
        speaker.heads[UNITS] = door.head(speaker.kid, UNITS)
        steps = [step for service in SERVICES for step in _steps(door, speaker, service, version)]
        for line in _lines(steps):
            typer.echo(line, err=True)
        if steps and not yes:
            typer.echo(
                "Chưa gửi gì; báo cho người kiểm toán rồi chạy lại với --yes. / "
                "Nothing was sent: tell the auditors, then run this again with --yes.",
                err=True,
            )
            raise typer.Exit(Exit.GOOD)
        done = [_activate(door, speaker, service, number) for service, number in steps]
    typer.echo(json.dumps({"activated": done}))


def speaker_of(home: Path, root_key: Path | None) -> Publisher:
    """The authority that founded a log, as the one who signs."""
    founded = FoundingRecord.read(home)
    key = read_key(root_key or home / "keys" / "root.pem")
    return Publisher(founded.origin, f"/authorities/{founded.authority}", founded.root_kid, key)


def _steps(
    door: DoorClient, speaker: Publisher, service: str, version: int
) -> list[tuple[str, int]]:
    """The versions of a service that are still to be activated, in order; asked of the judge by dry runs."""
    for number in range(2, version + 1):
        reply = door.rehearse(_event(speaker, service, number))
        if reply.document.get("code") != Code.ALREADY_DONE:
            return [(service, one) for one in range(number, version + 1)]
    return []


def _event(speaker: Publisher, service: str, version: int) -> str:
    data = JudgeActivatedV2(service=service, version=version, at_once=True)
    authority = speaker.source.rpartition("/")[2]
    return speaker.sign(data.TYPE, authority, data.model_dump(mode="json"))


def _activate(door: DoorClient, speaker: Publisher, service: str, version: int) -> dict[str, Any]:
    jws = _event(speaker, service, version)
    reply = door.send(jws)
    if reply.outcome != "recorded":
        raise NotActivatedError(service, version, reply)
    speaker.entered(JudgeActivatedV2.TYPE, jws)
    return {"judge": f"{service}/{version}", "position": reply.document["position"]}


def _lines(steps: list[tuple[str, int]]) -> list[str]:
    """What the steps change, in words."""
    if not steps:
        return ["Sổ đang theo phiên bản này. / The log is judged by this version."]
    lines = []
    for version in sorted({number for _, number in steps}):
        lines.append(f"Phiên bản / version {version}:")
        lines += [f"  - {change.vi} / {change.en}" for change in CHANGES[version]]
    return lines
