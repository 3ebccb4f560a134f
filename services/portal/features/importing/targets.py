"""The reader of a pledge's targets."""

import re
from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import zip_longest
from typing import Final, Literal

from services.portal.core.field_names import with_fields
from services.portal.features.importing.target_scopes import UNIT, Scopes
from services.portal.importing.account import BY_USER, REMARK, Account
from services.portal.importing.answers import TOTAL, digest
from services.portal.importing.cells import (
    Cell,
    CellError,
    Problem,
    format_number,
    is_none_mark,
)
from services.portal.importing.column_splits import split_columns
from services.portal.importing.finding import find_tables
from services.portal.importing.headers import (
    NUMBER,
    ColumnSpec,
    assign_columns,
    ignored_columns,
    keywords_of,
)
from services.portal.importing.heading_fields import fill_from_headings, offer_heading_fields
from services.portal.importing.numbering import split_number
from services.portal.importing.prose import NOTE_MARK
from services.portal.importing.tables import Row, Table, is_sheet, text_around
from services.portal.importing.unit_names import UnitMatcher
from services.portal.importing.values import unknown_words
from thidua.contracts.pass_fail import PASS_FAIL, means_pass
from thidua.contracts.pledges import TargetV2
from thidua.excel.faults import quoted
from thidua.excel.wording import comparable
from thidua.words.codes import Word
lazy from thidua.excel.rules import Named

NAME: Final = ColumnSpec(
    "name",
    Word("Tên chỉ tiêu", "Target"),
    "ten chi tieu, noi dung, noi dung chi tieu, chi tieu, chi tieu thi dua, noi dung thi dua, target",
    required=True,
    is_main=True,
)
MEASURE: Final = ColumnSpec(
    "measure",
    Word("Đơn vị tính", "Unit of measure"),
    "don vi tinh, dvt, don vi, measure",
    unlike="thuc hien, chu tri",
)
VALUE: Final = ColumnSpec(
    "value",
    Word("Mức phấn đấu", "Value"),
    "muc phan dau, phan dau, muc giao uoc, ke hoach, kh, muc dang ky, dang ky, chi tieu giao, muc tieu, so luong, gia tri, "
    "chi tieu, muc, value",
    unlike="thuc hien, ma",
    is_numeric=True,
)
_BOUNDS: Final = (
    ColumnSpec(
        "at-least",
        Word("Mức tối thiểu", "Minimum"),
        "toi thieu, it nhat",
        unlike="diem",
        is_numeric=True,
    ),
    ColumnSpec(
        "at-most",
        Word("Mức tối đa", "Maximum"),
        "toi da, khong qua, nhieu nhat",
        unlike="diem",
        is_numeric=True,
    ),
)
_SENSE: Final = ColumnSpec(
    "sense", Word("Ít nhất hay nhiều nhất", "Minimum or maximum"), "so sanh", unlike="ma"
)
_NOTE: Final = ignored_columns("note", REMARK, "ghi chu")
FIELDS: Final = (
    NUMBER._replace(headings="stt, tt, so tt, so thu tu, no"),
    NAME,
    MEASURE,
    VALUE,
    *_BOUNDS,
    _SENSE,
    UNIT,
    _NOTE,
    ignored_columns(
        "other",
        Word("Không thuộc chỉ tiêu", "Not part of a target"),
        "thuc hien, th, ket qua, ket qua thuc hien, thuc hien nam, uoc thuc hien, nam truoc, don vi thuc hien, don vi chu tri, co quan chu tri, thoi gian hoan thanh, thoi han, thoi gian thuc hien, du thao so, ma chi tieu, ma so sanh, ma tinh theo",
    ),
)

_HARMLESS: Final = "chi tieu, giao uoc, dang ky, ke hoach, phan dau, muc, giao, duoc giao, chu yeu, nhiem vu, don vi, ca nam, cum, khoi, dat"
_AT_MOST: Final = r"≤|<=?|không (?:vượt )?quá|tối đa|nhiều nhất|dưới|thấp hơn|nhỏ hơn|(?:hoặc )?ít hơn|trở xuống|(?:trở|đổ) lại|(?:giảm )?(?:xuống )?còn|at most"
_AT_LEAST: Final = r"≥|>=?|không (?:dưới|thấp hơn)|ít nhất|tối thiểu|trên|hơn|trở lên|at least"
_STRICT: Final = re.compile(r"[<>]|dưới|trên|(?:thấp |nhỏ |ít )?hơn", re.IGNORECASE)
_LIMIT: Final = re.compile(
    rf"\(?(?<!\w)(?:(?P<least>{_AT_LEAST})|{_AT_MOST})(?![^\W\d])\)?", re.IGNORECASE
)
_VALUE: Final = re.compile(
    r"(?:(?:đạt|từ)\s+)*(?P<number>-?\d(?:[\d., ]*\d)?)\s*(?:(?P<scale>nghìn tỷ|nghìn|ngàn|triệu|tỷ|tỉ)\b)?\s*"
    r"(?P<measure>[%‰]?(?:[^\W\d⁰¹²³⁴-⁹]|(?<=m)[²³]|[ /])*)",
    re.IGNORECASE,
)
_IN_BRACKETS: Final = re.compile(r"\(([^\d()]+)\)")
_POWERS: Final = {"nghìn": 3, "ngàn": 3, "triệu": 6, "tỷ": 9, "tỉ": 9, "nghìn tỷ": 12}
_SCALE: Final = re.compile(rf"\b(?:{'|'.join(_POWERS)})\b(?! (?:lệ|trọng|suất|số))|\btr\.? ?đ")
_LOWER: Final = re.compile(
    r"≤|không (?:vượt )?quá|tối đa|nhiều nhất|trở xuống|càng (?:thấp|ít)|mức trần|giới hạn|khống chế|kiềm chế"
)
_UNWANTED: Final = re.compile(
    r"\b(?:nghèo|tai nạn|vi phạm|(?:quá|trễ) hạn|chậm|nợ|tồn đọng|cháy|khiếu (?:nại|kiện)|tố cáo|tử vong|chết|mắc|nhiễm|suy dinh dưỡng"
    r"|thấp còi|thất nghiệp|bỏ học|lưu ban|yếu|kém|tội phạm|kỷ luật|sai sót|sự cố|ngộ độc|tổn thất|thất thoát|hao hụt|chi phí|thời gian"
    r"|xếp hạng|thứ hạng|xếp thứ|tảo hôn|con thứ|tăng dân số|xuống|bị|thất thu|số ngày|số giờ|số vụ|lỗi|không|chưa|lạm phát|giá tiêu dùng|tiêu hao|phát thải|biên chế)\b"
)
"""The things of which less is better, so that a bare figure may be a ceiling."""
_REMEDY: Final = re.compile(
    r"^(?:mức )?giảm\b(?!.*\b(?:xuống|còn)\b)|\b(?:ủng hộ|hỗ trợ|thoát|được|giải quyết|xử lý)\b"
)
_SENSES: Final = {"at-least": Word("Ít nhất", "At least"), "at-most": Word("Không quá", "At most")}
_SECTION: Final = Word("Đề mục, sổ không lưu", "A section heading, which is not kept")
_MAX_NAME: Final = 7000
_FIGURE_DIGITS: Final = 15


def find_target_tables(account: Account, units: Sequence[Named]) -> list[Table]:
    """Return the tables of an upload that hold targets, with the columns that name or belong to one of *units*."""
    matcher = UnitMatcher(units, keywords_of(FIELDS))
    by_unit = [
        ColumnSpec(
            f"{VALUE.key}/{unit.code}",
            Word(f"{unit.name}: {VALUE.label.vi}", f"{unit.name}: {VALUE.label.en}"),
            reads_none=True,
        )
        for unit in units
    ]

    def refine(table: Table) -> None:
        meanings = table.meanings
        for column, levels in enumerate(table.header.levels):
            texts = table.texts.get(column, [])
            if unit := next(filter(None, map(matcher.whole, levels)), None):
                rest = tuple(text for text in levels if not matcher.whole(text))
                key = assign_columns([rest], FIELDS).get(0, ("", 0))[0] if rest else VALUE.key
                own, table.lacks_scores = f"{VALUE.key}/{unit}", True
                meanings.pop(column, None)
                if key == VALUE.key and own not in meanings.values():
                    meanings[column] = own
                elif key and table.fields[key].is_ignored:
                    meanings[column] = key
            elif (
                any(matcher.whole(split_number(text).text) for text in texts)
                and meanings.get(column) not in {NAME.key, NUMBER.key, _NOTE.key}
                and UNIT.key not in meanings.values()
            ):
                meanings[column] = UNIT.key
                if re.search("chủ trì|theo dõi|phối hợp", " ".join(levels).lower()):
                    # The unit may only follow up a target of every unit, so the user decides.
                    del meanings[column]
            if meanings.get(column, "").partition("/")[0] in {VALUE.key, *_SENSES}:
                # Each value is read with the limit and the unit of measure in its heading.
                text = " ".join(levels)
                used = (
                    *(match[0] for match in _LIMIT.finditer(text)),
                    *_IN_BRACKETS.findall(text),
                    *filter(matcher.whole, levels),
                )
                table.understood[column] = ", ".join(
                    (VALUE.headings, *(part.replace(",", " ") for part in used))
                )
            elif meanings.get(column) == UNIT.key:
                table.understood[column] = "ap dung, ap dung cho, thuc hien, co quan, thanh vien"

    def is_part(table: Table) -> bool:
        # The units' own sheets are expected to repeat each other's targets.
        return is_sheet(table) and not matcher.whole(table.grid.name)

    tables = find_tables(account, (*FIELDS, *by_unit), refine, is_part=is_part, harmless=_HARMLESS)
    for table in tables:
        split_columns(table)
    fill_from_headings(tables)
    return tables


def read_targets(
    account: Account, tables: Sequence[Table], units: Sequence[Named]
) -> tuple[TargetV2, ...]:
    """Return the targets of a pledge, numbered from one. A value is a minimum unless its row says otherwise."""
    targets: list[TargetV2] = []
    scopes = Scopes(account, units)
    for table in tables:
        if not _awaits_values(table):
            scopes.start_table(table)
            for row, name in _named_rows(table, scopes):
                _add_targets(targets, row, name, scopes)
            offer_heading_fields(
                table, Word("Nhóm chỉ tiêu hoặc đơn vị", "A group of targets, or a unit")
            )
    for cell in text_around(tables):
        _check_remark(account, cell)
    if not targets and not account.doubts:
        account.ask(Problem("Không thấy chỉ tiêu nào có số.", "No target with a value was found."))
    return tuple(targets)


def _awaits_values(table: Table) -> bool:
    """Return whether the values may be in a column that awaits an answer, so that every row would ask for its own."""
    found = {key.partition("/")[0] for key in table.columns}
    return bool(table.unclear) and found.isdisjoint(spec.key for spec in (VALUE, *_BOUNDS))


def _without_totals(table: Table) -> Iterator[Row]:
    # "Tổng số" also starts the names of targets, so only the user makes a row a total.
    table.totals.clear()
    for row in table.rows():
        if table.roles.get(row.index) == TOTAL:
            row.ignore(BY_USER)
        else:
            yield row


def _may_be_heading(row: Row, *, has_details: bool) -> bool:
    """Return whether a row states no target. A heading may give the unit of measure of its details."""
    if row.is_heading or row.is_data:
        return row.is_heading
    if _value_cell(row).text or _unit_cells(row) or row.cell(UNIT).text:
        return False
    return has_details or not row.cell(MEASURE).text


def _looks_like_section(row: Row) -> bool:
    parts, name = _numbered_name(row)
    return row.is_heading or name.isupper() or "".join(parts).isupper()


def _take_heading(row: Row, label: Cell, *, is_used: bool) -> None:
    account = row.table.account
    cells = (*row.filled[:1], row.cell(NAME), row.cell(MEASURE))
    if is_used:
        account.use(*cells)
    account.ignore(_SECTION, row.filled if row.is_heading else cells)
    row.use_as_heading(())
    _check_remark(account, label)


def _named_rows(table: Table, scopes: Scopes) -> Iterator[tuple[Row, str]]:
    """Yield each row that states a target with its full name, and pass the headings between them to *scopes*."""
    rows = list(_without_totals(table))
    heading = ""
    above: tuple[str, ...] = ("",)
    for row, below in zip_longest(rows, rows[1:]):
        parts, name = _numbered_name(row)
        is_detail = _is_detail(parts, above)
        if not is_detail:
            heading = name.rstrip(":")
            above = parts
        has_details = below is not None and _is_detail(_numbered_name(below)[0], above)
        if _may_be_heading(row, has_details=has_details):
            label = row.filled[0]._replace(text=name)
            is_section = has_details or _looks_like_section(row)
            if scopes.start_section(label, parts, is_section=is_section):
                _take_heading(row, label, is_used=True)
                heading = heading if is_detail else ""
                continue
            if is_section:
                _take_heading(row, label, is_used=has_details and not is_detail)
                continue
        # "- Quốc tế" means nothing without the line above it.
        yield row, f"{heading}: {name}" if is_detail and heading else name


def _add_targets(targets: list[TargetV2], row: Row, full_name: str, scopes: Scopes) -> None:
    account = row.table.account
    parts, name = _numbered_name(row)
    owners = scopes.of_row(row, parts, row.cell(NAME)._replace(text=name))
    if owners is not None and not _unit_cells(row):
        owners = scopes.after_remarks(owners, row.cell(NAME), row.cells(_NOTE))
    if owners is None:
        account.leave_out(row.filled)
        return
    for of, cell in _values(row, owners):
        with account.asking():
            read = _read_pass_fail if full_name and means_pass(cell.text) else _read_target
            target = read(row, cell, full_name, len(targets) + 1)
            targets.append(with_fields(target, {"of": of}))


def _unit_cells(row: Row) -> dict[str, Cell]:
    """Return the cells with text in the units' own columns, by unit."""
    table = row.table
    keys = (key for key in table.columns if "/" in key)
    return {
        key.partition("/")[2]: cell
        for key in keys
        for cell in row.cells(table.fields[key], inherit=True)
    }


def _values(row: Row, owners: tuple[str, ...]) -> list[tuple[tuple[str, ...], Cell]]:
    """Return each value of a row with its units. A dash in a unit's column means that it has no such target."""
    own, common = _unit_cells(row), _value_cell(row)
    if not own:
        return [(owners, common)]
    # A value for the whole cluster beside them stays unexplained, and so becomes a question.
    row.table.account.use(*own.values(), row.cell(NAME), row.cell(MEASURE))
    return [((unit,), cell) for unit, cell in own.items() if not is_none_mark(cell.text)]


def _check_remark(account: Account, cell: Cell) -> None:
    """Ask about a title or a remark that may change the direction or the scale of the values."""
    text = cell.single_line_text.lower()
    if _LOWER.search(text) or _SCALE.search(text):
        account.use(cell)
        _ask_about_remark(account, cell)


def _ask_about_remark(account: Account, cell: Cell) -> None:
    text = quoted(cell.single_line_text)
    problem = cell.problem(
        f"Ghi chú “{text}” chưa được tính vào mức phấn đấu. Nếu cần, hãy sửa ô ghi mức hoặc đơn vị tính.",
        f"The remark “{text}” was not applied. If it changes a value, edit the value or its unit of measure.",
    )
    account.confirm(problem, "Các mức đã đúng", "The values are right", is_safe=False)


def _numbered_name(row: Row) -> tuple[tuple[str, ...], str]:
    name = NOTE_MARK.sub("", row.cell(NAME).single_line_text)
    return split_number(name, row.cell(NUMBER).single_line_text)


def _is_detail(parts: tuple[str, ...], above: tuple[str, ...]) -> bool:
    """Return whether a row is a letter, a dash, or a part such as 2.1 of the row numbered *above*."""
    return bool(parts) and (
        parts[0].islower() or not parts[0].isalnum() or (parts[1:] != () and parts[:-1] == above)
    )


def _take_name_and_value(row: Row, value: Cell, name: str) -> Cell:
    """Mark a target's cells as read, and return that of its name."""
    dashes = (dash for spec in _BOUNDS for dash in row.cells(spec) if not dash.text.strip("-–—"))
    row.table.account.use(value, *dashes)
    return row.take(NAME)._replace(text=name)


def _read_target(row: Row, cell: Cell, name: str, number: int) -> TargetV2:
    name_cell = _take_name_and_value(row, cell, name)
    match = _VALUE.fullmatch(_LIMIT.sub(" ", cell.parse_name()).strip())
    value = cell._replace(text=match["number"]).parse_number(_FIGURE_DIGITS) if match else None
    if match is None or value is None:
        raise CellError(
            cell.problem(
                f"Chưa đọc được mức của “{quoted(name)}”. Hãy ghi một số, ví dụ 95% hoặc không quá 3, hoặc chọn “Bỏ qua” ở đầu dòng.",
                f"The value of “{quoted(name)}” cannot be read. Write one number, such as 95% or at most 3, or leave out the row.",
            )
        )
    if not name:
        raise CellError(name_cell.problem("Thiếu tên chỉ tiêu.", "The target has no name."))
    if name != _numbered_name(row)[1]:
        row.table.account.note_reading(row.cell(NAME).text, name)
    column = row.take(MEASURE, inherit=True)
    measure, own, scale = (
        column.parse_name(),
        match["measure"].strip(),
        (match["scale"] or "").lower(),
    )
    in_heading = _IN_BRACKETS.search(_heading_of(row, cell))
    if in_heading and not (measure or own or _LIMIT.search(in_heading[1])):
        measure = in_heading[1]
    elif (
        in_heading
        and not _SCALE.search(in_heading[1].lower())
        and unknown_words(_LIMIT.sub(" ", in_heading[1]), measure, own, _HARMLESS)
    ):
        _ask_about_remark(row.table.account, row.table.heading(cell.column))
    if not measure:
        measure = f"{scale} {own}".strip() if own else ""
    elif (own and not comparable(f"{measure} x").endswith(comparable(f"{own} x"))) or (
        "%" in own and "%" not in measure
    ):
        raise CellError(
            cell.problem(
                f"Ô ghi “{own}”, còn đơn vị tính là “{measure}”. Hãy sửa cho khớp.",
                f"The cell says “{own}”, but the unit of measure is “{measure}”. Make them agree.",
            )
        )
    elif scale and not measure.lower().startswith(scale):
        if measure.lower().startswith(tuple(_POWERS)) or abs(value) >= 10 ** (
            _FIGURE_DIGITS - _POWERS[scale]
        ):
            raise CellError(
                cell.problem(
                    f"Hãy ghi số theo đơn vị “{measure}”.", f"Write the number in “{measure}”."
                )
            )
        value = round(value * Decimal(10) ** _POWERS[scale], 2)
        row.table.account.note_reading(cell.text, f"{format_number(value)} {measure}")
    if not measure:
        message = ("Thiếu đơn vị tính, ví dụ % hoặc lượt.", "Add a unit of measure, such as %.")
        raise CellError(column.problem(*message))
    asides = (
        place._replace(text=text)
        for place in (name_cell, cell._replace(text=_heading_of(row, cell)))
        for text in _IN_BRACKETS.findall(place.text)
    )
    for note in (*row.cells(_NOTE), *asides):
        scales = _SCALE.findall(note.text.lower())
        if any(word not in f"{scale} {measure}".lower() for word in scales):
            _ask_about_remark(row.table.account, note)
    sense = _sense(row, cell, name_cell)
    if cell.text != format_number(value):
        label, figure = _SENSES[sense], f"{format_number(value)} {measure}"
        row.table.account.show(cell, Word(f"{label.vi} {figure}", f"{label.en} {figure}"))
    return TargetV2(
        target=f"chi-tieu-{number}",
        name_vi=row.table.account.tidy_name(
            name_cell._replace(text=name_cell.parse_name(_MAX_NAME))
        ),
        measure=measure,
        value=value,
        sense=sense,
    )


def _read_pass_fail(row: Row, cell: Cell, full_name: str, number: int) -> TargetV2:
    """Return the target of a row that says "Đạt". A real measure stays unexplained, and so becomes a question."""
    account = row.table.account
    name = _take_name_and_value(row, cell, full_name)
    measure = row.cell(MEASURE)
    if means_pass(measure.text) or not measure.text.strip("-–—"):
        account.use(measure)
    if name.text != _numbered_name(row)[1]:
        account.note_reading(row.cell(NAME).text, name.text)
    text = account.tidy_name(name._replace(text=name.parse_name(_MAX_NAME)))
    return TargetV2.model_validate({"target": f"chi-tieu-{number}", "name_vi": text, **PASS_FAIL})


def _value_cell(row: Row) -> Cell:
    """Return the cell with the row's value. A second value stays unexplained, and so becomes a question."""
    cells = [row.cell(spec) for spec in (VALUE, *_BOUNDS)]
    return next((cell for cell in cells if cell.text.strip("-–—")), cells[0])


def _heading_of(row: Row, cell: Cell) -> str:
    """Return the heading of a value's column, with the direction that the column's meaning gives."""
    meaning = row.table.meanings.get(cell.column)
    if meaning in _SENSES:
        return _LIMIT.sub("", row.table.heading(cell.column).text) + f" {_SENSES[meaning].vi}"
    return row.table.heading(cell.column).text if meaning else ""


def _sense(row: Row, value: Cell, name: Cell) -> Literal["at-least", "at-most"]:
    """Return the direction that the value, its column, a remark or the end of the name gives; ask if the words are in doubt."""
    notes = row.cells(_NOTE)
    plain = [note for note in notes if _LIMIT.fullmatch(note.text.rstrip("."))]
    row.table.account.use(*plain)
    texts = (value.text, row.take(_SENSE).text, *(note.text for note in plain))
    stated = [match for text in texts for match in _LIMIT.finditer(text)]
    stated = stated or list(_LIMIT.finditer(_heading_of(row, value)))
    # In "trẻ em dưới 5 tuổi", the word limits another number.
    in_name = [
        match
        for match in _LIMIT.finditer(name.text)
        if not name.text[match.end() :].lstrip()[:1].isdecimal()
    ]
    stated = stated or [match for match in in_name if not name.text[match.end() :].strip(" :.")]
    senses = {"at-least" if match["least"] else "at-most" for match in stated}
    # In a longer remark, the words may be about something else.
    remark = " ".join(note.text for note in notes).lower()
    hints = {"at-least" if match["least"] else "at-most" for match in _LIMIT.finditer(remark)} | (
        {"at-most"} if _LOWER.search(remark) or re.search(r"\bgiảm\b", remark) else set()
    )
    words = name.text.lower()
    may_be_ceiling = (
        any(not match["least"] for match in in_name)
        or _LOWER.search(words)
        or (_UNWANTED.search(words) and not _REMEDY.search(words))
        or re.match("thời gian|số ngày|số giờ", words)
        or not re.search("[1-9]", value.text)
    )
    if len((senses or {"at-least"}) | hints) > 1 or (not senses and may_be_ceiling):
        problem = name.problem(
            f"“{quoted(name.text)}”: {value.text} là mức ít nhất hay nhiều nhất?",
            f"“{quoted(name.text)}”: is {value.text} a minimum or a maximum?",
        )
        likely = dict(reversed(_SENSES.items())) if may_be_ceiling else _SENSES
        # The units' values of one target share its direction.
        cause = digest(name.text, name.position, sorted(senses))
        senses = {row.table.account.ask(problem, likely, f"hoi/{cause}")}
    for match in stated:
        if _STRICT.fullmatch(word := match[0].strip("()")):
            vi, en = ("ít nhất", "at least") if match["least"] else ("không quá", "at most")
            row.table.account.note(
                f"“{word}” được hiểu là “{vi}”: kết quả đúng bằng mức đã ghi vẫn là đạt. Nếu không đúng, hãy sửa con số.",
                f"“{word}” is read as “{en}”: a result equal to the figure meets the target. If it should not, change the figure.",
            )
    if not senses:
        row.table.account.note(
            "Mức chỉ ghi con số được hiểu là “ít nhất”. Nếu là mức tối đa, hãy bấm vào ô đó và thêm “không quá”.",
            "A bare figure is read as a minimum. If it is a maximum, press its cell and add “at most”.",
        )
    return "at-most" if "at-most" in senses else "at-least"
