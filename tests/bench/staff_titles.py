"""The benchmark of reading and evaluating a staff workbook with ten years of history."""

import asyncio
import json
import time
from pathlib import Path
from random import Random
from typing import Final

from playwright.sync_api import sync_playwright

from services.portal.features.importing.import_form import ANSWERS_FIELD, GRIDS_FIELD, encode_grids
from services.portal.importing.grids import parse_grids
from services.portal.staff_honours.sitting import MAX_PERSONS, REVIEWING
from services.portal.staff_honours.workbook import write_workbook
from tests.portal.features.workspace.office import LAST_YEAR, Office, new_cluster
from tests.portal.screenshots import open_page
from tests.portal.staff_honours.generated import staff
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
lazy from tests.bench.figures import Report

USUAL: Final = 200
_CONFIRMED: Final = json.dumps({REVIEWING: "no"})


async def _seconds(
    office: Office, persons: int, runs: int, expected: str, answers: str = _CONFIRMED
) -> float:
    """Return the lowest CPU time from a file's bytes to the page, with the parser in this process."""
    content, times = write_workbook(staff(Random(0), persons, LAST_YEAR), LAST_YEAR, {}, ()), []
    for _ in range(runs):
        started = time.process_time()
        fields = {GRIDS_FIELD: encode_grids(parse_grids(content)), ANSWERS_FIELD: answers}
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
    review = asyncio.run(_seconds(office, MAX_PERSONS, runs, 'id="tom-tat"', "{}"))
    report.add(
        f"… the review page of {MAX_PERSONS}, to their evaluation",
        "×",
        [review / most],
        at_most=1.5,
    )
    small, large = _browser_seconds(folder / "browser")
    report.add(f"… in a browser: a change on the review page of {USUAL}", "s", [small])
    report.add(f"… of {MAX_PERSONS}", "×", [large / small], at_most=12)


def _browser_seconds(folder: Path) -> list[float]:
    """Return the time from changing a row's role until the page can be used again, for a usual and for the largest workbook."""
    folder.mkdir()
    times = []
    with OpenDesk(folder) as desk, sync_playwright() as playwright:
        desk.sit_down(page := open_page(playwright))
        page.set_default_timeout(120_000)
        for persons in (USUAL, MAX_PERSONS):
            file = folder / f"{persons}.xlsx"
            file.write_bytes(
                write_workbook(staff(Random(0), persons, LAST_YEAR), LAST_YEAR, {}, ())
            )
            page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}/ca-nhan"))
            page.locator("#tep").set_input_files(file)
            page.locator("#tiep:enabled").wait_for()
            page.locator("#bang-0 > summary").click()
            started = time.perf_counter()
            page.locator('[data-answer="dong/0/1"]').select_option("-")
            with page.expect_navigation():
                page.locator("#tiep").click()
            page.locator("#tiep:enabled").wait_for()
            times.append(time.perf_counter() - started)
    return times
