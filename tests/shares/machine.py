"""A machine with a mounted share, whose processes have the users and capabilities of ``thidua serve`` or of Compose."""

import os
import shlex
import shutil
import subprocess
import sys
from contextlib import contextmanager
from dataclasses import dataclass

import httpx
import pytest
import yaml

from services.backup_schedule.backup_folder import BackupFolder
from services.tools.installation.provisioning.secrets_folder import APPLICATION_UID
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.settings import operator_environment
from tests.support.paths import ROOT
from tests.support.waiting import PATIENCE
from tests.tools.running import running
from tests.tools.running.running import Served

LAYOUTS = ("serve", "compose")
PROGRAM = running.THIDUA
PREPARE = """
import pathlib, sys
from services.tools.installation.provisioning.secrets_folder import prepare_application_folder
try:
    prepare_application_folder(pathlib.Path(sys.argv[1]))
except OSError as error:
    print(error)
"""
"""What the container ``provision`` does to the backup folder. It tolerates a refusal too."""


@dataclass(frozen=True)
class Share:
    """A type of file system, and the commands that mount it, silence its server and let that answer again."""

    kind: str
    mount: list[str]
    silence: list[str]
    resume: list[str]

    def options_in_manual(self):
        """Return the options of the manual's mount line, without the credentials."""
        lines = (ROOT / "docs" / "operate/backups.md").read_text(encoding="utf-8").splitlines()
        [fields] = (
            line.split("`")[1].split() for line in lines if f" /mnt/nas {self.kind} " in line
        )
        return ",".join(one for one in fields[3].split(",") if not one.startswith("credentials="))


def as_container(name):
    """Return the words that run a command as the user of a Compose service, with only its capabilities."""
    compose = yaml.safe_load((ROOT / "deploy" / "compose.yaml").read_text(encoding="utf-8"))
    service = compose["services"][name]
    user = service.get("user", str(APPLICATION_UID)).partition(":")[0]
    added = "".join(f",+{capability.lower()}" for capability in service.get("cap_add", ()))
    identity = (f"--reuid={user}", f"--regid={user}", "--clear-groups")
    return ["setpriv", *identity, "--no-new-privs", f"--bounding-set=-all{added}"]


class Machine:
    def __init__(self, folder, share, layout):
        self.share = share
        self.is_compose = layout == "compose"
        self.work = folder / "work"
        self.point = folder / "nas"
        self.backups = BackupFolder(self.point / "scheduled")
        self.served = Served(self.work)

    @classmethod
    @contextmanager
    def running(cls, folder, share, layout):
        """Mount the share, and make the tests' ``thidua`` run as the services' user."""
        machine = cls(folder, share, layout)
        folder.chmod(0o755)
        machine.work.mkdir()
        machine.point.mkdir()
        program = folder / "thidua"
        words = [PROGRAM]
        if machine.is_compose:
            os.chown(machine.work, APPLICATION_UID, APPLICATION_UID)
            words = [*as_container("caretaker"), PROGRAM]
        program.write_text(f'#!/bin/sh\ncd {machine.work} && exec {shlex.join(words)} "$@"\n')
        program.chmod(0o755)
        machine.mount()
        try:
            for path in machine.point.iterdir():
                shutil.rmtree(path) if path.is_dir() else path.unlink()
            if machine.is_compose:
                prepare = [sys.executable, "-c", PREPARE, machine.backups.path]
                subprocess.run([*as_container("provision"), *prepare], check=True)
            with pytest.MonkeyPatch.context() as patch, machine.served:
                patch.setattr(running, "THIDUA", str(program))
                # A command that pauses, resumes and backs up starts five programs, perhaps in an emulated machine.
                patch.setattr(running, "PATIENCE", 3 * PATIENCE)
                patch.setenv("HOME", str(machine.work))
                patch.setenv("THIDUA_LANGUAGE", "en")
                yield machine
        finally:
            if machine.point.is_mount():
                machine.unmount()

    def mount(self):
        options = [self.share.options_in_manual()] if self.is_compose else []
        subprocess.run([*self.share.mount, self.point, *options], check=True)

    def unmount(self):
        subprocess.run(["umount", "--lazy", self.point], check=True)

    @contextmanager
    def silent(self):
        subprocess.run(self.share.silence, check=True)
        try:
            yield
        finally:
            subprocess.run(self.share.resume, check=True)

    def give(self, path):
        """Give a file or folder that the test has made to the services' user."""
        owner = self.work.stat()
        for one in (path, *path.rglob("*")):
            os.chown(one, owner.st_uid, owner.st_gid)

    def as_operator(self, *arguments):
        """Run a command that Compose runs in the container ``operator``."""
        return self._run("operator", arguments)

    def as_caretaker(self, *arguments):
        return self._run("caretaker", arguments)

    def ask_caretaker(self, path):
        caretaker = self.served.child("caretaker")
        [port] = (one.laddr.port for one in caretaker.net_connections() if one.status == "LISTEN")
        return httpx.get(f"http://127.0.0.1:{port}{path}", timeout=PATIENCE)

    def _run(self, container, arguments):
        # "thidua admin" refuses another user's data folder, so the command gets the variables that it would set.
        addresses = dict.fromkeys(["door", "reporting"], self.served.url)
        variables = os.environ | operator_environment(DataFolder(self.served.data), addresses)
        # The vault's backups do not go to the share.
        del variables["THIDUA_VAULT_URL"]
        user = as_container(container) if self.is_compose else []
        return subprocess.run(
            [*user, PROGRAM, *map(str, arguments)],
            env=variables,
            cwd=self.work,
            capture_output=True,
            text=True,
            check=False,
        )
