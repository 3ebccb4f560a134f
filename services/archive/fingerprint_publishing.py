"""Publication of the read models' signed fingerprints next to the sealed log, whenever the log is idle."""

from __future__ import annotations

import asyncio
import time
from typing import TYPE_CHECKING, Final

import structlog
from sqlalchemy.exc import SQLAlchemyError

from services.reporting.fingerprint import (
    IDLE_TIME_RATIO,
    fingerprints_of,
    is_built_by_this_release,
    versions,
)
from services.reporting.snapshot import NoReadModelsError, read_snapshot
from thidua.tlog.prints import FOLDER, PublishedPrints
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from sqlalchemy import Engine

    from services.archive.store import Archive, SealedLog

log = structlog.get_logger(__name__)

IDLE_SECONDS: Final = 2.0
"""The time for which the log must be idle before the fingerprints are published."""


async def publish_when_idle(engine: Engine, archive: Archive) -> None:
    """Publish the fingerprints once for each position at which the log is idle, sealed and projected. Run until cancelled."""
    last = -1
    while True:
        await asyncio.sleep(IDLE_SECONDS)
        position = archive.position
        if archive.is_writer and 0 < position == last and not is_published(archive, position):
            began = time.monotonic()
            prints = await asyncio.to_thread(live_fingerprints_at, engine, position)
            if prints is not None:
                await asyncio.to_thread(publish, archive, position, prints)
            await asyncio.sleep(IDLE_TIME_RATIO * (time.monotonic() - began))
        last = position


def is_published(archive: SealedLog, position: int) -> bool:
    """Return whether the fingerprints for the latest *position* were published, possibly by an earlier process."""
    return (archive.public / FOLDER / f"{position:012d}").exists()


def live_fingerprints_at(engine: Engine, position: int) -> dict[str, str] | None:
    """
    Return the fingerprints of the live read models, or ``None`` if they are unreadable or not at *position*.

    Also return ``None`` if another release built them, so that they are not published under this release's
    versions.
    """
    try:
        with read_snapshot(engine) as read:
            is_current_release = is_built_by_this_release(read)
            return (
                fingerprints_of(read) if is_current_release and read.position == position else None
            )
    except (SQLAlchemyError, NoReadModelsError) as error:
        log.warning("figures_not_published", error=type(error).__name__)
        return None


def publish(archive: Archive, position: int, prints: dict[str, str]) -> PublishedPrints:
    """Write the signed note with the fingerprints and current projection versions. *position* must be sealed."""
    published = PublishedPrints(archive.signer.name, position, prints, versions())
    path = archive.public / published.path
    if not path.exists():
        write_whole(path, published.signed(archive.signer).encode())
        log.info("figures_published", position=position)
    return published
