"""
A machine whose log, evidence and clock the test sets, with the real scheduler, retention and uploads.

Its backups have a real Merkle tree, but no entries that could be verified.
"""

import shutil
from typing import override

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_status import measure_uncopied
from services.backup_schedule.backup_tasks import copy_to_bucket
from services.backup_schedule.live_log import LiveContents
from services.backup_schedule.task_process import TaskFailedError
from services.backups.history import History
from services.backups.marker import (
    record_backup,
    record_extra_backup,
    record_verification,
)
from services.backups.retention import BackupName
from tests.caretaker.machines import Machine
from tests.tools.backing_up.small_backups import write_small_backup
from thidua.clock import format_instant, to_ms
from thidua.tlog.tiles import TileFolder
from thidua.tlog.writing import TileWriter


class SimulatedMachine(Machine):
    """It stands in for both the scheduler's view of the stores and its task processes."""

    def __init__(self, root, home="home"):
        self.environment = {}
        self.arrivals = []
        self.files = 0
        self.waiting = 0
        self.has_commit_point = False
        self.personal_data = b"nobody"
        self.seconds = {}
        self.cpu_seconds = {}
        self.replays_extras = False
        self.failing = set()
        self.runs = []
        super().__init__(root, home)
        self.archive = root / "archive"
        self.record()

    @override
    def start(self, **settings):
        super().start(**settings)
        self.scheduler.live_log = self
        self.scheduler.runner = self

    def record(self, count=1):
        writer = TileWriter(self.archive, len(self.arrivals))
        writer.add([f"{self.now} {len(self.arrivals) + n}".encode() for n in range(count)])
        writer.write()
        self.arrivals += [self.now] * count

    def return_to(self, position):
        """Lose the entries after *position*, as a return to a snapshot does."""
        entries = [raw for _, raw in self._tiles().entries(0, position)]
        shutil.rmtree(self.archive)
        writer = TileWriter(self.archive)
        writer.add(entries)
        writer.write()
        del self.arrivals[position:]

    @override
    async def tasks_after(self, **time):
        self.let_pass(**time)
        self.runs = []
        await self.scheduler.run_due_tasks()
        return self.runs

    async def back_up_a_change(self):
        """Record an entry, and let the default delay pass."""
        self.record()
        return [*await self.tasks_after(minutes=1), *await self.tasks_after(minutes=1)]

    async def uncopied(self):
        return await measure_uncopied(self.scheduler, await self.read_contents(), self.now)

    @property
    def backups(self):
        return BackupFolder(self.folder)

    async def read_contents(self):
        history = History(len(self.arrivals), self._tiles())
        return LiveContents(history, self.waiting, self.files, self.has_commit_point)

    async def read_arrival_ms(self, position):
        return to_ms(self.arrivals[position - 1])

    async def run(self, arguments, _lock, _folder):
        task, name, *self.previous = arguments
        self.runs.append(task)
        if task in self.failing:
            raise TaskFailedError("the reason")
        if task.endswith("bucket"):
            copy_to_bucket(self.scheduler.settings, BackupName.parse(name), self.now)
        elif task == "vault":
            (self.scheduler.settings.vault_backup_dir / name).mkdir()
        elif task == "backup":
            record_backup(self.folder / name, *self.write_backup(self.folder / name))
        else:
            record_extra_backup(self.folder / name, *self.write_backup(self.folder / name))
            if self.replays_extras:
                record_verification(self.folder / name, "whole", self.now)
        self.let_pass(seconds=self.seconds.get(task, 1))
        self.cpu_time += self.cpu_seconds.get(task, 1)

    def write_backup(self, folder):
        files = {
            f"archive/{path.relative_to(self.archive)}": path.read_bytes()
            for path in self.archive.rglob("*")
            if path.is_file() and self._is_current(path)
        }
        files["personal"] = self.personal_data
        files["configuration/founded.json"] = (self.home / "founded.json").read_bytes()
        size = len(self.arrivals)
        made = format_instant(self.now)
        root = self._tiles().root().hex()
        return write_small_backup(folder, files, made=made, position=size, sealed=size, root=root)

    def _is_current(self, path):
        """Leave out the partial files of earlier sizes, which would only slow the uploads."""
        return not path.parent.name.endswith(".p") or int(path.name) == len(self.arrivals)

    def _tiles(self):
        return TileFolder(self.archive, len(self.arrivals))
