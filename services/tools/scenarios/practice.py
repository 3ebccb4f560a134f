"""A working folder for publishing manually to the demo, with a unit's settings and a sample event."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from thidua.client.identity import PROJECT_FILE
from thidua.contracts.units import DelegateAppointed

if TYPE_CHECKING:
    from pathlib import Path

    from services.tools.scenarios.sandbox import Sandbox

EVENT: Final = "delegate.json"


def create_practice_folder(box: Sandbox, folder: Path) -> Path | None:
    """
    Create a folder with settings and a sample event, from which a user can publish to the demo by hand.

    The folder is set up for the first unit that has a signing key. Return ``None`` if no unit has a key yet.
    """
    keys = folder / "keys"
    unit = next(
        (code for code in box.scenario.setup.publishers if (keys / f"{code}.pem").exists()), None
    )
    if unit is None:
        return None
    unit_folder = folder / unit
    unit_folder.mkdir(exist_ok=True)
    settings = {
        "origin": box.founding.origin,
        "source": f"/units/{unit}",
        "kid": f"{unit}/1",
        "key_file": keys / f"{unit}.pem",
        "url": box.site,
        # Keep the outbox with the demo's log, so that both are deleted when the demo ends.
        "outbox": unit_folder / "outbox",
    }
    lines = [f"{name} = '{value}'\n" for name, value in settings.items()]
    (unit_folder / PROJECT_FILE).write_text("".join(lines), encoding="utf-8")
    # The sample event from the publishers' manual, whose later steps build on it.
    event = {
        "id": "delegate-2026-1",
        "type": DelegateAppointed.TYPE,
        "subject": box.scenario.setup.authority.code,
        "data": {
            "unit": unit,
            "delegate": "phong-to-chuc",
            "role_vi": "Trưởng phòng Tổ chức cán bộ",
            "commitment": "5f2c9d0e7b1a4c3386e0a1d4f79b25c8" * 2,
            "valid_from": f"{box.scenario.lines[0].time:%Y-%m-%d}",
        },
    }
    (unit_folder / EVENT).write_text(
        json.dumps(event, ensure_ascii=False, indent=1), encoding="utf-8"
    )
    return unit_folder
