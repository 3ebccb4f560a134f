"""The files that a cluster's secretary has at hand: a unit list, a scoring table and a consolidated sheet. All are invented."""

from decimal import Decimal

from tests.portal.support.table_files import ACROSS, DOWN, SIGNATURES, docx, xlsx

AUTHORITY = "Ủy ban nhân dân tỉnh Hải Vân"
CLUSTER = "Khối thi đua các sở, ngành kinh tế"
LETTERHEAD = [
    [
        f"UBND TỈNH HẢI VÂN¶{CLUSTER.upper()}",
        "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM¶Độc lập - Tự do - Hạnh phúc",
    ]
]
UNITS = (
    "Sở Tài chính",
    "Sở Công Thương",
    "Sở Xây dựng",
    "Sở Nông nghiệp và Môi trường",
    "Sở Khoa học và Công nghệ",
    "Ban Quản lý Khu kinh tế tỉnh",
    "Ban Quản lý dự án đầu tư xây dựng tỉnh",
    "Trung tâm Xúc tiến đầu tư, thương mại và du lịch tỉnh",
    "Quỹ Đầu tư phát triển tỉnh",
    "Công ty Khai thác công trình thủy lợi tỉnh",
)
SECTIONS = {
    ("I", "NHIỆM VỤ CHÍNH TRỊ"): {
        "Hoàn thành chương trình công tác năm, không có nhiệm vụ quá hạn": 300,
        "Giải ngân vốn đầu tư công": 150,
        "Cải cách hành chính, chuyển đổi số": 100,
    },
    ("II", "XÂY DỰNG TỔ CHỨC"): {"Xây dựng Đảng, đoàn thể": 120, "Quy chế dân chủ ở cơ sở": 80},
    ("III", "CÔNG TÁC THI ĐUA"): {"Phát động phong trào": 140, "Chế độ thông tin, báo cáo": 60},
    ("IV", "ĐIỂM THƯỞNG"): {"Có mô hình mới được công nhận": 30, "Được khen thưởng chuyên đề": 20},
}
_LOST = dict(zip(UNITS, (4, 2, 7, 9, 5, 12, 8, 14, 11, 16), strict=True))
"""The half points that each unit loses on every criterion."""


def upload(name, content):
    return {"name": name, "mimeType": "application/octet-stream", "buffer": content}


def points(unit, maximum):
    """Return a unit's self-assessed and agreed points on a criterion. The cluster takes 3 points off the largest."""
    own = maximum - Decimal(_LOST[unit]) / 2
    return own, own - 3 * (maximum == 300)


def total(unit, column=1):
    return sum(points(unit, most)[column] for rows in SECTIONS.values() for most in rows.values())


RANKING = sorted(UNITS, key=total, reverse=True)


def unit_list():
    notes = ("Khối trưởng", "Khối phó", *[""] * len(UNITS))
    rows = [["STT", "Tên cơ quan, đơn vị", "Ghi chú"]]
    rows += [[str(index + 1), unit, notes[index]] for index, unit in enumerate(UNITS)]
    title = f"DANH SÁCH¶Các đơn vị thành viên {CLUSTER}"
    return upload(
        "Danh sách khối.docx",
        docx(LETTERHEAD, title, [*rows, ["Tổng cộng: 10 đơn vị", ACROSS, ACROSS]], SIGNATURES),
    )


def _criteria_rows(units):
    def scores(maxima):
        return [
            str(sum(points(unit, most)[column] for most in maxima))
            for unit in units
            for column in (0, 1)
        ]

    rows = []
    for heading, criteria in SECTIONS.items():
        rows.append([*heading, str(sum(criteria.values())), *scores(criteria.values())])
        rows += [
            [str(n), name, str(most), *scores([most])]
            for n, (name, most) in enumerate(criteria.items(), 1)
        ]
    return [
        *rows,
        [
            "",
            "TỔNG CỘNG",
            "1000",
            *(str(total(unit, column)) for unit in units for column in (0, 1)),
        ],
    ]


def scoring_table(year):
    rows = [["TT", "Nội dung tiêu chí", "Điểm chuẩn"], *_criteria_rows(())]
    return upload(
        "Bảng tiêu chí.docx",
        docx(LETTERHEAD, f"BẢNG TIÊU CHÍ, THANG ĐIỂM THI ĐUA NĂM {year}", rows, SIGNATURES),
    )


def consolidated_sheet(year):
    rows = [
        [f"BẢNG TỔNG HỢP ĐIỂM THI ĐUA NĂM {year}", ACROSS, ACROSS],
        [""],
        [
            "TT",
            "Nội dung tiêu chí",
            "Điểm chuẩn",
            *(text for unit in UNITS for text in (unit, ACROSS)),
        ],
        [DOWN, DOWN, DOWN, *["Tự chấm", "Khối chấm"] * len(UNITS)],
        *_criteria_rows(UNITS),
        [
            "",
            "Xếp hạng",
            "",
            *(text for unit in UNITS for text in ("", str(RANKING.index(unit) + 1))),
        ],
    ]
    return upload("Tổng hợp điểm.xlsx", xlsx(rows))
