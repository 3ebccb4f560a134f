"""
What the site states about the two invented years of a cluster of forestry units in ``van_hai.jsonl``.

Their pledge lasts for three years. In the second, two units merge, and the chair's term is ended while there are two
deputies.
"""

import asyncio

import pytest

from tests.portal.support.open_desk import OpenDesk
from tests.rules.troubled.written_years import from_time, mails_between, read_year, text

pytestmark = pytest.mark.slow
YEARS = "/nam/SNN-VH/LN"
REPORT = "van-ban/bao-cao-tong-ket/ca-nam"
STATED = (
    ("2025-12-18", f"{YEARS}/2025/{REPORT}", "Có 06 đơn vị đạt tất cả chỉ tiêu đã đến hạn"),
    ("2025-12-18", f"{YEARS}/2025/xep-hang", "tổng hợp lại, với cùng kết quả, ngày 08/12/2025"),
    ("2025-12-18", f"{YEARS}/2025/don-vi/QUY", "chấp nhận một phần, với 37,0 điểm"),
    ("2025-12-18", f"/en{YEARS}/2025/bo-phieu", "show of hands"),
    ("2026-02-11", f"{YEARS}/2025", "trước hết cơ quan chủ trì phải mở lại năm"),
    ("2026-08-13", f"{YEARS}/2026/{REPORT}", "Cụm phó điều hành thay Cụm trưởng là Ban Quản lý"),
    ("2026-08-13", f"{YEARS}/2026/{REPORT}", "KT. Cụm trưởng Cụm phó Giám đốc"),
    ("2026-08-13", f"{YEARS}/2026/{REPORT}", "giao ước thi đua ký từ năm 2025, có 7/7 đơn vị"),
    ("2026-08-13", f"{YEARS}/2026/giao-uoc", "Ký kết từ năm 2025"),
    ("2026-08-13", f"{YEARS}/2026/van-ban/giao-uoc/ca-nam", "không ký giao ước năm 2025:"),
    ("2026-08-21", f"{YEARS}/2026/van-ban/cong-nhan/ca-nam", "Công nhận Cụm trưởng của"),
)
"""The day before which a page is read, its address, and what it must say."""
NOT_STATED = (
    ("2025-12-18", f"{YEARS}/2025/van-ban/quyet-dinh/gk", "Hội đồng Thi đua"),
    ("2026-01-10", "/ban-lam-viec/KBT", "Gửi giao ước"),
    ("2026-08-21", f"{YEARS}/2026/quy-che", "cử đơn vị đứng đầu"),
    ("2027-01-04", "/ban-lam-viec/VB", "- Đăng ký"),
)


@pytest.fixture(scope="module")
def pages(tmp_path_factory):
    """Return the text of each page, by its day and address."""
    site = OpenDesk(tmp_path_factory.mktemp("van-hai"), from_time("2025-12"), read_year("van_hai"))
    texts = {}
    for day, address in sorted({row[:2] for row in (*STATED, *NOT_STATED)}):
        if site.next_line.time.isoformat() < day:
            site.play_on(from_time(day))
        texts[day, address] = asyncio.run(text(site, address))
    return texts


@pytest.mark.parametrize(("day", "address", "statement"), STATED)
def test_a_page_states_what_really_happened(pages, day, address, statement):
    assert statement in pages[day, address]


@pytest.mark.parametrize(("day", "address", "statement"), NOT_STATED)
def test_a_page_names_no_step_that_does_not_apply(pages, day, address, statement):
    assert statement not in pages[day, address]


def test_the_mail_about_reopened_scoring_says_that_it_is_closed_again(tmp_path):
    mails = mails_between("van_hai", tmp_path, "2025-12-08", "2025-12-09", "QUY")
    body = " ".join(mails["QUY"].body.split())

    assert "mở lại việc chấm điểm" in body
    assert "Sau đó, điểm đã được chốt lại" in body
