"""The navigation links that the page layout shows."""

import re
from typing import Final

DECIDED_RESULTS: Final = "/ket-qua"
SIGN_IN: Final = "/dang-nhap"
HELP: Final = "/tro-giup"
EVENT_CATALOGUE: Final = f"{HELP}/su-kien"
REFUSAL_CATALOGUE: Final = f"{HELP}/tu-choi"

SITE_PAGES: Final = {
    "/": ("Kết quả", "Results"),
    "/ban-lam-viec": ("Bàn làm việc", "Desk"),
    "/su-kien": ("Sự kiện", "Events"),
    "/tim": ("Tìm kiếm", "Search"),
    HELP: ("Trợ giúp", "Help"),
}
"""The links in the page header: Vietnamese and English labels by path."""

VERIFICATION_PAGES: Final = {
    "/kiem-tra": ("Kiểm tra sổ", "Audit"),
    "/tu-choi": ("Nội dung bị từ chối", "Refused submissions"),
    "/bien-nhan": ("Kiểm tra biên nhận", "Check a receipt"),
}
"""The pages for auditors, which the footer lists under one link."""

CYCLE_PAGES: Final = {
    "": ("Tiến độ", "Progress"),
    "/quy-che": ("Quy chế", "Rules"),
    "/giao-uoc": ("Giao ước", "Pledge"),
    "/bao-cao": ("Báo cáo", "Reports"),
    "/diem": ("Điểm", "Scores"),
    "/hoi-nghi": ("Hội nghị", "Conference"),
    "/khen-thuong": ("Khen thưởng", "Awards"),
    "/van-ban": ("Văn bản", "Documents"),
}
"""The tabs of a year: Vietnamese and English labels by path suffix."""

DETAIL_PAGES: Final = {
    "/giao-uoc": {
        "/dien-hinh": ("Điển hình", "Good examples"),
        "/kiem-tra": ("Kiểm tra phong trào", "Inspections"),
    },
    "/diem": {"/xep-hang": ("Bảng xếp hạng", "Ranking")},
    "/hoi-nghi": {"/bo-phieu": ("Các cuộc bỏ phiếu", "Ballots")},
    "/khen-thuong": {
        "/ho-so": ("Hồ sơ", "Dossiers"),
        "/in-bang-khen": ("In bằng khen, giấy khen", "Print certificates"),
    },
}
"""The further pages that belong to a tab."""


def heading_anchor(heading: str) -> str:
    """Return the anchor that GitHub gives to a heading, so that the guide's links work both there and on the site."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


TAB_HELP: Final = {
    suffix: f"{HELP}/nam-thi-dua#{heading_anchor(vietnamese)}"
    for suffix, (vietnamese, _) in CYCLE_PAGES.items()
}
"""The section of the guide about each tab of a year."""


def site_pages(*, is_anonymous: bool) -> dict[str, tuple[str, str]]:
    """Return the header's links for a visitor."""
    if is_anonymous:
        return {
            DECIDED_RESULTS: SITE_PAGES["/"],
            SIGN_IN: ("Đăng nhập", "Sign in"),
            HELP: SITE_PAGES[HELP],
        }
    return SITE_PAGES
