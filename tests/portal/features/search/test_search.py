"""Units, papers and events are found by name, tone marks or not; filters are a form; long texts keep their breaks."""

import csv
import io
import re
from collections.abc import Callable

import openpyxl
import pytest
lazy import httpx
lazy from fastapi import FastAPI
lazy from sqlalchemy import Engine

from services.portal.features.search.search_pages import PAGE_SIZE
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries
from tests.reporting.year import founding, year_2020
from tests.support.empty_read_models import start_projector
from thidua.contracts import units as u


@pytest.mark.everyday("search")
@pytest.mark.parametrize("typed", ["lao cai", "Lào Cai", "LÀO  CAI", "cai lao", "so vhttdl lao"])
async def test_a_unit_is_found_with_and_without_tone_marks(
    typed: str, client: httpx.AsyncClient
) -> None:
    page = Page.read((await client.get("/tim", params={"q": typed})).text)
    assert page.faults == []
    assert "/don-vi/LCA" in page.links
    assert "/don-vi/SLA" not in page.links
    assert "/nam/BVHTTDL/BGPB/2020/van-ban/bao-cao-thanh-tich/LCA" in page.links


async def test_papers_and_events_are_found_too(client: httpx.AsyncClient) -> None:
    papers = Page.read((await client.get("/tim", params={"q": "bien ban kiem phieu 2020"})).text)
    assert any("/van-ban/" in link for link in papers.links)
    events = Page.read((await client.get("/tim", params={"q": "nộp báo cáo năm dien bien"})).text)
    assert "/su-kien/64" in events.links


@pytest.mark.parametrize("typed", ["", "   ", "´", "không có gì như thế", "%", "<b>"])
async def test_what_is_not_there_is_not_found(typed: str, client: httpx.AsyncClient) -> None:
    answer = await client.get("/tim", params={"q": typed})
    assert answer.status_code == 200
    assert "/don-vi/LCA" not in Page.read(answer.text).links
    assert "<b>" not in answer.text


async def test_a_query_of_a_thousand_letters_is_told_the_limit(client: httpx.AsyncClient) -> None:
    response = await client.get("/tim", params={"q": "ư" * 1000})
    assert response.status_code == 400
    assert "không quá 200 ký tự" in response.text


async def test_the_count_is_that_of_all_pages_and_the_export_has_them_all(
    client: httpx.AsyncClient,
) -> None:
    second = await client.get("/tim", params={"q": "2020", "trang": 2})
    total = int(re.findall(r"(\d+) sự kiện", Page.read(second.text).text)[0])
    assert total > 2 * PAGE_SIZE
    assert second.text.count('<th scope="row"') == PAGE_SIZE
    file = await client.get("/tim", params={"q": "2020", "trang": 2, "bang": "su-kien.csv"})
    assert len(list(csv.reader(io.StringIO(file.text)))) == 1 + total


async def test_a_search_of_an_earlier_state_finds_only_what_was_there(
    client: httpx.AsyncClient,
) -> None:
    page = Page.read((await client.get("/tim", params={"q": "so vhttdl", "as_of": 4})).text)
    assert "1 đơn vị" in page.text


@pytest.mark.parametrize("kind", ["csv", "xlsx"])
async def test_an_export_of_the_timeline_has_the_entries_of_all_pages(
    kind: str, client: httpx.AsyncClient
) -> None:
    file = await client.get(f"/su-kien?before=50&bang=su-kien.{kind}")
    if kind == "csv":
        rows = list(csv.reader(io.StringIO(file.text)))
    else:
        rows = list(openpyxl.load_workbook(io.BytesIO(file.content)).active.values)
    assert len(rows) == 1 + len(year_2020().raw) > 101


async def test_a_table_too_long_for_a_workbook_is_sent_whole_as_csv(
    client: httpx.AsyncClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.portal.core.rendering.table_export.MAX_WORKBOOK_ROWS", 3)
    file = await client.get("/don-vi?bang=don-vi.xlsx")
    assert file.headers["content-type"].startswith("text/csv")
    assert "Sơn La" in file.text


async def test_a_filter_that_was_left_open_asks_for_everything(client: httpx.AsyncClient) -> None:
    everything = await client.get("/su-kien")
    left_open = await client.get("/su-kien?subject=&unit=&type=")
    assert left_open.status_code == 200
    assert left_open.text.count("<tr") == everything.text.count("<tr")
    reports = await client.get(f"/su-kien?subject={CYCLE}&unit=LCA&type={u.ReportSubmitted.TYPE}")
    assert reports.text.count("<tr") == 2
    assert f'<option value="{u.ReportSubmitted.TYPE}" selected>' in reports.text


async def test_a_long_text_is_folded_to_two_lines_and_whole_in_the_file(
    engine: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    told = "Dòng một\nDòng hai\n" + "dài " * 60
    log.publish_event(
        "/units/LCA", u.ReportSubmitted(unit="LCA", kind="yearly", summary=told.strip())
    )
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as client:
        page = await client.get(f"/nam/{CYCLE}/don-vi/LCA")
    assert '<details class="long">' in page.text
    assert '<summary class="told">Dòng một\nDòng hai' in page.text
    assert Page.read(page.text).faults == []


@pytest.mark.parametrize(
    "typed",
    [
        "Cờ thi đua của Bộ",
        '"co thi dua cua bo" lao cai',
        "cờ thi đua Sở Văn hóa, Thể thao và Du lịch Lào Cai",
    ],
)
async def test_an_award_is_found_by_its_title_and_its_unit(
    typed: str, client: httpx.AsyncClient
) -> None:
    awards = (await client.get(f"/v1/cycles/{CYCLE}/awards")).json()["data"]["rows"]
    links = Page.read((await client.get("/tim", params={"q": f"tặng {typed}"})).text).links
    found = {
        (one["unit"], one["award"])
        for one in awards
        if f"/su-kien/{one['decision_position']}" in links
    }
    assert ("LCA", "co-bo") in found
    assert {title for _, title in found} == {"co-bo"}
