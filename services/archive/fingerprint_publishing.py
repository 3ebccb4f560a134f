"""Publication of signed fingerprints (hashes) of the read models in the archive, whenever the log is idle."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import replace
from typing import Final

import structlog
lazy from sqlalchemy import Engine

from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.projector.as_of import read_models_as_of
from services.reporting.projector.fingerprint import (
    IDLE_TIME_RATIO,
    fingerprints_of_snapshot,
    is_built_by_this_release,
    projection_versions,
)
from thidua.atomic_files import write_whole
from thidua.file_presence import exists
from thidua.tlog.prints import FOLDER, PublishedPrints
from thidua_server.service.background import LONG_PATIENCE_SECONDS, BackgroundTask
lazy from services.archive.store import Archive, SealedLog

log = structlog.get_logger(__name__)

IDLE_SECONDS: Final = 2.0
"""The time for which the log must be idle before the fingerprints are published."""
_NEW_LOG_ENTRIES: Final = 2000
"""The size up to which a log is cheap to replay in memory."""


def task_while_idle(
    name: str, archive: Archive, step: Callable[[int], Awaitable[None]], seconds: float
) -> BackgroundTask:
    """
    Return a task for work that reads the whole log, while this process writes the archive.

    It calls *step* with the archive's position whenever that has not changed for *seconds*.
    """
    last = -1

    async def run_if_idle() -> None:
        nonlocal last
        previous, last = last, archive.position
        if archive.is_writer and 0 < last == previous:
            await step(last)

    return BackgroundTask(
        name,
        run_if_idle,
        seconds,
        delay=seconds,
        rest_ratio=IDLE_TIME_RATIO,
        patience=LONG_PATIENCE_SECONDS,
    )


def fingerprint_task(engine: Engine, archive: Archive) -> BackgroundTask:
    """
    Return the task that publishes the read models' content hashes (fingerprints) whenever the log is idle.

    They are published once per log position, after both the archive and the read models have reached it.
    A new log gets its first ones even while it is busy, because no audit passes without any.
    """

    async def publish(position: int) -> None:
        if not are_fingerprints_published(archive, position):
            prints = await asyncio.to_thread(current_fingerprints_if_at_position, engine, position)
            if prints is not None:
                await asyncio.to_thread(publish_fingerprints, archive, position, prints)

    while_idle = task_while_idle("fingerprints", archive, publish, IDLE_SECONDS)

    async def step() -> None:
        if archive.is_writer and _is_new_and_unpublished(archive):
            await asyncio.to_thread(_publish_rebuilt_fingerprints, archive)
        await while_idle.step()

    return replace(while_idle, step=step)


def _is_new_and_unpublished(archive: Archive) -> bool:
    return 0 < archive.position <= _NEW_LOG_ENTRIES and not any(archive.public.glob(f"{FOLDER}/*"))


def _publish_rebuilt_fingerprints(archive: Archive) -> None:
    """Publish the fingerprints of the sealed entries. The live read models of a busy log are seldom at that position."""
    files = archive.tile_folder()
    engine = read_models_as_of(
        lambda after, most: list(files.entries(after, after + most)), files.size
    )
    try:
        with read_snapshot(engine) as read:
            prints = fingerprints_of_snapshot(read)
    finally:
        engine.dispose()
    publish_fingerprints(archive, files.size, prints)


def are_fingerprints_published(archive: SealedLog, position: int) -> bool:
    """Return whether the read models' content hashes were published for the latest log position, by any process."""
    return (archive.public / FOLDER / f"{position:012d}").exists()


def current_fingerprints_if_at_position(engine: Engine, position: int) -> dict[str, str] | None:
    """
    Return the content hashes (fingerprints) of the live read models, if they are at the given log position.

    Return ``None`` if the read models do not exist yet or are at another position. Also return ``None`` if another
    software release built them, because their hashes would be attributed to this release.
    """
    try:
        with read_snapshot(engine) as read:
            is_current_release = is_built_by_this_release(read)
            return (
                fingerprints_of_snapshot(read)
                if is_current_release and read.position == position
                else None
            )
    except NoReadModelsError:
        return None


def publish_fingerprints(
    archive: Archive, position: int, prints: dict[str, str]
) -> PublishedPrints:
    """
    Write a signed file with the read models' content hashes and versions at a log position.

    The log must already be archived up to that position.
    """
    published = PublishedPrints(archive.signer.name, position, prints, projection_versions())
    path = archive.public / published.path
    if not exists(path):
        write_whole(path, published.signed(archive.signer).encode())
        log.info("figures_published", position=position)
    return published
