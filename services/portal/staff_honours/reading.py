"""
The reading of a staff workbook into records.

Every table is read in the same way: a row names a person or division, and a cell states one fact. The fact's
year is in the column's heading, in the row, or in the table's title.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any, Final

from services.portal.importing.account import REMARK, Account
from services.portal.importing.cells import Cell, CellError, format_number
from services.portal.importing.finding import find_tables
from services.portal.importing.tables import Row, Table, counts_for_each
from services.portal.importing.titles import doubt_other_year
from services.portal.importing.values import (
    parse_months,
    parse_periods,
    parse_year,
    unknown_words,
)
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.birth_cells import parse_birth
from services.portal.staff_honours.class_cells import ClassReader
from services.portal.staff_honours.conduct_cells import read_discipline, read_time
from services.portal.staff_honours.ditto_cells import settled_cells
from services.portal.staff_honours.implied_fields import add_implied_fields
from services.portal.staff_honours.initiative_cells import (
    is_recognised,
    read_initiatives,
    read_reach,
)
from services.portal.staff_honours.layout import (
    Layout,
    doubt_interim_tables,
    latest_appraised_year,
    settle_layouts,
)
from services.portal.staff_honours.record_edits import apply_edits
from services.portal.staff_honours.remarks import Remark, settle_remark
from services.portal.staff_honours.roster import Roster, source_row
from services.portal.staff_honours.source_cells import SourceCell, is_ticked
from services.portal.staff_honours.table_contents import describe_contents
from services.portal.staff_honours.title_cells import TitleReader
from services.portal.staff_honours.title_names import TitleNames
from services.portal.staff_honours.year_cells import YearReader
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.honours.records import Entry, Record
from thidua.words.codes import Word
from thidua.words.years import CALENDAR, YearKind
lazy from thidua.contracts.units import HonourRulesSetV2

_MAX_SERVICE: Final = 70

_CHOICES: Final = {
    "yes": Word("Vẫn tặng", "Include"),
    "no": Word("Không tặng", "Leave out"),
    "auto": Word("Theo kết quả xét", "As evaluated"),
}
_BESIDE: Final = (columns.ISSUER, columns.DECISION, columns.REACH, columns.RESULT)
_COUNTED: Final = frozenset(
    spec.key for spec in (columns.TITLES, columns.INITIATIVES, columns.REACH, columns.DISCIPLINED)
)
_REJECTED: Final = Word("Không được công nhận", "Not recognised")
_OTHER_YEAR: Final = Word("Số liệu bình xét của năm khác", "An entry for another year")


def find_staff_tables(account: Account, rules: HonourRulesSetV2) -> list[Table]:
    """Return the tables of a workbook that are about persons or divisions."""
    titles = TitleNames(rules)
    refine = partial(columns.assign_meanings, titles)
    tables = find_tables(
        account, columns.column_specs(rules), refine, harmless=columns.HARMLESS, is_list=True
    )
    doubt_interim_tables(tables)
    add_implied_fields(tables, titles)
    return tables


def listed_persons(table: Table) -> int:
    """Return how many persons a table has at least: the number of its different staff codes or names."""
    numbers = (*table.columns.get(columns.CODE.key, ()), *table.columns.get(columns.NAME.key, ()))
    return max((len(set(table.texts.get(number, ()))) for number in numbers), default=0)


def _only_names_persons(layout: Layout) -> bool:
    """Return whether a further table says nothing about those in it, such as a list of winners that lacks their title."""
    particulars = (columns.NAME, columns.SURNAME, columns.CODE, columns.POST, columns.DIVISION)
    keys = layout.table.kept_fields
    return (
        not layout.is_list
        and columns.NAME.key in keys
        and keys <= {spec.key for spec in particulars}
    )


class Reading:
    """
    The records of a workbook for the decision on one *year*, with the user's edits.

    A table without a year is of *file_year*, by default the last with a class. *saved_year* is that for which
    this software saved the workbook.
    """

    def __init__(
        self,
        account: Account,
        tables: Sequence[Table],
        rules: HonourRulesSetV2,
        year: int,
        *,
        file_year: int | None = None,
        saved_year: int | None = None,
        year_kind: YearKind = CALENDAR,
    ) -> None:
        self._account, self._year, self._year_kind = account, year, year_kind
        self._saved_year = saved_year
        years = YearReader(tables, year_kind)
        self.remarks: list[Remark] = []
        self._times: list[SourceCell] = []
        self._titles = TitleReader(rules, years)
        self.voters: set[int] = set()
        """The totals that the votes are written out of, such as the 9 in 8/9."""
        self._covered: set[tuple[str, str, int]] = set()
        """The field, kind of recipient and year of each history in which a blank means "none"."""
        self._gaps: set[tuple[int, str, int]] = set()
        self._read: dict[tuple[object, ...], dict[int, set[object]]] = {}
        """For a record and a cell, the years for which it was read and what stood beside it."""
        self._readers: Mapping[str, Callable[[SourceCell], None]] = {
            columns.SEX.key: self._read_sex,
            columns.POST.key: self._read_post,
            columns.SINCE.key: self._read_service,
            columns.SERVICE.key: self._read_service,
            columns.CLASS.key: ClassReader(tables, years).read,
            columns.TITLES.key: self._titles.read,
            columns.INITIATIVES.key: read_initiatives,
            columns.REACH.key: read_reach,
            columns.DISCIPLINED.key: read_discipline,
            columns.HOLD.key: self._read_hold,
            columns.REMARK.key: self._read_remark,
            columns.WORKED.key: self._read_time,
            columns.ABSENT.key: self._read_time,
            **dict.fromkeys(("votes", "attested", "choice", "reason"), self._read_entry),
        }
        roster = Roster(account, tables, TitleNames(rules))
        file_year = file_year or latest_appraised_year(tables) or year
        members = {
            layout: self._read_table(roster, layout)
            for layout in settle_layouts(tables, year, file_year, saved_year, year_kind)
        }
        roster.close()
        self.records = roster.persons | roster.divisions
        self.remarks += (Remark(*remark, year) for remark in roster.remarks)
        # These outweigh a class or a title, so they follow all of them.
        for fact in self._times:
            read_time(fact)
        for remark in self.remarks:
            settle_remark(account, remark, year, year_kind)
        self._fill_blank_years()
        apply_edits(account, self.records, rules)
        self._note_newcomers()
        for layout, records in members.items():
            account.contents[layout.table.grid.number] = describe_contents(layout, records)
            if not records or _only_names_persons(layout):
                layout.table.doubt_empty_result()

    def _read_table(self, roster: Roster, layout: Layout) -> list[Record]:
        """Read a table's facts, and return the records that it is about."""
        account, grid, members = self._account, layout.table.grid, {}
        own = [column for column in layout.columns if column.key in self._readers]
        sexes = [column for column in own if column.key == columns.SEX.key]
        women = sexes[0] if [each.heading.casefold() for each in sexes] == ["nữ"] else None
        comments: dict[int, list[tuple[int, str]]] = {}
        for index, number, text in grid.comments:
            comments.setdefault(index, []).append((number, text))
        for row, record in roster.rows(layout, is_earlier=layout.year < self._year):
            members[id(record)] = record
            row_year = self._year_of_row(row.take(columns.ROW_YEAR, inherit=True))
            if row_year:
                doubt_other_year(row.table, row.cell(columns.ROW_YEAR, inherit=True), row_year)
            for number, text in comments.get(row.index, ()):
                when = layout.years.get(number) or row_year or layout.year
                noted = grid.cell(row.index, number)._replace(text=text)
                self.remarks.append(Remark(record, noted, text, when))
            if self._is_rejected(row):
                row.ignore(_REJECTED)
                continue
            for column, cell in settled_cells(row, own).items():
                fact = SourceCell(
                    record, cell, column, row, column.year or row_year, layout, self._year
                )
                if (cell.text or column is women) and self._counts(fact):
                    account.use(cell)
                    try:
                        cell.parse_name(2000)
                        self._readers[column.key](fact)
                    except CellError as error:
                        account.ask(error.problem)
                self._note_coverage(fact)
        return list(members.values())

    def _counts(self, fact: SourceCell) -> bool:
        """Return whether to read a cell. One that is merged, or copied by a split, counts once for each person and year."""
        cell, row = fact.cell, fact.row
        if not cell.grid.sources and (cell.row, cell.column) not in row.table.merged_starts:
            return True
        self._account.use(cell)
        place = (cell.grid.number, source_row(row, cell.row), cell.column, cell.text)
        beside = tuple(each.text for spec in _BESIDE for each in row.cells(spec, inherit=True))
        years = self._read.setdefault((id(fact.record), place), {})
        if beside in years.setdefault(fact.likely_year, set()):
            return False
        years[fact.likely_year].add(beside)
        is_first = fact.likely_year == next(iter(years))
        if is_first or fact.column.key not in _COUNTED or words.lists_nothing(cell.text):
            return True
        return counts_for_each(self._account, cell, fact.column.key)

    def _year_of_row(self, cell: Cell) -> int | None:
        year, rest = parse_year(cell.single_line_text, self._year_kind)
        if year:
            self._account.read_as(cell, self._year_kind.span(year), unknown_words(rest))
        elif cell.text.strip("-–—"):
            text = quoted(cell.single_line_text)
            vi = f"Không đọc được “{text}”. Hãy ghi một năm hoặc một năm học, ví dụ 2024 hoặc 2023-2024."
            en = f"“{text}” cannot be read. Write one year or school year, such as 2024 or 2023-2024."
            self._account.ask(cell.problem(vi, en))
        return year

    def _note_newcomers(self) -> None:
        year = self._year
        new = (
            r
            for r in self.records.values()
            if r.since == year and r.classes.get(year, "none") != "none"
        )
        if names := ", ".join(record.name for record in new):
            self._account.note(
                f"Mới vào ngành năm {year}, hãy kiểm tra đã đủ thời gian công tác để xét chưa: {names}.",
                f"Check that those who joined in {year} have served long enough: {names}.",
            )

    def _is_rejected(self, row: Row) -> bool:
        """Return whether a row of a list of awards or initiatives says that its item was not recognised."""
        if columns.CLASS.key in row.table.columns or not row.cells(columns.RESULT, inherit=True):
            return False
        return not is_recognised(self._account, row.take(columns.RESULT, inherit=True))

    def _note_coverage(self, fact: SourceCell) -> None:
        key, record = fact.column.key, fact.record
        if key == columns.REACH.key and columns.TITLES.key not in fact.row.table.columns:
            key = columns.INITIATIVES.key
        if key not in {columns.TITLES.key, columns.INITIATIVES.key}:
            return
        if fact.cell.text == words.UNKNOWN:
            self._gaps.add((id(record), key, fact.likely_year))
        # This year's titles are what is being decided.
        end = self._year + (key != columns.TITLES.key)
        if fact.column.year:
            years = range(fact.column.year, fact.column.year + 1)
        elif listed := fact.year or min(
            (
                year
                for period in parse_periods(fact.cell.text).value
                for year in period[:2]
                if year in getattr(record, key)
            ),
            default=0,
        ):
            # A list covers the years since its first entry.
            years = range(listed, end)
        else:
            years = range(fact.table_year, min(fact.table_year + 1, end))
        self._covered.update((key, record.recipient, year) for year in years)

    def _fill_blank_years(self) -> None:
        """Read a blank as "none" in a year that the workbook covers, and in which it knows the record's class."""
        for record in self.records.values():
            for key, recipient, year in self._covered:
                history: dict[int, Any] = getattr(record, key)
                is_gap = (id(record), key, year) in self._gaps
                if recipient == record.recipient and year in record.classes and not is_gap:
                    history.setdefault(year, [])

    def _read_sex(self, fact: SourceCell) -> None:
        text, heading = fact.cell.single_line_text, fact.column.heading
        known = words.meaning_of(text, words.SEXES)
        if known is None and (headed := words.SEXES.get(normalise_words(heading))):
            # Lists often have the birth date under "Nam" or "Nữ". A blank states nothing.
            is_birth = parse_birth(text).value
            marks = {"yes": headed, "no": words.UNKNOWN}
            known = headed if is_birth else marks.get(words.mark_in(text) or "")
            text = f"{heading} – {'(ngày sinh)' if is_birth else text or words.BLANK}"
        elif not text.strip("-–—?"):
            known = words.UNKNOWN
        sex: Any = fact.decode(text, columns.SEX.label, words.SEX_NAMES, known, words.UNKNOWN)
        fact.record.sex = sex.replace(words.UNKNOWN, "") or fact.record.sex

    def _read_remark(self, fact: SourceCell) -> None:
        # No remark is kept in the workbook, because it may give a reason for leave.
        self._account.marks[fact.cell.position] = REMARK
        self.remarks.append(
            Remark(fact.record, fact.cell, fact.cell.single_line_text, fact.likely_year)
        )

    def _read_time(self, fact: SourceCell) -> None:
        if self._is_of_this_year(fact):
            self._times.append(fact)

    def _read_post(self, fact: SourceCell) -> None:
        fact.record.post = fact.record.post or fact.cell.parse_name()

    def _read_service(self, fact: SourceCell) -> None:
        text = fact.cell.single_line_text
        if words.mark_in(text) == "no" and text != "0":
            return
        since, rest = parse_year(text)
        reading = Word(str(since), str(since))
        if fact.column.key == columns.SERVICE.key:
            is_in_months = re.search(r"\bth[aá]ng\b(?! \d)", fact.column.whole.lower())
            is_in_both = re.search(r"năm\W+tháng", fact.column.whole.lower())
            months, after = parse_months(text, 1 if is_in_months and not is_in_both else 12)
            if months is not None and since is None:
                # Only whole years of service count.
                since, rest = fact.likely_year - int(months // 12), after
                years = round(months / 12, 2)
                reading = Word(f"{format_number(years)} năm", f"{years.normalize():f} years")
            elif since:
                reading = Word(f"từ năm {since}", f"since {since}")
        if since is None or since < self._year - _MAX_SERVICE:
            vi = f"Không đọc được “{quoted(text)}”. Hãy ghi năm vào ngành, ví dụ 2005."
            raise CellError(
                fact.cell.problem(
                    vi,
                    f"“{quoted(text)}” cannot be read. Write the year in which service began, such as 2005.",
                )
            )
        fact.account.read_as(
            fact.cell, reading, unknown_words(rest, "tu, nay, den nay, cong tac, tron")
        )
        fact.record.since = since

    def _read_hold(self, fact: SourceCell) -> None:
        if self._is_of_this_year(fact):
            fact.record.on_hold |= is_ticked(self._account, fact.cell, columns.HOLD.label, "")

    def _is_of_this_year(self, fact: SourceCell) -> bool:
        if fact.likely_year == self._year:
            return True
        self._account.marks[fact.cell.position] = _OTHER_YEAR
        # A saved workbook keeps the entries of its own year, which have had their effect.
        if fact.likely_year != self._saved_year:
            year = self._year_kind.span(self._year)
            advice = Word(
                f"các ô sau không có tác dụng, vì không thuộc năm đang xét ({year}). Nếu chúng là của năm {year}, hãy chọn lại năm ở đầu cột.",
                f"these cells have no effect, because they are not of the year being decided ({year}). If they should be, change the year at the top of the column.",
            )
            subject = fact.row.table.column_name(fact.cell.column)
            self._account.leave_unread(subject, [fact.cell], advice)
        return False

    def _read_entry(self, fact: SourceCell) -> None:
        short = self._titles.title_of_entry(fact) if self._is_of_this_year(fact) else ""
        if not short or not fact.cell.text.strip("-–—"):
            return
        entry = fact.record.entries.setdefault(short, Entry())
        match fact.column.key:
            case "votes":
                votes = re.fullmatch(r"(\d{1,3})(?: ?/ ?(\d{1,3}))?(?: phiếu)?", fact.cell.text)
                if votes is None or int(votes[1]) > int(votes[2] or votes[1]):
                    raise CellError(
                        fact.cell.problem(
                            "Hãy ghi số phiếu đồng ý, ví dụ 8 hoặc 8/9.",
                            "Write the votes in favour, such as 8 or 8/9.",
                        )
                    )
                entry.votes = int(votes[1])
                if votes[2]:
                    self.voters.add(int(votes[2]))
                fact.account.show(fact.cell, str(entry.votes))
            case "attested":
                entry.attested = is_ticked(self._account, fact.cell, columns.ATTESTED.label)
            case "choice":
                text, kind = fact.cell.text, columns.CHOICE.label
                choice: Any = fact.decode(text, kind, _CHOICES, words.mark_in(text), "")
                entry.choice = choice.replace("auto", "")
            case _:
                entry.reason = fact.cell.parse_name(500)
