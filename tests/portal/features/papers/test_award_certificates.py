"""Each award in force has a certificate that says what its decision said."""

import io

import pytest
from docx import Document

from services.portal.papers.blocks import PERSON
from services.portal.papers.provenance import SANDBOX_MARK
from tests.portal.support.amended_awards import amended_awards
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.reporting.entries import CYCLE, NEXT
from tests.reporting.year import FLAG, PRAISE
from thidua_server.rules.body_names import DOTS

PAGE = f"/nam/{CYCLE}/in-bang-khen"
OFFICE = "Sở Văn hóa, Thể thao và Du lịch"


@pytest.fixture(scope="module")
def amended(tmp_path_factory):
    with followed(amended_awards(), tmp_path_factory.mktemp("awards")) as engine:
        yield engine


@pytest.fixture
async def reader(amended, visit):
    async with visit(site_on(amended)) as client:
        yield client


async def pages(reader, path=PAGE, **query):
    """Return the lines of each certificate, from the issuer on."""
    answer = (
        await reader.get(f"{path}.docx", params={"paper": "blank", **query})
    ).raise_for_status()
    lines = [line.text for line in Document(io.BytesIO(answer.content)).paragraphs if line.text]
    return [page.strip("|").split("|") for page in "|".join(lines).split(SANDBOX_MARK)[1:]]


async def test_a_certificate_names_the_issuer_the_recipient_and_the_decision(reader):
    assert await pages(reader, which=f"{FLAG}/LCA") == [
        [
            "Bộ trưởng Bộ Văn hóa, Thể thao và Du lịch",
            "Tặng danh hiệu",
            "Cờ thi đua của Bộ",
            f"{OFFICE} Lào Cai",
            "Cụm thi đua các tỉnh miền núi, biên giới phía Bắc",
            "Đã có thành tích xuất sắc trong phong trào thi đua năm 2020",
            "………………, ngày 05 tháng 02 năm 2021",
            "Bộ trưởng",
            DOTS,
            "Quyết định số: 400\nngày 05 tháng 02 năm 2021\nSố sổ vàng: 04",
        ]
    ]


async def test_only_awards_in_force_are_printed_under_the_names_of_their_day(reader):
    assert sorted((page[2], page[3]) for page in await pages(reader)) == [
        ("Bằng khen", "=1+1 <b>"),
        *(
            ("Bằng khen", f"{OFFICE} {name}")
            for name in ("Cao Bằng", "Hà Giang", "Lạng Sơn", "Điện Biên")
        ),
        ("Bằng khen", PERSON),
        ("Cờ thi đua của Bộ", f"{OFFICE} Lào Cai"),
    ]
    for gone in (f"{FLAG}/LCH", f"{FLAG}/LSN", f"{PRAISE}/SLA", f"{PRAISE}/LCA/sai"):
        assert (await reader.get(f"{PAGE}.docx", params={"which": gone})).status_code == 404


async def test_a_number_stays_when_printed_singly_or_after_a_revocation(reader):
    (person,) = await pages(reader, which=f"{PRAISE}/LCA/nguoi")
    assert person in await pages(reader, which=PRAISE)
    assert person[4:6] == [
        f"Đội trưởng, {OFFICE} Lào Cai",
        "Đưa 43 du khách ra khỏi vùng lũ trong đêm 14/8/2020",
    ]
    assert person[-1] == "Quyết định số: 2311/QĐ-BVHTTDL\nngày 19 tháng 8 năm 2020\nSố sổ vàng: 11"


async def test_no_number_repeats_across_the_decisions_of_a_year(reader):
    numbers = [page[-1].rpartition(" ")[2] for page in await pages(reader)]
    assert len(numbers) == len(set(numbers)) > 1


async def test_the_second_year_has_its_own_certificates(reader):
    second = await pages(reader, f"/nam/{NEXT}/in-bang-khen")
    assert [(page[3], page[5][-4:], page[-1][-2:]) for page in second] == [
        (f"{OFFICE} Lào Cai", "2021", "01"),
        (f"{OFFICE} Sơn La", "2021", "02"),
    ]


async def test_the_pages_of_awards_documents_and_units_lead_to_certificates(reader):
    for suffix, link in (
        ("khen-thuong", PAGE),
        ("van-ban", PAGE),
        ("don-vi/LCA", f"{PAGE}?which={FLAG}/LCA"),
    ):
        assert link in Page.read((await reader.get(f"/nam/{CYCLE}/{suffix}")).text).links
    html = (await reader.get(link)).text
    assert f'<option value="{FLAG}/LCA" selected>' in html
    assert "=1+1 &lt;b&gt;" in html


async def test_a_corrected_award_keeps_its_place_in_the_annex_of_its_decision(reader):
    answer = await reader.get(f"/nam/{CYCLE}/van-ban/quyet-dinh/{FLAG}.docx")
    annex = Document(io.BytesIO(answer.content)).tables[-1]
    assert [cell.text for cell in annex.rows[1].cells] == ["1", f"{OFFICE} Lào Cai", "12.000.000"]
