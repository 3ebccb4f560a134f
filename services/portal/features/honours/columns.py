"""The columns of a staff workbook. A heading names a field, and may add a year and a title, class or level."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from services.portal.core.tables.headers import (
    NUMBER,
    ColumnSpec,
    assign_columns,
    ignored_columns,
)
from services.portal.features.honours.spellings import CLASSES, YEAR, spellings
from thidua.excel._layout import normalise_words
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.core.tables.tables import Table
    from thidua.contracts.units import HonourRulesSet


def _yearly(key: str, vi: str, en: str, headings: str, unlike: str = "") -> ColumnSpec:
    return ColumnSpec(key, Word(vi, en), headings, unlike=unlike, repeats=True)


# fmt: off
# Any of the three keys that start with "name" identifies a row.
NAME: Final = ColumnSpec(
    "name",
    Word("Họ và tên", "Name"),
    "ho va ten, ho ten, ten, ten can bo, ca nhan, ten ca nhan, tac gia, ten tac gia, chu nhiem, nguoi duoc khen, nguoi thuc hien, can bo",
    required=True,
    is_main=True,
)
CODE: Final = ColumnSpec(
    "name/code",
    Word("Mã cán bộ", "Staff code"),
    "ma, ma so, ma can bo, ma cb, ma nv, ma nhan vien, ma cc, ma vc, ma ccvc, ma cbcc, ma cbccvc, ma cong chuc, ma vien chuc, ma nhan su, so hieu, ma gv, msnv, mscb",
    is_main=True,
)
DIVISION: Final = ColumnSpec(
    "name/division",
    Word("Phòng, ban", "Division"),
    "tap the, ten tap the, phong ban, phong, ten phong, don vi, ten don vi, don vi cong tac, bo phan, to, to chuyen mon, khoa",
    is_main=True,
)
SURNAME: Final = ColumnSpec("surname", Word("Họ, tên đệm", "Family name"), "ho, ho dem, ho lot, ho va ten dem, ho va chu lot, ho ten dem")
SEX: Final = _yearly("sex", "Giới tính", "Sex", "gioi tinh, gioi, phai, gt, nam nu")
BIRTH: Final = ColumnSpec("birth", Word("Ngày sinh", "Birth date"), "ngay sinh, nam sinh, ngay thang nam sinh, sinh ngay")
POST: Final = ColumnSpec("post", Word("Chức vụ", "Post"), "chuc vu, chuc danh, vi tri viec lam")
SINCE: Final = ColumnSpec(
    "since",
    Word("Năm vào ngành", "Start of service"),
    "nam vao nganh, vao nganh, ngay tuyen dung, tuyen dung, bat dau cong tac, ngay vao lam",
)
SERVICE: Final = ColumnSpec("service", Word("Số năm công tác", "Years of service"), "so nam cong tac, tham nien, thoi gian cong tac", unlike="phu cap")
ROW_YEAR: Final = ColumnSpec("year", Word("Năm", "Year"), "nam, nam hoc, nam xet, nam dat, nam cong nhan, nam khen thuong, nam danh gia, nam duoc tang", unlike="sinh")
CLASS: Final = _yearly("class", "Xếp loại", "Appraisal class", "xep loai, danh gia, phan loai, muc do hoan thanh, xl, kq danh gia", "dang vien")
TITLES: Final = _yearly(
    "titles", "Danh hiệu, khen thưởng đã có", "Earlier titles", "danh hieu, khen thuong, da duoc tang, thanh tich da dat, thi dua, dhtd",
    "phieu, xac nhan, y kien, ngoai le, de nghi, dang ky, quyet dinh",
)
INITIATIVES: Final = _yearly("initiatives", "Sáng kiến", "Initiatives", "sang kien, ten sang kien, de tai, giai phap, sk, skkn", "cap sang kien")
REACH: Final = _yearly("reach", "Cấp công nhận sáng kiến", "Level of the initiative", "cap, cap cong nhan, cap sang kien, pham vi, pham vi anh huong")
RESULT: Final = ColumnSpec("result", Word("Kết quả (được công nhận hay không)", "Result (recognised or not)"), "ket qua, tinh trang, ket qua cong nhan")
DISCIPLINED: Final = _yearly("disciplined", "Kỷ luật", "Disciplined", "ky luat, ki luat")
HOLD: Final = _yearly("hold", "Tạm dừng xét", "On hold", "tam dung, tam hoan, chua xet, tam dinh chi")
VOTES: Final = _yearly("votes", "Số phiếu", "Votes", "so phieu, phieu, phieu bau, phieu dong y, phieu tan thanh", "tong so phieu, khong dong y")
ATTESTED: Final = _yearly("attested", "Xác nhận thành tích", "Attested", "xac nhan")
CHOICE: Final = _yearly("choice", "Ý kiến thủ trưởng", "The head's choice", "y kien thu truong")
REASON: Final = _yearly("reason", "Lý do ngoại lệ", "Reason for an exception", "ly do ngoai le")
REMARK: Final = _yearly("remark", "Ghi chú", "Remark", "ghi chu")
_NOT_NEEDED: Final = ignored_columns(
    "other",
    Word("Không cần cho việc xét, không chép sang sổ", "Not needed, and not copied to the workbook"),
    "cccd, cmnd, so cccd, can cuoc, dinh danh, dien thoai, sdt, email, dia chi, que quan, noi o, dan toc, ton giao, trinh do, chuyen mon, "
    "ngach, ma ngach, bac luong, he so, phu cap, dang vien, so quyet dinh, quyet dinh, so qd, ngay quyet dinh, ngay ky, co quan ban hanh, "
    "co quan khen, cap khen, tien thuong, ty le, tong so phieu, de nghi, dang ky",
)
# fmt: on
_FIXED: Final = (
    *(
        NUMBER,
        NAME,
        SURNAME,
        CODE,
        DIVISION,
        SEX,
        BIRTH,
        POST,
        SINCE,
        SERVICE,
        ROW_YEAR,
        INITIATIVES,
        REACH,
        RESULT,
    ),
    *(DISCIPLINED, HOLD, VOTES, ATTESTED, CHOICE, REASON, REMARK, _NOT_NEEDED),
)  # fmt: skip
_YEAR_WORDS: Final = re.compile(rf"(?i:năm(?: học)? )?{YEAR.pattern}(?: ?[-–] ?{YEAR.pattern})?")


def column_specs(rules: HonourRulesSet) -> tuple[ColumnSpec, ...]:
    """Return the fields of a workbook. A column may be headed by one title or one class, and have marks below."""
    titles = ", ".join(name for title in rules.titles for name in spellings(title))
    return (
        *_FIXED,
        CLASS._replace(headings=", ".join((CLASS.headings, *CLASSES))),
        TITLES._replace(headings=f"{TITLES.headings}, {titles}"),
    )


def assign_meanings(table: Table) -> None:
    """Match a table's headings again without their years, and apply what only their diacritics or cells show."""
    header = table.header
    if not any(header.levels):
        return
    plain = [
        tuple(filter(None, (_YEAR_WORDS.sub("", text).strip(" -–,()") for text in texts)))
        for texts in header.levels
    ]
    assigned = assign_columns(plain, list(table.fields.values()))
    table.meanings = {column: key for column, (key, _) in assigned.items()}
    for column, texts in enumerate(header.levels):
        # Without diacritics, "nam" (male) is "năm" (year).
        if texts and texts[-1].casefold() in {"nam", "nữ"}:
            table.meanings[column] = SEX.key
        elif table.meanings.get(column) in {None, RESULT.key} and _has_classes(
            table.texts.get(column, ())
        ):
            table.meanings[column] = CLASS.key
    for top, left, _, right in table.grid.merged:
        if top == header.top and right == left + 1 and table.meanings.get(left) == NAME.key:
            table.meanings |= {left: SURNAME.key, right: NAME.key}


def _has_classes(texts: Sequence[str]) -> bool:
    return sum(normalise_words(text) in CLASSES for text in texts) * 2 > len(texts)
