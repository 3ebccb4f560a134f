"""The benchmark of reading and evaluating a staff workbook with ten years of history."""

from __future__ import annotations

import asyncio
import time
from random import Random
from typing import TYPE_CHECKING, Final

from services.portal.core.tables.grids import parse_grids
from services.portal.features.honours.sitting import MAX_PERSONS
from services.portal.features.honours.workbook import write_workbook
from services.portal.features.importing.import_form import GRIDS_FIELD, encode_grids
from tests.portal.features.honours.generated import staff
from tests.portal.features.workspace.office import LAST_YEAR, new_cluster

if TYPE_CHECKING:
    from pathlib import Path

    from tests.bench.figures import Report
    from tests.portal.features.workspace.office import Office

USUAL: Final = 200


async def _seconds(office: Office, persons: int, runs: int, expected: str) -> float:
    """Return the lowest CPU time from a file's bytes to the page, with the parser in this process."""
    content, times = write_workbook(staff(Random(0), persons, LAST_YEAR), LAST_YEAR, {}, ()), []
    for _ in range(runs):
        started = time.process_time()
        fields = {GRIDS_FIELD: encode_grids(parse_grids(content))}
        page = await office.client.post(f"/ban-lam-viec/{office.code}/ca-nhan", data=fields)
        times.append(time.process_time() - started)
        assert expected in page.text
    return min(times)


def titles_measured(report: Report, folder: Path, runs: int) -> None:
    folder.mkdir(parents=True)
    office = new_cluster(folder)
    usual, most, beyond = (
        asyncio.run(_seconds(office, persons, runs, expected))
        for persons, expected in (
            (USUAL, f"Cá nhân ({USUAL})"),
            (MAX_PERSONS, f"Cá nhân ({MAX_PERSONS})"),
            (MAX_PERSONS + 1, "nhiều nhất"),
        )
    )
    report.add(f"staff titles: {USUAL} persons, ten years", "s of CPU", [usual], at_most=2)
    # Linear growth, with a fifth for noise.
    report.add(f"… {MAX_PERSONS} persons", "×", [most / usual], at_most=12)
    report.add(f"… refusing {MAX_PERSONS + 1}", "s of CPU", [beyond])
