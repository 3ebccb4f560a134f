"""Write the event types and the newest judge version that the JavaScript verifier can read."""

import json
from pathlib import Path

from thidua.deciding.judge_versions import NEWEST
from thidua.words.events import EVENT_NAMES

FILE = Path(__file__).parents[2] / "shared/verifiers/core/known.mjs"


def source() -> str:
    rows = "".join(
        f"  {json.dumps([wire_type, name], ensure_ascii=False)},\n"
        for wire_type, name in sorted(EVENT_NAMES.items())
    )
    return (
        "// Written by `make golden`: the newest judge version, and each event type with its Vietnamese name.\n\n"
        f"export const NEWEST_JUDGE = {NEWEST};\nexport const EVENT_NAMES = new Map([\n{rows}]);\n"
    )


if __name__ == "__main__":
    FILE.write_text(source(), encoding="utf-8")
