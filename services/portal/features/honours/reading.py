"""
The reading of a staff workbook into records.

Every table is read in the same way: a row names a person or division, and a cell states one fact. The fact's
year is in the column's heading, in the row, or in the table's title.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.core.tables.account import digest
from services.portal.core.tables.cells import CellError, Problem
from services.portal.core.tables.tables import find_tables
from services.portal.features.honours import columns
from services.portal.features.honours import spellings as words
from services.portal.features.honours.roster import Roster
from thidua._honours.records import UNDATED, Entry
from thidua.excel._layout import normalise_words
from thidua.excel.faults import quoted
from thidua.words.codes import WORDS, Word

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from services.portal.core.tables.account import Account
    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.tables import Row, Table
    from thidua._honours.records import Record
    from thidua.contracts.units import Honour, HonourRulesSet

_OTHER: Final = "(khac)"
_MAX_SERVICE: Final = 70
_MAX_INITIATIVES: Final = 20
_YEARS: Final = re.compile(rf"({words.YEAR.pattern})(?:\s*(?:[-–]|đến)\s*({words.YEAR.pattern}))?")
_PARTS: Final = re.compile(r"[;\n]")
_SMALL_PARTS: Final = re.compile(r"[,+&]| và ")
_YES_NO: Final = {"yes": Word("Có", "Yes"), "no": Word("Không", "No")}
_TICKS: Final = {
    columns.DISCIPLINED.key: ("bị kỷ luật", "disciplined"),
    columns.HOLD.key: ("tạm dừng xét", "on hold"),
    columns.ATTESTED.key: ("thành tích được xác nhận", "attested"),
    columns.CHOICE.key: ("vẫn tặng", "to be included"),
}
_SEXES: Final = {"male": Word("Nam", "Male"), "female": Word("Nữ", "Female")}
_CLASSES: Final = {
    **WORDS["staff appraisal"],
    "none": Word("Không xếp loại", "Not appraised"),
    words.UNKNOWN: Word("Chưa rõ", "Unknown"),
}
_SERIOUS: Final = re.compile(
    r"\b(?:k[yi] luat|khien trach|canh cao|(?:bi|dang|cho) (?:thanh|dieu|kiem) tra|dinh chi|tam (?:dung|hoan)|(?:khong|chua) (?:binh )?xet|vi pham|to cao|tuyen dung|tap su|thu viec|chua du)\b"
)
_DOUBT: Final = re.compile(
    r"\b(?:không|chưa|đang|chờ|đăng ký|dự kiến|bị loại|trượt)\b", re.IGNORECASE
)
_REJECTED: Final = Word("Không được công nhận", "Not recognised")
_REMARK: Final = Word("Ghi chú, không chép sang sổ", "A remark, which is not copied")
_OTHER_YEAR: Final = Word("Số liệu bình xét của năm khác", "An entry for another year")


class _Column(NamedTuple):
    number: int
    key: str
    year: int | None
    heading: str
    """The lowest heading, which may name a title, a class or a level."""
    whole: str


class _Fact(NamedTuple):
    """A cell with what surrounds it. ``year`` is ``None`` if neither the column nor the row has one."""

    record: Record
    cell: Cell
    column: _Column
    row: Row
    year: int | None


def find_staff_tables(account: Account, rules: HonourRulesSet) -> list[Table]:
    """Return the tables of a workbook that are about persons or divisions."""
    return find_tables(account, columns.column_specs(rules), columns.assign_meanings)


def listed_persons(table: Table) -> int:
    """Return how many persons a table has at least: the number of its different staff codes or names."""
    numbers = (*table.columns.get(columns.CODE.key, ()), *table.columns.get(columns.NAME.key, ()))
    return max((len(set(table.texts.get(number, ()))) for number in numbers), default=0)


def latest_appraised_year(tables: Sequence[Table]) -> int | None:
    """Return the last year for which somebody has a class."""
    years = (
        column.year or _last_year(row.cell(columns.ROW_YEAR, inherit=True).text) or of_table
        for table in tables
        for of_table in [_year_of_table(table)]
        for column in _columns(table)
        if column.key == columns.CLASS.key
        for row in table.rows()
        if table.grid.cell_text(row.index, column.number)
    )
    return max(filter(None, years), default=None)


def _last_year(text: str) -> int | None:
    years = re.findall(r"(?<!\d)(?:19|20)\d\d(?!\d)", text)
    return int(years[-1]) if years else None


def _year_of_table(table: Table) -> int | None:
    titles = (cell.text for cell in table.titles if "ngày" not in cell.text.casefold())
    found = (words.YEAR.findall(text) for text in (table.grid.name, *titles))
    return next((int(years[-1]) for years in found if years), None)


def _columns(table: Table) -> list[_Column]:
    return [
        _Column(
            number, key, _last_year(" ".join(texts)), texts[-1] if texts else "", " ".join(texts)
        )
        for number, key in sorted(table.meanings.items())
        for texts in [table.header.levels[number]]
    ]


class Reading:
    """The records of a workbook for the decision on one year. What is not understood becomes a question."""

    def __init__(
        self, account: Account, tables: Sequence[Table], rules: HonourRulesSet, year: int
    ) -> None:
        self._account, self._rules, self._year, self._table_year = account, rules, year, year
        self._titles: dict[tuple[str, str], Honour] = {
            (title.recipient, name): title
            for title in reversed(rules.titles)
            for name in words.spellings(title)
        }
        self._covered: set[tuple[str, str, int]] = set()
        """The field, kind of recipient and year of each history in which a blank means "none"."""
        self._gaps: set[tuple[int, str, int]] = set()
        self._unappraised: list[Record] = []
        readers: Mapping[str, Callable[[_Fact], None]] = {
            columns.SEX.key: self._read_sex,
            columns.POST.key: self._read_post,
            columns.SINCE.key: self._read_service,
            columns.SERVICE.key: self._read_service,
            columns.CLASS.key: self._read_class,
            columns.TITLES.key: self._read_titles,
            columns.INITIATIVES.key: self._read_initiatives,
            columns.REACH.key: self._read_reach,
            columns.DISCIPLINED.key: self._read_discipline,
            columns.HOLD.key: self._read_hold,
            columns.REMARK.key: self._read_remark,
            **dict.fromkeys(("votes", "attested", "choice", "reason"), self._read_entry),
        }
        roster = Roster(account)
        ordered = sorted(tables, key=self._fitness_as_list, reverse=True)
        for table in ordered:
            self._table_year = _year_of_table(table) or year
            own = [column for column in _columns(table) if column.key in readers]
            self._ask_about_hidden_rows(table)
            for row, record in roster.rows(table, is_list=table is ordered[0]):
                row_year = _last_year(row.take(columns.ROW_YEAR, inherit=True).text)
                if self._is_rejected(row):
                    row.ignore(_REJECTED)
                    continue
                for column in own:
                    cell = table.grid.cell(row.index, column.number)
                    fact = _Fact(record, cell, column, row, column.year or row_year)
                    self._note_coverage(fact)
                    if cell.text:
                        account.use(cell)
                        with account.asking():
                            cell.parse_name(2000)
                            readers[column.key](fact)
        self.records = roster.persons | roster.divisions
        for record in self._unappraised:
            record.classes[year] = "none"
        self._fill_blank_years()
        self._note_newcomers()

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
        if columns.CLASS.key in row.table.columns or not row.cells(columns.RESULT):
            return False
        return not self._is_recognised(row.take(columns.RESULT))

    def _is_recognised(self, result: Cell) -> bool:
        has_level = words.reach_in(result.text) and not _DOUBT.search(result.text)
        return bool(has_level) or self._means_yes(result, "đã được công nhận", "recognised")

    def _means_yes(self, cell: Cell, vi: str, en: str, text: str = "") -> bool:
        """Return whether a text affirms what *vi* and *en* say, asking once for all cells that have it."""
        text = text or cell.single_line_text
        problem = cell.problem(
            f"“{quoted(text)}” có nghĩa là {vi} không?", f"Does “{quoted(text)}” mean {en}?"
        )
        key = f"hoi/{digest(en, text.casefold())}"
        return (words.mark_in(text) or self._account.ask(problem, _YES_NO, key)) == "yes"

    def _fitness_as_list(self, table: Table) -> tuple[bool, bool, int, int]:
        has_names = columns.NAME.key in table.columns
        years = [column.year or 0 for column in _columns(table) if column.key == columns.CLASS.key]
        is_earlier = max(years, default=0) < self._year > (_year_of_table(table) or self._year)
        return (
            has_names,
            columns.ROW_YEAR.key not in table.columns,
            not is_earlier,
            len(table.grid.rows),
        )

    def _ask_about_hidden_rows(self, table: Table) -> None:
        grid = table.grid
        if hidden := [
            row for row in grid.hidden if row >= table.header.end and any(grid.rows[row])
        ]:
            problem = Problem(
                f"“{grid.label(english=False)}” có {len(hidden)} dòng đang ẩn hoặc bị lọc. Nếu cần xét cả các dòng đó, hãy hiện chúng trong Excel rồi chọn lại tệp.",
                f"“{grid.label(english=True)}” has {len(hidden)} hidden or filtered rows. To include them, show them in Excel and choose the file again.",
            )
            self._account.confirm(problem, "Bỏ các dòng ẩn", "Leave out the hidden rows")

    def _note_coverage(self, fact: _Fact) -> None:
        key, record = fact.column.key, fact.record
        if key == columns.REACH.key and columns.TITLES.key not in fact.row.table.columns:
            key = columns.INITIATIVES.key
        if key not in {columns.TITLES.key, columns.INITIATIVES.key}:
            return
        # This year's titles are what is being decided.
        end = self._year + (key != columns.TITLES.key)
        if fact.column.year:
            years = range(fact.column.year, fact.column.year + 1)
        elif listed := fact.year or min(map(int, words.YEAR.findall(fact.cell.text)), default=0):
            # A list covers the years since its first entry.
            years = range(listed, end)
        else:
            years = range(self._table_year, min(self._table_year + 1, end))
        self._covered.update((key, record.recipient, year) for year in years)

    def _fill_blank_years(self) -> None:
        """Read a blank as "none" in a year that the workbook covers, and in which it knows the record's class."""
        for record in self.records.values():
            for key, recipient, year in self._covered:
                history: dict[int, Any] = getattr(record, key)
                is_gap = (id(record), key, year) in self._gaps
                if recipient == record.recipient and year in record.classes and not is_gap:
                    history.setdefault(year, [])

    def _choose(self, cell: Cell, text: str, what: Word, options: Mapping[str, Word]) -> str:
        """Return what a text means, asking once for all cells that have it. The result is empty until it is answered."""
        name = quoted(text)
        problem = cell.problem(
            f"“{name}” là {what.vi} nào?", f"Which {what.en} does “{name}” mean?"
        )
        return self._account.ask(problem, options, f"hoi/{digest(what.en, text.casefold())}")

    def _is_ticked(self, fact: _Fact) -> bool:
        return self._means_yes(fact.cell, *_TICKS[fact.column.key])

    def _read_sex(self, fact: _Fact) -> None:
        text = fact.cell.text
        sex: Any = words.SEXES.get(normalise_words(text))
        if sex is None and (sex := words.SEXES.get(normalise_words(fact.column.heading))):
            sex = sex if words.mark_in(text) != "no" else fact.record.sex
        elif sex is None:
            sex = self._choose(fact.cell, text, Word("giới tính", "sex"), _SEXES)
        fact.record.sex = sex

    def _read_post(self, fact: _Fact) -> None:
        fact.record.post = fact.record.post or fact.cell.parse_name()

    def _read_service(self, fact: _Fact) -> None:
        text = fact.cell.single_line_text
        if words.mark_in(text) == "no" and text != "0":
            return
        years = re.match(r"(\d{1,2})(?!\d|/)", text) if fact.column.key == "service" else None
        since = (fact.year or self._year) - int(years[1]) if years else _last_year(text)
        if since is None or since < self._year - _MAX_SERVICE:
            vi = f"Không đọc được “{quoted(text)}”. Hãy ghi năm vào ngành, ví dụ 2005."
            raise CellError(
                fact.cell.problem(
                    vi,
                    f"“{quoted(text)}” cannot be read. Write the year in which service began, such as 2005.",
                )
            )
        fact.record.since = since

    def _read_class(self, fact: _Fact) -> None:
        text, year = fact.cell.single_line_text, fact.year or self._table_year
        value: Any = words.CLASSES.get(normalise_words(words.YEAR.sub("", fact.column.heading)))
        if value and (mark := words.mark_in(text)):
            value = value if mark == "yes" else ""
        elif text in {"-", "–", "—", words.UNKNOWN}:
            value = text if text == words.UNKNOWN else "none"
        else:
            what = Word("mức xếp loại", "class")
            value = words.CLASSES.get(normalise_words(text)) or self._choose(
                fact.cell, text, what, _CLASSES
            )
        if (
            value not in {"", words.UNKNOWN}
            and fact.record.classes.setdefault(year, value) != value
        ):
            name = fact.record.name
            vi = f"{name} có hai mức xếp loại khác nhau cho năm {year}. Hãy sửa hoặc xóa một mức."
            raise CellError(
                fact.cell.problem(
                    vi, f"{name} has two different classes for {year}. Correct or clear one."
                )
            )

    def _read_discipline(self, fact: _Fact) -> None:
        years = [] if fact.year else re.findall(r"(?<!\d)(?:19|20)\d\d(?!\d)", fact.cell.text)
        is_sanction = normalise_words(fact.cell.text) in words.SANCTIONS
        if is_sanction or (years and not _DOUBT.search(fact.cell.text)) or self._is_ticked(fact):
            fact.record.disciplined += map(int, years or [fact.year or self._table_year])

    def _read_hold(self, fact: _Fact) -> None:
        if self._is_of_this_year(fact):
            fact.record.on_hold |= self._is_ticked(fact)

    def _is_of_this_year(self, fact: _Fact) -> bool:
        if (fact.year or self._table_year) != self._year:
            self._account.marks[fact.cell.position] = _OTHER_YEAR
        return (fact.year or self._table_year) == self._year

    def _parts(self, fact: _Fact, history: dict[int, Any]) -> Iterator[str]:
        """Yield the items of a cell, unless it says that the year has none or is unknown."""
        text, year = fact.cell.text, fact.year or self._table_year
        if text == words.UNKNOWN:
            self._gaps.add((id(fact.record), fact.column.key, year))
        elif words.mark_in(text) == "no":
            history.setdefault(year, [])
        else:
            yield from filter(None, (part.strip(" .-") for part in _PARTS.split(text)))

    def _read_initiatives(self, fact: _Fact) -> None:
        history = fact.record.initiatives
        stated = [
            cell
            for cell in fact.row.cells(columns.REACH)
            if _last_year(fact.row.table.heading(cell.column).text) in {None, fact.column.year}
        ]
        # With a column for the level, the cell has the name of one initiative.
        parts = [fact.cell.single_line_text] if stated else self._parts(fact, history)
        for part in parts:
            result = fact.row.take(columns.RESULT)
            if result.text and not self._is_recognised(result):
                continue
            is_doubtful = not result.text and (
                _DOUBT.search(part) or columns.RESULT.key in fact.row.table.columns
            )
            if is_doubtful and not self._means_yes(
                fact.cell, "có sáng kiến được công nhận", "a recognised initiative", part
            ):
                continue
            reach: Any = next(
                filter(None, map(words.reach_in, (result.text, part, fact.column.heading))), None
            )
            if stated:
                reach = self._reach(stated[0])
            elif reach is None:
                reach = "office"
                self._account.note(
                    "Sáng kiến không ghi cấp công nhận được tính là cấp cơ sở.",
                    "An initiative without a level counts as one of the office's level.",
                )
            number = re.match(r"(\d{1,2})(?!\d)", part) if not stated else None
            years = [] if fact.year else map(int, words.YEAR.findall(part))
            for year in list(years) or [fact.year or self._table_year]:
                count = min(int(number[1]), _MAX_INITIATIVES) if number else 1
                history.setdefault(year, []).extend([reach] * count if reach else [])

    def _read_reach(self, fact: _Fact) -> None:
        """Count an initiative of which the row gives only the level."""
        is_named = fact.row.cells(columns.INITIATIVES) or _levels_of_awards(fact.row)
        if not is_named and (reach := self._reach(fact.cell)):
            fact.record.initiatives.setdefault(fact.year or self._table_year, []).append(reach)

    def _read_remark(self, fact: _Fact) -> None:
        """Ask about a remark that may affect eligibility. No remark is kept, because it may give a reason for leave."""
        self._account.marks[fact.cell.position] = _REMARK
        if _SERIOUS.search(normalise_words(fact.cell.text)):
            name, text = fact.record.name, quoted(fact.cell.single_line_text)
            problem = fact.cell.problem(
                f"Ghi chú về {name}: “{text}”. Xét thế nào?",
                f"A remark on {name} says “{text}”. What follows from it?",
            )
            options = {
                "hold": Word("Tạm dừng xét", "Put on hold"),
                "disciplined": Word(f"Bị kỷ luật năm {self._year}", f"Disciplined in {self._year}"),
                "unappraised": Word("Chưa đủ thời gian để xếp loại", "Too new to be appraised"),
                "no": Word("Không ảnh hưởng", "Nothing"),
            }
            answer = self._account.ask(problem, options)
            fact.record.on_hold |= answer == "hold"
            if answer == "unappraised":
                self._unappraised.append(fact.record)
            fact.record.disciplined += [self._year] * (answer == "disciplined")

    def _reach(self, cell: Cell) -> Any:
        text = cell.single_line_text
        if words.mark_in(text) == "no":
            return ""
        return words.reach_in(text) or self._choose(
            cell, text, Word("cấp", "level"), WORDS["reach"]
        )

    def _title(self, record: Record, text: str) -> Honour | None:
        return self._titles.get((record.recipient, words.normalise_title(text)))

    def _read_titles(self, fact: _Fact) -> None:
        record = fact.record
        headed = self._title(record, re.sub(r"(?i:năm )?\d{4}", "", fact.column.heading))
        for part in self._parts(fact, record.titles):
            if part.startswith("(") and part.endswith(")"):
                record.titles.setdefault(fact.year or UNDATED, []).append(part)
                continue
            for text, spans in self._dated_names(record, part):
                is_proposed = text.casefold().startswith(words.PROPOSED)
                name = text[len(words.PROPOSED) :].strip() if is_proposed else text
                is_mark = not name or words.mark_in(name) == "yes"
                if levels := _levels_of_awards(fact.row):
                    qualified = f"{name} cấp {re.sub('(?i)^cấp ', '', levels[0].single_line_text)}"
                    is_own = words.reach_in(levels[0].text) == "office" and not self._title(
                        record, qualified
                    )
                    name = name if is_own or words.reach_in(name) else qualified
                title = headed if headed and is_mark else self._title(record, name)
                short = title.short if title else self._choose_title(fact, name or part)
                title = next((each for each in self._rules.titles if each.short == short), None)
                for year in self._years_of_award(fact, title, spans) if short else ():
                    record.titles.setdefault(year, [])
                    held = (record.proposed if is_proposed else record.titles).setdefault(year, [])
                    label = (
                        title.short if title else f"({re.sub(r'[;()]', ' ', name or part).strip()})"
                    )
                    held += [label] * (label not in held)

    def _dated_names(self, record: Record, part: str) -> list[tuple[str, list[tuple[str, str]]]]:
        """Split a text such as "LĐTT, CSTĐCS 2024, 2025" into names, each with the years that belong to it."""
        undated = _YEARS.sub(" ", part)
        pieces = [part] if self._title(record, undated) else _SMALL_PARTS.split(part)
        named: list[tuple[str, list[tuple[str, str]]]] = []
        for piece in pieces:
            name = " ".join(
                re.sub(r"(?i:(?:các )?năm(?: học)?)|[():]", " ", _YEARS.sub(" ", piece)).split()
            )
            if name.strip(", ") or not named:
                named.append((name.strip(", "), []))
            named[-1][1].extend(_YEARS.findall(piece))
        dated = [spans for _, spans in named if spans]
        return [(name, spans or (dated[0] if len(dated) == 1 else [])) for name, spans in named]

    def _choose_title(self, fact: _Fact, name: str) -> str:
        recipient = fact.record.recipient
        options = {
            title.short: Word(title.name_vi, title.name_vi)
            for title in self._rules.titles
            if title.recipient == recipient
        }
        options[_OTHER] = Word(
            "Khen thưởng khác, chỉ lưu vào sổ", "Another award, which is only kept"
        )
        who = WORDS["who"][recipient]
        what = Word(f"danh hiệu, khen thưởng ({who.vi.lower()})", f"title ({who.en.lower()})")
        return self._choose(fact.cell, name, what, options)

    def _years_of_award(
        self, fact: _Fact, title: Honour | None, spans: Sequence[tuple[str, str]]
    ) -> list[int]:
        if spans:
            # A range is a title in each year, unless the award is for several years together.
            is_yearly = title is not None and title.repeats == "yearly" and not fact.year
            return [
                year
                for first, last in spans
                for year in range(
                    int(first if is_yearly else last or first), int(last or first) + 1
                )
            ]
        if fact.year or self._table_year != self._year:
            return [fact.year or self._table_year]
        if title is None or title.repeats == "never":
            return [UNDATED]
        vi = f"Chưa rõ {title.short} là của năm nào. Hãy ghi thêm năm, ví dụ “{title.short} {self._year - 1}”."
        raise CellError(
            fact.cell.problem(
                vi,
                f"The year of {title.short} is missing. Add it, as in “{title.short} {self._year - 1}”.",
            )
        )

    def _read_entry(self, fact: _Fact) -> None:
        short = self._title_of_entry(fact) if self._is_of_this_year(fact) else ""
        if not short or not fact.cell.text.strip("-–—"):
            return
        entry = fact.record.entries.setdefault(short, Entry())
        match fact.column.key:
            case "votes":
                votes = re.fullmatch(r"(\d{1,3})(?: ?/ ?\d{1,3})?(?: phiếu)?", fact.cell.text)
                if votes is None:
                    raise CellError(
                        fact.cell.problem(
                            "Hãy ghi số phiếu đồng ý, ví dụ 8 hoặc 8/9.",
                            "Write the votes in favour, such as 8 or 8/9.",
                        )
                    )
                entry.votes = int(votes[1])
            case "attested":
                entry.attested = self._is_ticked(fact)
            case "choice":
                entry.choice = "yes" if self._is_ticked(fact) else "no"
            case _:
                entry.reason = fact.cell.parse_name(500)

    def _title_of_entry(self, fact: _Fact) -> str:
        """Return the title that a column of votes or choices is about: the one in its heading, or the only one that fits."""
        recipient, key = fact.record.recipient, fact.column.key
        heading = f" {words.normalise_title(fact.column.whole)} "
        named = [
            name for kind, name in self._titles if kind == recipient and f" {name} " in heading
        ]
        if named:
            return self._titles[recipient, max(named, key=len)].short
        attested = {each.short for each in self._rules.conditions if each.kind == "attested"}
        options = {
            title.short: Word(title.name_vi, title.name_vi)
            for title in self._rules.titles
            if title.recipient == recipient and _takes_entry(title, key, attested)
        }
        if len(options) == 1:
            return next(iter(options))
        options[_OTHER] = Word("Không dùng cột này", "Do not use this column")
        what = Word("cột của danh hiệu", "title's column")
        return self._choose(fact.cell, fact.column.whole, what, options).replace(_OTHER, "")


def _levels_of_awards(row: Row) -> list[Cell]:
    """Return the cells that give the level of the row's award, in a table without initiatives."""
    if columns.INITIATIVES.key in row.table.columns or columns.TITLES.key not in row.table.columns:
        return []
    levels = row.cells(columns.REACH)
    return [
        cell
        for cell in levels
        if "sang kien" not in normalise_words(row.table.heading(cell.column).text)
    ]


def _takes_entry(title: Honour, key: str, attested: set[str]) -> bool:
    return {"votes": title.votes is not None, "attested": title.short in attested}.get(key, True)
