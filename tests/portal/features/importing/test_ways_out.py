"""A stopped page links to where the data can be typed or pasted, and to an empty sheet that imports without a question."""

from http import HTTPStatus

import lxml.html
import pytest

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.workspace.office import CYCLE, WITHOUT_TABLE, new_cluster
from tests.portal.staff_honours.example import edited
from tests.portal.support.html import Page
from tests.portal.support.table_files import pasted, rows_of

IMPORTS = {
    "nhap/don-vi": ("Cụm số 2|Xã An||\nCụm số 2|Xã Ba|Ba|XB", "XB"),
    "nhap/khen-thuong": ("Đơn vị AA|2023|Cờ thi đua|12/QĐ-UBND|15/01/2024|UBND tỉnh", "12/QĐ-UBND"),
    f"nhap/bang-diem/{CYCLE}": (
        "I|Nhiệm vụ|90\n1|Kế hoạch|60|Trễ thì trừ\n2|Báo cáo|30",
        "Trễ thì trừ",
    ),
    f"nhap/chi-tieu/{CYCLE}": ("Thu ngân sách|%|98\nHồ sơ chờ|hồ sơ|không quá 2|Đơn vị BB", "98"),
    f"nhap/diem/{CYCLE}": (
        """Đơn vị AA|1|Kế hoạch|60|58|55,5
        Đơn vị AA|2|Báo cáo|30|30|29
        Đơn vị BB|1|Kế hoạch|60|60|60
        Đơn vị BB|2|Báo cáo|30|28|27""",
        "84,50",
    ),
    "ca-nhan": ("01|Lê Văn An|Nam\n02|Hồ Thị Bé|Nữ", "Hồ Thị Bé"),
}
"""The rows that fill each import's empty sheet, and a text of the result."""


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path, ("AA", "BB"))


async def review(office, path, content):
    draft = format_draft({key: Change(text) for key, text in WITHOUT_TABLE.items()})
    response = await office.client.post(
        f"/ban-lam-viec/{office.code}/{path}", data={"nhap": draft}, files={"tep": ("tep", content)}
    )
    assert Page.read(response.text).faults == []
    return lxml.html.fromstring(response.text)


@pytest.mark.parametrize("path", IMPORTS)
async def test_a_stopped_page_leads_to_an_empty_sheet_that_imports_without_a_question(office, path):
    rows, expected = IMPORTS[path]
    stopped = await review(office, path, pasted(rows_of("Zorg|Blip\n12|34")))
    entry, sheet = stopped.xpath("//*[@id='cach-khac']/a/@href")
    address, _, box = entry.partition("#")
    response = await office.client.get(address, follow_redirects=True)
    assert response.status_code == HTTPStatus.OK
    assert not box or f'id="{box}"' in response.text
    assert not box or "kèm dòng tên cột" in stopped.get_element_by_id("cach-khac").text_content()

    def fill(book):
        first = next(each for each in book if not each.title.startswith("Hướng dẫn"))
        for row in rows_of(rows):
            first.append(row)

    page = await review(office, path, edited((await office.client.get(sheet)).content, fill))
    assert page.xpath("//p[starts-with(@id, 'hoi-') or @id='cach-khac']/text()") == []
    assert expected in page.get_element_by_id("bang-ket-qua").text_content()


async def test_an_unreadable_file_gets_the_same_ways_out(office):
    page = await review(office, f"nhap/diem/{CYCLE}", b"%PDF-1.7\n\x00\x01")
    assert len(page.xpath("//*[@id='cach-khac']/a")) == 2
