"""Following a real server's log through FastStream: read models, archive and gate together."""

import asyncio
import gc
import json
import warnings
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
lazy from sqlalchemy import Engine

from services.archive import sealing as sealing_module
from services.archive.gatekeeper import WriteGateController
from services.archive.sealing import LogArchiver
from services.archive.store import Archive
from services.reporting.app import add_subscriber
from services.reporting.engine.database import open_engine
from services.reporting.log_process import LogConnections
from services.reporting.metrics import ProjectorMetrics
from services.reporting.projector.fingerprint import compute_fingerprints
from tests.reporting.archives import ORIGIN, AcceptAllAuthenticity, archive_in, signer
from tests.support.waiting import until
from thidua.log.names import Names
from thidua.signing import parse_jws
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_broker, new_client, wait_for_redis
lazy from tests.reporting.entries import Entries


@pytest.fixture
async def collected() -> AsyncIterator[None]:
    """FastStream leaves the connection of a cancelled read to the garbage collector."""
    yield
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ResourceWarning)
        gc.collect()


@pytest.mark.usefixtures("collected")
async def test_what_is_written_to_the_log_is_projected_and_sealed_and_a_wiped_log_is_closed(
    redis_url: str, tmp_path: Path, told: Engine, year: Entries
) -> None:
    engine = open_engine(f"sqlite:///{tmp_path}/live.sqlite3")
    client, names = new_client(redis_url), Names()
    await wait_for_redis(client)
    log = RedisLog(client, names)
    for position, raw in year.raw[:60]:
        await client.xadd(names.log, {"e": raw}, id=f"{position}-0")
    broker = new_broker(redis_url, "reporting")
    component = add_subscriber(
        LogConnections(broker, log, names), engine, tmp_path, ProjectorMetrics()
    )
    await component.prepare_to_consume()
    projector = component.projector
    projecting = component.follower
    sealing = sealing_in(tmp_path, broker, log, {"the projector": lambda: projector.position})
    await sealing.try_become_writer()
    for follower in (projecting, sealing.follower):
        follower.rewind()
    await broker.start()
    keeper = WriteGateController(
        sealing.archive, log, {"the projector": lambda: projector.position}
    )
    try:
        assert (await log.gate()).is_open
        for position, raw in year.raw[60:]:
            await client.xadd(names.log, {"e": raw}, id=f"{position}-0")
        await until(
            lambda: projector.position == sealing.position == len(year.raw),
            lambda: f"{len(year.raw)}: projected {projector.position}, sealed {sealing.position}",
        )
        assert compute_fingerprints(engine) == compute_fingerprints(told)
        assert await keeper.open_gate_if_safe()
        await client.flushdb()
        assert not await keeper.open_gate_if_safe()
        assert not (await log.gate()).is_open
        assert projecting.running
        assert sealing.follower.running
    finally:
        await broker.stop()
        await client.aclose()
        engine.dispose()


@pytest.mark.usefixtures("collected")
async def test_a_replica_stands_by_and_seals_on_where_the_writer_ended(
    redis_url: str, tmp_path: Path, year: Entries
) -> None:
    client, names = new_client(redis_url), Names()
    await wait_for_redis(client)
    log, broker = RedisLog(client, names), new_broker(redis_url, "reporting")
    writer, standby = (sealing_in(tmp_path, broker, log, {}) for _ in range(2))
    await writer.try_become_writer()
    await standby.try_become_writer()
    taking_over = asyncio.create_task(standby.task.repeat())
    await broker.start()
    try:
        for position, raw in year.raw[:100]:
            await client.xadd(names.log, {"e": raw}, id=f"{position}-0")
        await until(lambda: standby.position == 100, "what is written is sealed")
        assert not standby.archive.is_writer
        writer.archive.stop()
        await until(lambda: standby.archive.is_writer, "the replica takes over")
        for position, raw in year.raw[100:]:
            await client.xadd(names.log, {"e": raw}, id=f"{position}-0")
        await until(lambda: standby.archive.position == len(year.raw), "the replica seals the rest")
        assert standby.readiness_problems == []
        standby.archive.stop()
        assert archive_in(tmp_path).position == len(year.raw)
    finally:
        taking_over.cancel()
        await broker.stop()
        await client.aclose()


@pytest.mark.parametrize("has_commit_point", [True, False])
async def test_one_hosts_fault_keeps_the_log_closed_only_without_a_commit_point(
    redis_url: str, tmp_path: Path, year: Entries, has_commit_point: bool
) -> None:
    client, names = new_client(redis_url), Names()
    log = RedisLog(client, names)
    await client.xadd(names.log, {"e": year.raw[0][1]}, id="1-0")
    if has_commit_point:
        await client.hset(names.offsets, "committed", "00ff 1")
    archives = [
        Archive(tmp_path / host, signer(), lambda: AcceptAllAuthenticity(ORIGIN)) for host in "ab"
    ]
    for archive in archives:
        archive.start()
    archives[0].seal([(1, year.raw[1][1])])
    broken, sound = (WriteGateController(archive, log) for archive in archives)
    try:
        assert await sound.open_gate_if_safe()
        assert not await broken.open_gate_if_safe()
        assert not (await log.gate()).is_open
        assert await sound.open_gate_if_safe()
        assert not await broken.open_gate_if_safe()
        assert (await log.gate()).is_open == has_commit_point
    finally:
        for archive in archives:
            archive.stop()
        await client.aclose()


async def test_a_host_that_is_ahead_closes_a_growing_log_only_once(redis_url, tmp_path, year):
    async with new_client(redis_url) as client:
        log = RedisLog(client, Names())
        await client.hset(log.names.offsets, "committed", "00ff 1")
        archive = Archive(tmp_path, signer(), lambda: AcceptAllAuthenticity(ORIGIN))
        archive.start()
        ahead = WriteGateController(archive, log, {"projector": lambda: 5})
        try:
            assert not await ahead.open_gate_if_safe()
            await log.open_gate((await log.gate()).run_id)
            await client.xadd(log.names.log, {"e": year.raw[0][1]}, id="1-0")
            assert not await ahead.open_gate_if_safe()
            assert (await log.gate()).is_open
        finally:
            archive.stop()


@pytest.mark.parametrize(("type_", "waits"), [("chair-elected", False), ("vote-cast", True)])
async def test_a_quiet_archive_ends_its_pause_only_for_a_services_event(
    redis_url, tmp_path, year, monkeypatch, type_, waits
):
    pauses = []

    async def pause(seconds):
        pauses.append(seconds)

    signed = [json.loads(raw).get("jws") for _, raw in year.raw]
    matches = [bool(jws) and type_.encode() in parse_jws(jws).payload for jws in signed]
    position, raw = year.raw[matches.index(True)]
    async with new_client(redis_url) as client:
        log = RedisLog(client, Names())
        await client.xadd(log.names.log, {"e": raw}, id=f"{position}-0")
        archiver = sealing_in(tmp_path, new_broker(redis_url, "reporting"), log, {})
        monkeypatch.setattr(sealing_module, "asyncio", SimpleNamespace(sleep=pause))
        await archiver._gather_entries(position - 1, is_quiet=True)

    assert (sum(pauses) == pytest.approx(sealing_module.SEAL_SECONDS)) is waits


def sealing_in(
    folder: Path, broker: Any, log: RedisLog, others: dict[str, Callable[[], int]]
) -> LogArchiver:
    """The archive's place in a process, over one folder."""
    archive = Archive(folder, signer(), lambda: AcceptAllAuthenticity(ORIGIN))
    return LogArchiver(broker, log.names.log, archive, log, others)
