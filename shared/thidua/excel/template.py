"""Deterministic generation of workbooks with XlsxWriter: blank forms, and forms filled with recorded events."""

import io
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from typing import Any, Final

import xlsxwriter
from xlsxwriter.utility import xl_rowcol_to_cell

from thidua.contracts.base import format_points
from thidua.excel.columns import CODE_OF, Choice, Column, day, options
from thidua.excel.forms import (
    CHUNK,
    FORMS,
    GUIDE_SHEET,
    HEADING_ROW,
    MAGIC,
    RULES_SHEET,
    Form,
    looked_at,
    title_in,
)
from thidua.excel.records import Values, number_in_words
from thidua.excel.rules import Rules
from thidua.text import display_date

LISTS_SHEET: Final = "_danh_muc"
_CREATED_AT: Final = datetime(2020, 1, 1)  # noqa: DTZ001 - a constant file property, not a real time
_NUMERIC_CELL_LIMIT: Final = 10**15


@dataclass(slots=True)
class _WorkbookBuilder:
    """A workbook under construction, with its form, rules and cached formats."""

    book: Any
    form: Form
    rules: Rules
    formats: dict[str, Any] = field(default_factory=dict)
    lists: dict[Choice, tuple[str, str]] = field(default_factory=dict)
    """For each drop-down list, the defined name of its labels and the cell range of its codes."""

    def format(self, **properties: Any) -> Any:
        """Return the cell format with the given properties, creating it on first use."""
        key = repr(sorted(properties.items()))
        if key not in self.formats:
            wanted = {"font_name": "Times New Roman", "font_size": 12, **properties}
            self.formats[key] = self.book.add_format(wanted)
        return self.formats[key]


def template(rules: Rules) -> bytes:
    """Return a blank form, prefilled with the values that the cycle's rules determine."""
    form = FORMS[rules.kind]
    return filled(rules, form.listed(rules), spare=form.spare)


def filled(rules: Rules, rows: Iterable[Values], *, spare: int = 0) -> bytes:
    """Return a workbook that contains the given rows; the argument *spare* is the number of empty rows to add after them."""
    target = io.BytesIO()
    book = xlsxwriter.Workbook(target, {"in_memory": True, "strings_to_urls": False})
    book.set_properties({"title": FORMS[rules.kind].title, "created": _CREATED_AT})
    builder = _WorkbookBuilder(book, FORMS[rules.kind], rules)
    sheet = book.add_worksheet(builder.form.sheet)
    guide = book.add_worksheet(GUIDE_SHEET)
    _write_choice_lists(builder, book.add_worksheet(LISTS_SHEET))
    _write_rules_sheet(builder, book.add_worksheet(RULES_SHEET))
    _write_data_sheet(builder, sheet, list(rows), spare)
    _write_guide_sheet(builder, guide)
    book.close()
    return target.getvalue()


def _write_choice_lists(builder: _WorkbookBuilder, sheet: Any) -> None:
    at = 0
    for column in builder.form.columns:
        known = options(column.choice, builder.rules) if column.choice else {}
        if column.choice is None or column.choice in builder.lists or not known:
            continue
        for row, (code, name) in enumerate(known.items(), 1):
            sheet.write_string(row, at, name)
            sheet.write_string(row, at + 1, code)
        last = len(known)
        # Without a defined name, Excel moves a list on another sheet into an extension that openpyxl drops.
        name = f"ds_{column.choice}"
        builder.book.define_name(name, f"={_list_range(at, last)}")
        builder.lists[column.choice] = (name, _list_range(at + 1, last))
        at += 2
    sheet.very_hidden()


def _list_range(column: int, last: int) -> str:
    first, end = (
        xl_rowcol_to_cell(row, column, row_abs=True, col_abs=True) for row in (1, max(1, last))
    )
    return f"'{LISTS_SHEET}'!{first}:{end}"


def _write_rules_sheet(builder: _WorkbookBuilder, sheet: Any) -> None:
    document = builder.rules.model_dump_json()
    sheet.write_string(0, 0, MAGIC)
    for row, at in enumerate(range(0, len(document), CHUNK), 1):
        sheet.write_string(row, 0, document[at : at + CHUNK])
    sheet.very_hidden()


def _write_data_sheet(
    builder: _WorkbookBuilder, sheet: Any, rows: list[Values], spare: int
) -> None:
    title = builder.format(bold=True, font_size=14)
    sheet.write_string(0, 0, title_in(builder.form, builder.rules.subject), title)
    sheet.write_string(
        1, 0, f"Ô nền vàng: điền số liệu. Xem trang “{GUIDE_SHEET}”.", builder.format(italic=True)
    )
    head = builder.format(bold=True, text_wrap=True, valign="vcenter", border=1, bg_color="#D9E2F3")
    at = 0
    first, last = HEADING_ROW, HEADING_ROW + len(rows) + spare - 1
    for column in builder.form.columns:
        sheet.write_string(HEADING_ROW - 1, at, column.heading, head)
        sheet.set_column(at, at, column.width, None, {"hidden": column.hidden})
        for row in range(first, last + 1):
            values = rows[row - first] if row - first < len(rows) else {}
            _write_cell(builder, sheet, row, at, column, values)
        at += 1
        if column.choice is not None:
            _add_drop_down(builder, sheet, column, (first, at - 1, last))
            sheet.write_string(HEADING_ROW - 1, at, CODE_OF + column.heading, head)
            sheet.set_column(at, at, 12, None, {"hidden": True})
            for row in range(first, last + 1):
                values = rows[row - first] if row - first < len(rows) else {}
                _write_code_cell(builder, sheet, row, at, column, values.get(column.key, ""))
            at += 1
    sheet.freeze_panes(HEADING_ROW, 0)
    sheet.protect("", {"format_columns": True, "format_rows": True})
    sheet.set_landscape()
    sheet.set_paper(9)
    sheet.fit_to_pages(1, 0)
    sheet.repeat_rows(HEADING_ROW - 1)
    sheet.activate()


def _add_drop_down(
    builder: _WorkbookBuilder, sheet: Any, column: Column, area: tuple[int, int, int]
) -> None:
    first, at, last = area
    known = builder.lists.get(column.choice) if column.choice else None
    if known is None or column.fixed or last < first:
        return
    rule = {"validate": "list", "source": f"={known[0]}", "input_title": column.heading[:32]}
    rule |= {"input_message": column.guide[:255], "error_title": "Chưa có trong danh sách"}
    rule |= {"error_message": "Hãy chọn một giá trị trong danh sách thả xuống của ô này."}
    if column.open:
        rule["error_type"] = "information"
    sheet.data_validation(first, at, last, at, rule)


def _write_cell(
    builder: _WorkbookBuilder, sheet: Any, row: int, at: int, column: Column, values: Values
) -> None:
    value = values.get(column.key)
    if column.fixed and value is None:
        value = looked_at(builder.form, column.key, builder.rules, values)
    look: dict[str, Any] = {"border": 1, "valign": "top", "text_wrap": True}
    if not column.fixed:
        look |= {"locked": False, "bg_color": "#FFFBE6"}
    if column.read is day:
        # As text, a date stays as typed, even on a computer whose locale puts the month first.
        look["num_format"] = "@"
    style = builder.format(**look)
    match value:
        case None:
            sheet.write_blank(row, at, None, style)
        case Decimal() | int():
            _write_number(sheet, row, at, Decimal(value), style)
        case date():
            sheet.write_string(row, at, display_date(value), style)
        case tuple():
            sheet.write_string(row, at, ", ".join(value), style)
        case _ if column.choice is not None:
            known = options(column.choice, builder.rules)
            sheet.write_string(row, at, known.get(str(value), str(value)), style)
        case _:
            sheet.write_string(row, at, str(value), style)


def _write_number(sheet: Any, row: int, at: int, value: Decimal, style: Any) -> None:
    # A numeric cell stores 15 digits, so write longer numbers as text.
    if abs(value) < _NUMERIC_CELL_LIMIT:
        sheet.write_number(row, at, float(value), style)
    else:
        sheet.write_string(row, at, str(value), style)


def _write_code_cell(
    builder: _WorkbookBuilder, sheet: Any, row: int, at: int, column: Column, code: str
) -> None:
    label_cell = xl_rowcol_to_cell(row, at - 1)
    known = builder.lists.get(column.choice) if column.choice else None
    if column.fixed or known is None:
        sheet.write_string(row, at, code)
        return
    names, codes = known
    lookup = f"IFERROR(INDEX({codes},MATCH({label_cell},{names},0)),{label_cell})"
    sheet.write_formula(row, at, f'=IF({label_cell}="","",{lookup})', None, code)


def _write_guide_sheet(builder: _WorkbookBuilder, sheet: Any) -> None:
    rules = builder.rules
    title, bold = builder.format(bold=True, font_size=14), builder.format(bold=True, border=1)
    wrap = builder.format(text_wrap=True, valign="top", border=1)
    sheet.set_column(0, 0, 30)
    sheet.set_column(1, 1, 70)
    sheet.set_column(2, 2, 14)
    sheet.write_string(0, 0, f"Hướng dẫn: {builder.form.title}", title)
    lines = [
        ("Năm thi đua", rules.subject),
        ("Cách điền", f"Điền các ô nền vàng ở trang “{builder.form.sheet}”; chọn trong danh sách nếu ô có."),
        ("Dòng để trống", "Dòng chưa điền gì không được nộp."),
        ("Số", "19,5 hoặc 19.5; không ghi kèm chữ, dấu % hay dấu ngăn hàng nghìn."),
        ("Ngày", "26/10/2020 (ngày/tháng/năm)."),
        ("Chữ", "Unicode. Chữ TCVN3 (.VnTime) và VNI bị trả lại kèm tên ô."),
        ("Không làm", "Không đổi tên tiêu đề, không gộp ô, không xóa trang ẩn của mẫu."),
        ("Kiểm tra và nộp", "Trên Bàn làm việc: mở việc này, bấm “Điền bằng Excel”, chọn tệp; trang chỉ từng ô có lỗi. Hết lỗi thì ký và nộp ngay ở đó."),
        ("Bằng dòng lệnh", "thidua excel check TỆP.xlsx --marked TỆP-LỖI.xlsx, rồi thidua excel import TỆP.xlsx. Còn lỗi thì không dòng nào được gửi."),
    ]  # fmt: skip
    row = 2
    for name, instruction in lines:
        sheet.write_string(row, 0, name, bold)
        sheet.write_string(row, 1, instruction, wrap)
        row += 1
    row = _write_table(
        builder, sheet, row + 1, ("Cột", "Cách ghi", "Bắt buộc"),
        [
            (column.heading, column.guide, "có" if column.needed else "")
            for column in builder.form.columns if not column.hidden
        ],
    )  # fmt: skip
    if rules.kind == "tu-cham":
        head = ("Mã tiêu chí", "Tiêu chí", "Điểm tối đa")
        _write_table(builder, sheet, row + 1, head, list(_criterion_rows(rules)))
    sheet.protect()


def _criterion_rows(rules: Rules) -> Iterator[tuple[str, ...]]:
    """Yield the rows of the scoring table on the guide sheet, with sections and scoring guidance."""
    section = None
    for line in rules.criteria:
        if line.section != section:
            section = line.section
            yield "", section or "", ""
        notes = (
            line.name + (" (cần minh chứng)" if line.evidence else ""),
            line.guidance,
            line.target and f"Điểm theo tỷ lệ so với chỉ tiêu {number_in_words(line.target)}.",
            line.exempt and f"Không áp dụng cho: {', '.join(line.exempt)}.",
        )
        yield line.code, "\n".join(note for note in notes if note), format_points(line.maximum)


def _write_table(
    builder: _WorkbookBuilder,
    sheet: Any,
    row: int,
    head: tuple[str, ...],
    rows: list[tuple[str, ...]],
) -> int:
    wrap = builder.format(text_wrap=True, valign="top", border=1)
    for at, text in enumerate(head):
        sheet.write_string(row, at, text, builder.format(bold=True, border=1, bg_color="#D9E2F3"))
    for line in rows:
        row += 1
        for at, text in enumerate(line):
            sheet.write_string(row, at, text, wrap)
    return row + 1
