"""Every command that the status or an alert suggests is run as printed, on a members-only installation."""

import json
import os
import re
import shlex
import shutil
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml

from services.common.installation.suggestions import FOLDER, PLACE, Installation, Suggestion
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.settings import operator_environment
from tests.deploy.stand_in import admin
from tests.support.waiting import PATIENCE
from tests.tools.running.running import IDENTITY, THIDUA, Served, succeeded, thidua
from thidua_server.service.embedded_redis import LOOPBACK

pytestmark = pytest.mark.system

COMPOSE = yaml.safe_load((Path(__file__).parents[3] / "deploy/compose.yaml").read_bytes())
PASSPHRASE_TWICE = "seven words that nobody would ever guess\n" * 2
EXPECTED = {
    Suggestion.STATUS: (0, "gate"),
    Suggestion.INVITE: (0, "It works once"),
    Suggestion.RUN_BACKUPS: (0, "done"),
    Suggestion.COPY_KEYS: (0, "RECORDED"),
    Suggestion.CONFIRM_COPY: (0, "RECORDED"),
    Suggestion.LIST_PARKED: (0, "none"),
    Suggestion.REMOVE_STRAYS: (0, "No inbox has a stray entry"),
    Suggestion.SHOW_DELIVERIES: (0, "office"),
    Suggestion.TEST_ALERTS: (0, "heartbeat: đã gửi"),
    Suggestion.SHOW_FINDING: (1, "V11 did not fail"),
}


class Receiver(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.paths.append(self.path)
        self.send_response(204)
        self.end_headers()

    do_POST = do_GET  # noqa: N815 - the base class looks for this name

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def receiver():
    with ThreadingHTTPServer((LOOPBACK, 0), Receiver) as server:
        server.url, server.paths = f"http://{LOOPBACK}:{server.server_port}", []
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def served(tmp_path_factory, receiver):
    with Served(tmp_path_factory.mktemp("advice"), "sổ của 'Sở' $HOME") as system:
        secrets = system.data / "secrets"
        secrets.mkdir(parents=True)
        (secrets / "alerts.toml").write_text(f'heartbeat = "{receiver.url}/beat"')
        (secrets / "webhooks.toml").write_text(
            f'[endpoints.office]\nurl = "{receiver.url}/hook"\nsecrets = ["whsec_{"A" * 44}"]'
        )
        (system.data / "settings.env").write_text("THIDUA_BACKUP_RESERVE=0")
        system.start(*IDENTITY, "--access", "members")
        yield system


def fill_in(command, folder=FOLDER):
    # A test has no external disk.
    if PLACE in command:
        command += " --same-disk"
    return command.replace(FOLDER, folder).replace(PLACE, "Két sắt")


def paste(command, served):
    """Run a line in a shell that knows nothing of the installation."""
    return subprocess.run(
        ["/bin/sh", "-c", command],
        cwd=served.folder,
        env={"PATH": os.defpath},
        input=PASSPHRASE_TWICE,
        start_new_session=True,
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE,
    )


def run_as_container(command, served):
    """
    Run a Compose command without Docker, with only the settings and folders that its container has.

    The data folder of ``thidua serve`` supplies their contents.
    """
    program, *words = shlex.split(command)
    assert program == "deploy/admin"
    _, [call] = admin(served.folder, *words)
    start = next(index for index, word in enumerate(call) if word in COMPOSE["services"])
    match [call[0], *call[start:]]:
        case ["run", name, *arguments]:
            assert COMPOSE["services"][name]["entrypoint"] == ["thidua"]
        case ["exec", name, "thidua", *arguments]:
            assert "profiles" not in COMPOSE["services"][name], "it may not be running"
        case _:
            pytest.fail(command)
    service = COMPOSE["services"][name]
    folders = {
        "secrets": served.data / "secrets",
        "backups": served.data,
        "keys": served.folder / "keys",
    }
    folders["keys"].mkdir(exist_ok=True)

    def on_this_machine(word):
        if not word.startswith("/"):
            return word
        _, mount, *rest = word.replace("/scheduled/", "/backups/").split("/")
        assert any(volume.endswith(f":/{mount}:z") for volume in service["volumes"]), word
        return folders[mount].joinpath(*rest)

    folder = DataFolder(served.data)
    everything = operator_environment(folder, json.loads(folder.addresses_file.read_bytes()))
    # The addresses stand in for Compose's host names.
    names = {name.removesuffix("_FILE") for name in service["environment"]} | {
        "THIDUA_PROCESS_URLS"
    }
    names |= {word.partition("=")[0] for word in call[:start]}
    settings = {
        key: value for key, value in everything.items() if key.removesuffix("_FILE") in names
    }
    settings["THIDUA_INSIDE_COMPOSE"] = service["environment"].get("THIDUA_INSIDE_COMPOSE", "")
    return thidua(*map(on_this_machine, arguments), typed=PASSPHRASE_TWICE, **settings)


def check(suggestion, result):
    code, words = EXPECTED[suggestion]
    output = result.stdout + result.stderr
    assert (result.returncode, words in output) == (code, True), f"{result.args}\n{output}"


def test_every_suggestion_works_under_serve_and_those_of_the_status_end_its_warnings(served):
    installation, pasted = Installation(data=str(served.data), program=THIDUA), []
    succeeded(served.admin("backups", "by-hand"))
    # The second report can name the backup that the first one asked for.
    for _ in range(2):
        folder = "khoa"
        for line in succeeded(served.admin("status")).splitlines():
            if backup := re.search(r"; (/.*/backups/2[^:]*): ", line):
                folder = shutil.copytree(backup[1], served.folder / "sao-luu").name
            elif line.startswith("      "):
                assert "/backups/2" not in line, "the original is no copy"
                succeeded(paste(fill_in(line, folder), served))
                pasted.append(line.strip())
    # Only the clerk can use the link.
    warning, same_disk = json.loads(succeeded(served.admin("status", "--json")))["warnings"]
    assert "no person at the authority can sign" in warning
    assert "--same-disk" in same_disk
    assert (served.folder / "sao-luu").exists()
    for suggestion in Suggestion:
        if (command := installation.command(suggestion)) not in pasted:
            check(suggestion, paste(command, served))


def test_every_suggestion_works_with_what_its_container_has(served):
    for suggestion in Suggestion:
        command = Installation(is_compose=True).command(suggestion, "/keys/khóa mới")
        result = run_as_container(fill_in(command), served)
        check(suggestion, result)


def test_an_invalid_setting_is_named_with_its_file_at_the_start_and_in_the_status(tmp_path):
    with Served(tmp_path) as system:
        system.data.mkdir()
        (system.data / "settings.env").write_text('THIDUA_BACKUP_KEEP_DAYS="30 ngày"')
        text = "scheduled backups because of a mistake in settings.env (THIDUA_BACKUP_KEEP_DAYS)"
        assert text in system.start(*IDENTITY)
        assert text in system.admin("status").stdout


def test_the_status_does_not_use_a_proxy(served, receiver):
    proxies = dict.fromkeys(("http_proxy", "HTTP_PROXY", "ALL_PROXY"), receiver.url)
    for command in (["status"], ["parked", "list"]):
        thidua("admin", "--data", served.data, *command, **proxies, no_proxy="", NO_PROXY="")
    assert [path for path in receiver.paths if path.startswith("http")] == []
