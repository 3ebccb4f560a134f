"""The navigation links that the page layout shows."""

from typing import Final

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
    "": ("Theo dõi", "Board"),
    "/xep-hang": ("Xếp hạng", "Ranking"),
    "/khen-thuong": ("Khen thưởng", "Awards"),
    "/van-ban": ("Văn bản", "Documents"),
    "/giao-uoc": ("Giao ước", "Pledge"),
    "/bo-phieu": ("Bỏ phiếu", "Ballots"),
    "/ho-so": ("Hồ sơ", "Dossiers"),
    "/dien-hinh": ("Điển hình", "Good examples"),
    "/kiem-tra": ("Kiểm tra phong trào", "Inspections"),
}
"""The navigation links of a cycle's pages: Vietnamese and English labels by path suffix."""
