"""A unit's own folder beside the demo, for whoever wants to publish by hand: who it is, and an event to begin with."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from thidua.client.identity import PROJECT_FILE
from thidua.contracts.units import DelegateAppointed

if TYPE_CHECKING:
    from pathlib import Path

    from services.tools.scenarios.sandbox import Sandbox

EVENT: Final = "delegate.json"


def practice_folder(box: Sandbox, folder: Path) -> Path | None:
    """The folder of the first unit that has a key by now, made ready; ``None`` while no unit has one."""
    keys = folder / "keys"
    unit = next(
        (code for code in box.scenario.setup.publishers if (keys / f"{code}.pem").exists()), None
    )
    if unit is None:
        return None
    here = folder / unit
    here.mkdir(exist_ok=True)
    settings = {
        "origin": box.founding.origin,
        "source": f"/units/{unit}",
        "kid": f"{unit}/1",
        "key_file": keys / f"{unit}.pem",
        "url": box.site,
        # Beside the log that it belongs to: both go when the demo ends.
        "outbox": here / "outbox",
    }
    lines = [f"{name} = '{value}'\n" for name, value in settings.items()]
    (here / PROJECT_FILE).write_text("".join(lines), encoding="utf-8")
    # The event of the publishers' manual, whose next steps build on it.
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
    (here / EVENT).write_text(json.dumps(event, ensure_ascii=False, indent=1), encoding="utf-8")
    return here
