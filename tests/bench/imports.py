"""The import of a province's units from one workbook, through a browser and ``thidua serve``, with one confirmation."""

import json
import os
import time
from pathlib import Path
from typing import Final

import httpx
import psutil
from playwright.sync_api import Page, expect, sync_playwright

from tests.bench.measures import cpu_seconds
from tests.portal.screenshots import open_page
from tests.portal.support.sitting import open_key
from tests.portal.support.table_files import DOWN, xlsx
from tests.support.waiting import wait_until
from tests.tools.running.running import AUTHORITY, IDENTITY, Served
from thidua.signing import SigningKey
lazy from tests.bench.figures import Report

UNITS_PER_CLUSTER: Final = 10
TARGET_SECONDS: Final = 120
TIMEOUT_MS: Final = 900_000


def units_imported(report: Report, folder: Path, clusters: int) -> None:
    """Import *clusters* clusters of ten units into a new log, and add the times to *report*."""
    folder.mkdir(parents=True)
    workbook = folder / "units.xlsx"
    workbook.write_bytes(_workbook(clusters))
    units = clusters * UNITS_PER_CLUSTER
    with Served(folder) as served, sync_playwright() as playwright:
        served.start(*IDENTITY)
        page = open_page(playwright)
        page.set_default_timeout(TIMEOUT_MS)
        page.goto(f"{served.url}/ban-lam-viec/{AUTHORITY}/nhap/don-vi")
        _unlock_root_key(page, served)
        server = served.children()
        browser = set(psutil.Process().children(recursive=True)) - set(server)
        cpu_before = [sum(map(cpu_seconds, group)) for group in (server, browser)]
        started = time.perf_counter()
        page.locator("#tep").set_input_files(workbook)
        page.locator("#o-basis").fill("QĐ 1/QĐ-UBND")
        previewed = time.perf_counter()
        page.locator("#tiep").click()
        page.locator("#sign").click()
        confirmed = time.perf_counter()
        expect(page.locator("#outcome.result, #outcome.wrong")).to_be_visible(timeout=TIMEOUT_MS)
        expect(page.locator("#outcome")).to_contain_text(f"({clusters + 2 * units})")
        recorded = time.perf_counter()
        last = f"{served.url}/v1/units/XA-SO-{units}"
        wait_until(lambda: "CUM-" in httpx.get(last, timeout=60).text, "the read models")
        shown = time.perf_counter()
        cpu = [
            sum(cpu_seconds(process) for process in group if process.is_running())
            for group in (server, browser)
        ]
    name = f"import of {units} units in {clusters} clusters, from file to pages"
    report.add(name, "s", [shown - started], at_most=TARGET_SECONDS)
    report.add("… reading and preview", "s", [previewed - started])
    report.add("… dry run and review", "s", [confirmed - previewed])
    report.add("… signing and recording", "s", [recorded - confirmed])
    report.add("… CPU of the server's processes", "s", [cpu[0] - cpu_before[0]])
    report.add("… CPU of the browser", "s", [cpu[1] - cpu_before[1]])
    report.add("… load average of the machine", "", [os.getloadavg()[0]])


def _workbook(clusters: int) -> bytes:
    rows = [["DANH SÁCH CÁC CỤM THI ĐUA"], ["STT", "Cụm thi đua", "Tên đơn vị"]]
    for index in range(clusters * UNITS_PER_CLUSTER):
        cluster, place = divmod(index, UNITS_PER_CLUSTER)
        name = DOWN if place else f"Cụm thi đua số {cluster + 1}"
        rows.append([str(index + 1), name, f"Xã số {index + 1}"])
    return xlsx(rows)


def _unlock_root_key(page: Page, served: Served) -> None:
    home = served.data / "secrets" / "founding"
    kid = json.loads((home / "founded.json").read_text(encoding="utf-8"))["root_kid"]
    key = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes())
    open_key(page, key.verifying_key.spki, key, kid, f"/authorities/{AUTHORITY}")
