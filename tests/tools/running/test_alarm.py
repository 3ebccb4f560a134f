"""The manual's repair of the archive's alarm under ``thidua serve``, for entries that an earlier release let into the log."""

import asyncio
import json
import os
import subprocess
from contextlib import closing
from pathlib import Path

import httpx
import pytest

from tests.deploy.manual import commands
from tests.door.unusual_events import example
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.recovery import check_recovery, record_new_unit, root_publisher
from tests.tools.running.running import (
    AUTHORITY,
    NAME,
    THIDUA,
    Served,
    entry,
    succeeded,
    thidua,
)
from thidua.client.door_client import DoorClient, Publisher
from thidua.clock import parse_instant, to_ms
from thidua.contracts import pledges, units
from thidua.deciding.judge_versions import NEWEST
from thidua.log import Admission, Names, write_recorded
from thidua.signing import SigningKey
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client

pytestmark = pytest.mark.system

INSTALLATION = Path(__file__).parents[2] / "released" / "0.4.0" / "installation.tar.xz"
CYCLE = f"{AUTHORITY}/BGPB/2020"


def identity(origin):
    return "--origin", origin, "--authority", AUTHORITY, "--name", NAME


def status(served):
    return httpx.get(f"{served.url}/v1/status", timeout=PATIENCE).json()


def signed_by_root(served, wire_type, subject, data, time=None):
    root = root_publisher(served)
    with closing(DoorClient(served.url)) as door:
        root.heads["units"] = door.head(root.kid, "units")
    return root.sign(wire_type, subject, data, time=time).encode()


def in_redis(served, action):
    async def run():
        client = new_client((served.data / "run" / "redis_url").read_text().strip())
        try:
            await action(RedisLog(client, Names()))
        finally:
            await client.aclose()

    asyncio.run(run())


def raise_alarm(served, raw, reason):
    """Append an entry as an earlier release did, and return the sealed entries once the archive has rejected it."""
    last = status(served)["position"]
    sealed = [entry(served.url, position) for position in range(1, last + 1)]
    in_redis(served, lambda log: log.client.xadd(log.names.log, {"e": raw}, id=f"{last + 1}-0"))
    gate = served.data / "archive" / "gate.json"
    wait_until(lambda: reason in gate.read_text(encoding="utf-8"), "the alarm")
    return sealed


def repair(served, sealed):
    """Run the manual's commands with its changes for ``serve``, and check that the log is open and has lost no sealed entry."""
    served.kill_all()
    [block] = [
        command.text
        for command in commands()
        if command.section == "The archive's alarm" and "lift-alarm" in command.text
    ]
    (served.data / "redis").rename(served.folder / "redis-before-the-repair")
    for file in served.data.glob("reporting.sqlite3*"):
        file.unlink()
    script = "\n".join(
        line.replace("deploy/admin", "thidua admin").replace(" /archive", " thidua-data/archive")
        for line in block.splitlines()
        if line.startswith("deploy/admin log")
    )
    path = f"{Path(THIDUA).parent}:{os.environ['PATH']}"
    options = {"cwd": served.folder, "env": os.environ | {"PATH": path}, "timeout": PATIENCE}
    succeeded(
        subprocess.run(
            ["/bin/sh", "-ec", script], capture_output=True, text=True, check=False, **options
        )
    )
    served.give_up_awaited_entries()
    served.start()
    assert status(served)["gate"] == "open"
    assert [entry(served.url, position + 1) for position in range(len(sealed))] == sealed


@pytest.mark.long  # The same repair as in the next test, which CI runs.
def test_a_sandbox_goes_on_after_an_entry_dated_before_its_founding(tmp_path):
    with Served(tmp_path, "thidua-data") as served:
        served.start(
            *identity("sandbox/thu"), "--access", "public", THIDUA_FOUNDED_AT="2021-01-01T00:00:00Z"
        )
        early = parse_instant("2020-01-02T01:30:00.000Z")
        jws = signed_by_root(served, units.CycleOpened.TYPE, CYCLE, {"basis": "TT 07"}, early)
        raw = write_recorded(to_ms(early), f"units/{NEWEST}", jws)
        repair(served, raise_alarm(served, raw, "arrived before"))
        check_recovery(served)


def test_a_log_with_a_revoked_service_key_reopens_and_a_new_log_starts_beside_it(tmp_path):
    subprocess.run(["/bin/tar", "xf", INSTALLATION, "-C", tmp_path, "data"], check=True)
    with Served(tmp_path, "thidua-data") as old, Served(tmp_path, "new") as new:
        (tmp_path / "data").rename(old.data)
        subprocess.run(["/bin/chmod", "-R", "go=", old.data], check=True)
        old.start("--access", "public")
        data = {"kid": "services/pledges", "reason": "Lộ khóa"}
        jws = signed_by_root(old, units.KeyRevoked.TYPE, AUTHORITY, data)
        position = status(old)["position"] + 1
        item = Admission("units", AUTHORITY, "jws", jws, 0)
        in_redis(old, lambda log: log.admit([item], sandbox=False))
        revoked_at = parse_instant(json.loads(entry(old.url, position))["rx"])
        home = old.data / "secrets" / "founding"
        key = SigningKey.from_pem((home / "keys" / "pledges.pem").read_bytes())
        service = Publisher(root_publisher(old).origin, "/services/pledges", data["kid"], key)
        opened = pledges.PledgeOpened.TYPE
        jws = service.sign(opened, CYCLE, example(opened)["data"]).encode()
        raw = write_recorded(to_ms(revoked_at), "pledges/4", jws)
        repair(old, raise_alarm(old, raw, "services/pledges is not an active key"))
        check_recovery(old)

        old.kill_all()
        new.start(*identity("thidua.test/p1"))
        record_new_unit(new.url, root_publisher(new))
        sealed = old.data / "archive" / "archive"
        succeeded(thidua("verify", sealed, "--policy", home / "policy.txt", "--jobs", "1"))
