"""The benchmark of importing a consolidated sheet: time and memory at ten times the usual size, as ratios."""

import asyncio
import time
import tracemalloc
from pathlib import Path
from statistics import median
from typing import Final

from services.portal.features.importing.import_form import GRIDS_FIELD, encode_grids
from services.portal.importing.grids import parse_grids
from tests.portal.features.workspace.office import CYCLE, Office, new_cluster
from tests.portal.support.table_files import xlsx
lazy from tests.bench.figures import Report

USUAL: Final = (6, 40)
"""Units and criteria."""
LARGER: Final = {"units": (60, 40), "criteria": (6, 400)}
AT_MOST: Final = 12
"""The ratio that linear growth allows, with a fifth for noise."""
_ROWS_PER_SECTION: Final = 40


def imports_measured(report: Report, folder: Path, runs: int) -> None:
    """Parse and preview a sheet with two columns per unit, in this process, and compare each larger size with the usual one."""
    usual = asyncio.run(_measure(folder / "usual", *USUAL, runs))
    report.add(f"import: {USUAL[0]} units, {USUAL[1]} criteria", "ms", [usual[0] * 1000])
    report.add("… peak allocation", "MiB", [usual[1] / 2**20])
    for name, size in LARGER.items():
        seconds, peak = asyncio.run(_measure(folder / name, *size, runs))
        report.add(f"import: 10 × the {name}, time", "×", [seconds / usual[0]], at_most=AT_MOST)
        report.add("… peak allocation", "×", [peak / usual[1]], at_most=AT_MOST)


def _workbook(codes: list[str], criteria: int) -> bytes:
    rows = [
        [
            "TT",
            "Nội dung",
            "Điểm chuẩn",
            *(text for code in codes for text in (f"Đơn vị {code}", "<")),
        ],
        ["^", "^", "^", *["Tự chấm", "Khối chấm"] * len(codes)],
    ]
    for number in range(criteria):
        section, place = divmod(number, _ROWS_PER_SECTION)
        if not place:
            rows.append([str(section + 1), f"Phần {section + 1}", *["80"] * (1 + 2 * len(codes))])
        rows.append([f"{section + 1}.{place + 1}", f"Việc {number}", *["2"] * (1 + 2 * len(codes))])
    return xlsx([*rows, ["", "Tổng cộng", *[str(2 * criteria)] * (1 + 2 * len(codes))]])


async def _preview(office: Office, content: bytes) -> None:
    fields = {GRIDS_FIELD: encode_grids(parse_grids(content))}
    page = await office.client.post(f"/ban-lam-viec/{office.code}/nhap/diem/{CYCLE}", data=fields)
    assert "data-drafts" in page.text, "the sheet raised a question"


async def _measure(folder: Path, units: int, criteria: int, runs: int) -> tuple[float, int]:
    """Return the median CPU seconds and the peak of allocated bytes."""
    folder.mkdir(parents=True)
    codes = [f"U{number:02}" for number in range(units)]
    office, content = new_cluster(folder, codes), _workbook(codes, criteria)
    seconds = []
    for _ in range(runs + 1):
        started = time.process_time()
        await _preview(office, content)
        seconds.append(time.process_time() - started)
    tracemalloc.start()
    await _preview(office, content)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    return median(seconds[1:]), peak
