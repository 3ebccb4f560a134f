"""Nothing but an explicit command opens a members-only log."""

import pytest
from typer.testing import CliRunner

from services.backups.manifest import MANIFEST, SUM, checksum_file_content, read_manifest
from services.backups.settings import BackupSettings
from services.common.access.guard import AccessConfiguration
from services.common.access.mode import read_mode, store_mode
from services.common.access.settings import AccessSettings
from services.tools.installation.provisioning.secrets_folder import SecretsFolder
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.settings import read_settings
from services.tools.log_app import app as log_commands
from services.tools.restoring.steps.restored_access import restored_mode
from services.tools.running.access import choose_mode, settle_mode
from tests.released.opened import unpacked
from thidua.errors import SettingsError

NAMED = "THIDUA_ORIGIN=thidua.test/p0\n"


@pytest.mark.parametrize(
    ("stored", "settings", "variable", "mode", "has_notice"),
    [
        ("members", "", "", "members", False),
        ("members", "THIDUA_ACCESS=public", "", "members", True),
        ("members", NAMED, "public", "members", True),
        ("public", "THIDUA_ACCESS=members", "", "members", False),
        ("public", "THIDUA_ACCESS=public", "members", "members", False),
        ("public", "", "", "public", False),
        (None, NAMED, "", "public", False),
        (None, f"{NAMED}THIDUA_ACCESS=members", "", "members", False),
        (None, "", "", "members", True),
    ],
)
def test_a_start_never_opens_a_data_folder(tmp_path, stored, settings, variable, mode, has_notice):
    folder, notices = DataFolder(tmp_path), []
    folder.settings_file.write_text(settings)
    if stored:
        store_mode(folder.keys_dir, stored)

    assert settle_mode(folder, {"THIDUA_ACCESS": variable}, notices.append) == mode
    assert (read_mode(folder.keys_dir), read_settings(folder)["THIDUA_ACCESS"]) == (mode, mode)
    assert ["--access public" in notice for notice in notices] == [True] * has_notice

    choose_mode(folder, "public")
    assert settle_mode(folder, {}, notices.append) == "public"


def test_a_misspelt_mode_stops_the_start(tmp_path):
    with pytest.raises(SettingsError, match="THIDUA_ACCESS"):
        settle_mode(DataFolder(tmp_path), {"THIDUA_ACCESS": "member"}, print)


@pytest.mark.parametrize(
    ("stored", "setting", "recorded"),
    [
        ("members", "public", "members"),
        ("public", "members", "members"),
        ("public", None, "public"),
        (None, None, None),
    ],
)
def test_a_backup_records_the_stricter_mode(tmp_path, stored, setting, recorded):
    if stored:
        store_mode(tmp_path, stored)

    settings = BackupSettings.with_overrides(origin="unknown", home=tmp_path, access=setting)

    assert settings.access_mode == recorded


@pytest.mark.parametrize(
    ("recorded", "in_keys", "later_entries", "mode", "has_notice"),
    [
        ("public", "public", 0, "public", False),
        ("public", None, 0, "members", True),
        ("public", "members", 0, "members", True),
        ("public", "public", 1, "members", True),
        ("members", "public", 0, "members", False),
        (None, "public", 0, "members", True),
        (None, "members", 0, "members", False),
    ],
)
def test_a_restore_is_public_only_if_the_machine_and_the_backup_say_so(
    tmp_path, recorded, in_keys, later_entries, mode, has_notice
):
    backup = unpacked("installation", tmp_path, "0.3.0") / "backup-without-settings"
    manifest = read_manifest(backup).model_copy(update={"access": recorded})
    (backup / MANIFEST).write_text(manifest.model_dump_json(), encoding="utf-8")
    (backup / SUM).write_text(checksum_file_content((backup / MANIFEST).read_bytes()))
    if in_keys:
        store_mode(tmp_path / "home", in_keys)

    decision = restored_mode(backup, manifest.log.position + later_entries, tmp_path / "home")

    assert (decision.mode, bool(decision.reason)) == (mode, has_notice)


def test_copies_from_before_a_log_was_closed_do_not_open_it_on_a_new_machine(tmp_path):
    backup = unpacked("backup", tmp_path, "0.2.0") / "backup"
    store_mode(tmp_path / "copy", "public")
    position = read_manifest(backup).log.position

    decision = restored_mode(backup, position, tmp_path / "new", tmp_path / "copy")

    assert decision.mode == "members"
    assert "may have been closed since" in decision.reason


@pytest.mark.everyday("thidua log")
def test_the_command_opens_a_log_unless_a_setting_would_close_it_again(tmp_path):
    home = unpacked("installation", tmp_path, "0.3.0") / "keys" / "founding"

    def run(*words, folder=home, **environment):
        done = CliRunner().invoke(
            log_commands, ["access", *words, "--home", str(folder)], env=environment
        )
        return done.exit_code == 0, read_mode(folder)

    assert run("members") == run() == (True, "members")
    assert run("public", THIDUA_ACCESS="members") == (False, "members")
    assert run("public") == (True, "public")
    assert run("members", folder=tmp_path) == (False, None)


def test_a_process_without_the_setting_serves_only_members():
    assert AccessConfiguration.from_settings(AccessSettings(origin="thidua.test/p0")).members_only


@pytest.mark.parametrize(("stated", "mode"), [(None, "members"), ("public", "public")])
def test_a_new_compose_installation_is_public_only_if_its_setting_says_so(tmp_path, stated, mode):
    secrets = SecretsFolder(tmp_path, owned=False)

    assert secrets.settle_access_mode(stated).mode == mode
    assert secrets.settle_access_mode(None).mode == mode
