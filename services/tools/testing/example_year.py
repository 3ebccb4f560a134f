"""The events that open the sandbox's year. They are those of ``examples/open_year.jsonl``, which no wheel holds."""

from datetime import datetime
from pathlib import Path
from typing import Final

from thidua.cli.event_file import parse_events
from thidua.client.rehearsal import MAX_EVENTS
from thidua.clock import LOCAL
lazy from thidua.client.outgoing import Outgoing

AUTHORITY: Final = "BNV"
AUTHORITY_NAME: Final = "Bộ Nội vụ"
YEAR: Final = f"{AUTHORITY}/CUM1/2027"
START: Final = datetime(2027, 1, 5, 9, tzinfo=LOCAL)
EVENTS_FILE: Final = Path(__file__).with_name("open_year.jsonl")


def opening_events() -> list[Outgoing]:
    written = parse_events(EVENTS_FILE.read_bytes(), EVENTS_FILE.name, MAX_EVENTS)
    return [event.outgoing() for event in written]
