"""The result of a full hall's roll call, with and without an extra backup that runs at that moment."""

import os
import shutil
import sys
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from functools import partial
from pathlib import Path
from statistics import median
from typing import Final, NamedTuple

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_state import WORK_FOLDER
from services.caretaker.app import BACKUP_POLL_SECONDS
from tests.bench.baseline import LAST_RELEASE, Baseline, start_interpreter
from tests.bench.caretakers import Installation, is_archive_checked, serving_with_backup
from tests.bench.hall import SERVE_OPTIONS, Hall, hold_roll_call, prepare_hall, wait_for_moment
from tests.bench.hall_phones import TIMERS
from tests.bench.serving import let_run, serving, site_url
from tests.bench.stored_evidence import store_evidence, wait_until_recorded
from tests.support.waiting import until, wait_until
lazy from tests.bench.figures import Report

MOST_DELAY: Final = 1.5


class Round(NamedTuple):
    """An installation whose extra backup is due from ``due_at``, but waits until the folder's ``lock`` is closed."""

    hall: Hall
    installation: Installation
    lock: ExitStack
    due_at: float


@contextmanager
def waiting_halls(folder: Path, units: int, files: int, runs: int) -> Iterator[list[Round]]:
    """Start two installations for each run, all at once, because a new caretaker waits for minutes."""
    hall = prepare_hall(Baseline(folder / "baseline", LAST_RELEASE), folder, units)
    _store_files(hall, hall.data, files)
    with serving(start_interpreter, hall.data, *SERVE_OPTIONS):
        wait_until_recorded(hall.data, files)
    delay = 60 * BackupScheduleSettings().backup_extra_minutes
    with ExitStack() as stack:
        rounds = []
        for number in range(2 * runs):
            data = shutil.copytree(hall.data, folder / str(number), copy_function=_copy_or_link)
            installation = stack.enter_context(serving_with_backup(data, files, *SERVE_OPTIONS))
            lock = stack.enter_context(ExitStack())
            lock.enter_context(installation.backups.lock())
            # The votes would be a change too, but their backup would be due only after the roll call.
            _store_files(hall, data, 1)
            seen_at = max(installation.awake_at, time.monotonic()) + BACKUP_POLL_SECONDS
            rounds.append(Round(hall, installation, lock, seen_at + delay))
        yield rounds


def _store_files(hall: Hall, data: Path, count: int) -> None:
    owners = [(hall.vote.subject, unit) for unit, _ in hall.keys]
    store_evidence(data, owners, count, hall.opening.time)


def _copy_or_link(source: str, target: str) -> None:
    """Copy a file of a data folder. Evidence never changes, so a link can save the space."""
    if "/evidence/files/" in source:
        os.link(source, target)
    else:
        shutil.copy2(source, target)


def measure_hall_with_backup(report: Report, rounds: list[Round]) -> None:
    """Hold the roll call once on each installation, and report the ratio of the times to the result."""
    results: dict[bool, list[float]] = {False: [], True: []}
    for number, one in enumerate(rounds):
        # Reversing the order in every other pair cancels a steady change in the machine's speed.
        has_backup = number % 4 in {1, 2}
        results[has_backup].append(_hold(one, has_backup=has_backup))
        progress = f"· hall, backup {has_backup}: {results[has_backup][-1]:.2f} s"
        print(progress, file=sys.stderr, flush=True)
    report.add("hall, result during an extra backup", "s", results[True])
    report.add("… without", "s", results[False])
    ratio = median(results[True]) / median(results[False])
    report.add("… ratio", "×", [ratio], at_most=MOST_DELAY)


def _hold(one: Round, *, has_backup: bool) -> float:
    installation = one.installation
    let_run(installation.root, max(0, one.due_at - time.monotonic()))
    around_close = partial(_without_backup, installation)
    if has_backup:
        around_close = partial(_during_backup, one)
    url = site_url(installation.data)
    cost = hold_roll_call(one.hall, installation.root, url, around_close=around_close)
    if has_backup:
        wait_until(
            lambda: installation.read_schedule().extra_tasks["extra-backup"].saved, "the backup"
        )
    # Its next backup would fall into a later round.
    installation.root.terminate()
    installation.root.wait()
    return cost.result


async def _settle(installation: Installation) -> None:
    """Wait for the work that follows the votes, which would otherwise differ in a round that waits for a backup."""
    await wait_for_moment(time.monotonic() + TIMERS.pace + TIMERS.yielding + TIMERS.spread)
    await until(lambda: is_archive_checked(installation.data), "the archive's check")


@asynccontextmanager
async def _without_backup(installation: Installation) -> AsyncIterator[None]:
    await _settle(installation)
    yield
    assert not installation.backups.extra_names(), "a backup was made in spite of the lock"


@asynccontextmanager
async def _during_backup(one: Round) -> AsyncIterator[None]:
    installation = one.installation
    await _settle(installation)
    one.lock.close()
    work = installation.backups.path / WORK_FOLDER
    # Until it has a draft, the process only imports its code.
    await until(lambda: any(work.glob(".*.part")), "the draft of the extra backup")
    backup = installation.find_extra_backup()
    assert backup is not None, "no extra backup was running at the close"
    yield
    assert installation.find_extra_backup() == backup, "the backup ended before the result"
