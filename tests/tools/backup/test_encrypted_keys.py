"""The encrypted copy of the keys. ``tests/tools/serve/test_root_key.py`` checks and restores a backup with one."""

import io
import json
import subprocess
import tarfile
from unicodedata import normalize

import pytest
from typer.testing import CliRunner

from services.tools.backup.encrypted_keys import ENCRYPTED_KEYS
from services.tools.caretaker.backup_commands import app
from services.tools.caretaker.backup_state import COPIES_FILE

PASSPHRASE = "ruộng bậc thang mùa nước đổ ải"
KEY = b"the private key"
COPY = ("copy-keys", "usb", "--encrypt")
CONFIRM = ("confirm-copy", "usb", "--place", "Két sắt")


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


@pytest.mark.foreign
def test_gnupg_opens_the_copy(copy, tmp_path):
    options = ["--homedir", tmp_path, "--no-autostart", "--batch", "--passphrase", PASSPHRASE]
    packed = subprocess.check_output(["gpg", *options, "--decrypt", copy])
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        assert archive.extractfile("./keys/units.pem").read() == KEY
