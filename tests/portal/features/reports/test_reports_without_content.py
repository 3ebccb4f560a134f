"""A report without content is submitted on its date, and its content is still asked for."""

import re

import pytest

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.papers.changed_year import (
    CYCLE,
    PAPERS,
    event,
    line_of,
    site_before,
    text,
)
from tests.portal.features.workspace.office import text_of

REPORT = line_of("report-submitted", unit="LCA", kind="yearly")
CLOSING = line_of("scoring-closed")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """The year just before scoring closes. LCA's punctual report has lost its content by a correction."""
    data = {"unit": "LCA", "kind": "yearly"}
    emptied = event("LCA", "units.report-submitted.v1", data, correction="Gửi nhầm tệp")
    with site_before(tmp_path_factory.mktemp("year"), CLOSING, emptied) as opened:
        yield opened


async def review(site, code, draft):
    changes = format_draft({key: Change(value) for key, value in draft.items()})
    response = await site.visitor().post(
        f"/ban-lam-viec/{code}/nam/{CYCLE}", data={"nhap": changes}
    )
    return text_of(response.text)


@pytest.mark.parametrize(
    "path",
    [
        f"/nam/{CYCLE}",
        f"/nam/{CYCLE}/don-vi/LCA",
        f"/ban-lam-viec/bao-cao/{CYCLE}",
        "/ban-lam-viec/LCH",
    ],
)
async def test_a_page_gives_its_date_and_says_that_it_has_no_content(site, path):
    page = await text(site, path)
    assert re.search("26/10/2020.{0,40}chưa có nội dung|chưa có nội dung.{0,9}26/10/2020", page)


async def test_the_clusters_report_counts_it_as_sent(site):
    paper = await text(site, f"{PAPERS}/bao-cao-tong-ket/ca-nam")
    assert "Lào Cai gửi ngày 26 tháng 10 năm 2020, chưa có nội dung" in paper
    assert "Chưa gửi" not in paper


async def test_its_content_is_a_required_replacement_that_keeps_the_date_of_the_first_content(site):
    assert "báo cáo" in (await text(site, "/ban-lam-viec/LCA", "//section[@class='to-do']")).lower()
    page = await review(site, "LCA", {"bao-cao/yearly/LCA/tom-tat": "Đã hoàn thành kế hoạch"})
    assert "Đã kiểm tra: sổ sẽ nhận tất cả" in page
    assert "ngày nộp đổi" not in page


async def test_the_review_of_the_closing_names_it(site):
    page = await review(site, "LCH", {"diem/ngay-chot": "x"})
    assert "Lào Cai, Báo cáo năm: đã nộp ngày 26/10/2020 nhưng chưa có nội dung" in page
