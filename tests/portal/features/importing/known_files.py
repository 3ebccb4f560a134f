"""Tables that the importer reads without a question, each with its reader."""

from dataclasses import asdict

from services.portal.features.importing import awards
from services.portal.features.rulebook.honour_rules import honour_template
from services.portal.staff_honours.reading import Reading, find_staff_tables
from tests.portal.support.imports import (
    account_of,
    read_criteria,
    read_scores,
    read_units,
    registry_with,
    table_of,
    targets_of,
)
from tests.portal.support.table_files import pasted, rows_of

RULES = honour_template("AA", 2026)
CRITERIA = """TT|Nội dung|Điểm chuẩn|Hướng dẫn chấm
I|Nhiệm vụ chính trị|100
1|Thu ngân sách|60 điểm|Thiếu thì trừ
2|Cải cách hành chính|Tối đa 40
II|Điểm thưởng|10
|Tổng cộng|110"""


def staff(account):
    records = Reading(account, find_staff_tables(account, RULES), RULES, 2026).records
    return [asdict(record) for record in records.values()]


def units(account):
    found = read_units(account)
    return [unit._replace(cell=None) for unit in found.units], found.clusters


def listed_awards(account):
    found = awards.read_awards(account, registry_with(XA="Xã An", BV="Bệnh viện Phổi"))
    return [award._replace(cell=None) for award in found]


TABLE = table_of(read_criteria(account_of(pasted(rows_of(CRITERIA)))))


def scores(account):
    return read_scores(account, TABLE)


FILES = {
    "staff in columns": (
        staff,
        """STT|Mã CB|Họ và tên|Giới tính|Ngày sinh|Chức vụ|Khoa/phòng|Thời gian công tác|Xếp loại năm 2026|Khen thưởng đã có|Sáng kiến 2026|Kỷ luật|Số phiếu CSTĐCS|Tạm dừng xét
        1|007|Lê Văn An|Nam|05/03/1980|Kế toán|Phòng Dược|18 tháng|Hoàn thành tốt|CSTĐCS năm học 2024-2025|2 cấp tỉnh|Khiển trách năm 2024|8/9|x
        2|008|Hồ Thị Bé|Nữ|1985|Văn thư|Phòng Dược|12|HTXSNV|LĐTT 2024, 2025; Kỷ niệm chương|x|Không|7|Không""",
    ),
    "staff under years": (
        staff,
        """TT|Họ tên|Năm sinh||Năm vào ngành|Năm học 2024-2025|||Xếp loại 2026|
        ||Nam|Nữ||Xếp loại|LĐTT|Sáng kiến|HTXSNV|HTTNV
        1|Tô Văn An|1980||09/2005|Tốt|x|Số hóa hồ sơ lưu trữ (cấp cơ sở)|x|
        2|Lê Thị Bé||2/3/1985|2010|HTNV||1||x""",
    ),
    "staff in short forms": (
        staff,
        """TT|Họ tên|CV|XLVC 2025|Xếp loại CL 2026|LĐTT|Khen cao|Danh hiệu 2025|SK/ĐT|Vi phạm, kỷ luật
        1|BS. Tô Văn An|Kế toán|HT tốt NV|HTT (Đảng viên: HTXS)|2022; 23|BK NH 21-22|Không xét CSTĐCS|Có, không đạt|KL 2024
        2|Lê Thị Bé|Văn thư|Chưa đánh giá|HTXS|2022.2023|BK 2020|Cắt thi đua|C (cấp TP)|Không""",
    ),
    "staff by year": (
        staff,
        """Mã|Họ tên|Năm|Danh hiệu|Cấp
        1|Lê Văn An|2024|Chiến sĩ thi đua|Tỉnh
        1|Lê Văn An|2024-2025|Chiến sĩ thi đua|Cấp cơ sở""",
    ),
    "initiatives": (
        staff,
        """Mã|Tác giả|Tên sáng kiến|Năm công nhận|Cấp công nhận|Kết quả
        1|Lê Văn An|Số hóa hồ sơ|2025|Cấp tỉnh|Đạt
        2|Hồ Thị Bé|Một cửa điện tử|2026|Cơ sở|Được công nhận""",
    ),
    "units": (
        units,
        """STT|Tên đơn vị|Mã đơn vị|Tên viết tắt|Ghi chú
        I|Cụm thi đua số 1
        1|Sở Nội vụ|NV|Nội vụ|Cụm trưởng
        2|Sở Tài chính (Cụm phó)|TC|Tài chính
        II|Khối các xã (gồm 1 đơn vị)
        1|Xã An|XA|An""",
    ),
    "units with crosses": (
        units,
        "TT|Đơn vị|Cụm 1|Cụm 2|Cụm trưởng\n1|Xã An|x||x\n2|Xã Ba||x|",
    ),
    "units beside their cluster": (
        units,
        "TT|Cụm thi đua|Thành viên|Số đơn vị\n1|Cụm số 1 năm 2026|Xã An; Xã Ba|2",
    ),
    "criteria": (read_criteria, CRITERIA),
    "scores of one unit": (
        scores,
        """Sở Tài chính
        TT|Nội dung|Điểm chuẩn|Tự chấm|Khối chấm
        I|Nhiệm vụ chính trị
        1|Thu ngân sách|60|55|54,5
        2|Cải cách hành chính|40|38 điểm|37/40
        II|Điểm thưởng|10|2|1""",
    ),
    "scores by unit": (
        scores,
        """TT|Nội dung|Điểm chuẩn|Sở Tài chính||Sở XD|
        |||Tự chấm|Khối chấm|Tự chấm|Khối chấm
        1|Thu ngân sách|60|55|54|53|52
        2|Cải cách hành chính|40|39|38|37|36""",
    ),
    "scores across": (
        scores,
        """TT|Đơn vị|Bên chấm|1. Thu ngân sách|2. Cải cách hành chính|Điểm thưởng
        1|Sở Tài chính|Tự chấm|55|39|2
        2|Sở Xây dựng|Cụm chấm|54|38|1""",
    ),
    "targets": (
        targets_of,
        """TT|Chỉ tiêu|Đơn vị tính|Mức phấn đấu|Áp dụng cho
        1|Thu ngân sách|đồng|1,5 triệu|Sở Tài chính
        2|Hồ sơ chờ|%|không quá 3%|Sở Xây dựng""",
    ),
    "targets by unit": (
        targets_of,
        "TT|Chỉ tiêu|ĐVT|Sở Tài chính|Sở Xây dựng\n1|Sáng kiến|lượt|≥ 5|từ 7 trở lên",
    ),
    "awards in rows": (
        listed_awards,
        """STT|Đơn vị|Năm|Danh hiệu|Số quyết định|Ngày quyết định|Cấp khen thưởng
        1|Xã An|2023|Cờ thi đua|12/QĐ-UBND|15/01/2024|UBND tỉnh
        2|BV Phổi|Năm học 2023-2024|Bằng khen|13/QĐ-UBND|15/08/2024|Bộ Y tế""",
    ),
    "awards under years": (
        listed_awards,
        "Đơn vị|Năm 2022||Năm 2023|\n|Danh hiệu|Số QĐ|Danh hiệu|Số QĐ\nXã An|Cờ thi đua|1/QĐ|Bằng khen|2/QĐ",
    ),
    "crosses under awards": (
        listed_awards,
        "Năm 2023\nTT|Đơn vị|Cờ thi đua|Bằng khen\n1|Xã An|x|2021, 2022",
    ),
}
