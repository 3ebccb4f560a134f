"""The navigation links that the page layout shows."""

from typing import Final

DECIDED_RESULTS: Final = "/ket-qua"
SIGN_IN: Final = "/dang-nhap"

SITE_PAGES: Final = {
    "/": ("Kết quả", "Results"),
    "/ban-lam-viec": ("Bàn làm việc", "Desk"),
    "/tim": ("Tìm kiếm", "Search"),
    "/tro-giup": ("Trợ giúp", "Help"),
}
"""The links in the page header: Vietnamese and English labels by path."""

VERIFICATION_PAGES: Final = {
    "/kiem-tra": ("Kiểm tra sổ", "Audit"),
    "/su-kien": ("Nhật ký", "Timeline"),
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


def site_pages(*, members_only: bool, is_anonymous: bool) -> dict[str, tuple[str, str]]:
    """Return the header's links for a visitor."""
    if is_anonymous:
        return {
            DECIDED_RESULTS: SITE_PAGES["/"],
            SIGN_IN: ("Đăng nhập", "Sign in"),
            "/tro-giup": SITE_PAGES["/tro-giup"],
        }
    return SITE_PAGES | ({SIGN_IN: ("Đăng xuất", "Sign out")} if members_only else {})
