"""The 2020 example year as one person enters it from paper in September 2021, with the authority's key alone."""

import json
from collections.abc import Iterator
from datetime import timedelta
from functools import cache
from pathlib import Path
from typing import Final

from services.tools.demo.format import Line, read_scenario
from services.tools.demo.shipped import SEED
from tests.support.story import local
from thidua.clock import local_day
from thidua.contracts import recording as r
from thidua.contracts import units as u

CYCLE: Final = "BVHTTDL/BGPB/2020"
AUTHORITY: Final = "BVHTTDL"
ENTERED: Final = local("2021-09-06 08:00")


@cache
def recorded_year(folder: Path, before: str = "") -> Path:
    """Write the scenario into *folder* and return its path; *before* names the event type at which it stops."""
    seed = read_scenario(SEED)
    lines = [json.dumps({"setup": seed.setup.model_dump(mode="json")})]
    for minute, line in enumerate(_records(seed.lines, tuple(seed.setup.publishers))):
        if before and f".{before}." in line.type:
            break
        entered = line.model_copy(update={"time": ENTERED + timedelta(minutes=minute)})
        fields = entered.model_dump(mode="json", exclude_none=True, exclude={"sent", "arrives"})
        lines.append(json.dumps(fields, ensure_ascii=False))
    path = folder / f"recorded-2020-{before}.jsonl"
    path.write_text("\n".join(lines) + "\n", encoding="utf-8")
    return path


def _records(lines: tuple[Line, ...], units: tuple[str, ...]) -> Iterator[Line]:
    """Yield the year's lines as records. The officers' elections are left out, because their votes are electronic."""
    for number, line in enumerate(lines):
        is_election = line.data.get("mode") == "roll-call" or ".vote-cast." in line.type
        if line.expect or is_election or line.subject not in {AUTHORITY, CYCLE}:
            continue
        paper = {"document": f"Số {number}/CV", "stated": local_day(line.arrival_time)}
        unit = None if line.publisher == AUTHORITY else line.publisher
        yield line.model_copy(update={"publisher": AUTHORITY, "onbehalfof": unit, **paper})
        if line.type == u.CycleOpened.TYPE:
            grant = {"recorder": AUTHORITY, "units": list(units)}
            yield line.model_copy(update={"type": r.RecordingGranted.TYPE, "data": grant})
