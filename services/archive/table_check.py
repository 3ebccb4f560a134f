"""
A scheduled check that the live read-model tables still match the hashes that were signed for their log position.

Verification check V15 proves that the signed hashes follow from the log. This check finds a table that was
altered afterwards, which nothing else would reveal while the log is idle.
"""

import asyncio
import json
from collections.abc import Callable
from dataclasses import asdict, dataclass
from datetime import datetime
from pathlib import Path
from typing import Final

import structlog
lazy from sqlalchemy import Engine

from services.archive.check_results import VerificationRecord, read_checks
from services.archive.fingerprint_publishing import are_fingerprints_published
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.fingerprint import (
    fingerprints_of_snapshot,
    is_built_by_this_release,
    projection_versions,
)
from thidua.atomic_files import write_whole
from thidua.audit.checks import Verdict
from thidua.clock import format_instant
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.prints import FOLDER, compare, read_prints
from thidua_server.service.background import LONG_PATIENCE_SECONDS, BackgroundTask
lazy from services.archive.store import Archive

log = structlog.get_logger(__name__)

FILE: Final = "table-check.json"
INTERVAL_SECONDS: Final = 60.0
PAUSE_RATIO: Final = 50
"""The least ratio of the pause to the duration of a comparison, which reads every row."""


@dataclass(frozen=True, slots=True)
class TableCheck:
    """The result of checking the read-model tables against their signed hashes: the time, log position and differing models."""

    at: str
    position: int
    differing: tuple[str, ...] = ()


def read_table_check(folder: Path) -> TableCheck | None:
    """Return the latest result of checking the read-model tables against their signed hashes, or ``None`` if there is none."""
    try:
        fields = json.loads((folder / FILE).read_bytes())
    except FileNotFoundError:
        return None
    return TableCheck(fields["at"], fields["position"], tuple(fields["differing"]))


def supersedes(
    check: TableCheck, previous: TableCheck | None, verification: VerificationRecord | None
) -> bool:
    """
    Return whether a new result of checking the read-model tables (*check*) should replace the *previous* one.

    Hashes that were signed after a mismatch may come from the altered tables. Matching them therefore clears
    the mismatch only once a *verification* has rebuilt such hashes from the log.
    """
    if previous is None or not previous.differing or check.differing:
        return True
    return check.position <= previous.position or (
        verification is not None
        and verification.position > previous.position
        and "V15" in verification.checks_with_verdict(Verdict.HOLDS)
    )


def check_tables(engine: Engine, archive: Archive, now: datetime) -> TableCheck | None:
    """
    Compare the live read-model tables with their signed hashes, and store and return the result.

    Return ``None`` if no hashes were signed for the tables' log position.
    """
    with read_snapshot(engine) as read:
        position = read.position
        if not (is_built_by_this_release(read) and are_fingerprints_published(archive, position)):
            return None
        published = read_prints(
            KeptNotes(archive.public, FOLDER).read(position), archive.signer.public
        )
        compared = compare(published, fingerprints_of_snapshot(read), projection_versions())
    check = TableCheck(format_instant(now), position, tuple(compared.differing))
    if check.differing:
        log.error("tables_differ", position=position, read_models=check.differing)
    verification = next(iter(read_checks(archive.folder)), None)
    if supersedes(check, read_table_check(archive.folder), verification):
        write_whole(archive.folder / FILE, json.dumps(asdict(check)).encode())
    return check


def table_check_task(
    engine: Engine, archive: Archive, now: Callable[[], datetime]
) -> BackgroundTask:
    """Return the task that checks the read-model tables against their signed hashes, while this process writes the archive."""

    async def check() -> None:
        if archive.is_writer:
            await asyncio.to_thread(check_tables, engine, archive, now())

    return BackgroundTask(
        "table-check",
        check,
        INTERVAL_SECONDS,
        delay=INTERVAL_SECONDS,
        rest_ratio=PAUSE_RATIO,
        patience=LONG_PATIENCE_SECONDS,
    )
