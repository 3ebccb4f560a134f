"""The archive's self-verification: runs ``thidua verify`` in a subprocess while the log is idle and stores the result."""

import asyncio
import json
import os
import shutil
import sys
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from itertools import takewhile
from pathlib import Path
from typing import Any, Final

import structlog

from services.archive.acknowledgements import unacknowledged_failures
from services.archive.check_results import (
    VerificationRecord,
    check_result_from_report,
    read_checks,
    store_check,
)
from services.archive.fingerprint_publishing import are_fingerprints_published, task_while_idle
from thidua.atomic_files import write_whole
from thidua.audit.checks import Verdict
from thidua.clock import format_instant, parse_instant
from thidua.errors import RetryError
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.policy import Policy, write_policy
lazy from services.archive.store import Archive, SealedLog
lazy from thidua_server.service.background import BackgroundTask

log = structlog.get_logger(__name__)

IDLE_SECONDS: Final = 10.0
"""The time for which the log must be idle before the archive is verified."""
RECHECK_INTERVAL: Final = timedelta(hours=6)
"""The interval at which an unchanged archive is verified again, to detect disk corruption."""
RETRY_INTERVAL: Final = timedelta(minutes=5)
"""The interval after a failure, so that the warning ends soon after a repair."""
POLICY: Final = "own-policy.txt"
TEMPORARY: Final = "self-check.tmp"
"""The verifier's temporary folder. It is next to the archive, because a container has no other writable disk."""
_COMMAND: Final = "import os; os.nice(10); from thidua.cli.app import main; main()"


class SelfCheckError(RetryError):
    """An error raised when ``thidua verify`` produces no report."""


def self_check_task(
    archive: Archive, policy: Policy, now: Callable[[], datetime]
) -> BackgroundTask:
    """
    Return the task that verifies the archive whenever the log is idle, and again periodically.

    Verification waits until the read models' content hashes have been published. Only the process that writes
    the archive verifies it; replicas display that process's results.
    """

    async def verify(position: int) -> None:
        if are_fingerprints_published(archive, position) and is_verification_due(
            archive, position, now()
        ):
            check = await verify_archive(archive, policy, now)
            failed = unacknowledged_failures(archive.folder, check)
            report = log.error if failed else log.info
            report("self_checked", position=check.position, verdict=check.verdict, failed=failed)

    return task_while_idle("self-check", archive, verify, IDLE_SECONDS)


async def verify_archive(
    archive: SealedLog, policy: Policy, now: Callable[[], datetime]
) -> VerificationRecord:
    """
    Run ``thidua verify`` on the archive with the given trust policy, then store and return the result.

    Raise :class:`SelfCheckError` if the command produces no report. The subprocess is killed if this task is
    cancelled.
    """
    path = archive.folder / POLICY
    write_whole(path, write_policy(policy).encode())
    temporary = archive.folder.resolve() / TEMPORARY
    # A run that was killed leaves its files behind.
    shutil.rmtree(temporary, ignore_errors=True)
    temporary.mkdir(exist_ok=True)
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-c", _COMMAND, "verify", str(archive.public)),
        *("--policy", str(path), "--json", "--jobs", "1"),
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
        cwd=Path(__file__).parents[2],
        env={**os.environ, "TMPDIR": str(temporary)},  # noqa: TID251 - inherited, not read
    )
    try:
        stdout, stderr = await process.communicate()
    finally:
        with suppress(ProcessLookupError):
            if process.returncode is None:
                process.kill()
                await process.wait()
        shutil.rmtree(temporary, ignore_errors=True)
    try:
        document: dict[str, Any] = json.loads(stdout)
    except ValueError:
        raise SelfCheckError(stderr.decode(errors="replace")[-400:]) from None
    check = check_result_from_report(
        document, format_instant(now()), _witnesses_that_signed_checkpoint(archive, policy)
    )
    store_check(archive.folder, check)
    return check


def is_verification_due(archive: SealedLog, position: int, now: datetime) -> bool:
    """Return whether the archive, which ends at *position*, should be verified now."""
    checks = read_checks(archive.folder)
    if not checks or checks[0].position != position:
        return True
    incomplete = list(takewhile(lambda check: check.verdict == Verdict.NOT_CHECKED, checks))
    interval = RECHECK_INTERVAL
    if unacknowledged_failures(archive.folder, checks[0]):
        interval = RETRY_INTERVAL
    elif incomplete:
        # The cause may pass, as a full disk does, or last, as a missing root key does.
        interval = min(RETRY_INTERVAL * 2 ** (len(incomplete) - 1), RECHECK_INTERVAL)
    return now - parse_instant(checks[0].at) > interval


def _witnesses_that_signed_checkpoint(archive: SealedLog, policy: Policy) -> tuple[str, ...]:
    """Return the names of the trusted witness servers that have added their signature to the log's latest checkpoint."""
    checkpoint = archive.checkpoint()
    try:
        return tuple(policy.check(checkpoint).cosigned) if checkpoint else ()
    except ArchiveFaultError:
        return ()
