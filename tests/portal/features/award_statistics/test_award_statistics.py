"""The statistics count each award in force once, in its year, beside the year before."""

import re
from datetime import date
from html import unescape
from io import BytesIO

import openpyxl
import pytest

from tests.portal.support.amended_awards import amended_awards
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.reporting.entries import MINISTRY, NEXT, Entries, unit
from tests.reporting.year import FLAG as FLAG_CODE
from tests.reporting.year import founding
from thidua.contracts import ballots as b
from thidua.contracts import units as u

FLAG, PRAISE = "Cờ thi đua của Bộ", "Bằng khen của Bộ trưởng"
UNIT, DIVISION, PERSON = "Đơn vị", "Tập thể trực thuộc", "Cá nhân"
IMPORTS = (
    # The log has these too.
    ("LCA", 2020, "cờ thi đua  của bộ", None, None),
    ("CBG", 2021, "Bằng khen của Bộ VHTTDL", "400/QĐ-BVHTTDL", date(2021, 2, 5)),
    ("LCH", 2020, FLAG, "Quyết định số 400", None),
    # These are other awards.
    ("LCA", 2019, FLAG.upper(), "QĐ 400", None),
    ("DBN", 2020, PRAISE, "QĐ 77", None),
    ("HGI", 2020, "=1+1 <b>", "QĐ 400", None),
)


@pytest.fixture(scope="module")
def amended(tmp_path_factory):
    log = amended_awards()
    for code, year, title, decision, day in IMPORTS:
        values = {"unit": code, "year": year, "title_vi": title, "decision": decision}
        log.publish_event(
            MINISTRY, u.AwardImported(reference="kt", decided_on=day, basis="Sổ", **values)
        )
    with followed(log, tmp_path_factory.mktemp("awards")) as engine:
        yield engine


@pytest.fixture
async def reader(amended, visit):
    async with visit(site_on(amended)) as client:
        yield client


async def sheet(reader, name, query):
    answer = (await reader.get(f"/thong-ke?bang={name}.xlsx&{query}")).raise_for_status()
    found = openpyxl.load_workbook(BytesIO(answer.content)).active
    # The titles and notes around the table are in the first column alone.
    _, *rows = (row for row in found.iter_rows() if any(cell.value is not None for cell in row[1:]))
    assert found.column_dimensions["A"].width >= max(len(row[0].value) for row in rows)
    assert all(cell.data_type != "f" for row in rows for cell in row)
    return [tuple(cell.value for cell in row) for row in rows]


@pytest.mark.everyday("award_statistics")
async def test_each_award_in_force_counts_once(reader):
    assert await sheet(reader, "tong-hop", "nam=2020") == [
        ("=1+1 <b>", UNIT, 1, 0, None, None),
        (PRAISE, DIVISION, 1, 0, 2_980_000, None),
        (PRAISE, PERSON, 1, 0, 2_980_000, None),
        (PRAISE, UNIT, 5, 0, 11_920_000, None),
        (FLAG, UNIT, 1, 1, 12_000_000, None),
        ("Tổng cộng", None, 9, 1, 29_880_000, None),
    ]


async def test_the_latest_year_stands_beside_the_one_before_with_former_members(reader):
    assert [row for row in await sheet(reader, "co-quan", "") if row[2] == UNIT] == [
        ("Sở Mới", "=1+1 <b>", UNIT, None, 1, None, None),
        ("Sở Mới", PRAISE, UNIT, None, 1, None, 2_980_000),
        ("Sở VHTTDL Cao Bằng", PRAISE, UNIT, None, 1, None, 2_980_000),
        ("Sở VHTTDL Điện Biên", PRAISE, UNIT, None, 2, None, 2_980_000),
        ("Sở VHTTDL Lạng Sơn", PRAISE, UNIT, None, 1, None, 2_980_000),
        ("Sở VHTTDL Lào Cai", FLAG, UNIT, 1, 1, 11_920_000, 12_000_000),
        ("Sở VHTTDL Sơn La", FLAG, UNIT, 1, 0, 11_920_000, None),
    ]


async def test_a_ranked_unit_without_an_award_has_zero_and_one_without_a_rate_no_amount(
    tmp_path, visit
):
    log = amended_awards()
    free = b.AwardDecided(
        unit="LCH", award=FLAG_CODE, decision="QĐ 9", decided_on=date(2022, 2, 5), reward=0
    )
    log.publish_event(MINISTRY, free, NEXT)
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as reader:
            assert (await sheet(reader, "tong-hop", "co-quan=LCH"))[0] == (
                FLAG,
                UNIT,
                1,
                0,
                None,
                None,
            )


async def test_an_office_sees_its_own_awards_and_an_authority_those_of_its_units(reader):
    assert await sheet(reader, "co-quan", "co-quan=SLA") == [
        ("Sở VHTTDL Sơn La", FLAG, UNIT, 1, 0, 11_920_000, None),
        ("Tổng cộng", None, None, 1, 0, 11_920_000, None),
    ]
    assert await sheet(reader, "co-quan", "co-quan=BVHTTDL") == await sheet(reader, "co-quan", "")
    assert "Chưa có khen thưởng nào" in (await reader.get("/thong-ke?co-quan=LCH")).text
    assert (await reader.get("/thong-ke?co-quan=KHONG")).status_code == 404


async def test_the_page_gives_the_totals_and_says_how_many_were_imported(reader):
    text = Page.read((await reader.get("/thong-ke?nam=2020")).text).text
    assert "9 lượt khen thưởng, năm trước 1. Tiền thưởng: 29.880.000 đồng" in text
    assert "không có số tiền thưởng: 2." in text
    assert "=1+1 <b>" in text


async def test_the_workbook_has_a_title_and_prints_on_one_pages_width(reader):
    page = (await reader.get("/thong-ke?nam=2020")).text
    address = unescape(re.search(r'href="([^"]*)"[^>]*>Tải bảng thống kê', page)[1])
    found = openpyxl.load_workbook(BytesIO((await reader.get(address)).content)).active
    assert found["A1"].value == "Thống kê khen thưởng năm 2020"
    assert "chưa rõ tiền thưởng năm 2020: 2." in found["A2"].value
    assert found["A3"].value == "Cơ quan, đơn vị"
    assert found.sheet_properties.pageSetUpPr.fitToPage
    assert (found.page_setup.fitToWidth or 1, found.page_setup.fitToHeight) == (1, 0)


def staff_titles(code, year, persons, reward):
    counts = (
        u.HonourCount(name_vi="Giấy khen", recipient="individual", granted=persons, paid=1),
        u.HonourCount(name_vi="Giấy khen", recipient="division", granted=2, paid=1),
    )
    return u.HonoursDecided(
        unit=code, year=year, name_vi="Văn phòng", decision="QĐ 1", decided_on=date(year, 12, 18),
        rules="A" * 43, council_size=9, counts=counts, salary=1_490_000, reward=reward, root="A" * 43,
    )  # fmt: skip


async def test_offices_own_decisions_count_as_corrected_and_not_once_withdrawn(tmp_path, visit):
    log = Entries(judge=4)
    founding(log)
    log.publish_event(unit("LCA"), staff_titles("LCA", 2020, 7, 700), at="2021-12-20 08:00")
    for code in ("LCA", "SLA", "BVHTTDL"):
        log.publish_event(MINISTRY, staff_titles(code, 2021, 8, 800))
    log.publish_event(MINISTRY, staff_titles("LCA", 2021, 9, 900), correction="Thiếu một người")
    item = {"unit": "SLA", "year": "2021"}
    log.publish_event(
        MINISTRY, u.RegistryEventWithdrawn(event="honours-decided", item=item, reason="Ghi nhầm")
    )
    money = "Tiền thưởng chung của các danh hiệu do cơ quan tự xét"
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as reader:
            assert await sheet(reader, "co-quan", "") == [
                ("Văn phòng", "Giấy khen", DIVISION, 2, None, None, None),
                ("Văn phòng", "Giấy khen", PERSON, 8, None, None, None),
                ("Văn phòng", money, None, None, None, 800, None),
                ("Sở VHTTDL Lào Cai", "Giấy khen", DIVISION, 2, 2, None, None),
                ("Sở VHTTDL Lào Cai", "Giấy khen", PERSON, 9, 7, None, None),
                ("Sở VHTTDL Lào Cai", money, None, None, None, 900, 700),
                ("Tổng cộng", None, None, 21, 9, 1700, 700),
            ]
            assert "nhập từ hồ sơ" not in (await reader.get("/thong-ke")).text


async def test_an_award_without_a_rate_and_a_year_without_records_are_unknown(tmp_path, visit):
    log = Entries(judge=4)
    founding(log)
    log.publish_event(unit("LCA"), staff_titles("LCA", 2020, 7, 0), at="2021-12-20 08:00")
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as reader:
            text = Page.read((await reader.get("/thong-ke")).text).text
            assert "9 lượt khen thưởng, năm trước chưa rõ. Tiền thưởng: chưa rõ" in text
