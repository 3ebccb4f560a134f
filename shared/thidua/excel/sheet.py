"""A format-independent representation of one sheet of a spreadsheet file."""

from dataclasses import dataclass
from datetime import date

from thidua.excel.cells import CellFaultError, Raw, is_blank
from thidua.excel.faults import SheetCode
from thidua.excel.scanning import SheetFacts
from thidua.excel.showing import as_shown


@dataclass(frozen=True, slots=True)
class Sheet:
    """One sheet of a spreadsheet: its name, its rows of cells starting at A1, and its metadata."""

    name: str
    cells: list[list[Raw]]
    facts: SheetFacts
    hidden: bool = False

    def raw(self, row: int, number: int) -> Raw:
        """Return the value stored in a cell; the row and column numbers are 1-based."""
        cells = self.cells[row - 1]
        return cells[number - 1] if 0 < number <= len(cells) else ""

    def shown(self, row: int, number: int) -> Raw:
        """Return a cell's value as it is displayed; raise ``CellFaultError`` if that is ambiguous."""
        raw, ambiguity = self.raw(row, number), self.facts.unclear.get((row, number))
        if ambiguity is not None:
            is_day = isinstance(raw, date)
            code = SheetCode.DATE_AMBIGUOUS if is_day else SheetCode.NUMBER_AMBIGUOUS
            raise CellFaultError(code, "ô hiện đúng giá trị", ambiguity)
        form = self.facts.formats.get((row, number), "")
        return as_shown(raw, form, typed=(row, number) not in self.facts.results)

    def is_filled(self, row: int, number: int) -> bool:
        """Return whether a cell has content; a formula without a result counts as content."""
        return (row, number) in self.facts.broken or not is_blank(self.raw(row, number))


def put(cells: list[list[Raw]], row: int, column: int, raw: Raw) -> None:
    """Store a value at a 1-based row and column, extending the grid as needed; rows may differ in length."""
    while len(cells) < row:
        cells.append([])
    line = cells[row - 1]
    line += [""] * (column - len(line))
    line[column - 1] = raw
