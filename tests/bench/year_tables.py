"""The cost of planning and reviewing a pasted grid of scores, as the number of units grows."""

from __future__ import annotations

import asyncio
import time
from typing import TYPE_CHECKING, Final

from tests.portal.features.workspace.office import LARGE_TABLE, SET_UP, day, large_grid, new_cluster
from thidua.service.garbage_collection import collect_seldom

if TYPE_CHECKING:
    from pathlib import Path

    from tests.bench.figures import Report

USUAL_UNITS: Final = 20
MOST_SECONDS: Final = 2
MOST_GROWTH: Final = 1.25
"""How much more a unit may cost in the largest cluster than in the usual one."""
_RUNS: Final = 3


async def _review_seconds(folder: Path, count: int) -> list[float]:
    """Return the CPU times of the review of *count* units' self-assessed and agreed points."""
    units = ("AA", "BB", *(f"U{number:02}" for number in range(count - 2)))
    folder.mkdir(parents=True)
    office = new_cluster(folder, units)
    table = LARGE_TABLE
    await office.sign(SET_UP | {"quy-che/bang-diem": table})
    draft = large_grid(units) | large_grid(units, "tu-cham") | {"diem/ngay-chot": day("14/11")}
    seconds = []
    # The first request compiles the templates and is not measured.
    for _ in range(_RUNS + 1):
        before = time.process_time()
        (await office.post("", draft)).raise_for_status()
        seconds.append(time.process_time() - before)
    return seconds[1:]


def grids_reviewed(report: Report, folder: Path, most_units: int) -> None:
    """Add the time for the usual cluster to *report*, and the time per unit in the largest compared with it."""
    collect_seldom()  # As the site's process does.
    usual, large = (
        asyncio.run(_review_seconds(folder / str(count), count))
        for count in (USUAL_UNITS, most_units)
    )
    report.add(
        f"plan and review of {USUAL_UNITS} units and 100 criteria",
        "s CPU",
        usual,
        at_most=MOST_SECONDS,
    )
    report.add(f"… of {most_units} units", "s CPU", large)
    growth = min(large) / most_units / (min(usual) / USUAL_UNITS)
    report.add(
        f"… per unit, compared with {USUAL_UNITS} units", "times", [growth], at_most=MOST_GROWTH
    )
