"""The downloads of a tab's tables, made from the cells that its public page shows."""

from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from services.portal.core.rendering.downloads import FileTable, file_text, file_value
from services.portal.core.rendering.fragments import LINE_BREAK, figure, join, separated
lazy from services.portal.core.workspace.cells import Cell, Row, Table
lazy from services.reporting.read_models import spreadsheets


@dataclass(frozen=True, slots=True)
class TabDownload:
    """The download of one table of a tab."""

    table: Table
    english: bool

    def file_table(self) -> FileTable:
        """Return the table as it is downloaded, with the headings above each column joined into one."""
        spread = ([one.text for one in row for _ in range(one.span)] for row in self.table.headings)
        head = [
            file_text(join(": ".join(filter(None, texts)))) for texts in zip(*spread, strict=True)
        ]
        rows = [self._row(row) for row in self.table.rows]
        table = FileTable(file_text(join(self.table.title)), head, rows)
        return table.with_remarks([*map(self._remarks, self.table.rows)], english=self.english)

    def _remarks(self, row: Row) -> list[str]:
        notes = [cell.comparison or cell.note for cell in row.cells]
        if row.heading:
            notes.insert(0, row.hint)
        return [file_text(join(note)) for note in notes]

    def _row(self, row: Row) -> list[spreadsheets.Cell]:
        heading = [file_value(join(row.heading), is_typed=False)] if row.heading else []
        return [*heading, *map(self._value, row.cells)]

    def _value(self, cell: Cell) -> spreadsheets.Cell:
        shown, value = cell.display(cell.text) or cell.placeholder, cell.value
        if cell.kind == "text":
            shown = separated(shown.split("\n"), LINE_BREAK)
        elif cell.comparison:
            shown = cell.text
        elif cell.kind == "day" and isinstance(value, date):
            shown = figure(shown, value)
        elif cell.kind in {"number", "whole"} and isinstance(value, Decimal | int):
            if value == int(value):
                shown = figure(shown, int(value))
            else:
                shown = figure(shown, Decimal(value).normalize())
        return file_value(join(shown), is_typed=True)
