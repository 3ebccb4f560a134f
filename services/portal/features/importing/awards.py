"""The reader of the awards that units received before the log existed: one row per award, or one column per year."""

import re
from collections.abc import Iterator, Sequence
from datetime import date
from itertools import dropwhile
from typing import Final, NamedTuple

from services.portal.features.importing import units
from services.portal.importing.account import BY_USER, REMARK, Account, RecordField
from services.portal.importing.answers import (
    HEADING,
    IGNORE,
    cell_key,
    column_property_key,
    digest,
    table_key,
)
from services.portal.importing.captions import (
    Caption,
    periods_in,
    read_caption,
    read_decision,
)
from services.portal.importing.cells import Cell, CellError, Problem
from services.portal.importing.column_splits import split_columns
from services.portal.importing.finding import find_tables
from services.portal.importing.headers import NUMBER, ColumnSpec, ignored_columns
from services.portal.importing.heading_fields import fill_from_headings, offer_heading_fields
from services.portal.importing.numbering import split_number
from services.portal.importing.parts import carried_over
from services.portal.importing.prose import (
    CHANGE,
    NOTE_MARK,
    TITLE_LINE,
    is_label,
    is_letterhead_or_signature,
)
from services.portal.importing.tables import LEAVE_OUT, Row, Table, counts_for_each
from services.portal.importing.ticks import TICK_OR_BOX, is_ticked
from services.portal.importing.titles import (
    PLANNED,
    doubt_other_year,
    doubt_qualified_tables,
)
from services.portal.importing.values import Period, parse_periods, unknown_words
from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from thidua.deciding.registry import Registry

YEAR: Final = ColumnSpec(
    "year",
    Word("Năm thành tích", "Year"),
    "nam, nam khen thuong, nam khen, nam thanh tich, nam hoc, year",
    reads_none=True,
)
TITLE: Final = ColumnSpec(
    "title",
    Word("Danh hiệu, hình thức khen thưởng", "Award"),
    "danh hieu, hinh thuc khen thuong, danh hieu thi dua, hinh thuc, khen thuong, thanh tich, award",
    unlike="cap, co quan, quyet dinh",
)
DECISION: Final = ColumnSpec(
    "decision",
    Word("Số quyết định", "Decision"),
    "so quyet dinh, so qd, quyet dinh, so ngay quyet dinh, so ngay, so hieu, so, decision",
    repeats=True,
)
DATE: Final = ColumnSpec(
    "date",
    Word("Ngày quyết định", "Date"),
    "ngay quyet dinh, ngay qd, ngay ky, ngay ban hanh, ngay, date",
    repeats=True,
)
ISSUER: Final = ColumnSpec(
    "issuer",
    Word("Cấp khen thưởng", "Conferred by"),
    "cap khen thuong, co quan ban hanh, co quan quyet dinh, cap quyet dinh, cap khen, nguoi ky, issuer",
    repeats=True,
)
_OF_YEAR: Final = ColumnSpec(
    "of-year",
    Word("Khen thưởng của năm ghi ở tên cột", "Awards of the year in the heading"),
    repeats=True,
)
_OF_TITLE: Final = ColumnSpec(
    "of-title",
    Word(
        "Đánh dấu hoặc năm của danh hiệu ghi ở tên cột",
        "A cross or the years of the award in the heading",
    ),
    reads_none=True,
    repeats=True,
)
_WINNERS: Final = ColumnSpec(
    "name/title",
    Word("Các đơn vị nhận danh hiệu ghi ở tên cột", "Units with the award in the heading"),
    repeats=True,
)
_OTHER: Final = ignored_columns("other", REMARK, "ghi chu")
FIELDS: Final = (
    NUMBER,
    units.NAME._replace(reads_none=True),
    units.CODE,
    YEAR,
    TITLE,
    _OF_YEAR,
    _OF_TITLE,
    _WINNERS,
    DECISION,
    DATE,
    ISSUER,
    _OTHER,
    ignored_columns(
        "unneeded",
        Word("Không cần cho khen thưởng", "Not needed for an award"),
        "linh vuc, linh vuc hoat dong, tien thuong, muc thuong, muc tien thuong, so tien, phan loai doi tuong, "
        "phan loai khen thuong",
        identity="dia chi, chuc vu, chuc danh, danh xung",
    ),
)

_HARMLESS: Final = "khen thuong, danh hieu, hinh thuc, thanh tich, ket qua, quyet dinh, qd, cong nhan, da dat, dat duoc, da nhan, duoc tang, da duoc tang, ban hanh, ngay, thang, ky hieu, co quan, tap the, don vi"
_UNMATCHED: Final = "?"
_MAX_CHOICES: Final = 40
_WRITE_YEAR: Final = ("Hãy ghi năm thành tích, ví dụ 2023.", "Give the award's year, such as 2023.")
_UNIT: Final = Word("Đơn vị", "Unit")
_RECEIVED: Final = {
    "yes": Word("Khen thưởng đã nhận", "An award that was received"),
    "no": Word("Không phải khen thưởng đã nhận", "No award that was received"),
}
_NOT_YET: Final = Word(
    "các khen thưởng trong bảng có thể chưa được tặng", "these awards may not have been given yet"
)
_NONE: Final = re.compile(r"không(?: có| đạt| xét| được khen.*)?|chưa có|0|[-–—/]*", re.IGNORECASE)
AWARD: Final = re.compile(
    r"(?:Cờ|Bằng khen|Giấy khen|Huân chương|Huy chương|Kỷ niệm chương|Tập thể|Danh hiệu|Anh hùng|Giải thưởng|Đơn vị (?:quyết|tiên|văn)"
    r"|BK|GK|CTĐ|HCLĐ|TT ?LĐ\w*)\b",
    re.IGNORECASE,
)
_NEXT_AWARD: Final = re.compile(
    rf";|\n(?=[-+•]|\d[.)] )|(?:\n|, | và | \+ )(?={AWARD.pattern})", re.IGNORECASE
)
_DECISION_IN_TITLE: Final = re.compile(
    r"\s*[(,–-]\s*(?:theo )?(?:QĐ|Quyết định)(?: số)?:? ?(\d[^()]*)\)?$", re.IGNORECASE
)
_MIN_TITLE: Final = 2
_UNIT_IN_TITLE: Final = re.compile(r"(?:tên )?(?:đơn vị|tập thể) ?: ?(.+?)\.?", re.IGNORECASE)


class ListedAward(NamedTuple):
    """An award that a registered unit received, as read from an imported table. A school year counts as the year in which it ends."""

    unit: str
    year: int
    title: str
    decision: str
    decided_on: date | None
    issuer: str
    cell: Cell
    is_of_school_year: bool
    fields: tuple[RecordField, ...] = ()
    """Its year, title, decision, date and issuer, as the user can edit them."""


def _years(text: str) -> list[Period]:
    """Return the years or school years that a text lists, if it says nothing else."""
    periods, rest = parse_periods(text)
    is_exact = not unknown_words(rest, "va") and all(one.first == one.last for one in periods)
    return periods if is_exact else []


def _is_year(text: str) -> bool:
    return len(_years(text)) == 1


def _written(period: Period) -> str:
    return f"{period.last - 1}-{period.last}" if period.is_school else str(period.last)


def _year_in(text: str) -> str:
    """Return the one year or school year that a title or heading is about, or nothing."""
    periods = set(periods_in(text))
    return next(
        (_written(one) for one in periods if len(periods) == 1 and one.first == one.last), ""
    )


def read_awards(account: Account, registry: Registry) -> list[ListedAward]:
    """
    Return the past awards in an upload.

    A blank unit or year cell repeats the value above it. A row that contains only a year or an award sets it
    for the rows below.
    """
    awards: list[ListedAward] = []
    directory = units.UnitDirectory(registry)
    tables = find_tables(account, FIELDS, _settle_columns, harmless=_HARMLESS)
    doubt_qualified_tables(tables, PLANNED, _NOT_YET)
    empty: list[Table] = []
    open_headings: dict[Table, tuple[str, Cell | None]] = {}
    fill_from_headings(tables, _field_of_label)
    for table in tables:
        split_columns(table)
        owner = None
        if table.columns.keys().isdisjoint({units.NAME.key, _WINNERS.key}):
            owner = _find_owner(table, registry, directory, is_only=len(tables) == 1)
        own = list(
            _awards_in_rows(account, _dated_rows(table, open_headings), owner, registry, directory)
        )
        account.leave_headings_unread(_unread_titles(table))
        account.contents[table.grid.number] = _describe(own)
        offer_heading_fields(table, Word("Năm hoặc danh hiệu", "A year or an award"))
        awards += own
        if not own:
            empty.append(table)
    if tables and not awards and not account.doubts:
        account.ask(
            Problem(
                "Không thấy khen thưởng nào. Hãy chọn cột danh hiệu, hoặc ghi mỗi năm thành một cột.",
                "No award was found. Choose the column of awards, or give each year its own column.",
            )
        )
    for table in empty:
        table.doubt_empty_result()
    return awards


def _unread_titles(table: Table) -> Iterator[Cell]:
    """Yield the titles with unknown words, which may say that the awards were not received."""
    for cell in table.titles:
        if cell in table.letterhead and is_letterhead_or_signature(cell.grid.rows[cell.row]):
            continue
        is_used = table.account.marks.get(cell.position, BY_USER) is None
        # Proposals and remarks have their own questions.
        is_asked = PLANNED.search(cell.text) or not is_label(cell.text, ())
        words = table.unknown_words(TITLE_LINE.sub("", cell.text), TITLE.headings)
        if words and not (is_used or is_asked):
            yield cell


def _field_of_label(table: Table, label: Caption) -> str:
    """Return the field of awards if a sheet's name or a title is an award, and no column gives one."""
    has_awards = table.columns.keys() & {TITLE.key, _OF_YEAR.key, _OF_TITLE.key, _WINNERS.key}
    is_award = AWARD.match(label.name) and unknown_words(label.name, _HARMLESS, TITLE.headings)
    return TITLE.key if is_award and not has_awards else ""


def _titled_year(table: Table) -> str:
    """Return the year in a table's nearest title or its name. The user can change it unless a column gives years."""
    titles = (*(cell.text for cell in table.titles), table.grid.name)
    year = _year_in(next(filter(periods_in, titles), ""))
    if year and table.columns.keys().isdisjoint({YEAR.key, _OF_YEAR.key}):
        return _year_of_table(table, year)
    return year


def _names_awards(table: Table) -> bool:
    return TITLE.key not in table.free_fields or _OF_YEAR.key in table.columns


def _heading_in(row: Row) -> Cell | None:
    """Return the text of a row that gives the year or the award of the rows below it."""
    if row.is_heading:
        cell = next((cell for cell in row.filled if cell != row.cell(NUMBER)), row.filled[0])
    elif row.filled[:-1] in ([], [row.cell(NUMBER)]) and not row.is_data:
        cell = row.filled[-1]
    else:
        return None
    caption = read_caption(cell.text)
    text = caption.dated_name
    if row.is_heading or _is_year(text) or (AWARD.match(text) and not _names_awards(row.table)):
        return cell._replace(
            text=f"{text} ({caption.decision})" if caption.decision and caption.name else text
        )
    if _names_awards(row.table) and row.number.isupper():
        problem = cell.problem(
            "Dòng này được đánh số kiểu khác.", "This row is numbered in another style."
        )
        row.doubt_role(problem, HEADING)
    return None


def _dated_rows(
    table: Table, open_headings: dict[Table, tuple[str, Cell | None]]
) -> Iterator[tuple[Row, str, Cell | None]]:
    """Yield each row of awards with its year, and the award that its heading names."""
    carried = carried_over(table, open_headings)
    year, section = carried or (_titled_year(table), None)
    for row in table.rows():
        if row.is_total:
            row.ignore(Word("Dòng tổng", "Total row"))
            row.leave_total_unread()
        elif heading := _heading_in(row):
            row.use_as_heading()
            year = _year_in(heading.text) or year
            if not (_is_year(heading.text) or _names_awards(table)):
                section = heading
            unread = [cell for cell in row.filled if cell != row.cell(NUMBER)]
            if heading is section or not table.unknown_words(heading.text):
                unread = [cell for cell in unread if cell.position != heading.position]
            table.account.leave_headings_unread(unread)
        else:
            year = row.take(YEAR).single_line_text or year
            yield row, year, section
    if table.headings or carried:
        open_headings[table] = year, section


def _awards_in_rows(
    account: Account,
    rows: Iterator[tuple[Row, str, Cell | None]],
    owner: str | None,
    registry: Registry,
    directory: units.UnitDirectory,
) -> Iterator[ListedAward]:
    unit_row = None
    for row, year, section in rows:
        if row.take(units.NAME).text or unit_row is None:
            unit_row = row
        with account.asking():
            code = units.parse_unit_code(unit_row.take(units.CODE))
            own = [
                (unit_row.cell(units.NAME), code, *award)
                for award in _iter_awards_in_row(row, year, section)
            ]
            own += ((name, "", title, year) for name, title in _iter_winners(row))
            for name, given, title, of_year in own:
                unit = owner
                if unit is None:
                    unit = _find_unit(account, name, given, registry, directory)
                is_award = unit and _is_received(account, title)
                if is_award and (award := _read_award(row, unit, title, of_year)):
                    yield award
                else:
                    row.ignore(BY_USER)
                    account.leave_out([title if title.row == row.index and unit else name])


def _describe(awards: Sequence[ListedAward]) -> Word:
    years = sorted({_written(Period(one.year, one.year, one.is_of_school_year)) for one in awards})
    count, listed = len({award.unit for award in awards}), ", ".join(years)
    return Word(
        f"{len(awards)} khen thưởng của {count} đơn vị" + f", năm {listed}" * bool(years),
        f"{format_count(len(awards), 'award')} of {format_count(count, 'unit')}"
        + f", for {listed}" * bool(years),
    )


def _is_received(account: Account, title: Cell) -> bool:
    """Return whether a text names an award that was received. Only a recognised name does, unless the user says so."""
    name = title._replace(text=_DECISION_IN_TITLE.sub("", title.text))
    is_denied = CHANGE.search(name.text) or PLANNED.search(name.text)
    known = "yes" if AWARD.search(name.text) and not is_denied else None
    return account.decode(name, TITLE.label, _RECEIVED, known, "no" if is_denied else "") == "yes"


def _year_of_table(table: Table, titled: str = "") -> str:
    """Return the year of the awards for which neither their row nor their column gives one."""
    problem = Problem(
        "Năm thành tích của bảng, ví dụ 2023 hoặc 2022-2023",
        "The year of the table's awards, such as 2023 or 2022-2023",
    )
    return table.account.state(problem, table_key(table.grid, "nam"), titled, _is_year)


def _year_of_column(table: Table, column: int) -> str:
    heading = table.heading(column)
    key = column_property_key(table.grid, column, "nam")
    year = _year_in(heading.text)
    return table.account.state(
        heading.problem("Năm", "Year"), key, year, lambda text: not text or _is_year(text)
    )


def _settle_columns(table: Table) -> None:
    table.grants = True
    _find_year_columns(table)
    found = set(table.meanings.values())
    if found & {TITLE.key, _OF_YEAR.key, _OF_TITLE.key} and found.isdisjoint(
        {units.NAME.key, units.CODE.key, _WINNERS.key}
    ):
        # One unit's own history has no column of units.
        table.fields = {**table.fields, units.NAME.key: units.NAME._replace(required=False)}


def _find_owner(
    table: Table, registry: Registry, directory: units.UnitDirectory, *, is_only: bool
) -> str:
    """Return the unit of a table without a column of units: the one that its title names, or else the user's choice."""
    account, grid = table.account, table.grid
    problem = Problem(
        "Bảng không có cột đơn vị. Đây là khen thưởng của",
        "The table has no column of units. Its awards are those of",
    )
    names = {code: f"{unit.names[-1].name_vi} ({code})" for code, unit in registry.units.items()}
    options, key = (
        {code: Word(name, name) for code, name in names.items()},
        table_key(grid, "don-vi"),
    )
    for cell in table.titles:
        # Of several tables, the file's letterhead may speak of the first only.
        if (is_only or cell.grid is grid) and (
            match := _UNIT_IN_TITLE.fullmatch(cell.single_line_text)
        ):
            named = directory.find_codes_by_name(match[1])
            if len(named) != 1:
                break
            account.use(cell)
            return account.assume(problem, options, named[0], key)
    return account.ask(problem, options, key, guess="")


def _find_year_columns(table: Table) -> None:
    for column, texts in enumerate(table.header.levels):
        is_detail = table.meanings.get(column) in {DECISION.key, DATE.key, ISSUER.key}
        is_dated = table.meanings.get(column) == TITLE.key and _year_in(" ".join(texts))
        if (any(map(_is_year, texts)) and not is_detail) or is_dated:
            table.meanings[column], table.understood[column] = _OF_YEAR.key, TITLE.headings
        values = table.texts.get(column, [])
        if (
            any(map(AWARD.match, texts))
            and values
            and all(TICK_OR_BOX.fullmatch(text) or _years(text) for text in values)
        ):
            table.meanings[column] = _OF_TITLE.key
            table.understood[column] = normalise_words(_award_above(texts))
    by_award = [
        column
        for column, texts in enumerate(table.header.levels)
        if texts and AWARD.match(texts[-1]) and table.meanings.get(column) in {None, units.NAME.key}
    ]
    if len(by_award) > 1 and all(
        column in by_award for column, key in table.meanings.items() if key == units.NAME.key
    ):
        table.meanings |= dict.fromkeys(by_award, _WINNERS.key)
        table.is_header_doubtful = False


def _award_above(headings: Sequence[str]) -> str:
    """Return the award that a column's headings name, with the headings below it."""
    return " ".join(dropwhile(lambda text: not AWARD.match(text), headings)) or " ".join(headings)


def _awards_under(row: Row, spec: ColumnSpec) -> Iterator[Cell]:
    """Yield the row's cells for a field. One that is merged from above counts again for another unit or year."""
    is_new = bool(row.cell(units.NAME).text or row.cell(YEAR).text)
    for column in row.table.columns.get(spec.key, ()):
        cell = row.covering(column)
        if (
            cell.text
            and (is_new or cell.row == row.index)
            and (
                cell.column == column
                or _NONE.fullmatch(cell.text)
                or counts_for_each(row.table.account, cell, spec.key)
            )
        ):
            yield cell._replace(row=row.index, column=column)


def _iter_awards_in_row(row: Row, year: str, section: Cell | None) -> Iterator[tuple[Cell, str]]:
    """Yield each award that a row names, with its year as written."""
    cells = [(section or row.cell(TITLE, inherit=True), year)]
    for cell in _awards_under(row, _OF_TITLE):
        name = _award_above(row.table.header.levels[cell.column])
        if _years(cell.text):
            cells.append((cell._replace(text=name), cell.text))
        elif is_ticked(row.table.account, cell):
            cells.append(
                (cell._replace(text=name), _year_of_column(row.table, cell.column) or year)
            )
    cells += (
        (cell, _year_of_column(row.table, cell.column) or year)
        for cell in _awards_under(row, _OF_YEAR)
    )
    for cell, of_year in cells:
        row.table.account.use(cell)
        texts = [text.strip() for text in _NEXT_AWARD.split(cell.text) if text.strip()]
        if texts[1:]:
            row.table.account.note_reading(cell.text, *texts)
        for text in texts:
            title = split_number(text.strip()).text.strip(" .-–")
            title = NOTE_MARK.sub("", title)
            if _NONE.fullmatch(title):
                continue
            if sum(map(str.isalpha, title)) < _MIN_TITLE:
                raise CellError(cell.problem("Hãy ghi tên danh hiệu.", "Write the award's name."))
            for one in list(map(_written, _years(of_year))) or [of_year]:
                yield cell._replace(text=title), one


def _iter_winners(row: Row) -> Iterator[tuple[Cell, Cell]]:
    """Yield each unit that is listed under an award's heading, with that award."""
    for cell in row.cells(_WINNERS):
        row.table.account.use(cell)
        title = cell._replace(text=row.table.heading(cell.column).text)
        for name in units.split_unit_names(row.table.account, cell, is_list=True):
            if not _NONE.fullmatch(name):
                yield cell._replace(text=name), title


def _find_unit(
    account: Account, cell: Cell, code: str, registry: Registry, directory: units.UnitDirectory
) -> str:
    """Return the unit that a cell names, or nothing if it is left out or the user has yet to say."""
    name = split_number(cell.single_line_text).text
    named = directory.find_codes_by_name(name)
    if code in named:
        return code
    if len(named) > 1:
        return units.choose_unit(account, cell, named)
    if named:
        return named[0]
    if not name and code not in registry.units:
        raise CellError(cell.problem("Thiếu tên đơn vị.", "The unit has no name."))
    fitting = directory.short_forms.fitting(name)
    unit = code if code in fitting or not name else next(iter(fitting)) if len(fitting) == 1 else ""
    likely = [code] * (code in registry.units) + directory.short_forms.by_likeness(name)
    labels = {
        one: registry.units[one].names[-1].name_vi
        for one in (*[unit] * bool(unit), *likely[:_MAX_CHOICES])
    }
    options = {one: Word(label, label) for one, label in labels.items()} | {IGNORE: LEAVE_OUT}
    options[_UNMATCHED] = Word("Không có trong sổ", "Not registered")
    unit = account.decode(cell._replace(text=name or code), _UNIT, options, unit or _UNMATCHED)
    if unit == _UNMATCHED:
        _doubt_unknown_unit(account, cell)
    if unit not in registry.units:
        return ""
    account.show(cell, registry.units[unit].names[-1].name_vi)
    return unit


def _doubt_unknown_unit(account: Account, cell: Cell) -> None:
    problem = cell.problem(
        f"Sổ không có đơn vị “{quoted(cell.single_line_text)}”. Hãy chọn đơn vị ở “Các giá trị và cách hiểu”, hoặc bỏ qua.",
        f"“{quoted(cell.single_line_text)}” is not registered. Choose its unit under “The values and their meanings”, or leave it out.",
    )
    options = {
        IGNORE: Word(
            "Bỏ qua mọi đơn vị không có trong sổ", "Leave out all units that are not registered"
        )
    }
    account.ask(problem, options, "hoi/don-vi-la", "")


def _complete_decision(
    table: Table, number: Cell, day: Cell, issuer: Cell
) -> tuple[str, Cell, Cell]:
    """Return a decision's number, date and issuer. Those without a cell come from the number's text, or one year's title."""
    text = number.text
    if not text and table.columns.keys().isdisjoint({DECISION.key, YEAR.key, _OF_YEAR.key}):
        text = table.decision
    cited = read_decision(text)
    if cited.day and day.text:
        return text, day, issuer
    if cited.day:
        day = number._replace(text=cited.day)
    if cited.issuer and issuer.text not in {"", cited.issuer}:
        return f"{cited.number} của {cited.issuer}", day, issuer
    return cited.number, day, issuer._replace(text=issuer.text or cited.issuer)


def _take_detail(row: Row, spec: ColumnSpec, year: int) -> Cell:
    """Return the row's cell for a field, which may have a column under each year."""
    table = row.table
    for column in table.columns.get(spec.key, ()):
        if years := [period.last for period in periods_in(table.heading(column).text)]:
            cell = table.grid.cell(row.index, column)
            if year in years:
                table.account.use(cell)
                return cell
        else:
            return row.take(spec, inherit=True)
    return row.cell(spec)._replace(text="") if spec.key in table.columns else row.take(spec)


def _part_for_year(row: Row, cell: Cell, year: int) -> Cell:
    """Return a year's own decision or date, if the cell lists one for each of the row's years."""
    years = [period.last for period in _years(row.cell(YEAR, inherit=True).text)]
    parts = [part.strip() for part in re.split(r";|\n", cell.text) if part.strip()]
    is_list = all(re.search(r"\d/Q[ĐD]", part) for part in parts) or all(
        re.fullmatch(r"[\d/.-]+", part) for part in parts
    )
    if not (is_list and year in years and len(parts) == len(set(years)) == len(years) > 1):
        return cell
    row.table.account.note_reading(cell.text, *map("{}: {}".format, years, parts, strict=False))
    return cell._replace(text=parts[years.index(year)])


def _read_award(row: Row, unit: str, title: Cell, year: str) -> ListedAward | None:
    written = year or _year_in(title.text)
    account, record = row.table.account, digest(cell_key(title), title.text, unit, written)
    if (
        not written
        and YEAR.key not in row.table.columns
        and not (written := _year_of_table(row.table))
    ):
        row.ignore(BY_USER)
        return None
    stated = account.field(record, YEAR.key, written)
    if stated.text != written and not _is_year(stated.text):
        account.ask(Problem(*_WRITE_YEAR), key=stated.key)
    elif stated.text != written:
        written = stated.text
    if not _is_year(written):
        raise CellError(row.cell(YEAR).problem(*_WRITE_YEAR))
    [period] = _years(written)
    last = period.last
    vi, en = period.kind.name(last), period.kind.span(last)
    if period.is_school:
        account.show(row.cell(YEAR), Word(f"năm {vi}", f"school year {en}"))
    decision_cell, day, issuer_cell = (
        _part_for_year(row, _take_detail(row, spec, last), last)
        for spec in (DECISION, DATE, ISSUER)
    )
    decision = decision_cell.parse_name()
    if not decision and (cited := _DECISION_IN_TITLE.search(title.text)):
        decision, title = cited[1].strip(), title._replace(text=title.text[: cited.start()])
    if {one.last for one in periods_in(title.text)} - {last}:
        problem = title.problem(
            f"“{quoted(title.text)}” ghi năm khác với năm {vi}.",
            f"“{quoted(title.text)}” names another year than {en}.",
        )
        account.confirm(problem, f"Tính cho năm {vi}", f"Count it for {en}")
    if row.cell(YEAR).text:
        doubt_other_year(row.table, row.cell(YEAR), last)
    decision, day, issuer_cell = _complete_decision(
        row.table, decision_cell._replace(text=decision), day, issuer_cell
    )
    texts = (
        (TITLE, title.text),
        (DECISION, decision),
        (DATE, day.text),
        (ISSUER, issuer_cell.text),
    )
    fields = [account.field(record, spec.key, text) for spec, text in texts]
    title, day = (
        title._replace(text=fields[0].text or title.text),
        day._replace(text=fields[2].text),
    )
    decision = decision_cell._replace(text=fields[1].text).parse_name()
    try:
        decided_on = day_of(day.single_line_text) if day.text else None
    except CellFaultError:
        message = (
            "Hãy ghi ngày/tháng/năm, ví dụ 15/01/2024.",
            "Write day/month/year, such as 15/01/2024.",
        )
        if fields[2].key not in account.answers:
            raise CellError(day.problem(*message)) from None
        account.ask(Problem(*message), key=fields[2].key)
        decided_on = None
    if len(re.findall(r"\d/Q[ĐD]", decision)) > 1 or (
        decided_on and decided_on.year - last not in {0, 1}
    ):
        problem = (day if decided_on else decision_cell).problem(
            f"Quyết định “{quoted(f'{decision} {day.text}'.strip())}” có đúng là của “{quoted(title.text)}” năm {vi} không?",
            f"Is “{quoted(f'{decision} {day.text}'.strip())}” the decision on “{quoted(title.text)}” for {en}?",
        )
        row.table.account.confirm(problem, "Đúng", "Yes")
    issuer = issuer_cell._replace(text=fields[3].text).parse_name()
    name = row.table.account.tidy_name(title._replace(text=title.parse_name()))
    return ListedAward(
        unit, last, name, decision, decided_on, issuer, title, period.is_school, (stated, *fields)
    )
