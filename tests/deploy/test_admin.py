"""What ``deploy/admin`` asks of Compose."""

import pytest

from tests.deploy.stand_in import admin


def test_arguments_and_input_reach_the_command_and_only_its_output_is_printed(tmp_path):
    arguments = ["restore", "/backups/bản 1", "--reason", "/dev/sda hỏng; '$HOME' *", ""]
    result, calls = admin(tmp_path, *arguments)
    assert (result.returncode, result.stdout) == (0, "typed"), result.stderr
    assert calls[-1][-6:] == ["operator", *arguments]
    assert "-T" in calls[-1]


@pytest.mark.parametrize("command", ["backups list", "backups run", "compose restart door"])
def test_the_exit_code_is_that_of_the_command(tmp_path, command):
    result, _ = admin(tmp_path, *command.split(), FAILING=command.removeprefix("compose"), CODE="7")
    assert result.returncode == 7


@pytest.mark.parametrize(
    ("command", "verb", "ending"),
    [
        ("", "run", "operator --help"),
        ("status --json", "run", "operator status --json --inside"),
        ("backups --language vi run", "exec", "caretaker thidua backups --language vi run"),
        ("alerts test", "exec", "caretaker thidua alerts test"),
        ("alerts acknowledge", "run", "operator alerts acknowledge"),
        ("notifications retry", "exec", "notifications thidua notifications retry"),
        ("recheck", "exec", "door thidua recheck"),
        ("--language vi vault list", "run", "-T vault list --language vi"),
        ("vault put /in/a.jws", "run", ":/in vault put /in/a.jws"),
        ("access grant LCA", "run", "-T access grant LCA"),
        ("backups copy-keys k", "run", "--workdir /keys operator backups copy-keys k"),
        (
            "outbox list --source /units/A",
            "run",
            "=so.example/p0 operator outbox list --source /units/A",
        ),
        ("repair --clear", "run", "operator repair --clear"),
    ],
)
def test_a_command_runs_in_the_container_that_has_its_secrets(tmp_path, command, verb, ending):
    result, calls = admin(tmp_path, *command.split())
    assert result.returncode == 0, result.stderr
    assert calls[-1][0] == verb
    assert " ".join(calls[-1]).endswith(ending)


@pytest.mark.parametrize(
    "command",
    [
        "backup /tmp/one",
        "backup /backups-old/one",
        "backup /backups/../var/tmp/one",
        "backup ../tmp/one",
        "restore /backups/one --keys=/dev/shm/keys",
        "doctor --out /var/tmp/doctor.zip",
        "vault backup /backups/vault",
    ],
)
def test_a_path_that_would_vanish_is_refused(tmp_path, command):
    result, calls = admin(tmp_path, *command.split())
    assert (result.returncode, calls) == (2, [])
    assert "would vanish" in result.stderr


def test_a_copy_of_the_keys_gets_the_hosts_folder_the_settings_and_the_passphrase(tmp_path):
    usb = tmp_path / "ổ usb"
    usb.mkdir()
    (tmp_path / "words").touch()
    words = ["backups", "copy-keys", "--place", "/két sắt", f"{usb}/khoa"]
    result, calls = admin(tmp_path, *words, THIDUA_KEYS_PASSPHRASE_FILE="words")
    assert result.returncode == 0, result.stderr
    assert calls[-1][-5:] == words
    assert {
        f"{usb}:{usb}:rw",
        f"{tmp_path}/words:/passphrase:ro",
        f"{tmp_path}/settings:/settings.env:ro",
        "THIDUA_CONFIGURATION=/settings.env",
    } <= set(calls[-1])


def test_the_second_place_or_its_parent_is_mounted_under_the_hosts_path(tmp_path):
    share = tmp_path / "nas"
    share.mkdir()
    for place in (share, share / "new"):
        result, calls = admin(tmp_path, "second-place", "--place", "/tầng 2", place)
        assert result.returncode == 0, result.stderr
        assert {f"{share}:{share}:rw", "--exchange"} <= set(calls[-1])


@pytest.mark.parametrize("place", ["nas", "/backups/nas", "/no-such-mount/thidua"])
def test_a_second_place_that_no_container_could_mount_is_refused(tmp_path, place):
    result, calls = admin(tmp_path, "second-place", place)
    assert (result.returncode, calls) == (2, [])


def test_a_backup_writes_or_checks_its_keys_on_a_disk_of_the_host(tmp_path):
    usb = tmp_path / "usb"
    (usb / "old").mkdir(parents=True)
    _, calls = admin(tmp_path, "backup", "/backups/one", "--keys", f"{usb}/new")
    assert f"{usb}:{usb}:rw" in calls[-1]
    _, calls = admin(tmp_path, "backup", "/backups/one", "--check", f"--keys={usb}/old")
    assert f"{usb}/old:{usb}/old:ro" in calls[-1]


def test_both_trials_of_the_backup_folder_get_its_name_on_the_host_and_the_override(tmp_path):
    _, calls = admin(tmp_path, "backups", "confirm-folder", "--place", "NAS", "--same-disk")
    trials = [call for call in calls if {"try-folder", "confirm-folder"} & set(call)]
    assert [{"--same-disk", f"{tmp_path}/data/backups"} <= set(call) for call in trials] == [
        True
    ] * 2


@pytest.mark.parametrize(
    ("folder", "reason"),
    [("unmounted/khoa", "Mount the disk"), ("data/khoa", "outside"), ("/khoa", "external disk")],
)
def test_the_keys_are_not_copied_to_an_absent_disk_or_into_the_data(tmp_path, folder, reason):
    (tmp_path / "data").mkdir()
    result, calls = admin(tmp_path, "backups", "copy-keys", str(tmp_path / folder))
    assert (result.returncode, calls) == (2, [])
    assert reason in result.stderr


@pytest.mark.parametrize(
    "command",
    [
        "delete-data --yes",
        "move-data",
        "upgrade one",
        "backups run",
        "compose down",
        "repair --clear",
        "delete-volumes redis-data",
    ],
)
def test_the_installation_of_another_checkout_is_not_touched(tmp_path, command):
    result, calls = admin(tmp_path, *command.split(), FAILING="-s /archive /secrets", CODE="3")
    assert (result.returncode, calls) == (3, [])


@pytest.mark.parametrize(
    ("command", "stopped", "verbs"),
    [
        ("upgrade one", "", "build run run"),
        ("upgrade --back", "", "run"),
        ("restore one", "yes", "build run up run"),
        ("restore --help", "yes", "run"),
        ("backups fetch latest one", "yes", "build run run"),
        ("log restore /archive", "yes", "up run"),
        ("backups run", "yes", "up run"),
        ("status", "yes", "run"),
    ],
)
def test_only_what_the_command_needs_is_built_and_started(tmp_path, command, stopped, verbs):
    _, calls = admin(tmp_path, *command.split(), STOPPED=stopped)
    assert [call[0] for call in calls] == verbs.split()


@pytest.mark.parametrize("command", ["status", "backups list"])
def test_a_command_that_lacks_the_secrets_names_recover(tmp_path, command):
    result, calls = admin(tmp_path, *command.split(), FAILING="/deploy/check-keys", CODE="1")
    assert (result.returncode, calls) == (1, [])
    assert "deploy/admin recover FOLDER" in result.stderr


def test_a_status_that_fails_is_followed_by_the_diagnosis_of_a_start(tmp_path):
    result, calls = admin(tmp_path, "status", FAILING="status --inside", CODE="1")
    assert (result.returncode, calls[-1][-1]) == (1, "diagnose")


def test_an_upgrade_does_not_run_in_the_old_image_if_the_build_fails(tmp_path):
    result, calls = admin(tmp_path, "upgrade", "one", FAILING="build --quiet", CODE="1")
    assert (result.returncode, calls) == (1, [["build", "--quiet", "init"]])


@pytest.mark.parametrize(
    ("variables", "url"),
    [
        ({}, "http://127.0.0.1:9080"),
        ({"SERVICE": "proxy"}, "https://so.example:9443"),
        ({"SERVICE": "proxy", "THIDUA_PUBLIC_URL": "https://own.example"}, "https://own.example"),
    ],
)
def test_a_link_has_the_address_that_people_open(tmp_path, variables, url):
    _, calls = admin(tmp_path, "log", "invite", **variables)
    assert f"THIDUA_PUBLIC_URL={url}" in calls[-1]


@pytest.mark.parametrize(
    ("arguments", "stopped", "deleted"),
    [
        (
            "redis-data postgres-17-data",
            "yes",
            ["practice_redis-data", "practice_postgres-17-data"],
        ),
        ("archive --yes", "yes", ["practice_archive"]),
        ("redis-data archive", "yes", []),
        ("notifications --yes", "yes", ["practice_notifications"]),
        ("notifications", "yes", []),
        ("thidua_redis-data", "yes", []),
        ("redis-data", "", []),
        ("", "yes", []),
    ],
)
def test_only_volumes_of_the_own_stopped_project_are_deleted(tmp_path, arguments, stopped, deleted):
    words = ["delete-volumes", *arguments.split()]
    result, _ = admin(tmp_path, *words, PROJECT="practice", STOPPED=stopped)
    assert result.stdout.split() == deleted
    assert (result.returncode == 0) == bool(deleted)


def test_an_upgrade_removes_the_pins_of_an_older_example_and_keeps_the_operators_own(tmp_path):
    kept = "REDIS_IMAGE=redis:8\nPOSTGRES_IMAGE=mirror.example.vn/postgres:17.12\n"
    pins = "PYTHON_IMAGE=python:3.13-slim\nPROMETHEUS_IMAGE=prom/prometheus:v3.5.0\n"
    (tmp_path / "settings").write_text(pins + kept)
    result, _ = admin(tmp_path, "upgrade", "one")
    assert (result.returncode, (tmp_path / "settings").read_text()) == (0, kept), result.stderr
