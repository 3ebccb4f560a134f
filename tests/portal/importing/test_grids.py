"""Files that LibreOffice saved give the cells that their reader sees."""

import re
from pathlib import Path

import pytest

from services.portal.importing.grids import parse_grids
from tests.shared.excel import workbooks

SAVED = Path(workbooks.__file__).parent / "saved"
FIRST_CRITERION = (3, 3)


@pytest.mark.parametrize("extension", ["xlsx", "xls", "ods"])
def test_a_hidden_column_is_known(extension):
    grid = parse_grids((SAVED / f"tu-cham.{extension}").read_bytes())[0]
    assert "Bảng điểm số" in [grid.cell_text(2, column) for column in grid.hidden_columns]
    assert grid.cell_text(*FIRST_CRITERION) == "I.1 Quản lý nhà nước"


def test_struck_out_words_of_an_ods_file_are_not_read():
    def strike(content):
        style = b'<style:style style:name="X"><style:text-properties style:text-line-through-style="solid"/></style:style>'
        content = content.replace(
            b"<office:automatic-styles>", b"<office:automatic-styles>" + style
        )
        return content.replace(b">I.1 ", b'><text:span text:style-name="X">I.1 </text:span>')

    raw = workbooks.with_part((SAVED / "tu-cham.ods").read_bytes(), "content.xml", strike)
    assert parse_grids(raw)[0].cell_text(*FIRST_CRITERION) == "Quản lý nhà nước"


def test_cells_of_an_xls_file_in_a_struck_out_font_are_not_read():
    # A FONT record has its type, length and height, and then the flags; 8 strikes out.
    font = re.compile(rb"(\x31\x00[\x14-\x40]\x00..)[\x00-\x03]\x00", re.DOTALL)
    raw = font.sub(b"\\1\x08\x00", (SAVED / "tu-cham.xls").read_bytes())
    assert parse_grids(raw)[0].cell_text(*FIRST_CRITERION) == ""
