"""A check that the read models were built from this event log and not from a different one."""

import asyncio

from sqlalchemy.exc import SQLAlchemyError
lazy from sqlalchemy import Engine

from services.archive.gatekeeper import has_commit_point
from services.reporting.engine.database import has_bookkeeping_tables
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.read_models.log.entries import timeline
from thidua.log import EventLog, read_entry
from thidua.signing import parse_jws
from thidua_server.service.store_faults import StoreFault, fault_of
lazy from services.archive.store import SealedLog


async def check_read_model_history(
    engine: Engine, event_log: EventLog, archive: SealedLog
) -> str | None:
    """
    Return an error message if the read models were built from a different log, otherwise ``None``.

    This can happen after data loss. The read models may include an entry that was never archived, and the
    restored log may have another entry at that position.
    """
    try:
        last = await asyncio.to_thread(_last_projected_entry, engine)
    except SQLAlchemyError as error:
        # Without a commit point, the log could grow at positions that the read models have already passed.
        if await has_commit_point(event_log):
            return None
        if (fault := fault_of(error)) is StoreFault.CONNECTIONS:
            return f"PostgreSQL: {fault.says}"
        return "the database of the read models does not answer"
    if last is None:
        return None
    position, projected_hash = last
    entries = await event_log.read(position - 1, 1)
    if not entries or entries[0].position != position:
        # The entry was trimmed from Redis, so it must be in the archive.
        files = archive.tile_folder()
        entries = [
            read_entry(entry_position, raw)
            for entry_position, raw in files.entries(position - 1, position)
        ]
    if not entries:
        return f"position {position}, which the read models hold, is not in the log"
    entry = entries[0]
    log_hash = (
        parse_jws(entry.jws).hash if entry.jws is not None else (entry.said or {}).get("hash")
    )
    if log_hash == projected_hash:
        return None
    return (
        f"position {position} of the read models is another entry than the log's: build them anew"
    )


def _last_projected_entry(engine: Engine) -> tuple[int, str] | None:
    if not has_bookkeeping_tables(engine):
        return None
    try:
        with read_snapshot(engine) as read:
            rows = read.newest_rows(timeline, "position", most=1)
    except NoReadModelsError:
        return None
    return (rows[0]["position"], rows[0]["hash"]) if rows else None
