"""The reading of the cells that say "as above". In a row of years, clerks also write that for "as in the year before"."""

from collections.abc import Mapping, Sequence
from typing import Final

from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.cells import Cell
lazy from services.portal.importing.tables import Row
lazy from services.portal.staff_honours.layout import Column

_LEFT: Final = "trai"
_ABOVE: Final = "tren"
_BLANK: Final = "trong"


def settled_cells(row: Row, columns: Sequence[Column]) -> dict[Column, Cell]:
    """Return a row's cells, each with the text that it stands for."""
    settled: dict[Column, Cell] = {}
    for column in columns:
        settled[column] = _settle(row, column, settled)
    return settled


def _settle(row: Row, column: Column, settled: Mapping[Column, Cell]) -> Cell:
    """Ask, once for a table, where a cell may repeat another year's or a blank."""
    cell, table = row.covering(column.number), row.table
    account = table.account
    if (mark := account.dittos.get(cell.position)) is None or cell.position in table.repeated:
        return cell
    years = [other for other in settled if other.key == column.key and other.year != column.year]
    alike = [other for other in years if other.heading == column.heading] or years
    top = cell.row - 1
    while (cell.grid.number, top, cell.column) in account.dittos:
        top -= 1
    top, _ = table.merged_starts.get((top, cell.column), (top, cell.column))
    has_above = top >= table.header.end and bool(cell.grid.cell_text(top, cell.column))
    before = settled[alike[-1]] if alike else None
    # A neighbour that awaits the same answer has no text yet.
    left = (before.text or account.dittos.get(before.position, "")) if before else ""
    if left == cell.text or (has_above and not left):
        return cell
    options = (
        {_LEFT: Word("Như ô cùng loại ở bên trái", "As the same kind of cell to the left")}
        if left
        else {}
    )
    options[_ABOVE] = Word("Như ô gần nhất có chữ ở phía trên", "As the nearest text above")
    if not has_above:
        options[_BLANK] = Word("Như ô trống ở ngay trên", "As the blank just above")
    problem = cell.problem(
        f"“{mark}” ở đây là như ô nào? Phía trên ghi “{quoted(cell.text)}”"
        + f", bên trái ghi “{quoted(left)}”" * bool(left)
        + ".",
        f"Which cell does “{mark}” repeat? Above it is “{quoted(cell.text)}”"
        + f", and to its left “{quoted(left)}”" * bool(left)
        + ".",
    )
    answer = account.ask(problem, options, f"hoi/nt-{cell.grid.number}-{'-'.join(options)}", "")
    text = {_LEFT: before.text if before else "", _ABOVE: cell.text}.get(answer, "")
    account.use(cell)
    if text != cell.text:
        table.repeated[cell.position] = text
        account.readings[cell.position] = [Word(f"= {text}", f"= {text}")] if text else []
    return cell._replace(text=text)
