"""The empty sheet of an import, whose columns are read without a question."""

import io
from typing import Final

lazy import xlsxwriter  # keeps office libraries out of startup

lazy from services.portal.features.importing.preview import ImportKind

_WIDTH: Final = 28


def write_empty_sheet(kind: ImportKind) -> bytes:
    """Return a workbook with the labels of an import's fields as its only row."""
    buffer = io.BytesIO()
    with xlsxwriter.Workbook(buffer, {"in_memory": True}) as book:
        sheet = book.add_worksheet()
        # As text, the number 1.10 and the year 2023-2024 stay as they are typed.
        sheet.set_column(0, len(kind.columns) - 1, _WIDTH, book.add_format({"num_format": "@"}))
        head = book.add_format({"bold": True, "text_wrap": True, "border": 1})
        sheet.write_row(0, 0, [spec.label.vi for spec in kind.columns], head)
        sheet.freeze_panes(1, 0)
    return buffer.getvalue()
