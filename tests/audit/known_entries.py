"""Write the event types and the newest judge version that the JavaScript verifier can read."""

from __future__ import annotations

import json
from pathlib import Path

from thidua.audit import _lost_order, _result_order
from thidua.deciding.judge_versions import NEWEST
from thidua.words.events import EVENT_NAMES

FILE = Path(__file__).parents[2] / "shared/verifiers/core/known.mjs"
LISTS = {
    _result_order: ("RESULT_TYPES", "VOTE_TYPES", "RECORDED_AFTER_CLOSING"),
    _lost_order: ("COMMUTING", "OWN_ACTS"),
}


def source() -> str:
    rows = "".join(
        f"  {json.dumps([wire_type, name], ensure_ascii=False)},\n"
        for wire_type, name in sorted(EVENT_NAMES.items())
    )
    lists = "".join(
        f"export const {name} = {json.dumps(sorted(getattr(module, name)), indent=2)};\n"
        for module, names in LISTS.items()
        for name in names
    )
    return (
        "// Written by `make golden`: the newest judge version, each event type with its Vietnamese name, and the types whose order matters or does not.\n\n"
        f"export const NEWEST_JUDGE = {NEWEST};\nexport const EVENT_NAMES = new Map([\n{rows}]);\n{lists}"
    )


if __name__ == "__main__":
    FILE.write_text(source(), encoding="utf-8")
