"""With the library alone, a command of the services says which package has it."""

import sys
import tomllib

import pytest

from tests.support.paths import ROOT
from thidua.cli import app


def test_the_library_knows_every_command_of_the_services():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    assert set(project["entry-points"]["thidua.commands"]) - set(app.OWN) == app.OF_SERVICES


def test_a_missing_command_names_its_package(monkeypatch, capsys):
    monkeypatch.setattr(app, "entry_points", lambda **_: [])
    monkeypatch.setattr(sys, "argv", ["thidua", "serve"])
    with pytest.raises(SystemExit, match="2"):
        app._run_command()
    assert "thidua-services" in capsys.readouterr().err
