"""``thidua serve`` with a first backup, and a view of its caretaker from outside."""

import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import psutil

from services.archive.check_results import read_checks
from services.archive.store import SealedLog
from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_state import Schedule
from services.backups.destination import SCHEDULE_FILE
from services.caretaker.app import BACKUP_DELAY_SECONDS
from tests.bench.baseline import start_interpreter
from tests.bench.serving import serving
from tests.bench.starting import THIDUA
from tests.bench.stored_evidence import wait_until_recorded
from tests.support.waiting import wait_until


@dataclass(frozen=True, slots=True)
class Installation:
    """The processes under ``root`` that serve ``data``. The caretaker looks for work from the moment ``awake_at``."""

    data: Path
    root: psutil.Process
    awake_at: float

    @property
    def caretaker(self) -> psutil.Process:
        return psutil.Process(int((self.data / "run" / "caretaker.pid").read_text()))

    @property
    def backups(self) -> BackupFolder:
        return BackupFolder(self.data / "backups")

    def read_schedule(self) -> Schedule:
        """Return the progress of the caretaker's tasks, none of which may have failed."""
        schedule = Schedule.model_validate_json((self.backups.path / SCHEDULE_FILE).read_bytes())
        for task, state in schedule.all_tasks.items():
            assert state.failure is None, f"{task}: {state.failure}"
        return schedule

    def find_extra_backup(self) -> psutil.Process | None:
        """Return the process that is making an extra backup, if any."""
        for child in self.caretaker.children():
            with suppress(psutil.NoSuchProcess):
                if "extra-backup" in child.cmdline():
                    return child
        return None


def is_archive_checked(data: Path) -> bool:
    """Return whether the archive has verified itself up to its end, as it does whenever the log is idle."""
    archive = SealedLog(data / "archive")
    return any(check.position == archive.position for check in read_checks(archive.folder))


def run_as_operator(data: Path, *arguments: str) -> None:
    """Run ``thidua admin`` on a data folder."""
    command = [*THIDUA, "admin", "--data", str(data), *arguments]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


@contextmanager
def serving_with_backup(data: Path, files: int, *options: str) -> Iterator[Installation]:
    """Serve a data folder, and make its regular backup once the log lists its *files* evidence files."""
    with serving(start_interpreter, data, *options) as root:
        awake_at = time.monotonic() + BACKUP_DELAY_SECONDS
        wait_until_recorded(data, files)
        wait_until(lambda: is_archive_checked(data), "the archive's check")
        run_as_operator(data, "backups", "run")
        yield Installation(data, root, awake_at)
