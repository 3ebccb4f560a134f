"""
The keys of the user's answers on the review page, which form one flat mapping of texts.

================================  ==========================================================================
``bang/GRID``                     whether to read a table
``bang/GRID/NAME``                a property of a table, such as its year
``cot/LAYOUT/COLUMN``             a column's meaning, in every table with these headings
``cot/LAYOUT/DIGEST``             the meaning of the columns whose headings have the same unknown words
``cot-cua/GRID/COLUMN/NAME``      a property of a column, such as its year or its second field
``dong/GRID/ROW``                 a row's role
``gia-tri/DIGEST``                the meaning of a coded value, wherever it stands
``o/GRID/ROW/COLUMN``             the text that replaces a cell's
``chu/GRID/COLUMN/DIGEST``        the text that replaces one text in a column, or in any (``*``)
``tach/GRID/ROW/COLUMN``          the separator at which a cell is split into rows, or each in a column (``*``)
``them/GRID/FIELD``               the value of a field that the table lacks, for all its rows
``sua/RECORD/FIELD``              the text that replaces a field of a resulting record
``trang/TABLE``                   the first row that the page shows of a long table
``chua-doc/DIGEST``               the confirmation that these unread texts change nothing
``hoi/DIGEST``                    any other choice
================================  ==========================================================================

``ROW`` is a ``Grid.row_name``, so a key stays the same when a row above it is split.
"""

from hashlib import sha256
from typing import Final

lazy from services.portal.importing.cells import Cell, Grid

IGNORE: Final = "-"
"""The answer that leaves out a table, row or column."""
YES: Final = "co"
ITEM: Final = "so-lieu"
HEADING: Final = "de-muc"
"""The role of a row that names the group of the rows below it."""
COLUMN_NAMES: Final = "tieu-de"
TOTAL: Final = "tong"
JOIN: Final = "noi"
"""The role of a row that is the rest of the row above it."""
HIDDEN: Final = "an"
"""The property of a table that says whether its hidden rows and columns are read."""
TABLE_KEYS: Final = "bang/"
COLUMN_KEYS: Final = ("cot/", "cot-cua/")
ROW_KEYS: Final = "dong/"
VALUE_KEYS: Final = "gia-tri/"
RECORD_KEYS: Final = "sua/"
UNREAD_KEYS: Final = "chua-doc/"


def digest(*values: object) -> str:
    """Return a short name for *values*."""
    return sha256(repr(values).encode()).hexdigest()[:12]


def table_key(grid: Grid, name: str = "") -> str:
    """Return the key that says whether a table is read, or that of its property *name*."""
    return f"{TABLE_KEYS}{grid.number}" + f"/{name}" * bool(name)


def column_property_key(grid: Grid, column: int, name: str) -> str:
    return f"cot-cua/{grid.number}/{column}/{name}"


def row_key(grid: Grid, row: int) -> str:
    return f"{ROW_KEYS}{grid.number}/{grid.row_name(row)}"


def cell_key(cell: Cell) -> str:
    return f"o/{cell.grid.number}/{cell.grid.row_name(cell.row)}/{cell.column}"


def text_keys(cell: Cell) -> list[str]:
    """Return the keys that replace a cell's text throughout its column, and throughout its grid."""
    text = digest(cell.text)
    return [f"chu/{cell.grid.number}/{column}/{text}" for column in (cell.column, "*")]
