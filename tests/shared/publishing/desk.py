"""The environment for command tests: a folder with settings and a key, a command runner and a fake server."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

lazy from tests.shared.publishing.pretend import PretendDoor

AWAY = "http://127.0.0.1:9"
EVENT: dict[str, Any] = {
    "id": "e-1",
    "type": "thidua.units.report-submitted.v1",
    "subject": "BNV/KHOI/2026",
    "data": {"unit": "SOA", "kind": "yearly"},
}


@dataclass
class CommandResult:
    code: int
    out: str
    err: str

    @property
    def document(self) -> dict[str, Any]:
        document: dict[str, Any] = json.loads(self.out)
        assert document["schema_version"] == 1
        return document


@dataclass
class Desk:
    """A folder with settings and a key, and a fake door that can be made unavailable."""

    folder: Path
    run: Callable[..., CommandResult]
    door: PretendDoor
    receipts: dict[str, str] = field(default_factory=dict)

    def send_in_outage(self, *words: str) -> CommandResult:
        """Run ``event send`` while nothing answers at the address in the settings."""
        path = self.folder / "thidua.toml"
        settings = path.read_text()
        path.write_text(re.sub(r"(?m)^url = .*$", f'url = "{AWAY}"', settings))
        try:
            return self.run("event", "send", *words)
        finally:
            path.write_text(settings)

    def event(self, name: str = "event.json", **changed: Any) -> str:
        document = {**EVENT, **changed}
        path = self.folder / name
        path.write_text(json.dumps(document, ensure_ascii=False), encoding="utf-8")
        return str(path)

    def events(self, *ids: str) -> str:
        path = self.folder / "events.json"
        path.write_text(json.dumps({"events": [{**EVENT, "id": one} for one in ids]}))
        return str(path)
