"""The workbook that the office keeps: its register, the details of the decision, and the frozen sheets."""

import io
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import chain, count
from typing import Any, Final

lazy import xlsxwriter  # keeps office libraries out of startup

from services.portal.importing.answers import digest
from services.portal.staff_honours import columns
from services.portal.staff_honours.spellings import CLASS_NAMES, LEVEL_NAMES, PROPOSED, UNKNOWN
from thidua.honours.records import UNDATED, Entry, Record
from thidua.words.codes import WORDS
from thidua.words.years import CALENDAR, YearKind
lazy from thidua.honours.frozen import FrozenSheet

DETAILS_TITLE: Final = "Thông tin của lần xét"
_CLASSES: Final = {code: word.vi for code, word in CLASS_NAMES.items() if code != UNKNOWN}
_SPARE_ROWS: Final = 300
_GUIDE: Final = (
    "Hướng dẫn: sổ theo dõi thi đua cá nhân, tập thể",
    "Tệp này là sổ của cơ quan; máy chủ không giữ bản nào. Hãy lưu ở nơi an toàn, và dùng lại cho năm sau.",
    "Mỗi người một dòng. Thêm dòng cho người mới, xóa dòng của người đã nghỉ, thêm cột “Xếp loại”, “Sáng kiến” cho năm mới.",
    "Xếp loại: để trống nếu chưa rõ; chọn “Không xếp loại” nếu năm đó không được đánh giá.",
    "Danh hiệu: ghi tên hoặc viết tắt, cách nhau bằng dấu chấm phẩy. Để trống là không có; ghi “?” nếu chưa rõ.",
    "“đề nghị BK” là đã trình cấp trên. Khi có kết quả: được tặng thì xóa hai chữ “đề nghị”, không được thì xóa cả.",
    "Sáng kiến: ghi cấp công nhận của từng sáng kiến (cấp cơ sở, cấp tỉnh, cấp toàn quốc). Kỷ luật: ghi hình thức (khiển trách, cảnh cáo…), hoặc x nếu chưa rõ. Tạm dừng xét: đánh dấu x.",
    "Không sửa, không xóa các trang “Chốt”: đó là bản duy nhất để đối chiếu với quyết định đã ký và để ra quyết định tiếp theo trong năm. Hai cột cuối của trang đó là mã do máy tạo để phát hiện sửa đổi.",
    "Muốn xóa một người: xóa dòng ở trang “Cá nhân”; ở mỗi trang “Chốt”, xóa nội dung các cột B đến F của dòng đó và giữ lại mã băm.",
)
_Column = tuple[str, int, "Callable[[Record], str | int]"]
"""A heading, a width, and the function that gives a record's cell."""


def names_line(names: Iterable[str]) -> str:
    """Return the line by which a reader knows that these *names* were checked once, and have not changed since."""
    return f"Mã của danh sách, do máy tạo: {digest(sorted(names))}"


def write_workbook(
    records: Sequence[Record],
    year: int,
    details: Mapping[str, str],
    frozen: Sequence[FrozenSheet],
    *,
    is_final: bool = False,
    kind: YearKind = CALENDAR,
) -> bytes:
    """Return the workbook of *year*; a final one also has empty columns for the next. Every text is written as text."""
    buffer = io.BytesIO()
    book = xlsxwriter.Workbook(buffer, {"in_memory": True})
    head = book.add_format(
        {"bold": True, "text_wrap": True, "valign": "vcenter", "bg_color": "#F0EEE9", "border": 1}
    )
    text = book.add_format({"num_format": "@"})

    def add_sheet(name: str, widths: Sequence[int], rows: Sequence[Sequence[str | int]]) -> Any:
        sheet = book.add_worksheet(name)
        for column, width in enumerate(widths):
            sheet.set_column(column, column, width, text)
        for row, cells in enumerate(rows):
            for column, value in enumerate(cells):
                if isinstance(value, int):
                    sheet.write_number(row, column, value)
                elif value:
                    sheet.write_string(row, column, value, text if row else head)
        return sheet

    for name, recipient in (("Cá nhân", "individual"), ("Tập thể", "division")):
        own = [record for record in records if record.recipient == recipient]
        layout = [
            *_columns(own, year, year + is_final, kind, is_person=recipient == "individual"),
            *_columns_of_entries(own, year, kind),
        ]
        rows: list[Sequence[str | int]] = [
            [heading for heading, _, _ in layout],
            *([cell(r) for _, _, cell in layout] for r in own),
        ]
        sheet = add_sheet(name, [width for _, width, _ in layout], rows)
        sheet.freeze_panes(1, 1 + (recipient == "individual"))
        sheet.set_row(0, 32)
        for column, (heading, _, _) in enumerate(layout):
            if heading.startswith(columns.CLASS.label.vi):
                choices = {
                    "validate": "list",
                    "source": list(_CLASSES.values())[::-1],
                    "show_error": False,
                }
                sheet.data_validation(1, column, len(rows) + _SPARE_ROWS, column, choices)
    if details:
        add_sheet("Thông tin", (34, 60), [(DETAILS_TITLE,), *details.items()])
    checked = [names_line(record.name for record in records)] if records else []
    add_sheet("Hướng dẫn", (130,), [(line,) for line in (*_GUIDE, *checked)])
    for each in frozen:
        # A file in another format may name its sheets in ways that Excel does not allow.
        stem = re.sub(r"[\[\]:*?/\\']", "", each.name)[:24] or "Chốt"
        taken = {sheet.name.lower() for sheet in book.worksheets()}
        names = chain([stem], (f"{stem} ({number})" for number in count(2)))
        name = next(name for name in names if name.lower() not in taken)
        add_sheet(name, (6, 10, 28, 24, 60, 26, 48), each.lines).freeze_panes(1, 0)
    book.close()
    return buffer.getvalue()


def _columns(
    records: Sequence[Record], decided_year: int, last_year: int, kind: YearKind, *, is_person: bool
) -> Iterator[_Column]:
    if is_person:
        yield "Mã cán bộ", 10, lambda record: record.code
        yield "Họ và tên", 26, lambda record: record.name
        yield "Giới tính", 7, lambda record: {"male": "Nam", "female": "Nữ"}.get(record.sex, "")
        yield "Ngày sinh", 12, lambda record: record.birth
        yield "Chức vụ", 18, lambda record: record.post
        yield "Phòng, ban", 26, lambda record: record.division
        yield "Năm vào ngành", 9, lambda record: record.since or ""
    else:
        yield "Tập thể", 34, lambda record: record.name
    yield f"Tạm dừng xét {kind.span(decided_year)}", 9, lambda record: "x" * record.on_hold
    if last_year != decided_year:
        yield f"Tạm dừng xét {kind.span(last_year)}", 9, lambda _: ""
    yield "Đã được tặng", 14, lambda record: "; ".join(record.titles.get(UNDATED, ()))
    known = years_of(records)
    for year in sorted({*known, last_year, *(() if records else (last_year - 2, last_year - 1))}):
        yield from _columns_of_year(
            records, year, kind, is_open=year == last_year, is_person=is_person
        )


def years_of(records: Iterable[Record]) -> set[int]:
    """Return the years about which any of *records* says something."""
    return {
        year
        for record in records
        for history in (record.classes, record.titles, record.initiatives, record.disciplined)
        for year in history
    } - {UNDATED}


def discipline_text(year: int, record: Record) -> str:
    """Return the name of a year's sanction, or a mark if its severity is unknown."""
    if year in record.sanctions:
        return WORDS["sanction"][record.sanctions[year]].vi
    return "x" if year in record.disciplined else ""


def class_text(year: int, record: Record) -> str:
    return _CLASSES.get(record.classes.get(year, ""), "")


def titles_text(year: int, record: Record) -> str:
    proposed = [f"{PROPOSED} {short}" for short in record.proposed.get(year, ())]
    return _history(
        year, record, [*record.titles[year], *proposed] if year in record.titles else None
    )


def initiatives_text(year: int, record: Record) -> str:
    reaches = record.initiatives.get(year)
    return _history(year, record, reaches and [LEVEL_NAMES[reach] for reach in reaches])


def _history(year: int, record: Record, items: Sequence[str] | None) -> str:
    # A blank is read as "none" only beside a known class.
    if year in record.classes:
        return UNKNOWN if items is None else "; ".join(items)
    return "" if items is None else "; ".join(items) or "-"


def _columns_of_year(
    records: Sequence[Record], year: int, kind: YearKind, *, is_open: bool, is_person: bool
) -> Iterator[_Column]:
    if is_open or not records or any(year in record.classes for record in records):
        yield f"Xếp loại {kind.span(year)}", 20, partial(class_text, year)
    if any(year in record.initiatives for record in records) or (
        is_person and (is_open or not records)
    ):
        yield f"Sáng kiến {kind.span(year)}", 12, partial(initiatives_text, year)
    if is_open or any(year in record.disciplined for record in records):
        yield f"Kỷ luật {kind.span(year)}", 12, partial(discipline_text, year)
    if any(year in record.titles for record in records) or not (records or is_open):
        yield f"Danh hiệu {kind.span(year)}", 20, partial(titles_text, year)


def _columns_of_entries(records: Sequence[Record], year: int, kind: YearKind) -> Iterator[_Column]:
    for short in dict.fromkeys(short for record in records for short in record.entries):
        cells: Mapping[str, Callable[[Entry], str | int]] = {
            "Số phiếu": lambda entry: "" if entry.votes is None else entry.votes,
            "Xác nhận": lambda entry: "x" * entry.attested,
            "Ý kiến thủ trưởng": lambda entry: {"yes": "Tặng", "no": "Không tặng"}.get(
                entry.choice, ""
            ),
            "Lý do ngoại lệ": lambda entry: entry.reason,
        }
        for heading, of_entry in cells.items():
            cell = partial(_entry_cell, of_entry, short)
            if any(cell(record) != "" for record in records):
                yield f"{heading} {short} {kind.span(year)}", 12, cell


def _entry_cell(of_entry: Callable[[Entry], str | int], short: str, record: Record) -> str | int:
    return of_entry(record.entry(short))
