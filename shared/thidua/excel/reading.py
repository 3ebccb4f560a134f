"""Parsing of one sheet of a form into records (the rows of one event each) and cell-level errors."""

import re
from typing import Any, Final, NamedTuple

from thidua.excel.cells import CellFaultError, Place, Raw, is_blank, label_of, text_of
from thidua.excel.columns import CODE_OF, Column, chosen, in_measure
from thidua.excel.evidence import NAMED, Files, FoundFile, file_name, names_in, nowhere
from thidua.excel.faults import Fault, SheetCode
from thidua.excel.headings import Headings, faults_of, first_row
from thidua.excel.layout import is_note_row, is_signature_row, is_total_row
from thidua.excel.records import Row, Values
lazy from thidua.excel.book import Sheet
lazy from thidua.excel.forms import Form
lazy from thidua.excel.rules import Rules

_HASHES: Final = re.compile(r"(?:[\s,;]*\b[0-9a-fA-F]{64}\b)+[\s,;]*")


class _ParsedRow(NamedTuple):
    """A non-empty row, whether the user filled it in, and the errors in its cells."""

    row: Row
    touched: bool
    faults: list[Fault]


class SheetReading:
    """The parsed content of one sheet: ``records``, each a list of the rows of one event, and ``faults``, its errors."""

    def __init__(
        self,
        form: Form,
        rules: Rules,
        sheet: Sheet,
        headings: Headings,
        unit: str | None = None,
        files: Files = nowhere,
    ) -> None:
        self.form, self.rules, self.sheet, self.headings = form, rules, sheet, headings
        self.unit, self.files = unit, files
        self.faults: list[Fault] = faults_of(form, sheet, headings)
        self.skipped = 0
        self._choices: dict[tuple[str, str, str], str] = {}
        self._footer_rows: set[int] = set()
        rows = self._without_footer(self._parse_rows())
        self._check_merged_cells()
        self.records = self._group_records(rows)

    def place(self, row: int, column: Column) -> Place:
        """Return the location of the cell in *row* and *column*."""
        return self._cell_location(row, self.headings.places.get(column.heading, 1))

    def column(self, key: str) -> Column:
        """Return the form's column with the given *key*."""
        return next(column for column in self.form.columns if column.key == key)

    def _cell_location(self, row: int, number: int) -> Place:
        heading = str(self.sheet.raw(self.headings.row, number))
        return Place(self.sheet.name, row, number, heading)

    def _check_merged_cells(self) -> None:
        last = max(self.headings.places.values(), default=0)
        for area in self.sheet.facts.merged:
            is_footer = area.top in self._footer_rows
            if area.bottom >= self.headings.row and area.left <= last and not is_footer:
                place = self._cell_location(max(area.top, self.headings.row), area.left)
                given = f"{area.bottom - area.top + 1} × {area.right - area.left + 1} ô"
                self.faults.append(place.fault(SheetCode.CELLS_MERGED, "từng ô riêng", given))

    def _parse_rows(self) -> list[_ParsedRow]:
        lines = []
        first = first_row(self.sheet, self.headings)
        columns = [
            candidate
            for candidate in self.form.columns
            if candidate.heading in self.headings.places
        ]
        for number in range(first, len(self.sheet.cells) + 1):
            values: Values = {}
            faults: list[Fault] = []
            bad: set[str] = set()
            touched = False
            for column in columns:
                at = self.headings.places[column.heading]
                if not self.sheet.is_filled(number, at):
                    continue
                touched |= not column.frame and not column.fixed
                try:
                    value = self._parse_cell(column, number, at, values)
                except CellFaultError as error:
                    place = self._cell_location(number, at)
                    faults.append(place.fault(error.code, error.expected, error.given))
                    bad.add(column.key)
                else:
                    if value is not None and value != ():
                        values[column.key] = value
            if values or faults:
                lines.append(_ParsedRow(Row(number, values, frozenset(bad)), touched, faults))
        return lines

    def _without_footer(self, lines: list[_ParsedRow]) -> list[_ParsedRow]:
        """
        Return the rows without the totals, notes and signature block that users add below a table.

        A row is kept if it names an item from one of the form's drop-down lists.
        """
        parsed = {line.row.number: line.row for line in lines}
        columns = [item for item in self.form.columns if item.heading in self.headings.places]
        lists = [column.key for column in columns if column.choice is not None]
        needed = {column.key for column in columns if column.needed}
        is_signed = False
        for number in range(self.headings.row + 1, len(self.sheet.cells) + 1):
            texts = [raw for raw in self.sheet.cells[number - 1] if isinstance(raw, str)]
            is_signed = is_signed or is_signature_row(texts)
            row = parsed.get(number, Row(number, {}, frozenset()))
            named = [key for key in lists if key in row.values]
            if is_signed or is_note_row(texts):
                is_footer = not named
            else:
                # A row of totals may repeat the unit's name.
                is_footer = (
                    not needed <= row.values.keys()
                    and set(named) <= {"unit"}
                    and any(is_total_row([text]) for text in texts)
                )
            if is_footer:
                self._footer_rows.add(number)
        return [line for line in lines if line.row.number not in self._footer_rows]

    def _parse_cell(self, column: Column, row: int, at: int, values: Values) -> Any:
        broken = self.sheet.facts.broken.get((row, at))
        if broken is not None:
            code = SheetCode.FORMULA_ERROR if broken else SheetCode.FORMULA_UNCALCULATED
            raise CellFaultError(code, "kết quả của công thức", broken)
        shown = self.sheet.shown(row, at)
        if column.files:
            return self._parse_evidence_cell(column, shown, values, row)
        if column.choice is None:
            return column.read(in_measure(column, self.rules, values, shown))
        code_cell = self.sheet.raw(row, self.headings.places.get(CODE_OF + column.heading, 0))
        cache_key = (
            column.key,
            label_of(shown),
            "" if is_blank(code_cell) else label_of(code_cell),
        )
        # Cache the result: many rows repeat a few names, and each lookup compares against the whole list.
        if cache_key not in self._choices:
            self._choices[cache_key] = chosen(column, column.choice, self.rules, *cache_key[1:])
        return self._choices[cache_key]

    def _parse_evidence_cell(self, column: Column, shown: Raw, values: Values, row: int) -> Any:
        """Parse an evidence cell: use hashes as written, and look up the files for which only a name is given."""
        if column.key == "file_name":
            name = file_name(column.read(shown))
            hash_column = self.headings.places.get(self.column("file_sha256").heading, 0)
            if not self.sheet.is_filled(row, hash_column):
                found = self._find_file(name)
                values |= {"file_sha256": found.sha256, "file_bytes": found.bytes}
                values[NAMED] = () if found.sha256 else (name,)
            return name
        text = text_of(shown)
        if _HASHES.fullmatch(text):
            return column.read(shown)
        chosen_files = {name: self._find_file(name) for name in names_in(text)}
        # Files that will be selected later already count as evidence.
        values[column.key] = tuple(file.sha256 for file in chosen_files.values() if file.sha256)
        values[NAMED] = tuple(
            file_name(name) for name, file in chosen_files.items() if not file.sha256
        )
        return values[column.key]

    def _find_file(self, name: str) -> FoundFile:
        found = self.files(name)
        if found is None:
            raise CellFaultError(SheetCode.FILE_NOT_FOUND, "", name)
        if found.sha256 and not found.bytes:
            raise CellFaultError(SheetCode.FILE_EMPTY, "", name)
        return found

    def _group_records(self, lines: list[_ParsedRow]) -> list[list[Row]]:
        """Group rows into records, leaving out the template's prefilled rows that the user did not fill in."""
        records: dict[tuple[object, ...], list[_ParsedRow]] = {}
        for line in lines:
            row = line.row
            for column in self.form.columns:
                if column.default and column.key not in row.values | dict.fromkeys(row.bad):
                    value = column.default(self.rules)
                    row.values.update({} if value is None else {column.key: value})
            parts = self.form.record or ("number",)
            key = tuple(row.values.get(part, row.number) for part in parts)
            records.setdefault(key, []).append(line)
        kept = []
        for record in records.values():
            if not any(line.touched for line in record):
                self.skipped += len(record)
                continue
            chosen_lines = [line for line in record if line.touched or self.form.whole]
            self.skipped += len(record) - len(chosen_lines)
            for line in chosen_lines:
                self.faults += line.faults
                self._check_row(line.row)
            kept.append([line.row for line in chosen_lines])
        return kept

    def _check_row(self, row: Row) -> None:
        if row.number in self.sheet.facts.hidden:
            self.faults.append(Fault(SheetCode.ROW_HIDDEN, "", "", self.sheet.name, row.number))
        for column in self.form.columns:
            if column.heading not in self.headings.places:
                # The missing heading is already reported.
                continue
            if column.needed and column.key not in row.values and column.key not in row.bad:
                place = self.place(row.number, column)
                self.faults.append(place.fault(SheetCode.VALUE_MISSING, column.guide.rstrip(".")))
        given = row.values.get("unit")
        if self.unit is not None and given not in (None, self.unit):
            place = self.place(row.number, self.column("unit"))
            self.faults.append(place.fault(SheetCode.ROLE_REQUIRED, self.unit, given))
