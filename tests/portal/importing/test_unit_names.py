"""A unit is recognised in a title or file name, in full, in short or by initials."""

import pytest

from services.portal.importing.unit_names import UnitMatcher
from thidua.excel.rules import Named


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("tu-cham-phuong-1.xlsx", "P1"),
        ("Tự chấm Phường 10", "P10"),
        ("UBND xã Tân Phú Đông", "TPD"),
        ("TanPhu.xlsx", "TP"),
        ("Phường 1 và Phường 10", None),
        ("bang diem.xlsx", None),
        ("Đơn vị: Sở KH&CN", "KH"),
        ("SKHCN_PL2_final (1).xlsx", "KH"),
        ("BC tong ket KHCN.docx", "KH"),
        ("Phường 1 Kính gửi: Sở Khoa học và Công nghệ", "P1"),
        ("STP.xlsx", None),
        ("SYT.xlsx", "YT"),
        ("UBND xã An Lạc", None),
    ],
)
def test_a_workbook_belongs_to_the_only_unit_that_it_names(text, expected):
    names = {"P1": "Phường 1", "P10": "Phường 10", "TP": "Tân Phú", "TPD": "Tân Phú Đông"}
    names |= {"KH": "Sở Khoa học và Công nghệ", "S1": "Sở Tư pháp", "S2": "Sở Thực phẩm"}
    names |= {"YT": "Sở Y tế", "X1": "Xã An Ninh"}
    named = UnitMatcher([Named(code=code, name=name) for code, name in names.items()]).within(
        [text]
    )
    assert (named.pop() if len(named) == 1 else None) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Huế", "A"),
        ("TP. Huế", "A"),
        ("Sở TC Huế", "A"),
        ("Sở TC Hà Tĩnh", "B"),
        ("Hà Tĩnh (Cụm trưởng)", "B"),
        ("Sở XD Hà Tĩnh", None),
        ("Sơn La", None),
    ],
)
def test_a_heading_may_name_a_unit_by_its_place(text, expected):
    names = {"A": "Sở Tài chính thành phố Huế", "B": "Sở Tài chính tỉnh Hà Tĩnh"}
    names |= {"C": "Sở Y tế tỉnh Sơn La", "D": "Công an tỉnh Sơn La"}
    matcher = UnitMatcher([Named(code=code, name=name) for code, name in names.items()])
    assert matcher.whole(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("BV Phổi", "P"),
        ("BV Sản Nhi", "SN"),
        ("BVĐK tỉnh", "DK"),
        ("BVĐKKV Yên Lâm", "YL"),
        ("BVĐK Yên Lâm", "YL"),
        ("THPT Lê Lợi", "LL"),
        ("UBND xã An Ninh", "AN"),
        ("Xã AN", "AN"),
        ("Xã An", None),
        ("XÃ AN", None),
        ("TTYT Hòa An", None),
        ("BV Phổi cũ", None),
        ("BV Mắt", None),
        ("", None),
    ],
)
def test_usual_abbreviations_name_the_only_unit_that_fits(text, expected):
    names = {
        "P": "Bệnh viện Phổi",
        "SN": "Bệnh viện Sản - Nhi",
        "DK": "Bệnh viện Đa khoa tỉnh Sơn Hà",
        "YL": "Bệnh viện Đa khoa khu vực Yên Lâm",
        "LL": "Trường Trung học phổ thông Lê Lợi",
        "AN": "Xã An Ninh",
        "H1": "Trung tâm Y tế khu vực Hòa An",
        "H2": "Trung tâm Y tế huyện Hòa An",
    }
    matcher = UnitMatcher([Named(code=code, name=name) for code, name in names.items()])
    assert matcher.whole(text) == expected
