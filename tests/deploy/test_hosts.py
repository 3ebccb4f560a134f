"""Provisioning for a commit point and three hosts, and the role in which each host's Redis and Sentinel start."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from typer.testing import CliRunner
lazy from click.testing import Result

from services.__main__ import app
from services.tools.installation.new_log import write_genesis_record
from services.tools.installation.provisioning.replication import (
    Hosts,
    derive_passwords,
    render_server_files,
)
from services.tools.installation.provisioning.secrets_folder import ACCESS_LIST, REPLICATION_MOUNT
from tests.deploy.stack import DEPLOY

ADDRESSES = FIRST, SECOND, THIRD = ("10.0.0.1", "10.0.0.12", "10.0.0.3")
HOSTS = {"THIDUA_HOSTS": ",".join(ADDRESSES), "THIDUA_HOST_ADDRESS": FIRST}
COMMIT_POINT = "https://key:not-for-output@s3.test/bucket/folder\n"


def provision(folder: Path, **settings: str) -> Result:
    return CliRunner().invoke(app, ["provision", str(folder), "--no-owned"], env=settings)


def read_files(folder: Path) -> dict[str, str]:
    return {path.name: path.read_text() for path in folder.iterdir() if path.is_file()}


@pytest.fixture
def secrets(tmp_path: Path) -> Path:
    """Return the secrets of a single machine that has a log and a commit point."""
    folder = tmp_path / "secrets"
    provision(folder)
    root_spki = (folder / "root_spki").read_text()
    write_genesis_record(folder / "founding", "thidua.test/p0", 9, "SNV/root", root_spki)
    (folder / "commit_point_url").write_text(COMMIT_POINT)
    # The URL counts as a key, so the next start records its digest.
    provision(folder)
    return folder


def test_hosts_share_urls_and_users_and_announce_their_own_address(
    secrets: Path, tmp_path: Path
) -> None:
    copy = shutil.copytree(secrets, tmp_path / "second")
    assert provision(secrets, **HOSTS).exit_code == 0
    assert provision(copy, **HOSTS | {"THIDUA_HOST_ADDRESS": SECOND}).exit_code == 0
    files = read_files(secrets)
    assert files == read_files(copy)
    assert files["redis_url_units"].startswith("redis+sentinel://units:")
    assert "user replica on" in files[ACCESS_LIST]
    for name in ("redis.conf", "sentinel.conf"):
        assert f"announce-ip {SECOND}\n" in read_files(copy / REPLICATION_MOUNT)[name]


def test_a_host_that_becomes_a_single_machine_gets_its_former_secrets(secrets: Path) -> None:
    before = read_files(secrets)
    provision(secrets, **HOSTS)
    assert read_files(secrets) != before
    provision(secrets)
    assert read_files(secrets) == before


@pytest.mark.parametrize(
    ("settings", "commit_point", "message"),
    [
        (HOSTS, "", "needs a commit point"),
        (HOSTS | {"THIDUA_HOSTS": f"{FIRST},{SECOND}"}, COMMIT_POINT, "three different"),
        (HOSTS | {"THIDUA_HOSTS": f"{FIRST},{SECOND},{FIRST}"}, COMMIT_POINT, "three different"),
        (HOSTS | {"THIDUA_HOSTS": f"{FIRST},{SECOND},1.2.3.4"}, COMMIT_POINT, "private network"),
        (HOSTS | {"THIDUA_HOST_ADDRESS": ""}, COMMIT_POINT, "this host's address"),
        ({"THIDUA_HOST_ADDRESS": FIRST}, COMMIT_POINT, "THIDUA_HOSTS"),
        (HOSTS | {"REDIS_ADDRESS": "redis://redis.test:6379/0"}, COMMIT_POINT, "leave it empty"),
        (HOSTS | {"THIDUA_COMMIT_POINT_FOLDER": "/mnt/nas"}, "", "three hosts need a bucket"),
        ({"THIDUA_COMMIT_POINT_FOLDER": "/mnt/nas"}, COMMIT_POINT, "must be empty"),
        ({"STORES_INTERNAL": "true"}, COMMIT_POINT, "set it to false"),
        ({}, "https://key:not-for-output@s3.test", "secrets/commit_point_url"),
    ],
)
def test_unusable_settings_are_refused_before_anything_changes(
    secrets: Path, settings: dict[str, str], commit_point: str, message: str
) -> None:
    (secrets / "commit_point_url").write_text(commit_point)
    before = read_files(secrets)
    result = provision(secrets, **settings)
    assert (result.exit_code, read_files(secrets)) == (1, before)
    assert message in result.output
    assert "not-for-output" not in result.output


def test_a_host_without_the_copied_secrets_creates_none(tmp_path: Path) -> None:
    (tmp_path / "commit_point_url").write_text(COMMIT_POINT)
    assert "initialised log" in provision(tmp_path, **HOSTS).output
    assert [path.name for path in tmp_path.iterdir()] == ["commit_point_url"]


def run_script(folder: Path, name: str, **programs: str) -> str:
    """Run a start script of the first host inside *folder*, with shell stand-ins for *programs*."""
    files = render_server_files(Hosts(ADDRESSES, FIRST), derive_passwords("operator"))
    files |= {"redis_operator_password": "operator"}
    files |= {program: f"#!/bin/sh\n{text}\n" for program, text in programs.items()}
    for file, content in files.items():
        (folder / file).write_text(content)
        (folder / file).chmod(0o700)
    script = (DEPLOY / "hosts" / name).read_text(encoding="utf-8")
    script = script.replace("/data", str(folder / "data"))
    for path in ("/run/replication", "/run/secrets"):
        script = script.replace(path, str(folder))
    return subprocess.run(
        ["sh", "-c", script, name, "echo", "started"],
        env={"PATH": f"{folder}:{os.environ['PATH']}", **HOSTS},
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    ).stdout


@pytest.mark.parametrize(
    ("answers", "has_data", "expected"),
    [
        ((FIRST, FIRST, ""), True, "redis.conf\n"),
        ((FIRST, SECOND, SECOND), True, f"--replicaof {SECOND} 6379\n"),
        (("", SECOND, SECOND), False, f"--replicaof {SECOND} 6379 --replica-priority 0\n"),
        ((FIRST, FIRST, FIRST), False, "waiting for another host to become the primary.\n"),
        ((FIRST, SECOND, ""), True, f"Sentinels on {HOSTS['THIDUA_HOSTS']}.\n"),
    ],
)
def test_redis_takes_the_role_that_a_majority_reports_but_is_never_an_empty_primary(
    tmp_path: Path, answers: tuple[str, ...], has_data: bool, expected: str
) -> None:
    (tmp_path / ("data/appendonlydir" if has_data else "data")).mkdir(parents=True)
    cases = "".join(
        f"{host}) echo {answer};;" for host, answer in zip(ADDRESSES, answers, strict=True)
    )
    # A failing sleep ends the script where it would wait.
    programs = {"redis-cli": f"case $2 in {cases} esac", "sleep": "exit 1"}
    assert run_script(tmp_path, "start-redis", **programs).endswith(expected)
    assert (tmp_path / "data" / "unsynchronised").exists() != has_data


@pytest.mark.parametrize(
    ("saved", "primary", "epochs"), [("", FIRST, 0), (SECOND, SECOND, 1), ("10.0.0.9", FIRST, 0)]
)
def test_sentinel_remembers_a_failover_to_a_host_that_is_still_listed(
    tmp_path: Path, saved: str, primary: str, epochs: int
) -> None:
    data = tmp_path / "data"
    data.mkdir()
    if saved:
        (data / "sentinel.conf").write_text(
            f"sentinel monitor thidua {saved} 6379 2\nsentinel config-epoch thidua 7\n"
        )
    lines = run_script(tmp_path, "start-sentinel", **{"redis-server": 'cat "$1"'}).splitlines()
    assert f"sentinel monitor thidua {primary} 6379 2" in lines
    assert lines.count("sentinel config-epoch thidua 7") == epochs
    replicas = {line.split()[3] for line in lines if "known-replica" in line}
    assert replicas == set(ADDRESSES) - {primary}
