"""A machine with a backup scheduler, whose clock the test sets."""

import json
import os
from datetime import datetime, timedelta

import pytest
from typer.testing import CliRunner

from services.backup_schedule import off_machine
from services.backup_schedule.backup_scheduler import BackupScheduler
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_status import report_backups
from services.common.installation.key_digests import key_digests
from services.tools.backing_up.schedule_commands import app
from thidua.clock import LOCAL


class Machine:
    def __init__(self, root, home="home"):
        self.root, self.home, self.folder = root, root / home, root / "backups"
        self.now = datetime(2020, 11, 25, 15, tzinfo=LOCAL)
        self.own_disk = []
        self.uptime = 0
        self.cpu_time = 0
        (self.home / "keys").mkdir(parents=True)
        (self.home / "keys" / "units.pem").write_text("first key")
        self.initialise_log("first")
        self.start()

    def initialise_log(self, root_key):
        record = {"origin": "thidua.test/p0", "root_spki": root_key, "archive_vkey": "key"}
        (self.home / "founded.json").write_text(json.dumps(record))

    def start(self, **settings):
        defaults = {"backup_dir": self.folder, "backup_reserve": 1, "home": self.home}
        parsed = BackupScheduleSettings(**defaults | settings, key_digests=key_digests(self.home))
        environment = {"ROOT": str(self.root), "PATH": os.environ["PATH"]}
        self.scheduler = BackupScheduler(
            parsed, environment, lambda: self.now, lambda: self.uptime, lambda: self.cpu_time
        )

    def let_pass(self, **time):
        """Advance the clock of the running machine. Changing ``now`` alone is a jump of its clock."""
        self.now += timedelta(**time)
        self.uptime += max(0, timedelta(**time).total_seconds())

    async def tasks_after(self, **time):
        """Let time pass, and return the tasks that then run."""
        self.let_pass(**time)
        (self.root / "runs").write_text("")
        await self.scheduler.run_due_tasks()
        return (self.root / "runs").read_text().split()

    def fail(self, task, code=1):
        (self.root / f"fail-{task}").write_text(str(code))

    def repair(self, task):
        (self.root / f"fail-{task}").unlink()

    @property
    def report(self):
        return report_backups(self.scheduler, self.now)

    def command(self, *arguments):
        environment = {"THIDUA_BACKUP_DIR": str(self.folder), "THIDUA_HOME": str(self.home)}
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(off_machine, "find_disks", self.find_disks)
            return CliRunner().invoke(app, list(map(str, arguments)), env=environment)

    def find_disks(self, path):
        """Put the log on a disk of its own, with the folders in ``own_disk``. A test cannot mount one."""
        is_own = any(path.is_relative_to(folder) for folder in (self.home, *self.own_disk))
        return {"own" if is_own else "external"}
