"""A workbook dropped on the desk: read by the same reader as the command's, said back, and on to the same review."""

import csv
import html
import io
import json
import re
from collections.abc import AsyncIterator
from dataclasses import replace
from typing import Any

import httpx
import openpyxl
import pytest

from services.tools.demo.format import read_scenario
from services.tools.demo.shipped import SEED
from tests.portal.support.forms import form_of, to_be_signed
from tests.portal.support.moments import sla_scores
from tests.portal.support.open_desk import OpenDesk, stopped_before
from tests.shared.excel.workbooks import FIRST, column_of, edited, score_sheet
from thidua.excel.book import open_book
from thidua.excel.cells import text_of
from thidua.excel.container import MAX_FILE
from thidua.excel.forms import FORMS

SCORES = "score-sheet-submitted"


@pytest.fixture(scope="module")
def scoring(tmp_path_factory: pytest.TempPathFactory) -> OpenDesk:
    """The day on which Sơn La is about to score itself."""
    return stopped_before(tmp_path_factory.mktemp("scoring"), sla_scores)


@pytest.fixture
async def visitor(scoring: OpenDesk) -> AsyncIterator[httpx.AsyncClient]:
    async with scoring.visitor() as client:
        yield client


def filled(template: bytes, **changes: Any) -> bytes:
    """The template with the maximum on every line; *changes* are made in the first."""

    def fill(book: Any) -> None:
        sheet = book[FORMS["tu-cham"].sheet]
        points, note = (column_of(sheet, name) for name in ("Điểm tự chấm", "Giải trình"))
        for row in range(FIRST, FIRST + 12):
            sheet.cell(row, points).value = sheet.cell(row, column_of(sheet, "Điểm tối đa")).value
            sheet.cell(row, note).value = "Theo báo cáo năm"
        for heading, value in changes.items():
            sheet.cell(FIRST, column_of(sheet, heading)).value = value

    return edited(template, fill)


async def dropped(visitor: httpx.AsyncClient, address: str, raw: bytes) -> httpx.Response:
    return await visitor.post(f"{address}/excel", files={"tep": ("a.xlsx", raw)})


def hidden_fields(page: str) -> dict[str, list[str]]:
    """What the first form of a workbook that was read sends on."""
    form = page.partition("data-draft=")[2].partition("</form>")[0]
    fields: dict[str, list[str]] = {}
    for name, value in re.findall(r'name="([^"]*)" value="([^"]*)"', form):
        if name != "sua":
            fields.setdefault(html.unescape(name), []).append(html.unescape(value))
    return fields


async def test_a_units_own_template_comes_back_filled_and_is_ready_to_be_signed(
    visitor: httpx.AsyncClient,
) -> None:
    address = await form_of(visitor, SCORES)
    assert f'href="{address}/excel"' in (await visitor.get(address)).text
    template = await visitor.get(f"{address}/mau.xlsx")
    sheet = openpyxl.load_workbook(io.BytesIO(template.content)).worksheets[0]
    assert {sheet.cell(row, 1).value for row in range(FIRST, sheet.max_row + 1)} == {
        "Sở VHTTDL Sơn La"
    }

    answer = await dropped(visitor, address, filled(template.content, **{"Điểm tự chấm": "9,5"}))
    assert answer.status_code == 200
    assert "Đã đọc tệp như sau" in answer.text
    assert '<td lang="vi">9,5</td>' in answer.text
    review = await visitor.post(address, data=hidden_fields(answer.text))
    marks = to_be_signed(review.text)["data"]["marks"]
    assert [marks[0]["points"], len(marks)] == ["9.5", 12]


async def test_a_workbook_completes_a_task_under_older_rules(tmp_path) -> None:
    year = read_scenario(SEED)
    year = replace(year, setup=year.setup.model_copy(update={"judge_version": 2}))
    async with OpenDesk(tmp_path, sla_scores, year).visitor() as visitor:
        address = await form_of(visitor, SCORES)
        template = await visitor.get(f"{address}/mau.xlsx")
        answer = await dropped(visitor, address, filled(template.raise_for_status().content))
        review = await visitor.post(address, data=hidden_fields(answer.text))

    assert len(to_be_signed(review.text)["data"]["marks"]) == 12


async def test_a_form_saved_as_text_needs_no_rules_of_its_own(visitor: httpx.AsyncClient) -> None:
    address = await form_of(visitor, SCORES)
    book = open_book(filled((await visitor.get(f"{address}/mau.xlsx")).content))
    text = io.StringIO()
    csv.writer(text, delimiter=";").writerows(map(text_of, row) for row in book.sheets[0].cells)
    answer = await dropped(visitor, address, text.getvalue().encode("utf-16"))
    assert answer.status_code == 200
    review = await visitor.post(address, data=hidden_fields(answer.text))
    assert len(to_be_signed(review.text)["data"]["marks"]) == 12


async def test_each_fault_is_told_with_sheet_cell_and_what_to_do(
    visitor: httpx.AsyncClient,
) -> None:
    address = await form_of(visitor, SCORES)
    template = (await visitor.get(f"{address}/mau.xlsx")).content
    answer = await dropped(visitor, address, filled(template, **{"Điểm tự chấm": 99}))
    assert answer.status_code == 422
    for words in ("Tự chấm điểm", f"G{FIRST}", "Điểm ngoài khung", "0 đến 10", "loi.xlsx"):
        assert words in answer.text
    assert "data-draft" not in answer.text


async def test_files_that_a_workbook_names_are_chosen_in_the_form(
    visitor: httpx.AsyncClient,
) -> None:
    address = await form_of(visitor, SCORES)
    template = (await visitor.get(f"{address}/mau.xlsx")).content
    answer = await dropped(visitor, address, filled(template, **{"Minh chứng": "Báo cáo.docx"}))
    assert "Báo cáo.docx" in answer.text
    assert "Mở biểu mẫu để chọn tệp" in answer.text
    assert "Kiểm tra và xem lại" not in answer.text
    named = hidden_fields(answer.text)
    form = (await visitor.post(address, data={**named, "sua": "1"})).text
    assert "Tệp cần chọn" in form.partition("marks/1/")[0]
    assert form.count('value="Báo cáo.docx"') == 1
    review = (await visitor.post(address, data=named)).text
    assert re.search(r"I\.1 .*còn thiếu tệp: Báo cáo\.docx", review)
    chosen = json.dumps({"sha256": "a" * 64, "bytes": 9, "name": "Báo cáo.docx"})
    whole = (
        await visitor.post(address, data={**named, "marks/0/evidence": chosen, "sua": "1"})
    ).text
    assert "Tệp cần chọn" not in whole


@pytest.mark.everyday("excel")
async def test_a_workbook_of_another_unit_or_year_is_refused(visitor: httpx.AsyncClient) -> None:
    address = await form_of(visitor, SCORES)
    assert "UNIT_UNKNOWN" in (await dropped(visitor, address, score_sheet(unit="LCA"))).text
    other = edited(score_sheet(), lambda book: _of_2019(book["_thidua"]))
    assert "TEMPLATE_OTHER" in (await dropped(visitor, address, other)).text


def _of_2019(sheet: Any) -> None:
    sheet.cell(2, 1).value = sheet.cell(2, 1).value.replace("BGPB/2020", "BGPB/2019")


async def test_a_file_beyond_the_bound_is_refused_before_it_is_unpacked(
    visitor: httpx.AsyncClient,
) -> None:
    address = await form_of(visitor, SCORES)
    answer = await dropped(visitor, address, bytes(MAX_FILE + 100_000))
    assert answer.status_code == 413
    assert "Tệp quá lớn" in answer.text


async def test_a_task_without_an_excel_form_has_no_such_page(visitor: httpx.AsyncClient) -> None:
    page = (await visitor.get("/ban-lam-viec/SLA")).text
    names = set(re.findall(r"/ban-lam-viec/SLA/([a-z-]+\.[0-9a-f]{8})", page))
    other = next(name for name in names if name.startswith("delegat") or "withdraw" in name)
    assert (await visitor.get(f"/ban-lam-viec/SLA/{other}/excel")).status_code == 404
