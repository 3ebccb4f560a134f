"""An office's backups on a share: confirmation, backups, rotation, a silent server, a lost mount and a restore."""

import json
import shutil
import time
from datetime import timedelta

import pytest

from services.backup_schedule.backup_state import WORK_FOLDER
from services.backups.retention import BackupName
from services.tools.restoring.steps.newer_backups import describe_newer_backup
from tests.notifications.receivers import webhook_receiver
from tests.support import waiting
from tests.tools.running.recovery import record_new_unit, root_publisher
from tests.tools.running.running import IDENTITY, Served, entry, succeeded

BACKUPS = 5
ALERT_SECONDS = 300


def prove_share(machine, steps):
    served = machine.served
    with webhook_receiver() as alerts:
        with steps.step("start"):
            _configure(machine, alerts.url)
            served.start(*IDENTITY, "--access", "public")
            served.wait_until_verifiable(1)
        with steps.step("confirmation"):
            _confirm(machine)
        with steps.step(f"{BACKUPS} backups with events between them"):
            _back_up_and_rotate(machine)
        with steps.step("an extra backup"):
            _wait_for_extra_backup(machine, _record(served))
        with steps.step("a silent server") as notes:
            notes.append(f"alert after {_meet_silence(machine, alerts):.0f} s")
        with steps.step("a missing mount"):
            _lose_mount(machine)
    with steps.step("a restore from the share"):
        _restore(machine)


def _configure(machine, alert_url):
    data = machine.served.data
    (data / "secrets").mkdir(parents=True, mode=0o700)
    (data / "settings.env").write_text(
        f"THIDUA_BACKUP_DIR={machine.backups.path}\n"
        "THIDUA_BACKUP_RESERVE=1MiB\n"
        "THIDUA_BACKUP_EXTRA_MINUTES=0.1\n"
    )
    (data / "secrets" / "alerts.toml").write_text(
        f'[webhooks.test]\nurl = "{alert_url}"\nsecrets = ["whsec_{"A" * 44}"]\n'
    )
    machine.give(data)


def _record(served):
    return record_new_unit(served.url, root_publisher(served))


def _problems(machine):
    return " ".join(machine.ask_caretaker("/health/status").json()["backups"]["problems"].values())


def _wait(look, what):
    """Wait for longer than other tests, and ask less often, because a machine with such mounts may be an emulated one."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(waiting, "PATIENCE", 600)
        patch.setattr(waiting, "MOST_PAUSE", 2)
        return waiting.wait_until(look, what)


def _confirm(machine):
    if machine.is_compose:
        succeeded(machine.as_caretaker("backups", "try-folder"))
    confirmed = machine.as_operator("backups", "confirm-folder", "--place", "NAS")
    assert f"({machine.share.kind})" in succeeded(confirmed), confirmed.stdout
    assert "Warning" not in confirmed.stderr, confirmed.stderr
    keys = machine.work / "keys"
    secrets = machine.served.data / "secrets"
    succeeded(
        machine.as_operator(
            "backups", "copy-keys", "--plain-keys", "--same-disk", keys, "--secrets", secrets
        )
    )
    succeeded(
        machine.as_operator("backups", "confirm-copy", keys, "--same-disk", "--place", "Két sắt")
    )


def _back_up_and_rotate(machine):
    folder = machine.backups
    for number in range(BACKUPS):
        position = _record(machine.served)
        succeeded(machine.as_caretaker("backups", "run"))
        newest = folder.names()[-1]
        assert folder.read_manifest(newest).log.position >= position
        if number == 1:
            first = folder.names()[0]
            expired = BackupName(first.made - timedelta(days=40), first.series)
            (folder.path / str(first)).rename(folder.path / str(expired))
    assert expired not in folder.names()
    # This reads the same files through one backup after another.
    oldest = folder.names()[0]
    warning = describe_newer_backup(folder.path / str(oldest), folder.read_manifest(oldest))
    assert f"reaches entry {position}." in warning, warning
    # An SMB client's count of a file's links can be out of date, so the files themselves are compared.
    records = [
        folder.path / str(name) / "configuration" / "founded.json" for name in folder.names()
    ]
    assert len({path.stat().st_ino for path in records}) == 1, records
    succeeded(machine.as_operator("backup", machine.point / "manual"))


def _wait_for_extra_backup(machine, position):
    def is_backed_up():
        if (machine.backups.path / WORK_FOLDER).exists():
            return False
        for marker in machine.backups.path.glob("*.extra.json"):
            saved = json.loads(marker.read_bytes())
            if saved["position"] >= position:
                return saved
        return None

    saved = _wait(is_backed_up, "an extra backup")
    assert saved["proof"] == "tree"


def _meet_silence(machine, alerts):
    """Return the seconds until the alert. Meanwhile, events are recorded and the system is started again."""
    served = machine.served
    alerts.requests.clear()
    with machine.silent():
        began = time.monotonic()
        _record(served)
        _wait(
            lambda: any(b"folder does not answer" in one.body for one in alerts.requests),
            "an alert",
        )
        seconds = time.monotonic() - began
        assert seconds < ALERT_SECONDS
        assert "folder does not answer" in served.admin("status").stdout
        caretaker = served.child("caretaker")
        threads = caretaker.num_threads()
        for _ in range(20):
            assert "thidua_backup_problems 1" in machine.ask_caretaker("/metrics").text
        assert caretaker.num_threads() < threads + 10
        served.process.terminate()
        served.process.wait()
        assert "folder does not answer" in served.start()
        _record(served)
    _wait(lambda: not _problems(machine), lambda: _problems(machine))
    succeeded(machine.as_caretaker("backups", "run"))
    return seconds


def _lose_mount(machine):
    machine.unmount()
    assert "mount is missing" in _problems(machine)
    for refused in (
        machine.as_caretaker("backups", "run"),
        machine.as_operator("backup", machine.point / "hidden"),
    ):
        said = refused.stdout + refused.stderr
        assert (refused.returncode, "mount is missing" in said) == (1, True), said
    assert not list(machine.point.iterdir())
    machine.mount()


def _restore(machine):
    served = machine.served
    position = _record(served)
    recorded = entry(served.url, position)
    _wait_for_extra_backup(machine, position)
    served.kill_all()
    backup = machine.backups.path / str(machine.backups.names()[-1])
    with Served(machine.work, "restored") as restored:
        shutil.copytree(machine.work / "keys", restored.data / "secrets")
        machine.give(restored.data)
        said = succeeded(
            restored.admin(
                "restore", backup, "--without-receipts", "--verify", "--reason", "Hỏng máy cũ"
            )
        )
        assert "equal" in said, said
        restored.start()
        assert entry(restored.url, position) == recorded
        assert _record(restored) > position
