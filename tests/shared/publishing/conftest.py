"""The ``desk`` fixture, in which the command tests run."""

import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest

from tests.shared.publishing.desk import CommandResult, Desk
from tests.shared.publishing.pretend import KEY, ORIGIN, PretendDoor
from tests.shared.publishing.serving import served
from thidua.cli import app


@pytest.fixture
def desk(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Iterator[Desk]:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("COLUMNS", "200")
    (tmp_path / "soa.pem").write_bytes(KEY.to_pem())

    def run(*words: str) -> CommandResult:
        clients: list[httpx.Client] = []

        class Watched(httpx.Client):
            def __init__(self, **options: Any) -> None:
                super().__init__(**options)
                clients.append(self)

        monkeypatch.setattr(sys, "argv", ["thidua", *words])
        monkeypatch.setattr(httpx, "Client", Watched)
        capsys.readouterr()
        with pytest.raises(SystemExit) as ended:
            app.main()
        captured = capsys.readouterr()
        assert all(client.is_closed for client in clients), "a command closes its connections"
        return CommandResult(int(ended.value.code or 0), captured.out, captured.err)

    desk = Desk(tmp_path, run, PretendDoor())
    with served(desk.door, desk.receipts) as url:
        (tmp_path / "thidua.toml").write_text(
            f'origin = "{ORIGIN}"\nsource = "/units/SOA"\n# ours\nkid = "SOA/1"\nkey_file = "soa.pem"\nurl = "{url}"\n'
        )
        yield desk
