"""The generated unit runs ``thidua serve`` as it was asked for, and systemd reads it that way."""

import getpass
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from typer.testing import CliRunner

from services.tools.running.systemd import UnitValueError, format_unit
from tests.tools.running.running import NAME
from thidua.cli.app import _build_command_tree

AWKWARD = "Sổ thi đua 100%h $HOME ${X} {x} ; #"


def serve(*arguments, **environment):
    command = _build_command_tree({"serve": "services.tools.running.commands:serve"})
    return CliRunner().invoke(command, ["serve", "--systemd-unit", *arguments], env=environment)


def as_systemd_reads(unit, folder):
    """Verify a unit, and return systemd's dump of it and the words of its command."""
    file = folder / "thidua.service"
    file.write_text(unit, encoding="utf-8")
    command = ["systemd-analyze", "verify", str(file)]
    verified = subprocess.run(command, capture_output=True, text=True, check=True)
    # It only warns of a line that it ignores.
    assert file.name not in verified.stdout + verified.stderr
    debug = os.environ | {"SYSTEMD_LOG_LEVEL": "debug"}
    dump = subprocess.run(command, env=debug, capture_output=True, text=True, check=True).stdout
    line = re.search(r"Command Line: (.*)", dump)[1]
    return dump, [word.replace("\\$", "$") for word in shlex.split(line)]


@pytest.mark.system
def test_systemd_reads_the_users_folder_and_options_unchanged(tmp_path, monkeypatch):
    data = tmp_path / f'{AWKWARD} "a" \\n \'b'
    data.mkdir()
    (data / "settings.env").write_text("THIDUA_TLS_KEY=tls.pem\n")
    request = "req -x509 -newkey ed25519 -nodes -subj /CN=thidua -out first.pem -keyout first.pem"
    subprocess.run(["openssl", *request.split()], cwd=tmp_path, check=True, capture_output=True)
    (tmp_path / "tls.pem").symlink_to("first.pem")
    monkeypatch.chdir(tmp_path)
    options = ("--public-url", "https://thidua.test", "--certificate", "tls.pem", "--name", NAME)

    dump, words = as_systemd_reads(serve("--data", data.name, *options).stdout, tmp_path)

    assert words[0] == sys.executable
    assert words[words.index("serve") + 1 :] == [
        f"--data={data}",
        f"--name={NAME}",
        "--public-url=https://thidua.test",
        f"--certificate={tmp_path}/tls.pem",
        f"--key={tmp_path}/tls.pem",
        "--damage-exit-code=65",
    ]
    assert {
        f"User: {getpass.getuser()}",
        "Restart: always",
        "KillMode: mixed",
        "AmbientCapabilities: cap_net_bind_service",
        f"RequiresMountsFor: {data} (origin-file)",
    } <= {line.strip() for line in dump.splitlines()}


@pytest.mark.system
def test_systemd_finds_an_interpreter_in_an_awkward_folder(tmp_path):
    python = tmp_path / AWKWARD / "python"
    python.parent.mkdir()
    python.symlink_to(sys.executable)
    unit = format_unit([str(python), "-V"], tmp_path, "root", str(python.parent), 8080)
    dump, words = as_systemd_reads(unit, tmp_path)
    assert words == [str(python), "-V"]
    assert f"Environment: PATH={python.parent}\n" in dump
    assert "AmbientCapabilities" not in unit
    # The dump does not show the prefix that keeps systemd from substituting $HOME when it starts the command.
    assert 'ExecStart=":/' in unit


@pytest.mark.parametrize(
    "command", [["/bin/python", "a\nUser=root"], ["/bin/python", "\udcff"], ["/o'neil/python"]]
)
def test_what_a_unit_cannot_hold_is_refused(command):
    with pytest.raises(UnitValueError):
        format_unit(command, Path("/data"), "thidua", "/bin", 8080)


def test_the_shells_variables_are_named_but_not_copied_and_nothing_is_created(tmp_path):
    proxy = "http://user:hunter2@proxy.test:3128"
    result = serve("--data", str(tmp_path / "data"), https_proxy=proxy, THIDUA_BACKUP_DIR="/usb")
    assert re.search("https_proxy.*/etc/default/thidua", result.stderr)
    assert re.search("THIDUA_BACKUP_DIR.*data/settings.env", result.stderr)
    assert "EnvironmentFile=-/etc/default/thidua\n" in result.stdout
    assert "hunter2" not in result.output
    assert list(tmp_path.iterdir()) == []


def test_a_unit_never_sets_the_access_mode(tmp_path):
    result = serve("--data", str(tmp_path), "--access", "public")
    assert (result.exit_code, result.stdout) == (2, "")
