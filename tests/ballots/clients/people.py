"""Simulated command-line users, each with a separate folder, key and passphrase."""

import json
import sys
from contextlib import chdir, redirect_stderr, redirect_stdout
from dataclasses import dataclass
from io import StringIO
from pathlib import Path
from typing import Any

import pytest

from tests.shared.custody.desks import CHEAP
from thidua.cli import app, custody


@dataclass(frozen=True)
class CommandResult:
    """The exit code and output of a command."""

    code: int
    out: str
    err: str

    @property
    def document(self) -> dict[str, Any]:
        parsed: dict[str, Any] = json.loads(self.out)
        return parsed


@dataclass
class Person:
    """A command-line user who works in *folder*."""

    folder: Path

    def run(self, *words: str, keyboard: str = "") -> CommandResult:
        """Run a ``thidua`` command with *keyboard* as its standard input."""
        out, err = StringIO(), StringIO()
        with pytest.MonkeyPatch.context() as patch, chdir(self.folder):
            patch.setattr(sys, "argv", ["thidua", *words])
            patch.setattr(sys, "stdin", StringIO(keyboard))
            patch.setattr(custody, "COST", CHEAP)
            patch.setenv("XDG_CONFIG_HOME", str(self.folder / "none"))
            patch.setenv("COLUMNS", "200")
            with redirect_stdout(out), redirect_stderr(err), pytest.raises(SystemExit) as ended:
                app.main()
        return CommandResult(int(ended.value.code or 0), out.getvalue(), err.getvalue())

    def secretly(self, *words: str, keyboard: str = "") -> CommandResult:
        """Run a command with the user's passphrase file."""
        return self.run(*words, "--passphrase-file", "passphrase", keyboard=keyboard)

    def send(self, event: dict[str, Any]) -> CommandResult:
        """Write an event to a file and submit it with ``thidua event send``."""
        (self.folder / "event.json").write_text(json.dumps(event))
        return self.run("event", "send", "event.json")

    def settle(self, source: str, settings: dict[str, str]) -> None:
        """Write the user's ``thidua.toml`` with its source and the given settings."""
        values = {
            "source": source,
            "key_file": "key.pem",
            "outbox": "outbox",
            "policy": "policy.txt",
            "custody": "custody",
            **settings,
        }
        text = "".join(f'{name} = "{value}"\n' for name, value in values.items())
        (self.folder / "thidua.toml").write_text(text)
