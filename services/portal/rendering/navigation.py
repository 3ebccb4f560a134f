"""The navigation links that the page layout shows."""

from typing import Final

CYCLE_PAGES: Final = {
    "": ("Theo dõi", "Board"),
    "/xep-hang": ("Xếp hạng", "Ranking"),
    "/giao-uoc": ("Giao ước", "Pledge"),
    "/dien-hinh": ("Điển hình", "Good examples"),
    "/kiem-tra": ("Kiểm tra phong trào", "Inspections"),
    "/bo-phieu": ("Bỏ phiếu", "Ballots"),
    "/khen-thuong": ("Khen thưởng", "Awards"),
    "/ho-so": ("Hồ sơ", "Dossiers"),
    "/van-ban": ("Văn bản", "Documents"),
}
"""The navigation links of a cycle's pages: Vietnamese and English labels by path suffix."""
