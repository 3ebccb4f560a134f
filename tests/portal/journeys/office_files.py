"""The files that a cluster's secretary has at hand: a unit list, a scoring table and the units' score workbooks. The scores are invented."""

from __future__ import annotations

from decimal import Decimal

from tests.portal.support.table_files import ACROSS, LETTERHEAD, SIGNATURES, docx, xlsx

CLUSTER = "Cụm thi đua các tỉnh biên giới phía Bắc"
PROVINCES = ("Cao Bằng", "Điện Biên", "Hà Giang", "Lai Châu", "Lạng Sơn", "Lào Cai", "Sơn La")
SECTIONS = {
    "I": ("Thực hiện nhiệm vụ chuyên môn", "Hoàn thành kế hoạch về", 3),
    "II": ("Quản lý nhà nước", "Kiểm tra, xử lý vi phạm về", 3),
    "III": ("Tổ chức phong trào thi đua", "Phát động phong trào về", 2),
    "IV": ("Thông tin, tuyên truyền", "Tuyên truyền, phổ biến pháp luật về", 2),
}
"""Each section's heading, the opening words of its criteria, and the maximum of each criterion."""
FIELDS = (
    *("di sản văn hóa", "nghệ thuật biểu diễn", "điện ảnh", "thư viện", "văn hóa cơ sở"),
    *("gia đình", "thể thao quần chúng", "thể thao thành tích cao", "lữ hành", "lưu trú du lịch"),
)
LOST_HALF_POINTS = dict(zip(PROVINCES, (9, 14, 5, 7, 11, 3, 17), strict=True))
"""The number of criteria on which each unit gives itself half a point less than the maximum."""


def unit_name(province):
    return f"Sở Văn hóa, Thể thao và Du lịch tỉnh {province}"


def upload(name, content):
    return {"name": name, "mimeType": "application/octet-stream", "buffer": content}


def unit_list():
    rows = [
        [f"DANH SÁCH THÀNH VIÊN {CLUSTER.upper()}", ACROSS, ACROSS, ACROSS],
        [""],
        ["TT", "Tên đơn vị", "Cụm thi đua", "Ghi chú"],
        *([str(n), unit_name(name), CLUSTER, ""] for n, name in enumerate(PROVINCES, 1)),
        ["", "Tổng số: 07 đơn vị"],
    ]
    return upload("Danh sách cụm.xlsx", xlsx(rows))


def _criteria_rows(last_column):
    """Return the rows of the scoring table; *last_column* maps a criterion's index and maximum to a further cell."""
    rows = []
    for section, (numeral, (heading, opening, maximum)) in enumerate(SECTIONS.items()):
        rows.append([numeral, heading.upper(), str(maximum * len(FIELDS)), ""])
        for index, field in enumerate(FIELDS):
            cell = last_column(section * len(FIELDS) + index, maximum)
            rows.append([str(index + 1), f"{opening} {field}", str(maximum), cell])
    return [*rows, ["", "Tổng cộng", "100", ""]]


def scoring_table():
    header = ["STT", "Nội dung tiêu chí", "Điểm chuẩn", "Hướng dẫn chấm"]
    rows = [header, *_criteria_rows(lambda *_: "Mỗi việc chậm trừ 0,5 điểm")]
    return upload("Bảng tiêu chí.docx", docx(LETTERHEAD, "BẢNG TIÊU CHÍ", rows, SIGNATURES))


def score_workbook(province):
    """Return a unit's workbook. Some name the unit in the file name, and the others above the table."""

    def points(index, maximum):
        is_reduced = index * 7 % 40 < LOST_HALF_POINTS[province]
        return str(maximum - Decimal("0.5") * is_reduced)

    number = PROVINCES.index(province)
    title = [["BẢNG TỰ CHẤM ĐIỂM THI ĐUA", ACROSS, ACROSS, ACROSS], [""]]
    header = ["TT", "Nội dung", "Điểm tối đa", ("Điểm tự chấm", "Đơn vị tự chấm")[number % 2]]
    rows = [*title, header, *_criteria_rows(points), [""], ["", "NGƯỜI LẬP BIỂU", "GIÁM ĐỐC"]]
    if number % 2:
        return upload(f"Tự chấm {province}.xlsx", xlsx(rows))
    return upload(f"Phu luc ({number}).xlsx", xlsx([[unit_name(province).upper()], *rows]))
