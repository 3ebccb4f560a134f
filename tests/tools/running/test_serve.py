"""``thidua serve`` and ``thidua admin`` with all their processes."""

import json
import os
import shutil
import signal
import socket
import stat
from base64 import b64decode
from contextlib import closing

import httpx
import pytest
import redis

from services.backups.manifest import read_manifest
from services.notifications.address_book import Address, add_address
from services.notifications.store import Store
from tests.support.languages import assert_only
from tests.support.servers import redis_binary
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    Served,
    entry,
    in_memory,
    is_alive,
    kill,
    succeeded,
    thidua,
)
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.system


@pytest.fixture
def served(tmp_path):
    with Served(tmp_path) as system:
        yield system


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with Served(tmp_path_factory.mktemp("serve"), "sổ 100% ?") as system:
        system.first_output = system.start(*IDENTITY, "--access", "public")
        yield system


def redis_of(served):
    return redis.Redis.from_url((served.data / "run" / "redis_url").read_text())


@pytest.mark.parametrize(
    "number", [signal.SIGTERM, pytest.param(signal.SIGINT, marks=pytest.mark.long)]
)
def test_a_stop_signal_ends_every_process_and_exits_with_zero(served, number):
    # The two starts also try the two languages.
    language = "en" if number == signal.SIGTERM else "vi"
    served.start(*IDENTITY, "--language", language)
    children = served.children()
    served.process.send_signal(number)
    assert served.process.wait(PATIENCE) == 0
    assert not any(map(is_alive, children))
    assert {"en": "restarting", "vi": "khởi động lại"}[language] not in served.output()
    assert_only(language, served.output())
    status = served.admin("status", "--language", language)
    assert (status.returncode, status.stdout.count("\n"), status.stderr) == (1, 1, "")
    assert_only(language, status.stdout)

    status = served.admin("status")
    assert (status.returncode, "is not running" in status.stderr) == (1, True)


def test_the_first_start_initialises_a_real_log_behind_one_address(running):
    assert ORIGIN in running.first_output
    assert "/cai-dat#" in running.first_output
    for path in ("/", "/ban-lam-viec/khoa", "/bo-phieu", "/v1/status"):
        response = httpx.get(running.url + path, follow_redirects=True, timeout=PATIENCE)
        assert response.is_success, path
        assert "THỬ NGHIỆM" not in response.text
    assert httpx.get(f"{running.url}/metrics").status_code == 404
    assert (running.data / "reporting.sqlite3").exists()


def test_redis_syncs_every_write_and_is_closed_to_other_users(running):
    with redis_of(running) as client:
        assert client.config_get("append*").items() >= {
            ("appendonly", "yes"),
            ("appendfsync", "always"),
        }
        connection = client.get_connection_kwargs()
    with (
        redis.Redis(connection["host"], connection["port"]) as stranger,
        pytest.raises(redis.AuthenticationError),
    ):
        stranger.dbsize()
    assert not any(connection["password"] in str(child.cmdline()) for child in running.services())
    assert stat.S_IMODE(running.data.stat().st_mode) == 0o700


def test_a_service_inherits_no_key_but_its_own(running):
    names = ("door", "units", "ballots", "pledges", "reporting")
    folder = running.data / "secrets" / "founding" / "keys"
    keys = {
        name: (folder / f"{name}.pem").read_bytes().split(b"\n")[1] for name in (*names, "root")
    }
    # A key is in memory as a line of its PEM file, or as the 32 bytes at the end of that line.
    forms = {owner: (line, b64decode(line)[-32:]) for owner, line in keys.items()}
    for name in names:
        pid = running.child(name).pid
        assert [owner for owner in forms if in_memory(pid, *forms[owner])] == [name]


def test_a_second_instance_is_refused_and_the_first_is_left_alone(running):
    services = running.services()
    second = thidua("serve", "--data", running.data, "--port", "0")
    assert (second.returncode, "already in use" in second.stderr) == (7, True)
    assert running.child("door") in services
    assert all(map(is_alive, services))
    assert json.loads(running.admin("parked", "list", "--json").stdout)["parked"] == []


@pytest.mark.parametrize(
    ("unit", "names"),
    [("LCA", ["units"]), ("HGI", ["redis"]), ("CBG", ["redis", "door", "units", "reporting"])],
)
def test_killed_processes_are_restarted(running, unit, names):
    kill([running.child(name) for name in names])
    wait_until(lambda: running.admin("status").returncode == 0, running.output)
    assert all(f"{name} bị dừng bởi tín hiệu SIGKILL" in running.output() for name in names)
    assert entry(running.url, running.register_unit(unit))


@pytest.mark.extended
def test_a_service_whose_port_was_taken_moves_to_another(running):
    addresses = running.data / "run" / "addresses.json"
    old = httpx.URL(json.loads(addresses.read_text())["door"]).port
    door, caretaker = running.child("door"), running.child("caretaker")
    # The supervisor is held, so that it cannot restart the door before the port is taken.
    running.process.send_signal(signal.SIGSTOP)
    try:
        door.kill()
        wait_until(lambda: not is_listening(old), "the door's end")
        other_program = socket.create_server(("127.0.0.1", old))
    finally:
        running.process.send_signal(signal.SIGCONT)

    with other_program:
        wait_until(lambda: f"another program has taken port {old}" in running.output(), "a move")
        wait_until(lambda: not is_alive(caretaker), "the caretaker's restart")
        wait_until(lambda: running.admin("status").returncode == 0, running.output)
        assert entry(running.url, running.register_unit("YBI"))


@pytest.mark.extended
def test_a_taken_port_of_redis_is_named_and_used_again_once_it_is_free(running):
    port = httpx.URL((running.data / "run" / "redis_url").read_text().strip()).port
    redis = int((running.data / "run" / "redis.pid").read_text().split()[0])
    running.process.send_signal(signal.SIGSTOP)
    try:
        os.kill(redis, signal.SIGKILL)
        wait_until(lambda: not is_listening(port), "the end of Redis")
        other_program = socket.create_server(("127.0.0.1", port))
    finally:
        running.process.send_signal(signal.SIGCONT)

    with other_program:
        wait_until(lambda: f"taken port {port}; stop thidua serve" in running.output(), "advice")
    wait_until(lambda: running.admin("status").returncode == 0, running.output)


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_a_backup_restores_into_another_folder_which_can_be_backed_up_again(running, served):
    position = running.register_unit("LSN")
    address = Address("1", "LSN", "lsn@example.vn", "token", "LSN", 0)
    with closing(Store(running.data / "notifications")) as store, store.writing() as connection:
        add_address(connection, address)
    backup, keys = served.folder / "backup", served.folder / "keys"
    succeeded(running.admin("backup", backup, "--plain-keys", "--same-disk", "--keys", keys))
    succeeded(running.admin("backup", backup, "--check"))
    refused = running.admin("restore", backup, "--without-receipts", "--reason", "Diễn tập")
    assert (refused.returncode, "is not empty" in refused.stderr) == (1, True)

    shutil.copytree(keys, served.data / "secrets")
    shutil.copy(backup / "configuration" / "settings.env", served.data)
    assert read_manifest(backup).access == "public"
    restore = ("restore", backup, "--reason", "Chuyển sang máy mới")
    unmeant = served.admin(*restore)
    assert (unmeant.returncode, "use the command recover" in unmeant.stderr) == (1, True)
    succeeded(served.admin(*restore, "--without-receipts"))
    # The mail server is never contacted, because no mail is due.
    served.start(
        THIDUA_MAIL_FROM="so@example.vn", THIDUA_SMTP_URL=f"smtp://127.0.0.1:{free_port()}"
    )
    assert entry(served.url, position) == entry(running.url, position)
    assert (
        address.address
        in httpx.get(f"{served.url}/thu-bao/ngung-nhan/token", timeout=PATIENCE).text
    )
    assert "notifications" in served.admin("status").stdout
    succeeded(
        served.admin(
            "backup",
            served.folder / "next",
            "--plain-keys",
            "--same-disk",
            "--keys",
            served.folder / "next-keys",
        )
    )


def test_a_recorded_event_survives_killing_every_process(running):
    position = running.register_unit("DBN")
    running.kill_all()

    assert "/cai-dat#" not in running.start()
    assert recorded_event(read_entry(position, entry(running.url, position))).data.unit == "DBN"
    assert running.register_unit("LCH") > position


def test_a_new_start_replaces_the_orphans_of_a_killed_supervisor(running):
    position = running.register_unit("SLA")
    recorded, orphans = entry(running.url, position), running.children()
    running.kill_supervisor()
    assert is_alive(running.child("redis"))

    running.start(*IDENTITY)
    assert not any(map(is_alive, orphans))
    assert entry(running.url, position) == recorded


def test_a_lost_log_is_not_initialised_again_and_comes_back_from_the_archive(served):
    served.start(*IDENTITY, "--access", "public")
    position = served.register_unit("LCA")
    recorded = entry(served.url, position)
    wait_until(
        lambda: json.loads(served.admin("status", "--json").stdout)["sealed"] >= position, "sealing"
    )
    served.kill_all()
    shutil.rmtree(served.data / "redis")

    refused = thidua("serve", "--data", served.data, "--port", "0")
    assert (refused.returncode, "restore it" in refused.stderr) == (1, True)
    succeeded(
        served.admin(
            "log", "restore", served.data / "archive", "--without-receipts", "--reason", "Mất ổ đĩa"
        )
    )
    served.start()
    assert entry(served.url, position) == recorded


def test_a_log_initialised_by_mistake_is_discarded_and_initialised_again(served):
    assert "SNV" in served.start("--name", "Sở Nội vụ")
    served.kill_all()
    succeeded(served.admin("discard", "--yes"))
    assert ORIGIN in served.start(*IDENTITY, "--access", "public")

    slips = []
    for person in ("a", "b"):
        identity = ("--kid", f"{AUTHORITY}/{person}", "--owner", f"/authorities/{AUTHORITY}")
        key = thidua("keygen", served.folder / f"{person}.pem", "--origin", ORIGIN, *identity)
        slips.append(json.loads(succeeded(key))["line"])
    succeeded(served.admin("log", "authority-keys", *slips, "--compared"))
    wait_until(lambda: f"{AUTHORITY}/b" in httpx.get(f"{served.url}/v1/keys").text, "the keys")


def test_a_setting_that_a_process_rejects_stops_the_start_and_is_named(served):
    served.data.mkdir()
    (served.data / "settings.env").write_text("THIDUA_MAX_BATCH=many\n")
    result = thidua("serve", "--data", served.data, "--port", "0", *IDENTITY)
    assert (result.returncode, "THIDUA_MAX_BATCH" in result.stderr) == (1, True)
    assert list((served.data / "run").glob("*.pid")) == []


@pytest.mark.redis
def test_data_written_by_the_downloaded_valkey_opens_with_the_machines_own_server(served):
    served.start(*IDENTITY, PATH=str(redis_binary("valkey-9").parent))
    position = served.register_unit("LCA")
    with redis_of(served) as client:
        assert "valkey_version" in client.info()
        client.bgrewriteaof()
        wait_until(lambda: not client.info()["aof_rewrite_in_progress"], "the rewrite")
    served.kill_all()

    served.start()
    assert served.register_unit("HGI") > position
