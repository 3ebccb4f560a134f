"""The persons and divisions of a workbook, and the matching of each table's rows to them."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from services.portal.features.importing.units import UNIT_WORD
from services.portal.importing.account import BY_USER, Account
from services.portal.importing.answers import IGNORE, RECORD_KEYS, YES, digest
from services.portal.importing.cells import Cell, CellError, Problem
from services.portal.importing.headers import NUMBER
from services.portal.importing.parts import carried_over
from services.portal.importing.tables import LEAVE_OUT, Row, Table, is_guide
from services.portal.importing.unit_names import ShortForms
from services.portal.staff_honours import columns
from services.portal.staff_honours.birth_cells import BirthReader, parse_birth
from services.portal.staff_honours.layout import Layout, has_persons
from services.portal.staff_honours.row_roles import Section, item_rows
from services.portal.staff_honours.source_cells import is_ticked, some_of
from services.portal.staff_honours.spellings import CLASSES, lists_nothing
from services.portal.staff_honours.workbook import names_line
from thidua.deciding.same_name import name_identity
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.honours.records import Record
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from services.portal.staff_honours.title_names import TitleNames

_NEW: Final = "moi"
_MAX_NAME_WORDS: Final = 7
_MAX_SIMILAR: Final = 20
_SHARE: Final = Word("Cũng được tính sáng kiến", "A share in the initiative")
_ADD: Final = Word("Thêm vào danh sách", "Add to the list")
_NAME_SEPARATOR: Final = re.compile(r"[,;\n&]| và | - ")
_POST: Final = re.compile(r"(?: [-–] |, |\n)(.+)", re.DOTALL)
_ADDRESS: Final = re.compile(r"(?:(ông)|(bà)|đ/c|đồng chí)[.:]? ", re.IGNORECASE)
_DEGREES: Final = re.compile(
    r"^(?:(?:P?GS|TS(?:KH)?|Th\.?[Ss]|THS|(?:[BD][Ss])?CK ?(?:II?|[12])|[BDK][Ss]|KTS|CN|ĐD|NG[ƯN][TD]|TT[ƯN][TD])(?:[.,] ?| ))+(?=\S+ \S)"
)
_REMARK: Final = re.compile(r" ?(\([^()]*\)|[*?]+)$")
_AFTER_NAME: Final = Word("Ghi chú sau họ tên", "Remarks after names")
_OF_NAME: Final = Word("Một phần của họ tên", "Part of the name")


def _identity(name: str) -> tuple[str, ...]:
    """Return what two spellings of a name share. One list may give academic degrees that another omits."""
    return name_identity(_DEGREES.sub("", name))


def _may_be_name(text: str) -> bool:
    """Return whether a text can be one person's full name. What follows a dash or is in brackets was asked about before."""
    name = re.split(r" [-–(]", _DEGREES.sub("", text))[0]
    is_office = re.match(UNIT_WORD, f"{name} ") and not name.istitle()
    is_class = normalise_words(name) in CLASSES
    has_signs = re.search(r"\d\d|^\d|[,;:/%@=]", name)
    return 1 < len(re.split("[ '’]", name)) <= _MAX_NAME_WORDS and not (
        is_office or is_class or has_signs
    )


def _are_born_apart(one: Record, other: Record) -> bool:
    """Return whether two birth dates differ in a part that both give."""
    first, second = parse_birth(one.birth).value, parse_birth(other.birth).value
    if not (first and second):
        return bool(one.birth and other.birth) and not (first or second or one.birth == other.birth)
    return not (first.endswith(second) or second.endswith(first))


def division_key(name: str) -> str:
    return digest(normalise_words(name))


def source_row(row: Row, index: int) -> str:
    """Return the name of a row of the file, which all parts of a split row share."""
    return row.table.grid.row_name(index).partition("-")[0]


def _is_own_list(account: Account, tables: Sequence[Table]) -> bool:
    """Return whether this software wrote all the names, which the user has then checked before."""
    line = names_line(
        text
        for table in tables
        for column in table.columns.get(
            (columns.NAME if has_persons(table) else columns.DIVISION).key, ()
        )
        for text in table.texts.get(column, ())
    )
    return any(line in texts for grid in account.grids if is_guide(grid) for texts in grid.rows)


def _given_name(name: str) -> str:
    return normalise_words(name).rpartition(" ")[2]


def _options(candidates: Mapping[str, Record]) -> dict[str, Word]:
    options = {}
    for key, record in candidates.items():
        text = ", ".join(
            filter(None, (record.name, record.code, record.birth, record.post, record.division))
        )
        row = int(key.split(".")[1]) + 1 if "." in key else 0
        options[key] = (
            Word(f"{text} (dòng {row})", f"{text} (row {row})") if row else Word(text, text)
        )
    return options | {_NEW: _ADD, IGNORE: LEAVE_OUT}


def _code_key(code: str) -> str:
    """Return a staff code without the zeros that a spreadsheet drops from a number."""
    return re.sub(r"(?<!\d)0+(?=\d)", "", code.casefold())


class Roster:
    """The records of a workbook, each under a key that stays the same whatever the user changes in other rows."""

    _layout: Layout
    _births: BirthReader

    def __init__(self, account: Account, tables: Sequence[Table], titles: TitleNames) -> None:
        self._titles = titles
        self._sections: dict[Table, list[Section]] = {}
        self.persons: dict[str, Record] = {}
        self.divisions: dict[str, Record] = {}
        self.remarks: list[tuple[Record, Cell, str]] = []
        """The remarks that follow a name."""
        self._account, self._is_own = account, _is_own_list(account, tables)
        self._by_given_name: dict[str, list[str]] = {}
        self._listed: set[int] = set()
        """The identities of the records that the current table has had."""
        self._by_code: dict[str, Record] = {}
        self._namesakes: set[Row] = set()
        self._by_number: dict[str, list[Record]] = {}
        self._is_earlier = False
        self._is_addressed = False
        """Whether most names in the current table start with a form of address."""
        self._by_name: dict[tuple[str, ...], list[str]] = {}
        # An answer about names lapses when one of them changes.
        self._names_digest = digest([
            table.texts.get(column)
            for table in tables
            for column in table.columns.get(columns.NAME.key, ())
        ])  # fmt: skip
        self._matched: dict[str, None] = {}
        """The names by which rows without a code or birth date were matched."""

    def rows(self, layout: Layout, *, is_earlier: bool) -> Iterator[tuple[Row, Record]]:
        """Yield each row with its record. Only a list adds persons without a doubt."""
        table, is_list = layout.table, layout.is_list
        names = [
            row.cell(columns.SURNAME).text or row.cell(columns.NAME).text for row in table.rows()
        ]
        addressed = sum(bool(_ADDRESS.match(f"{name} ")) for name in names)
        self._is_addressed = addressed > 1 and addressed * 2 > sum(map(bool, names))
        self._is_earlier, self._listed = is_earlier, set()
        self._layout = layout
        self._births = BirthReader(table, layout.year)
        seen: dict[tuple[object, ...], Row] = {}
        self._sections[table] = list(carried_over(table, self._sections) or ())
        for row, section in item_rows(
            layout, self._titles, self._sections[table], is_own=self._is_own
        ):
            if section is None:
                spec = columns.NAME if row.cell(columns.NAME).text else columns.DIVISION
                with self._account.asking():
                    name = row.take(spec, inherit=True).parse_name()
                    yield from [(row, self._division(name))] if name else ()
            elif division := None if is_list else self._division_among_persons(row):
                yield row, division
            elif not self._is_own and self._is_dropped_repetition(row, section, seen):
                row.ignore(BY_USER)
            else:
                with self._account.asking():
                    if has_persons(table):
                        names = self._names(row, is_list=is_list)
                        records = [
                            self._person(row, name, section, is_list=is_list) for name in names
                        ]
                        records += self._coauthors(row)
                    else:
                        records = [self._listed_division(row)]
                    if not any(records):
                        self._account.leave_out(row.filled)
                    yield from ((row, record) for record in records if record is not None)

    def close(self) -> None:
        """Highlight, as one doubt, all the rows that only a name has matched."""
        if self._matched:
            count, listed = len(self._matched), some_of(self._matched)
            problem = Problem(
                f"Có dòng không ghi mã hay ngày sinh của {count} người ({listed}). Theo họ tên và phòng, mỗi dòng khớp đúng một người trong danh sách; có thể chọn lại ở từng dòng.",
                f"Some rows have no code or birth date for {format_count(count, 'person')} ({listed}). Each name fits one person in the list; the choice at each row can be changed.",
            )
            self._account.confirm(problem, "Đúng là những người đó", "They are those persons")

    def _key(self, cause: object) -> str:
        return f"hoi/{digest(self._names_digest, cause)}"

    def _stranger(self, given: Record, cell: Cell) -> str:
        """Return what to do with a person who is not in the list. A table's strangers share a doubt, and each has a choice."""
        name = given.name
        problem = cell.problem(
            f"Bảng có người không có trong danh sách, như {name}. Có thể chọn riêng ở từng dòng.",
            f"{name} is not in the list. The choice for all such persons can be changed at each row.",
        )
        # Leaving them out may lose somebody, and adding them may count a misspelt name twice.
        cause = "earlier" if self._is_earlier else cell.grid.number
        usual = self._account.ask(problem, {_NEW: _ADD, IGNORE: LEAVE_OUT}, self._key(cause), "")
        similar = self._by_given_name.get(_given_name(name), [])[:_MAX_SIMILAR]
        chosen = self._offer(
            given, cell, {key: self.persons[key] for key in similar}, usual or IGNORE
        )
        if chosen == IGNORE and _NAME_SEPARATOR.search(cell.text):
            # The summary does not list a row that counts for its other authors.
            self._account.note(f"Không dùng: {name}.", f"Left out: {name}.")
        return chosen

    def _offer(
        self, given: Record, cell: Cell, candidates: Mapping[str, Record], default: str
    ) -> str:
        problem = cell.problem(f"“{given.name}” là", f"“{given.name}” is")
        key = f"hoi/{digest('who', cell.grid.number, given.name, given.code, given.birth, given.division)}"
        return self._account.assume(problem, _options(candidates), default, key)

    def _division_among_persons(self, row: Row) -> Record | None:
        """Return the division that a list of awards names in the place of a person."""
        name = normalise_words(row.cell(columns.NAME, inherit=True).text)
        division = self.divisions.get(digest(name.removeprefix("tap the ")))
        if division is None or row.cell(columns.CODE).text or not name.startswith("tap the "):
            return None
        row.take(columns.NAME)
        row.take(columns.DIVISION)
        return division

    def _is_dropped_repetition(
        self, row: Row, section: str, seen: dict[tuple[object, ...], Row]
    ) -> bool:
        """Ask about a row that says just what an earlier one does, and return whether it is left out."""
        meanings = row.table.meanings
        cells = [cell for cell in row.filled if meanings.get(cell.column) != NUMBER.key]
        cells += (row.covering(column) for column in sorted(row.table.derived))
        name = row.cell(columns.NAME)
        first = seen.setdefault((section, *((cell.column, cell.text) for cell in cells)), row)
        if first is row or not (name.text or row.cell(columns.CODE).text):
            return False
        label = row.table.grid.row_label(first.index)
        problem = (name if name.text else cells[0]).problem(
            f"Dòng này giống hệt dòng {label}.",
            f"This row is the same as row {label}.",
        )
        options = {
            IGNORE: Word("Bị lặp, chỉ tính một lần", "A repetition; count it once"),
            _NEW: Word("Không phải lặp, tính cả hai dòng", "No repetition; count both rows"),
        }
        # Rows that have nothing but a name to tell persons apart may be namesakes, so each has its own control.
        is_identified = row.cell(columns.CODE).text or row.cell(columns.BIRTH).text
        key = f"hoi/lap-{row.table.grid.number}" if is_identified else ""
        if self._account.ask(problem, options, key, IGNORE if is_identified else "") == _NEW:
            self._namesakes.add(row)
        return row not in self._namesakes

    def _names(self, row: Row, *, is_list: bool) -> list[str]:
        """Return the name in a row, or those of its co-authors."""
        cell, surname = (row.take(spec, inherit=True) for spec in (columns.NAME, columns.SURNAME))
        whole = f"{surname.parse_name()} {cell.parse_name(300)}".strip()
        names = [name.strip() for name in _NAME_SEPARATOR.split(cell.text) if name.strip()]
        is_shared = not is_list and sum(_identity(name) in self._by_name for name in names) > 1
        return names if is_shared and not row.cell(columns.CODE).text else [whole]

    def _coauthors(self, row: Row) -> list[Record | None]:
        """Return those who share the row's initiative. Unless the heading calls them authors, ask whether they do."""
        cell = row.take(columns.COAUTHORS, inherit=True)
        if lists_nothing(cell.text):
            return []
        heading = row.table.heading(cell.column).text
        is_author = "tac gia" in normalise_words(heading)
        if not (is_author or is_ticked(self._account, cell._replace(text=heading), _SHARE)):
            return []
        records = []
        for name in filter(None, map(str.strip, _NAME_SEPARATOR.split(cell.text))):
            given = Record("individual", name)
            if not self._settle_name(given, row, cell):
                continue
            key = self._match(given, cell, is_list=False)
            own = f"{cell.grid.number}.{source_row(row, cell.row)}.{digest(name)}"
            records.append(self._add(own, given) if key == _NEW else self.persons.get(key))
        return records

    def _person(self, row: Row, name: str, section: str, *, is_list: bool) -> Record | None:
        cell, code = row.take(columns.NAME, inherit=True), row.take(columns.CODE, inherit=True)
        given = Record("individual", name, code.parse_name(50), birth=self._births.read(row))
        if not (self._is_own or self._settle_name(given, row, cell)):
            row.ignore(BY_USER)
            return None
        given.division = division = row.take(columns.DIVISION, inherit=True).parse_name() or section
        record = self._record_for(given, row, cell, is_list=is_list)
        if record is None:
            row.ignore(BY_USER)
            return None
        self._listed.add(id(record))
        if not self._is_own and (remark := _REMARK.search(name)) and remark[1] not in record.name:
            self.remarks.append((record, cell, remark[1]))
            self._account.leave_unread(_AFTER_NAME, [cell])
        record.sex, record.birth = record.sex or given.sex, record.birth or given.birth
        record.post = record.post or given.post
        # Earlier years may show an earlier division; the list shows the present one.
        if division and (is_list or not record.division):
            record.division = self._division(division).name
        return record

    def _record_for(self, given: Record, row: Row, cell: Cell, *, is_list: bool) -> Record | None:
        """Return the known or new person whom a row is about, or ``None`` if it is left out."""
        top = row.table.merged_tops.get((row.index, cell.column), row.index)
        # The other rows of a merged name, and the parts of a split row, belong to the person in the first.
        key = f"{cell.grid.number}.{source_row(row, top)}"
        is_single = is_list and not self._layout.repeats_persons and top == row.index
        if holder := self._by_code.get(given.code.casefold()) or self._with_like_code(given):
            is_other = given.name and _identity(given.name) != _identity(holder.name)
            is_again = id(holder) in self._listed and holder is not self.persons.get(key)
            if not (is_other or (is_single and is_again)):
                return holder
            if not self._drops_code(row.cell(columns.CODE, inherit=True), holder):
                return None
            given.code = ""
        if not given.name:
            raise CellError(cell.problem("Chưa rõ dòng này nói về ai. Hãy ghi họ tên.", "Whose row is this? Enter the name."))  # fmt: skip
        if key in self.persons and _identity(self.persons[key].name) != _identity(given.name):
            key = f"{key}.{digest(given.name)}"
        if key in self.persons:
            return self.persons[key]
        if is_single:
            chosen = (
                _NEW if self._is_own or row in self._namesakes else self._listed_before(given, cell)
            )
        else:
            chosen = self._match(given, cell, is_list=is_list)
        if chosen != _NEW:
            return self.persons.get(chosen)
        self._check_name(key, given.name, cell)
        return self._add(key, given)

    def _drops_code(self, cell: Cell, holder: Record) -> bool:
        """Return whether the user lets the rows that repeat somebody's code go without one."""
        problem = cell.problem(
            f"Mã {cell.text} đã là của {holder.name}. Hãy sửa mã hoặc họ tên.",
            f"The code {cell.text} is already that of {holder.name}. Correct the code or the name.",
        )
        options = {
            YES: Word("Để trống mã ở các dòng bị trùng", "Give the rows that repeat a code none")
        }
        return bool(self._account.ask(problem, options, f"hoi/trung-ma-{cell.grid.number}", ""))

    def _check_name(self, key: str, name: str, cell: Cell) -> None:
        name = self._account.field(key, "name", name).text
        if not (self._layout.table.is_own or _may_be_name(name)):
            problem = cell.problem(
                f"“{quoted(name)}” không giống họ tên của một người. Hãy sửa ô, hoặc chọn lại ở đầu dòng, đầu cột.",
                f"“{quoted(name)}” does not look like one person's name. Edit it, or change what its row or column is.",
            )
            options = {YES: Word("Đúng là họ tên", "It is a person's name")}
            self._account.ask(problem, options, f"hoi/ho-ten-{cell.grid.number}", "")

    def _is_typed_division(self, key: str) -> bool:
        """Return whether the user has moved somebody to a division in the resulting records."""
        return any(
            answer.startswith(RECORD_KEYS)
            and answer.endswith("/division")
            and division_key(text) == key
            for answer, text in self._account.answers.items()
        )

    def _settle_name(self, given: Record, row: Row, cell: Cell) -> bool:
        """Take a form of address or a remark off a name, asking where it may be part of it. Return whether the row counts."""
        written = given.name
        self._take_post(given, row, cell)
        if remark := _REMARK.search(given.name):
            problem = cell.problem(
                f"“{quoted(remark[1])}” sau họ tên nghĩa là gì?",
                f"What does “{quoted(remark[1])}” after a name mean?",
            )
            options = {
                "bo": Word("Ghi chú, bỏ khỏi họ tên", "A remark, to be dropped"),
                "ten": _OF_NAME,
                IGNORE: Word("Không xét người này", "Leave out the person"),
            }
            answer = self._account.ask(problem, options, f"hoi/{digest('name', remark[1])}")
            if answer == IGNORE:
                return False
            given.name = given.name if answer == "ten" else given.name[: remark.start()]
        address = _ADDRESS.match(given.name)
        if address and self._is_address(address, row, cell):
            given.name = given.name[address.end() :]
            given.sex = "male" if address[1] else "female" if address[2] else given.sex
        if given.name != written:
            self._account.show(cell, given.name)
        return True

    def _take_post(self, given: Record, row: Row, cell: Cell) -> None:
        """Take the post off a name such as "Lê An - Kế toán", asking once unless the heading announces it."""
        found = _POST.search(cell.text)
        if not found or not given.name.endswith(tail := found[0].replace("\n", " ")):
            return
        headings = row.table.header.levels[cell.column : cell.column + 1]
        if not any("chuc vu" in normalise_words(" ".join(texts)) for texts in headings):
            if found[0][0] != " ":
                return
            problem = cell.problem(
                f"Phần sau dấu gạch, như trong “{quoted(given.name)}”, là gì?",
                f"What follows the dash in names such as “{quoted(given.name)}”?",
            )
            options = {"post": columns.POST.label, "ten": _OF_NAME}
            if self._account.ask(problem, options, f"hoi/chuc-vu-{cell.grid.number}") != "post":
                return
        given.name, given.post = given.name.removesuffix(tail), found[1].replace("\n", " ")

    def _is_address(self, address: re.Match[str], row: Row, cell: Cell) -> bool:
        """Return whether a name's first word is a form of address. Ông is also a family name."""
        name, rest = address.string, address.string[address.end() :]
        if _identity(name) in self._by_name:
            return False
        if address[0].casefold() != "ông " or _identity(rest) in self._by_name:
            return True
        is_female = any(
            "nữ" in {each.text.casefold(), row.table.header.levels[each.column][-1].casefold()}
            for each in row.cells(columns.SEX)
            if row.table.header.levels[each.column] and each.text.strip("-–—")
        )
        if is_female or " " not in rest or rest.casefold().startswith("thị "):
            return False
        if self._is_addressed and not rest.casefold().startswith("văn "):
            return True
        problem = cell.problem(
            f"Trong “{quoted(name)}”, “Ông” là họ hay là cách xưng hô?",
            f"In “{quoted(name)}”, is “Ông” the family name or a form of address?",
        )
        options = [("ten", _OF_NAME), ("bo", Word("Cách xưng hô", "A form of address"))]
        likely = options[::-1] if rest.count(" ") > 1 else options
        return self._account.ask(problem, dict(likely), f"hoi/{digest(problem.en)}") == "bo"

    def _with_like_code(self, given: Record) -> Record | None:
        """Return the only person whose code differs from the given one in leading zeros, unless the names differ."""
        found = [
            record
            for record in self._by_number.get(_code_key(given.code), ())
            if not given.name or _identity(given.name) == _identity(record.name)
        ]
        return found[0] if len(found) == 1 else None

    def _listed_before(self, given: Record, cell: Cell) -> str:
        """Ask whether a row of the list is about a person whom nothing tells apart from it, and return that person's key."""
        alike = {
            key: record
            for key in self._by_name.get(_identity(given.name), ())
            for record in [self.persons[key]]
            if not (given.code and record.code)
            and not _are_born_apart(given, record)
            and (
                (given.birth and record.birth)
                or normalise_words(record.division) == normalise_words(given.division)
            )
        }
        problem = cell.problem(
            f"Danh sách đã có một người tên {given.name}. Nếu là cùng một người, hãy chọn người đó để gộp hai dòng.",
            f"The list already has a person called {given.name}. If this is the same person, choose them to merge the rows.",
        )
        return self._ask(problem, alike) if alike else _NEW

    def _match(self, given: Record, cell: Cell, *, is_list: bool) -> str:
        """Return the key of the person whom a row without a known code means, or the user's answer."""
        fitting = {
            key: record
            for key in self._by_name.get(_identity(given.name), ())
            for record in [self.persons[key]]
            if not (given.code and record.code) and not _are_born_apart(given, record)
        }
        born = [key for key, record in fitting.items() if record.birth == given.birth != ""]
        if len(born) == 1:
            return born[0]
        words = normalise_words(given.division)
        near = [key for key, record in fitting.items() if normalise_words(record.division) == words]
        if len(fitting) == 1 or (words and len(near) == 1):
            self._matched[given.name] = None
            return self._offer(given, cell, fitting, (near or list(fitting))[0])
        if fitting:
            problem = cell.problem(
                f"Danh sách có {len(fitting)} người tên {given.name}. Dòng này nói về ai?",
                f"The list has {len(fitting)} called {given.name}. Whose row is this?",
            )
            return self._ask(problem, fitting)
        return _NEW if is_list else self._stranger(given, cell)

    def _ask(self, problem: Problem, candidates: Mapping[str, Record], key: str = "") -> str:
        """Make the user decide whose row it is, because any guess could give one's results to another."""
        cell = problem.place
        place = cell and (cell.grid.number, cell.grid.row_name(cell.row))
        key = key or f"hoi/{digest(problem.en, place)}"
        return self._account.ask(problem, _options(candidates), key, "")

    def _add(self, key: str, record: Record) -> Record:
        self.persons[key] = record
        self._by_name.setdefault(_identity(record.name), []).append(key)
        self._by_given_name.setdefault(_given_name(record.name), []).append(key)
        if record.code:
            self._by_code[record.code.casefold()] = record
            self._by_number.setdefault(_code_key(record.code), []).append(record)
        return record

    def _division(self, name: str) -> Record:
        return self.divisions.setdefault(division_key(name), Record("division", name))

    def _listed_division(self, row: Row) -> Record | None:
        cell = row.take(columns.DIVISION, inherit=True)
        name = cell.parse_name()
        if not name:
            raise CellError(cell.problem("Hãy ghi tên tập thể.", "Enter the division's name."))
        chosen = division_key(name)
        if (
            chosen not in self.divisions
            and self.divisions
            and not (self._is_own or self._is_typed_division(chosen))
        ):
            problem = cell.problem(
                f"Không ai trong danh sách thuộc “{name}”. Đây là tập thể nào?",
                f"Nobody in the list belongs to “{name}”. Which division is it?",
            )
            forms = ShortForms({key: [each.name] for key, each in self.divisions.items()})
            likely = {key: self.divisions[key] for key in forms.by_likeness(name)}
            chosen = self._ask(problem, likely, f"hoi/{digest(problem.en)}")
            if chosen != _NEW and chosen not in self.divisions:
                row.ignore(BY_USER)
                return None
        return self.divisions.get(chosen) or self._division(name)
