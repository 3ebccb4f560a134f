"""The encrypted copy of the keys. ``tests/tools/running/test_root_key.py`` checks and restores a backup with one."""

import json
import os
import pty
import subprocess
import sys
import termios
from unicodedata import normalize

import pytest
from typer.testing import CliRunner

from services.backup_schedule.backup_state import COPIES_FILE
from services.tools.backing_up.encrypted_keys import open_keys_copy
from services.tools.backing_up.schedule_commands import app
from services.tools.installation.key_files.encrypted_copy import (
    ENCRYPTED_KEYS,
    MAX_COPY_MIB,
    DamagedKeysError,
)
from services.tools.installation.key_files.root_key import open_root_key
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

PASSPHRASE = "ruộng bậc thang mùa nước đổ ải"
KEY = b"the private key"
COPY = ("copy-keys", "usb", "--same-disk")
CONFIRM = ("confirm-copy", "usb", "--same-disk", "--place", "Két sắt")


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    home = tmp_path / "home"
    (home / "keys").mkdir(parents=True)
    (home / "keys" / "units.pem").write_bytes(KEY)
    (home / "founded.json").write_text(json.dumps({"origin": "thidua.test/p0", "root_spki": "A"}))
    environment = {"THIDUA_BACKUP_DIR": str(tmp_path / "backups"), "THIDUA_HOME": str(home)}

    def invoke(arguments, *typed):
        return CliRunner().invoke(app, arguments, env=environment, input="\n".join([*typed, ""]))

    return invoke


@pytest.fixture
def copy(run, tmp_path):
    made = run(COPY, PASSPHRASE, PASSPHRASE)
    assert made.exit_code == 0, made.output
    return tmp_path / "usb" / ENCRYPTED_KEYS


def test_only_the_passphrase_confirms_a_copy_however_its_accents_are_typed(run, copy, tmp_path):
    assert not any(KEY in path.read_bytes() for path in copy.parent.iterdir())
    wrong = run(CONFIRM, PASSPHRASE.upper())
    assert (wrong.exit_code, "wrong passphrase" in wrong.output) == (1, True)
    assert not (tmp_path / "backups" / COPIES_FILE).exists()
    assert "RECORDED" in run(CONFIRM, normalize("NFD", PASSPHRASE)).output


def test_an_outdated_or_damaged_copy_is_not_blamed_on_the_passphrase(run, copy, tmp_path):
    (tmp_path / "home" / "keys" / "root.pem").write_text("a later key")
    assert "usb: thiếu khóa đang dùng" in run(CONFIRM, PASSPHRASE).output
    copy.write_bytes(copy.read_bytes()[:-1])
    assert run(CONFIRM, PASSPHRASE).exit_code == 4


@pytest.mark.parametrize("typed", [("ngắn", "ngắn"), (PASSPHRASE, f"{PASSPHRASE}.")])
def test_a_short_or_mistyped_passphrase_writes_nothing(run, tmp_path, typed):
    assert "Nothing was written" in run(COPY, *typed).output
    assert [path.name for path in tmp_path.iterdir()] == ["home"]


def test_one_command_copies_linked_keys_and_the_settings_and_records_the_place(
    run, tmp_path, monkeypatch
):
    keys = tmp_path / "home" / "keys"
    keys.rename(tmp_path / "volume")
    keys.symlink_to(tmp_path / "volume")
    (tmp_path / "settings.env").write_text("THIDUA_BACKUP_HOURS=6")
    (tmp_path / "words").write_text(f"{PASSPHRASE}\n", encoding="utf-8")
    monkeypatch.setenv("THIDUA_CONFIGURATION", "settings.env")
    monkeypatch.setenv("THIDUA_KEYS_PASSPHRASE_FILE", "words")

    made = run((*COPY, "--encrypt", "--place", "Két sắt"))

    assert "RECORDED" in made.output
    assert "Két sắt" in (tmp_path / "backups" / COPIES_FILE).read_text(encoding="utf-8")
    with open_keys_copy(tmp_path / "usb", PASSPHRASE) as plain:
        assert (plain / "keys" / "units.pem").read_bytes() == KEY
        assert (plain / "thidua.env").read_text() == "THIDUA_BACKUP_HOURS=6"


def test_a_script_without_a_passphrase_gets_no_copy(run, tmp_path):
    refused = run(COPY)

    assert (refused.exit_code, "THIDUA_KEYS_PASSPHRASE_FILE" in refused.output) == (1, True)
    assert not (tmp_path / "usb").exists()


@pytest.mark.foreign
def test_gnupg_opens_the_copy(copy, tmp_path):
    options = ("--homedir", ".", "--no-autostart", "--batch", "--passphrase-fd", "0")
    command = ["gpg", *options, "--output", "keys.tar", "--decrypt", copy]
    subprocess.run(command, input=PASSPHRASE.encode(), check=True)
    (tmp_path / "plain").mkdir()
    subprocess.run(["tar", "-xf", "keys.tar", "-C", "plain"], check=True)
    assert (tmp_path / "plain" / "keys" / "units.pem").read_bytes() == KEY


ASK = "from thidua.cli.terminal import ask_secret; print(ascii(ask_secret('secret')))"


@pytest.mark.parametrize(
    ("keystrokes", "shown"),
    [("ruo\x7fô\x7fộng".encode(), ascii("ruộng")), (b"ru\xf4ng", "UnreadableTypingError")],
)
def test_a_prompt_reads_telex_on_a_terminal_that_erases_bytes_and_refuses_other_bytes(
    keystrokes, shown
):
    keyboard, terminal = pty.openpty()
    with subprocess.Popen(
        [sys.executable, "-X", "utf8", "-c", ASK],
        stdin=terminal,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    ) as child:
        wait_until(lambda: not termios.tcgetattr(terminal)[3] & termios.ECHO, "the prompt")
        os.write(keyboard, keystrokes + b"\n")
        assert shown in child.stdout.read().decode().splitlines()[-1]
    os.close(keyboard)
    os.close(terminal)


@pytest.mark.parametrize("size", [0, 100, (MAX_COPY_MIB << 20) + 1])
def test_a_cut_or_oversized_copy_is_named_before_its_passphrase_is_asked(copy, tmp_path, size):
    copy.chmod(0o600)
    os.truncate(copy, size)
    for opening in (open_root_key(tmp_path / "home", copy.parent), open_keys_copy(copy.parent)):
        with pytest.raises(DamagedKeysError, match=ENCRYPTED_KEYS), opening:
            pass


def test_an_oversized_passphrase_file_is_refused_by_name(run, tmp_path, monkeypatch):
    with (tmp_path / "film").open("wb") as file:
        file.truncate(3 << 30)
    monkeypatch.setenv("THIDUA_KEYS_PASSPHRASE_FILE", "film")
    assert "film is too large" in run(COPY).output
