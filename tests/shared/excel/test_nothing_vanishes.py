"""Whatever somebody filled in is read, or named with its place; and the cell that is blamed is the guilty one."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.shared.excel.workbooks import (
    FIRST,
    column_of,
    edited,
    found,
    score_sheet,
    sheet_of,
    with_rows,
)
from thidua.contracts import units as u
from thidua.excel.checking import check
from thidua.excel.evidence import beside
from thidua.excel.template import HEADING_ROW

REPORT = {
    "Đơn vị": "LCA",
    "Kỳ báo cáo": "Cả năm",
    "Chỉ tiêu": "Tỷ lệ gia đình đạt chuẩn văn hóa",
    "Số liệu": 82.5,
}
RESULT = {
    "Chỉ tiêu": "Tỷ lệ gia đình đạt chuẩn văn hóa",
    "Kết quả": 82.5,
    "Tính đến ngày": "21/11/2020",
}


def renamed(old: str, new: str, kind: Any = "tu-cham") -> Callable[[Any], None]:
    def rename(book: Any) -> None:
        sheet = sheet_of(book, kind)
        sheet.cell(HEADING_ROW, column_of(sheet, old)).value = new

    return rename


def test_a_heading_may_have_its_measure_beside_it() -> None:
    raw = edited(
        with_rows("bao-cao", [REPORT], "LCA"), renamed("Số liệu", "Số liệu (%)", "bao-cao")
    )
    [draft] = check(raw).drafts
    assert draft.told.data["figures"] == {"gia-dinh-van-hoa": "82.5"}


def test_a_renamed_column_is_blamed_and_not_the_rows_that_miss_it() -> None:
    report = check(edited(score_sheet(), renamed("Giải trình", "Ghi chú")))
    assert found(report) == [("HEADING_UNKNOWN", "I3")]
    assert report.faults[0].expected == "“Giải trình”"


def test_a_deleted_column_is_blamed_and_not_the_rows_that_miss_it() -> None:
    def delete(book: Any) -> None:
        sheet = sheet_of(book, "ket-qua")
        sheet.delete_cols(column_of(sheet, "Chỉ tiêu"), 2)

    [fault] = check(edited(with_rows("ket-qua", [RESULT], "LCA"), delete)).faults
    assert (fault.code, fault.expected) == ("HEADING_MISSING", "Chỉ tiêu")


def test_a_column_of_ones_own_is_not_read_and_this_is_said() -> None:
    def add(book: Any) -> None:
        sheet = sheet_of(book, "tu-cham")
        sheet.cell(HEADING_ROW, 12).value = "Người làm"
        sheet.cell(FIRST, 12).value = "phòng Văn hóa"
        book.create_sheet("Nháp")["A1"] = "để sau"

    report = check(edited(score_sheet(), add))
    assert found(report) == []
    assert report.unread == ("trang “Nháp”", "trang “Tự chấm điểm”, cột L “Người làm”")


def copied(name: str, state: str = "visible", **changes: Any) -> Callable[[Any], None]:
    """A second sheet like the first, with other values in its first row."""

    def copy(book: Any) -> None:
        sheet = sheet_of(book, "ket-qua")
        other = book.copy_worksheet(sheet)
        other.title, other.sheet_state = name, state
        for heading, value in changes.items():
            other.cell(FIRST, column_of(sheet, heading)).value = value

    return copy


def test_every_sheet_that_is_filled_in_is_read() -> None:
    raw = edited(
        with_rows("ket-qua", [RESULT], "LCA"), copied("Phòng", **{"Tính đến ngày": "30/6/2020"})
    )
    report = check(raw)
    assert [(draft.sheet, draft.told.data["as_of"]) for draft in report.drafts] == [
        ("Kết quả chỉ tiêu", "2020-11-21"), ("Phòng", "2020-06-30"),
    ]  # fmt: skip
    [fault] = check(edited(with_rows("ket-qua", [RESULT], "LCA"), copied("Phòng"))).faults
    assert (fault.code, fault.sheet) == ("OVERLAP", "Phòng")
    assert "trang “Kết quả chỉ tiêu”" in fault.expected


def test_a_hidden_sheet_that_is_filled_in_is_named_and_an_empty_one_is_nothing() -> None:
    filled = with_rows("ket-qua", [RESULT], "LCA")
    [fault] = check(edited(filled, copied("Bản nháp", "hidden"))).faults
    assert (fault.code, fault.sheet) == ("SHEET_HIDDEN", "Bản nháp")
    empty = dict.fromkeys(("Kết quả", "Tính đến ngày"))
    assert found(check(edited(filled, copied("Bản nháp", "hidden", **empty)))) == []


@pytest.mark.parametrize("number", ["({})", "{}"])
def test_numbers_under_the_headings_are_no_figures(number: str) -> None:
    def number_columns(book: Any) -> None:
        sheet = sheet_of(book, "tu-cham")
        sheet.insert_rows(FIRST)
        for at in range(1, 11):
            sheet.cell(FIRST, at).value = number.format(at)

    report = check(edited(score_sheet(), number_columns))
    assert found(report) == []
    assert report.drafts[0].rows[0] == FIRST + 1


def test_a_file_of_evidence_is_named_and_its_hash_and_size_are_found(tmp_path: Path) -> None:
    (tmp_path / "Báo cáo năm.docx").write_bytes(b"abc")
    raw = with_rows("bao-cao", [{**REPORT, "Tệp minh chứng": "C:\\Lan\\báo cáo năm.docx"}], "LCA")
    [draft] = check(raw, files=beside(tmp_path / "a.xlsx")).drafts
    assert isinstance(draft.data, u.ReportSubmittedV2)
    [file] = draft.data.evidence
    assert (file.name, file.bytes, file.sha256[:8]) == ("báo cáo năm.docx", 3, "ba7816bf")
    assert found(check(raw)) == [("FILE_NOT_FOUND", f"I{FIRST}")]

    note = {"Giải trình": None, "Minh chứng": "Báo cáo năm.docx"}
    [scores] = check(score_sheet({4: note}), files=beside(tmp_path / "a.xlsx")).drafts
    assert isinstance(scores.data, u.ScoreSheetSubmitted)
    assert scores.data.marks[4].evidence == (file.sha256,)
