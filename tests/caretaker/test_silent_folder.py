"""A backup folder whose server does not answer. A named pipe stands in for it, because reading one blocks too."""

import asyncio
import os
import threading
from contextlib import contextmanager

import pytest
from prometheus_client import CollectorRegistry

from services.backup_schedule import backup_status, own_thread
from services.backup_schedule.backup_metrics import BackupMetrics
from services.backup_schedule.backup_status import BackupStatus
from services.backup_schedule.own_thread import run_in_own_thread
from services.caretaker.health.damage import DamagedDataError
from services.common.installation import reaching
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.suggestions import DIRECT
from services.tools.installation.stores import Stores
from services.tools.restoring.repair.start import check_files
from tests.caretaker.simulated_machine import SimulatedMachine
from tests.support.waiting import wait_until


@contextmanager
def short_deadlines():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(reaching, "ANSWER_SECONDS", 0.05)
        patch.setattr(backup_status, "QUICK_SECONDS", 0.05)
        yield


@contextmanager
def silent(folder):
    path = folder / "schedule.json"
    content = path.read_bytes()
    path.unlink()
    os.mkfifo(path)
    # While this end is open, a reader waits for data.
    pipe = os.open(path, os.O_RDWR)
    try:
        with short_deadlines():
            yield
    finally:
        path.unlink()
        path.write_bytes(content)
        os.close(pipe)
        wait_until(lambda: not waiting_threads(), "the end of the waiting calls")


def waiting_threads():
    return sum(thread.name == "folder" for thread in threading.enumerate())


@pytest.fixture
async def machine(tmp_path):
    machine = SimulatedMachine(tmp_path, "secrets/founding")
    await machine.tasks_after()
    return machine


async def test_every_reader_reports_the_silence_and_together_they_hold_one_thread(machine):
    registry = CollectorRegistry()
    registry.register(BackupMetrics(BackupStatus(machine.scheduler)))
    with silent(machine.folder):
        for _ in range(20):
            assert "does not answer" in machine.report.problems["backup-state"]
            assert registry.get_sample_value("thidua_backup_problems") == 1
            assert await machine.uncopied() is None
            assert await machine.tasks_after(hours=1) == []
        for arguments in (["run"], ["confirm-copy", machine.root, "--place", "Két"]):
            refused = machine.command(*arguments)
            assert (refused.exit_code, "does not answer" in refused.output) == (7, True)
        assert "does not answer" in machine.command("list").output
        assert waiting_threads() == 1
    assert await machine.tasks_after() == ["backup"]
    assert machine.report.problems == {}


async def test_the_checks_of_a_start_warn_and_go_on_without_the_backups(machine):
    root = machine.root
    stores = Stores(DIRECT, root, root / "vault", machine.folder, root / "none", root / "url")
    assert stores.backups()
    reported = []
    with silent(machine.folder):
        # The simulated machine has no real keys.
        with pytest.raises(DamagedDataError):
            check_files(stores, reported.append)
        assert stores.backups() == []
    assert "does not answer" in reported[0]


def test_a_silent_folder_does_not_hold_up_another_or_a_later_call(tmp_path):
    answer = threading.Event()
    with pytest.raises(FolderSilentError):
        reach(tmp_path / "nas", answer.wait, 0.01)
    assert reach(tmp_path / "usb", lambda: "read") == "read"
    answer.set()
    assert reach(tmp_path / "nas", lambda: "read") == "read"


async def test_a_step_that_is_blocked_stops_neither_the_caretaker_nor_its_shutdown(monkeypatch):
    async def step():
        began.set()
        answer.wait()

    monkeypatch.setattr(own_thread, "CLEAN_UP_SECONDS", 0.01)
    began = threading.Event()
    answer = threading.Event()
    task = asyncio.create_task(run_in_own_thread(step))
    await asyncio.to_thread(began.wait)
    task.cancel()
    with pytest.raises(asyncio.CancelledError):
        await task
    assert waiting_threads() == 1
    answer.set()
    await asyncio.to_thread(wait_until, lambda: not waiting_threads(), "the step's end")


async def test_a_shutdown_lets_a_running_step_clean_up():
    async def step():
        try:
            began.set()
            await asyncio.Event().wait()
        finally:
            cleaned.set()

    began = threading.Event()
    cleaned = threading.Event()
    task = asyncio.create_task(run_in_own_thread(step))
    await asyncio.to_thread(began.wait)
    task.cancel()
    with pytest.raises(asyncio.CancelledError):
        await task
    assert cleaned.is_set()
