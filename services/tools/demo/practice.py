"""What an integrator needs to practise on the demo: a unit's folder with a sample report, and Redis users."""

import asyncio
import json
from contextlib import closing
from pathlib import Path
from typing import Any, Final

from services.archive.subscribers import SUBSCRIBER
from services.common.installation.private_files import new_password, password_digest
from services.tools.installation.provisioning.redis_users import PUBLISHER
from services.tools.keys.redis_grants import AccessNotGrantedError, RedisAccessManager
from thidua.client.door_client import DoorClient
from thidua.client.identity import PROJECT_FILE
from thidua.clock import parse_rfc3339
from thidua.contracts import taken_by, wire_names
from thidua.contracts.units import AccessGranted, CycleOpened, ReportSubmittedV3
from thidua_server.service.stream_reader import new_client
lazy from services.tools.demo.format import Scenario
lazy from services.tools.demo.sandbox import Sandbox
lazy from services.tools.installation.provisioning.private_redis import PrivateRedis

EVENT: Final = "report.json"
SUBSCRIBER_NAME: Final = "demo"


def latest_cycle(scenario: Scenario) -> str | None:
    """Return the cycle that the scenario opened last, which is the most likely to accept a report."""
    opened = [
        line.subject
        for line in scenario.lines
        if line.type in wire_names(CycleOpened) and line.expect is None
    ]
    return opened[-1] if opened else None


def _units_with_keys(box: Sandbox, folder: Path) -> list[str]:
    units = box.scenario.setup.publishers
    return [code for code in units if (folder / "keys" / f"{code}.pem").exists()]


def _practice_unit(box: Sandbox, folder: Path) -> str | None:
    return next(iter(_units_with_keys(box, folder)), None)


def describe_browser_sample(box: Sandbox, folder: Path) -> dict[str, Any] | None:
    """Return the report that the events page offers to send, with its log and office, if there is a cycle and a unit for it."""
    cycle = latest_cycle(box.scenario)
    # Not the practice folder's unit, whose outbox would stop signing after the browser's event.
    units = _units_with_keys(box, folder)[1:]
    if cycle is None or not units:
        return None
    return {
        "origin": box.founding.origin,
        "root": box.founding.root.verifying_key.spki,
        "office": units[0],
        "event": _sample_report(box, units[0], cycle),
    }


def _sample_report(box: Sandbox, unit: str, cycle: str) -> dict[str, Any]:
    """Return the sample event from the publishers' manual, whose later steps build on it."""
    report = ReportSubmittedV3(
        unit=unit, kind="half-year", summary="Báo cáo sơ kết sáu tháng đầu năm"
    )
    return {
        "type": taken_by(report, box.founding.judges).TYPE,
        "subject": cycle,
        "data": report.model_dump(mode="json", exclude_defaults=True),
    }


def create_practice_folder(box: Sandbox, folder: Path, cycle: str) -> Path | None:
    """
    Create a folder with settings and a sample report for *cycle*, from which a user can publish to the demo.

    The folder is set up for the first unit that has a signing key. Return ``None`` if no unit has a key yet.
    """
    keys = folder / "keys"
    unit = _practice_unit(box, folder)
    if unit is None:
        return None
    unit_folder = folder / unit
    unit_folder.mkdir(exist_ok=True)
    settings = {
        "origin": box.founding.origin,
        "source": f"/units/{unit}",
        "kid": f"{unit}/1",
        "key_file": keys / f"{unit}.pem",
        "url": box.site,
        # Keep the outbox with the demo's log, so that both are deleted when the demo ends.
        "outbox": unit_folder / "outbox",
    }
    lines = [f"{name} = '{value}'\n" for name, value in settings.items()]
    (unit_folder / PROJECT_FILE).write_text("".join(lines), encoding="utf-8")
    event = {"id": "report-1", **_sample_report(box, unit, cycle)}
    (unit_folder / EVENT).write_text(
        json.dumps(event, ensure_ascii=False, indent=1), encoding="utf-8"
    )
    return unit_folder


def create_subscriber(server: PrivateRedis) -> str:
    """Create a Redis user that can read only its own stream, which the archive then fills, and return its URL."""
    password = new_password()

    async def subscribe() -> None:
        async with new_client(server.url) as client:
            await RedisAccessManager(client).subscribe(SUBSCRIBER_NAME, password_digest(password))

    asyncio.run(subscribe())
    return server.url_for(SUBSCRIBER + SUBSCRIBER_NAME, password)


def create_publisher(box: Sandbox, folder: Path, server: PrivateRedis) -> str | None:
    """
    Let the practice folder's unit publish directly to Redis, and return the URL of its Redis user.

    Return ``None`` if no unit has a key yet, or if the log refuses the grant, as it does for a dissolved unit.
    """
    unit = _practice_unit(box, folder)
    if unit is None:
        return None
    password = new_password()

    async def grant() -> None:
        async with new_client(server.url) as client:
            access = RedisAccessManager(client)
            if unit not in await access.granted_publishers():
                await asyncio.to_thread(_publish_access_granted, box, unit)
            await access.grant(unit, password_digest(password))

    try:
        asyncio.run(grant())
    except AccessNotGrantedError:
        return None
    return server.url_for(PUBLISHER + unit, password)


def _publish_access_granted(box: Sandbox, unit: str) -> None:
    authority = box.root_publisher
    grant = AccessGranted(unit=unit, basis="Chạy thử")
    with closing(DoorClient(box.system.url("door"))) as door:
        player = box.create_player(door)
        authority.heads["units"] = door.head(authority.kid, "units")
        # A later time would move the sandbox's clock, and could pass a deadline that the user wants to meet.
        clock = parse_rfc3339(door.status()["clock"])
        data = grant.model_dump(mode="json", exclude_defaults=True)
        jws = authority.sign(grant.TYPE, box.founding.authority, data, time=clock)
        player.send_until_accepted(jws, clock)
        player.wait_until_caught_up()
