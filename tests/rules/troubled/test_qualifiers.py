"""
A figure keeps its qualifiers in the two invented years of a block of hospitals in ``binh_khe.jsonl``.

Their pledge lasts for both years, the province confers most titles, and the authority deducts points in the second.
"""

import re
from contextlib import closing
from types import SimpleNamespace

import pytest

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from tests.notifications.service import Service
from tests.portal.support.open_desk import OpenDesk
from tests.rules.troubled.written_years import from_time, read_year, text

pytestmark = pytest.mark.slow
YEARS = "/nam/SYT-BK/KBV"
SUM = "ít nhất 10 sáng kiến (tổng kết quả các năm của giao ước, đến hết năm 2026)"
DAYS = (
    "2025-12-02",
    "2025-12-05",
    "2026-02-06",
    "2026-06-11",
    "2026-07-16",
    "2026-12-03",
    "2026-12-08",
    "2026-12-15",
)


@pytest.fixture(scope="module")
def played(tmp_path_factory):
    """Return the site at the end, with the mails and one unit's required tasks on the eve of each of ``DAYS``."""
    folder = tmp_path_factory.mktemp("binh-khe")
    site = OpenDesk(folder, from_time("2025-11-30"), read_year("binh_khe"))
    sealed = SealedLog(folder / "archive")
    log = SimpleNamespace(source=EventSource(sealed, site.engine), archive=sealed)
    mails = {}
    with closing(Service(log, folder / "mail")) as service:
        service.subscribe("DK", "MAT", "SN", "YHCT")
        for day in DAYS:
            site.play_on(from_time(day))
            service.write()
            for mail in service.deliver():
                key = day, mail.to.partition("@")[0].upper()
                mails[key] = mails.get(key, "") + mail.body
    return SimpleNamespace(site=site, mails=mails)


@pytest.mark.parametrize(
    ("address", "statement"),
    [
        ("2025/giao-uoc", SUM),
        ("2025/van-ban/giao-uoc/ca-nam", SUM),
        ("2025/van-ban/ke-hoach/ca-nam", SUM),
        ("2025/van-ban/bao-cao-tong-ket/ca-nam", "0/9 (chưa đến hạn)"),
        ("2026/van-ban/bao-cao-tong-ket/ca-nam", "Bệnh viện Mắt Bình Khê | 5 (lũy kế 10)"),
        (
            "2026/van-ban/bao-cao-tong-ket/ca-nam",
            "ít nhất 88%, đã điều chỉnh từ mức giao ước là ít nhất",
        ),
        ("2026/diem", "Điểm trừ của cơ quan chủ trì | | | | | | | 5 |"),
        ("2025/quy-che", "| 3 | 1 Tập thể được gấp 2 lần"),
    ],
)
async def test_an_outlet_states_the_qualifier(played, address, statement):
    assert statement in await text(played.site, f"{YEARS}/{address}")


async def test_an_award_is_credited_to_its_issuer_and_the_authority_records_it(played):
    mail = played.mails["2026-02-06", "SN"]

    assert re.search(r"Chủ tịch Ủy ban nhân dân tỉnh Bình Khê tặng .*Sở Y tế.* ghi nhận", mail)
    board = await text(played.site, f"{YEARS}/2025")
    deciders = re.findall(r"\d:\d\d (\D+) tặng [^“]*“[^”]*” theo \d+/QĐ-(\w+)", board)
    assert set(deciders) == {
        ("Chủ tịch Ủy ban nhân dân tỉnh Bình Khê", "UBND"),
        ("Sở Y tế tỉnh Bình Khê", "SYT"),
    }


async def test_the_councils_vote_is_not_denied_where_it_is_listed(played):
    page = await text(played.site, f"{YEARS}/2025/khen-thuong")

    assert re.search(r"đạt: cần \d+ phiếu trong \d+ thành viên", page)
    assert "không có số phiếu của Hội đồng" not in page


async def test_an_english_sentence_gives_a_time_as_it_is_in_vietnam(played):
    page = await text(played.site, "/en/su-kien?type=thidua.ballots.conference-convened.v1")

    assert "2025-12-10 08:00 (Vietnam time)" in page
    assert ".000Z" not in page


async def test_the_english_rules_know_an_issuer_by_its_vietnamese_name(played):
    assert "Not known" not in await text(played.site, f"/en{YEARS}/2025/quy-che")


@pytest.mark.parametrize(
    ("day", "unit", "statement"),
    [
        ("2025-12-02", "SN", "/2025/bonus-approved"),
        ("2025-12-05", "MAT", "sau trả lời là 37,5 (đơn vị kiến nghị 38,5)"),
        ("2026-06-11", "YHCT", "phải nộp lại, nếu đã nhận: 4.680.000 đồng"),
        ("2026-07-16", "DK", "/2026/ballot-opened"),
        ("2026-12-15", "MAT", "Nội dung này thay cho thư báo trước"),
    ],
)
def test_a_mail_states_the_resulting_figure_or_the_waiting_step(played, day, unit, statement):
    assert statement in played.mails[day, unit]


def test_a_first_result_is_no_correction_and_a_ranking_gives_the_units_own_line(played):
    assert "(6 phiếu)" in played.mails["2026-12-08", "MAT"]
    assert "thay cho thư báo trước" not in played.mails["2026-12-08", "MAT"]
    assert any(re.search(r"Quý cơ quan xếp hạng \d/9, với", body) for body in played.mails.values())


def test_nobody_is_asked_to_register_for_a_year_without_a_regulation(played):
    assert not any("2027/participation-registered" in body for body in played.mails.values())
