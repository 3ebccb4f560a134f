"""What ``thidua serve`` decides before its processes start, and how it treats them."""

import os
import socket
import subprocess
import sys

import pytest
import redis

from services.common.installation.founding_record import GenesisRecord
from services.door.evidence.settings import EvidenceStoreSettings
from services.tools.installation.new_log import LogLostError, NotASandboxError
from services.tools.installation.served.children import kill_orphans, spawn
from services.tools.installation.served.data_folder import DataFolder, FolderError
from services.tools.installation.served.settings import read_settings, service_environment
from services.tools.installing.setup.identity import AUTHORITY, NAME, ORIGIN, InvalidIdentityError
from services.tools.running.genesis import IdentityChangedError, ensure_log
from services.tools.running.supervisor import restart_delay, rotate_log_file
from tests.tools.running.running import thidua
from thidua.log import Names, read_entry
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.settings import Settings

IDENTITY = {ORIGIN: "thidua.test/p0", AUTHORITY: "BNV", NAME: "Sở Nội vụ Đắk Lắk (M'Đrắk) #1 $x"}
WAITING = [sys.executable, "-c", "import signal; signal.pause()"]


@pytest.fixture
def folder(tmp_path):
    data = DataFolder(tmp_path / "data")
    with data.lock_exclusively():
        yield data


def never_ask(_link, _given):
    pytest.fail("the name was given")


def test_the_identity_is_kept_and_a_second_start_needs_no_options(folder, redis_url):
    assert ensure_log(folder, redis_url, IDENTITY, never_ask)
    assert read_settings(folder) == IDENTITY | {"THIDUA_ACCESS": "members"}
    assert not ensure_log(folder, redis_url, {}, never_ask)
    assert not ensure_log(folder, redis_url, IDENTITY, never_ask)


def test_only_what_was_not_given_is_asked_for(folder, redis_url):
    ensure_log(
        folder, redis_url, {ORIGIN: "thidua.test/p0"}, lambda _, given: {**given, NAME: "Bộ Nội vụ"}
    )
    record = GenesisRecord.read(folder.keys_dir)
    assert (record.origin, record.authority) == ("thidua.test/p0", "BNV")


@pytest.mark.parametrize("change", [{ORIGIN: "other.test/p0"}, {AUTHORITY: "BTC"}, {NAME: "Bộ"}])
def test_the_identity_of_a_log_cannot_be_changed(folder, redis_url, change):
    ensure_log(folder, redis_url, IDENTITY, never_ask)
    with pytest.raises(IdentityChangedError):
        ensure_log(folder, redis_url, change, never_ask)


@pytest.mark.parametrize(
    "mistake", [{ORIGIN: "Sổ"}, {ORIGIN: "so.example.vn/p0"}, {AUTHORITY: "bnv"}, {NAME: " "}]
)
def test_an_invalid_identity_leaves_nothing_and_can_be_corrected(folder, redis_url, mistake):
    with pytest.raises(InvalidIdentityError):
        ensure_log(folder, redis_url, IDENTITY | mistake, never_ask)
    assert not folder.settings_file.exists()
    assert ensure_log(folder, redis_url, IDENTITY, never_ask)


def test_a_first_start_killed_before_writing_its_record_is_completed(folder, redis_url):
    ensure_log(folder, redis_url, IDENTITY, never_ask)
    record = folder.genesis_record_file.read_bytes()
    folder.genesis_record_file.unlink()
    ensure_log(folder, redis_url, {}, never_ask)
    assert folder.genesis_record_file.read_bytes() == record


def test_no_log_is_initialised_over_an_archive(folder, redis_url):
    (folder.archive_dir / "archive").mkdir()
    with pytest.raises(LogLostError):
        ensure_log(folder, redis_url, IDENTITY, never_ask)


def test_settings_apply_but_cannot_lead_to_another_deployments_stores(folder, monkeypatch):
    folder.redis_url_file.write_text("redis://own")
    folder.settings_file.write_text("THIDUA_LOG_LEVEL=debug\nTHIDUA_DATABASE_URL=sqlite://\n")
    monkeypatch.setenv("THIDUA_DATABASE_URL_FILE", "/elsewhere")
    monkeypatch.setenv("THIDUA_REDIS_URL", "redis://elsewhere")
    for name, value in service_environment(folder).items():
        monkeypatch.setenv(name, value)
    settings = Settings(origin="thidua.test/p0")
    assert settings.log_level == "debug"
    assert settings.redis_url.get_secret_value() == "redis://own"
    assert str(folder.path) in settings.database_url.get_secret_value()


def test_the_evidence_keys_in_the_secrets_folder_reach_the_services(folder, monkeypatch):
    folder.redis_url_file.write_text("redis://own")
    (folder.secrets_dir / "evidence_access_key").write_text("access\n")
    (folder.secrets_dir / "evidence_secret_key").write_text("secret\n")
    for name, value in service_environment(folder).items():
        monkeypatch.setenv(name, value)
    settings = EvidenceStoreSettings(origin="thidua.test/p0")
    assert settings.evidence_access_key == "access"
    assert settings.evidence_secret_key.get_secret_value() == "secret"


def test_a_folder_with_other_files_is_left_untouched(tmp_path):
    (tmp_path / "báo cáo.docx").touch()
    with pytest.raises(FolderError, match="other files"), DataFolder(tmp_path).lock_exclusively():
        pass
    assert [path.name for path in tmp_path.iterdir()] == ["báo cáo.docx"]


def test_another_users_folder_is_refused(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: tmp_path.stat().st_uid + 1)
    with pytest.raises(FolderError, match="another user"), DataFolder(tmp_path).lock_exclusively():
        pass


def test_a_folder_that_cannot_be_written_is_named(tmp_path):
    (tmp_path / "file").touch()
    result = thidua("serve", "--data", tmp_path / "file" / "data")
    assert result.returncode == 1
    assert f"{tmp_path}/file/data: không ghi được" in result.stderr


def test_a_port_in_use_is_named_and_no_log_is_initialised(tmp_path):
    with socket.create_server((LOOPBACK, 0)) as other:
        port = other.getsockname()[1]
        result = thidua("serve", "--data", tmp_path, "--port", port)
    assert (result.returncode, f"port {port} is taken" in result.stderr) == (1, True)
    assert not DataFolder(tmp_path).genesis_record_file.exists()


def test_a_mistyped_folder_is_not_created_by_an_operator_command(tmp_path):
    result = thidua("admin", "--data", tmp_path / "dta", "status")
    assert (result.returncode, "has no data yet" in result.stderr) == (1, True)
    assert list(tmp_path.iterdir()) == []


def test_an_orphan_is_killed_but_not_a_process_that_reuses_an_old_id(tmp_path):
    with (
        spawn(tmp_path / "own.pid", WAITING) as orphan,
        subprocess.Popen(WAITING, start_new_session=True) as stranger,
    ):
        (tmp_path / "old.pid").write_text(str(stranger.pid))
        kill_orphans(tmp_path)
        stranger.terminate()
        assert (orphan.wait(), stranger.wait()) == (-9, -15)


def test_the_restart_delay_doubles_up_to_a_limit_and_is_reset_by_a_stable_run():
    delays = [0.0]
    for _ in range(8):
        delays.append(restart_delay(delays[-1], uptime=1))
    assert delays[1:] == [0.5, 1, 2, 4, 8, 10, 10, 10]
    assert restart_delay(30, uptime=60) == 0.5


def test_a_long_log_is_rotated_under_its_writer(tmp_path):
    log = tmp_path / "door.log"
    with log.open("ab", buffering=0) as writer:
        for line in (b"one\n", b"two\n", b"3\n"):
            writer.write(line)
            rotate_log_file(log, limit=4)
    assert (log.read_bytes(), (tmp_path / "door.log.1").read_bytes()) == (b"3\n", b"one\ntwo\n")


@pytest.mark.parametrize("in_file", [True, False])
def test_only_a_sandbox_is_founded_at_the_time_that_is_set(folder, redis_url, in_file):
    given = "" if in_file else "2020-01-01T07:00:00+07:00"
    if in_file:
        folder.settings_file.write_text("THIDUA_FOUNDED_AT=2020-01-01T07:00:00+07:00\n")
    with pytest.raises(NotASandboxError):
        ensure_log(folder, redis_url, IDENTITY, never_ask, given)
    assert ORIGIN not in read_settings(folder)

    ensure_log(folder, redis_url, IDENTITY | {ORIGIN: "sandbox/thu"}, never_ask, given)
    with redis.Redis.from_url(redis_url) as client:
        entries = [read_entry(1, fields[b"e"]) for _, fields in client.xrange(Names().log)]
    assert {entry.rx_ms for entry in entries} == {1_577_836_800_000}
