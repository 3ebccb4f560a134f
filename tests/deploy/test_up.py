"""What ``deploy/up`` asks of Compose, by a stand-in for ``docker`` that writes down what it was told."""

import os
import re
import shutil
import ssl
import subprocess
from pathlib import Path

import pytest
from cryptography import x509

from services.backups.backup_report import NO_SECOND_PLACE
from services.caretaker.health.polling import CARETAKER_STATUS_PATH
from tests.deploy.stack import DEPLOY
from tests.support.certificates import issued
from thidua.release import development_warning

DOCKER = r"""#!/usr/bin/env bash
set -euo pipefail
echo "$*" >> "$TOLD"
case $* in
  *"$REFUSED"*) echo "refused" >&2; exit 1 ;;
  *" config --services") printf 'proxy\n'; for _ in $(seq 1 20000); do echo "another-service"; done ;;
  *" config --format json")
    printf '  "%s": "%s",\n' name "${PROJECT:-thidua}" STORES_INTERNAL "${STORES_INTERNAL:-true}" \
      THIDUA_UP_SECONDS 1200 THIDUA_HOSTS "${THIDUA_HOSTS:-}" THIDUA_HOST_ADDRESS "${THIDUA_HOST_ADDRESS:-}"
    printf '  "source": "%s",\n  "target": "%s",\n' "$HERE/data" /installation "$HERE/data/secrets" /secrets \
      "${ARCHIVE:-$HERE/data/stores/archive}" /archive ;;
  "info "*) echo "${DOCKER_ROOT:-/var/lib/docker}" ;;
  "volume ls --quiet") echo "${VOLUME:-}" ;;
  "network inspect "*" thidua_backend") echo true ;;
  *" ps --quiet $ELSEWHERE") ;;
  *" ps --quiet "*) echo 0a1b2c ;;
  *" ps --all "*) printf '%s\n' "a redis running:healthy:0" "b init exited::0" "c site ${STATE:-created::0}" "d web created::0" ;;
  "logs "*) echo "last words of $4" ;;
  "inspect "*"State.Error"*" c") echo "${ERROR:-}" ;;
  *" logs "*" init") echo "${INIT_LOG:-}" ;;
  *" caretaker python "*) echo "${CARETAKER_SAYS:-}" ;;
  *" check-place") echo "${UNUSABLE:-}" ;;
  *" port "*) echo 127.0.0.1:8443 ;;
  *" printenv THIDUA_DOMAIN") echo thidua.example ;;
esac
"""


def up(
    folder: Path,
    *options: str,
    refused: str = "nothing of that",
    elsewhere: str = "none",
    deploy: Path = DEPLOY,
    **settings: str,
) -> tuple[subprocess.CompletedProcess[str], list[str]]:
    """``deploy/up`` with a Compose that refuses one command; what came of it, and what Compose was told."""
    (folder / "docker").write_text(DOCKER, encoding="utf-8")
    (folder / "docker").chmod(0o755)
    (folder / "settings").touch()
    told = folder / "told"
    given = {
        "PATH": f"{folder}:{os.environ['PATH']}",
        "TOLD": str(told),
        "HERE": str(folder),
        "REFUSED": refused,
        "ELSEWHERE": elsewhere,
        "THIDUA_ENV_FILE": str(folder / "settings"),
        **settings,
    }
    done = subprocess.run(
        [deploy / "up", *options],
        env=given,
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    return done, told.read_text(encoding="utf-8").splitlines()


def test_the_proxy_is_found_among_the_services_however_compose_writes_them(tmp_path: Path) -> None:
    done, lines = up(tmp_path)
    assert done.returncode == 0, done.stderr
    assert any(line.endswith("build --quiet init site") for line in lines)
    assert any(line.endswith("--rm --no-TTY certificate") for line in lines)
    assert "https://thidua.example:8443/" in done.stdout


@pytest.mark.parametrize("given", ["acl load", "postgres_roles.sql"])
def test_users_and_roles_are_given_at_every_start_though_no_secret_was_made(
    tmp_path: Path, given: str
) -> None:
    _, lines = up(tmp_path)
    [at] = [number for number, line in enumerate(lines) if given in line]
    assert at < next(n for n, line in enumerate(lines) if "--remove-orphans" in line)


def test_no_service_starts_on_a_log_that_is_behind_its_read_models(tmp_path: Path) -> None:
    done, lines = up(tmp_path, refused="operator -m services check-log")
    assert done.returncode == 1
    assert not [line for line in lines if "--remove-orphans" in line]


@pytest.mark.parametrize("unusable", ["", "https://s3.test/bucket"])
def test_the_pages_start_without_the_judges_only_if_the_commit_point_cannot_be_used(
    tmp_path: Path, unusable: str
) -> None:
    done, lines = up(tmp_path, STORES_INTERNAL="false", UNUSABLE=unusable)
    assert done.returncode == 0, done.stderr
    *_, awaited = (line for line in lines if " --wait " in line)
    assert awaited.endswith("door web site proxy" if unusable else "--remove-orphans")
    assert ("may be outdated" in done.stderr) == bool(unusable)


def test_a_redis_that_knows_another_operator_reads_its_users_anew(tmp_path: Path) -> None:
    done, lines = up(tmp_path, refused="acl load")
    assert done.returncode == 0, done.stderr
    assert any(line.endswith("restart redis") for line in lines)


def test_nothing_is_started_or_stopped_when_the_settings_name_another_log(tmp_path: Path) -> None:
    done, lines = up(tmp_path, refused="--rm --no-TTY provision")
    assert done.returncode == 1
    assert not [line for line in lines if " up " in line or " stop" in line or "restart" in line]


@pytest.mark.parametrize(
    ("store", "given"), [("redis", "acl load"), ("postgres", "postgres_roles.sql")]
)
def test_a_store_without_a_container_here_has_its_users_from_whoever_runs_it(
    tmp_path: Path, store: str, given: str
) -> None:
    done, lines = up(tmp_path, elsewhere=store)
    assert done.returncode == 0, done.stderr
    assert not [line for line in lines if given in line or "restart" in line]


@pytest.mark.parametrize(("internal", "is_recreated"), [("true", False), ("false", True)])
def test_the_stack_is_recreated_only_when_its_outbound_access_changes(
    tmp_path: Path, internal: str, is_recreated: bool
) -> None:
    _, lines = up(tmp_path, STORES_INTERNAL=internal)
    assert any(" down" in line for line in lines) == is_recreated
    assert not [line for line in lines if "compose.hosts.yaml" in line or "--volumes" in line]


@pytest.mark.parametrize(("own", "notifies"), [("10.0.0.1", True), ("10.0.0.12", False)])
def test_every_host_gets_the_same_override_and_only_the_first_sends_notifications(
    tmp_path: Path, own: str, notifies: bool
) -> None:
    _, lines = up(tmp_path, THIDUA_HOSTS="10.0.0.1,10.0.0.12,10.0.0.3", THIDUA_HOST_ADDRESS=own)
    [start] = [line for line in lines if "--remove-orphans" in line]
    assert "compose.hosts.yaml" in start
    assert "--wait-timeout 1200" in start
    assert ("notifications=0" not in start) == notifies


@pytest.mark.parametrize("options", [(), ("--down",)])
@pytest.mark.parametrize(
    ("volume", "is_refused"), [("thidua_archive", True), ("old_thidua_archive", False)]
)
def test_nothing_changes_if_the_projects_volume_fails_the_check_of_the_keys(
    tmp_path: Path, options: tuple[str, ...], volume: str, is_refused: bool
) -> None:
    settings = tmp_path / "new-settings"
    done, lines = up(
        tmp_path,
        *options,
        refused="/archive /secrets",
        VOLUME=volume,
        THIDUA_ENV_FILE=str(settings),
    )
    changes = [line for line in lines if {"build", "up", "down"} & set(line.split())]
    assert bool(done.returncode) == is_refused
    assert bool(changes) != is_refused
    assert settings.exists() == (not is_refused and not options)


def test_the_warning_of_a_development_version_reaches_the_operator(tmp_path, install_version):
    install_version("9.0.dev0")
    for warning in development_warning():
        done, _ = up(tmp_path, INIT_LOG=warning)
        assert warning in done.stderr


@pytest.mark.parametrize("start", ["redis postgres", "--remove-orphans"])
@pytest.mark.parametrize(
    ("state", "error", "ending"),
    [
        ("restarting:unhealthy:1", "", "last words of c"),
        ("running:starting:0", "", "last words of c"),
        ("created::128", "port is already allocated", "choose another in deploy/.env."),
    ],
)
def test_a_failed_start_ends_with_the_failing_containers_words(
    tmp_path, start, state, error, ending
):
    done, _ = up(tmp_path, refused=start, STATE=state, ERROR=error)
    assert done.returncode == 1
    assert re.findall("^--- (.*)", done.stderr, re.MULTILINE) == ["site"]
    assert done.stderr.strip().endswith(ending)


def test_a_strict_umask_is_undone_only_for_the_files_that_containers_mount(tmp_path):
    tracked = subprocess.check_output(["git", "ls-files"], cwd=DEPLOY, text=True).split()
    copy = tmp_path / "deploy"
    for name in (*tracked, ".env", "secrets/origin", "proxy/own.conf"):
        (copy / name).parent.mkdir(0o700, parents=True, exist_ok=True)
        (copy / name).write_bytes((DEPLOY / name).read_bytes() if name in tracked else b"")
        (copy / name).chmod(0o700 if os.access(DEPLOY / name, os.X_OK) else 0o600)
    done, _ = up(tmp_path, deploy=copy)
    assert done.returncode == 0, done.stderr
    readable = {str(path.relative_to(copy)) for path in copy.rglob("*") if path.stat().st_mode & 4}
    mounted = {"redis", "hosts", "proxy"}
    # Root runs the certificate's script.
    expected = {name for name in tracked if name.split("/")[0] in mounted} - {"proxy/certificate"}
    assert readable == mounted | expected


def test_only_our_own_certificate_is_replaced_when_the_domain_changes(tmp_path):
    script = (DEPLOY / "proxy" / "certificate").read_text(encoding="utf-8")
    script = script.replace("/tls", str(tmp_path)).replace("chown -R 10002:10002", "true")
    path = tmp_path / "certificate.pem"

    def run(domain):
        environment = os.environ | {"THIDUA_DOMAIN": domain}
        return subprocess.check_output(["sh", "-c", script], env=environment, text=True)

    run("localhost")
    first = path.read_bytes()
    assert "Publishers need the new certificate" in run("so.example.vn")
    second = path.read_bytes()
    assert b"so.example.vn" in ssl.PEM_cert_to_DER_cert(second.decode())
    assert [kept.read_bytes() for kept in tmp_path.glob("replaced-*/certificate.pem")] == [first]
    assert run("so.example.vn") == run("localhost") == ""
    assert path.read_bytes() == second

    path.write_bytes(own := issued(x509.Name.from_rfc4514_string("CN=localhost")))
    assert "is not for 10.0.0.1" in run("10.0.0.1")
    assert path.read_bytes() == own


def test_docker_from_the_snap_is_named_before_anything_is_built(tmp_path):
    done, commands = up(tmp_path, DOCKER_ROOT="/var/snap/docker/common/var-lib-docker")

    assert done.returncode == 1
    assert "Ubuntu's snap" in done.stderr
    assert not any(" build " in command for command in commands)


def test_a_data_folder_that_docker_cannot_create_is_explained(tmp_path):
    done, commands = up(tmp_path, refused="test -w /installation")

    assert done.returncode == 1
    assert "set THIDUA_DATA_FOLDER" in done.stderr
    assert not any(" up " in command for command in commands)


def test_only_a_service_whose_profile_is_off_is_removed_and_before_the_start(tmp_path):
    _, lines = up(tmp_path)

    [removal] = [line for line in lines if " rm " in line]
    assert removal.endswith("--profile * rm --stop --force prometheus")
    assert not [line for line in lines[: lines.index(removal)] if " up " in line]


@pytest.mark.parametrize("options", [(), ("--down",)])
def test_every_stop_includes_every_profile(tmp_path, options):
    _, lines = up(tmp_path, *options, STORES_INTERNAL="false")

    [stop] = [line for line in lines if " down" in line]
    assert "--profile * down" in stop


@pytest.mark.parametrize(("project", "warns"), [("thidua", True), ("thidua-example-8180", False)])
def test_an_ignored_override_file_is_named_except_by_the_example(tmp_path, project, warns):
    private = shutil.ignore_patterns("secrets", "*backups", "backup-keys", "example-data", ".env")
    deploy = shutil.copytree(DEPLOY, tmp_path / "deploy", ignore=private)
    (tmp_path / "compose.override.yaml").touch()

    done, lines = up(tmp_path, deploy=deploy, PROJECT=project)

    assert done.returncode == 0, done.stderr
    assert ("does not apply compose.override.yaml" in done.stderr) == warns
    assert not [line for line in lines if "compose.override" in line]


@pytest.mark.parametrize("warning", [NO_SECOND_PLACE, "another-warning"])
def test_a_start_asks_for_a_second_place_while_the_caretaker_does(tmp_path, warning):
    done, told = up(tmp_path, CARETAKER_SAYS=f'{{"warnings":{{"{warning}":"…"}}}}')
    assert ("backups by-hand" in done.stderr) is (warning == NO_SECOND_PLACE)
    assert any(f":8000{CARETAKER_STATUS_PATH}" in line for line in told)


@pytest.mark.parametrize("options", [(), ("--in-place",)])
def test_data_in_a_volume_is_moved_first_and_a_refused_move_does_not_stop_the_start(
    tmp_path, options
):
    # The stand-in's containers never stop, so the move refuses.
    done, told = up(tmp_path, *options, ARCHIVE="archive")
    assert done.returncode == 0, done.stderr
    is_stopped = any(line.endswith("down --remove-orphans") for line in told)
    assert (is_stopped, "Nothing was moved" in done.stderr) == (not options, not options)
    assert "can still delete data" in done.stderr
